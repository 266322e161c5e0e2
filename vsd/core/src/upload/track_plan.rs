//! Decides from ffprobe's output how each stream is converted.
//!
//! Codecs that CMAF supports are copied, others are transcoded to H.264 and AAC, and text subtitles become WebVTT.
//! The first picture becomes the poster. Bitmap subtitles, other pictures and data stay in the original only.

use serde::Deserialize;
use vs_core::manifest::LEFT_OUT;
use vs_core::{
    manifest::{POSTER_TRACK, Track, TrackKind},
    media::picture::Hdr,
};

use crate::meta::{
    apply::publish::SOURCE_TEXT_CHARS_MAX,
    table::assets::{SourceInfo, SourceStream},
};

/// The longest accepted side of a picture, in pixels.
pub const FRAME_SIDE_MAX: u32 = 16_384;
/// Further streams of a file are ignored.
const STREAMS_MAX: usize = 200;
/// A file may be this much shorter than its header says, and count as whole.
const MISSING_US_IGNORED: u64 = 500_000;
const CHANNELS_MAX: u32 = 32;
/// A week. Longer durations in a header are ignored.
const DURATION_S_MAX: f64 = 7.0 * 86_400.0;

/// Containers whose clock may jump. ffmpeg sets it by the streams that it reads.
pub(crate) const DISCONTINUOUS: &[&str] = &["mpegts", "mpeg", "ogg", "live_flv"];
/// Containers with a header before each frame of AAC.
pub(crate) const ADTS: &[&str] = &["mpegts", "mpeg", "aac"];
/// Containers in which ffmpeg reports errors only if they are damaged. Recordings always begin with some.
const INDEXED: &[&str] = &["mov", "matroska"];

const DAMAGED: &str = "the file is damaged or cut off, so parts of it may not play";

const VIDEO_COPIED: &[&str] = &["h264", "hevc", "av1", "vp9"];
const AUDIO_COPIED: &[&str] = &["aac", "opus", "mp3", "ac3", "eac3", "flac"];
const POSTERS_COPIED: &[&str] = &["mjpeg", "png"];
const SUBTITLES_TEXT: &[&str] = &["subrip", "srt", "ass", "ssa", "mov_text", "webvtt", "text"];

/// How a stream becomes a track.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ConversionMode {
    Copy,
    /// Copied without the frames that an edit list hides. Only for audio, where every frame can be decoded alone.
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
}

#[derive(Debug, Clone, PartialEq)]
pub struct MediaPlan {
    pub source: SourceInfo,
    pub tracks: Vec<TrackPlan>,
    /// The duration by the header, or 0 if the container has no reliable one.
    announced_us: u64,
    /// ffmpeg takes a pause of one stream for a jump of the clock. It is told not to, unless sound and picture pause together.
    pub(crate) keeps_gaps: bool,
}

impl MediaPlan {
    pub(crate) fn is_container(&self, names: &[&str]) -> bool {
        self.source.container.split(',').any(|name| names.contains(&name))
    }

    /// Records what has become of a stream.
    pub(crate) fn set_note(&mut self, stream: usize, note: &str) {
        if let Some(stream) = self.source.streams.get_mut(stream) {
            stream.note = Some(note.chars().take(SOURCE_TEXT_CHARS_MAX).collect());
        }
    }

    pub(crate) fn leave_out(&mut self, stream: usize, why: &str) {
        self.tracks.retain(|track| track.stream != stream);
        self.set_note(stream, &left_out(why));
    }

