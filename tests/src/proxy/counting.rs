//! A proxy that counts the bytes between clients and a node, and can cut them off.
//!
//! A node that advertises the proxy's address is reached through it by every client, so a test can
//! tell how much was sent again and can take the node away in the middle of a transfer.

use std::{
    net::IpAddr,
    sync::atomic::{AtomicBool, AtomicU64, Ordering},
};

use super::tcp::{Access, Policy, TcpProxy};
use crate::wait::wait_for;

/// The first bytes of every HTTP/2 connection, and so of every gRPC one.
const HTTP2_PREFACE: &[u8] = b"PRI * HTTP/2.0";
/// A longer piece of a response ends in its body.
const HTTP_HEAD_BYTES_MAX: usize = 4_096;

/// A counting TCP proxy; ends when dropped.
#[derive(Debug)]
pub struct Proxy(TcpProxy<Counters>);

#[derive(Debug)]
struct Counters {
    /// Bytes that clients sent on gRPC connections.
    calls_sent: AtomicU64,
    /// Bytes that the node answered, on any connection.
    answered: AtomicU64,
    /// Connections are cut when `answered` reaches this.
    cut_after: AtomicU64,
    is_cut: AtomicBool,
    /// Whether a cut holds bytes back, instead of closing connections.
    freezes: AtomicBool,
    /// A bit is flipped in the next long piece of a response of HTTP/1.
    damages_next_chunk: AtomicBool,
}

impl Policy for Counters {
    fn access(&self, _: IpAddr, _: bool) -> Access {
        if !self.is_cut.load(Ordering::SeqCst) {
            Access::Open
        } else if self.freezes.load(Ordering::SeqCst) {
            Access::Frozen
        } else {
            Access::Closed
        }
    }

    fn forwards(&self, piece: &mut [u8], first: &[u8], is_request: bool) {
        let bytes = piece.len() as u64;
        if !is_request
            && first.starts_with(b"HTTP/1.1")
            && piece.len() > HTTP_HEAD_BYTES_MAX
            && self.damages_next_chunk.swap(false, Ordering::SeqCst)
        {
            piece[piece.len() - 1] ^= 1;
        }

        if !is_request {
            let answered = self.answered.fetch_add(bytes, Ordering::SeqCst) + bytes;
            if answered >= self.cut_after.load(Ordering::SeqCst) {
                self.is_cut.store(true, Ordering::SeqCst);
            }
        } else if first.starts_with(HTTP2_PREFACE) {
            self.calls_sent.fetch_add(bytes, Ordering::SeqCst);
        }
    }
}

impl Proxy {
    /// A proxy without a target.
    #[must_use]
    pub fn new() -> Self {
        Self(TcpProxy::new(Counters {
            calls_sent: AtomicU64::new(0),
            answered: AtomicU64::new(0),
            cut_after: AtomicU64::new(u64::MAX),
            is_cut: AtomicBool::new(false),
            freezes: AtomicBool::new(false),
            damages_next_chunk: AtomicBool::new(false),
        }))
    }

    #[must_use]
    pub fn addr(&self) -> &str {
        self.0.addr()
    }

    /// Forwards new connections to this address from now on.
    pub fn set_target(&self, target: &str) {
        self.0.set_target(target);
    }

    /// Bytes that clients sent on gRPC connections so far.
    #[must_use]
    pub fn calls_sent(&self) -> u64 {
        self.0.policy().calls_sent.load(Ordering::SeqCst)
    }

    /// Bytes that the node has answered so far.
    #[must_use]
    pub fn answered(&self) -> u64 {
        self.0.policy().answered.load(Ordering::SeqCst)
    }

    /// Waits until clients have sent so many bytes on gRPC connections.
    pub fn await_calls_sent(&self, bytes: u64) {
        wait_for("clients to send bytes", || (self.calls_sent() >= bytes).then_some(()));
    }

    /// Cuts every connection, and refuses new ones, once the node has answered so many more bytes.
    pub fn cut_after(&self, more: u64) {
        let counters = self.0.policy();
        counters.cut_after.store(counters.answered.load(Ordering::SeqCst) + more, Ordering::SeqCst);
    }

    /// Like [`Self::cut_after`], but the connections stay open, and carry nothing until they are restored.
    pub fn freeze_after(&self, more: u64) {
        self.0.policy().freezes.store(true, Ordering::SeqCst);
        self.cut_after(more);
    }

    /// Flips a bit in the next chunk that the node sends, if that is not a very short one.
    pub fn damage_next_chunk(&self) {
        self.0.policy().damages_next_chunk.store(true, Ordering::SeqCst);
    }

    #[must_use]
    pub fn is_cut(&self) -> bool {
        self.0.policy().is_cut.load(Ordering::SeqCst)
    }

    /// Accepts connections again.
    pub fn restore(&self) {
        self.0.policy().cut_after.store(u64::MAX, Ordering::SeqCst);
        self.0.policy().is_cut.store(false, Ordering::SeqCst);
        self.0.policy().freezes.store(false, Ordering::SeqCst);
    }
}

impl Default for Proxy {
    fn default() -> Self {
        Self::new()
    }
}
