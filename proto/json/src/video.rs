//! Videos, their tracks and redundancy, and uploads.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::Serialize;
use vs_core::manifest::TrackKind;
use vs_library::{
    dates::{date::LocalDate, period::Period},
    kept::path::KeptPath,
    marks::MarkKind,
};
use vs_wire::v1::{self, SessionState, VideoStatus};

use super::{
    access::AudienceRow,
    cell::keyed_row,
    values::{Timestamp, node_name, non_empty, row, scheme_name, timestamp},
};
use crate::values::tier_label;

/// Every status that a video is shown with.
pub fn status_names() -> impl Iterator<Item = &'static str> {
    let of_streams = [v1::StreamState::Scheduled, v1::StreamState::Live].map(v1::StreamState::name);
    STATUSES.into_iter().map(VideoStatus::name).chain([v1::Video::DAMAGED]).chain(of_streams)
}

/// The statuses that the server knows. `damaged` is a ready video with chunks that are lost.
pub const STATUSES: [VideoStatus; 5] = [
    VideoStatus::Uploading,
    VideoStatus::Processing,
    VideoStatus::Ready,
    VideoStatus::Failed,
    VideoStatus::Trashed,
];

keyed_row! {
    /// What `ls` and `show` both tell of a video.
    #[derive(PartialEq, JsonSchema)]
    pub struct VideoSummary(video: &v1::Video) {
        id: String = video.id.clone(),
        title: String = video.title.clone(),
        status: &'static str = video.status_name(),
        duration_ms: u64 = video.duration_ms,
        views: u64 = video.views,
        scheme: Option<String> = scheme_name(video.scheme.as_ref()),
        logical_bytes: u64 = video.logical_bytes,
        physical_bytes: u64 = video.physical_bytes,
        created_at: Option<Timestamp> = timestamp(video.created_at_ms),
    }
}

keyed_row! {
    /// A video in a list.
    #[derive(PartialEq, JsonSchema)]
    pub struct VideoRow(video: &v1::Video) {
        #[serde(flatten)]
        summary: VideoSummary = VideoSummary::new(video),
        tracks: u32 = video.tracks,
        tags: BTreeMap<String, String> = tag_map(&video.tags),
        #[serde(flatten)]
        media: MediaSummary = MediaSummary::new(video),
        last_viewed_at: Option<Timestamp> = timestamp(video.viewed_at_ms),
        recorded_at: Option<Timestamp> = recorded_at(video),
        #[serde(flatten)]
        place: PlaceInLibrary = PlaceInLibrary::new(video),
        /// The views of today and the six days before it.
        week_views: u64 = video.week_views,
        #[serde(flatten)]
        kind: KindOfVideo = KindOfVideo::new(video),
        /// The day on which it was recorded, by the clocks of that place, such as `2024-07-14`.
        recorded_on: Option<String> = recorded_on(video),
        owner: Option<String> = non_empty(&video.owner),
        #[serde(flatten)]
        liking: FavouriteStats = FavouriteStats::new(video),
        #[serde(flatten)]
        date: DateOfVideo = DateOfVideo::new(video),
        /// Whether a backup has it. One that has failed its last check does not count.
        backed_up: bool = video.is_backed_up,
        /// The name that its file was uploaded with.
        file_name: String = video.file_name.clone(),
        /// Of the uploaded file.
        sha256: Option<String> = hash_text(&video.sha256),
        /// On how many disks it is, if one machine stores the library.
        disk_copies: Option<u32> = video.disk_copies,
        #[serde(flatten)]
        footage: FootageDetails = FootageDetails::new(video),
    }
}

keyed_row! {
    /// How a video was recorded.
    #[derive(PartialEq, JsonSchema)]
    pub struct FootageDetails(video: &v1::Video) {
        /// The make and the model that its file names.
        camera: Option<String> = non_empty(&video.camera),
        /// Of the picture in its file, such as `hevc` or `prores`.
        codec: Option<String> = non_empty(&video.codec),
        /// Frames per second, on average.
        fps: Option<f64> = (video.fps_milli > 0).then(|| f64::from(video.fps_milli) / 1_000.0),
        /// Of its first frame, such as `01:00:00:00`.
        timecode: Option<String> = non_empty(&video.timecode),
    }
}

