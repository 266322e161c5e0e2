//! Changes the redundancy scheme of an asset: writes a new version in the desired scheme, which then replaces the
//! current one in one commit.
//!
//! Invariants:
//! - The pending version is recorded first. Then its members are written to their computed locations and verified, and
//!   then it replaces the current version. Garbage collection deletes the old replicas after `drop.delay`.
//! - A pending version of another leader is aborted and started again once all its nodes are up; chunks that are
//!   already written are found again by their hash. Until then it stays, but at most for `drop.delay` and not while
//!   something waits for it: an asset with a pending version cannot move.
//! - A migration has one job, which the next leader continues under the same id.
//! - A migration starts only when all nodes that it writes to are up.
//! - Migrations wait for repairs.

#[cfg(test)]
mod tests;

use std::{fmt, sync::atomic::Ordering::Relaxed, time::Duration};

use bytes::Bytes;
use futures::{FutureExt, StreamExt, future::join_all, stream::FuturesUnordered};
use vs_core::{
    error::{ErrorCode, Failure},
    group::ChunkGroup,
    hash::ChunkHash,
    id::{Ballot, JobId, NodeId},
    injected,
    layout::Layout,
    manifest::{ChunkRef, Part, Track},
    read::{ReadContext, gather::read_group},
    state::ReplicaState,
};

use super::{
    cluster_state::{LayoutHistory, PassContext, disk_reports_in, first_down_node},
    executor::{POLL_INTERVAL, Repairer},
    migration_queue::{MigrationHistory, NextMigration},
    survey::{load_part, part_ids},
    verify::{AssetVerification, VerifyStep, required_replica},
};
use crate::{
    cluster::{
        io::{ChunkQuery, MetaState, NodeHost, Purpose, PutError, RepairEvent, Unavailable},
        write::{PUT_TIMEOUT, encoding_failed},
    },
    meta::{
        command::Command,
        kv::TableError,
        table::{
            assets::{AssetRecord, PendingVersion},
            jobs::{JobKind, JobRecord, JobState},
            response::Response,
        },
    },
    repair::term_state::new_job,
    upload::manifest::{EncodedPart, GroupData, StoredGroup, TrackBuilder},
};

/// The pause between two scans of all assets, as a multiple of the duration of a scan.
const SCAN_DELAY_FACTOR: u32 = 20;
/// How long a node may refuse a chunk: the restart of a node must not undo hours of work.
const PUT_RETRY_BUDGET: Duration = Duration::from_secs(60);
/// How often the progress is written to the log.
const PROGRESS_INTERVAL: Duration = Duration::from_secs(2);
/// An already stored chunk is charged this fraction of its length, so a restarted migration catches up even when
/// leaders change often.
const FOUND_COST_DIVISOR: u64 = 4;

/// The migration of one asset.
struct Migration<'a, S> {
    repairer: &'a Repairer<S>,
    context: PassContext,
    asset: AssetRecord,
    /// Layouts of the current version.
    epochs: LayoutHistory,
    pending: PendingVersion,
    ballot: Ballot,
    layout: Layout,
    /// Replicas that were written and verified.
    placed: WrittenReplicas,
    job: JobRecord,
    reported_at: Duration,
}

type WrittenReplicas = Vec<(NodeId, ChunkHash)>;

#[derive(Debug, thiserror::Error)]
enum MigrationError {
    #[error("{0}")]
    Failed(Failure),
    #[error(transparent)]
    Meta(#[from] Unavailable),
    /// An operator ended the job, or another leader continues it.
    #[error("the job was cancelled, or another leader took it over")]
    JobEnded,
}

impl From<Failure> for MigrationError {
    fn from(failure: Failure) -> Self {
        Self::Failed(failure)
    }
}

impl From<TableError> for MigrationError {
    fn from(error: TableError) -> Self {
        Self::Meta(error.into())
    }
}

impl<S: NodeHost> Repairer<S> {
    /// Migrates one asset after another, while this node leads.
    pub(crate) async fn run_migrations(&self) {
        let mut memory = MigrationHistory::default();
        loop {
            let rest = match self.migrate_one(&mut memory).boxed().await {
                Ok(rest) => rest,
                Err(MigrationError::Failed(failure)) => {
                    self.host.on_event(RepairEvent::MigrationFailed(&failure));
                    self.host.timing().migration_scan
                }
                Err(MigrationError::JobEnded) => Duration::ZERO,
                Err(MigrationError::Meta(error)) => {
                    self.host.on_event(RepairEvent::MigrationScanFailed(&error));
                    self.host.timing().migration_scan
                }
            };
            self.host.sleep(rest).await;
        }
    }

