//! `--netem`: slows real connections down according to a network profile, for `vsctl lab
//! smart-vs-naive --real`.

use std::{
    collections::HashMap,
    io,
    net::{SocketAddr, ToSocketAddrs},
    sync::{Arc, Mutex},
    time::Duration,
};

use futures::future::BoxFuture;
use tokio::{
    io::{AsyncReadExt, AsyncWriteExt, DuplexStream, duplex},
    net::TcpStream,
    time::{Instant, sleep, sleep_until},
};
use vs_client::{
    connect::connection::{LinkProxy, inject_link_faults},
    read::video::VideoManifest,
};
use vs_core::sync::lock;
use vsplay_core::lab::network::Link;

const BLOCK_BYTES: usize = 16 << 10;
/// Timers fire late. A link makes up for this much.
const TIMER_SLACK: Duration = Duration::from_millis(5);

/// The link to each node, and the time at which it will have sent everything it was given.
#[derive(Debug)]
struct Links(HashMap<SocketAddr, Mutex<(Link, Instant)>>);

/// Assigns the links to the nodes in the order of their ids. This affects only connections that are
/// made from now on, which are those for chunks and pings.
pub(super) fn install(links: &[Link], manifest: &VideoManifest) {
    let mut nodes: Vec<_> = manifest.nodes.values().collect();
    nodes.sort_by_key(|node| node.id);

    // A node whose address does not resolve gets no link.
    let links = nodes.iter().zip(links.iter().cycle()).flat_map(|(node, link)| {
        node.addr
            .to_socket_addrs()
            .unwrap_or_default()
            .map(|addr| (addr, Mutex::new((link.clone(), Instant::now()))))
    });
    inject_link_faults(Arc::new(Links(links.collect())));
}

impl LinkProxy for Links {
    fn wait_until_reachable(&self, _: SocketAddr) -> BoxFuture<'_, ()> {
        Box::pin(async {})
    }

    fn forward(self: Arc<Self>, peer: SocketAddr, mut node: TcpStream) -> DuplexStream {
        let (near, mut far) = duplex(BLOCK_BYTES);
        tokio::spawn(async move {
            match self.0.get(&peer) {
                Some(link) => shape(link, far, node).await,
                None => tokio::io::copy_bidirectional(&mut far, &mut node).await.map(drop),
            }
        });
        near
    }
}

/// Forwards one connection. A request is delayed by the whole round trip, and its response by the
/// time that the bandwidth requires.
async fn shape(
    link: &Mutex<(Link, Instant)>,
    mut player: DuplexStream,
    mut node: TcpStream,
) -> io::Result<()> {
    let profile = lock(link).0.profile;
    let mut request = vec![0; BLOCK_BYTES];
    let mut answer = vec![0; BLOCK_BYTES];
    let mut connection_free = Instant::now();

    loop {
        tokio::select! {
            read = player.read(&mut request) => {
                let bytes @ 1.. = read? else { return Ok(()) };
                let round_trip = Duration::from_secs_f64(lock(link).0.round_trip_s());
                sleep(round_trip).await;
                node.write_all(&request[..bytes]).await?;
            }
            read = node.read(&mut answer), if profile.bandwidth_mbps > 0.0 => {
                let bytes @ 1.. = read? else { return Ok(()) };
                let sent = occupy(&mut lock(link).1, bytes, profile.bandwidth_mbps * 1e6);
                let carried = occupy(&mut connection_free, bytes, profile.connection_bps());
                sleep_until(sent.max(carried)).await;
                player.write_all(&answer[..bytes]).await?;
            }
        }
    }
}

/// Queues `bytes` on a line that is busy until `free`, and returns when they will have been sent.
fn occupy(free: &mut Instant, bytes: usize, rate_bps: f64) -> Instant {
    *free = (Instant::now() - TIMER_SLACK).max(*free)
        + Duration::from_secs_f64(bytes as f64 * 8.0 / rate_bps);
    *free
}
