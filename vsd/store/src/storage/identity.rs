//! Which node a chunk directory belongs to (`dir.toml`), and how the directory comes into use.
//!
//! | file | content |
//! |---|---|
//! | `dir.toml` | format, cluster, node, key, and the id that the cluster gave the directory |
//! | `dir.new` | this empty directory is a new disk that replaces another |
//! | `dir.retired` | the node may start without this directory |
//! | `fsck.toml` | left by `vsd fsck --deep --fix`: format, key, and the time of the check |
//! | `scrub.toml` | how far maintenance is; may be lost |
//! | `position.toml` | how far the log of a sole voter was after its last write here |
//! | `*.vsb` | superblocks |
//! | `headers.vsh` | a third copy of each superblock's header |
//! | `*.vsj` | the metadata journal |
//! | `given-up/` | the journals of earlier incarnations that have videos of their own |
//!
//! A new directory gets, each durable before the next: a `dir.toml` with a random key; an id from
//! the cluster for this key ([`Command::NodeUpdate`](vsd_core_state::meta::Command)); a `dir.toml` with
//! the id; the first superblock, which has the id in its header. After a crash in between, the same
//! key gets the same id.
//!
//! Invariants:
//! - Nothing is written into a directory that is not this node's. An empty one, where a directory
//!   of this node was before, counts as a disk that is not mounted, until it has a `dir.new`.
//! - Two processes, or two lines of the configuration, never use the same directory: the directory
//!   itself is locked (flock), which works on a read-only mount too.

use std::{
    fs::{self, File},
    io::{self, ErrorKind},
    path::{Path, PathBuf},
};

use nix::{
    errno::Errno,
    fcntl::{Flock, FlockArg},
};
use serde::{Deserialize, Serialize, de::DeserializeOwned};
use uuid::Uuid;
use vs_core::{
    id::{ClusterId, DirId, NodeId},
    text::shell_quote_path,
};
use vsd_base::{
    checked_toml::{Integrity, with_checksum},
    files::{create_dir_synced, remove_file_if_exists, write_atomically},
};
use vsd_core_engine::storage::{open_by_number, superblock_numbers};
use vsd_core_state::meta::table::DirRecord;

use super::disk::ReadOnlyDisk;

const FORMAT: u32 = 1;
pub const IDENTITY: &str = "dir.toml";
pub const IS_NEW: &str = "dir.new";
pub const IS_RETIRED: &str = "dir.retired";
/// A folder with what `vsd lost-key` has given up. Nothing reads it.
pub const SET_ASIDE: &str = "unreadable";
const CHECKED: &str = "fsck.toml";
/// What an empty directory may hold.
const IGNORED_FILES: &[&str] = &["lost+found", "dir.toml.new", IS_NEW, SET_ASIDE];

/// The content of `dir.toml`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DirIdentity {
    format: u32,
    pub cluster: ClusterId,
    pub node: NodeId,
    /// Random, so that no two disks have the same.
    pub key: Uuid,
    /// `None` until the cluster has given it one; until then there are no superblocks.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub dir: Option<DirId>,
}

/// The content of `fsck.toml`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FsckMarker {
    pub format: u32,
    /// The key of the directory that was checked.
    pub key: Uuid,
    pub(crate) checked_at_ms: u64,
}

/// Why a directory is not used.
#[derive(Debug, thiserror::Error)]
pub enum ClaimError {
    #[error("it held {dir} but is now {}", if *.there { "empty" } else { "missing" })]
    Missing { dir: DirId, there: bool },
    #[error("it holds a disk that was removed; to use that again, run `vsctl disk add {}`", shell_quote_path(.0))]
    Removed(PathBuf),
    #[error("it does not exist; create it with `mkdir {}`", .0.display())]
    Absent(PathBuf),
    #[error(
        "it belongs to {node} of cluster {cluster}; nothing was changed; if that node is lost, see `vsd recover --help`"
    )]
    OtherNode { node: NodeId, cluster: ClusterId },
    #[error("it is not empty and has no {IDENTITY}; nothing was changed")]
    Foreign,
    #[error(
        "its {IDENTITY} was written by a newer vsd (format {0}, this one reads {FORMAT}); nothing \
         was changed"
    )]
    Newer(u32),
    #[error("its {file} is damaged: {why}")]
    Damaged { file: &'static str, why: String },
    #[error("it is in use by another process or another entry in storage.dirs")]
    InUse,
    #[error("it has the same key as {}: one of them is a copy", .0.display())]
    Copy(PathBuf),
    #[error("its files belong to {found}, but the cluster knows it as {expected}")]
    OtherId { found: DirId, expected: DirId },
    #[error("{0}")]
    Io(#[from] io::Error),
}

/// A directory that this process uses.
#[derive(Debug)]
pub struct ClaimedDir {
    pub path: PathBuf,
    pub identity: DirIdentity,
    /// Checked and sealed since its last fault.
    pub fault_cleared: bool,
    pub lock: Flock<File>,
}

/// The node whose directories are claimed.
#[derive(Debug)]
pub struct DirOwner<'a> {
    pub cluster: ClusterId,
    pub node: NodeId,
    /// The node's directories as the cluster knows them.
    pub known: &'a [DirRecord],
}