    /// Migrates the next asset; returns the pause before the next scan.
    async fn migrate_one(&self, memory: &mut MigrationHistory) -> Result<Duration, MigrationError> {
        let timing = self.host.timing();
        let Some((context, state)) = self.load_context().await? else {
            *memory = MigrationHistory::default();
            return Ok(timing.migration_scan);
        };
        let started_at = self.host.now();
        let (asset, desired, job) = match self.next_to_migrate(&context, &state, memory).await? {
            NextMigration::Idle => {
                memory.failed.retain(|_, at| self.since(*at) < timing.migration_retry);
                let pending = |asset| state.view().asset(asset).ok().flatten()?.pending;
                memory.pending_since.retain(|(asset, version), _| {
                    pending(*asset).is_some_and(|is| is.version == *version)
                });
                return Ok(timing.migration_scan.max(self.since(started_at) * SCAN_DELAY_FACTOR));
            }
            NextMigration::Rescan => return Ok(Duration::ZERO),
            NextMigration::Migrate(asset, desired, job) => (*asset, desired, job),
        };
        let (Some(epochs), Some(layout)) =
            (context.layouts_since(asset.placement_epoch), context.current_layout().cloned())
        else {
            return Ok(timing.migration_scan);
        };
        let begin = Command::VersionBegin {
            asset: asset.id,
            scheme: desired.scheme,
            epoch: layout.epoch,
            term: context.term,
        };
        let started = match self.host.propose(begin).await?.into_result() {
            Ok(started) => started,
            Err(refused) => {
                memory.failed.insert(asset.id, self.host.now());
                if let Some(job) = job {
                    let job = JobRecord {
                        state: JobState::Failed,
                        description: because(&job.description, &refused),
                        ..*job
                    };
                    self.host.propose(Command::JobPut { job, term: context.term }).await?;
                }
                return Err(Failure::from(refused).into());
            }
        };
        let Response::Pending { version, ballot, scheme, epoch, .. } = started else {
            return Ok(timing.migration_scan);
        };
        // Never send nodes a log index older than the pending version's: garbage collection could delete its chunks.
        let Some((context, state)) = self.load_context().await? else {
            return Ok(timing.migration_scan);
        };
        let pending = PendingVersion { version, scheme, epoch, lease: None };
        let title =
            state.view().videos_of(asset.id, 1)?.pop().map(|video| video.title).unwrap_or_default();
        let what: String =
            format!("{} -> {scheme}: {title}", asset.scheme).chars().take(200).collect();
        let bytes_total =
            asset.tracks.iter().map(|track| track.bytes - track.init.len() as u64).sum();
        let chunks_total = asset.tracks.iter().map(|track| track.chunks).sum();
        // progress starts at 0 again, because everything is checked again
        let (id, asset_id) = (job.map(|job| job.id).unwrap_or_default(), Some(asset.id));
        let job = JobRecord {
            id,
            description: what,
            bytes_total,
            chunks_total,
            asset: asset_id,
            ..new_job(JobKind::Migrate)
        };
        let mut migration = Migration {
            repairer: self,
            context,
            asset,
            epochs,
            pending,
            ballot,
            layout,
            placed: Vec::new(),
            job,
            reported_at: self.host.now(),
        };
        let ended = migration.run().boxed().await;
        // a cancelled migration may start again at once
        if ended.as_ref().is_err_and(|broken| !matches!(broken, MigrationError::JobEnded)) {
            memory.failed.insert(migration.asset.id, self.host.now());
        }
        ended.map(|()| Duration::ZERO)
    }
}

impl<S: NodeHost> Migration<'_, S> {
    async fn run(&mut self) -> Result<(), MigrationError> {
        let ended = match self.write().await {
            // the version ended with the job
            Err(MigrationError::JobEnded) => return Err(MigrationError::JobEnded),
            ended => ended,
        };
        let (id, version, term) = (self.asset.id, self.pending.version, self.context.term);
        let committed = match ended {
            Ok(tracks) => {
                let commit = Command::VersionCommit { asset: id, version, tracks, term };
                self.repairer
                    .host
                    .propose(commit)
                    .await?
                    .into_result()
                    .map(drop)
                    .map_err(|why| Failure::from(why).into())
            }
            Err(broken) => Err(broken),
        };
        self.job.state = if committed.is_ok() { JobState::Done } else { JobState::Failed };
        match &committed {
            Ok(()) => self
                .repairer
                .host
                .on_event(RepairEvent::Migrated { asset: id, scheme: self.pending.scheme }),
            Err(why) => {
                self.job.description = because(&self.job.description, why);
                let abort = Command::VersionAbort { asset: id, version, term };
                self.repairer.host.propose(abort).await?;
            }
        }
        match self.report_progress().await {
            Ok(()) | Err(MigrationError::JobEnded) => committed,
            Err(error) => Err(error),
        }
    }

