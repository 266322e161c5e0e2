//! A node's data directory: its lock and its identity.
//!
//! | path | content |
//! |---|---|
//! | `LOCK` | locked (flock) by the running daemon, whose process it names |
//! | `node.toml` | format, cluster, node, and its stage |
//! | `tls.toml`, `authority.pem` | the cluster's certificate authority, with and without its key |
//! | `admin.token` | the first token, unless it was shown on a terminal |
//! | `addresses.toml` | the addresses that `vsd start` was given |
//! | `disks.toml` | the disks that `vsd init --disk` and `vsctl disk` have set |
//! | `setup.toml` | the configuration file, the chunk directories and the use of a key at the last start |
//! | `vsd.log`, `vsd.log.1` | the log of a node that `vsd start` has started |
//! | `upgrade.ms` | a command version, and for how long all nodes have been ready for it |
//! | `meta/` | Raft log and state |
//! | `meta.incarnation-N/` | the metadata of an earlier incarnation; never read |
//! | `meta.of-NODE/` | the metadata from before the node rejoined under a new id; never read |
//! | `meta.before-recovery/` | the metadata that a recovery or a snapshot has replaced; never read |
//! | `meta.recovering/` | the metadata that a recovery is building |
//! | `recovered.toml` | the configuration that a recovery has found in the journal |
//! | `meta.loading/` | a snapshot that is being loaded; complete once there is a `node.toml` |
//! | `chunks/` | superblocks, unless the configuration names other directories |
//! | `spool/` | uploads that are being received |
//!
//! Invariants:
//! - Never two daemons on one directory.
//! - A member's directory is never bootstrapped again: a lost log is an error, and not replaced by
//!   an empty one.

use std::{
    fs::{self, File, OpenOptions},
    io::{self, ErrorKind, Read, Write},
    os::unix::fs::PermissionsExt,
    path::{Path, PathBuf},
};

use nix::{
    errno::Errno,
    fcntl::{Flock, FlockArg},
};
use serde::{Deserialize, Serialize};
use uuid::Uuid;
use vs_core::{
    error::{ErrorCode, Failure},
    id::{ClusterId, DirId, NodeId},
};
use vsd_base::{
    checked_toml::{Integrity, with_checksum},
    files::{create_dir_synced, data_dir_error, write_atomically},
};
use vsd_meta::raft::offline::{LoadedSnapshot, read_owner};
use vsd_store::storage::identity;

/// Format of the data directory. In format 1, `node.toml` had id and key of the only chunk
/// directory.
const FORMAT: u32 = 2;
const LOADING: &str = "meta.loading";
pub(super) const RECOVERING: &str = "meta.recovering";

/// How far a node has come in becoming a member of its cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum NodeStage {
    /// The first command of the cluster may not be committed yet.
    Bootstrapping,
    /// No cluster has admitted the node yet: it has no id.
    Joining,
    /// A cluster has admitted the node, and has not sent it the log yet.
    Admitted,
    Member,
}

/// The content of `node.toml`: which node the data directory belongs to.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeIdentity {
    format: u32,
    pub stage: NodeStage,
    pub cluster: ClusterId,
    /// Raised by every `vsd recover`.
    #[serde(default)]
    pub incarnation: u64,
    pub node: NodeId,
    /// The key of the join request: the cluster gives one id to one key.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) join_key: Option<Uuid>,
    /// The id of the chunk directory, in format 1 of the file.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub dir: Option<DirId>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub dir_key: Option<Uuid>,
}

impl NodeIdentity {
    /// Returns the identity of the node whose metadata was loaded or recovered.
    pub(super) fn of_member(loaded: LoadedSnapshot) -> Self {
        let LoadedSnapshot { cluster, incarnation, node } = loaded;
        Self {
            format: FORMAT,
            stage: NodeStage::Member,
            cluster,
            incarnation,
            node,
            join_key: None,
            dir: None,
            dir_key: None,
        }
    }
}

