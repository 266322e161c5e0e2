//! The page of one video, and the other pages that play.

mod about;
pub(super) mod channel;
mod player;
pub(super) mod playlist;
pub(super) mod screen;
mod stream;
mod track_menus;

use axum::{
    extract::State,
    response::{IntoResponse, Redirect},
};
use maud::html;
use schemars::JsonSchema;
use serde::Deserialize;
use uuid::Uuid;
use vs_core::{
    error::{ErrorCode, Failure},
    id::VideoId,
    unit::format_length,
};
use vs_library::naming::VideoKind;
use vs_wire::v1::{self, VideoStatus};
use vsd_base::{
    call::Call,
    http::{
        problem::{Reply, invalid},
        request::{InPath, Params},
    },
};
use vsd_library::videos::change::{Change, Edit};

use super::parts::{
    forms::Fields,
    frame::Frame,
    other_folders,
    related::RelatedQuestion,
    share_link::{oembed_link, preview},
    urls::{self, ClipList},
};
use crate::state::{Gateway, Shared};
use about::{AutoplayMode, WatchQueue};
use screen::{PlayerContext, Screen};
use track_menus::ChosenTracks;

pub(crate) async fn page(
    State(gateway): Shared,
    call: Call,
    InPath(name): InPath,
    Params(list): Params<ClipList>,
    Params(chosen): Params<ChosenTracks>,
) -> Reply {
    let screen =
        Screen::with_tracks(&gateway, &call, name.as_str().into(), PlayerContext::Page, &chosen)
            .await?;
    let video = &screen.video;
    let queue = match in_playlist(&gateway, &call, video, list).await? {
        Some(queue) => queue,
        None if video.status() == VideoStatus::Ready => {
            videos_around(&gateway, &call, &screen, ClipList { playlist: None, ..list }).await?
        }
        None => WatchQueue::nothing(list),
    };

    let summary = format!("{} {}", format_length(video.duration_ms), video.description);
    let base = gateway.access.link_base(&call);
    let head = html! {
        (preview(&call, &base, &video.title, summary.trim_end(), Some(&video.id)))
        (oembed_link(&call, &base, &urls::watch_page(&call, &video.id)))
    };
    Ok(Frame { head, ..screen.frame(&video.title) }.around(&call, screen.article(&call, &queue)))
}

/// The page that has only the player. It takes no title and no part of an id, which another site could
/// guess.
pub(crate) async fn embedded(
    State(gateway): Shared,
    call: Call,
    InPath(id): InPath<Uuid>,
) -> Reply {
    let screen = Screen::of(&gateway, &call, VideoId(id).into(), PlayerContext::Embedded).await?;
    Ok(screen.frame(&screen.video.title).embedded(&call, screen.markup.clone()))
}

/// The videos around one that is played in a playlist. `None` if the playlist is gone, or no longer has it.
async fn in_playlist(
    gateway: &Gateway,
    call: &Call,
    video: &v1::Video,
    list: ClipList,
) -> Result<Option<WatchQueue>, Failure> {
    let Some(id) = urls::shared_playlist(call).or(list.playlist) else { return Ok(None) };
    let playlist = match gateway.library().playlist(&call.caller, &id.to_string()).await {
        Err(failure) if failure.code == ErrorCode::NotFound => return Ok(None),
        found => found?,
    };

    let neighbours = gateway.library().neighbours_in(&call.caller, &playlist, video.video_id()?)?;
    let autoplay_mode = if video.video_kind() == VideoKind::Clip {
        AutoplayMode::Immediate
    } else {
        AutoplayMode::Announced
    };
    Ok((neighbours.count > 0).then_some(WatchQueue {
        neighbours,
        autoplay_mode,
        list,
        playlist: Some(playlist.described),
    }))
}

/// The episodes or parts around a video, or else the clips around it.
async fn videos_around(
    gateway: &Gateway,
    call: &Call,
    Screen { video, found, .. }: &Screen,
    list: ClipList,
) -> Result<WatchQueue, Failure> {
    let library = gateway.library();
    let is_clip = video.video_kind() == VideoKind::Clip;
    let is_in_clip_list = is_clip && (list.all || list.timeline);
    if !is_in_clip_list {
        // A clip may be one of several parts, such as the first disc of a wedding.
        let neighbours = library.neighbours(&call.caller, found).await?;
        if !is_clip || neighbours.count > 1 {
            return Ok(WatchQueue {
                neighbours,
                autoplay_mode: AutoplayMode::Announced,
                list,
                playlist: None,
            });
        }
    }

    // These are the orders of the pages that list a folder.
    let order = if call.link.is_some() { v1::Order::Oldest } else { v1::Order::Name };
    let in_folder = (!list.timeline).then_some(order);
    let neighbours = library.neighbours_of_clip(&call.caller, found, in_folder).await?;
    let autoplay_mode = if list.all { AutoplayMode::Immediate } else { AutoplayMode::Offered };
    Ok(WatchQueue { neighbours, autoplay_mode, list, playlist: None })
}

/// What the forms on the page of a video send.
#[derive(Deserialize, JsonSchema)]
pub(crate) struct PageForm {
    /// `save`, `trash` or `restore`.
    action: String,
    title: Option<String>,
    description: Option<String>,
    /// The revision that the page has shown.
    #[serde(default)]
    revision: u64,
    /// Whether copies, parts and extras are meant too. Without it, a page asks before it trashes them.
    with_related: Option<bool>,
    /// Whether the user has agreed to trash a video that other uploaded folders contain.
    #[serde(default)]
    confirmed: bool,
}

pub(crate) async fn change(
    State(gateway): Shared,
    call: Call,
    InPath(name): InPath,
    Fields(form): Fields<PageForm>,
) -> Reply {
    if form.action == "trash" && form.with_related.is_none() {
        let back = &urls::watch_page(&call, &name);
        let confirmed = &[("action", "trash"), ("confirmed", "true")];
        if !form.confirmed
            && let Some(question) =
                other_folders::ask(&gateway, &call, std::slice::from_ref(&name), back, confirmed)
                    .await?
        {
            return Ok(question);
        }

        let related =
            &gateway.library().list_related(&call.caller, std::slice::from_ref(&name)).await?;
        if !related.is_empty() {
            let question = RelatedQuestion {
                title: "Move to the trash",
                consequence: None,
                chosen: 1,
                related,
                back,
            };
            return Ok(question.ask(&call, &[("action", "trash")]));
        }
    }

    let change = match form.action.as_str() {
        "trash" => Change::trash(form.with_related == Some(true)),
        "restore" => Change::restore(form.with_related != Some(false)),
        "save" => Change::Edit(Box::new(Edit {
            title: form.title,
            // Browsers send the lines of a text area with CRLF.
            description: form.description.map(|text| text.replace("\r\n", "\n")),
            if_revision: form.revision,
            ..Edit::default()
        })),
        _ => return Err(invalid("the action must be save, trash or restore").into()),
    };

    let video = gateway.library().change(&call, &name, change, false).await?;
    if form.action == "trash" && gateway.count_exposures(&call.caller, video.video_id()?).await? > 0
    {
        return Ok(Redirect::to(&urls::exposures_page(&video.id)).into_response());
    }
    Ok(Redirect::to(&urls::watch_page(&call, &video.id)).into_response())
}
