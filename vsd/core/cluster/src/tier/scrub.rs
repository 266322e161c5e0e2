//! Reads all objects of a tier at a set rate. The log has the progress, so the next leader goes on.

use std::time::Duration;

use vs_core::{
    error::Failure,
    id::{AssetId, TierId},
};
use vsd_core_state::meta::{
    TierCommand,
    table::{SettingName, tiers::TierRecord},
};

use super::{
    check::{check_object, record_check, record_verified},
    client::{SHORT_RETRY_TIMEOUT, TierClient},
    objects::{for_each_asset_in, objects_of},
};
use crate::cluster::io::{MetaState, NodeHost};

/// After so long, the next tier gets its turn at the end of an asset.
const TURN: Duration = Duration::from_secs(300);
/// How often a wait looks whether the rate has changed.
const RATE_POLL_INTERVAL: Duration = Duration::from_secs(1);

/// Begins a pass if one is due, or goes on with the one that runs.
pub(super) async fn scrub_if_due<H: NodeHost>(host: &H, tier: &TierRecord) -> Result<(), Failure> {
    if tier.scrub.is_paused {
        return Ok(());
    }

    let state = host.local_state();
    let Some(done_until) = tier.scrub.done_until else {
        let due_at =
            tier.scrub.began_at.plus_ms(state.view().setting(SettingName::TierScrubInterval)?);
        if due_at <= state.view().cluster_time()? {
            host.propose(TierCommand::ScrubBegin { tier: tier.id }.into()).await?;
        }
        return Ok(());
    };

    let mut left = Vec::new();
    for_each_asset_in(host, &state, tier.id, |asset| {
        left.extend((asset.id > done_until).then_some(asset.id));
        Ok(())
    })
    .await?;
    drop(state);

    let pass = tier.scrub.pass;
    let progressed = |done_until| {
        host.propose(TierCommand::ScrubProgressed { tier: tier.id, pass, done_until }.into())
    };
    let turn_ends_at = host.now() + TURN;
    for asset in left {
        if host.now() > turn_ends_at || !scrub_asset(host, tier.id, pass, asset).await? {
            return Ok(());
        }
        progressed(Some(asset)).await?;
    }
    progressed(None).await?;
    Ok(())
}

/// Returns false if the asset has to be read again, or this pass is no longer this node's to make.
async fn scrub_asset<H: NodeHost>(
    host: &H,
    tier: TierId,
    pass: u64,
    id: AssetId,
) -> Result<bool, Failure> {
    let state = host.local_state();
    let Some(asset) = state.view().asset(id)?.filter(|asset| asset.tier() == Some(tier)) else {
        return Ok(true);
    };
    let objects = objects_of(&state.view(), &asset, tier)?;
    drop(state);

    for object in &objects {
        let client = TierClient::open(host, tier, SHORT_RETRY_TIMEOUT).await?;
        let scrub = client.tier.scrub;
        let goes_on = scrub.pass == pass && scrub.done_until.is_some() && !scrub.is_paused;
        if host.leader_term().is_none() || !goes_on {
            return Ok(false);
        }

        let began = host.now();
        if let Some(loss) = check_object(&client, &asset, object).await? {
            return record_check(host, &asset, Some(loss)).await;
        }
        keep_to_rate(host, began, object.bytes(client.tier.is_encrypted())).await?;
    }
    record_verified(host, &asset).await
}

/// Tells operators why a pass does not get on. One that is not recorded is found again.
pub(super) async fn report_failure(host: &impl NodeHost, tier: &TierRecord, failure: &Failure) {
    if tier.scrub_failure.is_none() {
        let failed = TierCommand::ScrubFailed { tier: tier.id, failure: failure.to_string() };
        drop(host.propose(failed.into()).await);
    }
}

async fn keep_to_rate(host: &impl NodeHost, began: Duration, bytes: u64) -> Result<(), Failure> {
    loop {
        let bytes_per_s = host.local_state().view().setting(SettingName::TierScrubRate)?;
        let until = began + Duration::from_millis(bytes * 1_000 / bytes_per_s);
        if host.now() >= until {
            return Ok(());
        }
        host.sleep(until.saturating_sub(host.now()).min(RATE_POLL_INTERVAL)).await;
    }
}
