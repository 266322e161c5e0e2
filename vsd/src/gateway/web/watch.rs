//! The page of one video: the player, what is stored of it, and its edit form.

use axum::{
    body::Body,
    extract::State,
    response::{IntoResponse, Redirect},
};
use maud::{Markup, html};
use serde::Deserialize;
use tonic::Request;
use vs_client::json::{values::scheme_name, video::tag_text};
use vs_core::{text::counted, unit::human_bytes};
use vs_wire::v1::{self, Consistency, VideoStatus, meta_server::Meta};
use vsd_core::{
    access::routes::Need,
    meta::table::Role,
    stream::presentation::{Audience, Presentation, track_path},
};

use super::{
    frame::{Frame, asset_url, length},
    library::Shown,
};
use crate::{
    api::services::find_own_video,
    caller::this_request,
    gateway::{
        http::{InPath, Reply, invalid},
        state::{Gateway, Shared},
        videos::EDIT_BYTES_MAX,
    },
    meta::cluster_view::addrs_with_role,
};

const OTHER_GATEWAYS_MAX: usize = 8;

pub(crate) async fn page(State(gateway): Shared, InPath(id): InPath) -> Reply {
    let state = gateway.catch_up().await;
    let (video, detail) = gateway.detail(id, Consistency::Stale).await?;
    let (may_change, is_link) =
        (find_own_video(&state.view(), &video.id).is_ok(), this_request().link.is_some());
    let media = if video.status() == VideoStatus::Ready {
        Some(gateway.open(state, &video.id).await?)
    } else {
        None
    };
    let (presentation, gateways) =
        (media.as_ref().map(|media| media.playable()), other_gateways(&gateway));
    let is_trashed = video.status() == VideoStatus::Trashed;
    let content = html! {
        article.film {
            @match presentation {
                Some(Ok(presentation)) => (player(&video.id, presentation, &gateways)),
                Some(Err(failure)) => p.note.sentence { (failure) },
                None if is_trashed => form.note method="post" {
                    "This video is in the trash. " button name="action" value="restore" { "Restore" }
                },
                None if video.status() == VideoStatus::Failed => p.note { "This file cannot be played: " (video.note) },
                None => p.note data-reload { "This video is being prepared." },
            }
            h1 dir="auto" { (video.title) }
            p.muted {
                (length(video.duration_ms)) " · " (counted(video.views, "view"))
                @if video.width > 0 { " · " (video.width) "×" (video.height) }
            }
            @if video.damaged { p.note.sentence { (video.note) } }
            @if !video.description.is_empty() { p.description dir="auto" { (video.description) } }
            .row {
                @for q in video.tags.iter().filter(|_| !is_link).map(|tag| tag_text(&tag.key, &tag.value)) {
                    a.badge href=(Shown { q: q.clone(), ..Shown::default() }.url()) { (q) }
                }
            }
            @if !is_trashed { (storage(&video, &detail.tracks)) @if may_change { (edit_form(&video)) } }
        }
    };
    Ok(Frame { title: &video.title, gateways: &gateways, ..Frame::default() }.around(content))
}

/// Only addresses that a Content-Security-Policy can name: it has no syntax for IPv6.
fn other_gateways(gateway: &Gateway) -> String {
    // a browser would send them no cookie
    if !gateway.services.meta.tls().is_open() {
        return String::new();
    }
    let mut state = gateway.services.meta.cluster_state();
    state.nodes.retain(|node| {
        node.id != gateway.services.node.0
            && node.addr.chars().all(|c| c.is_ascii_alphanumeric() || ".-:".contains(c))
    });
    let addrs = addrs_with_role(&state, Role::Gateway).into_iter().take(OTHER_GATEWAYS_MAX);
    addrs.map(|addr| format!("http://{addr}")).collect::<Vec<_>>().join(" ")
}

fn base_url(id: &str) -> String {
    this_request().link.clone().unwrap_or_else(|| format!("/videos/{id}"))
}

