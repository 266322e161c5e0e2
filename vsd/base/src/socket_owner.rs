//! Asks the kernel which user owns the other end of a TCP connection within this machine.
//!
//! `sock_diag` finds one socket in microseconds. Some sandboxes and small kernels do not have it. There the socket is looked
//! up in `/proc/net/tcp`, which takes as long as listing all of them.
//!
//! Invariant: a socket that no process holds has no owner. The kernel reports such a socket as root's, and anybody could
//! make one by sending a request and closing at once.

use std::{
    fs, io,
    net::{IpAddr, SocketAddr},
    os::fd::AsRawFd,
};

use nix::{
    sys::socket::{AddressFamily, MsgFlags, SockFlag, SockProtocol, SockType, recv, send, socket},
    unistd::Uid,
};

// These have the names and the values of Linux, in the widths that the request has for them.
const SOCK_DIAG_BY_FAMILY: u16 = 20;
const NLM_F_REQUEST: u16 = 1;
const AF_INET: u8 = 2;
const AF_INET6: u8 = 10;
const IPPROTO_TCP: u8 = 6;
/// The length of `nlmsghdr` and `inet_diag_req_v2`.
const REQUEST_BYTES: u32 = 72;
/// Where a response has its type, and the fields of `inet_diag_msg`.
const TYPE_AT: usize = 4;
const STATE_AT: usize = 17;
const UID_AT: usize = 80;
const INODE_AT: usize = 84;
const TCP_LISTEN: u8 = 10;

/// Returns the user whose socket is connected from `client` to `server`. This blocks.
pub fn socket_owner(client: SocketAddr, server: SocketAddr) -> Option<Uid> {
    let [client, server] = [client, server].map(canonical);
    ask_sock_diag(client, server).unwrap_or_else(|_| search_proc(client, server))
}

fn canonical(address: SocketAddr) -> SocketAddr {
    SocketAddr::new(address.ip().to_canonical(), address.port())
}

fn ask_sock_diag(client: SocketAddr, server: SocketAddr) -> io::Result<Option<Uid>> {
    let kernel = socket(
        AddressFamily::Netlink,
        SockType::Datagram,
        SockFlag::SOCK_CLOEXEC,
        SockProtocol::NetlinkSockDiag,
    )?;
    send(kernel.as_raw_fd(), &diag_request(client, server), MsgFlags::empty())?;

    // The kernel has answered by the time that `send` returns.
    let mut response = [0; 512];
    recv(kernel.as_raw_fd(), &mut response, MsgFlags::MSG_DONTWAIT)?;
    if response[TYPE_AT..][..2] != SOCK_DIAG_BY_FAMILY.to_ne_bytes() {
        return Err(io::ErrorKind::NotFound.into());
    }

    // Where the connection is gone, the kernel answers with a socket that listens on the client's port.
    let word_at = |at: usize| u32::from_ne_bytes(std::array::from_fn(|nth| response[at + nth]));
    let is_held = word_at(INODE_AT) != 0 && response[STATE_AT] != TCP_LISTEN;
    Ok(is_held.then(|| Uid::from_raw(word_at(UID_AT))))
}

fn diag_request(client: SocketAddr, server: SocketAddr) -> Vec<u8> {
    const ALL_STATES: [u8; 4] = [0xff; 4];
    const NO_COOKIE: [u8; 8] = [0xff; 8];
    let family = if client.is_ipv4() { AF_INET } else { AF_INET6 };
    let octets = |address: SocketAddr| match address.ip() {
        IpAddr::V4(ip) => [&ip.octets()[..], &[0; 12]].concat(),
        IpAddr::V6(ip) => ip.octets().to_vec(),
    };

    let mut request = REQUEST_BYTES.to_ne_bytes().to_vec();
    request.extend(SOCK_DIAG_BY_FAMILY.to_ne_bytes());
    request.extend(NLM_F_REQUEST.to_ne_bytes());
    // The sequence number and the sender.
    request.extend([0; 8]);

    request.extend([family, IPPROTO_TCP, 0, 0]);
    request.extend(ALL_STATES);
    request.extend(client.port().to_be_bytes());
    request.extend(server.port().to_be_bytes());
    request.extend(octets(client));
    request.extend(octets(server));
    // Any interface.
    request.extend([0; 4]);
    request.extend(NO_COOKIE);
    request
}

fn search_proc(client: SocketAddr, server: SocketAddr) -> Option<Uid> {
    let owner_in = |row: &str| {
        let fields: Vec<_> = row.split_whitespace().collect();
        let [_, local, remote, _, _, _, _, uid, _, inode, ..] = fields[..] else { return None };
        let is_it =
            proc_address(local)? == client && proc_address(remote)? == server && inode != "0";
        if is_it { uid.parse().ok().map(Uid::from_raw) } else { None }
    };
    let mut tables = ["/proc/net/tcp", "/proc/net/tcp6"]
        .into_iter()
        .filter_map(|path| fs::read_to_string(path).ok());
    tables.find_map(|table| table.lines().find_map(owner_in))
}

/// Parses an address such as `0100007F:1CE8`, whose words are in the machine's byte order.
fn proc_address(text: &str) -> Option<SocketAddr> {
    let (ip, port) = text.split_once(':')?;
    let mut octets = Vec::new();
    for at in (0..ip.len()).step_by(8) {
        octets.extend(u32::from_str_radix(ip.get(at..at + 8)?, 16).ok()?.to_ne_bytes());
    }

    let ip = match <[u8; 4]>::try_from(&octets[..]) {
        Ok(v4) => IpAddr::from(v4),
        Err(_) => IpAddr::from(<[u8; 16]>::try_from(octets).ok()?),
    };
    Some(SocketAddr::new(ip.to_canonical(), u16::from_str_radix(port, 16).ok()?))
}

#[cfg(test)]
mod tests {
    use std::net::{TcpListener, TcpStream};

    use nix::unistd::geteuid;

    use super::*;

    #[test]
    fn a_connection_has_an_owner_until_its_client_closes_it() {
        let listener = TcpListener::bind("127.0.0.1:0").expect("a free port");
        let server = listener.local_addr().expect("bound");
        let connection = TcpStream::connect(server).expect("connects");
        let (_accepted, client) = listener.accept().expect("accepts");

        assert_eq!(socket_owner(client, server), Some(geteuid()));
        assert_eq!(search_proc(client, server), Some(geteuid()));

        drop(connection);
        assert_eq!(socket_owner(client, server), None);
        assert_eq!(search_proc(client, server), None);
    }

    #[test]
    fn a_listening_socket_owns_no_connection() {
        let listener = TcpListener::bind("127.0.0.1:0").expect("a free port");
        let server = "127.0.0.1:1".parse().expect("valid");

        assert_eq!(socket_owner(listener.local_addr().expect("bound"), server), None);
    }
}
