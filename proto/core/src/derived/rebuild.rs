//! Rebuilds chunks of a derived original from stored chunks. Downloads, the gateway and the proof
//! before a commit all use this code.
//!
//! The cost of a chunk does not depend on where it is in the file.

use std::{collections::BTreeMap, ops::Range};

use bytes::Bytes;
use futures::{StreamExt, TryStreamExt, stream};

use super::recipe::{self, CopiedRange};
use crate::{
    crc::Crc,
    error::{ErrorCode, Failure},
    hash::{ChunkHash, Hash},
    manifest::{ChunkRef, Part, REST_TRACK, Track},
    pool::transfer_buffer,
    read::{
        cache::ChunkCache,
        chunk_list::{ChunkList, ListedChunk},
        salvage::{Gap, SalvagedChunk, playing_time_us},
    },
};

/// Stored chunks that one rebuild reads at a time.
const READS_AT_ONCE: usize = 4;
/// Bounds of [`RebuildInputs::cache_bytes`].
const CACHE_BYTES_MIN: u64 = 24 << 20;
const CACHE_BYTES_MAX: u64 = 128 << 20;

/// Reads the stored chunks of one asset.
pub trait StoredChunks: Sync {
    /// The checked bytes of a chunk.
    fn read(&self, listed: &ListedChunk) -> impl Future<Output = Result<Bytes, Failure>> + Send;
}

/// Reads only what a cache does not have. Neighbouring chunks of an original are made of mostly the
/// same stored chunks.
#[derive(Debug)]
pub struct Cached<'a, S> {
    pub cache: &'a ChunkCache<ChunkHash>,
    pub stored: &'a S,
}

impl<S: StoredChunks> StoredChunks for Cached<'_, S> {
    async fn read(&self, listed: &ListedChunk) -> Result<Bytes, Failure> {
        let ChunkRef { hash, bytes } = listed.chunk;
        self.cache.get_or_load(hash, bytes, self.stored.read(listed)).await
    }
}

/// The stored tracks that an original is rebuilt from.
#[derive(Clone, Debug)]
pub struct RebuildInputs {
    /// The recipes.
    pub rest: ChunkList,
    /// In the order of [`Track::sources`].
    pub sources: Vec<ChunkList>,
}

/// The bytes that a recipe gives. They have not been compared with a hash yet.
#[derive(Clone, Debug)]
pub struct Rebuilt(pub Bytes);

impl Rebuilt {
    /// The bytes, if they match the chunk's SHA-256.
    ///
    /// # Errors
    /// `Integrity` if they do not.
    pub fn verify(self, chunk: &ChunkRef) -> Result<Bytes, Failure> {
        if Hash::of(&self.0) == chunk.hash {
            return Ok(self.0);
        }
        Err(not_rebuilt(format!("the result does not match its hash {}", chunk.hash.short())))
    }

    /// The bytes, if they match the CRC-32C that the proof has recorded for the chunk.
    ///
    /// # Errors
    /// `Integrity` if they do not.
    pub fn verify_crc(self, chunk: &ChunkRef, crc: Crc) -> Result<Bytes, Failure> {
        if Crc::of(&self.0) == crc {
            return Ok(self.0);
        }
        Err(not_rebuilt(format!("the result does not match the CRC-32C of {}", chunk.hash.short())))
    }
}

impl RebuildInputs {
    /// Rebuilds a chunk of this length from the recipe in this range of [`Self::rest`].
    ///
    /// # Errors
    /// When a stored chunk cannot be read; `Integrity` when the recipe is invalid.
    pub async fn rebuild(
        &self,
        recipe: Range<u64>,
        chunk_bytes: u32,
        stored: &impl StoredChunks,
    ) -> Result<Rebuilt, Failure> {
        self.rebuild_by(&self.read_recipe(recipe, stored).await?, chunk_bytes, stored).await
    }

