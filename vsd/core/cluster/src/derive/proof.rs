//! Rebuilds a whole original from stored chunks, with the code that readers use, and shows that the
//! result is the uploaded file.
//!
//! There are two ways to show that. One hashes the result. The other is several times as fast: it
//! compares the result with the spool, byte for byte, and its [checksums](super::received) with
//! those that were taken when the file was hashed.
//!
//! The chunks of the original get their names here, from the rebuilt bytes.

use std::{fmt, ops::Range};

use bytes::Bytes;
use futures::{
    FutureExt, StreamExt, TryStreamExt,
    future::{BoxFuture, join, try_join},
    stream,
};
use vs_core::{
    crc::Crc,
    derived::rebuild::{Cached, RebuildInputs, Rebuilt},
    error::Failure,
    hash::{ChunkHash, Hash, Hasher, hash_each},
    limit::CHUNK_BYTES_MAX,
    manifest::ChunkRef,
    read::cache::ChunkCache,
};

use super::{
    error::{NotDerived, aborted},
    received::ReceivedFile,
    recipes::RecipeSize,
};
use crate::cluster::{io::NodeHost, read::ChunkReader};

/// Chunks that are rebuilt at a time.
const REBUILDS_AT_ONCE: usize = 3;
/// The fewest chunks of a step, so that its threads have enough to do.
const STEP_CHUNKS_MIN: usize = 4;
/// The cache holds the stored chunks that the running rebuilds share, within this limit.
const CACHED_CHUNKS_MAX: usize = 64;

/// A chunk of a proven original.
#[derive(Clone, Copy, Debug)]
pub struct DerivedChunk {
    pub chunk: ChunkRef,
    pub(crate) recipe_bytes: u32,
    pub(crate) crc: Crc,
}

/// An original that its stored recipes have given byte for byte. Only [`RebuiltOriginal::prove`]
/// makes one.
#[derive(Debug)]
pub struct ProvenOriginal {
    sha256: Hash,
    chunks: Vec<DerivedChunk>,
}

impl ProvenOriginal {
    pub fn sha256(&self) -> Hash {
        self.sha256
    }

    pub fn chunks(&self) -> &[DerivedChunk] {
        &self.chunks
    }
}

/// What the steps of a proof have found. It can be had before the hash of the file is known.
#[derive(Debug)]
pub struct RebuiltOriginal {
    /// `None` if it was compared with the spool instead.
    sha256: Option<Hash>,
    chunks: Vec<DerivedChunk>,
}

impl RebuiltOriginal {
    /// Checks that it is the file with this hash. If it was compared with the spool, `received`
    /// has to show that the spool had that file.
    pub fn prove(
        self,
        sha256: Hash,
        received: Option<&ReceivedFile>,
    ) -> Result<ProvenOriginal, NotDerived> {
        let is_same = match self.sha256 {
            Some(rebuilt) => rebuilt == sha256,
            None => received.is_some_and(|file| file.sha256() == sha256 && self.has_crcs_of(file)),
        };
        if !is_same {
            return Err(NotDerived::Mismatch);
        }
        Ok(ProvenOriginal { sha256, chunks: self.chunks })
    }

    fn has_crcs_of(&self, file: &ReceivedFile) -> bool {
        self.chunks.iter().map(|chunk| &chunk.crc).eq(file.crcs())
    }
}

/// Reads this many bytes of the spooled file from an offset on.
pub type ReadSpool<'a> =
    Box<dyn Fn(u64, usize) -> BoxFuture<'a, Result<Bytes, Failure>> + Send + Sync + 'a>;

/// What the rebuilt bytes are checked against.
enum Reference<'a> {
    Sha256(Box<Hasher>),
    Spool(ReadSpool<'a>),
}

/// Where a chunk is in the original, and its recipe in the track `rest`.
#[derive(Clone, Debug)]
struct ChunkPlace {
    offset: u64,
    bytes: u32,
    recipe: Range<u64>,
}

/// A proof in progress. It goes in steps, so that it can follow the writers of the tracks, and its
/// caller can report progress and stop it.
pub struct Proof<'a, N> {
    reader: &'a ChunkReader<'a, N>,
    reference: Reference<'a>,
    cache: ChunkCache<ChunkHash>,
    chunks: Vec<DerivedChunk>,
    /// The lengths of those chunks together, and of their recipes.
    bytes: u64,
    recipe_bytes: u64,
}

impl<N> fmt::Debug for Proof<'_, N> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Proof").finish_non_exhaustive()
    }
}

impl<'a, N: NodeHost> Proof<'a, N> {
    /// The proof of an original with this many sources. Without a `spool`, it hashes the result.
    pub fn new(
        reader: &'a ChunkReader<'a, N>,
        sources: usize,
        spool: Option<ReadSpool<'a>>,
    ) -> Self {
        let cached_chunks = (REBUILDS_AT_ONCE + 2 * sources).min(CACHED_CHUNKS_MAX);
        Self {
            reader,
            reference: spool.map_or_else(|| Reference::Sha256(Box::default()), Reference::Spool),
            cache: ChunkCache::new((cached_chunks * CHUNK_BYTES_MAX) as u64),
            chunks: Vec::new(),
            bytes: 0,
            recipe_bytes: 0,
        }
    }

    /// How many chunks a step should have. It holds all of them in memory.
    pub fn step_chunks(&self) -> usize {
        self.reader.node.hash_lanes().max(STEP_CHUNKS_MIN)
    }

