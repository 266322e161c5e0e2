//! Checks that the first picture of each video track tells nothing new. ffprobe decodes it, and believes it more than the index.

use bytes::Bytes;
use vs_core::error::Failure;
use vsd_core_state::stream_format::VideoCodec;

use crate::{
    codec::{
        nal::{H264_IDR, h264_type, hevc_type},
        sei::{messages_in, take_header},
        video::{first_sps, has_all_parameter_sets, is_sps},
    },
    upload::remux::{
        remuxer::nal_units,
        table::{Coding, SampleTable, VideoCoding},
        timeline::SAMPLE_BYTES_MAX,
        unusual::{Unusual, require},
    },
};

/// The message that overrides the transfer of the SPS, as broadcasters mark HLG (ITU-T H.265, D.2.38).
const ALTERNATIVE_TRANSFER: usize = 147;

pub(super) async fn check<Read: Future<Output = Result<Bytes, Failure>>>(
    table: &SampleTable,
    file_bytes: u64,
    read: impl Fn(u64, usize) -> Read,
) -> Result<Result<(), Unusual>, Failure> {
    for track in &table.tracks {
        let Coding::Video(coding) = &track.coding else { continue };
        let first = track.samples.first();
        let Some(first) = first.filter(|it| it.end() <= file_bytes && it.bytes <= SAMPLE_BYTES_MAX)
        else {
            return Ok(Err("its first picture is missing".into()));
        };

        let frame = read(first.offset, first.bytes as usize).await?;
        if let Err(why) = check_frame(coding, &frame) {
            return Ok(Err(why));
        }
    }
    Ok(Ok(()))
}

fn check_frame(coding: &VideoCoding, frame: &[u8]) -> Result<(), Unusual> {
    let codec = coding.codec();

    // An SPS is found only in a configuration with lengths of four bytes.
    let sps = first_sps(codec, &coding.config).ok_or("its codec has no parameters")?;
    require(has_all_parameter_sets(codec, &coding.config), "its codec lacks parameters")?;

    let units = nal_units(frame, 4).ok_or("its first picture is damaged")?;
    require(
        units.iter().any(|unit| is_keyframe(codec, unit)),
        "it does not begin with a keyframe",
    )?;

    let has_other_parameters = units.iter().any(|unit| is_sps(codec, unit) && *unit != sps);
    require(!has_other_parameters, "its first picture has parameters of its own")?;

    let mut messages = units.iter().filter_map(|unit| messages_in(codec, unit));
    require(!messages.any(|it| overrides_transfer(&it)), "its first picture names another transfer")
}

fn is_keyframe(codec: VideoCodec, unit: &[u8]) -> bool {
    const HEVC_RANDOM_ACCESS: std::ops::RangeInclusive<u8> = 16..=21;
    match codec {
        VideoCodec::H264 => h264_type(unit) == H264_IDR,
        VideoCodec::Hevc | VideoCodec::Av1 => HEVC_RANDOM_ACCESS.contains(&hevc_type(unit)),
    }
}

/// A message counts even if it is cut off.
fn overrides_transfer(messages: &[u8]) -> bool {
    let mut rest = messages;
    while let Some((kind, length)) = take_header(&mut rest) {
        if kind == ALTERNATIVE_TRANSFER {
            return true;
        }
        rest = rest.get(length..).unwrap_or_default();
    }
    false
}
