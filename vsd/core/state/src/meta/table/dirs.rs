//! Chunk directories of nodes. A wiped disk is a new directory. After a failed fsync a directory
//! stays read-only until it was checked and repaired, also across restarts (DSK-1).

use serde::{Deserialize, Serialize};
use uuid::Uuid;
use vs_core::id::{DirId, NodeId};

use crate::meta::{
    kv::{KvStore, TableError},
    table_def::{TableDef, page},
    view::{Read, View},
};

/// Most chunk directories of a node.
pub const DIRS_MAX: usize = 64;

/// A chunk directory, as reported by its node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DirSpec {
    /// Drawn when the directory was formatted, and stored in it: a replaced disk has another one.
    pub key: Uuid,
    pub path: String,
    /// The failed fsync because of which it is read-only.
    #[serde(default)]
    pub fault: Option<String>,
    /// Whether the directory was checked without the page cache since its last fault, and may take writes again.
    #[serde(default)]
    #[serde(rename = "mended")]
    pub fault_cleared: bool,
}

/// Whether a chunk directory can be used.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum DirState {
    Ok,
    /// An fsync failed: it serves durable chunks and takes no writes, also after a restart.
    ReadOnly {
        reason: String,
    },
    /// The node did not report the directory: its disk is not mounted, belongs to another node, or
    /// cannot be opened.
    Missing,
}

/// A chunk directory, as the cluster knows it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DirRecord {
    pub id: DirId,
    pub node: NodeId,
    pub key: Uuid,
    pub path: String,
    pub state: DirState,
    /// The fault that was not cleared, also while the directory is missing.
    #[serde(default)]
    pub fault: Option<String>,
}

impl DirRecord {
    /// The fault that was not cleared yet, in whatever state the directory is.
    #[must_use]
    pub fn uncleared_fault(&self) -> Option<&str> {
        match &self.state {
            DirState::ReadOnly { reason } => Some(reason),
            DirState::Ok | DirState::Missing => self.fault.as_deref(),
        }
    }
}

pub(crate) struct Dirs;

impl TableDef for Dirs {
    const TAG: u8 = 0x43;
    type Id = DirId;
    type Value = DirRecord;
}

/// All chunk directories, including missing ones.
pub(crate) fn all(tables: &dyn KvStore) -> Result<Vec<DirRecord>, TableError> {
    let all = page::<Dirs>(tables, &[Dirs::TAG], None, usize::MAX)?;
    Ok(all.into_iter().map(|(_, dir)| dir).collect())
}

impl View<'_> {
    /// Chunk directories of all nodes.
    pub fn all_dirs(&self) -> Read<Vec<DirRecord>> {
        all(self.tables)
    }

    pub fn dirs_of(&self, node: NodeId) -> Read<Vec<DirRecord>> {
        Ok(self.all_dirs()?.into_iter().filter(|dir| dir.node == node).collect())
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::meta::table_def::test::round_trip;

    fn dir(id: u64, text: &str) -> (DirId, DirRecord) {
        let states =
            [DirState::Ok, DirState::ReadOnly { reason: text.to_owned() }, DirState::Missing];
        let state = states[usize::from(id.to_le_bytes()[0]) % states.len()].clone();
        let key = Uuid::from_u128(id.into());
        (
            DirId(id),
            DirRecord {
                id: DirId(id),
                node: NodeId(id),
                key,
                path: text.to_owned(),
                state,
                fault: Some(text.to_owned()),
            },
        )
    }

    proptest! {
        #[test]
        fn dirs_round_trip(a: (u64, String), b: (u64, String)) {
            round_trip::<Dirs>(dir(a.0, &a.1), dir(b.0, &b.1));
        }
    }
}
