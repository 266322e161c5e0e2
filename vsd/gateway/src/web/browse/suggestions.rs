//! The links that appear below the search box as one types.

use axum::{
    extract::State,
    response::{self, IntoResponse},
};
use maud::{Html, html};
use schemars::JsonSchema;
use serde::Deserialize;
use vs_library::{artwork::PictureRole, naming::VideoKind};
use vs_wire::v1::{self, Consistency, entry::Item};
use vsd_base::{
    call::Call,
    http::{problem::Reply, request::Params},
};

use crate::{
    state::Shared,
    web::parts::{
        titles::{dotted, when_made},
        urls::{self, ClipList},
    },
};

const SUGGESTIONS: u32 = 6;

/// The query string of the suggestions.
#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(default)]
pub(crate) struct SuggestionParams {
    /// What is in the search box.
    q: String,
}

pub(crate) async fn links(
    State(gateway): Shared,
    call: Call,
    Params(params): Params<SuggestionParams>,
) -> Reply {
    let request = v1::FindRequest {
        text: params.q,
        limit: SUGGESTIONS,
        consistency: Consistency::Stale.into(),
        with_series: true,
        without_their_episodes: true,
        fuzzy: true,
        ..Default::default()
    };
    let found = gateway.search().find(&call.caller, request).await?;

    let links = html! {
        @for item in found.items() {
            @match item {
                Item::Series(series) => (series_link(&call, series)),
                Item::Video(video) => (video_link(&call, video)),
                Item::Folder(_) | Item::Group(_) | Item::Playlist(_) => {}
            }
        }
    };
    Ok(response::Html(links.into_string()).into_response())
}

fn series_link(call: &Call, series: &v1::Series) -> Html {
    let picture = urls::picture(call, &series.cover, PictureRole::Poster);
    link(
        &urls::series_page(&series.name),
        &picture,
        &series.name,
        &dotted(["Series", &series.counts()]),
    )
}

fn video_link(call: &Call, video: &v1::Video) -> Html {
    let is_film = video.video_kind() == VideoKind::Film;
    let role = if is_film { PictureRole::Poster } else { PictureRole::Still };
    let (url, note) = match &video.best_moment {
        Some(moment) => {
            (urls::watch_page_at(call, &video.id, moment.start_ms), moment.excerpt.clone())
        }
        None if is_film => (urls::film_page(&video.id), "Film".to_owned()),
        None if !video.series.is_empty() => {
            (urls::play(call, &video.id, ClipList::default()), "Episode".to_owned())
        }
        None => (urls::play(call, &video.id, ClipList::default()), when_made(video)),
    };
    link(&url, &urls::picture(call, &video.id, role), &video.title, &note)
}

fn link(url: &str, picture: &str, title: &str, note: &str) -> Html {
    html! {
        a href=(url) {
            span.picture { img src=(picture) alt=""; }
            span dir="auto" { (title) }
            span.muted dir="auto" { (note) }
        }
    }
}