/// A data directory in use by this process.
#[derive(Debug)]
pub struct DataDir {
    root: PathBuf,
    pub identity: NodeIdentity,
    _lock: Flock<File>,
}

/// How an empty directory is initialized.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum InitMode {
    /// Fail instead of initializing the directory.
    Refuse,
    /// For the first node of a cluster with this id.
    Bootstrap(ClusterId),
    /// For a node that asks to join under this key.
    Join(Uuid),
    /// For a member of which only the chunks are left.
    Member(ClusterId, NodeId),
}

impl InitMode {
    fn identity(self) -> Option<NodeIdentity> {
        let (stage, cluster, node, join_key) = match self {
            Self::Refuse => return None,
            Self::Member(cluster, node) => (NodeStage::Member, cluster, node, None),
            Self::Bootstrap(cluster) => (NodeStage::Bootstrapping, cluster, NodeId(1), None),
            Self::Join(key) => {
                (NodeStage::Joining, ClusterId::from_random([0; 16]), NodeId(0), Some(key))
            }
        };
        Some(NodeIdentity {
            format: FORMAT,
            stage,
            cluster,
            incarnation: 0,
            node,
            join_key,
            dir: None,
            dir_key: None,
        })
    }
}

impl DataDir {
    /// Locks the directory, and initializes it if it is empty.
    pub fn open(root: &Path, new: InitMode, listen: &str) -> Result<Self, Failure> {
        // The first line is for people, and the second one is TOML for `vsd status`.
        let who = format!("vsd, process {}, listening on {listen}", std::process::id());
        Self::open_as(root, new, &format!("{who}\nlisten = \"{listen}\""))
    }

    fn open_as(root: &Path, new: InitMode, who: &str) -> Result<Self, Failure> {
        let state = classify_dir(root)?;
        if state == DirContents::Foreign {
            return Err(Failure::new(
                ErrorCode::DataDir,
                format!("{} is not a vsd data directory", root.display()),
            )
            .because("it is not empty and has no node.toml; nothing was changed")
            .hint(if root.join("chunks").join(identity::IDENTITY).exists() {
                "it contains a node's chunks; recover the library with `vsd recover --from-disks`"
            } else {
                "specify an empty or new directory with `--data-dir DIR`"
            }));
        }
        if state == DirContents::Empty && new == InitMode::Refuse {
            return Err(Failure::new(
                ErrorCode::DataDir,
                format!("{} is not initialized", root.display()),
            )
            .because("if a library was here, mount its disk")
            .because(
                "`--join HOST:PORT` adds this machine to an existing cluster; `--bootstrap` \
                 creates a new one",
            )
            .because(
                "to join a cluster with TLS, run `vsctl --endpoint HOST:PORT node token > \
                 join.token` as an admin, and add `--token-file join.token`",
            )
            .because(
                "if this node replaces a lost one, start it, then remove the old id with `vsctl \
                 --endpoint HOST:PORT node rm NODE --lost`",
            )
            .hint(
                "join a cluster with `vsd init --join HOST:PORT`, or create a library with `vsd \
                 init`",
            ));
        }

        // The directory is classified again under the lock, because another process may have
        // initialized it meanwhile.
        create_dir_synced(root).map_err(|error| data_dir_error(root, &error))?;
        let lock = lock(root, who)?;
        let identity = match (classify_dir(root)?, new.identity()) {
            (DirContents::Empty, Some(identity)) => {
                write_identity(root, &identity)?;
                identity
            }
            (_, new) => match (read_identity(root)?, new) {
                // not admitted yet, so it may still begin a cluster
                (NodeIdentity { stage: NodeStage::Joining, .. }, Some(first))
                    if first.stage == NodeStage::Bootstrapping =>
                {
                    write_identity(root, &first)?;
                    first
                }
                (identity, _) => identity,
            },
        };

        activate_loaded_snapshot(root).map_err(|error| data_dir_error(root, &error))?;
        for part in ["meta", "spool"] {
            create_dir_synced(&root.join(part)).map_err(|error| data_dir_error(root, &error))?;
        }

        restrict_metadata(root);

        let mut data = Self { root: root.to_owned(), identity, _lock: lock };
        data.upgrade()?;
        data.repair_identity();
        Ok(data)
    }

