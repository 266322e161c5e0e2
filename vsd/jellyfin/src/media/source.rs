//! The one "media source" of a video: its streams, and the URLs from which an app gets them.

use serde::Serialize;
use vs_core::media::{details::TrackFlag, language::LanguageTag, menu::labels};
use vsd_library::videos::selection::VisibleVideo;

use super::{
    choice::{HlsTracks, PlaybackOptions},
    file::{File, FileStream, StreamKind},
    format::Range,
    profile::codec_names,
};
use crate::protocol::{
    ids::ItemId,
    item_paths::{other_path, video_path},
    values::{EmptyList, EmptyMap, Ticks},
};

#[derive(Clone, Debug, Default, Serialize)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct MediaSource {
    /// The source's id. It equals the item's id, by which Android TV requests the source.
    id: ItemId,
    /// The item key, which apps send as the `tag` of the stream.
    pub(crate) e_tag: String,
    name: String,
    r#type: &'static str,
    video_type: &'static str,
    protocol: &'static str,
    path: String,
    container: String,
    size: Option<u64>,
    bitrate: u32,
    run_time_ticks: Ticks,
    pub(crate) media_streams: Vec<MediaStream>,
    default_audio_stream_index: Option<usize>,
    /// -1 for none.
    default_subtitle_stream_index: i64,
    supports_direct_play: bool,
    supports_direct_stream: bool,
    supports_transcoding: bool,
    transcoding_url: Option<String>,
    transcoding_container: Option<&'static str>,
    transcoding_sub_protocol: &'static str,
    has_segments: bool,

    // These are never set, but the Kotlin SDK refuses a source without them.
    is_remote: bool,
    is_infinite_stream: bool,
    read_at_native_framerate: bool,
    ignore_dts: bool,
    ignore_index: bool,
    gen_pts_input: bool,
    requires_opening: bool,
    requires_closing: bool,
    requires_looping: bool,
    supports_probing: bool,

    // Jellyfin always sends these too.
    use_most_compatible_transcoding_profile: bool,
    media_attachments: EmptyList,
    formats: EmptyList,
    required_http_headers: EmptyMap,
}

#[derive(Clone, Debug, Serialize)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct MediaStream {
    r#type: StreamKind,
    index: usize,
    codec: String,
    language: Option<String>,
    title: Option<String>,
    display_title: String,
    bit_rate: Option<u32>,
    is_default: bool,
    is_forced: bool,
    is_hearing_impaired: bool,
    is_original: bool,

    width: Option<u32>,
    height: Option<u32>,
    real_frame_rate: Option<f64>,
    average_frame_rate: Option<f64>,
    reference_frame_rate: Option<f64>,
    aspect_ratio: Option<String>,
    pixel_format: Option<&'static str>,
    #[serde(rename = "IsAVC")]
    is_avc: bool,
    profile: Option<&'static str>,
    level: u32,
    bit_depth: Option<u32>,
    video_range: &'static str,
    video_range_type: &'static str,
    is_interlaced: bool,

    channels: Option<u32>,
    channel_layout: Option<&'static str>,
    audio_spatial_format: &'static str,
    sample_rate: Option<u32>,

    is_external: bool,
    is_text_subtitle_stream: bool,
    supports_external_stream: bool,
    delivery_method: Option<Delivery>,
    delivery_url: Option<String>,
    is_external_url: bool,
    /// For subtitles that are not in the file. Apps take the format from its ending.
    path: Option<String>,
}

/// How an app gets subtitles.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
enum Delivery {
    /// In the uploaded file.
    Embed,
    /// As a file of their own.
    External,
    Hls,
    /// The subtitles are omitted, since bitmaps are not burned into the picture.
    Drop,
}