impl DirOwner<'_> {
    /// Claims a directory for this process; a new one gets its key here. `is_default` is for the
    /// one in the node's data directory, which is created if it never existed.
    pub fn claim(&self, path: &Path, is_default: bool) -> Result<ClaimedDir, ClaimError> {
        let path = &std::path::absolute(path)?;
        let was_here =
            self.known.iter().filter(|dir| Path::new(&dir.path) == path).map(|dir| dir.id).max();
        if !path.is_dir() {
            match was_here {
                Some(dir) => {
                    return Err(ClaimError::Missing { dir, there: false });
                }
                None if is_default => create_dir_synced(path)?,
                None => return Err(ClaimError::Absent(path.clone())),
            }
        }

        let lock = flock_dir(path)?;
        let identity = match self.read_or_repair(path)? {
            // the node has rejoined under a new id, and the cluster has given it the directory
            Some(old)
                if old.node != self.node
                    && self.known.iter().any(|dir| dir.key == old.key && dir.node == self.node)
                    && old.cluster == self.cluster =>
            {
                let identity = DirIdentity { node: self.node, ..old };
                identity.write(path)?;
                identity
            }
            Some(identity) if (identity.cluster, identity.node) != (self.cluster, self.node) => {
                return Err(ClaimError::OtherNode {
                    node: identity.node,
                    cluster: identity.cluster,
                });
            }
            Some(identity) => identity,
            None => self.initialize(path, was_here)?,
        };

        // A disk that is full or read-only still serves its chunks, and gets the checksum later.
        if Integrity::of(&fs::read(path.join(IDENTITY))?) == Integrity::Unchecked {
            let _ = identity.write(path);
        }

        // A marker that is damaged or has another format does not count.
        let checked = read::<FsckMarker>(path, CHECKED)
            .ok()
            .flatten()
            .filter(|checked| checked.format == FORMAT);
        let fault_cleared = checked.is_some_and(|checked| checked.key == identity.key);
        Ok(ClaimedDir { path: path.clone(), identity, fault_cleared, lock })
    }

    /// Reads `dir.toml`. A damaged one is written again if the cluster knows a directory at this
    /// path under the id that the superblocks carry.
    fn read_or_repair(&self, path: &Path) -> Result<Option<DirIdentity>, ClaimError> {
        let damage = match DirIdentity::read(path) {
            Err(damage @ ClaimError::Damaged { .. }) => damage,
            read => return read,
        };

        let dir = dir_id_in_superblocks(path);
        let is_this = |known: &&DirRecord| Some(known.id) == dir && Path::new(&known.path) == path;
        let key = self.known.iter().find(is_this).ok_or(damage)?.key;

        tracing::warn!(path = %path.display(), "{IDENTITY} was damaged and is being rewritten");
        let identity =
            DirIdentity { format: FORMAT, cluster: self.cluster, node: self.node, key, dir };
        identity.write(path)?;
        Ok(Some(identity))
    }

    /// Gives an empty directory its key.
    fn initialize(&self, path: &Path, was_here: Option<DirId>) -> Result<DirIdentity, ClaimError> {
        let names: Vec<_> =
            fs::read_dir(path)?.map(|entry| Ok(entry?.file_name())).collect::<io::Result<_>>()?;
        if names.iter().any(|name| !IGNORED_FILES.iter().any(|allowed| name == allowed)) {
            return Err(ClaimError::Foreign);
        }

        if let Some(dir) = was_here
            && !names.iter().any(|name| name == IS_NEW)
        {
            return Err(ClaimError::Missing { dir, there: true });
        }

        let key = uuid::Builder::from_random_bytes(rand::random()).into_uuid();
        let identity =
            DirIdentity { format: FORMAT, cluster: self.cluster, node: self.node, key, dir: None };
        identity.write(path)?;
        remove_file_if_exists(path, IS_NEW)?;
        Ok(identity)
    }
}

