//! The folders `search/live` and `search/next`, and the connections to their databases.

use std::{
    fs::{self, DirBuilder},
    io,
    os::unix::fs::DirBuilderExt,
    path::{Path, PathBuf},
    sync::{
        Mutex,
        atomic::{AtomicBool, Ordering::Relaxed},
    },
};

use nix::sys::statvfs::statvfs;
use rusqlite::{Connection, ErrorCode as SqliteCode, OpenFlags};
use tokio::{sync::RwLock, task::block_in_place};
use vs_core::{
    error::{ErrorCode, Failure},
    id::VideoId,
    sync::lock,
};
use vsd_core_catalog::search::query::Clause;

use super::statements;
use crate::engine::{Batch, Candidates, Checkpoint, Engine, Generation, IndexSize, no_index};

const FOLDER: &str = "search";
const FILE: &str = "index.db";
/// The index shares its disk with the metadata, which must never run out of room for its sake.
const FREE_BYTES_MIN: u64 = 64 << 20;
/// The default one maps a file into memory, and damage to that file would kill the daemon.
const VFS: &str = "unix-excl";
const CACHED_STATEMENTS: usize = 32;

#[derive(Debug)]
pub(crate) struct SqliteEngine {
    data_dir: PathBuf,
    /// Each is locked for writing while its files are replaced.
    live: RwLock<Database>,
    next: RwLock<Database>,
}

#[derive(Debug)]
struct Database {
    folder: PathBuf,
    idle: Mutex<Vec<Connection>>,
    is_damaged: AtomicBool,
}

impl SqliteEngine {
    pub(crate) fn new(data_dir: &Path) -> Self {
        let database = |name| RwLock::new(Database::new(data_dir.join(FOLDER).join(name)));
        Self { data_dir: data_dir.to_owned(), live: database("live"), next: database("next") }
    }

    /// Deletes the index of a node that no longer uses one.
    pub(crate) fn remove_files(data_dir: &Path) -> Result<(), Failure> {
        Database::new(data_dir.join(FOLDER)).delete()
    }

    fn check_room_for(&self, bytes: u64) -> Result<(), Failure> {
        let disk = statvfs(&self.data_dir).map_err(|error| file_error(&self.data_dir, error))?;
        if disk.blocks_available().saturating_mul(disk.fragment_size()) < FREE_BYTES_MIN + bytes {
            return Err(Failure::new(ErrorCode::NoSpace, "not enough space for the search index")
                .because(format!("{} MiB must stay free for metadata", FREE_BYTES_MIN >> 20)));
        }
        Ok(())
    }
}

#[tonic::async_trait]
impl Engine for SqliteEngine {
    fn name(&self) -> &'static str {
        "sqlite"
    }

    fn is_shared(&self) -> bool {
        false
    }

    async fn checkpoint(&self) -> Result<Option<Checkpoint>, Failure> {
        let read = self.live.read().await.run(statements::checkpoint);
        read.or_else(|failure| if failure == no_index() { Ok(None) } else { Err(failure) })
    }

    async fn delete_live(&self) -> Result<(), Failure> {
        self.live.write().await.delete()
    }

    async fn begin_next(&self) -> Result<(), Failure> {
        // A damaged index is of no use, and the next one may need its room.
        let mut live = self.live.write().await;
        if live.is_damaged.load(Relaxed) {
            live.delete()?;
        }
        drop(live);

        let mut next = self.next.write().await;
        next.delete()?;
        self.check_room_for(0)?;
        next.create()
    }

    async fn write(&self, generation: Generation, batch: Batch) -> Result<(), Failure> {
        if let Err(failure) = self.check_room_for(0) {
            // The disk may have room for one index, though not for two.
            if generation == Generation::Next {
                self.next.write().await.delete()?;
                self.delete_live().await?;
            }
            return Err(failure);
        }
        let database = if generation == Generation::Live { &self.live } else { &self.next };
        database.read().await.run(|db| statements::write(db, &batch))
    }

    async fn erase_removed(&self) -> Result<(), Failure> {
        // The new file is written to the write-ahead log first, and that is deleted with the last connection.
        let bytes = self.size().await?.bytes;
        self.check_room_for(bytes)?;

        let mut live = self.live.write().await;
        live.run(statements::erase_removed)?;
        live.close();
        Ok(())
    }

    async fn promote_next(&self) -> Result<(), Failure> {
        let mut next = self.next.write().await;
        next.close();

        // A crash between the two steps leaves no index, which is then built again.
        let mut live = self.live.write().await;
        live.delete()?;
        fs::rename(&next.folder, &live.folder).map_err(|error| file_error(&live.folder, error))
    }

    async fn find(&self, clause: &Clause, cursor: Option<String>) -> Result<Candidates, Failure> {
        let before = cursor.map(|no| no.parse().expect("this engine has made the cursor"));
        self.live.read().await.run(|db| statements::find(db, clause, before))
    }

    async fn passages(&self, ids: &[VideoId]) -> Result<Vec<String>, Failure> {
        self.live
            .read()
            .await
            .run(|db| ids.iter().map(|id| statements::passages(db, *id)).collect())
    }

    async fn incomplete(&self, count: usize) -> Result<Vec<VideoId>, Failure> {
        self.live.read().await.run(|db| statements::incomplete(db, count))
    }

    async fn size(&self) -> Result<IndexSize, Failure> {
        self.live.read().await.run(statements::size)
    }
}