/// One video as one app is offered it.
pub(crate) struct Offer<'a> {
    pub(crate) shown: &'a VisibleVideo,
    pub(crate) file: &'a File<'a>,
    pub(crate) options: &'a PlaybackOptions,
    /// `None` if the app gets the file.
    pub(crate) hls: Option<HlsTracks>,
    /// The item key for its media.
    pub(crate) key: String,
    /// The address of this port, for an app that needs the whole URL as the source's path.
    pub(crate) base_url: Option<String>,
    /// Whether added subtitles are described like those in the file.
    pub(crate) hides_external: bool,
}

impl Offer<'_> {
    pub(crate) fn to_source(&self) -> MediaSource {
        let Self {
            shown: VisibleVideo { video, asset, .. },
            file,
            options,
            hls,
            key,
            base_url,
            ..
        } = self;
        let id = ItemId(video.id.0);
        let naming = video.naming();

        // The key is in the path of a playlist, so that the relative URLs in that have it too.
        let hls_url = hls
            .as_ref()
            .map(|tracks| format!("/Videos/{id}/hls/{key}/master.m3u8?{}", tracks.to_query()));
        let (protocol, path) = match (base_url, &hls_url) {
            (Some(base), Some(playlist)) => ("Http", format!("{base}{playlist}")),
            (Some(base), None) => {
                ("Http", format!("{base}/Videos/{id}/stream?static=true&tag={key}"))
            }
            // Apps show this path, and some would open it if it were a URL.
            (None, _) => ("File", video_path(video, &naming)),
        };

        let subtitles =
            options.subtitles.filter(|index| self.delivery_of(*index) != Delivery::Drop);
        let is_direct = hls.is_none() && file.bytes.is_some();
        MediaSource {
            id,
            e_tag: key.clone(),
            name: naming.title,
            r#type: "Default",
            video_type: "VideoFile",
            protocol,
            path,
            container: file.container[0].to_owned(),
            size: file.bytes,
            bitrate: file.bps,
            run_time_ticks: Ticks::of_ms(asset.duration_ms()),
            media_streams: file
                .streams
                .iter()
                .enumerate()
                .map(|(index, it)| self.describe(index, it))
                .collect(),
            default_audio_stream_index: options.audio,
            default_subtitle_stream_index: subtitles
                .and_then(|it| it.try_into().ok())
                .unwrap_or(-1),
            supports_direct_play: is_direct,
            supports_direct_stream: is_direct,
            supports_transcoding: true,
            transcoding_container: hls.is_some().then_some("mp4"),
            transcoding_sub_protocol: if hls.is_some() { "hls" } else { "http" },
            transcoding_url: hls_url,
            has_segments: !video.marks(asset.chapters(), asset.duration_ms()).is_empty(),
            ..MediaSource::default()
        }
    }

    fn describe(&self, index: usize, stream: &FileStream<'_>) -> MediaStream {
        let format = &stream.format;
        let known = |number: u32| (number > 0).then_some(number);
        let frame_rate = known(format.fps_milli).map(|milli| f64::from(milli) / 1_000.0);
        let range = (stream.kind == StreamKind::Video).then_some(format.range);

        let delivery = (stream.kind == StreamKind::Subtitle).then(|| self.delivery_of(index));
        let is_text = delivery.is_some() && stream.track.is_some();
        let (codec, delivery_url) = match delivery {
            Some(Delivery::External) => self.subtitle_file(index),
            _ => (codec_names(&format.codec)[0], None),
        };

        MediaStream {
            r#type: stream.kind,
            index,
            codec: codec.to_owned(),
            language: stream.language.map(str::to_owned),
            title: stream.track.and_then(|track| track.details.title.clone()),
            display_title: display_title(stream),
            bit_rate: known(format.bps),
            is_default: stream.has_flag(TrackFlag::Default),
            is_forced: stream.has_flag(TrackFlag::Forced),
            is_hearing_impaired: stream.has_flag(TrackFlag::HearingImpaired),
            is_original: false,
            width: known(format.width),
            height: known(format.height),
            real_frame_rate: frame_rate,
            average_frame_rate: frame_rate,
            reference_frame_rate: frame_rate,
            aspect_ratio: format.aspect_ratio(),
            pixel_format: format.pixel_format(),
            is_avc: format.codec == "h264",
            profile: format.coding.map(|coding| coding.profile),
            level: format.coding.map_or(0, |coding| coding.level),
            bit_depth: format.coding.and_then(|coding| known(coding.bit_depth)),
            video_range: range
                .map_or("Unknown", |range| if range == Range::Sdr { "SDR" } else { "HDR" }),
            video_range_type: range.map_or("Unknown", Range::name),
            is_interlaced: format.is_interlaced,
            channels: known(format.channels),
            channel_layout: format.channel_layout(),
            audio_spatial_format: "None",
            sample_rate: known(format.sample_rate),
            is_external: stream.is_external && !self.hides_external,
            is_text_subtitle_stream: is_text,
            supports_external_stream: is_text,
            delivery_method: delivery,
            delivery_url,
            is_external_url: false,
            path: stream.is_external.then(|| self.subtitle_path(index, codec)),
        }
    }

    fn delivery_of(&self, index: usize) -> Delivery {
        let subtitles = &self.file.streams[index];
        match (&self.hls, subtitles.track) {
            (None, _) if !subtitles.is_external && self.is_read_from_file(index) => Delivery::Embed,
            (_, None) => Delivery::Drop,
            (Some(tracks), Some(_)) if tracks.has_subtitles => Delivery::Hls,
            (_, Some(_)) => Delivery::External,
        }
    }

    /// Android TV finds subtitles in the file by counting the embedded ones before them. So all up to
    /// the last bitmaps are embedded, which have no other way, and the rest either all or none.
    fn is_read_from_file(&self, index: usize) -> bool {
        let profile = &self.options.profile;
        let is_in_file =
            |stream: &&FileStream<'_>| stream.kind == StreamKind::Subtitle && !stream.is_external;
        let is_read =
            |stream: &FileStream<'_>| profile.takes_subtitles(&stream.format.codec, "Embed");

        profile.plays_everything()
            || (profile.embeds_subtitles()
                && self.file.streams[index..]
                    .iter()
                    .filter(is_in_file)
                    .any(|it| it.track.is_none()))
            || self.file.streams.iter().filter(is_in_file).all(is_read)
    }

    /// The codec and the URL of subtitles as a file. Every app reads SubRip, but WebVTT keeps more.
    fn subtitle_file(&self, index: usize) -> (&'static str, Option<String>) {
        let takes_webvtt = self.options.profile.takes_subtitles("webvtt", "External");
        let (codec, extension) = if takes_webvtt { ("webvtt", "vtt") } else { ("subrip", "srt") };

        let id = ItemId(self.shown.video.id.0);
        (
            codec,
            Some(format!(
                "/Videos/{id}/{id}/Subtitles/{index}/0/Stream.{extension}?tag={}",
                self.key
            )),
        )
    }

    fn subtitle_path(&self, index: usize, codec: &str) -> String {
        let language = self.file.streams[index].language.unwrap_or("und");
        let extension = if codec == "webvtt" { "vtt" } else { "srt" };
        other_path(ItemId(self.shown.video.id.0), &format!("{index}.{language}.{extension}"))
    }
}

/// The name of a stream in the menus of an app.
fn display_title(stream: &FileStream<'_>) -> String {
    let codec = codec_names(&stream.format.codec)[0].to_uppercase();
    match (stream.kind, stream.track, stream.language.and_then(LanguageTag::parse)) {
        (StreamKind::Video, ..) => {
            format!("{}p {codec}", stream.format.height.min(stream.format.width))
        }
        (StreamKind::Audio, Some(track), _) => format!("{} ({codec})", labels([track]).concat()),
        (_, Some(track), _) => labels([track]).concat(),
        (_, None, Some(language)) => format!("{} ({codec})", language.name()),
        (_, None, None) => codec,
    }
}
