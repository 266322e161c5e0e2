//! The verified chunks that the player holds: in memory up to `--mem`, and beyond that in an
//! unnamed temporary file.

use std::{
    collections::HashMap,
    env,
    fs::File,
    io,
    os::unix::fs::FileExt,
    sync::{Arc, Mutex},
};

use bytes::Bytes;
use vs_core::{hash::Hash, limit::CHUNK_BYTES_MAX, sync::lock};
use vsplay_core::event::BufferKey;

/// How much the buffer may hold on disk, in addition to `--mem`.
pub(crate) const SPILL_BYTES_MAX: u64 = 2 << 30;
/// Used unless `TMPDIR` is set. `/tmp` would not help, because it is often in memory.
const SPILL_DIR: &str = "/var/tmp";

/// The bytes of one chunk, wherever they are kept. Cheap to clone.
#[derive(Clone, Debug)]
pub(crate) enum Chunk {
    Memory(Bytes),
    Spilled(Arc<SpilledChunk>),
}

/// A chunk in the spill file. Dropping it frees its slot.
#[derive(Debug)]
pub(crate) struct SpilledChunk {
    file: Arc<SpillFile>,
    offset: u64,
    length: usize,
    hash: Hash,
}

/// A temporary file that is divided into slots of [`CHUNK_BYTES_MAX`].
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
    /// Returns the bytes. Those that come from the disk are verified again (INT-1).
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

/// The chunks of one playback, under the keys that the core gives them.
#[derive(Debug)]
pub(crate) struct ChunkStore {
    chunks: HashMap<BufferKey, Chunk>,
    /// Chunks beyond this limit are spilled to disk. With none, all stay in memory.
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

    /// The bytes held in memory, and those held on disk.
    pub(crate) fn bytes(&self) -> (u64, u64) {
        self.chunks.values().fold((0, 0), |(memory, disk), chunk| match chunk {
            Chunk::Memory(bytes) => (memory + bytes.len() as u64, disk),
            Chunk::Spilled(chunk) => (memory, disk + chunk.length as u64),
        })
    }

    /// Adds a chunk, and spills it if the memory is full. If that fails, this chunk and all later
    /// ones stay in memory.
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
                let folder = env::var_os("TMPDIR").unwrap_or(SPILL_DIR.into());
                let file = tempfile::tempfile_in(folder)?;
                let file = Arc::new(SpillFile { file, free_offsets: Mutex::default() });
                self.file = Some(file.clone());
                file
            }
        };

        // Reuse a free slot, or else add one at the end of the file.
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
