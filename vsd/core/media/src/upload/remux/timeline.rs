//! Decides which samples of a listed track are copied, and when they are shown.
//!
//! The rules are ffmpeg's, down to its rounding, so that tracks of both makers fit together.

use bytes::Bytes;
use vs_core::manifest::TrackKind;
use vsd_core_state::stream_format::{AudioFormat, VideoCodec, VideoFormat};

use super::{
    table::{Coding, Edit, ListedTrack, SAMPLES_MAX, Sample, SampleTable, VideoCoding},
    unusual::{Unusual, require},
};
use crate::{
    frames::mp4::{CopiedFormat, EditList, MOVIE_TIMESCALE, boxed, copied_init},
    upload::{
        pixel_tags::Colours,
        track_plan::{ConversionMode, MediaPlan, TrackPlan},
    },
};

/// The timescale of video is doubled until it is at least this.
const VIDEO_TIMESCALE_MIN: u32 = 10_000;
/// A sample is read at once.
pub(crate) const SAMPLE_BYTES_MAX: u32 = 16 << 20;
/// The longest duration or composition offset of a sample, in seconds.
const SAMPLE_SECONDS_MAX: u32 = 10;
/// With this, times of [`SAMPLE_SECONDS_MAX`] fit into 31 bits.
const TIMESCALE_MAX: u32 = 10_000_000;
/// With this, the lengths of the descriptors around it fit into one byte.
const AAC_CONFIG_BYTES_MAX: usize = 64;
/// By how many milliseconds the last picture may last longer or shorter than in ffmpeg's track.
const END_MS_IGNORED: i64 = 40;

/// A track as it is written.
#[derive(Clone, Debug)]
pub struct Timeline {
    pub(super) init: Bytes,
    pub(super) timescale: u32,
    pub(super) framing: Framing,
    /// At least one. They lie inside the file, and no composition offset is negative.
    pub(super) samples: Vec<Sample>,
}

/// What the bytes of a sample must look like. Video is a list of NAL units, each behind its length.
#[derive(Clone, Copy, Debug)]
pub(super) enum Framing {
    H264 { length_bytes: usize },
    Hevc { length_bytes: usize },
    Aac,
}

/// Whether these tracks of a file are worth listing its samples for.
#[must_use]
pub fn may_be_ordinary(media: &MediaPlan, tracks: &[TrackPlan]) -> bool {
    let is_copied = |plan: &TrackPlan| match (plan.track.kind, plan.codec.as_str()) {
        (TrackKind::Video, "h264" | "hevc") => plan.mode == ConversionMode::Copy,
        (TrackKind::Audio, "aac") => plan.mode != ConversionMode::Transcode,
        _ => false,
    };
    media.is_container(&["mov"]) && tracks.iter().all(is_copied)
}

/// The timelines of these tracks of a file.
///
/// # Errors
/// When the table does not agree with the probe or with the length of the file, or a track is unusual.
pub fn plan_timelines(
    table: &SampleTable,
    media: &MediaPlan,
    tracks: &[TrackPlan],
    file_bytes: u64,
) -> Result<Vec<Timeline>, Unusual> {
    require(table.streams == media.source.streams.len(), "ffprobe has found other streams")?;

    let listed = || table.tracks.iter();
    listed().try_for_each(|track| check_bounds(track, file_bytes))?;
    let samples = listed().flat_map(|track| &track.samples);
    require(samples.clone().count() <= SAMPLES_MAX, "it has too many samples")?;
    let sample_bytes: u64 = samples.map(|sample| u64::from(sample.bytes)).sum();
    require(sample_bytes <= file_bytes, "its samples overlap")?;

    // Otherwise ffmpeg moves all tracks.
    require(listed().map(start_time).min() == Some(0), "it does not start at 0")?;

    let timeline_of = |plan: &TrackPlan| {
        let track = listed().find(|track| track.stream == plan.stream);
        let track = track.ok_or("ffprobe has found other streams")?;
        match (&track.coding, plan.track.kind) {
            (Coding::Video(coding), TrackKind::Video) => video_timeline(track, coding, plan),
            (Coding::Aac(config), TrackKind::Audio) => audio_timeline(track, config, plan),
            _ => Err("ffprobe has found other streams".into()),
        }
    };
    tracks.iter().map(timeline_of).collect()
}

