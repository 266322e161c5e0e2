//! Finds the videos that share a key, such as the copies of one film or the uploads of one file.

use std::collections::BTreeSet;

use uuid::Uuid;
use vs_core::id::VideoId;

#[derive(Debug, PartialEq, Eq)]
pub(super) struct CopyIndex<Key> {
    videos: BTreeSet<(Key, VideoId)>,
    /// The keys that several videos have. They are few, so a list looks each of its videos up here.
    shared: BTreeSet<Key>,
}

impl<Key> Default for CopyIndex<Key> {
    fn default() -> Self {
        Self { videos: BTreeSet::new(), shared: BTreeSet::new() }
    }
}

impl<Key: Copy + Ord> CopyIndex<Key> {
    pub(super) fn insert(&mut self, key: Key, video: VideoId) {
        if self.all_with(key).next().is_some() {
            self.shared.insert(key);
        }
        self.videos.insert((key, video));
    }

    pub(super) fn remove(&mut self, key: Key, video: VideoId) {
        self.videos.remove(&(key, video));
        if self.all_with(key).nth(1).is_none() {
            self.shared.remove(&key);
        }
    }

    pub(super) fn is_shared(&self, key: Key) -> bool {
        self.shared.contains(&key)
    }

    /// Lists the keys that several videos have.
    pub(super) fn shared_keys(&self) -> impl Iterator<Item = Key> {
        self.shared.iter().copied()
    }

    /// The videos with this key, if there are several.
    pub(super) fn sharing(&self, key: Key) -> impl Iterator<Item = VideoId> {
        self.is_shared(key).then(|| self.all_with(key)).into_iter().flatten()
    }

    pub(super) fn all_with(&self, key: Key) -> impl Iterator<Item = VideoId> {
        let all = (key, VideoId(Uuid::nil()))..=(key, VideoId(Uuid::max()));
        self.videos.range(all).map(|(_, video)| *video)
    }
}