impl Database {
    fn new(folder: PathBuf) -> Self {
        Self { folder, idle: Mutex::default(), is_damaged: AtomicBool::new(false) }
    }

    fn create(&self) -> Result<(), Failure> {
        // It has the subtitles of private videos, so only the daemon's user may read it.
        let made = DirBuilder::new().recursive(true).mode(0o700).create(&self.folder);
        made.and_then(|()| fs::write(self.folder.join(FILE), ""))
            .map_err(|error| file_error(&self.folder, error))?;
        self.run(statements::create_tables)
    }

    /// Runs statements on a connection of their own, so that searches wait for no writer.
    fn run<T>(&self, work: impl FnOnce(&Connection) -> rusqlite::Result<T>) -> Result<T, Failure> {
        block_in_place(|| {
            // An open connection would go on using a file that somebody has deleted.
            if self.is_damaged.load(Relaxed) || !self.folder.join(FILE).is_file() {
                return Err(no_index());
            }

            let idle = lock(&self.idle).pop();
            let connection =
                idle.map_or_else(|| self.connect(), Ok).map_err(|error| self.judge(&error))?;
            let result = work(&connection).map_err(|error| self.judge(&error))?;
            lock(&self.idle).push(connection);
            Ok(result)
        })
    }

    fn connect(&self) -> rusqlite::Result<Connection> {
        let flags = OpenFlags::SQLITE_OPEN_READ_WRITE | OpenFlags::SQLITE_OPEN_NO_MUTEX;
        let connection = Connection::open_with_flags_and_vfs(self.folder.join(FILE), flags, VFS)?;
        connection.set_prepared_statement_cache_capacity(CACHED_STATEMENTS);
        connection.execute_batch(statements::CONNECTION_SETTINGS)?;
        Ok(connection)
    }

    /// Every error that is not the machine's means that the file is damaged.
    fn judge(&self, error: &rusqlite::Error) -> Failure {
        use SqliteCode::{CannotOpen, DatabaseBusy, DiskFull, OutOfMemory, ReadOnly};

        if matches!(
            error.sqlite_error_code(),
            Some(CannotOpen | DatabaseBusy | DiskFull | OutOfMemory | ReadOnly)
        ) {
            return file_error(&self.folder, error);
        }
        tracing::warn!(%error, "the search index is corrupt; rebuilding it");
        self.is_damaged.store(true, Relaxed);
        no_index()
    }

    fn close(&mut self) {
        block_in_place(|| *self = Self::new(self.folder.clone()));
    }

    fn delete(&mut self) -> Result<(), Failure> {
        self.close();
        match block_in_place(|| fs::remove_dir_all(&self.folder)) {
            Err(error) if error.kind() != io::ErrorKind::NotFound => {
                Err(file_error(&self.folder, error))
            }
            _ => Ok(()),
        }
    }
}

fn file_error(folder: &Path, error: impl std::fmt::Display) -> Failure {
    Failure::new(ErrorCode::DataDir, format!("cannot use the search index in {}", folder.display()))
        .because(error)
}
