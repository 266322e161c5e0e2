//! The port for Jellyfin's apps.

pub(crate) mod app;
mod clients;
mod fields;
mod further_clients;
mod household;
mod lists;
mod logins;
mod permissions;
mod playing;
mod scripts;
