//! The metadata of a stopped node: read by `vsd fsck`, saved by `vsd snapshot save`, and made into
//! a new incarnation of the cluster by `vsd recover` and `vsd snapshot load`.
//!
//! # What a new incarnation has
//!
//! The state, and every entry of the log behind it. One machine cannot tell which of the last
//! entries were committed. To leave them out could lose acknowledged changes, so they are applied,
//! and [`OfflineSummary::unconfirmed`] counts them.
//!
//! # How it begins
//!
//! Like an installed snapshot: the state after the last entry, in a higher term, with one node as
//! its only member. The log ends below that state and is purged, and older snapshots are removed.
//! So a node that joins gets a snapshot of the new incarnation, and nothing of the old log.
//!
//! `vsd recover` takes three steps. Only the last one counts:
//!
//! | step | after a crash behind it |
//! |---|---|
//! | [`raise_term`]: a vote in a higher term | the old state; to others it started one election |
//! | [`prepare_incarnation`]: a new generation is durable | the old state; the new one is unused |
//! | [`activate_incarnation`]: the pointer names the new generation | the new state |
//!
//! The next start removes a generation that was prepared but not activated.
//!
//! # Why nodes of the old incarnation may come back with their ids
//!
//! A Raft node that has lost its vote or its log must not return under its id, because others may
//! have counted its votes. In the new incarnation nobody has: it starts with one member, and every
//! call between nodes names the incarnation and is refused by any other. So a node that sets its
//! old log aside is new to Raft, and still the owner of its chunks. This works once: `admit`
//! refuses a directory of an older incarnation if its node is a member already, and an id that the
//! state does not know, because the entry that gave it out is lost.

use std::{
    collections::{BTreeMap, BTreeSet},
    fmt,
    fs::{self, File},
    path::{Path, PathBuf},
};

use openraft::{BasicNode, EntryPayload};
use uuid::Uuid;
use vs_core::{
    id::{AssetId, ClusterId, NodeId},
    manifest::ChunkRef,
};
use vsd_core_cluster::journal::format::JournalOwner;
use vsd_core_state::meta::table::videos::Videos;
use vsd_core_state::meta::{
    Command, CommandEntry, MetadataIssue, TableError, Txn, View, adopt_dir,
    apply::apply,
    begin_incarnation, check_metadata,
    table::{ClusterRecord, DirRecord, NodeSpec, Response},
};

use super::{
    database::{OpenError, check_log_matches_state, sync_dir},
    generation::{self, BATCH_ENTRIES, CHECKPOINT, Generation, OfflineState, Pointer, StateError},
    log::{OfflineLog, write_vote},
    snapshot_file::{self, Header, SnapshotInfo},
    types::{LeaderId, LogEntry, LogId, Membership, RaftId, Standing, Vote},
};

/// The metadata of a stopped node in figures.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OfflineSummary {
    pub cluster: ClusterRecord,
    /// The last entry that the state has.
    pub applied: u64,
    /// The last entry of the log, and its term.
    pub last: u64,
    pub last_term: u64,
    /// When the last entry was written, by the clock of the leader then.
    pub last_ms: Option<u64>,
    /// How many of the last entries are not known to have been committed.
    pub unconfirmed: u64,
    /// The voters by the last membership: a majority of each set decides. There are two sets while
    /// voters change.
    pub voters: Vec<BTreeSet<NodeId>>,
    /// The voters by the membership before it, if the last one may not have been committed: it
    /// still holds for nodes that do not have the last one.
    pub previous_voters: Vec<BTreeSet<NodeId>>,
    /// Last known addresses of the nodes.
    pub addrs: BTreeMap<NodeId, String>,
}

