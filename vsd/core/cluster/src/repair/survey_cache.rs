//! Decides which assets a repair pass inspects, and remembers what it has found of the others.
//!
//! A pass keeps only some thousand tasks, so the repair of a large node takes hundreds of passes. If
//! each inspected all assets, the cost would grow with the square of the library. Instead, the result
//! for an asset is kept until the asset or a node changes. A pass inspects only the assets that have
//! changed, those that it has worked on last time, and those with the most urgent tasks. A plain
//! cursor would be simpler, but would repair in the order of ids, and not by danger.
//!
//! A chunk that is lost without its node noticing changes nothing that is watched here. So all assets
//! are inspected from time to time anyway, and whenever an operator asks.

#[cfg(test)]
mod tests;

use std::{
    collections::{BTreeMap, BTreeSet, HashSet},
    time::Duration,
};

use futures::{channel::mpsc, future::try_join_all};
use vs_core::{
    hash::Hash,
    id::{AssetId, Epoch, NodeId},
    state::NodeState,
};
use vsd_core_state::meta::TableError;

use super::{
    cluster_state::{PassContext, PassNode},
    margin::ClusterWidth,
    priority::{TaskClass, TaskLimit},
    survey::{AssetReport, Survey},
    tallies::tally_asset,
    task::CopyTask,
    totals::Totals,
};
use crate::cluster::{
    io::NodeHost,
    scan::{ChangeCursor, ScanPacer},
};

/// The nodes are asked about so many assets at a time, so that they answer while the leader reads manifests.
const BATCH_ASSETS: usize = 8;
/// The longest time between two surveys of all assets.
const FULL_SURVEY_PAUSE_MAX: Duration = Duration::from_secs(12 * 3_600);
/// The pause between full surveys while a node has damaged chunks, as a multiple of a survey's
/// duration. The node may find one damaged chunk just as another is repaired, which leaves its
/// count unchanged.
const DAMAGE_PAUSE_FACTOR: u32 = 20;
/// A survey of fewer assets ends so soon that all repairs wait for it, and then go by urgency.
const LONG_SURVEY_ASSETS_MIN: usize = 64;

/// What the leader knows of every live asset.
#[derive(Debug, Default)]
pub(super) struct SurveyCache {
    /// `None` until the first survey has ended, and after one has failed.
    basis: Option<Basis>,
    /// How many damaged chunks each node had at the last survey. Repair itself lowers that, so only a
    /// rise calls for a survey of all assets.
    damaged: BTreeMap<NodeId, u64>,
    full_survey_at: Duration,
    /// Whether the last survey was one.
    pub(super) was_full: bool,
    cursor: ChangeCursor,
    reports: BTreeMap<AssetId, AssetReport>,
    /// The sum of the reports.
    totals: Totals,
    /// The assets whose report may be outdated by the next pass.
    revisit: BTreeSet<AssetId>,
    /// The assets whose report has tasks, so that a pass need not go through all reports for them.
    with_tasks: BTreeSet<AssetId>,
}

/// What the reports depend on besides their assets.
#[derive(Debug, PartialEq, Eq)]
struct Basis {
    epoch: Option<Epoch>,
    moves_stopped: Epoch,
    width: ClusterWidth,
    nodes: BTreeMap<NodeId, NodeBasis>,
}

#[derive(Debug, PartialEq, Eq)]
struct NodeBasis {
    state: NodeState,
    is_full: bool,
    is_draining: bool,
    dirs_generation: u64,
}

impl Basis {
    fn of(context: &PassContext) -> Self {
        let basis_of = |node: &PassNode| {
            let &PassNode { state, is_full, is_draining, dirs_generation, .. } = node;
            NodeBasis { state, is_full, is_draining, dirs_generation }
        };
        Self {
            epoch: context.current_layout().map(|layout| layout.epoch),
            moves_stopped: context.moves_stopped,
            width: context.width,
            nodes: context.nodes.iter().map(|(id, node)| (*id, basis_of(node))).collect(),
        }
    }
}

impl SurveyCache {
    /// Has the next survey inspect all assets.
    pub(super) fn clear(&mut self) {
        *self = Self::default();
    }

