//! Decides from ffprobe's output how each stream is converted.
//!
//! Codecs that CMAF supports are copied, others are transcoded to H.264 and AAC, and text subtitles become WebVTT.
//! Bitmap subtitles, pictures and data stay in the original only.

use serde::Deserialize;
use vs_core::{
    limit::TRACKS_MAX,
    manifest::{Track, TrackKind},
};

use crate::meta::table::assets::{SourceInfo, SourceStream};

/// The longest accepted side of a picture, in pixels.
pub const FRAME_SIDE_MAX: u32 = 16_384;
/// Further streams of a file are ignored.
const STREAMS_MAX: usize = 200;
/// The stored original is one more track.
const MEDIA_TRACKS_MAX: usize = TRACKS_MAX - 1;
const CHANNELS_MAX: u32 = 32;
/// A week. Longer durations in a header are ignored.
const DURATION_S_MAX: f64 = 7.0 * 86_400.0;

const VIDEO_COPIED: &[&str] = &["h264", "hevc", "av1", "vp9"];
const AUDIO_COPIED: &[&str] = &["aac", "opus", "mp3", "ac3", "eac3", "flac"];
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
}

#[derive(Debug, Clone, PartialEq)]
pub struct MediaPlan {
    pub source: SourceInfo,
    pub tracks: Vec<TrackPlan>,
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
        self.track.codec = if self.track.kind == TrackKind::Video { "h264" } else { "aac" }.to_owned();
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

    /// ffmpeg's arguments after `-i INPUT`. The track goes to standard output.
    #[must_use]
    pub fn output_args(&self) -> Vec<String> {
        let mut args = vec!["-map".to_owned(), format!("0:{}", self.stream)];
        let mut add = |more: &[&str]| args.extend(more.iter().map(|&arg| arg.to_owned()));
        add(&["-map_metadata", "-1", "-map_chapters", "-1", "-dn"]);
        match (self.track.kind, self.mode) {
            (TrackKind::Subtitle, _) => {
                add(&["-c:s", "webvtt", "-f", "webvtt", "pipe:1"]);
                return args;
            }
            (_, ConversionMode::Copy) => add(&["-c", "copy"]),
            (_, ConversionMode::CopyTrimmed) => add(&["-c", "copy", "-copypriorss", "0"]),
            (TrackKind::Video, ConversionMode::Transcode) => add(VIDEO_ENCODER),
            (_, ConversionMode::Transcode) => {
                add(&["-c:a", "aac", "-b:a", &format!("{}k", 96.max(64 * self.track.channels.min(8)))]);
                if self.track.sample_rate > 96_000 {
                    add(&["-ar", "48000"]);
                }
            }
        }
        if self.track.codec == "hevc" {
            add(&["-tag:v", "hvc1"]);
        }
        add(MUXER);
        args
    }
}

/// A keyframe at least every 2 s, exactly where segments may be cut. Every frame keeps its time.
const VIDEO_ENCODER: &[&str] = &[
    "-c:v",
    "libx264",
    "-preset",
    "veryfast",
    "-crf",
    "20",
    "-pix_fmt",
    "yuv420p",
    "-sc_threshold",
    "0",
    "-force_key_frames",
    "expr:gte(t,n_forced*2)",
    "-fps_mode",
    "passthrough",
    "-vf",
    "pad=ceil(iw/2)*2:ceil(ih/2)*2",
    "-threads",
    "2",
];

/// Fragments start on keyframes and are shorter than 2 s. AC-3 needs the delayed `moov`, which also keeps edit lists
/// correct.
const MUXER: &[&str] = &[
    "-strict",
    "experimental",
    "-movflags",
    "+delay_moov+default_base_moof+frag_keyframe+skip_trailer",
    "-frag_duration",
    "1900000",
    "-max_muxing_queue_size",
    "4096",
    "-f",
    "mp4",
    "pipe:1",
];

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
    sample_rate: Option<String>,
    channels: u32,
    tags: Tags,
    disposition: Disposition,
}

#[derive(Debug, Default, Deserialize)]
#[serde(default)]
struct Tags {
    language: Option<String>,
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
    let probe: Probe = serde_json::from_slice(probe_json).map_err(|error| MediaError::Unreadable(error.to_string()))?;
    let mut source = SourceInfo {
        container: probe.format.format_name.chars().take(100).collect(),
        duration_us: duration_us(probe.format.duration.as_deref()),
        streams: Vec::new(),
    };
    let mut tracks: Vec<TrackPlan> = Vec::new();
    let mut remarks = Vec::new();
    for stream in probe.streams.iter().take(STREAMS_MAX) {
        let mut seen = stream.describe();
        match stream.classify() {
            Ok((kind, mode)) if tracks.len() < MEDIA_TRACKS_MAX => {
                let number = tracks.iter().filter(|track| track.track.kind == kind).count();
                let plan = stream.track_plan(kind, mode, number);
                if mode == ConversionMode::Transcode {
                    seen.note = Some(format!("transcoded to {}", plan.track.codec));
                }
                tracks.push(plan);
            }
            Ok(_) => seen.note = Some(format!("kept in the original only: more than {MEDIA_TRACKS_MAX} tracks")),
            Err(why) => {
                remarks.push(format!("stream {}: {} {}: {why}", stream.index, seen.kind, seen.codec));
                seen.note = Some(format!("kept in the original only: {why}"));
            }
        }
        source.streams.push(seen);
    }
    if !tracks.iter().any(|track| matches!(track.track.kind, TrackKind::Video | TrackKind::Audio)) {
        return Err(MediaError::NothingPlayable(remarks));
    }
    Ok(MediaPlan { source, tracks })
}

