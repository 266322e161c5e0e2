//! Reads a video while its redundancy changes and its chunks move.

use std::{
    collections::HashMap,
    sync::{Arc, Mutex, MutexGuard},
    time::Duration,
};

use axum::{
    Router,
    extract::{Path, State},
    http::StatusCode,
    routing::get,
};
use tokio::net::TcpListener;
use tokio_stream::wrappers::TcpListenerStream;
use tonic::{Request, Response, Status, transport::Server};
use vs_client::{
    connect::{Connector, FailoverClient, chunk::ChunkClient},
    read::{reader::VideoReader, video::VideoManifest},
};
use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
    id::{Epoch, NodeId},
    layout::{DesiredState, Layout, LayoutNode, Scheme},
    manifest::{ChunkRef, MisplacedReplica, Part, Segment},
    sync::lock,
};
use vs_wire::{
    scheme_to_wire, status_from_failure,
    v1::{
        self,
        meta_server::{Meta, MetaServer},
    },
};

const LIMIT: Duration = Duration::from_secs(60);
const VIDEO: &str = "8f3c2a1e-5b7d-4c9a-9e21-0d4f6b8a7c35";
/// The one chunk of each part.
const CHUNKS: [&[u8]; 2] = [b"first", b"second"];

/// The responses of the metadata service.
#[derive(Clone, Debug, Default)]
struct MetadataState {
    version: u64,
    parts: Vec<Part>,
    gone: Vec<u32>,
    /// What the SHA-256 of the track is made of.
    content: u8,
    /// Ids and addresses of nodes.
    nodes: Vec<(u64, String)>,
    /// How often the manifest was asked for.
    loads: usize,
}

#[derive(Clone, Debug, Default)]
struct Metadata(Arc<Mutex<MetadataState>>);

impl Metadata {
    fn state(&self) -> MutexGuard<'_, MetadataState> {
        lock(&self.0)
    }

    fn loads(&self) -> usize {
        std::mem::take(&mut self.state().loads)
    }

    /// Replaces the video by another version.
    fn recode(&self) {
        let mut state = self.state();
        state.version += 1;
        let version = state.version;
        for part in &mut state.parts {
            // gives the parts other hashes
            let chunk = part.segments[0].chunks[0].hash;
            part.misplaced =
                vec![MisplacedReplica { chunk, location: NodeId(90 + version), handoff: None }];
        }
    }

    async fn serve(&self) -> FailoverClient {
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("a port");
        let addr = listener.local_addr().expect("bound").to_string();
        let server = Server::builder().add_service(MetaServer::new(self.clone()));
        tokio::spawn(server.serve_with_incoming(TcpListenerStream::new(listener)));
        FailoverClient::new(&Connector::default(), vec![addr])
    }
}

fn part(no: u32) -> Part {
    let bytes = CHUNKS[usize::try_from(no).expect("small")];
    let chunk =
        ChunkRef { hash: Hash::of(bytes), bytes: u32::try_from(bytes.len()).expect("short") };
    Part {
        track: "v0".to_owned(),
        index: no,
        first_segment: no,
        segments: vec![Segment { start_us: 0, duration_us: 1, chunks: vec![chunk] }],
        parity: vec![],
        misplaced: vec![],
        recipes: None,
        tiered: None,
    }
}

/// A node that has these chunks.
async fn node(chunks: &[&[u8]]) -> String {
    type Chunks = Arc<HashMap<String, Vec<u8>>>;
    async fn chunk(
        State(chunks): State<Chunks>,
        Path((_, hash)): Path<(u64, String)>,
    ) -> Result<Vec<u8>, StatusCode> {
        chunks.get(&hash).cloned().ok_or(StatusCode::NOT_FOUND)
    }
    let chunks: Chunks = Arc::new(
        chunks.iter().map(|bytes| (Hash::of(bytes).to_string(), bytes.to_vec())).collect(),
    );
    let app = Router::new().route("/chunk/{asset}/{hash}", get(chunk)).with_state(chunks);
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("a port");
    let addr = listener.local_addr().expect("bound").to_string();
    tokio::spawn(async move { axum::serve(listener, app).await });
    addr
}

