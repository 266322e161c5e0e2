//! The filters that keep the colours of a picture right when it is transcoded.
//!
//! ffmpeg carries the colour tags of YUV over by itself. Left alone, it converts RGB by BT.601 and names no
//! colours, and it drops the alpha channel without applying it.

use vs_core::media::picture::Hdr;

/// The arguments that name the colours after any [`Recolouring`].
pub(crate) const BT709_TAGS: &str = "-colorspace bt709 -color_primaries bt709 -color_trc bt709";
/// Lays the picture over black.
pub(crate) const OVER_BLACK: &str = "premultiply=inplace=1";

const TO_BT709: &str = "scale=out_color_matrix=bt709:out_range=tv";
const NAME_BT709: &str = "setparams=color_primaries=bt709:color_trc=bt709";

/// A change that gives a picture in BT.709.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Recolouring {
    ToneMap(Hdr),
    FromRgb,
    /// The pixels stay, and only get their tags.
    NameBt709,
}

impl Recolouring {
    /// The filters. What follows them has to ask for YUV.
    pub(crate) fn filter(self) -> String {
        match self {
            Self::ToneMap(hdr) => format!("{},{TO_BT709}", hdr.tone_map_filter()),
            // With its format named, no earlier scaler converts the picture.
            Self::FromRgb => format!("format=gbrp,{NAME_BT709},{TO_BT709}"),
            Self::NameBt709 => format!("{NAME_BT709}:colorspace=bt709"),
        }
    }
}

/// Whether a pixel format of ffmpeg has red, green and blue, directly or in a palette.
pub(crate) fn is_rgb(pixel_format: &str) -> bool {
    ["rgb", "bgr", "gbr", "pal8", "bayer"].iter().any(|sign| pixel_format.contains(sign))
}

/// Whether a pixel format of ffmpeg has an alpha channel. A palette may have one too.
pub(crate) fn has_alpha(pixel_format: &str) -> bool {
    const BEGINNINGS: [&str; 10] =
        ["rgba", "bgra", "argb", "abgr", "gbrap", "yuva", "ayuv", "vuya", "ya", "pal8"];
    BEGINNINGS.iter().any(|beginning| pixel_format.starts_with(beginning))
}

/// Whether the alpha channel may be mere padding. Recorders on Windows leave it zero, which would be all black.
pub(crate) fn is_padded(pixel_format: &str, codec: &str) -> bool {
    pixel_format == "bgra" && ["rawvideo", "huffyuv", "ffvhuff"].contains(&codec)
}
