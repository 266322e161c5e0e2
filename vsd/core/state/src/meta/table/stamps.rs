//! When each row that people edit last changed, and which rows were deleted.
//!
//! A backup asks for the videos that changed since its last run, and a restore compares the stamps of both sides with
//! the point at which their histories parted. The records themselves have no stamps, because every command would then
//! have to remember them. `apply/stamps.rs` finds the changes of each command instead.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use uuid::Uuid;
use vs_core::{
    hash::Hash,
    id::{AccountId, ChannelId, INCARNATION_BIT, PlaylistId, VideoId},
};
use vs_library::folder::FolderPath;

use super::{cluster::incarnation_of, tokens::TokenRecord};
use crate::meta::{
    table_def::{KeyPart, TableDef, ids, key, load, page},
    view::{Read, View, clamped},
};

/// A log index with the incarnation in its high bits. The default lies before all changes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Position(pub u64);

impl Position {
    #[must_use]
    pub fn new(incarnation: u16, index: u64) -> Self {
        Self(index | (u64::from(incarnation) << INCARNATION_BIT))
    }

    #[must_use]
    pub fn incarnation(self) -> u16 {
        incarnation_of(self.0)
    }
}

impl KeyPart for Position {
    fn ser_key(&self, out: &mut Vec<u8>) {
        self.0.ser_key(out);
    }

    fn deser_key(bytes: &mut &[u8]) -> Option<Self> {
        u64::deser_key(bytes).map(Self)
    }
}

/// The kinds of rows that have stamps. The numbers are part of stored keys.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum RowKind {
    Video = 1,
    Account = 2,
    Group = 3,
    Link = 4,
    /// Any token but a link.
    Token = 5,
    FolderRule = 6,
    Channel = 7,
    Playlist = 8,
    Sink = 9,
}

impl RowKind {
    const ALL: [Self; 9] = [
        Self::Video,
        Self::Account,
        Self::Group,
        Self::Link,
        Self::Token,
        Self::FolderRule,
        Self::Channel,
        Self::Playlist,
        Self::Sink,
    ];

    /// How many tombstones of this kind are kept. The state machine uses it, so another value needs a command version.
    #[must_use]
    pub const fn tombstones_max(self) -> u64 {
        match self {
            Self::Video => 100_000,
            _ => 10_000,
        }
    }
}

impl KeyPart for RowKind {
    fn ser_key(&self, out: &mut Vec<u8>) {
        (*self as u8).ser_key(out);
    }

    fn deser_key(bytes: &mut &[u8]) -> Option<Self> {
        let number = u8::deser_key(bytes)?;
        Self::ALL.into_iter().find(|kind| *kind as u8 == number)
    }
}

/// Identifies a row. One that a backup knows by its name is identified by a hash, so that its tombstone has no name.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct RowId {
    pub kind: RowKind,
    pub id: Uuid,
}

impl RowId {
    #[must_use]
    pub fn video(id: VideoId) -> Self {
        Self { kind: RowKind::Video, id: id.0 }
    }

    #[must_use]
    pub fn channel(id: ChannelId) -> Self {
        Self { kind: RowKind::Channel, id: id.0 }
    }

    #[must_use]
    pub fn playlist(id: PlaylistId) -> Self {
        Self { kind: RowKind::Playlist, id: id.0 }
    }

    /// For an account, a group or a sink.
    #[must_use]
    pub fn named(kind: RowKind, name: &str) -> Self {
        Self::of_hash(kind, Hash::of(name.as_bytes()))
    }

    #[must_use]
    pub fn folder_rule(folder: &FolderPath, owner: Option<AccountId>) -> Self {
        let owner = owner.map_or(Uuid::nil(), |owner| owner.0);
        let key = [owner.as_bytes(), folder.as_str().as_bytes()].concat();
        Self::of_hash(RowKind::FolderRule, Hash::of(&key))
    }

    #[must_use]
    pub fn token(token: &TokenRecord) -> Self {
        let kind = if token.grant.is_link() { RowKind::Link } else { RowKind::Token };
        Self::of_hash(kind, token.hash)
    }

