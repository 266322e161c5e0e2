//! Records what clients were promised, and what hardware faults destroyed. No node can see it.
//!
//! Only a response to a client is a promise. Without a response the outcome is unknown: done, done
//! later, or never.

use std::{
    collections::{BTreeMap, BTreeSet},
    ops::AddAssign,
    sync::{Mutex, MutexGuard},
    time::Duration,
};

use uuid::Uuid;
use vs_core::{
    hash::ChunkHash,
    id::{AssetId, NodeId, Version, VideoId},
    manifest::{Track, TrackKind},
    sync::lock,
};
use vsd_core_engine::storage::ChunkKey;
use vsd_core_state::meta::table::LeaderTerm;

pub use crate::promise::{Level, Promise};
use crate::{
    case::Fault,
    fault_limits::DegradedVersions,
    invariant::{con3::ViewCounts, live1::Picture},
    kernel::Kernel,
    media_file::{MediaFile, SOUND},
    promise::{Change, OrderId, Promises},
};

#[derive(Debug, Default)]
struct Records {
    promises: Promises,
    /// The last picture of each take that a node has recorded to its end.
    recorded: BTreeMap<VideoId, Vec<Picture>>,
    /// Files whose audio track a client may have removed.
    without_audio: BTreeSet<MediaFile>,
    /// All opened sessions, and the views that they counted.
    sessions: u64,
    views: BTreeMap<VideoId, ViewCounts>,
    /// Replicas that hardware destroyed with their disk, and when.
    taken: BTreeMap<(NodeId, ChunkKey), Duration>,
    /// Nodes that were hit by a hardware fault while this version was written to them.
    degraded: BTreeMap<(AssetId, Version), NodeId>,
    /// The highest log index that each node received for an asset.
    sent: BTreeMap<(NodeId, AssetId), u64>,
    /// The width of the narrowest layout that was current for a sender of each chunk.
    widths_at_write: BTreeMap<(AssetId, ChunkHash), usize>,
    /// What nodes reported about replicas.
    confirmation: BTreeMap<(NodeId, ChunkKey), Confirmation>,
    /// Machines by their first node id.
    names: BTreeMap<NodeId, Uuid>,
    /// The highest term of an accepted command.
    term: LeaderTerm,
    /// When hardware last destroyed something.
    last_damage: Option<Duration>,
    faults: Vec<(Duration, Fault)>,
    counts: Counts,
}

/// When a node last confirmed a replica. Not later than its answer.
#[derive(Clone, Copy, Debug, Default)]
pub struct Confirmation {
    /// By its index.
    pub listed: Duration,
    /// By writing it or reading it from disk.
    pub verified: Duration,
    /// The highest log index of a requester.
    index: u64,
}

/// What happened in a case, to judge whether cases are useful.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Counts {
    pub uploads_promised: u64,
    pub takes_recorded: u64,
    pub reads: u64,
    pub reads_failed: u64,
    pub plays: u64,
    pub drops: u64,
    pub faults: u64,
    /// Hardware faults that destroyed or damaged replicas.
    pub record_degraded: u64,
    /// Crashes during a write that reached the disk in part.
    pub torn: u64,
    /// Replicas that were written again after their deletion, and those of them whose tombstone had
    /// not been moved.
    pub rewritten: u64,
    pub overtaken: u64,
}

impl AddAssign for Counts {
    fn add_assign(&mut self, other: Self) {
        self.uploads_promised += other.uploads_promised;
        self.takes_recorded += other.takes_recorded;
        self.reads += other.reads;
        self.reads_failed += other.reads_failed;
        self.plays += other.plays;
        self.drops += other.drops;
        self.faults += other.faults;
        self.record_degraded += other.record_degraded;
        self.torn += other.torn;
        self.rewritten += other.rewritten;
        self.overtaken += other.overtaken;
    }
}

#[derive(Debug)]
pub struct Oracle {
    kernel: Kernel,
    records: Mutex<Records>,
}

impl Oracle {
    pub(crate) fn new(kernel: Kernel) -> Self {
        Self { kernel, records: Mutex::default() }
    }

