//! The alarms that are raised. They are in the state so that a new leader repeats none, and ends
//! those of its predecessor.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};
use vs_core::{event_type::EventType, id::NodeId};

use crate::meta::{
    table_def::{TableDef, load},
    view::{Read, View},
};

/// Something that the leader observes, and that needs an operator if it lasts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Alarm {
    NodeDown(NodeId),
    DiskFilling(NodeId),
    DiskFailed(NodeId),
    ChunksDegraded,
    ChunksMissing,
    MetadataDiverged(NodeId),
}

impl Alarm {
    #[must_use]
    pub fn node(self) -> Option<NodeId> {
        match self {
            Self::NodeDown(node)
            | Self::DiskFilling(node)
            | Self::DiskFailed(node)
            | Self::MetadataDiverged(node) => Some(node),
            Self::ChunksDegraded | Self::ChunksMissing => None,
        }
    }

    /// The event of its beginning or of its end.
    pub(crate) fn event_type(self, is_raised: bool) -> EventType {
        let (raised, ended) = match self {
            Self::NodeDown(_) => (EventType::NodeDown, EventType::NodeUp),
            Self::DiskFilling(_) => (EventType::DiskFilling, EventType::DiskFreed),
            Self::DiskFailed(_) => (EventType::DiskFailed, EventType::DiskRecovered),
            Self::ChunksDegraded => (EventType::ChunksDegraded, EventType::ChunksRepaired),
            Self::ChunksMissing => (EventType::ChunksMissing, EventType::ChunksFound),
            Self::MetadataDiverged(_) => {
                (EventType::MetadataDiverged, EventType::MetadataConverged)
            }
        };
        if is_raised { raised } else { ended }
    }
}

pub(crate) struct Alarms;

impl TableDef for Alarms {
    const TAG: u8 = 0x58;
    type Id = ();
    type Value = BTreeSet<Alarm>;
}

impl View<'_> {
    /// The alarms that are raised.
    pub fn alarms(&self) -> Read<BTreeSet<Alarm>> {
        Ok(load::<Alarms>(self.tables, &())?.unwrap_or_default())
    }
}
