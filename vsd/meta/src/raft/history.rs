//! Finds [`LogPosition`]s in a log and a state, of a running node or of a stopped one.

use openraft::{BasicNode, EntryPayload};
use vs_core::{codec, id::NodeId};
use vs_wire::v1;
use vsd_core_cluster::journal::{
    position::{Divergence, LogPosition},
    urgency::changes_library,
};
use vsd_core_state::meta::{KvStore, TableError, View};

use super::{
    generation::{APPLIED, LAST_WALL_MS, MEMBERSHIP},
    log::LogReader,
    types::{LogId, Membership, RaftId, wall_ms},
};

/// A state, and the log that continues it.
pub(crate) struct History<'a> {
    /// `None` if the log is damaged.
    log: Option<LogReader<'a>>,
    /// The position after the last entry, whether or not the state has applied it.
    pub(crate) last: LogPosition,
    /// The members after that entry.
    pub(crate) members: openraft::Membership<RaftId, BasicNode>,
}

impl<'a> History<'a> {
    pub(crate) fn read(
        tables: &dyn KvStore,
        log: Option<LogReader<'a>>,
    ) -> Result<Self, TableError> {
        let mut last = position_of(tables)?;
        let mut members = read_mark::<Membership>(tables, MEMBERSHIP)?.membership().clone();

        let first_unapplied = last.index + 1;
        for entry in log.iter().flat_map(|log| log.forwards_from(first_unapplied)) {
            let entry = entry.map_err(|error| TableError::Read(error.to_string()))?;
            last.index = entry.log_id.index;
            last.wall_ms = wall_ms(&entry).unwrap_or(last.wall_ms);
            if let EntryPayload::Membership(changed) = entry.payload {
                members = changed;
            }
        }
        Ok(Self { log, last, members })
    }

    pub(crate) fn is_sole_voter(&self, node: NodeId) -> bool {
        self.members.voter_ids().eq([node.0])
    }

    /// Returns the [`LogPosition::wall_ms`] at an index, unless the log was purged there.
    pub(crate) fn time_at(&self, index: u64) -> Option<u64> {
        self.log?.backwards_from(index).map_while(Result::ok).find_map(|entry| wall_ms(&entry))
    }

    /// Whether an entry after this index changes the library. One that was purged may.
    pub(crate) fn changes_library_after(&self, index: u64) -> bool {
        let entries = self.log.iter().flat_map(|log| log.forwards_from(index + 1));
        let harmless = (index + 1..).zip(entries.map_while(Result::ok)).take_while(|(at, entry)| {
            let is_change =
                matches!(&entry.payload, EntryPayload::Normal(it) if changes_library(&it.command));
            entry.log_id.index == *at && !is_change
        });
        index + (harmless.count() as u64) < self.last.index
    }

    pub(crate) fn divergence_of(&self, seen: LogPosition) -> Option<Divergence> {
        seen.divergence_from(self.last, |index| self.time_at(index))
    }
}

/// Returns the position of the last entry that a state has applied.
pub(crate) fn position_of(tables: &dyn KvStore) -> Result<LogPosition, TableError> {
    let wall_ms = tables.get(LAST_WALL_MS)?.and_then(|bytes| bytes.try_into().ok());
    Ok(LogPosition {
        incarnation: View::new(tables).cluster()?.map_or(0, |cluster| cluster.incarnation.into()),
        index: read_mark::<Option<LogId>>(tables, APPLIED)?.map_or(0, |id| id.index),
        wall_ms: wall_ms.map_or(0, u64::from_be_bytes),
    })
}

fn read_mark<T: Default + serde::de::DeserializeOwned>(
    tables: &dyn KvStore,
    key: &[u8],
) -> Result<T, TableError> {
    let Some(bytes) = tables.get(key)? else { return Ok(T::default()) };
    codec::decode(&bytes).map_err(|why| TableError::Damaged { key: format!("{key:02x?}"), why })
}

pub(crate) fn position_to_wire(position: LogPosition) -> v1::LogPosition {
    let LogPosition { incarnation, index, wall_ms } = position;
    v1::LogPosition { incarnation, index, wall_ms }
}

pub(crate) fn position_from_wire(position: v1::LogPosition) -> LogPosition {
    let v1::LogPosition { incarnation, index, wall_ms } = position;
    LogPosition { incarnation, index, wall_ms }
}
