//! What operators ask of scrub and compaction on this node, and their metrics.

use std::{
    io,
    sync::{Arc, Mutex},
    time::Duration,
};

use vs_core::{
    error::{ErrorCode, Failure},
    id::NodeId,
    sync::lock,
    unit::{human_bytes, millis},
};
use vs_wire::v1::{self, CareAction, CareJob, CareState};
use vsd_base::{boxed, metrics::Metrics, system::wall_ms};
use vsd_core_engine::maintenance::{
    CompactionReport, MaintenanceAction, MaintenanceConfig, RunState, ScrubCounters, ScrubReport,
    ScrubStatus,
};

use super::worker::MaintenanceWorker;
use crate::storage::{dir_set::DirSet, directory::Directory};

/// The maintenance of all chunk directories of this node; clones share it.
#[derive(Clone, Debug)]
pub struct MaintenanceService {
    node: NodeId,
    config: MaintenanceConfig,
    workers: Arc<Mutex<Vec<Arc<MaintenanceWorker>>>>,
}

impl MaintenanceService {
    /// Starts a worker for each directory.
    pub fn start(node: NodeId, dirs: &DirSet, config: MaintenanceConfig) -> Result<Self, Failure> {
        let service = Self { node, config, workers: Arc::default() };
        dirs.iter().try_for_each(|dir| service.add(dir))?;
        Ok(service)
    }

    /// Starts the worker of one more directory. This blocks.
    pub fn add(&self, dir: &Arc<Directory>) -> Result<(), Failure> {
        let worker = MaintenanceWorker::start(dir.clone(), self.config).map_err(|error| {
            Failure::new(ErrorCode::Internal, "cannot start a maintenance thread").because(error)
        })?;
        lock(&self.workers).push(Arc::new(worker));
        Ok(())
    }

    /// Takes out the workers whose directories are not among these. The caller shuts them down.
    pub fn take_others(&self, dirs: &DirSet) -> Vec<Arc<MaintenanceWorker>> {
        lock(&self.workers).extract_if(.., |worker| !dirs.holds(worker.dir())).collect()
    }

    pub fn workers(&self) -> Vec<Arc<MaintenanceWorker>> {
        lock(&self.workers).clone()
    }

    /// The state of scrub or compaction in each chunk directory.
    pub fn status(&self, job: CareJob) -> Result<v1::GetCareResponse, Failure> {
        Ok(v1::GetCareResponse { items: self.dir_statuses(job)?, node: self.node.0 })
    }

    fn dir_statuses(&self, job: CareJob) -> Result<Vec<v1::CareStatus>, Failure> {
        let status = match job {
            CareJob::Unspecified => return Err(invalid("no job specified")),
            CareJob::Scrub => scrub_status,
            CareJob::Compact => compaction_status,
        };
        Ok(self.workers().iter().map(|worker| status(worker)).collect())
    }

    /// Starts, pauses, resumes or stops a job in every chunk directory. A dry run changes nothing,
    /// and for the start of a compaction returns its plan.
    #[boxed]
    pub async fn control(
        &self,
        request: v1::OrderCareRequest,
    ) -> Result<v1::OrderCareResponse, Failure> {
        let action = match request.action() {
            CareAction::Unspecified => return Err(invalid("no action specified")),
            CareAction::Start => MaintenanceAction::Start,
            CareAction::Pause => MaintenanceAction::Pause,
            CareAction::Resume => MaintenanceAction::Resume,
            CareAction::Stop => MaintenanceAction::Stop,
        };
        let percent =
            |percent| u8::try_from(percent).ok().filter(|percent| (1..100).contains(percent));
        let garbage_percent = match request.garbage_percent {
            None => None,
            Some(asked) => Some(
                percent(asked)
                    .ok_or_else(|| invalid("garbage_percent must be between 1 and 99"))?,
            ),
        };

        let job = request.job();
        let mut answer =
            v1::OrderCareResponse { node: self.node.0, ..v1::OrderCareResponse::default() };
        if request.dry_run {
            if (job, action) == (CareJob::Compact, MaintenanceAction::Start) {
                answer.plan = self.plan_compaction(garbage_percent).await?;
            }
        } else {
            for worker in self.workers() {
                answer.changed |= match job {
                    CareJob::Scrub => worker.control_scrub(action),
                    CareJob::Compact => worker.control_compaction(action, garbage_percent),
                    CareJob::Unspecified => false,
                };
            }
        }

        answer.items = self.dir_statuses(job)?;
        Ok(answer)
    }

