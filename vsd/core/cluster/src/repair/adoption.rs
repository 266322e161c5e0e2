//! Finds the videos again that had moved to a tier by log entries that a recovery has lost.
//!
//! Such a video is damaged, because the nodes have deleted its chunks. Its manifest still has their
//! hashes, and determines how they were packed. So the move is made again, without sending anything.

use std::collections::BTreeSet;

use futures::FutureExt;
use vs_core::{
    error::{ErrorCode, Failure},
    id::{AssetId, JobId, TierId},
    tier::folder_of,
};
use vsd_core_state::meta::table::{AssetRecord, tiers::TierRecord};

use super::{
    cluster_state::PassContext,
    executor::Repairer,
    migrate::{Goal, MigrationError, migration_job},
};
use crate::{
    cluster::{
        io::{MetaState, NodeHost},
        scan::asset_page,
    },
    tier::{
        client::{SHORT_PATIENCE, TierClient},
        inventory::is_of_forgotten_move,
    },
};

impl<S: NodeHost> Repairer<S> {
    /// Looks for one more damaged asset in a tier. Returns whether there was one to look for.
    pub(super) async fn adopt_one(
        &self,
        context: &PassContext,
        searched: &mut BTreeSet<(TierId, AssetId)>,
    ) -> Result<bool, MigrationError> {
        let tiers = self.host.local_state().view().tiers()?;
        for tier in tiers.iter().filter(|tier| tier.was_recovered && tier.is_readable()) {
            let is_new = |asset| !searched.contains(&(tier.id, asset));
            let Some(asset) = self.find_damaged(is_new).await? else { continue };

            if !self.adopt(context, tier, &asset).await? {
                searched.insert((tier.id, asset.id));
            }
            return Ok(true);
        }
        Ok(false)
    }

    async fn find_damaged(
        &self,
        is_new: impl Fn(AssetId) -> bool,
    ) -> Result<Option<AssetRecord>, MigrationError> {
        let is_wanted = |asset: &AssetRecord| {
            asset.damaged && asset.is_finished() && asset.pending.is_none() && is_new(asset.id)
        };
        let state = self.host.local_state();
        let mut after = None;
        loop {
            let page = asset_page(&self.host, &state, after).await?;
            after = page.last().map(|asset| asset.id);
            let found = page.into_iter().find(is_wanted);
            if found.is_some() || after.is_none() {
                return Ok(found);
            }
        }
    }

    /// Returns false if the tier does not have the asset. Each attempt at a move has left a series of
    /// objects, and not every series is whole.
    async fn adopt(
        &self,
        context: &PassContext,
        tier: &TierRecord,
        asset: &AssetRecord,
    ) -> Result<bool, MigrationError> {
        if asset.tierable_tracks().all(|track| track.tier() == Some(tier.id)) {
            return Ok(false);
        }

        let client = TierClient::open(&self.host, tier.id, SHORT_PATIENCE).await?;
        let listed = client.list(&folder_of(asset.id)).await.map_err(Failure::from)?;
        let mut firsts: Vec<_> = listed.keys().map(|key| key.id).collect();
        firsts.retain(|id| id.no == 0 && is_of_forgotten_move(tier, asset, *id));

        let description = format!("find {} in tier {} after a recovery", asset.id, tier.name);
        for first in firsts.into_iter().rev() {
            let job = migration_job(JobId::default(), asset, Some(tier.id), &description);
            let goal = Goal::Adopt(tier.id, first);
            let begun = self.begin_migration(context, asset.clone(), goal, job).await?;
            match begun.ok_or(MigrationError::Stopped)?.run().boxed().await {
                Err(MigrationError::Failed(why)) if why.code == ErrorCode::Integrity => {}
                ended => return ended.map(|()| true),
            }
        }
        Ok(false)
    }
}
