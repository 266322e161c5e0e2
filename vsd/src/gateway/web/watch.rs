//! The page of one video: the player, what is stored of it, and its edit form.

use axum::{
    body::Body,
    extract::State,
    response::{IntoResponse, Redirect},
};
use maud::{Markup, html};
use schemars::JsonSchema;
use serde::Deserialize;
use vs_core::{manifest::TrackKind, text::counted, unit::human_bytes};
use vs_json::{values::scheme_name, video::tag_text};
use vs_wire::v1::{self, Consistency, VideoStatus};
use vsd_core::{
    access::routes::Need,
    meta::table::Role,
    stream::presentation::{Audience, Presentation, track_path},
};

use super::{
    frame::{Frame, asset_url, length, video_url},
    library::Shown,
};
use crate::{
    call::Call,
    gateway::state::{Gateway, Shared},
    http::{
        problem::{Reply, invalid},
        request::{FIELDS_BYTES_MAX, InPath},
    },
    library::change::{Change, Edit},
    meta::cluster_view::addrs_with_role,
};

const OTHER_GATEWAYS_MAX: usize = 8;

pub(crate) async fn page(State(gateway): Shared, call: Call, InPath(name): InPath) -> Reply {
    let caller = &call.caller;
    let state = gateway.library().freshest().await;
    let detail = gateway.library().detail(caller, &name, Consistency::Stale).await?;
    let video = detail.video.unwrap_or_default();
    let may_change = state.may_change(caller, &video.id);

    let gateways = other_gateways(&gateway);
    let screen = if video.status() == VideoStatus::Ready {
        let opened = gateway.open_in(state, caller, &video.id).await?;
        match opened.playable() {
            Ok(presentation) => player(&call, &video.id, presentation, &detail.chapters, &gateways),
            Err(failure) => html! { p.note.sentence { (failure) } },
        }
    } else {
        why_not_playable(&video)
    };

    let content = html! {
        article.film {
            (screen)
            @for warning in &detail.warnings { p.note.sentence { (warning) "." } }
            (details(&call, &video))
            @if video.status() != VideoStatus::Trashed {
                (links(&call, &video, &detail.tracks))
                (track_table(&video, &detail.tracks))
                @if may_change { (edit_form(&video)) }
            }
        }
    };
    Ok(Frame { title: &video.title, gateways: &gateways, ..Frame::default() }
        .around(&call, content))
}

/// The origins at which the player goes on if this gateway dies, separated by spaces.
fn other_gateways(gateway: &Gateway) -> String {
    // A browser would send them no cookie.
    if !gateway.services.meta.tls().is_open() {
        return String::new();
    }

    // A Content-Security-Policy has no syntax for IPv6 addresses.
    let fits_policy =
        |addr: &str| addr.chars().all(|c| c.is_ascii_alphanumeric() || ".-:".contains(c));
    let mut cluster = gateway.services.meta.cluster_state();
    cluster.nodes.retain(|node| node.id != gateway.services.node.0 && fits_policy(&node.addr));

    let addrs = addrs_with_role(&cluster, Role::Gateway).into_iter().take(OTHER_GATEWAYS_MAX);
    addrs.map(|addr| format!("http://{addr}")).collect::<Vec<_>>().join(" ")
}

fn player(
    call: &Call,
    id: &str,
    presentation: &Presentation,
    chapters: &[v1::Chapter],
    gateways: &str,
) -> Markup {
    let base = video_url(call, id);

    // The smallest picture is the quickest to decode.
    let smallest = presentation.video(Audience::Browsers).pop();
    let storyboard =
        smallest.map(|stream| format!("{base}/{}/storyboard.vtt", track_path(&stream.track)));

    html! {
        video controls playsinline preload="none"
            poster={ (base) "/thumbnail" } src={ (base) "/master.m3u8" }
            data-base=(base) data-gateways=(gateways) data-storyboard=[storyboard] {
            @if !chapters.is_empty() { track kind="chapters" src={ (base) "/chapters.vtt" }; }
        }
        #seek hidden {
            #preview { canvas {} span {} }
            input type="range" step="any" value="0" aria-label="Position";
        }
        #choices.row {
            @if !chapters.is_empty() { (chapter_menu(chapters)) }
        }
        p #trouble.note role="alert" hidden {}
        @if !presentation.plays_in_browsers() {
            p.note {
                "Most browsers cannot play the format of this video. It plays once a worker has "
                a href="/status" { "converted it" }
                ". If no job is listed: " code { "vsctl track add " (id) " none" }
                ". mpv and VLC play it now."
            }
        } @else if let Some(notice) = presentation.browser_notice() {
            p.note.sentence { (notice) "." }
        }
        script defer src=(asset_url("hls.min.js")) {}
    }
}

