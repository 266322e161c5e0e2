//! oEmbed: tells a blog or a learning platform how to show the player of an address that was pasted into it.
//!
//! Invariant: the response says only what the address itself shows to anybody who has it. Who asks does not
//! count, since the response is for a public page.

use axum::{
    extract::State,
    http::{StatusCode, Uri},
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use uuid::Uuid;
use vs_core::{
    embed::{PlayerSize, iframe_html},
    error::{ErrorCode, Failure},
    id::VideoId,
};
use vsd_access::credential::Credential;
use vsd_base::{
    call::Call,
    http::{
        problem::{Problem, Reply, not_found},
        request::Params,
        response::json,
    },
};
use vsd_core_state::{access::caller::Caller, meta::table::Grant};

use crate::{
    state::{Gateway, Shared},
    web::parts::urls,
};

#[derive(Debug, Deserialize, JsonSchema)]
pub(crate) struct OembedParams {
    /// A link to a video, a stream, a playlist or a channel. Without accounts it is the address of its page.
    url: String,
    maxwidth: Option<u32>,
    maxheight: Option<u32>,
    /// The response format. Only `json` is supported.
    #[schemars(extend("enum" = ["json"]))]
    format: Option<String>,
}

/// A response of oEmbed 1.0.
#[derive(Debug, Serialize, JsonSchema)]
pub(crate) struct Embedding {
    version: &'static str,
    #[serde(rename = "type")]
    kind: &'static str,
    provider_name: &'static str,
    title: String,
    html: String,
    width: u32,
    height: u32,
}

/// What an address plays.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum EmbedTarget {
    Video(Uuid),
    Channel(Uuid),
    Playlist(Uuid),
}

pub(crate) async fn describe(
    State(gateway): Shared,
    call: Call,
    Params(params): Params<OembedParams>,
) -> Reply {
    if params.format.is_some_and(|format| format != "json") {
        let failure =
            Failure::new(ErrorCode::NotSupported, "only the JSON oEmbed format is supported");
        return Err(Problem(StatusCode::NOT_IMPLEMENTED, failure));
    }

    let address: Uri = params.url.parse().map_err(|_| nothing_to_embed())?;
    let (visitor, below_link) = visitor_of(&gateway, &call, address.path()).await?;
    let grant = visitor.caller.holder().map(|holder| &holder.token.grant);

    let (title, path) = match embed_target_at(below_link, grant).ok_or_else(nothing_to_embed)? {
        EmbedTarget::Video(id) => {
            let video = gateway.library().find(&visitor.caller, &id.to_string()).await?;
            (video.naming().title, urls::embedded_video(&visitor, &id.to_string()))
        }
        EmbedTarget::Playlist(id) => {
            let playlist =
                gateway.library().playlist(&visitor.caller, &id.to_string()).await?.described;
            (playlist.name, urls::embedded_playlist(&visitor, &playlist.id))
        }
        EmbedTarget::Channel(id) => {
            let channel = gateway.live().channel(&visitor, &id.to_string()).await?;
            (channel.name, urls::embedded_channel(&visitor, &channel.id))
        }
    };

    let start =
        address.query().and_then(|query| query.split('&').find(|pair| pair.starts_with("t=")));
    let query = start.map(|pair| format!("?{pair}")).unwrap_or_default();
    let url = format!("{}{path}{query}", gateway.access.link_base(&call).url);
    let size = PlayerSize::within(params.maxwidth, params.maxheight);
    Ok(json(&Embedding {
        version: "1.0",
        kind: "video",
        provider_name: "V-Stack",
        html: iframe_html(&url, &title, size),
        title,
        width: size.width,
        height: size.height,
    }))
}

/// The call of somebody who has only this path, and what follows the link in it.
async fn visitor_of<'a>(
    gateway: &Gateway,
    call: &Call,
    path: &'a str,
) -> Result<(Call, &'a str), Failure> {
    let mut visitor = call.clone();
    let Some(rest) = path.strip_prefix("/s/") else {
        if !matches!(call.caller, Caller::AuthDisabled) {
            let failure = Failure::new(ErrorCode::Unauthenticated, "this URL requires a login");
            return Err(failure.hint("share the video, and embed that link"));
        }
        return Ok((visitor, path));
    };

    let (secret, below_link) = rest.split_at(rest.find('/').unwrap_or(rest.len()));
    visitor.caller =
        Credential::link(secret)?.caller_in(&gateway.meta().freshest().await.view())?;
    visitor.link = Some(format!("/s/{secret}"));
    if !urls::may_be_embedded(&visitor) {
        return Err(nothing_to_embed());
    }
    Ok((visitor, below_link))
}

fn embed_target_at(path: &str, grant: Option<&Grant>) -> Option<EmbedTarget> {
    let segments: Vec<_> = path.split('/').filter(|segment| !segment.is_empty()).collect();
    match (&segments[..], grant) {
        ([] | ["embed"], Some(&Grant::Link { video: VideoId(id), .. })) => {
            Some(EmbedTarget::Video(id))
        }
        ([] | ["embed"], Some(Grant::ChannelLink { channel, .. })) => {
            Some(EmbedTarget::Channel(channel.0))
        }
        ([] | ["embed"], Some(Grant::PlaylistLink { playlist, .. })) => {
            Some(EmbedTarget::Playlist(playlist.0))
        }
        (["playlist", id] | ["playlists", id, "embed"], _) => {
            id.parse().ok().map(EmbedTarget::Playlist)
        }
        (["watch", id] | ["videos", id, "embed"], _) => id.parse().ok().map(EmbedTarget::Video),
        (["channel", id] | ["channels", id, "embed"], _) => {
            id.parse().ok().map(EmbedTarget::Channel)
        }
        _ => None,
    }
}

fn nothing_to_embed() -> Failure {
    not_found("player at this URL").hint("use a link to a video, a stream, a playlist or a channel")
}
