//! Compares what a bucket lists with what the metadata names.

use std::collections::BTreeSet;

use vs_core::{
    error::Failure,
    id::TierId,
    manifest::ObjectId,
    tier::{OBJECTS_FOLDER, ObjectKey},
};
use vsd_core_state::meta::{
    TableError, View,
    table::{
        AssetIdState, AssetRecord, AssetState,
        tiers::{LossCause, TierRecord},
    },
};

use super::{
    check::{Loss, check_object, record_check},
    client::{SHORT_RETRY_TIMEOUT, TierClient},
    objects::{for_each_asset_in, objects_of},
};
use crate::cluster::io::{MetaState, NodeHost};

#[derive(Debug, Default)]
pub struct Inventory {
    /// In the order of their assets.
    pub unneeded: Vec<ObjectKey>,
    pub unneeded_bytes: u64,
    /// For each asset that may be damaged, the object that says so.
    suspects: Vec<ObjectKey>,
    /// For each asset that is already marked as damaged, the object that shows the damage.
    pub(super) known_losses: Vec<ObjectKey>,
}

impl Inventory {
    /// # Errors
    /// When the store or the metadata cannot be read.
    pub async fn take<H: NodeHost>(client: &TierClient<'_, H>) -> Result<Self, Failure> {
        // The state is read after the listing, so it knows the version of every listed object.
        let mut sizes = client.list(OBJECTS_FOLDER).await?;
        let state = client.host.linearizable_state().await?;
        let tier = &client.tier;

        let mut suspects = Vec::new();
        let mut known_losses = Vec::new();
        for_each_asset_in(client.host, &state, tier.id, |asset| {
            let marked = asset.lost_object.or(asset.objects.failed_read);
            let mut suspect = if asset.tier() == Some(tier.id) { marked } else { None };
            for object in objects_of(&state.view(), asset, tier.id)? {
                if sizes.remove(&object.key) != Some(object.bytes(tier.is_encrypted())) {
                    suspect = Some(object.key.id);
                }
            }
            let list = if asset.lost_object.is_some() { &mut known_losses } else { &mut suspects };
            list.extend(suspect.map(|id| ObjectKey { asset: asset.id, id }));
            Ok(())
        })
        .await?;

        let unneeded = unneeded_among(&state.view(), tier, &Vec::from_iter(sizes.keys().copied()))?;
        Ok(Self {
            unneeded_bytes: unneeded.iter().map(|key| sizes[key]).sum(),
            unneeded,
            suspects,
            known_losses,
        })
    }

    /// Reads the suspect objects, since a listing may be wrong, and marks their assets as damaged or
    /// as intact again.
    ///
    /// # Errors
    /// When the store or the metadata cannot be read.
    pub async fn check_suspects<H: NodeHost>(
        &self,
        client: &TierClient<'_, H>,
    ) -> Result<(), Failure> {
        for suspect in self.suspects.iter().chain(&self.known_losses) {
            let state = client.host.local_state();
            let Some(asset) = state.view().asset(suspect.asset)? else { continue };
            let mut objects = objects_of(&state.view(), &asset, client.tier.id)?;
            drop(state);

            let marks = [asset.lost_object, asset.objects.failed_read];
            objects.retain(|object| object.key == *suspect || marks.contains(&Some(object.key.id)));
            let mut loss = None;
            for object in &objects {
                loss = check_object(client, &asset, object).await?;
                if loss.is_some() {
                    break;
                }
            }
            record_check(client.host, &asset, loss).await?;
        }
        Ok(())
    }
}

/// Returns the objects in `keys` that no version references, or ever can.
pub(super) fn unneeded_among(
    view: &View<'_>,
    tier: &TierRecord,
    keys: &[ObjectKey],
) -> Result<Vec<ObjectKey>, TableError> {
    let mut unneeded = Vec::new();
    for of_asset in keys.chunk_by(|a, b| a.asset == b.asset) {
        // A damaged listing could name an object that this library has yet to write.
        let is_own = |key: &ObjectKey| Some(key.id.claim) == tier.claim;
        let Some(asset) = view.asset(of_asset[0].asset)? else {
            let is_future = view.asset_id_state(of_asset[0].asset)? == AssetIdState::Unallocated;
            unneeded.extend(of_asset.iter().filter(|key| !(is_future && is_own(key))));
            continue;
        };

        let current: BTreeSet<_> =
            objects_of(view, &asset, tier.id)?.iter().map(|object| object.key).collect();
        let is_needed = |key: &ObjectKey| {
            let is_pending = asset.pending.is_some_and(|pending| pending.version == key.id.version);
            let is_future = key.id.version > asset.highest_version;
            let is_coming = is_pending || (is_future && is_own(key));
            current.contains(key) || is_coming || is_of_forgotten_move(tier, &asset, key.id)
        };
        unneeded.extend(of_asset.iter().filter(|key| !is_needed(key)));
    }
    Ok(unneeded)
}

/// Finds an object that this library has written under its current claim, for a version that its
/// metadata has not begun. Only a rollback of the metadata explains that.
///
/// # Errors
/// When the store or the metadata cannot be read.
pub async fn find_future_object<H: NodeHost>(
    host: &H,
    tier: TierRecord,
) -> Result<Option<ObjectKey>, Failure> {
    // The state is read after the listing, so it knows the version of every listed object.
    let client = TierClient::for_record(host, tier, SHORT_RETRY_TIMEOUT).await?;
    let sizes = client.list(OBJECTS_FOLDER).await?;
    let state = host.linearizable_state().await?;

    for key in sizes.into_keys().filter(|key| Some(key.id.claim) == client.tier.claim) {
        let is_future = match state.view().asset(key.asset)? {
            Some(asset) => key.id.version > asset.highest_version,
            None => state.view().asset_id_state(key.asset)? == AssetIdState::Unallocated,
        };

        // A damaged listing can name an object that does not exist, so the store is asked again.
        if is_future && client.list(&key.to_string()).await?.contains_key(&key) {
            return Ok(Some(key));
        }
    }
    Ok(None)
}

/// Whether an object may stem from a move whose log entries were lost in a recovery. The nodes have
/// deleted their chunks after that move, so it may be the only copy.
pub(crate) fn is_of_forgotten_move(tier: &TierRecord, asset: &AssetRecord, id: ObjectId) -> bool {
    let is_newer = asset.state == AssetState::Live && id.version > asset.version;
    tier.was_recovered && Some(id.claim) != tier.claim && is_newer
}

/// Marks every asset in a tier as damaged, without asking the store.
///
/// # Errors
/// When the metadata cannot be read or changed.
pub async fn give_up<H: NodeHost>(host: &H, tier: TierId) -> Result<(), Failure> {
    let state = host.linearizable_state().await?;
    let mut ids = Vec::new();
    for_each_asset_in(host, &state, tier, |asset| {
        ids.push(asset.id);
        Ok(())
    })
    .await?;

    for id in ids {
        let Some(asset) = state.view().asset(id)? else { continue };
        let first = objects_of(&state.view(), &asset, tier)?.first().map(|object| object.key.id);
        let lost = asset.lost_object.or(first);
        let loss = lost.map(|object| Loss { object, cause: Some(LossCause::GivenUp) });
        record_check(host, &asset, loss).await?;
    }
    Ok(())
}
