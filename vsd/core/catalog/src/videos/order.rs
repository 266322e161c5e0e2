//! The orders that a list can be asked for in.

use std::cmp::Ordering;

use vs_library::{dates::date::Precision, naming::VideoKind};

use super::{
    listings::Listings,
    pager::{Entry, Pager},
    video::VideoSummary,
};

/// The length of an average year, which is exact enough to sort films among clips.
const YEAR_MS: i64 = 31_556_952_000;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Order {
    Name,
    /// The latest upload first.
    Added,
    /// By the year of a film or a series, and by the recording of anything else.
    Newest,
    Oldest,
    Longest,
    /// The best first.
    Rating,
}

/// Whether a list is in its order, or in the opposite one.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Direction {
    #[default]
    Usual,
    Reversed,
}

impl Direction {
    pub(super) fn apply(self, usual: Ordering) -> Ordering {
        if self == Self::Reversed { usual.reverse() } else { usual }
    }
}

/// The place of an entry in an [`Order`], the least first. Entries of one rank go by their names.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Rank {
    Known(i64),
    /// The entry has no date or rating to sort by.
    Unknown,
}

impl Rank {
    pub(super) fn greatest_first(value: u64) -> Self {
        Self::Known(-i64::try_from(value).unwrap_or(i64::MAX))
    }
}

/// A video with its rank.
pub(super) type Ranked<'a> = (Rank, &'a VideoSummary);

pub(super) fn cmp_ranked((a_rank, a): &Ranked<'_>, (b_rank, b): &Ranked<'_>) -> Ordering {
    a_rank.cmp(b_rank).then_with(|| a.cmp_by_name(b))
}

impl<'a> Listings<'a> {
    pub(super) fn rank(&self, video: &VideoSummary, order: Order) -> Rank {
        let rank = match order {
            Order::Name => None,
            Order::Added => Some(Rank::greatest_first(video.created_ms)),
            Order::Newest => self.date_ms(video).map(|ms| Rank::Known(-ms)),
            Order::Oldest => self.date_ms(video).map(Rank::Known),
            Order::Longest => Some(Rank::greatest_first(self.duration_ms(video))),
            Order::Rating => video.rating_tenths().map(|it| Rank::greatest_first(it.into())),
        };
        rank.unwrap_or(Rank::Unknown)
    }

    pub(super) fn add_in_order(
        &self,
        pager: &mut Pager,
        videos: impl IntoIterator<Item = &'a VideoSummary>,
        order: Order,
    ) {
        let ranked = videos.into_iter().map(|video| (self.rank(video, order), video));
        pager.add(ranked.collect(), cmp_ranked, |(_, video)| Entry::Video(video.id));
    }

    /// The date of the file of an episode or a part would only break the order of watching.
    fn date_ms(&self, video: &VideoSummary) -> Option<i64> {
        if video.kind == VideoKind::Film || video.sequence.is_some() {
            return video.year().map(|year| (i64::from(year) - 1970).saturating_mul(YEAR_MS));
        }

        // Local times keep the months of the timeline together. A year alone comes just before its January.
        self.recording(video)
            .map(|date| date.local_ms.saturating_add((date.precision > Precision::Year).into()))
    }
}
