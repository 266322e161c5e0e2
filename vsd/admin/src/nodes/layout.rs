//! Shows layouts, and plans changes: what would move if some nodes were changed, counted over every
//! chunk.

use std::{collections::BTreeSet, sync::Arc};

use tokio::sync::Semaphore;
use vs_core::{
    error::{ErrorCode, Failure},
    id::{Epoch, NodeId},
    layout::{DesiredState, Layout, LayoutNode},
    limit::{DEFAULT_WEIGHT_MILLI, WEIGHT_MILLI_MAX},
    state::NodeState,
    text::counted,
    unit::human_bytes,
};
use vs_wire::v1;
use vsd_base::boxed;
use vsd_core_cluster::{
    layout::moves::{NodeForecast, NodeTransfer, SpaceCheck},
    repair::room::room_beside_repair_bytes,
};
use vsd_core_state::meta::{
    View,
    table::{NodeRecord, Role, SettingName},
};
use vsd_meta::service::{StateRead, cluster_view::disk_usage};

use super::forecast::MoveForecast;
use crate::service::AdminService;

impl AdminService {
    /// The layout of one epoch, by default the current one, and the epochs that are in use.
    #[boxed]
    pub(crate) async fn layout(
        &self,
        request: v1::GetLayoutRequest,
    ) -> Result<v1::GetLayoutResponse, Failure> {
        let (state, age_ms) = self.meta.read_with(request.consistency()).await?;
        let view = state.view();
        let current = view.current_epoch()?.unwrap_or_default();
        let asked = request.epoch.map_or(current, Epoch);
        let epochs = view.epochs_in_use()?;

        let layout = self.meta.layouts().get(&view, asked)?.ok_or_else(|| {
            let kept: Vec<_> = epochs.iter().map(|(epoch, _)| epoch.0.to_string()).collect();
            let kept =
                format!("the current epoch is {}; epochs in use: {}", current.0, kept.join(", "));
            Failure::new(ErrorCode::NotFound, format!("no layout found for epoch {}", asked.0))
                .because(kept)
                .hint("run `vsctl layout show` to see the current layout")
        })?;

        let used = |(epoch, assets): (Epoch, u64)| v1::EpochUse { epoch: epoch.0, assets };
        Ok(v1::GetLayoutResponse {
            layout: Some(v1::Layout::from(&*layout)),
            current: current.0,
            epochs: epochs.into_iter().map(used).collect(),
            age_ms,
        })
    }
}

/// Plans computed at a time: each reads the manifests of all videos.
static PLANS: Semaphore = Semaphore::const_new(2);

/// What a layout would change.
#[derive(Debug)]
pub(crate) struct LayoutPlan {
    pub(crate) layout: Arc<Layout>,
    changed: bool,
    newcomers: Vec<NodeId>,
    forecast: MoveForecast,
}

impl AdminService {
    /// What would move if these changes were made, and whether it would fit. Changes nothing.
    #[boxed]
    pub(crate) async fn describe_plan(
        &self,
        request: v1::PlanLayoutRequest,
    ) -> Result<v1::PlanLayoutResponse, Failure> {
        let state = self.meta.read().await?;
        let nodes = self.meta.node_infos(&state.view())?;
        let rate = state.view().setting(SettingName::RepairRate)?;
        let plan = self.compute_plan(state, &request.changes).await?;

        let why = plan.problems(&nodes);
        let total = plan.forecast.diff.total();
        Ok(v1::PlanLayoutResponse {
            epoch: plan.layout.epoch.0,
            changed: plan.changed,
            nodes: plan.nodes(&nodes),
            chunks: total.chunks,
            bytes: total.bytes,
            eta_ms: total.bytes.saturating_mul(1_000).checked_div(rate),
            fits: why.is_empty(),
            why,
        })
    }

    /// Refuses to drain or remove a node if the others have no room for its chunks. Returns warnings
    /// for videos whose redundancy changes, and for nodes that hold the move up.
    pub(crate) async fn check_fits(
        &self,
        node: NodeId,
        wish: v1::NodeWish,
    ) -> Result<Vec<String>, Failure> {
        let state = self.meta.read().await?;
        let nodes = self.meta.node_infos(&state.view())?;
        let change =
            v1::NodeChange { node: node.0, wish: wish.into(), ..v1::NodeChange::default() };
        let plan = self.compute_plan(state, &[change]).await?;
        let why = plan.problems(&nodes);
        if why.is_empty() {
            return Ok(plan
                .down_warnings(&nodes)
                .chain(plan.reduction_warning())
                .chain(plan.conversion_warning())
                .collect());
        }

        let hint = match plan.forecast.unplaceable.first_key_value() {
            Some((obstacle, unplaceable)) => obstacle.remedy(unplaceable),
            None => "free some space, or add a node first: `vsctl node add`".to_owned(),
        };
        let what = format!("cannot move the data of {node} to the other nodes");
        Err(Failure { why, ..Failure::new(ErrorCode::NoSpace, what) }.hint(hint))
    }

