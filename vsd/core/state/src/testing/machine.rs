//! [`TestMeta`], a state machine in memory, and the commands and records that tests give it.

use std::collections::BTreeMap;

use uuid::Uuid;
use vs_core::{
    error::ErrorCode,
    hash::Hash,
    id::{AssetId, Ballot, ClusterId, Epoch, JobId, NodeId, UploadId, Version, VideoId},
    layout::{DesiredState, Layout, LayoutNode, Scheme},
    limit::{SLOT_NODES_MAX, SLOTS},
    manifest::{
        ChunkRef, MisplacedReplica, ORIGINAL_TRACK, Part, PartRef, Segment, StripeParity, Track,
        TrackKind,
    },
    media::index::{FragmentRef, FragmentStart, IndexPage},
    version::COMMAND_VERSION,
};

use crate::meta::{
    AssetChanges, Command, CommandEntry, MemKvStore, Txn, UploadBegin, View,
    apply::{apply, is_housekeeping_due},
    table::{
        AssetRecord, DirSpec, JobKind, JobRecord, JobState, NodeSpec, OnDuplicate, Redundancy,
        Response, Role, SourceInfo, TICK_MS_MAX, TrackOptions,
    },
};

/// One of those that fit, or any if none does.
pub fn pick(
    known: &[AssetRecord],
    nth: usize,
    fits: impl Fn(&AssetRecord) -> bool,
) -> Option<&AssetRecord> {
    let fitting: Vec<_> = known.iter().filter(|asset| fits(asset)).collect();
    let nth_of = |count: usize| nth % count.max(1);
    fitting.get(nth_of(fitting.len())).copied().or_else(|| known.get(nth_of(known.len())))
}

pub fn job(id: u64, state: JobState) -> JobRecord {
    JobRecord {
        id: JobId(id),
        chunks_total: 10,
        chunks_done: id,
        bytes_total: 100,
        ..JobRecord::new(JobKind::Repair, state, "n2 is down")
    }
}

/// A state machine in memory.
#[derive(Clone, Debug, Default)]
pub struct TestMeta {
    pub tables: MemKvStore,
    /// The index of the last entry.
    pub index: u64,
    pub changes: AssetChanges,
}

impl TestMeta {
    /// Creates a state machine that is bootstrapped with node 1, at this build's command version.
    pub fn new() -> Self {
        Self::at_version(COMMAND_VERSION)
    }

    /// Like [`Self::new`], with the rules by which the log of an earlier version is applied.
    pub fn at_version(version: u32) -> Self {
        let mut meta = Self::default();
        let node = Response::Node { node: NodeId(1), dirs: vec![vs_core::id::DirId(1)] };
        assert_eq!(meta.run(bootstrap()), node);
        assert_eq!(meta.run(Command::Upgrade { version }), Response::Done);
        meta
    }

    pub fn run(&mut self, command: Command) -> Response {
        self.apply_entry(CommandEntry { wall_ms: 1_000 * self.index, client: None, command })
    }

    pub fn apply_entry(&mut self, entry: CommandEntry) -> Response {
        self.index += 1;
        let mut txn = Txn::new(&self.tables);
        let response = apply(&mut txn, self.index, &entry).expect("memory can be read");
        let writes = txn.into_writes();
        self.changes.record(self.index, writes.keys());
        self.tables.write(writes);
        response
    }

    /// Changes the tables directly, without a command.
    pub fn change<T>(&mut self, change: impl FnOnce(&mut Txn<'_>) -> T) -> T {
        let mut txn = Txn::new(&self.tables);
        let result = change(&mut txn);
        let writes = txn.into_writes();
        self.tables.write(writes);
        result
    }

    pub fn view(&self) -> View<'_> {
        View::new(&self.tables)
    }

    /// Lets cluster time pass, tick by tick.
    pub fn advance_ms(&mut self, ms: u64) {
        let target = self.view().cluster_time().expect("readable").0 + ms;
        loop {
            let clock = self.view().clock().expect("readable");
            if clock.now.0 >= target {
                return;
            }
            let elapsed_ms = clock.elapsed_ms + (target - clock.now.0).min(TICK_MS_MAX);
            self.run(Command::Tick { term: clock.term, elapsed_ms });
        }
    }

