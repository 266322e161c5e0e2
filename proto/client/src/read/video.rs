//! The manifest of a video: its tracks, its parts, and which nodes have its chunks.

use std::{
    collections::{BTreeMap, HashMap},
    fmt::Debug,
    sync::{Arc, Mutex},
    time::{Duration, Instant},
};

use bytes::Bytes;
use futures::{FutureExt, future::BoxFuture};
use tokio::sync::OnceCell;
use vs_core::{
    derived::rebuild::{DerivedOriginal, StoredChunks},
    error::{ErrorCode, Failure},
    hash::Hash,
    id::{AssetId, NodeId, Version, VideoId},
    layout::{Layout, Scheme},
    manifest::{ChunkRef, Part, PartRef, Track},
    read::{
        ReadContext, ReadPlan,
        chunk_list::{ChunkList, ListedChunk},
        salvage::SalvagedChunk,
    },
    state::NodeState,
    sync::lock,
};
use vs_library::{
    marks::{Mark, Skips},
    watching::Languages,
};
use vs_wire::v1;

use super::{derived::OriginalRebuilder, gather::read_group};
use crate::connect::{channel::Client, chunk::ChunkClient, failover::FailoverClient};

/// How long a node that did not answer is asked last.
const UNRESPONSIVE_FOR: Duration = Duration::from_secs(30);

/// Where manifests and their parts come from: the cluster over gRPC, or the node that this runs in.
pub trait ManifestSource: Debug + Send + Sync {
    /// As the RPC `GetManifest`.
    fn load_manifest(
        &self,
        request: v1::GetManifestRequest,
        deadline: Duration,
    ) -> BoxFuture<'_, Result<v1::Manifest, Failure>>;

    /// As the RPC `GetPart`.
    fn load_part(
        &self,
        request: v1::GetPartRequest,
        deadline: Duration,
    ) -> BoxFuture<'_, Result<Vec<u8>, Failure>>;
}

impl ManifestSource for FailoverClient {
    fn load_manifest(
        &self,
        request: v1::GetManifestRequest,
        deadline: Duration,
    ) -> BoxFuture<'_, Result<v1::Manifest, Failure>> {
        let ask = crate::rpc!(meta.get_manifest);
        Box::pin(async move { Ok(self.query(deadline, request, ask).await?.value) })
    }

    fn load_part(
        &self,
        request: v1::GetPartRequest,
        deadline: Duration,
    ) -> BoxFuture<'_, Result<Vec<u8>, Failure>> {
        let ask = crate::rpc!(meta.get_part);
        Box::pin(async move { Ok(self.query(deadline, request, ask).await?.value.part) })
    }
}

/// The manifest of one video. Parts are read when they are needed.
#[derive(Clone, Debug)]
pub struct VideoManifest {
    pub video: v1::Video,
    pub id: VideoId,
    pub asset: AssetId,
    pub version: Version,
    pub scheme: Scheme,
    pub tracks: Vec<Track>,
    /// Tracks that are stored only for a derived original.
    pub hidden: Vec<Track>,
    pub chapters: Vec<v1::Chapter>,
    pub marks: Vec<Mark>,
    /// The kinds of marks that the caller skips without being asked.
    pub skips: Skips,
    /// The caller's. `None` if the library remembers neither languages nor positions.
    pub languages: Option<Languages>,
    /// From the epoch that places the asset to the current one.
    pub layouts: Vec<Layout>,
    pub nodes: HashMap<NodeId, v1::NodeInfo>,
    /// The time since the responding node was last in sync. Set only for a stale read.
    pub age: Option<Duration>,
    /// The last parts of a live stream's tracks, which come with the manifest because they still change.
    last_parts: Vec<Vec<u8>>,
    source: Arc<dyn ManifestSource>,
    deadline: Duration,
    /// Nodes that did not answer for a chunk, and when.
    unresponsive: Arc<Mutex<HashMap<NodeId, Instant>>>,
    /// Loaded with the first chunk of a derived original.
    rebuilder: Arc<OnceCell<OriginalRebuilder>>,
}

/// The stored chunks of a video, fetched from its nodes.
struct FromNodes<'a> {
    manifest: &'a VideoManifest,
    chunks: &'a ChunkClient,
}

impl StoredChunks for FromNodes<'_> {
    async fn read(&self, listed: &ListedChunk) -> Result<Bytes, Failure> {
        self.manifest.stored_chunk(self.chunks, &listed.part, &listed.chunk).await
    }
}

