//! A fake cluster in the test process: metadata over gRPC on one port, and chunks over HTTP on one
//! port per node, with faults on demand. RPCs that the player does not need are unimplemented.

use std::{
    collections::{HashMap, HashSet},
    net::SocketAddr,
    process::{Command, Output},
    sync::{
        Arc, Mutex,
        atomic::{AtomicBool, AtomicU64, Ordering},
    },
    time::Duration,
};

use axum::{
    body::Body,
    extract::{Path, State},
    http::StatusCode,
    response::{IntoResponse, Response},
    routing::{get, head},
};
use tokio_stream::{StreamExt, wrappers::TcpListenerStream};
use tonic::{Request, Status, transport::Server};
use vs_core::{
    error::{ErrorCode, Failure},
    hash::{Hash, Hasher},
    id::{AssetId, Ballot, Epoch, NodeId},
    layout::{DesiredState, Layout, LayoutNode, Scheme},
    limit::CHUNK_BYTES_MAX,
    manifest::{ChunkRef, Part, PartRef, Segment, StripeParity, Track, TrackKind, chunk_lengths},
    stripe,
};
use vs_wire::v1::{
    self,
    cluster_server::{Cluster, ClusterServer},
    meta_server::{Meta, MetaServer},
};

use crate::machine::Machine;

pub(crate) const VIDEO_ID: &str = "8f3c2a1e-5b7d-4c9a-9e21-0d4f6b8a7c35";
/// A second video with the same tracks.
pub(crate) const OTHER_ID: &str = "1b2c3d4e-5b7d-4c9a-9e21-0d4f6b8a7c35";
const ASSET: u64 = 7;
const STRIPED: Scheme = Scheme::Erasure { data: 3, parity: 2 };

/// How a chunk node behaves.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Fault {
    None,
    /// Chunks do not match their hashes.
    Corrupt,
    Failing,
    Absent,
    /// The response never starts.
    Silent,
}

#[derive(Clone, Debug)]
pub(crate) struct TrackData {
    pub(crate) name: &'static str,
    pub(crate) kind: TrackKind,
    pub(crate) init: Vec<u8>,
    pub(crate) segments: Vec<Vec<u8>>,
    /// When each segment ends.
    pub(crate) ends_us: Vec<u64>,
    pub(crate) height: u32,
}

impl TrackData {
    /// Random bytes instead of media.
    pub(crate) fn noise(
        name: &'static str,
        kind: TrackKind,
        segments: u64,
        segment_ms: u64,
        bytes: usize,
    ) -> Self {
        let mut state = u64::try_from(name.len()).expect("short");
        let mut byte = || {
            state = state
                .wrapping_mul(6_364_136_223_846_793_005)
                .wrapping_add(1_442_695_040_888_963_407);
            state.to_be_bytes()[0]
        };
        let ends_us = (1..=segments).map(|no| no * segment_ms * 1000).collect();
        let segments = (0..segments).map(|_| (0..bytes).map(|_| byte()).collect()).collect();
        Self { name, kind, init: b"init".repeat(20), segments, ends_us, height: 360 }
    }

    pub(crate) fn bytes(&self) -> Vec<u8> {
        [self.init.clone(), self.segments.concat()].concat()
    }
}

pub(crate) struct Node {
    pub(crate) addr: SocketAddr,
    pub(crate) fault: Mutex<Fault>,
    /// Bytes per second over all responses; 0 for no limit.
    pub(crate) rate: AtomicU64,
    pub(crate) served: AtomicU64,
    /// When the next bytes may be sent, by the rate.
    free_at: tokio::sync::Mutex<tokio::time::Instant>,
    chunks: HashMap<String, Vec<u8>>,
}

