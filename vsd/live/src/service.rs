//! [`LiveService`], with the operations that carry media. The others are in `manage`, `channels` and
//! `chat`.

use std::{
    collections::BTreeMap,
    net::IpAddr,
    sync::{Arc, Mutex, atomic::Ordering::Relaxed},
    time::{Duration, Instant},
};

use futures::{Stream, future::join_all};
use uuid::Uuid;
use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
    id::{AccountId, AssetId, Ballot},
    sync::lock,
    token::Secret,
};
use vs_wire::v1;
use vsd_base::{
    boxed, call::Call, concurrency_limit::ConcurrencyLimit, config::Config, metrics::Metrics,
    poll::BEAT, web_address::WebAddress,
};
use vsd_cluster::DaemonHost;
use vsd_core_state::{
    access::{
        caller::Caller,
        limits::{RateLimit, address_group},
    },
    meta::table::{
        Reason, Role, VideoRecord,
        streams::{Publisher, StreamRecord, StreamState},
    },
};
use vsd_library::videos::find::{find_own_video, find_playable};
use vsd_meta::Meta;

use crate::{
    convert,
    edge::Edge,
    hub::{Hub, Quality, Release, failure_of},
    ports::{Ports, webrtc_addresses},
    presence::Presence,
    publication::Publication,
    relay,
    webrtc::{
        peer::{Peer, Side},
        whep::Viewer,
        whip,
    },
};

/// How many messages an account or a guest may post in that time, and how many all guests of one
/// address, such as those of a school.
pub(crate) const MESSAGE_BURST: u64 = 10;
pub(crate) const MESSAGE_BURST_OF_ADDRESS: u64 = 100;
pub(crate) const MESSAGE_PERIOD: Duration = Duration::from_secs(20);
/// Viewers over WebRTC: of a node, and of one address. Publishers do not count.
const VIEWERS_MAX: usize = 4_000;
const VIEWERS_OF_ADDRESS_MAX: usize = 250;

#[derive(Debug)]
pub struct LiveService {
    pub(crate) hub: Arc<Hub>,
    pub(crate) web_address: WebAddress,
    pub(crate) ports: Mutex<Ports>,
    pub(crate) message_rate: Mutex<RateLimit<Writer>>,
    pub(crate) message_rate_of_address: Mutex<RateLimit<Option<IpAddr>>>,
    pub began: Instant,
    /// By asset, so that a video that is trimmed is no longer played from what an edge has kept.
    edges: Mutex<BTreeMap<(AssetId, Quality), Arc<Edge>>>,
    viewers: ConcurrencyLimit<()>,
    viewers_of_address: ConcurrencyLimit<Option<IpAddr>>,
}

/// Whose messages count together.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Writer {
    Account(AccountId),
    /// With an address and the name that they have chosen.
    Guest(Option<IpAddr>, String),
}

/// The answer to an offer of WebRTC, and the id of its connection.
#[derive(Debug)]
pub struct Answer {
    pub id: Uuid,
    pub sdp: String,
}

impl Answer {
    fn of(peer: &mut Peer) -> Self {
        Self { id: peer.id, sdp: std::mem::take(&mut peer.answer) }
    }
}

impl LiveService {
    pub fn new(
        config: &Config,
        meta: Meta,
        host: Arc<DaemonHost>,
        presence: Arc<Presence>,
    ) -> Arc<Self> {
        let hub = Hub {
            config: config.clone(),
            meta,
            host,
            ffmpeg: convert::runner(config),
            presence,
            counters: Default::default(),
            ingests: Mutex::default(),
            feeds: Mutex::default(),
        };

        Arc::new(Self {
            hub: Arc::new(hub),
            web_address: WebAddress::new(config),
            ports: Mutex::default(),
            message_rate: RateLimit::new(MESSAGE_BURST, MESSAGE_PERIOD).into(),
            message_rate_of_address: RateLimit::new(MESSAGE_BURST_OF_ADDRESS, MESSAGE_PERIOD)
                .into(),
            began: Instant::now(),
            edges: Mutex::default(),
            viewers: ConcurrencyLimit::new(VIEWERS_MAX),
            viewers_of_address: ConcurrencyLimit::new(VIEWERS_OF_ADDRESS_MAX),
        })
    }

    /// Opens and closes the ports as streams and channels come and go, and counts viewers, for ever.
    #[boxed]
    pub async fn run(self: Arc<Self>) {
        let keep_ports = async {
            loop {
                self.update_ports();
                self.hub.meta.poller().next_poll(BEAT).await;
            }
        };
        tokio::join!(keep_ports, self.note_peaks());
    }

    pub fn has_role(&self) -> bool {
        self.hub.config.node.roles.contains(&Role::Live)
    }

