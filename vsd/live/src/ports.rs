//! The two ports of live streams. They are open only while a stream is scheduled or live.

use std::{
    io,
    net::{IpAddr, SocketAddr},
    ops::Range,
    sync::Arc,
    time::Duration,
};

use nix::ifaddrs::getifaddrs;
use tokio::{
    net::{TcpListener, lookup_host},
    time::timeout,
};
use tokio_util::task::AbortOnDropHandle;
use vs_client::cli::flags::is_loopback;
use vs_core::{
    error::{ErrorCode, Failure},
    sync::lock,
};
use vsd_base::supervisor::idle;

use crate::{hub::Hub, rtmp, webrtc::port::UdpPort};

/// The usual port, and those for further nodes on one machine.
const RTMP_PORTS: Range<u16> = 1935..1951;
const ANY_FREE_PORT: u16 = 0;
const CANDIDATES_MAX: usize = 8;
const LOOKUP_TIMEOUT: Duration = Duration::from_secs(2);

#[derive(Debug, Default)]
pub(crate) struct Ports {
    rtmp: Option<(u16, AbortOnDropHandle<()>)>,
    webrtc: Option<(Arc<UdpPort>, AbortOnDropHandle<()>)>,
    /// Why one of them is not open.
    pub(crate) failures: Vec<Failure>,
}

impl Ports {
    /// Opens those that are not open. A port that is taken is tried again with the next call.
    pub(crate) fn open(&mut self, hub: &Arc<Hub>) {
        let opened = [self.open_rtmp(hub), self.open_webrtc(hub)];
        let failures: Vec<_> = opened.into_iter().filter_map(Result::err).collect();
        for failure in failures.iter().filter(|failure| !self.failures.contains(failure)) {
            tracing::warn!(%failure, "cannot open a live streaming port; will retry");
        }

        self.failures = failures;
        let server = self.rtmp_server(hub, &own_host(hub));
        *lock(&hub.presence.rtmp_server) = server.unwrap_or_default();
    }

    pub(crate) fn close(&mut self, hub: &Hub) {
        *self = Self::default();
        lock(&hub.presence.rtmp_server).clear();
    }

    fn open_rtmp(&mut self, hub: &Arc<Hub>) -> Result<(), Failure> {
        let listen = |addr| {
            let listener = std::net::TcpListener::bind(addr)?;
            listener.set_nonblocking(true)?;
            Ok((listener.local_addr()?.port(), TcpListener::from_std(listener)?))
        };

        // The port of a server that has failed is opened again.
        self.rtmp.take_if(|(_, server)| server.is_finished());
        if self.rtmp.is_none() {
            let (port, listener) =
                bind(hub, "live.rtmp_port", hub.config.live.rtmp_port, RTMP_PORTS, listen)?;
            let serving = idle(rtmp::serve(hub.clone(), listener, rtmp::KEY_TIMEOUT));
            let server = tokio::spawn(hub.meta.supervisor().once("rtmp", serving));
            self.rtmp = Some((port, AbortOnDropHandle::new(server)));
        }
        Ok(())
    }

    fn open_webrtc(&mut self, hub: &Hub) -> Result<(), Failure> {
        if self.webrtc.is_none() {
            let usual = [hub.config.node.listen.port()];
            let port =
                bind(hub, "live.webrtc_port", hub.config.live.webrtc_port, usual, UdpPort::bind)?;
            let served = port.clone();
            let server =
                hub.meta.supervisor().restarting("webrtc", move || idle(served.clone().serve()));
            self.webrtc = Some((port, AbortOnDropHandle::new(tokio::spawn(server))));
        }
        Ok(())
    }

    /// Where a publisher sends to, if it reaches this node as `host`.
    pub(crate) fn rtmp_server(&self, hub: &Hub, host: &str) -> Option<String> {
        let (port, _) = self.rtmp.as_ref()?;
        let is_plain =
            is_loopback(host) || hub.config.live.plain_rtmp || hub.meta.tls().authority().is_none();
        Some(format!("{}://{host}:{port}/live", if is_plain { "rtmp" } else { "rtmps" }))
    }

    pub(crate) fn webrtc(&self) -> Option<Arc<UdpPort>> {
        self.webrtc.as_ref().map(|(port, _)| port.clone())
    }
}

/// The host at which this node's ports for streams are reached. A node on loopback may advertise a
/// proxy, which carries only its main port.
pub(crate) fn own_host(hub: &Hub) -> String {
    let node = &hub.config.node;
    match node.listen.ip() {
        IpAddr::V4(ip) if ip.is_loopback() => ip.to_string(),
        IpAddr::V6(ip) if ip.is_loopback() => format!("[{ip}]"),
        _ => node.advertised_host(),
    }
}

/// Binds the port that is configured under `key`. Without one, it takes a usual port, or else any.
fn bind<T>(
    hub: &Hub,
    key: &str,
    configured: u16,
    usual: impl IntoIterator<Item = u16>,
    bind: impl Fn(SocketAddr) -> io::Result<T>,
) -> Result<T, Failure> {
    let at = |port| SocketAddr::new(hub.config.node.listen.ip(), port);
    if configured == ANY_FREE_PORT
        && let Some(bound) = usual.into_iter().find_map(|port| bind(at(port)).ok())
    {
        return Ok(bound);
    }

    bind(at(configured)).map_err(|error| {
        Failure::new(ErrorCode::Conflict, format!("cannot listen on {}", at(configured)))
            .because(error)
            .hint(format!("free that port, or change {key}"))
    })
}

/// The addresses at which clients may reach the UDP port. A public name is looked up each time,
/// since the address of a home changes.
pub(crate) async fn webrtc_addresses(hub: &Hub) -> Vec<IpAddr> {
    let mut ips = Vec::new();
    let public = hub.config.live.public_address.as_str();
    if !public.is_empty() {
        ips.extend(look_up(public).await);
    }

    let listening = hub.config.node.listen.ip();
    if listening.is_unspecified() {
        match interface_addresses() {
            Ok(found) => ips.extend(found),
            // A sandbox may forbid the question, as a systemd unit without AF_NETLINK does.
            Err(error) => {
                tracing::debug!(%error, "cannot list the addresses of this machine");
                ips.extend(look_up(&hub.config.node.advertised_host()).await);
            }
        }
    } else {
        ips.push(listening);
    }

    // Some clients try only the first.
    ips.retain(|ip| ip.is_ipv4() || listening.is_ipv6());
    ips.sort_by_key(IpAddr::is_loopback);
    ips.truncate(CANDIDATES_MAX);
    ips
}

fn interface_addresses() -> nix::Result<Vec<IpAddr>> {
    let addresses = getifaddrs()?.filter_map(|interface| interface.address);
    let ips = addresses.filter_map(|addr| {
        let v4 = addr.as_sockaddr_in().map(|v4| IpAddr::from(v4.ip()));
        v4.or(addr.as_sockaddr_in6().map(|v6| v6.ip().into()))
    });
    Ok(ips.collect())
}

async fn look_up(host: &str) -> Vec<IpAddr> {
    let lookup = lookup_host((host.trim_matches(['[', ']']), 0));
    let Ok(Ok(found)) = timeout(LOOKUP_TIMEOUT, lookup).await else {
        tracing::warn!(host, "cannot look up an address for WebRTC");
        return Vec::new();
    };
    found.map(|addr| addr.ip()).collect()
}