    /// What a compaction would do now.
    async fn plan_compaction(
        &self,
        garbage_percent: Option<u8>,
    ) -> Result<Vec<v1::CompactPlan>, Failure> {
        let workers = self.workers();
        let plan = move || {
            let mut all = Vec::new();
            for worker in workers {
                let dir = worker.dir().id().0;
                all.extend(worker.plan_compaction(garbage_percent)?.into_iter().map(|planned| {
                    v1::CompactPlan {
                        dir,
                        superblock: planned.superblock,
                        move_bytes: planned.move_bytes,
                        free_bytes: planned.free_bytes,
                    }
                }));
            }
            Ok::<_, io::Error>(all)
        };

        let planned = tokio::task::spawn_blocking(plan).await.map_err(io::Error::other).flatten();
        planned.map_err(|error| {
            Failure::new(ErrorCode::Internal, "cannot read the superblocks").because(error)
        })
    }

    /// Adds the metrics of scrub and compaction to `to`.
    pub fn metrics(&self, to: &mut Metrics) {
        let workers = self.workers();
        let counts: Vec<_> =
            workers.iter().map(|worker| (worker.dir().id(), worker.counts())).collect();
        for (name, help, of) in COUNTERS {
            let values = || counts.iter().map(|(dir, counts)| (*dir, of(counts)));
            to.total(name, help, values().map(|(_, value)| value).sum());
            to.per_dir(name, help, values());
        }

        let running = |state| u64::from(state == RunState::Running);
        let scrubs: Vec<_> =
            workers.iter().map(|worker| (worker.dir().id(), worker.scrub_status())).collect();
        let states = scrubs.iter().map(|(dir, status)| (*dir, running(status.state)));
        to.per_dir("scrubbing", "1 while chunks are being checked.", states);

        let ended = |last: &ScrubReport| last.ended_at_ms / 1_000;
        let complete = |(dir, status): &(_, ScrubStatus)| {
            Some((*dir, status.last.as_ref().filter(|last| last.is_complete).map(ended)?))
        };
        let help = "Time of the last complete scrub, in seconds since 1970.";
        to.per_dir("scrub_ended_timestamp_seconds", help, scrubs.iter().filter_map(complete));

        let compacting =
            workers.iter().map(|of| (of.dir().id(), running(of.compaction_status().state)));
        to.per_dir("compacting", "1 while superblocks are being compacted.", compacting);
    }
}

/// A counter's name, its help, and where it is read from.
type Counter = (&'static str, &'static str, fn(&ScrubCounters) -> u64);

const COUNTERS: &[Counter] = &[
    ("scrubbed_chunks_total", "Chunks that a scrub checked.", |counts| counts.scrubbed_chunks),
    ("scrubbed_bytes_total", "Bytes that a scrub checked.", |counts| counts.scrubbed_bytes),
    ("scrub_damaged_total", "Damaged chunks detected during scrubs.", |counts| {
        counts.scrub_damaged
    }),
    ("scrub_unreadable_total", "Failed chunk reads during scrubs.", |counts| {
        counts.scrub_unreadable
    }),
    ("scrub_passes_total", "Completed scrub passes.", |counts| counts.scrub_passes),
];

fn invalid(what: &str) -> Failure {
    Failure::new(ErrorCode::Invalid, what)
}

fn state_to_wire(state: RunState) -> i32 {
    let state = match state {
        RunState::Idle => CareState::Idle,
        RunState::Running => CareState::Running,
        RunState::Paused => CareState::Paused,
        RunState::Stopped => CareState::Stopped,
    };
    state.into()
}

