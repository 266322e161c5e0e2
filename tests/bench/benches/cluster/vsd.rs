//! A cluster of three `vsd serve`, with videos and clients.

use std::{
    collections::{BTreeMap, BTreeSet},
    time::{Duration, Instant},
};

use tonic::transport::Channel;
use vs_client::connect::{Client, ClientSession, Connector, FailoverClient, channel::call};
use vs_core::id::{ClusterId, NodeId, VideoId};
use vs_wire::v1::{self, meta_client::MetaClient};
use vsd_core_state::meta::Command;

use crate::{
    BenchContext,
    common::{
        BenchResult,
        server::{FailoverTarget, Server, Writer},
    },
    load::{Caller, connect, value},
    videos::{self, Content, VideoLibrary},
};

const NODES: usize = 3;
/// Initial videos, one per client.
const VIDEOS: u64 = 64;
/// Time limit for the cluster to become healthy.
const HEALTHY_TIMEOUT: Duration = Duration::from_secs(60);
const POLL_INTERVAL: Duration = Duration::from_millis(20);
/// Request timeout.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(2);
/// A voter is up if its last heartbeat is at most this old.
const HEARTBEAT_MS_MAX: u64 = 1_000;
/// Time limit for a write, including retries.
const WRITE_TIMEOUT: Duration = Duration::from_secs(60);

pub(crate) struct Vsd {
    servers: Vec<Server>,
    cluster: ClusterId,
    videos: Vec<VideoId>,
}

impl Vsd {
    pub(crate) fn start(lab: &BenchContext<'_>, name: &str) -> BenchResult<Self> {
        let dir = |nth: usize| lab.root.join(format!("{name}{nth}"));
        let mut first = Server::vsd(&dir(1), &["--bootstrap"])?;
        first.start()?;
        first.await_ready()?;
        let seed = first.addr.to_string();
        let mut servers = vec![first];
        for nth in 2..=NODES {
            let mut server = Server::vsd(&dir(nth), &["--join", &seed])?;
            server.start()?;
            servers.push(server);
        }
        servers.iter_mut().try_for_each(Server::await_ready)?;
        lab.runtime.block_on(async {
            let cluster = cluster_id(&servers[0]).await?;
            let mut vsd = Self { servers, cluster, videos: Vec::new() };
            let leader = vsd.wait_until_healthy().await?;
            let library = vsd.library(leader).await?;
            vsd.videos = videos::create_videos(&library, VIDEOS, Content::Absent).await?;
            Ok(vsd)
        })
    }

    pub(crate) fn pids(&self) -> Vec<u32> {
        self.servers.iter().map(Server::pid).collect()
    }

    pub(crate) fn leader(&self, lab: &BenchContext<'_>) -> BenchResult<usize> {
        lab.runtime.block_on(self.whole())
    }

    pub(crate) async fn library(&self, leader: usize) -> BenchResult<VideoLibrary> {
        Ok(VideoLibrary::new(self.cluster, self.node_id(leader).await?, self.servers[leader].addr))
    }

    /// Clients of a node that edit a video each.
    pub(crate) async fn editors(&self, node: usize, count: usize) -> BenchResult<Vec<Editor>> {
        let mut editors = Vec::new();
        for video in self.videos.iter().cycle().take(count) {
            editors.push(Editor { meta: self.meta(node).await?, video: video.to_string() });
        }
        Ok(editors)
    }

    /// Clients that propose the same edits directly to the leader.
    pub(crate) async fn committers(
        &self,
        leader: usize,
        count: usize,
    ) -> BenchResult<Vec<Committer>> {
        let mut committers = Vec::new();
        for video in self.videos.iter().cycle().take(count) {
            committers.push(Committer { library: self.library(leader).await?, video: *video });
        }
        Ok(committers)
    }

    /// Clients of a node that read a video each.
    pub(crate) async fn readers(&self, node: usize, count: usize) -> BenchResult<Vec<Reader>> {
        let editors = self.editors(node, count).await?;
        Ok(editors.into_iter().map(|Editor { meta, video }| Reader { meta, video }).collect())
    }

    async fn meta(&self, node: usize) -> BenchResult<MetaClient<Channel>> {
        Ok(MetaClient::new(connect(self.servers[node].addr).await?))
    }

    async fn node_id(&self, node: usize) -> BenchResult<NodeId> {
        let addr = self.servers[node].addr.to_string();
        let state = cluster_state(&self.servers[node]).await?;
        let member = state.members.iter().find(|member| member.addr == addr);
        Ok(NodeId(member.ok_or_else(|| format!("{addr} is not a member"))?.id))
    }

    /// Waits until every node is up and caught up. Returns the leader.
    async fn whole(&self) -> BenchResult<usize> {
        let began = Instant::now();
        loop {
            match self.look().await {
                Ok(leader) => return Ok(leader),
                Err(why) if began.elapsed() > HEALTHY_TIMEOUT => {
                    return Err(self.servers[0]
                        .failed(&format!("vsd: the cluster did not become healthy: {why}")));
                }
                Err(_) => tokio::time::sleep(POLL_INTERVAL).await,
            }
        }
    }

