//! What the connections of all streams on this node share.

use std::{
    collections::BTreeMap,
    sync::{Arc, Mutex, OnceLock, Weak, atomic::AtomicU64},
    time::{Duration, Instant},
};

use jiff::{Timestamp, tz::TimeZone};
use serde::Deserialize;
use tokio::time::timeout;
use tokio_util::sync::CancellationToken;
use uuid::Uuid;
use vs_client::connect::channel::{Client, call};
use vs_core::{
    error::{ErrorCode, Failure},
    id::{Ballot, NodeId, VideoId},
    sync::lock,
};
use vs_wire::v1;
use vsd_base::{config::Config, system::wall_ms};
use vsd_cluster::DaemonHost;
use vsd_core_state::{
    access::caller::{Caller, check_token},
    meta::{
        ChannelCommand, Command, View,
        table::{
            ChannelRecord, Reason, Rejection, Response,
            streams::{Publisher, StreamRecord},
        },
    },
};
use vsd_library::ffmpeg::runner::FfmpegRunner;
use vsd_meta::Meta;

use crate::{feed::Feed, presence::Presence};

/// How often tasks look at the record of their stream.
pub(crate) const POLL_INTERVAL: Duration = Duration::from_millis(200);
const CONNECT_TIMEOUT: Duration = Duration::from_secs(2);
/// A publisher that has sent nothing for this long gives way to a new connection.
const GIVE_WAY_AFTER: Duration = Duration::from_secs(2);
/// How long a node may take to record the last seconds of a publisher that is released.
const FLUSH_TIMEOUT: Duration = Duration::from_secs(10);

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Quality {
    #[default]
    Source,
    Low,
}

impl Quality {
    pub fn name(self) -> &'static str {
        match self {
            Self::Source => "source",
            Self::Low => "low",
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Variant {
    pub(crate) quality: Quality,
    pub(crate) is_for_webrtc: bool,
}

impl From<Quality> for Variant {
    fn from(quality: Quality) -> Self {
        Self { quality, is_for_webrtc: false }
    }
}

/// When a node lets its publisher go.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Release {
    Now,
    IfSilent,
}

pub(crate) type TakeId = (VideoId, Ballot);

#[derive(Debug)]
pub struct Hub {
    pub config: Config,
    pub meta: Meta,
    pub host: Arc<DaemonHost>,
    pub ffmpeg: FfmpegRunner,
    pub(crate) presence: Arc<Presence>,
    pub(crate) counters: Counters,
    pub(crate) ingests: Mutex<BTreeMap<TakeId, Arc<IngestSession>>>,
    /// Relays and conversions, for as long as somebody reads them.
    pub(crate) feeds: Mutex<BTreeMap<(TakeId, Variant), Weak<Feed>>>,
}

#[derive(Debug, Default)]
pub(crate) struct Counters {
    pub(crate) received_bytes: AtomicU64,
    pub(crate) hls_bytes: AtomicU64,
    pub(crate) webrtc_bytes: AtomicU64,
    pub(crate) refused_publishers: AtomicU64,
    pub(crate) failed_publishers: AtomicU64,
}

/// A take that this node receives, until all of it is recorded.
#[derive(Debug)]
pub(crate) struct IngestSession {
    pub(crate) feed: Arc<Feed>,
    pub(crate) last_input: Mutex<Instant>,
    pub(crate) stopping: CancellationToken,
    pub(crate) stop_reason: OnceLock<Failure>,
    pub(crate) finished: CancellationToken,
}

impl IngestSession {
    pub(crate) fn new(feed: Arc<Feed>) -> Self {
        Self {
            feed,
            last_input: Instant::now().into(),
            stopping: CancellationToken::new(),
            stop_reason: OnceLock::new(),
            finished: CancellationToken::new(),
        }
    }

    /// Has its connection closed. The first reason counts.
    pub(crate) fn stop(&self, reason: Failure) {
        let _ = self.stop_reason.set(reason);
        self.stopping.cancel();
    }

    /// Why it has to end, once it has to.
    pub(crate) async fn stopped(&self) -> Failure {
        self.stopping.cancelled().await;
        self.stop_reason.get().cloned().unwrap_or_else(|| failure_of(Reason::StreamEnded))
    }

