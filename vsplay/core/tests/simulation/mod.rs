//! A video and a few nodes in simulated time. Every step checks the invariants of the player.

use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};

use vs_core::{
    group::ChunkGroup,
    hash::{ChunkHash, Hash},
    id::{AssetId, Ballot, Epoch, NodeId, Version},
    layout::{DesiredState, Layout, LayoutNode, Scheme},
    limit::CHUNK_BYTES_MAX,
    manifest::{ChunkRef, Part, PartRef, Segment, StripeParity, Track, TrackKind, chunk_lengths},
};
use vsplay_core::{
    event::{
        BufferKey, ChunkIndex, Effect, EndReason, Event, FetchFailure, FetchId, Generation,
        LogMessage, MediaSource,
    },
    placement::Placement,
    player::Player,
    report::Report,
    settings::PlayerSettings,
};

pub(crate) const TICK: Duration = Duration::from_millis(10);
const HALF_A_FRAME: Duration = Duration::from_millis(20);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum NodeMode {
    Up,
    /// Refuses connections.
    Dead,
    /// Accepts and never answers.
    Frozen,
    /// Sends chunks that do not match their hashes.
    Corrupting,
    Empty,
}

/// How chunks are stored: all on every node, or in stripes with each member on its assigned node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum SimScheme {
    Everywhere,
    Striped,
}

const STRIPED: Scheme = Scheme::Erasure { data: 3, parity: 2 };

#[derive(Clone, Debug)]
pub(crate) struct SimNode {
    pub(crate) mode: NodeMode,
    pub(crate) rate_bps: u64,
    pub(crate) latency: Duration,
}

impl SimNode {
    pub(crate) fn new(rate_bps: u64, latency_ms: u64) -> Self {
        Self { mode: NodeMode::Up, rate_bps, latency: Duration::from_millis(latency_ms) }
    }
}

struct Transfer {
    node: NodeId,
    hash: ChunkHash,
    total_bytes: u64,
    sent_bits: u64,
    starts: Duration,
}

#[derive(Clone, Copy, Debug)]
pub(crate) struct TrackShape {
    /// If empty, the track is named by its number.
    pub(crate) name: &'static str,
    pub(crate) lines: u32,
    pub(crate) kind: TrackKind,
    pub(crate) segments: u32,
    pub(crate) segment_s: u64,
    pub(crate) segment_bytes: usize,
    /// Segments in one part of the manifest.
    pub(crate) per_part: usize,
    /// Chunks of equal length are identical.
    pub(crate) repeats: bool,
}

pub(crate) const VIDEO: TrackShape = TrackShape {
    name: "",
    lines: 1080,
    kind: TrackKind::Video,
    segments: 12,
    segment_s: 10,
    segment_bytes: 5_000_000,
    per_part: 5,
    repeats: false,
};
pub(crate) const AUDIO: TrackShape = TrackShape {
    name: "",
    lines: 0,
    kind: TrackKind::Audio,
    segments: 12,
    segment_s: 10,
    segment_bytes: 160_000,
    per_part: 12,
    repeats: false,
};

/// Tracks 0, 2 and 3 are video of 4, 2 and 0.6 Mbit/s, with segments of these lengths; 1 and 4 are
/// audio.
pub(crate) fn ladder(length_s: u32, segments_s: [u32; 3]) -> [TrackShape; 5] {
    let video = |name, lines, segment_s: u32, bytes_per_s: u32| TrackShape {
        name,
        lines,
        segments: length_s / segment_s,
        segment_s: segment_s.into(),
        segment_bytes: (segment_s * bytes_per_s) as usize,
        ..VIDEO
    };
    let audio = |name| TrackShape { name, segments: length_s / 10, ..AUDIO };
    let [high, middle, low] = segments_s;
    [
        video("v0", 1080, high, 500_000),
        audio("a0"),
        video("720p", 720, middle, 250_000),
        video("360p", 360, low, 75_000),
        audio("a1"),
    ]
}

/// A video track is shown from a time until the next one is.
#[derive(Clone, Copy, Debug)]
pub(crate) struct DisplayedTrack {
    pub(crate) track: usize,
    pub(crate) from: Duration,
    fed_to: Duration,
}

fn segment(shape: TrackShape, no: u32) -> Segment {
    let chunk = |(i, bytes): (usize, usize)| {
        let name = if shape.repeats {
            format!("{bytes}")
        } else {
            format!("{:?}{} {no} {i}", shape.kind, shape.name)
        };
        ChunkRef {
            hash: Hash::of(name.as_bytes()),
            bytes: u32::try_from(bytes).expect("a chunk is small"),
        }
    };
    Segment {
        start_us: u64::from(no) * shape.segment_s * 1_000_000,
        duration_us: shape.segment_s * 1_000_000,
        chunks: chunk_lengths(shape.segment_bytes, CHUNK_BYTES_MAX)
            .into_iter()
            .enumerate()
            .map(chunk)
            .collect(),
    }
}

