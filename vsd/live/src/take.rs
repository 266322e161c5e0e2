//! One take, from its ballot to the last slice that is recorded of it.

use std::{
    sync::{Arc, atomic::Ordering::Relaxed},
    time::{Duration, Instant},
};

use tokio::{sync::mpsc, time::timeout};
use tokio_stream::wrappers::ReceiverStream;
use uuid::Uuid;
use vs_core::{
    error::{ErrorCode, Failure},
    sync::lock,
};
use vsd_base::system::wall_ms;
use vsd_core_media::{
    frames::Input,
    live::{item::Opening, recorder::Recorder, tracks::check_video_fits},
};
use vsd_core_state::{
    access::caller::Caller,
    meta::table::{Reason, streams::StreamRecord},
    stream_format::Format,
};

use crate::{
    admission::check_may_send,
    feed::{Feed, FeedWriter},
    hub::{Hub, IngestSession, POLL_INTERVAL, Release, failure_of, in_one_line},
    intake::Intake,
    preamble::StreamPreamble,
};

const QUEUED_INPUTS_MAX: usize = 16;
/// How many slices may wait for the recorder. With those that are being written, this bounds what
/// is sent to viewers and not recorded (LIVE-1).
const QUEUED_SLICES_MAX: usize = 4;
/// How long a publisher is held up by a full queue before it is disconnected.
const BACKLOG_TIMEOUT: Duration = Duration::from_secs(10);
const SILENCE_MAX: Duration = Duration::from_secs(15);

/// A take that accepts media. After it is dropped, the rest is recorded in the background.
#[derive(Debug)]
pub(crate) struct OpenTake {
    pub(crate) ingest: Arc<IngestSession>,
    inputs: mpsc::Sender<Input>,
}

impl OpenTake {
    /// Makes this node the publisher of a stream, unless another publisher still sends to it.
    pub(crate) async fn begin(
        hub: &Arc<Hub>,
        stream: &StreamRecord,
        caller: Option<Caller>,
    ) -> Result<Self, Failure> {
        if let Some(publisher) = stream.publisher
            && !hub.release(stream.video, publisher, Release::IfSilent).await
        {
            return Err(failure_of(Reason::StreamHasPublisher));
        }
        let recorder = Recorder::begin(&*hub.host, stream, Uuid::new_v4()).await?;
        let ballot = recorder.ballot;

        let (feed, writer) = Feed::new();
        let ingest = Arc::new(IngestSession::new(feed));
        lock(&hub.ingests).insert((stream.video, ballot), ingest.clone());

        let (inputs, queued) = mpsc::channel(QUEUED_INPUTS_MAX);
        let task = Receiver { hub: hub.clone(), recorder, caller, ingest: ingest.clone() };
        tokio::spawn(task.run(queued, writer));
        Ok(Self { ingest, inputs })
    }

    pub(crate) async fn push(&self, input: Input) -> Result<(), Failure> {
        if matches!(input, Input::Frame(_)) {
            *lock(&self.ingest.last_input) = Instant::now();
        }

        match timeout(BACKLOG_TIMEOUT, self.inputs.send(input)).await {
            Ok(Ok(())) => Ok(()),
            Ok(Err(_)) => Err(self.ingest.stopped().await),
            Err(_) => Err(Failure::new(ErrorCode::NoQuorum, "the stream cannot be recorded")
                .because("too few nodes responded for about 30 seconds")
                .hint("`vsctl status` shows which are down")),
        }
    }
}

impl Drop for OpenTake {
    fn drop(&mut self) {
        self.ingest.stopping.cancel();
    }
}

/// Refuses a publisher that has sent no frame for so long.
pub(crate) fn check_silence(silence: Duration) -> Result<(), Failure> {
    if silence > SILENCE_MAX {
        let what = format!("no data received for {} s", SILENCE_MAX.as_secs());
        return Err(Failure::new(ErrorCode::Timeout, what));
    }
    Ok(())
}

/// The task behind an [`OpenTake`].
struct Receiver {
    hub: Arc<Hub>,
    recorder: Recorder,
    caller: Option<Caller>,
    ingest: Arc<IngestSession>,
}

impl Receiver {
    async fn run(self, mut inputs: mpsc::Receiver<Input>, feed: FeedWriter) {
        let video = self.recorder.video();
        tracing::info!(%video, "a publisher has connected");

        let recorded = tokio::select! {
            recorded = Box::pin(self.record(&mut inputs, feed)) => recorded,
            fenced = self.supervise() => Err(fenced),
        };
        let is_recorded = recorded.is_ok();
        if let Err(failure) = recorded {
            tracing::warn!(%video, %failure, "the last seconds of the stream were not recorded");
            self.ingest.stop(failure);
        }
        drop(inputs);

        let is_trouble =
            |failure: &&Failure| !matches!(failure.code, ErrorCode::Fenced | ErrorCode::Conflict);
        let trouble = self.ingest.stop_reason.get().filter(is_trouble).map(in_one_line);
        if let Some(trouble) = &trouble {
            self.hub.counters.failed_publishers.fetch_add(1, Relaxed);
            tracing::warn!(%video, trouble, "a publisher was disconnected");
        }

        // This is refused if the stream has ended or has another publisher, and is not needed then.
        let _ = self.recorder.disconnect(&*self.hub.host, is_recorded, trouble).await;
    }

    /// Takes in and records what the publisher sends. It succeeds if all that viewers were sent is
    /// recorded.
    async fn record(
        &self,
        inputs: &mut mpsc::Receiver<Input>,
        feed: FeedWriter,
    ) -> Result<(), Failure> {
        let Some(preamble) = StreamPreamble::receive(inputs).await? else { return Ok(()) };
        let audio = match self.recorder.recorded_format() {
            Some(recorded) => {
                check_video_fits(recorded, &preamble.format.video)?;
                recorded.audio.clone()
            }
            None => preamble.audio_to_record(),
        };

        let format = Format { video: preamble.format.video.clone(), audio };
        let start = self.recorder.start();
        let take = self.recorder.take(format.clone(), wall_ms() - preamble.waited_ms());
        feed.open(Opening {
            take: take.clone(),
            sequence: take.first_sequence,
            now_us: start.video_us,
        });

        let (slices, queued) = mpsc::channel(QUEUED_SLICES_MAX);
        let taking_in = async {
            if let Err(failure) = Intake::new(&self.hub.ffmpeg, format, start, feed, slices)
                .run(preamble, inputs)
                .await
            {
                self.ingest.stop(failure);
            }
            Ok(())
        };
        let recording = self.recorder.record(&*self.hub.host, take, ReceiverStream::new(queued));
        tokio::try_join!(taking_in, recording).map(drop)
    }

    /// Stops a publisher that is silent or has lost its right. Returns once nothing more can be recorded.
    async fn supervise(&self) -> Failure {
        loop {
            tokio::time::sleep(POLL_INTERVAL).await;
            if let Err(failure) = self.recorder.check_is_publisher(&*self.hub.host) {
                return failure;
            }
            if !self.ingest.stopping.is_cancelled()
                && let Err(failure) = self.check_may_go_on()
            {
                self.ingest.stop(failure);
            }
        }
    }

    fn check_may_go_on(&self) -> Result<(), Failure> {
        check_silence(self.ingest.silence())?;
        check_may_send(&self.hub, self.recorder.video(), self.caller.as_ref())
    }
}

impl Drop for Receiver {
    fn drop(&mut self) {
        lock(&self.hub.ingests).remove(&(self.recorder.video(), self.recorder.ballot));
        self.ingest.stopping.cancel();
        self.ingest.finished.cancel();
    }
}
