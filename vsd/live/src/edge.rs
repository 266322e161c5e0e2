//! Low-latency HLS on a gateway: keeps the window of a stream up to date while somebody watches,
//! and holds requests until what they ask for exists.

use std::{
    sync::{Arc, Mutex, OnceLock, atomic::Ordering::Relaxed},
    time::{Duration, Instant},
};

use bytes::Bytes;
use tokio::{
    sync::watch,
    time::{sleep, timeout},
};
use vs_core::{
    error::{ErrorCode, Failure},
    id::{Ballot, VideoId},
    sync::lock,
};
use vsd_base::{boxed, system::rfc3339};
use vsd_core_media::live::{
    packager::Packager,
    playlist::{self, MediaPlaylist, PlaylistForm},
    recorded::RecordingReader,
    window::{Place, SegmentSource, Window},
};

use crate::hub::{Hub, POLL_INTERVAL, Quality};

/// How long a player waits for a stream to become playable. A stream needs one whole segment, and
/// so its second keyframe.
const START_TIMEOUT: Duration = Duration::from_secs(20);
/// How long a request waits for a part. Players take a longer wait for a broken connection.
const HOLD_TIMEOUT: Duration = Duration::from_secs(4);
const IDLE_TIMEOUT: Duration = Duration::from_secs(30);

#[derive(Debug)]
pub struct Edge {
    hub: Arc<Hub>,
    video: VideoId,
    quality: Quality,
    state: watch::Sender<EdgeState>,
    pub(crate) last_request: Mutex<Instant>,
}

#[derive(Debug, Default)]
struct EdgeState {
    window: Window,
    /// The whole playlist. Each playlist is written once for all viewers.
    whole: OnceLock<Bytes>,
    delta: OnceLock<Bytes>,
    without_parts: OnceLock<Bytes>,
}

impl Edge {
    pub fn new(hub: Arc<Hub>, video: VideoId, quality: Quality) -> Self {
        let state =
            EdgeState { window: Window::new(quality == Quality::Source), ..EdgeState::default() };
        Self {
            hub,
            video,
            quality,
            state: watch::Sender::new(state),
            last_request: Instant::now().into(),
        }
    }

    /// Keeps the window up to date, until nobody watches any more or the stream is removed.
    pub async fn run(&self) {
        let feeding = async {
            self.follow_takes().await;
            std::future::pending().await
        };

        // The recording is read first, so that the first playlist reaches back to the start.
        tokio::select! {
            biased;
            followed = self.follow_recording() => {
                if let Err(failure) = followed {
                    tracing::debug!(video = %self.video, %failure, "cannot follow a recording");
                }
            }
            () = feeding => {}
        }
    }

    async fn follow_takes(&self) {
        while let Some(mut take) = self.hub.next_take(self.video, self.quality.into()).await {
            let mut packager = Packager::new(take.opening.take.format.audio.clone());
            self.change(|window| window.begin_feed(&take.opening));

            while let Some(item) = take.next().await {
                if let Some(part) = packager.push(item) {
                    self.change(|window| window.push(part));
                }
            }
            self.change(Window::end_feed);
        }
    }

    async fn follow_recording(&self) -> Result<(), Failure> {
        let mut reader = RecordingReader::default();
        while lock(&self.last_request).elapsed() < IDLE_TIMEOUT {
            self.read_recording(&mut reader)?;
            sleep(POLL_INTERVAL).await;
        }
        Ok(())
    }

    fn read_recording(&self, reader: &mut RecordingReader) -> Result<(), Failure> {
        let state = self.hub.meta.local();
        let stream = state.view().stream(self.video)?.ok_or_else(no_such_file)?;

        let is_recorded = self.quality == Quality::Source;
        let segments =
            if is_recorded { reader.read_new(&state.view(), &stream)? } else { Vec::new() };
        if !segments.is_empty() {
            self.change(|window| {
                stream.takes.iter().for_each(|take| window.add_take(take));
                segments.into_iter().for_each(|segment| window.add_recorded(segment));
            });
        }

        if !stream.is_open() && !self.state.borrow().window.has_ended {
            self.change(|window| window.has_ended = !window.is_fed());
        }
        Ok(())
    }

