//! Notices that the id of a page stands for several files: those of a player's playlist, or one after the other.
//!
//! Unless a video has a `<video>` tag, yt-dlp names it after its page. That id outlasts signatures in the path of the
//! file, so it is kept as long as it stands for one file. Once it is shared, the address of each file becomes its id.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use super::{
    changed_queries::fingerprint,
    entry::Entry,
    ids::{file_name_of, split_name},
};

/// The file that each id of a page has stood for. Ids and files are hashed, since they may hold secrets.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(transparent)]
pub(super) struct FileHistory(BTreeMap<String, SeenFile>);

#[derive(Clone, Debug, Serialize, Deserialize)]
struct SeenFile {
    name: String,
    /// The parts of its address that may be a signature.
    rest: String,
}

impl SeenFile {
    fn of(file_id: &str) -> Self {
        let (name, rest) = split_name(file_id);
        Self { name: fingerprint(&name), rest: fingerprint(&rest) }
    }
}

#[derive(Debug, Default)]
pub(super) struct FileChanges {
    /// The ids that stand for more than one file.
    pub(super) shared: BTreeSet<String>,
    /// The files whose addresses have changed in a part that is mostly a signature.
    pub(super) moved: BTreeSet<String>,
}

impl FileHistory {
    /// Notes the files of one listing.
    pub(super) fn observe(&mut self, entries: &[&Entry]) -> FileChanges {
        let mut files_by_id = BTreeMap::<_, BTreeSet<_>>::new();
        for (id, file) in entries.iter().filter_map(|entry| entry.page_id_and_file()) {
            files_by_id.entry(id).or_default().insert(file);
        }

        let mut changes = FileChanges::default();
        for (id, files) in files_by_id {
            let [file] = Vec::from_iter(files)[..] else {
                changes.shared.insert(id.to_owned());
                continue;
            };

            // A shared id keeps its first file, which is the one that the library has under it.
            let seen = SeenFile::of(file);
            let earlier = self.0.entry(fingerprint(id)).or_insert_with(|| seen.clone());
            if earlier.name != seen.name {
                changes.shared.insert(id.to_owned());
            } else if earlier.rest != seen.rest {
                changes.moved.insert(file_name_of(file).to_owned());
                *earlier = seen;
            }
        }
        changes
    }

    /// Whether an id is known to have stood for another file than this one.
    pub(super) fn had_other_file(&self, id: &str, file: &str) -> bool {
        self.0.get(&fingerprint(id)).is_some_and(|earlier| earlier.name != SeenFile::of(file).name)
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    /// Observes a page that has these files.
    fn observe(history: &mut FileHistory, files: &str) -> FileChanges {
        let entries = Vec::from_iter(files.split(' ').map(|file| {
            let fields = json!({ "extractor_key": "Generic", "id": "page", "file_id": file });
            serde_json::from_value::<Entry>(fields).expect("it is valid")
        }));
        history.observe(&Vec::from_iter(&entries))
    }

    #[test]
    fn an_id_that_may_stand_for_another_file_is_never_ignored() {
        for (yesterday, today, shared, moved) in [
            ("a/1.mp4", "a/1.mp4 a/1.mp4", "", ""),
            ("a/1.mp4", "a/1.mp4 b/1.mp4", "page", ""),
            ("a/1.mp4", "a/2.mp4", "page", ""),
            ("a/get?id=x/1", "a/get?id=y/1", "page", ""),
            ("93af/1.mp4?id=3", "07bc/1.mp4?id=3", "", "1.mp4"),
            ("a/get?id=5&e=93af", "a/get?id=5&e=07bc", "", "get"),
        ] {
            let mut history = FileHistory::default();
            observe(&mut history, yesterday);

            let changes = observe(&mut history, today);
            assert_eq!([changes.shared, changes.moved].map(String::from_iter), [shared, moved]);
        }
    }
}
