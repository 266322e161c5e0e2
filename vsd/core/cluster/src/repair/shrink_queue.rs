//! The job that shrinks a library: which stored originals are [derived](super::shrink) next.
//!
//! Invariants:
//! - One job stands for the whole library. Its progress follows from the assets that are left, so
//!   the next leader continues it, and repeats at most one asset.
//! - Shrinking waits for repairs and for changes of scheme. A full node does not stop it.

use std::{collections::BTreeMap, sync::atomic::Ordering::Relaxed, time::Duration};

use futures::FutureExt;
use vs_core::{error::Failure, id::AssetId, limit::PAGE_ITEMS_MAX};
use vsd_core_state::meta::{
    Command, TableError,
    table::{
        AssetRecord, ClusterTime, JobKind, JobNote, JobRecord, JobState, Response,
        jobs::JOB_TEXT_CHARS_MAX,
    },
};

use super::{
    cluster_state::PassContext,
    executor::Repairer,
    migrate::{Goal, MigrationError},
    term_state::new_job,
};
use crate::{
    cluster::{
        io::{MetaState, NodeHost, RepairEvent},
        scan::AssetSelection,
    },
    derive::policy::{is_deriving_on, shrinkable_bytes},
};

/// After this long no further asset is begun, so that changes of scheme get their turn.
const TURN_MAX: Duration = Duration::from_secs(60);

/// A failed asset waits this many times as long as its attempt took, so that it cannot take the
/// time of all others.
const RETRY_DELAY_FACTOR: u32 = 20;

const WAITING_NOTE: &str =
    "some videos are waiting for a node to come back, or for a repair, move or encoding to finish";

/// What is remembered between turns.
#[derive(Debug, Default)]
pub(super) struct ShrinkHistory {
    /// Assets whose shrinking failed, and when they are tried again.
    retry_at: BTreeMap<AssetId, Duration>,
    shrinkable: AssetSelection,
    /// The job's log says why it does not advance.
    has_noted_waiting: bool,
}

/// What has become of an asset in one turn.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Outcome {
    /// The asset's original is now derived, or stays stored permanently.
    Done,
    Waits,
}

/// An asset whose original is still stored, with the size of that.
#[derive(Clone, Copy, Debug)]
struct Candidate {
    asset: AssetId,
    bytes: u64,
    chunks: u64,
    /// After a cancelled migration, the log refuses new versions of its asset for a while.
    held_until: ClusterTime,
}

impl Candidate {
    fn of(asset: &AssetRecord) -> Option<Self> {
        let original = shrinkable_bytes(asset).and(asset.tracks.first())?;
        Some(Self {
            asset: asset.id,
            bytes: original.bytes,
            chunks: original.chunks,
            held_until: asset.no_migration_until,
        })
    }
}

impl<S: NodeHost> Repairer<S> {
    /// Shrinks assets for one turn. Returns whether any is done.
    pub(super) async fn shrink_some(
        &self,
        history: &mut ShrinkHistory,
    ) -> Result<bool, MigrationError> {
        let retry_delay = self.host.timing().migration_retry;

        let started_at = self.host.now();
        history.retry_at.retain(|_, at| *at > started_at);
        let Some((mut job, candidates)) = self.open_shrink_job(history).await? else {
            return Ok(false);
        };

        let mut has_shrunk = false;
        let mut has_waiting = false;
        for candidate in candidates {
            if job.state != JobState::Running || self.since(started_at) > TURN_MAX {
                break;
            }
            if history.retry_at.contains_key(&candidate.asset) {
                continue;
            }

            let tried_at = self.host.now();
            match self.shrink_asset(candidate, &mut job).boxed().await {
                Ok(Outcome::Done) => has_shrunk = true,
                Ok(Outcome::Waits) => has_waiting = true,
                Err(MigrationError::Failed(failure)) => {
                    let delay = retry_delay.max(self.since(tried_at) * RETRY_DELAY_FACTOR);
                    history.retry_at.insert(candidate.asset, self.host.now() + delay);
                    self.note_failure(&mut job, candidate.asset, &failure).await?;
                }
                Err(error) => return Err(error),
            }
        }

        let is_blocked = has_waiting && !has_shrunk;
        if is_blocked && !history.has_noted_waiting {
            self.note(&mut job, WAITING_NOTE).await?;
        }
        history.has_noted_waiting = is_blocked;
        Ok(has_shrunk)
    }

    /// The job with its progress brought up to date, and the assets that are left. `None` if there
    /// are none; an open job is ended then.
    async fn open_shrink_job(
        &self,
        history: &mut ShrinkHistory,
    ) -> Result<Option<(JobRecord, Vec<Candidate>)>, MigrationError> {
        let Some((_, state)) = self.load_context().await? else { return Ok(None) };
        let is_open = |job: &JobRecord| job.kind == JobKind::Shrink && !job.state.is_over();
        let open = state.view().jobs(None, PAGE_ITEMS_MAX)?.into_iter().find(is_open);

        let is_on = is_deriving_on(&state.view())?;
        let candidates =
            if is_on { self.shrink_candidates(&state, history).await? } else { Vec::new() };
        drop(state);
        if open.is_none() && candidates.is_empty() {
            return Ok(None);
        }

        let mut job = open.clone().unwrap_or_else(|| new_job(JobKind::Shrink));
        if is_on {
            count_progress(&mut job, &candidates);
        } else {
            job.state = JobState::Cancelled;
            job.log
                .push((self.host.wall_ms(), JobNote::Text("originals.derive is off".to_owned())));
        }
        if open.as_ref() != Some(&job) {
            self.put_shrink_job(&mut job).await?;
        }
        Ok(Some((job, candidates)))
    }