    pub(crate) fn update_ports(&self) {
        // The state is read under the lock, so that an older one cannot close what a newer has opened.
        let mut ports = lock(&self.ports);
        let state = self.hub.meta.local();
        let view = state.view();
        let expects_publisher = view
            .open_streams()
            .and_then(|streams| Ok(!streams.is_empty() || view.has_any_channel()?));
        match expects_publisher {
            Ok(true) if self.has_role() => ports.open(&self.hub),
            Ok(_) => ports.close(&self.hub),
            Err(error) => tracing::debug!(%error, "cannot list live streams"),
        }
    }

    pub fn port_failures(&self) -> Vec<Failure> {
        lock(&self.ports).failures.clone()
    }

    /// Disconnects the publishers, and records what they have sent. They can go on at another node.
    #[boxed]
    pub async fn stop(&self) {
        lock(&self.ports).close(&self.hub);
        let takes = Vec::from_iter(lock(&self.hub.ingests).keys().copied());
        join_all(takes.into_iter().map(|take| self.hub.release_here(take, Release::Now))).await;
    }

    /// Finds a video that the caller may play. The leader is asked only about a video that this
    /// node does not know yet. Without a quorum that fails as unavailable: this replica may be
    /// behind, and a player gives up when it is told that its stream does not exist.
    pub(crate) async fn find_soon(
        &self,
        caller: &Caller,
        name: &str,
    ) -> Result<VideoRecord, Failure> {
        let found = find_playable(&self.hub.meta.local().view(), caller, name);
        match found {
            Ok(video) => Ok(video),
            Err(_) => find_playable(&self.hub.meta.read().await?.view(), caller, name),
        }
    }

    /// The HLS of a stream that has begun. It goes on working after the end, for those who are behind.
    pub async fn edge(
        self: &Arc<Self>,
        caller: &Caller,
        name: &str,
        quality: Quality,
        viewer: Option<u32>,
    ) -> Result<Arc<Edge>, Failure> {
        let video = self.find_soon(caller, name).await?;
        if let Some(viewer) = viewer {
            self.hub.presence.note_viewer(video.asset, viewer);
        }

        let key = (video.asset, quality);
        let mut edges = lock(&self.edges);
        if let Some(edge) = edges.get(&key) {
            *lock(&edge.last_request) = Instant::now();
            return Ok(edge.clone());
        }
        if self.hub.stream(video.id)?.state() == StreamState::Scheduled {
            return Err(Failure::new(ErrorCode::NotFound, "the stream has not started")
                .hint("try again once it is live"));
        }

        let edge = Arc::new(Edge::new(self.hub.clone(), video.id, quality));
        edges.insert(key, edge.clone());
        tokio::spawn(self.clone().run_edge(key, edge.clone()));
        Ok(edge)
    }

    async fn run_edge(self: Arc<Self>, key: (AssetId, Quality), edge: Arc<Edge>) {
        edge.run().await;
        lock(&self.edges).remove(&key);
    }

    /// WHIP for whoever has the key.
    #[boxed]
    pub async fn publish_with_key(&self, key: &str, offer: &str) -> Result<Answer, Failure> {
        self.publish(Secret::parse(key).map(|key| key.hash()), None, offer).await
    }

    /// WHIP for a caller who may change the stream, and so could make a new key anyway.
    #[boxed]
    pub async fn publish_own(
        &self,
        caller: &Caller,
        name: &str,
        offer: &str,
    ) -> Result<Answer, Failure> {
        let video = find_own_video(&self.hub.meta.read().await?.view(), caller, name)?;
        let stream = Some(self.hub.stream(video.id)?).filter(StreamRecord::is_open);
        let key = stream.ok_or_else(|| failure_of(Reason::StreamEnded))?.key;
        self.publish(Some(key), Some(caller.clone()), offer).await
    }

    async fn publish(
        &self,
        key: Option<Hash>,
        caller: Option<Caller>,
        offer: &str,
    ) -> Result<Answer, Failure> {
        // The key comes first, so that no stranger's offer is parsed (SEC-1).
        let publication = Publication::begin(&self.hub, key, caller).await?;
        let mut peer = self.accept(Side::Publisher, offer).await?;

        let answer = Answer::of(&mut peer);
        tokio::spawn(whip::receive(peer, publication));
        Ok(answer)
    }

