//! ffmpeg as workers use it: it is fed a stored track, and needs no file.

use bytes::Bytes;
use futures::{SinkExt, StreamExt, channel::mpsc, stream, stream::BoxStream};
use vs_core::{
    error::{ErrorCode, Failure},
    manifest::Track,
};

use crate::{
    packaging::retime::Retimer,
    upload::{ffmpeg_args::FfmpegVersion, host::Program},
};

/// ffmpeg, reading from memory.
pub trait Encoder: Sync {
    type Process: Program;

    /// The version of ffmpeg.
    ///
    /// # Errors
    /// When it cannot be run.
    fn version(&self) -> impl Future<Output = Result<FfmpegVersion, Failure>> + Send;

    /// Starts it with one input and one output. Arguments are separated by spaces.
    ///
    /// # Errors
    /// When it cannot be run.
    fn start(
        &self,
        input_args: &str,
        input: mpsc::Receiver<Bytes>,
        output_args: &str,
    ) -> impl Future<Output = Result<Self::Process, Failure>> + Send;
}

/// Sends a stored track to ffmpeg. Returns whether ffmpeg took all of it.
///
/// # Errors
/// When a chunk cannot be read.
pub async fn feed(
    track: &Track,
    mut chunks: BoxStream<'_, Result<Bytes, Failure>>,
    mut input: mpsc::Sender<Bytes>,
) -> Result<bool, Failure> {
    let (mut retimer, init) = Retimer::new(&track.init);
    let mut slices = vec![init];

    while let Some(chunk) = chunks.next().await {
        slices.extend(retimer.push(chunk?));
        let mut batch = stream::iter(std::mem::take(&mut slices)).map(Ok);
        if input.send_all(&mut batch).await.is_err() {
            return Ok(false);
        }
    }
    Ok(true)
}

/// A failure that another attempt would not change.
pub(super) fn invalid(why: impl ToString) -> Failure {
    Failure::new(ErrorCode::MediaRejected, why.to_string())
}

/// How much of the processors a child gets while they are busy. The node itself comes before both.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Priority {
    /// Somebody may be waiting for it, as for an upload.
    Low,
    Lowest,
}
