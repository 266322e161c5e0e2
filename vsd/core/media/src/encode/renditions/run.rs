//! One run of ffmpeg, which makes consecutive pieces. Starting ffmpeg and decoding from a keyframe on
//! would cost too much for each piece alone.
//!
//! Invariant: a piece is passed on only once ffmpeg has written a frame after it, or has exited
//! successfully after all of its input.

use std::ops::Range;

use futures::{SinkExt, channel::mpsc, future::try_join};
use vs_core::{error::Failure, media::mp4::Sample};
use vsd_core_cluster::cluster::NodeHost;

use super::{
    audio::{self, AudioCutter},
    h264::H264Encoder,
    output::{EncodedPiece, FrameReader},
    plan::Plan,
    source::Source,
    video::{Pictures, VideoCutter},
};
use crate::{
    encode::encoder::{Encoder, invalid},
    upload::host::Program,
};

/// The frames of one piece.
#[derive(Debug)]
pub(super) enum Encoded {
    Audio(EncodedPiece),
    Video(Pictures),
}

impl Encoded {
    pub(super) fn no(&self) -> u32 {
        match self {
            Self::Audio(piece) => piece.no,
            Self::Video(pictures) => pictures.no,
        }
    }

    /// `init` is that of the pieces so far, and empty if there are none.
    pub(super) fn package(&self, plan: &Plan, init: &[u8]) -> EncodedPiece {
        match self {
            Self::Audio(piece) => piece.clone(),
            Self::Video(pictures) => pictures.package(plan, init),
        }
    }
}

enum Cutter<'a> {
    Audio(AudioCutter<'a>),
    Video(VideoCutter<'a>),
}

impl Cutter<'_> {
    fn push(&mut self, reader: &FrameReader, frame: Sample) -> Result<Vec<Encoded>, Failure> {
        Ok(match self {
            Self::Audio(cutter) => cutter.push(frame).into_iter().map(Encoded::Audio).collect(),
            Self::Video(cutter) => {
                let format = reader
                    .format
                    .as_ref()
                    .ok_or_else(|| invalid("ffmpeg produced no H.264 output"))?;
                cutter.push(format, frame)?.into_iter().map(Encoded::Video).collect()
            }
        })
    }

    fn finish(self) -> Result<Vec<Encoded>, Failure> {
        Ok(match self {
            Self::Audio(cutter) => cutter.finish().into_iter().map(Encoded::Audio).collect(),
            Self::Video(cutter) => cutter.finish()?.into_iter().map(Encoded::Video).collect(),
        })
    }
}

/// Sends each of the pieces to `made` as soon as it is there. Dropping the future kills ffmpeg.
pub(super) async fn encode<N: NodeHost>(
    ffmpeg: &impl Encoder,
    encoder: H264Encoder<'_>,
    source: &Source<'_, N>,
    pieces: Range<u32>,
    made: mpsc::Sender<Encoded>,
) -> Result<(), Failure> {
    let plan = source.plan;
    let (args, cutter) = if plan.is_audio() {
        (audio::run_args(plan, &pieces), Cutter::Audio(AudioCutter::new(plan, pieces.clone())))
    } else {
        let args = encoder.run_args(plan, &pieces, ffmpeg.version().await?);
        (args, Cutter::Video(VideoCutter::new(plan, pieces.clone())))
    };

    let (mut input, fed) = mpsc::channel(0);
    let input_args = format!("{} -copyts -f mp4", encoder.device_args());
    let mut process = ffmpeg.start(&input_args, fed, &args).await?;

    // After a failed read the input stays open, or ffmpeg would take that for the end of the video.
    let feeding = async {
        source.feed(&pieces, &mut input).await?;
        input.close_channel();
        Ok(())
    };
    try_join(feeding, cut_output(&mut process, cutter, made)).await.map(drop)
}

async fn cut_output(
    process: &mut impl Program,
    mut cutter: Cutter<'_>,
    mut made: mpsc::Sender<Encoded>,
) -> Result<(), Failure> {
    let mut reader = FrameReader::default();
    while let Some((_, bytes)) = process.read().await? {
        for frame in reader.push(&bytes)? {
            for piece in cutter.push(&reader, frame)? {
                made.send(piece).await.map_err(invalid)?;
            }
        }
    }

    process.wait().await?;
    reader.finish()?;
    for piece in cutter.finish()? {
        made.send(piece).await.map_err(invalid)?;
    }
    Ok(())
}
