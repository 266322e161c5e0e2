//! The timeline: all clips by their dates, below an index of the years and months.
//!
//! A page is a slice of one list. `assets/timeline.js` joins the slices while somebody scrolls.

use maud::{Markup, html};
use vs_core::{error::Failure, limit::PAGE_ITEMS_MAX};
use vs_library::dates::{
    calendar::{CalendarDay, month_name},
    period::Period,
};
use vs_wire::v1::{self, Shelf};
use vsd_base::{call::Call, http::problem::Reply};
use vsd_library::videos::browse::period_named;

use super::read::read_list;
use crate::{
    state::Gateway,
    web::parts::{
        assets::asset_url,
        cards::{Cards, Purpose, more_button, play_all_button},
        frame::Frame,
        selection_bar::selection_bar,
        urls::with_query,
    },
};

const PATH: &str = "/browse/timeline";
const PAGE_TILES: u32 = 60;
const ANNIVERSARY_TILES: u32 = 12;

/// A month, a year without a month, or the clips without a date.
#[derive(Clone, Copy, Debug)]
struct Section {
    period: Period,
    clips: u64,
}

/// Shows the timeline from the section `name` on, or without one from the position `from`.
pub(super) async fn page(gateway: &Gateway, call: &Call, name: &str, from: u64) -> Reply {
    let sections = read_sections(gateway, call).await?;
    let from = if name.is_empty() { from } else { position_of(period_named(name)?, &sections) };
    let request =
        v1::BrowseRequest { offset: from, ..v1::BrowseRequest::of(Shelf::Clips, "", PAGE_TILES) };
    let listed = read_list(gateway, call, request).await?;
    let anniversary = if from == 0 && name.is_empty() {
        on_this_day(gateway, call).await?
    } else {
        Markup::default()
    };

    let clips = Vec::from_iter(listed.videos());
    let content = html! {
        .heading {
            h1 { "Timeline" }
            (play_all_button(call, &listed, true))
        }
        @if !clips.is_empty() {
            #years { (index(&sections)) (selection_bar(call, &url_from(from), false)) }
        }
        (anniversary)
        @if from > 0 {
            p { a.button rel="prev" href=(url_from(from.saturating_sub(PAGE_TILES.into()))) { "Show newer" } }
        }
        #timeline data-from=(from) {
            @for clips in clips.chunk_by(|a, b| section_of(a) == section_of(b)) {
                section data-period=(section_of(clips[0])) {
                    h2 { (section_of(clips[0]).title()) }
                    (Cards::new(call, Purpose::Timeline).of_videos(clips.iter().copied()))
                }
            }
        }
        @if clips.is_empty() { p.empty { "There is nothing here yet." } }
        (more_button(listed.next_offset(from).map(url_from)))
    };
    let head = html! { script type="module" src=(asset_url("timeline.js")) {} };
    Ok(Frame { head, ..Frame::titled("Timeline") }.around(call, content))
}

async fn read_sections(gateway: &Gateway, call: &Call) -> Result<Vec<Section>, Failure> {
    let mut sections = Vec::new();
    let mut next = Some(0);
    while let Some(offset) = next {
        let listed = read_list(
            gateway,
            call,
            v1::BrowseRequest {
                offset,
                ..v1::BrowseRequest::of(Shelf::Months, "", PAGE_ITEMS_MAX)
            },
        )
        .await?;
        for group in listed.groups() {
            sections.push(Section {
                period: Period::parse(&group.name).unwrap_or(Period::Undated),
                clips: group.videos,
            });
        }
        next = listed.next_offset(offset);
    }
    Ok(sections)
}

fn position_of(period: Period, sections: &[Section]) -> u64 {
    sections
        .iter()
        .filter(|section| section.period.start() > period.start())
        .map(|section| section.clips)
        .sum()
}

fn section_of(clip: &v1::Video) -> Period {
    Period::section_of(clip.local_date())
}

fn url_from(position: u64) -> String {
    format!("{PATH}?from={position}")
}

/// One tap opens a year, and a second one its month.
fn index(sections: &[Section]) -> Markup {
    html! {
        nav aria-label="Years" {
            @for year in sections.chunk_by(|a, b| a.period.whole_year() == b.period.whole_year()) {
                details.menu name="year" {
                    summary { (year[0].period.whole_year().title()) }
                    .months {
                        @for Section { period, clips } in year.iter().rev() {
                            a href=(with_query(PATH, &[("name", &period.to_string())])) {
                                @if let Period::Month { month, .. } = period { (month_name(*month)) } @else { "No month" }
                                " " span.muted { (clips) }
                            }
                        }
                    }
                }
            }
        }
    }
}

async fn on_this_day(gateway: &Gateway, call: &Call) -> Result<Markup, Failure> {
    const TITLE: &str = "On this day";

    let CalendarDay { year, month, day } = gateway.library().today();
    let name = Period::Anniversary { month, day }.to_string();
    let request = v1::BrowseRequest {
        order: v1::Order::Oldest.into(),
        ..v1::BrowseRequest::of(Shelf::Period, &name, ANNIVERSARY_TILES)
    };
    let mut listed = read_list(gateway, call, request).await?;

    let first_of_today =
        listed.videos().position(|clip| Period::Year(year).contains(clip.local_date()));
    if let Some(earlier) = first_of_today {
        listed.entries.truncate(earlier);
        listed.total = earlier as u64;
    }

    Ok(html! {
        @if !listed.entries.is_empty() {
            #anniversary {
                h2 { (TITLE) }
                (Cards::new(call, Purpose::Timeline).shelf(&listed, TITLE, &with_query("/browse/period", &[("name", &name)])))
            }
        }
    })
}