/// A video whose chunks are on node 1, and its reader.
async fn start() -> (Metadata, VideoReader) {
    let metadata = Metadata::default();
    *metadata.state() = MetadataState {
        version: 1,
        parts: vec![part(0), part(1)],
        nodes: vec![(1, node(&CHUNKS).await)],
        ..MetadataState::default()
    };
    let manifest = VideoManifest::load_from(&metadata.serve().await, VIDEO, false, LIMIT)
        .await
        .expect("a manifest");
    (metadata, VideoReader::new(manifest, false))
}

fn code<T: std::fmt::Debug>(read: Result<T, Failure>) -> ErrorCode {
    read.expect_err("it is gone").code
}

#[tokio::test]
async fn parts_of_a_version_that_is_gone_are_read_from_the_next() {
    let (metadata, reader) = start().await;
    let first = reader.part("v0", 0).await.expect("there");
    metadata.recode();
    let second = reader.part("v0", 1).await.expect("of the next version");
    assert_eq!((second.segments, second.misplaced.len()), (part(1).segments, 1));
    assert_eq!(metadata.loads(), 2, "one at first, and one for the missing part");
    let bytes = reader
        .chunk(&ChunkClient::new(&Connector::default()), &first, &first.segments[0].chunks[0])
        .await;
    assert_eq!(bytes.expect("by a part of the version before"), CHUNKS[0]);
    metadata.state().gone = vec![1];
    assert_eq!(code(reader.part("v0", 1).await), ErrorCode::NotFound);
    metadata.recode();
    assert_eq!(code(reader.part("v0", 1).await), ErrorCode::NotFound, "of every version");
    assert_eq!(metadata.loads(), 2, "one for each failure");
}

#[tokio::test]
async fn chunks_are_found_on_nodes_that_came_later() {
    let (metadata, reader) = start().await;
    let chunks = ChunkClient::new(&Connector::default());
    let part = reader.part("v0", 0).await.expect("there");
    let chunk = part.segments[0].chunks[0];
    let emptied = node(&[]).await;
    let newcomer = node(&CHUNKS).await;

    metadata.state().nodes = vec![(1, emptied.clone())];
    reader.refresh(LIMIT).await.expect("an answer");
    assert_eq!(metadata.loads(), 2);
    assert_eq!(
        code(reader.chunk(&chunks, &part, &chunk).await),
        ErrorCode::Integrity,
        "nobody has it"
    );
    assert_eq!(metadata.loads(), 1);

    metadata.state().nodes = vec![(1, emptied), (2, newcomer)];
    assert_eq!(reader.chunk(&chunks, &part, &chunk).await.expect("moved"), CHUNKS[0]);
    assert_eq!(reader.chunk(&chunks, &part, &chunk).await.expect("moved"), CHUNKS[0]);
    assert_eq!(metadata.loads(), 1, "the newer manifest is kept");

    // a late response must not replace a newer manifest
    metadata.state().version = 0;
    assert!(reader.refresh(LIMIT).await.is_none());
    assert_eq!(reader.manifest().nodes.len(), 2);
}

#[tokio::test]
async fn a_track_that_was_made_anew_is_not_continued_but_its_manifest_is_taken() {
    let (metadata, reader) = start().await;
    metadata.state().content = 1;
    metadata.recode();

    assert_eq!(code(reader.part("v0", 1).await), ErrorCode::Conflict);
    assert_eq!(reader.manifest().version.0, 2, "other tracks are read by the new one");
}

type Answer<T> = Result<Response<T>, Status>;

fn unused<T>() -> Answer<T> {
    Err(Status::unimplemented("not part of the test"))
}

