//! The cards of videos, series and folders, and the bar that acts on selected ones.

use maud::{Markup, html};
use vs_core::{
    library::{folder::FolderPath, naming::episode_label, watching::is_begun},
    text::counted,
    unit::format_length,
};
use vs_wire::v1::{self, VideoStatus, entry::Item};
use vsd_base::call::Call;
use vsd_core_state::meta::table::Scope;

use super::{
    urls,
    words::{DAY, date},
};

pub(crate) const PAGE_CARDS: u32 = 48;
/// How many moments of a video are shown at once. Further ones are folded away.
const OPEN_MOMENTS: usize = 2;
/// A season from this number on is the year of dated episodes.
pub(crate) const FIRST_YEAR: u32 = 1_900;

pub(crate) fn card(call: &Call, item: &Item) -> Markup {
    match item {
        Item::Video(video) => video_card(call, video),
        Item::Series(series) => series_card(call, series),
        Item::Folder(folder) => folder_card(call, folder),
    }
}

pub(crate) fn video_card(call: &Call, video: &v1::Video) -> Markup {
    let is_trashed = video.status() == VideoStatus::Trashed;
    let has_cover = is_trashed || video.status() == VideoStatus::Ready;
    let is_begun = is_begun(video.position_ms, video.duration_ms);
    let corner = match video.status() {
        _ if video.stream() == v1::StreamState::Live => "Live".to_owned(),
        _ if video.stream().is_open() => "Scheduled".to_owned(),
        VideoStatus::Failed => "Cannot be played".to_owned(),
        _ if video.damaged => "Damaged".to_owned(),
        VideoStatus::Ready if is_begun => {
            format!("{} left", format_length(video.duration_ms.saturating_sub(video.position_ms)))
        }
        VideoStatus::Ready | VideoStatus::Trashed => format_length(video.duration_ms),
        _ => "Being prepared".to_owned(),
    };

    let url = match &video.best_moment {
        Some(moment) => urls::watch_page_at(call, &video.id, moment.start_ms),
        None => urls::watch_page(call, &video.id),
    };

    // The text comes first, so that the name of the link begins with the title.
    html! {
        li {
            a href=(url) {
                strong dir="auto" {
                    @if is_trashed { (video.title) } @else { (short_title(video)) }
                }
                span.muted dir="auto" { (second_line(video)) }
                .poster {
                    @if has_cover { (cover(call, &video.id)) }
                    .marks {
                        @if video.watched { span.watched { "Watched" } }
                        @if video.private && call.link.is_none() { span { "Private" } }
                    }
                    span.corner { (corner) }
                    @if is_begun { (progress(video.position_ms, video.duration_ms)) }
                }
            }
            (moments(call, video))
            @if call.link.is_none() {
                label.pick {
                    input type="checkbox" name="video" value=(video.id) form="selection"
                        aria-label={ "Select " (video.title) };
                }
            }
        }
    }
}

/// What a search has found in a video, as links that play from there.
fn moments(call: &Call, video: &v1::Video) -> Markup {
    let link = |moment: &v1::Moment| {
        html! {
            a.moment href=(urls::watch_page_at(call, &video.id, moment.start_ms)) {
                b { (format_length(moment.start_ms)) } " " span dir="auto" { (moment.excerpt) }
            }
        }
    };
    let folded: Vec<_> = video.moments().skip(OPEN_MOMENTS).collect();

    html! {
        @for moment in video.moments().take(OPEN_MOMENTS) { (link(moment)) }
        @if !folded.is_empty() {
            details {
                summary.muted { (counted(folded.len(), "more moment")) }
                @for moment in folded { (link(moment)) }
            }
        }
    }
}

/// An episode as `Episode 10 · Ebb`, since its series and season stand beside it.
pub(crate) fn short_title(video: &v1::Video) -> String {
    let title = video.title_in_series();
    let is_dated = video.season >= Some(FIRST_YEAR);
    let Some(episode) = video.episode.filter(|_| !is_dated && !video.series.is_empty()) else {
        return title.to_owned();
    };

    let label = video.season.map_or(format!("E{episode:02}"), |it| episode_label(it, episode));
    let name = title.strip_prefix(&label).unwrap_or(title);
    let (numbers, name) = match name.strip_prefix("-E") {
        Some(rest) => {
            let (last, name) = rest.split_once(' ').unwrap_or((rest, ""));
            (format!("Episodes {episode}–{}", last.trim_start_matches('0')), name)
        }
        None => (format!("Episode {episode}"), name.trim_start()),
    };
    if name.is_empty() { numbers } else { format!("{numbers} · {name}") }
}