fn check_bounds(track: &ListedTrack, file_bytes: u64) -> Result<(), Unusual> {
    require((1..=TIMESCALE_MAX).contains(&track.timescale), "its timescale is unusual")?;
    require(!track.samples.is_empty(), "it has no samples")?;

    let ticks_max = SAMPLE_SECONDS_MAX * track.timescale;
    for sample in &track.samples {
        require(sample.end() <= file_bytes, "it is cut off")?;
        require((1..=SAMPLE_BYTES_MAX).contains(&sample.bytes), "a sample is empty or huge")?;

        let is_steady = (1..=ticks_max).contains(&sample.duration)
            && sample.composition_offset.unsigned_abs() <= ticks_max;
        require(is_steady, "its clock jumps or stands still")?;
    }
    Ok(())
}

/// When a track begins to be shown.
pub(crate) fn start_time(track: &ListedTrack) -> i64 {
    match track.edit {
        Some(edit) => edit.delay.into(),
        None => composition_times(&track.samples).min().unwrap_or(0),
    }
}

/// When each sample is shown, before the edit list is applied.
pub(crate) fn composition_times(samples: &[Sample]) -> impl Iterator<Item = i64> {
    samples.iter().scan(0, |decoded_at, sample| {
        let shown_at = *decoded_at + i64::from(sample.composition_offset);
        *decoded_at += i64::from(sample.duration);
        Some(shown_at)
    })
}

fn video_timeline(
    track: &ListedTrack,
    coding: &VideoCoding,
    plan: &TrackPlan,
) -> Result<Timeline, Unusual> {
    let (codec, framing) = video_framing(coding, plan)?;
    require(plan.pixels.are_square, "its picture is scaled")?;
    check_video_times(track)?;

    let mut factor = 1;
    while track.timescale * factor < VIDEO_TIMESCALE_MIN {
        factor *= 2;
    }
    let timescale = track.timescale * factor;

    // A frame cannot be shown before it is decoded, so decoding begins earlier.
    let offsets = track.samples.iter().map(|sample| sample.composition_offset);
    let lead = -offsets.min().unwrap_or(0).min(0);
    let rescale = |sample: &Sample| Sample {
        duration: sample.duration * factor,
        composition_offset: (sample.composition_offset + lead) * factor.cast_signed(),
        ..*sample
    };
    let samples: Vec<_> = track.samples.iter().map(rescale).collect();

    let shown_at = start_time(track) * i64::from(factor);
    let edits = edit_list(shown_at, samples[0].composition_offset, timescale)?;
    let VideoCoding { config, width, height, matrix, hdr_boxes, .. } = coding.clone();
    let colour_boxes = [&colr_box(plan.pixels.colours)?[..], &hdr_boxes].concat().into();
    let format = VideoFormat { codec, config, width, height };
    let init = copied_init(&CopiedFormat::Video { format, matrix, colour_boxes }, timescale, edits);
    Ok(Timeline { init, timescale, framing, samples })
}

/// Fails unless all pictures are shown, from a keyframe on, and the last lasts about as long as the others.
fn check_video_times(track: &ListedTrack) -> Result<(), Unusual> {
    let [first, last] = [track.samples[0], track.samples[track.samples.len() - 1]];
    let times = || composition_times(&track.samples);
    let first_time = i64::from(first.composition_offset);
    require(
        first.is_sync && times().min() == Some(first_time),
        "it does not begin with a keyframe",
    )?;

    // ffmpeg takes the duration of the last picture from the frame rate, or from the end of the edit.
    let ticks_ignored = END_MS_IGNORED * i64::from(track.timescale) / 1_000;
    let duration: i64 = track.samples.iter().map(|sample| i64::from(sample.duration)).sum();
    let average = duration / i64::try_from(track.samples.len()).unwrap_or(i64::MAX);
    let is_end_steady = (i64::from(last.duration) - average).abs() <= ticks_ignored;
    require(is_end_steady, "its last picture is held or cut short")?;

    let Some(edit) = track.edit else { return Ok(()) };
    let shows_all = first_time == i64::from(edit.start)
        && times().all(|time| time < end_of(edit))
        && first_time + duration - ticks_ignored <= end_of(edit);
    require(shows_all, "its edit list hides frames")
}

