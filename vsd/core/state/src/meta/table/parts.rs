//! Manifest parts, the misplaced replicas that they name, and fragment indexes.
//!
//! A part is stored under its writer's ballot, so a replaced writer cannot overwrite the parts of
//! its successor.
//!
//! A misplaced replica is on a handoff node, or was not written yet. The rows are valid as long as
//! the asset's record counts any; afterwards housekeeping removes them.

use serde::{Deserialize, Serialize};
use vs_core::{
    hash::Hash,
    id::{AssetId, Ballot, NodeId, Version},
    manifest::{MisplacedReplica, Part, Track},
    media::index::{IndexPage, PAGE_SEGMENTS},
};

use super::assets::AssetRecord;
use crate::meta::{
    kv::TableError,
    table_def::{TableDef, key, load, page},
    view::{Read, View, clamped},
};

/// Longest name of a track, in bytes.
pub const TRACK_NAME_BYTES_MAX: usize = 64;

/// A part as [`vs_core::manifest::Part::encode`] made it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct PartBytes(#[serde(with = "serde_bytes")] pub(crate) Vec<u8>);

/// Asset, version, ballot, track, number.
pub(crate) type PartId = (AssetId, Version, Ballot, String, u32);

#[derive(Debug)]
pub struct Parts;

impl TableDef for Parts {
    const TAG: u8 = 0x21;
    type Id = PartId;
    type Value = PartBytes;
}

/// Pages of fragment indexes. They hold for all versions of an asset.
#[derive(Debug)]
pub struct IndexPages;

impl TableDef for IndexPages {
    const TAG: u8 = 0x25;
    /// Asset, SHA-256 of the track, number.
    type Id = (AssetId, Hash, u32);
    type Value = IndexPage;
}

/// Whether a track can have this name: it is short and has only letters, digits, `-`, `_` and `.`.
pub(crate) fn is_track_name(name: &str) -> bool {
    let fits = |byte: u8| byte.is_ascii_alphanumeric() || matches!(byte, b'-' | b'_' | b'.');
    (1..=TRACK_NAME_BYTES_MAX).contains(&name.len()) && name.bytes().all(fits)
}

pub(crate) struct MisplacedRows;

impl TableDef for MisplacedRows {
    const TAG: u8 = 0x22;
    /// Asset, chunk, the node it belongs on, the handoff node. A chunk of several stripes may have
    /// several handoff nodes for one node.
    type Id = (AssetId, Hash, NodeId, NodeId);
    type Value = ();
}

/// Stands for no handoff node: no node has this id.
const NO_HANDOFF: NodeId = NodeId(0);

/// The id of the row that records a misplaced replica.
pub(crate) fn to_row(
    asset: AssetId,
    replica: &MisplacedReplica,
) -> <MisplacedRows as TableDef>::Id {
    (asset, replica.chunk, replica.location, replica.handoff.unwrap_or(NO_HANDOFF))
}

pub(crate) fn from_row(
    (_, chunk, location, handoff): <MisplacedRows as TableDef>::Id,
) -> MisplacedReplica {
    MisplacedReplica { chunk, location, handoff: (handoff != NO_HANDOFF).then_some(handoff) }
}

impl<'a> View<'a> {
    /// An encoded part.
    pub fn part(
        &self,
        asset: AssetId,
        version: Version,
        ballot: Ballot,
        track: &str,
        no: u32,
    ) -> Read<Option<Vec<u8>>> {
        Ok(load::<Parts>(self.tables, &(asset, version, ballot, track.to_owned(), no))?
            .map(|part| part.0))
    }

    /// A part of a track, if it is stored with the hash that the track names.
    pub fn verified_part(
        &self,
        asset: AssetId,
        version: Version,
        track: &Track,
        no: usize,
    ) -> Read<Option<Part>> {
        let stored = self.part(
            asset,
            version,
            track.ballot,
            &track.name,
            u32::try_from(no).unwrap_or(u32::MAX),
        )?;
        let named = stored
            .filter(|bytes| track.parts.get(no).is_some_and(|named| named.hash == Hash::of(bytes)));
        Ok(named.and_then(|bytes| Part::decode(&bytes).ok()))
    }

