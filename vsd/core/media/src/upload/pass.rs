//! One run of ffmpeg or of our [remuxer](super::remux): reads the file once, and stores several tracks that share its clock.
//!
//! Invariants:
//! - The output of a failed track is read and dropped, so the others go on.
//! - A track gets its last segment only after ffmpeg has exited successfully.

use std::sync::{
    OnceLock,
    atomic::{AtomicU64, Ordering::Relaxed},
};

use bytes::Bytes;
use futures::{
    SinkExt, StreamExt, TryFutureExt, TryStreamExt,
    channel::mpsc::{self, Sender},
    future::{AbortHandle, Either, abortable, try_join},
    stream::{self, FuturesUnordered},
};
use vs_core::{
    error::Failure,
    manifest::{Track, TrackKind},
    media::index::FragmentRef,
};

use super::{
    cutter::{Cutter, TrackError},
    host::{MediaHost, ProcessError, Program, UploadEvent, unless_cancelled},
    remux_program::RemuxProgram,
    segment::MediaSegment,
    track_plan::{MediaPlan, TrackPlan},
    writer::{ChunkedSegment, TrackWriter},
};

/// Most memory for the incomplete segments of all tracks. One track alone never needs as much.
const BUFFERED_BYTES_MAX: usize = 128 << 20;

/// A track that is completely stored.
#[derive(Debug)]
pub(crate) struct FinishedTrack {
    pub(crate) stream: usize,
    pub(crate) track: Track,
    /// The fragments of each segment.
    pub(crate) index: Vec<Vec<FragmentRef>>,
    pub(crate) has_captions: bool,
    /// Whether it is audio that fails its check even though it was corrected.
    pub(crate) is_out_of_sync: bool,
}

/// The tracks that a pass has made, and those that failed.
#[derive(Debug)]
pub(crate) struct PassOutcome {
    pub(crate) made: Vec<FinishedTrack>,
    pub(crate) failed: Vec<(TrackPlan, TrackError)>,
    pub(crate) had_read_errors: bool,
}

/// Why a pass has made no track at all.
#[derive(Debug)]
pub(crate) enum PassError {
    Process(ProcessError),
    /// The pass has kept a gap that is a jump of the clock.
    ClockJump,
    /// Storing failed, or processing stops.
    Interrupted(Failure),
}

/// Carries one track from the program of the pass to its writer.
struct Output<'a, W: MediaHost> {
    writer: &'a TrackWriter<'a, W>,
    cutter: Result<Cutter<'a>, TrackError>,
    init: &'a OnceLock<Bytes>,
    segments: Sender<ChunkedSegment<W::MemoryPermit>>,
    writing: AbortHandle,
    index: Vec<Vec<FragmentRef>>,
}

/// What makes the tracks of a pass.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum TrackMaker {
    Ffmpeg,
    Remuxer,
}

/// Runs a program once, and stores these tracks while it writes them.
pub(crate) async fn run_pass<W: MediaHost>(
    writer: &TrackWriter<'_, W>,
    maker: TrackMaker,
    media: &MediaPlan,
    tracks: &[TrackPlan],
    file_bytes: u64,
) -> Result<PassOutcome, PassError> {
    let host = writer.host;
    let inits = vec![OnceLock::new(); tracks.len()];
    let reached_ms = &AtomicU64::new(0);

    let mut outputs = Vec::new();
    let writes = FuturesUnordered::new();
    for (at, (plan, init)) in tracks.iter().zip(&inits).enumerate() {
        let (segments, mut received) = mpsc::channel(0);
        let (write, writing) = abortable(async move {
            // The init segment is known once the first segment has arrived.
            let first = received.next().await;
            let track = Track {
                init: init.get().map(|init: &Bytes| init.to_vec()).unwrap_or_default(),
                ..plan.track.clone()
            };
            let report = |until_us: u64, _| {
                reached_ms.fetch_max(until_us / 1_000, Relaxed);
                host.on_event(UploadEvent::Progress(reached_ms.load(Relaxed)));
            };
            Ok((at, writer.write(track, stream::iter(first).chain(received), report).await?))
        });
        writes.push(write);
        outputs.push(Output {
            writer,
            cutter: Ok(Cutter::new(plan, file_bytes, media)),
            init,
            segments,
            writing,
            index: Vec::new(),
        });
    }

    let starting = async {
        match maker {
            TrackMaker::Ffmpeg => {
                let started = host.start_process(media, tracks).await;
                started.map(Either::Left).map_err(PassError::Interrupted)
            }
            TrackMaker::Remuxer => {
                let started = RemuxProgram::start(host, media, tracks, file_bytes);
                started.map(Either::Right).map_err(PassError::Process)
            }
        }
    };
    let mut program = unless_cancelled(host, starting).await.map_err(PassError::Interrupted)??;

    let stops_at_jump = media.keeps_gaps && tracks.len() == media.tracks.len();
    let reading = read_outputs(&mut program, &mut outputs, stops_at_jump);
    // The write of a track that was given up is aborted, and `flat_map` drops its result.
    let writing =
        writes.flat_map(stream::iter).try_collect::<Vec<_>>().map_err(PassError::Interrupted);
    let ended = unless_cancelled(host, try_join(reading, writing)).await;
    program.kill().await;
    let (had_read_errors, written) = ended.map_err(PassError::Interrupted)??;

    let made = |(at, track): (usize, Track)| FinishedTrack {
        stream: tracks[at].stream,
        track,
        index: std::mem::take(&mut outputs[at].index),
        has_captions: outputs[at]
            .cutter
            .as_ref()
            .is_ok_and(|cutter| cutter.captions.has_found_text),
        is_out_of_sync: outputs[at].cutter.as_ref().is_ok_and(|cutter| cutter.mismatch().is_some()),
    };
    let made = written.into_iter().map(made).collect();
    let failed = tracks
        .iter()
        .zip(outputs)
        .filter_map(|(plan, output)| Some((plan.clone(), output.cutter.err()?)));
    Ok(PassOutcome { made, failed: failed.collect(), had_read_errors })
}

