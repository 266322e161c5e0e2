//! The codec of a track as playlists name it (RFC 6381), and whether browsers decode it.

use vs_core::{
    manifest::Track,
    media::boxes::{find, find_in_visual_entry, u32_at},
};

/// Baseline, Main and High: 8 bits, 4:2:0.
const H264_BROWSER_PROFILES: [u8; 3] = [66, 77, 100];
/// Low complexity, and both kinds of high efficiency.
const AAC_BROWSER_TYPES: [u8; 3] = [2, 5, 29];

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Codec {
    pub(crate) name: String,
    pub(crate) is_in_browsers: bool,
}

impl Codec {
    pub(crate) fn of(track: &Track) -> Option<Self> {
        let config = |kind| find_in_visual_entry(find(find(&track.init, b"moov")?, b"trak")?, kind);
        let (name, is_in_browsers) = match track.codec.as_str() {
            "h264" => {
                let [_, profile, constraints, level] = config(b"avcC")?.first_chunk()?;
                (
                    format!("avc1.{profile:02x}{constraints:02x}{level:02x}"),
                    H264_BROWSER_PROFILES.contains(profile),
                )
            }
            "hevc" => (hevc_name(config(b"hvcC")?.first_chunk()?)?, false),
            "vp9" => {
                let [.., profile, level, format] = config(b"vpcC")?.first_chunk::<7>()?;
                (
                    format!("vp09.{profile:02}.{:02}.{:02}", level.max(&10), format >> 4),
                    matches!(profile, 0 | 2),
                )
            }
            "av1" => {
                let [_, first, second] = config(b"av1C")?.first_chunk()?;
                let (tier, bits) = (
                    if second & 0x80 == 0 { 'M' } else { 'H' },
                    8 + 2 * (second & 0x60).count_ones(),
                );
                (
                    format!("av01.{}.{:02}{tier}.{bits:02}", first >> 5, first & 0x1f),
                    first >> 5 == 0,
                )
            }
            "aac" => {
                // the tag of the AudioSpecificConfig, with its length in the four bytes that ffmpeg gives it
                let object_type = track
                    .init
                    .windows(6)
                    .find(|bytes| bytes.starts_with(&[5, 0x80, 0x80, 0x80]))?[5]
                    >> 3;
                (format!("mp4a.40.{object_type}"), AAC_BROWSER_TYPES.contains(&object_type))
            }
            "opus" | "flac" => (track.codec.clone(), true),
            "mp3" => ("mp4a.40.34".to_owned(), false),
            "ac3" => ("ac-3".to_owned(), false),
            "eac3" => ("ec-3".to_owned(), false),
            _ => return None,
        };
        Some(Self { name, is_in_browsers })
    }
}

/// ISO/IEC 14496-15, annex E.
fn hevc_name(config: &[u8; 13]) -> Option<String> {
    let (profile, tier) = (config[1] & 0x1f, if config[1] & 0x20 == 0 { 'L' } else { 'H' });
    let constraints: String = config[6..12].iter().map(|byte| format!(".{byte:X}")).collect();
    let compatible = u32_at(config, 2)?.reverse_bits();
    Some(format!(
        "hvc1.{profile}.{compatible:X}.{tier}{}{}",
        config[12],
        constraints.trim_end_matches(".0")
    ))
}