    /// Writes all tracks; returns their descriptions in the same order.
    async fn write(&mut self) -> Result<Vec<Track>, MigrationError> {
        self.report_progress().await?;
        let mut tracks = Vec::new();
        for at in 0..self.asset.tracks.len() {
            tracks.push(self.write_track(at).await?);
        }
        self.verify_written().await?;
        Ok(tracks)
    }

    /// Checks that everything verified is still stored. Waits for nodes that do not answer as long as the layout has
    /// them.
    async fn verify_written(&mut self) -> Result<(), MigrationError> {
        let gone = || Failure::new(ErrorCode::Unreachable, "some of the new replicas are gone");
        if injected!(VersionCommittedAtQuorum) {
            return Ok(());
        }
        let mut verifying = AssetVerification::new(0, 1);
        let mut started_at = self.repairer.host.now();
        loop {
            let step = verifying.next_step(disk_reports_in(&self.repairer.host, &self.layout));
            if step == VerifyStep::Done {
                return Ok(());
            }
            let Some((context, _)) = self.repairer.load_context().await? else {
                return Err(gone().into());
            };
            let report = context
                .query_chunks(
                    &self.repairer.host,
                    self.asset.id,
                    self.placed.iter().copied(),
                    false,
                )
                .await;
            let state = |(node, chunk): &(NodeId, ChunkHash)| {
                required_replica(
                    context.node_state(*node),
                    report.status(*node, chunk),
                    context.is_in_layout(*node),
                )
            };
            let states: Vec<_> = self.placed.iter().map(state).collect();
            let has_to_wait = step == VerifyStep::GiveUp || states.contains(&ReplicaState::Unknown);
            let is_late = self.repairer.since(started_at)
                > Duration::from_millis(context.grace_ms)
                    + self.repairer.host.timing().migration_retry;
            if states.contains(&ReplicaState::Missing) {
                return Err(gone().into());
            }
            if is_late && has_to_wait {
                return Err(Failure::new(
                    ErrorCode::Unreachable,
                    "timed out waiting for nodes to confirm the new replicas",
                )
                .into());
            }
            if has_to_wait {
                verifying.restart_after_wait();
                self.repairer.host.sleep(PROGRESS_INTERVAL).await;
                self.report_progress().await?;
                let before = self.repairer.host.now();
                self.wait_while_paused().await?;
                // a pause does not count as a delay
                started_at += self.repairer.since(before);
            }
        }
    }

    async fn write_track(&mut self, at: usize) -> Result<Track, MigrationError> {
        let old = self.asset.tracks[at].clone();
        let mut builder = TrackBuilder::new(old.clone(), self.ballot, self.pending.scheme);
        for name in part_ids(&self.asset).filter(|(track, _)| *track == at) {
            let state = self.repairer.host.local_state();
            let part = load_part(&state, &self.asset, name)?
                .ok_or_else(|| integrity_failure("a manifest part of the video is missing"))?;
            drop(state);
            self.write_part(&mut builder, &old, &part).await?;
        }
        if let Some(last) = builder.flush() {
            self.write_groups(&mut builder, &old, vec![last]).await?;
        }
        let (track, last) = builder.finish();
        if let Some(part) = last {
            self.put_part(part).await?;
        }
        if track.sha256 != old.sha256 {
            return Err(Failure::new(
                ErrorCode::Integrity,
                format!("track {}: checksum mismatch after migration", old.name),
            )
            .into());
        }
        Ok(track)
    }

