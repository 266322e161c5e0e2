//! Which asset changes its redundancy scheme next.
//!
//! An asset that has its desired scheme is left alone until something happens that could change
//! that: its record or its views change, it comes of age, or the policy is another. All assets are
//! looked at only by a new leader, after a change of the policy, and once a day, when the window of
//! recent views moves.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::atomic::Ordering::Relaxed,
    time::Duration,
};

use vs_core::{
    id::{AssetId, NodeId, Version},
    layout::{Layout, Scheme},
    limit::PAGE_ITEMS_MAX,
};
use vsd_core_state::meta::{
    Command, TableError, View,
    table::{
        AssetRecord, ClusterTime, JobKind, JobNote, JobRecord, JobState, PendingVersion,
        SettingName, tiers::TierRecord,
    },
};

use super::{
    adoption::AdoptionHistory,
    cluster_state::{LayoutHistory, PassContext, first_down_node},
    executor::Repairer,
    room::{Footprint, UnreportedWrites},
    scheme_policy::{DesiredScheme, RedundancyPolicy, desired_scheme, total_views},
    waiting::{WaitReason, Waits, admit_scheme_change},
};
use crate::cluster::{
    io::{MetaState, NodeHost, Unavailable},
    scan::{ChangeCursor, ScanPacer},
    view::DiskUsage,
};

/// The result of a scan.
pub(super) enum NextMigration {
    /// All assets have their desired scheme, or cannot migrate now.
    Idle,
    /// A pending version was aborted: scan again.
    Rescan,
    Migrate(Box<AdmittedMigration>),
}

/// A migration that may begin now.
pub(super) struct AdmittedMigration {
    pub(super) asset: AssetRecord,
    pub(super) desired: DesiredScheme,
    pub(super) footprint: Footprint,
    /// The asset's open job, if it has one.
    pub(super) job: Option<JobRecord>,
}

/// Whether a change of scheme may begin.
enum Admission {
    Granted(Footprint),
    Waits(WaitReason),
    /// It waits for something that is shown elsewhere: a job, a tier, or more nodes.
    Deferred,
}

/// What is remembered between scans.
#[derive(Debug, Default)]
pub(super) struct MigrationHistory {
    /// Assets whose migration failed, and when.
    pub(super) failed: BTreeMap<AssetId, Duration>,
    /// Pending versions of other leaders that were left alone, and since when.
    pub(super) pending_since: BTreeMap<(AssetId, Version), ClusterTime>,
    pub(super) adoption: AdoptionHistory,
    pub(super) unreported: UnreportedWrites,
    queue: AssetQueue,
}

/// The assets whose scheme may have to change.
#[derive(Debug, Default)]
struct AssetQueue {
    /// The policy and the width of the layout by which the others have their scheme.
    basis: Option<(RedundancyPolicy, usize)>,
    cursor: ChangeCursor,
    /// The assets that the current scan has yet to check.
    due: BTreeSet<AssetId>,
    /// The assets whose migration cannot begin now. Every scan checks them again.
    waiting: BTreeSet<AssetId>,
    /// Why they waited when they were last checked.
    reasons: Waits,
    /// The assets to check again at a given time.
    timers: BTreeSet<(ClusterTime, AssetId)>,
}

impl AssetQueue {
    /// Adds the assets that have become due.
    async fn refill<S: NodeHost>(
        &mut self,
        host: &S,
        state: &S::State,
        inputs: &MigrationInputs<'_>,
    ) -> Result<(), TableError> {
        let basis = Some((inputs.policy, inputs.layout_width()));
        if self.basis != basis {
            *self = Self { basis, ..Self::default() };
        }

        self.due.extend(self.cursor.advance_or_list(host, state).await?);
        while let Some(&(at, asset)) = self.timers.first()
            && at <= inputs.now
        {
            self.timers.pop_first();
            self.due.insert(asset);
        }
        Ok(())
    }

