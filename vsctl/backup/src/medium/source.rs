//! What both kinds of medium are given.

/// The subfolder that holds everything but the files that are named by title.
pub(crate) const OWN: &str = "v-stack";
