//! Decides which runs of ffmpeg one worker has.
//!
//! The log says what there is to do. It has the pieces that viewers want, the jobs for whole
//! renditions, the stored pieces, and the leases on those that are being made. Every worker
//! computes the same queue from its own copy of that. It takes a step when the wants or leases
//! change, when one of its runs ends, and otherwise every [`POLL_INTERVAL`]:
//!
//! 1. It stops the runs that have lost their lease, and those that give way to a viewer.
//! 2. It proposes `Take` for the most urgent run that it has room for. The log gives each piece to
//!    the first worker that asks. One that comes too late looks at the queue again.
//! 3. It renews its leases, and releases those whose run has ended.
//!
//! A run is the more urgent, the sooner a viewer would have to wait for it ([`Urgency`]). If a
//! viewer is waiting or about to, the run takes the slot of one that is less urgent, and no work
//! for a job begins beside it. Stopping a run loses little, because each piece is stored as soon as
//! it is made. The leases of a silent node count as abandoned, and the next `Take` replaces them.
//! After a failure, a rendition is tried again later, falls back to x264, or fails.
//!
//! The alternative is a coordinator, such as the leader, that hands out the work. It was rejected
//! because a piece needs a quorum anyway. With the wants in the log, workers can come and go, and a
//! new leader has nothing to take over (`internals/renditions.md`). The price is that two workers
//! may ask for the same pieces, and one of those proposals is then in vain.

use std::{
    cmp::Reverse,
    collections::BTreeMap,
    pin::pin,
    sync::atomic::{AtomicU64, Ordering::Relaxed},
    time::Duration,
};

use futures::{
    FutureExt, StreamExt,
    channel::mpsc,
    future::{AbortHandle, AbortRegistration, Abortable, Either, join, select},
};
use vs_core::{
    error::{ErrorCode, Failure},
    id::JobId,
    manifest::TrackKind,
};
use vsd_core_cluster::cluster::{BackgroundWork, MetaState, NodeHost};
use vsd_core_state::meta::{
    Command, PieceCommand, RunRequest,
    apply::would_accept,
    table::{
        SettingName,
        renditions::{EncoderId, EncoderKind, LeaseId, RenditionKey},
    },
};

use super::{
    encoder_host::{EncoderHost, RunEvent},
    leased_run::{LeasedRun, RunError},
    queue::{OpenRun, Urgency},
    survey::{PendingRendition, Surveyor, is_available},
};
use crate::encode::{blockers::is_short_of_space, encoder::Priority};

const POLL_INTERVAL: Duration = Duration::from_millis(500);
/// Audio has a slot of its own, because a viewer needs both at once.
const AUDIO_SLOTS: usize = 1;
/// A rendition fails after this many failures at one piece on one worker.
const ATTEMPTS_MAX: u32 = 3;

/// A run, and its error if it has neither succeeded nor been stopped.
type Ended = (LeasedRun, Option<RunError>);

/// Makes pieces for viewers and for jobs. Never returns.
pub async fn keep_making_pieces(node: &impl NodeHost, encoder_host: &impl EncoderHost) {
    let (starts, started) = mpsc::unbounded::<(LeasedRun, AbortRegistration)>();
    let (ends, mut ended) = mpsc::unbounded::<Ended>();
    let video_runs = &AtomicU64::new(0);

    // The runs go on while the scheduler waits for the log.
    let ends = &ends;
    let running = started.for_each_concurrent(None, |(run, stop)| async move {
        let made = Abortable::new(run.make(node, encoder_host, video_runs).boxed(), stop).await;
        let _ = ends.unbounded_send((run, made.ok().and_then(Result::err)));
    });

    let mut scheduler = Scheduler {
        node,
        encoder_host,
        starts,
        surveyor: Surveyor::default(),
        runs: BTreeMap::new(),
        retry_states: BTreeMap::new(),
        // It differs from those before a restart.
        last_serial: node.wall_ms() << 10,
    };
    let scheduling = async {
        loop {
            if let Err(failure) = scheduler.step().await {
                BackgroundWork::Encode.report(node, failure);
            }
            video_runs.store(scheduler.runs_of_kind(TrackKind::Video).count() as u64, Relaxed);
            encoder_host.on_event(RunEvent::Running(scheduler.runs.len()));

            let end = {
                let changed = pin!(encoder_host.encodings_changed());
                match select(ended.next(), select(changed, pin!(node.idle(POLL_INTERVAL)))).await {
                    Either::Left((end, _)) => end,
                    Either::Right(_) => None,
                }
            };
            if let Some(end) = end
                && let Err(failure) = scheduler.conclude(end).await
            {
                BackgroundWork::Encode.report(node, failure);
            }
        }
    };
    join(running.boxed(), scheduling.boxed()).await;
}

