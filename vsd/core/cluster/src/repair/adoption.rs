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
        scan::AssetSelection,
    },
    tier::{
        client::{SHORT_RETRY_TIMEOUT, TierClient},
        inventory::is_of_forgotten_move,
    },
};

/// What is remembered between two searches.
#[derive(Debug, Default)]
pub(super) struct AdoptionHistory {
    damaged: AssetSelection,
    /// The assets that this leader has searched a tier for without success.
    searched: BTreeSet<(TierId, AssetId)>,
}

impl<S: NodeHost> Repairer<S> {
    /// Looks for one more damaged asset in a tier. Returns whether there was one to look for.
    pub(super) async fn adopt_one(
        &self,
        context: &PassContext,
        history: &mut AdoptionHistory,
    ) -> Result<bool, MigrationError> {
        let tiers = self.host.local_state().view().tiers()?;
        for tier in tiers.iter().filter(|tier| tier.was_recovered && tier.is_readable()) {
            let Some(asset) = self.find_damaged(tier.id, history).await? else { continue };

            if !self.adopt(context, tier, &asset).await? {
                history.searched.insert((tier.id, asset.id));
            }
            return Ok(true);
        }
        Ok(false)
    }

    /// A damaged asset that has not been looked for in this tier.
    async fn find_damaged(
        &self,
        tier: TierId,
        history: &mut AdoptionHistory,
    ) -> Result<Option<AssetRecord>, MigrationError> {
        let id_if_damaged = |asset: AssetRecord| {
            (asset.damaged && asset.is_finished() && asset.pending.is_none()).then_some(asset.id)
        };
        let state = self.host.local_state();
        let damaged = history.damaged.select(&self.host, &state, id_if_damaged).await?;

        let new = damaged.into_iter().find(|asset| !history.searched.contains(&(tier, *asset)));
        Ok(new.map(|asset| state.view().asset(asset)).transpose()?.flatten())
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

        let client = TierClient::open(&self.host, tier.id, SHORT_RETRY_TIMEOUT).await?;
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