    /// Writes `node.toml` again if it is damaged or has no checksum yet.
    fn repair_identity(&self) {
        let integrity = fs::read(self.root.join("node.toml")).map(|bytes| Integrity::of(&bytes));
        match integrity {
            Ok(Integrity::Intact) => return,
            Ok(Integrity::Unchecked) => {}
            _ => tracing::warn!("node.toml was damaged and has been rewritten from the metadata"),
        }

        // On a full disk this is done at a later start.
        let _ = write_identity(&self.root, &self.identity);
    }

    /// Moves id and key of the chunk directory from `node.toml` to `dir.toml`.
    fn upgrade(&mut self) -> Result<(), Failure> {
        let NodeIdentity { format, cluster, node, dir, dir_key, .. } = &self.identity;
        if *format == FORMAT {
            return Ok(());
        }
        if let (Some(dir), Some(key)) = (dir, dir_key) {
            create_dir_synced(&self.chunks())
                .map_err(|error| data_dir_error(&self.chunks(), &error))?;
            identity::DirIdentity::create_if_missing(&self.chunks(), *cluster, *node, *key, *dir)
                .map_err(|why| {
                Failure::new(ErrorCode::DataDir, format!("cannot use {}", self.chunks().display()))
                    .because(why)
            })?;
        }

        self.identity =
            NodeIdentity { format: FORMAT, dir: None, dir_key: None, ..self.identity.clone() };
        write_identity(&self.root, &self.identity)
    }

    /// The folder of the Raft log and the state.
    pub fn meta(&self) -> PathBuf {
        self.root.join("meta")
    }

    /// The default chunk directory.
    pub fn chunks(&self) -> PathBuf {
        self.root.join("chunks")
    }

    /// The folder of uploads that are being received.
    pub fn spool(&self) -> PathBuf {
        self.root.join("spool")
    }

    /// Stores a key for join requests, unless there is one.
    pub(crate) fn ensure_join_key(&mut self) -> Result<(), Failure> {
        if self.identity.join_key.is_none() {
            self.identity.join_key = Some(Uuid::from_bytes(rand::random()));
            write_identity(&self.root, &self.identity)?;
        }
        Ok(())
    }

    /// Stores the cluster and the id that the node was admitted with.
    pub(crate) fn set_admitted(
        &mut self,
        cluster: ClusterId,
        incarnation: u64,
        node: NodeId,
    ) -> Result<(), Failure> {
        let stage = NodeStage::Admitted;
        self.identity = NodeIdentity {
            stage,
            cluster,
            incarnation,
            node,
            join_key: None,
            ..self.identity.clone()
        };
        write_identity(&self.root, &self.identity)
    }

    /// Whether the node was a member and its Raft log is gone, and with it its votes.
    pub fn has_lost_log(&self) -> bool {
        self.identity.stage == NodeStage::Member
            && self.meta().join("raft/CURRENT").try_exists().is_ok_and(|is| !is)
    }

    /// The node goes on under a new id: its metadata is set aside, and its chunks stay.
    pub(crate) fn set_rejoined(&mut self, incarnation: u64, node: NodeId) -> Result<(), Failure> {
        let name = format!("meta.of-{}", self.identity.node);
        set_aside(&self.root, &name).map_err(|error| data_dir_error(&self.root, &error))?;
        self.set_admitted(self.identity.cluster, incarnation, node)
    }

    /// The node joins a later incarnation of its cluster: its metadata is set aside, and its chunks
    /// stay.
    pub(crate) fn reset_for_incarnation(&mut self, incarnation: u64) -> Result<(), Failure> {
        let ended = self.identity.incarnation;
        let set_aside = set_aside(&self.root, &format!("meta.incarnation-{ended}"));
        if let Some(path) = set_aside.map_err(|error| data_dir_error(&self.root, &error))? {
            tracing::warn!(
                path = %path.display(),
                ended,
                incarnation,
                "moved the metadata of the old incarnation aside"
            );
        }

        let stage = NodeStage::Admitted;
        self.identity = NodeIdentity { stage, incarnation, ..self.identity.clone() };
        write_identity(&self.root, &self.identity)
    }

