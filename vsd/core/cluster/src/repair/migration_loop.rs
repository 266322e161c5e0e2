//! Runs one [migration](super::migrate) after another: changes of scheme first, and
//! [shrinking](super::shrink_queue) when none is left.

use std::time::Duration;

use futures::FutureExt;
use vsd_core_state::meta::{
    Command,
    table::{JobRecord, JobState},
};

use super::{
    executor::Repairer,
    migrate::{Goal, MigrationError, because, migration_job},
    migration_queue::{AdmittedMigration, MigrationHistory, NextMigration},
    scheme_policy::scheme_label,
    shrink_queue::ShrinkHistory,
};
use crate::cluster::io::{BackgroundWork, MetaState, NodeHost, RepairEvent};

/// The pause between two scans for work, as a multiple of the duration of a scan.
const SCAN_DELAY_FACTOR: u32 = 20;

impl<S: NodeHost> Repairer<S> {
    /// Migrates one asset after another, while this node leads.
    pub(crate) async fn run_migrations(&self) {
        let mut memory = MigrationHistory::default();
        let mut shrinking = ShrinkHistory::default();
        loop {
            let rest = match self.migrate_one(&mut memory, &mut shrinking).boxed().await {
                Ok(rest) => rest,
                Err(MigrationError::Failed(failure)) => {
                    self.host.on_event(RepairEvent::MigrationFailed(&failure));
                    self.host.timing().migration_scan
                }
                Err(MigrationError::JobEnded) => Duration::ZERO,
                Err(MigrationError::Stopped | MigrationError::NotDerivable(_)) => {
                    self.host.timing().migration_scan
                }
                Err(MigrationError::Meta(error)) => {
                    self.host.on_event(RepairEvent::MigrationScanFailed(&error));
                    self.host.timing().migration_scan
                }
            };
            self.host.idle(rest).await;
        }
    }

    /// Migrates the next asset, or else shrinks some; returns the pause before the next scan.
    pub(super) async fn migrate_one(
        &self,
        memory: &mut MigrationHistory,
        shrinking: &mut ShrinkHistory,
    ) -> Result<Duration, MigrationError> {
        let timing = self.host.timing();
        let Some((context, state)) = self.load_context().await? else {
            *memory = MigrationHistory::default();
            return Ok(timing.migration_scan);
        };

        let started_at = self.host.now();
        let admitted = match self.next_to_migrate(&context, &state, memory).await? {
            NextMigration::Idle => {
                memory.failed.retain(|_, at| self.since(*at) < timing.migration_retry);
                self.forget_ended_versions(&state, memory);
                drop(state);

                let pause = timing.migration_scan.max(self.since(started_at) * SCAN_DELAY_FACTOR);
                if self.adopt_one(&context, &mut memory.adoption).boxed().await? {
                    return Ok(Duration::ZERO);
                }
                let has_shrunk = self.shrink_some(shrinking).boxed().await?;
                return Ok(if has_shrunk { Duration::ZERO } else { pause });
            }
            NextMigration::Rescan => return Ok(Duration::ZERO),
            NextMigration::Migrate(admitted) => admitted,
        };

        let AdmittedMigration { asset, desired, footprint, job } = *admitted;
        let asset_id = asset.id;
        let title = state.view().videos_of(asset_id, 1)?.pop().map(|video| video.title);
        let from = scheme_label(&state.view(), asset.scheme, asset.tier())?;
        let to = scheme_label(&state.view(), desired.scheme, desired.tier)?;
        drop(state);
        let id = job.as_ref().map(|job| job.id).unwrap_or_default();
        let new_job = migration_job(
            id,
            &asset,
            desired.tier,
            &format!("{from} -> {to}: {}", title.unwrap_or_default()),
        );

        let goal = desired.tier.map_or(Goal::Scheme(desired.scheme), Goal::Tier);
        let ended = match self.begin_migration(&context, asset, goal, new_job).await {
            Ok(Some(mut migration)) => {
                migration.relieved_nodes = footprint.relieved_nodes();
                let ended = migration.run().boxed().await;
                memory.unreported.record(self.host.now(), footprint);
                ended
            }
            Ok(None) => return Ok(timing.migration_scan),
            Err(MigrationError::Failed(refused)) => {
                if let Some(job) = job {
                    let description = because(&job.description, &refused);
                    let job = JobRecord { state: JobState::Failed, description, ..job };
                    self.host.propose(Command::JobPut { job, term: context.term }).await?;
                }
                Err(refused.into())
            }
            Err(error) => return Err(error),
        };

        // Only a failure delays the next attempt: a cancelled migration may start again at once.
        if ended.as_ref().is_err_and(|broken| !matches!(broken, MigrationError::JobEnded)) {
            memory.failed.insert(asset_id, self.host.now());
        }
        ended.map(|()| Duration::ZERO)
    }

    /// Forgets since when a version is pending, once it is not pending any more.
    fn forget_ended_versions(&self, state: &S::State, memory: &mut MigrationHistory) {
        memory.pending_since.retain(|(asset, version), _| match state.view().asset(*asset) {
            Ok(record) => {
                let pending = record.and_then(|record| record.pending);
                pending.is_some_and(|pending| pending.version == *version)
            }
            // The version may still be pending, and its wait must not start again.
            Err(error) => {
                BackgroundWork::Migrate.report(&self.host, error);
                true
            }
        });
    }
}