fn player(id: &str, presentation: &Presentation, gateways: &str) -> Markup {
    let base = base_url(id);
    // the smallest picture is the quickest to decode
    let storyboard = presentation
        .video(Audience::Browsers)
        .pop()
        .map(|smallest| format!("{base}/{}/storyboard.vtt", track_path(&smallest.track)));
    html! {
        video controls playsinline preload="none" poster={ (base) "/thumbnail" } src={ (base) "/master.m3u8" }
            data-base=(base) data-gateways=(gateways) data-storyboard=[storyboard] {}
        #seek hidden { #preview { canvas {} span {} } input type="range" step="any" value="0" aria-label="Position"; }
        #choices.row {}
        p #trouble.note role="alert" hidden {}
        @if !presentation.plays_in_browsers() {
            p.note {
                "Most browsers lack the format of this video. It plays once a worker has "
                a href="/status" { "converted it" } ". If no job is listed: " code { "vsctl track add " (id) " none" }
                ". mpv and VLC play it now."
            }
        }
        script defer src=(asset_url("hls.min.js")) {}
    }
}

fn storage(video: &v1::Video, tracks: &[v1::TrackInfo]) -> Markup {
    let url = |file| format!("{}/{file}", base_url(&video.id));
    let request = this_request();
    let may_download = request.caller.require(Need::Download).is_ok();
    // other players have no cookie
    let has_player_links = request.link.is_some() || request.caller.holder().is_none();
    html! {
        p.row {
            @if let Some(original) = tracks.iter().find(|track| may_download && track.kind == "original") {
                a.button href=(url("stream")) title=(video.file_name) { "Download, " (human_bytes(original.bytes)) }
            }
            @if has_player_links && video.status() == VideoStatus::Ready {
                span.muted {
                    "Links for mpv, VLC or a TV: " a href=(url("source.m3u8")) { "HLS" } ", " a href=(url("source.mpd")) { "DASH" }
                }
            }
        }
        details {
            summary { "Tracks" }
            .scroll { table {
                tr { th { "Track" } th { "Codec" } th { "Picture" } th { "Language" } th { "Size" } }
                @for track in tracks {
                    tr {
                        td { (track.name) } td { (track.codec) }
                        td { @if track.width > 0 { (track.width) "×" (track.height) } }
                        td { (track.language) } td { (human_bytes(track.bytes)) }
                    }
                }
            } }
            p.muted { (human_bytes(video.physical_bytes)) " on disks, as " (scheme_name(video.scheme).unwrap_or_default()) }
        }
    }
}

fn edit_form(video: &v1::Video) -> Markup {
    html! {
        details {
            summary { "Edit" }
            form.fields method="post" action={ "/watch/" (video.id) } {
                input type="hidden" name="revision" value=(video.revision);
                label { "Title" input name="title" value=(video.title) required; }
                label { "Description" textarea name="description" rows="3" { (video.description) } }
                .row {
                    button.primary name="action" value="save" { "Save" }
                    button name="action" value="trash" { "Move to the trash" }
                }
            }
        }
    }
}

#[derive(Deserialize)]
struct Change {
    action: String,
    title: Option<String>,
    description: Option<String>,
    #[serde(default)]
    revision: u64,
}

pub(crate) async fn change(State(gateway): Shared, InPath(video): InPath, body: Body) -> Reply {
    let body = axum::body::to_bytes(body, EDIT_BYTES_MAX).await.map_err(invalid)?;
    let Change { action, title, description, revision } =
        serde_urlencoded::from_bytes(&body).map_err(invalid)?;
    let description = description.map(|text| text.replace("\r\n", "\n"));
    let changed = match action.as_str() {
        "trash" => {
            gateway.services.trash_video(Request::new(v1::VideoRef { video, dry_run: false }))
        }
        "restore" => {
            gateway.services.restore_video(Request::new(v1::VideoRef { video, dry_run: false }))
        }
        "save" => gateway.services.edit_video(Request::new(v1::EditVideoRequest {
            video,
            title,
            description,
            if_revision: revision,
            ..Default::default()
        })),
        _ => return Err(invalid("the action must be save, trash or restore").into()),
    };
    Ok(Redirect::to(&format!("/watch/{}", changed.await?.get_ref().id)).into_response())
}
