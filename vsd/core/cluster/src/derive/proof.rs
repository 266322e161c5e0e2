//! Rebuilds a whole original from stored chunks, with the code that readers use, and compares its
//! SHA-256 with that of the uploaded file.
//!
//! The chunks of the original get their names here, from the rebuilt bytes. Those are the right
//! names if the hash of the whole is right, and the spool need not be hashed for them.

use std::{fmt, ops::Range, sync::Arc};

use bytes::Bytes;
use futures::{
    FutureExt, StreamExt, TryStreamExt,
    future::join,
    stream::{self, BoxStream},
};
use vs_core::{
    derived::rebuild::{Cached, Ingredients, Rebuilt},
    error::Failure,
    hash::{Hash, Hasher},
    manifest::ChunkRef,
    read::cache::ChunkCache,
};

use super::{
    error::{NotDerived, aborted},
    recipes::RecipeSize,
};
use crate::cluster::{io::NodeHost, read::ChunkReader};

/// Chunks that are rebuilt and named while an earlier one goes into the hash of the whole.
const REBUILDS_AT_ONCE: usize = 4;

/// A chunk of a proven original.
#[derive(Clone, Copy, Debug)]
pub struct DerivedChunk {
    pub chunk: ChunkRef,
    pub(crate) recipe_bytes: u32,
}

/// An original that its stored recipes have given byte for byte. Only [`Proof::finish`] makes one.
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

/// A proof in progress. It goes in steps, so that its caller can report progress and stop it.
pub struct Proof<'a, N> {
    node: &'a N,
    rebuilt: BoxStream<'a, Result<(DerivedChunk, Bytes), Failure>>,
    hasher: Hasher,
    /// The last chunk, which the next step adds to `hasher`.
    unhashed: Bytes,
    chunks: Vec<DerivedChunk>,
}

impl<N> fmt::Debug for Proof<'_, N> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Proof").finish_non_exhaustive()
    }
}

impl<'a, N: NodeHost> Proof<'a, N> {
    /// `sizes` describes the recipes in `ingredients`, and `reader` reads the chunks of those.
    pub fn new(
        reader: &'a ChunkReader<'a, N>,
        ingredients: &'a Ingredients,
        sizes: &[RecipeSize],
    ) -> Self {
        let mut recipes = Vec::new();
        let mut offset = 0;
        for size in sizes {
            let end = offset + u64::from(size.recipe_bytes);
            recipes.push((offset..end, *size));
            offset = end;
        }

        let node = reader.node;
        let cache = Arc::new(ChunkCache::new(ingredients.cache_bytes()));
        let rebuild = move |(recipe, size): (Range<u64>, RecipeSize)| {
            let cache = cache.clone();
            async move {
                let stored = Cached { cache: &cache, stored: reader };
                let Rebuilt(bytes) = ingredients.rebuild(recipe, size.chunk_bytes, &stored).await?;
                let naming = node.run_blocking(move || (Hash::of(&bytes), bytes));
                let (hash, bytes) = naming.await.ok_or_else(aborted)?;

                let chunk = ChunkRef { hash, bytes: size.chunk_bytes };
                Ok((DerivedChunk { chunk, recipe_bytes: size.recipe_bytes }, bytes))
            }
            .boxed()
        };
        let rebuilt = stream::iter(recipes).map(rebuild).buffered(REBUILDS_AT_ONCE).boxed();
        Self {
            node,
            rebuilt,
            hasher: Hasher::default(),
            unhashed: Bytes::new(),
            chunks: Vec::new(),
        }
    }

    /// Rebuilds the next chunk, and returns its length; `None` after the last.
    pub async fn step(&mut self) -> Result<Option<u32>, Failure> {
        // The chunk of the last step is hashed meanwhile, so that the rebuilds never stand still.
        let mut hasher = std::mem::take(&mut self.hasher);
        let unhashed = std::mem::take(&mut self.unhashed);
        let hashing = self.node.run_blocking(move || {
            hasher.update(&unhashed);
            hasher
        });
        let (hasher, rebuilt) = join(hashing, self.rebuilt.try_next()).await;
        self.hasher = hasher.ok_or_else(aborted)?;

        let Some((derived, bytes)) = rebuilt? else { return Ok(None) };
        self.unhashed = bytes;
        self.chunks.push(derived);
        Ok(Some(derived.chunk.bytes))
    }

    /// Compares what the steps have given with the SHA-256 of the uploaded file.
    pub fn finish(self, sha256: Hash) -> Result<ProvenOriginal, NotDerived> {
        if self.hasher.finish() != sha256 {
            return Err(NotDerived::Mismatch);
        }
        Ok(ProvenOriginal { sha256, chunks: self.chunks })
    }
}