    /// Takes the incarnation of the state, which is newer after an interrupted `vsd recover`.
    pub fn set_incarnation(&mut self, incarnation: u64) -> Result<(), Failure> {
        if self.identity.incarnation != incarnation {
            self.identity.incarnation = incarnation;
            write_identity(&self.root, &self.identity)?;
        }
        Ok(())
    }

    /// The node has its log: from now on a missing one is an error.
    pub fn set_member(&mut self) -> Result<(), Failure> {
        if self.identity.stage != NodeStage::Member {
            self.identity.stage = NodeStage::Member;
            write_identity(&self.root, &self.identity)?;
        }
        Ok(())
    }
}

/// Renames the metadata folder to a free name and creates an empty one. None if it is empty
/// already, as after an interruption.
pub(super) fn set_aside(root: &Path, name: &str) -> io::Result<Option<PathBuf>> {
    let meta = root.join("meta");
    if fs::read_dir(&meta)?.next().is_none() {
        return Ok(None);
    }

    let mut aside = root.join(name);
    for number in 2.. {
        if !aside.exists() {
            break;
        }
        aside = root.join(format!("{name}.{number}"));
    }
    fs::rename(&meta, &aside)?;
    create_dir_synced(&meta)?;
    restrict_metadata(root);
    Ok(Some(aside))
}

/// Lets only the node's user enter the spool and every folder of metadata, including those that were
/// set aside. They hold videos, titles and password hashes.
pub(super) fn restrict_metadata(root: &Path) {
    for entry in fs::read_dir(root).into_iter().flatten().flatten() {
        let is_private = entry.file_name() == "spool"
            || entry.file_name().as_encoded_bytes().starts_with(b"meta");
        if is_private && entry.path().is_dir() {
            // Some file systems have no modes. `vsctl doctor` warns of them.
            let _ = fs::set_permissions(entry.path(), fs::Permissions::from_mode(0o700));
        }
    }
}

/// Moves the metadata of a loaded snapshot into place.
fn activate_loaded_snapshot(root: &Path) -> io::Result<()> {
    match fs::rename(root.join(LOADING), root.join("meta")) {
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(()),
        Err(error) => Err(error),
        Ok(()) => File::open(root)?.sync_all(),
    }
}

/// Creates a node in an empty directory, with the metadata that `load` writes into a folder.
/// Leftovers of an interrupted attempt are removed.
pub fn create_from_snapshot(
    root: &Path,
    who: &str,
    load: impl FnOnce(&Path) -> Result<LoadedSnapshot, Failure>,
) -> Result<LoadedSnapshot, Failure> {
    ensure_empty(root)?;
    create_dir_synced(root).map_err(|error| data_dir_error(root, &error))?;
    let _lock = lock(root, who)?;

    let folder = root.join(LOADING);
    match fs::remove_dir_all(&folder) {
        Err(error) if error.kind() != ErrorKind::NotFound => {
            return Err(data_dir_error(root, &error));
        }
        _ => {}
    }

    let loaded = load(&folder)?;
    restrict_metadata(root);
    File::open(root)
        .and_then(|dir| dir.sync_all())
        .map_err(|error| data_dir_error(root, &error))?;

    write_identity(root, &NodeIdentity::of_member(loaded))?;
    activate_loaded_snapshot(root).map_err(|error| data_dir_error(root, &error))?;
    Ok(loaded)
}

/// Whether the directory is empty, or that of a node that no cluster has admitted.
pub fn is_unused(root: &Path) -> Result<bool, Failure> {
    Ok(match classify_dir(root)? {
        DirContents::Empty => true,
        DirContents::Ours => read_identity(root)?.stage == NodeStage::Joining,
        DirContents::Foreign => false,
    })
}