/// The parity of a part; its first stripe has number `stripes`. A single chunk is its own parity.
fn parity(name: &str, stripes: u64, segments: &[Segment]) -> Vec<StripeParity> {
    let chunks: Vec<_> = segments.iter().flat_map(|segment| &segment.chunks).copied().collect();
    let longest = |data: &[ChunkRef]| data.iter().map(|chunk| chunk.bytes).max().expect("a chunk");
    let of = |(stripe, data): (u64, &[ChunkRef])| {
        let computed = |i| ChunkRef {
            hash: Hash::of(format!("{name} {stripe} {i}").as_bytes()),
            bytes: longest(data),
        };
        let chunks = (0..2).map(|i| if data.len() == 1 { data[0] } else { computed(i) }).collect();
        StripeParity { stripe, chunks }
    };
    (stripes..).zip(chunks.chunks(3)).map(of).collect()
}

fn track(shape: TrackShape, name: &str, scheme: SimScheme) -> (Track, Vec<Part>) {
    let name = if shape.name.is_empty() { name } else { shape.name };
    let segments: Vec<_> = (0..shape.segments).map(|no| segment(shape, no)).collect();

    let mut parts = Vec::new();
    let mut first_segment = 0;
    let mut stripes = 0;
    for (no, group) in (0..).zip(segments.chunks(shape.per_part)) {
        let segments = group.to_vec();
        let parity =
            if scheme == SimScheme::Striped { parity(name, stripes, group) } else { vec![] };
        stripes += u64::try_from(parity.len()).expect("few");
        parts.push(Part {
            track: name.to_owned(),
            index: no,
            first_segment,
            segments,
            parity,
            misplaced: vec![],
            recipes: None,
            tiered: None,
        });
        first_segment += u32::try_from(group.len()).expect("few");
    }

    let name_part = |part: &Part| PartRef {
        hash: Hash::of(b"unused"),
        bytes: 1,
        first_segment: part.first_segment,
        segments: u32::try_from(part.segments.len()).expect("few"),
    };
    let track = Track {
        duration_us: u64::from(shape.segments) * shape.segment_s * 1_000_000,
        bytes: segments.iter().map(Segment::bytes).sum(),
        segments: shape.segments,
        height: shape.lines,
        ballot: Ballot(1),
        parts: parts.iter().map(name_part).collect(),
        ..Track::new(name, shape.kind, "h264")
    };
    (track, parts)
}

pub(crate) struct PlayerSim {
    pub(crate) now: Duration,
    /// Long playbacks take fewer steps.
    pub(crate) ticks_per_s: u32,
    pub(crate) player: Player,
    pub(crate) nodes: BTreeMap<NodeId, SimNode>,
    /// Whether metadata is available.
    pub(crate) metadata: bool,
    /// Whether the outputs consume what they are fed.
    pub(crate) outputs: bool,
    pub(crate) ended: Option<EndReason>,
    pub(crate) notes: Vec<LogMessage>,
    /// Everything fed since the last restart of the outputs, by track.
    pub(crate) fed: Vec<Vec<ChunkIndex>>,
    /// Since the last restart.
    pub(crate) shown: Vec<DisplayedTrack>,
    pub(crate) parts_asked: usize,
    pub(crate) restarts: Vec<Duration>,
    pub(crate) cancelled: u64,
    pub(crate) views: u64,
    /// The current placement.
    pub(crate) placement: Placement,
    /// A newer placement that the player has to reload.
    pub(crate) newer: Option<Placement>,
    /// Number of rebuilt chunks.
    pub(crate) rebuilt: u64,
    pub(crate) asked: Vec<(NodeId, ChunkIndex)>,
    settings: PlayerSettings,
    pub(crate) parts: Vec<Vec<Part>>,
    sizes: BTreeMap<ChunkHash, u64>,
    /// The chunks of each node; none if every node has all.
    stored: Option<BTreeSet<(NodeId, ChunkHash)>>,
    transfers: BTreeMap<FetchId, Transfer>,
    /// Buffered chunks, by their hashes.
    verified: BTreeMap<BufferKey, ChunkHash>,
    requested: BTreeMap<FetchId, ChunkHash>,
    generation: Generation,
    unconsumed: Vec<(ChunkIndex, Generation)>,
    events: Vec<Event>,
}

