//! Decides from ffprobe's output how each stream is converted.
//!
//! Codecs that CMAF supports are copied, others are transcoded to H.264 and AAC, and text subtitles
//! become WebVTT. The first picture becomes the poster. Bitmap subtitles, other pictures and data
//! stay in the original only.

use std::sync::Arc;

use vs_core::{
    limit::TRACKS_MAX,
    manifest::{LEFT_OUT, POSTER_TRACK, Track, TrackKind},
    media::{details::TrackDetails, picture::Hdr},
};
use vsd_core_state::meta::{
    apply::publish::SOURCE_TEXT_CHARS_MAX,
    table::{
        Mismatch, SourceInfo, SourceStream,
        assets::{PROBE_REVISION, SOURCE_STREAMS_MAX},
    },
};

use super::{
    audio_mix::AudioMix,
    edit_list::EditList,
    pixel_tags::PixelTags,
    probe::{IMAGE_CODECS, Probe, Stream, duration_us, fps_milli},
    remux::table::SampleTable,
    trim::{joiner::Trim, opening::SourceCoding},
};
use crate::codec::camera::Camera;

/// The longest accepted side of a picture, in pixels.
pub const FRAME_SIDE_MAX: u32 = 16_384;
/// Ends the note of the stream that stands for all those beyond [`SOURCE_STREAMS_MAX`].
pub(super) const BEYOND_LIMIT: &str = "the limit of 200 streams";
const _: () = assert!(SOURCE_STREAMS_MAX == 200);
/// A file may be this much shorter than its header says, and count as whole.
const MISSING_US_IGNORED: u64 = 500_000;
pub(super) const CHANNELS_MAX: u32 = 32;

/// Containers whose clock may jump. ffmpeg sets it by the streams that it reads.
pub(crate) const DISCONTINUOUS: &[&str] = &["mpegts", "mpeg", "ogg", "live_flv"];
/// Containers with a header before each frame of AAC.
pub(crate) const ADTS: &[&str] = &["mpegts", "mpeg", "aac"];
/// Containers in which ffmpeg reports errors only if they are damaged. Recordings always begin with
/// some.
const INDEXED: &[&str] = &["mov", "matroska"];

pub(super) const POSTER_NOTE: &str = "the poster";
pub(crate) const DAMAGED: &str = "the file is damaged or cut off, so parts of it may not play";
pub(crate) const OUT_OF_SYNC: &str =
    "the audio has gaps that could not be filled, so browsers may play it out of sync";

/// ffprobe's names for the layouts of one channel that is not in the centre.
const LEFT_ONLY: &str = "1 channels (FL)";
const RIGHT_ONLY: &str = "1 channels (FR)";

const VIDEO_COPIED: &[&str] = &["h264", "hevc", "av1", "vp9"];
const AUDIO_COPIED: &[&str] = &["aac", "opus", "mp3", "ac3", "eac3", "flac"];

pub(super) const SUBTITLES_TEXT: &[&str] =
    &["subrip", "srt", "ass", "ssa", "mov_text", "webvtt", "text"];
pub(super) const BITMAP_SUBTITLE_CODECS: &[&str] =
    &["hdmv_pgs_subtitle", "dvd_subtitle", "dvb_subtitle", "xsub"];

/// How a stream becomes a track.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ConversionMode {
    Copy,
    /// Copied without the frames that an edit list hides. Every frame of audio can be decoded
    /// alone, and video needs a [`Trim`].
    CopyTrimmed,
    Transcode,
}

/// A stream that becomes a track.
#[derive(Debug, Clone, PartialEq)]
pub struct TrackPlan {
    /// The stream's index in the file.
    pub stream: usize,
    pub mode: ConversionMode,
    /// The name and description. Counts, hash and parts come later.
    pub track: Track,
    /// The codec in the uploaded file.
    pub codec: String,
    pub hdr: Option<Hdr>,
    /// What becomes of the channels of audio that is transcoded.
    pub(crate) mix: AudioMix,
    /// For a stereo pair, the name that the right channel would have as a separate track.
    pub(crate) absorbs: Option<String>,
    pub(crate) coding: SourceCoding,
    pub(crate) pixels: PixelTags,
    /// How the video is trimmed, if at all. Determined right before the track's pass.
    pub(crate) trim: Option<Arc<Trim>>,
    pub(crate) purpose: Purpose,
    /// The edits that filters have to apply. Such a track shares a pass only with its like.
    pub(crate) edits: Option<EditList>,
}

