//! The connection to a node of a cluster, which can be cut for some of the other nodes.
//!
//! A node connects to others from the address that it listens on, so its link can tell them apart.
//! A cut has one direction, from one node to another; a partition is several cuts.

use std::{collections::HashMap, net::IpAddr, sync::Mutex, time::Duration};
use vs_core::sync::lock;

use super::tcp::{Access, Policy, TcpProxy};

/// What a sender that is cut off sees when it connects again. Its open connections freeze in any
/// case.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Cut {
    /// No response, as when packets are lost.
    Silent,
    /// Refused connections, as by a firewall.
    Refused,
}

/// A proxy in front of a node; ends when dropped.
#[derive(Debug)]
pub struct Link(TcpProxy<Cuts>);

#[derive(Debug, Default)]
struct Cuts(Mutex<HashMap<IpAddr, Cut>>);

impl Policy for Cuts {
    /// A cut ends no open connection, and a cluster has hundreds of idle ones, each with two
    /// threads.
    const IDLE_POLL: Duration = Duration::from_secs(1);
    /// All chunks between nodes pass here, and each piece wakes its receiver.
    const PIECE_BYTES: usize = 256 << 10;

    fn access(&self, sender: IpAddr, is_new: bool) -> Access {
        match lock(&self.0).get(&sender) {
            None => Access::Open,
            Some(Cut::Refused) if is_new => Access::Closed,
            Some(_) => Access::Frozen,
        }
    }
}

impl Link {
    /// A link without a target.
    #[must_use]
    pub fn new() -> Self {
        Self(TcpProxy::new(Cuts::default()))
    }

    #[must_use]
    pub fn addr(&self) -> &str {
        self.0.addr()
    }

    /// Forwards new connections to this address from now on.
    pub fn set_target(&self, target: &str) {
        self.0.set_target(target);
    }

    /// Stops everything from this sender, and every response to it.
    pub fn cut(&self, sender: IpAddr, how: Cut) {
        lock(&self.0.policy().0).insert(sender, how);
    }

    /// Removes all cuts. Bytes that were held back arrive late.
    pub fn restore(&self) {
        lock(&self.0.policy().0).clear();
    }
}

impl Default for Link {
    fn default() -> Self {
        Self::new()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::{
        io::{Read, Write},
        net::{Ipv4Addr, SocketAddr, TcpListener, TcpStream},
        thread,
    };

    /// Longer than a response takes on an open connection.
    const FROZEN_FOR: Duration = Duration::from_millis(300);

    /// A server that sends every byte back.
    fn echo() -> String {
        let listener = TcpListener::bind(("127.0.0.1", 0)).expect("a port is free");
        let addr = listener.local_addr().expect("the port is bound").to_string();
        thread::spawn(move || {
            for mut stream in listener.incoming().flatten() {
                thread::spawn(move || {
                    let mut byte = [0];
                    while matches!(stream.read(&mut byte), Ok(1)) && stream.write_all(&byte).is_ok()
                    {
                    }
                });
            }
        });
        addr
    }

    /// A connection from this address.
    fn connect(from: [u8; 4], to: &str) -> TcpStream {
        let to = to.parse().expect("it is an address");
        let connecting = async {
            let socket = tokio::net::TcpSocket::new_v4()?;
            socket.bind(SocketAddr::new(from.into(), 0))?;
            socket.connect(to).await?.into_std()
        };
        let runtime = tokio::runtime::Builder::new_current_thread()
            .enable_all()
            .build()
            .expect("the runtime starts");
        let stream = runtime.block_on(connecting).expect("it connects");
        stream.set_nonblocking(false).expect("the socket option exists");
        stream.set_read_timeout(Some(FROZEN_FOR)).expect("the socket option exists");
        stream
    }

    /// Whether a byte comes back; `None` when the connection has ended.
    fn answers(stream: &mut TcpStream, byte: u8) -> Option<bool> {
        stream.write_all(&[byte]).ok()?;
        let mut answer = [0];
        match stream.read(&mut answer) {
            Ok(0) => None,
            Ok(_) => Some(answer == [byte]),
            Err(error) => matches!(error.kind(), std::io::ErrorKind::WouldBlock).then_some(false),
        }
    }

    #[test]
    fn a_cut_sender_gets_no_answer_and_its_bytes_arrive_after_the_cut() {
        const ONE: [u8; 4] = [127, 0, 0, 10];
        const TWO: [u8; 4] = [127, 0, 0, 11];

        let link = Link::new();
        link.set_target(&echo());
        let mut one = connect(ONE, link.addr());
        let mut other = connect(TWO, link.addr());
        assert_eq!((answers(&mut one, 1), answers(&mut other, 1)), (Some(true), Some(true)));

        link.cut(IpAddr::V4(Ipv4Addr::from(ONE)), Cut::Silent);
        let mut late = connect(ONE, link.addr());
        assert_eq!(
            (answers(&mut one, 2), answers(&mut late, 2)),
            (Some(false), Some(false)),
            "a silent cut notifies nobody"
        );
        assert_eq!(answers(&mut other, 2), Some(true), "other senders are served");

        link.cut(IpAddr::V4(Ipv4Addr::from(ONE)), Cut::Refused);
        let mut refused = connect(ONE, link.addr());
        assert_eq!((answers(&mut one, 3), answers(&mut refused, 3)), (Some(false), None));

        link.restore();
        for (stream, sent) in [(&mut one, &[2, 3][..]), (&mut late, &[2])] {
            stream.set_read_timeout(None).expect("the socket option exists");
            let mut held = vec![0; sent.len()];
            stream.read_exact(&mut held).expect("the bytes that were held back arrive");
            assert_eq!(held, sent);
        }
    }
}
