//! Makes the recipes of an original, chunk by chunk, and gathers them into segments of the track
//! `rest`.

use std::{fmt, sync::Arc};

use bytes::Bytes;
use futures::{
    FutureExt, StreamExt, TryStreamExt,
    stream::{self, BoxStream},
};
use vs_core::{
    derived::{rebuild::StoredChunks, recipe},
    error::Failure,
    limit::CHUNK_BYTES_MAX,
    manifest::{REST_TRACK, Track, TrackKind},
    read::chunk_list::ListedChunk,
};

use super::{
    error::{NotDerived, aborted},
    growing_list::GrowingList,
    matcher::{ChunkSearch, Matcher},
    policy::rest_bytes_max,
    sources::Sources,
};
use crate::cluster::io::NodeHost;

/// A file may begin with this much that no track has, such as an index or fonts.
const HEADER_BYTES_MAX: u64 = 32 << 20;

/// The most of the original that is lost with one chunk of recipes.
const LOSS_BYTES_MAX: usize = 64 << 20;
/// No chunk spans two segments, so this many recipes in a segment keep that limit.
const SEGMENT_RECIPES_MAX: usize = LOSS_BYTES_MAX / CHUNK_BYTES_MAX;
/// Chunks of each source that are being read at a time.
const READ_AHEAD: usize = 2;

/// The lengths of a chunk of the original and of its recipe.
#[derive(Clone, Copy, Debug)]
pub struct RecipeSize {
    pub chunk_bytes: u32,
    pub(crate) recipe_bytes: u32,
}

/// The recipe of one chunk.
#[derive(Debug)]
pub struct NewRecipe {
    pub recipe: Vec<u8>,
    /// The segment of the track `rest` that it completes, if any.
    pub full_segment: Option<Bytes>,
}

/// The track `rest` before anything is written to it.
pub fn empty_rest_track() -> Track {
    Track::new(REST_TRACK, TrackKind::Hidden, "recipes")
}

/// Makes the recipes of one original.
pub struct RecipeMaker<'a, N> {
    node: &'a N,
    /// The chunks of each source that the matcher has not got yet.
    feeds: Vec<BoxStream<'a, Result<Bytes, Failure>>>,
    matcher: Matcher,
    /// One for each chunk so far.
    pub sizes: Vec<RecipeSize>,
    /// How many bytes the recipes take so far, and may take.
    recipe_bytes: u64,
    recipe_bytes_max: u64,
    segment: Vec<u8>,
    segment_recipes: usize,
}

impl<N> fmt::Debug for RecipeMaker<'_, N> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("RecipeMaker").finish_non_exhaustive()
    }
}

impl<'a, N: NodeHost> RecipeMaker<'a, N> {
    pub fn new(sources: &'a Sources<'a, N>, original_bytes: u64) -> Self {
        let feed = |source: &'a Arc<GrowingList>| {
            let listed = stream::unfold(0, move |position| {
                source.chunk(position).map(move |listed| Some((listed?, position + 1)))
            });
            let read =
                move |listed: ListedChunk| async move { sources.read(&listed).await }.boxed();
            listed.boxed().map(read).buffered(READ_AHEAD).boxed()
        };

        Self {
            node: sources.reader.node,
            feeds: sources.lists.iter().map(feed).collect(),
            matcher: Matcher::new(sources.lists.len(), original_bytes),
            sizes: Vec::new(),
            recipe_bytes: 0,
            recipe_bytes_max: rest_bytes_max(original_bytes),
            segment: Vec::new(),
            segment_recipes: 0,
        }
    }

    /// Makes the recipe of the original's next chunk.
    pub async fn push(&mut self, chunk: Bytes) -> Result<NewRecipe, NotDerived> {
        let ChunkSearch { chunk, copies, .. } = self.search(chunk).await?;
        let recipe = recipe::encode(&chunk, &copies, self.feeds.len());
        self.recipe_bytes += recipe.len() as u64;
        if self.recipe_bytes > self.recipe_bytes_max {
            return Err(NotDerived::LittleGain);
        }

        let length = |bytes: &[u8]| u32::try_from(bytes.len()).expect("it is at most a few MiB");
        self.sizes.push(RecipeSize { chunk_bytes: length(&chunk), recipe_bytes: length(&recipe) });
        self.segment.extend_from_slice(&recipe);
        self.segment_recipes += 1;

        let is_full =
            self.segment_recipes == SEGMENT_RECIPES_MAX || self.segment.len() >= CHUNK_BYTES_MAX;
        Ok(NewRecipe { recipe, full_segment: if is_full { self.flush() } else { None } })
    }

    /// The offset in a source before which further recipes need hardly anything.
    pub fn passed_until(&self, source: usize) -> u64 {
        self.matcher.passed_until(source)
    }

    /// The length of all recipes so far.
    pub(crate) fn recipe_bytes(&self) -> u64 {
        self.recipe_bytes
    }

    /// Whether deriving still looks worth it, judged by the part of the original that has recipes.
    pub fn is_promising(&self) -> bool {
        let bytes = self.sizes.iter().map(|size| u64::from(size.chunk_bytes)).sum();
        self.recipe_bytes <= rest_bytes_max(bytes).max(HEADER_BYTES_MAX)
    }

    /// The recipes that are in no segment yet, as the last one.
    pub fn flush(&mut self) -> Option<Bytes> {
        self.segment_recipes = 0;
        Some(Bytes::from(std::mem::take(&mut self.segment))).filter(|segment| !segment.is_empty())
    }

    /// Runs the matcher on another thread, and feeds it whenever it needs more of a source.
    async fn search(&mut self, chunk: Bytes) -> Result<ChunkSearch, Failure> {
        let mut search = ChunkSearch::new(chunk);
        while !search.is_done() {
            while let Some(source) = self.matcher.hungry_source() {
                match self.feeds[source].try_next().await? {
                    Some(bytes) => self.matcher.feed(source, &bytes),
                    None => self.matcher.end(source),
                }
            }

            let mut matcher = std::mem::take(&mut self.matcher);
            let searching = self.node.run_blocking(move || {
                matcher.search(&mut search);
                (matcher, search)
            });
            (self.matcher, search) = searching.await.ok_or_else(aborted)?;
        }
        Ok(search)
    }
}
