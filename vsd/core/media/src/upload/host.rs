//! What making tracks needs from its node besides the cluster: the file, ffmpeg, memory and events.
//!
//! Implementations make no decisions, and every future may be dropped at any time.

use std::pin::pin;

use bytes::Bytes;
use futures::future::{Either, select};
use vs_core::{
    error::{ErrorCode, Failure},
    id::{Ballot, VideoId},
    limit::CHUNK_BYTES_MAX,
    media::moov::MoovSearch,
};
use vsd_core_cluster::{cluster::NodeHost, derive::error::NotDerived};

use super::{
    ffmpeg_args::Excerpt,
    track_plan::{ConversionMode, MediaPlan, TrackPlan},
};

/// What the writer of a track needs.
pub trait TrackHost: Send + Sync {
    type Node: NodeHost;
    /// Held while this part of a track is in memory.
    type MemoryPermit: Send + Sync;

    /// The cluster, as this node reaches it.
    fn node(&self) -> &Self::Node;

    /// Waits until this much memory may be used.
    fn reserve_memory(&self, bytes: usize) -> impl Future<Output = Self::MemoryPermit> + Send;

    /// Simulated files are small, and have smaller chunks.
    fn chunk_bytes_max(&self) -> usize {
        CHUNK_BYTES_MAX
    }

    /// For logs, metrics and traces. Nothing depends on it.
    fn on_event(&self, event: UploadEvent<'_>);
}

/// What making tracks needs: one file, ffprobe and ffmpeg.
pub trait MediaHost: TrackHost {
    type MediaProcess: Program;

    /// Completes when processing is to stop. The upload itself continues later.
    fn cancelled(&self) -> impl Future<Output = ()> + Send;

    /// Exactly this many bytes of the file.
    fn read_file(
        &self,
        at: u64,
        bytes: usize,
    ) -> impl Future<Output = Result<Bytes, Failure>> + Send;

    /// Probes the file and plans its tracks.
    ///
    /// # Errors
    /// When ffprobe fails or finds nothing playable.
    fn probe(&self) -> impl Future<Output = Result<MediaPlan, ProcessError>> + Send;

    /// Starts ffmpeg, which converts the file to these tracks of its plan.
    ///
    /// # Errors
    /// When it cannot be started. The file is not the reason.
    fn start_process(
        &self,
        media: &MediaPlan,
        tracks: &[TrackPlan],
    ) -> impl Future<Output = Result<Self::MediaProcess, Failure>> + Send;

    /// Starts ffmpeg, which writes this of the file as its only output.
    ///
    /// # Errors
    /// When it cannot be started. The file is not the reason.
    fn start_excerpt(
        &self,
        excerpt: Excerpt<'_>,
    ) -> impl Future<Output = Result<Self::MediaProcess, Failure>> + Send;
}

/// The result of `work`, unless processing stops first.
pub(crate) async fn unless_cancelled<T>(
    host: &impl MediaHost,
    work: impl Future<Output = T>,
) -> Result<T, Failure> {
    match select(pin!(host.cancelled()), pin!(work)).await {
        Either::Left(_) => {
            Err(Failure::new(ErrorCode::Unreachable, "upload processing was cancelled"))
        }
        Either::Right((ended, _)) => Ok(ended),
    }
}

/// A running ffmpeg with an output for each track: fragmented MP4, text or an image.
pub trait Program: Send {
    /// The next bytes of any track, with its position in the pass; `None` at the end of all.
    ///
    /// # Errors
    /// When there will be no more, because it hangs or takes too long.
    fn read(&mut self)
    -> impl Future<Output = Result<Option<(usize, Bytes)>, ProcessError>> + Send;

    /// Waits for the exit after the end of the output. Returns whether it reported errors and
    /// continued after them.
    ///
    /// # Errors
    /// When the output is incomplete.
    fn wait(&mut self) -> impl Future<Output = Result<bool, ProcessError>> + Send;