/// What a stream is converted for. It decides about the filters of one that is transcoded.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Purpose {
    Playback,
    /// Playback, after the track has failed its check in this way.
    Correction(Mismatch),
    /// Playback of audio whose gaps could not be filled.
    PlaybackWithGaps,
    /// Only the closed captions are needed, so the picture is as small as possible.
    Captions,
}

impl TrackPlan {
    /// Whether the track is made of this stream. A stereo pair is also made of the one after its own.
    pub(crate) fn takes_stream(&self, index: usize) -> bool {
        index == self.stream || (self.absorbs.is_some() && index == self.stream + 1)
    }
}

/// What a file contains, and the tracks that are made of it.
#[derive(Debug, Clone, PartialEq)]
pub struct MediaPlan {
    pub source: SourceInfo,
    pub tracks: Vec<TrackPlan>,
    /// The duration by the header, or 0 if the container has no reliable one.
    announced_us: u64,
    /// ffmpeg takes a pause of one stream for a jump of the clock. It is told not to, unless audio
    /// and video pause together.
    pub(crate) keeps_gaps: bool,
    /// The file ends in the middle of a packet.
    pub(crate) is_cut_in_packet: bool,
    /// What may be the time of the recording, the best first. The daemon reads them, because a core
    /// knows no time zones.
    pub date_tags: Vec<String>,
    pub camera: Camera,
    /// The samples of an MP4 or MOV, from which our remuxer can make tracks without ffmpeg.
    pub samples: Option<Arc<SampleTable>>,
}

impl MediaPlan {
    /// Whether one of ffprobe's names for the container is among these.
    pub(crate) fn is_container(&self, names: &[&str]) -> bool {
        self.source.container.split(',').any(|name| names.contains(&name))
    }

    /// The position of a stream's track among those that are planned.
    pub(crate) fn place_of(&self, stream: usize) -> Option<usize> {
        self.tracks.iter().position(|plan| plan.stream == stream)
    }

    /// Records what has become of a stream.
    pub(crate) fn set_note(&mut self, stream: usize, note: &str) {
        if let Some(stream) = self.source.streams.get_mut(stream) {
            stream.note = Some(note.chars().take(SOURCE_TEXT_CHARS_MAX).collect());
        }
    }

    /// Makes no track of a stream, and records why.
    pub(crate) fn leave_out(&mut self, stream: usize, why: &str) {
        self.tracks.retain(|track| track.stream != stream);
        self.set_note(stream, &left_out(why));
    }

    /// Leaves out what the asset cannot have beside its original and these sidecars.
    pub(crate) fn fit(&mut self, sidecars: &[Track]) {
        let room = TRACKS_MAX - 1 - sidecars.len();
        for (at, TrackPlan { stream, track, .. }) in self.tracks.clone().into_iter().enumerate() {
            if sidecars.iter().any(|sidecar| sidecar.name == track.name) {
                self.leave_out(stream, "replaced by a sidecar file");
            } else if at >= room {
                self.leave_out(stream, &format!("more than {room} tracks"));
            }
        }
    }

    /// Records how much of the file is missing if its tracks end at `end_us`.
    pub(crate) fn note_damage(&mut self, end_us: u64, had_read_errors: bool) {
        // An intact file may be longer than its audio and video, because of subtitles or edits.
        if self.is_container(INDEXED) && !had_read_errors {
            return;
        }

        let missing_us = self.announced_us.saturating_sub(end_us);
        let is_cut_off = missing_us > MISSING_US_IGNORED;
        self.source.missing_us = is_cut_off.then_some(missing_us);

        let is_damaged = is_cut_off || self.is_cut_in_packet || self.is_container(INDEXED);
        if is_damaged
            && self.source.missing_us.is_none()
            && let Some(first) = self.tracks.first()
        {
            self.set_note(first.stream, DAMAGED);
        }
    }
}

fn left_out(why: &str) -> String {
    format!("{LEFT_OUT}: {why}")
}

/// A rejected file, and why.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum MediaError {
    #[error("cannot parse the output of ffprobe: {0}")]
    Unreadable(String),
    #[error(
        "no playable video or audio stream{}",
        .0.iter().map(|why| format!("; {why}")).collect::<String>()
    )]
    NothingPlayable(Vec<String>),
}

