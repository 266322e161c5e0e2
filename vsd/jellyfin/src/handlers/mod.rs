//! The handlers of the routes, by subject.

pub(crate) mod browse;
pub(crate) mod files;
pub(crate) mod genres;
pub(crate) mod login;
pub(crate) mod pictures;
pub(crate) mod playback;
pub(crate) mod sessions;
pub(crate) mod shows;
pub(crate) mod system;
pub(crate) mod unsupported;
pub(crate) mod users;
pub(crate) mod watching;