    /// Rebuilds a chunk of this length by a recipe that is in memory.
    ///
    /// # Errors
    /// As for [`Self::rebuild`].
    pub async fn rebuild_by(
        &self,
        recipe: &[u8],
        chunk_bytes: u32,
        stored: &impl StoredChunks,
    ) -> Result<Rebuilt, Failure> {
        Ok(Rebuilt(self.assemble(recipe, chunk_bytes, stored, |_| false).await?.bytes))
    }

    /// Follows a recipe. A source chunk whose failure `is_gap` accepts leaves zeros.
    async fn assemble(
        &self,
        encoded: &[u8],
        chunk_bytes: u32,
        stored: &impl StoredChunks,
        is_gap: fn(&Failure) -> bool,
    ) -> Result<SalvagedChunk, Failure> {
        let source_bytes: Vec<_> = self.sources.iter().map(ChunkList::bytes).collect();
        let mut buffer = transfer_buffer(chunk_bytes as usize);
        let frame = buffer.as_mut();
        let copies = recipe::decode_into(encoded, frame, &source_bytes)
            .map_err(|error| not_rebuilt(format!("its recipe is invalid: {error}")))?;

        // Each source chunk is read once, and dropped when its bytes are copied.
        let read = |((source, position), copies): ((usize, usize), Vec<CopiedRange>)| async move {
            let listed = &self.sources[source].chunks()[position];
            match stored.read(listed).await {
                Err(failure) if !is_gap(&failure) => Err(failure),
                read => Ok((listed, read.ok(), copies)),
            }
        };
        let mut reads =
            stream::iter(self.by_source_chunk(&copies)).map(read).buffered(READS_AT_ONCE);

        let mut gaps = Vec::new();
        while let Some((listed, bytes, copies)) = reads.try_next().await? {
            for copy in copies {
                let overlap = listed.overlap(&copy.in_source());
                let in_earlier_chunks = listed.bytes.start.saturating_sub(copy.offset);
                let at = copy.at + usize::try_from(in_earlier_chunks).unwrap_or(0);
                let to = at..at + overlap.len();
                match &bytes {
                    Some(bytes) => frame[to].copy_from_slice(slice(bytes, overlap)?),
                    None => {
                        // The buffer may hold bytes of another video.
                        frame[to.clone()].fill(0);
                        gaps.push(Gap {
                            bytes: to.start as u64..to.end as u64,
                            time_us: playing_time_us(&listed.part, &listed.chunk),
                        });
                    }
                }
            }
        }
        Ok(SalvagedChunk { bytes: buffer.freeze(), gaps })
    }

    /// The size of a cache with which reading the original in order reads each stored chunk once.
    #[must_use]
    pub fn cache_bytes(&self) -> u64 {
        let longest_chunk = |list: &ChunkList| {
            list.chunks().iter().map(|listed| u64::from(listed.chunk.bytes)).max().unwrap_or(0)
        };
        let one_of_each: u64 = self.sources.iter().map(longest_chunk).sum();
        (CACHE_BYTES_MIN + 2 * one_of_each).min(CACHE_BYTES_MAX)
    }

    /// Reads a range of [`Self::rest`].
    ///
    /// # Errors
    /// When a stored chunk cannot be read; `Integrity` when the track is shorter.
    pub async fn read_recipe(
        &self,
        range: Range<u64>,
        stored: &impl StoredChunks,
    ) -> Result<Vec<u8>, Failure> {
        if range.end > self.rest.bytes() {
            return Err(not_rebuilt(format!("its recipe is beyond the end of track {REST_TRACK}")));
        }

        let mut recipe = Vec::new();
        for listed in &self.rest.chunks()[self.rest.covering(&range)] {
            recipe.extend_from_slice(slice(&stored.read(listed).await?, listed.overlap(&range))?);
        }
        Ok(recipe)
    }

    /// The copies by their source and the position of the chunk there. A copy that spans several
    /// chunks is listed under each.
    fn by_source_chunk(
        &self,
        copies: &[CopiedRange],
    ) -> BTreeMap<(usize, usize), Vec<CopiedRange>> {
        let mut grouped: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for copy in copies {
            for position in self.sources[copy.source].covering(&copy.in_source()) {
                grouped.entry((copy.source, position)).or_default().push(*copy);
            }
        }
        grouped
    }
}