/// Reads a metadata folder as `node` sees it, and changes nothing.
///
/// # Errors
/// When it is damaged, or holds no cluster.
pub fn summarize_offline(dir: &Path, node: NodeId) -> Result<OfflineSummary, OpenError> {
    let offline = OfflineMeta::open(dir)?;
    let OfflineMeta { log, state } = &offline;
    let damaged = |why: &dyn fmt::Display| OpenError::damaged(dir, why);
    let applied = state.applied.map_or(0, |id| id.index);

    // Follow the changes of membership in the entries that the state has not applied.
    let mut members = state.members.membership().clone();
    let mut before = None;
    let mut behind = 0;
    for entry in log.after(state.applied) {
        behind += 1;
        if let EntryPayload::Membership(changed) = entry.map_err(|error| damaged(&error))?.payload {
            before = Some(std::mem::replace(&mut members, changed));
        }
    }

    // The addresses in the state replace those in the membership.
    let mut addrs = addresses(&members);
    let tables = state.tables();
    let view = View::new(&tables);
    let not_begun = || OpenError::NotBootstrapped { path: dir.to_owned() };
    let cluster = view.cluster().map_err(|error| damaged(&error))?.ok_or_else(not_begun)?;
    for node in view.all_nodes().map_err(|error| damaged(&error))? {
        if node.removed {
            addrs.remove(&node.id);
        } else {
            addrs.insert(node.id, node.spec.addr);
        }
    }
    let written = |entry: LogEntry| match entry.payload {
        EntryPayload::Normal(entry) => Some(entry.wall_ms),
        _ => None,
    };

    let last = offline.last();
    let voters = voter_sets(&members);
    // Where no other node votes, a durable entry is committed.
    let is_sole_voter = voters.iter().all(|voters| *voters == BTreeSet::from([node]));
    Ok(OfflineSummary {
        cluster,
        applied,
        last: last.map_or(0, |id| id.index),
        last_term: last.map_or(0, |id| id.leader_id.term),
        last_ms: log.backwards().map_while(Result::ok).find_map(written),
        unconfirmed: if is_sole_voter { 0 } else { behind },
        voters,
        previous_voters: before.map(|before| voter_sets(&before)).unwrap_or_default(),
        addrs,
    })
}

fn voter_sets(members: &openraft::Membership<RaftId, BasicNode>) -> Vec<BTreeSet<NodeId>> {
    let sets = members.get_joint_config().iter();
    sets.map(|voters| voters.iter().copied().map(NodeId).collect()).collect()
}

fn addresses(members: &openraft::Membership<RaftId, BasicNode>) -> BTreeMap<NodeId, String> {
    members.nodes().map(|(id, node)| (NodeId(*id), node.addr.clone())).collect()
}

/// The standing of a stopped node in an incarnation, unless its log cannot be read.
pub fn read_standing(dir: &Path, incarnation: u64) -> Option<Standing> {
    OfflineLog::read(&dir.join("raft")).ok()?.standing(incarnation).ok()
}

/// The incarnation of the state in a metadata folder; none when there is no state that can be read.
pub fn read_incarnation(dir: &Path) -> Option<u64> {
    let state = OfflineState::open(&dir.join("state"))
        .inspect_err(
            |error| tracing::warn!(%error, "cannot open the state to read its incarnation"),
        )
        .ok()??;
    let cluster = View::new(&state.tables())
        .cluster()
        .inspect_err(|error| tracing::warn!(%error, "cannot read the incarnation of the state"))
        .ok()??;
    Some(cluster.incarnation.into())
}

/// The recorded addresses of the members. A state that cannot be read has none, and stops the start anyway.
pub(crate) fn read_addresses(dir: &Path) -> BTreeMap<NodeId, String> {
    let Ok(Some(state)) = OfflineState::open(&dir.join("state")) else { return BTreeMap::new() };
    let nodes = View::new(&state.tables()).all_nodes().unwrap_or_default();
    nodes.into_iter().filter(|node| !node.removed).map(|node| (node.id, node.spec.addr)).collect()
}

/// Reads whose metadata a folder holds, for a node whose `node.toml` is damaged.
pub fn read_owner(dir: &Path) -> Option<LoadedSnapshot> {
    let offline = OfflineMeta::open(dir).ok()?;
    let cluster = offline.with_view(|view| view.cluster()).ok()??;

    // A recovered node records its id in the log only when it starts, but has voted for itself.
    let node = offline.log.owner().unwrap_or(NodeId(offline.log.vote.leader_id().node_id));
    let is_certain = offline.log.owner().is_some() || offline.log.last.is_none();
    let incarnation = cluster.incarnation.into();
    is_certain.then_some(LoadedSnapshot { cluster: cluster.id, incarnation, node })
}

/// Copies the state to a folder on the same file system, with all entries of the log behind it.
fn copy_with_log(dir: &Path, copy: &Path) -> Result<Generation, OpenError> {
    let root = dir.join("state");
    let wrong = |error: StateError| failed(&root, error);
    let pointer = generation::read_pointer(&root)?
        .ok_or_else(|| OpenError::NotBootstrapped { path: dir.to_owned() })?;
    generation::open_generation(&root, pointer.generation)?.copy_to(copy).map_err(wrong)?;
    let copied = Generation::open(copy.to_owned())?;

    let log = OfflineLog::read(&dir.join("raft"))?;
    let mut batch = Vec::new();
    for entry in log.after(copied.applied().map_err(wrong)?) {
        batch.push(entry.map_err(|error| OpenError::damaged(dir, error))?);
        if batch.len() == BATCH_ENTRIES {
            copied.apply(&batch).map_err(wrong)?;
            batch.clear();
        }
    }
    copied.apply(&batch).map_err(wrong)?;
    Ok(copied)
}

