//! How much each video was watched on each day. The rows say nothing about who has watched.

use serde::{Deserialize, Serialize};
use vs_core::{id::VideoId, limit::PAGE_ITEMS_MAX, unit::DAY_MS};

use crate::meta::{
    table_def::{KeyPart, TableDef, key, range},
    view::{Read, View, clamped},
};

/// How many of the days on which a video was watched are kept.
pub const DAYS_KEPT: u32 = 365;

/// A day in UTC, counted from 1970-01-01.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Day(pub u32);

impl Day {
    /// The day of a wall time.
    #[must_use]
    pub fn of(wall_ms: u64) -> Self {
        Self(u32::try_from(wall_ms / DAY_MS).unwrap_or(u32::MAX))
    }

    /// The first of so many days that end with this one.
    #[must_use]
    pub fn first_of_last(self, days: u32) -> Self {
        Self(self.0.saturating_sub(days.saturating_sub(1)))
    }
}

impl KeyPart for Day {
    fn ser_key(&self, out: &mut Vec<u8>) {
        self.0.ser_key(out);
    }

    fn deser_key(bytes: &mut &[u8]) -> Option<Self> {
        u32::deser_key(bytes).map(Self)
    }
}

/// The views of one video on one day, or the sum of several days.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct DailyViews {
    pub views: u64,
    /// For how long it was played, by all viewers together.
    pub watched_ms: u64,
    /// What gateways have sent of it. It needs command version 24.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub served_bytes: u64,
}

impl DailyViews {
    #[must_use]
    pub fn plus(self, other: Self) -> Self {
        Self {
            views: self.views.saturating_add(other.views),
            watched_ms: self.watched_ms.saturating_add(other.watched_ms),
            served_bytes: self.served_bytes.saturating_add(other.served_bytes),
        }
    }
}

fn is_zero(count: &u64) -> bool {
    *count == 0
}

pub(crate) struct ViewDays;

impl TableDef for ViewDays {
    const TAG: u8 = 0x73;
    type Id = (VideoId, Day);
    type Value = DailyViews;
}

impl View<'_> {
    /// The days from `first` on on which a video was watched, oldest first.
    pub fn daily_views(&self, video: VideoId, first: Day) -> Read<Vec<(Day, DailyViews)>> {
        let from = key::<ViewDays>(&(video, first));
        let to = [key::<ViewDays>(&(video, Day(u32::MAX))), vec![0]].concat();
        let rows = range::<ViewDays>(self.tables, &from, &to, clamped(PAGE_ITEMS_MAX))?;
        Ok(rows.into_iter().map(|((_, day), views)| (day, views)).collect())
    }

    /// The sum of those days.
    pub fn views_since(&self, video: VideoId, first: Day) -> Read<DailyViews> {
        let days = self.daily_views(video, first)?.into_iter();
        Ok(days.fold(DailyViews::default(), |sum, (_, views)| sum.plus(views)))
    }

    /// The first day of the last `days`, if views have been counted for that long. Until then, a
    /// video without recent views may well have had some.
    pub fn counted_window(&self, days: u32) -> Read<Option<Day>> {
        let clock = self.clock()?;
        let is_whole = self
            .upgrade()?
            .daily_views_since
            .is_some_and(|since| since.plus_ms(u64::from(days) * DAY_MS) <= clock.now);
        if !is_whole {
            return Ok(None);
        }
        Ok(clock.wall_ms.map(|ms| Day::of(ms).first_of_last(days)))
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::{meta::table_def::test::round_trip, testing::video_id};

    fn row((video, day, views): (u8, u32, u64)) -> ((VideoId, Day), DailyViews) {
        ((video_id(video), Day(day)), DailyViews { views, watched_ms: views / 2, served_bytes: 0 })
    }

    proptest! {
        #[test]
        fn days_round_trip(a: (u8, u32, u64), b: (u8, u32, u64)) {
            round_trip::<ViewDays>(row(a), row(b));
        }
    }
}
