//! Follows the messages beside a video, and the recording of a live stream as it grows.

use std::{sync::Arc, time::Duration};

use tokio::sync::watch;
use tokio_util::task::AbortOnDropHandle;
use vs_client::{
    connect::{FailoverClient, session::ClientSession},
    read::video::VideoManifest,
    rpc,
};
use vs_core::error::{ErrorCode, Failure};
use vs_wire::v1;
use vsplay_core::event::{Event, GrownTrack};

use super::{
    outbox::Outbox,
    transfer::{EngineEvent, EventSender},
};

const LIVE_POLL: Duration = Duration::from_millis(300);
const COMMENTS_POLL: Duration = Duration::from_secs(3);
const CALL_TIMEOUT: Duration = Duration::from_secs(5);

#[derive(Debug)]
pub(crate) struct ChatSession {
    /// With all its messages, in the order of the video.
    pub(crate) chat: watch::Receiver<v1::Chat>,
    video: String,
    cluster: FailoverClient,
    outbox: Outbox,
    events: EventSender,
    _following: AbortOnDropHandle<()>,
}

impl ChatSession {
    pub(super) fn follow(
        cluster: FailoverClient,
        outbox: Outbox,
        manifest: Arc<VideoManifest>,
        events: EventSender,
    ) -> Self {
        let (sender, chat) = watch::channel(v1::Chat::default());
        let video = manifest.id.to_string();
        let request =
            v1::ReadChatRequest { video: video.clone(), after: 0, viewer: Some(rand::random()) };

        let follower = Follower {
            cluster: cluster.clone(),
            manifest,
            events: events.clone(),
            request,
            chat: sender,
        };
        Self {
            chat,
            video,
            cluster,
            outbox,
            events,
            _following: AbortOnDropHandle::new(tokio::spawn(follower.run())),
        }
    }

    /// Returns at once. A refusal comes as a notice.
    pub(crate) fn post(&self, text: String, position_ms: Option<u64>) {
        let name = std::env::var("USER").unwrap_or_default();
        let request = v1::PostMessageRequest {
            video: self.video.clone(),
            text,
            name,
            position_ms,
            dry_run: false,
        };
        let session = ClientSession::new(self.cluster.clone());
        let events = self.events.clone();
        let outbox = self.outbox.clone();

        self.outbox.send(async move {
            if let Err(failure) =
                session.mutate(CALL_TIMEOUT, request, rpc!(live.post_message)).await
            {
                let notice = EngineEvent::Notice(format!("not sent: {}", failure.what));
                if events.send(notice).await.is_err() {
                    outbox.report_at_exit(&format!("your message was not sent: {}", failure.what));
                }
            }
            session.close().await;
        });
    }
}

struct Follower {
    cluster: FailoverClient,
    /// The last one that the player was told of.
    manifest: Arc<VideoManifest>,
    events: EventSender,
    request: v1::ReadChatRequest,
    chat: watch::Sender<v1::Chat>,
}

impl Follower {
    async fn run(mut self) {
        loop {
            let is_live = self.manifest.video.stream().is_open();
            match Box::pin(self.poll(is_live)).await {
                Err(failure) if is_final(&failure) => {
                    // A recording plays without its messages.
                    if is_live {
                        let _ = self.events.send(EngineEvent::StreamLost(failure)).await;
                    }
                    return;
                }
                _ => tokio::time::sleep(if is_live { LIVE_POLL } else { COMMENTS_POLL }).await,
            }
        }
    }

    async fn poll(&mut self, is_live: bool) -> Result<(), Failure> {
        while self.read_page().await? {}

        let is_known = |it: &v1::Stream| {
            it.state().is_open() && it.duration_ms <= self.manifest.video.duration_ms
        };
        let has_changed = is_live && !self.chat.borrow().stream.as_ref().is_some_and(is_known);
        if has_changed { self.load_growth().await } else { Ok(()) }
    }

    /// Returns whether there are more.
    async fn read_page(&mut self) -> Result<bool, Failure> {
        let mut page = self
            .cluster
            .query(CALL_TIMEOUT, self.request.clone(), rpc!(live.read_chat))
            .await?
            .value;
        let is_hidden = !page.may_write && !page.may_moderate;
        let starts_over =
            self.request.after > 0 && (is_hidden || page.deleted != self.chat.borrow().deleted);
        let has_more = starts_over || page.has_more;

        self.request.after = if starts_over {
            0
        } else {
            page.messages.last().map_or(self.request.after, |last| last.number)
        };
        self.chat.send_modify(|chat| {
            chat.messages.append(&mut page.messages);
            if starts_over {
                chat.messages.clear();
            }
            chat.messages.sort_by_key(|message| message.position_ms);
            *chat = v1::Chat { messages: std::mem::take(&mut chat.messages), ..page };
        });
        Ok(has_more)
    }

    async fn load_growth(&mut self) -> Result<(), Failure> {
        let newer =
            VideoManifest::load_from(&self.cluster, &self.request.video, true, CALL_TIMEOUT)
                .await?;
        let mut tracks = Vec::new();

        for known in &self.manifest.tracks {
            // Another node may be behind the one that has answered before.
            let Some(track) = newer.track(&known.name).filter(|track| track.bytes >= known.bytes)
            else {
                return Ok(());
            };
            let mut parts = Vec::new();
            for no in (0..).take(track.parts.len()).skip(known.parts.len().saturating_sub(1)) {
                parts.push(newer.part(track, no).await?);
            }
            tracks.push(GrownTrack { track: track.clone(), parts });
        }

        let has_ended = !newer.video.stream().is_open();
        self.manifest = Arc::new(newer);
        let _ = self.events.send(EngineEvent::Event(Event::Grown { tracks, has_ended })).await;
        Ok(())
    }
}

fn is_final(failure: &Failure) -> bool {
    use ErrorCode::{Denied, NotFound, NotSupported, Unauthenticated};
    matches!(failure.code, Denied | NotFound | NotSupported | Unauthenticated)
}