/// The box that names the colours of a track. It is empty if they are unknown.
fn colr_box(colours: Colours) -> Result<Vec<u8>, Unusual> {
    match colours {
        Colours::Unspecified => Ok(Vec::new()),
        Colours::Common { code_points, is_full_range } => {
            let code_points = code_points.map(u16::to_be_bytes).concat();
            Ok(boxed(b"colr", &[b"nclx", &code_points, &[u8::from(is_full_range) << 7]]))
        }
        Colours::Rare => Err("its colours are rare".into()),
    }
}

fn video_framing(coding: &VideoCoding, plan: &TrackPlan) -> Result<(VideoCodec, Framing), Unusual> {
    require(coding.is_hevc == (plan.codec == "hevc"), "ffprobe has found another codec")?;
    require(coding.config.first() == Some(&1), "the configuration of its codec is unusual")?;

    let (width, height) = (u32::from(coding.width), u32::from(coding.height));
    let probed_size = (plan.track.width, plan.track.height);
    let has_probed_size = [(width, height), (height, width)].contains(&probed_size);
    require(has_probed_size, "its frames have another size than its header")?;

    // The two lowest bits of one byte of the configuration are the size of a length, less one.
    let byte = coding.config.get(if coding.is_hevc { 21 } else { 4 });
    let length_bytes =
        usize::from(byte.ok_or("the configuration of its codec is cut off")? & 3) + 1;
    Ok(if coding.is_hevc {
        (VideoCodec::Hevc, Framing::Hevc { length_bytes })
    } else {
        (VideoCodec::H264, Framing::H264 { length_bytes })
    })
}

fn audio_timeline(
    track: &ListedTrack,
    config: &Bytes,
    plan: &TrackPlan,
) -> Result<Timeline, Unusual> {
    let timescale = track.timescale;
    require(timescale == plan.track.sample_rate, "its timescale is not its sample rate")?;
    require((2..=AAC_CONFIG_BYTES_MAX).contains(&config.len()), "its AAC is unusual")?;
    let is_plain = |sample: &Sample| sample.is_sync && sample.composition_offset == 0;
    require(track.samples.iter().all(is_plain), "its audio is reordered")?;

    // More than the priming of an encoder is a cut, of which ffmpeg keeps only a part.
    let edit = track.edit.unwrap_or(Edit { delay: 0, start: 0, duration: u64::MAX });
    let is_priming = edit.start <= timescale / 4 && (edit.start == 0 || edit.delay == 0);
    require(is_priming, "its edit list cuts the audio")?;

    let shift = i64::from(edit.delay) - i64::from(edit.start);
    let drops_hidden = plan.mode == ConversionMode::CopyTrimmed;
    let is_copied = |time: i64| time < end_of(edit) && (time + shift >= 0 || !drops_hidden);
    let (times, samples): (Vec<_>, Vec<_>) = composition_times(&track.samples)
        .zip(track.samples.iter().copied())
        .filter(|(time, _)| is_copied(*time))
        .unzip();

    let edits = edit_list(times.first().ok_or("it has no audible frame")? + shift, 0, timescale)?;
    let format = AudioFormat::Aac {
        config: config.clone(),
        object_type: config[0] >> 3,
        rate: timescale,
        channels: u8::try_from(plan.track.channels).map_err(|_| "it has too many channels")?,
    };
    let init = copied_init(&CopiedFormat::Audio(format), timescale, edits);
    Ok(Timeline { init, timescale, framing: Framing::Aac, samples })
}

/// The composition time at which an edit stops showing its track.
fn end_of(edit: Edit) -> i64 {
    i64::from(edit.start).saturating_add_unsigned(edit.duration)
}

/// The edits that show a first sample with this composition offset at the tick `shown_at`. A delay is
/// rounded down to the timescale of the movie.
fn edit_list(shown_at: i64, composition_offset: i32, timescale: u32) -> Result<EditList, Unusual> {
    let composition_offset = i64::from(composition_offset);
    let delay = shown_at.max(0) * i64::from(MOVIE_TIMESCALE) / i64::from(timescale);
    let skipped =
        if delay > 0 { composition_offset } else { (composition_offset - shown_at).max(0) };

    let to_word = |ticks: i64| u32::try_from(ticks).map_err(|_| "it starts too late");
    Ok(EditList { delay: to_word(delay)?, skipped: to_word(skipped)? })
}
