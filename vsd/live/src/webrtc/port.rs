//! The UDP port, which passes each datagram to the connection that it is for.

use std::{
    collections::HashMap,
    io,
    net::SocketAddr,
    sync::{Arc, Mutex},
};

use nix::sys::socket::{setsockopt, sockopt};
use str0m::ice::StunMessage;
use tokio::{net::UdpSocket, sync::mpsc};
use uuid::Uuid;
use vs_core::sync::lock;
use vsd_base::boxed;

const ADDRESSES_OF_CONNECTION_MAX: usize = 16;
/// How many datagrams may wait for one connection. A keyframe of 1 MB fits.
const QUEUED_DATAGRAMS_MAX: usize = 1_024;
const DATAGRAM_BYTES_MAX: usize = 2_000;
/// The size that is asked for the socket's buffers. The kernel grants what `net.core.rmem_max` and
/// `wmem_max` allow.
const SOCKET_BUFFER_BYTES: usize = 8 << 20;

pub(super) type Datagram = (SocketAddr, Vec<u8>);

#[derive(Debug)]
pub(crate) struct UdpPort {
    pub(super) socket: UdpSocket,
    pub(crate) addr: SocketAddr,
    routes: Mutex<Routes>,
}

#[derive(Debug, Default)]
struct Routes {
    /// The connections by the user name in the checks of ICE, which only an admitted client was
    /// told.
    by_name: HashMap<String, Route>,
    by_addr: HashMap<SocketAddr, mpsc::Sender<Datagram>>,
}

#[derive(Debug)]
struct Route {
    id: Uuid,
    inbox: mpsc::Sender<Datagram>,
    addrs: Vec<SocketAddr>,
}

impl UdpPort {
    pub(crate) fn bind(addr: SocketAddr) -> io::Result<Arc<Self>> {
        let socket = std::net::UdpSocket::bind(addr)?;
        socket.set_nonblocking(true)?;
        setsockopt(&socket, sockopt::RcvBuf, &SOCKET_BUFFER_BYTES)?;
        setsockopt(&socket, sockopt::SndBuf, &SOCKET_BUFFER_BYTES)?;

        let addr = socket.local_addr()?;
        Ok(Arc::new(Self { socket: UdpSocket::from_std(socket)?, addr, routes: Mutex::default() }))
    }

    #[boxed]
    pub(crate) async fn serve(self: Arc<Self>) {
        let mut buffer = [0; DATAGRAM_BYTES_MAX];
        loop {
            // An error concerns one datagram, such as an earlier one that was not delivered.
            if let Ok((length, from)) = self.socket.recv_from(&mut buffer).await {
                self.route(
                    SocketAddr::new(from.ip().to_canonical(), from.port()),
                    &buffer[..length],
                );
            }
        }
    }

    fn route(&self, from: SocketAddr, datagram: &[u8]) {
        let Routes { by_name, by_addr } = &mut *lock(&self.routes);

        if !by_addr.contains_key(&from)
            && let Some(route) = ice_name(datagram).and_then(|name| by_name.get_mut(&name))
            && route.addrs.len() < ADDRESSES_OF_CONNECTION_MAX
        {
            route.addrs.push(from);
            by_addr.insert(from, route.inbox.clone());
        }
        if let Some(inbox) = by_addr.get(&from) {
            // A full queue loses datagrams, as a network does.
            let _ = inbox.try_send((from, datagram.to_vec()));
        }
    }

    pub(super) fn register(&self, id: Uuid, ice_name: String) -> mpsc::Receiver<Datagram> {
        let (inbox, datagrams) = mpsc::channel(QUEUED_DATAGRAMS_MAX);
        lock(&self.routes).by_name.insert(ice_name, Route { id, inbox, addrs: Vec::new() });
        datagrams
    }

    /// Ends a connection. Returns whether there was one.
    pub(crate) fn close(&self, id: Uuid) -> bool {
        let Routes { by_name, by_addr } = &mut *lock(&self.routes);
        let Some((_, route)) = by_name.extract_if(|_, route| route.id == id).next() else {
            return false;
        };
        for addr in route.addrs {
            by_addr.remove(&addr);
        }
        true
    }

    pub(crate) fn connections(&self) -> usize {
        lock(&self.routes).by_name.len()
    }
}

/// The user name in a check of ICE. This is all that is parsed of a stranger's datagram. A panic in
/// it must not close the port.
fn ice_name(datagram: &[u8]) -> Option<String> {
    let parse = || Some(StunMessage::parse(datagram).ok()?.split_username()?.0.to_owned());
    std::panic::catch_unwind(parse).ok()?
}
