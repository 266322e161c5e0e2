//! Links between nodes that delay, lose or hold back data.
//!
//! A lost packet of a TCP connection arrives late, and everything behind it waits. A blocked
//! direction is silent, and neither side gets an error.

use std::{collections::VecDeque, fmt, net::SocketAddr, sync::Arc, time::Duration};

use bytes::{Bytes, BytesMut};
use futures::future::BoxFuture;
use tokio::{
    io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt, DuplexStream, duplex},
    net::TcpStream,
    time::{Instant, sleep, sleep_until},
};

use crate::connect::connection::LinkProxy;

/// How often a blocked link is checked again.
const POLL_INTERVAL: Duration = Duration::from_millis(10);
/// How long after it was lost a packet is sent again.
const RETRANSMIT_DELAY: Duration = Duration::from_millis(200);
const PACKET_BYTES: usize = 16 << 10;
/// Most bytes on the way in one direction.
const IN_FLIGHT_BYTES_MAX: usize = 4 << 20;

/// The faults of the link to one node.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct LinkFault {
    /// How much later everything arrives.
    pub delay: Duration,
    /// How many of a thousand packets are lost.
    pub loss_permille: u32,
    /// Whether nothing that this side sends arrives, or nothing that the other side sends.
    pub block_outgoing: bool,
    pub block_incoming: bool,
}

/// The current faults of this process's links. Asked again for every packet.
pub trait LinkFaults: fmt::Debug + Send + Sync {
    fn fault_for(&self, peer: SocketAddr) -> LinkFault;
}

impl<F: LinkFaults + 'static> LinkProxy for F {
    fn wait_until_reachable(&self, peer: SocketAddr) -> BoxFuture<'_, ()> {
        Box::pin(wait_while_blocked(self, peer, |fault| {
            fault.block_incoming || fault.block_outgoing
        }))
    }

    fn forward(self: Arc<Self>, peer: SocketAddr, stream: TcpStream) -> DuplexStream {
        let (near, far) = duplex(PACKET_BYTES);
        let (from_peer, to_peer) = stream.into_split();
        let (from_near, to_near) = tokio::io::split(far);
        tokio::spawn(forward(from_near, to_peer, peer, Arc::clone(&self), |fault| {
            fault.block_outgoing
        }));
        tokio::spawn(forward(from_peer, to_near, peer, self, |fault| fault.block_incoming));
        near
    }
}

async fn wait_while_blocked(
    faults: &impl LinkFaults,
    peer: SocketAddr,
    is_blocked: fn(&LinkFault) -> bool,
) {
    while is_blocked(&faults.fault_for(peer)) {
        sleep(POLL_INTERVAL).await;
    }
}

/// Forwards one direction until it ends.
async fn forward(
    mut from: impl AsyncRead + Unpin,
    mut to: impl AsyncWrite + Unpin,
    peer: SocketAddr,
    faults: Arc<impl LinkFaults>,
    is_blocked: fn(&LinkFault) -> bool,
) {
    let mut in_flight: VecDeque<(Instant, Bytes)> = VecDeque::new();
    let mut in_flight_bytes = 0;
    let mut has_ended = false;
    let mut arrives_at = Instant::now();
    let mut buffer = BytesMut::new();

    while !(has_ended && in_flight.is_empty()) {
        buffer.reserve(PACKET_BYTES);
        let next = in_flight.front().map(|(arrives_at, _)| *arrives_at);
        let may_read = !has_ended && in_flight_bytes < IN_FLIGHT_BYTES_MAX;
        tokio::select! {
            read = from.read_buf(&mut buffer), if may_read => match read {
                Ok(0) | Err(_) => has_ended = true,
                Ok(read) => {
                    in_flight_bytes += read;
                    // TCP keeps the order, so no packet arrives before an earlier one.
                    let due = Instant::now() + extra_delay(&faults.fault_for(peer));
                    arrives_at = arrives_at.max(due);
                    in_flight.push_back((arrives_at, buffer.split().freeze()));
                }
            },
            () = sleep_until(next.unwrap_or(arrives_at)), if next.is_some() => {
                let Some((_, packet)) = in_flight.pop_front() else { continue };
                wait_while_blocked(faults.as_ref(), peer, is_blocked).await;
                in_flight_bytes -= packet.len();
                if to.write_all(&packet).await.is_err() {
                    return;
                }
            }
        }
    }

    wait_while_blocked(faults.as_ref(), peer, is_blocked).await;
    let _ = to.shutdown().await;
}

