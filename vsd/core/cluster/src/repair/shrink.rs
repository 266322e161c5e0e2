//! Shrinks one asset: a [`Migration`] to a version whose original is derived.
//!
//! Invariants:
//! - The stored original is given up only after it was rebuilt from stored chunks (DUR-3), and
//!   after every replica of the other tracks was read and verified.
//! - Only the recipes are written, so this works on a full disk.

use bytes::Bytes;
use futures::{FutureExt, future::try_join_all};
use vs_core::{
    derived::rebuild::{RebuildInputs, StoredChunks},
    limit::CHUNK_BYTES_MAX,
    manifest::Track,
    read::chunk_list::ChunkList,
};

use super::migrate::{Migration, MigrationError};
use crate::{
    cluster::{
        io::{MetaState, NodeHost, Unavailable},
        read::ChunkReader,
        track_builder::{TrackBuilder, split_into_chunks},
    },
    derive::{
        manifest::DerivedTrack,
        policy::sources_among,
        proof::{Proof, ProofMethod, ProvenOriginal, RebuiltChunk},
        recipes::{RecipeMaker, RecipeSize, empty_rest_track},
        sources::Sources,
    },
};

/// Progress has three equal parts: the recipes, the proof, and checking the stored tracks.
const PASSES: u64 = 3;
/// Recipes may be written to a full disk while they take less than this part of the original.
const FULL_DISK_DIVISOR: u64 = 8;

impl<'a, S: NodeHost> Migration<'a, S> {
    /// Writes the version with a derived original, and commits it. Returns the length of the track
    /// `rest`.
    pub(super) async fn shrink(&mut self) -> Result<u64, MigrationError> {
        let old = self.asset.clone();
        // The original is the first track of every asset that has one.
        let original = &old.tracks[0];
        let sources = sources_among(&old.tracks);

        let reader = self.reader()?;
        let stored_original = reader.list(old.version, original).await?;
        let source_lists = reader.list_each(old.version, &sources).await?;

        // The recipes come first, because they show whether the rest of the work is of any use.
        let (sizes, rest) =
            self.store_recipes(&reader, &stored_original, &source_lists).boxed().await?;
        let rest_list = reader.list(self.pending.version, &rest).await?;
        let inputs = RebuildInputs { rest: rest_list, sources: source_lists };
        let proven = self.prove(&reader, &inputs, &sizes, original).boxed().await?;

        let derived = DerivedTrack::new(&proven, &original.codec, &sources, self.ballot);
        for part in derived.parts {
            self.put_part(part).await?;
        }
        let mut tracks = vec![derived.track];
        for at in 1..old.tracks.len() {
            tracks.push(self.write_track(at).boxed().await?);
        }
        let rest_bytes = rest.bytes;
        tracks.push(rest);
        self.verify_written().await?;

        // An operator who has stopped it meanwhile expects the original to stay.
        self.report_progress().await?;
        self.wait_while_paused().await?;
        self.commit(tracks).await?;
        Ok(rest_bytes)
    }

    /// Returns a reader for both the current and the pending version, which share their scheme and layout.
    fn reader(&self) -> Result<ChunkReader<'a, S>, Unavailable> {
        let host = &self.repairer.host;
        let state = host.local_state();
        ChunkReader::new(
            host,
            &state.view(),
            self.asset.id,
            self.pending.scheme,
            self.pending.epoch,
        )
    }

    /// Walks the stored original, and writes the track `rest`.
    async fn store_recipes(
        &mut self,
        reader: &ChunkReader<'_, S>,
        original: &ChunkList,
        sources: &[ChunkList],
    ) -> Result<(Vec<RecipeSize>, Track), MigrationError> {
        let mut builder = TrackBuilder::new(empty_rest_track(), self.ballot, self.pending.scheme);
        let sources = Sources::complete(reader, sources.to_vec());
        let mut maker = RecipeMaker::new(&sources, original.bytes());

        for listed in original.chunks() {
            let recipes = maker.push(reader.read(listed).await?).await?.full_segment;
            self.frees_space = maker.recipe_bytes() < original.bytes() / FULL_DISK_DIVISOR;
            self.write_recipes(&mut builder, recipes).await?;
            self.count_read(listed.chunk.bytes).await?;
        }
        self.write_recipes(&mut builder, maker.flush()).await?;

        let rest = self.finish_track(builder, &empty_rest_track()).await?;
        self.frees_space = false;
        Ok((maker.sizes, rest))
    }

    /// Writes a segment of the track `rest`, if there is one.
    async fn write_recipes(
        &mut self,
        builder: &mut TrackBuilder,
        segment: Option<Bytes>,
    ) -> Result<(), MigrationError> {
        let Some(segment) = segment else { return Ok(()) };
        let chunks = split_into_chunks(segment, CHUNK_BYTES_MAX);

        let groups = builder.push_segment(0, 0, chunks);
        self.write_groups(builder, &empty_rest_track(), groups).await
    }

    async fn prove(
        &mut self,
        reader: &ChunkReader<'_, S>,
        inputs: &RebuildInputs,
        sizes: &[RecipeSize],
        original: &Track,
    ) -> Result<ProvenOriginal, MigrationError> {
        let sources = Sources::complete(reader, inputs.sources.clone());
        let mut proof = Proof::new(reader, ProofMethod::Sha256);
        let mut recipes_end = 0;

        for step in sizes.chunks(proof.step_chunks()) {
            let mut rebuilding = Vec::new();
            for size in step {
                let start = recipes_end;
                recipes_end += u64::from(size.recipe_bytes);
                let recipe = inputs.read_recipe(start..recipes_end, &sources).await?;
                rebuilding.push(RebuiltChunk::rebuild(
                    &sources,
                    inputs,
                    recipe,
                    size.chunk_bytes,
                    None,
                ));
                self.count_read(size.chunk_bytes).await?;
            }
            let rebuilt = try_join_all(rebuilding).await?;
            proof.step(rebuilt).await?;
        }
        Ok(proof.finish(&inputs.rest).await?.prove(original.sha256, None)?)
    }

    /// One of the passes has handled this many bytes of the original.
    pub(super) fn count_pass(&mut self, bytes: u64) {
        self.job.bytes_done = (self.job.bytes_done + bytes / PASSES).min(self.job.bytes_total);
    }

    /// A pass has read a chunk of the original.
    async fn count_read(&mut self, bytes: u32) -> Result<(), MigrationError> {
        self.count_pass(bytes.into());
        self.pace_read(bytes.into()).await?;
        self.report_if_due().await
    }
}
