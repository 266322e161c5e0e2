//! The playback of one video: `open` finds it, `engine` runs it, `transfer` does the network I/O,
//! `presenter` shows it, `outputs` and `report` write the results, and `outbox` has the calls that
//! may outlast it.

pub(crate) mod clip;
pub(crate) mod control;
pub(crate) mod engine;
pub(crate) mod gateway;
mod keep;
mod live;
mod log;
pub(crate) mod monitor;
mod netem;
mod news;
pub(crate) mod open;
pub(crate) mod outbox;
pub(crate) mod outputs;
mod paced_hash;
pub(crate) mod positions;
pub(crate) mod presenter;
pub(crate) mod report;
mod still;
pub(crate) mod transfer;