pub(crate) struct FakeCluster {
    pub(crate) meta_addr: SocketAddr,
    pub(crate) nodes: Vec<Arc<Node>>,
    pub(crate) metadata_up: Arc<AtomicBool>,
    /// Number of counted views.
    pub(crate) views: Arc<AtomicU64>,
    /// How long a view takes to arrive. It is lost if the player leaves before that.
    pub(crate) view_delay_ms: Arc<AtomicU64>,
    sources: Vec<TrackData>,
    runtime: tokio::runtime::Runtime,
    /// Where the player runs.
    pub(crate) machine: Machine,
}

impl FakeCluster {
    /// A cluster with one video.
    pub(crate) fn start(sources: Vec<TrackData>, nodes: usize) -> Self {
        Self::with_scheme(sources, nodes, Scheme::Replicate(3), |_| {})
    }

    /// Starts a one-node cluster with one video, whose manifest `describe` may change first.
    pub(crate) fn described(sources: Vec<TrackData>, describe: fn(&mut v1::Manifest)) -> Self {
        Self::with_scheme(sources, 1, Scheme::Replicate(3), describe)
    }

    /// Starts a cluster with one erasure-coded video. Each stripe member is only on its assigned node.
    pub(crate) fn striped(sources: Vec<TrackData>, nodes: usize) -> Self {
        Self::with_scheme(sources, nodes, STRIPED, |_| {})
    }

    fn with_scheme(
        sources: Vec<TrackData>,
        nodes: usize,
        scheme: Scheme,
        describe: fn(&mut v1::Manifest),
    ) -> Self {
        let machine = Machine::new();
        let runtime = tokio::runtime::Builder::new_multi_thread()
            .worker_threads(2)
            .enable_all()
            .build()
            .expect("runtime");

        let (tracks, chunks) = build(&sources, scheme);
        let layout = layout(nodes);
        let metadata_up = Arc::new(AtomicBool::new(true));
        let views = Arc::new(AtomicU64::new(0));
        let view_delay_ms = Arc::new(AtomicU64::new(0));

        let (meta_addr, nodes) = runtime.block_on(async {
            let mut started = Vec::new();
            for id in 1..=nodes {
                let mut chunks = chunks.clone();
                if scheme == STRIPED {
                    let groups = tracks.iter().flat_map(|(_, parts)| parts);
                    let groups: Vec<_> =
                        groups.flat_map(|part| part.groups(AssetId(ASSET), scheme)).collect();
                    let placed = groups.iter().flat_map(|group| group.replica_locations(&layout));
                    let here = placed.filter(|(node, _)| usize::try_from(node.0) == Ok(id));
                    let here: HashSet<_> = here.map(|(_, chunk)| chunk.hash.to_string()).collect();
                    chunks.retain(|hash, _| here.contains(hash));
                }
                started.push(start_node(chunks).await);
            }

            let mut manifest = manifest(&tracks, &started, &layout, scheme);
            describe(&mut manifest);
            let parts = tracks.into_iter().map(|(track, parts)| (track.name, parts)).collect();
            let service = Metadata {
                manifest,
                parts: Arc::new(parts),
                up: metadata_up.clone(),
                views: views.clone(),
                view_delay_ms: view_delay_ms.clone(),
            };

            let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.expect("a port");
            let addr = listener.local_addr().expect("bound");
            let server = Server::builder()
                .add_service(MetaServer::new(service.clone()))
                .add_service(ClusterServer::new(service))
                .serve_with_incoming(TcpListenerStream::new(listener));
            tokio::spawn(server);
            (addr, started)
        });

        Self { meta_addr, nodes, metadata_up, views, view_delay_ms, sources, runtime, machine }
    }

    pub(crate) fn set_fault(&self, node: usize, fault: Fault) {
        *self.nodes[node].fault.lock().expect("not poisoned") = fault;
    }

    /// The bytes of a track in play order.
    pub(crate) fn track(&self, name: &str) -> Vec<u8> {
        self.sources
            .iter()
            .find(|source| source.name == name)
            .expect("a track with this name")
            .bytes()
    }

