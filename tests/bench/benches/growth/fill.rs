//! Fills a cluster with real manifests and real indexes, and with only a few bytes for each chunk.
//!
//! A video has a thousand chunks, in two copies. Its video track is made of holes in sparse
//! superblocks, with hashes that the layout places on the first two nodes. Its original is one small
//! real chunk, of which the third node has a copy. So a backup can copy every video, and the loss of
//! the third node leaves each with something to repair.

use std::{
    collections::BTreeMap,
    fs::File,
    os::unix::fs::FileExt,
    time::{Duration, Instant},
};

use bytes::Bytes;
use futures::{StreamExt, TryStreamExt, stream};
use nix::sys::signal::Signal;
use rand::{RngExt, SeedableRng, rngs::StdRng};
use tokio::runtime::{Handle, Runtime};
use uuid::Uuid;
use vs_client::connect::{
    Connector,
    chunk::{ChunkClient, PutHeaders},
};
use vs_core::{
    hash::Hash,
    id::{AssetId, Ballot, NodeId, UploadId, Version, VideoId},
    layout::{Layout, Scheme},
    manifest::{ChunkRef, ORIGINAL_TRACK, Track, TrackKind},
    media::index::{IndexPage, PAGE_SEGMENTS},
};
use vs_library::folder::FOLDER_TAG;
use vs_wire::v1;
use vsd_core_cluster::cluster::track_builder::{StoredGroup, TrackBuilder};
use vsd_core_engine::{
    storage::{ChunkKey, EngineConfig},
    testing::sparse,
};
use vsd_core_state::{
    meta::{
        Command, UploadBegin,
        table::{NodeSpec, Redundancy, Response, Role, SourceInfo},
    },
    testing::begin,
};
use vsd_meta::bench::LogClient;
use vsd_store::storage::identity::DirIdentity;

use crate::{common::BenchResult, nodes::Nodes};

pub(crate) const VIDEO_CHUNKS: u64 = 1_000;
const HOLES: usize = 999;
const SEGMENT_CHUNKS: usize = 3;
const SEGMENT_US: u64 = 6_000_000;
/// With chunks of 2 MiB, a node would need more open files than many machines allow.
const HOLE_BYTES: u32 = 1 << 20;
const COPIES: u8 = 2;
const THIRD_NODE: NodeId = NodeId(3);
/// Above those that a new node has made itself.
const FIRST_SUPERBLOCK: u32 = 100;

/// Videos that are made at a time.
const CONCURRENCY: usize = 16;
const TIME_LIMIT: Duration = Duration::from_secs(120);
const RETRY_PAUSE: Duration = Duration::from_millis(100);

/// Makes so many videos in a new cluster.
pub(crate) fn fill(runtime: &Runtime, nodes: &mut Nodes, videos: u64) -> BenchResult<()> {
    let (cluster, layout) = runtime.block_on(async {
        let client = nodes.client().await?;
        let status = client.admin().status(v1::StatusRequest::default()).await?.into_inner();
        let answer = client.admin().get_layout(v1::GetLayoutRequest::default()).await?.into_inner();
        BenchResult::Ok((status.cluster_id, Layout::try_from(answer.layout.ok_or("no layout")?)?))
    })?;

    // The chunks come first, or repair would miss them. Assets get the numbers from 1 on.
    for nth in [0, 1] {
        nodes.stop_node(nth, Signal::SIGTERM)?;
        write_superblocks(nodes, nth, &layout, videos)?;
        nodes.start_node(nth)?;
    }

    let addrs: Vec<_> = nodes.servers.iter().map(|server| server.addr.to_string()).collect();
    let addrs: BTreeMap<_, _> = (1..).map(NodeId).zip(addrs).collect();
    runtime.block_on(async {
        let members = addrs.iter().map(|(node, addr)| (*node, addr.as_str()));
        let log = LogClient::new(cluster.parse()?, members, Handle::current());
        let chunks = ChunkClient::new(&Connector::default());
        Filler { log, chunks, addrs: &addrs, layout }.make_videos(videos).await
    })
}

