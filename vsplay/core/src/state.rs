//! Everything the player remembers. [`Player::step`] is its only writer; the other files hold the
//! rules it applies.

use std::{
    collections::{BTreeMap, BTreeSet, VecDeque},
    time::Duration,
};

use vs_core::{
    group::ChunkGroup,
    id::{AssetId, NodeId},
    manifest::{Track, TrackKind},
    read::{GroupRead, MemberRequest},
};

use crate::{
    buffer::{BufferSlot, TrackBuffer},
    clock::{Bounds, Phase, PlayClock},
    event::{BufferKey, ChunkIndex, FetchId, Generation, MediaSource, StripeIndex},
    node::NodeTable,
    picker::NodePicker,
    placement::Placement,
    settings::PlayerSettings,
    throughput::Throughput,
    timeline::{Cursor, TrackTimeline},
};

/// A video being played.
#[derive(Debug)]
pub struct Player {
    pub(crate) settings: PlayerSettings,
    pub(crate) placement: Placement,
    pub(crate) tracks: Vec<TrackBuffer>,
    pub(crate) nodes: NodeTable,
    pub(crate) picker: Box<dyn NodePicker>,
    /// The height of the picture on the screen in pixels; `u32::MAX` while unknown.
    pub(crate) screen_lines: u32,
    pub(crate) is_prefetching: bool,
    pub(crate) fetches: BTreeMap<FetchId, Fetch>,
    /// Stripes that are read to rebuild chunks that no node returns.
    pub(crate) stripes: BTreeMap<StripeIndex, StripeRead>,
    /// The latest fetches that succeeded, for display.
    pub(crate) recent: VecDeque<Fetch>,
    pub(crate) clock: PlayClock,
    pub(crate) throughput: Throughput,
    pub(crate) counters: Counters,
    /// Bytes that are buffered or requested, or set aside for stripe reads.
    pub(crate) reserved_bytes: u64,
    /// The next chunk does not fit into the memory limit.
    pub(crate) is_memory_full: bool,
    pub(crate) asset: AssetId,
    pub(crate) connect: Duration,
    pub(crate) next_fetch: u64,
    pub(crate) generation: Generation,
    pub(crate) parts: PartQueue,
    /// When something useful last happened; timeouts are measured from here.
    pub(crate) last_progress: Duration,
    /// None before the first step.
    pub(crate) last_step: Option<Duration>,
    pub(crate) placement_reload: PlacementReload,
    pub(crate) is_view_counted: bool,
}

impl Player {
    /// Creates a player. It does nothing until its first step.
    #[must_use]
    pub fn new(settings: PlayerSettings, source: MediaSource) -> Self {
        let selected = source.tracks.len();
        let buffer =
            |(no, track)| TrackBuffer::new(TrackTimeline::new(track, settings.end), no < selected);
        let mut clock = PlayClock::new(settings.start);
        clock.speed = settings.speed;
        let mut nodes = NodeTable::default();
        nodes.set_nodes(&source.placement.nodes, source.connect);

        Self {
            clock,
            picker: settings.scheduler.picker(settings.seed),
            screen_lines: u32::MAX,
            is_prefetching: false,
            tracks: source
                .tracks
                .into_iter()
                .chain(source.alternatives)
                .enumerate()
                .map(buffer)
                .collect(),
            placement: source.placement,
            nodes,
            fetches: BTreeMap::new(),
            stripes: BTreeMap::new(),
            recent: VecDeque::new(),
            throughput: Throughput::default(),
            counters: Counters::default(),
            reserved_bytes: 0,
            is_memory_full: false,
            asset: source.asset,
            connect: source.connect,
            next_fetch: 0,
            generation: 0,
            parts: PartQueue::default(),
            last_progress: Duration::ZERO,
            last_step: None,
            placement_reload: PlacementReload::default(),
            is_view_counted: false,
            settings,
        }
    }

    #[must_use]
    pub fn asset(&self) -> AssetId {
        self.asset
    }

    #[must_use]
    pub fn position(&self) -> Duration {
        self.clock.position()
    }

    #[must_use]
    pub fn phase(&self) -> Phase {
        self.clock.phase()
    }

    #[must_use]
    pub fn is_paused(&self) -> bool {
        self.clock.is_paused()
    }