    fn change(&self, change: impl FnOnce(&mut Window)) {
        self.state.send_modify(|state| {
            change(&mut state.window);
            state.whole.take();
            state.delta.take();
            state.without_parts.take();
        });
    }

    /// Waits until the window is so, or the stream has ended, or the time is over.
    async fn wait(&self, limit: Duration, is_ready: impl Fn(&Window) -> bool) {
        let is_over = |state: &EdgeState| is_ready(&state.window) || state.window.has_ended;
        if !is_over(&self.state.borrow()) {
            let _ = timeout(limit, self.state.subscribe().wait_for(is_over)).await;
        }
    }

    async fn wait_until_playable(&self) -> Result<(), Failure> {
        self.wait(START_TIMEOUT, Window::is_playable).await;
        if self.state.borrow().window.is_playable() {
            return Ok(());
        }
        Err(Failure::new(ErrorCode::Busy, "the stream is not currently available in this quality")
            .hint("try again in a moment"))
    }

    #[boxed]
    pub async fn multivariant(&self, media_url: &str) -> Result<String, Failure> {
        self.wait_until_playable().await?;
        playlist::multivariant(&self.state.borrow().window, media_url).ok_or_else(no_such_file)
    }

    /// The playlist, once it has the part that is `awaited`. While the publisher is away, it comes
    /// without that part, because an error would make players give up.
    #[boxed]
    pub async fn playlist(
        &self,
        awaited: Option<Place>,
        form: PlaylistForm,
    ) -> Result<Bytes, Failure> {
        self.wait_until_playable().await?;
        self.wait(HOLD_TIMEOUT, |window| awaited.is_none_or(|place| window.has_reached(place)))
            .await;

        let state = self.state.borrow();
        let written = match form {
            PlaylistForm::Whole => &state.whole,
            PlaylistForm::Delta => &state.delta,
            PlaylistForm::WithoutParts => &state.without_parts,
        };
        let playlist = MediaPlaylist { window: &state.window, form, date: rfc3339 };
        Ok(written.get_or_init(|| playlist.to_string().into()).clone())
    }

    #[boxed]
    pub async fn init(&self, ballot: Ballot) -> Result<Bytes, Failure> {
        self.find(|window| window.init(ballot)).await
    }

    #[boxed]
    pub async fn part(&self, place: Place) -> Result<Bytes, Failure> {
        let part = self.find(|window| window.part(place)).await?;
        self.hub.counters.hls_bytes.fetch_add(part.len() as u64, Relaxed);
        Ok(part)
    }

    #[boxed]
    pub async fn segment(&self, sequence: u64) -> Result<SegmentSource, Failure> {
        self.wait(HOLD_TIMEOUT, |window| window.next_place().sequence > sequence).await;
        let source = self.state.borrow().window.segment(sequence).ok_or_else(no_such_file)?;

        if let SegmentSource::Memory(bytes) = &source {
            self.hub.counters.hls_bytes.fetch_add(bytes.len() as u64, Relaxed);
        }
        Ok(source)
    }

    /// Looks for a file in the window. It waits, because the player's playlist may be of a gateway
    /// that is ahead of this one.
    async fn find(&self, find: impl Fn(&Window) -> Option<Bytes>) -> Result<Bytes, Failure> {
        self.wait(HOLD_TIMEOUT, |window| find(window).is_some()).await;
        find(&self.state.borrow().window).ok_or_else(no_such_file)
    }
}

fn no_such_file() -> Failure {
    Failure::new(ErrorCode::NotFound, "the stream has no such file").hint("reload the playlist")
}
