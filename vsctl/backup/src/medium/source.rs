//! What both kinds of medium are given.

use vs_core::hash::Hash;

/// The subfolder that holds everything but the files that are named by title.
pub(crate) const OWN: &str = "v-stack";

/// What the file of a track has to hold.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Content {
    pub bytes: u64,
    pub(crate) sha256: Hash,
}
