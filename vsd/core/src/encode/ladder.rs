//! Which renditions a video gets, and how ffmpeg makes each.

use std::collections::BTreeSet;

use vs_core::{
    manifest::{Track, TrackKind},
    media::{
        index::FragmentStart,
        mp4::Header,
        picture::{Picture, deinterlace_filter},
        rendition::{LADDER, Rendition},
    },
};

use crate::{
    stream::presentation::{Audience, Presentation, Stream},
    upload::ffmpeg_args::{FfmpegVersion, MUXER, sdr_args},
};

const KEY_GAP_US_MAX: u64 = 5_000_000;
/// Closer key pictures of the source are not repeated, unless a piece begins there.
const KEY_GAP_US_MIN: u64 = 900_000;
/// Their times are one argument, which Linux limits to 128 KiB.
const FORCED_KEYS_MAX: usize = 11_000;
/// The limit for a source of a very low bitrate.
const KBPS_MIN: u64 = 200;

/// The lines of the smallest frame of 16:9, upright or not, that holds a picture: 1920x800 has 1080.
fn lines_of(Picture { width, height, .. }: Picture) -> u32 {
    width.min(height).max(width.max(height) * 9 / 16)
}

/// The track that a rendition is made of.
pub(crate) fn source_of<'a>(
    presentation: &'a Presentation,
    rendition: &Rendition,
) -> Option<&'a Stream> {
    match rendition {
        Rendition::Aac { source } => presentation.stream(source),
        // a film that was cropped by a few pixels keeps its step
        Rendition::H264 { lines } => presentation
            .picture()
            .filter(|video| lines - lines / 50 <= lines_of(video.track.picture())),
    }
}

/// Those of `wanted` that the video lacks and that are not above its source, with what browsers need. The quickest is first.
#[must_use]
pub fn missing_renditions(presentation: &Presentation, wanted: Vec<Rendition>) -> Vec<String> {
    let mut all: BTreeSet<_> =
        wanted.into_iter().filter(|wanted| source_of(presentation, wanted).is_some()).collect();
    let silent = presentation
        .audio(Audience::Source)
        .into_iter()
        .filter(|stream| !stream.plays_in_browsers());
    all.extend(silent.map(|stream| Rendition::Aac { source: stream.track.name.clone() }));
    if let [source] = presentation.video(Audience::Browsers)[..]
        && !source.plays_in_browsers()
        && !matches!(all.last(), Some(Rendition::H264 { .. }))
    {
        all.insert(Rendition::H264 {
            lines: lines_of(source.track.picture()).min(LADDER[LADDER.len() - 1].0),
        });
    }
    all.iter()
        .map(Rendition::to_string)
        .filter(|name| presentation.stream(name).is_none())
        .collect()
}

/// The empty track of a rendition, and the output arguments of ffmpeg that make it of `source`.
pub(crate) fn plan(
    rendition: &Rendition,
    source: &Stream,
    version: FfmpegVersion,
) -> (Track, String) {
    let from = &source.track;
    let empty = |kind, codec| Track {
        language: from.language.clone(),
        transcoded_from: Some(from.codec.clone()),
        fps_milli: from.fps_milli,
        ..Track::new(rendition.to_string(), kind, codec)
    };
    let &Rendition::H264 { lines } = rendition else {
        let (channels, sample_rate) = (from.channels.min(2), 48_000);
        let args = format!(
            "-c:a aac -ac {channels} -b:a {}k -af aresample={sample_rate}:async=1 {MUXER}",
            80 * channels
        );
        return (Track { channels, sample_rate, ..empty(TrackKind::Audio, "aac") }, args);
    };
    let picture = from.picture();
    let (width, height) = picture.scaled(lines, lines_of(picture));
    // newer codecs need half the bits of H.264
    let source_kbps = from.bitrate_bps() / if from.codec == "h264" { 1_000 } else { 500 };
    let step_kbps =
        LADDER.iter().find(|(step, _)| *step >= lines).map_or(u64::MAX, |(_, kbps)| *kbps);
    let kbps = step_kbps.min(source_kbps.max(KBPS_MIN));
    // hls.js shifts the picture against the sound whenever the timescale changes
    let timescale = Header::of_init(&from.init).map_or(90_000, |header| header.timescale);
    // a little early, because the first frame from that time on is taken
    let keys: Vec<_> = key_times_us(source)
        .iter()
        .map(|us| format!("{}ms", us.saturating_sub(500) / 1_000))
        .collect();
    let args = format!(
        "-c:v libx264 -preset veryfast -crf 21 -maxrate {kbps}k -bufsize {}k -pix_fmt yuv420p -threads 4 \
         -enc_time_base 1/{timescale} -video_track_timescale {timescale} -sc_threshold 0 -g {} -force_key_frames {} {} \
         -vf {},scale={width}:{height},setsar=1{} {MUXER}",
        2 * kbps,
        (u64::from(from.fps_milli) * KEY_GAP_US_MAX).div_ceil(1_000_000_000).max(60),
        keys.join(","),
        version.keep_frame_times(),
        deinterlace_filter(picture.width, picture.height),
        sdr_args(picture.hdr),
    );
    (Track { width, height, ..empty(TrackKind::Video, "h264") }, args)
}

/// Where the source has real key pictures, and evenly between those that are too far apart.
pub(crate) fn key_times_us(source: &Stream) -> Vec<u64> {
    let mut real: BTreeSet<_> = source
        .pieces
        .iter()
        .map(|piece| piece.start_us)
        .chain([source.track.duration_us])
        .collect();
    for key in source.boundaries.iter().filter(|at| at.start == FragmentStart::Key) {
        let is_alone = real
            .range(key.time_us.saturating_sub(KEY_GAP_US_MIN)..key.time_us + KEY_GAP_US_MIN)
            .next()
            .is_none();
        if is_alone && real.len() < FORCED_KEYS_MAX / 2 {
            real.insert(key.time_us);
        }
    }
    let between = |(&from, &to): (&u64, &u64)| {
        let steps = (to - from).div_ceil(KEY_GAP_US_MAX);
        (0..steps).map(move |step| from + (to - from) * step / steps)
    };
    real.iter().zip(real.iter().skip(1)).flat_map(between).take(FORCED_KEYS_MAX).collect()
}
