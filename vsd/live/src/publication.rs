//! One publisher, from its key to the last slice that it has sent, whatever its protocol is.

use std::{
    sync::{Arc, atomic::Ordering::Relaxed},
    time::{Duration, Instant},
};

use tokio::{sync::mpsc, time::timeout};
use tokio_stream::wrappers::ReceiverStream;
use uuid::Uuid;
use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
    id::VideoId,
    sync::lock,
};
use vsd_base::system::wall_ms;
use vsd_core_media::{
    frames::Input,
    live::{item::Opening, recorder::Recorder, tracks::check_video_fits},
};
use vsd_core_state::{
    access::caller::Caller,
    meta::{
        View,
        table::{AccountRole, Reason, VideoAccess, streams::StreamRecord},
    },
    stream_format::Format,
};
use vsd_library::videos::find::find_own_video;

use crate::{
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

/// What a connection sends its media to. After it is dropped, the rest is recorded in the background.
#[derive(Debug)]
pub(crate) struct Publication {
    hub: Arc<Hub>,
    inputs: mpsc::Sender<Input>,
    ingest: Arc<IngestSession>,
}

impl Publication {
    /// Admits a publisher, and starts its recording. `key` is the hash of what the publisher has
    /// shown, if that looked like a key. A page sends for its `caller` instead.
    pub(crate) async fn begin(
        hub: &Arc<Hub>,
        key: Option<Hash>,
        caller: Option<Caller>,
    ) -> Result<Self, Failure> {
        let admitted = Box::pin(admit(hub, key)).await;
        let recorder = admitted.inspect_err(|_| {
            hub.counters.refused_publishers.fetch_add(1, Relaxed);
        })?;

        let (feed, writer) = Feed::new();
        let ingest = Arc::new(IngestSession::new(feed));
        lock(&hub.ingests).insert((recorder.video(), recorder.ballot), ingest.clone());

        let (inputs, queued) = mpsc::channel(QUEUED_INPUTS_MAX);
        let task = Receiver { hub: hub.clone(), recorder, caller, ingest: ingest.clone() };
        tokio::spawn(task.run(queued, writer));
        Ok(Self { hub: hub.clone(), inputs, ingest })
    }

    pub(crate) async fn push(&self, input: Input) -> Result<(), Failure> {
        if let Input::Frame(frame) = &input {
            self.hub.counters.received_bytes.fetch_add(frame.data.len() as u64, Relaxed);
            *lock(&self.ingest.last_input) = Instant::now();
        }

        match timeout(BACKLOG_TIMEOUT, self.inputs.send(input)).await {
            Ok(Ok(())) => Ok(()),
            Ok(Err(_)) => Err(self.stopped().await),
            Err(_) => Err(Failure::new(ErrorCode::NoQuorum, "the stream cannot be recorded")
                .because("too few nodes responded for about 30 seconds")
                .hint("`vsctl status` shows which are down")),
        }
    }

    /// Why the connection has to end, once it has to.
    pub(crate) async fn stopped(&self) -> Failure {
        self.ingest.stopping.cancelled().await;
        self.ingest.stop_reason.get().cloned().unwrap_or_else(|| failure_of(Reason::StreamEnded))
    }

    /// Ends it, with a reason that `vsctl live show` will have.
    pub(crate) fn fail(self, failure: Failure) {
        self.ingest.stop(failure);
    }
}

impl Drop for Publication {
    fn drop(&mut self) {
        self.ingest.stopping.cancel();
    }
}

async fn admit(hub: &Hub, key: Option<Hash>) -> Result<Recorder, Failure> {
    let stream = find_by_key(hub, key.ok_or_else(|| failure_of(Reason::WrongStreamKey))?).await?;
    if let Some(publisher) = stream.publisher
        && !hub.release(stream.video, publisher, Release::IfSilent).await
    {
        return Err(failure_of(Reason::StreamHasPublisher));
    }
    Recorder::begin(&*hub.host, &stream, Uuid::new_v4()).await
}

/// The stream that has this key, or that is due in the channel that has it.
async fn find_by_key(hub: &Hub, key: Hash) -> Result<StreamRecord, Failure> {
    let wrong_key = || failure_of(Reason::WrongStreamKey);
    let mut state = hub.meta.read().await?;
    let mut stream = state.view().open_streams()?.into_iter().find(|stream| stream.key == key);

    if stream.is_none() {
        let channel = state.view().channels()?.into_iter().find(|channel| channel.key == key);
        let channel = channel.ok_or_else(wrong_key)?;
        check_may_upload(&state.view(), &channel.access)?;
        let video = hub.begin_in(&channel).await?;

        // The channel may have got another key since it has let this one in.
        state = hub.meta.read().await?;
        stream = state.view().stream(video)?.filter(|it| it.key == channel.key_of_stream(video));
    }

    let stream = stream.ok_or_else(wrong_key)?;
    check_may_grow(&state.view(), stream.video)?;
    Ok(stream)
}

/// Checks that the recording may go on. A key allows no more than its account may do now.
fn check_may_grow(view: &View<'_>, video: VideoId) -> Result<(), Failure> {
    let Some(video) = view.video(video)?.filter(|video| video.trashed.is_none()) else {
        return Err(Failure::new(ErrorCode::Denied, "the stream's video is in the trash"));
    };
    check_may_upload(view, &video.access)
}

fn check_may_upload(view: &View<'_>, access: &VideoAccess) -> Result<(), Failure> {
    let may_upload = view.owner(access)?.is_some_and(|owner| owner.role >= AccountRole::Uploader);
    if access.owner.is_some() && !may_upload {
        return Err(Failure::new(
            ErrorCode::Denied,
            "the stream's owner is no longer allowed to upload",
        ));
    }
    Ok(())
}

/// The task behind a [`Publication`].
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
        if self.ingest.silence() > SILENCE_MAX {
            let what = format!("no data received for {} s", SILENCE_MAX.as_secs());
            return Err(Failure::new(ErrorCode::Timeout, what));
        }

        let state = self.hub.meta.local();
        let view = state.view();
        let video = self.recorder.video();
        if let Some(caller) = &self.caller {
            find_own_video(&view, &self.hub.as_of_now(&view, caller)?, &video.to_string())?;
        }
        check_may_grow(&view, video)
    }
}

impl Drop for Receiver {
    fn drop(&mut self) {
        lock(&self.hub.ingests).remove(&(self.recorder.video(), self.recorder.ballot));
        self.ingest.stopping.cancel();
        self.ingest.finished.cancel();
    }
}
