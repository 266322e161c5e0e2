//! Saves and restores what a library has besides its videos. Only an admin may.

pub(crate) mod restore;
pub(crate) mod save;
