//! The manifest: the tracks, segments and chunks of an asset.
//!
//! It has a head with the tracks, and for each track parts of at most [`PART_BYTES_MAX`] that are
//! committed during the upload. A part is immutable and named by the SHA-256 of its encoded form
//! ([`crate::codec`]), so it can be cached and verified anywhere.
//!
//! Invariants:
//! - Parts of a track are numbered from 0 without a gap, and so are its segments across parts.
//! - The bytes of a track are its init segment followed by its segments' chunks in order.
//! - No chunk is longer than [`CHUNK_BYTES_MAX`].
//! - The chunks of a [derived](crate::derived) original are listed like any others, and are stored
//!   nowhere.

use serde::{Deserialize, Serialize};

use crate::{
    codec::{self, DecodeError},
    crc::Crc,
    hash::{ChunkHash, Hash},
    id::{AssetId, Ballot, Epoch, NodeId, TierId, Version},
    layout::Scheme,
    limit::{CHUNK_BYTES_MAX, PART_BYTES_MAX, RECIPE_BYTES_MAX},
    media::{
        details::{TrackDetails, TrackFlag},
        language::LanguageTag,
        picture::Picture,
    },
};

/// Name of the track with the uploaded file.
pub const ORIGINAL_TRACK: &str = "original";
/// Name of the hidden track with the recipes of a derived original.
pub const REST_TRACK: &str = "rest";

/// The codec of a hidden track with pieces of an unfinished rendition.
pub const DRAFT_CODEC: &str = "pieces";
/// The beginning of the note on a stream for which no track was made.
pub const LEFT_OUT: &str = "kept in the original only";
/// Name of the track with the poster image.
pub const POSTER_TRACK: &str = "poster";

/// Returns the name of a picture's track without its number. Videos that share a file may each have a poster, and their
/// tracks are named `poster`, `poster-2` and so on.
#[must_use]
pub fn picture_role(track_name: &str) -> &str {
    match track_name.rsplit_once('-') {
        Some((role, number)) if number.parse::<u32>().is_ok() => role,
        _ => track_name,
    }
}

/// What a track contains.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum TrackKind {
    Original,
    Video,
    Audio,
    Subtitle,
    /// One image: the poster, or other artwork.
    Poster,
    /// A track that is stored but not listed: the recipes of a derived original, a track that a user has removed but that the
    /// original is rebuilt from, or a [draft](Track::is_draft).
    Hidden,
}

impl TrackKind {
    #[must_use]
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Original => ORIGINAL_TRACK,
            Self::Video => "video",
            Self::Audio => "audio",
            Self::Subtitle => "subtitle",
            Self::Poster => POSTER_TRACK,
            Self::Hidden => "hidden",
        }
    }

    #[must_use]
    pub fn from_name(name: &str) -> Option<Self> {
        let all =
            [Self::Original, Self::Video, Self::Audio, Self::Subtitle, Self::Poster, Self::Hidden];
        all.into_iter().find(|kind| kind.as_str() == name)
    }

    /// Whether such a track is fragmented MP4.
    #[must_use]
    pub fn is_audio_or_video(self) -> bool {
        matches!(self, Self::Video | Self::Audio)
    }
}

/// Hash and length of a chunk.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ChunkRef {
    #[serde(rename = "h")]
    pub hash: ChunkHash,
    #[serde(rename = "n")]
    pub bytes: u32,
}

/// A playable unit of a track, or a range of the original file.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Segment {
    /// Start time in the video; 0 for the original.
    #[serde(rename = "s")]
    pub start_us: u64,
    #[serde(rename = "d")]
    pub duration_us: u64,
    #[serde(rename = "c")]
    pub chunks: Vec<ChunkRef>,
}

impl Segment {
    /// The length of all its chunks.
    #[must_use]
    pub fn bytes(&self) -> u64 {
        self.chunks.iter().map(|chunk| u64::from(chunk.bytes)).sum()
    }
}

/// Parity of a stripe. Stripes are counted over the whole track.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct StripeParity {
    pub stripe: u64,
    pub chunks: Vec<ChunkRef>,
}

/// A replica that is not at its location, or is still missing.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MisplacedReplica {
    pub chunk: ChunkHash,
    /// The node that should hold it.
    #[serde(rename = "place")]
    pub location: NodeId,
    /// The node that holds it instead; none if it is missing.
    #[serde(rename = "stand_in")]
    pub handoff: Option<NodeId>,
}

