//! Inspects assets: which replicas are missing or in the wrong place. The
//! [cache](super::survey_cache) decides which assets a pass inspects.
//!
//! Queries each node for the chunks that its [tally](super::tallies) does not vouch for; [`super::plan`] evaluates the
//! responses. Nodes respond from their index, and the task limit bounds memory.

use std::collections::{BTreeMap, HashSet};

use futures::channel::mpsc;
use vs_core::{
    group::ChunkGroup,
    hash::{ChunkHash, Hash},
    id::{AssetId, Epoch},
};
use vsd_core_state::meta::{
    TableError,
    table::{
        AssetRecord,
        renditions::{RenditionKey, rendition_of_draft},
    },
};

use super::{
    asset_placement::{AssetPlacement, load_part, part_ids},
    cluster_state::{ChunkReport, PassContext},
    plan::{GroupHealth, GroupPlacement, Recoverability, RepairPlan},
    priority::{TaskClass, TaskLimit, TaskPriority, keep_most_urgent},
    split_cache::GroupSplit,
    tallies::{TalliedAsset, tally_asset},
    task::{CopyTask, TaskKind},
    totals::Totals,
};
use crate::cluster::io::{MetaState, NodeHost};

/// Disks whose usage differs by less count as equally full.
const FULLNESS_STEP: u64 = 5;

/// The class and the weight of a [`TaskPriority`]. The lowest is the most urgent.
pub(super) type Urgency = (TaskClass, u64);

/// Repairs come before moves. Repairs that tolerate the fewest losses come first. Moves to the
/// emptiest disks come first, which frees space on the fuller ones.
fn urgency(task: &CopyTask) -> Urgency {
    let class = task.class();
    let weight = match class {
        TaskClass::Repair | TaskClass::Lost => {
            u64::try_from(task.losses_tolerated).unwrap_or(u64::MAX)
        }
        TaskClass::Move => task.fullness / FULLNESS_STEP,
    };
    (class, weight)
}

/// What is kept of the inspection of one asset.
#[derive(Debug, Default)]
pub(super) struct AssetReport {
    pub(super) totals: Totals,
    /// How many tasks it needs, by their urgency.
    pub(super) tasks: BTreeMap<Urgency, usize>,
    /// The next inspection may have another result, although neither the asset nor a node changes.
    pub(super) is_provisional: bool,
}

/// What the survey has found in the groups of one asset so far.
struct AssetFindings {
    totals: Totals,
    /// A node that is up has not said whether it has a chunk.
    has_unanswered: bool,
    /// Every location of the target layout has its member.
    settled: bool,
    /// Every group can be read.
    readable: bool,
    /// Whether every group can be read, ignoring the groups of drafts.
    are_tracks_readable: bool,
    /// How many losses the worst group survives, ignoring the groups of drafts.
    survivable_losses: Option<usize>,
    /// Some group cannot be restored from any node.
    is_lost: bool,
    /// The asset can be committed once its tasks are done.
    can_finish: bool,
    tasks: Vec<CopyTask>,
}

impl AssetFindings {
    /// Adds what the nodes have reported of the groups of one part.
    fn add_margins(
        &mut self,
        placements: &[GroupPlacement<'_>],
        plans: &[RepairPlan],
        report: &ChunkReport,
    ) {
        self.are_tracks_readable &= plans.iter().all(|plan| plan.health != GroupHealth::Missing);

        let held = |node, chunk: &ChunkHash| report.status(node, chunk);
        let losses = placements.iter().map(|placement| placement.survivable_losses(held));
        self.survivable_losses = losses.chain(self.survivable_losses).min();
    }

    /// Adds the groups that tallies have shown to be whole.
    fn add_unaffected(&mut self, asset: &AssetRecord, split: &GroupSplit) {
        for (node, unaffected) in &split.unaffected_on {
            *self.totals.placed_bytes.entry(*node).or_default() += unaffected.bytes;
        }

        for ((track, _), part) in part_ids(asset).zip(&split.parts) {
            self.totals.healthy += part.unaffected_data_chunks;
            if rendition_of_draft(&asset.tracks[track]).is_none() {
                self.survivable_losses =
                    part.survivable_losses.into_iter().chain(self.survivable_losses).min();
            }
        }
    }
}

/// Some groups of one part of an asset.
struct PartGroups<'a> {
    subject: &'a AssetPlacement<'a>,
    /// The index of the target layout.
    to: usize,
    track: usize,
    groups: &'a [ChunkGroup],
}

