//! Has ffmpeg make pictures of a few fragments, or of another picture.

use std::sync::Arc;

use bytes::Bytes;
use futures::{
    SinkExt, StreamExt, TryFutureExt, TryStreamExt,
    channel::mpsc,
    future::{BoxFuture, try_join},
    stream,
};
use moka::{future::Cache, policy::EvictionPolicy};
use tokio::sync::Semaphore;
use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
    manifest::{Track, TrackKind},
};
use vsd_base::boxed;
use vsd_core_media::{
    packaging::{
        presentation::Stream,
        retime::Retimer,
        thumbnails::{self, CONTRAST_ENOUGH, Recipe},
    },
    upload::host::Program,
};

use crate::{
    ffmpeg::runner::FfmpegRunner,
    videos::media::{ByteStream, Media},
};

const PROCESSES_MAX: usize = 2;

/// Makes pictures, and holds the recent ones in memory.
#[derive(Debug)]
pub struct Pictures {
    ffmpeg: Arc<FfmpegRunner>,
    slots: Semaphore,
    /// By the hash of what they are made of, and a name.
    recent: Cache<(Hash, String), Bytes>,
}

impl Pictures {
    pub fn new(ffmpeg: Arc<FfmpegRunner>, cache_bytes: u64) -> Self {
        let recent = Cache::builder()
            .max_capacity(cache_bytes)
            .eviction_policy(EvictionPolicy::lru())
            .weigher(|_, image: &Bytes| image.len().try_into().unwrap_or(u32::MAX));
        Self { ffmpeg, slots: Semaphore::new(PROCESSES_MAX), recent: recent.build() }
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
            self.best_frame(media, media.playable()?.picture().ok_or_else(no_picture)?).await
        };
        self.once((source.sha256, format!("{side_max}.jpg")), Box::pin(make)).await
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
        let fragments: Vec<_> =
            recipe.ranges.into_iter().map(|range| media.read_fragments(track, range)).collect();
        let input = stream::iter([Ok(Retimer::new(&track.init).1)])
            .chain(stream::iter(fragments).flatten())
            .boxed();
        self.convert(recipe.input_args, input, recipe.output_args).await
    }

    /// Runs ffmpeg once, and returns a picture for each of `output_args`.
    async fn convert<const OUTPUTS: usize>(
        &self,
        input_args: &str,
        mut input: ByteStream,
        output_args: [String; OUTPUTS],
    ) -> Result<[Bytes; OUTPUTS], Failure> {
        let _slot = self.slots.acquire().await;
        let (mut sender, received) = mpsc::channel(0);
        let output_args = output_args.each_ref().map(String::as_str);
        let mut process = self.ffmpeg.start_piped(input_args, received, &output_args).await?;

        // ffmpeg stops reading once it has the frames that it needs.
        let feeding = async move {
            while let Some(bytes) = input.try_next().await?
                && sender.send(bytes).await.is_ok()
            {}
            Ok(())
        };
        let reading = async {
            let mut images = [const { Vec::new() }; OUTPUTS];
            while let Some((output, bytes)) = process.read().await? {
                images[output].extend_from_slice(&bytes);
            }
            process.wait().await?;

            if images.iter().any(Vec::is_empty) {
                return Err(no_picture());
            }
            Ok(images.map(Bytes::from))
        };

        try_join(feeding, reading).await.map(|((), images)| images)
    }
}

pub(super) fn no_picture() -> Failure {
    Failure::new(ErrorCode::NotFound, "no picture in this video")
}
