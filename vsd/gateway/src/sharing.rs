//! Links and the viewers of videos, as JSON.

use std::time::Duration;

use axum::{extract::State, http::StatusCode, response::IntoResponse};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use vs_core::{
    embed::{PlayerSize, iframe_html},
    error::{ErrorCode, Failure},
};
use vs_json::{
    access::{AudienceRow, ExposureRow},
    values::{Timestamp, non_empty, timestamp},
};
use vs_wire::{
    TokenKind,
    v1::{self, create_token_request::Grant},
};
use vsd_access::issue::NewToken;
use vsd_base::{
    call::Call,
    http::{
        problem::{Reply, invalid, not_found},
        request::{InPath, JsonBody, NoParams},
        response::json,
    },
};

use crate::{json::Page, state::Shared};

const DEFAULT_LIFETIME_S: u32 = 7 * 86_400;

#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct NewLink {
    /// The id of a video or of a stream. Give this, `folder`, `playlist` or `channel`.
    video: Option<String>,
    folder: Option<String>,
    playlist: Option<String>,
    channel: Option<String>,
    /// Whether the link also allows downloading the uploaded file.
    download: bool,
    /// Whether downloads keep the place of recording, which is otherwise removed.
    with_location: bool,
    /// A week by default; with 0 the link does not expire.
    #[schemars(range(max = u32::MAX))]
    lifetime_s: Option<u32>,
    /// Whom it is for. It is the title by default.
    label: String,
    /// The only sites that may frame its player, such as `https://school.example`.
    frame_sites: Vec<String>,
}

/// A link to a video, a folder, a playlist or a channel.
#[derive(Debug, Serialize, JsonSchema)]
pub(crate) struct Link {
    id: String,
    /// The link's URL, which is returned only when the link is created.
    url: Option<String>,
    /// The HTML that puts its player into another site. It is given with `url`, but not for a folder.
    embed_html: Option<String>,
    /// valid, expired, revoked, or suspended while its account may not share its video.
    state: String,
    label: String,
    video_id: Option<String>,
    folder: Option<String>,
    channel_id: Option<String>,
    playlist_id: Option<String>,
    download: bool,
    /// Whether downloads keep the place of recording.
    with_location: bool,
    /// The sites that may embed the link's player. If empty, all sites may.
    frame_sites: Vec<String>,
    /// The account that has made it.
    user: Option<String>,
    created_at: Option<Timestamp>,
    expires_at: Option<Timestamp>,
}

#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct VideoViewers {
    /// Names of accounts and `group:NAME`, or null for every account. It cannot be left out.
    #[serde(deserialize_with = "Option::deserialize")]
    viewers: Option<Vec<String>>,
    /// Makes the change even if some of them will not see the video.
    #[serde(default)]
    anyway: bool,
    /// Also for its copies, parts and extras. One that has narrower viewers gains none.
    #[serde(default)]
    with_related: bool,
}

#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct ClosedExposures {
    ids: Vec<String>,
}

impl Link {
    fn new(link: &v1::TokenInfo) -> Self {
        Self {
            id: link.id.clone(),
            url: None,
            embed_html: None,
            state: link.state.clone(),
            label: link.label.clone(),
            video_id: non_empty(&link.video),
            folder: non_empty(&link.folder),
            channel_id: non_empty(&link.channel),
            playlist_id: non_empty(&link.playlist),
            frame_sites: link.frame_sites.clone(),
            download: link.scopes == ["download"],
            with_location: link.with_location,
            user: non_empty(&link.account),
            created_at: timestamp(link.created_at_ms),
            expires_at: link.expires_at_ms.and_then(timestamp),
        }
    }
}

pub(crate) async fn list_links(State(gateway): Shared, call: Call) -> Reply {
    let tokens = gateway.access.list_tokens(&call.caller).await?;
    let links = tokens.iter().filter(|token| token.kind() == TokenKind::Link);
    Ok(json(&Page::new(links.map(Link::new), "")))
}