impl Stream {
    fn sample_rate(&self) -> u32 {
        self.sample_rate.as_deref().and_then(|rate| rate.parse().ok()).unwrap_or(0)
    }

    /// What the stream becomes, or why it is ignored.
    fn classify(&self) -> Result<(TrackKind, ConversionMode), &'static str> {
        let codec = self.codec_name.as_str();
        let mode =
            |copied: &[&str]| if copied.contains(&codec) { ConversionMode::Copy } else { ConversionMode::Transcode };
        match self.codec_type.as_str() {
            "video" if self.disposition.attached_pic != 0 => Err("cover art, not video"),
            "video" if self.width == 0 || self.height == 0 || self.pix_fmt.is_none() => {
                Err("unknown frame size or pixel format")
            }
            "video" if self.width.max(self.height) > FRAME_SIDE_MAX => Err("the picture is too large"),
            "video" => Ok((TrackKind::Video, mode(VIDEO_COPIED))),
            "audio" if codec.is_empty() || self.channels == 0 || self.sample_rate() == 0 => {
                Err("unknown codec, channel count or sample rate")
            }
            "audio" if self.channels > CHANNELS_MAX => Err("too many channels"),
            "audio" => Ok((TrackKind::Audio, mode(AUDIO_COPIED))),
            "subtitle" if SUBTITLES_TEXT.contains(&codec) => Ok((TrackKind::Subtitle, ConversionMode::Transcode)),
            "subtitle" => Err("bitmap subtitles"),
            _ => Err("not a video, audio or subtitle stream"),
        }
    }

    fn language(&self) -> Option<String> {
        let language = self.tags.language.as_deref().filter(|code| *code != "und")?;
        let sound =
            (2..=16).contains(&language.len()) && language.bytes().all(|b| b.is_ascii_alphanumeric() || b == b'-');
        sound.then(|| language.to_ascii_lowercase())
    }

    fn describe(&self) -> SourceStream {
        SourceStream {
            kind: self.codec_type.chars().take(20).collect(),
            codec: self.codec_name.chars().take(40).collect(),
            language: self.language(),
            width: self.width,
            height: self.height,
            fps_milli: fps_milli(&self.avg_frame_rate),
            channels: self.channels,
            sample_rate: self.sample_rate(),
            note: None,
        }
    }

    fn track_plan(&self, kind: TrackKind, mode: ConversionMode, number: usize) -> TrackPlan {
        let letter = match kind {
            TrackKind::Video => 'v',
            TrackKind::Audio => 'a',
            _ => 's',
        };
        let track = Track {
            language: self.language(),
            width: self.width,
            height: self.height,
            fps_milli: if kind == TrackKind::Video { fps_milli(&self.avg_frame_rate) } else { 0 },
            sample_rate: self.sample_rate(),
            channels: self.channels,
            ..Track::new(format!("{letter}{number}"), kind, &self.codec_name)
        };
        let plan = TrackPlan { stream: self.index, mode, track, codec: self.codec_name.clone() };
        match (kind, mode) {
            (TrackKind::Subtitle, _) => {
                let mut plan = plan;
                plan.track.transcoded_from = Some(self.codec_name.clone()).filter(|codec| codec != "webvtt");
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
    let seconds = seconds.and_then(|text| text.parse::<f64>().ok()).filter(|s| (0.0..=DURATION_S_MAX).contains(s));
    (seconds.unwrap_or(0.0) * 1e6) as u64
}

/// `30000/1001` as thousandths of a frame per second.
fn fps_milli(rate: &str) -> u32 {
    let parts = rate.split_once('/').and_then(|(n, d)| Some((n.parse::<u64>().ok()?, d.parse::<u64>().ok()?)));
    let milli = parts.and_then(|(n, d)| n.checked_mul(1000)?.checked_div(d)).unwrap_or(0);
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
        let tracks: Vec<_> =
            plan.tracks.iter().map(|t| (t.track.name.as_str(), t.stream, t.mode, t.track.codec.as_str())).collect();
        assert_eq!(
            tracks,
            [
                ("v0", 0, ConversionMode::Copy, "h264"),
                ("a0", 1, ConversionMode::Transcode, "aac"),
                ("a1", 2, ConversionMode::Copy, "opus"),
                ("s0", 3, ConversionMode::Transcode, "webvtt")
            ]
        );
        assert_eq!((plan.source.duration_us, plan.source.streams[0].fps_milli), (12_500_000, 29_970));
        assert_eq!(plan.source.streams[2].language, None, "a hostile language is dropped");
        let noted = plan.source.streams.iter().filter(|stream| stream.note.is_some()).count();
        assert_eq!(noted, 5);
    }

    #[test]
    fn a_file_with_nothing_to_play_is_rejected_with_the_reasons() {
        for bad in ["{}", "", r#"{"streams":[{"index":0,"codec_type":"data","codec_name":"bin_data"}]}"#] {
            assert!(plan_media(bad.as_bytes()).is_err(), "{bad}");
        }
        let huge = r#"{"streams":[{"index":0,"codec_type":"video","codec_name":"h264",
            "width":65535,"height":65535,"pix_fmt":"a"}]}"#;
        let Err(MediaError::NothingPlayable(why)) = plan_media(huge.as_bytes()) else { panic!("taken in") };
        assert_eq!(why, ["stream 0: video h264: the picture is too large"]);
    }

    #[test]
    fn absurd_durations_and_rates_are_ignored() {
        assert_eq!(duration_us(Some("4294967.29")), 0);
        assert_eq!(duration_us(Some("NaN")), 0);
        assert_eq!(fps_milli("1/0"), 0);
    }
}