impl TrackPlan {
    pub(crate) fn transcoded(mut self) -> Self {
        self.mode = ConversionMode::Transcode;
        self.trim = None;
        self.track.transcoded_from = Some(self.codec.clone());
        self.track.codec = match self.track.kind {
            TrackKind::Video => "h264",
            TrackKind::Poster => "mjpeg",
            _ => "aac",
        }
        .to_owned();
        if self.track.kind == TrackKind::Audio {
            self.track.channels = self.mix.channels();
        }
        self
    }

    /// The plan that transcodes the stream, and puts right what its check has found.
    pub(crate) fn corrected(self, mismatch: Mismatch) -> Self {
        Self { purpose: Purpose::Correction(mismatch), ..self.transcoded() }
    }

    /// Whether it is video or audio that keeps its packets.
    pub(crate) fn is_copied(&self) -> bool {
        self.track.kind.is_audio_or_video() && self.mode != ConversionMode::Transcode
    }

    /// Whether its fragments are checked. Even audio that is transcoded can keep the gaps of its stream.
    pub(crate) fn is_checked(&self) -> bool {
        self.is_copied() || self.track.kind == TrackKind::Audio
    }

    /// Whether ffmpeg copies it as SubStation Alpha, which our own converter reads.
    pub(crate) fn is_substation(&self) -> bool {
        self.codec == "ass" && self.mode == ConversionMode::Copy
    }

    /// What to try if this mode fails: trimming where that is enough, then transcoding. `hidden`
    /// says that it failed because an edit list hides the first frames.
    #[must_use]
    pub fn fallback(self, hidden: bool) -> Option<Self> {
        match (self.mode, self.track.kind) {
            // ffmpeg fills a gap with silence all at once, and has too little memory for one of an hour.
            (_, TrackKind::Audio) if self.purpose == Purpose::Correction(Mismatch::AudioDrift) => {
                Some(Self { purpose: Purpose::PlaybackWithGaps, ..self })
            }
            (ConversionMode::Transcode, _) | (_, TrackKind::Original) => None,
            (_, TrackKind::Subtitle) => Some(Self { mode: ConversionMode::Transcode, ..self }),
            (ConversionMode::Copy, TrackKind::Audio | TrackKind::Video) if hidden => {
                Some(Self { mode: ConversionMode::CopyTrimmed, ..self })
            }
            _ => Some(self.transcoded()),
        }
    }

    /// Whether the track is trimmed video whose [`Trim`] is not known yet.
    pub(crate) fn needs_trim(&self) -> bool {
        self.track.kind == TrackKind::Video
            && self.mode == ConversionMode::CopyTrimmed
            && self.trim.is_none()
    }

    pub(crate) fn decodes_video(&self) -> bool {
        self.track.kind == TrackKind::Video && self.mode == ConversionMode::Transcode
    }

    /// What `show` says of its stream.
    pub fn note(&self) -> Option<String> {
        match (self.track.kind, self.mode, self.hdr) {
            (TrackKind::Poster, ..) => Some(POSTER_NOTE.to_owned()),
            (kind, ConversionMode::Copy | ConversionMode::CopyTrimmed, _)
                if kind != TrackKind::Subtitle =>
            {
                None
            }
            (.., Some(hdr)) => Some(format!(
                "HDR ({}), tone-mapped and transcoded to {}",
                hdr.as_str(),
                self.track.codec
            )),
            (.., None) => Some(format!("transcoded to {}", self.track.codec)),
        }
    }
}