    /// `vsplay` with these arguments, connected to this cluster.
    pub(crate) fn command(&self, args: &[&str]) -> Command {
        let mut command = self.machine.command(env!("CARGO_BIN_EXE_vsplay"));
        command.args(["-e", &self.meta_addr.to_string()]).args(args);
        command
    }

    pub(crate) fn play(&self, args: &[&str]) -> Output {
        self.command(args).output().expect("vsplay runs")
    }

    pub(crate) fn stop(self) -> Machine {
        self.runtime.shutdown_background();
        self.machine
    }
}

type Built = (Track, Vec<Part>);

/// Tracks with their parts, and all chunks by hash.
fn build(sources: &[TrackData], scheme: Scheme) -> (Vec<Built>, HashMap<String, Vec<u8>>) {
    let mut chunks = HashMap::new();
    let tracks = sources.iter().map(|source| build_track(source, scheme, &mut chunks)).collect();
    (tracks, chunks)
}

fn parity(
    first: u64,
    segments: &[Segment],
    chunks: &mut HashMap<String, Vec<u8>>,
) -> Vec<StripeParity> {
    let data: Vec<_> = segments.iter().flat_map(|segment| &segment.chunks).collect();
    let of = |(stripe, data): (u64, &[&ChunkRef])| {
        let data: Vec<_> =
            data.iter().map(|chunk| chunks[&chunk.hash.to_string()].clone()).collect();
        let named = |bytes: Vec<u8>| {
            let chunk = ChunkRef {
                hash: Hash::of(&bytes),
                bytes: u32::try_from(bytes.len()).expect("small"),
            };
            chunks.insert(chunk.hash.to_string(), bytes);
            chunk
        };
        StripeParity { stripe, chunks: stripe::encode(&data, 2).into_iter().map(named).collect() }
    };
    (first..).zip(data.chunks(3)).map(of).collect()
}

fn build_track(source: &TrackData, scheme: Scheme, chunks: &mut HashMap<String, Vec<u8>>) -> Built {
    const SEGMENTS_PER_PART: usize = 2;

    let mut segments = Vec::new();
    let mut start_us = 0;
    for (&end_us, bytes) in source.ends_us.iter().zip(&source.segments) {
        let mut rest = bytes.as_slice();
        let mut refs = Vec::new();
        for length in chunk_lengths(bytes.len(), CHUNK_BYTES_MAX) {
            let (chunk, after) = rest.split_at(length);
            rest = after;
            let hash = Hash::of(chunk);
            chunks.insert(hash.to_string(), chunk.to_vec());
            refs.push(ChunkRef { hash, bytes: u32::try_from(length).expect("small") });
        }
        segments.push(Segment { start_us, duration_us: end_us - start_us, chunks: refs });
        start_us = end_us;
    }

    let mut parts = Vec::new();
    for (no, group) in (0..).zip(segments.chunks(SEGMENTS_PER_PART)) {
        let first_segment = no * u32::try_from(SEGMENTS_PER_PART).expect("small");
        let segments = group.to_vec();
        let track = source.name.to_owned();
        let parity =
            if scheme == STRIPED { parity(u64::from(no) * 100, &segments, chunks) } else { vec![] };
        parts.push(Part {
            track,
            index: no,
            first_segment,
            segments,
            parity,
            misplaced: vec![],
            recipes: None,
            tiered: None,
        });
    }

    let name = |part: &Part| {
        let (bytes, hash) = part.encode();
        PartRef {
            hash,
            bytes: u32::try_from(bytes.len()).expect("small"),
            first_segment: part.first_segment,
            segments: u32::try_from(part.segments.len()).expect("small"),
        }
    };

    let mut sha256 = Hasher::default();
    sha256.update(&source.bytes());
    let track = Track {
        details: Default::default(),
        name: source.name.to_owned(),
        kind: source.kind,
        codec: "h264".to_owned(),
        language: match source.name.split_once('-') {
            Some((_, code)) if source.kind != TrackKind::Video => Some(code.to_owned()),
            _ => None,
        },
        transcoded_from: None,
        width: source.height * 16 / 9,
        height: source.height,
        fps_milli: 25_000,
        sample_rate: 0,
        channels: 0,
        tiered: None,
        duration_us: start_us,
        bytes: u64::try_from(source.bytes().len()).expect("small"),
        segments: u32::try_from(source.segments.len()).expect("small"),
        chunks: 0,
        parity_bytes: 0,
        init: source.init.clone(),
        sha256: sha256.finish(),
        ballot: Ballot(1),
        parts: parts.iter().map(name).collect(),
        sources: Vec::new(),
    };
    (track, parts)
}

