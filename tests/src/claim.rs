//! Ports and names that only one test uses at a time. Tests run in many processes at once, so a
//! mutex would not do.
//!
//! A claim is a socket in Linux's abstract namespace: it needs no file, and it ends with its
//! process.

use std::{
    net::{Ipv4Addr, TcpListener},
    ops::Range,
    os::{
        linux::net::SocketAddrExt,
        unix::net::{SocketAddr, UnixDatagram},
    },
    sync::Mutex,
};
use vs_core::sync::lock;

use crate::wait::wait_for;

/// The ports that tests may claim. They are below the kernel's ephemeral ports, so that no outgoing connection takes the port of a
/// node that is down, and below those of the stored clusters in `tests/fixtures`.
const PORTS: Range<u16> = 10_000..17_000;

/// The right to use something, until this is dropped.
#[derive(Debug)]
pub struct Claim {
    _socket: UnixDatagram,
}

impl Claim {
    /// Waits until no other test has claimed this name.
    #[must_use]
    pub fn wait_for(name: &str) -> Self {
        wait_for(&format!("another test to release {name}"), || Self::try_take(name))
    }

    fn try_take(name: &str) -> Option<Self> {
        let addr =
            SocketAddr::from_abstract_name(format!("vs-test {name}")).expect("the name is short");
        UnixDatagram::bind_addr(&addr).ok().map(|socket| Self { _socket: socket })
    }
}

/// A port that is free on every address.
#[must_use]
pub fn free_port() -> u16 {
    free_ports(1)
}

/// The first of so many consecutive ports that are free on every address. No test gets them again
/// while this process lives, so a node that is down for a moment keeps its port.
#[must_use]
pub fn free_ports(count: u16) -> u16 {
    static CLAIMS: Mutex<Vec<Claim>> = Mutex::new(Vec::new());

    let claim_if_free = |port: u16| {
        let claim = Claim::try_take(&format!("port {port}"))?;
        TcpListener::bind((Ipv4Addr::UNSPECIFIED, port)).is_ok().then_some(claim)
    };

    // Each process begins elsewhere. Otherwise a node would get the port of one that has just
    // ended, and with it the late calls of that test's clients.
    let firsts = PORTS.start..PORTS.end - count;
    let own_offset = std::process::id() as usize * 97 % firsts.len();

    for first in firsts.clone().cycle().skip(own_offset).take(firsts.len()) {
        if let Some(claims) = (first..first + count).map(claim_if_free).collect::<Option<Vec<_>>>()
        {
            lock(&CLAIMS).extend(claims);
            return first;
        }
    }
    panic!("no {count} consecutive ports of {PORTS:?} are free");
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_port_is_given_out_once_although_nobody_listens_on_it() {
        let first = free_ports(3);
        let next = free_port();

        assert!(!(first..first + 3).contains(&next), "{next} was given out with {first}");
        assert!(Claim::try_take(&format!("port {next}")).is_none(), "other processes can take it");
    }
}