    pub(crate) fn silence(&self) -> Duration {
        lock(&self.last_input).elapsed()
    }
}

impl Hub {
    /// The record of a stream, by this node's state, so that viewers need no quorum.
    pub fn stream(&self, video: VideoId) -> Result<StreamRecord, Failure> {
        self.meta.local().view().stream(video)?.ok_or_else(|| failure_of(Reason::NoStream))
    }

    /// The stream of a channel that a publisher sends to now. A new one is named for this moment.
    pub(crate) async fn begin_in(&self, channel: &ChannelRecord) -> Result<VideoId, Failure> {
        let zone = self.config.node.time_zone().unwrap_or(TimeZone::UTC);
        let now = Timestamp::from_millisecond(wall_ms().cast_signed()).unwrap_or_default();
        let title =
            format!("{} {}", channel.name, zone.to_datetime(now).strftime("%Y-%m-%d %H:%M"));

        let begin =
            ChannelCommand::Begin { key: channel.key, video: VideoId(Uuid::new_v4()), title };
        match self.meta.propose(Command::channel(channel.id, begin)).await?.into_result()? {
            Response::Listed { video, .. } => Ok(video),
            _ => Err(Failure::new(ErrorCode::Internal, "the log did not return a stream")),
        }
    }

    /// The caller of a long connection, with the rights that it has now.
    pub(crate) fn as_of_now(&self, view: &View<'_>, caller: &Caller) -> Result<Caller, Failure> {
        let mut caller = caller.clone();
        match &mut caller {
            Caller::Token(holder) => {
                holder.token = check_token(holder.token_in(view)?, "token", wall_ms())?;
                holder.account = view
                    .account(holder.account.id)?
                    .ok_or_else(|| failure_of(Reason::NoAccount))?;
            }
            Caller::AuthDisabled if !self.meta.tls().is_open() => caller = Caller::Unauthenticated,
            _ => {}
        }
        Ok(caller)
    }

    pub(crate) async fn connect_to(&self, node: NodeId) -> Result<Client, Failure> {
        let record = self
            .meta
            .local()
            .view()
            .node(node)?
            .ok_or_else(|| failure_of(Reason::NoNode { node }))?;
        Client::connect(self.meta.connector(), &[record.spec.addr], CONNECT_TIMEOUT).await
    }

    pub fn is_up(&self, node: NodeId) -> bool {
        let cluster = self.meta.watch_cluster_state();
        cluster.borrow().nodes.iter().any(|info| info.id == node.0 && info.status().is_up())
    }

    /// Asks the node of a publisher to let it go, and returns whether it is gone and recorded.
    /// One at a node that does not answer counts as such. That is safe, because a new ballot shuts it out.
    pub(crate) async fn release(
        &self,
        video: VideoId,
        Publisher { node, ballot, .. }: Publisher,
        when: Release,
    ) -> bool {
        if node == self.meta.node() {
            return self.release_here((video, ballot), when).await;
        }

        let asking = async {
            let request = v1::ReleaseRequest {
                video: video.to_string(),
                ballot: ballot.0,
                force: when == Release::Now,
            };
            call(2 * FLUSH_TIMEOUT, self.connect_to(node).await?.live().release(request)).await
        };
        let node_is_silent = async {
            while self.is_up(node) {
                tokio::time::sleep(POLL_INTERVAL).await;
            }
        };
        tokio::select! {
            answer = Box::pin(asking) => answer.ok().is_none_or(|answer| answer.released),
            () = node_is_silent => true,
        }
    }

    pub(crate) async fn release_here(&self, take: TakeId, when: Release) -> bool {
        let Some(ingest) = lock(&self.ingests).get(&take).cloned() else { return true };

        // A publisher whose network has changed comes back before its old connection is known to be dead.
        if when == Release::IfSilent {
            let is_closed = timeout(GIVE_WAY_AFTER, ingest.stopping.cancelled()).await.is_ok();
            if !is_closed && ingest.silence() < GIVE_WAY_AFTER {
                return false;
            }
        }

        ingest.stop(Failure::new(ErrorCode::Fenced, "the server closed this connection"));
        timeout(FLUSH_TIMEOUT, ingest.finished.cancelled()).await.is_ok()
    }
}

pub(crate) fn failure_of(reason: Reason) -> Failure {
    Rejection::from(reason).into()
}

/// A failure as one line of text, which is all that a publisher gets.
pub(crate) fn in_one_line(Failure { what, why, hint, .. }: &Failure) -> String {
    Vec::from_iter([what].into_iter().chain(why).chain(hint).map(String::as_str)).join("; ")
}
