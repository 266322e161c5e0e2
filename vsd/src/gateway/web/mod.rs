//! The pages. `maud` escapes all text, and the script adds only the player, resumable uploads and
//! live figures.

pub(super) mod frame;
pub(super) mod library;
pub(super) mod login;
pub(super) mod shared;
pub(super) mod status;
pub(super) mod upload;
pub(super) mod watch;
