//! Videos, their tracks and redundancy, and uploads.

use serde::Serialize;
use serde_json::{Map, Value};
use vs_wire::v1::{self, SessionState, VideoStatus};

use super::values::{node_name, non_empty, row, scheme_name, timestamp};

/// Every status that a video is shown with.
pub fn status_names() -> impl Iterator<Item = &'static str> {
    STATUSES.into_iter().map(VideoStatus::name).chain([v1::Video::DAMAGED])
}

pub const STATUSES: [VideoStatus; 5] = [
    VideoStatus::Uploading,
    VideoStatus::Processing,
    VideoStatus::Ready,
    VideoStatus::Failed,
    VideoStatus::Trashed,
];

row! {
    /// What `ls` and `show` both tell of a video.
    pub struct VideoSummary(video: &v1::Video) {
        id: String = video.id.clone(),
        title: String = video.title.clone(),
        status: &'static str = video.status_name(),
        duration_ms: u64 = video.duration_ms,
        views: u64 = video.views,
        scheme: Option<String> = scheme_name(video.scheme),
        logical_bytes: u64 = video.logical_bytes,
        physical_bytes: u64 = video.physical_bytes,
        created_at: Option<String> = timestamp(video.created_at_ms),
    }
}

row! {
    /// A video in a list.
    pub struct VideoRow(video: &v1::Video) {
        #[serde(flatten)]
        summary: VideoSummary = VideoSummary::new(video),
        tracks: u32 = video.tracks,
        tags: Map<String, Value> = tag_map(&video.tags),
        #[serde(flatten)]
        media: MediaSummary = MediaSummary::new(video),
        last_viewed_at: Option<String> = timestamp(video.viewed_at_ms),
    }
}

row! {
    /// The size of the picture as it is seen, and what a truncated file lacks.
    pub struct MediaSummary(video: &v1::Video) {
        width: Option<u32> = Some(video.width).filter(|width| *width > 0),
        height: Option<u32> = Some(video.height).filter(|height| *height > 0),
        missing_ms: u64 = video.missing_ms,
    }
}

pub fn tag_map(tags: &[v1::Tag]) -> Map<String, Value> {
    tags.iter().map(|tag| (tag.key.clone(), tag.value.as_str().into())).collect()
}

/// A tag as it is typed.
pub fn tag_text(key: &str, value: &str) -> String {
    if value.is_empty() { key.to_owned() } else { format!("{key}={value}") }
}

pub fn session_state_name(state: SessionState) -> &'static str {
    match state {
        SessionState::Unspecified => "unknown",
        SessionState::Receiving => "receiving",
        SessionState::Probing => "probing",
        SessionState::Storing => "storing",
        SessionState::Processing => "processing",
        SessionState::Ready => "ready",
        SessionState::Rejected => "rejected",
        SessionState::Failed => "failed",
        SessionState::Aborted => "aborted",
    }
}

row! {
    /// An upload in flight, or a finished one.
    pub struct SessionRow(session: &v1::Session) {
        id: String = session.upload.clone(),
        state: &'static str = session_state_name(session.state()),
        file_name: String = session.file_name.clone(),
        title: String = session.title.clone(),
        size_bytes: Option<u64> = Some(session.size).filter(|size| *size > 0),
        durable_bytes: u64 = session.durable_offset,
        video_id: Option<String> = non_empty(&session.video),
        node: String = node_name(session.node),
        created_at: Option<String> = timestamp(session.created_at_ms),
        expires_at: Option<String> = timestamp(session.expires_at_ms),
        code: Option<String> = session.failure.as_ref().map(|failure| failure.code.clone()),
        error: Option<String> = session.failure.as_ref().map(error_text),
    }
}

fn error_text(failure: &v1::Failure) -> String {
    [std::slice::from_ref(&failure.what), &failure.why].concat().join(": ")
}

row! {
    pub struct VideoDetailRow(detail: &v1::VideoDetail, video: v1::Video) {
        #[serde(flatten)]
        summary: VideoSummary = VideoSummary::new(&video),
        tracks: Vec<TrackRow> = detail.tracks.iter().map(TrackRow::new).collect(),
        description: String = video.description.clone(),
        tags: Map<String, Value> = tag_map(&video.tags),
        file_name: String = video.file_name.clone(),
        revision: u64 = video.revision,
        note: Option<String> = non_empty(&video.note),
        purge_at: Option<String> = timestamp(video.purge_at_ms),
        asset: u64 = video.asset,
        sha256: Option<String> = hash_text(&detail.sha256),
        source: Option<SourceRow> = detail.source.as_ref().map(SourceRow::new),
        redundancy: Option<ChunkHealthRow> = detail.redundancy.as_ref().map(ChunkHealthRow::new),
        #[serde(flatten)]
        media: MediaSummary = MediaSummary::new(&video),
        file_modified_at: Option<String> = timestamp(video.file_modified_ms),
        last_viewed_at: Option<String> = timestamp(video.viewed_at_ms),
        owner: Option<String> = non_empty(&video.owner),
        viewers: Option<Vec<String>> = video.private.then(|| video.viewers.clone()),
    }
}