    /// Notes when to look at an asset again, if nothing is done with it now.
    fn postpone(
        &mut self,
        asset: &AssetRecord,
        inputs: &MigrationInputs<'_>,
    ) -> Result<(), TableError> {
        if asset.pending.is_some() || (is_healthy(asset) && inputs.desired_scheme(asset)?.is_some())
        {
            self.waiting.insert(asset.id);
        }

        let times = [asset.created_at.plus_ms(inputs.policy.min_age_ms), asset.no_migration_until];
        self.timers
            .extend(times.into_iter().filter(|at| *at > inputs.now).map(|at| (at, asset.id)));
        Ok(())
    }
}

fn is_healthy(asset: &AssetRecord) -> bool {
    asset.is_finished() && !asset.damaged
}

/// The settings and the state that a scan decides by.
pub(super) struct MigrationInputs<'a> {
    context: &'a PassContext,
    view: View<'a>,
    policy: RedundancyPolicy,
    now: ClusterTime,
    drop_delay_ms: u64,
    open: Vec<JobRecord>,
    tiers: Vec<TierRecord>,
    usage: BTreeMap<NodeId, DiskUsage>,
    /// No migration may start now.
    is_held: bool,
    /// Why all migrations are held. It is `None` for a pause, and for a node that has only just gone.
    hold_reason: Option<WaitReason>,
}

impl MigrationInputs<'_> {
    fn layout_width(&self) -> usize {
        self.context.current_layout().map_or(0, Layout::width)
    }

    /// None when the asset has its desired scheme.
    fn desired_scheme(&self, asset: &AssetRecord) -> Result<Option<DesiredScheme>, TableError> {
        let views = total_views(self.view, asset.id, &self.policy)?;
        let desired = desired_scheme(asset, views, self.now, &self.policy, self.layout_width());
        Ok(Some(desired).filter(|desired| !desired.is_met_by(asset)))
    }

    fn admit(&self, asset: &AssetRecord, desired: &DesiredScheme) -> Admission {
        if self.is_held {
            return self.hold_reason.map_or(Admission::Deferred, Admission::Waits);
        }

        let record = |id| self.tiers.iter().find(|tier| tier.id == id);
        if !asset.tier().and_then(record).is_none_or(TierRecord::is_readable) {
            return Admission::Deferred;
        }

        // A move to a tier writes nothing to the nodes, and is a way out for those that are full.
        match desired.tier.map(record) {
            Some(Some(tier)) if tier.is_writable() => Admission::Granted(Footprint::default()),
            Some(_) => Admission::Deferred,
            None => self.admit_to_nodes(asset, desired.scheme),
        }
    }

    fn admit_to_nodes(&self, asset: &AssetRecord, scheme: Scheme) -> Admission {
        if scheme.is_erasure_coded() && self.layout_width() < scheme.width() {
            return Admission::Deferred;
        }

        let epochs = self.context.layouts_since(asset.placement_epoch);
        let placed = epochs.as_ref().and_then(|epochs| epochs.layouts().first());
        let Some(layouts) = placed.zip(self.context.current_layout()) else {
            return Admission::Deferred;
        };
        admit_scheme_change(&self.view, asset, scheme, layouts, &self.usage)
            .map_or_else(Admission::Waits, Admission::Granted)
    }

    fn job_of(&self, asset: AssetId) -> Option<JobRecord> {
        self.open.iter().find(|job| job.asset == Some(asset)).cloned()
    }
}