    /// Where playback ends: at the end of the video, or at `--end`.
    #[must_use]
    pub fn end(&self) -> Duration {
        self.selected()
            .map(|track| self.tracks[track].timeline.end_time())
            .max()
            .unwrap_or_default()
    }

    /// How often the outputs have been started; 0 before the first step.
    #[must_use]
    pub fn generation(&self) -> Generation {
        self.generation
    }

    /// The playback speed as a factor: 1.0 is normal.
    #[must_use]
    pub fn speed(&self) -> f64 {
        self.clock.speed
    }

    /// Whether the player chooses the video track by itself.
    #[must_use]
    pub fn adapts_quality(&self) -> bool {
        self.settings.adapts_quality
    }

    /// A track by its index in the [`MediaSource`]. Panics if there is none.
    #[must_use]
    pub fn track(&self, track: usize) -> &Track {
        self.tracks[track].timeline.track()
    }

    /// The indexes of all tracks of a kind, whether selected or not.
    pub fn tracks_of(&self, kind: TrackKind) -> impl Iterator<Item = usize> {
        (0..self.tracks.len()).filter(move |track| self.track(*track).kind == kind)
    }

    /// The tracks that are fetched.
    pub fn selected(&self) -> impl Iterator<Item = usize> {
        (0..self.tracks.len()).filter(|track| self.tracks[*track].is_selected)
    }

    /// The index of the selected track of a kind, if there is one.
    #[must_use]
    pub fn selected_of(&self, kind: TrackKind) -> Option<usize> {
        self.selected().find(|track| self.track(*track).kind == kind)
    }

    /// Whether all that is played of a track has been fed.
    #[must_use]
    pub fn is_fed(&self, track: usize) -> bool {
        self.tracks[track].buffered_to() == Duration::MAX
    }

    /// What a fetch or rebuild in progress is for: the caller keeps its bytes under this key. None
    /// if they are not needed.
    #[must_use]
    pub fn fetch_target(&self, fetch: FetchId) -> Option<BufferKey> {
        let rebuilding = || self.rebuilding(fetch).map(BufferKey::Media);
        self.fetches.get(&fetch).map(|fetch| fetch.key).or_else(rebuilding)
    }

    /// When the segment of a chunk begins.
    #[must_use]
    pub fn segment_start(&self, at: ChunkIndex) -> Duration {
        let start = Cursor { segment: at.segment, chunk: 0 };
        self.tracks
            .get(at.track)
            .and_then(|buffer| buffer.timeline.start_time(start))
            .unwrap_or_default()
    }

    /// See [`crate::timeline::TrackTimeline::ends_with_still`].
    #[must_use]
    pub fn ends_with_still(&self, at: ChunkIndex) -> bool {
        self.tracks.get(at.track).is_some_and(|buffer| buffer.timeline.ends_with_still(at.cursor()))
    }

    /// Whether nothing of its track is played after this chunk.
    #[must_use]
    pub fn is_last_chunk(&self, at: ChunkIndex) -> bool {
        self.tracks
            .get(at.track)
            .is_some_and(|buffer| buffer.timeline.is_past_end(buffer.timeline.next(at.cursor())))
    }

    /// Whether the selected tracks are fed whole, once and in order.
    #[must_use]
    pub fn plays_whole_video(&self) -> bool {
        self.settings.start.is_zero()
            && self.settings.end.is_none()
            && self.generation == 1
            && self.counters.switches == 0
    }

    /// Bytes buffered and requested.
    #[must_use]
    pub fn reserved_bytes(&self) -> u64 {
        self.reserved_bytes
    }

    /// How far the position may move.
    pub(crate) fn bounds(&self) -> Bounds {
        Bounds { buffered_to: self.buffered_to(), end: self.end() }
    }

    /// Up to here all tracks are buffered without a gap.
    pub(crate) fn buffered_to(&self) -> Duration {
        self.tracks.iter().map(TrackBuffer::buffered_to).min().unwrap_or(Duration::MAX)
    }

    /// How much is buffered ahead of the position.
    pub(crate) fn ahead(&self) -> Duration {
        self.buffered_to().min(self.end()).saturating_sub(self.position())
    }