    /// Reads the groups of a part, a few ahead, and writes the groups that its segments become.
    async fn write_part(
        &mut self,
        builder: &mut TrackBuilder,
        track: &Track,
        part: &Part,
    ) -> Result<(), MigrationError> {
        let groups: Vec<_> = part.groups(self.asset.id, self.asset.scheme).collect();
        let mut read = Vec::new().into_iter();
        let mut groups = groups.into_iter();
        for segment in &part.segments {
            let mut chunks = Vec::new();
            while chunks.len() < segment.chunks.len() {
                let chunk = match read.next() {
                    Some(chunk) => chunk,
                    None => {
                        let some: Vec<_> = groups.by_ref().take(self.context.concurrency).collect();
                        if some.is_empty() {
                            return Err(integrity_failure(
                                "a segment lists more chunks than its groups contain",
                            )
                            .into());
                        }
                        read = self.read(&some).await?.into_iter();
                        continue;
                    }
                };
                chunks.push(chunk);
            }
            let filled = builder.push_segment(segment.start_us, segment.duration_us, chunks);
            self.write_groups(builder, track, filled).await?;
        }
        Ok(())
    }

    /// The data chunks of these groups, in order.
    async fn read(&self, groups: &[ChunkGroup]) -> Result<Vec<Bytes>, Failure> {
        let (nodes, away) = self.context.readable_and_silent();
        let known = ReadContext {
            layouts: self.epochs.layouts(),
            nodes: &nodes,
            unavailable: &away,
            misplaced: &[],
        };
        let read = |group: &ChunkGroup| {
            let (want, group) = ((0..group.data_count).collect::<Vec<_>>(), group.clone());
            async move {
                read_group(&self.repairer.host, self.asset.id, &group, &want, &known).await.members
            }
            .boxed()
        };
        let read =
            join_all(groups.iter().map(read)).await.into_iter().collect::<Result<Vec<_>, _>>()?;
        Ok(read.into_iter().flatten().collect())
    }

    async fn write_groups(
        &mut self,
        builder: &mut TrackBuilder,
        track: &Track,
        groups: Vec<GroupData>,
    ) -> Result<(), MigrationError> {
        for some in groups.chunks(self.context.concurrency) {
            self.wait_for_repairs().await?;
            let mut writing: FuturesUnordered<_> =
                some.iter().map(|group| self.write_group(track, group).boxed()).collect();
            let mut written = Vec::new();
            while let Some(group) = writing.next().await {
                written.push(group?);
            }
            drop(writing);
            for (no, group, placed) in written {
                self.placed.extend(placed);
                self.job.chunks_done += u64::try_from(group.data.len()).unwrap_or(0);
                self.job.bytes_done +=
                    group.data.iter().map(|chunk| u64::from(chunk.bytes)).sum::<u64>();
                for part in builder.group_stored(no, group) {
                    self.put_part(part).await?;
                }
            }
            if self.repairer.since(self.reported_at) >= PROGRESS_INTERVAL {
                self.report_progress().await?;
                self.wait_while_paused().await?;
            }
        }
        Ok(())
    }

    /// Writes every member of a group to its location, unless an intact replica is there.
    async fn write_group(
        &self,
        track: &Track,
        group: &GroupData,
    ) -> Result<(u64, StoredGroup, WrittenReplicas), Failure> {
        let (asset, scheme, name, no) =
            (self.asset.id, self.pending.scheme, track.name.clone(), group.no);
        let gathered = group.clone();
        let encoded =
            self.repairer.host.run_blocking(move || gathered.encode(asset, &name, scheme)).await;
        let (placed, members) = encoded.ok_or_else(encoding_failed)?;
        let places = self.layout.nodes_for(&placed.key, placed.width);
        let write = |(place, node): (usize, NodeId)| {
            let member = placed.member_at(place);
            self.write_member(node, placed.members[member], members[member].clone()).boxed()
        };
        let written = join_all(places.into_iter().enumerate().map(write)).await;
        let is_quorum = written.iter().filter(|member| member.is_ok()).count() > written.len() / 2;
        if !(injected!(VersionCommittedAtQuorum) && is_quorum) {
            written.into_iter().collect::<Result<(), _>>()?;
        }
        let locations = placed
            .replica_locations(&self.layout)
            .map(|(node, chunk)| (node, chunk.hash))
            .collect();
        let mut data = placed.members;
        let parity = data.split_off(placed.data_count);
        Ok((no, StoredGroup { data, parity, misplaced: Vec::new() }, locations))
    }

