//! Renditions: tracks that are encoded from other tracks of a video. The name of the track says
//! which one it is.

use std::fmt;

use crate::{
    error::{ErrorCode, Failure},
    manifest::Track,
};

/// The quality ladder: lines of the picture, and the highest bitrate in kbit/s.
pub const LADDER: [(u32, u64); 4] = [(360, 500), (480, 1_000), (720, 2_500), (1_080, 5_000)];

/// A kind of rendition. It is displayed as the name of its track.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Rendition {
    /// `a0-aac`: an audio track as AAC, with two channels at most.
    Aac { source: String },
    /// `360p-quick`: H.264 that stands in while a larger size is too slow to wait for. It is made
    /// only where somebody watches, and never becomes a track.
    Quick { lines: u32 },
    /// `720p`: the first video track as H.264, within a frame of 16:9 that has this many lines.
    H264 { lines: u32 },
}

impl Rendition {
    /// The rendition that a track of this name is, if it is one.
    #[must_use]
    pub fn from_name(name: &str) -> Option<Self> {
        if let Some(source) = name.strip_suffix("-aac") {
            let is_audio_track = source.strip_prefix('a')?.parse::<u8>().is_ok();
            return is_audio_track.then(|| Self::Aac { source: source.to_owned() });
        }
        if let Some(lines) = name.strip_suffix("p-quick") {
            return Some(Self::Quick { lines: lines.parse().ok()? });
        }
        Some(Self::H264 { lines: name.strip_suffix('p')?.parse().ok()? })
    }

    /// Whether a track is a rendition whose source is among `tracks`. An AAC rendition outlives the
    /// removal of its source, and is then the only copy of that audio.
    #[must_use]
    pub fn can_be_remade(track: &Track, tracks: &[Track]) -> bool {
        match Self::from_name(&track.name) {
            Some(Self::Aac { source }) => tracks.iter().any(|other| other.name == source),
            rendition => rendition.is_some(),
        }
    }

    /// `None` for audio.
    #[must_use]
    pub fn lines(&self) -> Option<u32> {
        match *self {
            Self::Aac { .. } => None,
            Self::Quick { lines } | Self::H264 { lines } => Some(lines),
        }
    }

    #[must_use]
    pub fn is_quick(&self) -> bool {
        matches!(self, Self::Quick { .. })
    }

    /// Reads `none`, `auto` or a list such as `720p,480`.
    ///
    /// # Errors
    /// When the list has something else than a step of the ladder or the AAC of an audio track.
    pub fn parse_list(text: &str) -> Result<Vec<Self>, Failure> {
        match text {
            "" | "none" => Ok(Vec::new()),
            "auto" => Ok(Self::ladder().to_vec()),
            list => list.split(',').map(str::trim).map(Self::parse_item).collect(),
        }
    }

    /// Reads one item of a list. The `p` of a size may be left out.
    fn parse_item(name: &str) -> Result<Self, Failure> {
        match Self::from_name(name).or_else(|| Self::from_name(&format!("{name}p"))) {
            Some(aac @ Self::Aac { .. }) => Ok(aac),
            Some(step) if Self::ladder().contains(&step) => Ok(step),
            _ => Err(Failure::new(ErrorCode::Invalid, format!("unknown rendition `{name}`"))
                .because("expected 1080p, 720p, 480p or 360p, or a0-aac for audio track a0")
                .hint("`auto` creates every size up to the video's resolution")),
        }
    }

    fn ladder() -> [Self; LADDER.len()] {
        LADDER.map(|(lines, _)| Self::H264 { lines })
    }
}

impl fmt::Display for Rendition {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Aac { source } => write!(f, "{source}-aac"),
            Self::Quick { lines } => write!(f, "{lines}p-quick"),
            Self::H264 { lines } => write!(f, "{lines}p"),
        }
    }
}