struct Scheduler<'a, N, W> {
    node: &'a N,
    encoder_host: &'a W,
    starts: mpsc::UnboundedSender<(LeasedRun, AbortRegistration)>,
    surveyor: Surveyor,
    runs: BTreeMap<LeaseId, Running>,
    retry_states: BTreeMap<RenditionKey, RetryState>,
    last_serial: u64,
}

/// A run of this worker. Dropping it stops the run.
struct Running {
    kind: TrackKind,
    encoder: Option<EncoderId>,
    urgency: Urgency,
    stop: AbortHandle,
}

impl Drop for Running {
    fn drop(&mut self) {
        self.stop.abort();
    }
}

#[derive(PartialEq, Eq)]
enum LeaseOutcome {
    Begun,
    /// Another worker was first, so the survey is out of date.
    TooLate,
    /// The log was not asked, for example because the video moves.
    NotAllowed,
}

#[derive(Default)]
struct RetryState {
    /// By the piece at which a run has failed.
    failures: BTreeMap<u32, u32>,
    retry_at: Duration,
}

impl<N: NodeHost, W: EncoderHost> Scheduler<'_, N, W> {
    /// Stops the runs that have to end, and begins the most urgent one that can. That changes the
    /// leases, so the next step follows at once.
    async fn step(&mut self) -> Result<(), Failure> {
        let own = self.node.node_id();
        let cluster = self.node.cluster_view();
        let is_alive = |lease: LeaseId| {
            if lease.node == own {
                self.runs.contains_key(&lease)
            } else {
                !cluster.target_state(lease.node).is_silent()
            }
        };
        let survey = self.surveyor.survey(&self.node.local_state().view(), is_alive)?;

        self.review_runs(&survey.needed);
        self.retry_states.retain(|key, _| survey.needed.iter().any(|needed| needed.key == *key));
        if !survey.needed.is_empty() && !is_short_of_space(self.node)? {
            self.begin_next(&survey.needed).await?;
        }

        for needed in &survey.needed {
            self.tend_leases(needed).await?;
        }
        for key in &survey.without_source {
            self.propose(key, PieceCommand::Fail { why: format!("{} has no source", key.name) })
                .await?;
        }
        Ok(())
    }

    /// Stops the runs that have lost their lease, and those that give way to a viewer.
    fn review_runs(&mut self, all: &[PendingRendition]) {
        self.runs.retain(|id, run| {
            let urgency = all.iter().find_map(|needed| {
                let lease = needed.leases.iter().find(|lease| lease.id == *id)?;
                Some(needed.queue().urgency(&lease.pieces))
            });
            run.urgency = urgency.unwrap_or(run.urgency);
            urgency.is_some()
        });

        // Audio ahead of a viewer costs less than starting it again would.
        let most_urgent = self.most_urgent();
        self.runs.retain(|_, run| {
            (run.kind == TrackKind::Audio && run.urgency == Urgency::Ahead)
                || !run.urgency.gives_way(most_urgent)
        });
    }

    /// Renews this node's leases, and releases those whose run has ended.
    async fn tend_leases(&self, needed: &PendingRendition) -> Result<(), Failure> {
        let renew_before = {
            let state = self.node.local_state();
            state
                .view()
                .cluster_time()?
                .plus_ms(state.view().setting(SettingName::UploadLease)? * 2 / 3)
        };

        for lease in &needed.leases {
            if self.runs.contains_key(&lease.id) && lease.until < renew_before {
                self.propose(&needed.key, PieceCommand::Renew { lease: lease.id }).await?;
            }
        }
        for &lease in &needed.abandoned {
            if lease.node == self.node.node_id() {
                self.propose(&needed.key, PieceCommand::Release { lease }).await?;
            }
        }
        Ok(())
    }

    async fn begin_next(&mut self, all: &[PendingRendition]) -> Result<(), Failure> {
        let encoders = self.announce_encoders().await?;
        let Some(&preferred) = encoders.first() else {
            return Err(
                Failure::new(ErrorCode::Internal, "no working encoder").hint("vsctl doctor")
            );
        };

        let workers = self.encoder_host.workers().len();
        let mut open = Vec::new();
        for needed in all.iter().filter(|needed| !self.is_set_back(&needed.key)) {
            open.extend(needed.queue().next_wanted().map(|run| (needed, run, None)));
            if needed.job.is_some() && self.has_room(needed, Urgency::Background) {
                open.extend(
                    needed.queue().next_in_order(workers).map(|run| (needed, run, needed.job)),
                );
            }
        }
        let replaces_own =
            |run: &OpenRun| run.replaces.is_some_and(|lease| self.runs.contains_key(&lease));
        open.retain(|(needed, run, _)| replaces_own(run) || self.has_room(needed, run.urgency));
        open.sort_by_key(|(_, run, _)| Reverse(run.urgency));

        for (needed, run, job) in open {
            let encoder =
                (!needed.plan.is_audio()).then(|| needed.record.encoder.unwrap_or(preferred));
            if let Some(other) = encoder.filter(|encoder| !encoders.contains(encoder)) {
                self.replace_if_unavailable(&needed.key, other, preferred).await?;
            } else if self.take(needed, run, job, encoder).await? != LeaseOutcome::NotAllowed {
                break;
            }
        }
        Ok(())
    }

    /// Asks for the lease, and starts the run.
    async fn take(
        &mut self,
        needed: &PendingRendition,
        run: OpenRun,
        job: Option<JobId>,
        encoder: Option<EncoderId>,
    ) -> Result<LeaseOutcome, Failure> {
        self.last_serial += 1;
        let lease = LeaseId { node: self.node.node_id(), serial: self.last_serial };
        let take = PieceCommand::Take(RunRequest {
            lease,
            pieces: run.pieces.clone(),
            source: needed.plan.source.track.sha256,
            total: needed.plan.piece_count(),
            encoder,
            job,
            replaces: needed.abandoned.iter().copied().chain(run.replaces).collect(),
            rules: needed.plan.rules,
        });
        if !self.would_accept(&needed.key, &take) {
            return Ok(LeaseOutcome::NotAllowed);
        }
        if !self.propose(&needed.key, take).await? {
            return Ok(LeaseOutcome::TooLate);
        }

        // The next step has to find the lease, and garbage collection needs chunks to be sent with a
        // log index that includes it.
        self.node.linearizable_state().await?;

        let kind = needed.plan.track.kind;
        self.runs.retain(|id, _| Some(*id) != run.replaces);
        if !self.has_free_slot(kind)
            && let Some((&least_urgent, _)) =
                self.runs_of_kind(kind).min_by_key(|(_, it)| it.urgency)
        {
            self.runs.remove(&least_urgent);
        }

        let (stop, registration) = AbortHandle::new_pair();
        self.runs.insert(lease, Running { kind, encoder, urgency: run.urgency, stop });
        let leased = LeasedRun {
            key: needed.key.clone(),
            plan: needed.plan.clone(),
            lease,
            pieces: run.pieces,
            encoder,
            priority: if job.is_some() { Priority::Lowest } else { Priority::Low },
        };
        let _ = self.starts.unbounded_send((leased, registration));
        Ok(LeaseOutcome::Begun)
    }

    /// After a failure, a rendition is tried again, falls back to x264, or fails.
    async fn conclude(&mut self, (run, error): Ended) -> Result<(), Failure> {
        self.runs.remove(&run.lease);
        let key = &run.key;
        let (failure, is_of_ffmpeg) = match error {
            Some(RunError::Ffmpeg(failure)) => (failure, true),
            Some(RunError::Cluster(failure)) if failure.code != ErrorCode::Fenced => {
                (failure, false)
            }
            Some(RunError::Cluster(_)) | None => return Ok(()),
        };
        let encoder = run.encoder.map(|encoder| encoder.kind);
        self.encoder_host.on_event(RunEvent::Failed {
            key,
            encoder,
            failure: &failure,
            is_of_ffmpeg,
        });

        let Some(asset) = self.node.local_state().view().asset(key.asset)? else { return Ok(()) };
        let retry_state = self.retry_states.entry(key.clone()).or_default();
        retry_state.retry_at = self.node.now() + self.node.timing().encode_retry;

        // A node or a tier that is away is no fault of the video, and lost chunks are. Nor is it one
        // that a device takes only so many runs at once.
        let hardware =
            run.encoder.filter(|encoder| is_of_ffmpeg && encoder.kind != EncoderKind::X264);
        let is_device_busy =
            hardware.is_some() && self.runs.values().any(|run| run.encoder == hardware);
        if is_device_busy || !(is_of_ffmpeg || asset.damaged) {
            return Ok(());
        }

        let record = asset.rendition(&key.name);
        let failures =
            retry_state.failures.entry(record.stored.first_missing(run.pieces.start)).or_default();
        *failures += 1;
        let is_hopeless = *failures >= ATTEMPTS_MAX;

        match hardware {
            Some(hardware) if is_hopeless || !record.has_draft() => {
                self.fall_back(key, hardware).await
            }
            None if is_hopeless => {
                self.propose(key, PieceCommand::Fail { why: failure.to_string() }).await.map(drop)
            }
            _ => Ok(()),
        }
    }

    /// A hardware encoder that fails its trial now is given up on this node. One that passes is given
    /// up for this rendition.
    async fn fall_back(&mut self, key: &RenditionKey, from: EncoderId) -> Result<(), Failure> {
        self.encoder_host.doubt_encoders().await;
        let encoders = self.encoder_host.encoders().await;

        if let Some(&to) = encoders.iter().find(|encoder| encoder.kind == EncoderKind::X264) {
            self.retry_states.remove(key);
            if encoders.contains(&from) {
                self.propose(key, PieceCommand::ChangeEncoder { from, to }).await?;
            }
        }
        Ok(())
    }

    async fn replace_if_unavailable(
        &self,
        key: &RenditionKey,
        from: EncoderId,
        to: EncoderId,
    ) -> Result<(), Failure> {
        let workers = self.encoder_host.workers();
        let cluster = self.node.cluster_view();
        let is_gone = !is_available(&self.node.local_state().view(), &cluster, &workers, from)?;

        // A node that does not find itself among the workers knows too little of the others.
        if is_gone && workers.contains(&self.node.node_id()) {
            self.propose(key, PieceCommand::ChangeEncoder { from, to }).await?;
        }
        Ok(())
    }

    async fn announce_encoders(&self) -> Result<Vec<EncoderId>, Failure> {
        let node = self.node.node_id();
        let encoders = self.encoder_host.encoders().await;
        let announced = self.node.local_state().view().worker(node)?.encoders;
        if announced != encoders {
            self.node.propose(Command::WorkerSet { node, encoders: encoders.clone() }).await?;
        }
        Ok(encoders)
    }

    /// Returns whether the command was accepted. A refusal only means that somebody else was first.
    async fn propose(&self, key: &RenditionKey, command: PieceCommand) -> Result<bool, Failure> {
        if !self.would_accept(key, &command) {
            return Ok(false);
        }
        Ok(self.node.propose(Command::piece(key, command)).await?.into_result().is_ok())
    }

    fn would_accept(&self, key: &RenditionKey, command: &PieceCommand) -> bool {
        would_accept(&self.node.local_state().view(), Command::piece(key, command.clone()))
    }

    fn is_set_back(&self, key: &RenditionKey) -> bool {
        self.retry_states.get(key).is_some_and(|retry_state| self.node.now() < retry_state.retry_at)
    }

    fn has_room(&self, needed: &PendingRendition, urgency: Urgency) -> bool {
        let kind = needed.plan.track.kind;
        if urgency.is_pressing() {
            self.has_free_slot(kind)
                || self.runs_of_kind(kind).any(|(_, run)| !run.urgency.is_pressing())
        } else {
            self.has_free_slot(kind) && !self.most_urgent().is_pressing()
        }
    }

    fn has_free_slot(&self, kind: TrackKind) -> bool {
        self.runs_of_kind(kind).count()
            < if kind == TrackKind::Audio { AUDIO_SLOTS } else { self.encoder_host.jobs() }
    }

    fn runs_of_kind(&self, kind: TrackKind) -> impl Iterator<Item = (&LeaseId, &Running)> {
        self.runs.iter().filter(move |(_, run)| run.kind == kind)
    }

    fn most_urgent(&self) -> Urgency {
        self.runs.values().map(|run| run.urgency).max().unwrap_or(Urgency::Background)
    }
}