    /// Writes a chunk; it is durable and verified on the node when this returns `Ok`. Retries while a node restarts.
    async fn write_member(
        &self,
        node: NodeId,
        chunk: ChunkRef,
        bytes: Bytes,
    ) -> Result<(), Failure> {
        let (host, asset) = (&self.repairer.host, self.asset.id);
        if !self.context.node_state(node).is_up() {
            return Err(Failure::new(ErrorCode::Unreachable, format!("{node} is not up")));
        }
        let query =
            ChunkQuery { node, asset, log_index: self.context.log_index, verify_data: true };
        let retry_budget = PUT_RETRY_BUDGET.min(Duration::from_millis(self.context.grace_ms));
        let started_at = host.now();
        loop {
            if host.query_chunks(query, &[chunk.hash]).await == [ReplicaState::Stored] {
                self.repairer
                    .acquire_quota(u64::from(chunk.bytes) / FOUND_COST_DIVISOR, &self.context)
                    .await;
                return Ok(());
            }
            self.repairer.acquire_quota(chunk.bytes.into(), &self.context).await;
            match host
                .put_chunk(
                    node,
                    asset,
                    chunk.hash,
                    bytes.clone(),
                    self.context.log_index,
                    PUT_TIMEOUT,
                )
                .await
            {
                Ok(()) => break,
                Err(PutError::Failed(_)) if self.repairer.since(started_at) < retry_budget => {
                    host.sleep(PROGRESS_INTERVAL).await
                }
                Err(error) => {
                    let refused = Failure::new(
                        ErrorCode::Unreachable,
                        format!("{node} did not store a chunk"),
                    );
                    return Err(refused.because(error));
                }
            }
        }
        host.on_event(RepairEvent::Copied {
            purpose: Purpose::Migrate,
            asset,
            node,
            chunk: chunk.hash,
            bytes: chunk.bytes,
        });
        Ok(())
    }

    /// Waits while repairs are urgent. Gives up when a node of this migration is down: repair may have to move the
    /// asset, which a pending version prevents.
    async fn wait_for_repairs(&self) -> Result<(), Failure> {
        while self.repairer.has_urgent_repairs.load(Relaxed) {
            let placement = self.epochs.layouts().first().into_iter().chain([&self.layout]);
            let nodes = placement.flat_map(|layout| &layout.nodes).map(|node| node.id);
            if let Some(down) = first_down_node(&self.repairer.host, nodes) {
                return Err(Failure::new(
                    ErrorCode::Unreachable,
                    format!("{down} is down: migration stopped so that repairs run first"),
                ));
            }
            self.repairer.host.sleep(POLL_INTERVAL).await;
        }
        Ok(())
    }

    async fn put_part(&self, part: EncodedPart) -> Result<(), MigrationError> {
        let put = Command::PartPut {
            asset: self.asset.id,
            version: self.pending.version,
            ballot: self.ballot,
            part: part.bytes,
        };
        self.repairer.host.propose(put).await?.into_result().map_err(Failure::from)?;
        Ok(())
    }

    /// Writes the progress to the log, and reads whether the job is paused.
    async fn report_progress(&mut self) -> Result<(), MigrationError> {
        self.reported_at = self.repairer.host.now();
        let put = Command::JobPut { job: self.job.clone(), term: self.context.term };
        match self.repairer.host.propose(put).await?.into_result() {
            Ok(Response::Job { id, state }) => (self.job.id, self.job.state) = (id, state),
            Err(_) if self.job.id != JobId::default() => return Err(MigrationError::JobEnded),
            Ok(_) | Err(_) => {}
        }
        Ok(())
    }

    async fn wait_while_paused(&mut self) -> Result<(), MigrationError> {
        while self.job.state == JobState::Paused {
            self.repairer.host.sleep(PROGRESS_INTERVAL).await;
            let job = self.repairer.host.linearizable_state().await?.view().job(self.job.id)?;
            self.job.state = job.map_or(JobState::Failed, |job| job.state);
        }
        if self.job.state.is_over() { Err(MigrationError::JobEnded) } else { Ok(()) }
    }
}

fn because(what: &str, why: impl fmt::Display) -> String {
    format!("{what}: {why}").chars().take(400).collect()
}

fn integrity_failure(why: &str) -> Failure {
    Failure::new(ErrorCode::Integrity, why)
}
