//! Changes the redundancy scheme of an asset: writes a new version in the desired scheme, which
//! then replaces the current one in one commit.
//!
//! Invariants:
//! - The pending version is recorded first. Then its members are written to their computed
//!   locations and verified, and then it replaces the current version. Garbage collection deletes
//!   the old replicas after `drop.delay`.
//! - A pending version of another leader is aborted and started again once all its nodes are up;
//!   chunks that are already written are found again by their hash. Until then it stays, but at
//!   most for `drop.delay` and not while something waits for it: an asset with a pending version
//!   cannot move.
//! - A migration has one job, which the next leader continues under the same id.
//! - A migration starts only when all nodes that it writes to are up, and have [room](super::room).
//! - Migrations wait for repairs.

#[cfg(test)]
mod tests;

use std::{collections::BTreeSet, fmt, sync::atomic::Ordering::Relaxed, time::Duration};

use bytes::Bytes;
use futures::{FutureExt, StreamExt, future::join_all, stream::FuturesUnordered};
use vs_core::{
    error::{ErrorCode, Failure},
    group::ChunkGroup,
    hash::ChunkHash,
    id::{Ballot, JobId, NodeId, TierId},
    layout::{Layout, Scheme},
    manifest::{ChunkRef, ObjectId, Part, Track},
    read::{ReadContext, gather::read_group},
    state::ReplicaState,
};
use vsd_core_state::meta::{
    Command, TableError, TierCommand,
    table::{AssetRecord, JobKind, JobRecord, JobState, PendingVersion, Response, SettingName},
};

use super::{
    asset_placement::{load_part, part_ids},
    cluster_state::{LayoutHistory, PassContext, disk_reports_in, first_down_node},
    executor::{POLL_INTERVAL, Repairer},
    term_state::new_job,
    verify::{AssetVerification, VerifyStep, required_replica},
};
use crate::{
    cluster::{
        io::{
            ChunkQuery, MetaState, NodeHost, Purpose, PutError, PutOptions, RepairEvent,
            Unavailable,
        },
        read::require_part,
        track_builder::{GroupData, StoredGroup, TrackBuilder},
        write::{PUT_TIMEOUT, encoding_failed},
    },
    derive::{
        error::NotDerived,
        policy::{is_copied, is_deriving_on},
    },
};

/// How long a node may refuse a chunk: the restart of a node must not undo hours of work.
const PUT_RETRY_BUDGET: Duration = Duration::from_secs(60);
/// How often the progress is written to the log.
pub(super) const PROGRESS_INTERVAL: Duration = Duration::from_secs(2);
/// An already stored chunk is charged this fraction of its length, so a restarted migration catches
/// up even when leaders change often.
const FOUND_COST_DIVISOR: u64 = 4;

/// The migration of one asset.
pub(super) struct Migration<'a, S> {
    pub(super) repairer: &'a Repairer<S>,
    goal: Goal,
    context: PassContext,
    pub(super) asset: AssetRecord,
    /// Layouts of the current version.
    epochs: LayoutHistory,
    pub(super) pending: PendingVersion,
    pub(super) ballot: Ballot,
    layout: Layout,
    /// Replicas that were written and verified.
    placed: WrittenReplicas,
    pub(super) job: JobRecord,
    reported_at: Duration,
    /// What is written now frees far more than it takes, so a full node may store it.
    pub(super) frees_space: bool,
    /// The nodes that hold less of the new version than of the old one, and so may be full.
    pub(super) relieved_nodes: BTreeSet<NodeId>,
}

/// What the new version is for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Goal {
    /// Store the asset with this scheme, placed by the current layout.
    Scheme(Scheme),
    /// Move the asset's tracks to this [tier](super::tiering).
    Tier(TierId),
    /// [Adopt](super::adoption) objects that are already in the tier, beginning with this one.
    Adopt(TierId, ObjectId),
    /// Replace the stored original with a [derived](super::shrink) one. All other chunks stay where they are.
    Shrink,
}

type WrittenReplicas = Vec<(NodeId, ChunkHash)>;

