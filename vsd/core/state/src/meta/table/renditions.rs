//! Renditions that are made piece by piece: what is stored of each, who waits for which piece, and
//! who makes it.
//!
//! The pieces of an unfinished rendition are its *draft*. They are in a hidden track of the asset, so
//! repair, moves and garbage collection treat them like any other chunks.

use std::{fmt, ops::Range};

use bytes::Bytes;
use serde::{Deserialize, Serialize};
use vs_core::{
    id::{AssetId, JobId, NodeId},
    manifest::Track,
    media::rendition::Rendition,
    running_hash::RunningHash,
};

use super::clock::ClusterTime;
use crate::meta::{
    table_def::{TableDef, key, load, page},
    view::{Read, View},
};

/// Most renditions that are watched or being made.
pub const ENCODINGS_MAX: usize = 1_000;
/// Most places in one rendition that viewers are at. The oldest gives way.
pub const WANTS_MAX: usize = 32;
/// Most runs of ffmpeg that work on one rendition.
pub const LEASES_MAX: usize = 256;
/// How long a want counts, and how long an encoding is active after its last change.
pub const ACTIVE_MS: u64 = 15_000;
/// How long the pieces of a quick rendition are kept for a viewer who has paused.
pub const QUICK_KEEP_MS: u64 = 6 * 3_600_000;

/// An encoder of H.264.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum EncoderKind {
    Nvenc,
    Qsv,
    Vaapi,
    X264,
}

impl fmt::Display for EncoderKind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Nvenc => "nvenc",
            Self::Qsv => "qsv",
            Self::Vaapi => "vaapi",
            Self::X264 => "x264",
        })
    }
}

/// Workers can share a rendition if they have this in common.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct EncoderId {
    pub kind: EncoderKind,
    /// The fingerprint of the parameter sets that the encoder wrote in its trial.
    pub fingerprint: u64,
}

/// How a video rendition is made of its source. All pieces of a draft follow the same rules.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum RenditionRules {
    /// Keeps every frame, and leaves the colours to ffmpeg. Drafts from before command version 25 have these.
    #[default]
    V1,
    /// Keeps at most 60 frames a second, names the colours, and keeps the marks of 360-degree and stereo video.
    V2,
}

impl RenditionRules {
    #[allow(clippy::trivially_copy_pass_by_ref, reason = "serde passes a reference")]
    pub fn is_v1(&self) -> bool {
        *self == Self::V1
    }
}

/// Numbers of pieces, as sorted ranges that do not touch.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct PieceSet(Vec<Range<u32>>);

impl PieceSet {
    pub fn contains(&self, piece: u32) -> bool {
        self.first_missing(piece) != piece
    }

    /// The first number from this one on that is not in the set.
    pub fn first_missing(&self, from: u32) -> u32 {
        self.0.iter().find(|range| range.contains(&from)).map_or(from, |range| range.end)
    }

    pub fn count(&self) -> u32 {
        self.0.iter().map(|range| range.end - range.start).sum()
    }

    pub fn insert(&mut self, pieces: Range<u32>) {
        let from = self.0.partition_point(|range| range.end < pieces.start);
        let to = self.0.partition_point(|range| range.start <= pieces.end);

        let touching = self.0.drain(from..to);
        let joined = touching.fold(pieces, |a, b| a.start.min(b.start)..a.end.max(b.end));
        self.0.insert(from, joined);
    }
}

/// What an asset knows of one rendition. The default is one of which nothing was made yet.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RenditionRecord {
    /// A counter in the rendition's URLs, incremented whenever stored pieces are discarded.
    pub generation: u32,
    /// Audio has none.
    pub encoder: Option<EncoderId>,
    /// The init segment, which holds the parameter sets. It is stored with the first piece.
    pub init: Bytes,
    /// How many pieces the whole has.
    pub pieces: u32,
    pub stored: PieceSet,
    /// The hash of the draft's track, which the next piece continues.
    pub draft_hash: RunningHash,
    /// Whether the track of this name consists of the pieces. The draft is gone then.
    pub is_finished: bool,
    /// Why the rendition cannot be made.
    pub failure: Option<String>,
    /// They count only once the rendition [is begun](Self::is_begun).
    #[serde(default, skip_serializing_if = "RenditionRules::is_v1")]
    pub rules: RenditionRules,
}

impl RenditionRecord {
    /// Whether a worker has had a lease on its pieces.
    pub fn is_begun(&self) -> bool {
        self.pieces > 0
    }

    pub fn has_draft(&self) -> bool {
        !self.is_finished && self.stored.count() > 0
    }

    /// Whether the draft has all pieces.
    pub fn is_complete(&self) -> bool {
        self.has_draft() && self.stored.count() == self.pieces
    }
}

/// The rendition that this track is the draft of. The track's name is `RENDITION.GENERATION`.
pub fn rendition_of_draft(track: &Track) -> Option<&str> {
    if track.is_draft() { track.name.split('.').next() } else { None }
}

/// One rendition of one asset.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct RenditionKey {
    pub asset: AssetId,
    pub name: String,
}