#[tonic::async_trait]
impl Meta for Metadata {
    async fn get_manifest(&self, _: Request<v1::GetManifestRequest>) -> Answer<v1::Manifest> {
        let mut state = self.state();
        state.loads += 1;

        let named = |part: &Part| v1::PartRef {
            hash: part.encode().1.0.to_vec(),
            bytes: 1,
            first_segment: part.first_segment,
            segments: 1,
        };
        let info = v1::TrackInfo {
            name: "v0".to_owned(),
            kind: "video".to_owned(),
            sha256: vec![state.content; 32],
            ..v1::TrackInfo::default()
        };
        let parts = state.parts.iter().map(named).collect();

        let member = |id: u64| LayoutNode {
            id: NodeId(id),
            zone: String::new(),
            weight_milli: 1_000,
            desired_state: DesiredState::In,
        };
        let layout = Layout::new(Epoch(1), vec![member(1)], vec![vec![0]]).expect("valid");
        let nodes = state.nodes.iter().map(|(id, addr)| v1::NodeInfo {
            id: *id,
            addr: addr.clone(),
            ..v1::NodeInfo::default()
        });

        Ok(Response::new(v1::Manifest {
            video: Some(v1::Video { id: VIDEO.to_owned(), ..v1::Video::default() }),
            asset: 7,
            version: state.version,
            scheme: Some(scheme_to_wire(Scheme::Replicate(3))),
            tracks: vec![v1::ManifestTrack {
                info: Some(info),
                parts,
                ..v1::ManifestTrack::default()
            }],
            layouts: vec![v1::Layout::from(&layout)],
            nodes: nodes.collect(),
            ..v1::Manifest::default()
        }))
    }

    async fn get_fragments(
        &self,
        _: Request<v1::GetFragmentsRequest>,
    ) -> Result<Response<v1::GetFragmentsResponse>, Status> {
        Err(Status::unimplemented("not needed here"))
    }

    async fn add_track(
        &self,
        _: Request<v1::AddTrackRequest>,
    ) -> Result<Response<v1::AddTrackResponse>, Status> {
        Err(Status::unimplemented("not needed here"))
    }

    async fn reprocess_video(
        &self,
        _: Request<v1::VideoRef>,
    ) -> Result<Response<v1::ReprocessVideoResponse>, Status> {
        Err(Status::unimplemented("not needed here"))
    }

    async fn remove_track(
        &self,
        _: Request<v1::RemoveTrackRequest>,
    ) -> Result<Response<v1::RemoveTrackResponse>, Status> {
        Err(Status::unimplemented("not needed here"))
    }

    async fn get_part(&self, request: Request<v1::GetPartRequest>) -> Answer<v1::GetPartResponse> {
        let state = self.state();
        let request = request.into_inner();
        let is_there = request.version == state.version && !state.gone.contains(&request.no);
        let found = state.parts.iter().find(|part| is_there && part.index == request.no);
        let gone = || status_from_failure(&Failure::new(ErrorCode::NotFound, "no such part"));
        Ok(Response::new(v1::GetPartResponse { part: found.ok_or_else(gone)?.encode().0 }))
    }

    async fn list_videos(
        &self,
        _: Request<v1::ListVideosRequest>,
    ) -> Answer<v1::ListVideosResponse> {
        unused()
    }

    async fn get_video(&self, _: Request<v1::GetVideoRequest>) -> Answer<v1::VideoDetail> {
        unused()
    }

    async fn edit_video(&self, _: Request<v1::EditVideoRequest>) -> Answer<v1::Video> {
        unused()
    }

    async fn trash_video(&self, _: Request<v1::VideoRef>) -> Answer<v1::Video> {
        unused()
    }

    async fn restore_video(&self, _: Request<v1::VideoRef>) -> Answer<v1::Video> {
        unused()
    }

    async fn purge_video(&self, _: Request<v1::VideoRef>) -> Answer<v1::Video> {
        unused()
    }

    async fn open_client(
        &self,
        _: Request<v1::OpenClientRequest>,
    ) -> Answer<v1::OpenClientResponse> {
        unused()
    }

    async fn close_client(
        &self,
        _: Request<v1::CloseClientRequest>,
    ) -> Answer<v1::CloseClientResponse> {
        unused()
    }

    async fn count_view(&self, _: Request<v1::CountViewRequest>) -> Answer<v1::CountViewResponse> {
        unused()
    }

    async fn set_redundancy(
        &self,
        _: Request<v1::SetRedundancyRequest>,
    ) -> Answer<v1::RedundancyInfo> {
        unused()
    }

    async fn list_redundancy(
        &self,
        _: Request<v1::ListRedundancyRequest>,
    ) -> Answer<v1::ListRedundancyResponse> {
        unused()
    }
}