keyed_row! {
    /// Who has a video as a favourite.
    #[derive(PartialEq, JsonSchema)]
    pub struct FavouriteStats(video: &v1::Video) {
        /// How many accounts do.
        favourites: u64 = video.favourites,
        /// Whether the caller does.
        favourite: bool = video.is_favourite,
    }
}

keyed_row! {
    /// What a video is.
    #[derive(PartialEq, JsonSchema)]
    pub struct KindOfVideo(video: &v1::Video) {
        /// `film`, `episode`, `clip` or `extra`.
        kind: &'static str = video.video_kind().as_str(),
        edition: Option<String> = non_empty(&video.edition),
        /// For an extra, the name of its film or series.
        extra_of: Option<String> = non_empty(&video.extra_of),
    }
}

fn recorded_at(video: &v1::Video) -> Option<Timestamp> {
    jiff::Timestamp::from_millisecond(video.local_date()?.utc_ms()).ok().map(Timestamp)
}

fn recorded_on(video: &v1::Video) -> Option<String> {
    Some(Period::Day(video.local_date()?.day()).to_string())
}

keyed_row! {
    /// How well the date of recording is known.
    #[derive(PartialEq, JsonSchema)]
    pub struct DateOfVideo(video: &v1::Video) {
        /// As much as is known, such as `1987-06` or `2023-04-10T09:00:00+09:00`.
        recorded_date: Option<String> = video.local_date().map(|date| date.to_string()),
        /// `year`, `month`, `day` or `time`.
        recorded_precision: Option<String> = video.local_date().map(|date| date.precision.name().to_owned()),
        /// `set`, `takeout`, `tag`, `frames`, `name`, `folder` or `file_time`.
        recorded_source: Option<String> = video.recorded.map(|date| date.as_local().source.name().to_owned()),
        recorded_guess: bool = video.local_date().is_some_and(LocalDate::is_guess),
    }
}

keyed_row! {
    /// Where a video belongs, and how far the caller has watched it.
    #[derive(PartialEq, JsonSchema)]
    pub struct PlaceInLibrary(video: &v1::Video) {
        folder: Option<String> = non_empty(video.folder().as_str()),
        series: Option<String> = non_empty(&video.series),
        /// The year, for an episode that has a date.
        season: Option<u32> = video.season,
        /// For an episode that has a date, 314 is the 14th of March.
        episode: Option<u32> = video.episode,
        year: Option<u32> = video.year,
        /// Whether the video, or a folder above it, is limited to some accounts.
        private: bool = video.private,
        position_ms: u64 = video.position_ms,
        watched: bool = video.watched,
    }
}

keyed_row! {
    /// The size of the picture as it is seen, and what is missing of a truncated file.
    #[derive(PartialEq, JsonSchema)]
    pub struct MediaSummary(video: &v1::Video) {
        width: Option<u32> = Some(video.width).filter(|width| *width > 0),
        height: Option<u32> = Some(video.height).filter(|height| *height > 0),
        missing_ms: u64 = video.missing_ms,
    }
}

fn tag_map(tags: &[v1::Tag]) -> BTreeMap<String, String> {
    tags.iter().map(|tag| (tag.key.clone(), tag.value.clone())).collect()
}

/// A tag as it is typed.
pub fn tag_text(key: &str, value: &str) -> String {
    if value.is_empty() { key.to_owned() } else { format!("{key}={value}") }
}

