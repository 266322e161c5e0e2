//! A TCP proxy whose [`Policy`] decides which connections pass, and when.

use std::{
    fmt::Debug,
    io::{ErrorKind, Read, Write},
    net::{IpAddr, Shutdown, TcpListener, TcpStream},
    sync::{
        Arc, Mutex,
        atomic::{AtomicBool, Ordering},
    },
    thread,
    time::Duration,
};
use vs_core::sync::lock;

/// How often frozen connections check whether that has changed.
const POLL: Duration = Duration::from_millis(20);

/// What happens to a connection now.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Access {
    Open,
    /// No bytes pass, and neither side is notified.
    Frozen,
    Closed,
}

pub(super) trait Policy: Debug + Send + Sync + 'static {
    /// How often an idle connection checks whether it has to end.
    const IDLE_POLL: Duration = POLL;
    /// Bytes forwarded at a time; few, so that a policy applies at once.
    const PIECE_BYTES: usize = 16 << 10;

    /// What happens to a connection from this address.
    fn access(&self, sender: IpAddr, is_new: bool) -> Access;
    /// Called before a piece is forwarded, which it may change. `first` is the first piece of its
    /// connection, which shows the protocol.
    fn forwards(&self, _piece: &mut [u8], _first: &[u8], _is_request: bool) {}
}

/// A listening proxy; ends when dropped.
#[derive(Debug)]
pub(super) struct TcpProxy<P: Policy> {
    addr: String,
    shared: Arc<Shared<P>>,
}

#[derive(Debug)]
struct Shared<P> {
    policy: P,
    target: Mutex<String>,
    is_closed: AtomicBool,
}

impl<P: Policy> TcpProxy<P> {
    /// Listens on a free port; has no target yet.
    pub(super) fn new(policy: P) -> Self {
        let listener = TcpListener::bind(("127.0.0.1", 0)).expect("a port is free");
        let addr = listener.local_addr().expect("the port is bound").to_string();
        let shared = Arc::new(Shared {
            policy,
            target: Mutex::default(),
            is_closed: AtomicBool::new(false),
        });
        let proxy = Self { addr, shared: shared.clone() };
        thread::spawn(move || {
            while !shared.is_closed() {
                match listener.accept() {
                    Ok((client, sender)) => {
                        let shared = shared.clone();
                        thread::spawn(move || shared.serve(client, sender.ip()));
                    }
                    Err(_) => thread::sleep(POLL),
                }
            }
        });
        proxy
    }

    pub(super) fn addr(&self) -> &str {
        &self.addr
    }

    pub(super) fn policy(&self) -> &P {
        &self.shared.policy
    }

    /// Forwards new connections to this address from now on.
    pub(super) fn set_target(&self, target: &str) {
        target.clone_into(&mut lock(&self.shared.target));
    }
}

impl<P: Policy> Drop for TcpProxy<P> {
    fn drop(&mut self) {
        self.shared.is_closed.store(true, Ordering::SeqCst);

        // The listener sees this only once it has accepted a connection.
        let _ = TcpStream::connect(&self.addr);
    }
}

impl<P: Policy> Shared<P> {
    fn is_closed(&self) -> bool {
        self.is_closed.load(Ordering::SeqCst)
    }

    /// Serves one connection until it ends.
    fn serve(self: Arc<Self>, client: TcpStream, sender: IpAddr) {
        if self.await_access(sender, true) == Access::Closed {
            return;
        }
        let target = lock(&self.target).clone();
        let Ok(node) = TcpStream::connect(target) else { return };
        let _ = client.set_nodelay(true).and(node.set_nodelay(true));
        let client = Arc::new(client);
        let node = Arc::new(node);
        let answers = (self.clone(), node.clone(), client.clone());
        thread::spawn(move || {
            let (shared, node, client) = answers;
            shared.forward(&node, &client, sender, false);
        });
        self.forward(&client, &node, sender, true);
    }

    /// Forwards bytes in one direction.
    fn forward(&self, mut from: &TcpStream, mut to: &TcpStream, sender: IpAddr, is_request: bool) {
        let _ = from.set_read_timeout(Some(P::IDLE_POLL));
        let mut buffer = vec![0; P::PIECE_BYTES];
        let mut first = Vec::new();

        loop {
            if self.await_access(sender, false) == Access::Closed {
                let _ = from.shutdown(Shutdown::Both);
                let _ = to.shutdown(Shutdown::Both);
                return;
            }

            let read = match from.read(&mut buffer) {
                Ok(0) => break,
                Ok(read) => read,
                Err(error)
                    if matches!(error.kind(), ErrorKind::WouldBlock | ErrorKind::TimedOut) =>
                {
                    continue;
                }
                Err(_) => break,
            };
            let piece = &mut buffer[..read];
            if first.is_empty() {
                first = piece.to_vec();
            }

            // bytes that were read before the connection froze are held back too
            if self.await_access(sender, false) == Access::Closed {
                continue;
            }
            self.policy.forwards(piece, &first, is_request);
            if to.write_all(piece).is_err() {
                break;
            }
        }

        let _ = to.shutdown(Shutdown::Write);
    }

    /// Waits until a connection is open or has to end.
    fn await_access(&self, sender: IpAddr, mut is_new: bool) -> Access {
        loop {
            match self.policy.access(sender, is_new) {
                _ if self.is_closed() => return Access::Closed,
                Access::Frozen => {
                    thread::sleep(POLL);
                    is_new = false;
                }
                access => return access,
            }
        }
    }
}
