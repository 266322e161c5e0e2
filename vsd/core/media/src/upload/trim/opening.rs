//! The frames between the cut and the first keyframe, which are encoded anew.

use bytes::Bytes;
use vs_core::media::mp4::{Header, Mp4Piece, Sample, Splitter};

use super::parameter_sets::OPENING_ID;

/// ffmpeg's decoders of AV1 also give the frames that an edit list hides. Their times are negative.
pub(crate) const AV1_CUT_FILTER: &str = "trim=start=0";

/// What the encoder of an opening has to know of the source.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SourceCoding {
    /// The profile as ffprobe names it.
    pub(crate) profile: String,
    /// How many frames its decoder holds back.
    pub(crate) reordered_frames: u32,
}

/// The arguments of ffmpeg that encode an opening for this codec, nearly without loss. `None` if it
/// has no encoder.
pub(crate) fn encoder_args(codec: &str, source: &SourceCoding) -> Option<String> {
    Some(match codec {
        "h264" => {
            // Playlists name the source's profile. A decoder that suddenly has to hold back more
            // frames loses one, so the opening reorders as many as the source does.
            let profile = match source.profile.as_str() {
                "Baseline" | "Constrained Baseline" => "-profile:v baseline",
                "Main" => "-profile:v main",
                _ => "",
            };
            let b_frames = source.reordered_frames.min(2);
            format!(
                "libx264 -preset veryfast -crf 16 -threads 2 {profile} -bf {b_frames} \
                 -x264-params sps-id={OPENING_ID}"
            )
        }
        "hevc" => "libx265 -preset superfast -crf 18 -tag:v hvc1 \
                   -x265-params bframes=0:open-gop=0:info=0:pools=2:log-level=error"
            .to_owned(),
        "vp9" => "libvpx-vp9 -deadline realtime -cpu-used 8 -crf 18 -b:v 0 -threads 2".to_owned(),
        "av1" => format!(
            "libaom-av1 -usage realtime -cpu-used 8 -crf 18 -b:v 0 -threads 2 -vf {AV1_CUT_FILTER}"
        ),
        _ => return None,
    })
}

/// The encoded frames in the order of decoding. Their times say only in which order they are shown.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Opening {
    pub(super) init: Bytes,
    pub(super) frames: Vec<Sample>,
}

impl Opening {
    /// Reads what the encoder has written. `None` unless that is MP4 with this many frames.
    pub(crate) fn read(mp4: &[u8], frames: usize) -> Option<Self> {
        let mut opening = Self::default();
        for piece in Splitter::default().push(mp4).ok()? {
            match piece {
                Mp4Piece::Init(init) => opening.init = init,
                Mp4Piece::Fragment(fragment) => {
                    opening.frames.extend(fragment.samples(&Header::of_init(&opening.init)?)?);
                }
            }
        }
        Some(opening).filter(|opening| opening.frames.len() == frames)
    }
}
