//! Clips in groups: by the year or the month of their recording, and by the batch that they were uploaded in.

use std::{cmp::Reverse, collections::BTreeMap};

use vs_core::id::{AccountId, VideoId};
use vs_library::{dates::period::Period, naming::VideoKind};

use super::{
    listings::Listings,
    pager::{ClipGroup, Entry, GroupKind, Pager},
    video::VideoSummary,
};

/// A longer pause between two uploads of one account ends a batch.
const BATCH_PAUSE_MS_MAX: u64 = 3_600_000;

/// Fewer clips are listed one by one.
const BATCH_CLIPS_MIN: usize = 5;

impl<'a> Listings<'a> {
    pub(super) fn add_years(self, pager: &mut Pager) {
        let years = self.count_clips(Period::whole_year).map(|(year, group)| match year {
            Period::Undated => group,
            _ => ClipGroup { kind: GroupKind::Year(year), ..group },
        });
        pager.add_sorted(years, Entry::Group);
    }

    pub(super) fn add_months(self, pager: &mut Pager, year: Option<Period>) {
        let months = self
            .count_clips(|section| section)
            .filter(|(section, _)| year.is_none_or(|year| section.whole_year() == year));
        pager.add_sorted(months, |(_, group)| Entry::Group(group));
    }

    /// Counts the clips of the periods that `widen` makes of their sections, in the order of the timeline.
    fn count_clips(self, widen: fn(Period) -> Period) -> impl Iterator<Item = (Period, ClipGroup)> {
        let mut groups = BTreeMap::new();
        for clip in self.clips() {
            let period = widen(Period::section_of(self.recording(clip)));
            let empty = ClipGroup { kind: GroupKind::Section(period), videos: 0, latest: clip.id };
            groups.entry(period).or_insert(empty).videos += 1;
        }

        let mut groups = Vec::from_iter(groups);
        groups.sort_by_cached_key(|(period, _)| Reverse(period.start()));
        groups.into_iter()
    }

    /// Adds titles that are sorted by their upload, the latest first. A batch has the place of its latest clip.
    pub(super) fn add_in_batches(
        self,
        pager: &mut Pager,
        titles: impl Iterator<Item = &'a VideoSummary>,
    ) {
        let mut batches = Batches::default();
        let mut candidates = Vec::new();
        for video in titles {
            let batch = self.is_batched(video).then(|| batches.add(video));
            // The further clips of a batch are only counted.
            if batch.is_none_or(|at| batches.groups[at].videos < BATCH_CLIPS_MIN) {
                candidates.push((video, batch));
            }
        }

        let shown = candidates.into_iter().filter_map(|(video, batch)| {
            let group =
                batch.map(|at| batches.groups[at]).filter(|group| group.videos >= BATCH_CLIPS_MIN);
            group.is_none_or(|group| group.latest == video.id).then_some((video, group))
        });
        pager.add_sorted(shown, |(video, group)| {
            group.map_or_else(|| self.title_entry(video), Entry::Group)
        });
    }

    pub(super) fn batch_of(self, latest: VideoId) -> impl Iterator<Item = &'a VideoSummary> {
        let mut batches = Batches::default();
        let earlier = self.added().skip_while(move |video| video.id != latest);
        earlier.filter(move |video| self.is_batched(video) && batches.add(video) == 0)
    }

    /// A clip that does not play has to be noticed.
    fn is_batched(self, video: &VideoSummary) -> bool {
        video.kind == VideoKind::Clip && self.is_ready(video)
    }
}

#[derive(Debug, Default)]
struct Batches {
    groups: Vec<ClipGroup>,
    /// For each owner, the position of their earliest batch so far, and when that began.
    earliest: BTreeMap<Option<AccountId>, (usize, u64)>,
}

impl Batches {
    /// Counts the next earlier clip, and returns the position of its batch.
    fn add(&mut self, clip: &VideoSummary) -> usize {
        let at = match self.earliest.get(&clip.access.owner) {
            Some(&(at, began_ms)) if began_ms.abs_diff(clip.created_ms) <= BATCH_PAUSE_MS_MAX => at,
            _ => {
                self.groups.push(ClipGroup { kind: GroupKind::Batch, videos: 0, latest: clip.id });
                self.groups.len() - 1
            }
        };
        self.groups[at].videos += 1;
        self.earliest.insert(clip.access.owner, (at, clip.created_ms));
        at
    }
}
