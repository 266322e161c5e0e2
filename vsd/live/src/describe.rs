//! A stream as callers see it.

use hyper::Uri;
use vs_client::cli::flags::is_loopback;
use vs_core::{error::Failure, sync::lock};
use vs_wire::v1;
use vsd_base::{call::Call, system::wall_ms};
use vsd_core_state::{
    access::caller::Caller,
    meta::{
        View,
        table::{
            Role, Scope, VideoRecord,
            streams::{PUBLISHER_SILENCE_MS, StreamRecord, StreamState},
        },
    },
};
use vsd_library::videos::{describe::stream_state, find::asset_of};

use crate::{breaks, hub::in_one_line, ports::own_host, service::LiveService};

impl LiveService {
    /// Describes a stream, without its addresses.
    pub fn status(
        &self,
        view: &View<'_>,
        caller: &Caller,
        video: &VideoRecord,
        stream: &StreamRecord,
    ) -> Result<v1::Stream, Failure> {
        let asset = asset_of(view, video)?;
        let picture = stream.takes.last().map(|take| &take.format.video);
        let is_live = stream.state() == StreamState::Live;
        let now = view.cluster_time()?;
        let running_break = stream.called_break.filter(|it| breaks::is_running(it, now, wall_ms()));
        let is_recent = now < stream.last_active.plus_ms(PUBLISHER_SILENCE_MS);
        let node = stream
            .publisher
            .map(|publisher| publisher.node)
            .filter(|node| is_recent && self.hub.is_up(*node));

        let owner = if caller.has(Scope::Read) { view.owner(&video.access)? } else { None };
        let viewers = if stream.is_open() { self.viewers_of(stream) } else { 0 };
        Ok(v1::Stream {
            video: video.id.to_string(),
            title: video.title.clone(),
            state: stream_state(stream).into(),
            reconnecting: is_live && node.is_none(),
            viewers,
            peak_viewers: stream.peak_viewers.max(if is_live { viewers } else { 0 }),
            duration_ms: asset.duration_ms(),
            bytes: asset.bytes,
            width: picture.map_or(0, |picture| picture.width.into()),
            height: picture.map_or(0, |picture| picture.height.into()),
            node: node.map(|node| node.0),
            created_at_ms: video.created_ms,
            started_at_ms: stream.takes.first().map_or(0, |take| take.origin_ms),
            ended_at_ms: stream.ended_ms.unwrap_or(0),
            trouble: match &stream.trouble {
                Some(trouble) if caller.may_change(&video.access) => trouble.clone(),
                _ => String::new(),
            },
            takes: stream.takes.len() as u64,
            starts_at_ms: stream.schedule.starts_ms.unwrap_or(0),
            on_break: running_break.is_some(),
            break_ends_at_ms: running_break.and_then(|it| it.ends_ms).unwrap_or(0),
            channel: stream.schedule.channel.map(|id| id.to_string()).unwrap_or_default(),
            owner: owner.map(|account| account.name).unwrap_or_default(),
            ..v1::Stream::default()
        })
    }

    /// Describes a stream, with where to watch it, and for its owner where to send it.
    pub fn describe(
        &self,
        view: &View<'_>,
        call: &Call,
        video: &VideoRecord,
        stream: &StreamRecord,
    ) -> Result<v1::Stream, Failure> {
        let mut described = self.status(view, &call.caller, video, stream)?;
        described.base_url = self.base_url(call);
        described.grace_ms = view.grace_ms(&stream.schedule)?;

        if stream.is_open() && call.caller.may_change(&video.access) {
            described.rtmp_servers = self.rtmp_servers(call);
            described.warnings = self.warnings_for_publishers(&described.rtmp_servers);
        }
        Ok(described)
    }

    /// How many watch a stream at all nodes, by their last heartbeats.
    pub(crate) fn viewers_of(&self, stream: &StreamRecord) -> u64 {
        self.reports(|report| report.viewers.get(&stream.asset.0).copied()).iter().sum()
    }

    /// What is in the way of sending to these servers.
    pub(crate) fn warnings_for_publishers(&self, rtmp_servers: &[String]) -> Vec<String> {
        let mut warnings: Vec<_> = self.port_failures().iter().map(in_one_line).collect();
        warnings.extend(self.rtmp_warning(rtmp_servers.first()).map(str::to_owned));
        warnings
    }

    /// The URL that the addresses of a stream begin with. It is this node's, unless only another
    /// one has both roles that the addresses need.
    pub(crate) fn base_url(&self, call: &Call) -> String {
        let has_tls = self.hub.meta.tls().authority().is_some();
        let mut able = self.hub.meta.cluster_state().nodes;
        able.retain(|node| {
            node.status().is_up() && node.has_role(Role::Gateway) && node.has_role(Role::Live)
        });

        let is_able = self.has_role() && self.hub.config.node.roles.contains(&Role::Gateway);
        match able.first() {
            Some(other) if !is_able && self.hub.config.gateway.url.is_empty() => {
                format!("{}://{}", if has_tls { "https" } else { "http" }, other.addr)
            }
            _ => self.web_address.link_base(call, has_tls).url,
        }
    }

    pub fn rtmp_servers(&self, call: &Call) -> Vec<String> {
        let node = &self.hub.config.node;
        let own = self.hub.presence.rtmp_server();
        let others = self.reports(|report| {
            Some(report.rtmp_server.clone()).filter(|it| !it.is_empty() && *it != own)
        });

        // The name that the caller has used is also right behind a router, but not behind a proxy on loopback.
        let used = if node.listen.ip().is_unspecified() { call.host.as_ref() } else { None };
        let host = used.map_or_else(|| own_host(&self.hub), |used| used.host().to_owned());
        lock(&self.ports).rtmp_server(&self.hub, &host).into_iter().chain(others).collect()
    }

    /// Whether each other node that takes streams has told where.
    pub(crate) fn knows_ports_of_others(&self) -> bool {
        let cluster = self.hub.meta.watch_cluster_state().borrow().clone();
        let others = cluster.nodes.iter().filter(|node| node.id != self.hub.meta.node().0);
        others
            .filter(|node| node.status().is_up() && node.has_role(Role::Live))
            .all(|node| node.report.as_ref().is_some_and(|report| !report.rtmp_server.is_empty()))
    }

    fn rtmp_warning(&self, server: Option<&String>) -> Option<&'static str> {
        let Some(server) = server else { return Some("no node is listening for RTMP") };
        let url: Uri = server.parse().ok()?;

        if url.scheme_str() == Some("rtmps") && self.hub.meta.tls().public.is_none() {
            Some(
                "OBS does not trust this library's certificate: set gateway.certificate, or live.plain_rtmp on a home network",
            )
        } else if url.scheme_str() == Some("rtmp")
            && !is_loopback(url.host()?)
            && !self.hub.config.live.plain_rtmp
        {
            Some("RTMP from other machines requires TLS: set live.plain_rtmp")
        } else {
            None
        }
    }

    /// Something of the last heartbeat of each node that is up.
    fn reports<T>(&self, pick: impl Fn(&v1::NodeReport) -> Option<T>) -> Vec<T> {
        let cluster = self.hub.meta.watch_cluster_state().borrow().clone();
        let up = cluster.nodes.iter().filter(|node| node.status().is_up());
        up.filter_map(|node| pick(node.report.as_ref()?)).collect()
    }
}
