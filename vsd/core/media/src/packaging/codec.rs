//! The codec of a track as playlists name it (RFC 6381), and whether browsers decode it.

use std::ops::RangeInclusive;

use vs_core::{
    manifest::Track,
    media::{
        boxes::{AUDIO_ENTRY_BYTES, find, find_in_visual_entry, sample_entry, u32_at},
        picture::dolby_vision_5_level,
    },
};

use crate::codec::video::is_interlaced_h264;

/// Baseline, Main and High: 8 bits, 4:2:0.
pub(crate) const H264_BROWSER_PROFILES: [u8; 3] = [66, 77, 100];
/// Low complexity, and both kinds of high efficiency.
const AAC_BROWSER_TYPES: [u8; 3] = [2, 5, 29];
/// Mono to 7.1. The configuration 0 means that the stream describes its layout itself.
const AAC_BROWSER_LAYOUTS: RangeInclusive<u8> = 1..=7;

/// What a playlist needs to know of a track's codec.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Codec {
    pub name: String,
    pub(crate) is_in_browsers: bool,
}

impl Codec {
    /// None if the codec is unknown, or its configuration is missing in the init segment.
    pub fn of(track: &Track) -> Option<Self> {
        let config = |kind| decoder_config(track, kind);
        let (name, is_in_browsers) = match track.codec.as_str() {
            "h264" => {
                let config = config(b"avcC")?;
                let [_, profile, constraints, level] = config.first_chunk()?;
                // Browsers decode interlaced video, but show both fields at once, as combs.
                let is_interlaced = is_interlaced_h264(config);
                (
                    format!("avc1.{profile:02x}{constraints:02x}{level:02x}"),
                    H264_BROWSER_PROFILES.contains(profile) && !is_interlaced,
                )
            }
            "hevc" => match dolby_vision_5_level(&track.init) {
                Some(level) => (format!("dvh1.05.{level:02}"), false),
                None => (hevc_name(config(b"hvcC")?.first_chunk()?)?, false),
            },
            "vp9" => {
                let [.., profile, level, format] = config(b"vpcC")?.first_chunk::<7>()?;
                (
                    format!("vp09.{profile:02}.{:02}.{:02}", level.max(&10), format >> 4),
                    matches!(profile, 0 | 2),
                )
            }
            "av1" => {
                let [_, first, second] = config(b"av1C")?.first_chunk()?;
                let tier = if second & 0x80 == 0 { 'M' } else { 'H' };
                // One flag raises the depth from 8 to 10 bits, and the other to 12.
                let bits = 8 + 2 * (second & 0x60).count_ones();
                (
                    format!("av01.{}.{:02}{tier}.{bits:02}", first >> 5, first & 0x1f),
                    first >> 5 == 0,
                )
            }
            "aac" => {
                let (object_type, channel_configuration) = aac_config(&track.init)?;
                (
                    format!("mp4a.40.{object_type}"),
                    AAC_BROWSER_TYPES.contains(&object_type)
                        && AAC_BROWSER_LAYOUTS.contains(&channel_configuration),
                )
            }
            // These two are spelt like their sample entries. Safari knows no other spelling.
            "opus" => ("Opus".to_owned(), is_opus_in_browsers(&track.init).unwrap_or(true)),
            "flac" => ("fLaC".to_owned(), true),
            "mp3" => ("mp4a.40.34".to_owned(), false),
            "ac3" => ("ac-3".to_owned(), false),
            "eac3" => ("ec-3".to_owned(), false),
            _ => return None,
        };
        Some(Self { name, is_in_browsers })
    }
}

/// Whether a track is interlaced H.264. The other codecs of tracks are progressive.
#[must_use]
pub fn is_interlaced(track: &Track) -> bool {
    decoder_config(track, b"avcC").is_some_and(is_interlaced_h264)
}

fn decoder_config<'a>(track: &'a Track, kind: &[u8; 4]) -> Option<&'a [u8]> {
    find_in_visual_entry(find(find(&track.init, b"moov")?, b"trak")?, kind)
}

/// The object type and the channel configuration in the AudioSpecificConfig (ISO/IEC 14496-3).
fn aac_config(init: &[u8]) -> Option<(u8, u8)> {
    // It follows the tag 5 and a length, for which ffmpeg uses four bytes.
    let at = init.windows(4).position(|bytes| bytes == [5, 0x80, 0x80, 0x80])?;
    let config = init.get(at + 5..)?;

    // Five bits of the type and four of the rate come first. The rate 15 is followed by 24 more.
    let [first, second] = *config.first_chunk()?;
    let has_own_rate = first & 7 == 7 && second & 0x80 != 0;
    let layout_byte = if has_own_rate { *config.get(4)? } else { second };
    Some((first >> 3, layout_byte >> 3 & 0xf))
}

/// Chromium refuses Opus that was encoded from another sample rate than its sample entry names.
fn is_opus_in_browsers(init: &[u8]) -> Option<bool> {
    let entry = sample_entry(find(find(init, b"moov")?, b"trak")?)?;
    let entry_rate = u32_at(entry, AUDIO_ENTRY_BYTES - 4)? >> 16;

    let config = find(entry.get(AUDIO_ENTRY_BYTES..)?, b"dOps")?;

    let input_rate = u32_at(config, 4)?;
    Some(input_rate == entry_rate)
}

/// ISO/IEC 14496-15, annex E.
fn hevc_name(config: &[u8; 13]) -> Option<String> {
    let profile = config[1] & 0x1f;
    let tier = if config[1] & 0x20 == 0 { 'L' } else { 'H' };
    let constraints: String = config[6..12].iter().map(|byte| format!(".{byte:X}")).collect();
    let compatible = u32_at(config, 2)?.reverse_bits();
    Some(format!(
        "hvc1.{profile}.{compatible:X}.{tier}{}{}",
        config[12],
        constraints.trim_end_matches(".0")
    ))
}
