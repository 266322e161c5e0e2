//! Makes one track: runs ffmpeg, splits its output into segments, and transcodes if the stream cannot be copied.

use std::{
    collections::{BTreeMap, VecDeque},
    pin::pin,
    sync::{Mutex, PoisonError, atomic::AtomicU32},
    time::Duration,
};

use bytes::Bytes;
use futures::{
    SinkExt,
    channel::mpsc::{self, Sender},
    future::{Either, TryFutureExt, select, try_join},
};
use vs_core::{
    error::{ErrorCode, Failure},
    manifest::{Track, TrackKind, chunk_lengths},
};

use super::{
    host::{ProcessError, Program, UploadEvent, UploadHost},
    mp4::{Fragment, Mp4Piece, Splitter},
    segment::{MediaSegment, Segmenter},
    track_plan::{ConversionMode, TrackPlan},
    writer::{ChunkedSegment, TrackWriter},
};
use crate::cluster::io::NodeHost;

/// A track may be longer than the uploaded file by this much, and by this factor.
const TRACK_GROWTH_BYTES: u64 = 256 << 20;
const TRACK_GROWTH_FACTOR: u64 = 4;
/// The longest text track.
const TEXT_BYTES_MAX: usize = 32 << 20;
/// How often a killed ffmpeg is started again, and after which pause.
const RESTARTS_MAX: u32 = 2;
const RESTART_DELAY: Duration = Duration::from_secs(1);

/// Why there is no track.
#[derive(Debug)]
pub(crate) enum TrackError {
    /// The stream cannot be used. The text is for users.
    Unusable(String),
    /// The stream cannot be copied. Another way may work.
    CopyFailed(String),
    /// The stream cannot be copied because an edit list hides its first frames.
    HiddenStart,
    /// ffmpeg was killed. If that repeats, the file is the reason.
    Killed(String),
    /// Storing failed or processing stops. The stream may be fine.
    StoreFailed(Failure),
    /// Committed parts of the last attempt differ from those of the next one, which needs a new ballot.
    NewBallot,
}

impl From<ProcessError> for TrackError {
    fn from(failed: ProcessError) -> Self {
        match failed {
            ProcessError::Failed(why) => Self::CopyFailed(why),
            ProcessError::TimedOut(why) => Self::Unusable(why),
            ProcessError::Killed(why) => Self::Killed(why),
            ProcessError::NotRunnable(failure) => Self::StoreFailed(failure),
        }
    }
}

/// What was tried for a track, over all attempts at the upload.
#[derive(Clone, Debug)]
struct TrackRetries {
    next: TrackPlan,
    deaths: u32,
}

/// The retries of all tracks that failed once, and how often the probe was killed.
#[derive(Debug, Default)]
pub(crate) struct RetryHistory {
    tracks: Mutex<BTreeMap<String, TrackRetries>>,
    pub(crate) probe_deaths: AtomicU32,
}

impl RetryHistory {
    fn of(&self, plan: TrackPlan) -> TrackRetries {
        let known = self.tracks.lock().unwrap_or_else(PoisonError::into_inner);
        known.get(&plan.track.name).cloned().unwrap_or(TrackRetries { next: plan, deaths: 0 })
    }

    fn keep(&self, retries: &TrackRetries) {
        let mut known = self.tracks.lock().unwrap_or_else(PoisonError::into_inner);
        known.insert(retries.next.track.name.clone(), retries.clone());
    }
}

/// The result of `work`, unless processing stops first.
pub(crate) async fn unless_cancelled<T>(host: &impl UploadHost, work: impl Future<Output = T>) -> Result<T, Failure> {
    match select(pin!(host.cancelled()), pin!(work)).await {
        Either::Left(_) => Err(Failure::new(ErrorCode::Unreachable, "upload processing was cancelled")),
        Either::Right((ended, _)) => Ok(ended),
    }
}