/// Where the recipes of a derived part are in the track [`REST_TRACK`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PartRecipes {
    /// Where the first one begins. The others follow without a gap.
    pub offset: u64,
    /// The length of the recipe of each chunk, in order.
    pub lengths: Vec<u32>,
    /// The CRC-32C of each chunk, as the proof has found it. Earlier releases recorded none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub crcs: Vec<Crc>,
}

impl PartRecipes {
    /// Where the last one ends.
    #[must_use]
    pub fn end(&self) -> u64 {
        self.lengths.iter().fold(self.offset, |end, length| end.saturating_add((*length).into()))
    }
}

/// One [object](crate::tier) of an asset.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct ObjectId {
    /// The random number under which its writer owned the prefix.
    pub claim: u64,
    /// The pending version that it was written for.
    pub version: Version,
    /// Counted over all tracks of that version.
    pub no: u32,
}

/// Where the chunks of a part are in a tier.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TieredPart {
    pub tier: TierId,
    /// The id of the part's first object. Its other objects are numbered consecutively.
    pub first: ObjectId,
    /// How many chunks each object has.
    pub chunk_counts: Vec<usize>,
}

/// The sum of the [`TieredPart`]s of a track.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TieredTrack {
    pub tier: TierId,
    pub objects: u32,
}

/// A run of segments of one track.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Part {
    pub track: String,
    #[serde(rename = "no")]
    pub index: u32,
    /// Number of the first segment, counted over the whole track.
    pub first_segment: u32,
    pub segments: Vec<Segment>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub parity: Vec<StripeParity>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[serde(rename = "displaced")]
    pub misplaced: Vec<MisplacedReplica>,
    /// Present if its chunks are derived instead of stored.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub recipes: Option<PartRecipes>,
    /// Present if its chunks are in a tier instead of on nodes.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub tiered: Option<TieredPart>,
}

impl Part {
    /// A part of this track that has no segments yet.
    pub fn empty(track: &Track, index: u32, first_segment: u32) -> Self {
        Self {
            track: track.name.clone(),
            index,
            first_segment,
            segments: Vec::new(),
            parity: Vec::new(),
            misplaced: Vec::new(),
            recipes: None,
            tiered: None,
        }
    }

    /// Returns the part's data chunks in play order.
    pub fn chunks(&self) -> impl Iterator<Item = &ChunkRef> {
        self.segments.iter().flat_map(|segment| &segment.chunks)
    }

    /// Whether its chunks are rebuilt from other tracks, so that no node stores them.
    #[must_use]
    pub fn is_derived(&self) -> bool {
        self.recipes.is_some()
    }

    /// Whether nodes store its chunks.
    #[must_use]
    pub fn is_on_nodes(&self) -> bool {
        !self.is_derived() && self.tiered.is_none()
    }

    /// The encoded part and its hash.
    #[must_use]
    pub fn encode(&self) -> (Vec<u8>, Hash) {
        let bytes = codec::encode(self);
        let hash = Hash::of(&bytes);
        (bytes, hash)
    }

    /// Decodes a part and checks its limits. The caller checks the hash.
    ///
    /// # Errors
    /// When the bytes are no valid part.
    pub fn decode(bytes: &[u8]) -> Result<Self, DecodeError> {
        if bytes.len() > PART_BYTES_MAX {
            return Err(DecodeError::Damaged(format!(
                "{} bytes is too long for a part",
                bytes.len()
            )));
        }

        let part: Self = codec::decode(bytes)?;

        let chunks = part
            .segments
            .iter()
            .flat_map(|s| &s.chunks)
            .chain(part.parity.iter().flat_map(|p| &p.chunks));
        let has_valid_length = |chunk: &ChunkRef| {
            chunk.bytes > 0 && usize::try_from(chunk.bytes).is_ok_and(|n| n <= CHUNK_BYTES_MAX)
        };
        if !chunks.into_iter().all(has_valid_length) {
            return Err(DecodeError::Damaged("invalid chunk length".to_owned()));
        }

        let is_impossible = |segment: &Segment| {
            segment.chunks.is_empty() || segment.start_us.checked_add(segment.duration_us).is_none()
        };
        if part.segments.iter().any(is_impossible) {
            return Err(DecodeError::Damaged("invalid segment".to_owned()));
        }
        if !part.has_valid_recipes() {
            return Err(DecodeError::Damaged("its recipes do not match its chunks".to_owned()));
        }
        if !part.has_valid_objects() {
            return Err(DecodeError::Damaged("its objects do not match its chunks".to_owned()));
        }
        Ok(part)
    }

