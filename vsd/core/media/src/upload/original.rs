//! Stores the original of a video: as recipes, from its tracks, or as it is.
//!
//! The recipes are made and proven beside the writers of the tracks, while the chunks are still in
//! memory. Nothing of that enters the log until the tracks are complete.

use std::{
    pin::pin,
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering::Relaxed},
    },
};

use futures::{
    FutureExt, SinkExt, StreamExt, TryFutureExt, TryStreamExt,
    channel::mpsc,
    future::{Either, maybe_done, select, try_join, try_join3},
    stream,
};
use vs_core::{
    derived::rebuild::RebuildInputs,
    error::{ErrorCode, Failure},
    hash::Hash,
    manifest::{ORIGINAL_TRACK, REST_TRACK, Track, TrackKind},
    read::chunk_list::ChunkList,
};
use vsd_core_cluster::{
    cluster::{MetaState, NodeHost, read::ChunkReader},
    derive::{
        error::NotDerived,
        growing_list::GrowingList,
        manifest::DerivedTrack,
        policy::sources_among,
        proof::{Proof, ProofMethod, RebuiltChunk, RebuiltOriginal},
        received::ReceivedFile,
        recipes::{NewRecipe, RecipeMaker, empty_rest_track},
        sources::Sources,
    },
};

use super::{
    convert::{Conversion, Interruption, Until},
    host::{MediaHost, ProcessingStage, UploadEvent, unless_cancelled},
    parts::HeldPart,
    writer::{ChunkedSegment, Follower, TrackWriter, WriteTarget},
};

/// Chunks of the file that are being read at a time, so that the matcher does not wait for them.
const READ_AHEAD: usize = 2;

/// How much of the first source, which is the video, stays in memory for a deriver that lags behind
/// its writer, and how much of all others together.
const MAIN_SOURCE_BYTES_KEPT: usize = 24 << 20;
const OTHER_SOURCES_BYTES_KEPT: usize = 2 << 20;
/// On one machine, the chunks of a shorter file wait for its recipes, so that they share few fsyncs.
const SHORT_FILE_BYTES_MAX: u64 = 32 << 20;

/// The file that a host reads, and the writer of its tracks.
pub(crate) struct OriginalFile<'a, W: MediaHost> {
    pub(crate) writer: &'a TrackWriter<'a, W>,
    pub(crate) bytes: u64,
    pub(crate) method: ProofMethod,
}

/// Recipes that are stored, and from which the whole file was rebuilt. They are not in the log.
#[derive(Debug)]
pub(crate) struct StoredRecipes {
    rest: Track,
    rest_parts: Vec<HeldPart>,
    /// The chunks that the file was rebuilt from.
    inputs: RebuildInputs,
    rebuilt: RebuiltOriginal,
}

/// What a commit needs of a derived original. The parts of both tracks are in the log.
#[derive(Debug)]
pub(crate) struct Derivation {
    pub(crate) original: Track,
    pub(crate) rest: Track,
}

/// The file as the upload or the manifest describes it.
#[derive(Clone, Copy, Debug)]
pub(crate) struct ExpectedFile<'a> {
    pub(crate) container: &'a str,
    pub(crate) sha256: Hash,
    pub(crate) received: Option<&'a ReceivedFile>,
}