fn failed(path: &Path, error: StateError) -> OpenError {
    match error {
        StateError::Io(error) => OpenError::io(path)(error),
        error => OpenError::damaged(path, error),
    }
}

/// Writes the metadata of a stopped node into a file, durably.
///
/// # Errors
/// When the folder is damaged, or the file cannot be written.
pub fn save_snapshot(
    dir: &Path,
    node: NodeId,
    into: &Path,
    saved_ms: u64,
) -> Result<SnapshotInfo, OpenError> {
    let summary = summarize_offline(dir, node)?;
    let copy = dir.join("state").join(CHECKPOINT);
    let wrong = |error: StateError| failed(&copy, error);
    let generation = copy_with_log(dir, &copy)?;

    let tables = generation.tables();
    let counts = counts(&View::new(&tables)).map_err(|error| wrong(error.into()))?;
    let cluster = View::new(&tables)
        .cluster()
        .map_err(|error| wrong(error.into()))?
        .unwrap_or(summary.cluster);
    let saved = SnapshotInfo {
        cluster: cluster.id,
        incarnation: cluster.incarnation.into(),
        node,
        saved_ms,
        index: summary.last,
        unconfirmed: summary.unconfirmed,
        videos: counts.videos,
        assets: counts.assets,
        nodes: counts.nodes,
    };

    generation.flush().map_err(|error| wrong(error.into()))?;
    drop(tables);
    drop(generation);

    let meta = generation::read_snapshot_meta(&copy).map_err(wrong)?;
    let header = Header { meta, saved: Some(saved.clone()) };
    let packed = File::create(into).and_then(|file| {
        snapshot_file::pack(&header, &copy, &file)?;
        file.sync_all()
    });

    // The copy is removed whether or not the file could be written.
    fs::remove_dir_all(&copy).map_err(OpenError::io(&copy))?;
    packed.map_err(OpenError::io(into))?;
    Ok(saved)
}

pub(super) struct Counts {
    pub(super) videos: u64,
    assets: u64,
    nodes: u64,
}

/// Counts videos, including those in the trash, live assets, and nodes that were not removed.
pub(super) fn counts(view: &View<'_>) -> Result<Counts, TableError> {
    let mut counts = Counts { videos: 0, assets: 0, nodes: 0 };

    for video in view.records::<Videos>(None) {
        video?;
        counts.videos += 1;
    }
    for asset in view.assets_in_use() {
        asset?;
        counts.assets += 1;
    }

    let nodes = view.all_nodes()?;
    counts.nodes = nodes.iter().filter(|node| !node.removed).count() as u64;
    Ok(counts)
}

/// Reads a whole snapshot. Returns its last entry, and what `vsd snapshot save` wrote into its
/// header.
///
/// # Errors
/// When it is damaged.
pub fn verify_snapshot(from: &File) -> std::io::Result<(u64, Option<SnapshotInfo>)> {
    let header = snapshot_file::verify(from)?;
    Ok((header.meta.last_log_id.map_or(0, |id| id.index), header.saved))
}

/// What the chunk directories of this machine say about the node that they belong to.
#[derive(Clone, Debug)]
pub struct OwnDisks {
    pub owner: JournalOwner,
    /// The highest incarnation that they have seen. The next one must be higher, or it would hand
    /// out the ids of their chunks again.
    pub incarnation: u64,
    pub dirs: Vec<DirRecord>,
}