/// The state of an upload as JSON and pages name it.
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
    #[derive(JsonSchema)]
    #[schemars(rename = "Upload")]
    pub struct SessionRow(session: &v1::Session) {
        id: String = session.upload.clone(),
        state: &'static str = session_state_name(session.state()),
        file_name: String = session.file_name.clone(),
        title: String = session.title.clone(),
        size_bytes: Option<u64> = Some(session.size).filter(|size| *size > 0),
        durable_bytes: u64 = session.durable_offset,
        video_id: Option<String> = non_empty(&session.video),
        node: String = node_name(session.node),
        created_at: Option<Timestamp> = timestamp(session.created_at_ms),
        expires_at: Option<Timestamp> = timestamp(session.expires_at_ms),
        code: Option<String> = session.failure.as_ref().map(|failure| failure.code.clone()),
        error: Option<String> = session.failure.as_ref().map(error_text),
        /// The video survives the loss of a node. Until then, keep the file.
        stored: bool = is_stored(session),
        /// What is damaged, or is in the original only.
        warnings: Vec<String> = session.warnings.clone(),
        /// What is still to be done although the video is ready.
        notices: Vec<String> = session.notices.clone(),
        /// Whether the library had this file already.
        deduplicated: bool = session.deduplicated,
        /// Whether the upload was answered with a video that was there before. Before cluster
        /// version 16 it is the same as `deduplicated`.
        is_existing_video: bool = session.deduplicated && !session.is_added,
        /// Whether that is a video of another account.
        is_of_another: bool = session.is_of_another,
        /// Whether the upload has taken that video out of the trash.
        restored: bool = session.restored,
        is_trashed: bool = session.is_trashed,
        /// Whether it has made a clip whose date of recording is a guess.
        date_is_guess: bool = session.date_is_guess,
    }
}

/// Whether the client may delete its file. An earlier `vsd` does not say, but it too names the
/// video only once that is listed.
#[must_use]
pub fn is_stored(session: &v1::Session) -> bool {
    session.stored || !session.video.is_empty()
}

fn error_text(failure: &v1::Failure) -> String {
    [std::slice::from_ref(&failure.what), &failure.why].concat().join(": ")
}

row! {
    /// One video with its tracks and its source.
    #[derive(JsonSchema)]
    pub struct VideoDetailRow(detail: &v1::VideoDetail, video: v1::Video) {
        #[serde(flatten)]
        summary: VideoSummary = VideoSummary::new(&video),
        tracks: Vec<TrackRow> = detail.tracks.iter().map(TrackRow::new).collect(),
        description: String = video.description.clone(),
        tags: BTreeMap<String, String> = tag_map(&video.tags),
        file_name: String = video.file_name.clone(),
        revision: u64 = video.revision,
        note: Option<String> = non_empty(&video.note),
        purge_at: Option<Timestamp> = timestamp(video.purge_at_ms),
        asset: u64 = video.asset,
        sha256: Option<String> = hash_text(&detail.sha256),
        source: Option<SourceRow> = detail.source.as_ref().map(SourceRow::new),
        redundancy: Option<ChunkHealthRow> = detail.redundancy.as_ref().map(ChunkHealthRow::new),
        #[serde(flatten)]
        media: MediaSummary = MediaSummary::new(&video),
        file_modified_at: Option<Timestamp> = timestamp(video.file_modified_ms),
        last_viewed_at: Option<Timestamp> = timestamp(video.viewed_at_ms),
        owner: Option<String> = non_empty(&video.owner),
        viewers: Option<Vec<String>> = video.private.then(|| video.viewers.clone()),
        /// Tracks that are stored only because a derived original is rebuilt from them.
        hidden_tracks: Vec<TrackRow> = detail.hidden.iter().map(TrackRow::new).collect(),
        recorded_at: Option<Timestamp> = recorded_at(&video),
        chapters: Vec<ChapterRow> = detail.chapters.iter().map(ChapterRow::new).collect(),
        /// What is damaged, or is in the original only.
        warnings: Vec<String> = detail.warnings.clone(),
        #[serde(flatten)]
        place: PlaceInLibrary = PlaceInLibrary::new(&video),
        /// Null unless the library has accounts, and the caller may change the video.
        audience: Option<AudienceRow> = detail.audience.as_ref().map(AudienceRow::new),
        /// The views of today and the six days before it.
        week_views: u64 = video.week_views,
        #[serde(flatten)]
        kind: KindOfVideo = KindOfVideo::new(&video),
        /// The day on which it was recorded, by the clocks of that place, such as `2024-07-14`.
        recorded_on: Option<String> = recorded_on(&video),
        about: Option<AboutRow> = detail.about.as_ref().map(AboutRow::new),
        about_series: Option<AboutRow> = detail.about_series.as_ref().map(AboutRow::new),
        /// The most viewers that it has had at one time as a stream, for those who may change it.
        peak_viewers: Option<u64> = video.settings.as_ref().and_then(|it| it.facts.as_ref()?.peak_viewers),
        #[serde(flatten)]
        liking: FavouriteStats = FavouriteStats::new(&video),
        /// Whether it is in the caller's Watch later.
        watch_later: bool = detail.is_for_later,
        marks: Vec<MarkRow> = detail.marks.iter().map(MarkRow::new).collect(),
        #[serde(flatten)]
        date: DateOfVideo = DateOfVideo::new(&video),
        /// Whether a backup has it. One that has failed its last check does not count.
        backed_up: bool = video.is_backed_up,
        /// For operators: those backups, each by its name or else by its place.
        backups: Vec<String> = video.backups.clone(),
        /// For those who may change it: the first 1,000 files that it was uploaded as and with.
        files: Vec<KeptFileRow> = detail.files.iter().map(KeptFileRow::new).collect(),
        /// On how many disks it is, if one machine stores the library.
        disk_copies: Option<u32> = video.disk_copies,
        #[serde(flatten)]
        footage: FootageDetails = FootageDetails::new(&video),
    }
}