    /// In a tier, each chunk is in one object, and nothing describes chunks on nodes.
    fn has_valid_objects(&self) -> bool {
        let Some(TieredPart { chunk_counts, .. }) = &self.tiered else { return true };
        chunk_counts.iter().copied().fold(0, usize::saturating_add) == self.chunks().count()
            && !chunk_counts.contains(&0)
            && !self.is_derived()
            && self.parity.is_empty()
            && self.misplaced.is_empty()
    }

    /// A derived part has a recipe for each chunk, and nothing that describes stored chunks.
    fn has_valid_recipes(&self) -> bool {
        let Some(recipes) = &self.recipes else { return true };
        let has_valid_length = |length: &u32| (1..=RECIPE_BYTES_MAX).contains(&(*length as usize));

        recipes.lengths.len() == self.chunks().count()
            && recipes.lengths.iter().all(has_valid_length)
            && self.parity.is_empty()
            && self.misplaced.is_empty()
    }
}

/// A part as the head lists it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PartRef {
    pub hash: Hash,
    /// Length of the encoded part.
    pub bytes: u32,
    pub first_segment: u32,
    pub segments: u32,
}

/// A track that a derived original copies bytes from.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SourceRef {
    pub name: String,
    pub sha256: Hash,
}

/// A CMAF stream of an asset, or the uploaded file.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Track {
    /// Unique within the asset: `original`, `v0`, `a0-eng`, `s0-deu` …
    pub name: String,
    pub kind: TrackKind,
    /// Codec by ffmpeg's name (`h264`, `opus`, `webvtt`); the container's for the original.
    pub codec: String,
    /// ISO 639-2 code where the source names one.
    #[serde(default)]
    pub language: Option<String>,
    /// Codec of the source stream, if it was transcoded.
    #[serde(default)]
    pub transcoded_from: Option<String>,
    #[serde(default)]
    pub width: u32,
    #[serde(default)]
    pub height: u32,
    /// Frames per second in thousandths; 0 if unknown or not a video.
    #[serde(default)]
    pub fps_milli: u32,
    #[serde(default)]
    pub sample_rate: u32,
    #[serde(default)]
    pub channels: u32,
    #[serde(default)]
    pub duration_us: u64,
    /// All bytes of the track, init segment included.
    pub bytes: u64,
    pub segments: u32,
    pub chunks: u64,
    /// Bytes of parity, which `bytes` and `chunks` do not include; 0 if replicated.
    #[serde(default)]
    pub parity_bytes: u64,
    /// The init segment (CMAF header); empty for the original and for text.
    #[serde(with = "serde_bytes", default)]
    pub init: Vec<u8>,
    /// Hash of the whole track in play order.
    pub sha256: Hash,
    /// The writer whose parts belong to the track.
    pub ballot: Ballot,
    #[serde(default)]
    pub parts: Vec<PartRef>,
    /// The tracks that a derived original is rebuilt from, as its recipes number them. Empty if the
    /// track is stored.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub sources: Vec<SourceRef>,
    #[serde(default, skip_serializing_if = "TrackDetails::is_empty")]
    pub details: TrackDetails,
    /// Present if it is in a tier. Clients are not told, since any node answers for its chunks.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub tiered: Option<TieredTrack>,
}

impl Track {
    /// An empty track.
    #[must_use]
    pub fn new(name: impl Into<String>, kind: TrackKind, codec: impl Into<String>) -> Self {
        Self {
            name: name.into(),
            kind,
            codec: codec.into(),
            language: None,
            transcoded_from: None,
            width: 0,
            height: 0,
            fps_milli: 0,
            sample_rate: 0,
            channels: 0,
            duration_us: 0,
            bytes: 0,
            segments: 0,
            chunks: 0,
            parity_bytes: 0,
            init: Vec::new(),
            sha256: Hash([0; 32]),
            ballot: Ballot(0),
            parts: Vec::new(),
            sources: Vec::new(),
            details: TrackDetails::default(),
            tiered: None,
        }
    }

    /// Returns the track's language with script and region, if it has a known one.
    #[must_use]
    pub fn language_tag(&self) -> Option<LanguageTag> {
        LanguageTag::parse(self.details.language_tag.as_ref().or(self.language.as_ref())?)
    }

    /// Whether a user may have added the track. Subtitles from the uploaded file name their source
    /// codec, unless that is WebVTT.
    #[must_use]
    pub fn may_be_added(&self) -> bool {
        self.kind == TrackKind::Poster
            || (self.kind == TrackKind::Subtitle && self.transcoded_from.is_none())
    }