/// The only member of a new incarnation.
pub(super) enum FirstMember<'a> {
    /// A node that the state knows.
    Known(NodeId),
    /// A node that the state knows, with disks that may be newer than the state.
    OwnerOf(&'a OwnDisks),
    /// A new one.
    New(&'a NodeSpec),
}

/// Begins the next incarnation in a state. Returns its first entry, its number and its only member.
fn create_incarnation(
    generation: &Generation,
    term: u64,
    first_member: &FirstMember<'_>,
    wall_ms: u64,
) -> Result<(LogId, u64, NodeId), StateError> {
    let index = generation.applied()?.map_or(0, |id| id.index) + 1;
    generation.change(|txn| {
        let mut incarnation = begin_incarnation(txn, wall_ms)?;
        let node = match first_member {
            FirstMember::Known(node) => *node,
            FirstMember::OwnerOf(disks) => {
                while incarnation <= disks.incarnation {
                    incarnation = begin_incarnation(txn, wall_ms)?;
                }
                disks.dirs.iter().try_for_each(|dir| adopt_dir(txn, dir))?;
                disks.owner.node
            }
            FirstMember::New(spec) => register(txn, index, spec, wall_ms)?,
        };
        let known = View::new(txn).node(node)?.filter(|known| !known.removed);
        let known = known
            .ok_or_else(|| TableError::Read(format!("{node} is not a member of the cluster")))?;
        let addr = known.spec.addr;

        let at = LogId::new(LeaderId { term, node_id: node.0 }, index);
        let nodes = BTreeMap::from([(node.0, BasicNode::new(addr))]);
        let alone = openraft::Membership::from(nodes);
        Ok((at, Membership::new(Some(at), alone), (at, incarnation, node)))
    })
}

fn register(
    txn: &mut Txn<'_>,
    index: u64,
    spec: &NodeSpec,
    wall_ms: u64,
) -> Result<NodeId, TableError> {
    let command = Command::NodeJoin { key: Uuid::from_bytes(rand::random()), spec: spec.clone() };
    match apply(txn, index, &CommandEntry { wall_ms, client: None, command })? {
        Response::Node { node, .. } => Ok(node),
        other => Err(TableError::Read(format!("the new node was rejected: {other:?}"))),
    }
}

/// A new generation that the pointer does not name yet.
#[derive(Debug)]
pub(crate) struct PreparedIncarnation {
    pointer: Pointer,
    pub(crate) incarnation: u64,
}

/// The first step: stores a vote in a new term, and returns the term.
pub(crate) fn raise_term(dir: &Path, node: NodeId) -> Result<u64, OpenError> {
    let offline = OfflineMeta::open(dir)?;
    let last_term = offline.last().map_or(0, |id| id.leader_id.term);
    let term = last_term.max(offline.log.vote.leader_id().term) + 1;
    drop(offline);

    write_vote(&dir.join("raft"), Vote::new(term, node.0))?;
    Ok(term)
}

/// The second step: makes the next incarnation durable beside the current one.
pub(crate) fn prepare_incarnation(
    dir: &Path,
    node: NodeId,
    term: u64,
    wall_ms: u64,
) -> Result<PreparedIncarnation, OpenError> {
    let root = dir.join("state");
    let pointer = generation::read_pointer(&root)?
        .ok_or_else(|| OpenError::NotBootstrapped { path: dir.to_owned() })?;
    let next = pointer.generation + 1;
    let generation = copy_with_log(dir, &generation::generation_folder(&root, next))?;

    let begun = create_incarnation(&generation, term, &FirstMember::Known(node), wall_ms);
    let (at, incarnation, _) = begun.map_err(|error| failed(&root, error))?;
    sync_dir(&root).map_err(OpenError::io(&root))?;
    Ok(PreparedIncarnation {
        pointer: Pointer { generation: next, snapshot: Some(at) },
        incarnation,
    })
}

/// The last step: makes the new incarnation the current one.
pub(crate) fn activate_incarnation(
    dir: &Path,
    prepared: &PreparedIncarnation,
) -> Result<(), OpenError> {
    let root = dir.join("state");
    generation::write_pointer(&root, &prepared.pointer).map_err(OpenError::io(&root))
}

/// Makes a node the only member of a new incarnation with all its metadata, and returns the
/// incarnation.
///
/// # Errors
/// When the folder is damaged or cannot be written. Then the old incarnation stays.
pub fn force_new_cluster(dir: &Path, node: NodeId, wall_ms: u64) -> Result<u64, OpenError> {
    let term = raise_term(dir, node)?;
    let prepared = prepare_incarnation(dir, node, term, wall_ms)?;
    activate_incarnation(dir, &prepared)?;
    Ok(prepared.incarnation)
}

/// The node that was made from a snapshot.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LoadedSnapshot {
    pub cluster: ClusterId,
    pub incarnation: u64,
    pub node: NodeId,
}

