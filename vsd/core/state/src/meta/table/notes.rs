//! What operators have told the cluster: hidden nodes, and backups and snapshots that were
//! made or restored.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};
use vs_core::id::{ClusterId, NodeId};

use super::{jobs::is_zero, nodes::Role, sinks::NotifierKind};
use crate::meta::{
    table_def::{TableDef, load},
    view::{Read, View},
};

/// The most backups that a library remembers. The one that was noted longest ago makes room.
pub const KNOWN_BACKUPS_MAX: usize = 32;
/// The most recoveries that a library tells apart. Earlier ones are merged.
pub const LOST_PERIODS_MAX: usize = 32;
pub const PLACE_CHARS_MAX: usize = 4_096;

/// The one record that holds all notes.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct OperatorNotes {
    /// Removed nodes that lists leave out.
    pub hidden_nodes: BTreeSet<NodeId>,
    /// Wall time of the last complete backup.
    pub backup_ms: Option<u64>,
    /// When the last complete backup listed its videos, if reported. Videos uploaded later are not in it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub backup_listed_ms: Option<u64>,
    /// For each library whose accounts and links were restored here: when they were saved, by that
    /// library's clock. If one of them is missing now, it was removed on purpose, so no later
    /// restore adds it again.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub access_restored_ms: BTreeMap<ClusterId, u64>,
    /// Wall time at which a stored original was last given up, unless a snapshot was saved since.
    /// Earlier snapshots name chunks that are gone.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub shrunk_ms: Option<u64>,
    /// The highest id of a removed node whose record was deleted.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub forgotten_node: Option<NodeId>,
    /// The places that this library was backed up to, the most recently noted last.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub backups: Vec<KnownBackup>,
    /// The most nodes that a slot of a replaced layout had. It tells a cluster that has lost nodes
    /// from one that never had more. It goes down when an operator drains and removes a node, or
    /// accepts a loss.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub widest_layout: u64,
    /// What each recovery may have lost, oldest first. [`View::lost_periods`] completes it.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub lost_periods: Vec<LostPeriod>,
    /// Wall time at which a snapshot was last saved from the running library.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub snapshot_ms: Option<u64>,
    /// The notifiers that a restored backup had, until they are added again or removed. A backup
    /// cannot bring them back, because their addresses are secrets.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub missing_notifiers: BTreeMap<String, NotifierKind>,
}

/// The wall times between the last change that a recovery has kept and the recovery itself.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LostPeriod {
    pub after_ms: u64,
    pub recovered_ms: u64,
}

impl LostPeriod {
    #[must_use]
    pub fn contains(self, wall_ms: u64) -> bool {
        self.after_ms < wall_ms && wall_ms < self.recovered_ms
    }
}

/// A backup, as `vsctl` has last reported it. The times are wall times of that machine.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct KnownBackup {
    /// The absolute path of a folder, or `s3://BUCKET/PREFIX`.
    pub place: String,
    /// When the last run that has ended began.
    pub run_ms: Option<u64>,
    /// All its files were read since then.
    pub all_read_ms: Option<u64>,
    /// Videos with a file that was found damaged, and is not repaired.
    pub damaged_videos: u64,
    /// Whether the backup's bucket keeps deleted objects forever, as old versions.
    pub keeps_versions: bool,
    /// Whether the backup's folder is on one of the library's own disks.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_on_own_disk: bool,
    /// Whether it may be, because its disk or one of the library is not identified.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_disk_unknown: bool,
}

pub(crate) struct Notes;

impl TableDef for Notes {
    const TAG: u8 = 0x54;
    type Id = ();
    type Value = OperatorNotes;
}

impl View<'_> {
    /// Counts the nodes with the role `storage` that were not removed, whether or not they are up.
    pub fn storage_node_count(&self) -> Read<u64> {
        Ok(self.all_nodes()?.iter().filter(|node| node.has_role(Role::Storage)).count() as u64)
    }

    /// Whether the alarms expect more storage nodes than the cluster has.
    pub fn has_unaccepted_loss(&self) -> Read<bool> {
        Ok(self.storage_node_count()? < self.notes()?.widest_layout)
    }

    /// Lists the periods in which changes may have been lost, oldest first. A recovery before command
    /// version 25 may have lost anything before it.
    pub fn lost_periods(&self) -> Read<Vec<LostPeriod>> {
        let mut periods = self.notes()?.lost_periods;
        if let Some(cluster) = self.cluster()?.filter(|cluster| cluster.incarnation > 0)
            && periods.is_empty()
        {
            let recovered_ms = cluster.recovered_ms.unwrap_or(u64::MAX);
            periods.push(LostPeriod { after_ms: 0, recovered_ms });
        }
        Ok(periods)
    }

    /// Returns the wall time of the recovery that may have lost the changes at `wall_ms`, or else of
    /// the last recovery.
    pub fn recovery_after(&self, wall_ms: u64) -> Read<Option<u64>> {
        let lost = self.notes()?.lost_periods.into_iter().find(|period| period.contains(wall_ms));
        let last_ms = self.cluster()?.and_then(|cluster| cluster.recovered_ms);
        Ok(lost.map(|period| period.recovered_ms).or(last_ms))
    }

    pub fn notes(&self) -> Read<OperatorNotes> {
        Ok(load::<Notes>(self.tables, &())?.unwrap_or_default())
    }
}