impl<W: UploadHost> TrackWriter<'_, W> {
    /// Converts a track of a file with this length. `reached` receives the time up to which it is stored.
    pub(crate) async fn make_track(
        &self,
        plan: TrackPlan,
        film_bytes: u64,
        history: &RetryHistory,
        reached: impl Fn(u64) + Send + Sync,
    ) -> Result<Track, TrackError> {
        let mut retries = history.of(plan);
        loop {
            let (why, hidden) = match self.try_make_track(&retries.next, film_bytes, &reached).await {
                Err(TrackError::Killed(why)) if retries.deaths < RESTARTS_MAX => {
                    retries.deaths += 1;
                    self.host.on_event(UploadEvent::ProcessKilled { track: &retries.next.track.name, why: &why });
                    unless_cancelled(self.host, self.host.node().sleep(RESTART_DELAY))
                        .await
                        .map_err(TrackError::StoreFailed)?;
                    self.save_retry(&retries, history)?;
                    continue;
                }
                Err(TrackError::CopyFailed(why) | TrackError::Killed(why)) => (why, false),
                Err(TrackError::HiddenStart) => ("an edit list hides its first frames".to_owned(), true),
                Err(TrackError::StoreFailed(failure)) => {
                    // it had made progress since the last kill
                    retries.deaths = 0;
                    history.keep(&retries);
                    return Err(TrackError::StoreFailed(failure));
                }
                made => return made,
            };
            retries.next = retries.next.fallback(hidden).ok_or_else(|| TrackError::Unusable(why.clone()))?;
            self.host.on_event(UploadEvent::Fallback {
                track: &retries.next.track.name,
                why: &why,
                means: retries.next.mode,
            });
            self.save_retry(&retries, history)?;
        }
    }

    /// Remembers what to try next. That can be tried at once, unless parts of the last attempt are committed.
    fn save_retry(&self, retries: &TrackRetries, history: &RetryHistory) -> Result<(), TrackError> {
        history.keep(retries);
        if self.has_committed(&retries.next.track.name) { Err(TrackError::NewBallot) } else { Ok(()) }
    }

    async fn try_make_track(
        &self,
        plan: &TrackPlan,
        film_bytes: u64,
        reached: &(impl Fn(u64) + Send + Sync),
    ) -> Result<Track, TrackError> {
        let mut program = self.host.start_process(plan).map_err(TrackError::StoreFailed)?;
        let output = ProcessOutput::new(&mut program, film_bytes);
        let making = async {
            match plan.track.kind {
                TrackKind::Subtitle => self.write_text(plan, output).await,
                _ => self.write_stream(plan, output, reached).await,
            }
        };
        let made = unless_cancelled(self.host, making).await.map_err(TrackError::StoreFailed).flatten();
        if made.is_err() {
            program.kill().await;
        }
        made
    }

    /// A text track is one segment.
    async fn write_text(
        &self,
        plan: &TrackPlan,
        mut output: ProcessOutput<'_, W::MediaProcess>,
    ) -> Result<Track, TrackError> {
        let mut text = Vec::new();
        while let Some(bytes) = output.read().await? {
            if text.len() + bytes.len() > TEXT_BYTES_MAX {
                return Err(TrackError::Unusable("subtitles are larger than 32 MiB".to_owned()));
            }
            text.extend_from_slice(&bytes);
        }
        output.check_end().await?;
        if text.is_empty() {
            return Err(TrackError::CopyFailed("ffmpeg wrote no subtitles".to_owned()));
        }
        let chunks = self.chunks(text.into());
        let (mut sender, segments) = mpsc::channel(1);
        let made = ChunkedSegment { start_us: 0, duration_us: 0, chunks, memory: None };
        // there is room for one
        drop(sender.try_send(made));
        drop(sender);
        self.write(plan.track.clone(), segments, |_, _| {}).await.map_err(TrackError::StoreFailed)
    }

    async fn write_stream(
        &self,
        plan: &TrackPlan,
        mut output: ProcessOutput<'_, W::MediaProcess>,
        reached: &(impl Fn(u64) + Send + Sync),
    ) -> Result<Track, TrackError> {
        let Some(Mp4Piece::Init(init)) = output.next().await? else {
            output.check_end().await?;
            return Err(TrackError::CopyFailed("ffmpeg wrote no MP4 header".to_owned()));
        };
        let track = Track { init: init.to_vec(), ..plan.track.clone() };
        let (sender, segments) = mpsc::channel(0);
        let segmenting = self.segment_output(plan, output, sender);
        let writing = self.write(track, segments, |until_us, _| reached(until_us)).map_err(TrackError::StoreFailed);
        let ((), track) = try_join(segmenting, writing).await?;
        if track.segments == 0 { Err(TrackError::CopyFailed("ffmpeg wrote no frames".to_owned())) } else { Ok(track) }
    }

    /// Passes segments on as they are complete.
    async fn segment_output(
        &self,
        plan: &TrackPlan,
        mut output: ProcessOutput<'_, W::MediaProcess>,
        mut to: Sender<ChunkedSegment<W::MemoryPermit>>,
    ) -> Result<(), TrackError> {
        let mut segmenter = Segmenter::default();
        while let Some(piece) = output.next().await? {
            let Mp4Piece::Fragment(fragment) = piece else {
                return Err(TrackError::CopyFailed("ffmpeg wrote a second MP4 header".to_owned()));
            };
            check_hidden_frames(plan, &fragment)?;
            if let Some(cut) = segmenter.push(&fragment).map_err(|why| TrackError::CopyFailed(why.to_string()))? {
                self.send_segment(cut, &mut to).await;
            }
        }
        output.check_end().await?;
        if let Some(cut) = segmenter.finish() {
            self.send_segment(cut, &mut to).await;
        }
        Ok(())
    }

    async fn send_segment(&self, cut: MediaSegment, to: &mut Sender<ChunkedSegment<W::MemoryPermit>>) {
        let memory = Some(self.host.reserve_memory(cut.bytes.len()).await);
        let MediaSegment { start_us, duration_us, bytes } = cut;
        // if the writer failed, it reports that itself
        drop(to.send(ChunkedSegment { start_us, duration_us, chunks: self.chunks(bytes), memory }).await);
    }

    fn chunks(&self, mut rest: Bytes) -> Vec<Bytes> {
        chunk_lengths(rest.len(), self.host.chunk_bytes_max()).into_iter().map(|length| rest.split_to(length)).collect()
    }
}

