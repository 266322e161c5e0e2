//! Reads one object, tells whether a failure is the fault of the object or of its store, and
//! records the result.
//!
//! A store that cannot read an object from its own disk often just cuts its response off, as a store
//! that goes down does. Only a comparison tells them apart: the object counts as unreadable if it
//! fails several times, and the store returns something else after each time.

use std::cmp::Reverse;

use vs_core::{
    bucket::StoreError,
    error::Failure,
    manifest::ObjectId,
    tier::{Object, ObjectKey},
};
use vsd_core_state::meta::{
    TierCommand,
    table::{AssetRecord, sinks::DETAIL_CHARS_MAX, tiers::LossCause},
};

use super::{
    client::TierClient,
    objects::{for_each_asset_in, objects_of},
};
use crate::cluster::io::{MetaState, NodeHost, RepairEvent};

/// How often an object has to fail. Each time stands for all the retries of one read.
const FAILURES_MIN: u32 = 3;
/// How many other objects are tried to see whether the store works, and among how many they are
/// chosen.
const COMPARED_MAX: usize = 3;
const CANDIDATES_MAX: usize = 100;

/// An object that does not give its chunks back.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Loss {
    pub object: ObjectId,
    /// `None` if it is missing or changed.
    pub cause: Option<LossCause>,
}

impl Loss {
    /// The loss that an error proves by itself. `None` if the store may be at fault.
    #[must_use]
    pub fn proven_by(error: &StoreError, object: ObjectId) -> Option<Self> {
        match error {
            StoreError::Missing | StoreError::Changed => Some(Self { object, cause: None }),
            StoreError::Withheld(_) => Some(Self::unreadable(error, object)),
            StoreError::Transient(_) | StoreError::Lasting(_) => None,
        }
    }

    fn unreadable(error: &StoreError, object: ObjectId) -> Self {
        let answer = error.to_string().chars().take(DETAIL_CHARS_MAX).collect();
        Self { object, cause: Some(LossCause::Unreadable(answer)) }
    }
}

/// Reads an object of this asset. Returns `None` if it is intact, and fails if the store does.
pub(crate) async fn check_object<H: NodeHost>(
    client: &TierClient<'_, H>,
    asset: &AssetRecord,
    object: &Object,
) -> Result<Option<Loss>, Failure> {
    let id = object.key.id;
    let mut failures = 0;
    loop {
        let Err(error) = client.read_object(object).await else { return Ok(None) };
        if let Some(loss) = Loss::proven_by(&error, id) {
            return Ok(Some(loss));
        }
        if !returns_others(client, object).await? {
            return Err(error.into());
        }

        failures += 1;
        if failures >= FAILURES_MIN || asset.lost_object == Some(id) {
            return Ok(Some(Loss::unreadable(&error, id)));
        }
    }
}

/// Whether the store returns another object, or else a probe of the same size.
async fn returns_others<H: NodeHost>(
    client: &TierClient<'_, H>,
    failing: &Object,
) -> Result<bool, Failure> {
    let tier = &client.tier;
    let state = client.host.local_state();
    let mut others = Vec::new();
    for_each_asset_in(client.host, &state, tier.id, |asset| {
        if others.len() < CANDIDATES_MAX {
            let objects = objects_of(&state.view(), asset, tier.id)?.into_iter();
            let is_lost = |object: &Object| Some(object.key.id) == asset.lost_object;
            others.extend(objects.filter(|object| object != failing && !is_lost(object)));
        }
        Ok(())
    })
    .await?;
    drop(state);

    // A line that breaks off long answers would still return a much shorter object.
    let bytes = failing.bytes(tier.is_encrypted());
    others.retain(|other| other.bytes(tier.is_encrypted()) >= bytes / 2);
    others.sort_by_key(|other| Reverse(other.bytes(tier.is_encrypted())));
    for other in others.iter().take(COMPARED_MAX) {
        if client.read_object(other).await.is_ok() {
            return Ok(true);
        }
    }

    // A library that does not own the prefix writes nothing there.
    if client.check_claim().await.is_err() {
        return Ok(false);
    }
    let name = format!("{}-{}", client.host.node_id(), failing.key.asset.0);
    let bytes = usize::try_from(bytes).expect("an object has at most 33 MiB");
    Ok(client.probe_with(&name, bytes).await.is_ok())
}

/// Records what a check has found of the suspect objects of an asset. Returns false if the asset
/// has changed since it was read.
pub(crate) async fn record_check(
    host: &impl NodeHost,
    asset: &AssetRecord,
    loss: Option<Loss>,
) -> Result<bool, Failure> {
    let lost = loss.as_ref().map(|loss| loss.object);
    let cause = loss.and_then(|loss| loss.cause);

    let is_known = asset.lost_object == lost && asset.objects.loss_cause == cause;
    if is_known && asset.objects.failed_read.is_none() {
        return Ok(true);
    }

    let version = asset.version;
    let checked = match lost.zip(cause) {
        Some((object, cause)) => {
            TierCommand::ObjectLost { asset: asset.id, version, object, cause }
        }
        None => TierCommand::ObjectsChecked { asset: asset.id, version, lost },
    };
    let is_recorded = host.propose(checked.into()).await?.into_result().is_ok();
    if let Some(id) = lost
        && is_recorded
        && asset.lost_object != lost
    {
        host.on_event(RepairEvent::ObjectLost(ObjectKey { asset: asset.id, id }));
    }
    Ok(is_recorded)
}

/// Records that every object of an asset was read intact. Returns false if the asset has changed
/// since.
pub async fn record_verified(host: &impl NodeHost, asset: &AssetRecord) -> Result<bool, Failure> {
    let verified = TierCommand::ObjectsVerified { asset: asset.id, version: asset.version };
    Ok(host.propose(verified.into()).await?.into_result().is_ok())
}

/// Records that somebody could not read an object, unless its asset no longer has it. If the error
/// proves no loss, the asset is in doubt until the next check.
///
/// # Errors
/// When the metadata cannot be read or changed.
pub async fn record_failed_read<H: NodeHost>(
    client: &TierClient<'_, H>,
    key: ObjectKey,
    error: &StoreError,
) -> Result<(), Failure> {
    let host = client.host;
    let state = host.local_state();
    let Some(asset) = state.view().asset(key.asset)?.filter(|asset| asset.lost_object.is_none())
    else {
        return Ok(());
    };
    if objects_of(&state.view(), &asset, client.tier.id)?.iter().all(|object| object.key != key) {
        return Ok(());
    }

    if let Some(loss) = Loss::proven_by(error, key.id) {
        return record_check(host, &asset, Some(loss)).await.map(drop);
    }

    let is_news = asset.objects.failed_read.is_none() && client.tier.is_readable();
    if is_news {
        let failed =
            TierCommand::ReadFailed { asset: asset.id, version: asset.version, object: key.id };
        host.propose(failed.into()).await?;
    }
    Ok(())
}