impl<S: NodeHost> Repairer<S> {
    /// The next asset to migrate, those with an open job first: garbage collection deletes what was
    /// written for them. Aborts pending versions that no leader finishes, and ends jobs without
    /// work.
    pub(super) async fn next_to_migrate(
        &self,
        context: &PassContext,
        state: &S::State,
        memory: &mut MigrationHistory,
    ) -> Result<NextMigration, Unavailable> {
        let view = state.view();
        let is_open = |job: &JobRecord| job.kind == JobKind::Migrate && !job.state.is_over();
        let open: Vec<_> = view.jobs(None, PAGE_ITEMS_MAX)?.into_iter().filter(is_open).collect();

        let is_away =
            context.current_layout().is_some_and(|layout| context.has_unavailable_node(layout));
        if is_away {
            // These nodes may be the reason for the failures, so retry as soon as all are up.
            memory.failed.clear();
        }
        let is_paused = open.iter().any(|job| job.state == JobState::Paused);
        let is_repairing = self.has_urgent_repairs.load(Relaxed);
        let is_held = is_paused || is_away || is_repairing;
        let placed_on = context.current_layout().into_iter().flat_map(|layout| &layout.nodes);
        let hold_reason = match first_down_node(&self.host, placed_on.map(|node| node.id)) {
            Some(node) => Some(WaitReason::NodeDown(node)),
            None => is_repairing.then_some(WaitReason::MissingReplicas),
        };
        let inputs = MigrationInputs {
            context,
            view,
            policy: RedundancyPolicy::from_settings(view)?,
            now: view.cluster_time()?,
            drop_delay_ms: view.setting(SettingName::DropDelay)?,
            open,
            tiers: view.tiers()?,
            usage: memory.unreported.add_to(self.host.cluster_view().disk_usage(), self.host.now()),
            is_held,
            hold_reason,
        };

        let next = self.scan(&inputs, state, memory).await?;
        match next {
            NextMigration::Rescan => {}
            // The scan has stopped at this asset, and checks the others only after it.
            NextMigration::Migrate(_) => {
                memory.queue.reasons.retain(|_, reason| reason.may_still_hold(&inputs.usage));
                self.publish_waits(&inputs.open, &memory.queue.reasons, context.term).await?;
            }
            NextMigration::Idle => {
                // A hold without a reason hides the others, which must not end their job or its pause.
                if !is_paused && (!is_held || hold_reason.is_some()) {
                    self.publish_waits(&inputs.open, &memory.queue.reasons, context.term).await?;
                }
                if !is_held {
                    self.close_idle_jobs(&inputs, &memory.failed).await?;
                }
            }
        }
        Ok(next)
    }

    /// Goes through the assets with an open job, and then through those that are due.
    async fn scan(
        &self,
        inputs: &MigrationInputs<'_>,
        state: &S::State,
        memory: &mut MigrationHistory,
    ) -> Result<NextMigration, Unavailable> {
        for id in inputs.open.iter().filter_map(|job| job.asset) {
            let is_due = memory
                .failed
                .get(&id)
                .is_none_or(|at| self.since(*at) >= self.host.timing().migration_retry);
            if let Some(asset) = inputs.view.asset(id)?
                && let Some(next) = self.consider(inputs, &asset, is_due, memory).await?
            {
                return Ok(next);
            }
        }

        // An asset stays in the queue while it migrates, so the scan resumes with it.
        memory.queue.refill(&self.host, state, inputs).await?;
        let mut pacer = ScanPacer::default();
        while let Some(&id) = memory.queue.due.first() {
            memory.queue.reasons.remove(&id);
            if let Some(asset) = inputs.view.asset(id)? {
                let is_due = !memory.failed.contains_key(&id);
                if let Some(next) = self.consider(inputs, &asset, is_due, memory).await? {
                    return Ok(next);
                }
                memory.queue.postpone(&asset, inputs)?;
            }
            memory.queue.due.remove(&id);
            pacer.count_asset(&self.host).await;
        }

        memory.queue.due = std::mem::take(&mut memory.queue.waiting);
        Ok(NextMigration::Idle)
    }