/// Players of fragmented files show frames that an edit list hides. So there may be none, except the one frame of
/// priming that every audio codec has.
fn check_hidden_frames(plan: &TrackPlan, fragment: &Fragment) -> Result<(), TrackError> {
    let allowed_us = if plan.track.kind == TrackKind::Audio { fragment.frame_us } else { fragment.frame_us / 2 };
    let hides = fragment.hidden_us > allowed_us + 1;
    if hides && plan.mode != ConversionMode::Transcode { Err(TrackError::HiddenStart) } else { Ok(()) }
}

struct ProcessOutput<'a, P> {
    program: &'a mut P,
    splitter: Splitter,
    pieces: VecDeque<Mp4Piece>,
    bytes_left: u64,
}

impl<'a, P: Program> ProcessOutput<'a, P> {
    fn new(program: &'a mut P, film_bytes: u64) -> Self {
        let bytes_left = film_bytes.saturating_mul(TRACK_GROWTH_FACTOR).saturating_add(TRACK_GROWTH_BYTES);
        Self { program, splitter: Splitter::default(), pieces: VecDeque::new(), bytes_left }
    }

    async fn read(&mut self) -> Result<Option<Bytes>, TrackError> {
        let bytes = self.program.read().await?;
        let left = self.bytes_left.checked_sub(bytes.len() as u64);
        let grows = || TrackError::Unusable("the track became far larger than the uploaded file".to_owned());
        self.bytes_left = left.ok_or_else(grows)?;
        Ok(Some(bytes).filter(|bytes| !bytes.is_empty()))
    }

    async fn next(&mut self) -> Result<Option<Mp4Piece>, TrackError> {
        while self.pieces.is_empty() {
            let Some(bytes) = self.read().await? else { return Ok(None) };
            self.pieces.extend(self.splitter.push(&bytes).map_err(|error| TrackError::CopyFailed(error.to_string()))?);
        }
        Ok(self.pieces.pop_front())
    }

    /// After the end of the output: checks that ffmpeg completed the track.
    async fn check_end(&mut self) -> Result<(), TrackError> {
        self.program.wait().await?;
        std::mem::take(&mut self.splitter).finish().map_err(|error| TrackError::CopyFailed(error.to_string()))
    }
}
