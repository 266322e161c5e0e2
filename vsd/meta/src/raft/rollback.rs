//! Notices that the metadata of a sole voter has gone back in time (JRN-3).
//!
//! One of several voters can catch up with the others ([`super::standing`]), but a sole voter cannot. It
//! would hand out asset ids again, and garbage collection would delete the newer videos. So the node
//! compares its log with *witnesses*: its chunk directories, its peers, its tiers and its backups.
//!
//! The directories are compared before Raft starts. A peer is *unverified* until it has said how far
//! it is, and gets no entry meanwhile. It can therefore not be further than the log was at the first
//! start that it missed. That index is stored, so the check works however long the peer is away.
//!
//! A witness that may be away at the next start leaves a note in the metadata folder. The node does
//! not start until a recovery has replaced that folder.

use std::{
    collections::BTreeMap,
    fmt, fs,
    path::{Path, PathBuf},
    sync::{Arc, Mutex, OnceLock},
    time::Duration,
};

use futures::future::join_all;
use serde::{Deserialize, Serialize};
use vs_core::{
    error::{ErrorCode, Failure},
    id::NodeId,
    sync::lock,
    text::shell_quote,
};
use vs_wire::{MemberStatus, v1};
use vsd_base::{files::write_atomically, system::rfc3339};
use vsd_core_cluster::journal::position::{Divergence, LogPosition};
use vsd_core_state::meta::TableError;

use super::{
    database::OpenError,
    history::{History, position_from_wire},
    log::RaftLog,
    peers::{PeerError, Peers},
    state::StateStore,
};

const NOTE_FILE: &str = "rolled-back.toml";
const PEER_TIMEOUT: Duration = Duration::from_secs(2);

/// Something outside the data directory that remembers how far the library was.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "kind", rename_all = "snake_case")]
pub enum Witness {
    Disk { path: PathBuf },
    Peer { node: NodeId, addr: String, is_voter: bool },
    Tier { name: String, place: String, has_snapshots: bool },
    Backup { place: String },
}

impl fmt::Display for Witness {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Disk { path } => write!(f, "{}", path.display()),
            Self::Peer { node, addr, .. } => write!(f, "{node} at {addr}"),
            Self::Tier { name, .. } => write!(f, "tier {name}"),
            Self::Backup { place } => write!(f, "the backup in {place}"),
        }
    }
}

/// What a node's chunk directories remember of its log.
#[derive(Clone, Debug, Default)]
pub struct DiskEvidence {
    pub positions: Vec<(PathBuf, LogPosition)>,
    /// Whether the directories hold a journal that the node was still writing as the only voter.
    pub was_sole_voter: bool,
}

impl DiskEvidence {
    /// Returns the first directory that remembers an entry which this history does not contain.
    pub(crate) fn divergence_from(
        &self,
        history: &History<'_>,
    ) -> Option<(&Path, LogPosition, Divergence)> {
        let mut positions = self.positions.iter();
        positions
            .find_map(|(path, seen)| Some((path.as_path(), *seen, history.divergence_of(*seen)?)))
    }
}

/// The proof that a node's metadata was rolled back.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Rollback {
    pub divergence: Divergence,
    /// The address of the node that was rolled back.
    pub own_addr: String,
    pub witness: Witness,
    /// The position that the witness has seen, if it can tell.
    pub seen: Option<LogPosition>,
}

impl Rollback {
    /// Reads the note in a metadata folder. A damaged one is ignored, since its witness is asked
    /// again anyway.
    pub fn read_note(meta_dir: &Path) -> Option<Self> {
        toml::from_str(&fs::read_to_string(meta_dir.join(NOTE_FILE)).ok()?).ok()
    }

    /// Says what the witness has, as a sentence.
    pub fn evidence(&self) -> String {
        let until = self.seen.map(|seen| format!(" until {}", rfc3339(seen.wall_ms)));
        format!(
            "{} has seen changes{} that are missing here",
            self.witness,
            until.unwrap_or_default()
        )
    }

