//! Real tracks of 40 seconds, made by ffmpeg as an upload makes them.

use std::sync::LazyLock;

use vs_core::{
    manifest::TrackKind,
    media::{
        index::FragmentStart,
        mp4::{Mp4Piece, Splitter},
    },
};

use crate::{fake::TrackData, machine::Machine};

/// As in `vsd/core/media/src/upload/ffmpeg_args.rs`.
const MUXER: &str = "-movflags +delay_moov+default_base_moof+frag_keyframe+skip_trailer \
                     -frag_duration 1900000 -f mp4";
const H264: &str = "-c:v libx264 -preset veryfast -pix_fmt yuv420p -video_track_timescale 90000 \
                    -sc_threshold 0 -g 50";

/// Audio if it has no height. Each keyframe begins a segment.
fn encode(name: &'static str, height: u32, source: &str) -> TrackData {
    let (kind, codec) = if height > 0 {
        (TrackKind::Video, H264)
    } else {
        (TrackKind::Audio, "-c:a aac -aac_coder fast")
    };
    let args = format!("-nostdin -v error -f lavfi -i {source} -t 40 {codec} {MUXER} pipe:1");
    let output =
        Machine::new().command("ffmpeg").args(args.split(' ')).output().expect("ffmpeg runs");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    let mut segments: Vec<(Vec<u8>, u64)> = Vec::new();
    for piece in Splitter::default().push(&output.stdout).expect("MP4") {
        let Mp4Piece::Fragment(fragment) = piece else { continue };
        let continued = if fragment.start == FragmentStart::Key { None } else { segments.pop() };
        let (mut bytes, _) = continued.unwrap_or_default();
        bytes.extend_from_slice(&fragment.bytes);
        segments.push((bytes, fragment.end_us));
    }
    let (segments, ends_us): (Vec<_>, _) = segments.into_iter().unzip();
    let init = output.stdout[..output.stdout.len() - segments.concat().len()].to_vec();
    TrackData { name, kind, init, segments, ends_us, height }
}

/// Colours and edges, all in motion.
pub(crate) fn pattern() -> TrackData {
    static TRACK: LazyLock<TrackData> =
        LazyLock::new(|| encode("v0", 72, "testsrc2=s=128x72:r=25,scroll=h=0.02"));
    TRACK.clone()
}

/// A white flash and a beep every 440 ms, which divides no segment.
pub(crate) fn flash_and_beep() -> Vec<TrackData> {
    static TRACKS: LazyLock<[TrackData; 2]> = LazyLock::new(|| {
        [
            encode("v0", 36, "color=black:s=64x36:r=25,negate=enable='gte(mod(n,11),7)'"),
            encode("a0-eng", 0, "aevalsrc='0.8*sin(6000*t)*gte(mod(t,0.44),0.28)':s=44100"),
        ]
    });
    TRACKS.to_vec()
}

/// Red is ten times the number of the frame within its second. The height is in blue, and sets the
/// bitrate.
pub(crate) fn counter(name: &'static str, height: u32) -> TrackData {
    let colors = format!("color=s=16x10:r=25,format=gbrp,geq=r='10*mod(N,25)':g=100:b={height}*2");
    let rate = format!("-b:v {0}k -maxrate {0}k -bufsize {0}k -nal-hrd cbr", height * 4);
    encode(name, height, &format!("{colors},scale={}:{height},setsar=1 {rate}", height * 16 / 9))
}

pub(crate) fn subtitles() -> TrackData {
    let text = "WEBVTT\n\n00:00.000 --> 00:20.000\n<i>Tom</i> &amp; Jerry\n\n00:25.000 --> \
                00:40.000\nLater words\n";
    TrackData {
        name: "s0-eng",
        kind: TrackKind::Subtitle,
        init: vec![],
        segments: vec![text.into()],
        ends_us: vec![40_000_000],
        height: 0,
    }
}