impl PlayerSim {
    pub(crate) fn new(
        settings: PlayerSettings,
        shapes: &[TrackShape],
        nodes: Vec<SimNode>,
    ) -> Self {
        Self::with(settings, shapes, nodes, SimScheme::Everywhere)
    }

    /// Shapes after the second are alternatives. Node 1 is in zone `z1`, and so on.
    pub(crate) fn with(
        settings: PlayerSettings,
        shapes: &[TrackShape],
        nodes: Vec<SimNode>,
        scheme: SimScheme,
    ) -> Self {
        let named =
            shapes.iter().enumerate().map(|(i, shape)| track(*shape, &format!("t{i}"), scheme));
        let (mut tracks, parts): (Vec<_>, Vec<_>) = named.unzip();
        let alternatives = tracks.split_off(shapes.len().min(2));

        let ids: Vec<_> = (1..=u64::try_from(nodes.len()).expect("few")).map(NodeId).collect();
        let in_layout = |id: &NodeId| LayoutNode {
            id: *id,
            zone: format!("z{}", id.0),
            weight_milli: 1000,
            desired_state: DesiredState::In,
        };
        let count = u16::try_from(ids.len()).expect("few");
        let slots =
            (0..8).map(|slot| (0..count.min(5)).map(|i| (slot + i) % count).collect()).collect();
        let layout =
            Layout::new(Epoch(1), ids.iter().map(in_layout).collect(), slots).expect("valid");

        let media = parts
            .iter()
            .flatten()
            .flat_map(|part: &Part| &part.segments)
            .flat_map(|segment| &segment.chunks);
        let parity =
            parts.iter().flatten().flat_map(|part| &part.parity).flat_map(|stripe| &stripe.chunks);
        let sizes = media.chain(parity).map(|chunk| (chunk.hash, u64::from(chunk.bytes))).collect();

        let groups = parts.iter().flatten().flat_map(|part| part.groups(AssetId(1), STRIPED));
        let placed = |group: ChunkGroup| {
            group
                .replica_locations(&layout)
                .map(|(node, chunk)| (node, chunk.hash))
                .collect::<Vec<_>>()
        };
        let stored = (scheme == SimScheme::Striped).then(|| groups.flat_map(placed).collect());

        let source = MediaSource {
            asset: AssetId(1),
            tracks,
            alternatives,
            placement: Placement {
                asset: AssetId(1),
                version: Version(1),
                scheme: if scheme == SimScheme::Striped { STRIPED } else { Scheme::Replicate(3) },
                layouts: vec![layout],
                nodes: ids.clone(),
                unavailable: vec![],
            },
            connect: Duration::from_millis(1),
        };

        Self {
            now: Duration::ZERO,
            ticks_per_s: 100,
            placement: source.placement.clone(),
            player: Player::new(settings.clone(), source),
            nodes: ids.into_iter().zip(nodes).collect(),
            metadata: true,
            outputs: true,
            ended: None,
            notes: vec![],
            fed: vec![vec![]; shapes.len()],
            shown: vec![],
            parts_asked: 0,
            restarts: vec![],
            cancelled: 0,
            views: 0,
            newer: None,
            rebuilt: 0,
            asked: vec![],
            settings,
            parts,
            sizes,
            stored,
            transfers: BTreeMap::new(),
            verified: BTreeMap::new(),
            requested: BTreeMap::new(),
            generation: 0,
            unconsumed: vec![],
            events: vec![],
        }
    }

    /// Removes the parity from all parts, as if the video were replicated. Returns the parts as
    /// they were.
    pub(crate) fn forget_parity(&mut self) -> Vec<Vec<Part>> {
        let coded = self.parts.clone();
        self.parts.iter_mut().flatten().for_each(|part| part.parity.clear());
        coded
    }

    pub(crate) fn node(&mut self, id: u64) -> &mut SimNode {
        self.nodes.get_mut(&NodeId(id)).expect("there")
    }

    /// Plays to the end, where all memory must be free again.
    #[track_caller]
    pub(crate) fn complete(&mut self) -> Report {
        self.run(Duration::from_secs(1_500));
        assert_eq!(self.ended, Some(EndReason::Completed), "{:?}", self.player.snapshot(self.now));
        assert_eq!(self.player.reserved_bytes(), 0, "held: {:?}", self.verified.keys());
        self.report()
    }

