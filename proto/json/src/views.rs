//! The views of a video on each day.

use schemars::JsonSchema;
use vs_wire::v1;

use super::values::row;

/// How many days are shown unless somebody asks for more.
pub const DAYS_SHOWN: u32 = 30;
const DAY_S: i64 = 86_400;

row! {
    /// One day in UTC.
    #[derive(JsonSchema)]
    #[schemars(rename = "DayViews")]
    pub struct DayRow(day: &v1::DayViews) {
        /// The date, such as `2026-07-14`.
        day: String = date_of(day.day),
        views: u64 = day.views,
        /// For how long it was played, by all viewers together.
        watched_ms: u64 = day.watched_ms,
        /// What gateways have sent of it over HTTP.
        served_bytes: u64 = day.served_bytes,
    }
}

/// Returns the views of the last `count` days up to today, oldest first, including days without views.
#[must_use]
pub fn last_days(history: &v1::ViewHistory, count: u32) -> Vec<v1::DayViews> {
    let counted = |day| {
        let known = history.days.iter().find(|known| known.day == day);
        known.copied().unwrap_or(v1::DayViews { day, ..Default::default() })
    };
    (0..count).rev().filter_map(|ago| history.today.checked_sub(ago)).map(counted).collect()
}

/// The sums of some days.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ViewTotals {
    pub views: u64,
    pub watched_ms: u64,
}

impl ViewTotals {
    #[must_use]
    pub fn of(days: &[v1::DayViews]) -> Self {
        Self {
            views: days.iter().map(|day| day.views).fold(0, u64::saturating_add),
            watched_ms: days.iter().map(|day| day.watched_ms).fold(0, u64::saturating_add),
        }
    }
}

/// A day as `2026-07-14`.
#[must_use]
pub fn date_of(day: u32) -> String {
    let midnight = jiff::Timestamp::from_second(i64::from(day) * DAY_S);
    midnight.map(|time| time.strftime("%Y-%m-%d").to_string()).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn days_without_views_are_filled_in() {
        let on = |day, views| v1::DayViews { day, views, ..Default::default() };
        let history = v1::ViewHistory { today: 20_000, days: vec![on(19_000, 9), on(19_999, 2)] };

        assert_eq!(last_days(&history, 3), [on(19_998, 0), on(19_999, 2), on(20_000, 0)]);
        assert_eq!(date_of(20_000), "2024-10-04");
    }
}