impl DirIdentity {
    /// Whose directory it is; `None` without a `dir.toml`.
    pub fn read(path: &Path) -> Result<Option<Self>, ClaimError> {
        #[derive(Deserialize)]
        struct Versioned {
            format: u32,
        }
        match read::<Versioned>(path, IDENTITY)? {
            Some(Versioned { format }) if format > FORMAT => Err(ClaimError::Newer(format)),
            _ => read(path, IDENTITY),
        }
    }

    /// For chunks of an earlier release, which had id and key in `node.toml`.
    pub fn create_if_missing(
        path: &Path,
        cluster: ClusterId,
        node: NodeId,
        key: Uuid,
        dir: DirId,
    ) -> Result<(), ClaimError> {
        match Self::read(path)? {
            Some(_) => Ok(()),
            None => Ok(Self { format: FORMAT, cluster, node, key, dir: Some(dir) }.write(path)?),
        }
    }

    fn write(&self, path: &Path) -> io::Result<()> {
        let text = toml::to_string(self).map_err(io::Error::other)?;
        write_atomically(path, IDENTITY, &with_checksum(&text))
    }
}

impl FsckMarker {
    pub fn new(key: Uuid, checked_at_ms: u64) -> Self {
        Self { format: FORMAT, key, checked_at_ms }
    }

    /// Stores the marker in the chunk directory at `path`, durably.
    pub fn write(&self, path: &Path) -> io::Result<()> {
        write_atomically(path, CHECKED, &toml::to_string(self).map_err(io::Error::other)?)
    }
}

impl ClaimedDir {
    /// Stores the id that the cluster has given; from now on the directory may have superblocks.
    pub fn set_id(&mut self, id: DirId) -> Result<(), ClaimError> {
        match self.identity.dir {
            Some(found) if found != id => Err(ClaimError::OtherId { found, expected: id }),
            Some(_) => Ok(()),
            None => {
                self.identity.dir = Some(id);
                Ok(self.identity.write(&self.path)?)
            }
        }
    }

    /// To be called once the cluster knows that the fault is fixed, and before the first write: the
    /// marker must not cover a later fault.
    pub fn remove_fsck_marker(&self) -> io::Result<()> {
        remove_file_if_exists(&self.path, CHECKED)
    }
}

/// Returns the id of a directory by the header of its first intact superblock.
pub fn dir_id_in_superblocks(path: &Path) -> Option<DirId> {
    let disk = ReadOnlyDisk::new(path);
    let numbers = superblock_numbers(&disk).ok()?;
    numbers.into_iter().find_map(|number| Some(open_by_number(&disk, number).ok()?.dir))
}

/// Locks a directory itself.
pub fn flock_dir(path: &Path) -> Result<Flock<File>, ClaimError> {
    Flock::lock(File::open(path)?, FlockArg::LockExclusiveNonblock).map_err(
        |(_, error)| match error {
            Errno::EWOULDBLOCK => ClaimError::InUse,
            error => io::Error::from(error).into(),
        },
    )
}

fn read<T: DeserializeOwned>(path: &Path, file: &'static str) -> Result<Option<T>, ClaimError> {
    match fs::read(path.join(file)) {
        Ok(bytes) if Integrity::of(&bytes) == Integrity::Damaged => {
            Err(ClaimError::Damaged { file, why: "checksum mismatch".to_owned() })
        }
        Ok(bytes) => {
            let parsed = toml::from_str(&String::from_utf8_lossy(&bytes));
            parsed
                .map(Some)
                .map_err(|error| ClaimError::Damaged { file, why: error.message().to_owned() })
        }
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
        Err(error) => Err(error.into()),
    }
}
