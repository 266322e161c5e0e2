//! The JSON that only the HTTP API gives. The rows within it are those of `vsctl`, from
//! [`vs_json`]. A video gets a new key in `VideoSummary` of `proto/json/src/video.rs`.
//! `proto/json/README.md` has the steps.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::Serialize;
use vs_json::{
    cluster::NodeRow,
    query::VideoPage,
    values::{Timestamp, non_empty},
    video::{TrackRow, VideoDetailRow, VideoRow},
    views::DayRow,
};
use vs_wire::v1;

/// One page of a list.
#[derive(Debug, Serialize, JsonSchema)]
#[schemars(rename = "{T}Page")]
pub(crate) struct Page<T> {
    items: Vec<T>,
    /// The `page_token` of the next page. It is null on the last.
    next: Option<String>,
}

impl<T> Page<T> {
    /// A page of these items. `next_page_token` is empty on the last page.
    pub(crate) fn new(items: impl Iterator<Item = T>, next_page_token: &str) -> Self {
        Self { items: items.collect(), next: non_empty(next_page_token) }
    }
}

impl Page<Video> {
    pub(crate) fn of_videos(page: &VideoPage) -> Self {
        let next = page.next.as_ref().map(|next| next.to_text());
        Self { items: page.items.iter().map(Video::new).collect(), next }
    }
}

impl Page<NodeRow> {
    /// All nodes that are not hidden.
    pub(crate) fn of_nodes(nodes: &[v1::NodeInfo]) -> Self {
        let shown = nodes.iter().filter(|node| !node.hidden);
        Self::new(shown.map(|node| NodeRow::new(node, None)), "")
    }
}

#[derive(Debug, Serialize, JsonSchema)]
struct VideoUrls {
    stream_url: String,
    hls_url: String,
    dash_url: String,
    thumbnail_url: String,
    chapters_url: String,
}

impl VideoUrls {
    fn new(id: &str) -> Self {
        Self {
            stream_url: format!("/videos/{id}/stream"),
            hls_url: format!("/videos/{id}/master.m3u8"),
            dash_url: format!("/videos/{id}/manifest.mpd"),
            thumbnail_url: format!("/videos/{id}/thumbnail"),
            chapters_url: format!("/videos/{id}/chapters.vtt"),
        }
    }
}

/// A video in a list.
#[derive(Debug, Serialize, JsonSchema)]
pub(crate) struct Video {
    #[serde(flatten)]
    row: VideoRow,
    #[serde(flatten)]
    urls: VideoUrls,
}

impl Video {
    pub(crate) fn new(video: &v1::Video) -> Self {
        Self { row: VideoRow::new(video), urls: VideoUrls::new(&video.id) }
    }
}

/// One video with its tracks and its source.
#[derive(Debug, Serialize, JsonSchema)]
pub(crate) struct VideoDetail {
    #[serde(flatten)]
    row: VideoDetailRow,
    #[serde(flatten)]
    urls: VideoUrls,
}

impl VideoDetail {
    pub(crate) fn new(mut detail: v1::VideoDetail) -> Self {
        let video = detail.video.take().unwrap_or_default();
        let urls = VideoUrls::new(&video.id);
        Self { row: VideoDetailRow::new(&detail, video), urls }
    }
}

/// How much a video is watched.
#[derive(Debug, Serialize, JsonSchema)]
pub(crate) struct Views {
    pub(crate) id: String,
    pub(crate) views: u64,
    pub(crate) last_viewed_at: Option<Timestamp>,
    /// By this node, since it has started.
    pub(crate) served_bytes: u64,
    /// The days of the last year on which it was watched or served. Null unless the caller may change it.
    pub(crate) days: Option<Vec<DayRow>>,
}

/// The tracks of a video, with their playlists.
#[derive(Debug, Serialize, JsonSchema)]
pub(crate) struct Manifest {
    pub(crate) id: String,
    pub(crate) asset: u64,
    pub(crate) version: u64,
    pub(crate) scheme: String,
    pub(crate) plays_in_browsers: bool,
    pub(crate) storyboard_url: Option<String>,
    pub(crate) tracks: Vec<ManifestTrack>,
}

#[derive(Debug, Serialize, JsonSchema)]
pub(crate) struct ManifestTrack {
    #[serde(flatten)]
    pub(crate) row: TrackRow,
    /// The original and a poster have none.
    pub(crate) playlist_url: Option<String>,
}

/// Counts of the whole library.
#[derive(Debug, Serialize, JsonSchema)]
pub(crate) struct Stats {
    /// Without those in the trash.
    pub(crate) videos: u64,
    /// Data chunks on the nodes, without replicas and parity, as of the leader's last check. Null if that is unknown.
    pub(crate) chunks: Option<u64>,
    pub(crate) nodes: usize,
    pub(crate) nodes_up: usize,
    pub(crate) logical_bytes: u64,
    pub(crate) physical_bytes: u64,
}

/// Whether the library works.
#[derive(Debug, Serialize, JsonSchema)]
pub(crate) struct Health {
    pub(crate) status: HealthStatus,
    pub(crate) api_version: &'static str,
    /// The version of this node's `vsd`.
    pub(crate) version: String,
    pub(crate) notes: Vec<String>,
    pub(crate) totals: Totals,
}

#[derive(Clone, Copy, Debug, Serialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub(crate) enum HealthStatus {
    Ok,
    Degraded,
    NoQuorum,
}

#[derive(Debug, Serialize, JsonSchema)]
pub(crate) struct Totals {
    /// How many have each status.
    pub(crate) videos: BTreeMap<String, u64>,
    pub(crate) views: u64,
    pub(crate) logical_bytes: u64,
    pub(crate) physical_bytes: u64,
    /// By this node, since it has started.
    pub(crate) served_bytes: u64,
}