/// The result of a survey: the health of all chunks, and the work to do.
#[derive(Debug, Default)]
pub(crate) struct Survey {
    /// The totals of all assets, including those that this pass has not inspected.
    pub(crate) totals: Totals,
    /// The most urgent tasks, in order.
    pub(crate) tasks: Vec<CopyTask>,
    /// Assets that can be committed once their tasks are done, with the epoch of the layout.
    pub(crate) placeable_after_tasks: BTreeMap<AssetId, Epoch>,
    /// Assets that can be committed once they are verified.
    pub(crate) ready_to_place: Vec<(AssetId, Epoch)>,
    /// Assets that are marked as damaged and can be read.
    pub(crate) readable_again: Vec<AssetId>,
    /// Assets that cannot be read, and are not marked as unreadable yet.
    pub(crate) newly_unreadable: Vec<AssetId>,
    /// Assets that have that mark, and can be read.
    pub(crate) no_longer_unreadable: Vec<AssetId>,
    /// Assets that are not marked as damaged and have lost chunks.
    pub(crate) lost: Vec<AssetId>,
    /// Drafts that have lost chunks, with their generations. That is no damage of their assets.
    pub(crate) lost_drafts: BTreeMap<RenditionKey, u32>,
    /// When the survey ended, in wall time.
    pub(crate) made_at_ms: u64,
    recently_failed: HashSet<(AssetId, Hash)>,
    task_limit: TaskLimit,
    /// Takes the repairs that may begin before the survey has ended.
    pub(super) early_repairs: Option<mpsc::Sender<CopyTask>>,
}