fn chapter_menu(chapters: &[v1::Chapter]) -> Markup {
    html! {
        label {
            "Chapter"
            select #chapters {
                @for chapter in chapters {
                    option value=(chapter.start_ms) {
                        (length(chapter.start_ms)) " " (chapter.title)
                    }
                }
            }
        }
    }
}

fn why_not_playable(video: &v1::Video) -> Markup {
    match video.status() {
        VideoStatus::Trashed => html! {
            form.note method="post" {
                "This video is in the trash. " button name="action" value="restore" { "Restore" }
            }
        },
        VideoStatus::Failed => html! { p.note { "This file cannot be played: " (video.note) } },
        _ => html! { p.note data-reload { "This video is being prepared." } },
    }
}

fn details(call: &Call, video: &v1::Video) -> Markup {
    // A tag leads to a search, which a link does not allow.
    let tags = video.tags.iter().filter(|_| call.link.is_none());

    html! {
        h1 dir="auto" { (video.title) }
        p.muted {
            (length(video.duration_ms)) " · " (counted(video.views, "view"))
            @if video.width > 0 { " · " (video.width) "×" (video.height) }
        }
        @if video.damaged { p.note.sentence { (video.note) } }
        @if !video.description.is_empty() { p.description dir="auto" { (video.description) } }
        .row {
            @for tag in tags {
                @let search = Shown { q: tag_text(&tag.key, &tag.value), ..Shown::default() };
                a.badge href=(search.url()) { (search.q) }
            }
        }
    }
}

fn links(call: &Call, video: &v1::Video, tracks: &[v1::TrackInfo]) -> Markup {
    let url = |file| format!("{}/{file}", video_url(call, &video.id));
    let may_download = call.caller.require(Need::Download).is_ok();
    let original = tracks.iter().find(|track| track.kind == TrackKind::Original.as_str());

    // Other players have no cookie, so only URLs that need none are of use to them.
    let needs_no_cookie = call.link.is_some() || call.caller.holder().is_none();

    html! {
        p.row {
            @if let Some(original) = original.filter(|_| may_download) {
                a.button href=(url("stream")) title=(video.file_name) {
                    "Download, " (human_bytes(original.bytes))
                }
            }
            @if needs_no_cookie && video.status() == VideoStatus::Ready {
                span.muted {
                    "Links for mpv, VLC or a TV: "
                    a href=(url("source.m3u8")) { "HLS" } ", " a href=(url("source.mpd")) { "DASH" }
                }
            }
        }
    }
}

fn track_table(video: &v1::Video, tracks: &[v1::TrackInfo]) -> Markup {
    let scheme = scheme_name(video.scheme).unwrap_or_default();
    html! {
        details {
            summary { "Tracks" }
            .scroll { table {
                tr {
                    @for heading in ["Track", "Codec", "Picture", "Language", "Size"] {
                        th { (heading) }
                    }
                }
                @for track in tracks {
                    tr {
                        td { (track.name) }
                        td { (track.codec) }
                        td { @if track.width > 0 { (track.width) "×" (track.height) } }
                        td { (language_of(track)) }
                        td { (human_bytes(track.bytes)) }
                    }
                }
            } }
            p.muted { (human_bytes(video.physical_bytes)) " on disks, as " (scheme) }
        }
    }
}

/// The tag of a track's language, or the code of one that is not known.
fn language_of(track: &v1::TrackInfo) -> &str {
    let tag = track.details.as_ref().map(|details| &details.language_tag);
    tag.filter(|tag| !tag.is_empty()).unwrap_or(&track.language)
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
    body: Body,
) -> Reply {
    let body = axum::body::to_bytes(body, FIELDS_BYTES_MAX).await.map_err(invalid)?;
    let form: PageForm = serde_urlencoded::from_bytes(&body).map_err(invalid)?;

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
