//! Writes what ffprobe would print of one track.

use serde_json::{Value, json};
use vs_core::media::boxes::{boxes, find, find_in_visual_entry, u32_at};
use vsd_core_state::stream_format::{AAC_LOW_COMPLEXITY, AudioFormat};

use super::tags;
use crate::{
    codec::{audio::parse_aac, picture_size::PixelLayout, sequence_header::SequenceHeader},
    upload::{
        pixel_tags::colour_names,
        remux::{
            index::{child, version_0},
            table::{Coding, ListedTrack, VideoCoding},
            timeline::composition_times,
            unusual::{Unusual, require},
        },
    },
};

/// The code points of a stream that names no colours.
const UNSPECIFIED_COLOURS: [u16; 3] = [2; 3];
/// Below this rate, the frames of AAC may double it without a word in the index.
const AAC_RATE_MIN: u32 = 32_000;
/// No decoder holds back more frames.
const REORDERED_FRAMES_MAX: usize = 16;

/// `listed` is the track's entry in the table of samples, which only video and audio have.
pub(super) fn describe(
    index: usize,
    trak: &[u8],
    listed: Option<&ListedTrack>,
) -> Result<Value, Unusual> {
    const ENABLED: u32 = 1;
    let mdia = child(trak, b"mdia")?;
    let mdhd = version_0(mdia, b"mdhd")?;

    let mut stream = match listed {
        Some(track @ ListedTrack { coding: Coding::Video(coding), .. }) => {
            describe_video(trak, mdhd, track, coding)?
        }
        Some(ListedTrack { coding: Coding::Aac(config), .. }) => describe_aac(config)?,
        None => describe_metadata(mdia)?,
    };

    let flags = u32_at(child(trak, b"tkhd")?, 0).unwrap_or(0);
    stream["index"] = index.into();
    stream["disposition"] = json!({ "default": flags & ENABLED });
    stream["tags"] = tags::of_track(trak, mdia, mdhd)?;
    Ok(stream)
}

fn describe_video(
    trak: &[u8],
    mdhd: &[u8],
    track: &ListedTrack,
    coding: &VideoCoding,
) -> Result<Value, Unusual> {
    let header = SequenceHeader::of_config(coding.codec(), &coding.config);
    let header = header.ok_or("the parameters of its codec are damaged")?;
    let (width, height) = (u32::from(coding.width), u32::from(coding.height));
    require(header.size == (width, height), "its frames have another size than its header")?;
    require(header.has_square_pixels && !header.is_interlaced, "it is scaled or interlaced")?;

    let pixel_format = match header.layout {
        PixelLayout::Yuv420 => "yuv420p",
        PixelLayout::Yuv420With10Bits => "yuv420p10le",
        PixelLayout::Other => return Err("its pixels are rare".into()),
    };
    let (code_points, is_full_range) = colours(trak, coding, &header)?;
    let [primaries, transfer, matrix] = colour_names(code_points).ok_or("its colours are rare")?;

    // The first row of the matrix is 0 only for a quarter turn.
    let is_turned = coding.matrix[0] == 0;
    let frames = track.samples.len() as u64;
    Ok(json!({
        "codec_type": "video",
        "codec_name": if coding.is_hevc { "hevc" } else { "h264" },
        "profile": profile(coding)?,
        "width": width,
        "height": height,
        "pix_fmt": pixel_format,
        "color_primaries": primaries,
        "color_transfer": transfer,
        "color_space": matrix,
        "color_range": if is_full_range { "pc" } else { "tv" },
        "avg_frame_rate": format!("{}/{}", frames * u64::from(track.timescale), sample_ticks(track)),
        "nb_frames": frames.to_string(),
        "duration": as_seconds(to_us(shown_ticks(mdhd, track)?, track.timescale)),
        "has_b_frames": reordered_frames(track, coding, &header)?,
        "side_data_list": [{ "rotation": if is_turned { 90 } else { 0 } }],
    }))
}

/// Returns ffprobe's name for the profile in a configuration.
fn profile(coding: &VideoCoding) -> Result<&'static str, Unusual> {
    const CONSTRAINED: u8 = 0x40;
    const INTRA: u8 = 0x10;

    Ok(match (coding.is_hevc, &coding.config[..]) {
        (true, [_, 1 | 0x21, ..]) | (false, [_, 77, ..]) => "Main",
        (true, [_, 2 | 0x22, ..]) => "Main 10",
        (false, [_, 66, flags, ..]) if flags & CONSTRAINED != 0 => "Constrained Baseline",
        (false, [_, 66, ..]) => "Baseline",
        (false, [_, 100, ..]) => "High",
        (false, [_, 110, flags, ..]) if flags & INTRA == 0 => "High 10",
        _ => return Err("its profile is rare".into()),
    })
}