    /// How much of the original is rebuilt.
    pub fn bytes(&self) -> u64 {
        self.bytes
    }

    /// How much of the track `rest` a step with these chunks needs.
    pub fn rest_bytes_for(&self, sizes: &[RecipeSize]) -> u64 {
        self.recipe_bytes + sizes.iter().map(|size| u64::from(size.recipe_bytes)).sum::<u64>()
    }

    /// Rebuilds, checks and names the next chunks, whose recipes have these sizes.
    pub async fn step(
        &mut self,
        inputs: &RebuildInputs,
        sizes: &[RecipeSize],
    ) -> Result<(), NotDerived> {
        let places: Vec<_> = sizes.iter().map(|size| self.next_place(*size)).collect();
        let rebuilds: Vec<_> =
            places.into_iter().map(|place| self.rebuild(inputs, place).boxed()).collect();
        let rebuilt: Vec<_> =
            stream::iter(rebuilds).buffered(REBUILDS_AT_ONCE).try_collect().await?;

        let (chunks, crcs): (Vec<_>, Vec<_>) = rebuilt.into_iter().unzip();
        let hashes = self.hash(chunks).await?;

        for ((size, hash), crc) in sizes.iter().zip(hashes).zip(crcs) {
            let chunk = ChunkRef { hash, bytes: size.chunk_bytes };
            self.chunks.push(DerivedChunk { chunk, recipe_bytes: size.recipe_bytes, crc });
        }
        Ok(())
    }

    /// Ends the steps.
    pub fn finish(self) -> RebuiltOriginal {
        let sha256 = match self.reference {
            Reference::Sha256(hasher) => Some(hasher.finish()),
            Reference::Spool(_) => None,
        };
        RebuiltOriginal { sha256, chunks: self.chunks }
    }

    fn next_place(&mut self, size: RecipeSize) -> ChunkPlace {
        let recipe = self.recipe_bytes..self.rest_bytes_for(&[size]);
        let place = ChunkPlace { offset: self.bytes, bytes: size.chunk_bytes, recipe };

        self.bytes += u64::from(place.bytes);
        self.recipe_bytes = place.recipe.end;
        place
    }

    /// A chunk with its checksum. If there is a spool, that has the same bytes.
    async fn rebuild(
        &self,
        inputs: &RebuildInputs,
        ChunkPlace { offset, bytes, recipe }: ChunkPlace,
    ) -> Result<(Bytes, Crc), NotDerived> {
        let stored = Cached { cache: &self.cache, stored: self.reader };
        let spooled = async {
            let Reference::Spool(read) = &self.reference else { return Ok(None) };
            read(offset, bytes as usize).await.map(Some)
        };
        let (Rebuilt(chunk), spooled) =
            try_join(inputs.rebuild(recipe, bytes, &stored), spooled).await?;

        let comparing = self.reader.node.run_blocking(move || {
            let crc = Crc::of(&chunk);
            spooled.is_none_or(|spooled| spooled == chunk).then_some((chunk, crc))
        });
        comparing.await.ok_or_else(aborted)?.ok_or(NotDerived::Mismatch)
    }

    /// The names of the next chunks. Meanwhile they go into the hash of the whole, if there is one.
    async fn hash(&mut self, chunks: Vec<Bytes>) -> Result<Vec<Hash>, Failure> {
        let node = self.reader.node;
        let named = chunks.clone();
        let naming =
            node.run_blocking(move || hash_each(&Vec::from_iter(named.iter().map(Bytes::as_ref))));
        let Reference::Sha256(whole) = &mut self.reference else {
            return naming.await.ok_or_else(aborted);
        };

        let mut hasher = std::mem::take(whole);
        let hashing = node.run_blocking(move || {
            chunks.iter().for_each(|chunk| hasher.update(chunk));
            hasher
        });
        let (names, hasher) = join(naming, hashing).await;
        *whole = hasher.ok_or_else(aborted)?;
        names.ok_or_else(aborted)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::derive::received::ArrivalHasher;

    const CHUNK_BYTES: usize = 4;
    const FILE: &[u8] = b"0123456789";

    fn received(file: &[u8]) -> ReceivedFile {
        let mut hasher = ArrivalHasher::new(CHUNK_BYTES);
        hasher.update(file);
        hasher.received()
    }

    /// Whether a rebuilt file that is equal to a spool with these bytes counts as [`FILE`].
    fn is_proven(spool: &[u8], received: Option<&ReceivedFile>) -> bool {
        let chunk = |bytes| DerivedChunk {
            chunk: ChunkRef { hash: Hash::of(bytes), bytes: 0 },
            recipe_bytes: 1,
            crc: Crc::of(bytes),
        };
        let chunks = spool.chunks(CHUNK_BYTES).map(chunk).collect();
        RebuiltOriginal { sha256: None, chunks }.prove(Hash::of(FILE), received).is_ok()
    }

    #[test]
    fn a_comparison_counts_only_if_the_spool_has_the_file_that_was_hashed() {
        assert!(is_proven(FILE, Some(&received(FILE))));

        assert!(!is_proven(FILE, None));
        assert!(!is_proven(b"012345X789", Some(&received(FILE))), "it is damaged");
        assert!(!is_proven(b"01234567", Some(&received(FILE))), "it is cut off");
        assert!(!is_proven(b"other", Some(&received(b"other"))), "it is another file");
    }
}
