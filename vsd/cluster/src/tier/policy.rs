//! Gives the [policy](vsd_core_cluster::tier::policy) what it decides by, and records what it decides.

use std::collections::HashMap;

use tokio::{
    task::block_in_place,
    time::{Instant, sleep},
};
use vs_core::{error::Failure, id::NodeId, limit::PAGE_ITEMS_MAX};
use vs_wire::v1;
use vsd_base::{boxed, system::wall_ms};
use vsd_core_catalog::videos::{Catalog, tiers::Amount};
use vsd_core_cluster::tier::policy::{Disks, NodeDisks, Plan, TierPolicy};
use vsd_core_state::meta::{
    TierCommand, View,
    table::{SettingName, tiers::TierRecord},
};

use super::{service::TierService, status::amount_to_wire};

/// The pause after a round, as a multiple of its duration. A round keeps lists and searches waiting.
const PAUSE_FACTOR: u32 = 200;

/// Settings that count in place of the cluster's, by their names.
type Overrides = HashMap<String, u64>;

impl TierService {
    /// Applies the policy in rounds. It runs for ever, and does nothing unless this node leads.
    #[boxed]
    pub async fn keep_applying_policy(self) {
        let shortest = self.meta.timing().migration_scan;
        loop {
            let began = Instant::now();
            if let Err(failure) = self.apply_policy().await {
                tracing::debug!(%failure, "cannot apply the tiering policy; will retry");
            }
            sleep(
                (began.elapsed() * PAUSE_FACTOR)
                    .clamp(shortest, self.meta.timing().migration_retry),
            )
            .await;
        }
    }

    async fn apply_policy(&self) -> Result<(), Failure> {
        let Some(term) = self.meta.leader_term() else { return Ok(()) };
        if self.meta.local().view().setting(SettingName::TierAuto)? == 0 {
            return Ok(());
        }

        let (state, catalog) = self.meta.catalog().await?;
        let Some(target) = default_tier(&state.view())? else { return Ok(()) };
        let plan = self.plan(&state.view(), &catalog, &Overrides::new())?;
        drop(catalog);

        for (assets, tier) in [(plan.send, Some(target.id)), (plan.bring_back, None)] {
            for some in assets.chunks(PAGE_ITEMS_MAX as usize) {
                self.meta
                    .change_as_node(TierCommand::Assign { assets: some.to_vec(), tier, term })
                    .await?;
            }
        }
        Ok(())
    }

    /// What the policy would move. It also plans while the policy is off.
    #[boxed]
    pub async fn plan_tiers(&self, request: v1::PlanTiersRequest) -> Result<v1::TierPlan, Failure> {
        drop(self.meta.read().await?);
        let (state, catalog) = self.meta.catalog().await?;
        let view = state.view();
        let plan = self.plan(&view, &catalog, &request.settings)?;

        let mut sent = Amount::default();
        let mut brought_back = Amount::default();
        plan.send
            .iter()
            .filter_map(|id| catalog.asset(*id))
            .for_each(|asset| sent.add_estimated(asset));
        plan.bring_back
            .iter()
            .filter_map(|id| catalog.asset(*id))
            .for_each(|asset| brought_back.add_stored(asset));
        Ok(v1::TierPlan {
            tier: default_tier(&view)?.map(|tier| tier.name).unwrap_or_default(),
            is_on: setting(&view, &request.settings, SettingName::TierAuto)? > 0,
            sent: Some(amount_to_wire(sent)),
            brought_back: Some(amount_to_wire(brought_back)),
        })
    }

    fn plan(
        &self,
        view: &View<'_>,
        catalog: &Catalog,
        overrides: &Overrides,
    ) -> Result<Plan, Failure> {
        let policy = TierPolicy {
            after_ms: setting(view, overrides, SettingName::TierAfter)?,
            full_percent: setting(view, overrides, SettingName::TierFullPercent)?,
        };
        let Some(layout) = self.meta.layouts().current(view)? else { return Ok(Plan::default()) };
        let copies = layout.width().min(view.default_replicas()?.width()) as u64;

        // Without the figures of a node, the others would seem too full.
        let mut nodes = self.meta.node_infos(view)?;
        nodes.retain(|node| layout.contains(NodeId(node.id)));
        if nodes.iter().any(|node| node.disk_total_bytes == 0) {
            return Ok(Plan::default());
        }

        let disks_of = |node: &v1::NodeInfo| NodeDisks {
            total_bytes: node.disk_total_bytes,
            used_bytes: node.disk_used_bytes,
            chunk_bytes: node.chunk_bytes,
        };
        let nodes: Vec<_> = nodes.iter().map(disks_of).collect();
        Ok(block_in_place(|| {
            // Chunks that have moved stay for `drop.delay`, so chunks are counted by the metadata.
            Disks::like_the_fullest(&nodes, catalog.settled_disk_bytes(copies))
                .map(|disks| policy.plan(catalog.tier_candidates(copies), disks, wall_ms()))
                .unwrap_or_default()
        }))
    }
}

fn default_tier(view: &View<'_>) -> Result<Option<TierRecord>, Failure> {
    Ok(view.tiers()?.into_iter().find(|tier| tier.is_default))
}

fn setting(view: &View<'_>, overrides: &Overrides, name: SettingName) -> Result<u64, Failure> {
    let (min, max) = name.range();
    Ok(overrides.get(name.as_str()).copied().unwrap_or(view.setting(name)?).clamp(min, max))
}