    /// Runs for `span`, or until the playback ends.
    pub(crate) fn run(&mut self, span: Duration) {
        let until = self.now + span;
        while self.now < until && self.ended.is_none() {
            self.now += Duration::from_secs(1) / self.ticks_per_s;
            self.transfer();
            if self.outputs {
                let consumed = std::mem::take(&mut self.unconsumed);
                self.events.extend(
                    consumed.into_iter().map(|(at, generation)| Event::Consumed { at, generation }),
                );
            }
            let mut events = std::mem::take(&mut self.events);
            events.push(Event::Tick);
            events.into_iter().for_each(|event| self.send(event));
        }
    }

    pub(crate) fn send(&mut self, event: Event) {
        if let Event::ChunkDone { fetch } | Event::Rebuilt { fetch } = &event {
            let hash = self.requested.remove(fetch).expect("a requested chunk");
            self.verified.extend(self.player.fetch_target(*fetch).map(|piece| (piece, hash)));
        }

        let mut effects = Vec::new();
        self.player.step(self.now, event, &mut effects);
        effects.into_iter().for_each(|effect| self.run_effect(effect));

        // The player must keep to its limits after every event.
        let held: u64 = self.verified.values().map(|hash| self.sizes[hash]).sum();
        assert!(held <= self.player.reserved_bytes(), "{held} bytes held");
        assert!(self.transfers.len() <= self.settings.concurrency, "too many in flight");
        assert!(
            self.player.reserved_bytes() <= self.settings.memory_bytes_max,
            "over the memory cap"
        );

        // Everything that was played must have been fed.
        let mut played_to = self.player.position();
        for shown in self.shown.iter().rev() {
            let end = Duration::from_micros(self.player.track(shown.track).duration_us);
            assert!(
                played_to.min(end) <= shown.fed_to,
                "a gap in the picture before {played_to:?}: {:?}",
                self.shown
            );
            played_to = played_to.min(shown.from);
        }
    }

    fn transfer(&mut self) {
        for (id, node) in &self.nodes {
            let open = |(_, t): &(&FetchId, &mut Transfer)| t.node == *id && t.starts <= self.now;
            let mut active: Vec<_> = self.transfers.iter_mut().filter(open).collect();
            let share = node.rate_bps
                / u64::from(self.ticks_per_s)
                / u64::try_from(active.len().max(1)).expect("few");

            for (fetch, transfer) in &mut active {
                let fetch = **fetch;
                if self
                    .stored
                    .as_ref()
                    .is_some_and(|stored| !stored.contains(&(*id, transfer.hash)))
                    && node.mode == NodeMode::Up
                {
                    self.events.push(Event::ChunkFailed { fetch, why: FetchFailure::Absent });
                    continue;
                }

                match node.mode {
                    NodeMode::Dead => self
                        .events
                        .push(Event::ChunkFailed { fetch, why: FetchFailure::Unavailable }),
                    NodeMode::Empty => {
                        self.events.push(Event::ChunkFailed { fetch, why: FetchFailure::Absent })
                    }
                    NodeMode::Frozen => {}
                    NodeMode::Up | NodeMode::Corrupting => {
                        transfer.sent_bits += share;
                        let bytes = transfer.sent_bits / 8;
                        if bytes < transfer.total_bytes {
                            self.events.push(Event::ChunkProgress { fetch, bytes });
                        } else if node.mode == NodeMode::Up {
                            self.events.push(Event::ChunkDone { fetch });
                        } else {
                            self.events
                                .push(Event::ChunkFailed { fetch, why: FetchFailure::Corrupt });
                        }
                    }
                }
            }
        }

        for event in &self.events {
            if let Event::ChunkDone { fetch } | Event::ChunkFailed { fetch, .. } = event {
                self.transfers.remove(fetch);
            }
        }
    }