    /// What to do with an asset, if anything.
    async fn consider(
        &self,
        inputs: &MigrationInputs<'_>,
        asset: &AssetRecord,
        is_due: bool,
        memory: &mut MigrationHistory,
    ) -> Result<Option<NextMigration>, Unavailable> {
        memory.queue.reasons.remove(&asset.id);
        if let Some(pending) = asset.pending {
            let version = pending.version;
            let since = *memory.pending_since.entry((asset.id, version)).or_insert(inputs.now);
            let stays = match pending.lease {
                Some(lease) => inputs.now <= lease.until,
                None => {
                    inputs.now < since.plus_ms(inputs.drop_delay_ms)
                        && self.can_stay_pending(inputs, asset, pending)?
                }
            };
            if stays {
                return Ok(None);
            }

            let abort =
                Command::VersionAbort { asset: asset.id, version, term: inputs.context.term };
            let aborted = self.host.propose(abort).await?.into_result();
            return Ok(aborted.is_ok().then_some(NextMigration::Rescan));
        }

        if !is_healthy(asset) || !is_due {
            return Ok(None);
        }
        let Some(desired) = inputs.desired_scheme(asset)? else { return Ok(None) };

        match inputs.admit(asset, &desired) {
            Admission::Granted(footprint) if !inputs.view.is_being_encoded(asset.id)? => {
                let job = inputs.job_of(asset.id);
                let admitted = AdmittedMigration { asset: asset.clone(), desired, footprint, job };
                return Ok(Some(NextMigration::Migrate(Box::new(admitted))));
            }
            Admission::Waits(reason) => {
                memory.queue.reasons.insert(asset.id, reason);
            }
            Admission::Granted(_) | Admission::Deferred => {}
        }
        Ok(None)
    }

    /// Whether a pending version may stay until it can go on: it has the desired scheme and the
    /// current layout, and neither a newer layout nor a repair waits for it.
    fn can_stay_pending(
        &self,
        inputs: &MigrationInputs<'_>,
        asset: &AssetRecord,
        pending: PendingVersion,
    ) -> Result<bool, TableError> {
        let is_desired =
            inputs.desired_scheme(asset)?.is_some_and(|desired| desired.scheme == pending.scheme);
        let is_current =
            inputs.context.current_layout().is_some_and(|layout| layout.epoch == pending.epoch);
        let epochs = inputs.context.layouts_since(asset.placement_epoch);
        let placement =
            epochs.iter().flat_map(LayoutHistory::layouts).flat_map(|layout| &layout.nodes);
        let is_urgent = self.has_urgent_repairs.load(Relaxed)
            && first_down_node(&self.host, placement.map(|node| node.id)).is_some();
        // Objects are never used again, so nothing is gained by keeping those of a move to a tier.
        Ok(pending.tier.is_none() && inputs.is_held && is_desired && is_current && !is_urgent)
    }

    /// Ends the jobs of assets whose migration is not needed, or cannot begin.
    async fn close_idle_jobs(
        &self,
        inputs: &MigrationInputs<'_>,
        failed: &BTreeMap<AssetId, Duration>,
    ) -> Result<(), Unavailable> {
        for job in &inputs.open {
            let Some(id) = job.asset.filter(|id| !failed.contains_key(id)) else { continue };
            let asset = inputs.view.asset(id)?;
            if asset.as_ref().is_some_and(|asset| asset.track_lease().is_some()) {
                continue;
            }

            let desired = asset.as_ref().map_or(Ok(None), |asset| inputs.desired_scheme(asset))?;
            let waits_for_tier = desired
                .zip(asset.as_ref())
                .is_some_and(|(desired, asset)| desired.tier.or(asset.tier()).is_some());
            let (state, line) = if asset.is_some_and(|asset| asset.damaged) {
                (JobState::Failed, "the video is damaged, so its redundancy was not changed")
            } else if waits_for_tier {
                (JobState::Failed, "the move will restart when the tier is available")
            } else if desired.is_some() {
                (JobState::Failed, "the change is postponed, and restarts automatically")
            } else {
                (JobState::Done, "no scheme change is needed now")
            };
            let job = JobRecord {
                state,
                log: vec![(self.host.wall_ms(), JobNote::Text(line.to_owned()))],
                ..job.clone()
            };
            self.host.propose(Command::JobPut { job, term: inputs.context.term }).await?;
        }
        Ok(())
    }
}
