//! Chunks that the engine stores. Their bytes were checked against their name.

use bytes::Bytes;
use vs_core::{
    crc::Crc,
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

/// Sums up a set of chunks. Sets with different tallies differ, and those with the same are almost
/// certainly equal.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ChunkTally {
    pub chunks: u64,
    /// The wrapping sum of the first eight bytes of their hashes.
    pub hash_sum: u64,
}

impl ChunkTally {
    pub fn add(&mut self, hash: &ChunkHash) {
        self.join(Self { chunks: 1, hash_sum: hash.leading_u64() });
    }

    /// Adds the chunks of another tally.
    pub fn join(&mut self, other: Self) {
        self.chunks += other.chunks;
        self.hash_sum = self.hash_sum.wrapping_add(other.hash_sum);
    }

    /// Whether a node with this tally holds just the `expected` chunks, each once or, in a mirror, each twice.
    #[must_use]
    pub fn holds_exactly(self, expected: Self) -> bool {
        let mut twice = expected;
        twice.join(expected);
        self == expected || self == twice
    }

    pub(crate) fn remove(&mut self, hash: &ChunkHash) {
        self.chunks -= 1;
        self.hash_sum = self.hash_sum.wrapping_sub(hash.leading_u64());
    }
}

impl<'a> FromIterator<&'a ChunkHash> for ChunkTally {
    fn from_iter<I: IntoIterator<Item = &'a ChunkHash>>(hashes: I) -> Self {
        let mut tally = Self::default();
        hashes.into_iter().for_each(|hash| tally.add(hash));
        tally
    }
}

/// Bytes that match their hash. Only a check creates one, so the writer thread never has to check.
#[derive(Clone, Debug)]
pub struct VerifiedChunk {
    hash: ChunkHash,
    crc: Crc,
    bytes: Bytes,
}

/// Why bytes were not accepted as a chunk.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum InvalidChunk {
    #[error("the chunk is empty")]
    Empty,
    #[error("the chunk exceeds the maximum of {CHUNK_BYTES_MAX} bytes")]
    TooLong,
    #[error("hash mismatch: got {actual}")]
    Mismatch { actual: ChunkHash },
    #[error("CRC-32C mismatch")]
    WrongCrc,
}

impl VerifiedChunk {
    /// Hashes `bytes` and compares with `name`. About 1.4 ms for the largest chunk.
    ///
    /// # Errors
    /// When the length is invalid or the hash differs.
    pub fn verify(bytes: Bytes, name: ChunkHash) -> Result<Self, InvalidChunk> {
        check_length(&bytes)?;

        let actual = Hash::of(&bytes);
        if actual != name {
            return Err(InvalidChunk::Mismatch { actual });
        }
        Ok(Self { hash: name, crc: Crc::of(&bytes), bytes })
    }

    /// Compares `bytes` with the CRC-32C that their sender took before it hashed them to `name`.
    ///
    /// # Errors
    /// When the length is invalid or the checksum differs.
    pub fn verify_crc(bytes: Bytes, name: ChunkHash, crc: Crc) -> Result<Self, InvalidChunk> {
        check_length(&bytes)?;

        let actual = Crc::of(&bytes);
        if actual != crc {
            return Err(InvalidChunk::WrongCrc);
        }
        Ok(Self { hash: name, crc: actual, bytes })
    }

    /// Checks a chunk that was sent to this node: by its CRC-32C if one came with it.
    ///
    /// # Errors
    /// Returns the errors of [`Self::verify`] and [`Self::verify_crc`].
    pub fn receive(bytes: Bytes, name: ChunkHash, crc: Option<Crc>) -> Result<Self, InvalidChunk> {
        match crc {
            Some(crc) => Self::verify_crc(bytes, name, crc),
            None => Self::verify(bytes, name),
        }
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
    pub(crate) fn crc(&self) -> Crc {
        self.crc
    }

    pub fn length(&self) -> u32 {
        u32::try_from(self.bytes.len()).expect("a verified chunk is at most 2 MiB")
    }
}

fn check_length(bytes: &[u8]) -> Result<(), InvalidChunk> {
    match bytes.len() {
        0 => Err(InvalidChunk::Empty),
        1..=CHUNK_BYTES_MAX => Ok(()),
        _ => Err(InvalidChunk::TooLong),
    }
}