    async fn shrink_candidates(
        &self,
        state: &S::State,
        history: &mut ShrinkHistory,
    ) -> Result<Vec<Candidate>, TableError> {
        let now = state.view().cluster_time()?;
        let mut candidates =
            history.shrinkable.select(&self.host, state, |asset| Candidate::of(&asset)).await?;
        candidates.retain(|candidate| candidate.held_until <= now);
        Ok(candidates)
    }

    async fn shrink_asset(
        &self,
        candidate: Candidate,
        job: &mut JobRecord,
    ) -> Result<Outcome, MigrationError> {
        let Some((context, state)) = self.load_context().await? else {
            return Err(MigrationError::JobEnded);
        };
        let asset = state.view().asset(candidate.asset)?;
        drop(state);
        let Some(asset) = asset.filter(|asset| self.can_shrink_now(&context, asset)) else {
            return Ok(Outcome::Waits);
        };

        let begun = self.begin_migration(&context, asset, Goal::Shrink, job.clone()).await?;
        let Some(mut migration) = begun else { return Ok(Outcome::Waits) };
        let shrunk = migration.shrink().boxed().await;
        if shrunk.is_err() {
            migration.abort().await?;
        }

        let asset = candidate.asset;
        match shrunk {
            Ok(rest_bytes) => {
                let saved_bytes = candidate.bytes.saturating_sub(rest_bytes);
                self.host.on_event(RepairEvent::Shrunk { asset, saved_bytes });
            }
            Err(MigrationError::NotDerivable(why)) => {
                let keep = self.host.propose(Command::OriginalNotDerivable { asset }).await?;
                keep.into_result().map_err(Failure::from)?;

                let why = &why.to_string();
                self.host.on_event(RepairEvent::NotShrunk { asset, why, is_final: true });
                self.note(job, &format!("{} is kept: {why}", self.name_original(asset)?)).await?;
            }
            Err(error) => return Err(error),
        }

        job.bytes_done += candidate.bytes;
        job.chunks_done += candidate.chunks;
        self.put_shrink_job(job).await?;
        Ok(Outcome::Done)
    }

    /// Whether all replicas of the asset can be verified, and nothing more urgent waits.
    fn can_shrink_now(&self, context: &PassContext, asset: &AssetRecord) -> bool {
        let is_placed_on_running_nodes = context
            .layouts_since(asset.placement_epoch)
            .is_some_and(|epochs| !context.has_unavailable_node(&epochs.layouts()[0]));

        shrinkable_bytes(asset).is_some()
            && asset.pending.is_none()
            && self.host.local_state().view().is_being_encoded(asset.id) == Ok(false)
            && !asset.has_misplaced_replicas()
            && is_placed_on_running_nodes
            && !self.has_urgent_repairs.load(Relaxed)
    }

    async fn note_failure(
        &self,
        job: &mut JobRecord,
        asset: AssetId,
        failure: &Failure,
    ) -> Result<(), MigrationError> {
        let why = &failure.to_string();
        self.host.on_event(RepairEvent::NotShrunk { asset, why, is_final: false });
        self.note(job, &format!("{} will be retried later: {why}", self.name_original(asset)?))
            .await
    }

    fn name_original(&self, asset: AssetId) -> Result<String, TableError> {
        let video = self.host.local_state().view().videos_of(asset, 1)?.pop();
        let name = video.map_or_else(|| asset.to_string(), |video| video.id.short());
        Ok(format!("the original of {name}"))
    }

    /// Adds a line to the job's log.
    async fn note(&self, job: &mut JobRecord, line: &str) -> Result<(), MigrationError> {
        let line = line.chars().take(JOB_TEXT_CHARS_MAX).collect();
        job.log = vec![(self.host.wall_ms(), JobNote::Text(line))];
        self.put_shrink_job(job).await
    }

    /// Writes the job to the log, and learns its id and whether it is paused.
    async fn put_shrink_job(&self, job: &mut JobRecord) -> Result<(), MigrationError> {
        let term = self.host.leader_term().ok_or(MigrationError::JobEnded)?;
        let put = self.host.propose(Command::JobPut { job: job.clone(), term }).await?;
        if let Response::Job { id, state } = put.into_result().map_err(Failure::from)? {
            job.id = id;
            job.state = state;
        }
        Ok(())
    }
}

/// Counts as done whatever is not left, and ends the job if nothing is. A paused job stays, since it
/// also holds back the assets that become candidates later.
fn count_progress(job: &mut JobRecord, left: &[Candidate]) {
    let bytes_left = left.iter().map(|candidate| candidate.bytes).sum();
    job.bytes_total = job.bytes_total.max(bytes_left);
    job.bytes_done = job.bytes_total - bytes_left;

    let chunks_left = left.iter().map(|candidate| candidate.chunks).sum();
    job.chunks_total = job.chunks_total.max(chunks_left);
    job.chunks_done = job.chunks_total - chunks_left;

    if left.is_empty() && job.state != JobState::Paused {
        job.state = JobState::Done;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_job_that_is_not_paused_ends_for_want_of_candidates() {
        for (before, after) in
            [(JobState::Running, JobState::Done), (JobState::Paused, JobState::Paused)]
        {
            let mut job = JobRecord { state: before, ..new_job(JobKind::Shrink) };
            count_progress(&mut job, &[]);
            assert_eq!(job.state, after);
        }
    }
}