/// Refuses a directory that is not empty.
pub fn ensure_empty(root: &Path) -> Result<(), Failure> {
    if classify_dir_ignoring(root, &[LOADING])? == DirContents::Empty {
        return Ok(());
    }
    Err(Failure::new(ErrorCode::DataDir, format!("{} is not empty", root.display()))
        .because("a snapshot can only be loaded into a new node; nothing was changed")
        .hint("specify an empty or new directory with `--data-dir DIR`"))
}

/// The identity of a node that has been a member.
pub fn load_member_identity(root: &Path) -> Result<NodeIdentity, Failure> {
    let identity = load_identity(root)?;
    match identity.stage {
        NodeStage::Member => Ok(identity),
        _ => Err(Failure::new(
            ErrorCode::DataDir,
            format!("the node in {} has no metadata yet", root.display()),
        )
        .because("it was never a member of a cluster")),
    }
}

/// Locks the directory of a stopped member.
pub fn open_stopped(root: &Path, who: &str) -> Result<DataDir, Failure> {
    load_member_identity(root)?;
    DataDir::open_as(root, InitMode::Refuse, who)
}

#[derive(PartialEq, Eq)]
enum DirContents {
    Empty,
    Ours,
    Foreign,
}

fn classify_dir(root: &Path) -> Result<DirContents, Failure> {
    classify_dir_ignoring(root, &[])
}

/// Classifies a directory as if files with these names were not in it.
fn classify_dir_ignoring(root: &Path, names: &[&str]) -> Result<DirContents, Failure> {
    if root.join("node.toml").exists() {
        return Ok(DirContents::Ours);
    }
    let entries = match fs::read_dir(root) {
        Ok(entries) => entries,
        Err(error) if error.kind() == ErrorKind::NotFound => return Ok(DirContents::Empty),
        Err(error) => return Err(data_dir_error(root, &error)),
    };

    let foreign = |entry: Result<fs::DirEntry, _>| {
        let ours = ["LOCK", "lost+found", "node.toml.new", RECOVERING];
        entry.is_ok_and(|e| !ours.iter().chain(names).any(|name| *e.file_name() == **name))
    };
    Ok(if entries.into_iter().any(foreign) { DirContents::Foreign } else { DirContents::Empty })
}

/// The identity of a directory that a node has used before.
pub fn load_identity(root: &Path) -> Result<NodeIdentity, Failure> {
    let named = |what| {
        Failure::new(ErrorCode::DataDir, what)
            .hint("specify the node's directory with `--data-dir DIR`")
    };
    match classify_dir(root)? {
        DirContents::Ours => read_identity(root),
        DirContents::Empty => Err(named(format!("no node found in {}", root.display()))),
        DirContents::Foreign => {
            Err(named(format!("{} is not a vsd data directory", root.display()))
                .because("it has no node.toml"))
        }
    }
}

/// Locks the directory, and writes into `LOCK` who has it.
pub fn lock(root: &Path, who: &str) -> Result<Flock<File>, Failure> {
    let path = root.join("LOCK");
    let file = OpenOptions::new().read(true).write(true).create(true).truncate(false).open(&path);
    let file = file.map_err(|error| data_dir_error(root, &error))?;
    let mut lock = acquire_lock(root, file, FlockArg::LockExclusiveNonblock)?;

    let written = lock.set_len(0).and_then(|()| writeln!(lock, "{who}"));
    written.map_err(|error| data_dir_error(root, &error))?;
    Ok(lock)
}

/// Locks the directory without changing anything in it. None if no daemon has ever used it.
pub fn lock_read_only(root: &Path) -> Result<Option<Flock<File>>, Failure> {
    match File::open(root.join("LOCK")) {
        // shared, because NFS gives no exclusive lock on a file that is open for reading
        Ok(file) => acquire_lock(root, file, FlockArg::LockSharedNonblock).map(Some),
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
        Err(error) => Err(data_dir_error(root, &error)),
    }
}

