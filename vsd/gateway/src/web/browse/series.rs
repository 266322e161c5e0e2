//! The page of a series.

use maud::{Html, html};
use vs_core::error::Failure;
use vs_library::{folder::FolderPath, naming::season_of_folder, watching::is_begun};
use vs_wire::v1::{self, Consistency, Shelf};
use vsd_base::{call::Call, http::problem::Reply};

use super::{
    hero::{Hero, RELATED_MAX, mark_button, people, play_button, related, start_over_button},
    read::read_list,
    sections::sections,
    wall::Wall,
};
use crate::{
    state::Gateway,
    web::parts::{
        cards::{Cards, Purpose, more_button},
        frame::Frame,
        selection_bar::selection_bar,
        titles::{season_name, short_title},
        urls::{self, ClipList, with_query},
    },
};

/// Episodes on one page, which is enough for most series. Their pictures load as one scrolls.
const PAGE_EPISODES: u32 = 500;

pub(super) async fn page(gateway: &Gateway, call: &Call, name: &str, from: u64) -> Reply {
    let first_page = v1::BrowseRequest::of(Shelf::Series, name, PAGE_EPISODES);
    let mut listed =
        read_list(gateway, call, v1::BrowseRequest { offset: from, ..first_page }).await?;
    let series = &listed.series.take().unwrap_or_default();

    let cover = detail_of(gateway, call, &series.cover).await?;
    let next = detail_of(gateway, call, &series.next).await?;
    let about = &cover.about_series.or(next.about_series).unwrap_or_default();
    let mut extras = v1::BrowseResponse::default();
    if !series.cover.is_empty() {
        let request = v1::BrowseRequest::of(Shelf::Related, &series.cover, RELATED_MAX);
        extras = read_list(gateway, call, request).await?;
    }

    let watched =
        if series.watched > 0 { format!("{} watched", series.watched) } else { String::new() };
    let year = about.year.map(|year| year.to_string()).filter(|year| !series.name.contains(year));
    let hero = Hero {
        name: &series.name,
        cover: &series.cover,
        facts: vec![year.unwrap_or_default(), series.counts(), watched],
        plot: about.plot(),
        about,
        wall: Wall::SERIES,
        buttons: buttons(call, series, next.video.as_ref()),
    };

    let url =
        |from: u64| with_query("/browse/series", &[("name", name), ("from", &from.to_string())]);
    let folder = common_folder(&listed);
    let cards = Cards::new(call, Purpose::PartOfTitle);
    let content = html! {
        (hero.markup(call))
        (sections(cards, &listed, "Seasons", |episode| season_name(episode.season)))
        (more_button(listed.next_offset(from).map(url)))
        (related(call, "Extras", &Vec::from_iter(extras.videos())))
        (people(about))
        .row.closing {
            @if !folder.is_top() { a.button href=(urls::folder_page(folder.as_str())) { "Open folder" } }
            (selection_bar(call, &url(from), false))
        }
    };
    Ok(Frame::titled(&series.name).around(call, content))
}

/// The innermost folder that has all these episodes, and is not only that of a season.
fn common_folder(episodes: &v1::BrowseResponse) -> FolderPath {
    let widen = |mut common: FolderPath, other: FolderPath| {
        while !common.contains(&other) {
            common = common.parent();
        }
        common
    };
    let common = episodes.videos().map(v1::Video::folder).reduce(widen).unwrap_or_default();
    if season_of_folder(common.name()).is_some() { common.parent() } else { common }
}

/// An empty id gives empty details.
async fn detail_of(gateway: &Gateway, call: &Call, id: &str) -> Result<v1::VideoDetail, Failure> {
    if id.is_empty() {
        return Ok(v1::VideoDetail::default());
    }
    gateway.library().detail(&call.caller, id, Consistency::Stale).await
}

fn buttons(call: &Call, series: &v1::Series, next: Option<&v1::Video>) -> Html {
    let play =
        |id: &str, label: &str| play_button(&urls::play(call, id, ClipList::default()), label);
    let is_watched = series.watched == series.episodes;

    html! {
        @if let Some(next) = next {
            @let is_begun = is_begun(next.position_ms, next.duration_ms);
            @let verb = if is_begun { "Resume" } else { "Play" };
            @let season = (series.seasons > 1 || next.season == Some(0)).then(|| season_name(next.season) + ", ");
            (play(&next.id, &format!("{verb} {}{}", season.unwrap_or_default(), short_title(next))))

            // It is the episode that starts over if one is begun, and otherwise the series.
            @if is_begun {
                (start_over_button(call, &next.id))
            } @else if next.id != series.cover {
                (start_over_button(call, &series.cover))
            }
        } @else if !series.cover.is_empty() {
            (play(&series.cover, "Play again"))
        }
        (mark_button(is_watched, &[("series", &series.name)], &urls::series_page(&series.name)))
    }
}