#[derive(Debug, thiserror::Error)]
pub(super) enum MigrationError {
    #[error("{0}")]
    Failed(Failure),
    #[error(transparent)]
    Meta(#[from] Unavailable),
    /// An operator ended the job, or another leader continues it.
    #[error("the job was cancelled, or another leader took it over")]
    JobEnded,
    /// An operator has paused shrinking, or turned it off.
    #[error("shrinking was stopped")]
    Stopped,
    #[error("{0}")]
    NotDerivable(NotDerived),
}

impl From<Failure> for MigrationError {
    fn from(failure: Failure) -> Self {
        Self::Failed(failure)
    }
}

impl From<NotDerived> for MigrationError {
    fn from(why: NotDerived) -> Self {
        match why {
            NotDerived::Failed(failure) => Self::Failed(failure),
            // The stored original is intact, so this is a fault of the machine or of this release.
            NotDerived::Mismatch => Self::Failed(integrity_failure(&why.to_string())),
            NotDerived::LittleGain => Self::NotDerivable(why),
        }
    }
}

impl From<TableError> for MigrationError {
    fn from(error: TableError) -> Self {
        Self::Meta(error.into())
    }
}

impl<S: NodeHost> Repairer<S> {
    /// Opens a pending version of an asset. `None` if its layouts are gone, or if this node does
    /// not lead any more. The error is `Failed` if the log refuses the version.
    pub(super) async fn begin_migration(
        &self,
        context: &PassContext,
        asset: AssetRecord,
        goal: Goal,
        job: JobRecord,
    ) -> Result<Option<Migration<'_, S>>, MigrationError> {
        let Some(epochs) = context.layouts_since(asset.placement_epoch) else { return Ok(None) };
        let (scheme, layout) = match goal {
            Goal::Scheme(scheme) => (scheme, context.current_layout()),
            Goal::Tier(_) | Goal::Adopt(..) => (Scheme::REPLICATED, context.current_layout()),
            Goal::Shrink => (asset.scheme, epochs.layouts().first()),
        };
        let Some(layout) = layout.cloned() else { return Ok(None) };

        let tier = match goal {
            Goal::Tier(tier) | Goal::Adopt(tier, _) => Some(tier),
            Goal::Scheme(_) | Goal::Shrink => None,
        };
        let epoch = layout.epoch;
        let term = context.term;
        let begin = match tier {
            Some(tier) => TierCommand::VersionBegin { asset: asset.id, tier, epoch, term }.into(),
            None => Command::VersionBegin { asset: asset.id, scheme, epoch, term },
        };
        let started = self.host.propose(begin).await?.into_result().map_err(Failure::from)?;
        let Response::Pending { version, ballot, scheme, epoch, .. } = started else {
            return Ok(None);
        };

        // Load the context again. Never send nodes a log index older than the pending version's:
        // garbage collection could delete its chunks.
        let Some((context, _)) = self.load_context().await? else { return Ok(None) };
        Ok(Some(Migration {
            repairer: self,
            goal,
            context,
            asset,
            epochs,
            pending: PendingVersion { version, scheme, epoch, lease: None, tier },
            ballot,
            layout,
            placed: Vec::new(),
            job,
            reported_at: self.host.now(),
            frees_space: false,
            relieved_nodes: BTreeSet::new(),
        }))
    }
}