/// Hands the program's output to the cutters until it ends. Returns whether it reported errors.
async fn read_outputs<W: MediaHost>(
    program: &mut impl Program,
    outputs: &mut [Output<'_, W>],
    stops_at_jump: bool,
) -> Result<bool, PassError> {
    while let Some((at, bytes)) = program.read().await.map_err(PassError::Process)? {
        outputs[at].cut(|cutter| cutter.push(&bytes)).await;
        if stops_at_jump && has_clock_jump(outputs) {
            return Err(PassError::ClockJump);
        }
        if outputs.iter().all(|output| output.cutter.is_err()) {
            return Ok(false);
        }
        if buffered_bytes(outputs) > BUFFERED_BYTES_MAX {
            return Err(PassError::Process(ProcessError::Failed(
                "its segments need too much memory".to_owned(),
            )));
        }
    }

    let had_read_errors = program.wait().await.map_err(PassError::Process)?;
    for output in outputs {
        output.cut(|cutter| Ok(vec![cutter.finish()?])).await;
        output.segments.close_channel();
    }
    Ok(had_read_errors)
}

/// The memory that the incomplete segments of all tracks take.
fn buffered_bytes<W: MediaHost>(outputs: &[Output<'_, W>]) -> usize {
    outputs.iter().flat_map(|output| &output.cutter).map(Cutter::buffered_bytes).sum()
}

/// Whether video and audio pause together, as where two recordings were joined, or a track has
/// failed because its clock jumps.
fn has_clock_jump<W: MediaHost>(outputs: &[Output<'_, W>]) -> bool {
    let first_of = |kind| {
        outputs
            .iter()
            .flat_map(|output| &output.cutter)
            .find(|cutter| cutter.plan.track.kind == kind)
    };
    let both = first_of(TrackKind::Video).zip(first_of(TrackKind::Audio));
    let gaps_overlap = both.is_some_and(|(video, audio)| {
        video.last_gap.start.max(audio.last_gap.start) < video.last_gap.end.min(audio.last_gap.end)
    });

    gaps_overlap
        || outputs.iter().any(|output| matches!(output.cutter, Err(TrackError::ClockJump(_))))
}

impl<W: MediaHost> Output<'_, W> {
    /// Passes on the segments of a step, or gives the track up.
    async fn cut(
        &mut self,
        step: impl FnOnce(&mut Cutter<'_>) -> Result<Vec<MediaSegment>, TrackError>,
    ) {
        let Ok(cutter) = &mut self.cutter else { return };
        match step(cutter) {
            Ok(segments) => {
                for MediaSegment { start_us, duration_us, bytes, fragments } in segments {
                    self.init.get_or_init(|| cutter.init.clone());
                    self.index.push(fragments);
                    let memory = Some(self.writer.host.reserve_memory(bytes.len()).await);
                    let chunks = self.writer.chunks(bytes);
                    let segment = ChunkedSegment { start_us, duration_us, chunks, memory };
                    // If the writer has failed, it reports that itself.
                    drop(self.segments.feed(segment).await);
                }
            }
            Err(error) => {
                self.writing.abort();
                self.cutter = Err(error);
            }
        }
    }
}
