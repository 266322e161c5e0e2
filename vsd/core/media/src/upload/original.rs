//! Stores the original of a video: as recipes, from the tracks that were just stored, or as it is.

use bytes::Bytes;
use futures::{
    SinkExt, StreamExt, TryFutureExt, TryStreamExt, channel::mpsc, future::try_join, stream,
};
use vs_core::{
    derived::rebuild::Ingredients,
    error::Failure,
    hash::Hash,
    manifest::{ORIGINAL_TRACK, Track, TrackKind},
    read::chunk_list::ChunkList,
};
use vsd_core_cluster::{
    cluster::{MetaState, NodeHost, read::ChunkReader},
    derive::{
        error::NotDerived,
        manifest::DerivedTrack,
        proof::{Proof, ProvenOriginal},
        recipes::{RecipeMaker, RecipeSize, empty_rest_track},
    },
};

use super::{
    host::{MediaHost, UploadEvent},
    writer::{ChunkedSegment, TrackWriter},
};

/// Chunks of the file that are being read at a time, so that the matcher does not wait for them.
const READ_AHEAD: usize = 2;

/// The file that a host reads, and the writer of its tracks.
pub(crate) struct OriginalFile<'a, W> {
    pub(crate) writer: &'a TrackWriter<'a, W>,
    pub(crate) container: &'a str,
    pub(crate) sha256: Hash,
    pub(crate) bytes: u64,
}

/// What a commit needs of a derived original. The parts of both tracks are in the log.
#[derive(Debug)]
pub(crate) struct Derivation {
    pub(crate) original: Track,
    pub(crate) rest: Track,
}

impl<W: MediaHost> OriginalFile<'_, W> {
    /// Stores the recipes and proves them. Each of the two reports half of the progress.
    pub(crate) async fn derive(&self, sources: &[&Track]) -> Result<Derivation, NotDerived> {
        let writer = self.writer;
        let reader = self.reader().await?;
        let source_lists = reader.list_each(writer.version, sources).await?;

        let (sizes, rest) = self.store_recipes(&reader, &source_lists).await?;
        let ingredients =
            Ingredients { rest: reader.list(writer.version, &rest).await?, sources: source_lists };
        let proven = self.prove(&reader, &ingredients, &sizes).await?;

        // The parts come last. Until now the original could still be stored under this ballot.
        let DerivedTrack { track, parts } =
            DerivedTrack::new(&proven, self.container, sources, writer.ballot);
        for part in parts {
            writer.commit(&track.name, part).await?;
        }
        Ok(Derivation { original: track, rest })
    }

    /// Stores the file as it is. The caller compares the hash of the track with that of the file.
    pub(crate) async fn store(&self) -> Result<Track, Failure> {
        let host = self.writer.host;
        let (mut sender, segments) = mpsc::channel(0);
        let reading = async move {
            for (at, bytes) in file_chunks(self.bytes, host.chunk_bytes_max()) {
                let chunk = host.read_file(at, bytes).await?;
                if sender.send(ChunkedSegment::untimed(vec![chunk])).await.is_err() {
                    // The writer has failed, and reports that itself.
                    break;
                }
            }
            Ok(())
        };

        let original = Track::new(ORIGINAL_TRACK, TrackKind::Original, self.container);
        let writing = self.writer.write(original, segments, |_, bytes| {
            host.on_event(UploadEvent::Progress(bytes));
        });
        Ok(try_join(reading, writing).await?.1)
    }

    async fn reader(&self) -> Result<ChunkReader<'_, W::Node>, Failure> {
        let TrackWriter { host, asset, scheme, layout, .. } = self.writer;
        let state = host.node().linearizable_state().await?;
        Ok(ChunkReader::new(host.node(), &state.view(), *asset, *scheme, layout.epoch)?)
    }

    /// Walks the file, and writes the track `rest` while its recipes are made.
    async fn store_recipes(
        &self,
        reader: &ChunkReader<'_, W::Node>,
        sources: &[ChunkList],
    ) -> Result<(Vec<RecipeSize>, Track), NotDerived> {
        let host = self.writer.host;
        let (mut sender, segments) = mpsc::channel(0);
        let as_segment = |recipes: Bytes| ChunkedSegment::untimed(self.writer.chunks(recipes));

        let making = async move {
            let mut maker = RecipeMaker::new(reader, sources, self.bytes);
            let read = |(at, bytes)| host.read_file(at, bytes).map_ok(move |chunk| (at, chunk));
            let places = stream::iter(file_chunks(self.bytes, host.chunk_bytes_max()));
            let mut chunks = places.map(read).buffered(READ_AHEAD).boxed();

            while let Some((at, chunk)) = chunks.try_next().await? {
                if let Some(recipes) = maker.push(chunk).await? {
                    // If the writer has failed, it reports that itself.
                    drop(sender.send(as_segment(recipes)).await);
                }
                host.on_event(UploadEvent::Progress(at / 2));
            }
            if let Some(recipes) = maker.flush() {
                drop(sender.send(as_segment(recipes)).await);
            }
            Ok(maker.sizes)
        };
        let writing = self.writer.write(empty_rest_track(), segments, |_, _| {});
        try_join(making, writing.map_err(NotDerived::Failed)).await
    }

    async fn prove(
        &self,
        reader: &ChunkReader<'_, W::Node>,
        ingredients: &Ingredients,
        sizes: &[RecipeSize],
    ) -> Result<ProvenOriginal, NotDerived> {
        let mut proof = Proof::new(reader, ingredients, sizes);

        let mut done = 0;
        while let Some(bytes) = proof.step().await? {
            done += u64::from(bytes);
            self.writer.host.on_event(UploadEvent::Progress(done.midpoint(self.bytes)));
        }
        proof.finish(self.sha256)
    }
}

/// The offset and the length of each chunk of an original.
fn file_chunks(
    file_bytes: u64,
    chunk_bytes_max: usize,
) -> impl Iterator<Item = (u64, usize)> + Send {
    (0..file_bytes).step_by(chunk_bytes_max).map(move |at| {
        let left = usize::try_from(file_bytes - at).unwrap_or(chunk_bytes_max);
        (at, left.min(chunk_bytes_max))
    })
}
