//! Stores the original of a video: as recipes, from its tracks, or as it is.
//!
//! The recipes are made and proven right behind the writers of the tracks, while the chunks are
//! still in the page cache. Nothing of that enters the log until the tracks are complete.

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
        proof::{Proof, ReadSpool, RebuiltOriginal},
        received::ReceivedFile,
        recipes::{RecipeMaker, RecipeSize, empty_rest_track},
    },
};

use super::{
    convert::{Conversion, Interruption, Until},
    host::{MediaHost, ProcessingStage, UploadEvent, unless_cancelled},
    writer::{ChunkedSegment, HeldPart, TrackWriter, WriteTarget},
};

/// Chunks of the file that are being read at a time, so that the matcher does not wait for them.
const READ_AHEAD: usize = 2;

/// What a [proof](vsd_core_cluster::derive::proof) checks the rebuilt file against.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ProofMethod {
    Sha256,
    /// Compare with the spooled file. Valid only if this process has hashed the file as it arrived.
    Spool,
}

/// The file that a host reads, and the writer of its tracks.
pub(crate) struct OriginalFile<'a, W> {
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

/// The tracks that recipes copy from.
struct Sources {
    lists: Vec<Arc<GrowingList>>,
    /// Whether the sources are final. Until then the conversion reports the progress, and may still change them.
    are_final: AtomicBool,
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

        let lists = names.iter().map(|name| self.writer.follow(name)).collect();
        let sources = Sources { lists, are_final: false.into() };
        let mut recipes = pin!(maybe_done(self.store_and_rebuild(&sources).boxed()));
        let converting = conversion.run(self.writer, self.bytes, Until::VideoIsTranscoded).boxed();
        match select(converting, recipes.as_mut()).await {
            Either::Left((converted, _)) => converted?,
            Either::Right(((), converting)) => converting.await?,
        }

        // A track may have failed, or have been made again in another way.
        let made = conversion.tracks_with(&[]);
        let made = sources_among(&made);
        let is_as_planned = made.iter().map(|track| &track.name).eq(names)
            && made.iter().zip(&sources.lists).all(|(track, list)| list.is_all_of(track));
        if !is_as_planned {
            return Ok(None);
        }