/// Asks all nodes for groups that cannot be read from their locations, unless a silent node may
/// still return with them. A group that is found counts as degraded. Returns whether any is lost.
async fn search_all_nodes(
    host: &impl NodeHost,
    context: &PassContext,
    asset: AssetId,
    placements: &[GroupPlacement<'_>],
    plans: &mut [RepairPlan],
) -> bool {
    let missing =
        placements.iter().zip(plans).filter(|(_, plan)| plan.health == GroupHealth::Missing);
    let missing: Vec<_> = missing.collect();
    if missing.is_empty() || context.awaits_node() {
        return false;
    }

    let up = context.nodes_up();
    let mut desired = Vec::new();
    for (placement, _) in &missing {
        for member in &placement.group.members {
            desired.extend(up.iter().map(|node| (*node, member.hash)));
        }
    }
    let report = context.query_chunks(host, asset, desired, false).await;

    let mut is_lost = false;
    for (placement, plan) in missing {
        let held = |node, chunk: &ChunkHash| report.status(node, chunk);
        match placement.recoverability_from(&up, held) {
            Recoverability::Yes => plan.health = GroupHealth::Degraded,
            Recoverability::Unknown => {}
            Recoverability::Lost => is_lost = true,
        }
    }
    is_lost
}

impl Survey {
    /// Surveys these assets again, to see which still have lost chunks.
    pub(crate) async fn recheck_losses<S: NodeHost>(
        host: &S,
        context: &PassContext,
        state: &S::State,
        assets: &[AssetId],
    ) -> Result<Self, TableError> {
        let mut survey = Self::default();
        for asset in assets {
            let tallied = tally_asset(host, context, state, *asset).await?;
            survey.inspect(host, context, state, *asset, tallied).await?;
        }
        Ok(survey)
    }

    /// A survey without any asset. Tasks that failed recently will give way to others.
    pub(super) fn new(recently_failed: HashSet<(AssetId, Hash)>, task_limit: TaskLimit) -> Self {
        Self { recently_failed, task_limit, ..Self::default() }
    }

    /// Ends the survey, and puts its tasks in order.
    pub(super) fn finish(&mut self, totals: Totals, wall_ms: u64) {
        self.keep_most_urgent();
        self.totals = totals;
        self.made_at_ms = wall_ms;
    }

    /// Adds the work that an asset needs, of which [`tally_asset`] has returned `tallied`. `None` if the
    /// asset is gone, or not live.
    pub(super) async fn inspect<S: NodeHost>(
        &mut self,
        host: &S,
        context: &PassContext,
        state: &S::State,
        asset: AssetId,
        tallied: Option<TalliedAsset>,
    ) -> Result<Option<AssetReport>, TableError> {
        let Some(asset) = state.view().asset(asset)? else { return Ok(None) };
        let Some(subject) = AssetPlacement::new(context, &state.view(), &asset)? else {
            return Ok(None);
        };
        self.inspect_parts(host, context, state, &subject, tallied).await.map(Some)
    }

    async fn inspect_parts<S: NodeHost>(
        &mut self,
        host: &S,
        context: &PassContext,
        state: &S::State,
        subject: &AssetPlacement<'_>,
        tallied: Option<TalliedAsset>,
    ) -> Result<AssetReport, TableError> {
        let asset = subject.asset;
        let to = subject.target_index(context);
        let mut seen = AssetFindings {
            totals: Totals::default(),
            has_unanswered: false,
            settled: true,
            readable: true,
            are_tracks_readable: true,
            survivable_losses: None,
            is_lost: false,
            can_finish: true,
            tasks: Vec::new(),
        };

        if let Some(TalliedAsset { split, report }) = tallied {
            seen.add_unaffected(asset, &split);
            for ((track, _), part) in part_ids(asset).zip(&split.parts) {
                let groups = PartGroups { subject, to, track, groups: &part.affected };
                self.inspect_groups(host, context, groups, Some(&report), &mut seen).await;
            }
        } else {
            for name @ (track, _) in part_ids(asset) {
                let Some(part) = load_part(host, state, asset, name)? else {
                    return Ok(AssetReport {
                        totals: seen.totals,
                        is_provisional: true,
                        ..AssetReport::default()
                    });
                };
                let groups = Vec::from_iter(part.groups(asset.id, asset.scheme));
                let groups = PartGroups { subject, to, track, groups: &groups };
                self.inspect_groups(host, context, groups, None, &mut seen).await;
            }
        }

        if let Some(losses) = seen.survivable_losses {
            seen.totals.margin.add(&state.view(), asset, losses, context.width)?;
        }
        Ok(self.add_asset(context, subject, to, seen))
    }

    /// Plans the repair of some groups. The nodes are asked for them, unless their report is `known`.
    async fn inspect_groups(
        &mut self,
        host: &impl NodeHost,
        context: &PassContext,
        PartGroups { subject, to, track, groups }: PartGroups<'_>,
        known: Option<&ChunkReport>,
        seen: &mut AssetFindings,
    ) {
        let asset = subject.asset;
        let misplaced: Vec<_> =
            groups.iter().map(|group| subject.misplaced.of_group(group)).collect();
        let placements: Vec<_> = groups
            .iter()
            .zip(&misplaced)
            .map(|(group, misplaced)| subject.of_group(group, misplaced, to))
            .collect();

        let queries = placements.iter().flat_map(GroupPlacement::replicas_to_query);
        let report = match known {
            Some(report) => report,
            None => &context.query_chunks(host, asset.id, queries, false).await,
        };
        seen.has_unanswered |= report.unknown().any(|(node, _)| context.node_state(node).is_up());

        let plan_group = |placement: &GroupPlacement<'_>| {
            placement.plan_repair(
                |node| context.node_state(node),
                |node, chunk| report.status(node, chunk),
            )
        };
        let mut plans: Vec<_> = placements.iter().map(plan_group).collect();
        let draft = rendition_of_draft(&asset.tracks[track]);
        if search_all_nodes(host, context, asset.id, &placements, &mut plans).await {
            match draft {
                Some(rendition) => {
                    let key = RenditionKey { asset: asset.id, name: rendition.to_owned() };
                    self.lost_drafts.insert(key, asset.rendition(rendition).generation);
                }
                None => seen.is_lost = true,
            }
        }
        if draft.is_none() {
            seen.add_margins(&placements, &plans, report);
        }

        if let Some(newest) = subject.epochs.layouts().last() {
            for (node, chunk) in groups.iter().flat_map(|group| group.replica_locations(newest)) {
                *seen.totals.placed_bytes.entry(node).or_default() += u64::from(chunk.bytes);
            }
        }
        for (placement, plan) in placements.into_iter().zip(plans) {
            self.add_finding(context, subject, placement, plan, seen);
        }
    }

    /// Records what an asset needs, after all its groups were inspected. `to` is the index of its
    /// target layout.
    fn add_asset(
        &mut self,
        context: &PassContext,
        subject: &AssetPlacement<'_>,
        to: usize,
        seen: AssetFindings,
    ) -> AssetReport {
        let asset = subject.asset;
        let layouts = subject.epochs.layouts();
        let AssetFindings {
            mut totals,
            has_unanswered,
            settled,
            readable,
            are_tracks_readable,
            is_lost,
            can_finish,
            tasks,
            ..
        } = seen;

        let needs_commit = subject.is_placeable() && (to > 0 || asset.has_misplaced_replicas());
        if settled && needs_commit {
            self.ready_to_place.push((asset.id, layouts[to].epoch));
        } else if can_finish && needs_commit {
            self.placeable_after_tasks.insert(asset.id, layouts[to].epoch);
        }

        if to + 1 < layouts.len() && subject.is_placeable() {
            totals.short_of_nodes += 1;
        }
        if readable && asset.damaged && asset.lost_object.is_none() {
            self.readable_again.push(asset.id);
        }
        if is_lost && !asset.damaged {
            self.lost.push(asset.id);
        }
        match (are_tracks_readable, asset.is_unreadable) {
            (false, false) => self.newly_unreadable.push(asset.id),
            (true, true) => self.no_longer_unreadable.push(asset.id),
            (true, false) | (false, true) => {}
        }

        // All tasks of an asset get the same fullness, so that its moves stay together in the
        // queue.
        let targets = tasks.iter().flat_map(|task| &task.writes);
        let fullness = targets.map(|(node, _)| context.used_percent(*node)).max().unwrap_or(0);
        let mut counts = BTreeMap::new();
        for task in tasks {
            let task = CopyTask { fullness, ..task };
            *counts.entry(urgency(&task)).or_default() += 1;
            self.push_task(task);
        }

        // A commit or a mark that fails changes nothing, and has to be tried again.
        let awaits_log = (settled && needs_commit) || asset.damaged || asset.is_unreadable;
        AssetReport {
            totals,
            tasks: counts,
            is_provisional: has_unanswered || !readable || awaits_log,
        }
    }

    /// Counts a group, and adds a task for what can be written now.
    fn add_finding(
        &self,
        context: &PassContext,
        subject: &AssetPlacement<'_>,
        placement: GroupPlacement<'_>,
        mut plan: RepairPlan,
        seen: &mut AssetFindings,
    ) {
        let group = placement.group;

        // A stripe is not whole in a layout that has too few nodes for it, although no location is
        // empty. Writing its other members is a repair, and so comes before all moves.
        let is_cut_short = subject.asset.scheme.is_erasure_coded()
            && placement.placed_layout.width() < group.width;
        if is_cut_short {
            plan.health = plan.health.min(GroupHealth::Degraded);
        }
        let counted = match plan.health {
            GroupHealth::Healthy => &mut seen.totals.healthy,
            GroupHealth::Degraded => &mut seen.totals.degraded,
            GroupHealth::Missing => &mut seen.totals.missing,
        };
        *counted += u64::try_from(group.data_count).unwrap_or(0);

        seen.settled &= plan.is_complete();
        seen.readable &= plan.health != GroupHealth::Missing;
        seen.can_finish &= plan.waiting_for.is_empty();
        for node in &plan.waiting_for {
            *seen.totals.waiting_for_node.entry(*node).or_default() += 1;
        }

        if plan.writes.is_empty() {
            return;
        }

        let leaving = group
            .replica_locations(placement.placed_layout)
            .map(|(node, _)| node)
            .find(|node| context.is_draining(*node));
        let work = match plan.health {
            GroupHealth::Healthy => leaving.map_or(TaskKind::Move, TaskKind::Drain),
            GroupHealth::Degraded | GroupHealth::Missing => TaskKind::Repair,
        };

        if work != TaskKind::Repair && !context.may_move_to(placement.target.epoch) {
            seen.totals.stopped_moves += u64::try_from(plan.writes.len()).unwrap_or(0);
            seen.can_finish = false;
            return;
        }

        let left = seen.totals.remaining.entry(work).or_default();
        for (_, member) in &plan.writes {
            left.add(group.members[*member].bytes.into());
        }

        // Writes to full nodes count as remaining work, but get no task.
        let (full, writes): (Vec<_>, Vec<_>) =
            plan.writes.drain(..).partition(|(node, _)| context.is_full(*node));
        for (node, member) in &full {
            seen.totals
                .waiting_for_space
                .entry(*node)
                .or_default()
                .add(group.members[*member].bytes.into());
        }

        // A long asset may have more tasks than are kept, and is then not complete after them.
        let fits = seen.tasks.len() < self.task_limit.get();
        seen.can_finish &= full.is_empty() && fits;
        if !writes.is_empty() && fits {
            seen.tasks.push(CopyTask {
                asset: subject.asset.id,
                kind: work,
                health: plan.health,
                losses_tolerated: plan.losses_tolerated,
                group: group.clone(),
                epochs: subject.epochs.clone(),
                misplaced: placement.misplaced.to_vec(),
                writes,
                fullness: 0,
            });
        }
    }

    /// Whether there is a repair that has not failed recently.
    pub(crate) fn is_urgent(&self) -> bool {
        self.tasks.iter().any(|task| {
            task.class() == TaskClass::Repair && !self.recently_failed.contains(&task.key())
        })
    }

    fn push_task(&mut self, task: CopyTask) {
        if let Some(early) = &mut self.early_repairs
            && task.class() == TaskClass::Repair
            && !self.recently_failed.contains(&task.key())
        {
            // If the queue is full, the task waits for the end of the survey.
            drop(early.try_send(task.clone()));
        }

        self.tasks.push(task);
        if self.tasks.len() >= 2 * self.task_limit.get() {
            self.keep_most_urgent();
        }
    }

    fn keep_most_urgent(&mut self) {
        let failed = &self.recently_failed;
        let rank = |task: &CopyTask| {
            let (class, weight) = urgency(task);
            TaskPriority {
                class,
                has_failed: failed.contains(&task.key()),
                weight,
                asset: task.asset,
            }
        };

        // An asset that loses a task here will not be complete after this pass.
        for task in keep_most_urgent(&mut self.tasks, self.task_limit.get(), rank) {
            self.placeable_after_tasks.remove(&task.asset);
        }
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use vs_core::{group::ChunkGroup, id::NodeId, manifest::ChunkRef};

    use super::*;
    use crate::repair::cluster_state::LayoutHistory;

    fn task(asset: u64, work: TaskKind, tolerated: usize, fullness: u64) -> CopyTask {
        let health =
            if work == TaskKind::Repair { GroupHealth::Degraded } else { GroupHealth::Healthy };
        let chunk = ChunkRef { hash: Hash::of(&asset.to_be_bytes()), bytes: 1 };
        CopyTask {
            asset: AssetId(asset),
            kind: work,
            health,
            losses_tolerated: tolerated,
            group: ChunkGroup::replicated(chunk, 3),
            epochs: LayoutHistory::none(),
            misplaced: Vec::new(),
            writes: vec![(NodeId(1), 0)],
            fullness,
        }
    }

    #[test]
    fn tasks_are_ordered_by_repair_asset_and_target_fullness() {
        let moves = TaskKind::Move;
        let drain = TaskKind::Drain(NodeId(5));
        let failed_task = task(9, TaskKind::Repair, 0, 0);
        let mut survey =
            Survey { recently_failed: [failed_task.key()].into(), ..Survey::default() };
        let tasks = [
            task(1, moves, 2, 94),
            task(2, drain, 2, 41),
            task(3, moves, 1, 43),
            failed_task,
            task(2, moves, 2, 41),
            task(3, moves, 2, 43),
            task(4, TaskKind::Repair, 1, 99),
            task(5, TaskKind::Repair, 0, 99),
        ];
        tasks.into_iter().for_each(|task| survey.push_task(task));
        survey.keep_most_urgent();
        let order: Vec<_> = survey.tasks.iter().map(|task| task.asset.0).collect();
        assert_eq!(order, [5, 4, 9, 2, 2, 3, 3, 1]);
    }

    #[test]
    fn asset_with_dropped_tasks_is_not_placeable() {
        let finishing = (0..3).map(|asset| (AssetId(asset), Epoch(2))).collect();
        let task_limit = TaskLimit::after(Duration::from_secs(2), 1_000, Duration::from_secs(1));
        let mut survey =
            Survey { placeable_after_tasks: finishing, task_limit, ..Survey::default() };
        for _ in 0..task_limit.get() {
            survey.push_task(task(1, TaskKind::Move, 2, 0));
        }
        survey.push_task(task(0, TaskKind::Move, 2, 50));
        survey.push_task(task(2, TaskKind::Repair, 2, 0));
        survey.keep_most_urgent();
        assert_eq!(survey.placeable_after_tasks, [(AssetId(2), Epoch(2))].into());
        assert_eq!(survey.tasks.len(), 8_000);
    }
}
