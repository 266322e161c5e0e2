//! Notices that a page shows another video under the same file name, as with `video.mp4?n=7` and later `video.mp4?n=8`.
//!
//! One listing cannot tell such a parameter from a signature, and neither can a download, since many sites send other bytes
//! each time. So a changed parameter becomes a part of the id if it looks like a counter. The user is told of any other.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};
use vs_core::hash::Hash;

use super::ids::{self, Query, REFETCHED_FILES_MAX, is_counter};

/// What imports have last seen of the queries of files, on whichever page.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct QueryHistory {
    /// The value of each parameter of each file. Files and values are hashed, since they may hold secrets.
    values: BTreeMap<String, BTreeMap<String, String>>,
}

/// The parameters that have changed.
#[derive(Debug, Default)]
pub(super) struct QueryChanges {
    pub(super) counters: BTreeSet<String>,
    /// Each with the name of a file that has it.
    pub(super) unexplained: BTreeMap<String, String>,
}

impl QueryHistory {
    pub(super) fn append(&mut self, other: &mut Self) {
        self.values.append(&mut other.values);
    }

    /// Notes the addresses of a listing, and adds its new counters to `kept`, the parameters that its ids have.
    pub(super) fn observe(&mut self, urls: &[&str], kept: &mut BTreeSet<String>) -> QueryChanges {
        let files = Vec::from_iter(urls.iter().copied().filter_map(ids::unknown_parameters));
        let is_rare = |name: &String| {
            files
                .iter()
                .filter(|(_, query)| query.contains_key(name))
                .nth(REFETCHED_FILES_MAX)
                .is_none()
        };

        let mut changes = QueryChanges::default();
        for (path, query) in &files {
            let Some(earlier) = self.values.get(&key_of(path, query, kept)) else { continue };
            let changed =
                query.keys().filter(|name| earlier.get(*name) != Some(&fingerprint(query[*name])));
            let (counters, others): (Vec<_>, Vec<_>) =
                changed.cloned().partition(|name| is_counter(query[name]) && is_rare(name));

            if counters.is_empty() {
                let file_name = ids::file_name_of(path);
                changes
                    .unexplained
                    .extend(others.into_iter().map(|name| (name, file_name.to_owned())));
            }
            changes.counters.extend(counters);
        }

        kept.extend(changes.counters.iter().cloned());
        for (path, query) in &files {
            let values = query.iter().map(|(name, value)| (name.clone(), fingerprint(value)));
            self.values.insert(key_of(path, query, kept), values.collect());
        }
        changes
    }
}

/// Two addresses have the same key if they get the same id.
fn key_of(path: &str, query: &Query<'_>, kept: &BTreeSet<String>) -> String {
    let mut in_id = query.clone();
    in_id.retain(|name, _| kept.contains(name));
    fingerprint(&ids::with_query(path, in_id))
}

pub(super) fn fingerprint(text: &str) -> String {
    Hash::of(text.as_bytes()).short()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_change_that_may_be_another_video_is_never_ignored() {
        for (yesterday, today, counters, unexplained) in [
            ("a.mp4?n=7", "a.mp4?n=8", "n", ""),
            ("a.mp4", "a.mp4?day=2027-01-02", "day", ""),
            ("a.mp4?n=7&auth=93af", "a.mp4?n=8&auth=07bc", "n", ""),
            ("a.mp4?n=7&e=1800000000", "a.mp4?n=7&e=1800086400", "", "e"),
            ("a.mp4?clip=monday", "a.mp4?clip=tuesday", "", "clip"),
            ("a.mp4?d=1&n=7", "a.mp4?d=2&n=8", "dn", ""),
            ("a.mp4?n=1 b.mp4 c.mp4 d.mp4", "a.mp4?n=2 b.mp4 c.mp4 d.mp4", "n", ""),
            ("a.mp4?n=1", "a.mp4?n=2 b.mp4?n=2 c.mp4?n=2 d.mp4?n=2", "", "n"),
            ("a.mp4?n=7&sig=1", "a.mp4?n=7&sig=2", "", ""),
            ("a.mp4?id=7&auth=1", "a.mp4?id=7&auth=2", "", ""),
            ("a.mp4?auth=1#guid", "a.mp4?auth=2#guid", "", ""),
        ] {
            let mut history = QueryHistory::default();
            let [_, changes] = [yesterday, today].map(|urls| {
                history.observe(&Vec::from_iter(urls.split(' ')), &mut BTreeSet::new())
            });
            assert_eq!(
                [String::from_iter(changes.counters), changes.unexplained.into_keys().collect()],
                [counters, unexplained],
                "{today}"
            );
        }
    }

    #[test]
    fn a_second_counter_is_noticed_after_the_first() {
        let mut history = QueryHistory::default();
        let mut kept = BTreeSet::new();
        for url in ["a.mp4?day=1&n=1", "a.mp4?day=2&n=1", "a.mp4?day=2&n=2"] {
            history.observe(&[url], &mut kept);
        }

        assert_eq!(Vec::from_iter(kept), ["day", "n"]);
    }
}