/// A derived original, ready to be read.
#[derive(Clone, Debug)]
pub struct DerivedOriginal {
    pub inputs: RebuildInputs,
    /// Equal chunks need only one.
    recipes: BTreeMap<ChunkHash, RecipePlace>,
}

/// Where the recipe of a chunk is, and what is known of the chunk that it gives.
#[derive(Clone, Debug)]
struct RecipePlace {
    in_rest: Range<u64>,
    chunk_bytes: u32,
    crc: Option<Crc>,
}

impl DerivedOriginal {
    /// The tracks whose parts [`new`](Self::new) needs.
    pub fn needed_tracks(original: &Track) -> impl Iterator<Item = &str> {
        let sources = original.sources.iter().map(|source| source.name.as_str());
        [original.name.as_str(), REST_TRACK].into_iter().chain(sources)
    }

    /// `lists` has the chunks of the asset's tracks by their names.
    ///
    /// # Errors
    /// `Integrity` when a needed track is missing.
    pub fn new(original: &Track, lists: &BTreeMap<String, ChunkList>) -> Result<Self, Failure> {
        let list_of = |name: &str| {
            lists.get(name).ok_or_else(|| not_rebuilt(format!("the video has no track {name}")))
        };
        let sources = original.sources.iter().map(|source| list_of(&source.name).cloned());
        let sources = sources.collect::<Result<_, _>>()?;
        let inputs = RebuildInputs { rest: list_of(REST_TRACK)?.clone(), sources };

        let by_part =
            list_of(&original.name)?.chunks().chunk_by(|a, b| a.part.index == b.part.index);
        let recipes = by_part.flat_map(|chunks| recipes_of(&chunks[0].part)).collect();
        Ok(Self { inputs, recipes })
    }

    /// The chunk of the original that has this hash.
    #[must_use]
    pub fn find(&self, hash: ChunkHash) -> Option<ChunkRef> {
        self.recipes.get(&hash).map(|recipe| ChunkRef { hash, bytes: recipe.chunk_bytes })
    }

    /// The CRC-32C of one of its chunks, if the proof has recorded it.
    #[must_use]
    pub fn crc_of(&self, chunk: &ChunkRef) -> Option<Crc> {
        self.recipes.get(&chunk.hash)?.crc
    }

    /// Rebuilds one of its chunks.
    ///
    /// # Errors
    /// As for [`RebuildInputs::rebuild`].
    pub async fn rebuild(
        &self,
        chunk: &ChunkRef,
        stored: &impl StoredChunks,
    ) -> Result<Rebuilt, Failure> {
        let recipe = self.recipes.get(&chunk.hash).ok_or_else(|| no_recipe(chunk))?;
        self.inputs.rebuild(recipe.in_rest.clone(), recipe.chunk_bytes, stored).await
    }

    /// Rebuilds as much of a chunk as its sources still give.
    ///
    /// # Errors
    /// When its recipe cannot be read, or a source fails in a way that `is_gap` does not accept.
    pub async fn salvage(
        &self,
        chunk: &ChunkRef,
        stored: &impl StoredChunks,
        is_gap: fn(&Failure) -> bool,
    ) -> Result<SalvagedChunk, Failure> {
        let recipe = self.recipes.get(&chunk.hash).ok_or_else(|| no_recipe(chunk))?;
        let encoded = self.inputs.read_recipe(recipe.in_rest.clone(), stored).await?;
        let salvaged = self.inputs.assemble(&encoded, recipe.chunk_bytes, stored, is_gap).await?;
        if salvaged.gaps.is_empty() {
            Rebuilt(salvaged.bytes.clone()).verify(chunk)?;
        }
        Ok(salvaged)
    }
}