pub(crate) fn season_name(season: Option<u32>) -> String {
    match season {
        None => "Episodes".to_owned(),
        Some(0) => "Specials".to_owned(),
        Some(year @ FIRST_YEAR..) => year.to_string(),
        Some(season) => format!("Season {season}"),
    }
}

fn second_line(video: &v1::Video) -> String {
    if video.status() == VideoStatus::Trashed {
        format!("Kept until {}", date(video.purge_at_ms, DAY).unwrap_or_default())
    } else if video.series.is_empty() {
        when_made(video)
    } else {
        format!("{} · {}", video.series, season_name(video.season))
    }
}

/// The year of a film, or else the day of the recording or of the upload.
pub(crate) fn when_made(video: &v1::Video) -> String {
    let day = date(video.recorded_local_ms(), DAY).or_else(|| date(video.created_at_ms, DAY));
    video.year.map(|year| year.to_string()).or(day).unwrap_or_default()
}

fn series_card(call: &Call, series: &v1::Series) -> Markup {
    html! {
        li { a href=(urls::series_page(&series.name)) {
            strong dir="auto" { (series.name) }
            span.muted { (series_counts(series)) }
            .poster.stack {
                (cover(call, &series.cover))
                @if series.watched == series.episodes {
                    .marks { span.watched { "Watched" } }
                } @else if series.watched > 0 {
                    (progress(series.watched, series.episodes))
                }
            }
        } }
    }
}

pub(crate) fn series_counts(series: &v1::Series) -> String {
    let episodes = counted(series.episodes, "episode");
    if series.seasons > 1 { format!("{} seasons · {episodes}", series.seasons) } else { episodes }
}

fn folder_card(call: &Call, folder: &v1::Folder) -> Markup {
    html! {
        li { a href=(urls::folder_page(&folder.path)) {
            strong dir="auto" { (FolderPath::of_tag(&folder.path).name()) }
            span.muted { "Folder · " (counted(folder.videos, "video")) }
            .poster.stack {
                (cover(call, &folder.cover))
                @if folder.viewers.is_some() { .marks { span { "Private" } } }
            }
        } }
    }
}

fn cover(call: &Call, video: &str) -> Markup {
    html! {
        @if !video.is_empty() { img src=(urls::thumbnail(call, video)) alt="" loading="lazy"; }
    }
}

fn progress(done: u64, all: u64) -> Markup {
    html! { progress value=(done) max=(all) aria-hidden="true" {} }
}

pub(crate) fn more_button(url: Option<String>) -> Markup {
    html! { @if let Some(url) = url { .empty { a.button rel="next" href=(url) { "Show more" } } } }
}

/// The switch that shows a box on each card, and the bar of what can be done with those that are
/// ticked. `back` is the page that it is on.
pub(crate) fn selection_bar(call: &Call, back: &str, is_trash: bool) -> Markup {
    let mut actions = Vec::new();
    if is_trash {
        actions.extend([("restore", "Restore"), ("purge", "Delete for good")]);
    } else {
        if call.caller.has(Scope::Upload) {
            actions.extend([
                ("move", "Move"),
                ("tag", "Tag"),
                ("share", "Share"),
                ("trash", "Trash"),
            ]);
        }
        actions.extend([("watched", "Watched"), ("unwatched", "Not watched")]);
    }

    html! {
        label.button.switch { input #selecting type="checkbox" autocomplete="off"; "Select" }
        form #selection.row method="post" action="/selection" aria-label="Selected videos" {
            input type="hidden" name="back" value=(back);
            output {}
            button type="button" data-all hidden { "All" }
            @for (action, label) in actions { button name="action" value=(action) { (label) } }
        }
    }
}
