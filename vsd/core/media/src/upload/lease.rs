//! Which node owns an upload, and when another node may take it over.
//!
//! A takeover copies the whole original over the network, so it happens only after a silence that
//! is longer than any restart. The owner renews its lease while it processes the upload and while
//! the upload waits for a retry.

use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};

use vs_core::{
    error::{ErrorCode, Failure},
    id::{Ballot, NodeId, UploadId},
};
use vsd_core_cluster::cluster::{MetaState, NodeHost};
use vsd_core_state::meta::table::uploads::Uploads;
use vsd_core_state::meta::{
    Command, TableError, View,
    table::{
        ClusterTime, SettingName, UploadPhase, UploadRecord,
        uploads::{TAKEOVER_AFTER_LEASES, is_silent},
    },
};

use super::{host::UploadEvent, upload_host::UploadHost};

/// Between two attempts to read the state.
const RETRY_DELAY: Duration = Duration::from_secs(5);

/// Renews the lease once this node owns the upload. Returns when another node owns it.
pub(crate) async fn keep_lease<W: UploadHost>(host: &W, upload: UploadId) {
    let mut was_held = false;
    loop {
        let checked = check_lease(host, upload, was_held).await;
        let (renewal, pause) = checked.unwrap_or_else(|failure| {
            host.on_event(UploadEvent::LeaseNotRenewed(&failure));
            (LeaseAction::Wait, RETRY_DELAY)
        });

        match renewal {
            LeaseAction::Renew(ballot) => {
                was_held = true;
                let renewed = host
                    .node()
                    .propose(Command::LeaseRenew { upload, ballot })
                    .await
                    .map_err(Failure::from);
                // Another attempt may have taken it over meanwhile, which the next check shows.
                if let Err(failure) = renewed.and_then(|renewed| Ok(renewed.into_result()?)) {
                    host.on_event(UploadEvent::LeaseNotRenewed(&failure));
                }
            }
            LeaseAction::Keep => was_held = true,
            LeaseAction::Wait => {}
            LeaseAction::Stop => return,
        }
        host.node().sleep(pause).await;
    }
}

/// What to do about the lease now, and the pause until the next check.
async fn check_lease<W: UploadHost>(
    host: &W,
    upload: UploadId,
    was_held: bool,
) -> Result<(LeaseAction, Duration), Failure> {
    let state = host.node().linearizable_state().await?;
    let internal = |error: TableError| Failure::new(ErrorCode::Internal, error.to_string());
    let lease_ms = state.view().setting(SettingName::UploadLease).map_err(internal)?;
    let record = state.view().upload(upload).map_err(internal)?;

    let now = state.view().cluster_time().map_err(internal)?;

    // Most uploads end before the first pause does, and their lease is recent enough for that.
    let is_recent = record.as_ref().is_some_and(|record| is_lease_recent(record, now, lease_ms));
    let action = match lease_action(record.as_ref(), host.node().node_id(), was_held) {
        LeaseAction::Renew(_) if is_recent && !was_held => LeaseAction::Keep,
        action => action,
    };
    Ok((action, Duration::from_millis(lease_ms) / RENEWALS_PER_LEASE))
}

pub(crate) const RENEWALS_PER_LEASE: u32 = 3;

/// Whether the lease was granted or renewed less than one pause between renewals ago.
#[must_use]
pub fn is_lease_recent(record: &UploadRecord, now: ClusterTime, lease_ms: u64) -> bool {
    record.lease_until > now.plus_ms(lease_ms - lease_ms / u64::from(RENEWALS_PER_LEASE))
}

/// A node's role for an upload that was received completely.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum UploadRole {
    Owner,
    /// The owner is silent, so this node may take the upload over.
    Successor,
    /// The upload is finished, or belongs to another node.
    NotInvolved,
}

/// Whether a node may process an upload, and in which role.
pub(crate) fn upload_role(
    record: &UploadRecord,
    node: NodeId,
    now: ClusterTime,
    lease_ms: u64,
) -> UploadRole {
    match record.phase {
        UploadPhase::Receiving | UploadPhase::Ended(_) => UploadRole::NotInvolved,
        _ if record.node == node => UploadRole::Owner,
        UploadPhase::Stored { .. } if is_silent(record, now, lease_ms) => UploadRole::Successor,
        UploadPhase::Received { .. } | UploadPhase::Stored { .. } => UploadRole::NotInvolved,
    }
}

/// What a node finds when it checks all uploads.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct UploadScan {
    /// Unfinished uploads of this node.
    pub open: BTreeSet<UploadId>,
    /// Uploads that this node has to process.
    pub due: Vec<UploadId>,
    /// An upload may be taken over after this long without a renewal.
    pub takeover_after: Duration,
}

/// Finds the uploads that a node owns or may take over.
///
/// # Errors
/// When the tables cannot be read.
pub fn scan_uploads(view: &View<'_>, node: NodeId) -> Result<UploadScan, TableError> {
    let now = view.cluster_time()?;
    let lease_ms = view.setting(SettingName::UploadLease)?;
    let takeover_after = Duration::from_millis(lease_ms.saturating_mul(TAKEOVER_AFTER_LEASES));

    let mut found = UploadScan { takeover_after, ..UploadScan::default() };
    for record in view.records::<Uploads>(None) {
        let record = &record?;
        if record.node == node && !record.is_over() {
            found.open.insert(record.id);
        }
        if upload_role(record, node, now, lease_ms) != UploadRole::NotInvolved {
            found.due.push(record.id);
        }
    }
    Ok(found)
}

