//! `/videos` as JSON, with the keys of `vsctl -o json`.

use std::{collections::BTreeMap, sync::atomic::Ordering::Relaxed};

use axum::{body::Body, extract::State};
use schemars::JsonSchema;
use serde::Deserialize;
use vs_core::{
    error::Failure,
    id::VideoId,
    manifest::{Track, TrackKind},
};
use vs_json::{
    filter::{Filter, Sort},
    query::{PageToken, Query},
    values::timestamp,
    video::TrackRow,
};
use vs_wire::{track_info, v1::Consistency};
use vsd_core::{access::caller::Caller, stream::presentation::track_path};

use super::{
    json::{Manifest, ManifestTrack, Page, Video, VideoDetail, Views},
    state::{Gateway, Shared},
};
use crate::{
    call::Call,
    http::{
        problem::{Reply, invalid},
        request::{InPath, Params},
        response::json,
    },
    library::change::{Change, Edit},
    rpc::check_limit,
};

pub(super) const EDIT_BYTES_MAX: usize = 256 << 10;

/// The query string of a list.
#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub(super) struct ListParams {
    /// Words in title, description, tags or file name.
    pub(super) q: String,
    /// As `vsctl ls --filter`: `status=ready,views>1000`.
    pub(super) filter: String,
    /// `recent` (default), `popular`, a key, or `-key` for the greatest first.
    pub(super) sort: String,
    /// 1 to 1,000; 100 by default.
    pub(super) limit: u32,
    /// `next` of the page before.
    pub(super) page_token: Option<String>,
}

impl ListParams {
    pub(super) fn to_query(&self) -> Result<Query, Failure> {
        let filter = Filter::parse(&self.filter)?.with_words(std::slice::from_ref(&self.q));
        let sort = match self.sort.as_str() {
            "" | "recent" => None,
            "popular" => Some(Sort::parse("-views")?),
            key => Some(Sort::parse(key)?),
        };
        let limit = check_limit(self.limit)?;
        let from = match &self.page_token {
            Some(token) => PageToken::parse(token)?,
            None => PageToken::default(),
        };
        Ok(Query { filter, sort, limit, from })
    }
}

/// New details of a video. What is left out stays as it is.
#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
#[schemars(rename = "Edit")]
pub(super) struct EditBody {
    title: Option<String>,
    description: Option<String>,
    /// A tag that is null is removed.
    tags: BTreeMap<String, Option<String>>,
    /// The edit is refused if the video has another revision.
    if_revision: u64,
}

impl From<EditBody> for Edit {
    fn from(EditBody { title, description, tags, if_revision }: EditBody) -> Self {
        let mut edit = Self { title, description, if_revision, ..Self::default() };
        for (key, value) in tags {
            if let Some(value) = value {
                edit.set_tags.insert(key, value);
            } else {
                edit.unset_tags.insert(key);
            }
        }
        edit
    }
}

pub(super) async fn list(
    State(gateway): Shared,
    call: Call,
    Params(params): Params<ListParams>,
) -> Reply {
    let query = params.to_query()?;
    let page = gateway.library().list(&call.caller, &query, Consistency::Linearizable).await?;
    Ok(json(&Page::of_videos(&page)))
}

pub(super) async fn get(State(gateway): Shared, call: Call, InPath(name): InPath) -> Reply {
    let detail = gateway.library().detail(&call.caller, &name, Consistency::Linearizable).await?;
    Ok(json(&VideoDetail::new(detail)))
}

pub(super) async fn edit(
    State(gateway): Shared,
    call: Call,
    InPath(name): InPath,
    body: Body,
) -> Reply {
    let body = axum::body::to_bytes(body, EDIT_BYTES_MAX).await.map_err(invalid)?;
    let edit: EditBody = serde_json::from_slice(&body)
        .map_err(|error| invalid("the body is not a valid edit").because(error))?;
    change(&gateway, &call, &name, Change::Edit(edit.into())).await
}

pub(super) async fn trash(State(gateway): Shared, call: Call, InPath(name): InPath) -> Reply {
    change(&gateway, &call, &name, Change::Trash).await
}

pub(super) async fn restore(State(gateway): Shared, call: Call, InPath(name): InPath) -> Reply {
    change(&gateway, &call, &name, Change::Restore).await
}

async fn change(gateway: &Gateway, call: &Call, name: &str, change: Change) -> Reply {
    let video = gateway.library().change(call, name, change, false).await?;
    Ok(json(&Video::new(&video)))
}

pub(super) async fn views(State(gateway): Shared, call: Call, InPath(name): InPath) -> Reply {
    let (_, views) = read_views(&gateway, &call.caller, &name).await?;
    Ok(json(&views))
}

pub(super) async fn count_view(State(gateway): Shared, call: Call, InPath(name): InPath) -> Reply {
    let (id, _) = read_views(&gateway, &call.caller, &name).await?;
    gateway.library().count_view(id).await?;

    let (_, views) = read_views(&gateway, &call.caller, &id.to_string()).await?;
    Ok(json(&views))
}

async fn read_views(
    gateway: &Gateway,
    caller: &Caller,
    name: &str,
) -> Result<(VideoId, Views), Failure> {
    let video = gateway.library().find(caller, name).await?;
    let served = gateway.served_bytes.get(&video.id).await;

    let views = Views {
        id: video.id.to_string(),
        views: video.views,
        last_viewed_at: timestamp(video.viewed_ms),
        served_bytes: served.map_or(0, |bytes| bytes.load(Relaxed)),
    };
    Ok((video.id, views))
}

pub(super) async fn manifest(State(gateway): Shared, call: Call, InPath(name): InPath) -> Reply {
    let media = gateway.open(&call.caller, &name).await?;
    let presentation = media.playable()?;
    let manifest = media.manifest();

    let url = |track: &Track, file| format!("/videos/{}/{}/{file}", manifest.id, track_path(track));
    let describe = |track: &Track| {
        let has_playlist = !matches!(track.kind, TrackKind::Original | TrackKind::Poster);
        ManifestTrack {
            row: TrackRow::new(&track_info(track)),
            playlist_url: has_playlist.then(|| url(track, "index.m3u8")),
        }
    };

    Ok(json(&Manifest {
        id: manifest.id.to_string(),
        asset: manifest.asset.0,
        version: manifest.version.0,
        scheme: manifest.scheme.to_string(),
        plays_in_browsers: presentation.plays_in_browsers(),
        storyboard_url: presentation.picture().map(|stream| url(&stream.track, "storyboard.vtt")),
        tracks: media.tracks.iter().map(describe).collect(),
    }))
}