    #[must_use]
    pub fn of_hash(kind: RowKind, hash: Hash) -> Self {
        Self { kind, id: Uuid::from_bytes(hash.0.as_chunks().0[0]) }
    }
}

impl KeyPart for RowId {
    fn ser_key(&self, out: &mut Vec<u8>) {
        (self.kind, self.id).ser_key(out);
    }

    fn deser_key(bytes: &mut &[u8]) -> Option<Self> {
        KeyPart::deser_key(bytes).map(|(kind, id)| Self { kind, id })
    }
}

/// When a row changed. A row that has not changed since command version 26 began has the default.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Stamp {
    /// When it was added. For a video, also when it last left the trash or got another file.
    pub added: Position,
    /// When its details or its access last changed.
    pub edited: Position,
    /// When anything last changed that a backup or an export has of it, such as the views of a video.
    pub changed: Position,
    /// When the video went to the trash, while it is there.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub trashed: Option<Position>,
    /// For a video that has left the trash with its file: when it had been added before, and when it was trashed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub earlier_stay: Option<(Position, Position)>,
    /// Whether it was added in place of a tombstone.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub was_deleted: bool,
}

/// What stays of a deleted row, or of a revoked token.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Tombstone {
    pub deleted: Position,
    /// The owner of a video.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub owner: Option<AccountId>,
    /// The SHA-256 of a video's file.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub sha256: Option<Hash>,
}

/// The part of one incarnation that a history has.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Span {
    /// The wall time of the recovery that began it. It only tells two recoveries from one snapshot apart.
    pub recovered_ms: Option<u64>,
    /// Its last stamp.
    pub last: Position,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct TombstoneTotals {
    pub count: u64,
    /// The newest one that has made room.
    pub forgotten: Position,
}

/// The history that the stamps of a library belong to.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Lineage {
    /// Every change after this position has left a stamp or a tombstone.
    pub since: Position,
    /// The incarnations that have ended since then, oldest first.
    pub ended: Vec<Span>,
    pub current: Span,
    /// The last change that can give videos other viewers without changing them: of a folder's rule, a group or an
    /// account.
    pub audience_changed: Position,
    pub tombstones: BTreeMap<RowKind, TombstoneTotals>,
}

impl Lineage {
    /// The position of the last stamp.
    #[must_use]
    pub fn head(&self) -> Position {
        self.current.last
    }

    /// Whether every row of this kind that was deleted after `position` still has its tombstone.
    #[must_use]
    pub fn has_tombstones_after(&self, kind: RowKind, position: Position) -> bool {
        let forgotten = self.tombstones.get(&kind).map(|totals| totals.forgotten);
        self.since.max(forgotten.unwrap_or_default()) <= position
    }

    /// Returns the last position that two histories of one library share, if they share any.
    #[must_use]
    pub fn fork_with(&self, other: &Self) -> Option<Position> {
        let mut fork = None;
        for (own, theirs) in self.spans().zip(other.spans()) {
            let is_same_incarnation = own.last.incarnation() == theirs.last.incarnation()
                && own.recovered_ms == theirs.recovered_ms;
            if !is_same_incarnation {
                break;
            }

            fork = Some(own.last.min(theirs.last));
            if own.last != theirs.last {
                break;
            }
        }
        fork
    }

    fn spans(&self) -> impl Iterator<Item = &Span> {
        self.ended.iter().chain([&self.current])
    }
}

pub(crate) struct Lineages;

impl TableDef for Lineages {
    const TAG: u8 = 0xa0;
    type Id = ();
    type Value = Lineage;
}

pub(crate) struct Stamps;

impl TableDef for Stamps {
    const TAG: u8 = 0xa1;
    type Id = RowId;
    type Value = Stamp;
}

pub(crate) struct Tombstones;

impl TableDef for Tombstones {
    const TAG: u8 = 0xa2;
    type Id = RowId;
    type Value = Tombstone;
}

/// The tombstones of each kind, oldest first.
pub(crate) struct TombstoneQueue;

impl TableDef for TombstoneQueue {
    const TAG: u8 = 0xa3;
    type Id = (RowKind, Position, Uuid);
    type Value = ();
}