    fn run_effect(&mut self, effect: Effect) {
        match effect {
            Effect::FetchPart { track, no } => {
                self.parts_asked += 1;
                self.events.push(self.part(track, no));
            }
            Effect::FetchChunk { fetch, at, key, hash, node } => {
                assert!(!self.verified.contains_key(&key), "fetched although buffered: {key:?}");
                self.asked.push((node, at));
                let starts = self.now + self.nodes[&node].latency;
                let total_bytes = self.sizes[&hash];
                self.requested.insert(fetch, hash);
                self.transfers
                    .insert(fetch, Transfer { node, hash, total_bytes, sent_bits: 0, starts });
            }
            Effect::Rebuild { fetch, at, group, member, from } => {
                let members: BTreeSet<_> = from.iter().map(|(member, _)| *member).collect();
                let enough = if members.contains(&member) { 1 } else { group.data_count };
                assert_eq!(
                    (from.len(), members.len()),
                    (enough, enough),
                    "as many as needed, and distinct"
                );
                let is_held = |(member, piece): &(usize, BufferKey)| {
                    self.verified.get(piece) == Some(&group.members[*member].hash)
                };
                assert!(
                    from.iter().all(is_held),
                    "rebuilt from chunks that are not held: {from:?}"
                );

                let chunk = self.segment(at).chunks[at.chunk as usize];
                assert_eq!(group.members[member], chunk, "another chunk is rebuilt");

                self.rebuilt += 1;
                self.requested.insert(fetch, chunk.hash);
                self.events.push(Event::Rebuilt { fetch });
            }
            Effect::CancelFetch { fetch } => {
                self.cancelled += u64::from(self.transfers.remove(&fetch).is_some());
            }
            Effect::Restart { generation, position, tracks } => {
                let videos = tracks
                    .into_iter()
                    .filter(|track| self.player.track(*track).kind == TrackKind::Video);
                self.shown = videos
                    .map(|track| DisplayedTrack { track, from: position, fed_to: position })
                    .collect();
                self.generation = generation;
                self.restarts.push(position);
                self.fed.iter_mut().for_each(Vec::clear);
            }
            Effect::Feed { at, generation } => self.feed(at, generation),
            Effect::Release { key } => {
                assert!(
                    self.verified.remove(&key).is_some(),
                    "released although not held: {key:?}"
                );
            }
            Effect::Ping { node } => self.events.push(match self.nodes[&node].mode {
                NodeMode::Dead | NodeMode::Frozen => Event::PingFailed { node },
                _ => Event::Pong { node, latency: self.nodes[&node].latency },
            }),
            Effect::ReloadPlacement => {
                self.events.push(Event::PlacementReloaded(self.newer.take().map(Box::new)))
            }
            Effect::Switch { track, from } => {
                assert!(from >= self.player.position(), "a switch in the past");
                self.fed[track].clear();
                self.shown.retain(|shown| shown.from < from);
                self.shown.push(DisplayedTrack { track, from, fed_to: from });
            }
            Effect::CountView => self.views += 1,
            Effect::Log(note) => self.notes.push(note),
            Effect::Finish(ending) => self.ended = Some(ending),
        }
    }

    fn part(&self, track: usize, no: u32) -> Event {
        let at = usize::try_from(no).expect("small");
        match self.metadata {
            true => Event::PartLoaded { track, part: Box::new(self.parts[track][at].clone()) },
            false => Event::PartFailed { track, no, is_permanent: false },
        }
    }

    fn feed(&mut self, at: ChunkIndex, generation: Generation) {
        assert_eq!(generation, self.generation, "fed from an old position");
        assert!(
            self.verified.contains_key(&BufferKey::Media(at)),
            "fed without being verified: {at:?}"
        );

        let fed = &mut self.fed[at.track];
        if let Some(last) = fed.last() {
            let next = (last.segment, last.chunk + 1) == (at.segment, at.chunk);
            let next_segment = (last.segment + 1, 0) == (at.segment, at.chunk);
            assert!(next || next_segment, "{at:?} after {last:?}");
        } else {
            assert_eq!(at.chunk, 0, "outputs start with a whole segment");
        }
        fed.push(at);
        self.unconsumed.push((at, generation));

        if self.player.track(at.track).kind == TrackKind::Video {
            let segment = self.segment(at);
            let [start, end] = [at.chunk, at.chunk + 1].map(|chunks| {
                let bytes: u64 = segment.chunks[..chunks as usize]
                    .iter()
                    .map(|chunk| u64::from(chunk.bytes))
                    .sum();
                Duration::from_micros(
                    segment.start_us + segment.duration_us * bytes / segment.bytes(),
                )
            });

            let shown = self
                .shown
                .iter_mut()
                .rfind(|shown| shown.track == at.track)
                .expect("a track that is shown");
            assert!(start <= shown.fed_to + HALF_A_FRAME, "a gap between {shown:?} and {at:?}");
            shown.fed_to = shown.fed_to.max(end);
        }
    }

    fn segment(&self, at: ChunkIndex) -> &Segment {
        let part = self.parts[at.track]
            .iter()
            .rfind(|part| part.first_segment <= at.segment)
            .expect("there");
        &part.segments[(at.segment - part.first_segment) as usize]
    }

    pub(crate) fn report(&self) -> Report {
        self.player.report(self.now, vec![])
    }

    /// Whether every chunk of every track was fed.
    pub(crate) fn fed_all(&self) -> bool {
        let chunks = |parts: &Vec<Part>| {
            parts.iter().flat_map(|p| &p.segments).map(|s| s.chunks.len()).sum::<usize>()
        };
        self.parts.iter().zip(&self.fed).all(|(parts, fed)| chunks(parts) == fed.len())
    }
}