/// A node without room for an upload leaves it to others for at least this long.
const DECLINED_FOR_MIN: Duration = Duration::from_secs(600);
/// How long a node without room for an upload leaves it to others, as a multiple of the takeover time.
const DECLINED_FOR_TAKEOVERS: u32 = 2;

/// Uploads that this node declined for lack of room, and when.
#[derive(Clone, Debug, Default)]
pub struct DeclinedUploads(BTreeMap<UploadId, Duration>);

impl DeclinedUploads {
    /// Records that this node has declined an upload.
    pub fn add(&mut self, upload: UploadId, now: Duration) {
        self.0.insert(upload, now);
    }

    /// Whether the upload is still left to others, who take it over after `takeover_after`.
    pub fn is_declined(
        &mut self,
        upload: UploadId,
        now: Duration,
        takeover_after: Duration,
    ) -> bool {
        let lasts = DECLINED_FOR_MIN.max(takeover_after * DECLINED_FOR_TAKEOVERS);
        self.0.retain(|_, since| now.saturating_sub(*since) < lasts);
        self.0.contains_key(&upload)
    }
}

/// What a node does about the lease of an upload.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum LeaseAction {
    Renew(Ballot),
    /// This node owns it, and the lease needs no renewal yet.
    Keep,
    /// This node does not own it yet.
    Wait,
    /// This node does not own it any more.
    Stop,
}

/// Decides by the upload's record. `was_held` says whether this node has owned the upload before.
pub(crate) fn lease_action(
    record: Option<&UploadRecord>,
    node: NodeId,
    was_held: bool,
) -> LeaseAction {
    match record {
        Some(record) if record.node == node && !record.is_over() => {
            LeaseAction::Renew(record.ballot)
        }
        _ if was_held => LeaseAction::Stop,
        _ => LeaseAction::Wait,
    }
}

#[cfg(test)]
mod tests {
    use vs_core::{
        hash::Hash,
        id::{AssetId, Epoch, UploadId, Version, VideoId},
    };
    use vsd_core_state::meta::table::{OnDuplicate, Redundancy, TrackOptions, UploadEnd};

    use super::*;

    const LEASE_MS: u64 = 30_000;
    const RENEWED: ClusterTime = ClusterTime(1_000_000);

    fn upload(phase: UploadPhase) -> UploadRecord {
        UploadRecord {
            facts: Default::default(),
            has_added_duplicate: false,
            keeps_unplayable: false,
            requires_original: false,
            listing: Default::default(),
            tus_metadata: String::new(),
            repair: Default::default(),
            access: Default::default(),
            id: UploadId::from_random([1; 16]),
            video: VideoId::from_random([2; 16]),
            asset: AssetId(3),
            version: Version(1),
            since: Epoch(1),
            node: NodeId(1),
            ballot: Ballot(4),
            lease_until: RENEWED.plus_ms(LEASE_MS),
            last_active: RENEWED,
            begun_ms: 0,
            file_name: String::new(),
            title: String::new(),
            description: String::new(),
            tags: BTreeMap::new(),
            size: None,
            options: TrackOptions::default(),
            redundancy: Redundancy::Auto,
            on_duplicate: OnDuplicate::Skip,
            phase,
            file_modified_ms: None,
        }
    }

    #[test]
    fn upload_is_taken_over_only_after_ten_missed_leases() {
        let file = (Hash::of(b"film"), 4);
        let stored = upload(UploadPhase::Stored { sha256: file.0, bytes: file.1 });
        let received = upload(UploadPhase::Received { sha256: file.0, bytes: file.1 });
        let role_of = |record: &UploadRecord, node: u64, leases: u64| {
            upload_role(record, NodeId(node), RENEWED.plus_ms(leases * LEASE_MS + 1), LEASE_MS)
        };
        for leases in 0..30 {
            assert_eq!(role_of(&stored, 1, leases), UploadRole::Owner);
            let of_others = if leases < TAKEOVER_AFTER_LEASES {
                UploadRole::NotInvolved
            } else {
                UploadRole::Successor
            };
            assert_eq!(role_of(&stored, 2, leases), of_others, "after {leases} leases");
            assert_eq!(
                role_of(&received, 2, leases),
                UploadRole::NotInvolved,
                "its bytes are with its node alone"
            );
            assert_eq!(
                role_of(&upload(UploadPhase::Ended(UploadEnd::Ready)), 1, leases),
                UploadRole::NotInvolved
            );
        }
    }

    #[test]
    fn only_the_owner_renews_the_lease() {
        let stored = upload(UploadPhase::Stored { sha256: Hash::of(b"film"), bytes: 4 });
        let over = upload(UploadPhase::Ended(UploadEnd::Aborted));
        for was_held in [false, true] {
            let without = if was_held { LeaseAction::Stop } else { LeaseAction::Wait };
            assert_eq!(
                lease_action(Some(&stored), NodeId(1), was_held),
                LeaseAction::Renew(Ballot(4))
            );
            assert_eq!(lease_action(Some(&stored), NodeId(2), was_held), without);
            assert_eq!(lease_action(Some(&over), NodeId(1), was_held), without);
            assert_eq!(lease_action(None, NodeId(1), was_held), without);
        }
    }
}
