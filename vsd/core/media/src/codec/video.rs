//! The format of the picture.

use bytes::{Buf, BufMut, Bytes};
use vs_core::media::boxes::{find, find_in_visual_entry};
use vsd_core_state::stream_format::{VideoCodec, VideoFormat};

use super::{nal, picture_size};

const CONFIG_BYTES_MAX: usize = 8 << 10;
const SIDE_PIXELS_MAX: u16 = 8_192;

const H264_DELIMITER: u8 = 9;
const HEVC_DELIMITER: u8 = 35;
/// Where the sequence header begins in `av1C`.
const AV1_HEADER_AT: usize = 4;

/// `None` if the configuration is damaged or beyond the limits.
pub fn parse_video_config(codec: VideoCodec, config: &[u8]) -> Option<VideoFormat> {
    if config.len() > CONFIG_BYTES_MAX {
        return None;
    }

    let sps = || first_sps(codec, config);
    let (width, height) = match codec {
        VideoCodec::H264 => picture_size::of_h264(sps()?)?.size,
        VideoCodec::Hevc => picture_size::of_hevc(sps()?)?,
        VideoCodec::Av1 => picture_size::of_av1(config.get(AV1_HEADER_AT..)?)?,
    };

    let side = |pixels| u16::try_from(pixels).ok().filter(|it| (1..=SIDE_PIXELS_MAX).contains(it));
    let config = Bytes::copy_from_slice(config);
    Some(VideoFormat { codec, config, width: side(width)?, height: side(height)? })
}

/// Whether H.264 with this configuration is coded as interlaced.
#[must_use]
pub fn is_interlaced_h264(config: &[u8]) -> bool {
    let sps = first_sps(VideoCodec::H264, config);
    sps.and_then(picture_size::of_h264).is_some_and(|picture| picture.is_interlaced)
}

/// The format of H.264 whose parameter sets are among these units.
pub fn of_h264_units(units: &[&[u8]]) -> Option<VideoFormat> {
    let first = |kind| units.iter().find(|unit| nal::h264_type(unit) == kind);
    let sps = first(nal::H264_SPS)?;
    let pps = first(nal::H264_PPS)?;

    // The version, profile and level, lengths of four bytes, and then two lists of one set each.
    let mut config = [&[1], sps.get(1..4)?, &[0xff]].concat();
    for (count, set) in [(0xe1, sps), (1, pps)] {
        config.put_u8(count);
        config.put_u16(set.len().try_into().ok()?);
        config.put_slice(set);
    }
    parse_video_config(VideoCodec::H264, &config)
}

/// A keyframe with its parameter sets in it. A track has one init segment, so this is how its
/// picture can change in size. A keyframe of AV1 has its sequence header anyway.
pub fn self_contained(format: &VideoFormat, keyframe: Bytes) -> Bytes {
    let Some(sets) = parameter_sets(format.codec, &format.config) else { return keyframe };
    if nal::split_at_lengths(&keyframe).any(|unit| is_sps(format.codec, unit)) {
        return keyframe;
    }

    // A delimiter has to stay first.
    let mut units = nal::split_at_lengths(&keyframe).peekable();
    let delimiter = units.next_if(|unit| is_delimiter(format.codec, unit));
    nal::join_with_lengths(delimiter.into_iter().chain(sets).chain(units))
}

pub(crate) fn first_sps(codec: VideoCodec, config: &[u8]) -> Option<&[u8]> {
    parameter_sets(codec, config)?.into_iter().find(|unit| is_sps(codec, unit))
}

/// Whether a configuration has a set of each kind that a decoder needs.
pub(crate) fn has_all_parameter_sets(codec: VideoCodec, config: &[u8]) -> bool {
    let sets = parameter_sets(codec, config).unwrap_or_default();
    let has = |kind, type_of: fn(&[u8]) -> u8| sets.iter().any(|unit| type_of(unit) == kind);
    match codec {
        VideoCodec::H264 => {
            has(nal::H264_SPS, nal::h264_type) && has(nal::H264_PPS, nal::h264_type)
        }
        VideoCodec::Hevc => [nal::HEVC_VPS, nal::HEVC_SPS, nal::HEVC_PPS]
            .into_iter()
            .all(|kind| has(kind, nal::hevc_type)),
        VideoCodec::Av1 => false,
    }
}

