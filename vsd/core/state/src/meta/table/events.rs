//! Events: what happened, in order.
//!
//! The last [`EVENTS_MAX`] are kept: a new one replaces the oldest, so they need no cleanup.

use serde::{Deserialize, Serialize};
use vs_core::{
    id::{AssetId, DirId, Epoch, JobId, NodeId, UploadId, VideoId},
    layout::Scheme,
};

use super::{
    clock::ClusterTime,
    counters::{self, Counter},
    jobs::JobState,
    settings::SettingName,
    uploads::{Redundancy, UploadEnd},
};
use crate::meta::{
    kv::{TableError, Txn},
    table_def::TableDef,
    view::{Read, View},
};

pub const EVENTS_MAX: u64 = 10_000;

/// Something that happened in the cluster. `seq` numbers the events without gaps.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Event {
    pub seq: u64,
    /// Log index of the command that caused it; 0 when none did.
    pub index: u64,
    pub at: ClusterTime,
    /// Wall time by the leader's clock, for display.
    pub wall_ms: u64,
    pub kind: EventKind,
}

/// What an event reports.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum EventKind {
    ClusterCreated,
    NodeJoined {
        node: NodeId,
    },
    NodeUpdated {
        node: NodeId,
    },
    DirAdded {
        dir: DirId,
        node: NodeId,
    },
    DirReadOnly {
        dir: DirId,
        node: NodeId,
        reason: String,
    },
    DirMissing {
        dir: DirId,
        node: NodeId,
    },
    #[serde(rename = "dir_mended")]
    DirFaultCleared {
        dir: DirId,
        node: NodeId,
    },
    UploadBegun {
        upload: UploadId,
        asset: AssetId,
    },
    #[serde(rename = "upload_taken")]
    UploadTakenOver {
        upload: UploadId,
        node: NodeId,
    },
    UploadEnded {
        upload: UploadId,
        video: VideoId,
        end: UploadEnd,
    },
    VideoListed {
        video: VideoId,
        asset: AssetId,
    },
    VideoReady {
        video: VideoId,
    },
    VideoFailed {
        video: VideoId,
        reason: String,
    },
    VideoEdited {
        video: VideoId,
    },
    VideoTrashed {
        video: VideoId,
    },
    VideoRestored {
        video: VideoId,
    },
    VideoPurged {
        video: VideoId,
        title: String,
    },
    VideoMoved {
        video: VideoId,
        from: AssetId,
        to: AssetId,
    },
    AssetDead {
        asset: AssetId,
    },
    SettingChanged {
        name: SettingName,
        value: u64,
    },
    NodeRemoved {
        node: NodeId,
    },
    LayoutSet {
        epoch: Epoch,
    },
    IncarnationBegun {
        incarnation: u16,
    },
    /// None of its replicas is missing or on a handoff node any more.
    #[serde(rename = "asset_mended")]
    AssetFullyPlaced {
        asset: AssetId,
    },
    AssetDamaged {
        asset: AssetId,
        damaged: bool,
    },
    SchemeChanged {
        asset: AssetId,
        scheme: Scheme,
    },
    /// An asset's original is no longer stored, and is rebuilt from its tracks from now on.
    OriginalDerived {
        asset: AssetId,
    },
    RedundancyChanged {
        video: VideoId,
        redundancy: Redundancy,
    },
    JobChanged {
        job: JobId,
        state: JobState,
    },
}

#[derive(Debug)]
pub struct Events;

impl TableDef for Events {
    const TAG: u8 = 0x53;
    type Id = u64;
    type Value = Event;
}

/// Appends an event, and removes the one that is no longer among the last [`EVENTS_MAX`].
pub(crate) fn push(
    txn: &mut Txn<'_>,
    index: u64,
    at: ClusterTime,
    wall_ms: u64,
    kind: EventKind,
) -> Result<(), TableError> {
    let seq = counters::allocate(txn, Counter::Event)?;
    txn.put::<Events>(&seq, &Event { seq, index, at, wall_ms, kind });
    if let Some(oldest) = seq.checked_sub(EVENTS_MAX) {
        txn.delete::<Events>(&oldest);
    }
    Ok(())
}

impl View<'_> {
    /// Events after the one with this number; 0 for the oldest kept.
    pub fn events(&self, after: u64, limit: u32) -> Read<Vec<Event>> {
        self.list::<Events>(Some(after), limit)
    }

    /// The number of the newest event.
    pub fn last_event(&self) -> Read<u64> {
        Ok(counters::peek_next(self.tables, Counter::Event)? - 1)
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::meta::{table::rejection::Reason, table_def::test::round_trip};

    fn event(seq: u64, number: u64, text: String) -> (u64, Event) {
        let kinds = [
            EventKind::ClusterCreated,
            EventKind::DirFaultCleared { dir: DirId(1), node: NodeId(number) },
            EventKind::DirReadOnly { dir: DirId(1), node: NodeId(number), reason: text.clone() },
            EventKind::UploadEnded {
                upload: UploadId::from_random([1; 16]),
                video: VideoId::from_random([2; 16]),
                end: UploadEnd::Failed { code: text.clone(), reason: Reason::Text(text) },
            },
            EventKind::SettingChanged { name: SettingName::TrashKeep, value: number },
            EventKind::SchemeChanged { asset: AssetId(number), scheme: Scheme::ERASURE_CODED },
            EventKind::JobChanged { job: JobId(number), state: JobState::Paused },
        ];
        let kind = kinds[usize::from(number.to_le_bytes()[0]) % kinds.len()].clone();
        (seq, Event { seq, index: number, at: ClusterTime(number), wall_ms: number, kind })
    }

    proptest! {
        #[test]
        fn events_round_trip(a: (u64, u64, String), b: (u64, u64, String)) {
            round_trip::<Events>(event(a.0, a.1, a.2), event(b.0, b.1, b.2));
        }
    }

    /// Events that were renamed in the code keep their stored names.
    #[test]
    fn events_of_earlier_builds_decode() {
        for (stored, kind) in [
            (
                &b"\x01\x81\xaadir_mended\x82\xa3dir\x01\xa4node\x02"[..],
                EventKind::DirFaultCleared { dir: DirId(1), node: NodeId(2) },
            ),
            (
                b"\x01\x81\xacasset_mended\x81\xa5asset\x03",
                EventKind::AssetFullyPlaced { asset: AssetId(3) },
            ),
        ] {
            assert_eq!(vs_core::codec::encode(&kind), stored);
            assert_eq!(vs_core::codec::decode(stored), Ok(kind));
        }
        let upload = UploadId::from_random([1; 16]);
        let stored =
            vs_core::codec::encode(&EventKind::UploadTakenOver { upload, node: NodeId(2) });
        assert!(stored.starts_with(b"\x01\x81\xacupload_taken\x82\xa6upload"));
    }
}