    /// Does all housekeeping that is due, in steps of `limit`.
    pub fn housekeep(&mut self, limit: u32) {
        while is_housekeeping_due(&self.tables).expect("readable") {
            let answer = self.run(Command::Housekeep { limit });
            assert!(matches!(answer, Response::Housekept { records: 1.., .. }), "{answer:?}");
        }
    }
}

pub fn code(response: &Response) -> Option<ErrorCode> {
    match response {
        Response::Rejected(rejection) | Response::UploadFailed(rejection) => Some(rejection.code),
        _ => None,
    }
}

pub fn spec() -> NodeSpec {
    NodeSpec {
        addr: "127.0.0.1:7400".to_owned(),
        zone: "default".to_owned(),
        roles: Role::REGISTERED.into(),
        version: NodeSpec::own_version(),
    }
}

pub fn join(key: u8) -> Command {
    Command::NodeJoin { key: Uuid::from_u128(key.into()), spec: spec() }
}

/// Removes a node without needed chunks.
pub fn removal(node: u64) -> Command {
    Command::NodeRemove { node: NodeId(node), layout: None, lost: false, job: None }
}

/// A layout of these nodes, all of them in each of its slots.
pub fn layout(epoch: Epoch, ids: &[NodeId], slots: usize) -> Layout {
    let node = |&id| LayoutNode {
        id,
        zone: "default".to_owned(),
        weight_milli: 1_000,
        desired_state: DesiredState::In,
    };
    let all = (0..).zip(ids).map(|(at, _)| at).take(SLOT_NODES_MAX).collect();
    Layout::new(epoch, ids.iter().map(node).collect(), vec![all; slots]).expect("valid")
}

/// Builds a layout that respects the nodes' desired states: only nodes that are `In` get slots,
/// unless none is `In`.
pub fn desired_layout(view: View<'_>, epoch: Epoch, ids: &[NodeId]) -> Layout {
    let state =
        |id| view.node(id).expect("readable").map_or(DesiredState::In, |node| node.desired_state);
    let node = |node: LayoutNode| LayoutNode { desired_state: state(node.id), ..node };
    let nodes: Vec<_> = layout(epoch, ids, 1).nodes.into_iter().map(node).collect();
    let stays = |at: &u16| nodes[usize::from(*at)].desired_state == DesiredState::In;
    let all = (0..).zip(&nodes).map(|(at, _)| at);
    let mut list: Vec<u16> = all.clone().filter(stays).take(SLOT_NODES_MAX).collect();
    if list.is_empty() {
        list = all.take(SLOT_NODES_MAX).collect();
    }
    Layout::new(epoch, nodes.clone(), vec![list; SLOTS]).expect("valid")
}

/// Builds a layout of these nodes whose order rotates by one from slot to slot.
pub fn rotated_layout(epoch: Epoch, ids: &[NodeId]) -> Layout {
    let whole = layout(epoch, ids, 1);
    let slot = |slot: usize| {
        (0..ids.len()).map(move |at| u16::try_from((slot + at) % ids.len()).expect("few"))
    };
    let slots = (0..SLOTS).map(|at| slot(at).take(SLOT_NODES_MAX).collect());
    Layout::new(epoch, whole.nodes, slots.collect()).expect("valid")
}

pub fn bootstrap() -> Command {
    let dir = DirSpec {
        key: Uuid::from_u128(1),
        path: "/data".to_owned(),
        fault: None,
        fault_cleared: false,
    };
    Command::Bootstrap { cluster: ClusterId::from_random([7; 16]), node: spec(), dirs: vec![dir] }
}

pub fn upload_id(n: u8) -> UploadId {
    UploadId::from_random([n; 16])
}

pub fn video_id(n: u8) -> VideoId {
    VideoId::from_random([n; 16])
}

/// The beginning of upload `n`, which would become video `n`.
pub fn begin(n: u8) -> UploadBegin {
    UploadBegin {
        facts: Default::default(),
        access: Default::default(),
        upload: upload_id(n),
        video: video_id(n),
        node: NodeId(1),
        file_name: format!("film-{n}.mp4"),
        title: format!("Film {n}"),
        description: String::new(),
        tags: BTreeMap::new(),
        size: None,
        options: TrackOptions { renditions: vec![], keep_original: true, is_pack: false },
        redundancy: Redundancy::Auto,
        on_duplicate: OnDuplicate::Skip,
        offered_sha256: None,
        file_modified_ms: None,
        tus_metadata: String::new(),
        repairs: None,
        keeps_unplayable: false,
        listing: Default::default(),
    }
}