/// Whether the content of an `hvcC` is empty, or misses a kind of parameter set.
fn is_hevc_config_incomplete(config: &[u8]) -> bool {
    let is_readable = parameter_sets(VideoCodec::Hevc, config).is_some();
    config.is_empty() || (is_readable && !has_all_parameter_sets(VideoCodec::Hevc, config))
}

/// Returns the content of the `hvcC` of an init segment, if that misses parameter sets.
pub(crate) fn incomplete_hevc_config(init: &[u8]) -> Option<&[u8]> {
    let trak = find(find(init, b"moov")?, b"trak")?;
    find_in_visual_entry(trak, b"hvcC").filter(|config| is_hevc_config_incomplete(config))
}

/// Returns the content of an `hvcC` with the parameter sets that it misses, if this keyframe has them.
pub(crate) fn completed_hevc_config(config: &[u8], keyframe: &[u8]) -> Option<Vec<u8>> {
    const ARRAY_COUNT_AT: usize = 22;
    let listed = parameter_sets(VideoCodec::Hevc, config)?;

    let mut completed = [&config[..ARRAY_COUNT_AT], &[3]].concat();
    for kind in [nal::HEVC_VPS, nal::HEVC_SPS, nal::HEVC_PPS] {
        let is_of_kind = |unit: &&[u8]| nal::hevc_type(unit) == kind;
        let mut sets = Vec::from_iter(listed.iter().copied().filter(is_of_kind));
        if sets.is_empty() {
            sets.extend(nal::split_at_lengths(keyframe).filter(is_of_kind));
        }

        completed.put_u8(kind);
        completed.put_u16(sets.len().try_into().ok()?);
        for set in sets {
            completed.put_u16(set.len().try_into().ok()?);
            completed.put_slice(set);
        }
    }

    let is_usable =
        completed.len() <= CONFIG_BYTES_MAX && has_all_parameter_sets(VideoCodec::Hevc, &completed);
    is_usable.then_some(completed)
}

pub(crate) fn is_sps(codec: VideoCodec, unit: &[u8]) -> bool {
    match codec {
        VideoCodec::H264 => nal::h264_type(unit) == nal::H264_SPS,
        VideoCodec::Hevc => nal::hevc_type(unit) == nal::HEVC_SPS,
        VideoCodec::Av1 => false,
    }
}

fn is_delimiter(codec: VideoCodec, unit: &[u8]) -> bool {
    match codec {
        VideoCodec::H264 => nal::h264_type(unit) == H264_DELIMITER,
        VideoCodec::Hevc => nal::hevc_type(unit) == HEVC_DELIMITER,
        VideoCodec::Av1 => false,
    }
}

/// ISO/IEC 14496-15, 5.3.3.1 and 8.3.3.1.
pub(super) fn parameter_sets(codec: VideoCodec, config: &[u8]) -> Option<Vec<&[u8]>> {
    // No encoder that streams uses shorter lengths than four bytes.
    let lists_after = |at: usize| (config.get(at)? & 3 == 3).then(|| &config[at + 1..]);
    let mut sets = Vec::new();

    match codec {
        VideoCodec::H264 => {
            let mut rest = lists_after(4)?;
            for count_mask in [0x1f, 0xff] {
                for _ in 0..rest.try_get_u8().ok()? & count_mask {
                    sets.push(take_set(&mut rest)?);
                }
            }
        }
        VideoCodec::Hevc => {
            let mut rest = lists_after(21)?;
            for _ in 0..rest.try_get_u8().ok()? {
                let _unit_type = rest.try_get_u8().ok()?;
                for _ in 0..rest.try_get_u16().ok()? {
                    sets.push(take_set(&mut rest)?);
                }
            }
        }
        VideoCodec::Av1 => return None,
    }
    Some(sets)
}

fn take_set<'a>(rest: &mut &'a [u8]) -> Option<&'a [u8]> {
    let length = rest.try_get_u16().ok()?;
    rest.split_off(..length.into())
}