fn layout(nodes: usize) -> Layout {
    let in_layout = (1..=u64::try_from(nodes).expect("few")).map(|id| LayoutNode {
        id: NodeId(id),
        zone: "eu-1".to_owned(),
        weight_milli: 1000,
        desired_state: DesiredState::In,
    });
    let count = u16::try_from(nodes).expect("few");
    let slots =
        (0..8).map(|slot| (0..count.min(5)).map(|i| (slot + i) % count).collect()).collect();
    Layout::new(Epoch(1), in_layout.collect(), slots).expect("valid")
}

fn manifest(
    tracks: &[Built],
    nodes: &[Arc<Node>],
    layout: &Layout,
    scheme: Scheme,
) -> v1::Manifest {
    let ids = 1..=u64::try_from(nodes.len()).expect("few");
    let info = |(id, node): (u64, &Arc<Node>)| v1::NodeInfo {
        id,
        addr: node.addr.to_string(),
        zone: "eu-1".to_owned(),
        state: "up".to_owned(),
        ..v1::NodeInfo::default()
    };

    v1::Manifest {
        marks: Vec::new(),
        skips: None,
        artwork: Vec::new(),
        growing: Vec::new(),
        last_parts: Default::default(),
        languages: Default::default(),
        chapters: Vec::new(),
        video: Some(v1::Video {
            id: VIDEO_ID.to_owned(),
            title: "Big \u{1b}[31mBuck\u{202e} Bunny 名前".to_owned(),
            status: v1::VideoStatus::Ready.into(),
            asset: ASSET,
            ..v1::Video::default()
        }),
        asset: ASSET,
        version: 1,
        scheme: Some(vs_wire::scheme_to_wire(scheme)),
        since: 1,
        tracks: tracks.iter().map(|(track, _)| v1::ManifestTrack::from(track)).collect(),
        layouts: vec![v1::Layout::from(layout)],
        nodes: ids.zip(nodes).map(info).collect(),
        age_ms: None,
        poster: None,
        hidden: Vec::new(),
    }
}

async fn start_node(chunks: HashMap<String, Vec<u8>>) -> Arc<Node> {
    let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.expect("a port");
    let node = Arc::new(Node {
        addr: listener.local_addr().expect("bound"),
        fault: Mutex::new(Fault::None),
        rate: AtomicU64::new(0),
        served: AtomicU64::new(0),
        free_at: tokio::sync::Mutex::new(tokio::time::Instant::now()),
        chunks,
    });
    let app = axum::Router::new()
        .route("/chunk/{asset}/{hash}", get(chunk))
        .route("/ping", head(|| async {}))
        .with_state(node.clone());
    tokio::spawn(async move { axum::serve(listener, app).await });
    node
}

