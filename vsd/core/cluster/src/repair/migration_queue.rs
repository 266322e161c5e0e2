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
    id::{AssetId, Version},
    layout::Layout,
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
    scheme_policy::{DesiredScheme, RedundancyPolicy, desired_scheme, total_views},
};
use crate::cluster::{
    io::{MetaState, NodeHost, Unavailable},
    scan::{ChangeCursor, ScanPacer},
};

/// The result of a scan.
pub(super) enum NextMigration {
    /// All assets have their desired scheme, or cannot migrate now.
    Idle,
    /// A pending version was aborted: scan again.
    Rescan,
    /// The asset, with its open job if it has one.
    Migrate(Box<AssetRecord>, DesiredScheme, Option<Box<JobRecord>>),
}

/// What is remembered between scans.
#[derive(Debug, Default)]
pub(super) struct MigrationHistory {
    /// Assets whose migration failed, and when.
    pub(super) failed: BTreeMap<AssetId, Duration>,
    /// Pending versions of other leaders that were left alone, and since when.
    pub(super) pending_since: BTreeMap<(AssetId, Version), ClusterTime>,
    pub(super) adoption: AdoptionHistory,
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
    /// No migration may start now.
    is_held: bool,
    /// None may start that writes to the nodes.
    is_blocked: bool,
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

    /// A move to a tier writes nothing to the nodes, and is the way out for those that are full.
    fn may_start(&self, asset: &AssetRecord, desired: &DesiredScheme) -> bool {
        let has_room =
            !desired.scheme.is_erasure_coded() || self.layout_width() >= desired.scheme.width();
        let record = |id| self.tiers.iter().find(|tier| tier.id == id);
        let has_target = match desired.tier {
            Some(target) => record(target).is_some_and(TierRecord::is_writable),
            None => !self.is_blocked && !asset.has_misplaced_replicas() && has_room,
        };
        has_target && asset.tier().and_then(record).is_none_or(TierRecord::is_readable)
    }

    fn job_of(&self, asset: AssetId) -> Option<Box<JobRecord>> {
        self.open.iter().find(|job| job.asset == Some(asset)).cloned().map(Box::new)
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
        let is_held = is_paused || is_away || self.has_urgent_repairs.load(Relaxed);
        let is_blocked = is_held || context.has_full_node();
        let inputs = MigrationInputs {
            context,
            view,
            policy: RedundancyPolicy::from_settings(view)?,
            now: view.cluster_time()?,
            drop_delay_ms: view.setting(SettingName::DropDelay)?,
            open,
            tiers: view.tiers()?,
            is_blocked,
            is_held,
        };

        for id in inputs.open.iter().filter_map(|job| job.asset) {
            let is_due = memory
                .failed
                .get(&id)
                .is_none_or(|at| self.since(*at) >= self.host.timing().migration_retry);
            if let Some(asset) = view.asset(id)?
                && let Some(next) =
                    self.consider(&inputs, &asset, is_due, &mut memory.pending_since).await?
            {
                return Ok(next);
            }
        }

        // An asset stays in the queue while it migrates, so the scan resumes with it.
        let MigrationHistory { queue, failed, pending_since, .. } = memory;
        queue.refill(&self.host, state, &inputs).await?;
        let mut pacer = ScanPacer::default();
        while let Some(&id) = queue.due.first() {
            if let Some(asset) = view.asset(id)? {
                let is_due = !failed.contains_key(&id);
                if let Some(next) = self.consider(&inputs, &asset, is_due, pending_since).await? {
                    return Ok(next);
                }
                queue.postpone(&asset, &inputs)?;
            }
            queue.due.remove(&id);
            pacer.count_asset(&self.host).await;
        }

        queue.due = std::mem::take(&mut queue.waiting);
        if !is_blocked {
            self.close_idle_jobs(&inputs, failed).await?;
        }
        Ok(NextMigration::Idle)
    }

    /// What to do with an asset, if anything.
    async fn consider(
        &self,
        inputs: &MigrationInputs<'_>,
        asset: &AssetRecord,
        is_due: bool,
        pending_since: &mut BTreeMap<(AssetId, Version), ClusterTime>,
    ) -> Result<Option<NextMigration>, Unavailable> {
        if let Some(pending) = asset.pending {
            let version = pending.version;
            let since = *pending_since.entry((asset.id, version)).or_insert(inputs.now);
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

        if !is_healthy(asset) || !is_due || inputs.is_held {
            return Ok(None);
        }

        let desired =
            inputs.desired_scheme(asset)?.filter(|desired| inputs.may_start(asset, desired));
        if desired.is_some() && inputs.view.is_being_encoded(asset.id)? {
            return Ok(None);
        }
        let job = inputs.job_of(asset.id);
        Ok(desired.map(|desired| NextMigration::Migrate(Box::new(asset.clone()), desired, job)))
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
        Ok(pending.tier.is_none() && inputs.is_blocked && is_desired && is_current && !is_urgent)
    }

    /// Ends the jobs of assets that need no migration.
    async fn close_idle_jobs(
        &self,
        inputs: &MigrationInputs<'_>,
        failed: &BTreeMap<AssetId, Duration>,
    ) -> Result<(), Unavailable> {
        let is_idle = |job: &&JobRecord| job.asset.is_none_or(|asset| !failed.contains_key(&asset));
        for job in inputs.open.iter().filter(is_idle) {
            let asset = job.asset.map_or(Ok(None), |asset| inputs.view.asset(asset))?;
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