    /// WHEP. A viewer of a scheduled stream stays connected until it begins.
    #[boxed]
    pub async fn watch(
        &self,
        Call { caller, from, .. }: &Call,
        name: &str,
        quality: Quality,
        number: u32,
        offer: &str,
    ) -> Result<Answer, Failure> {
        let VideoRecord { id: video, asset, .. } = self.find_soon(caller, name).await?;
        if !self.hub.stream(video)?.is_open() {
            return Err(Failure::new(ErrorCode::Conflict, "the stream has ended")
                .hint("watch the recording over HLS"));
        }
        let Some(slots) =
            self.viewers.count(()).zip(self.viewers_of_address.count(from.map(address_group)))
        else {
            let what = "too many WebRTC viewers on this node or from your IP address";
            return Err(Failure::new(ErrorCode::Busy, what).hint("watch over HLS"));
        };

        let mut peer = self.accept(Side::Viewer, offer).await?;
        let answer = Answer::of(&mut peer);
        let viewer =
            Viewer { hub: self.hub.clone(), caller: caller.clone(), video, asset, quality, number };
        tokio::spawn(async move {
            viewer.send(peer).await;
            drop(slots);
        });
        Ok(answer)
    }

    async fn accept(&self, side: Side, offer: &str) -> Result<Peer, Failure> {
        self.update_ports();
        let port = lock(&self.ports).webrtc().ok_or_else(|| {
            let why = if self.has_role() {
                "its UDP port is in use"
            } else {
                "it does not have the live role"
            };
            Failure::new(ErrorCode::NotSupported, "WebRTC is not available on this node")
                .because(why)
        })?;
        Peer::accept(port, &webrtc_addresses(&self.hub).await, side, offer)
    }

    /// Ends a connection of WebRTC. Returns whether there was one.
    pub fn hang_up(&self, id: Uuid) -> bool {
        lock(&self.ports).webrtc().is_some_and(|port| port.close(id))
    }

    /// Sends the feed of a take to another node, which has viewers for it.
    pub(crate) async fn relay(
        &self,
        request: v1::RelayRequest,
    ) -> Result<impl Stream<Item = v1::Relayed> + use<>, Failure> {
        let gone = || failure_of(Reason::PublisherReplaced);
        let video = request.video.parse().map_err(|_| gone())?;
        let is_meant =
            |it: &Publisher| it.ballot.0 == request.ballot && it.node == self.hub.meta.node();
        let publisher = self.hub.stream(video)?.publisher.filter(is_meant).ok_or_else(gone)?;

        let quality = if request.low_quality { Quality::Low } else { Quality::Source };
        let feed = self.hub.feed(video, publisher, quality.into()).ok_or_else(gone)?;
        Ok(relay::send(feed.read().await.ok_or_else(gone)?))
    }

    /// Lets a publisher of this node go, because another node asks for it.
    #[boxed]
    pub(crate) async fn release(
        &self,
        request: v1::ReleaseRequest,
    ) -> Result<v1::ReleaseResponse, Failure> {
        let video = request.video.parse().map_err(|_| failure_of(Reason::NoStream))?;
        let when = if request.force { Release::Now } else { Release::IfSilent };
        Ok(v1::ReleaseResponse {
            released: self.hub.release_here((video, Ballot(request.ballot)), when).await,
        })
    }

    pub fn metrics(&self, to: &mut Metrics) {
        let Hub { meta, presence, counters, ingests, .. } = &*self.hub;
        let streams = meta.local().view().open_streams().unwrap_or_default();
        let count = |state| streams.iter().filter(|stream| stream.state() == state).count() as u64;
        let by_state =
            [("scheduled", count(StreamState::Scheduled)), ("live", count(StreamState::Live))];
        to.by("state", "live_streams", "Scheduled and live streams in the cluster.", by_state);
        let channels = meta.local().view().channels().unwrap_or_default();
        to.total("live_channels", "Channels in the cluster.", channels.len() as u64);

        let connections = lock(&self.ports).webrtc().map_or(0, |port| port.connections());
        to.total(
            "live_publishers",
            "Streams being published to this node.",
            lock(ingests).len() as u64,
        );
        to.total("live_viewers", "Live viewers on this node.", presence.viewers().values().sum());
        to.total(
            "live_webrtc_connections",
            "WebRTC connections of publishers and viewers.",
            connections as u64,
        );

        let sent = [
            ("hls", counters.hls_bytes.load(Relaxed)),
            ("webrtc", counters.webrtc_bytes.load(Relaxed)),
        ];
        to.by("protocol", "live_sent_bytes_total", "Live stream bytes served from memory.", sent);
        to.total(
            "live_received_bytes_total",
            "Media bytes received from publishers.",
            counters.received_bytes.load(Relaxed),
        );

        let errors = [
            ("refused", counters.refused_publishers.load(Relaxed)),
            ("disconnected", counters.failed_publishers.load(Relaxed)),
        ];
        to.by(
            "outcome",
            "live_publisher_errors_total",
            "Publishers that were refused, or disconnected by an error.",
            errors,
        );
    }
}
