//! Counts what a warning is about.

use vs_core::id::VideoId;

use super::store::Catalog;

/// A number of videos and packs.
#[derive(Clone, Copy, Debug, Default)]
pub struct VideoTally {
    videos: u64,
    packs: u64,
}

impl VideoTally {
    pub fn add(&mut self, count: u64, are_packs: bool) {
        *(if are_packs { &mut self.packs } else { &mut self.videos }) += count;
    }

    /// Returns the number of videos. Packs count only if there are none, so that a warning about them is not lost.
    #[must_use]
    pub fn count(self) -> u64 {
        if self.videos > 0 { self.videos } else { self.packs }
    }
}

impl Catalog {
    #[must_use]
    pub fn tally(&self, ids: &[VideoId]) -> VideoTally {
        let mut tally = VideoTally::default();
        ids.iter().for_each(|id| tally.add(1, self.video(*id).is_none()));
        tally
    }
}
