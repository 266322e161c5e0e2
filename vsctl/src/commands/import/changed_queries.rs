//! Notices that a page shows another video under the same file name, as with `video.mp4?n=7` and later `video.mp4?n=8`.
//!
//! One listing cannot tell such a parameter from a signature. So a parameter that has changed since the last import is put on
//! trial: it becomes a part of the id, and the file is fetched. If the library has those bytes, it is a signature from then on.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};
use vs_core::hash::Hash;

use super::ids;

/// A parameter that changes for more files at once is a signature, and a trial would fetch them all again.
const CHANGED_FILES_MAX: usize = 3;

/// What earlier imports have seen of the queries of one list.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct QueryHistory {
    /// The value of each parameter of each file. Files and values are hashed, since they may hold secrets.
    values: BTreeMap<String, BTreeMap<String, String>>,
    on_trial: BTreeSet<String>,
    signatures: BTreeSet<String>,
}

impl QueryHistory {
    /// Notes the addresses of a listing, and adds the parameters that go on trial to `kept`. Returns whether there are any.
    pub(super) fn observe(&mut self, urls: &[&str], kept: &mut BTreeSet<String>) -> bool {
        let mut changed = Vec::new();
        for (file, query) in urls.iter().filter_map(|url| ids::ignored_parameters(url, kept)) {
            let values = BTreeMap::from_iter(
                query.iter().map(|(name, value)| (name.clone(), fingerprint(value))),
            );
            let Some(earlier) = self.values.insert(fingerprint(file), values.clone()) else {
                continue;
            };

            // A signature is mostly longer than an id.
            let candidates = query.into_iter().filter(|(name, _)| {
                earlier.get(name) != values.get(name) && !self.signatures.contains(name)
            });
            changed.extend(candidates.min_by_key(|(_, value)| value.len()).map(|(name, _)| name));
        }

        if changed.is_empty() || changed.len() > CHANGED_FILES_MAX {
            return false;
        }
        kept.extend(changed.clone());
        self.on_trial.extend(changed);
        true
    }

    pub(super) fn has_trial(&self) -> bool {
        !self.on_trial.is_empty()
    }

    /// Ends a trial whose files have all been fetched.
    pub(super) fn end_trial(&mut self, has_found_video: bool, kept: &mut BTreeSet<String>) {
        let tried = std::mem::take(&mut self.on_trial);
        if !has_found_video {
            kept.retain(|name| !tried.contains(name));
            self.signatures.extend(tried);
        }
    }
}

fn fingerprint(text: &str) -> String {
    Hash::of(text.as_bytes()).short()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_change_that_may_be_another_video_goes_on_trial() {
        for (yesterday, today, tried) in [
            ("a.mp4?n=7", "a.mp4?n=8", "n"),
            ("a.mp4", "a.mp4?n=8", "n"),
            ("a.mp4?n=7&auth=93af", "a.mp4?n=8&auth=07bc", "n"),
            ("a.mp4?n=7&sig=1", "a.mp4?n=7&sig=2", ""),
            ("a.mp4?id=7&auth=1", "a.mp4?id=7&auth=2", ""),
            ("a.mp4?auth=1#guid", "a.mp4?auth=2#guid", ""),
            (
                "a.mp4?x=1 b.mp4?x=1 c.mp4?x=1 d.mp4?x=1",
                "a.mp4?x=2 b.mp4?x=2 c.mp4?x=2 d.mp4?x=2",
                "",
            ),
        ] {
            let mut history = QueryHistory::default();
            let mut kept = BTreeSet::new();
            for urls in [yesterday, today] {
                history.observe(&Vec::from_iter(urls.split(' ')), &mut kept);
            }
            assert_eq!(Vec::from_iter(kept).join(" "), tried, "{today}");
        }
    }
}