    async fn compute_plan(
        &self,
        state: StateRead,
        changes: &[v1::NodeChange],
    ) -> Result<LayoutPlan, Failure> {
        let _turn = PLANS.try_acquire().map_err(|_| {
            Failure::new(
                ErrorCode::Busy,
                "this node is busy computing other plans; try again in a moment",
            )
        })?;

        let current = self.meta.layouts().current(&state.view())?;
        let current =
            current.ok_or_else(|| Failure::new(ErrorCode::NotFound, "there is no layout yet"))?;
        let (desired, newcomers) = self.desired_nodes(&state.view(), &current, changes)?;
        if !desired.iter().any(|node| node.desired_state == DesiredState::In) {
            return Err(Failure::new(ErrorCode::Conflict, "no node would be left to store data")
                .hint("add another node first: `vsctl node add`"));
        }

        let changed = desired != current.nodes;
        let layout = if changed {
            Arc::new(self.meta.layout_with(&current, desired).await?)
        } else {
            current
        };

        // The walk reads every manifest, so it runs on a blocking thread.
        let layouts = self.meta.layouts().clone();
        let target = layout.clone();
        let walk = move || MoveForecast::of(&state.view(), &layouts, &target);
        let walked = tokio::task::spawn_blocking(walk).await;
        let walked =
            walked.map_err(|ended| Failure::new(ErrorCode::Internal, ended.to_string()))?;
        Ok(LayoutPlan { layout, changed, newcomers, forecast: walked? })
    }

    /// The nodes of the changed layout, and which of them have not joined yet.
    fn desired_nodes(
        &self,
        view: &View<'_>,
        current: &Layout,
        changes: &[v1::NodeChange],
    ) -> Result<(Vec<LayoutNode>, Vec<NodeId>), Failure> {
        let records = view.all_nodes()?;
        let cluster = self.meta.cluster_state();

        let is_up =
            |id: NodeId| cluster.nodes.iter().any(|node| node.id == id.0 && node.status().is_up());
        let joins =
            |record: &NodeRecord| record.desired_state == DesiredState::In && is_up(record.id);
        let stores = |record: &&NodeRecord| record.has_role(Role::Storage);
        let to_layout_node = |record: &NodeRecord| {
            let listed = current.nodes.iter().find(|listed| listed.id == record.id);
            let weight_milli = listed.map_or(record.weight_milli(), |listed| listed.weight_milli);
            LayoutNode {
                id: record.id,
                zone: record.zone().to_owned(),
                weight_milli,
                desired_state: record.desired_state,
            }
        };
        let listed = records
            .iter()
            .filter(stores)
            .filter(|record| current.contains(record.id) || joins(record));
        let mut desired: Vec<_> = listed.map(to_layout_node).collect();

        // A change of node 0 stands for a node that has not joined yet. It gets the next free id.
        let mut newcomers = Vec::new();
        let mut seen = Vec::new();
        let mut next = records.last().map_or(1, |record| record.id.0 + 1);
        for change in changes {
            check(change)?;
            let id = if change.node == 0 { NodeId(next) } else { NodeId(change.node) };
            if seen.contains(&id) {
                return Err(Failure::new(ErrorCode::Invalid, format!("{id} is specified twice")));
            }
            seen.push(id);

            // Removing a node that stores nothing leaves the layout as it is.
            let stores_nothing =
                records.iter().any(|it| it.id == id && !it.removed && !stores(&it));
            if stores_nothing && change.wish() == v1::NodeWish::Out {
                continue;
            }

            if change.node == 0 {
                next += 1;
                newcomers.push(id);
                desired.push(LayoutNode {
                    id,
                    zone: DEFAULT_ZONE.to_owned(),
                    weight_milli: DEFAULT_WEIGHT_MILLI,
                    desired_state: DesiredState::In,
                });
            } else if desired.iter().all(|node| node.id != id) {
                let record =
                    records.iter().find(|record| record.id == id && record.has_role(Role::Storage));
                let unknown =
                    || Failure::new(ErrorCode::NotFound, format!("storage node {id} not found"));
                desired.push(to_layout_node(record.ok_or_else(unknown)?));
            }

            let Some(node) = desired.iter_mut().find(|node| node.id == id) else { continue };
            if let Some(zone) = &change.zone {
                zone.clone_into(&mut node.zone);
            }
            if let Some(weight_milli) = change.weight_milli {
                node.weight_milli = weight_milli;
            }
            match change.wish() {
                v1::NodeWish::Unspecified => {}
                v1::NodeWish::In => node.desired_state = DesiredState::In,
                v1::NodeWish::Draining => node.desired_state = DesiredState::Draining,
                v1::NodeWish::Out => node.desired_state = DesiredState::Out,
            }
        }

        desired.sort_by_key(|node| node.id);
        Ok((desired, newcomers))
    }
}

/// The zone of a node whose configuration names none.
const DEFAULT_ZONE: &str = "default";

