//! What a search of pictures has found beside its videos.

use std::collections::HashMap;

use vs_core::{id::VideoId, text::counted};
use vs_wire::v1;

/// What a moment has in place of a track if it was found by its picture.
const PICTURE: &str = "picture";

#[derive(Debug)]
pub(crate) struct Sightings {
    pub(crate) starts_ms: HashMap<VideoId, Vec<u64>>,
    /// The caller's videos that were not searched.
    pub(crate) pending: u64,
    pub(crate) skipped: u64,
}

impl Sightings {
    pub(crate) fn add_moments(&self, id: VideoId, video: &mut v1::Video) {
        let starts_ms = self.starts_ms.get(&id).into_iter().flatten();
        let mut moments = starts_ms.map(|&start_ms| v1::Moment {
            start_ms,
            excerpt: String::new(),
            track: PICTURE.to_owned(),
        });
        video.best_moment = moments.next().map(Box::new);
        video.further_moments = moments.collect();
    }

    pub(crate) fn notice(&self) -> String {
        let sentence = |count: u64, why: &str| {
            (count > 0).then(|| format!("Left out {} {why}.", counted(count, "video")))
        };
        let pending = sentence(self.pending, "not indexed yet");
        let skipped = sentence(self.skipped, "in a tier or unreadable");
        Vec::from_iter(pending.into_iter().chain(skipped)).join(" ")
    }
}
