//! The pages. `maud` escapes all text. Every page works without script, which adds only the player,
//! resumable uploads, live figures and a few conveniences.

mod account;
pub(crate) mod banner;
mod browse;
mod live;
mod manage;
pub(crate) mod parts;
pub(crate) mod routes;
mod status;
mod upload;
mod watch;