    /// Records what the file lacks if its tracks end at `end_us`. Without `has_field` the state takes only a note.
    pub(crate) fn note_damage(&mut self, end_us: u64, had_read_errors: bool, has_field: bool) {
        // a whole one may be longer than its sound and picture, by subtitles or edits
        if self.is_container(INDEXED) && !had_read_errors {
            return;
        }
        let missing_us = self.announced_us.saturating_sub(end_us);
        let is_cut_off = missing_us > MISSING_US_IGNORED;
        self.source.missing_us = (is_cut_off && has_field).then_some(missing_us);
        let is_damaged = is_cut_off || self.is_container(INDEXED);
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

/// The notes about sound and picture that somebody who uploads the file has to know.
#[must_use]
pub fn source_warnings(source: &SourceInfo) -> Vec<String> {
    let warning = |(at, SourceStream { kind, codec, note, .. }): (usize, &SourceStream)| {
        let is_played =
            kind == "audio" || (kind == "video" && !POSTERS_COPIED.contains(&codec.as_str()));
        match note.as_deref()? {
            DAMAGED => Some(DAMAGED.to_owned()),
            note => (is_played && note.starts_with(LEFT_OUT))
                .then(|| format!("{kind} stream {at} is {note}")),
        }
    };
    source.streams.iter().enumerate().filter_map(warning).collect()
}

/// A language code in lower case, if the text can be one.
pub(crate) fn language_code(text: &str) -> Option<String> {
    let is_code = (2..=16).contains(&text.len())
        && text.bytes().all(|b| b.is_ascii_alphanumeric() || b == b'-');
    (is_code && text != "und").then(|| text.to_ascii_lowercase())
}

/// A rejected file, and why.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum MediaError {
    #[error("cannot parse the output of ffprobe: {0}")]
    Unreadable(String),
    #[error("no playable video or audio stream{}", .0.iter().map(|why| format!("; {why}")).collect::<String>())]
    NothingPlayable(Vec<String>),
}

impl TrackPlan {
    fn transcoded(mut self) -> Self {
        self.mode = ConversionMode::Transcode;
        self.track.transcoded_from = Some(self.codec.clone());
        self.track.codec = match self.track.kind {
            TrackKind::Video => "h264",
            TrackKind::Poster => "mjpeg",
            _ => "aac",
        }
        .to_owned();
        self
    }

    /// What to try if this mode fails: trimming where that is enough, then transcoding.
    #[must_use]
    pub fn fallback(self, hidden: bool) -> Option<Self> {
        match (self.mode, self.track.kind) {
            (ConversionMode::Transcode, _) | (_, TrackKind::Subtitle | TrackKind::Original) => None,
            (ConversionMode::Copy, TrackKind::Audio) if hidden => {
                Some(Self { mode: ConversionMode::CopyTrimmed, ..self })
            }
            _ => Some(self.transcoded()),
        }
    }

    pub(crate) fn decodes_video(&self) -> bool {
        self.track.kind == TrackKind::Video && self.mode == ConversionMode::Transcode
    }