    fn records(&self) -> MutexGuard<'_, Records> {
        lock(&self.records)
    }

    pub(crate) fn count(&self, count: impl FnOnce(&mut Counts)) {
        count(&mut self.records().counts);
    }

    #[must_use]
    pub fn counts(&self) -> Counts {
        self.records().counts
    }

    /// A client starts to upload a video.
    pub(crate) fn uploading(&self, file: MediaFile) -> OrderId {
        self.records().promises.upload(file, self.kernel.now())
    }

    /// A client was told that its upload has ended.
    pub(crate) fn uploaded(&self, file: MediaFile, upload: OrderId) {
        self.records().promises.upload_ended(file, upload, self.kernel.now());
    }

    /// A client was told that its video is stored or ready.
    pub(crate) fn promised(
        &self,
        video: VideoId,
        upload: (MediaFile, OrderId),
        keeps_original: bool,
        level: Level,
    ) {
        let mut records = self.records();
        let is_new =
            records.promises.promise(video, upload, keeps_original, level, self.kernel.now());
        records.counts.uploads_promised += u64::from(is_new);
    }

    pub(crate) fn recorded(&self, video: VideoId, last: Picture) {
        let mut records = self.records();
        records.recorded.entry(video).or_default().push(last);
        records.counts.takes_recorded += 1;
    }

    pub(crate) fn recorded_in(&self, video: VideoId) -> Vec<Picture> {
        self.records().recorded.get(&video).cloned().unwrap_or_default()
    }

    /// A client changes a video.
    pub(crate) fn ordered(&self, video: VideoId, change: Change) -> Option<OrderId> {
        self.records().promises.order(video, change, self.kernel.now())
    }

    /// A client removes the audio track of a video of this file.
    pub(crate) fn removing_audio(&self, file: MediaFile) {
        self.records().without_audio.insert(file);
    }

    /// Whether a ready video of this file may have just these tracks to play.
    #[must_use]
    pub fn are_all_tracks(&self, file: MediaFile, tracks: &[Track]) -> bool {
        let is_played =
            |track: &&Track| !matches!(track.kind, TrackKind::Original | TrackKind::Hidden);
        let names: Vec<_> = tracks.iter().filter(is_played).map(|track| &track.name).collect();

        let mut expected = file.tracks();
        if self.records().without_audio.contains(&file) && names.len() < expected.len() {
            expected.retain(|name| *name != SOUND);
        }
        names == expected
    }

    /// The client that changed a video got the response.
    pub(crate) fn answered(&self, video: VideoId, order: OrderId, is_done: bool) {
        self.records().promises.answered(video, order, is_done, self.kernel.now());
    }

    #[must_use]
    pub fn is_shown(&self, video: VideoId, began: Duration) -> bool {
        self.records().promises.is_shown(video, began)
    }

    #[must_use]
    pub fn is_gone(&self, video: VideoId, began: Duration) -> bool {
        self.records().promises.is_gone(video, began)
    }

    #[must_use]
    pub fn promises(&self) -> BTreeMap<VideoId, Promise> {
        self.records().promises.all(self.kernel.now())
    }

    #[must_use]
    pub fn promise(&self, video: VideoId) -> Option<Promise> {
        self.records().promises.get(video, self.kernel.now())
    }

    /// A node receives a chunk or a check from a requester that knows the log up to this index.
    pub(crate) fn sent(&self, node: NodeId, asset: AssetId, index: u64) {
        let mut records = self.records();
        let highest = records.sent.entry((node, asset)).or_default();
        *highest = index.max(*highest);
    }

    #[must_use]
    pub fn sent_to(&self, node: NodeId, asset: AssetId) -> u64 {
        self.records().sent.get(&(node, asset)).copied().unwrap_or(0)
    }

    /// A node sends a chunk while its current layout has this width.
    pub(crate) fn writing(&self, asset: AssetId, chunk: ChunkHash, width: usize) {
        let mut records = self.records();
        let narrowest = records.widths_at_write.entry((asset, chunk)).or_insert(width);
        *narrowest = width.min(*narrowest);
    }

    pub(crate) fn width_at_write(&self, asset: AssetId, chunk: ChunkHash) -> Option<usize> {
        self.records().widths_at_write.get(&(asset, chunk)).copied()
    }

    /// The number of a new session.
    pub(crate) fn next_session(&self) -> u64 {
        let mut records = self.records();
        records.sessions += 1;
        records.sessions
    }

    pub(crate) fn count_views(&self, video: VideoId, count: impl FnOnce(&mut ViewCounts)) {
        count(self.records().views.entry(video).or_default());
    }

    #[must_use]
    pub fn views(&self) -> BTreeMap<VideoId, ViewCounts> {
        self.records().views.clone()
    }

    /// A hardware fault hits a node while these versions are written to it.
    pub(crate) fn record_degraded(&self, node: NodeId, degraded: DegradedVersions) {
        let now = self.kernel.now();
        let mut records = self.records();
        records.counts.record_degraded += 1;
        records.last_damage = Some(now);
        records.degraded.extend(degraded.into_iter().map(|of| (of, node)));
    }

    /// Whether hardware may hit a node while this version is written to it, because it hit no other
    /// one.
    #[must_use]
    pub fn may_degrade(&self, of: (AssetId, Version), node: NodeId) -> bool {
        self.records().degraded.get(&of).is_none_or(|degraded| *degraded == node)
    }

    /// Hardware destroyed replicas.
    pub(crate) fn took(&self, node: NodeId, keys: impl IntoIterator<Item = ChunkKey>) {
        let now = self.kernel.now();
        self.records().taken.extend(keys.into_iter().map(|key| ((node, key), now)));
    }

    /// When hardware last destroyed a replica of a node.
    #[must_use]
    pub fn taken(&self, node: NodeId, key: ChunkKey) -> Option<Duration> {
        self.records().taken.get(&(node, key)).copied()
    }

    /// A node confirms a replica now.
    pub(crate) fn found(&self, node: NodeId, key: ChunkKey, is_verified: bool) {
        let now = self.kernel.now();
        let mut records = self.records();
        let confirmation = records.confirmation.entry((node, key)).or_default();
        confirmation.listed = now;
        if is_verified {
            confirmation.verified = now;
        }
    }

    /// When a node last confirmed a replica.
    #[must_use]
    pub fn confirmation(&self, node: NodeId, key: ChunkKey) -> Confirmation {
        self.records().confirmation.get(&(node, key)).copied().unwrap_or_default()
    }

    /// A node confirmed a replica to a requester that knows the log up to this index.
    pub(crate) fn counted_on(&self, node: NodeId, key: ChunkKey, index: u64) {
        let mut records = self.records();
        let confirmation = records.confirmation.entry((node, key)).or_default();
        confirmation.index = index.max(confirmation.index);
    }

    /// A node deleted a replica. Returns the highest index of a requester that relies on it.
    pub(crate) fn dropped(&self, node: NodeId, key: ChunkKey) -> u64 {
        let mut records = self.records();
        records.counts.drops += 1;
        records.confirmation.get(&(node, key)).map_or(0, |confirmation| confirmation.index)
    }

    /// A machine got a node id. Returns the first machine with that id.
    pub(crate) fn named(&self, node: NodeId, key: Uuid) -> Uuid {
        *self.records().names.entry(node).or_insert(key)
    }

    /// A command of this term was accepted. Returns the highest term so far.
    pub(crate) fn worked_in(&self, term: LeaderTerm) -> LeaderTerm {
        let mut records = self.records();
        records.term = records.term.max(term);
        records.term
    }

    /// A fault occurs.
    pub(crate) fn record_fault(&self, fault: Fault) {
        let now = self.kernel.now();
        let mut records = self.records();
        records.faults.push((now, fault));
        records.counts.faults += 1;
    }

    /// All faults so far, with their times.
    #[must_use]
    pub fn faults(&self) -> Vec<(Duration, Fault)> {
        self.records().faults.clone()
    }

    #[must_use]
    pub fn last_damage(&self) -> Option<Duration> {
        self.records().last_damage
    }
}
