//! The timeline: all clips by their dates, below an index of the years and months.
//!
//! A page is a slice of one list. `assets/timeline.js` joins the slices while somebody scrolls.

use maud::{Html, html};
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

const PAGE_TILES: u32 = 60;
const ANNIVERSARY_TILES: u32 = 12;

/// A month, a year without a month, or the clips without a date.
#[derive(Clone, Copy, Debug)]
struct Section {
    period: Period,
    clips: u64,
}

/// One page of the timeline.
pub(super) struct Slice<'a> {
    /// The URL of the timeline, up to where a further parameter of its query can follow.
    base_url: &'a str,
    sections: Vec<Section>,
    /// The position of its first clip.
    from: u64,
    listed: v1::BrowseResponse,
}

impl<'a> Slice<'a> {
    /// Reads the timeline from the section `name` on, or without one from the position `from`.
    pub(super) async fn read(
        gateway: &Gateway,
        call: &Call,
        base_url: &'a str,
        name: &str,
        from: u64,
    ) -> Result<Self, Failure> {
        let sections = read_sections(gateway, call).await?;
        let from = if name.is_empty() { from } else { position_of(period_named(name)?, &sections) };
        let request = v1::BrowseRequest {
            offset: from,
            ..v1::BrowseRequest::of(Shelf::Clips, "", PAGE_TILES)
        };
        Ok(Self { base_url, sections, from, listed: read_list(gateway, call, request).await? })
    }

    /// The script that the page needs in its head.
    pub(super) fn script() -> Html {
        html! { script type="module" src=(asset_url("timeline.js")) {} }
    }

    /// `intro` stands between the index of the years and the clips.
    pub(super) fn markup(&self, call: &Call, title: &str, intro: Html) -> Html {
        let from = self.from;
        let clips = Vec::from_iter(self.listed.videos());
        html! {
            .heading {
                h1 dir="auto" { (title) }
                (play_all_button(call, &self.listed, true))
            }
            @if !clips.is_empty() {
                #years {
                    (index(&self.sections, self.base_url))
                    @if call.link.is_none() { (selection_bar(call, &self.url_from(from), false)) }
                }
            }
            (intro)
            @if from > 0 {
                p { a.button rel="prev" href=(self.url_from(from.saturating_sub(PAGE_TILES.into()))) { "Show newer" } }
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
            (more_button(self.listed.next_offset(from).map(|from| self.url_from(from))))
        }
    }

    fn url_from(&self, position: u64) -> String {
        format!("{}from={position}", self.base_url)
    }
}

/// Shows the timeline from the section `name` on, or without one from the position `from`.
pub(super) async fn page(gateway: &Gateway, call: &Call, name: &str, from: u64) -> Reply {
    const TITLE: &str = "Timeline";

    let slice = Slice::read(gateway, call, "/browse/timeline?", name, from).await?;
    let anniversary = if from == 0 && name.is_empty() {
        on_this_day(gateway, call).await?
    } else {
        Html::default()
    };
    let frame = Frame { head: Slice::script(), ..Frame::titled(TITLE) };
    Ok(frame.around(call, slice.markup(call, TITLE, anniversary)))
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

/// One tap opens a year, and a second one its month.
fn index(sections: &[Section], base_url: &str) -> Html {
    html! {
        nav aria-label="Years" {
            @for year in sections.chunk_by(|a, b| a.period.whole_year() == b.period.whole_year()) {
                details.menu name="year" {
                    summary { (year[0].period.whole_year().title()) }
                    .months {
                        @for Section { period, clips } in year.iter().rev() {
                            a href={ (base_url) "name=" (period) } {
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

async fn on_this_day(gateway: &Gateway, call: &Call) -> Result<Html, Failure> {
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
