//! How clients find and read videos, like the client library without its connections.

use std::{collections::BTreeMap, time::Duration};

use vs_core::{
    derived::rebuild::{Cached, DerivedOriginal, StoredChunks},
    error::{ErrorCode, Failure},
    hash::{ChunkHash, Hash},
    id::{AssetId, NodeId, VideoId},
    manifest::{Part, Track, TrackKind},
    read::{
        ReadContext,
        cache::ChunkCache,
        chunk_list::{ChunkList, ListedChunk},
        gather::{ChunkSource, FetchError, read_group},
    },
};

use crate::{
    client::Client,
    invariant::{con1, int1},
    kernel::WORLD,
    message::{Reply, Request, VideoInfo},
    node::host::got,
    promise::Level,
};

/// Another node is asked after this long without a response.
const SILENCE_MAX: Duration = Duration::from_secs(5);
const GET_TIMEOUT: Duration = Duration::from_secs(4);

/// How fresh a response must be.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Consistency {
    Linearizable,
    /// The asked node's own state.
    Stale,
}

impl Client {
    /// Sends a read-only request to the node on this machine, then to others until one answers.
    async fn ask_any_node<T>(
        &self,
        machine: usize,
        request: Request,
        answer: impl Fn(Reply) -> Option<T>,
    ) -> Option<T> {
        let others = self
            .world
            .active_machines()
            .into_iter()
            .map(|other| other.at)
            .filter(|other| *other != machine);
        for at in [machine].into_iter().chain(others) {
            let reply = self.world.call(self.end, at, request.clone(), SILENCE_MAX).await;
            if let Some(answer) = reply.ok().and_then(&answer) {
                return Some(answer);
            }
        }
        None
    }

    /// Metadata for reading a video; `None` without a response.
    pub(crate) async fn video_info(
        &self,
        video: VideoId,
        machine: usize,
        consistency: Consistency,
    ) -> Option<Option<Box<VideoInfo>>> {
        let began = self.world.kernel.now();
        let request = Request::VideoInfo { video, consistency };
        let info_of =
            |reply| if let Reply::VideoInfo(Ok(info)) = reply { Some(info) } else { None };
        let info = self.ask_any_node(machine, request, info_of).await?;
        if consistency == Consistency::Linearizable {
            match info {
                Some(_) => con1::shown(&self.world, video, began),
                None => con1::not_shown(&self.world, video, began),
            }
        }
        Some(info)
    }

    /// A manifest part, from any node that has the listed one.
    pub(crate) async fn part(
        &self,
        info: &VideoInfo,
        track: &Track,
        no: u32,
        machine: usize,
    ) -> Option<Part> {
        let named = track.parts.get(usize::try_from(no).ok()?)?.hash;
        let asset = info.head.asset;
        let version = info.head.version;
        let request =
            Request::Part { asset, version, ballot: track.ballot, track: track.name.clone(), no };
        let info_of = |reply| match reply {
            Reply::Part(Some(bytes)) if Hash::of(&bytes) == named => Part::decode(&bytes).ok(),
            _ => None,
        };
        self.ask_any_node(machine, request, info_of).await
    }

    /// Reads every track of a video. Returns whether everything was readable.
    pub(crate) async fn read(&self, video: VideoId, machine: usize) -> bool {
        self.world.oracle.count(|counts| counts.reads += 1);
        let Some(promise) = self.world.oracle.promise(video) else { return false };
        let Some(info_of) = self.video_info(video, machine, Consistency::Linearizable).await else {
            return self.failed(video, "nobody answers");
        };
        let Some(info) = info_of else { return self.failed(video, "not found") };
        if promise.level == Level::Ready {
            int1::tracks(&self.world, video, &promise, &info.head.tracks);
        }
        match self.read_tracks(&info, machine).await {
            Ok(tracks) => {
                for (name, bytes) in tracks {
                    int1::read(&self.world, video, promise.file, name, &bytes);
                }
                true
            }
            Err(failure) => self.failed(video, &failure.to_string()),
        }
    }