/// Returns the code points, and whether the range is full. Releases of ffprobe differ in whether the SPS or the box `colr`
/// counts, so the two must agree.
fn colours(
    trak: &[u8],
    coding: &VideoCoding,
    header: &SequenceHeader,
) -> Result<([u16; 3], bool), Unusual> {
    let in_frames = header.colours.unwrap_or(UNSPECIFIED_COLOURS);
    let Some(colr) = find_in_visual_entry(trak, b"colr") else {
        return Ok((in_frames, header.is_full_range == Some(true)));
    };

    let code_points = colr.get(4..10).ok_or("its colours are cut off")?.as_chunks().0;
    let in_box = [0, 1, 2].map(|at| u16::from_be_bytes(code_points[at]));
    let range_in_box = colr.strip_prefix(b"nclx").and_then(|rest| Some(rest.get(6)? >> 7 == 1));

    let is_only_in_box = !coding.is_hevc && header.is_full_range.is_none();
    if is_only_in_box {
        return Ok((in_box, range_in_box == Some(true)));
    }
    let is_full_range = header.is_full_range == Some(true);
    let agrees = in_box == in_frames && range_in_box.is_none_or(|range| range == is_full_range);
    require(agrees, "its header and its frames name different colours")?;
    Ok((in_frames, is_full_range))
}

/// Returns for how long a video track is shown. Fails unless that leaves room for all its frames.
fn shown_ticks(mdhd: &[u8], track: &ListedTrack) -> Result<u64, Unusual> {
    const DURATION_AT: usize = 16;
    let all_ticks = sample_ticks(track);
    let in_header = u32_at(mdhd, DURATION_AT).ok_or("its header is cut off")?;
    let shown =
        all_ticks.min(in_header.into()).min(track.edit.map_or(u64::MAX, |edit| edit.duration));

    let frame_ticks = all_ticks / track.samples.len() as u64;
    require(track.samples.len() > 1 && frame_ticks > 0, "it is a still picture")?;
    require(all_ticks - shown <= frame_ticks / 4, "its edit list hides frames")?;

    // ffprobe corrects durations that look wrong.
    let is_steady =
        track.samples.iter().all(|it| (1..=10 * frame_ticks).contains(&it.duration.into()));
    require(is_steady, "its clock jumps or stands still")?;
    Ok(shown)
}

/// Returns how many frames a decoder holds back. H.264 need not say that, and then its times do.
fn reordered_frames(
    track: &ListedTrack,
    coding: &VideoCoding,
    header: &SequenceHeader,
) -> Result<u32, Unusual> {
    let announced = header.reordered_frames.ok_or("the parameters of its codec are damaged")?;
    if coding.is_hevc {
        return Ok(announced);
    }

    let times = Vec::from_iter(composition_times(&track.samples));
    let overtaken_by = |at: usize| {
        let earlier = &times[at.saturating_sub(REORDERED_FRAMES_MAX)..at];
        earlier.iter().map(|time| u32::from(*time > times[at])).sum()
    };
    Ok((0..times.len()).map(overtaken_by).fold(announced, u32::max))
}

fn describe_aac(config: &[u8]) -> Result<Value, Unusual> {
    /// What ffmpeg appends to say that the rate is not doubled.
    const NO_REPLICATION: &[u8] = &[0x56, 0xe5, 0x00];

    let Some(AudioFormat::Aac { object_type, rate, channels, .. }) = parse_aac(config) else {
        return Err("its AAC is unusual".into());
    };
    let is_plain = matches!(config.get(2..), Some([] | NO_REPLICATION));
    require(
        object_type == AAC_LOW_COMPLEXITY && is_plain && rate >= AAC_RATE_MIN,
        "its AAC is unusual",
    )?;

    let layout = match channels {
        1 => "mono",
        2 => "stereo",
        6 => "5.1",
        _ => return Err("its channels are rare".into()),
    };
    Ok(json!({
        "codec_type": "audio",
        "codec_name": "aac",
        "profile": "LC",
        "sample_rate": rate.to_string(),
        "channels": channels,
        "channel_layout": layout,
    }))
}

/// Describes the timed metadata of iPhones and Android, for which ffprobe knows no codec.
fn describe_metadata(mdia: &[u8]) -> Result<Value, Unusual> {
    let stsd = child(child(child(mdia, b"minf")?, b"stbl")?, b"stsd")?;
    let entry = boxes(stsd.get(8..).unwrap_or_default()).next().map(|(kind, _)| kind);
    let handler = find(mdia, b"hdlr").and_then(|hdlr| hdlr.get(8..12));

    let is_known = handler == Some(b"meta") && matches!(entry.as_ref(), Some(b"mebx" | b"mett"));
    require(is_known, "it has a track that is neither video, audio nor a phone's metadata")?;
    Ok(json!({ "codec_type": "data" }))
}

/// The duration of all samples of a track.
pub(super) fn sample_ticks(track: &ListedTrack) -> u64 {
    track.samples.iter().map(|sample| u64::from(sample.duration)).sum()
}

/// Rounds to the nearest microsecond, as ffprobe does.
pub(super) fn to_us(ticks: u64, timescale: u32) -> u64 {
    let timescale = u128::from(timescale);
    u64::try_from((u128::from(ticks) * 1_000_000 + timescale / 2) / timescale).unwrap_or(u64::MAX)
}

pub(super) fn as_seconds(us: u64) -> String {
    format!("{}.{:06}", us / 1_000_000, us % 1_000_000)
}
