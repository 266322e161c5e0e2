//! `/videos` as JSON, with the keys of `vsctl -o json`.

use std::{collections::BTreeMap, sync::atomic::Ordering::Relaxed};

use axum::{body::Body, extract::State};
use serde::Deserialize;
use serde_json::{Value, json};
use tonic::Request;
use vs_client::json::{
    filter::{Filter, Sort},
    query::{PageToken, Query, VideoPage, row},
    values::timestamp,
    video::{TrackRow, VideoDetailRow},
};
use vs_core::{
    error::Failure,
    manifest::{Track, TrackKind},
};
use vs_wire::{
    failure_from_status, track_info,
    v1::{self, Consistency, meta_server::Meta},
};
use vsd_core::stream::presentation::track_path;

use super::{
    http::{InPath, Params, Problem, Reply, invalid, json_reply},
    state::{Gateway, Shared},
};
use crate::rpc::check_limit;

pub(super) const EDIT_BYTES_MAX: usize = 256 << 10;

#[derive(Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(super) struct ListParams {
    pub(super) q: String,
    pub(super) filter: String,
    pub(super) sort: String,
    pub(super) limit: u32,
    pub(super) page_token: Option<String>,
}

#[derive(Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
struct Edit {
    title: Option<String>,
    description: Option<String>,
    /// `null` removes one.
    tags: BTreeMap<String, Option<String>>,
    if_revision: u64,
}

impl Gateway {
    pub(super) async fn list(
        &self,
        params: &ListParams,
        consistency: Consistency,
    ) -> Result<VideoPage, Failure> {
        let sort = match params.sort.as_str() {
            "" | "recent" => None,
            "popular" => Some("-views"),
            key => Some(key),
        };
        let query = Query {
            filter: Filter::parse(&params.filter)?.with_words(std::slice::from_ref(&params.q)),
            sort: sort.map(Sort::parse).transpose()?,
            limit: check_limit(params.limit)?,
            from: params
                .page_token
                .as_deref()
                .map(PageToken::parse)
                .transpose()?
                .unwrap_or_default(),
        };
        let list = |request| async move {
            // a sorted list reads many pages, and players must not wait for all of them
            tokio::task::yield_now().await;
            let listed = self
                .services
                .list_videos(Request::new(v1::ListVideosRequest {
                    consistency: consistency.into(),
                    ..request
                }))
                .await;
            listed.map(tonic::Response::into_inner).map_err(|status| failure_from_status(&status))
        };
        query.fetch(list).await
    }

    pub(super) async fn detail(
        &self,
        video: String,
        consistency: Consistency,
    ) -> Result<(v1::Video, v1::VideoDetail), Problem> {
        let request =
            v1::GetVideoRequest { video, consistency: consistency.into(), measure: false };
        let mut detail = self.services.get_video(Request::new(request)).await?.into_inner();
        Ok((detail.video.take().unwrap_or_default(), detail))
    }
}

fn with_urls(mut video: Value) -> Value {
    let base = format!("/videos/{}", video["id"].as_str().unwrap_or_default());
    for (key, file) in [
        ("stream_url", "stream"),
        ("hls_url", "master.m3u8"),
        ("dash_url", "manifest.mpd"),
        ("thumbnail_url", "thumbnail"),
    ] {
        video[key] = format!("{base}/{file}").into();
    }
    video
}

pub(super) fn page_json(page: VideoPage) -> Value {
    json!({ "items": page.items.into_iter().map(with_urls).collect::<Value>(), "next": page.next.map(|next| next.to_text()) })
}

pub(super) async fn list(State(gateway): Shared, Params(params): Params<ListParams>) -> Reply {
    json_reply(page_json(gateway.list(&params, Consistency::Linearizable).await?))
}

pub(super) async fn get(State(gateway): Shared, InPath(id): InPath) -> Reply {
    let (video, detail) = gateway.detail(id, Consistency::Linearizable).await?;
    json_reply(with_urls(json!(VideoDetailRow::new(&detail, video))))
}

pub(super) async fn edit(State(gateway): Shared, InPath(video): InPath, body: Body) -> Reply {
    let body = axum::body::to_bytes(body, EDIT_BYTES_MAX).await.map_err(invalid)?;
    let Edit { title, description, tags, if_revision } = serde_json::from_slice(&body)
        .map_err(|error| invalid("the body is not a valid edit").because(error))?;
    let mut request =
        v1::EditVideoRequest { video, title, description, if_revision, ..Default::default() };
    for (key, value) in tags {
        match value {
            Some(value) => request.set_tags.push(v1::Tag { key, value }),
            None => request.unset_tags.push(key),
        }
    }
    json_reply(with_urls(row(gateway.services.edit_video(Request::new(request)).await?.get_ref())))
}

pub(super) async fn trash(State(gateway): Shared, InPath(video): InPath) -> Reply {
    json_reply(with_urls(row(gateway
        .services
        .trash_video(Request::new(v1::VideoRef { video, dry_run: false }))
        .await?
        .get_ref())))
}

pub(super) async fn restore(State(gateway): Shared, InPath(video): InPath) -> Reply {
    json_reply(with_urls(row(gateway
        .services
        .restore_video(Request::new(v1::VideoRef { video, dry_run: false }))
        .await?
        .get_ref())))
}

pub(super) async fn views(State(gateway): Shared, InPath(id): InPath) -> Reply {
    let (video, _) = gateway.detail(id, Consistency::Linearizable).await?;
    let served = gateway
        .served_bytes
        .get(&video.id.parse::<vs_core::id::VideoId>().map_err(invalid)?)
        .await
        .map_or(0, |bytes| bytes.load(Relaxed));
    json_reply(
        json!({ "id": video.id, "views": video.views, "last_viewed_at": timestamp(video.viewed_at_ms), "served_bytes": served }),
    )
}

pub(super) async fn count_view(State(gateway): Shared, InPath(id): InPath) -> Reply {
    let (video, _) = gateway.detail(id, Consistency::Linearizable).await?;
    gateway.services.views.record_view(v1::CountViewRequest { video: video.id.clone() }).await?;
    views(State(gateway), InPath(video.id)).await
}

pub(super) async fn manifest(State(gateway): Shared, InPath(id): InPath) -> Reply {
    let media = gateway.open(gateway.catch_up().await, &id).await?;
    let (manifest, presentation) = (media.reader.manifest(), media.playable()?);
    let url = |track: &Track, file| format!("/videos/{}/{}/{file}", manifest.id, track_path(track));
    let describe = |track: &Track| {
        let mut described = json!(TrackRow::new(&track_info(track)));
        let has_playlist = !matches!(track.kind, TrackKind::Original | TrackKind::Poster);
        described["playlist_url"] = json!(has_playlist.then(|| url(track, "index.m3u8")));
        described
    };
    json_reply(json!({
        "id": manifest.video.id, "asset": manifest.asset.0, "version": manifest.version.0,
        "scheme": manifest.scheme.to_string(), "plays_in_browsers": presentation.plays_in_browsers(),
        "storyboard_url": presentation.picture().map(|stream| url(&stream.track, "storyboard.vtt")),
        "tracks": media.tracks.iter().map(describe).collect::<Value>(),
    }))
}
