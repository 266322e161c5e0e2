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
    upload::{
        audio_mix::AudioMix,
        ffmpeg_args::{FfmpegVersion, MUXER, sdr_args},
    },
};

/// The longest gap between two keyframes of a rendition.
const KEY_GAP_US_MAX: u64 = 5_000_000;
/// Keyframes of the source that are closer than this are not repeated, unless a piece begins there.
const KEY_GAP_US_MIN: u64 = 900_000;
/// Most forced keyframes. Their times are one argument, which Linux limits to 128 KiB.
const FORCED_KEYS_MAX: usize = 11_000;
/// The bitrate limit of a rendition is at least this, however low that of its source is.
const KBPS_MIN: u64 = 200;

/// The lines of the smallest frame of 16:9, upright or not, that holds a picture: 1920x800 has
/// 1080.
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
        // A video that was cropped by up to 2 % still gets its step of the ladder.
        Rendition::H264 { lines } => presentation
            .picture()
            .filter(|video| lines - lines / 50 <= lines_of(video.track.picture())),
    }
}

/// The names of the renditions that the video does not have yet: those of `wanted` that are not
/// larger than its source, and those that browsers need. The quickest to make is first.
#[must_use]
pub fn missing_renditions(presentation: &Presentation, wanted: Vec<Rendition>) -> Vec<String> {
    let mut all: BTreeSet<_> =
        wanted.into_iter().filter(|wanted| source_of(presentation, wanted).is_some()).collect();

    let unplayable_audio = presentation
        .audio(Audience::Source)
        .into_iter()
        .filter(|stream| !stream.plays_in_browsers());
    all.extend(unplayable_audio.map(|stream| Rendition::Aac { source: stream.track.name.clone() }));

    // If browsers can play no video track and none is wanted, one is made in the size of the
    // source, up to the top of the ladder. H.264 renditions sort last.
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

    match *rendition {
        Rendition::Aac { .. } => plan_aac(empty(TrackKind::Audio, "aac"), from),
        Rendition::H264 { lines } => {
            plan_h264(empty(TrackKind::Video, "h264"), source, lines, version)
        }
    }
}

fn plan_aac(empty: Track, from: &Track) -> (Track, String) {
    let mix = AudioMix::for_rendition(from.channels);
    let channels = mix.channels();
    let sample_rate = 48_000;
    let kbps = 80 * channels;
    let args = format!(
        "-c:a aac -b:a {kbps}k -af aresample={sample_rate}:async=1,{} {MUXER}",
        mix.filter()
    );
    (Track { channels, sample_rate, details: from.details.clone(), ..empty }, args)
}

fn plan_h264(empty: Track, source: &Stream, lines: u32, version: FfmpegVersion) -> (Track, String) {
    let from = &source.track;
    let picture = from.picture();
    let (width, height) = picture.scaled(lines, lines_of(picture));

    // The bitrate is limited by the step of the ladder, and by that of the source. Newer codecs
    // need half the bits of H.264, so theirs counts twice.
    let source_kbps = from.bitrate_bps() / if from.codec == "h264" { 1_000 } else { 500 };
    let step_kbps =
        LADDER.iter().find(|(step, _)| *step >= lines).map_or(u64::MAX, |(_, kbps)| *kbps);
    let kbps = step_kbps.min(source_kbps.max(KBPS_MIN));

    // hls.js shifts the video against the audio whenever the timescale changes, so it is kept.
    let timescale = Header::of_init(&from.init).map_or(90_000, |header| header.timescale);

    // Each time is a little early, because ffmpeg takes the first frame from that time on.
    let keys: Vec<_> = key_times_us(source)
        .iter()
        .map(|us| format!("{}ms", us.saturating_sub(500) / 1_000))
        .collect();
    let gop_frames = (u64::from(from.fps_milli) * KEY_GAP_US_MAX).div_ceil(1_000_000_000).max(60);

    let args = format!(
        "-c:v libx264 -preset veryfast -crf 21 -maxrate {kbps}k -bufsize {}k -pix_fmt yuv420p \
         -threads 4 -enc_time_base 1/{timescale} -video_track_timescale {timescale} -sc_threshold \
         0 -g {gop_frames} -force_key_frames {} {} -vf {},scale={width}:{height},setsar=1{} \
         {MUXER}",
        2 * kbps,
        keys.join(","),
        version.keep_frame_times(),
        deinterlace_filter(picture.width, picture.height),
        sdr_args(picture.hdr),
    );
    (Track { width, height, ..empty }, args)
}

/// The times of a rendition's keyframes: where pieces begin, where the source has keyframes, and
/// evenly between those that are too far apart.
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