/// Reads what ffprobe prints with [`PROBE_ARGS`](super::probe::PROBE_ARGS).
///
/// # Errors
/// When there is nothing to play.
pub fn plan_media(probe_json: &[u8]) -> Result<MediaPlan, MediaError> {
    let probe: Probe = serde_json::from_slice(probe_json)
        .map_err(|error| MediaError::Unreadable(error.to_string()))?;
    let camera = probe.camera();
    let mut source = SourceInfo {
        container: probe.format.format_name.chars().take(100).collect(),
        duration_us: duration_us(probe.format.duration.as_deref()),
        streams: Vec::new(),
        missing_us: None,
        chapters: probe.chapters(),
        recorded_ms: None,
        recorded_offset_minutes: None,
        date: None,
        has_new_captions: false,
        camera: Some(camera.tags()),
        probe_revision: Some(PROBE_REVISION),
    };

    let mut tracks: Vec<TrackPlan> = Vec::new();
    let mut remarks = Vec::new();
    let has_moving_video =
        probe.streams.iter().any(|stream| stream.codec_type == "video" && !stream.is_one_picture());
    let (within_limit, beyond_limit) = split_at_limit(&probe.streams);
    for stream in within_limit {
        let mut seen = stream.describe();
        let count = |kind| tracks.iter().filter(|track| track.track.kind == kind).count();
        match stream.classify(has_moving_video) {
            Ok((TrackKind::Poster, _)) if count(TrackKind::Poster) > 0 => {
                seen.note = Some(left_out("an additional image"))
            }
            Ok((kind, mode)) => {
                let mode = stream.mode_in(&source.container, kind, mode);
                let plan = stream.track_plan(kind, mode, count(kind));
                seen.note = plan.note();
                tracks.push(plan);
            }
            Err(why) => {
                remarks
                    .push(format!("stream {}: {} {}: {why}", stream.index, seen.kind, seen.codec));
                seen.note = Some(left_out(why));
            }
        }
        source.streams.push(seen);
    }
    source.streams.extend(describe_excess(beyond_limit));

    if !tracks.iter().any(|track| track.track.kind.is_audio_or_video()) {
        return Err(MediaError::NothingPlayable(remarks));
    }

    join_mono_pairs(&probe, &mut tracks, &mut source);
    put_default_video_first(&probe, &mut tracks);

    let has_both = [TrackKind::Video, TrackKind::Audio]
        .iter()
        .all(|kind| tracks.iter().any(|plan| plan.track.kind == *kind));
    let keeps_gaps = has_both && DISCONTINUOUS.contains(&source.container.as_str());
    Ok(MediaPlan {
        source,
        tracks,
        announced_us: probe.announced_us(),
        keeps_gaps,
        is_cut_in_packet: false,
        date_tags: probe.date_tags(),
        camera,
        samples: None,
    })
}

/// Divides the streams of a file into those that may become tracks, and the rest. If there is a rest,
/// it needs the last place in the list of streams.
fn split_at_limit(streams: &[Stream]) -> (&[Stream], &[Stream]) {
    if streams.len() <= SOURCE_STREAMS_MAX {
        return (streams, &[]);
    }
    streams.split_at(SOURCE_STREAMS_MAX - 1)
}

/// Describes the first stream beyond the limit, with a note that names all of them.
fn describe_excess(streams: &[Stream]) -> Option<SourceStream> {
    let (first, last) = streams.first().zip(streams.last())?;
    let why = format!("streams {} to {} exceed {BEYOND_LIMIT}", first.index, last.index);
    Some(SourceStream { note: Some(left_out(&why)), ..first.describe() })
}

/// Everything plays the first video track of an asset, so the one that the file marks as its default gets that place. It
/// keeps its name.
fn put_default_video_first(probe: &Probe, tracks: &mut [TrackPlan]) {
    let is_video = |plan: &TrackPlan| plan.track.kind == TrackKind::Video;
    let is_default = |plan: &TrackPlan| {
        is_video(plan) && probe.streams.iter().any(|it| it.index == plan.stream && it.is_default())
    };

    if let Some((first, default)) =
        tracks.iter().position(is_video).zip(tracks.iter().position(is_default))
    {
        tracks[first..=default].rotate_right(1);
    }
}

/// Makes one stereo track of two neighbouring mono streams that are marked left and right, as
/// camcorders write them. It has the name of the left one, and later tracks keep theirs.
fn join_mono_pairs(probe: &Probe, tracks: &mut Vec<TrackPlan>, source: &mut SourceInfo) {
    for (left, right) in probe.streams.iter().zip(probe.streams.iter().skip(1)) {
        let position = |stream: &Stream| tracks.iter().position(|plan| plan.stream == stream.index);
        let is_pair = left.channel_layout == LEFT_ONLY && right.channel_layout == RIGHT_ONLY;
        if !is_pair {
            continue;
        }
        let Some((left_at, right_at)) = position(left).zip(position(right)) else {
            continue;
        };

        let is_right_longer = right.length_us() > left.length_us();
        let mix = AudioMix::Pair { right_stream: right.index, is_right_longer };
        let absorbs = Some(tracks[right_at].track.name.clone());
        tracks[left_at] = TrackPlan { mix, absorbs, ..tracks[left_at].clone() }.transcoded();
        let name = tracks[left_at].track.name.clone();
        tracks.remove(right_at);

        for (stream, side) in [(left, "left"), (right, "right")] {
            if let Some(stream) = source.streams.get_mut(stream.index) {
                stream.note = Some(format!("the {side} channel of track {name}"));
            }
        }
    }
}