impl<S: NodeHost> Migration<'_, S> {
    /// Writes the new version, commits or aborts it, and ends the job.
    pub(super) async fn run(&mut self) -> Result<(), MigrationError> {
        let written = match self.write().await {
            // The pending version ended with the job, so there is nothing to abort.
            Err(MigrationError::JobEnded) => return Err(MigrationError::JobEnded),
            written => written,
        };

        let committed = match written {
            Ok(tracks) => match self.commit(tracks).await {
                // It may have been committed, so the job must not be marked as failed.
                unknown @ Err(MigrationError::Meta(_)) => return unknown,
                committed => committed,
            },
            Err(error) => Err(error),
        };

        self.job.state = if committed.is_ok() { JobState::Done } else { JobState::Failed };
        match &committed {
            Ok(()) => self.repairer.host.on_event(RepairEvent::Migrated {
                asset: self.asset.id,
                scheme: self.pending.scheme,
                tier: self.pending.tier,
            }),
            Err(why) => {
                self.job.description = because(&self.job.description, why);
                self.abort().await?;
            }
        }

        match self.report_progress().await {
            Ok(()) | Err(MigrationError::JobEnded) => committed,
            Err(error) => Err(error),
        }
    }

    /// Makes the pending version the current one.
    pub(super) async fn commit(&self, tracks: Vec<Track>) -> Result<(), MigrationError> {
        let commit = Command::VersionCommit {
            asset: self.asset.id,
            version: self.pending.version,
            tracks,
            term: self.context.term,
        };
        self.repairer.host.propose(commit).await?.into_result().map_err(Failure::from)?;
        Ok(())
    }

    /// Drops the pending version.
    pub(super) async fn abort(&self) -> Result<(), Unavailable> {
        let abort = Command::VersionAbort {
            asset: self.asset.id,
            version: self.pending.version,
            term: self.context.term,
        };
        self.repairer.host.propose(abort).await.map(drop)
    }

    /// Writes all tracks; returns their descriptions in the same order.
    async fn write(&mut self) -> Result<Vec<Track>, MigrationError> {
        self.report_progress().await?;
        match self.goal {
            Goal::Tier(tier) => return self.write_to_tier(tier, None).boxed().await,
            Goal::Adopt(tier, first) => return self.write_to_tier(tier, Some(first)).boxed().await,
            Goal::Scheme(_) | Goal::Shrink => {}
        }

        let mut tracks = Vec::new();
        for at in 0..self.asset.tracks.len() {
            tracks.push(self.write_track(at).await?);
        }
        self.verify_written().await?;
        Ok(tracks)
    }

    /// Checks that everything verified is still stored. Waits for nodes that do not answer as long
    /// as the layout has them.
    pub(super) async fn verify_written(&mut self) -> Result<(), MigrationError> {
        let gone = || Failure::new(ErrorCode::Unreachable, "some of the new replicas are gone");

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
                // The time in which the job was paused does not count towards the timeout.
                started_at += self.repairer.since(before);
            }
        }
    }

    /// Writes the track at this index in the new scheme, and checks that its bytes are the same.
    pub(super) async fn write_track(&mut self, at: usize) -> Result<Track, MigrationError> {
        let old = self.asset.tracks[at].clone();
        if old.is_derived() {
            return self.copy_parts(old).await;
        }

        let mut builder = TrackBuilder::new(old.clone(), self.ballot, self.pending.scheme);

        for name in part_ids(&self.asset).filter(|(track, _)| *track == at) {
            let state = self.repairer.host.local_state();
            let part = load_part(&self.repairer.host, &state, &self.asset, name)?
                .ok_or_else(|| integrity_failure("a manifest part of the video is missing"))?;
            drop(state);
            match old.tier() {
                Some(tier) => self.fetch_part(&mut builder, &old, &part, tier).boxed().await?,
                None => self.write_part(&mut builder, &old, &part).await?,
            }
        }

        let track = self.finish_track(builder, &old).await?;

        if track.sha256 != old.sha256 {
            return Err(Failure::new(
                ErrorCode::Integrity,
                format!("track {}: checksum mismatch after migration", old.name),
            )
            .into());
        }
        Ok(track)
    }

    /// Writes what the builder still holds, and returns the whole track.
    pub(super) async fn finish_track(
        &mut self,
        mut builder: TrackBuilder,
        track: &Track,
    ) -> Result<Track, MigrationError> {
        if let Some(last) = builder.flush() {
            self.write_groups(&mut builder, track, vec![last]).await?;
        }

        let (track, last) = builder.finish();
        if let Some(part) = last {
            self.put_part(part.bytes).await?;
        }
        Ok(track)
    }

    /// For a track without chunks to write: a derived original, or one that stays in its tier.
    pub(super) async fn copy_parts(&self, track: Track) -> Result<Track, MigrationError> {
        for no in 0..track.parts.len() {
            let state = self.repairer.host.local_state();
            let part = require_part(&state.view(), self.asset.id, self.asset.version, &track, no)?;
            drop(state);

            let (encoded, _) = part.encode();
            self.put_part(encoded).await?;
        }
        Ok(Track { ballot: self.ballot, ..track })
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
                if let Some(chunk) = read.next() {
                    chunks.push(chunk);
                    continue;
                }

                let batch: Vec<_> = groups.by_ref().take(self.context.concurrency).collect();
                if batch.is_empty() {
                    let why = "a segment lists more chunks than its groups contain";
                    return Err(integrity_failure(why).into());
                }
                read = self.read(&batch).await?.into_iter();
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
            let want: Vec<_> = (0..group.data_count).collect();
            let group = group.clone();
            async move {
                read_group(&self.repairer.host, self.asset.id, &group, &want, &known).await.members
            }
            .boxed()
        };
        let results = join_all(groups.iter().map(read)).await;

        let mut chunks = Vec::new();
        for members in results {
            chunks.extend(members?);
        }
        Ok(chunks)
    }

    /// Writes groups, a few at a time, and commits the manifest parts that they complete.
    pub(super) async fn write_groups(
        &mut self,
        builder: &mut TrackBuilder,
        track: &Track,
        groups: Vec<GroupData>,
    ) -> Result<(), MigrationError> {
        for batch in groups.chunks(self.context.concurrency) {
            self.wait_for_repairs().await?;
            let mut writing: FuturesUnordered<_> =
                batch.iter().map(|group| self.write_group(track, group).boxed()).collect();
            let mut written = Vec::new();
            while let Some(group) = writing.next().await {
                written.push(group?);
            }
            drop(writing);

            for (no, group, placed) in written {
                self.placed.extend(placed);
                self.count_written(track, &group);
                for part in builder.group_stored(no, group) {
                    self.put_part(part.bytes).await?;
                }
            }

            self.report_if_due().await?;
        }
        Ok(())
    }

    fn count_written(&mut self, track: &Track, group: &StoredGroup) {
        let bytes = group.data.iter().map(|chunk| u64::from(chunk.bytes)).sum::<u64>();
        match self.goal {
            Goal::Scheme(_) | Goal::Tier(_) | Goal::Adopt(..) => {
                self.job.chunks_done += u64::try_from(group.data.len()).unwrap_or(0);
                self.job.bytes_done += bytes;
            }
            // That job counts the bytes of originals, which are about those of their sources.
            Goal::Shrink if is_copied(track) => self.count_pass(bytes),
            Goal::Shrink => {}
        }
    }

    /// Reports the progress from time to time, and follows what an operator has done to the job.
    pub(super) async fn report_if_due(&mut self) -> Result<(), MigrationError> {
        if self.repairer.since(self.reported_at) >= PROGRESS_INTERVAL {
            self.report_progress().await?;
            self.wait_while_paused().await?;
        }
        Ok(())
    }

    /// Waits for repairs, and until `repair.rate` allows reading this many stored bytes.
    pub(super) async fn pace_read(&self, bytes: u64) -> Result<(), Failure> {
        self.wait_for_repairs().await?;
        self.acquire_quota(bytes / FOUND_COST_DIVISOR).await;
        Ok(())
    }

    /// Waits until `repair.rate` allows this many bytes. A scheme that a person has chosen does not wait for the default
    /// rate while nobody is watching.
    async fn acquire_quota(&self, bytes: u64) {
        let host = &self.repairer.host;
        let is_requested = self.asset.redundancy.scheme().map(Goal::Scheme) == Some(self.goal);
        let set_rate = host.local_state().view().explicit_setting(SettingName::RepairRate);

        if !is_requested || !matches!(set_rate, Ok(None)) || host.may_have_viewers() {
            self.repairer.acquire_quota(bytes, &self.context).await;
        }
    }

    /// Writes every member of a group to its location, unless an intact replica is there.
    async fn write_group(
        &self,
        track: &Track,
        group: &GroupData,
    ) -> Result<(u64, StoredGroup, WrittenReplicas), Failure> {
        let asset = self.asset.id;
        let scheme = self.pending.scheme;
        let name = track.name.clone();
        let gathered = group.clone();
        let encoded =
            self.repairer.host.run_blocking(move || gathered.encode(asset, &name, scheme)).await;
        let (placed, members) = encoded.ok_or_else(encoding_failed)?;

        let places = self.layout.nodes_for(&placed.key, placed.width);
        let write = |(place, node): (usize, NodeId)| {
            let terms = PutOptions {
                frees_space: self.frees_space || self.relieved_nodes.contains(&node),
                ..PutOptions::at_index(self.context.log_index)
            };
            let member = placed.member_at(place);
            self.write_member(node, placed.members[member], members[member].clone(), terms).boxed()
        };
        let written = join_all(places.into_iter().enumerate().map(write)).await;
        written.into_iter().collect::<Result<(), _>>()?;

        let locations = placed
            .replica_locations(&self.layout)
            .map(|(node, chunk)| (node, chunk.hash))
            .collect();
        let mut data = placed.members;
        let parity = data.split_off(placed.data_count);
        Ok((group.no, StoredGroup { data, parity, misplaced: Vec::new() }, locations))
    }

    /// Writes a chunk; it is durable and verified on the node when this returns `Ok`. Retries while
    /// a node restarts.
    async fn write_member(
        &self,
        node: NodeId,
        chunk: ChunkRef,
        bytes: Bytes,
        terms: PutOptions,
    ) -> Result<(), Failure> {
        let host = &self.repairer.host;
        let asset = self.asset.id;
        if !self.context.node_state(node).is_up() {
            return Err(Failure::new(ErrorCode::Unreachable, format!("{node} is not up")));
        }

        let query =
            ChunkQuery { node, asset, log_index: self.context.log_index, verify_data: true };
        let retry_budget = PUT_RETRY_BUDGET.min(Duration::from_millis(self.context.grace_ms));
        let started_at = host.now();
        loop {
            if host.query_chunks(query, &[chunk.hash]).await == [ReplicaState::Stored] {
                self.acquire_quota(u64::from(chunk.bytes) / FOUND_COST_DIVISOR).await;
                return Ok(());
            }

            self.acquire_quota(chunk.bytes.into()).await;
            match host.put_chunk(node, asset, chunk.hash, bytes.clone(), terms, PUT_TIMEOUT).await {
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

    /// Waits while repairs are urgent. Gives up when a node of this migration is down: repair may
    /// have to move the asset, which a pending version prevents.
    pub(super) async fn wait_for_repairs(&self) -> Result<(), Failure> {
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

    pub(super) async fn put_part(&self, part: Vec<u8>) -> Result<(), MigrationError> {
        let put = Command::PartPut {
            asset: self.asset.id,
            version: self.pending.version,
            ballot: self.ballot,
            part,
        };
        self.repairer.host.propose(put).await?.into_result().map_err(Failure::from)?;
        Ok(())
    }

    /// Writes the progress to the log, and reads whether the job is paused.
    pub(super) async fn report_progress(&mut self) -> Result<(), MigrationError> {
        self.reported_at = self.repairer.host.now();
        let put = Command::JobPut { job: self.job.clone(), term: self.context.term };
        match self.repairer.host.propose(put).await?.into_result() {
            Ok(Response::Job { id, state }) => {
                self.job.id = id;
                self.job.state = state;
            }
            Err(_) if self.job.id != JobId::default() => return Err(MigrationError::JobEnded),
            Ok(_) | Err(_) => {}
        }
        Ok(())
    }

    pub(super) async fn wait_while_paused(&mut self) -> Result<(), MigrationError> {
        // A pending version keeps its asset from moving and from getting tracks. Shrinking loses
        // little by starting the asset again, so it does not hold one during a pause.
        if self.goal == Goal::Shrink {
            let is_on = is_deriving_on(&self.repairer.host.local_state().view())?;
            if !is_on || self.job.state == JobState::Paused {
                return Err(MigrationError::Stopped);
            }
        }

        while self.job.state == JobState::Paused {
            self.repairer.host.sleep(PROGRESS_INTERVAL).await;
            let job = self.repairer.host.linearizable_state().await?.view().job(self.job.id)?;
            self.job.state = job.map_or(JobState::Failed, |job| job.state);
        }
        if self.job.state.is_over() { Err(MigrationError::JobEnded) } else { Ok(()) }
    }
}

/// The job that shows a migration. Its progress starts at 0 even if the job existed,
/// because everything is checked again.
pub(super) fn migration_job(
    id: JobId,
    asset: &AssetRecord,
    tier: Option<TierId>,
    description: &str,
) -> JobRecord {
    let moved = || asset.stored_tracks().filter(|track| tier.is_none() || track.tier() != tier);
    JobRecord {
        id,
        description: description.chars().take(200).collect(),
        bytes_total: moved().map(|track| track.bytes - track.init.len() as u64).sum(),
        chunks_total: moved().map(|track| track.chunks).sum(),
        asset: Some(asset.id),
        ..new_job(JobKind::Migrate)
    }
}

/// The description of a job with the reason for its failure appended.
pub(super) fn because(what: &str, why: impl fmt::Display) -> String {
    format!("{what}: {why}").chars().take(400).collect()
}

fn integrity_failure(why: &str) -> Failure {
    Failure::new(ErrorCode::Integrity, why)
}
