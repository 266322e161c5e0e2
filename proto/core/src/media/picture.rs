//! How a video track looks, and the ffmpeg filters that make it fit an ordinary screen.

use super::boxes::{find, find_in_visual_entry, u32_at};

/// Leaves frames alone that are not marked as interlaced: broadcasts change between both kinds.
const DEINTERLACE: &str = "bwdif=mode=send_frame:deint=interlaced";
/// `bwdif` refuses smaller pictures.
const DEINTERLACE_SIDE_MIN: u32 = 16;

/// The transfer function of a picture with high dynamic range (ITU-R BT.2100).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Hdr {
    Pq,
    Hlg,
}

impl Hdr {
    #[must_use]
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Pq => "PQ",
            Self::Hlg => "HLG",
        }
    }

    /// Filters that give RGB in BT.709. They use tables, because many builds of ffmpeg have no
    /// `zscale`.
    #[must_use]
    pub fn tone_map_filter(self) -> String {
        // Computes linear light, where 1 is 100 cd/m².
        let light = match self {
            Self::Pq => {
                "st(0,pow(val/maxval,1/78.84375));st(0,100*pow(max(ld(0)-0.8359375,0)/(18.\
                 8515625-18.6875*ld(0)),6.2773946))"
            }
            Self::Hlg => {
                "st(0,val/maxval);st(0,10*pow(if(lt(ld(0),0.5),ld(0)*ld(0)/3,(exp((ld(0)-0.\
                 5599107)/0.1788328)+0.2846689)/12),1.2))"
            }
        };

        let table = |curve: &str| format!("lutrgb=r='{curve}':g='{curve}':b='{curve}'");
        [
            "scale=in_color_matrix=bt2020,format=gbrp16le",
            // Light up to 0.6 is unchanged. All that is brighter shares the rest of the range.
            &table(&format!("{light};maxval*if(lt(ld(0),0.6),ld(0),1-0.16/(ld(0)-0.2))")),
            // Converts the primaries, by ITU-R BT.2407.
            "colorchannelmixer=1.6605:-0.5876:-0.0728:0:-0.1246:1.1329:-0.0083:0:-0.0182:-0.1006:\
             1.1187",
            &table("maxval*pow(val/maxval,1/2.4)"),
            "setparams=color_primaries=bt709:color_trc=bt709",
        ]
        .join(",")
    }
}

/// The filter for pictures of this size that may be interlaced.
#[must_use]
pub fn deinterlace_filter(width: u32, height: u32) -> &'static str {
    if width.min(height) < DEINTERLACE_SIDE_MIN { "null" } else { DEINTERLACE }
}

/// A picture as it is displayed: rotated, and with square pixels.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Picture {
    pub width: u32,
    pub height: u32,
    pub hdr: Option<Hdr>,
}

/// Whether the init segment of a video track asks for a rotation.
#[must_use]
pub fn is_turned(init: &[u8]) -> bool {
    let tail = [b"moov", b"trak", b"tkhd"]
        .into_iter()
        .try_fold(init, find)
        .and_then(<[u8]>::last_chunk::<44>);
    // Without a rotation the matrix at the end of `tkhd` begins with 1.0, in 16.16 bits.
    tail.is_some_and(|matrix| u32_at(matrix, 0) != Some(1 << 16))
}

/// The level of a video track in Dolby Vision's profile 5, by its init segment. Unlike the other
/// profiles it has colours of its own, which look green and purple to an ordinary decoder.
#[must_use]
pub fn dolby_vision_5_level(init: &[u8]) -> Option<u8> {
    let record = find_in_visual_entry(find(find(init, b"moov")?, b"trak")?, b"dvcC")?;

    // Two bytes of version come before seven bits of profile and six of level.
    let [_, _, first, second] = *record.first_chunk()?;
    (first >> 1 == 5).then_some((first & 1) << 5 | second >> 3)
}

impl Picture {
    /// The nearest even size at the scale `to` / `from`, which is 1 at most.
    #[must_use]
    pub fn scaled(self, to: u32, from: u32) -> (u32, u32) {
        let from = from.max(1);
        let side = |pixels: u32| {
            let scaled = pixels.saturating_mul(to.min(from)) / from;
            let even = (scaled + 1).min(pixels) & !1;
            even.max(2)
        };
        (side(self.width), side(self.height))
    }

    /// Reads the init segment of a video track.
    #[must_use]
    pub fn from_init(init: &[u8]) -> Option<Self> {
        let trak = find(find(init, b"moov")?, b"trak")?;

        // The box ends with a matrix of 3 by 3 and the size, in 16.16 bits. The matrix of a quarter
        // turn begins with 0.
        let tail: &[u8; 44] = find(trak, b"tkhd")?.last_chunk()?;
        let pixels =
            |at| Some(u32_at(tail, at)?.saturating_add(0x8000) >> 16).filter(|pixels| *pixels > 0);
        let (width, height) = if u32_at(tail, 0)? == 0 {
            (pixels(40)?, pixels(36)?)
        } else {
            (pixels(36)?, pixels(40)?)
        };

        // 16 and 18 are the transfer characteristics of PQ and HLG (ITU-T H.273).
        let hdr =
            match find_in_visual_entry(trak, b"colr").and_then(|colr| colr.strip_prefix(b"nclx")) {
                Some([_, _, 0, 16, ..]) => Some(Hdr::Pq),
                Some([_, _, 0, 18, ..]) => Some(Hdr::Hlg),
                _ => None,
            };
        Some(Self { width, height, hdr })
    }
}

/// ffmpeg's name for the format of an image that can be a poster.
#[must_use]
pub fn poster_codec(image: &[u8]) -> Option<&'static str> {
    match image {
        [0xff, 0xd8, 0xff, ..] => Some("mjpeg"),
        [0x89, b'P', b'N', b'G', ..] => Some("png"),
        [b'R', b'I', b'F', b'F', _, _, _, _, b'W', b'E', b'B', b'P', ..] => Some("webp"),
        _ => None,
    }
}