    /// The name and the bytes of each track that is not hidden.
    pub(crate) async fn read_tracks<'a>(
        &self,
        info: &'a VideoInfo,
        machine: usize,
    ) -> Result<Vec<(&'a str, Vec<u8>)>, Failure> {
        let mut lists: BTreeMap<_, ChunkList> = BTreeMap::new();
        for track in &info.head.tracks {
            for (no, _) in (0..).zip(&track.parts) {
                let part = self.part(info, track, no, machine).await;
                let unavailable = || Failure::new(ErrorCode::NotFound, "a part is unavailable");
                lists.entry(track.name.clone()).or_default().push(part.ok_or_else(unavailable)?);
            }
        }

        let cache = ChunkCache::new(u64::MAX);
        let stored = Cached { cache: &cache, stored: &FromNodes { client: self, info } };
        let mut tracks = Vec::new();
        for track in info.head.tracks.iter().filter(|track| track.kind != TrackKind::Hidden) {
            let derived =
                track.is_derived().then(|| DerivedOriginal::new(track, &lists)).transpose()?;
            let mut bytes = track.init.clone();
            for listed in lists[&track.name].chunks() {
                bytes.extend(match &derived {
                    Some(original) => {
                        original.rebuild(&listed.chunk, &stored).await?.verify(&listed.chunk)?
                    }
                    None => stored.read(listed).await?,
                });
            }
            tracks.push((track.name.as_str(), bytes));
        }
        Ok(tracks)
    }

    fn failed(&self, video: VideoId, why: &str) -> bool {
        self.say(|| format!("cannot read {}: {why}", video.short()));
        self.world.oracle.count(|counts| counts.reads_failed += 1);
        false
    }

    pub(crate) fn machine_of(&self, node: NodeId) -> Option<usize> {
        self.world.machine_of(node)
    }
}

/// The stored chunks of a video, as a client reads them.
struct FromNodes<'a> {
    client: &'a Client,
    info: &'a VideoInfo,
}

impl StoredChunks for FromNodes<'_> {
    async fn read(&self, listed: &ListedChunk) -> Result<bytes::Bytes, Failure> {
        let VideoInfo { head, layouts, nodes, away, .. } = self.info;
        let known =
            ReadContext { layouts, nodes, unavailable: away, misplaced: &listed.part.misplaced };
        let (group, member) = listed.part.group_of(head.asset, head.scheme, &listed.chunk);

        let read = read_group(self.client, head.asset, &group, &[member], &known).await;
        Ok(read.members?.pop().unwrap_or_default())
    }
}

/// Clients read chunks as nodes do, from any node that has them.
impl ChunkSource for Client {
    async fn get(
        &self,
        node: NodeId,
        asset: AssetId,
        chunk: ChunkHash,
    ) -> Result<bytes::Bytes, FetchError> {
        let Some(machine) = self.machine_of(node) else {
            return Err(FetchError::Unavailable(format!("{node} is gone")));
        };
        let request = Request::Get { to: node, asset, chunk };
        let answer = self.world.call(self.end, machine, request, GET_TIMEOUT).await;
        got(node, answer.ok())
    }

    fn report_corrupt(&self, node: NodeId, asset: AssetId, chunk: ChunkHash) {
        let Some(machine) = self.machine_of(node) else { return };
        let world = std::sync::Arc::clone(&self.world);
        let end = self.end;
        self.world.kernel.spawn(WORLD, async move {
            let check =
                Request::Check { to: node, asset, chunks: vec![chunk], index: 0, deep: true };
            // the result does not matter
            drop(world.call(end, machine, check, GET_TIMEOUT).await);
        });
    }

    async fn run_blocking<T: Send + 'static>(
        &self,
        work: impl FnOnce() -> T + Send + 'static,
    ) -> Option<T> {
        Some(work())
    }
}