fn acquire_lock(root: &Path, file: File, kind: FlockArg) -> Result<Flock<File>, Failure> {
    Flock::lock(file, kind).map_err(|(mut file, error)| {
        if error != Errno::EWOULDBLOCK {
            return data_dir_error(root, &error.into())
                .because("cannot lock the LOCK file on this file system");
        }

        let mut holder = String::new();
        // The holder's name only adds detail to the error.
        let _ = file.read_to_string(&mut holder);
        Failure::new(ErrorCode::Conflict, format!("{} is in use", root.display()))
            .because(format!("held by {}", holder.lines().next().unwrap_or_default()))
            .hint("stop that vsd first, or specify another directory with `--data-dir DIR`")
    })
}

fn read_identity(root: &Path) -> Result<NodeIdentity, Failure> {
    #[derive(Deserialize)]
    struct Versioned {
        format: u32,
    }

    let path = root.join("node.toml");
    let bytes = fs::read(&path).map_err(|error| data_dir_error(root, &error))?;
    let failure = Failure::new(ErrorCode::DataDir, format!("{} is damaged", path.display()))
        .hint("on the only voter, run `vsd recover --from-disks`");
    if Integrity::of(&bytes) == Integrity::Damaged {
        // The log and the state say whose they are.
        return read_owner(&root.join("meta")).map(NodeIdentity::of_member).ok_or(failure);
    }

    let text = String::from_utf8_lossy(&bytes);
    let damaged = |error: toml::de::Error| failure.clone().because(error.message());

    let Versioned { format } = toml::from_str(&text).map_err(damaged)?;
    if format > FORMAT {
        return Err(Failure::new(
            ErrorCode::DataDir,
            format!("{} was written by a newer vsd", root.display()),
        )
        .because(format!(
            "its format is {format}, this release reads up to {FORMAT}; nothing was changed"
        ))
        .hint("run the newer release; `vsd --version` shows the current version"));
    }
    toml::from_str(&text).map_err(damaged)
}