async fn chunk(
    State(node): State<Arc<Node>>,
    Path((asset, hash)): Path<(u64, String)>,
) -> Response {
    let fault = *node.fault.lock().expect("not poisoned");
    if asset != ASSET || fault == Fault::Absent {
        return StatusCode::NOT_FOUND.into_response();
    }
    let Some(bytes) = node.chunks.get(&hash) else {
        return StatusCode::NOT_FOUND.into_response();
    };

    let mut bytes = bytes.clone();
    match fault {
        Fault::Failing => return StatusCode::SERVICE_UNAVAILABLE.into_response(),
        Fault::Silent => tokio::time::sleep(Duration::from_secs(3600)).await,
        Fault::Corrupt => bytes[0] ^= 1,
        Fault::None | Fault::Absent => {}
    }
    node.served.fetch_add(1, Ordering::Relaxed);

    let rate = node.rate.load(Ordering::Relaxed);
    if rate == 0 {
        return bytes.into_response();
    }

    // All responses of a node share its rate.
    let pieces: Vec<_> = bytes.chunks(8 << 10).map(<[u8]>::to_vec).collect();
    let paced = tokio_stream::iter(pieces).then(move |piece| {
        let node = node.clone();
        async move {
            let mut free_at = node.free_at.lock().await;
            let takes = Duration::from_secs_f64(
                f64::from(u32::try_from(piece.len()).expect("small")) / rate as f64,
            );
            *free_at = (*free_at).max(tokio::time::Instant::now()) + takes;
            tokio::time::sleep_until(*free_at).await;
            Ok::<_, std::convert::Infallible>(piece)
        }
    });
    Body::from_stream(paced).into_response()
}

#[derive(Clone)]
struct Metadata {
    manifest: v1::Manifest,
    parts: Arc<HashMap<String, Vec<Part>>>,
    up: Arc<AtomicBool>,
    views: Arc<AtomicU64>,
    view_delay_ms: Arc<AtomicU64>,
}

impl Metadata {
    fn check(&self) -> Result<(), Status> {
        if self.up.load(Ordering::Relaxed) {
            Ok(())
        } else {
            Err(Status::unavailable("metadata is unavailable"))
        }
    }
}

fn unimplemented<T>() -> Result<T, Status> {
    Err(Status::unimplemented("not in the fake cluster"))
}

type RpcResult<T> = Result<tonic::Response<T>, Status>;

#[tonic::async_trait]
impl Meta for Metadata {
    async fn list_videos(
        &self,
        _: Request<v1::ListVideosRequest>,
    ) -> RpcResult<v1::ListVideosResponse> {
        let older = v1::Video { id: "older".to_owned(), created_at_ms: 1, ..v1::Video::default() };
        let newest =
            v1::Video { created_at_ms: 2, ..self.manifest.video.clone().unwrap_or_default() };
        let items = vec![newest, older];
        Ok(v1::ListVideosResponse { items, ..v1::ListVideosResponse::default() }.into())
    }

    async fn get_manifest(
        &self,
        request: Request<v1::GetManifestRequest>,
    ) -> RpcResult<v1::Manifest> {
        self.check()?;
        let name = request.into_inner().video;
        let Some(id) =
            [VIDEO_ID, OTHER_ID].into_iter().find(|id| name.len() >= 4 && id.starts_with(&name))
        else {
            let failure = Failure::new(ErrorCode::NotFound, format!("no video `{name}`"));
            return Err(vs_wire::status_from_failure(&failure));
        };
        let video =
            self.manifest.video.clone().map(|video| v1::Video { id: id.to_owned(), ..video });
        Ok(v1::Manifest { video, ..self.manifest.clone() }.into())
    }

    async fn get_fragments(
        &self,
        _: Request<v1::GetFragmentsRequest>,
    ) -> RpcResult<v1::GetFragmentsResponse> {
        Err(Status::unimplemented("not needed here"))
    }

    async fn add_track(&self, _: Request<v1::AddTrackRequest>) -> RpcResult<v1::AddTrackResponse> {
        Err(Status::unimplemented("not needed here"))
    }

    async fn reprocess_video(
        &self,
        _: Request<v1::VideoRef>,
    ) -> RpcResult<v1::ReprocessVideoResponse> {
        Err(Status::unimplemented("not needed here"))
    }

