//! The verified chunks that the player holds: in memory up to `--mem`, and beyond that in a file without a name.

use std::{
    collections::HashMap,
    env,
    fs::File,
    io,
    os::unix::fs::FileExt,
    sync::{Arc, Mutex, MutexGuard, PoisonError},
};

use bytes::Bytes;
use vs_core::{hash::Hash, limit::CHUNK_BYTES_MAX};
use vsplay_core::event::BufferKey;

pub(crate) const SPILL_BYTES_MAX: u64 = 2 << 30;
/// `/tmp` is often memory.
const SPILL_DIR: &str = "/var/tmp";

/// No lock of the player guards an invariant that a panic could break.
pub(crate) fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Cheap to clone.
#[derive(Clone, Debug)]
pub(crate) enum Chunk {
    Memory(Bytes),
    Spilled(Arc<SpilledChunk>),
}

#[derive(Debug)]
pub(crate) struct SpilledChunk {
    file: Arc<SpillFile>,
    offset: u64,
    length: usize,
    hash: Hash,
}

/// Slots of [`CHUNK_BYTES_MAX`].
#[derive(Debug)]
struct SpillFile {
    file: File,
    free_offsets: Mutex<Vec<u64>>,
}

impl Drop for SpilledChunk {
    fn drop(&mut self) {
        lock(&self.file.free_offsets).push(self.offset);
    }
}

impl Chunk {
    /// What comes from the disk is verified again (INT-1).
    pub(crate) fn read(&self) -> io::Result<Bytes> {
        match self {
            Self::Memory(bytes) => Ok(bytes.clone()),
            Self::Spilled(chunk) => {
                let mut bytes = vec![0; chunk.length];
                chunk.file.file.read_exact_at(&mut bytes, chunk.offset)?;
                if Hash::of(&bytes) == chunk.hash {
                    Ok(bytes.into())
                } else {
                    Err(io::Error::other("bad checksum"))
                }
            }
        }
    }
}

#[derive(Debug)]
pub(crate) struct ChunkStore {
    chunks: HashMap<BufferKey, Chunk>,
    /// None if nothing is spilled.
    memory_bytes_max: Option<u64>,
    file: Option<Arc<SpillFile>>,
}

impl ChunkStore {
    pub(crate) fn new(memory_bytes_max: Option<u64>) -> Self {
        Self { chunks: HashMap::new(), memory_bytes_max, file: None }
    }

    pub(crate) fn get(&self, key: BufferKey) -> Option<Chunk> {
        self.chunks.get(&key).cloned()
    }

    pub(crate) fn remove(&mut self, key: BufferKey) {
        self.chunks.remove(&key);
    }

    /// Bytes in memory, and on disk.
    pub(crate) fn bytes(&self) -> (u64, u64) {
        self.chunks.values().fold((0, 0), |(memory, disk), chunk| match chunk {
            Chunk::Memory(bytes) => (memory + bytes.len() as u64, disk),
            Chunk::Spilled(chunk) => (memory, disk + chunk.length as u64),
        })
    }

    /// After an error the chunk is in memory, and so are all later ones.
    pub(crate) fn insert(&mut self, key: BufferKey, bytes: &Bytes) -> io::Result<()> {
        self.chunks.insert(key, Chunk::Memory(bytes.clone()));
        if self.memory_bytes_max.is_some_and(|max| self.bytes().0 > max) {
            let spilled = self.spill(bytes).inspect_err(|_| self.memory_bytes_max = None)?;
            self.chunks.insert(key, spilled);
        }
        Ok(())
    }

    fn spill(&mut self, bytes: &[u8]) -> io::Result<Chunk> {
        let file = match &self.file {
            Some(file) => file.clone(),
            None => {
                let file =
                    tempfile::tempfile_in(env::var_os("TMPDIR").unwrap_or(SPILL_DIR.into()))?;
                self.file
                    .insert(Arc::new(SpillFile { file, free_offsets: Mutex::default() }))
                    .clone()
            }
        };
        let end = file.file.metadata()?.len().next_multiple_of(CHUNK_BYTES_MAX as u64);
        let offset = lock(&file.free_offsets).pop().unwrap_or(end);
        file.file.write_all_at(bytes, offset)?;
        Ok(Chunk::Spilled(Arc::new(SpilledChunk {
            file,
            offset,
            length: bytes.len(),
            hash: Hash::of(bytes),
        })))
    }
}
