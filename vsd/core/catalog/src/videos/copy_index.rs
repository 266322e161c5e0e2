//! Finds the videos that may be copies of one episode or film.

use std::collections::BTreeSet;

use uuid::Uuid;
use vs_core::id::VideoId;

use super::video::WorkKey;

#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct CopyIndex {
    videos: BTreeSet<(WorkKey, VideoId)>,
    /// The keys that several videos have. They are few, so a list looks each of its videos up here.
    shared: BTreeSet<WorkKey>,
}

impl CopyIndex {
    pub(super) fn insert(&mut self, work: WorkKey, video: VideoId) {
        if self.all_with(work).next().is_some() {
            self.shared.insert(work);
        }
        self.videos.insert((work, video));
    }

    pub(super) fn remove(&mut self, work: WorkKey, video: VideoId) {
        self.videos.remove(&(work, video));
        if self.all_with(work).nth(1).is_none() {
            self.shared.remove(&work);
        }
    }

    pub(super) fn is_shared(&self, work: WorkKey) -> bool {
        self.shared.contains(&work)
    }

    /// The videos with this key, if there are several.
    pub(super) fn sharing(&self, work: WorkKey) -> impl Iterator<Item = VideoId> {
        self.is_shared(work).then(|| self.all_with(work)).into_iter().flatten()
    }

    pub(super) fn all_with(&self, work: WorkKey) -> impl Iterator<Item = VideoId> {
        let all = (work, VideoId(Uuid::nil()))..=(work, VideoId(Uuid::max()));
        self.videos.range(all).map(|(_, video)| *video)
    }
}