    /// A page of a track's fragment index.
    pub fn index_page(&self, asset: AssetId, track: &Track, no: u32) -> Read<Option<IndexPage>> {
        load::<IndexPages>(self.tables, &(asset, track.sha256, no))
    }

    /// The numbers of the pages that are missing from a track's fragment index.
    pub fn missing_index_pages(&self, asset: AssetId, track: &Track) -> Read<Vec<u32>> {
        if !track.kind.is_audio_or_video() {
            return Ok(Vec::new());
        }

        let mut missing = Vec::new();
        for no in 0..track.segments.div_ceil(PAGE_SEGMENTS) {
            if self.tables.get(&key::<IndexPages>(&(asset, track.sha256, no)))?.is_none() {
                missing.push(no);
            }
        }
        Ok(missing)
    }

    /// The parts of an asset's tracks, in order. A missing one is an error: the asset changed
    /// meanwhile, or the tables are damaged.
    pub fn parts_of<'b>(
        &self,
        asset: &'b AssetRecord,
    ) -> impl Iterator<Item = Read<Part>> + use<'a, 'b> {
        let view = *self;
        let numbered = |track: &'b Track| (0..track.parts.len()).map(move |no| (track, no));
        asset.tracks.iter().flat_map(numbered).map(move |(track, no)| {
            view.verified_part(asset.id, asset.version, track, no)?.ok_or_else(|| {
                TableError::Read(format!(
                    "part {no} of track {} of {} is missing",
                    track.name, asset.id
                ))
            })
        })
    }

    /// Replicas of an asset that are missing or on handoff nodes.
    pub fn misplaced_replicas(
        &self,
        asset: AssetId,
        after: Option<&MisplacedReplica>,
        limit: u32,
    ) -> Read<Vec<MisplacedReplica>> {
        if !self.asset(asset)?.is_some_and(|asset| asset.has_misplaced_replicas()) {
            return Ok(Vec::new());
        }

        let after = after.map(|after| to_row(asset, after));
        let found = page::<MisplacedRows>(
            self.tables,
            &key::<MisplacedRows>(&asset),
            after.as_ref(),
            clamped(limit),
        )?;
        Ok(found.into_iter().map(|(row, ())| from_row(row)).collect())
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::meta::table_def::test::round_trip;

    type RawRow = (u64, [u8; 32], u64, Option<u64>);

    fn row(raw: RawRow) -> (<MisplacedRows as TableDef>::Id, ()) {
        let handoff = raw.3.filter(|id| *id > 0).map(NodeId);
        let named = MisplacedReplica { chunk: Hash(raw.1), location: NodeId(raw.2), handoff };
        assert_eq!(from_row(to_row(AssetId(raw.0), &named)), named);
        (to_row(AssetId(raw.0), &named), ())
    }

    type RawPart = (u64, u64, u64, u32, Vec<u8>);

    fn part(raw: RawPart, track: String) -> (PartId, PartBytes) {
        ((AssetId(raw.0), Version(raw.1), Ballot(raw.2), track, raw.3), PartBytes(raw.4))
    }

    proptest! {
        #[test]
        fn misplaced_replicas_round_trip(a: RawRow, b: RawRow) {
            round_trip::<MisplacedRows>(row(a), row(b));
        }

        #[test]
        fn parts_round_trip(a: RawPart, b: RawPart, s in "[a-zA-Z0-9._-]{1,9}", t in "[a-zA-Z0-9._-]{1,9}") {
            prop_assert!(is_track_name(&s));
            round_trip::<Parts>(part(a, s), part(b, t));
        }

        #[test]
        fn numbers_of_one_track_sort(a: u32, b: u32) {
            let id = |no| part((1, 1, 1, no, vec![]), "v0".to_owned());
            round_trip::<Parts>(id(a), id(b));
        }
    }

    #[test]
    fn invalid_track_names_are_rejected() {
        for bad in ["", "a\0b", "a b", "é", &"x".repeat(TRACK_NAME_BYTES_MAX + 1)] {
            assert!(!is_track_name(bad), "{bad:?}");
        }
    }
}