/// The part numbered `no` of a track whose bytes are all `content`, one segment of one chunk, of
/// which one replica is missing.
pub fn part(track: &str, no: u32, content: u8) -> Part {
    let chunk = Hash::of(&[content; 10]);
    Part {
        misplaced: vec![MisplacedReplica { chunk, location: NodeId(1), handoff: None }],
        ..part_of(track, no, vec![ChunkRef { hash: chunk, bytes: 10 }])
    }
}

/// The part numbered `no` of a track, one segment of these chunks.
pub fn part_of(track: &str, no: u32, chunks: Vec<ChunkRef>) -> Part {
    Part {
        track: track.to_owned(),
        index: no,
        first_segment: no,
        segments: vec![Segment { start_us: 0, duration_us: 1, chunks }],
        parity: vec![],
        misplaced: vec![],
        recipes: None,
        tiered: None,
    }
}

/// The part with the parity of a scheme.
pub fn coded(mut part: Part, scheme: Scheme, first_stripe: u64) -> Part {
    let chunks: Vec<_> = part.chunks().collect();
    let parity = |(stripe, data): (u64, &[&ChunkRef])| {
        let bytes = data.iter().map(|chunk| chunk.bytes).max().expect("not empty");
        let chunk = |no: u8| ChunkRef {
            hash: Hash::of(format!("{} {stripe} {no}", part.track).as_bytes()),
            bytes,
        };
        StripeParity { stripe, chunks: (0..).map(chunk).take(scheme.parity_count()).collect() }
    };
    let parity: Vec<_> =
        (first_stripe..).zip(chunks.chunks(scheme.data_count())).map(parity).collect();
    part.parity = if scheme.is_erasure_coded() { parity } else { vec![] };
    part
}

pub fn put(asset: AssetId, ballot: Ballot, part: &Part) -> Command {
    Command::PartPut { asset, version: Version(1), ballot, part: part.encode().0 }
}

pub fn content_hash(content: u8) -> Hash {
    Hash::of(&[content])
}

/// A track of that many parts.
pub fn track(name: &str, ballot: Ballot, parts: u32, content: u8) -> Track {
    let parts: Vec<_> = (0..parts).map(|no| part(name, no, content)).collect();
    track_of(name, ballot, &parts, content)
}

/// A track of these parts.
pub fn track_of(name: &str, ballot: Ballot, parts: &[Part], content: u8) -> Track {
    let count = |items: usize| u32::try_from(items).expect("small");
    let named = |part: &Part| {
        let (bytes, hash) = part.encode();
        let bytes = count(bytes.len());
        let segments = count(part.segments.len());
        PartRef { hash, bytes, first_segment: part.first_segment, segments }
    };
    let segments = || parts.iter().flat_map(|part| &part.segments);
    let parity = parts.iter().flat_map(|part| &part.parity).flat_map(|stripe| &stripe.chunks);

    Track {
        name: name.to_owned(),
        kind: if name == ORIGINAL_TRACK { TrackKind::Original } else { TrackKind::Video },
        codec: "h264".to_owned(),
        language: None,
        transcoded_from: None,
        width: 640,
        height: 360,
        fps_milli: 25_000,
        sample_rate: 0,
        channels: 0,
        duration_us: 1,
        bytes: segments().map(Segment::bytes).sum(),
        segments: count(segments().count()),
        chunks: segments().map(|segment| segment.chunks.len() as u64).sum(),
        parity_bytes: parity.map(|chunk| u64::from(chunk.bytes)).sum(),
        tiered: None,
        init: vec![],
        sha256: content_hash(content),
        ballot,
        parts: parts.iter().map(named).collect(),
        sources: Vec::new(),
        details: Default::default(),
    }
}

/// Length of the original that [`upload_to_original`] stores.
pub const ORIGINAL_BYTES: u64 = 20;

impl TestMeta {
    /// Begins an upload and answers its asset.
    pub fn open(&mut self, begin: UploadBegin) -> AssetId {
        match self.run(Command::UploadBegin(Box::new(begin))) {
            Response::Opened { asset, .. } => asset,
            other => panic!("not opened: {other:?}"),
        }
    }

