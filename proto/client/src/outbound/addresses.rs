//! The addresses that an outside server may be reached at.
//!
//! No link-local address is connected to, since clouds hand out credentials there.

use std::{
    io,
    net::{IpAddr, Ipv6Addr, SocketAddr},
    time::Duration,
};

use tokio::{
    net::{TcpStream, lookup_host},
    time::timeout,
};
use vs_core::error::{ErrorCode, Failure};

const ADDRESS_TIMEOUT: Duration = Duration::from_secs(2);
/// The IPv6 address of the AWS instance metadata service. Unlike the IPv4 address, it is not link-local.
const AWS_METADATA_IP: Ipv6Addr = Ipv6Addr::new(0xfd00, 0xec2, 0, 0, 0, 0, 0, 0x254);

/// Chooses an allowed address of a server, for a library that connects by itself.
///
/// # Errors
/// When the name has no such address, or none of several answers.
pub async fn find_reachable_addr(host: &str, port: u16) -> Result<SocketAddr, Failure> {
    let unreachable = |error| {
        Failure::new(ErrorCode::OtherServer, format!("cannot connect to {host} port {port}"))
            .because(error)
    };
    match &allowed_addrs(lookup_host((host, port)).await.map_err(unreachable)?.collect())?[..] {
        [only] => Ok(*only),
        several => {
            connect_to_any(several).await.and_then(|tcp| tcp.peer_addr()).map_err(unreachable)
        }
    }
}

/// An address that drops packets, as broken IPv6 does, must leave time for the next one.
pub(super) async fn connect_to_any(addrs: &[SocketAddr]) -> io::Result<TcpStream> {
    let (last, earlier) = addrs.split_last().ok_or(io::ErrorKind::AddrNotAvailable)?;
    for addr in earlier {
        if let Ok(Ok(tcp)) = timeout(ADDRESS_TIMEOUT, TcpStream::connect(addr)).await {
            return Ok(tcp);
        }
    }
    TcpStream::connect(last).await
}

/// A name in a home network often has a link-local address beside its usual ones.
pub(super) fn allowed_addrs(mut resolved: Vec<SocketAddr>) -> Result<Vec<SocketAddr>, Failure> {
    let refusal = resolved.iter().find_map(|addr| check_not_link_local(addr.ip()).err());
    resolved.retain(|addr| check_not_link_local(addr.ip()).is_ok());
    match refusal {
        Some(refusal) if resolved.is_empty() => Err(refusal),
        _ => Ok(resolved),
    }
}

/// # Errors
/// For an address that is never connected to.
pub fn check_not_link_local(ip: IpAddr) -> Result<(), Failure> {
    let is_link_local = match ip.to_canonical() {
        IpAddr::V4(ip) => ip.is_link_local(),
        IpAddr::V6(ip) => ip.is_unicast_link_local() || ip == AWS_METADATA_IP,
    };
    if is_link_local {
        return Err(Failure::new(ErrorCode::Invalid, format!("{ip} is a link-local address"))
            .because("cloud providers serve machine credentials at these addresses")
            .hint("use a loopback, private or public address"));
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_is_reached_only_at_addresses_that_are_not_link_local() {
        let addrs = |list: &str| -> Vec<SocketAddr> {
            list.split(' ').map(|ip| SocketAddr::new(ip.parse().expect("an address"), 80)).collect()
        };

        assert!(allowed_addrs(addrs("169.254.7.7 ::ffff:169.254.7.7 fe80::1")).is_err());
        let mixed = allowed_addrs(addrs("fe80::1 192.168.1.9 127.0.0.1"));
        assert_eq!(mixed.ok(), Some(addrs("192.168.1.9 127.0.0.1")));
    }
}