impl Stream {
    /// What the stream becomes, or why it is ignored. `has_moving_video` says that the file has a
    /// video stream of several frames.
    fn classify(
        &self,
        has_moving_video: bool,
    ) -> Result<(TrackKind, ConversionMode), &'static str> {
        let codec = self.codec_name.as_str();
        let mode = |copied: &[&str]| {
            if copied.contains(&codec) { ConversionMode::Copy } else { ConversionMode::Transcode }
        };

        match self.codec_type.as_str() {
            "video" if self.width == 0 || self.height == 0 || self.pix_fmt.is_none() => {
                Err("unknown frame size or pixel format")
            }
            "video" if self.width.max(self.height) > FRAME_SIDE_MAX => {
                Err("the picture is too large")
            }
            "video" if self.is_cover_art() || (has_moving_video && self.is_one_picture()) => {
                Ok((TrackKind::Poster, mode(IMAGE_CODECS)))
            }
            "video" => Ok((TrackKind::Video, mode(VIDEO_COPIED))),
            "audio" if codec.is_empty() || self.channels == 0 || self.sample_rate() == 0 => {
                Err("unknown codec, channel count or sample rate")
            }
            "audio" if self.channels > CHANNELS_MAX => Err("too many channels"),
            "audio" => Ok((TrackKind::Audio, mode(AUDIO_COPIED))),
            "subtitle" if SUBTITLES_TEXT.contains(&codec) => {
                Ok((TrackKind::Subtitle, mode(&["ass"])))
            }
            "subtitle" if BITMAP_SUBTITLE_CODECS.contains(&codec) => Err("bitmap subtitles"),
            "subtitle" => Err("subtitles in a format that is not supported"),
            _ => Err("not a video, audio or subtitle stream"),
        }
    }

    /// The mode of its codec, unless the container calls for another one.
    fn mode_in(&self, container: &str, kind: TrackKind, mode: ConversionMode) -> ConversionMode {
        let is_copied_video = kind == TrackKind::Video && mode == ConversionMode::Copy;
        match container.split(',').next() {
            // AVI does not say when reordered frames are shown: only a decoder knows.
            Some("avi") if self.has_b_frames > 0 => ConversionMode::Transcode,
            Some("mov") if is_copied_video && self.may_hide_frames() => ConversionMode::CopyTrimmed,
            _ => mode,
        }
    }

    /// The plan for this stream as the track with this number among those of its kind.
    fn track_plan(&self, kind: TrackKind, mode: ConversionMode, number: usize) -> TrackPlan {
        let name = match kind {
            TrackKind::Video => format!("v{number}"),
            TrackKind::Audio => format!("a{number}"),
            TrackKind::Poster => POSTER_TRACK.to_owned(),
            _ => format!("s{number}"),
        };
        let hdr = match self.color_transfer.as_str() {
            "smpte2084" => Some(Hdr::Pq),
            "arib-std-b67" => Some(Hdr::Hlg),
            _ => None,
        };

        let has_details = matches!(kind, TrackKind::Audio | TrackKind::Subtitle);
        let (width, height) = self.size();
        let track = Track {
            language: self.language(),
            width,
            height,
            fps_milli: if kind == TrackKind::Video { fps_milli(&self.avg_frame_rate) } else { 0 },
            sample_rate: self.sample_rate(),
            channels: self.channels,
            details: if has_details { self.details() } else { TrackDetails::default() },
            ..Track::new(name, kind, &self.codec_name)
        };

        let mut plan = TrackPlan {
            stream: self.index,
            mode,
            track,
            codec: self.codec_name.clone(),
            hdr,
            mix: AudioMix::of(self.channels, &self.channel_layout),
            absorbs: None,
            coding: SourceCoding {
                profile: self.profile.clone(),
                reordered_frames: self.has_b_frames,
            },
            pixels: PixelTags::of(self),
            trim: None,
            purpose: Purpose::Playback,
            edits: None,
        };
        match (kind, mode) {
            (TrackKind::Subtitle, _) => {
                plan.track.transcoded_from =
                    Some(self.codec_name.clone()).filter(|codec| codec != "webvtt");
                "webvtt".clone_into(&mut plan.track.codec);
                plan
            }
            (_, ConversionMode::Transcode) => plan.transcoded(),
            (_, ConversionMode::Copy | ConversionMode::CopyTrimmed) => plan,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const VIDEO_PROBE: &str = r#"{"format":{"format_name":"matroska,webm","duration":"12.5"},"streams":[
        {"index":0,"codec_type":"video","codec_name":"h264","width":640,"height":360,"pix_fmt":"yuv420p",
         "avg_frame_rate":"30000/1001"},
        {"index":1,"codec_type":"audio","codec_name":"vorbis","sample_rate":"48000","channels":2,"tags":{"language":"eng"}},
        {"index":2,"codec_type":"audio","codec_name":"opus","sample_rate":"48000","channels":6,"tags":{"language":"../x"}},
        {"index":3,"codec_type":"subtitle","codec_name":"subrip","tags":{"language":"deu"}},
        {"index":4,"codec_type":"subtitle","codec_name":"hdmv_pgs_subtitle"},
        {"index":5,"codec_type":"video","codec_name":"mjpeg",
         "width":9,"height":9,"pix_fmt":"x","disposition":{"attached_pic":1}},
        {"index":6,"codec_type":"video","codec_name":"h264","width":0,"height":0}]}"#;

    #[test]
    fn streams_are_classified_by_the_media_rules() {
        let plan = plan_media(VIDEO_PROBE.as_bytes()).expect("playable");
        let tracks: Vec<_> = plan
            .tracks
            .iter()
            .map(|t| (t.track.name.as_str(), t.stream, t.mode, t.track.codec.as_str()))
            .collect();
        assert_eq!(
            tracks,
            [
                ("v0", 0, ConversionMode::Copy, "h264"),
                ("a0", 1, ConversionMode::Transcode, "aac"),
                ("a1", 2, ConversionMode::Copy, "opus"),
                ("s0", 3, ConversionMode::Transcode, "webvtt"),
                ("poster", 5, ConversionMode::Copy, "mjpeg")
            ]
        );
        assert_eq!(
            (plan.source.duration_us, plan.source.streams[0].fps_milli),
            (12_500_000, 29_970)
        );
        assert_eq!(plan.source.streams[2].language, None, "a hostile language is dropped");
        let noted = plan.source.streams.iter().filter(|stream| stream.note.is_some()).count();
        assert_eq!(noted, 5);
    }

    #[test]
    fn the_default_video_comes_first_and_keeps_its_name() {
        let names = |defaults: [u8; 3]| {
            let video = |(index, default): (usize, u8)| {
                serde_json::json!({
                    "index": index, "codec_type": "video", "codec_name": "h264", "width": 64,
                    "height": 64, "pix_fmt": "yuv420p", "disposition": { "default": default },
                })
            };
            let streams = Vec::from_iter(defaults.into_iter().enumerate().map(video));
            let probe = serde_json::json!({ "streams": streams }).to_string();
            let plan = plan_media(probe.as_bytes()).expect("playable");
            Vec::from_iter(plan.tracks.into_iter().map(|plan| plan.track.name))
        };

        assert_eq!(names([0, 0, 1]), ["v2", "v0", "v1"]);
        assert_eq!(names([1, 1, 0]), ["v0", "v1", "v2"]);
        assert_eq!(names([0, 0, 0]), ["v0", "v1", "v2"]);
    }

    #[test]
    fn streams_beyond_the_limit_are_named() {
        let audio = |index: usize| {
            serde_json::json!({
                "index": index, "codec_type": "audio", "codec_name": "aac",
                "sample_rate": "48000", "channels": 2,
            })
        };
        let last_note = |count: usize| {
            let probe = serde_json::json!({ "streams": Vec::from_iter((0..count).map(audio)) });
            let mut plan = plan_media(probe.to_string().as_bytes()).expect("playable");
            assert_eq!(plan.source.streams.len(), SOURCE_STREAMS_MAX);
            plan.source.streams.pop().and_then(|stream| stream.note).unwrap_or_default()
        };

        assert!(last_note(230).contains("streams 199 to 229 exceed the limit of 200 streams"));
        assert!(!last_note(200).contains(BEYOND_LIMIT));
    }

    #[test]
    fn a_file_with_nothing_to_play_is_rejected_with_the_reasons() {
        for bad in
            ["{}", "", r#"{"streams":[{"index":0,"codec_type":"data","codec_name":"bin_data"}]}"#]
        {
            assert!(plan_media(bad.as_bytes()).is_err(), "{bad}");
        }
        let huge = r#"{"streams":[{"index":0,"codec_type":"video","codec_name":"h264",
            "width":65535,"height":65535,"pix_fmt":"a"}]}"#;
        let Err(MediaError::NothingPlayable(why)) = plan_media(huge.as_bytes()) else {
            panic!("taken in")
        };
        assert_eq!(why, ["stream 0: video h264: the picture is too large"]);
    }
}
