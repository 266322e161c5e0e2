//! The snapshots of a node: at most one current, and files on their way to become one.
//!
//! A snapshot gets its name once it is durable, so a file with such a name is complete. A newer one
//! replaces the older.

use std::{
    fs::{self, File},
    io::{self, Seek, SeekFrom},
    path::{Path, PathBuf},
    sync::Mutex,
};
use vs_core::sync::lock;

use super::{
    database::{OpenError, sync_dir},
    snapshot_file::{self, Header},
    types::{LogId, SnapshotMeta},
};

const EXTENSION: &str = "snapshot";
/// Where a leader's snapshot arrives.
const RECEIVING: &str = "receiving";
/// Where a snapshot is written before it gets its name: one made here, and one received.
const NEW: &str = "new";
const RECEIVED: &str = "received";

/// Why a snapshot could not be stored or read.
#[derive(Debug, thiserror::Error)]
pub(crate) enum SnapshotError {
    #[error("{path}: {source}")]
    Io { path: PathBuf, source: io::Error },
    #[error("the snapshot is gone")]
    Gone,
}

/// The folder of snapshots.
pub(crate) struct SnapshotStore {
    folder: PathBuf,
    current: Mutex<Option<Current>>,
}

struct Current {
    meta: SnapshotMeta,
    path: PathBuf,
}

/// A durable snapshot that does not have its name yet.
pub(crate) struct PendingSnapshot(PathBuf);

impl PendingSnapshot {
    /// Unpacks the snapshot into a folder that does not exist yet.
    pub(crate) fn unpack(&self, folder: &Path) -> Result<(), SnapshotError> {
        let unpacked = File::open(&self.0).and_then(|file| snapshot_file::unpack(&file, folder));
        unpacked.map(|_| ()).map_err(at(&self.0))
    }
}

impl SnapshotStore {
    /// Finds the newest snapshot that is not ahead of the state, and not older than the one the
    /// state was installed from: the log has no entries between an older one and the state. Removes
    /// everything else.
    pub(crate) fn open(
        folder: &Path,
        installed: Option<LogId>,
        applied: Option<LogId>,
    ) -> Result<Self, OpenError> {
        fs::create_dir_all(folder).map_err(OpenError::io(folder))?;

        let mut newest: Option<Current> = None;
        for entry in fs::read_dir(folder).map_err(OpenError::io(folder))? {
            let path = entry.map_err(OpenError::io(folder))?.path();
            if path.extension().is_none_or(|ending| ending != EXTENSION) {
                continue;
            }
            match read_meta(&path) {
                Ok(meta) if meta.last_log_id > applied || meta.last_log_id < installed => {}
                Ok(meta) => {
                    if newest
                        .as_ref()
                        .is_none_or(|newest| newest.meta.last_log_id < meta.last_log_id)
                    {
                        newest = Some(Current { meta, path });
                    }
                }
                // the state has everything in it, and the next snapshot replaces it
                Err(error) => {
                    tracing::warn!(path = %path.display(), %error, "removing a damaged snapshot")
                }
            }
        }

        let snapshots = Self { folder: folder.to_owned(), current: Mutex::new(None) };
        snapshots.remove_others(newest.as_ref(), None).map_err(OpenError::io(folder))?;
        *lock(&snapshots.current) = newest;
        Ok(snapshots)
    }

    /// The current snapshot.
    pub(crate) fn current(&self) -> Result<Option<(SnapshotMeta, File)>, SnapshotError> {
        // The lock keeps a newer snapshot from removing the file before it is open.
        let current = lock(&self.current);
        let Some(Current { meta, path }) = &*current else { return Ok(None) };
        Ok(Some((meta.clone(), File::open(path).map_err(at(path))?)))
    }

    /// Packs a checkpoint and makes it the current snapshot.
    pub(crate) fn store(
        &self,
        meta: &SnapshotMeta,
        checkpoint: &Path,
    ) -> Result<(), SnapshotError> {
        let new = self.folder.join(NEW);
        let packed = File::create(&new).and_then(|file| {
            snapshot_file::pack(&Header { meta: meta.clone(), saved: None }, checkpoint, &file)?;
            file.sync_all()
        });
        packed.inspect_err(|_| drop(fs::remove_file(&new))).map_err(at(&new))?;
        self.publish(PendingSnapshot(new), meta)
    }

    /// Returns an empty file for a snapshot to arrive in. It has no name, so it is gone once it is closed, and cannot keep the
    /// words of videos that are purged later.
    pub(crate) fn create_incoming(&self) -> Result<File, SnapshotError> {
        let path = self.folder.join(RECEIVING);
        let file = File::options().read(true).write(true).create(true).truncate(true).open(&path);
        file.and_then(|file| fs::remove_file(&path).map(|()| file)).map_err(at(&path))
    }

    /// Makes a durable copy of a received snapshot.
    pub(crate) fn persist_incoming(
        &self,
        received: &mut File,
    ) -> Result<PendingSnapshot, SnapshotError> {
        let path = self.folder.join(RECEIVED);
        let pending = File::create(&path).and_then(|mut file| {
            received.seek(SeekFrom::Start(0))?;
            io::copy(received, &mut file)?;
            file.sync_all()
        });
        pending.map_err(at(&path))?;
        Ok(PendingSnapshot(path))
    }

    /// Makes a durable snapshot the current one and removes older ones. If there is a newer one,
    /// this one is removed.
    pub(crate) fn publish(
        &self,
        pending: PendingSnapshot,
        meta: &SnapshotMeta,
    ) -> Result<(), SnapshotError> {
        let mut current = lock(&self.current);
        if current.as_ref().is_some_and(|current| current.meta.last_log_id > meta.last_log_id) {
            return fs::remove_file(&pending.0).map_err(at(&pending.0));
        }

        let index = meta.last_log_id.map_or(0, |id| id.index);
        let path = self.folder.join(format!("{index:020}.{EXTENSION}"));
        fs::rename(&pending.0, &path).and_then(|()| sync_dir(&self.folder)).map_err(at(&path))?;
        *current = Some(Current { meta: meta.clone(), path });
        self.remove_others(current.as_ref(), Some(EXTENSION)).map_err(at(&self.folder))
    }

    /// Removes everything but the current snapshot; with `ending`, only files that have it.
    fn remove_others(&self, current: Option<&Current>, ending: Option<&str>) -> io::Result<()> {
        for entry in fs::read_dir(&self.folder)? {
            let path = entry?.path();
            let is_meant =
                ending.is_none_or(|ending| path.extension().is_some_and(|has| has == ending));
            if is_meant && current.is_none_or(|current| current.path != path) {
                fs::remove_file(&path)?;
            }
        }
        Ok(())
    }
}

fn read_meta(path: &Path) -> io::Result<SnapshotMeta> {
    let mut file = io::BufReader::new(File::open(path)?);
    Ok(snapshot_file::header(&mut file)?.meta)
}

fn at(path: &Path) -> impl FnOnce(io::Error) -> SnapshotError {
    |source| SnapshotError::Io { path: path.to_owned(), source }
}