/// Creates a metadata folder from a snapshot, with one node as the only member of a new
/// incarnation. That is the owner of `disks` if the snapshot knows it, and otherwise a new node. If
/// this fails, the folder is incomplete.
///
/// # Errors
/// When the snapshot is damaged, or the folder cannot be written.
pub fn load_snapshot(
    from: &File,
    dir: &Path,
    spec: &NodeSpec,
    disks: Option<&OwnDisks>,
    wall_ms: u64,
) -> Result<LoadedSnapshot, OpenError> {
    let root = dir.join("state");
    fs::create_dir_all(&root).map_err(OpenError::io(&root))?;
    let folder: PathBuf = generation::generation_folder(&root, 1);
    let header = snapshot_file::unpack(from, &folder).map_err(OpenError::io(&folder))?;

    let generation = Generation::open(folder.clone())?;
    let wrong = |error: StateError| failed(&folder, error);
    let last = generation.applied().map_err(wrong)?;
    if last != header.meta.last_log_id {
        let named = header.meta.last_log_id;
        return Err(wrong(StateError::OtherSnapshot { held: last, named }));
    }

    let first_member = match disks {
        Some(disks) if is_member(&generation, disks.owner).map_err(wrong)? => {
            FirstMember::OwnerOf(disks)
        }
        _ => FirstMember::New(spec),
    };
    complete_folder(dir, generation, &first_member, wall_ms)
}

fn is_member(generation: &Generation, owner: JournalOwner) -> Result<bool, StateError> {
    let tables = generation.tables();
    let view = View::new(&tables);
    let is_same_cluster = view.cluster()?.is_some_and(|cluster| cluster.id == owner.cluster);
    Ok(is_same_cluster && view.node(owner.node)?.is_some_and(|node| !node.removed))
}

/// Begins a new incarnation in the first generation of a new metadata folder, and adds the log.
pub(super) fn complete_folder(
    dir: &Path,
    generation: Generation,
    first_member: &FirstMember<'_>,
    wall_ms: u64,
) -> Result<LoadedSnapshot, OpenError> {
    let root = dir.join("state");
    let wrong = |error: StateError| failed(&root, error);
    let term = generation.applied().map_err(wrong)?.map_or(0, |id| id.leader_id.term) + 1;
    let (at, incarnation, node) =
        create_incarnation(&generation, term, first_member, wall_ms).map_err(wrong)?;
    let cluster = View::new(&generation.tables()).cluster().map_err(|error| wrong(error.into()))?;
    let cluster = cluster.ok_or_else(|| OpenError::NotBootstrapped { path: dir.to_owned() })?.id;
    drop(generation);

    // The pointer is written last: without it the folder has no state.
    write_vote(&dir.join("raft"), Vote::new(term, node.0))?;
    generation::write_pointer(&root, &Pointer { generation: 1, snapshot: Some(at) })
        .map_err(OpenError::io(&root))?;
    sync_dir(dir).map_err(OpenError::io(dir))?;
    Ok(LoadedSnapshot { cluster, incarnation, node })
}

/// Log and state of a stopped node.
pub struct OfflineMeta {
    pub log: OfflineLog,
    pub state: OfflineState,
}

impl fmt::Debug for OfflineMeta {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Offline").field("log", &self.log).finish_non_exhaustive()
    }
}

impl OfflineMeta {
    /// Opens the metadata in `dir`, reads every entry of the log, and checks log and state against
    /// each other.
    ///
    /// # Errors
    /// When a daemon could not open it either.
    pub fn open(dir: &Path) -> Result<Self, OpenError> {
        let not_begun = || OpenError::NotBootstrapped { path: dir.to_owned() };
        let state = OfflineState::open(&dir.join("state"))?.ok_or_else(not_begun)?;
        let log = OfflineLog::read(&dir.join("raft"))?;
        check_log_matches_state(dir, (log.purged, log.last), (state.applied, state.installed))?;
        Ok(Self { log, state })
    }

    /// The last entry, in the log or in the state.
    pub fn last(&self) -> Option<LogId> {
        self.log.last.max(self.state.applied)
    }

    /// Entries in the log.
    pub fn entries(&self) -> u64 {
        self.log.entries
    }

    /// Index of the last entry of the log, and of the last one that the state has.
    pub fn indexes(&self) -> (u64, u64) {
        let index = |id: Option<LogId>| id.map_or(0, |id| id.index);
        (index(self.log.last), index(self.state.applied))
    }

    /// Reads every record; see [`check_metadata`].
    ///
    /// # Errors
    /// When the state cannot be read any further.
    pub fn check(
        &self,
        on_issue: &mut dyn FnMut(MetadataIssue),
        on_chunk: &mut dyn FnMut(AssetId, &ChunkRef),
    ) -> Result<u64, TableError> {
        check_metadata(&self.state.tables(), on_issue, on_chunk)
    }

    /// Reads the state.
    pub fn with_view<T>(&self, read: impl FnOnce(View<'_>) -> T) -> T {
        read(View::new(&self.state.tables()))
    }
}