pub(super) fn write_identity(root: &Path, identity: &NodeIdentity) -> Result<(), Failure> {
    let text = toml::to_string(identity)
        .map_err(|error| Failure::new(ErrorCode::Internal, error.to_string()))?;
    write_atomically(root, "node.toml", &with_checksum(&text))
        .map_err(|error| data_dir_error(root, &error))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn cluster() -> InitMode {
        InitMode::Bootstrap(ClusterId::from_random([7; 16]))
    }

    #[test]
    fn a_data_dir_is_locked_and_keeps_its_identity() {
        let scratch = tempfile::tempdir().expect("a scratch folder");
        let root = scratch.path().join("n1");
        assert_eq!(
            DataDir::open(&root, InitMode::Refuse, "a:1").expect_err("never guesses").code,
            ErrorCode::DataDir
        );
        assert!(!root.exists(), "a refusal leaves nothing behind");
        let mut first = DataDir::open(&root, cluster(), "a:1").expect("bootstrapped");
        first.set_member().expect("written");
        let second = DataDir::open(&root, InitMode::Refuse, "a:2").expect_err("in use");
        assert!(second.code == ErrorCode::Conflict && second.why[0].contains("a:1"), "{second}");
        let identity = first.identity.clone();
        drop(first);
        let again =
            DataDir::open(&root, InitMode::Bootstrap(ClusterId::from_random([8; 16])), "a:1")
                .expect("reopened");
        assert_eq!((&again.identity, again.identity.stage), (&identity, NodeStage::Member));
    }

    #[test]
    fn a_format_1_data_dir_is_upgraded() {
        let scratch = tempfile::tempdir().expect("a scratch folder");
        let cluster = ClusterId::from_random([7; 16]);
        let text = format!(
            "format = 1\nstage = \"member\"\ncluster = \"{cluster}\"\nnode = 1\ndir = 1\ndir_key \
             = \"{}\"\n",
            cluster.0
        );
        fs::write(scratch.path().join("node.toml"), text).expect("written");
        fs::create_dir(scratch.path().join("chunks")).expect("made");
        for _ in 0..2 {
            let data = DataDir::open(scratch.path(), InitMode::Refuse, "a:1").expect("opened");
            assert_eq!(
                (data.identity.format, data.identity.stage, data.identity.dir),
                (FORMAT, NodeStage::Member, None)
            );
            let moved = identity::DirIdentity::read(&data.chunks())
                .expect("readable")
                .expect("it says whose it is");
            assert_eq!((moved.cluster, moved.node, moved.key), (cluster, NodeId(1), cluster.0));
            assert_eq!(moved.dir, Some(DirId(1)));
        }
    }

    #[test]
    fn old_metadata_is_moved_aside_under_a_free_name() {
        let scratch = tempfile::tempdir().expect("a scratch folder");
        let mut data = DataDir::open(scratch.path(), cluster(), "a:1").expect("bootstrapped");
        data.set_member().expect("written");
        for aside in ["meta.incarnation-0", "meta.incarnation-0.2"] {
            fs::write(data.meta().join("old"), aside).expect("written");
            data.identity.incarnation = 0;
            // the second time stands for one that was interrupted
            for _ in 0..2 {
                data.reset_for_incarnation(1).expect("set aside");
                assert_eq!(
                    (data.identity.stage, data.identity.incarnation),
                    (NodeStage::Admitted, 1)
                );
            }
            assert_eq!(
                fs::read_to_string(scratch.path().join(aside).join("old")).expect("kept"),
                aside
            );
            assert!(fs::read_dir(data.meta()).expect("there").next().is_none(), "a new log begins");
        }
        assert!(
            !scratch.path().join("meta.incarnation-0.3").exists()
                && !scratch.path().join("meta.incarnation-1").exists()
        );
    }

    #[test]
    fn a_partly_loaded_snapshot_is_ignored() {
        let scratch = tempfile::tempdir().expect("a scratch folder");
        let root = scratch.path();
        let make = |folder: &Path| {
            fs::create_dir(folder).expect("made");
            fs::write(folder.join("half"), b"").expect("written");
        };
        let died = create_from_snapshot(root, "a test", |folder| {
            make(folder);
            Err(Failure::new(ErrorCode::Internal, "the process died here"))
        });
        assert_eq!(died.expect_err("it did").code, ErrorCode::Internal);
        assert_eq!(
            DataDir::open(root, cluster(), "a:1").expect_err("half a node").code,
            ErrorCode::DataDir
        );
        let loaded = LoadedSnapshot {
            cluster: ClusterId::from_random([7; 16]),
            incarnation: 1,
            node: NodeId(5),
        };
        let again = create_from_snapshot(root, "a test", |folder| {
            assert!(!folder.exists());
            make(folder);
            Ok(loaded)
        });
        assert_eq!(again.expect("loaded"), loaded);
        // killed right before its end
        fs::rename(root.join("meta"), root.join(LOADING)).expect("renamed");
        let data = DataDir::open(root, InitMode::Refuse, "a:1").expect("a member");
        assert!(
            (data.identity.node, data.identity.stage) == (NodeId(5), NodeStage::Member)
                && data.meta().join("half").exists()
        );
        assert_eq!(
            create_from_snapshot(root, "a test", |_| Ok(loaded)).expect_err("there is a node").code,
            ErrorCode::DataDir
        );
    }

    #[test]
    fn foreign_and_newer_directories_are_left_alone() {
        let scratch = tempfile::tempdir().expect("a scratch folder");
        fs::write(scratch.path().join("holiday.jpg"), b"x").expect("written");
        assert_eq!(
            DataDir::open(scratch.path(), cluster(), "a:1").expect_err("foreign").code,
            ErrorCode::DataDir
        );
        fs::write(scratch.path().join("node.toml"), "format = 99\nmystery = true\n")
            .expect("written");
        let newer = DataDir::open(scratch.path(), InitMode::Refuse, "a:1").expect_err("newer");
        assert!(newer.what.contains("newer"), "{newer}");
    }
}