    /// Names the way back that loses the least.
    pub fn remedy(&self) -> String {
        let go_on = "`vsd recover --from-disks --accept-loss`";
        match &self.witness {
            Witness::Disk { .. } => {
                "recover the changes from the disks with `vsd recover --from-disks`".to_owned()
            }
            Witness::Peer { .. } if self.divergence == Divergence::Forked => {
                "to keep the videos from both, see \"Two histories\" in the guide's \
                 operate/disaster-recovery.md"
                    .to_owned()
            }
            Witness::Peer { addr, is_voter: true, .. } => {
                format!("fetch the cluster's metadata with `vsd rejoin {addr}`")
            }
            // The command for the other machine is not quoted, or it would get this node's flags.
            Witness::Peer { node, addr, .. } => format!(
                "stop {node}, run its `recover --force-new-cluster` and start it; then run `vsd \
                 rejoin {addr}` here. If {node} is permanently lost, run {go_on}"
            ),
            Witness::Tier { place, has_snapshots: true, .. } => format!(
                "load the tier's newer metadata: `vsd snapshot load {} --key-file FILE`, with the \
                 `--url` and the credentials of its store",
                shell_quote(place)
            ),
            Witness::Tier { .. } => format!(
                "run {go_on} to continue with the older metadata, and restore your backup before you claim \
                 the tier"
            ),
            Witness::Backup { place } => format!(
                "run {go_on} and start the node; then restore the newer changes with `vsctl backup \
                 restore {}`",
                shell_quote(place)
            ),
        }
    }
}

impl From<Rollback> for Failure {
    fn from(rollback: Rollback) -> Self {
        let what = format!(
            "the metadata of the node at {} was rolled back to an older state",
            rollback.own_addr
        );
        let failure = Self::new(ErrorCode::DataDir, what)
            .because(rollback.evidence())
            .because("this happens when a system or virtual machine image is restored");
        let failure = match rollback.divergence {
            Divergence::Ahead => failure,
            Divergence::Forked => {
                failure.because("the node has run since, so the two histories have diverged")
            }
        };
        failure.hint(rollback.remedy())
    }
}

/// Compares this node's history with its witnesses. Clones share their state.
#[derive(Clone)]
pub(crate) struct RollbackGuard(Arc<Shared>);

struct Shared {
    dir: PathBuf,
    log: RaftLog,
    state: StateStore,
    peers: Peers,
    /// The highest index that each unverified peer can have.
    unverified: Mutex<BTreeMap<NodeId, u64>>,
    found: OnceLock<Rollback>,
}

impl RollbackGuard {
    pub(crate) fn new(dir: &Path, log: RaftLog, state: StateStore, peers: Peers) -> Self {
        let dir = dir.to_owned();
        let unverified = Mutex::default();
        Self(Arc::new(Shared { dir, log, state, peers, unverified, found: OnceLock::new() }))
    }

    /// Refuses to start a sole voter that is behind one of its chunk directories, or a peer that
    /// answers. It must run before Raft appends anything. Returns whether this node is the sole voter.
    pub(crate) async fn check_at_start(&self, disks: &DiskEvidence) -> Result<bool, Failure> {
        if let Some(rollback) = Rollback::read_note(&self.0.dir) {
            return Err(rollback.into());
        }

        let me = self.0.peers.me().node;
        let history = self.history()?;

        let is_sole_voter = history.is_sole_voter(me);
        self.compare_disks(&history, disks)?;
        if !is_sole_voter {
            self.change_unverified(BTreeMap::clear)?;
            return Ok(false);
        }

        let earlier = self.0.log.unverified_peers().map_err(|error| self.damaged(&error))?;
        let mut unverified = BTreeMap::new();
        for peer in history.members.non_write_voter_ids().map(NodeId) {
            unverified.insert(peer, earlier.get(&peer).copied().unwrap_or(history.last.index));
        }
        self.change_unverified(|peers| peers.clone_from(&unverified))?;

        // A peer that does not answer now is asked again before it gets an entry.
        self.0.peers.update_addrs(&self.0.state.read().view())?;
        join_all(unverified.keys().map(|peer| self.verify_peer(*peer))).await;
        self.check()?;
        Ok(true)
    }

