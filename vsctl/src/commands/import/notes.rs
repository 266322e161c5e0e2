//! What imports remember on this machine, beside what the library knows.
//!
//! No stored video depends on it. Without it, some are downloaded once more and then found to be known, those that
//! were taken out of a playlist are put back, and a file whose query has changed since the last import counts as the same.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};
use vs_core::hash::Hash;

use super::changed_queries::QueryHistory;

#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct Notes {
    /// For each source that the library has only as a hash, its line in an archive file.
    pub(super) archive_lines: BTreeMap<String, String>,
    /// The sources whose bytes the library had already, in a video that could not get their tags.
    pub(super) duplicates: BTreeSet<String>,
    /// By the source of a playlist, the videos that it was given.
    pub(super) placed: BTreeMap<String, BTreeSet<String>>,
    /// The sources that were not stored, because their former id is that of a purged video.
    pub(super) perhaps_purged: BTreeSet<String>,
    /// By the hash of an address.
    pub(super) lists: BTreeMap<String, ListNotes>,
}

#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct ListNotes {
    /// The parameters of queries that have told its videos apart. They stay, so that no id changes when the list shrinks.
    pub(super) kept_parameters: BTreeSet<String>,
    /// The videos that it has ever had.
    pub(super) videos: BTreeSet<String>,
    pub(super) queries: QueryHistory,
}

impl Notes {
    pub(super) fn of_list(&mut self, url: &str) -> &mut ListNotes {
        self.lists.entry(Hash::of(url.as_bytes()).to_string()).or_default()
    }
}