row! {
    /// A file that is kept as it was uploaded.
    #[derive(JsonSchema)]
    #[schemars(rename = "KeptFile")]
    pub struct KeptFileRow(file: &v1::StoredFile) {
        /// From the top of the library.
        path: String = KeptPath::new(&file.path).to_local().to_string_lossy().into_owned(),
        bytes: u64 = file.extent.as_ref().map_or(0, |extent| extent.bytes),
        sha256: Option<String> = file.extent.as_ref().and_then(|extent| hash_text(&extent.sha256)),
        modified_at: Option<Timestamp> = timestamp(file.modified_at_ms),
        /// The id under which its bytes are stored, for `vsctl chunk ls`.
        stored_in: String = file.holder.clone(),
    }
}

row! {
    /// What the files of a media centre have told of a film, an episode or a series.
    #[derive(JsonSchema)]
    #[schemars(rename = "About")]
    pub struct AboutRow(about: &v1::About) {
        /// Only of a series, like `year`.
        plot: Option<String> = about.plot.clone(),
        year: Option<u32> = about.year,
        genres: Vec<String> = about.genres.clone(),
        directors: Vec<String> = about.directors.clone(),
        cast: Vec<ActorRow> = about.cast.iter().map(ActorRow::new).collect(),
        /// From 0 to 10.
        rating: Option<f64> = about.rating_tenths.map(|tenths| f64::from(tenths) / 10.0),
        age_rating: Option<String> = about.age_rating.clone(),
        /// The name of the films that it belongs with.
        set: Option<String> = about.set.clone(),
    }
}

row! {
    #[derive(JsonSchema)]
    #[schemars(rename = "Actor")]
    pub struct ActorRow(actor: &v1::Actor) {
        name: String = actor.name.clone(),
        role: Option<String> = non_empty(&actor.role),
    }
}

row! {
    /// A chapter of a video, which lasts until the next one begins.
    #[derive(JsonSchema)]
    #[schemars(rename = "Chapter")]
    pub struct ChapterRow(chapter: &v1::Chapter) {
        title: String = chapter.title.clone(),
        start_ms: u64 = chapter.start_ms,
    }
}

row! {
    /// A part that players offer to skip.
    #[derive(JsonSchema)]
    #[schemars(rename = "Mark")]
    pub struct MarkRow(mark: &v1::Mark) {
        /// `intro`, `recap`, `credits` or `sponsor`.
        kind: &'static str = MarkKind::from(mark.kind()).as_str(),
        start_ms: u64 = mark.start_ms,
        end_ms: u64 = mark.end_ms,
    }
}

fn hash_text(bytes: &[u8]) -> Option<String> {
    vs_wire::hash_from_wire(bytes).ok().map(|hash| hash.to_string())
}

/// The numbers of a track or stream that depend on its kind: the first three for video, the others
/// for audio.
#[derive(Clone, Debug, Default, Serialize, JsonSchema)]
struct MediaNumbers {
    #[serde(skip_serializing_if = "Option::is_none")]
    width: Option<u32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    height: Option<u32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    fps_milli: Option<u32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    sample_rate: Option<u32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    channels: Option<u32>,
}