fn hash_text(bytes: &[u8]) -> Option<String> {
    vs_wire::hash_from_wire(bytes).ok().map(|hash| hash.to_string())
}

/// Numbers of a track or stream that depend on its kind.
#[derive(Clone, Debug, Serialize)]
#[serde(untagged)]
enum MediaNumbers {
    Video { width: u32, height: u32, fps_milli: u32 },
    Audio { sample_rate: u32, channels: u32 },
    Other {},
}

impl Default for MediaNumbers {
    fn default() -> Self {
        Self::Other {}
    }
}

/// Tracks and streams are two messages with these fields in common.
macro_rules! media_numbers {
    ($media:expr) => {
        match $media.kind.as_str() {
            "video" => MediaNumbers::Video {
                width: $media.width,
                height: $media.height,
                fps_milli: $media.fps_milli,
            },
            "audio" => {
                MediaNumbers::Audio { sample_rate: $media.sample_rate, channels: $media.channels }
            }
            _ => MediaNumbers::Other {},
        }
    };
}

row! {
    pub struct TrackRow(track: &v1::TrackInfo) {
        name: String = track.name.clone(),
        kind: String = track.kind.clone(),
        codec: String = track.codec.clone(),
        language: Option<String> = non_empty(&track.language),
        transcoded_from: Option<String> = non_empty(&track.transcoded_from),
        bitrate_bps: u64 = track.bitrate_bps,
        duration_ms: u64 = track.duration_ms,
        bytes: u64 = track.bytes,
        segments: u32 = track.segments,
        chunks: u64 = track.chunks,
        sha256: Option<String> = hash_text(&track.sha256),
        hdr: Option<String> = non_empty(&track.hdr),
        #[serde(flatten)]
        numbers: MediaNumbers = media_numbers!(track),
    }
}

row! {
    /// The uploaded file.
    pub struct SourceRow(source: &v1::Source) {
        container: String = source.container.clone(),
        duration_ms: u64 = source.duration_ms,
        bytes: u64 = source.bytes,
        streams: Vec<StreamRow> = source.streams.iter().map(StreamRow::new).collect(),
    }
}

row! {
    pub struct StreamRow(stream: &v1::SourceStream) {
        kind: String = stream.kind.clone(),
        codec: String = stream.codec.clone(),
        language: Option<String> = non_empty(&stream.language),
        note: Option<String> = non_empty(&stream.note),
        #[serde(flatten)]
        numbers: MediaNumbers = media_numbers!(stream),
    }
}

row! {
    /// How many chunks of the video have all their replicas, and how many lack some or are lost.
    pub struct ChunkHealthRow(redundancy: &v1::Redundancy) {
        healthy: u64 = redundancy.healthy,
        degraded: u64 = redundancy.degraded,
        missing: u64 = redundancy.missing,
        note: Option<String> = non_empty(&redundancy.note),
        stand_ins: u64 = redundancy.stand_ins,
        owed: u64 = redundancy.owed,
    }
}

row! {
    /// The current and the target redundancy of a video.
    pub struct RedundancyRow(info: &v1::RedundancyInfo) {
        id: String = info.video.clone(),
        title: String = info.title.clone(),
        pub scheme: Option<String> = scheme_name(info.scheme),
        pub wanted: Option<String> = scheme_name(info.wanted),
        pending: Option<String> = scheme_name(info.pending),
        chosen: String = info.chosen.clone(),
        why: Option<String> = non_empty(&info.why),
        note: Option<String> = non_empty(&info.note),
        views: u64 = info.views,
        age_ms: u64 = info.age_ms,
        logical_bytes: u64 = info.logical_bytes,
        physical_bytes: u64 = info.physical_bytes,
        wanted_bytes: u64 = info.wanted_bytes,
        stand_ins: u64 = info.stand_ins,
        owed: u64 = info.owed,
        asset: u64 = info.asset,
    }
}