impl<W: MediaHost> OriginalFile<'_, W> {
    /// Runs the conversion [until video is transcoded](Until::VideoIsTranscoded), and makes the
    /// recipes behind it. There are none if anything has kept it from that, and
    /// [`Self::make_recipes`] then tells whether that was by chance.
    pub(crate) async fn convert_with_recipes(
        &self,
        conversion: &mut Conversion,
    ) -> Result<Option<StoredRecipes>, Interruption> {
        let planned = conversion.planned_tracks();
        let names: Vec<_> = sources_among(&planned).into_iter().map(|track| &track.name).collect();
        if names.is_empty() || conversion.transcodes_video() {
            return conversion
                .run(self.writer, self.bytes, Until::VideoIsTranscoded)
                .await
                .map(|()| None);
        }

        let lists = self.follow_sources(&names);
        // Until the sources are final, the conversion reports the progress and may still change them.
        let are_final = AtomicBool::new(false);
        let mut recipes = pin!(maybe_done(self.store_and_prove(lists.clone(), &are_final).boxed()));
        let converting = conversion.run(self.writer, self.bytes, Until::VideoIsTranscoded).boxed();
        match select(converting, recipes.as_mut()).await {
            Either::Left((converted, _)) => converted?,
            Either::Right(((), converting)) => {
                lists.iter().for_each(|list| list.release_until(u64::MAX));
                converting.await?;
            }
        }

        // A track may have failed, or have been made again in another way.
        let made = conversion.tracks_with(&[]);
        let made = sources_among(&made);
        let is_as_planned = made.iter().map(|track| &track.name).eq(names)
            && made.iter().zip(&lists).all(|(track, list)| list.is_all_of(track));
        if !is_as_planned {
            return Ok(None);
        }

        are_final.store(true, Relaxed);
        self.writer.report_stage(ProcessingStage::Storing { bytes: self.bytes });
        unless_cancelled(self.writer.host, recipes.as_mut()).await.map_err(Interruption::Failed)?;
        Ok(recipes.take_output().and_then(Result::ok))
    }

    /// Has the writer list the chunks of these tracks while it stores them.
    fn follow_sources(&self, names: &[&String]) -> Vec<Arc<GrowingList>> {
        // All chunks of the file are then in flight together, which would overload a slow network.
        let layout = &self.writer.target.layout;
        let is_local = layout.width() == 1 && layout.contains(self.writer.host.node().node_id());
        let shares_fsync = self.bytes <= SHORT_FILE_BYTES_MAX && is_local;

        let mut lists = Vec::new();
        for (nth, name) in names.iter().enumerate() {
            let kept_bytes = if nth == 0 {
                MAIN_SOURCE_BYTES_KEPT
            } else {
                OTHER_SOURCES_BYTES_KEPT / (names.len() - 1)
            };
            let list = Arc::new(GrowingList::keeping(kept_bytes));
            self.writer.follow(name, Follower { list: Arc::clone(&list), shares_fsync });
            lists.push(list);
        }
        lists
    }

    /// Makes the recipes from tracks that are complete.
    pub(crate) async fn make_recipes(
        &self,
        sources: &[&Track],
    ) -> Result<StoredRecipes, NotDerived> {
        let lists = self.writer.list_each(sources).await?;
        let lists = lists.into_iter().map(|list| Arc::new(list.into())).collect();
        self.store_and_prove(lists, &AtomicBool::new(true)).await
    }

    /// Completes the proof, and commits the parts of the recipes and of the derived original.
    pub(crate) async fn commit_recipes(
        &self,
        StoredRecipes { rest, rest_parts, inputs, rebuilt }: StoredRecipes,
        sources: &[&Track],
        expected: ExpectedFile<'_>,
    ) -> Result<Derivation, NotDerived> {
        let writer = self.writer;
        let ballot = writer.target.ballot;
        let proven = rebuilt.prove(expected.sha256, expected.received)?;

        let rest = Track { ballot, ..rest };
        writer.commit_held(rest_parts).await?;

        // Readers go by the manifest, so it has to list the very chunks that the proof has read.
        let listed = RebuildInputs {
            rest: writer.list_each(&[&rest]).await?.remove(0),
            sources: writer.list_each(sources).await?,
        };
        if !has_same_chunks(&listed, &inputs) {
            let what = "the manifest does not match the chunks used to rebuild the original";
            return Err(Failure::new(ErrorCode::Internal, what).into());
        }

        // The proof has read most chunks from memory, and would not notice one that was never written.
        self.reader().await?.confirm_own_replicas(&listed.sources).await?;

        // These parts come last. Until now the original could still be stored under this ballot.
        let DerivedTrack { track, parts } =
            DerivedTrack::new(&proven, expected.container, sources, ballot);
        for part in parts {
            writer.commit(&track.name, part).await?;
        }
        Ok(Derivation { original: track, rest })
    }

    /// Stores the file as it is. The caller compares the hash of the track with that of the file.
    pub(crate) async fn store(&self, container: &str) -> Result<Track, Failure> {
        let host = self.writer.host;
        let (mut sender, segments) = mpsc::channel(0);
        let reading = async move {
            for (at, bytes) in file_chunks(self.bytes, host.chunk_bytes_max()) {
                let memory = Some(host.reserve_memory(bytes).await);
                let chunk = host.read_file(at, bytes).await?;
                let segment = ChunkedSegment { memory, ..ChunkedSegment::untimed(vec![chunk]) };
                if sender.send(segment).await.is_err() {
                    // The writer has failed, and reports that itself.
                    break;
                }
            }
            Ok(())
        };

        let original = Track::new(ORIGINAL_TRACK, TrackKind::Original, container);
        let writing = self.writer.write(original, segments, |_, bytes| {
            host.on_event(UploadEvent::Progress(bytes));
        });
        Ok(try_join(reading, writing).await?.1)
    }

    async fn reader(&self) -> Result<ChunkReader<'_, W::Node>, Failure> {
        let node = self.writer.host.node();
        let WriteTarget { asset, scheme, layout, .. } = &self.writer.target;
        let state = node.linearizable_state().await?;

        // An earlier attempt may have written stripes, even if this one writes replicas.
        let scheme = state.view().asset(*asset)?.map_or(*scheme, |record| record.scheme);
        Ok(ChunkReader::new(node, &state.view(), *asset, scheme, layout.epoch)?)
    }

    /// Makes the recipes, and meanwhile stores them and proves them.
    async fn store_and_prove(
        &self,
        lists: Vec<Arc<GrowingList>>,
        are_final: &AtomicBool,
    ) -> Result<StoredRecipes, NotDerived> {
        let reader = self.reader().await?;
        let sources = Sources::new(&reader, lists);
        let mut proof = Proof::new(&reader, self.method);

        let rest_writer = self.writer.holding();
        let rest_list = Arc::new(GrowingList::default());
        rest_writer
            .follow(REST_TRACK, Follower { list: Arc::clone(&rest_list), shares_fsync: false });

        let (segment_sender, segments) = mpsc::channel(0);
        let (rebuilt_sender, rebuilt) = mpsc::channel(1);
        let (mut inputs, rest, ()) = try_join3(
            self.walk_file(&sources, are_final, segment_sender, rebuilt_sender).boxed(),
            rest_writer.write(empty_rest_track(), segments, |_, _| {}).err_into().boxed(),
            self.name_chunks(&mut proof, rebuilt, are_final).boxed(),
        )
        .await?;

        rest_list.update_copy(&mut inputs.rest);
        let rebuilt = proof.finish(&inputs.rest).await?;
        Ok(StoredRecipes { rest, rest_parts: rest_writer.into_held_parts(), inputs, rebuilt })
    }

    /// Makes the recipe of each chunk of the file, and rebuilds the chunk from it. Sends the rebuilt
    /// chunks, and segments of the recipes. Returns the chunks of the sources.
    async fn walk_file(
        &self,
        sources: &Sources<'_, W::Node>,
        are_final: &AtomicBool,
        mut segments: mpsc::Sender<ChunkedSegment<W::MemoryPermit>>,
        mut rebuilt: mpsc::Sender<RebuiltChunk>,
    ) -> Result<RebuildInputs, NotDerived> {
        let host = self.writer.host;
        let places = stream::iter(file_chunks(self.bytes, host.chunk_bytes_max()));
        let read = |(at, bytes)| host.read_file(at, bytes).boxed();
        let mut chunks = places.map(read).buffered(READ_AHEAD).boxed();

        let mut maker = RecipeMaker::new(sources, self.bytes);
        let copies = vec![ChunkList::default(); sources.lists.len()];
        let mut inputs = RebuildInputs { rest: ChunkList::default(), sources: copies };

        // A send fails only if the writer or the proof has failed, and they report that themselves.
        while let Some(chunk) = chunks.try_next().await? {
            let NewRecipe { recipe, full_segment } = maker.push(chunk.clone()).await?;

            sources.update_copies(&mut inputs.sources);
            let bytes = u32::try_from(chunk.len()).expect("a chunk is at most 2 MiB");
            let chunk = RebuiltChunk::rebuild(sources, &inputs, recipe, bytes, Some(chunk)).await?;
            for (source, list) in sources.lists.iter().enumerate() {
                list.release_until(maker.passed_until(source));
            }
            drop(rebuilt.feed(chunk).await);

            let Some(recipes) = full_segment else { continue };
            // It is not known yet whether the tracks hold enough of the file, so this avoids storing
            // most of it in vain.
            if !are_final.load(Relaxed) && !maker.is_promising() {
                return Err(NotDerived::LittleGain);
            }
            drop(segments.send(ChunkedSegment::untimed(self.writer.chunks(recipes))).await);
        }
        rebuilt.close_channel();

        // A track may end with chunks that no recipe needs. The last recipes are written after them,
        // since they may end the wait for a shared fsync.
        for list in &sources.lists {
            list.wait_for_end().await;
        }
        if let Some(recipes) = maker.flush() {
            drop(segments.send(ChunkedSegment::untimed(self.writer.chunks(recipes))).await);
        }
        sources.update_copies(&mut inputs.sources);
        Ok(inputs)
    }

    /// Adds the rebuilt chunks to the proof, several at a time.
    async fn name_chunks(
        &self,
        proof: &mut Proof<'_, W::Node>,
        rebuilt: mpsc::Receiver<RebuiltChunk>,
        are_final: &AtomicBool,
    ) -> Result<(), NotDerived> {
        let mut steps = rebuilt.chunks(proof.step_chunks());
        while let Some(step) = steps.next().await {
            proof.step(step).await?;
            if are_final.load(Relaxed) {
                self.writer.host.on_event(UploadEvent::Progress(proof.bytes()));
            }
        }
        Ok(())
    }
}

fn has_same_chunks(a: &RebuildInputs, b: &RebuildInputs) -> bool {
    let chunks_of = |inputs: &RebuildInputs| {
        let lists = inputs.sources.iter().chain([&inputs.rest]);
        let chunks = |list: &ChunkList| Vec::from_iter(list.chunks().iter().map(|it| it.chunk));
        Vec::from_iter(lists.map(chunks))
    };
    chunks_of(a) == chunks_of(b)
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
