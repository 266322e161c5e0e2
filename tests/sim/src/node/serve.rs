//! Serves requests of other nodes and clients.

use std::{sync::Arc, time::Duration};

use vs_core::{
    error::{ErrorCode, Failure},
    hash::{ChunkHash, Hash},
    id::{AssetId, Ballot, NodeId, UploadId, Version, VideoId},
    state::ReplicaState,
    sync::lock,
};
use vsd_core_cluster::cluster::{MetaState, NodeHost, Unavailable};
use vsd_core_engine::storage::{ChunkKey, ChunkTally};
use vsd_core_media::upload::state::UploadState;
use vsd_core_state::{
    meta::{
        Command, CommandEntry, UploadBegin,
        table::{ClientId, Response, UploadPhase},
    },
    raft::timekeeper::is_upkeep,
};

use super::{KnownLeader, Node};
use crate::{
    invariant::{dsk1, int1, jrn},
    message::{NotProposed, Refused, Reply, Request, SentChunk, UploadStatus, VideoInfo},
    reader::Consistency,
    replica::Snapshot,
};

/// How long a leader waits for a commit.
const LOG_TIMEOUT: Duration = Duration::from_secs(10);

impl Node {
    pub(crate) async fn serve(self: &Arc<Self>, request: Request) -> Reply {
        match request {
            Request::Heartbeat { term, commit, cluster } => {
                self.on_heartbeat(term, commit, cluster)
            }
            Request::Propose { client, command } => {
                Reply::Proposed(self.propose_here(client, command).await)
            }
            Request::ReadIndex => Reply::Index(self.own_index()),
            Request::Put { to, .. }
            | Request::Chain { to, .. }
            | Request::Get { to, .. }
            | Request::Check { to, .. }
            | Request::Tally { to, .. }
                if to != self.id =>
            {
                Reply::Misdirected
            }
            Request::Put { asset, chunk, bytes, terms, .. } => {
                Reply::Put(self.store_sent(SentChunk { asset, chunk, bytes, terms }).await)
            }
            Request::Chain { next, sent, answers, .. } => {
                self.serve_chain(next, sent, answers).await
            }
            Request::Get { asset, chunk, .. } => match self.store() {
                Some(store) => {
                    let got = match store.get(asset, chunk).await {
                        Err(Refused::Absent) => Box::pin(self.read_from_tier(asset, chunk)).await,
                        got => got,
                    };
                    got.iter()
                        .for_each(|bytes| int1::served(&self.world, self.machine.at, chunk, bytes));
                    Reply::Got(got)
                }
                None => Reply::Got(Err(Refused::Failed)),
            },
            Request::Check { asset, chunks, index, deep, .. } => {
                self.check(asset, &chunks, index, deep).await
            }
            Request::Tally { asset, index, .. } => Reply::Tally(self.tally(asset, index).await),
            Request::Ping => Reply::Pong,
            Request::Begin(begin) => self.begin_upload(*begin).await,
            Request::Append { upload, file } => {
                let bytes = file.len() as u64;
                self.machine.kept().spool.insert(upload, file);
                self.try_head_start(upload, bytes);
                Reply::Appended(Ok(()))
            }
            Request::Finish { upload } => self.finish_upload(upload).await,
            Request::Upload { upload } => Reply::Upload(self.upload(upload).await),
            Request::Order { client, command } => Reply::Ordered(self.order(client, command).await),
            Request::VideoInfo { video, consistency } => {
                Reply::VideoInfo(self.video_info(video, consistency).await)
            }
            Request::Part { asset, version, ballot, track, no } => {
                Reply::Part(self.part(asset, version, ballot, &track, no).await)
            }
        }
    }

    pub(super) async fn store_sent(&self, sent: SentChunk) -> Result<(), Refused> {
        let SentChunk { asset, chunk, bytes, terms } = sent;
        let index = terms.log_index;
        let store = self.store().ok_or(Refused::Failed)?;

        store.on_newer_index(asset, index);
        let stored = store.put(asset, chunk, bytes, terms).await;
        self.say(|| format!("stores {asset} {} at index {index}: {stored:?}", chunk.short()));
        stored?;

        let key = ChunkKey { hash: chunk, asset };
        self.world.oracle.counted_on(self.id, key, index);
        dsk1::taken(&self.world, &self.machine, &key);
        Ok(())
    }

    async fn check(&self, asset: AssetId, chunks: &[ChunkHash], index: u64, deep: bool) -> Reply {
        let Some(store) = self.store() else { return Reply::Held(Vec::new()) };
        let held = store.check(asset, chunks, index, deep).await;
        let states = chunks.iter().copied().zip(held.iter().copied());
        for (hash, _) in states.filter(|(_, held)| *held == ReplicaState::Stored) {
            self.world.oracle.counted_on(self.id, ChunkKey { hash, asset }, index);
        }
        Reply::Held(held)
    }

    /// A tally vouches for each of its chunks, as a check of them does.
    async fn tally(&self, asset: AssetId, index: u64) -> Option<ChunkTally> {
        let of_asset = self.store()?.list().into_iter().filter(|key| key.asset == asset);
        let chunks = Vec::from_iter(of_asset.map(|key| key.hash));

        let Reply::Held(states) = self.check(asset, &chunks, index, false).await else {
            return None;
        };
        (states == vec![ReplicaState::Stored; chunks.len()]).then(|| chunks.iter().collect())
    }