    /// Chunks that start before this are fetched.
    #[must_use]
    pub fn horizon(&self) -> Duration {
        let ahead = if self.is_prefetching {
            self.settings.start_buffer
        } else {
            self.settings.target_buffer
        };
        self.position() + ahead
    }

    pub(crate) fn slot_mut(&mut self, at: ChunkIndex) -> Option<&mut BufferSlot> {
        self.tracks.get_mut(at.track)?.slots.get_mut(&at.cursor())
    }

    pub(crate) fn next_fetch_id(&mut self) -> FetchId {
        self.next_fetch += 1;
        FetchId(self.next_fetch)
    }
}

/// A fetch in flight, or a finished one.
#[derive(Clone, Debug)]
pub(crate) struct Fetch {
    /// The chunk to play.
    pub(crate) at: ChunkIndex,
    pub(crate) key: BufferKey,
    /// The stripe read that this fetch belongs to, if any.
    pub(crate) for_stripe: Option<(StripeIndex, MemberRequest)>,
    pub(crate) node: NodeId,
    pub(crate) total_bytes: u64,
    pub(crate) received_bytes: u64,
    pub(crate) began: Duration,
    pub(crate) last_progress: Duration,
    /// All bytes the node had sent when this fetch began.
    pub(crate) node_bytes_before: u64,
    /// The other fetch of the same chunk, after a hedge.
    pub(crate) rival: Option<FetchId>,
}

impl Fetch {
    pub(crate) fn missing_bytes(&self) -> u64 {
        self.total_bytes.saturating_sub(self.received_bytes)
    }
}

/// Manifest parts that are being fetched or failed, by track and number.
#[derive(Debug, Default)]
pub(crate) struct PartQueue {
    pub(crate) in_flight: BTreeSet<(usize, u32)>,
    pub(crate) not_before: BTreeMap<(usize, u32), Duration>,
    /// A part that no retry can load.
    pub(crate) permanent_failure: Option<(usize, u32)>,
}

impl PartQueue {
    pub(crate) fn reset_failures(&mut self) {
        self.permanent_failure = None;
        self.not_before.clear();
    }
}

/// Totals of the playback, for the report and for the budget of hedges.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Counters {
    pub(crate) bytes_fetched: u64,
    pub(crate) bytes_wasted: u64,
    pub(crate) chunks_verified: u64,
    pub(crate) failovers: u64,
    pub(crate) hedges: u64,
    /// Bytes that only hedges have cost.
    pub(crate) hedge_bytes: u64,
    pub(crate) switches: u64,
    /// When the first chunk was buffered.
    pub(crate) first_chunk: Option<Duration>,
}

/// A stripe that is being read.
#[derive(Debug)]
pub(crate) struct StripeRead {
    pub(crate) group: ChunkGroup,
    /// Positions of its data chunks on the track.
    pub(crate) cursors: Vec<Cursor>,
    pub(crate) group_read: GroupRead,
    /// The members to rebuild.
    pub(crate) wanted: Vec<usize>,
    /// Requests to send as soon as a fetch may begin.
    pub(crate) queue: VecDeque<MemberRequest>,
    /// Requests answered by fetches of chunks that are played anyway.
    pub(crate) awaited: Vec<MemberRequest>,
    /// Members fetched only for this rebuild, and the nodes they came from.
    pub(crate) recovery_members: BTreeMap<usize, NodeId>,
    /// Rebuilds in progress: the member, and the node that its first input came from.
    pub(crate) rebuilding: BTreeMap<FetchId, (usize, NodeId)>,
    pub(crate) reserved_bytes: u64,
    /// A node that did not answer may still have what is missing.
    pub(crate) has_unanswered: bool,
}

impl StripeRead {
    /// The position of a member on its track. None for parity.
    pub(crate) fn chunk_index(&self, at: StripeIndex, member: usize) -> Option<ChunkIndex> {
        Some(ChunkIndex::new(at.track, *self.cursors.get(member)?))
    }
}

/// Whether the placement was reloaded before a missing chunk or part ends the playback.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum PlacementReload {
    #[default]
    Due,
    Requested,
    /// There was nothing newer at that time. Any progress since then makes a reload due again.
    NothingNewer(Duration),
}
