//! Has ffmpeg make pictures of a few fragments, or of another picture.

use std::{ops::Range, slice, sync::Arc};

use bytes::Bytes;
use futures::{
    SinkExt, StreamExt, TryFutureExt, TryStreamExt,
    channel::mpsc,
    future::{BoxFuture, try_join, try_join_all},
    stream,
};
use moka::{future::Cache, policy::EvictionPolicy};
use tokio::sync::Semaphore;
use vs_core::{
    erased::Erased,
    error::{ErrorCode, Failure},
    hash::Hash,
    manifest::{Track, TrackKind},
};
use vsd_base::boxed;
use vsd_core_media::{
    packaging::{
        presentation::Stream,
        retime::Retimer,
        thumbnails::{self, CONTRAST_ENOUGH, FrameUse, Recipe},
    },
    upload::host::Program,
};

use crate::{
    ffmpeg::runner::FfmpegRunner,
    videos::media::{ByteStream, Media},
};

pub(super) const PROCESSES_MAX: usize = 2;

/// Makes pictures, and holds the recent ones in memory.
#[derive(Debug)]
pub struct Pictures {
    ffmpeg: Arc<FfmpegRunner>,
    slots: Semaphore,
    /// By the hash of what they are made of, and a name.
    recent: Erased<Cache<(Hash, String), Bytes>>,
}

impl Pictures {
    pub fn new(ffmpeg: Arc<FfmpegRunner>, cache_bytes: u64) -> Self {
        let recent = Cache::builder()
            .max_capacity(cache_bytes)
            .eviction_policy(EvictionPolicy::lru())
            .weigher(|_, image: &Bytes| image.len().try_into().unwrap_or(u32::MAX));
        Self { ffmpeg, slots: Semaphore::new(PROCESSES_MAX), recent: Erased::new(recent.build()) }
    }

    pub fn cached_bytes(&self) -> u64 {
        self.recent.weighted_size()
    }

    /// A JPEG of an uploaded picture that is at most this large, or of a frame of a video track.
    pub(super) async fn thumbnail(
        &self,
        media: &Arc<Media>,
        source: &Track,
        side_max: u32,
    ) -> Result<Bytes, Failure> {
        let make = async {
            if source.kind == TrackKind::Poster {
                let (input_args, output_args) = thumbnails::small_poster_args(side_max);
                let input = media.read(source, 0..source.bytes);
                let [image] = self.convert(input_args, input, [output_args]).await?;
                return Ok(image);
            }

            // This fails if the stream refreshes its picture gradually, and so has no keyframe that a decoder takes for one.
            if let Ok([Some(image)]) = self.thumbnails(slice::from_ref(media)).await.as_deref() {
                return Ok(image.clone());
            }
            self.best_frame(media, media.playable()?.picture().ok_or_else(no_picture)?).await
        };
        self.once((source.sha256, format!("{side_max}.jpg")), Box::pin(make)).await
    }

    /// The thumbnails of several videos from one run of ffmpeg. A video gets none if its early keyframe shows too little.
    pub(super) async fn thumbnails(
        &self,
        videos: &[Arc<Media>],
    ) -> Result<Vec<Option<Bytes>>, Failure> {
        let mut inputs = Vec::new();
        let mut output_args = Vec::new();
        for media in videos {
            let stream = media.playable()?.picture().ok_or_else(no_picture)?;
            let recipe = thumbnails::early_keyframe(stream, inputs.len());
            inputs.push((recipe.input_args, fragments(media, &stream.track, recipe.ranges)));
            output_args.extend(recipe.output_args);
        }

        let outputs = self.run(inputs, &output_args).await?;
        let unless_blank = |[image, brightness]: &[Bytes; 2]| {
            (thumbnails::contrast(brightness) == CONTRAST_ENOUGH).then(|| image.clone())
        };
        Ok(outputs.as_chunks().0.iter().map(unless_blank).collect())
    }

    /// One strip of a storyboard.
    #[boxed]
    pub async fn strip(
        &self,
        media: &Arc<Media>,
        track: &Track,
        name: String,
        recipe: Recipe<1>,
    ) -> Result<Bytes, Failure> {
        let make = self.of_fragments(media, track, recipe).map_ok(|[strip]| strip);
        self.once((track.sha256, name), Box::pin(make)).await
    }

    /// The frame that is shown at a time.
    #[boxed]
    pub async fn frame(
        &self,
        media: &Arc<Media>,
        at_ms: u64,
        frame_use: FrameUse,
    ) -> Result<Bytes, Failure> {
        let stream = media.playable()?.picture().ok_or_else(no_picture)?;
        let recipe = thumbnails::frame_at(stream, at_ms.saturating_mul(1_000), frame_use);
        let make = self.of_fragments(media, &stream.track, recipe).map_ok(|[frame]| frame);

        match frame_use {
            FrameUse::Terminal | FrameUse::Page => {
                let name = format!("{frame_use:?} at {at_ms}");
                self.once((stream.track.sha256, name), Box::pin(make)).await
            }
            // It is large, and asked for once.
            FrameUse::Still => make.await,
        }
    }