    /// Proposes a command as the leader.
    pub(super) async fn propose_here(
        &self,
        client: Option<(ClientId, u64)>,
        command: Command,
    ) -> Result<Response, NotProposed> {
        let KnownLeader::Me(term) = self.known_leader() else { return Err(NotProposed::NotLeader) };
        if !is_upkeep(&command) {
            let clock = self.snapshot().view().clock().unwrap_or_default();
            if let Some(command) =
                self.with_timekeeper(term, |it, now| it.tick_before_command(clock, now))
            {
                let tick = CommandEntry { wall_ms: self.wall_ms(), client: None, command };
                drop(self.world.submit(self.id, term.term, tick));
            }
        }

        let entry = CommandEntry { wall_ms: self.wall_ms(), client, command };
        let written = self.world.submit(self.id, term.term, entry);
        match self.kernel().timeout(LOG_TIMEOUT, written).await {
            Some(Ok(answer)) => answer,
            Some(Err(_)) | None => Err(NotProposed::Unknown),
        }
    }

    /// The commit index for a linearizable read, if this node still leads.
    pub(super) fn own_index(&self) -> Option<u64> {
        let KnownLeader::Me(term) = self.known_leader() else { return None };
        self.world.confirms(self.id, term.term).then(|| self.world.log.committed())
    }

    async fn begin_upload(&self, begin: UploadBegin) -> Reply {
        Reply::Ordered(self.propose(Command::UploadBegin(Box::new(begin))).await)
    }

    /// The file is complete. Records its hash.
    async fn finish_upload(&self, upload: UploadId) -> Reply {
        let (sha256, bytes) = {
            let kept = self.machine.kept();
            let Some(spool) = kept.spool.get(&upload) else {
                return Reply::Ordered(Err(Unavailable(Failure::new(
                    ErrorCode::NotFound,
                    "the upload is not spooled here",
                ))));
            };
            (Hash::of(spool), spool.len() as u64)
        };

        let state = match self.linearizable_state().await {
            Ok(state) => state,
            Err(error) => return Reply::Ordered(Err(error)),
        };
        let Ok(Some(record)) = state.view().upload(upload) else {
            return Reply::Ordered(Err(Unavailable(Failure::new(
                ErrorCode::NotFound,
                "no such upload",
            ))));
        };
        drop(state);
        if record.phase == UploadPhase::Receiving {
            lock(&self.unused_ballots).insert(upload);
        }

        let received = Command::UploadReceived { upload, ballot: record.ballot, sha256, bytes };
        Reply::Ordered(self.propose(received).await)
    }

    async fn upload(&self, upload: UploadId) -> Result<Option<Box<UploadStatus>>, Unavailable> {
        let state = self.linearizable_state().await?;
        let Some(record) = state.view().upload(upload)? else { return Ok(None) };

        let stage = lock(&self.upload_stages).get(&upload).copied();
        let mut state = UploadState::of(&state.view(), &record, stage)?;
        if state.is_stored()
            && let Some(mut journal) = self.journal()
        {
            state =
                state.as_reported(journal.flush_urgent(&self.replica(), &self.world.log).is_ok());
            if state.is_stored() {
                jrn::reported_stored(&self.world, &journal, upload);
            }
        }
        Ok(Some(Box::new(UploadStatus { record, state })))
    }

    async fn order(
        &self,
        client: Option<(ClientId, u64)>,
        command: Command,
    ) -> Result<Response, Unavailable> {
        self.propose_for(client, command).await
    }

    async fn video_info(
        &self,
        video: VideoId,
        consistency: Consistency,
    ) -> Result<Option<Box<VideoInfo>>, Unavailable> {
        let state = match consistency {
            Consistency::Linearizable => self.linearizable_state().await?,
            Consistency::Stale => self.local_state(),
        };
        let view = state.view();
        let Some(record) = view.video(video)?.filter(|video| video.trashed.is_none()) else {
            return Ok(None);
        };
        let Some(head) = view.head(record.asset)? else { return Ok(None) };

        let layouts = self.layouts().for_reader(&view, head.placement_epoch)?;
        let layouts = layouts.iter().map(|layout| (**layout).clone()).collect();

        let cluster = self.cluster_view();
        let mut nodes: Vec<NodeId> = view
            .all_nodes()?
            .into_iter()
            .filter(|node| !node.removed)
            .map(|node| node.id)
            .collect();
        nodes.sort_unstable();
        let is_away = |node: &NodeId| cluster.node(*node).is_some_and(|node| !node.state.is_up());
        let away = nodes.iter().copied().filter(is_away).collect();
        Ok(Some(Box::new(VideoInfo { video, head, layouts, nodes, away })))
    }

    /// Parts never change, so any state that has it will do.
    async fn part(
        &self,
        asset: AssetId,
        version: Version,
        ballot: Ballot,
        track: &str,
        no: u32,
    ) -> Option<Vec<u8>> {
        let part =
            |state: &Snapshot| state.view().part(asset, version, ballot, track, no).ok().flatten();
        match part(&self.local_state()) {
            Some(part) => Some(part),
            None => part(&self.linearizable_state().await.ok()?),
        }
    }
}