/// A chunk and its place in the video.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TrackChunk {
    pub track: String,
    /// Number within the track; none for parity.
    pub segment: Option<u32>,
    pub chunk: ChunkRef,
    pub is_in_tier: bool,
}

impl VideoManifest {
    /// Loads the manifest from one node. `name` is an id, a unique prefix of one, or a title.
    ///
    /// # Errors
    /// As for [`load_from`](Self::load_from).
    pub async fn load(
        client: &Client,
        name: &str,
        stale: bool,
        deadline: Duration,
    ) -> Result<Self, Failure> {
        Self::load_from(&FailoverClient::single_node(client.clone()), name, stale, deadline).await
    }

    /// Loads a video's manifest from any node of the cluster. Later requests for its parts fail over in the same way.
    ///
    /// # Errors
    /// The server's, or `Integrity` when the manifest is inconsistent.
    #[inline(never)]
    pub fn load_from<'a>(
        cluster: &'a FailoverClient,
        name: &'a str,
        stale: bool,
        deadline: Duration,
    ) -> BoxFuture<'a, Result<Self, Failure>> {
        Box::pin(
            async move { Self::load_by(Arc::new(cluster.clone()), name, stale, deadline).await },
        )
    }

    async fn load_by(
        source: Arc<dyn ManifestSource>,
        name: &str,
        stale: bool,
        deadline: Duration,
    ) -> Result<Self, Failure> {
        let consistency =
            if stale { v1::Consistency::Stale } else { v1::Consistency::Linearizable };
        let request =
            v1::GetManifestRequest { video: name.to_owned(), consistency: consistency.into() };
        let manifest = source.load_manifest(request, deadline).await?;
        Self::from_wire(manifest, source, deadline)
    }

    /// Checks a manifest. Its parts and its later versions come from `source`.
    ///
    /// # Errors
    /// `Integrity` when it is inconsistent.
    pub fn from_wire(
        manifest: v1::Manifest,
        source: Arc<dyn ManifestSource>,
        deadline: Duration,
    ) -> Result<Self, Failure> {
        let invalid = |error: vs_wire::InvalidMessage| invalid_manifest(&error.to_string());
        let video = manifest.video.ok_or_else(|| invalid_manifest("the manifest has no video"))?;

        let parse_tracks = |tracks: Vec<v1::ManifestTrack>| {
            tracks.into_iter().map(Track::try_from).collect::<Result<_, _>>().map_err(invalid)
        };
        let pictures = manifest.poster.into_iter().chain(manifest.artwork);
        let tracks = parse_tracks(
            manifest.tracks.into_iter().chain(manifest.growing).chain(pictures).collect(),
        )?;
        let hidden = parse_tracks(manifest.hidden)?;
        let layouts = manifest
            .layouts
            .into_iter()
            .map(Layout::try_from)
            .collect::<Result<_, _>>()
            .map_err(invalid)?;

        Ok(Self {
            id: video.id.parse().map_err(|_| invalid_manifest("the video has no id"))?,
            video,
            asset: AssetId(manifest.asset),
            version: Version(manifest.version),
            scheme: vs_wire::scheme_from_wire(manifest.scheme).map_err(invalid)?,
            tracks,
            hidden,
            languages: manifest.languages.map(Into::into),
            chapters: manifest.chapters,
            marks: manifest.marks.iter().map(Into::into).collect(),
            skips: manifest.skips.unwrap_or_default().into(),
            layouts,
            nodes: manifest.nodes.into_iter().map(|node| (NodeId(node.id), node)).collect(),
            age: manifest.age_ms.map(Duration::from_millis),
            source,
            deadline,
            last_parts: manifest.last_parts,
            unresponsive: Arc::default(),
            rebuilder: Arc::default(),
        })
    }

    /// Loads the manifest again, and keeps which nodes did not answer lately.
    pub(crate) async fn reload(&self, stale: bool, deadline: Duration) -> Result<Self, Failure> {
        let loaded =
            Self::load_by(self.source.clone(), &self.id.to_string(), stale, deadline).await?;
        Ok(Self { deadline: self.deadline, unresponsive: self.unresponsive.clone(), ..loaded })
    }

    #[must_use]
    pub fn track(&self, name: &str) -> Option<&Track> {
        self.tracks.iter().find(|track| track.name == name)
    }

    /// The tracks whose chunks are on nodes: with the hidden ones, and without a derived original.
    pub fn stored_tracks(&self) -> impl Iterator<Item = &Track> {
        self.tracks.iter().chain(&self.hidden).filter(|track| !track.is_derived())
    }

    /// The track of this name, even if it is hidden.
    #[must_use]
    pub fn any_track(&self, name: &str) -> Option<&Track> {
        self.track(name).or_else(|| self.hidden.iter().find(|track| track.name == name))
    }

    /// Part `no` of a track, checked against its hash in the manifest.
    ///
    /// # Errors
    /// The server's; `Integrity` when the response is not that part.
    #[inline(never)]
    pub fn part<'a>(&'a self, track: &'a Track, no: u32) -> BoxFuture<'a, Result<Part, Failure>> {
        Box::pin(async move {
            let named = usize::try_from(no).ok().and_then(|no| track.parts.get(no));
            let PartRef { hash, .. } =
                *named.ok_or_else(|| invalid_manifest("a part is past the end of the track"))?;

            let request = v1::GetPartRequest {
                asset: self.asset.0,
                version: self.version.0,
                ballot: track.ballot.0,
                track: track.name.clone(),
                no,
            };
            let bytes = match self.last_parts.iter().find(|bytes| Hash::of(bytes) == hash) {
                Some(bytes) => bytes.clone(),
                None => self.source.load_part(request, self.deadline).await?,
            };

            if Hash::of(&bytes) != hash {
                let why = format!(
                    "part {no} of track {} does not match its hash in the manifest",
                    track.name
                );
                return Err(invalid_manifest(&why));
            }

            let part =
                Part::decode(&bytes).map_err(|error| invalid_manifest(&error.to_string()))?;
            if part.track != track.name || part.index != no {
                return Err(invalid_manifest(&format!(
                    "part {no} of track {} has the header of a different part",
                    track.name
                )));
            }
            Ok(part)
        })
    }

    /// All stored chunks in play order, track by track. The parity of a part follows its segments.
    ///
    /// # Errors
    /// As for [`part`](Self::part).
    #[inline(never)]
    pub fn chunks(&self) -> BoxFuture<'_, Result<Vec<TrackChunk>, Failure>> {
        Box::pin(async move {
            let mut all = Vec::new();
            for track in self.stored_tracks() {
                for no in 0..u32::try_from(track.parts.len()).unwrap_or(u32::MAX) {
                    let part = self.part(track, no).await?;
                    for (number, segment) in (part.first_segment..).zip(&part.segments) {
                        for chunk in &segment.chunks {
                            all.push(TrackChunk {
                                track: track.name.clone(),
                                segment: Some(number),
                                chunk: *chunk,
                                is_in_tier: part.tiered.is_some(),
                            });
                        }
                    }
                    for chunk in part.parity.iter().flat_map(|stripe| &stripe.chunks) {
                        all.push(TrackChunk {
                            track: track.name.clone(),
                            segment: None,
                            chunk: *chunk,
                            is_in_tier: false,
                        });
                    }
                }
            }
            Ok(all)
        })
    }

    /// The chunks that the video's layout places on one node.
    ///
    /// # Errors
    /// As for [`part`](Self::part).
    #[inline(never)]
    pub fn chunks_on(&self, node: NodeId) -> BoxFuture<'_, Result<Vec<ChunkRef>, Failure>> {
        Box::pin(async move {
            let Some(layout) = self.layouts.iter().min_by_key(|layout| layout.epoch) else {
                return Ok(Vec::new());
            };

            let mut placed = Vec::new();
            for track in self.stored_tracks() {
                for no in 0..u32::try_from(track.parts.len()).unwrap_or(u32::MAX) {
                    let part = self.part(track, no).await?;
                    for group in part.groups(self.asset, self.scheme) {
                        let locations = group.replica_locations(layout);
                        placed.extend(
                            locations
                                .filter(|(holder, _)| *holder == node)
                                .map(|(_, chunk)| *chunk),
                        );
                    }
                }
            }
            Ok(placed)
        })
    }

    /// The nodes to ask for a chunk, the best first.
    #[must_use]
    pub fn holders(&self, part: &Part, chunk: &ChunkRef) -> Vec<NodeId> {
        let (group, member) = part.group_of(self.asset, self.scheme, chunk);
        let nodes = self.node_ids();
        let known = ReadContext {
            layouts: &self.layouts,
            nodes: &nodes,
            unavailable: &[],
            misplaced: &part.misplaced,
        };
        ReadPlan::new(&group, member, &known).nodes
    }

    fn node_ids(&self) -> Vec<NodeId> {
        let mut ids: Vec<_> = self.nodes.keys().copied().collect();
        ids.sort_unstable();
        ids
    }

    /// Reads a chunk from any node that has it, or rebuilds it: from its stripe, or from the other
    /// tracks if it is derived.
    ///
    /// # Errors
    /// `Integrity` when too few intact members are left, `Unreachable` when nodes that may have
    /// them do not answer.
    #[inline(never)]
    pub fn chunk<'a>(
        &'a self,
        chunks: &'a ChunkClient,
        part: &'a Part,
        chunk: &'a ChunkRef,
    ) -> BoxFuture<'a, Result<Bytes, Failure>> {
        Box::pin(async move {
            if !part.is_derived() {
                return self.stored_chunk(chunks, part, chunk).await;
            }

            let rebuilder =
                self.rebuilder.get_or_try_init(|| self.load_rebuilder(&part.track)).await?;
            let stored = FromNodes { manifest: self, chunks };
            rebuilder.chunk(*chunk, &stored, chunks.check).boxed().await
        })
    }

    /// Returns what is left of a chunk that cannot be read. `chunks` has to check each chunk.
    ///
    /// # Errors
    /// When a read fails in a way that `is_gap` does not accept.
    #[inline(never)]
    pub fn salvage<'a>(
        &'a self,
        chunks: &'a ChunkClient,
        part: &'a Part,
        chunk: &'a ChunkRef,
        is_gap: fn(&Failure) -> bool,
    ) -> BoxFuture<'a, Result<SalvagedChunk, Failure>> {
        Box::pin(async move {
            if !part.is_derived() {
                return Ok(SalvagedChunk::lost(part, chunk));
            }

            let rebuilder =
                self.rebuilder.get_or_try_init(|| self.load_rebuilder(&part.track)).await?;
            let stored = FromNodes { manifest: self, chunks };
            match rebuilder.salvage(chunk, &stored, is_gap).boxed().await {
                Err(failure) if is_gap(&failure) => Ok(SalvagedChunk::lost(part, chunk)),
                salvaged => salvaged,
            }
        })
    }

    /// Loads the parts of a derived track, and of all that it is rebuilt from.
    async fn load_rebuilder(&self, name: &str) -> Result<OriginalRebuilder, Failure> {
        let find = |name: &str| {
            self.any_track(name).ok_or_else(|| invalid_manifest(&format!("it has no track {name}")))
        };
        let original = find(name)?;

        let mut lists = BTreeMap::new();
        for name in DerivedOriginal::needed_tracks(original) {
            let track = find(name)?;
            let list: &mut ChunkList = lists.entry(name.to_owned()).or_default();
            for no in 0..u32::try_from(track.parts.len()).unwrap_or(u32::MAX) {
                list.push(self.part(track, no).await?);
            }
        }
        OriginalRebuilder::new(original, &lists)
    }

    async fn stored_chunk(
        &self,
        chunks: &ChunkClient,
        part: &Part,
        chunk: &ChunkRef,
    ) -> Result<Bytes, Failure> {
        let (group, member) = part.group_of(self.asset, self.scheme, chunk);
        let nodes = self.node_ids();
        let unavailable = self.unavailable_nodes();
        let known = ReadContext {
            layouts: &self.layouts,
            nodes: &nodes,
            unavailable: &unavailable,
            misplaced: &part.misplaced,
        };

        let addr_of = |id| self.nodes.get(&id).map(|node| node.addr.clone());
        let gathered = read_group(chunks, self.asset, &group, &[member], &known, addr_of).await;
        self.mark_unresponsive(&gathered.unavailable);
        gathered.members.map(|members| members.into_iter().next().unwrap_or_default())
    }

    /// Nodes that the cluster reports as down or removed, and those that did not answer here
    /// lately.
    #[must_use]
    pub fn unavailable_nodes(&self) -> Vec<NodeId> {
        let unresponsive = lock(&self.unresponsive);
        let is_unresponsive = |id: &NodeId| {
            unresponsive.get(id).is_some_and(|since| since.elapsed() < UNRESPONSIVE_FOR)
        };
        let is_up = |node: &v1::NodeInfo| {
            !matches!(node.status(), NodeState::Suspect | NodeState::Down | NodeState::Out)
        };

        self.nodes
            .iter()
            .filter(|(id, node)| !is_up(node) || is_unresponsive(id))
            .map(|(id, _)| *id)
            .collect()
    }

    fn mark_unresponsive(&self, nodes: &[NodeId]) {
        let mut unresponsive = lock(&self.unresponsive);
        unresponsive.extend(nodes.iter().map(|id| (*id, Instant::now())));
    }
}

fn invalid_manifest(why: &str) -> Failure {
    Failure::new(ErrorCode::Integrity, "the manifest is inconsistent").because(why)
}