fn recipes_of(part: &Part) -> Vec<(ChunkHash, RecipePlace)> {
    let Some(recipes) = &part.recipes else { return Vec::new() };

    let mut end = recipes.offset;
    let mut crcs = recipes.crcs.iter().copied();
    let locate = |(chunk, length): (&ChunkRef, &u32)| {
        let start = end;
        end = start.saturating_add((*length).into());
        (
            chunk.hash,
            RecipePlace { in_rest: start..end, chunk_bytes: chunk.bytes, crc: crcs.next() },
        )
    };
    part.chunks().zip(&recipes.lengths).map(locate).collect()
}

fn slice(chunk: &[u8], range: Range<usize>) -> Result<&[u8], Failure> {
    chunk.get(range).ok_or_else(|| not_rebuilt("a stored chunk is shorter than its manifest says"))
}

fn no_recipe(chunk: &ChunkRef) -> Failure {
    not_rebuilt(format!("chunk {} has no recipe", chunk.hash.short()))
}

fn not_rebuilt(why: impl Into<String>) -> Failure {
    Failure::new(ErrorCode::Integrity, "a chunk of the original cannot be rebuilt")
        .because(why.into())
}

#[cfg(test)]
mod tests {
    use futures::FutureExt;

    use super::*;
    use crate::manifest::{ORIGINAL_TRACK, PartRecipes, Segment, SourceRef, TrackKind};

    const SOURCE: &[u8] = b"abcdefgh";
    const CHUNK: &[u8] = b"cdef";

    struct InMemory(Vec<Vec<u8>>);

    impl StoredChunks for InMemory {
        async fn read(&self, listed: &ListedChunk) -> Result<Bytes, Failure> {
            let stored = self.0.iter().find(|bytes| chunk_of(bytes) == listed.chunk);
            Ok(stored.expect("it is stored").clone().into())
        }
    }

    fn chunk_of(bytes: &[u8]) -> ChunkRef {
        ChunkRef { hash: Hash::of(bytes), bytes: bytes.len().try_into().expect("it is short") }
    }

    /// An original of one chunk, whose recipe copies from this offset of the source.
    fn original(offset: u64, crcs: Vec<Crc>) -> (DerivedOriginal, InMemory) {
        let copy = CopiedRange { at: 0, length: CHUNK.len(), source: 0, offset };
        let recipe = recipe::encode(CHUNK, &[copy], 1);
        let recipes = PartRecipes { offset: 0, lengths: vec![chunk_of(&recipe).bytes], crcs };

        let track = Track {
            sources: vec![SourceRef { name: "v0".to_owned(), sha256: Hash::of(SOURCE) }],
            ..Track::new(ORIGINAL_TRACK, TrackKind::Original, "mov")
        };
        let list = |name: &str, bytes, recipes| {
            let segment = Segment { start_us: 0, duration_us: 0, chunks: vec![chunk_of(bytes)] };
            let part = Part { segments: vec![segment], recipes, ..Part::empty(&track, 0, 0) };
            (name.to_owned(), ChunkList::from_iter([part]))
        };
        let lists = [
            list(ORIGINAL_TRACK, CHUNK, Some(recipes)),
            list(REST_TRACK, &recipe, None),
            list("v0", SOURCE, None),
        ];

        let original = DerivedOriginal::new(&track, &lists.into()).expect("it has all tracks");
        (original, InMemory(vec![recipe, SOURCE.to_vec()]))
    }

    #[test]
    fn the_recorded_checksum_catches_a_rebuild_from_the_wrong_place() {
        let chunk = chunk_of(CHUNK);
        for (offset, is_right) in [(2, true), (3, false)] {
            let (original, stored) = original(offset, vec![Crc::of(CHUNK)]);
            let rebuilt = original.rebuild(&chunk, &stored).now_or_never().expect("nothing waits");
            let rebuilt = rebuilt.expect("the recipe is valid");

            let crc = original.crc_of(&chunk).expect("it is recorded");
            assert_eq!(rebuilt.verify_crc(&chunk, crc).is_ok(), is_right);
        }
    }

    #[test]
    fn an_original_of_an_earlier_release_has_no_checksums() {
        assert_eq!(original(2, Vec::new()).0.crc_of(&chunk_of(CHUNK)), None);
    }
}