    /// Fails if a sole voter is behind one of these chunk directories.
    pub(crate) fn compare_disks(
        &self,
        history: &History<'_>,
        disks: &DiskEvidence,
    ) -> Result<(), Failure> {
        // An image may be from before the node got the vote. A node that joins has no members yet.
        let me = self.0.peers.me().node;
        let is_member = history.members.get_node(&me.0).is_some();
        if !(history.is_sole_voter(me) || (disks.was_sole_voter && is_member)) {
            return Ok(());
        }

        let Some((path, seen, divergence)) = disks.divergence_from(history) else { return Ok(()) };
        Err(self.describe(Witness::Disk { path: path.to_owned() }, Some(seen), divergence).into())
    }

    /// Returns once entries may be sent to this peer.
    pub(crate) async fn verify_peer(&self, peer: NodeId) -> Result<(), PeerError> {
        self.check().map_err(PeerError::Refused)?;
        let Some(index_max) = lock(&self.0.unverified).get(&peer).copied() else { return Ok(()) };

        let poll = v1::PollRequest::default();
        let asked = self.0.peers.call(peer, PEER_TIMEOUT, poll, |mut to, request| async move {
            to.poll(request).await
        });
        let answer = asked.await?;
        self.judge_peer(peer, &answer, index_max).map_err(PeerError::Refused)
    }

    fn judge_peer(
        &self,
        peer: NodeId,
        answer: &v1::PollResponse,
        index_max: u64,
    ) -> Result<(), Failure> {
        let history = self.history()?;
        let seen = answer.applied.map(position_from_wire).unwrap_or_default();

        // An earlier release may have sent the peer entries without noting that it was verified.
        let is_own_entry =
            seen.index <= history.last.index && history.time_at(seen.index) == Some(seen.wall_ms);
        if seen.index <= index_max || is_own_entry {
            return self.change_unverified(|peers| peers.retain(|other, _| *other != peer));
        }

        let has_own_changes = history.changes_library_after(index_max);
        let divergence = if has_own_changes { Divergence::Forked } else { Divergence::Ahead };
        let addr = self.0.peers.addr(peer).unwrap_or_default();
        let is_voter = answer.state != MemberStatus::Learner.as_str();
        let witness = Witness::Peer { node: peer, addr, is_voter };
        Err(self.halt(self.describe(witness, Some(seen), divergence)))
    }

    /// Stops verifying peers, because another node leads and sends them entries.
    pub(crate) fn forget_peers(&self) {
        if !lock(&self.0.unverified).is_empty() {
            // A log that cannot be written stops Raft.
            let _ = self.change_unverified(BTreeMap::clear);
        }
    }

    /// Fails once a rollback was found.
    pub(crate) fn check(&self) -> Result<(), Failure> {
        self.0.found.get().map_or(Ok(()), |rollback| Err(rollback.clone().into()))
    }

    /// Records a rollback, which stops the node, and returns it as an error.
    pub(crate) fn halt(&self, rollback: Rollback) -> Failure {
        let first = self.0.found.get_or_init(|| {
            let text = toml::to_string(&rollback).map_err(std::io::Error::other);
            if let Err(error) =
                text.and_then(|text| write_atomically(&self.0.dir, NOTE_FILE, &text))
            {
                tracing::error!(%error, "cannot write {NOTE_FILE}");
            }
            rollback
        });
        first.clone().into()
    }

    pub(crate) fn describe(
        &self,
        witness: Witness,
        seen: Option<LogPosition>,
        divergence: Divergence,
    ) -> Rollback {
        let own_addr = self.0.peers.addr(self.0.peers.me().node).unwrap_or_default();
        Rollback { divergence, own_addr, witness, seen }
    }

    pub(crate) fn history(&self) -> Result<History<'_>, TableError> {
        History::read(self.0.state.read().tables(), Some(self.0.log.reader()))
    }

    fn change_unverified(
        &self,
        change: impl FnOnce(&mut BTreeMap<NodeId, u64>),
    ) -> Result<(), Failure> {
        let mut peers = lock(&self.0.unverified);
        change(&mut peers);
        self.0.log.set_unverified_peers(&peers).map_err(|error| self.damaged(&error))
    }

    fn damaged(&self, error: &impl fmt::Display) -> Failure {
        OpenError::damaged(&self.0.dir, error).into()
    }
}
