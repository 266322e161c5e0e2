//! Several files of one episode or one film, such as in two sizes. Lists have only the best of them,
//! and what was watched in one counts for all.
//!
//! A video that is wrongly taken for a copy would be missing from lists. So copies need not only one
//! name, but also one owner, about one length, a common language, and no different names of their own.

use vs_core::id::VideoId;
use vsd_core_state::meta::table::{IngestStatus, Progress};

use super::{listings::Listings, store::Catalog, video::VideoSummary};

/// A broadcast is 4 % faster than a disc, and may lack the credits.
const LENGTH_TOLERANCE_PERCENT: u64 = 10;
/// Further videos of one name count as no copies, so that comparing them stays cheap.
const COPIES_MAX: usize = 16;

/// The better copy sorts last.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Quality {
    is_playable: bool,
    pixels: u32,
    named_lines: u32,
    bytes: u64,
    id: VideoId,
}

impl Catalog {
    /// The other copies of a video, including those in the trash.
    #[must_use]
    pub fn copies_of(&self, id: VideoId) -> Vec<VideoId> {
        let copies = self.video(id).into_iter().flat_map(|video| self.copies(video));
        copies.map(|copy| copy.id).collect()
    }

    pub(super) fn copies<'a>(
        &'a self,
        video: &'a VideoSummary,
    ) -> impl Iterator<Item = &'a VideoSummary> {
        let namesakes = video.work.into_iter().flat_map(|work| self.copy_index.sharing(work));
        let others = namesakes.take(COPIES_MAX).filter(|id| *id != video.id);
        others.filter_map(|id| self.video(id)).filter(|other| self.are_copies(video, other))
    }

    /// Rules out copies for most videos, at less cost than [`Self::copies`].
    pub(super) fn has_namesakes(&self, video: &VideoSummary) -> bool {
        video.work.is_some_and(|work| self.copy_index.is_shared(work))
    }

    fn are_copies(&self, a: &VideoSummary, b: &VideoSummary) -> bool {
        let Some((one, other)) = self.asset(a.asset).zip(self.asset(b.asset)) else { return false };
        let tolerance_ms = one.duration_ms.max(other.duration_ms) * LENGTH_TOLERANCE_PERCENT / 100;
        let has_common_language = one.languages.is_empty()
            || other.languages.is_empty()
            || one.languages.iter().any(|language| other.languages.contains(language));

        let names = a.sequence.as_ref().zip(b.sequence.as_ref());
        let has_other_name = names.is_some_and(|(a, b)| {
            a.title_key != b.title_key && !a.title_key.is_empty() && !b.title_key.is_empty()
        });
        a.access.owner == b.access.owner
            && one.duration_ms.abs_diff(other.duration_ms) <= tolerance_ms
            && has_common_language
            && !has_other_name
    }

    fn quality(&self, video: &VideoSummary) -> Option<Quality> {
        let asset = self.asset(video.asset)?;
        Some(Quality {
            is_playable: asset.status == IngestStatus::Ready && !asset.is_damaged,
            pixels: asset.pixels,
            named_lines: video.named_lines,
            bytes: asset.uploaded_bytes,
            id: video.id,
        })
    }
}

impl<'a> Listings<'a> {
    /// The copies that the caller sees, and that play in place of this one.
    pub(super) fn better_copies(
        self,
        video: &'a VideoSummary,
    ) -> impl Iterator<Item = &'a VideoSummary> {
        let catalog = self.catalog;
        let is_better =
            move |other: &&VideoSummary| catalog.quality(other) > catalog.quality(video);
        catalog.copies(video).filter(move |other| self.shows(other)).filter(is_better)
    }

    pub(super) fn is_best_copy(self, video: &'a VideoSummary) -> bool {
        let has_better_copy =
            self.catalog.has_namesakes(video) && self.better_copies(video).next().is_some();
        !has_better_copy && self.preferred_equals(video).next().is_none()
    }

    /// The copy to play for any video, even for one in the trash. `None` if the caller sees none.
    pub(super) fn best_copy(self, id: VideoId) -> Option<&'a VideoSummary> {
        let video = self.catalog.video(id)?;
        let shown = self.catalog.copies(video).chain([video]).filter(|copy| self.shows(copy));
        shown.max_by_key(|copy| self.catalog.quality(copy))
    }

    /// How far the caller has come in the copy that was played last.
    pub(super) fn progress(self, video: &VideoSummary) -> Option<Progress> {
        let played =
            self.catalog.copies(video).chain([video]).filter_map(|it| self.history.get(&it.id));
        played.max_by_key(|progress| progress.at_ms).copied()
    }
}