    /// Stops it if it still runs.
    fn kill(self) -> impl Future<Output = ()> + Send;
}

impl<L: Program, R: Program> Program for Either<L, R> {
    async fn read(&mut self) -> Result<Option<(usize, Bytes)>, ProcessError> {
        match self {
            Self::Left(program) => program.read().await,
            Self::Right(program) => program.read().await,
        }
    }

    async fn wait(&mut self) -> Result<bool, ProcessError> {
        match self {
            Self::Left(program) => program.wait().await,
            Self::Right(program) => program.wait().await,
        }
    }

    async fn kill(self) {
        match self {
            Self::Left(program) => program.kill().await,
            Self::Right(program) => program.kill().await,
        }
    }
}

/// Why a process has not done its work. The texts are for operators.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ProcessError {
    /// The process rejected its input.
    Failed(String),
    /// The process ran longer than any file should need.
    TimedOut(String),
    /// The process crashed or stalled. If that repeats, the file is the reason.
    Crashed(String),
    /// Something else has killed the process, usually the kernel for lack of memory. The file is not
    /// the reason.
    Killed(String),
    /// The program cannot be run on this node.
    NotRunnable(Failure),
}

impl From<ProcessError> for Failure {
    fn from(error: ProcessError) -> Self {
        match error {
            ProcessError::Failed(why) | ProcessError::TimedOut(why) => {
                Self::new(ErrorCode::MediaRejected, why)
            }
            ProcessError::Crashed(why) | ProcessError::Killed(why) => {
                Self::new(ErrorCode::Busy, why)
            }
            ProcessError::NotRunnable(failure) => failure,
        }
    }
}

/// What a node is doing with an upload.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ProcessingStage {
    Probing,
    /// The original is stored or derived. This is its length.
    Storing {
        bytes: u64,
    },
    /// Tracks, with their duration.
    Segmenting {
        duration_ms: u64,
        tracks: usize,
    },
}

/// What upload processing reports to its host.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum UploadEvent<'a> {
    /// A stage begins. Its data is stored as this many replicas or members, of which a quorum is
    /// enough.
    StageStarted {
        stage: ProcessingStage,
        copies: usize,
        quorum: usize,
    },
    /// The first attempt writes under the ballot that the upload got when it began.
    FirstBallotUsed(Ballot),
    /// The tracks that were made while the file arrived are used.
    HeadStartUsed,
    /// The original is stored and the library lists the video.
    Listed(VideoId),
    /// Progress of the stage: bytes, or milliseconds of the current pass.
    Progress(u64),
    /// This many tracks are complete, or were given up.
    TracksFinished(usize),
    /// A chunk group was stored, or failed and is retried.
    GroupAttempted(Option<&'a Failure>),
    /// The upload is retried later.
    RetryScheduled(&'a Failure),
    /// The upload is left to other nodes.
    Declined(&'a Failure),
    /// Another node owns the upload now.
    OwnershipLost,
    LeaseNotRenewed(&'a Failure),
    /// The Raft log rejected a command, which is a bug.
    CommandRefused(&'a Failure),
    /// ffmpeg has crashed or was killed, and is started again.
    ProcessKilled {
        why: &'a str,
    },
    /// A pass has made its tracks from the file's table of samples, without ffmpeg.
    SampleTableUsed,
    /// The file is left to ffmpeg, and this is why.
    SampleTableDeclined(&'a str),
    /// A stream cannot be converted in one way. This is the next.
    Fallback {
        track: &'a str,
        why: &'a str,
        means: ConversionMode,
    },
    /// The original is stored as it is, and this is why.
    OriginalNotDerived(&'a NotDerived),
    /// A stream did not become a track.
    TrackSkipped {
        track: &'a str,
        why: &'a str,
    },
}

/// Returns where the content of the box `moov` lies in the host's file.
pub async fn find_moov(
    host: &impl MediaHost,
    file_bytes: u64,
) -> Result<Option<std::ops::Range<u64>>, Failure> {
    let mut search = MoovSearch::new(file_bytes);
    while let Some((offset, length)) = search.wanted() {
        search.feed(&host.read_file(offset, length).await?);
    }
    Ok(search.found.map(|moov| moov.content))
}