impl RenditionKey {
    pub(crate) fn row_id(&self) -> (AssetId, String) {
        (self.asset, self.name.clone())
    }

    pub fn is_quick(&self) -> bool {
        Rendition::from_name(&self.name).is_some_and(|rendition| rendition.is_quick())
    }
}

/// A viewer has asked for this piece, and will ask for those after it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Want {
    pub piece: u32,
    pub until: ClusterTime,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct LeaseId {
    pub node: NodeId,
    /// The node counts it.
    pub serial: u64,
}

/// Consecutive pieces that one run of ffmpeg makes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PieceLease {
    pub id: LeaseId,
    /// The leased pieces that are not stored yet.
    pub pieces: Range<u32>,
    /// `None` if it was taken for a viewer.
    pub job: Option<JobId>,
    pub until: ClusterTime,
}

/// A rendition that is watched or being made.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Encoding {
    pub key: RenditionKey,
    /// The oldest is first.
    pub wants: Vec<Want>,
    pub leases: Vec<PieceLease>,
    pub last_active: ClusterTime,
}

impl Encoding {
    /// The pieces that viewers have asked for lately.
    pub fn wanted(&self, now: ClusterTime) -> impl Iterator<Item = u32> {
        self.wants.iter().filter(move |want| now <= want.until).map(|want| want.piece)
    }

    pub fn is_active(&self, now: ClusterTime) -> bool {
        !self.leases.is_empty() || now <= self.last_active.plus_ms(ACTIVE_MS)
    }

    /// Whether housekeeping removes it.
    pub(crate) fn has_expired(&self, now: ClusterTime) -> bool {
        let is_kept = self.key.is_quick() && now <= self.last_active.plus_ms(QUICK_KEEP_MS);
        !self.is_active(now) && !is_kept
    }
}

pub(crate) struct Encodings;

impl TableDef for Encodings {
    const TAG: u8 = 0x26;
    type Id = (AssetId, String);
    type Value = Encoding;
}

/// What a node can encode, and how fast.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct WorkerRecord {
    /// The one that it prefers is first.
    pub encoders: Vec<EncoderId>,
    /// The combined throughput of all the worker's runs, or `None` until it is measured.
    pub pixels_per_s: Option<u64>,
}

pub(crate) struct Workers;

impl TableDef for Workers {
    const TAG: u8 = 0x45;
    type Id = NodeId;
    type Value = WorkerRecord;
}

impl View<'_> {
    pub fn encoding(&self, key: &RenditionKey) -> Read<Option<Encoding>> {
        load::<Encodings>(self.tables, &key.row_id())
    }

    /// The renditions that are watched or being made.
    pub fn encodings(&self) -> Read<Vec<Encoding>> {
        self.encodings_under(&[Encodings::TAG])
    }

    pub fn encodings_of(&self, asset: AssetId) -> Read<Vec<Encoding>> {
        self.encodings_under(&key::<Encodings>(&asset))
    }

    fn encodings_under(&self, prefix: &[u8]) -> Read<Vec<Encoding>> {
        let rows = page::<Encodings>(self.tables, prefix, None, ENCODINGS_MAX)?;
        Ok(rows.into_iter().map(|(_, encoding)| encoding).collect())
    }

    /// Whether the asset is likely to get more pieces, each of which would end a migration.
    pub fn is_being_encoded(&self, asset: AssetId) -> Read<bool> {
        let now = self.cluster_time()?;
        Ok(self.encodings_of(asset)?.iter().any(|encoding| encoding.is_active(now)))
    }

    pub fn worker(&self, node: NodeId) -> Read<WorkerRecord> {
        Ok(load::<Workers>(self.tables, &node)?.unwrap_or_default())
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::meta::table_def::test::round_trip;

    fn encoding((asset, name, piece): (u64, String, u32)) -> ((AssetId, String), Encoding) {
        let until = ClusterTime(asset);
        let id = LeaseId { node: NodeId(1), serial: asset };
        let encoding = Encoding {
            key: RenditionKey { asset: AssetId(asset), name },
            wants: vec![Want { piece, until }],
            leases: vec![PieceLease { id, pieces: 0..piece, job: Some(JobId(1)), until }],
            last_active: until,
        };
        (encoding.key.row_id(), encoding)
    }

    fn worker((node, pixels_per_s): (u64, Option<u64>)) -> (NodeId, WorkerRecord) {
        let encoders = vec![EncoderId { kind: EncoderKind::Qsv, fingerprint: node }];
        (NodeId(node), WorkerRecord { encoders, pixels_per_s })
    }

    proptest! {
        #[test]
        fn encodings_round_trip([a, b] in prop::array::uniform2((0..3u64, "[a-z0-9-]{1,9}", any::<u32>()))) {
            round_trip::<Encodings>(encoding(a), encoding(b));
        }

        #[test]
        fn workers_round_trip(a: (u64, Option<u64>), b: (u64, Option<u64>)) {
            round_trip::<Workers>(worker(a), worker(b));
        }
    }
}