    async fn look(&self) -> BenchResult<usize> {
        let mut states = Vec::new();
        for server in &self.servers {
            states.push(cluster_state(server).await?);
        }
        let leads = |state: &v1::ClusterState| {
            let leader = state.members.iter().find(|member| Some(member.id) == state.leader)?;
            self.servers.iter().position(|server| server.addr.to_string() == leader.addr)
        };
        let leader = leads(&states[0]).ok_or("no leader")?;
        if !states.iter().all(|state| leads(state) == Some(leader)) {
            return Err("the nodes disagree on the leader".into());
        }
        if !is_whole(&states[leader]) {
            return Err(format!("{:?}", states[leader]).into());
        }
        Ok(leader)
    }
}

/// Whether the leader reports a healthy cluster.
fn is_whole(state: &v1::ClusterState) -> bool {
    let is_there = |member: &v1::Member| {
        let beats = member.heartbeat_ms.is_some_and(|ms| ms < HEARTBEAT_MS_MAX);
        member.voter && member.lag == 0 && beats
    };
    let storing = state.nodes.iter().filter(|node| node.weight_milli > 0).count();
    (state.members.len(), storing) == (NODES, NODES) && state.members.iter().all(is_there)
}

async fn client(server: &Server) -> BenchResult<Client> {
    Ok(Client::connect(&Connector::default(), &[server.addr.to_string()], REQUEST_TIMEOUT).await?)
}

async fn cluster_state(server: &Server) -> BenchResult<v1::ClusterState> {
    let client = client(server).await?;
    let mut states =
        call(REQUEST_TIMEOUT, client.cluster().watch(v1::ClusterWatchRequest {})).await?;
    let state = tokio::time::timeout(REQUEST_TIMEOUT, states.message()).await??;
    state.ok_or_else(|| format!("{} tells nothing", server.addr).into())
}

pub(crate) async fn cluster_id(server: &Server) -> BenchResult<ClusterId> {
    let client = client(server).await?;
    let status = call(REQUEST_TIMEOUT, client.admin().status(v1::StatusRequest::default())).await?;
    Ok(status.cluster_id.parse().map_err(|_| "the cluster has no id")?)
}

impl FailoverTarget for Vsd {
    type Writer = VsdWriter;

    fn server(&mut self, nth: usize) -> &mut Server {
        &mut self.servers[nth]
    }

    async fn wait_until_healthy(&self) -> BenchResult<usize> {
        self.whole().await
    }

    async fn writer(&self, first: usize) -> BenchResult<VsdWriter> {
        let mut addrs: Vec<_> = self.servers.iter().map(|server| server.addr.to_string()).collect();
        addrs.rotate_left(first);
        Ok(VsdWriter {
            session: ClientSession::new(FailoverClient::new(&Connector::default(), addrs)),
            video: self.videos[0].to_string(),
        })
    }
}

/// A writer that uses the same session as the tools.
pub(crate) struct VsdWriter {
    session: ClientSession,
    video: String,
}

impl Writer for VsdWriter {
    async fn write(&mut self) -> BenchResult<()> {
        let began = Instant::now();
        loop {
            let request = edit(&self.video);
            let edit = vs_client::rpc!(meta.edit_video);
            match self.session.mutate(WRITE_TIMEOUT, request, edit).await {
                Ok(_) => return Ok(()),
                // no quorum yet: retry
                Err(failure) if failure.code.is_retryable() && began.elapsed() < WRITE_TIMEOUT => {}
                Err(failure) => return Err(failure.into()),
            }
        }
    }
}

fn edit(video: &str) -> v1::EditVideoRequest {
    v1::EditVideoRequest {
        video: video.to_owned(),
        description: Some(value()),
        ..v1::EditVideoRequest::default()
    }
}

/// Edits a video through the public API.
pub(crate) struct Editor {
    meta: MetaClient<Channel>,
    video: String,
}

impl Caller for Editor {
    async fn call(&mut self) -> BenchResult<()> {
        self.meta.edit_video(edit(&self.video)).await?;
        Ok(())
    }
}

/// Proposes the same edit without the reads.
pub(crate) struct Committer {
    library: VideoLibrary,
    video: VideoId,
}

impl Caller for Committer {
    async fn call(&mut self) -> BenchResult<()> {
        let edit = Command::VideoEdit {
            video: self.video,
            expected_revision: None,
            title: None,
            description: Some(value()),
            tags_set: BTreeMap::new(),
            tags_unset: BTreeSet::new(),
        };
        self.library.propose(edit).await?;
        Ok(())
    }
}

/// Reads a video linearizably.
pub(crate) struct Reader {
    meta: MetaClient<Channel>,
    video: String,
}

impl Caller for Reader {
    async fn call(&mut self) -> BenchResult<()> {
        let request =
            v1::GetVideoRequest { video: self.video.clone(), ..v1::GetVideoRequest::default() };
        self.meta.get_video(request).await?;
        Ok(())
    }
}
