//! The views of the last days as bars.

use std::time::Duration;

use maud::{Html, html};
use vs_core::text::counted;
use vs_json::views::{DAYS_SHOWN, ViewTotals, date_of, last_days};
use vs_wire::v1;

use crate::web::parts::words::span;

/// In the units of the picture. A day is as wide as its bar and one gap.
const HEIGHT: u64 = 60;
const BAR_WIDTH: usize = 8;
const DAY_WIDTH: usize = 10;

pub(super) fn view_chart(history: &v1::ViewHistory) -> Html {
    let days = last_days(history, DAYS_SHOWN);
    let totals = ViewTotals::of(&days);
    let most = days.iter().map(|day| day.views).max().unwrap_or(0);

    html! {
        h2 { "Views" }
        p { (figures(totals.views, totals.watched_ms)) " in the last " (DAYS_SHOWN) " days." }
        @if most > 0 {
            svg.view-chart role="img" aria-label={ "Views by day, at most " (most) }
                viewBox={ "0 0 " (days.len() * DAY_WIDTH) " " (HEIGHT) } {
                @for (nth, day) in days.iter().enumerate() {
                    @let height = day.views.saturating_mul(HEIGHT).div_ceil(most);
                    rect x=(nth * DAY_WIDTH) y=(HEIGHT - height) width=(BAR_WIDTH) height=(height) {
                        title { (date_of(day.day)) ": " (figures(day.views, day.watched_ms)) }
                    }
                }
            }
            p.chart-axis.muted {
                span { (days.first().map(|day| date_of(day.day)).unwrap_or_default()) }
                span { "At most " (counted(most, "view")) " a day" }
                span { "Today (UTC)" }
            }
        }
    }
}

fn figures(views: u64, watched_ms: u64) -> String {
    format!("{} and {} watched", counted(views, "view"), span(Duration::from_millis(watched_ms)))
}