pub(crate) async fn add_link(
    State(gateway): Shared,
    call: Call,
    _: NoParams,
    JsonBody(new): JsonBody<NewLink>,
) -> Reply {
    let NewLink {
        video,
        folder,
        playlist,
        channel,
        download,
        with_location,
        lifetime_s,
        label,
        frame_sites,
    } = new;
    let grant = match (video, folder, playlist, channel) {
        (Some(video), None, None, None) => Grant::Link(v1::LinkGrant { video, download }),
        (None, Some(folder), None, None) => {
            Grant::FolderLink(v1::FolderLinkGrant { folder, download })
        }
        (None, None, Some(playlist), None) => {
            Grant::PlaylistLink(v1::PlaylistLinkGrant { playlist, download })
        }
        (None, None, None, Some(channel)) => {
            Grant::ChannelLink(v1::ChannelLinkGrant { channel, download })
        }
        _ => {
            let hint = "specify `video`, `folder`, `playlist` or `channel`";
            return Err(invalid("a link must have exactly one target").hint(hint).into());
        }
    };
    let seconds = lifetime_s.unwrap_or(DEFAULT_LIFETIME_S);
    let lifetime = (seconds > 0).then(|| Duration::from_secs(seconds.into()));

    let new = NewToken { grant, lifetime, label, frame_sites, with_location };
    let (link, secret) = gateway.access.issue(&call, new).await?;
    let url = format!("{}/s/{}", gateway.access.link_base(&call).url, secret.reveal());

    // The label may say whom the link is for, which is nothing for a public page.
    let html = iframe_html(&format!("{url}/embed"), "Video", PlayerSize::USUAL);
    let embed_html = link.folder.is_empty().then_some(html);
    let link = Link { url: Some(url), embed_html, ..Link::new(&link) };
    Ok((StatusCode::CREATED, json(&link)).into_response())
}

pub(crate) async fn end_link(
    State(gateway): Shared,
    call: Call,
    _: NoParams,
    InPath(id): InPath,
) -> Reply {
    // Sessions and API tokens have ids of the same form, and are not ended here.
    let request = v1::RevokeTokenRequest { id, dry_run: true, ends_links: None };
    if gateway.access.revoke_token(&call, &request).await?.kind() != TokenKind::Link {
        return Err(not_found("such link").into());
    }

    gateway
        .access
        .revoke_token(&call, &v1::RevokeTokenRequest { dry_run: false, ..request })
        .await?;
    Ok(StatusCode::NO_CONTENT.into_response())
}

pub(crate) async fn set_viewers(
    State(gateway): Shared,
    call: Call,
    _: NoParams,
    InPath(name): InPath,
    JsonBody(VideoViewers { viewers, anyway, with_related }): JsonBody<VideoViewers>,
) -> Reply {
    let video = gateway.library().find(&call.caller, &name).await?.id;
    let request = v1::SetViewersRequest {
        video: video.to_string(),
        private: viewers.is_some(),
        viewers: viewers.unwrap_or_default(),
        dry_run: true,
        move_to: None,
        with_related,
    };

    let plan = gateway.access.set_viewers(&call, request.clone()).await?;
    if !anyway && let Some(shortfall) = plan.shortfall {
        let hint = match shortfall.move_to {
            Some(folder) => {
                format!("move it to `/{folder}` with its own viewers, or send `anyway`")
            }
            None => "change the viewers of its folders, or send `anyway`".to_owned(),
        };
        return Err(Failure::new(ErrorCode::NotConfirmed, shortfall.what).hint(hint).into());
    }
    gateway.access.set_viewers(&call, v1::SetViewersRequest { dry_run: false, ..request }).await?;

    // An editor may have shut itself out.
    let audience = gateway.library().audience(&call.caller, video).ok().flatten();
    Ok(json(&audience.as_ref().map(AudienceRow::new)))
}

pub(crate) async fn list_exposures(
    State(gateway): Shared,
    call: Call,
    InPath(name): InPath,
) -> Reply {
    let exposures = gateway.access.list_exposures(&call.caller, name.as_str().into()).await?;
    Ok(json(&Page::new(exposures.items.iter().map(ExposureRow::new), "")))
}

pub(crate) async fn close_exposures(
    State(gateway): Shared,
    call: Call,
    _: NoParams,
    InPath(video): InPath,
    JsonBody(ClosedExposures { ids }): JsonBody<ClosedExposures>,
) -> Reply {
    let left = gateway.access.close_exposures(&call, v1::ExposuresRequest { video, ids }).await?;
    Ok(json(&Page::new(left.items.iter().map(ExposureRow::new), "")))
}
