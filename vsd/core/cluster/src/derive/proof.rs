//! Rebuilds a whole original from the chunks of its tracks, with the code that readers use, and shows
//! that the result is the uploaded file.
//!
//! There are two ways to show that. One hashes the result. The other is several times as fast: it
//! compares the result with the spool, byte for byte, and its [checksums](super::received) with
//! those that were taken when the file was hashed.
//!
//! The chunks and the recipes may come from memory, before they are stored. So the caller uses the
//! result only once a quorum has acknowledged each chunk with its checksum, and the proof ends by
//! reading the stored recipes back.
//!
//! The chunks of the original get their names here, from the rebuilt bytes.

use std::fmt;

use bytes::Bytes;
use futures::future::join;
use vs_core::{
    crc::Crc,
    derived::rebuild::{RebuildInputs, Rebuilt, StoredChunks},
    error::Failure,
    hash::{Hash, Hasher, hash_each},
    manifest::ChunkRef,
    read::chunk_list::ChunkList,
};

use super::{
    error::{NotDerived, aborted},
    received::ReceivedFile,
    sources::Sources,
};
use crate::cluster::{io::NodeHost, read::ChunkReader};

/// The fewest chunks of a step, so that its threads have enough to do.
const STEP_CHUNKS_MIN: usize = 2;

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

/// What a proof checks the rebuilt file against.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ProofMethod {
    Sha256,
    /// Compare with the spooled file. Valid only if this process has hashed the file as it arrived.
    Spool,
}

/// A chunk of the original as its recipe gives it.
#[derive(Debug)]
pub struct RebuiltChunk {
    bytes: Bytes,
    crc: Crc,
    recipe: Vec<u8>,
    /// Whether it was found equal to the bytes of the file.
    is_compared: bool,
}

impl RebuiltChunk {
    /// Follows a recipe, and compares the result with the bytes of the file if they are given.
    pub async fn rebuild<N: NodeHost>(
        sources: &Sources<'_, N>,
        inputs: &RebuildInputs,
        recipe: Vec<u8>,
        chunk_bytes: u32,
        in_file: Option<Bytes>,
    ) -> Result<Self, NotDerived> {
        let Rebuilt(bytes) = inputs.rebuild_by(&recipe, chunk_bytes, sources).await?;

        let comparing = sources.reader.node.run_blocking(move || {
            if in_file.as_ref().is_some_and(|in_file| *in_file != bytes) {
                return Err(NotDerived::Mismatch);
            }
            Ok(Self { crc: Crc::of(&bytes), bytes, recipe, is_compared: in_file.is_some() })
        });
        comparing.await.ok_or_else(aborted)?
    }
}

/// A proof in progress. It goes in steps, so that it can follow the writers of the tracks, and its
/// caller can report progress and stop it.
pub struct Proof<'a, N> {
    reader: &'a ChunkReader<'a, N>,
    /// The hash of the chunks so far. `None` if they are compared with the spool instead.
    whole: Option<Hasher>,
    chunks: Vec<DerivedChunk>,
    /// The length of those chunks together.
    bytes: u64,
    /// The length and the checksum of their recipes together.
    recipe_bytes: u64,
    recipes_crc: Crc,
}

impl<N> fmt::Debug for Proof<'_, N> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Proof").finish_non_exhaustive()
    }
}

impl<'a, N: NodeHost> Proof<'a, N> {
    pub fn new(reader: &'a ChunkReader<'a, N>, method: ProofMethod) -> Self {
        Self {
            reader,
            whole: (method == ProofMethod::Sha256).then(Hasher::default),
            chunks: Vec::new(),
            bytes: 0,
            recipe_bytes: 0,
            recipes_crc: Crc::default(),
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

    /// Names the next chunks of the original.
    pub async fn step(&mut self, rebuilt: Vec<RebuiltChunk>) -> Result<(), NotDerived> {
        if self.whole.is_none() && !rebuilt.iter().all(|chunk| chunk.is_compared) {
            return Err(NotDerived::Mismatch);
        }
        let hashes = self.hash(rebuilt.iter().map(|chunk| chunk.bytes.clone()).collect()).await?;

        let length = |bytes: &[u8]| u32::try_from(bytes.len()).expect("it is at most a few MiB");
        for (RebuiltChunk { bytes, crc, recipe, .. }, hash) in rebuilt.into_iter().zip(hashes) {
            let chunk = ChunkRef { hash, bytes: length(&bytes) };
            self.chunks.push(DerivedChunk { chunk, recipe_bytes: length(&recipe), crc });
            self.bytes += u64::from(chunk.bytes);
            self.recipe_bytes += recipe.len() as u64;
            self.recipes_crc.append(&recipe);
        }
        Ok(())
    }

    /// Ends the steps, and checks that the stored track `rest` has the recipes that they have used.
    pub async fn finish(self, rest: &ChunkList) -> Result<RebuiltOriginal, NotDerived> {
        let mut stored_crc = Crc::default();
        for listed in rest.chunks() {
            stored_crc.append(&self.reader.read(listed).await?);
        }
        if rest.bytes() != self.recipe_bytes || stored_crc != self.recipes_crc {
            return Err(NotDerived::Mismatch);
        }

        Ok(RebuiltOriginal { sha256: self.whole.map(Hasher::finish), chunks: self.chunks })
    }

    /// The names of the next chunks. Meanwhile they go into the hash of the whole, if there is one.
    async fn hash(&mut self, chunks: Vec<Bytes>) -> Result<Vec<Hash>, Failure> {
        let node = self.reader.node;
        let named = chunks.clone();
        let naming =
            node.run_blocking(move || hash_each(&Vec::from_iter(named.iter().map(Bytes::as_ref))));
        let Some(whole) = &mut self.whole else {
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
