//! What operators have told the cluster: hidden nodes, and backups and snapshots that were
//! made or restored.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};
use vs_core::{
    id::{ClusterId, NodeId, VideoId},
    site::Independence,
};

use super::{
    backup_presence::{BackupLocation, Presence},
    jobs::is_zero,
    nodes::Role,
    sinks::NotifierKind,
    stamps::{Position, RowId, Stamp},
    videos::VideoRecord,
};
use crate::meta::{
    table_def::{TableDef, load},
    view::{Read, View},
};

/// The most backups that a library remembers. The one that was noted longest ago makes room.
pub const KNOWN_BACKUPS_MAX: usize = 32;
/// The most videos in each list of a [`Coverage`].
pub const COVERAGE_EXCEPTIONS_MAX: usize = 1_000;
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
    /// library's clock. That time identifies the backup, so that repeating its restore closes nothing again.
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
    /// Only the previous release writes and reads these. They are kept so that its replicas agree with ours.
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

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LostPeriod {
    after_ms: u64,
    recovered_ms: u64,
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
    /// The videos that it has. `None` until a run has ended under command version 26.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub coverage: Option<Coverage>,
    /// `None` until a run has ended under command version 26.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub encryption: Option<BackupEncryption>,
    /// `None` until a run has begun under command version 27, which the following fields need too.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub location: Option<BackupLocation>,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_in_memory: bool,
    #[serde(default, skip_serializing_if = "Presence::is_present")]
    pub presence: Presence,
    /// When it was last found, by the library's clock.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub seen_ms: Option<u64>,
    /// Whether damage was found since a run last began or ended, so that its schedule does not wait for the night.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_repair_due: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum BackupEncryption {
    Encrypted,
    /// The owner has asked for a backup that is not encrypted.
    Declined,
    /// It is not encrypted, and nobody was asked.
    Missing,
}

/// The videos of a backup: all that were outside the trash at one position, with few exceptions.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Coverage {
    pub position: Position,
    /// The videos that the run could not copy.
    pub missing: BTreeSet<VideoId>,
    /// The videos in the trash that it has from earlier runs.
    pub trashed: BTreeSet<VideoId>,
}

impl Coverage {
    /// Whether the backup has the present file of a video.
    #[must_use]
    pub fn includes(&self, video: &VideoRecord, stamp: &Stamp) -> bool {
        let trashed = video.trashed.is_some().then(|| stamp.trashed.unwrap_or_default());
        self.has_stay(video.id, stamp.added, trashed) || self.has_earlier_stay(video.id, stamp)
    }

    fn has_earlier_stay(&self, id: VideoId, stamp: &Stamp) -> bool {
        stamp.earlier_stay.is_some_and(|(added, trashed)| self.has_stay(id, added, Some(trashed)))
    }

    /// Whether the backup has a video that was outside the trash between these positions.
    fn has_stay(&self, id: VideoId, added: Position, trashed: Option<Position>) -> bool {
        let was_trashed = trashed.is_some_and(|trashed| trashed <= self.position);
        added <= self.position
            && !self.missing.contains(&id)
            && (!was_trashed || self.trashed.contains(&id))
    }
}

impl KnownBackup {
    /// Returns the videos that its runs have saved, whatever has become of them. After a recovery they are not known until its
    /// next run.
    #[must_use]
    pub fn saved_coverage(&self, incarnation: u16) -> Option<&Coverage> {
        self.coverage.as_ref().filter(|coverage| coverage.position.incarnation() == incarnation)
    }

    /// Returns its videos, unless it was found missing or damaged.
    #[must_use]
    pub fn trusted_coverage(&self, incarnation: u16) -> Option<&Coverage> {
        let is_trusted = self.damaged_videos == 0 && !self.is_missing();
        if is_trusted { self.saved_coverage(incarnation) } else { None }
    }

    #[must_use]
    pub fn is_missing(&self) -> bool {
        self.presence == Presence::Missing
    }

    /// Returns how it was last judged against the library's disks. `vsctl verify` judges anew.
    #[must_use]
    pub fn independence(&self) -> Independence {
        if self.is_in_memory {
            Independence::Volatile
        } else if self.is_on_own_disk {
            Independence::SharedDevice
        } else if self.is_disk_unknown {
            Independence::Unknown
        } else {
            Independence::Independent
        }
    }

    pub fn set_independence(&mut self, independence: Independence) {
        self.is_in_memory = independence == Independence::Volatile;
        self.is_on_own_disk = independence == Independence::SharedDevice;
        self.is_disk_unknown = independence == Independence::Unknown;
    }

    /// Whether it has a field that builds before command version 27 would drop.
    pub(crate) fn needs_version_27(&self) -> bool {
        *self != self.clone().for_version_26()
    }

    /// Leaves out the fields that need command version 27.
    #[must_use]
    pub fn for_version_26(self) -> Self {
        Self {
            location: None,
            is_in_memory: false,
            presence: Presence::Present,
            seen_ms: None,
            is_repair_due: false,
            ..self
        }
    }
}

/// The wall times of a complete backup.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LastBackup {
    pub completed_ms: u64,
    /// Videos that were uploaded after this time are not in it.
    pub listed_ms: u64,
}

impl OperatorNotes {
    /// Returns the times of the last complete backup. If that one is missing, the latest of the others stands in for it.
    ///
    /// The state machine uses this, so another rule needs a command version.
    #[must_use]
    pub fn last_backup(&self) -> Option<LastBackup> {
        let completed_ms = self.backup_ms?;
        let latest = self.backups.iter().max_by_key(|backup| backup.run_ms);
        if !latest.is_some_and(KnownBackup::is_missing) {
            return Some(LastBackup {
                completed_ms,
                listed_ms: self.backup_listed_ms.unwrap_or(completed_ms),
            });
        }

        let others = self.backups.iter().filter(|backup| !backup.is_missing());
        let run_ms = others.filter_map(|backup| backup.run_ms).max()?.min(completed_ms);
        Some(LastBackup { completed_ms: run_ms, listed_ms: run_ms })
    }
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

    /// Lists the videos and packs outside the trash that a backup does not have.
    pub fn uncovered(&self, coverage: &Coverage) -> Read<Vec<VideoId>> {
        let mut uncovered = Vec::new();
        for id in self.added_after(coverage.position)? {
            if !coverage.has_earlier_stay(id, &self.stamp(RowId::video(id))?) {
                uncovered.push(id);
            }
        }
        for id in &coverage.missing {
            let is_listed = self.video(*id)?.is_some_and(|video| video.trashed.is_none());
            let is_counted = self.stamp(RowId::video(*id))?.added > coverage.position;
            uncovered.extend((is_listed && !is_counted).then_some(*id));
        }
        Ok(uncovered)
    }

    pub fn notes(&self) -> Read<OperatorNotes> {
        Ok(load::<Notes>(self.tables, &())?.unwrap_or_default())
    }
}
