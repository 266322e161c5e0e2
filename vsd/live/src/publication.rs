//! One connection of a publisher, whatever its protocol is.
//!
//! A connection sends one take, and one more after each break. During a break its media is dropped, so to the rest of the
//! cluster it looks like a publisher that has left. Skipping the break within one take was rejected, because the times of
//! messages and of HLS assume that a take follows the wall clock.

use std::{
    sync::{Arc, Mutex, atomic::Ordering::Relaxed},
    time::Instant,
};

use tokio::sync::watch;
use vs_core::{error::Failure, hash::Hash, id::VideoId, sync::lock};
use vsd_base::system::wall_ms;
use vsd_core_media::frames::Input;
use vsd_core_state::{
    access::caller::Caller,
    meta::table::{
        Reason,
        streams::{Break, StreamRecord},
    },
    stream_format::{AudioFormat, VideoFormat},
};

use crate::{
    admission::{check_may_send, find_by_key},
    breaks,
    hub::{Hub, POLL_INTERVAL, failure_of},
    take::{OpenTake, check_silence},
};

/// What a connection sends its media to. After it is dropped, the rest is recorded in the background.
#[derive(Debug)]
pub(crate) struct Publication {
    hub: Arc<Hub>,
    video: VideoId,
    /// The stream's key when the publisher was admitted.
    key: Hash,
    caller: Option<Caller>,
    /// `None` during a break.
    take: watch::Sender<Option<Arc<OpenTake>>>,
    received: Mutex<Received>,
}

/// What is kept of the media. A publisher announces its formats only once, and each take needs them.
#[derive(Clone, Debug)]
struct Received {
    video: Option<VideoFormat>,
    audio: Option<AudioFormat>,
    last_frame_at: Instant,
}

impl Publication {
    /// Admits a publisher, and starts its recording. `key` is the hash of what the publisher has
    /// shown, if that looked like a key. A page sends for its `caller` instead.
    pub(crate) async fn begin(
        hub: &Arc<Hub>,
        key: Option<Hash>,
        caller: Option<Caller>,
    ) -> Result<Self, Failure> {
        Box::pin(Self::admit(hub, key, caller)).await.inspect_err(|_| {
            hub.counters.refused_publishers.fetch_add(1, Relaxed);
        })
    }

    async fn admit(
        hub: &Arc<Hub>,
        key: Option<Hash>,
        caller: Option<Caller>,
    ) -> Result<Self, Failure> {
        let key = key.ok_or_else(|| failure_of(Reason::WrongStreamKey))?;
        let stream = find_by_key(hub, key).await?;
        let take = OpenTake::begin(hub, &stream, caller.clone()).await?;

        Ok(Self {
            hub: hub.clone(),
            video: stream.video,
            key: stream.key,
            caller,
            take: watch::Sender::new(Some(Arc::new(take))),
            received: Received { video: None, audio: None, last_frame_at: Instant::now() }.into(),
        })
    }

    /// Passes media on, unless the stream is on a break.
    pub(crate) async fn push(&self, input: Input) -> Result<(), Failure> {
        let take = self.current_take().await?;
        self.note(&input);
        match take {
            Some(take) => take.push(input).await,
            None => Ok(()),
        }
    }

    fn note(&self, input: &Input) {
        let mut received = lock(&self.received);
        match input {
            Input::Video(format) => received.video = Some(format.clone()),
            Input::Audio(format) => received.audio = Some(format.clone()),
            Input::Frame(frame) => {
                self.hub.counters.received_bytes.fetch_add(frame.data.len() as u64, Relaxed);
                received.last_frame_at = Instant::now();
            }
        }
    }

    /// Ends the take when a break has begun, and begins the next one when that is over.
    async fn current_take(&self) -> Result<Option<Arc<OpenTake>>, Failure> {
        // Beginning a take needs a commit, and the next break may have come before that. So each change is checked again.
        loop {
            let stream = self.hub.stream(self.video)?;
            let running_break = self.running_break(&stream)?;
            let take = self.take.borrow().clone();

            let next = match (take, running_break) {
                // This also holds for a new connection, because encoders reconnect by themselves after a network fault.
                (Some(_), Some(_)) => None,
                (None, None) => Some(Arc::new(Box::pin(self.resume(&stream)).await?)),
                (unchanged, _) => return Ok(unchanged),
            };
            self.take.send_replace(next);
        }
    }

    fn running_break(&self, stream: &StreamRecord) -> Result<Option<Break>, Failure> {
        let Some(called) = stream.called_break else { return Ok(None) };
        let now = self.hub.meta.local().view().cluster_time()?;
        Ok(breaks::is_running(&called, now, wall_ms()).then_some(called))
    }

    async fn resume(&self, stream: &StreamRecord) -> Result<OpenTake, Failure> {
        self.check_may_resume(stream)?;
        let take = OpenTake::begin(&self.hub, stream, self.caller.clone()).await?;

        let Received { video, audio, .. } = lock(&self.received).clone();
        for format in [video.map(Input::Video), audio.map(Input::Audio)].into_iter().flatten() {
            take.push(format).await?;
        }
        Ok(take)
    }

    fn check_may_resume(&self, stream: &StreamRecord) -> Result<(), Failure> {
        if !stream.is_open() {
            return Err(failure_of(Reason::StreamEnded));
        }
        if stream.key != self.key {
            return Err(failure_of(Reason::WrongStreamKey));
        }
        check_may_send(&self.hub, self.video, self.caller.as_ref())
    }

    /// Why the connection has to end, once it has to.
    pub(crate) async fn stopped(&self) -> Failure {
        let mut takes = self.take.subscribe();
        loop {
            let ingest = takes.borrow_and_update().as_ref().map(|take| take.ingest.clone());
            let stopped = async {
                match ingest {
                    Some(ingest) => ingest.stopped().await,
                    None => self.supervise_break().await,
                }
            };

            // A take that a break has ended is stopped too, but its connection stays.
            tokio::select! {
                biased;
                _ = takes.changed() => {}
                failure = stopped => return failure,
            }
        }
    }

    /// Returns once a publisher that waits for the end of a break is silent, or has lost its right.
    async fn supervise_break(&self) -> Failure {
        loop {
            if let Err(failure) = self.check_may_wait() {
                return failure;
            }
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }

    fn check_may_wait(&self) -> Result<(), Failure> {
        check_silence(lock(&self.received).last_frame_at.elapsed())?;
        self.check_may_resume(&self.hub.stream(self.video)?)
    }

    /// Ends it. Unless it waits in a break, `vsctl live show` will have the reason.
    pub(crate) fn fail(self, failure: Failure) {
        match &*self.take.borrow() {
            Some(take) => take.ingest.stop(failure),
            None => {
                tracing::warn!(video = %self.video, %failure, "a publisher was disconnected during a break");
            }
        }
    }
}