fn is_on_third_node(layout: &Layout, hash: &Hash) -> bool {
    layout.nodes_for(hash, COPIES.into()).contains(&THIRD_NODE)
}

/// The hashes of the video track of an asset.
fn holes_of(layout: &Layout, asset: AssetId) -> impl Iterator<Item = Hash> {
    let mut random = StdRng::seed_from_u64(asset.0);
    let hashes = std::iter::repeat_with(move || Hash(random.random()));
    hashes.filter(|hash| !is_on_third_node(layout, hash)).take(HOLES)
}

fn write_superblocks(nodes: &Nodes, nth: usize, layout: &Layout, videos: u64) -> BenchResult<()> {
    let dir = nodes.chunk_dir(nth);
    let id = DirIdentity::read(&dir)?.and_then(|identity| identity.dir);
    let config = EngineConfig::new(id.ok_or("the chunk directory has no id")?, rand::random());

    let keys_of = |asset| holes_of(layout, asset).map(move |hash| ChunkKey { hash, asset });
    let mut keys = (1..=videos).map(AssetId).flat_map(keys_of).peekable();
    let mut number = FIRST_SUPERBLOCK;
    while keys.peek().is_some() {
        let sparse = sparse::superblock_of(&config, number, HOLE_BYTES, keys.by_ref());
        let file = File::create(dir.join(&sparse.name))?;
        file.write_all_at(&sparse.header, 0)?;
        file.write_all_at(&sparse.footer, sparse.footer_offset)?;
        number += 1;
    }
    Ok(())
}

/// Makes videos by the commands of an upload.
struct Filler<'a> {
    log: LogClient,
    chunks: ChunkClient,
    addrs: &'a BTreeMap<NodeId, String>,
    layout: Layout,
}

/// An upload that has begun.
#[derive(Clone, Copy)]
struct Opened {
    asset: AssetId,
    version: Version,
    ballot: Ballot,
}