/// Tracks and streams are two messages with these fields in common.
macro_rules! media_numbers {
    ($media:expr) => {{
        let is_video = $media.kind == TrackKind::Video.as_str();
        let is_audio = $media.kind == TrackKind::Audio.as_str();
        MediaNumbers {
            width: is_video.then_some($media.width),
            height: is_video.then_some($media.height),
            fps_milli: is_video.then_some($media.fps_milli),
            sample_rate: is_audio.then_some($media.sample_rate),
            channels: is_audio.then_some($media.channels),
        }
    }};
}

row! {
    #[derive(JsonSchema)]
    #[schemars(rename = "Track")]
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
        /// For 360-degree video, `equirectangular` or `cubemap`.
        projection: Option<String> = non_empty(&track.projection),
        /// For stereo video, `top-bottom` or `side-by-side`.
        stereo: Option<String> = non_empty(&track.stereo),
        /// The tracks that a derived original is rebuilt from. Empty if the track is stored.
        derived_from: Vec<String> = track.sources.iter().map(|source| source.name.clone()).collect(),
        /// BCP 47, such as `pt-BR`.
        language_tag: Option<String> =
            track.details.as_ref().and_then(|details| non_empty(&details.language_tag)),
        title: Option<String> =
            track.details.as_ref().and_then(|details| non_empty(&details.title)),
        /// The track's flags: any of `default`, `forced`, `hearing_impaired`, `commentary`, `audio_description` and `generated`.
        flags: Vec<String> =
            track.details.iter().flat_map(|details| details.flags.clone()).collect(),
        #[serde(flatten)]
        numbers: MediaNumbers = media_numbers!(track),
    }
}

row! {
    /// The uploaded file.
    #[derive(JsonSchema)]
    #[schemars(rename = "Source")]
    pub struct SourceRow(source: &v1::Source) {
        container: String = source.container.clone(),
        duration_ms: u64 = source.duration_ms,
        bytes: u64 = source.bytes,
        streams: Vec<StreamRow> = source.streams.iter().map(StreamRow::new).collect(),
    }
}

row! {
    #[derive(JsonSchema)]
    #[schemars(rename = "SourceStream")]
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
    /// How many chunks of the video have all their replicas, and how many have fewer or none.
    #[derive(JsonSchema)]
    #[schemars(rename = "ChunkHealth")]
    pub struct ChunkHealthRow(redundancy: &v1::Redundancy) {
        healthy: u64 = redundancy.healthy,
        degraded: u64 = redundancy.degraded,
        missing: u64 = redundancy.missing,
        note: Option<String> = non_empty(&redundancy.note),
        stand_ins: u64 = redundancy.stand_ins,
        owed: u64 = redundancy.owed,
        /// How many more storage nodes the video survives.
        survivable_losses: Option<u32> = redundancy.survivable_losses,
    }
}

row! {
    /// The current and the target redundancy of a video.
    #[derive(JsonSchema)]
    #[schemars(rename = "Redundancy")]
    pub struct RedundancyRow(info: &v1::RedundancyInfo) {
        id: String = info.video.clone(),
        title: String = info.title.clone(),
        pub scheme: Option<String> = scheme_name(info.scheme.as_ref()),
        pub wanted: Option<String> = scheme_name(info.wanted.as_ref()),
        pending: Option<String> = scheme_name(info.pending.as_ref()),
        pub chosen: String = tier_label(&info.chosen_tier).unwrap_or_else(|| info.chosen.clone()),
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
        put_requests: u64 = info.put_requests,
        get_requests: u64 = info.get_requests,
        /// In the response to a change, the risks of the chosen scheme.
        warnings: Vec<String> = info.warnings.clone(),
    }
}

row! {
    /// A video that is shown together with another one.
    #[derive(JsonSchema)]
    #[schemars(rename = "RelatedVideo")]
    pub struct RelatedRow(video: &v1::RelatedVideo) {
        id: String = video.id.clone(),
        /// `copy`, `part`, `edition` or `extra`.
        relation: String = video.relation.clone(),
        path: String = video.path.clone(),
        /// Whether somebody sees the other video but not this one.
        is_narrower: bool = video.is_narrower,
    }
}
