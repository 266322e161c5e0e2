//! The page of one video.

mod about;
mod player;
mod stream;

use axum::{
    extract::State,
    response::{IntoResponse, Redirect},
};
use maud::{Markup, html};
use schemars::JsonSchema;
use serde::Deserialize;
use vs_core::{error::Failure, library::naming::VideoKind, unit::format_length};
use vs_wire::v1::{self, Consistency, StreamState, VideoStatus};
use vsd_base::{
    call::Call,
    http::{
        problem::{Reply, invalid},
        request::{InPath, Params},
    },
};
use vsd_core_state::meta::table::Role;
use vsd_library::library::change::{Change, Edit};
use vsd_meta::meta::cluster_view::addrs_with_role;

use super::parts::{
    chat, errors::for_people, forms::Fields, frame::Frame, share_link::preview, urls::ClipList,
};
use crate::state::{Gateway, Shared};
use about::{About, Around, Sequel};
use player::Player;

const OTHER_GATEWAYS_MAX: usize = 8;

pub(crate) async fn page(
    State(gateway): Shared,
    call: Call,
    InPath(name): InPath,
    Params(list): Params<ClipList>,
) -> Reply {
    let caller = &call.caller;
    let library = gateway.library();
    let state = library.freshest().await;
    let mut detail = library.detail(caller, &name, Consistency::Stale).await?;
    library.add_audience(caller, &mut detail)?;
    let video = &detail.video.take().unwrap_or_default();
    let may_change = state.may_change(caller, &video.id);

    let mut around =
        Around { neighbours: v1::Neighbours::default(), sequel: Sequel::Offered, list };
    let mut media = None;
    if video.status() == VideoStatus::Ready {
        around = videos_around(&gateway, &call, video, list).await?;
        media = Some(gateway.open_in(state, caller, &video.id).await?);
    }
    let presentation = media.as_ref().and_then(|media| media.playable().ok());

    let gateways = &other_gateways(&gateway);
    let is_stream = video.stream().is_open();
    let screen = match presentation {
        Some(presentation) => {
            let languages = library.languages(caller)?;
            Player { video, presentation, chapters: &detail.chapters, gateways, languages }
                .markup(&call)
        }
        None if is_stream => stream::markup(&call, video, gateways),
        None => why_not_playable(video, may_change),
    };
    let has_chat_beside = video.stream() != StreamState::None;
    let recording_bytes =
        media.as_ref().and_then(|media| Some(media.recording()?.as_original().bytes));
    let about = About { video, recording_bytes, detail: &detail, around: &around, may_change };
    let content = html! {
        article.film.streaming[has_chat_beside] {
            (screen)
            #about { (about.markup(&call)) }
            (chat::markup(&call, video.stream()))
        }
    };

    let summary = format!("{} {}", format_length(video.duration_ms), video.description);
    let base = gateway.access.link_base(&call);
    let head = preview(&call, &base, &video.title, summary.trim_end(), Some(&video.id));
    let player =
        if is_stream { Some("streams/watch.js") } else { presentation.map(|_| "player/player.js") };
    Ok(Frame { head, gateways, player, ..Frame::titled(&video.title) }.around(&call, content))
}

/// The episodes or parts around a video, or else the clips around it.
async fn videos_around(
    gateway: &Gateway,
    call: &Call,
    video: &v1::Video,
    list: ClipList,
) -> Result<Around, Failure> {
    let library = gateway.library();
    let is_clip = video.video_kind() == VideoKind::Clip;
    let is_in_clip_list = is_clip && (list.all || list.timeline);
    if !is_in_clip_list {
        // A clip may be one of several parts, such as the first disc of a wedding.
        let neighbours = library.neighbours(&call.caller, &video.id).await?;
        if !is_clip || neighbours.count > 1 {
            return Ok(Around { neighbours, sequel: Sequel::Announced, list });
        }
    }

    // These are the orders of the pages that list a folder.
    let order = if call.link.is_some() { v1::Order::Oldest } else { v1::Order::Name };
    let in_folder = (!list.timeline).then_some(order);
    let neighbours = library.neighbours_of_clip(&call.caller, &video.id, in_folder).await?;
    let sequel = if list.all { Sequel::AtOnce } else { Sequel::Offered };
    Ok(Around { neighbours, sequel, list })
}

/// The origins at which the player goes on if this gateway dies.
fn other_gateways(gateway: &Gateway) -> Vec<String> {
    // A browser would send them no cookie.
    if !gateway.node.meta.tls().is_open() {
        return Vec::new();
    }

    // A Content-Security-Policy has no syntax for IPv6 addresses.
    let fits_policy =
        |addr: &str| addr.chars().all(|c| c.is_ascii_alphanumeric() || ".-:".contains(c));
    let mut cluster = gateway.node.meta.cluster_state();
    cluster.nodes.retain(|other| other.id != gateway.node.id.0 && fits_policy(&other.addr));

    let addrs = addrs_with_role(&cluster, Role::Gateway).into_iter().take(OTHER_GATEWAYS_MAX);
    addrs.map(|addr| format!("http://{addr}")).collect()
}

fn why_not_playable(video: &v1::Video, may_change: bool) -> Markup {
    match video.status() {
        VideoStatus::Trashed => html! {
            form.note method="post" {
                "This video is in the trash. "
                @if may_change { button name="action" value="restore" { "Restore" } }
            }
        },
        VideoStatus::Failed => html! {
            .note {
                p { "This file cannot be played." }
                @if let Some(why) = for_people(&video.note) { p.sentence { (why) } }
            }
        },
        _ => html! { p.note data-reload { "This video is being prepared." } },
    }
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
}

pub(crate) async fn change(
    State(gateway): Shared,
    call: Call,
    InPath(name): InPath,
    Fields(form): Fields<PageForm>,
) -> Reply {
    let change = match form.action.as_str() {
        "trash" => Change::Trash,
        "restore" => Change::Restore,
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
    Ok(Redirect::to(&format!("/watch/{}", video.id)).into_response())
}
