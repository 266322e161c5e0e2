//! Decodes a video track once, and delivers its frames for several purposes.

use bytes::{Bytes, BytesMut};
use futures::{SinkExt, channel::mpsc, future::try_join, stream::BoxStream};
use vs_core::{
    error::{ErrorCode, Failure},
    manifest::Track,
};
use vsd_base::config::MediaConfig;
use vsd_core_frames::sampling::Sampling;
use vsd_core_media::{
    encode::encoder::{Encoder, Priority, feed},
    upload::host::Program,
};

use crate::ffmpeg::runner::{Ffmpeg, FfmpegRunner};

/// Frames that no other frame refers to are not decoded. That saves about a third, and moves a sample by one frame.
const INPUT_ARGS: &str = "-copyts -skip_frame noref -f mp4";

/// A frame, with the position of its sampling among those that were asked for.
pub type Sampled = (usize, Bytes);

/// Runs ffmpeg with the lowest priority, so that uploads and viewers come first.
#[derive(Debug)]
pub struct Sampler {
    ffmpeg: FfmpegRunner,
}

impl Sampler {
    pub fn new(media: &MediaConfig) -> Self {
        Self { ffmpeg: FfmpegRunner::new(media.clone()).limited(media.clone(), Priority::Lowest) }
    }

    /// Sends the frames of a track, whose bytes are `chunks`. Fails unless all of it was decoded.
    pub async fn sample(
        &self,
        track: &Track,
        chunks: BoxStream<'_, Result<Bytes, Failure>>,
        samplings: &[Sampling],
        frames: mpsc::Sender<Sampled>,
    ) -> Result<(), Failure> {
        let tone_map = track.picture().hdr.map(|hdr| hdr.tone_map_filter());
        let timing = self.ffmpeg.version().await?.keep_frame_times();
        let output =
            |it: &Sampling| format!("-vf {} {timing} -f rawvideo", it.filters(tone_map.as_deref()));
        let outputs = Vec::from_iter(samplings.iter().map(output));
        let outputs = Vec::from_iter(outputs.iter().map(String::as_str));

        let (input, fed) = mpsc::channel(0);
        let mut ffmpeg = self.ffmpeg.start_piped(vec![(INPUT_ARGS, fed)], &outputs).await?;
        let ended =
            try_join(feed(track, chunks, input), split(&mut ffmpeg, samplings, frames)).await;
        ffmpeg.kill().await;

        let (is_fed, ()) = ended?;
        let what = "ffmpeg stopped before the end of the track";
        if is_fed { Ok(()) } else { Err(Failure::new(ErrorCode::MediaRejected, what)) }
    }
}

/// Cuts the outputs of ffmpeg into frames.
async fn split(
    ffmpeg: &mut Ffmpeg,
    samplings: &[Sampling],
    mut frames: mpsc::Sender<Sampled>,
) -> Result<(), Failure> {
    let mut unsent = vec![BytesMut::new(); samplings.len()];
    while let Some((at, bytes)) = ffmpeg.read().await? {
        let frame_bytes = samplings[at].frame_bytes();
        unsent[at].extend_from_slice(&bytes);
        while unsent[at].len() >= frame_bytes {
            let sent = frames.send((at, unsent[at].split_to(frame_bytes).freeze())).await;
            sent.map_err(|_| Failure::new(ErrorCode::Internal, "nobody takes the frames"))?;
        }
    }
    Ok(ffmpeg.wait().await.map(drop)?)
}