    /// The totals of all assets, and their most urgent tasks. `failed` are the tasks that have failed
    /// recently. A long survey also sends repairs to `early_repairs` as it finds them.
    pub(super) async fn survey<S: NodeHost>(
        &mut self,
        host: &S,
        context: &PassContext,
        state: &S::State,
        failed: HashSet<(AssetId, Hash)>,
        task_limit: TaskLimit,
        early_repairs: Option<mpsc::Sender<CopyTask>>,
    ) -> Result<Survey, TableError> {
        let began = host.now();
        let basis = Basis::of(context);
        let damaged: BTreeMap<_, _> =
            context.nodes.iter().map(|(id, it)| (*id, it.damaged)).collect();
        let has_new_damage =
            damaged.iter().any(|(node, count)| Some(count) > self.damaged.get(node));

        let is_same = self.basis.take().as_ref() == Some(&basis);
        let is_full = !is_same || has_new_damage || began >= self.full_survey_at;
        if is_full {
            self.clear();
        }

        // These come first, because only then is it known how urgent their tasks are.
        let mut outdated = self.cursor.advance_or_list(host, state).await?;
        outdated.append(&mut self.revisit);
        outdated.extend(failed.iter().map(|(asset, _)| asset));
        let mut survey = Survey::new(failed, task_limit);
        survey.early_repairs =
            if outdated.len() >= LONG_SURVEY_ASSETS_MIN { early_repairs } else { None };
        self.inspect(host, context, state, &outdated, &mut survey).await?;

        let urgent = self.most_urgent(&outdated, task_limit);
        self.inspect(host, context, state, &urgent, &mut survey).await?;

        if !outdated.is_empty() || !urgent.is_empty() {
            self.totals = Totals::default();
            self.reports.values().for_each(|report| self.totals.join(&report.totals));
        }
        survey.finish(self.totals.clone(), host.wall_ms());
        self.revisit.extend(survey.tasks.iter().map(|task| task.asset));

        if is_full {
            let has_damage = damaged.values().any(|count| *count > 0);
            let factor =
                if has_damage { DAMAGE_PAUSE_FACTOR } else { host.timing().full_survey_factor };
            let took = host.now().saturating_sub(began);
            self.full_survey_at = host.now() + (took * factor).min(FULL_SURVEY_PAUSE_MAX);
        }
        self.basis = Some(basis);
        self.damaged = damaged;
        self.was_full = is_full;
        Ok(survey)
    }

    /// Adds these assets to the survey, and replaces their reports.
    async fn inspect<S: NodeHost>(
        &mut self,
        host: &S,
        context: &PassContext,
        state: &S::State,
        assets: &BTreeSet<AssetId>,
        survey: &mut Survey,
    ) -> Result<(), TableError> {
        let mut pacer = ScanPacer::default();
        for batch in Vec::from_iter(assets.iter().copied()).chunks(BATCH_ASSETS) {
            let tallying = batch.iter().map(|asset| tally_asset(host, context, state, *asset));
            let tallied = try_join_all(Vec::from_iter(tallying)).await?;

            for (&asset, tallied) in batch.iter().zip(tallied) {
                self.reports.remove(&asset);
                self.with_tasks.remove(&asset);
                if let Some(report) = survey.inspect(host, context, state, asset, tallied).await? {
                    self.revisit.extend(report.is_provisional.then_some(asset));
                    self.with_tasks.extend((!report.tasks.is_empty()).then_some(asset));
                    self.reports.insert(asset, report);
                }
                pacer.count_asset(host).await;
            }
        }
        Ok(())
    }

    /// Picks the uninspected assets with the most urgent tasks, enough to fill a pass with each class of task.
    fn most_urgent(&self, inspected: &BTreeSet<AssetId>, limit: TaskLimit) -> BTreeSet<AssetId> {
        let mut queue = Vec::new();
        for asset in self.with_tasks.difference(inspected) {
            let tasks = self.reports.get(asset).into_iter().flat_map(|report| &report.tasks);
            queue.extend(tasks.map(|(urgency, count)| (*urgency, *asset, *count)));
        }
        queue.sort_unstable();

        let mut taken = BTreeMap::<TaskClass, usize>::new();
        let mut assets = BTreeSet::new();
        for ((class, _), asset, count) in queue {
            let taken = taken.entry(class).or_default();
            if *taken < limit.get() {
                *taken += count;
                assets.insert(asset);
            }
        }
        assets
    }
}