/// How much later than over a good link this packet arrives.
fn extra_delay(fault: &LinkFault) -> Duration {
    let mut delay = fault.delay;
    // At most 999 of 1000 are lost, so that the loop ends. To lose everything, block the link.
    while rand::random_range(0..1_000) < fault.loss_permille.min(999) {
        delay += RETRANSMIT_DELAY;
    }
    delay
}

#[cfg(test)]
mod tests {
    use std::sync::Mutex;

    use tokio::{net::TcpListener, time::timeout};

    use super::*;

    /// Longer than any delivery over a good link takes.
    const LONG_WAIT: Duration = Duration::from_millis(300);

    #[derive(Debug, Default)]
    struct TestFaults(Mutex<LinkFault>);

    impl LinkFaults for TestFaults {
        fn fault_for(&self, _: SocketAddr) -> LinkFault {
            *self.0.lock().expect("no panic before")
        }
    }

    impl TestFaults {
        fn set(&self, fault: LinkFault) {
            *self.0.lock().expect("no panic before") = fault;
        }
    }

    /// A link to a server that answers every byte with the next number.
    async fn connect(faults: &Arc<TestFaults>) -> DuplexStream {
        let listener = TcpListener::bind(("127.0.0.1", 0)).await.expect("a loopback connection");
        let addr = listener.local_addr().expect("a loopback connection");
        tokio::spawn(async move {
            let (mut stream, _) = listener.accept().await.expect("a loopback connection");
            while let Ok(byte) = stream.read_u8().await {
                stream.write_u8(byte + 1).await.expect("a loopback connection");
            }
        });
        let stream = TcpStream::connect(addr).await.expect("a loopback connection");
        Arc::clone(faults).forward(addr, stream)
    }

    #[tokio::test]
    async fn data_held_back_by_a_cut_arrives_in_order() {
        let faults = Arc::new(TestFaults::default());
        let mut link = connect(&faults).await;
        link.write_u8(1).await.expect("a loopback connection");
        assert_eq!(link.read_u8().await.expect("a loopback connection"), 2);
        for cut in [
            LinkFault { block_outgoing: true, ..LinkFault::default() },
            LinkFault { block_incoming: true, ..LinkFault::default() },
        ] {
            faults.set(cut);
            link.write_all(&[10, 20, 30]).await.expect("a loopback connection");
            assert!(timeout(LONG_WAIT, link.read_u8()).await.is_err(), "{cut:?}");
            faults.set(LinkFault::default());
            let mut answers = [0; 3];
            link.read_exact(&mut answers).await.expect("a loopback connection");
            assert_eq!(answers, [11, 21, 31]);
        }
    }

    #[tokio::test]
    async fn delay_and_loss_apply_in_both_directions() {
        let faults = Arc::new(TestFaults::default());
        let mut link = connect(&faults).await;
        faults.set(LinkFault { delay: Duration::from_millis(40), ..LinkFault::default() });
        let began = Instant::now();
        link.write_u8(1).await.expect("a loopback connection");
        link.read_u8().await.expect("a loopback connection");
        assert!(began.elapsed() >= Duration::from_millis(80));
        faults.set(LinkFault { loss_permille: 1_000, ..LinkFault::default() });
        assert!(
            extra_delay(&faults.fault_for(([127, 0, 0, 1], 1).into())) < Duration::from_secs(3_600),
            "it arrives in the end"
        );
    }
}