    /// Receives and stores the original; returns the last response.
    pub fn store_original(
        &mut self,
        n: u8,
        asset: AssetId,
        ballot: Ballot,
        content: u8,
    ) -> Response {
        let sha256 = content_hash(content);
        let received =
            Command::UploadReceived { upload: upload_id(n), ballot, sha256, bytes: ORIGINAL_BYTES };
        let answer = self.run(received);
        if answer != Response::Done {
            return answer;
        }
        for no in 0..2 {
            self.run(put(asset, ballot, &part(ORIGINAL_TRACK, no, content)));
        }
        self.run(original_stored(n, ballot, content))
    }

    pub fn commit(&mut self, n: u8, asset: AssetId, ballot: Ballot, content: u8) -> Response {
        self.run(put(asset, ballot, &part("v0", 0, content)));
        self.run(commit(n, vec![track("v0", ballot, 1, content)], ballot))
    }

    /// A whole upload of new bytes, until it is ready.
    pub fn upload(&mut self, n: u8, content: u8) -> AssetId {
        let asset = self.open(begin(n));
        let listed = Response::Listed { video: video_id(n), asset };
        assert_eq!(self.store_original(n, asset, Ballot(1), content), listed);
        assert_eq!(self.commit(n, asset, Ballot(1), content), listed);
        asset
    }
}

impl TestMeta {
    /// One of this many nodes, with a layout of all of them.
    pub fn of(nodes: u8) -> Self {
        let mut meta = Self::new();
        for key in 2..=nodes {
            meta.run(join(key));
        }
        if nodes > 1 {
            meta.set_layout(&(1..=u64::from(nodes)).collect::<Vec<_>>());
        }
        meta
    }

    /// Makes a layout of these nodes the next one.
    pub fn set_layout(&mut self, ids: &[u64]) {
        let ids: Vec<_> = ids.iter().copied().map(NodeId).collect();
        let epoch = self.view().current_epoch().expect("readable").expect("bootstrapped").next();
        assert_eq!(
            self.run(Command::LayoutSet { layout: layout(epoch, &ids, SLOTS) }),
            Response::Done
        );
    }

    pub fn asset(&self, id: AssetId) -> AssetRecord {
        self.view().asset(id).expect("readable").expect("known")
    }
}

/// The parts and tracks of an asset in another scheme.
pub fn rewritten(view: View<'_>, asset: &AssetRecord, scheme: Scheme) -> (Vec<Part>, Vec<Track>) {
    let mut parts: Vec<Part> = Vec::new();
    for part in view.parts_of(asset) {
        let part = Part { misplaced: vec![], ..part.expect("a live asset has its parts") };
        let of_track = parts.iter().filter(|other| other.track == part.track);
        let stripes = of_track.map(|other| other.parity.len() as u64).sum();
        parts.push(coded(part, scheme, stripes));
    }

    let track = |old: &Track| {
        let of_track: Vec<_> =
            parts.iter().filter(|part| part.track == old.name).cloned().collect();
        let new = track_of(&old.name, asset.ballot, &of_track, 0);
        Track {
            ballot: asset.ballot,
            parts: new.parts,
            parity_bytes: new.parity_bytes,
            ..old.clone()
        }
    };
    let tracks = asset.tracks.iter().map(track).collect();
    (parts, tracks)
}

pub fn original_stored(n: u8, ballot: Ballot, content: u8) -> Command {
    let track = Box::new(track(ORIGINAL_TRACK, ballot, 2, content));
    Command::OriginalStored {
        upload: upload_id(n),
        ballot,
        source: SourceInfo::default(),
        track,
        sidecars: Vec::new(),
    }
}

pub fn commit(n: u8, tracks: Vec<Track>, ballot: Ballot) -> Command {
    Command::Commit {
        upload: upload_id(n),
        ballot,
        tracks,
        source: None,
        failure: None,
        cause: None,
        sidecars: Vec::new(),
    }
}

pub fn index_put(asset: AssetId, track: Hash) -> Command {
    let starts = [FragmentStart::Key, FragmentStart::RecoveryPoint, FragmentStart::Dependent];
    let segments = vec![starts.map(|start| FragmentRef { offset: 1, time_us: 2, start }).into()];
    Command::IndexPut { asset, pages: vec![IndexPage { track, no: 0, segments }] }
}