/// The videos by [`Stamp::changed`], and the purged ones by [`Tombstone::deleted`].
pub(crate) struct ByChange;

impl TableDef for ByChange {
    const TAG: u8 = 0xa4;
    type Id = (Position, VideoId);
    type Value = ();
}

/// The videos outside the trash by [`Stamp::added`].
pub(crate) struct ByAddition;

impl TableDef for ByAddition {
    const TAG: u8 = 0xa5;
    type Id = (Position, VideoId);
    type Value = ();
}

/// The last key of a position in an index of videos.
#[must_use]
pub fn end_of(position: Position) -> (Position, VideoId) {
    (position, VideoId(Uuid::max()))
}

impl View<'_> {
    /// `None` before command version 26.
    pub fn lineage(&self) -> Read<Option<Lineage>> {
        load::<Lineages>(self.tables, &())
    }

    pub fn stamp(&self, row: RowId) -> Read<Stamp> {
        Ok(load::<Stamps>(self.tables, &row)?.unwrap_or_default())
    }

    pub fn tombstone(&self, row: RowId) -> Read<Option<Tombstone>> {
        load::<Tombstones>(self.tables, &row)
    }

    /// Lists the ids of all tombstones of one kind, oldest first.
    pub fn tombstone_ids(&self, kind: RowKind) -> Read<Vec<Uuid>> {
        let prefix = key::<TombstoneQueue>(&kind);
        let rows = page::<TombstoneQueue>(self.tables, &prefix, None, usize::MAX)?;
        Ok(rows.into_iter().map(|((.., id), ())| id).collect())
    }

    /// Lists a page of the videos that changed or were purged, in the order of their last changes.
    pub fn changed_videos(
        &self,
        after: (Position, VideoId),
        limit: u32,
    ) -> Read<Vec<(Position, VideoId)>> {
        ids::<ByChange>(self.tables, Some(&after), clamped(limit))
    }

    /// Lists the videos outside the trash that were added after a position.
    pub fn added_after(&self, position: Position) -> Read<Vec<VideoId>> {
        let keys = ids::<ByAddition>(self.tables, Some(&end_of(position)), usize::MAX)?;
        Ok(keys.into_iter().map(|(_, id)| id).collect())
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::meta::table_def::test::round_trip;

    /// Each span is an incarnation, the time of its recovery and its last index.
    fn lineage(spans: &[(u16, u64, u64)]) -> Lineage {
        let mut ended = Vec::from_iter(spans.iter().map(|&(incarnation, at_ms, index)| Span {
            recovered_ms: Some(at_ms),
            last: Position::new(incarnation, index),
        }));
        Lineage { current: ended.pop().expect("there is a span"), ended, ..Lineage::default() }
    }

    #[test]
    fn histories_part_where_a_recovery_has_cut_one_off() {
        let recovered = lineage(&[(0, 0, 10), (1, 500, 30)]);
        let fork = |spans| recovered.fork_with(&lineage(spans));

        assert_eq!(fork(&[(0, 0, 7)]), Some(Position::new(0, 7)));
        assert_eq!(fork(&[(0, 0, 20)]), Some(Position::new(0, 10)));
        assert_eq!(fork(&[(0, 0, 10), (1, 500, 15)]), Some(Position::new(1, 15)));
        assert_eq!(fork(&[(2, 900, 40)]), None);
    }

    #[test]
    fn two_recoveries_from_one_snapshot_are_different_histories() {
        let first = lineage(&[(0, 0, 10), (1, 500, 30)]);
        let second = lineage(&[(0, 0, 10), (1, 900, 30)]);
        assert_eq!(first.fork_with(&second), Some(Position::new(0, 10)));
    }

    proptest! {
        #[test]
        fn stamps_round_trip(a: (usize, u128, u64), b: (usize, u128, u64)) {
            let row = |(kind, id, at): (usize, u128, u64)| {
                let id = RowId { kind: RowKind::ALL[kind % RowKind::ALL.len()], id: Uuid::from_u128(id) };
                (id, Stamp { edited: Position(at), trashed: Some(Position(at)), ..Stamp::default() })
            };
            round_trip::<Stamps>(row(a), row(b));
        }
    }
}