    /// What `show` says of its stream.
    pub(crate) fn note(&self) -> Option<String> {
        match (self.track.kind, self.mode, self.hdr) {
            (TrackKind::Poster, ..) => Some("the poster".to_owned()),
            (_, ConversionMode::Copy | ConversionMode::CopyTrimmed, _) => None,
            (.., Some(hdr)) => Some(format!(
                "HDR ({}), tone-mapped and transcoded to {}",
                hdr.as_str(),
                self.track.codec
            )),
            (.., None) => Some(format!("transcoded to {}", self.track.codec)),
        }
    }
}

#[derive(Debug, Deserialize)]
struct Probe {
    #[serde(default)]
    format: Format,
    #[serde(default)]
    streams: Vec<Stream>,
}

#[derive(Debug, Default, Deserialize)]
#[serde(default)]
struct Format {
    format_name: String,
    start_time: Option<String>,
    duration: Option<String>,
}

#[derive(Debug, Default, Deserialize)]
#[serde(default)]
struct Stream {
    index: usize,
    codec_type: String,
    codec_name: String,
    width: u32,
    height: u32,
    pix_fmt: Option<String>,
    avg_frame_rate: String,
    color_transfer: String,
    start_time: Option<String>,
    nb_frames: String,
    has_b_frames: u32,
    time_base: String,
    side_data_list: Vec<SideData>,
    sample_rate: Option<String>,
    channels: u32,
    tags: Tags,
    disposition: Disposition,
}

#[derive(Debug, Default, Deserialize)]
#[serde(default)]
struct Tags {
    language: Option<String>,
    /// In Matroska: when the stream ends, as `01:30:00.040000000`.
    #[serde(rename = "DURATION")]
    end: String,
}

#[derive(Debug, Default, Deserialize)]
#[serde(default)]
struct SideData {
    /// In degrees.
    rotation: f64,
}

#[derive(Debug, Default, Deserialize)]
#[serde(default)]
struct Disposition {
    attached_pic: u8,
}

/// Reads the output of `ffprobe -show_format -show_streams` as JSON.
///
/// # Errors
/// When there is nothing to play.
pub fn plan_media(probe_json: &[u8]) -> Result<MediaPlan, MediaError> {
    let probe: Probe = serde_json::from_slice(probe_json)
        .map_err(|error| MediaError::Unreadable(error.to_string()))?;
    let mut source = SourceInfo {
        container: probe.format.format_name.chars().take(100).collect(),
        duration_us: duration_us(probe.format.duration.as_deref()),
        streams: Vec::new(),
        missing_us: None,
    };
    let mut tracks: Vec<TrackPlan> = Vec::new();
    let mut remarks = Vec::new();
    let has_film =
        probe.streams.iter().any(|stream| stream.codec_type == "video" && !stream.is_one_picture());
    for stream in probe.streams.iter().take(STREAMS_MAX) {
        let mut seen = stream.describe();
        let count = |kind| tracks.iter().filter(|track| track.track.kind == kind).count();
        match stream.classify(has_film) {
            Ok((TrackKind::Poster, _)) if count(TrackKind::Poster) > 0 => {
                seen.note = Some(left_out("a further picture"))
            }
            Ok((kind, mode)) => {
                // AVI does not say when reordered frames are shown: only a decoder knows
                let mode = if source.container == "avi" && stream.has_b_frames > 0 {
                    ConversionMode::Transcode
                } else {
                    mode
                };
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
    if !tracks.iter().any(|track| track.track.kind.is_audio_or_video()) {
        return Err(MediaError::NothingPlayable(remarks));
    }
    let has_both = [TrackKind::Video, TrackKind::Audio]
        .iter()
        .all(|kind| tracks.iter().any(|plan| plan.track.kind == *kind));
    let keeps_gaps = has_both && DISCONTINUOUS.contains(&source.container.as_str());
    Ok(MediaPlan { source, tracks, announced_us: probe.announced_us(), keeps_gaps })
}

impl Probe {
    fn announced_us(&self) -> u64 {
        let [start_us, end_us] = [&self.format.start_time, &self.format.duration]
            .map(|time| duration_us(time.as_deref()));
        match self.format.format_name.split(',').next() {
            Some("mov" | "matroska" | "mxf" | "flac") => end_us.saturating_sub(start_us),
            // some writers give its length, others its end
            Some("flv") => end_us.checked_sub(start_us).unwrap_or(end_us),
            // ffprobe shortens the duration to the length of the file, but not the number of frames
            Some("avi") => self
                .streams
                .iter()
                .find(|stream| stream.codec_type == "video")
                .and_then(Stream::frames_us)
                .unwrap_or(0),
            _ => 0,
        }
    }
}

impl Stream {
    fn sample_rate(&self) -> u32 {
        self.sample_rate.as_deref().and_then(|rate| rate.parse().ok()).unwrap_or(0)
    }

    /// The duration of an AVI stream, which has a frame for each tick.
    fn frames_us(&self) -> Option<u64> {
        let (seconds, ticks) = fraction(&self.time_base)?;
        let us = self
            .nb_frames
            .parse::<u64>()
            .ok()?
            .checked_mul(seconds)?
            .checked_mul(1_000_000)?
            .checked_div(ticks)?;
        // a file that was written to a pipe has a placeholder
        (us as f64 <= DURATION_S_MAX * 1e6).then_some(us)
    }

    fn is_one_picture(&self) -> bool {
        let is_short = |end_s| {
            let length_us =
                duration_us(Some(end_s)).saturating_sub(duration_us(self.start_time.as_deref()));
            // less than one and a half frames
            length_us * u64::from(fps_milli(&self.avg_frame_rate).max(1_000)) < 1_500_000_000
        };
        let has_length = !self.nb_frames.is_empty() || !self.tags.end.is_empty();
        self.disposition.attached_pic != 0
            || self.nb_frames == "1"
            || self.tags.end.strip_prefix("00:00:").is_some_and(is_short)
            || (!has_length && POSTERS_COPIED.contains(&self.codec_name.as_str()))
    }

    /// Width and height after its rotation.
    fn size(&self) -> (u32, u32) {
        let is_turned = self
            .side_data_list
            .iter()
            .any(|data| (data.rotation.rem_euclid(180.0) - 90.0).abs() < 1.0);
        if is_turned { (self.height, self.width) } else { (self.width, self.height) }
    }

    /// What the stream becomes, or why it is ignored. `has_film`: the file has a video stream of several frames.
    fn classify(&self, has_film: bool) -> Result<(TrackKind, ConversionMode), &'static str> {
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
            "video"
                if self.disposition.attached_pic != 0 || (has_film && self.is_one_picture()) =>
            {
                Ok((TrackKind::Poster, mode(POSTERS_COPIED)))
            }
            "video" => Ok((TrackKind::Video, mode(VIDEO_COPIED))),
            "audio" if codec.is_empty() || self.channels == 0 || self.sample_rate() == 0 => {
                Err("unknown codec, channel count or sample rate")
            }
            "audio" if self.channels > CHANNELS_MAX => Err("too many channels"),
            "audio" => Ok((TrackKind::Audio, mode(AUDIO_COPIED))),
            "subtitle" if SUBTITLES_TEXT.contains(&codec) => {
                Ok((TrackKind::Subtitle, ConversionMode::Transcode))
            }
            "subtitle" => Err("bitmap subtitles"),
            _ => Err("not a video, audio or subtitle stream"),
        }
    }

    fn language(&self) -> Option<String> {
        language_code(self.tags.language.as_deref()?)
    }

    fn describe(&self) -> SourceStream {
        let (width, height) = self.size();
        SourceStream {
            kind: self.codec_type.chars().take(20).collect(),
            codec: self.codec_name.chars().take(40).collect(),
            language: self.language(),
            width,
            height,
            fps_milli: fps_milli(&self.avg_frame_rate),
            channels: self.channels,
            sample_rate: self.sample_rate(),
            note: None,
        }
    }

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
        let (width, height) = self.size();
        let track = Track {
            language: self.language(),
            width,
            height,
            fps_milli: if kind == TrackKind::Video { fps_milli(&self.avg_frame_rate) } else { 0 },
            sample_rate: self.sample_rate(),
            channels: self.channels,
            ..Track::new(name, kind, &self.codec_name)
        };
        let plan =
            TrackPlan { stream: self.index, mode, track, codec: self.codec_name.clone(), hdr };
        match (kind, mode) {
            (TrackKind::Subtitle, _) => {
                let mut plan = plan;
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

#[allow(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "bounded just before")]
fn duration_us(seconds: Option<&str>) -> u64 {
    let seconds = seconds
        .and_then(|text| text.parse::<f64>().ok())
        .filter(|s| (0.0..=DURATION_S_MAX).contains(s));
    (seconds.unwrap_or(0.0) * 1e6) as u64
}

fn fraction(text: &str) -> Option<(u64, u64)> {
    let (numerator, denominator) = text.split_once('/')?;
    Some((numerator.parse().ok()?, denominator.parse().ok()?))
}

/// `30000/1001` as thousandths of a frame per second.
fn fps_milli(rate: &str) -> u32 {
    let milli = fraction(rate).and_then(|(n, d)| n.checked_mul(1000)?.checked_div(d)).unwrap_or(0);
    u32::try_from(milli).ok().filter(|milli| *milli <= 1_000_000).unwrap_or(0)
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

    #[test]
    fn absurd_durations_and_rates_are_ignored() {
        assert_eq!(duration_us(Some("4294967.29")), 0);
        assert_eq!(duration_us(Some("NaN")), 0);
        assert_eq!(fps_milli("1/0"), 0);
    }
}