/// When something is due by the wall clock.
fn due_at_ms(wait: Duration) -> u64 {
    wall_ms().saturating_add(millis(wait))
}

fn scrub_status(worker: &MaintenanceWorker) -> v1::CareStatus {
    let status = worker.scrub_status();
    let run = |run: &ScrubReport| v1::CareRun {
        began_at_ms: run.began_at_ms,
        ended_at_ms: Some(run.ended_at_ms).filter(|ended| *ended > 0),
        chunks: run.chunks,
        bytes: run.bytes,
        damaged: run.damaged,
        whole: run.is_complete,
        ..v1::CareRun::default()
    };

    let mut notes = Vec::new();
    if let Some(hours) = status.awaited_hours {
        notes.push(format!(
            "waiting for storage.scrub_hours ({hours}); run `vsctl scrub start` to scrub now"
        ));
    }
    if status.is_unlimited {
        let rate = human_bytes(status.bytes_per_s_max);
        notes.push(format!("reading at full speed; it slows to {rate}/s while videos are played"));
    } else if status.is_rate_raised {
        let rate = human_bytes(status.bytes_per_s_max);
        notes.push(format!(
            "storage.scrub_rate is too low to check every chunk within 30 days: raised to {rate}/s"
        ));
    }
    if status.unreadable > 0 {
        notes.push(format!(
            "{} disk reads failed; see the log for the affected chunks",
            status.unreadable
        ));
    }

    v1::CareStatus {
        dir: worker.dir().id().0,
        path: worker.dir().path().display().to_string(),
        state: state_to_wire(status.state),
        chunks_done: status.pass.as_ref().map_or(0, |pass| pass.chunks),
        bytes_done: status.pass.as_ref().map_or(0, |pass| pass.bytes),
        run: status.pass.as_ref().map(run),
        last: status.last.as_ref().map(run),
        chunks_total: status.chunks_total,
        bytes_total: status.bytes_total,
        superblock: None,
        bytes_per_s: status.bytes_per_s,
        bytes_per_s_max: status.bytes_per_s_max,
        eta_ms: status.eta.map(millis),
        next_at_ms: status.next_in.map(due_at_ms),
        damaged: status.damaged,
        notes,
        may_use_idle_disk: status.may_use_idle_disk,
    }
}

fn compaction_status(worker: &MaintenanceWorker) -> v1::CareStatus {
    let status = worker.compaction_status();
    let run = |run: &CompactionReport| v1::CareRun {
        began_at_ms: run.began_at_ms,
        ended_at_ms: Some(run.ended_at_ms).filter(|ended| *ended > 0),
        bytes: run.moved_bytes,
        superblocks: run.superblocks,
        freed_bytes: run.freed_bytes,
        whole: run.is_complete,
        ..v1::CareRun::default()
    };

    let (superblock, bytes_done, bytes_total) = match status.superblock {
        Some((superblock, done, total)) => (Some(superblock), done, total),
        None => (None, 0, 0),
    };
    let blocked = status.blocked_superblocks.iter().map(|(superblock, chunks)| {
        format!(
            "superblock {superblock} cannot be compacted until {chunks} unreadable chunks in it \
             are repaired"
        )
    });

    v1::CareStatus {
        dir: worker.dir().id().0,
        path: worker.dir().path().display().to_string(),
        state: state_to_wire(status.state),
        run: status.run.as_ref().map(run),
        last: status.last.as_ref().map(run),
        superblock,
        bytes_total,
        bytes_done,
        bytes_per_s: status.bytes_per_s,
        bytes_per_s_max: status.bytes_per_s_max,
        eta_ms: status.eta.map(millis),
        next_at_ms: status.next_in.map(due_at_ms),
        notes: status
            .blocked_by
            .iter()
            .map(|why| format!("blocked: {why}"))
            .chain(blocked)
            .collect(),
        ..v1::CareStatus::default()
    }
}