fn check(change: &v1::NodeChange) -> Result<(), Failure> {
    if change.zone.as_ref().is_some_and(String::is_empty) {
        return Err(Failure::new(ErrorCode::Invalid, "the zone must not be empty"));
    }
    if change.weight_milli.is_some_and(|weight| !(1..=WEIGHT_MILLI_MAX).contains(&weight)) {
        let what = format!("the weight must be between 1 and {WEIGHT_MILLI_MAX} thousandths");
        return Err(Failure::new(ErrorCode::Invalid, what));
    }
    Ok(())
}

impl LayoutPlan {
    /// Why the layout cannot be used.
    fn problems(&self, nodes: &[v1::NodeInfo]) -> Vec<String> {
        let forecast = self.forecast.diff.forecast(&disk_usage(nodes));
        let too_full =
            forecast.iter().filter(|forecast| forecast.check_space() == SpaceCheck::TooFull);
        let obstacles = self
            .forecast
            .unplaceable
            .iter()
            .map(|(obstacle, unplaceable)| obstacle.describe(unplaceable, self.layout.width()));
        let crowded = forecast.iter().filter_map(|forecast| self.conversion_problem(forecast));
        too_full.map(ToString::to_string).chain(crowded).chain(obstacles).collect()
    }

    /// Conversions stop at the headroom for repair, and the change of nodes would then never end.
    fn conversion_problem(&self, forecast: &NodeForecast) -> Option<String> {
        if self.forecast.converted.is_empty() || forecast.check_space() == SpaceCheck::TooFull {
            return None;
        }

        let usage = forecast.usage?;
        let growth_bytes = forecast.bytes_after().saturating_sub(usage.used_bytes);
        (growth_bytes > room_beside_repair_bytes(usage)).then(|| {
            format!(
                "{} would be {} % full with replicas in place of erasure coding, and have no room left for repair",
                forecast.node,
                usage.after_writing(growth_bytes).used_percent()
            )
        })
    }

    /// Returns a warning for each node that is to receive data, and is down.
    fn down_warnings(&self, nodes: &[v1::NodeInfo]) -> impl Iterator<Item = String> {
        let receives = |node: &NodeId| {
            self.forecast.diff.nodes.get(node).is_some_and(|transfer| transfer.incoming.chunks > 0)
        };
        let down = nodes
            .iter()
            .filter(|node| node.status() == NodeState::Down)
            .map(|node| NodeId(node.id));
        down.filter(receives).map(|node| {
            format!("{node} is down, so the move will wait until it is back or replaced")
        })
    }

    fn reduction_warning(&self) -> Option<String> {
        if self.forecast.reduced == 0 {
            return None;
        }
        let videos = counted(self.forecast.reduced, "video");
        Some(format!(
            "{videos} will have only {}, fewer than requested",
            counted(self.layout.width(), "replica")
        ))
    }

    fn conversion_warning(&self) -> Option<String> {
        let MoveForecast { converted, diff, .. } = &self.forecast;
        let (widest, _) = converted.last_key_value()?;
        let videos = counted(converted.values().sum::<u64>(), "video");

        let freed_bytes: u64 = diff.nodes.values().map(|node| node.outgoing.bytes).sum();
        let growth = human_bytes(diff.total().bytes.saturating_sub(freed_bytes));
        Some(format!(
            "erasure coding needs {widest} nodes, so {videos} will be converted to replicas first, using {growth} more disk space"
        ))
    }

    /// Each node of the plan, with what it would receive and give away.
    fn nodes(&self, infos: &[v1::NodeInfo]) -> Vec<v1::PlannedNode> {
        let listed = self.layout.nodes.iter().map(|node| node.id);
        let ids: BTreeSet<_> = listed.chain(self.forecast.diff.nodes.keys().copied()).collect();
        let planned = |id: NodeId| {
            let listed = self.layout.nodes.iter().find(|node| node.id == id);
            // A newcomer has no report yet.
            let info = infos.iter().find(|info| info.id == id.0).cloned().unwrap_or_default();
            let NodeTransfer { incoming, outgoing } =
                self.forecast.diff.nodes.get(&id).copied().unwrap_or_default();
            let takes = listed.filter(|node| node.desired_state == DesiredState::In);
            let wish = match listed.map_or(DesiredState::Out, |node| node.desired_state) {
                DesiredState::In => v1::NodeWish::In,
                DesiredState::Draining => v1::NodeWish::Draining,
                DesiredState::Out => v1::NodeWish::Out,
            };

            v1::PlannedNode {
                node: id.0,
                newcomer: self.newcomers.contains(&id),
                zone: listed.map_or(info.zone, |node| node.zone.clone()),
                weight_milli: takes.map_or(0, |node| node.weight_milli),
                wish: wish.into(),
                chunks_in: incoming.chunks,
                bytes_in: incoming.bytes,
                chunks_out: outgoing.chunks,
                bytes_out: outgoing.bytes,
                disk_used_bytes: info.disk_used_bytes,
                disk_used_after_bytes: (info.disk_used_bytes + incoming.bytes)
                    .saturating_sub(outgoing.bytes),
                disk_total_bytes: info.disk_total_bytes,
            }
        };
        ids.into_iter().map(planned).collect()
    }
}
