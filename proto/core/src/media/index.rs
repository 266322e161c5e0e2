//! The fragment index of a video or audio track: where each fragment begins, when, and whether
//! playing can start there.
//!
//! It is stored in pages beside the manifest, and depends only on the bytes of the track
//! (`internals/formats.md#fragment-index`).

use serde::{Deserialize, Serialize};

use crate::hash::Hash;

/// Segments on every page but the last.
pub const PAGE_SEGMENTS: u32 = 64;

/// What the first frame of a fragment is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum FragmentStart {
    /// The fragment cannot be decoded without earlier frames.
    #[serde(rename = "d")]
    Dependent,
    /// The start of an open GOP or of a gradual refresh. ffmpeg can start here, browsers cannot.
    #[serde(rename = "r")]
    RecoveryPoint,
    /// An IDR picture, a keyframe of another codec, or audio.
    #[serde(rename = "k")]
    Key,
}

impl FragmentStart {
    #[must_use]
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Dependent => "dependent",
            Self::RecoveryPoint => "recovery_point",
            Self::Key => "key",
        }
    }
}

/// The entry of one fragment.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FragmentRef {
    /// Bytes of the segment before its `moof`.
    #[serde(rename = "o")]
    pub offset: u32,
    /// When its earliest frame is shown.
    #[serde(rename = "t")]
    pub time_us: u64,
    #[serde(rename = "s")]
    pub start: FragmentStart,
}

/// The entries of up to [`PAGE_SEGMENTS`] consecutive segments.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct IndexPage {
    /// The SHA-256 of the track.
    pub track: Hash,
    pub no: u32,
    /// The fragments of each segment.
    pub segments: Vec<Vec<FragmentRef>>,
}
