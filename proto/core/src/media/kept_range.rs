//! The part of a video that a clip keeps, and where that leaves all that has a time in the video.

use serde::{Deserialize, Serialize};

use super::details::Chapter;

/// From the first frame that is kept to the first that is not, in the times of the uncut video.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct KeptRange {
    pub start_us: u64,
    pub end_us: u64,
}

impl KeptRange {
    #[must_use]
    pub fn start_ms(self) -> u64 {
        self.start_us / 1_000
    }

    #[must_use]
    pub fn end_ms(self) -> u64 {
        self.end_us / 1_000
    }

    /// Where a position is in the clip. `None` if it was cut away. The end itself is kept, since the
    /// last messages of a stream are there.
    #[must_use]
    pub fn position_ms(self, uncut_ms: u64) -> Option<u64> {
        if uncut_ms <= self.end_ms() { uncut_ms.checked_sub(self.start_ms()) } else { None }
    }

    /// The chapters of the clip. The one that it begins in starts at once.
    #[must_use]
    pub fn chapters(self, uncut: &[Chapter]) -> Vec<Chapter> {
        let begun = uncut.partition_point(|chapter| chapter.start_us <= self.start_us);
        let kept = uncut[begun.saturating_sub(1)..].iter().filter(|it| it.start_us < self.end_us);

        let mut moved = Vec::from_iter(kept.map(|chapter| Chapter {
            title: chapter.title.clone(),
            start_us: chapter.start_us.saturating_sub(self.start_us),
        }));
        // The wire has milliseconds, and no two chapters may start together.
        moved.dedup_by_key(|chapter| chapter.start_us / 1_000);
        moved
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const KEPT: KeptRange = KeptRange { start_us: 4_000_000, end_us: 9_000_000 };

    #[test]
    fn positions_move_or_are_cut_away() {
        let moved = [3_999, 4_000, 9_000, 9_001].map(|ms| KEPT.position_ms(ms));
        assert_eq!(moved, [None, Some(0), Some(5_000), None]);
    }

    #[test]
    fn a_clip_has_the_chapters_that_it_touches() {
        let chapter = |(title, start_s): (&str, u64)| Chapter {
            title: title.to_owned(),
            start_us: start_s * 1_000_000,
        };
        let uncut = [("before", 0), ("around", 2), ("inside", 6), ("after", 9)].map(chapter);

        assert_eq!(KEPT.chapters(&uncut), [("around", 0), ("inside", 2)].map(chapter));
        assert_eq!(KEPT.chapters(&uncut[2..]), [chapter(("inside", 2))]);
        assert_eq!(KEPT.chapters(&[]), []);
    }
}
