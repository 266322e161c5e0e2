//! The network addresses of this machine and of other hosts.

use std::{
    collections::BTreeSet,
    net::{IpAddr, ToSocketAddrs},
};

use nix::ifaddrs::getifaddrs;

/// Returns the addresses of this machine's interfaces, without those of loopback.
#[must_use]
pub fn own_addresses() -> BTreeSet<IpAddr> {
    let mut addresses = BTreeSet::new();
    for address in getifaddrs().into_iter().flatten().filter_map(|interface| interface.address) {
        addresses.extend(address.as_sockaddr_in().map(|it| IpAddr::V4(it.ip())));
        addresses.extend(address.as_sockaddr_in6().map(|it| IpAddr::V6(it.ip())));
    }
    addresses.retain(|ip| !ip.is_loopback());
    addresses
}

/// Returns the addresses of a host, or none if its name does not resolve. It blocks.
#[must_use]
pub fn addresses_of(host: &str) -> BTreeSet<IpAddr> {
    let resolved = (host.trim_matches(['[', ']']), 0).to_socket_addrs();
    resolved.into_iter().flatten().map(|addr| addr.ip().to_canonical()).collect()
}

/// Whether an address cannot be reached from the internet.
#[must_use]
pub fn is_private(ip: IpAddr) -> bool {
    match ip.to_canonical() {
        IpAddr::V4(ip) => {
            // VPNs such as Tailscale use the range of RFC 6598.
            let is_shared = matches!(ip.octets(), [100, 64..128, ..]);
            ip.is_private()
                || ip.is_loopback()
                || ip.is_link_local()
                || ip.is_documentation()
                || is_shared
        }
        IpAddr::V6(ip) => ip.is_loopback() || ip.is_unique_local() || ip.is_unicast_link_local(),
    }
}
