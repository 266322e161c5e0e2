//! The page of a film.

use std::time::Duration;

use axum::{
    extract::State,
    response::{IntoResponse, Redirect},
};
use maud::{Html, html};
use vs_core::{natural::NaturalKey, unit::format_length};
use vs_library::{naming::VideoKind, watching::is_begun};
use vs_wire::v1::{self, Consistency, Shelf, VideoStatus};
use vsd_base::{
    call::Call,
    http::{problem::Reply, request::InPath},
};

use super::{
    hero::{Hero, RELATED_MAX, mark_button, people, play_button, related, start_over_button},
    read::read_list,
    wall::Wall,
};
use crate::{
    state::Shared,
    web::parts::{
        frame::Frame,
        keep_buttons::keep_buttons,
        titles::dotted,
        urls::{self, ClipList},
        words::running_time,
    },
};

pub(crate) async fn page(State(gateway): Shared, call: Call, InPath(name): InPath) -> Reply {
    let state = gateway.library().freshest().await;
    let detail = gateway.library().detail(&call.caller, &name, Consistency::Stale).await?;
    let film = &detail.video.clone().unwrap_or_default();
    if film.video_kind() != VideoKind::Film || film.status() != VideoStatus::Ready {
        return Ok(Redirect::to(&urls::watch_page(&call, &film.id)).into_response());
    }

    let request = v1::BrowseRequest::of(Shelf::Related, &film.id, RELATED_MAX);
    let listed = read_list(&gateway, &call, request).await?;
    let (others, extras): (Vec<_>, Vec<_>) =
        listed.videos().partition(|video| video.video_kind() == VideoKind::Film);
    let cuts = Cuts::of(film, &others);

    let about = &detail.about.clone().unwrap_or_default();
    let name = film.parts().name;
    let duration_ms = cuts.parts.iter().map(|part| part.duration_ms).sum();
    let hero = Hero {
        name,
        cover: &film.id,
        facts: vec![
            film.year.map(|year| year.to_string()).unwrap_or_default(),
            film.edition.clone(),
            running_time(Duration::from_millis(duration_ms)),
        ],
        plot: &film.description,
        about,
        wall: Wall::FILMS,
        buttons: cuts.buttons(&call, film),
    };

    let folder = film.folder();
    let has_parts = cuts.parts.len() > 1;
    let content = html! {
        (hero.markup(&call))
        @if !others.is_empty() {
            (related(&call, if has_parts { "Parts and editions" } else { "Editions" }, &cuts.all))
        }
        (related(&call, "Extras", &extras))
        (people(about))
        div.row.closing {
            @if call.caller.viewer().is_some() { (keep_buttons(&call, film, &detail, &format!("/film/{}", film.id))) }
            @if !folder.is_top() { a.button href=(urls::folder_page(folder.as_str())) { "Open folder" } }
            @if state.may_change(&call.caller, film.video_id()?) {
                a.button href={ "/share?video=" (film.id) } { "Share" }
                a.button href={ "/edit/" (film.id) } { "Edit" }
            }
        }
    };
    Ok(Frame::titled(&film.title).around(&call, content))
}

/// The videos of one film.
struct Cuts<'a> {
    /// All videos of the film, beginning with the one that the page is about.
    all: Vec<&'a v1::Video>,
    /// The parts of the edition that the page is about, in order. Most films have one.
    parts: Vec<&'a v1::Video>,
}

impl<'a> Cuts<'a> {
    fn of(film: &'a v1::Video, others: &[&'a v1::Video]) -> Self {
        let all = [&[film], others].concat();
        let mut parts: Vec<_> =
            all.iter().copied().filter(|cut| cut.edition == film.edition).collect();
        parts.sort_by_cached_key(|part| NaturalKey::of(part.parts().cut));
        Self { all, parts }
    }

    fn buttons(&self, call: &Call, film: &v1::Video) -> Html {
        let begun = self.all.iter().find(|cut| is_begun(cut.position_ms, cut.duration_ms));
        let unwatched = self.parts.iter().find(|part| !part.watched);
        let first = self.parts[0];
        let next = begun.or(unwatched).copied().unwrap_or(first);

        let cut = if self.all.len() > 1 { next.parts().cut } else { "" };
        let label = match begun {
            Some(_) => format!("Resume at {}", format_length(next.position_ms)),
            None if unwatched.is_none() => "Play again".to_owned(),
            None => "Play".to_owned(),
        };

        // Marking an edition also ends the position in another that is begun.
        let marked = self.parts.iter().chain(begun.filter(|cut| cut.edition != film.edition));
        let mut fields: Vec<_> = marked.map(|cut| ("video", cut.id.as_str())).collect();
        fields.extend(begun.map(|_| ("begun", "true")));
        html! {
            (play_button(&urls::play(call, &next.id, ClipList::default()), &dotted([&label, cut])))
            @if begun.is_some() || next.id != first.id { (start_over_button(call, &first.id)) }
            (mark_button(unwatched.is_none(), &fields, &urls::film_page(&film.id)))
        }
    }
}