        sources.are_final.store(true, Relaxed);
        self.writer.report_stage(ProcessingStage::Storing { bytes: self.bytes });
        unless_cancelled(self.writer.host, recipes.as_mut()).await.map_err(Interruption::Failed)?;
        Ok(recipes.take_output().and_then(Result::ok))
    }

    /// Makes the recipes from tracks whose parts are in the log.
    pub(crate) async fn make_recipes(
        &self,
        sources: &[&Track],
    ) -> Result<StoredRecipes, NotDerived> {
        let lists = self.reader().await?.list_each(self.writer.target.version, sources).await?;
        let lists = lists.into_iter().map(|list| Arc::new(list.into())).collect();
        self.store_and_rebuild(&Sources { lists, are_final: true.into() }).await
    }

    /// Completes the proof, and commits the parts of the recipes and of the derived original.
    pub(crate) async fn commit_recipes(
        &self,
        StoredRecipes { rest, rest_parts, inputs, rebuilt }: StoredRecipes,
        sources: &[&Track],
        expected: ExpectedFile<'_>,
    ) -> Result<Derivation, NotDerived> {
        let writer = self.writer;
        let WriteTarget { version, ballot, .. } = writer.target;
        let proven = rebuilt.prove(expected.sha256, expected.received)?;

        let rest = Track { ballot, ..rest };
        writer.commit_held(rest_parts).await?;

        // Readers go by the manifest, so it has to list the very chunks that the proof has read.
        let reader = self.reader().await?;
        let listed = RebuildInputs {
            rest: reader.list(version, &rest).await?,
            sources: reader.list_each(version, sources).await?,
        };
        if !has_same_chunks(&listed, &inputs) {
            let what = "the manifest does not match the chunks used to rebuild the original";
            return Err(Failure::new(ErrorCode::Internal, what).into());
        }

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

    /// Makes the recipes, stores them and rebuilds the file from them, each behind the one before.
    async fn store_and_rebuild(&self, sources: &Sources) -> Result<StoredRecipes, NotDerived> {
        let reader = self.reader().await?;
        let rest_writer = self.writer.holding();
        let rest_list = rest_writer.follow(REST_TRACK);
        let (segment_sender, segments) = mpsc::channel(0);
        let (size_sender, sizes) = mpsc::unbounded();

        let (_, rest, (inputs, rebuilt)) = try_join3(
            self.walk_file(&reader, sources, segment_sender, size_sender).boxed(),
            rest_writer.write(empty_rest_track(), segments, |_, _| {}).err_into().boxed(),
            self.rebuild(&reader, sources, &rest_list, sizes).boxed(),
        )
        .await?;
        Ok(StoredRecipes { rest, rest_parts: rest_writer.into_held_parts(), inputs, rebuilt })
    }

    /// Makes the recipe of each chunk of the file. Sends their sizes, and segments of them.
    async fn walk_file(
        &self,
        reader: &ChunkReader<'_, W::Node>,
        sources: &Sources,
        mut segments: mpsc::Sender<ChunkedSegment<W::MemoryPermit>>,
        sizes: mpsc::UnboundedSender<RecipeSize>,
    ) -> Result<(), NotDerived> {
        let host = self.writer.host;
        let mut maker = RecipeMaker::new(reader, &sources.lists, self.bytes);
        let places = stream::iter(file_chunks(self.bytes, host.chunk_bytes_max()));
        let read = |(at, bytes)| host.read_file(at, bytes).boxed();
        let mut chunks = places.map(read).buffered(READ_AHEAD).boxed();

        // A send fails only if the writer or the proof has failed, and they report that themselves.
        while let Some(chunk) = chunks.try_next().await? {
            let recipes = maker.push(chunk).await?;
            drop(sizes.unbounded_send(maker.sizes[maker.sizes.len() - 1]));
            let Some(recipes) = recipes else { continue };

            // It is not known yet whether the tracks hold enough of the file, so this avoids storing
            // most of it in vain.
            if !sources.are_final.load(Relaxed) && !maker.is_promising() {
                return Err(NotDerived::LittleGain);
            }
            drop(segments.send(ChunkedSegment::untimed(self.writer.chunks(recipes))).await);
        }
        if let Some(recipes) = maker.flush() {
            drop(segments.send(ChunkedSegment::untimed(self.writer.chunks(recipes))).await);
        }
        Ok(())
    }

    /// Rebuilds each chunk of the file once its recipe is stored.
    async fn rebuild(
        &self,
        reader: &ChunkReader<'_, W::Node>,
        sources: &Sources,
        rest: &GrowingList,
        sizes: mpsc::UnboundedReceiver<RecipeSize>,
    ) -> Result<(RebuildInputs, RebuiltOriginal), NotDerived> {
        let host = self.writer.host;
        let read_spool: ReadSpool<'_> = Box::new(|at, bytes| host.read_file(at, bytes).boxed());
        let spool = (self.method == ProofMethod::Spool).then_some(read_spool);
        let mut proof = Proof::new(reader, sources.lists.len(), spool);

        let copies = vec![ChunkList::default(); sources.lists.len()];
        let mut inputs = RebuildInputs { rest: ChunkList::default(), sources: copies };
        let mut steps = sizes.chunks(proof.step_chunks());
        while let Some(step) = steps.next().await {
            rest.wait_for_bytes(proof.rest_bytes_for(&step)).await;
            update_rebuild_inputs(&mut inputs, rest, sources);

            let step_bytes = step.iter().map(|size| size.chunk_bytes as usize).sum();
            let _memory = host.reserve_memory(step_bytes).await;
            proof.step(&inputs, &step).await?;
            if sources.are_final.load(Relaxed) {
                host.on_event(UploadEvent::Progress(proof.bytes()));
            }
        }

        // A track may end with chunks that no recipe needs.
        for list in &sources.lists {
            list.wait_for_bytes(u64::MAX).await;
        }
        update_rebuild_inputs(&mut inputs, rest, sources);
        Ok((inputs, proof.finish()))
    }
}

fn update_rebuild_inputs(inputs: &mut RebuildInputs, rest: &GrowingList, sources: &Sources) {
    rest.update_copy(&mut inputs.rest);
    for (list, copy) in sources.lists.iter().zip(&mut inputs.sources) {
        list.update_copy(copy);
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