    async fn remove_track(
        &self,
        _: Request<v1::RemoveTrackRequest>,
    ) -> RpcResult<v1::RemoveTrackResponse> {
        Err(Status::unimplemented("not needed here"))
    }

    async fn get_part(
        &self,
        request: Request<v1::GetPartRequest>,
    ) -> RpcResult<v1::GetPartResponse> {
        self.check()?;
        let request = request.into_inner();
        let at = usize::try_from(request.no).expect("small");
        let part = self.parts.get(&request.track).and_then(|parts| parts.get(at));
        let part = part.ok_or_else(|| Status::not_found("no such part"))?;
        Ok(v1::GetPartResponse { part: part.encode().0 }.into())
    }

    async fn open_client(
        &self,
        _: Request<v1::OpenClientRequest>,
    ) -> RpcResult<v1::OpenClientResponse> {
        unimplemented()
    }

    async fn close_client(
        &self,
        _: Request<v1::CloseClientRequest>,
    ) -> RpcResult<v1::CloseClientResponse> {
        unimplemented()
    }

    async fn get_video(&self, _: Request<v1::GetVideoRequest>) -> RpcResult<v1::VideoDetail> {
        unimplemented()
    }

    async fn edit_video(&self, _: Request<v1::EditVideoRequest>) -> RpcResult<v1::Video> {
        unimplemented()
    }

    async fn trash_video(&self, _: Request<v1::VideoRef>) -> RpcResult<v1::Video> {
        unimplemented()
    }

    async fn restore_video(&self, _: Request<v1::VideoRef>) -> RpcResult<v1::Video> {
        unimplemented()
    }

    async fn purge_video(&self, _: Request<v1::VideoRef>) -> RpcResult<v1::Video> {
        unimplemented()
    }

    async fn count_view(
        &self,
        request: Request<v1::CountViewRequest>,
    ) -> RpcResult<v1::CountViewResponse> {
        self.check()?;
        if !request.get_ref().no_wait {
            return Err(Status::invalid_argument("a player must not wait for the commit"));
        }
        tokio::time::sleep(Duration::from_millis(self.view_delay_ms.load(Ordering::Relaxed))).await;

        self.views.fetch_add(
            u64::from([VIDEO_ID, OTHER_ID].contains(&request.get_ref().video.as_str())),
            Ordering::Relaxed,
        );
        Ok(v1::CountViewResponse {}.into())
    }

    async fn set_redundancy(
        &self,
        _: Request<v1::SetRedundancyRequest>,
    ) -> RpcResult<v1::RedundancyInfo> {
        unimplemented()
    }

    async fn list_redundancy(
        &self,
        _: Request<v1::ListRedundancyRequest>,
    ) -> RpcResult<v1::ListRedundancyResponse> {
        unimplemented()
    }
}

#[tonic::async_trait]
impl Cluster for Metadata {
    type WatchStream =
        std::pin::Pin<Box<dyn futures::Stream<Item = Result<v1::ClusterState, Status>> + Send>>;

    async fn watch(&self, _: Request<v1::ClusterWatchRequest>) -> RpcResult<Self::WatchStream> {
        self.check()?;
        let member = |id: u64, state: &str| v1::Member {
            id,
            state: state.to_owned(),
            commit: 18_432,
            r#match: 18_430,
            ..v1::Member::default()
        };
        let state = v1::ClusterState {
            leader: Some(1),
            term: 7,
            quorum: 2,
            voters: 3,
            members: vec![member(1, "leader"), member(2, "follower"), member(3, "follower")],
            ..v1::ClusterState::default()
        };

        let up = self.up.clone();
        let every_second = futures::stream::unfold(0u64, move |count| {
            let state = state.clone();
            let up = up.clone();
            async move {
                tokio::time::sleep(Duration::from_millis(if count == 0 { 0 } else { 1000 })).await;
                up.load(Ordering::Relaxed).then_some((Ok(state), count + 1))
            }
        });
        Ok(tonic::Response::new(Box::pin(every_second)))
    }
}
