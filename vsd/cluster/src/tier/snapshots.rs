//! Keeps snapshots of the metadata in each tier, so that the bucket and its key are enough to
//! recover the videos there.
//!
//! Only the leader writes them, one at a time. An operator's command just records a request, which
//! spares the writers a lock.
//!
//! Invariant: a library writes snapshots only under its claim, and deletes only those that it has
//! written under that same claim. An earlier owner's may be the only ones that know some videos.

use tokio::time::sleep;
use vs_client::s3::bucket::SHORT_RETRY_TIMEOUT;
use vs_core::{
    bucket::Store,
    cipher::StorageKey,
    error::{ErrorCode, Failure},
    hash::Hash,
    unit::millis,
};
use vs_wire::v1;
use vsd_base::{boxed, call::Call, system::wall_ms};
use vsd_core_cluster::{
    cluster::{MetaState, NodeHost},
    tier::client::TierClient,
};
use vsd_core_state::meta::{
    TierCommand,
    table::tiers::{SealedKey, TierRecord, TierSnapshot},
};

use super::{
    service::TierService,
    snapshot_objects::{self, Head, SnapshotName, StoredSnapshot},
};

const KEPT: usize = 3;
/// For how many of the shortest intervals a change waits that brings no new objects, such as a new
/// title. That makes six hours.
const CHANGE_INTERVALS: u64 = 36;

impl TierService {
    /// Asks the leader for a snapshot. A tier that is not encrypted gets its key for snapshots here.
    #[boxed]
    pub async fn request_snapshot(
        &self,
        call: &Call,
        v1::SnapshotTierRequest { name, key, dry_run }: v1::SnapshotTierRequest,
    ) -> Result<v1::Tier, Failure> {
        let tier = self.find(&name).await?;
        check_request(&tier, !key.is_empty())?;
        if dry_run {
            return self.describe(call, &name).await;
        }

        let mut sealed = None;
        if !key.is_empty() {
            let secret = <[u8; 32]>::try_from(key)
                .map_err(|_| Failure::new(ErrorCode::Invalid, "invalid key: expected 32 bytes"))?;
            sealed = Some(SealedKey {
                id: StorageKey::new(&secret).id().to_string(),
                secret: self.meta.seal(&Hash(secret).to_string()).await?,
            });
        }

        call.audit(format!("tier {name} snapshot"));
        let request = TierCommand::SnapshotRequest { tier: tier.id, key: sealed };
        self.meta.change(call, request, false).await?;
        self.describe(call, &name).await
    }

    /// Writes the snapshots that are due. It runs for ever, and does nothing unless this node
    /// leads.
    #[boxed]
    pub async fn keep_snapshots(self) {
        loop {
            self.meta.poller().sleep(self.meta.timing().migration_scan).await;
            if self.meta.leader_term().is_none() {
                continue;
            }

            let tiers = self.meta.local().view().tiers().unwrap_or_default();
            for tier in tiers {
                if let Err(failure) = self.write_if_due(&tier).await {
                    tracing::warn!(tier = tier.name, %failure, "cannot write a snapshot; will retry");
                    let failure = failure.to_string();
                    let failed = TierCommand::SnapshotFailed { tier: tier.id, failure };
                    // A failure that is not recorded is found again.
                    drop(self.meta.change_as_node(failed).await);
                    sleep(self.meta.timing().migration_retry).await;
                }
            }
        }
    }

    async fn write_if_due(&self, tier: &TierRecord) -> Result<(), Failure> {
        if tier.claim.is_none() {
            return Ok(());
        }
        let Some(key) = tier.snapshot_key() else { return Ok(()) };
        if tier.snapshots.is_requested() || (tier.is_writable() && self.is_due(tier).await?) {
            Box::pin(self.write_snapshot(tier, key)).await?;
        }
        Ok(())
    }

    async fn is_due(&self, tier: &TierRecord) -> Result<bool, Failure> {
        let interval_ms = millis(self.meta.timing().tier_snapshot);
        let last = tier.snapshots.last.filter(|last| Some(last.claim) == tier.claim);
        let age_ms = last.map_or(u64::MAX, |last| wall_ms().abs_diff(last.taken_ms));
        if age_ms < interval_ms {
            return Ok(false);
        }

        let (state, catalog) = self.meta.catalog().await?;
        let last_event = state.view().journal_bounds()?.last.number;
        let has_changed =
            tier.snapshots.last.is_some_and(|it| last.is_none() || it.last_event != last_event);
        Ok(catalog.uncovered_in(tier) > 0
            || (has_changed && age_ms >= CHANGE_INTERVALS * interval_ms))
    }

    async fn write_snapshot(&self, tier: &TierRecord, key: &SealedKey) -> Result<(), Failure> {
        let client = TierClient::open(&*self.host, tier.id, SHORT_RETRY_TIMEOUT).await?;
        let claim = client.check_claim().await?;
        let store = self.host.open_tier(&client.tier).await?.store;
        let Hash(secret) = self.host.buckets.unseal_key(key).await?;

        // What is recorded of the snapshot is read before it is taken, so it has at least that.
        let state = self.meta.read().await?;
        let snapshot = TierSnapshot {
            index: state.applied_index()?,
            last_event: state.view().journal_bounds()?.last.number,
            claim,
            taken_ms: wall_ms(),
        };
        drop(state);
        let file = self.meta.snapshot_file().await?;

        let name = SnapshotName::new(snapshot.taken_ms, claim);
        let key = StorageKey::new(&secret);
        let head = Head::new(tier.name.clone(), self.meta.sealing_keys().all()?);
        snapshot_objects::upload(&*store, &key, name, file, head).await?;

        // The new one counts even if the store refuses to delete. The next one tries that again.
        if let Err(failure) = delete_outdated(&client, &*store, name).await {
            tracing::warn!(tier = tier.name, %failure, "cannot delete outdated snapshots");
        }
        self.meta.change_as_node(TierCommand::SnapshotWritten { tier: tier.id, snapshot }).await?;
        Ok(())
    }
}

async fn delete_outdated<H: NodeHost>(
    client: &TierClient<'_, H>,
    store: &dyn Store,
    written: SnapshotName,
) -> Result<(), Failure> {
    let outdated = outdated_among(StoredSnapshot::list(store).await?, written);
    client.delete(&Vec::from_iter(outdated.into_iter().flat_map(|old| old.keys))).await
}

fn check_request(tier: &TierRecord, has_key: bool) -> Result<(), Failure> {
    let name = &tier.name;
    let refuse =
        |what: String, hint: String| Err(Failure::new(ErrorCode::Conflict, what).hint(hint));

    if tier.claim.is_none() {
        refuse(format!("tier {name} is not claimed"), format!("vsctl tier claim {name}"))
    } else if has_key && tier.is_encrypted() {
        let what = format!("tier {name} encrypts its snapshots with its own key");
        refuse(what, "omit `--key-file`".to_owned())
    } else if !has_key && tier.snapshot_key().is_none() {
        refuse(format!("tier {name} has no key for snapshots"), "add `--key-file FILE`".to_owned())
    } else {
        Ok(())
    }
}

/// The snapshots to delete now that `written` is complete. `all` has the newest first.
fn outdated_among(all: Vec<StoredSnapshot>, written: SnapshotName) -> Vec<StoredSnapshot> {
    let own = all.into_iter().filter(|it| it.name.claim == written.claim && it.name != written);
    let (complete, mut outdated): (Vec<_>, Vec<_>) = own.partition(StoredSnapshot::is_complete);
    outdated.extend(complete.into_iter().skip(KEPT - 1));
    outdated
}
