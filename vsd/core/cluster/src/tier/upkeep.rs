//! What the leader does for its tiers: it watches them, collects their garbage, and scrubs them.

use std::{collections::BTreeMap, time::Duration};

use futures::{FutureExt, future::join3};
use vs_core::{
    codec,
    error::{ErrorCode, Failure},
    hash::{Hash, Hasher},
    id::TierId,
    tier::{MARKER_KEY, ObjectKey},
};
use vsd_core_state::meta::table::{
    SettingName,
    tiers::{TierError, TierRecord},
};

use super::{
    client::{SHORT_RETRY_TIMEOUT, TierClient, set_tier_error},
    inventory::{Inventory, unneeded_among},
    objects::for_each_asset_in,
    scrub::{report_failure, scrub_if_due},
};
use crate::cluster::io::{BackgroundWork, MetaState, NodeHost};

/// Listings cost money, so a tier in which nothing has changed is listed only this often.
const LISTING_INTERVAL: Duration = Duration::from_secs(86_400);
/// The metadata and the marker are read again after so many deletes.
const DELETES_PER_CHECK: usize = 256;

/// What is remembered of one tier between two rounds of garbage collection.
#[derive(Debug, Default)]
struct Collection {
    looked_at: Option<Duration>,
    /// When the tier was last listed, and the fingerprint of its assets before that.
    listed: Option<(Duration, Hash)>,
    /// The objects that were unneeded at the last check.
    candidates: Vec<ObjectKey>,
    /// When the objects were last read that are known to be lost.
    rechecked_at: Option<Duration>,
}

/// Runs until it is dropped.
pub(crate) async fn run(host: &impl NodeHost) {
    join3(keep_watching(host).boxed(), keep_collecting(host).boxed(), keep_scrubbing(host).boxed())
        .await;
}

/// Waits for the next round. There are no tiers for a node that does not lead.
async fn next_round(host: &impl NodeHost) -> Vec<TierRecord> {
    host.idle(host.timing().migration_scan).await;
    if host.leader_term().is_none() {
        return Vec::new();
    }
    host.local_state().view().tiers().unwrap_or_else(|error| {
        BackgroundWork::Tiers.report(host, error);
        Vec::new()
    })
}

async fn keep_watching(host: &impl NodeHost) {
    let mut due_at: BTreeMap<TierId, Duration> = BTreeMap::new();
    loop {
        for tier in next_round(host).await {
            // A store that answers is not probed in every round, since the probe may be large.
            if !tier.is_readable() || due_at.get(&tier.id).is_none_or(|at| *at <= host.now()) {
                let trouble = look_at(host, &tier).await.err();
                // A read that works says nothing against trouble that a move has reported meanwhile.
                if trouble.is_some() || tier.trouble.is_some() {
                    set_tier_error(host, tier.id, trouble).await;
                }
                due_at.insert(tier.id, host.now() + host.timing().tier_watch);
            }
        }
    }
}

/// One read shows that a tier still works. That it works again has to be shown by a write too.
async fn look_at(host: &impl NodeHost, tier: &TierRecord) -> Result<(), TierError> {
    let client = TierClient::open(host, tier.id, SHORT_RETRY_TIMEOUT)
        .await
        .map_err(|failure| TierError::unusable(&failure))?;
    match client.check_claim().await {
        Ok(_) if tier.trouble.is_none() => Ok(()),
        Ok(_) => client
            .probe(&host.node_id().to_string())
            .await
            .map_err(|error| TierError::read_only(&error.into())),
        // `vsctl status` tells of a tier without a claim in any case.
        Err(_) if tier.claim.is_none() => client
            .list(MARKER_KEY)
            .await
            .map(drop)
            .map_err(|error| TierError::unusable(&error.into())),
        Err(failure) if failure.code == ErrorCode::Conflict => Err(TierError::read_only(&failure)),
        Err(failure) => Err(TierError::unusable(&failure)),
    }
}

/// Runs garbage collection of all tiers forever. Includes tiers that refuse writes, since a full
/// store needs the deletes.
async fn keep_collecting(host: &impl NodeHost) {
    let mut collections: BTreeMap<_, Collection> = BTreeMap::new();
    loop {
        let tiers = next_round(host).await;
        collections.retain(|known, _| tiers.iter().any(|tier| (tier.id, tier.claim) == *known));
        for tier in tiers {
            if let Err(failure) =
                collections.entry((tier.id, tier.claim)).or_default().round(host, &tier).await
            {
                BackgroundWork::Tiers.report(host, failure);
            }
        }
    }
}

impl Collection {
    /// Once in `drop.delay`, deletes what was unneeded the last time, and looks for more.
    async fn round<H: NodeHost>(&mut self, host: &H, tier: &TierRecord) -> Result<(), Failure> {
        let delay =
            Duration::from_millis(host.local_state().view().setting(SettingName::DropDelay)?);
        if self.looked_at.is_some_and(|at| host.now() < at + delay) {
            return Ok(());
        }
        self.looked_at = Some(host.now());

        let client = TierClient::open(host, tier.id, SHORT_RETRY_TIMEOUT).await?;
        while !self.candidates.is_empty() {
            let rest = self.candidates.len().saturating_sub(DELETES_PER_CHECK);
            let state = host.linearizable_state().await?;
            let unneeded = unneeded_among(&state.view(), &client.tier, &self.candidates[rest..])?;
            host.wait_for_journal(state.applied_index()?).await?;
            client.delete(&unneeded).await?;
            self.candidates.truncate(rest);
        }

        let fingerprint = fingerprint(host, tier).await?;
        if self
            .listed
            .is_some_and(|(at, then)| then == fingerprint && host.now() < at + LISTING_INTERVAL)
        {
            return Ok(());
        }

        let mut inventory = Inventory::take(&client).await?;
        self.looked_at = Some(host.now());
        if tier.claim.is_some() {
            self.candidates.clone_from(&inventory.unneeded);
        }

        if self.rechecked_at.is_some_and(|at| host.now() < at + LISTING_INTERVAL) {
            inventory.known_losses.clear();
        } else {
            self.rechecked_at = Some(host.now());
        }
        inventory.check_suspects(&client).await?;
        self.listed = Some((host.now(), fingerprint));
        Ok(())
    }
}

/// Changes whenever an object may have become unneeded, or could not be read.
async fn fingerprint<H: NodeHost>(host: &H, tier: &TierRecord) -> Result<Hash, Failure> {
    let mut hasher = Hasher::default();
    hasher.update(&tier.moves_begun.to_be_bytes());
    for_each_asset_in(host, &host.local_state(), tier.id, |asset| {
        let pending = asset.pending.map(|pending| pending.version);
        hasher.update(&codec::encode(&(
            asset.id,
            asset.version,
            pending,
            asset.objects.failed_read,
        )));
        Ok(())
    })
    .await?;
    Ok(hasher.finish())
}

async fn keep_scrubbing(host: &impl NodeHost) {
    loop {
        for tier in next_round(host).await {
            if let Err(failure) = scrub_if_due(host, &tier).await {
                report_failure(host, &tier, &failure).await;
                BackgroundWork::Tiers.report(host, failure);
                host.sleep(host.timing().migration_retry).await;
            }
        }
    }
}