    /// A JPEG as the pixels that a terminal draws: `width` wide at 16 to 9, or else in its own shape.
    #[boxed]
    pub async fn for_terminal(&self, jpeg: Bytes, width: Option<u32>) -> Result<Bytes, Failure> {
        let key = (Hash::of(&jpeg), format!("{width:?}.ppm"));
        let (input_args, output_args) =
            width.map_or_else(thumbnails::terminal_picture_args, thumbnails::terminal_poster_args);
        let input = stream::iter([Ok(jpeg)]).boxed();
        let make = self.convert(input_args, input, [output_args]).map_ok(|[pixels]| pixels);
        self.once(key, Box::pin(make)).await
    }

    /// Callers that ask for the same picture share the work.
    async fn once(
        &self,
        key: (Hash, String),
        make: BoxFuture<'_, Result<Bytes, Failure>>,
    ) -> Result<Bytes, Failure> {
        self.recent.try_get_with(key, make).await.map_err(Arc::unwrap_or_clone)
    }

    /// The first candidate that shows something, or else the one that shows most.
    async fn best_frame(&self, media: &Arc<Media>, stream: &Stream) -> Result<Bytes, Failure> {
        let mut best: Option<(u8, Bytes)> = None;
        for recipe in thumbnails::poster_candidates(stream) {
            let [image, brightness] = match self.of_fragments(media, &stream.track, recipe).await {
                Ok(outputs) => outputs,
                // A blank poster is better than none.
                Err(_) if best.is_some() => break,
                Err(failure) => return Err(failure),
            };

            let contrast = thumbnails::contrast(&brightness);
            if best.as_ref().is_none_or(|(best, _)| contrast > *best) {
                best = Some((contrast, image));
            }
            if contrast == CONTRAST_ENOUGH {
                break;
            }
        }
        best.map(|(_, image)| image).ok_or_else(no_picture)
    }

    async fn of_fragments<const OUTPUTS: usize>(
        &self,
        media: &Arc<Media>,
        track: &Track,
        recipe: Recipe<OUTPUTS>,
    ) -> Result<[Bytes; OUTPUTS], Failure> {
        self.convert(recipe.input_args, fragments(media, track, recipe.ranges), recipe.output_args)
            .await
    }

    /// Runs ffmpeg on one input, and returns a picture for each of `output_args`.
    async fn convert<const OUTPUTS: usize>(
        &self,
        input_args: &str,
        input: ByteStream,
        output_args: [String; OUTPUTS],
    ) -> Result<[Bytes; OUTPUTS], Failure> {
        let images = self.run(vec![(input_args, input)], &output_args).await?;
        images.try_into().map_err(|_| no_picture())
    }

    /// Runs ffmpeg once on these inputs and their arguments, and returns a picture for each of `output_args`.
    async fn run(
        &self,
        inputs: Vec<(&str, ByteStream)>,
        output_args: &[String],
    ) -> Result<Vec<Bytes>, Failure> {
        let _slot = self.slots.acquire().await;
        let mut pipes = Vec::new();
        let mut feeding = Vec::new();
        for (args, input) in inputs {
            let (sender, received) = mpsc::channel(0);
            pipes.push((args, received));
            feeding.push(feed(input, sender));
        }
        let output_args = Vec::from_iter(output_args.iter().map(String::as_str));
        let mut process = self.ffmpeg.start_piped(pipes, &output_args).await?;

        let reading = async {
            let mut images = vec![Vec::new(); output_args.len()];
            while let Some((output, bytes)) = process.read().await? {
                images[output].extend_from_slice(&bytes);
            }
            process.wait().await?;

            if images.iter().any(Vec::is_empty) {
                return Err(no_picture());
            }
            Ok(images.into_iter().map(Bytes::from).collect())
        };
        try_join(try_join_all(feeding), reading).await.map(|(_, images)| images)
    }
}

/// The init segment of a track, and the fragments in these ranges.
fn fragments(media: &Arc<Media>, track: &Track, ranges: Vec<Range<u64>>) -> ByteStream {
    let fragments = Vec::from_iter(ranges.into_iter().map(|it| media.read_fragments(track, it)));
    stream::iter([Ok(Retimer::new(&track.init).1)]).chain(stream::iter(fragments).flatten()).boxed()
}

/// ffmpeg stops reading once it has the frames that it needs, which is no failure.
async fn feed(mut input: ByteStream, mut pipe: mpsc::Sender<Bytes>) -> Result<(), Failure> {
    while let Some(bytes) = input.try_next().await?
        && pipe.send(bytes).await.is_ok()
    {}
    Ok(())
}

pub(super) fn no_picture() -> Failure {
    Failure::new(ErrorCode::NotFound, "no picture in this video")
}
