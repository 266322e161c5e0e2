//! A chunk directory without a daemon around it, for the benchmark `store`.

use std::{io, path::Path, sync::Arc};

use bytes::Bytes;
use vs_core::id::DirId;
use vsd_base::{config::StorageConfig, files::create_dir_synced};
use vsd_core_engine::{
    maintenance::MaintenanceAction,
    storage::{
        ChunkKey, ChunkReadError, EngineConfig, Location, Stats, WriteError, WriteOp, WriteOutcome,
    },
};

use crate::{
    maintenance::worker::{MaintenanceWorker, maintenance_config},
    storage::{
        directory::{DirLimits, Directory},
        disk::RealDisk,
        identity,
    },
};

const WARN_PERCENT: u8 = 85;

/// A storage directory as the daemon opens it: the same engine, writer and queue.
#[derive(Debug)]
pub struct BenchDir(Arc<Directory>);

/// Maintenance of a directory, at the default rates.
#[derive(Debug)]
pub struct BenchMaintenance(MaintenanceWorker);

#[must_use]
pub fn config() -> EngineConfig {
    EngineConfig::new(DirId(1), [7; 32])
}

impl BenchDir {
    /// Opens a directory, or creates it.
    ///
    /// # Errors
    /// When it cannot be created or read, or is in use.
    pub fn open(path: &Path, config: EngineConfig) -> io::Result<Self> {
        create_dir_synced(path)?;
        let lock = identity::flock_dir(path).map_err(io::Error::other)?;
        let opened = Directory::open(
            RealDisk::new(path, Some(lock)),
            path,
            config,
            DirLimits::new(WARN_PERCENT),
        );
        Ok(Self(Arc::new(opened.map_err(io::Error::other)?)))
    }

    /// Makes a change; durable when this returns.
    ///
    /// # Errors
    /// As the writer returns.
    pub async fn write(&self, op: WriteOp) -> Result<WriteOutcome, WriteError> {
        self.0.write(op).await
    }

    /// The bytes of a chunk, on this thread.
    ///
    /// # Errors
    /// When the chunk is not here or cannot be read as it was written.
    pub fn get(&self, key: &ChunkKey) -> Result<Bytes, ChunkReadError> {
        self.0.reader().get(key)
    }

    #[must_use]
    pub fn locate(&self, key: &ChunkKey) -> Option<Location> {
        self.0.reader().locate(key)
    }

    #[must_use]
    pub fn stats(&self) -> Stats {
        self.0.stats()
    }

    /// Starts maintenance.
    ///
    /// # Errors
    /// When no thread can be started.
    pub fn start_maintenance(&self) -> io::Result<BenchMaintenance> {
        MaintenanceWorker::start(self.0.clone(), maintenance_config(&StorageConfig::default()))
            .map(BenchMaintenance)
    }
}

impl BenchMaintenance {
    fn control(&self, action: MaintenanceAction) {
        self.0.control_scrub(action);
        self.0.control_compaction(action, None);
    }

    /// Scrubs and compacts now, also when not due.
    pub fn start(&self) {
        self.control(MaintenanceAction::Start);
    }

    pub fn pause(&self) {
        self.control(MaintenanceAction::Pause);
    }

    #[must_use]
    pub fn scrubbed_bytes(&self) -> u64 {
        self.0.counts().scrubbed_bytes
    }
}
