//! How a copied track can differ from what its file means.

use serde::{Deserialize, Serialize};
use vs_core::hash::Hash;

/// Why a copy of a stream does not play as the file does.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Mismatch {
    /// The container changes the configuration of the codec, and a track has room for only one.
    ConfigChanges,
    /// The copy would have packets that only prepare the decoder for a later edit.
    HiddenPackets,
    RepeatedTimes,
    /// Frames are reordered, but their times are those of decoding.
    MissingOffsets,
    /// The samples of the audio last longer or shorter than its times say.
    AudioDrift,
    /// The packets of a stream that may have one of these faults could not be listed.
    Unchecked,
    /// The header of an `hvc1` track misses parameter sets.
    MissingParameterSets,
    /// The track is the video that plays, although the file marks another one as its default.
    NotDefault,
}

impl Mismatch {
    /// The reason for users.
    #[must_use]
    pub fn reason(self) -> &'static str {
        match self {
            Self::ConfigChanges => "the settings of its codec change within the file",
            Self::HiddenPackets => "the file's edits hide parts of it",
            Self::RepeatedTimes => "some of its frames have the same time",
            Self::MissingOffsets => "its reordered frames have no presentation times",
            Self::AudioDrift => "its length does not agree with its timestamps",
            Self::Unchecked => "its packets could not be checked",
            Self::MissingParameterSets => "its header has no parameter sets",
            Self::NotDefault => "the file's default is another video track",
        }
    }

    /// Whether a new copy would have the same fault.
    #[must_use]
    pub fn needs_transcoding(self) -> bool {
        !matches!(self, Self::MissingParameterSets | Self::NotDefault)
    }
}

/// A stored track that has failed its check. It is named by its hash, so the entry lapses when the track is replaced.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TrackMismatch {
    pub track: Hash,
    pub mismatch: Mismatch,
}
