//! Compares what a bucket lists with what the metadata names.

use std::collections::BTreeSet;

use vs_core::{
    bucket::StoreError,
    error::Failure,
    id::{AssetId, TierId},
    manifest::ObjectId,
    tier::{OBJECTS_FOLDER, Object, ObjectKey},
};

use super::client::TierClient;
use crate::{
    cluster::{
        io::{MetaState, NodeHost, RepairEvent},
        scan::asset_page,
    },
    meta::{
        TierCommand,
        kv::TableError,
        table::{AssetIdState, AssetRecord, AssetState, tiers::TierRecord},
        view::View,
    },
};

#[derive(Debug, Default)]
pub struct Inventory {
    /// In the order of their assets.
    pub unneeded: Vec<ObjectKey>,
    pub unneeded_bytes: u64,
    /// For each asset that may be damaged, the object that says so.
    suspects: Vec<ObjectKey>,
    /// The same for the assets that are marked as damaged.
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
            let mut suspect = asset.lost_object.filter(|_| asset.tier() == Some(tier.id));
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

            let is_marked = |object: &Object| Some(object.key.id) == asset.lost_object;
            objects.retain(|object| object.key == *suspect || is_marked(object));
            let mut lost = None;
            for object in &objects {
                if !is_intact(client, object).await? {
                    lost = Some(object.key.id);
                    break;
                }
            }
            record_check(client.host, &asset, lost).await?;
        }
        Ok(())
    }
}

/// Fails if the store does not tell.
pub(super) async fn is_intact<H: NodeHost>(
    client: &TierClient<'_, H>,
    object: &Object,
) -> Result<bool, Failure> {
    match client.read_object(object).await {
        Ok(_) => Ok(true),
        Err(StoreError::Missing | StoreError::Changed) => Ok(false),
        Err(error) => Err(error.into()),
    }
}

/// Marks an asset as damaged after a read has found one of its objects missing or changed, unless it
/// no longer has that object.
///
/// # Errors
/// When the metadata cannot be read or changed.
pub async fn record_loss<H: NodeHost>(
    client: &TierClient<'_, H>,
    key: ObjectKey,
) -> Result<(), Failure> {
    let state = client.host.local_state();
    let Some(asset) = state.view().asset(key.asset)?.filter(|asset| asset.lost_object.is_none())
    else {
        return Ok(());
    };
    if objects_of(&state.view(), &asset, client.tier.id)?.iter().any(|object| object.key == key) {
        record_check(client.host, &asset, Some(key.id)).await?;
    }
    Ok(())
}

/// Returns false if the asset has changed since it was read.
pub(super) async fn record_check(
    host: &impl NodeHost,
    asset: &AssetRecord,
    lost: Option<ObjectId>,
) -> Result<bool, Failure> {
    if asset.lost_object == lost {
        return Ok(true);
    }

    let checked = TierCommand::ObjectsChecked { asset: asset.id, version: asset.version, lost };
    let is_recorded = host.propose(checked.into()).await?.into_result().is_ok();
    if let Some(id) = lost.filter(|_| is_recorded) {
        host.on_event(RepairEvent::ObjectLost(ObjectKey { asset: asset.id, id }));
    }
    Ok(is_recorded)
}

/// Those of these objects that no version has, or can ever get.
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
    let mut unmarked = Vec::new();
    for_each_asset_in(host, &state, tier, |asset| {
        unmarked.extend(asset.lost_object.is_none().then_some(asset.id));
        Ok(())
    })
    .await?;

    for id in unmarked {
        let Some(asset) = state.view().asset(id)? else { continue };
        let first = objects_of(&state.view(), &asset, tier)?.first().map(|object| object.key.id);
        record_check(host, &asset, first).await?;
    }
    Ok(())
}

/// The objects that the current version of a live asset has in this tier.
///
/// # Errors
/// When a part cannot be read. Nothing may be deleted then.
pub fn objects_of(
    view: &View<'_>,
    asset: &AssetRecord,
    tier: TierId,
) -> Result<Vec<Object>, TableError> {
    let mut objects = Vec::new();
    if asset.state == AssetState::Live && asset.tier() == Some(tier) {
        for part in view.parts_of(asset) {
            objects.extend(part?.objects(asset.id));
        }
    }
    Ok(objects)
}

/// Visits the assets that use a tier, in the order of their ids.
pub(super) async fn for_each_asset_in<H: NodeHost>(
    host: &H,
    state: &H::State,
    tier: TierId,
    mut visit: impl FnMut(&AssetRecord) -> Result<(), TableError>,
) -> Result<(), TableError> {
    let mut after: Option<AssetId> = None;
    loop {
        let page = asset_page(host, state, after).await?;
        let Some(last) = page.last() else { return Ok(()) };
        after = Some(last.id);
        page.iter().filter(|asset| asset.uses_tier(tier)).try_for_each(&mut visit)?;
    }
}