    /// Whether the track is the picture with this [role](picture_role), and is not hidden.
    #[must_use]
    pub fn is_picture(&self, role: &str) -> bool {
        self.kind == TrackKind::Poster
            && picture_role(&self.name) == role
            && !self.has_flag(TrackFlag::Hidden)
    }

    #[must_use]
    pub fn has_flag(&self, flag: TrackFlag) -> bool {
        self.details.flags.contains(&flag)
    }

    /// Whether it has pieces of an unfinished rendition, in the order in which they were made.
    /// Clients are not told of such a track.
    #[must_use]
    pub fn is_draft(&self) -> bool {
        self.kind == TrackKind::Hidden && self.codec == DRAFT_CODEC
    }

    /// Whether it is rebuilt from other tracks, and takes no space itself.
    #[must_use]
    pub fn is_derived(&self) -> bool {
        !self.sources.is_empty()
    }

    #[must_use]
    pub fn tier(&self) -> Option<TierId> {
        self.tiered.map(|tiered| tiered.tier)
    }

    /// The picture as it is displayed. The fields `width` and `height` are what the probe of the
    /// file reported, which may be without rotation and pixel aspect ratio.
    #[must_use]
    pub fn picture(&self) -> Picture {
        let probed = Picture { width: self.width, height: self.height, hdr: None };
        let seen = Picture::from_init(&self.init).unwrap_or(probed);
        // Scalers leave pixels that are almost square, and 640x360 should not become 641x360.
        let is_close = seen.width.abs_diff(self.width) <= self.width / 100
            && seen.height.abs_diff(self.height) <= 1;
        if is_close { Picture { hdr: seen.hdr, ..probed } } else { seen }
    }

    /// Mean bitrate in bit/s; 0 when the track has no duration.
    #[must_use]
    pub fn bitrate_bps(&self) -> u64 {
        let bits = u128::from(self.bytes) * 8_000_000;
        bits.checked_div(u128::from(self.duration_us))
            .and_then(|rate| u64::try_from(rate).ok())
            .unwrap_or(0)
    }
}

/// What a reader needs before it loads parts.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct ManifestHead {
    pub asset: AssetId,
    pub version: Version,
    pub scheme: Scheme,
    /// The epoch by which the asset is placed.
    #[serde(rename = "since")]
    pub placement_epoch: Epoch,
    pub tracks: Vec<Track>,
}

/// Divides `bytes` into as few near-equal chunks as possible, none longer than `chunk_bytes_max`.
#[must_use]
pub fn chunk_lengths(bytes: usize, chunk_bytes_max: usize) -> Vec<usize> {
    let count = bytes.div_ceil(chunk_bytes_max);
    (0..count).map(|i| bytes / count + usize::from(i < bytes % count)).collect()
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn part(chunk_bytes: u32) -> Part {
        let chunks = vec![ChunkRef { hash: Hash::of(b"x"), bytes: chunk_bytes }];
        Part {
            track: "v0".to_owned(),
            index: 0,
            first_segment: 0,
            segments: vec![Segment { start_us: 0, duration_us: 1, chunks }],
            parity: vec![],
            misplaced: vec![],
            recipes: None,
            tiered: None,
        }
    }

    #[test]
    fn parts_decode_and_invalid_ones_are_rejected() {
        let good = part(7);
        let (bytes, hash) = good.encode();
        assert_eq!(hash, Hash::of(&bytes));
        assert_eq!(Part::decode(&bytes), Ok(good));
        for bad in [0, 3 << 20] {
            assert!(Part::decode(&part(bad).encode().0).is_err());
        }
        assert!(Part::decode(&vec![1; PART_BYTES_MAX + 1]).is_err());
    }

    /// If this fails, existing videos are unreadable.
    #[test]
    fn decodes_part_written_by_first_release() {
        let stored = include_bytes!("../golden/part-v1.bin");
        assert_eq!(Part::decode(stored), Ok(part(7)));
    }

    proptest! {
        #[test]
        fn chunks_are_near_equal_and_complete(bytes in 0usize..40_000_000) {
            let lengths = chunk_lengths(bytes, CHUNK_BYTES_MAX);
            prop_assert_eq!(lengths.iter().sum::<usize>(), bytes);
            prop_assert_eq!(lengths.len(), bytes.div_ceil(CHUNK_BYTES_MAX));
            let (min, max) = (lengths.iter().min(), lengths.iter().max());
            prop_assert!(max.zip(min).is_none_or(|(max, min)| max - min <= 1 && *max <= CHUNK_BYTES_MAX));
        }

        #[test]
        fn random_bytes_never_panic(bytes: Vec<u8>) {
            let _ = Part::decode(&bytes);
        }
    }
}
