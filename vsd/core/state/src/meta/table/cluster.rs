//! The identity of the cluster, and the asset ids that its earlier incarnations may have allocated
//! in lost entries.

use serde::{Deserialize, Serialize};
use vs_core::id::{ClusterId, Epoch, INCARNATION_BIT};

use crate::meta::{
    table_def::{TableDef, load},
    view::{Read, View},
};

/// The one record that describes the cluster as a whole.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ClusterRecord {
    /// Drawn at bootstrap. Nodes of other clusters are rejected.
    pub id: ClusterId,
    /// Counts recoveries by `vsd recover` or from a snapshot.
    pub incarnation: u16,
    /// Wall time of the bootstrap, for display.
    pub created_ms: u64,
    /// An operator stopped moves towards this epoch and older ones. Repair goes on.
    #[serde(default)]
    #[serde(rename = "moves_stopped")]
    pub moves_stopped_until: Epoch,
    /// Wall time at which this incarnation began. It tells two recoveries from one snapshot apart.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub recovered_ms: Option<u64>,
}

impl ClusterRecord {
    /// Whether healthy replicas may move to where this epoch places them.
    #[must_use]
    pub fn may_move_to(&self, epoch: Epoch) -> bool {
        epoch > self.moves_stopped_until
    }
}

#[derive(Debug)]
pub struct Cluster;

impl TableDef for Cluster {
    const TAG: u8 = 0x02;
    type Id = ();
    type Value = ClusterRecord;
}

/// For each ended incarnation: the first asset id that it may have allocated in lost entries.
pub(crate) struct EndedIncarnations;

impl TableDef for EndedIncarnations {
    const TAG: u8 = 0x04;
    /// The incarnation.
    type Id = u16;
    type Value = u64;
}

/// The incarnation that allocated a number.
#[must_use]
pub fn incarnation_of(number: u64) -> u16 {
    u16::try_from(number >> INCARNATION_BIT).unwrap_or(u16::MAX)
}

impl View<'_> {
    /// None before the bootstrap.
    pub fn cluster(&self) -> Read<Option<ClusterRecord>> {
        load::<Cluster>(self.tables, &())
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::meta::table_def::test::round_trip;

    proptest! {
        #[test]
        fn the_cluster_round_trips(id: [u8; 16], incarnation: u16, created_ms: u64, epoch: u64) {
            let moves_stopped_until = Epoch(epoch);
            let id = ClusterId::from_random(id);
            let record = ClusterRecord { id, incarnation, created_ms, moves_stopped_until, recovered_ms: Some(epoch) };
            round_trip::<Cluster>(((), record), ((), record));
        }

        #[test]
        fn ended_incarnations_round_trip(a: (u16, u64), b: (u16, u64)) {
            round_trip::<EndedIncarnations>(a, b);
        }
    }
}
