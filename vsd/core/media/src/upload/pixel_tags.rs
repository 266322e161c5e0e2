//! What the probe says of the shape and the colours of a video's pixels, from its header or its frames.

use super::{
    colours::{has_alpha, is_padded, is_rgb},
    probe::Stream,
};

/// ffprobe's names for the common code points of ITU-T H.273.
const PRIMARIES: &[(&str, u16)] =
    &[("bt709", 1), ("bt470bg", 5), ("smpte170m", 6), ("bt2020", 9), ("smpte432", 12)];
const TRANSFERS: &[(&str, u16)] = &[
    ("bt709", 1),
    ("smpte170m", 6),
    ("iec61966-2-1", 13),
    ("smpte2084", 16),
    ("arib-std-b67", 18),
];
const MATRICES: &[(&str, u16)] = &[("bt709", 1), ("bt470bg", 5), ("smpte170m", 6), ("bt2020nc", 9)];

/// Returns ffprobe's names for the code points of the primaries, the transfer and the matrix, or `None` if one is rare.
pub(super) fn colour_names(code_points: [u16; 3]) -> Option<[&'static str; 3]> {
    const UNSPECIFIED: u16 = 2;
    let name = |table: &[(&'static str, u16)], code_point| match code_point {
        UNSPECIFIED => Some("unknown"),
        _ => table.iter().find(|(_, known)| *known == code_point).map(|(name, _)| *name),
    };

    let [primaries, transfer, matrix] = code_points;
    Some([name(PRIMARIES, primaries)?, name(TRANSFERS, transfer)?, name(MATRICES, matrix)?])
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct PixelTags {
    pub(crate) are_square: bool,
    pub(crate) are_rgb: bool,
    pub(crate) are_interlaced: bool,
    pub(crate) has_alpha: bool,
    pub(crate) colours: Colours,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Colours {
    /// At least one of the three code points is missing.
    Unspecified,
    /// The code points of the primaries, the transfer and the matrix.
    Common {
        code_points: [u16; 3],
        is_full_range: bool,
    },
    Rare,
}

impl PixelTags {
    pub(super) fn of(stream: &Stream) -> Self {
        let are_square = matches!(stream.sample_aspect_ratio.as_str(), "" | "0:1" | "1:1");
        let format = stream.pix_fmt.as_deref().unwrap_or_default();
        let has_alpha = has_alpha(format) && !is_padded(format, &stream.codec_name);
        let are_interlaced = matches!(stream.field_order.as_str(), "tt" | "bb" | "tb" | "bt");
        Self {
            are_square,
            are_interlaced,
            are_rgb: is_rgb(format),
            has_alpha,
            colours: Colours::of(stream),
        }
    }
}

impl Colours {
    fn of(stream: &Stream) -> Self {
        let tags = [
            (stream.color_primaries.as_str(), PRIMARIES),
            (stream.color_transfer.as_str(), TRANSFERS),
            (stream.color_space.as_str(), MATRICES),
        ];
        if tags.iter().any(|(name, _)| matches!(*name, "" | "unknown")) {
            return Self::Unspecified;
        }

        match tags.map(|(name, table)| table.iter().find(|(known, _)| *known == name)) {
            [Some(primaries), Some(transfer), Some(matrix)] => Self::Common {
                code_points: [primaries.1, transfer.1, matrix.1],
                is_full_range: stream.color_range == "pc",
            },
            _ => Self::Rare,
        }
    }
}
