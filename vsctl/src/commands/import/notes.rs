//! What imports remember on this machine, beside what the library knows.
//!
//! No stored video depends on it. Without it, some are downloaded once more and then found to be known, those that
//! were taken out of a playlist are put back, and a page whose file has changed since the last import may count as known.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};
use vs_core::hash::Hash;

use super::{changed_queries::QueryHistory, ids::IdRules, shared_ids::FileHistory};

#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct Notes {
    /// For each source that the library has only as a hash, its line in an archive file.
    pub(super) archive_lines: BTreeMap<String, String>,
    /// The sources whose bytes the library had already, in a video that could not get their tags.
    pub(super) duplicates: BTreeSet<String>,
    /// For those of `duplicates` whose video was listed, its id.
    pub(super) duplicate_videos: BTreeMap<String, String>,
    /// By the source of a playlist, the videos that it was given.
    pub(super) placed: BTreeMap<String, BTreeSet<String>>,
    /// The sources that were not stored, because their former id is that of a purged video.
    pub(super) perhaps_purged: BTreeSet<String>,
    /// By the hash of an address.
    pub(super) lists: BTreeMap<String, ListNotes>,
    pub(super) queries: QueryHistory,
    pub(super) files: FileHistory,
}

#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct ListNotes {
    #[serde(flatten)]
    pub(super) id_rules: IdRules,
    /// The videos that it has ever had.
    pub(super) videos: BTreeSet<String>,
    /// Earlier builds kept a history for each list.
    #[serde(skip_serializing)]
    queries: QueryHistory,
}

impl Notes {
    /// Returns empty notes if the JSON is damaged.
    pub(super) fn parse(json: &[u8]) -> Self {
        let mut notes: Self = serde_json::from_slice(json).unwrap_or_default();
        for list in notes.lists.values_mut() {
            notes.queries.append(&mut list.queries);
        }
        notes
    }

    pub(super) fn of_list(&mut self, url: &str) -> &mut ListNotes {
        self.lists.entry(Hash::of(url.as_bytes()).to_string()).or_default()
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn the_history_of_a_list_becomes_that_of_all() {
        let queries = json!({ "values": { "file": { "n": "7" } } });
        let earlier = json!({ "lists": { "a": { "kept_parameters": ["n"], "queries": queries } } });

        let notes = json!(Notes::parse(earlier.to_string().as_bytes()));
        assert_eq!(notes["queries"], queries);
        assert_eq!(notes["lists"]["a"]["kept_parameters"], json!(["n"]));
    }
}
