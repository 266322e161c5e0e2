//! What imports remember on this machine, beside what the library knows.
//!
//! No video depends on it. Without it, some are downloaded once more and then found to be known, and those that
//! were taken out of a playlist are put back.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct Notes {
    /// For each source that the library has only as a hash, its line in an archive file.
    pub(super) archive_lines: BTreeMap<String, String>,
    /// The sources whose bytes the library had already, in a video that could not get their tags.
    pub(super) duplicates: BTreeSet<String>,
    /// By the source of a playlist, the videos that it was given.
    pub(super) placed: BTreeMap<String, BTreeSet<String>>,
}
