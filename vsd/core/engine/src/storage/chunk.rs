//! Chunks that the engine stores. Their bytes were checked against their hash.

use bytes::Bytes;
use vs_core::{
    hash::{ChunkHash, Hash},
    id::AssetId,
    limit::CHUNK_BYTES_MAX,
};

/// Identifies a stored chunk. Keys are ordered by hash first, so that a listing can select a range
/// of leading hash bits.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct ChunkKey {
    pub hash: ChunkHash,
    pub asset: AssetId,
}

/// Bytes that match their hash. Only hashing creates one, so the writer thread never has to hash.
#[derive(Clone, Debug)]
pub struct VerifiedChunk {
    hash: ChunkHash,
    crc: u32,
    bytes: Bytes,
}

/// Why bytes were not accepted as a chunk.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum InvalidChunk {
    #[error("a chunk has at least one byte")]
    Empty,
    #[error("a chunk has at most {CHUNK_BYTES_MAX} bytes")]
    TooLong,
    #[error("the bytes hash to {actual}")]
    Mismatch { actual: ChunkHash },
}

impl VerifiedChunk {
    /// Hashes `bytes` and compares with `name`. About 1.4 ms for the largest chunk.
    ///
    /// # Errors
    /// When the length is invalid or the hash differs.
    pub fn verify(bytes: Bytes, name: ChunkHash) -> Result<Self, InvalidChunk> {
        if bytes.is_empty() {
            return Err(InvalidChunk::Empty);
        }
        if bytes.len() > CHUNK_BYTES_MAX {
            return Err(InvalidChunk::TooLong);
        }

        let actual = Hash::of(&bytes);
        if actual != name {
            return Err(InvalidChunk::Mismatch { actual });
        }
        Ok(Self { hash: name, crc: crc32c::crc32c(&bytes), bytes })
    }

    #[must_use]
    pub fn hash(&self) -> ChunkHash {
        self.hash
    }

    #[must_use]
    pub fn bytes(&self) -> &Bytes {
        &self.bytes
    }

    /// CRC-32C of the bytes.
    pub(crate) fn crc(&self) -> u32 {
        self.crc
    }

    pub fn length(&self) -> u32 {
        u32::try_from(self.bytes.len()).expect("a verified chunk is at most 2 MiB")
    }
}