impl Filler<'_> {
    /// The uploads belong to a node that never runs, since one that does would resume them.
    async fn make_videos(&self, videos: u64) -> BenchResult<()> {
        let spec = NodeSpec {
            addr: String::new(),
            zone: "default".to_owned(),
            roles: [Role::Uploader].into(),
            version: NodeSpec::own_version(),
        };
        let Response::Node { node, .. } =
            self.propose(Command::NodeJoin { key: Uuid::new_v4(), spec }).await?
        else {
            return Err("the uploader was not registered".into());
        };

        let made = stream::iter(0..videos).map(|nth| self.make_video(node, nth));
        made.buffer_unordered(CONCURRENCY).try_collect::<()>().await?;
        self.propose(Command::NodeRemove { node, layout: None, lost: false, job: None })
            .await
            .map(drop)
    }

    async fn make_video(&self, node: NodeId, nth: u64) -> BenchResult<()> {
        let upload = UploadId::from_random(rand::random());
        let first = UploadBegin {
            upload,
            video: VideoId::from_random(rand::random()),
            node,
            file_name: format!("Video {nth:05}.mp4"),
            title: format!("Video {nth:05}"),
            tags: [(FOLDER_TAG.to_owned(), format!("Folder {}", nth / 100))].into(),
            redundancy: Redundancy::Replicate(COPIES),
            ..begin(0)
        };
        let Response::Opened { asset, version, ballot, .. } =
            self.propose(Command::UploadBegin(Box::new(first))).await?
        else {
            return Err("an upload was not opened".into());
        };
        let opened = Opened { asset, version, ballot };

        let original = self.store_original(opened).await?;
        let Track { sha256, bytes, .. } = original;
        self.propose(Command::UploadReceived { upload, ballot, sha256, bytes }).await?;
        let source = SourceInfo { container: "mp4".to_owned(), ..SourceInfo::default() };
        let track = Box::new(original);
        self.propose(Command::OriginalStored {
            upload,
            ballot,
            source,
            track,
            sidecars: Vec::new(),
        })
        .await?;

        let tracks = vec![self.list_holes(opened).await?];
        self.propose(Command::Commit {
            upload,
            ballot,
            tracks,
            source: None,
            failure: None,
            cause: None,
            sidecars: Vec::new(),
        })
        .await
        .map(drop)
    }

    async fn store_original(&self, opened: Opened) -> BenchResult<Track> {
        let mut contents =
            (0..u64::MAX).map(|attempt| Bytes::from(format!("{} {attempt}", opened.asset)));
        let content = contents.find(|content| is_on_third_node(&self.layout, &Hash::of(content)));
        let content = content.ok_or("the third node has no slot")?;

        let hash = Hash::of(&content);
        for node in self.layout.nodes_for(&hash, COPIES.into()) {
            let headers = PutHeaders::new(node, 0);
            let addr = &self.addrs[&node];
            self.chunks.put(addr, headers, opened.asset, hash, content.clone(), TIME_LIMIT).await?;
        }

        let chunk = ChunkRef { hash, bytes: u32::try_from(content.len())? };
        let original = Track::new(ORIGINAL_TRACK, TrackKind::Original, "mp4");
        self.put_manifest(opened, original, &[(content, chunk)]).await
    }

    /// Makes the video track, with an empty index of fragments so that the leader does not read it.
    async fn list_holes(&self, opened: Opened) -> BenchResult<Track> {
        let hole =
            |hash: Hash| (Bytes::copy_from_slice(&hash.0), ChunkRef { hash, bytes: HOLE_BYTES });
        let holes: Vec<_> = holes_of(&self.layout, opened.asset).map(hole).collect();
        let track = Track {
            width: 1280,
            height: 720,
            fps_milli: 25_000,
            ..Track::new("v0", TrackKind::Video, "h264")
        };
        let track = self.put_manifest(opened, track, &holes).await?;

        let page = |no| IndexPage { track: track.sha256, no, segments: Vec::new() };
        let pages = (0..track.segments.div_ceil(PAGE_SEGMENTS)).map(page).collect();
        self.propose(Command::IndexPut { asset: opened.asset, pages }).await?;
        Ok(track)
    }

    /// Commits the parts of a track. Each chunk has the bytes that count for the hash of the track,
    /// and what the manifest says of it.
    async fn put_manifest(
        &self,
        opened: Opened,
        track: Track,
        chunks: &[(Bytes, ChunkRef)],
    ) -> BenchResult<Track> {
        let Opened { asset, version, ballot } = opened;
        let segment_us = if track.kind == TrackKind::Original { 0 } else { SEGMENT_US };
        let mut builder = TrackBuilder::new(track, ballot, Scheme::Replicate(COPIES));

        let mut parts = Vec::new();
        for (nth, segment) in (0..).zip(chunks.chunks(SEGMENT_CHUNKS)) {
            let bytes = segment.iter().map(|(bytes, _)| bytes.clone()).collect();
            let groups = builder.push_segment(nth * segment_us, segment_us, bytes);
            for (group, (_, chunk)) in groups.into_iter().zip(segment) {
                let stored = StoredGroup { data: vec![*chunk], ..StoredGroup::default() };
                parts.extend(builder.group_stored(group.no, stored));
            }
        }

        let (track, last) = builder.finish();
        for part in parts.into_iter().chain(last) {
            self.propose(Command::PartPut { asset, version, ballot, part: part.bytes }).await?;
        }
        Ok(track)
    }

    /// Proposes an idempotent command to whichever node leads.
    async fn propose(&self, command: Command) -> BenchResult<Response> {
        let end = Instant::now() + TIME_LIMIT;
        loop {
            for node in self.addrs.keys() {
                match self.log.propose(*node, command.clone()).await {
                    Err(failure) if failure.code.is_retryable() && Instant::now() < end => {}
                    answer => return Ok(answer?),
                }
            }
            tokio::time::sleep(RETRY_PAUSE).await;
        }
    }
}
