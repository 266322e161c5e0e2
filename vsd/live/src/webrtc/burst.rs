//! Sends the datagrams of a frame with one system call, which the kernel splits (`UDP_SEGMENT`).

use std::{
    io::{self, IoSlice},
    net::SocketAddr,
    os::fd::AsRawFd,
};

use nix::sys::socket::{ControlMessage, MsgFlags, SockaddrStorage, sendmsg};
use str0m::net::Transmit;
use tokio::{io::Interest, net::UdpSocket};

/// The most datagrams in one burst. They have to fit into 64 KB.
const DATAGRAMS_MAX: usize = 40;

/// Sends datagrams in bursts. It waits for room in this machine's buffer, but never for a client. A
/// datagram that fails is lost.
pub(super) async fn send_all(socket: &UdpSocket, mut rest: &[Transmit]) {
    while let Some(burst) = rest.split_off(..burst_length(rest)).filter(|burst| !burst.is_empty()) {
        let to = burst[0].destination;
        if burst.len() > 1
            && socket.async_io(Interest::WRITABLE, || send_at_once(socket, to, burst)).await.is_ok()
        {
            continue;
        }

        // Not every network device can split.
        for datagram in burst {
            let _ = socket.send_to(&datagram.contents, to).await;
        }
    }
}

/// How many of the first datagrams form a burst. All go to one address and have one length, except
/// that the last may be shorter.
fn burst_length(datagrams: &[Transmit]) -> usize {
    let Some(first) = datagrams.first() else { return 0 };
    let bytes = first.contents.len();
    let may_follow = |[before, next]: &&[Transmit; 2]| {
        before.contents.len() == bytes
            && next.contents.len() <= bytes
            && next.destination == first.destination
    };
    1 + datagrams.array_windows().take(DATAGRAMS_MAX - 1).take_while(may_follow).count()
}

fn send_at_once(socket: &UdpSocket, to: SocketAddr, burst: &[Transmit]) -> io::Result<usize> {
    let slices: Vec<_> = burst.iter().map(|datagram| IoSlice::new(&datagram.contents)).collect();
    let each = u16::try_from(slices[0].len()).map_err(io::Error::other)?;
    let split = [ControlMessage::UdpGsoSegments(&each)];
    Ok(sendmsg(
        socket.as_raw_fd(),
        &slices,
        &split,
        MsgFlags::empty(),
        Some(&SockaddrStorage::from(to)),
    )?)
}
