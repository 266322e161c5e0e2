//! The line that `vsctl node add` prints for the new machine.

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr};

use vs_client::cli::flags::is_loopback;
use vs_client::cli::marker::NodeMarker;
use vs_core::{
    error::{ErrorCode, Failure},
    id::NodeId,
    limit::DEFAULT_PORT,
    text::{sanitize, shell_quote},
    token::Token,
};
use vs_wire::v1;

/// The file that the line names if it cannot have the token itself.
pub(super) const TOKEN_FILE: &str = "join.token";

/// How the new node proves that it may join.
#[derive(Clone, Copy, Debug)]
pub(super) enum Admission {
    /// The cluster has no TLS, and takes any node.
    Open,
    Token(Token),
    /// An admin has to save a token in [`TOKEN_FILE`].
    TokenFile,
}

/// Returns a shell command that joins the cluster of `nodes` and starts the node. Without `addr`, the
/// new node finds out its address itself.
pub(super) fn join_line(
    addr: Option<&str>,
    nodes: &[v1::NodeInfo],
    admission: Admission,
) -> String {
    let (host, port) = addr.map_or(("", DEFAULT_PORT), split);
    let listen = SocketAddr::new(listen_ip(host), port);
    let member = member_to_ask(nodes).map_or("HOST:PORT", |member| &member.addr);

    let mut line = format!(
        "vsd start --join {} --listen {}",
        shell_quote(member),
        shell_quote(&listen.to_string())
    );
    if let Some(addr) = addr
        && addr != listen.to_string()
    {
        line += &format!(" --advertise {}", shell_quote(addr));
    }

    // The default directory of a machine may be in use by its first node.
    if is_loopback(host)
        || nodes.iter().any(|node| !node.is_removed() && split(&node.addr).0 == host)
    {
        line += &format!(" --data-dir {}", second_data_dir(port));
    }

    // `echo` is built into every shell, so the token is not an argument of any process.
    sanitize(&match admission {
        Admission::Open if listen.ip().is_loopback() => line,
        Admission::Open => format!("{line} --insecure"),
        Admission::Token(token) => format!("echo {} | {line} --token-file -", token.reveal()),
        Admission::TokenFile => format!("{line} --token-file {TOKEN_FILE}"),
    })
}

/// The data directory of a further node on a machine.
fn second_data_dir(port: u16) -> String {
    format!("~/.local/share/v-stack-{port}")
}

/// Returns a command such as `vsd stop` for one node. Where a machine has several, the plain command
/// would reach another, so it gets the node's directory, or a placeholder if that is not known.
pub(super) fn vsd_command(verb: &str, node: &v1::NodeInfo, nodes: &[v1::NodeInfo]) -> String {
    let (host, port) = split(&node.addr);
    let shares_machine = |other: &v1::NodeInfo| {
        let other_host = split(&other.addr).0;
        !other.is_removed()
            && other.id != node.id
            && (other_host == host || is_loopback(host) || is_loopback(other_host))
    };

    let dirs = node.report.iter().flat_map(|report| &report.disks).flat_map(|disks| &disks.dirs);
    let parents: Vec<_> = dirs.filter_map(|dir| dir.path.strip_suffix("/chunks")).collect();
    if let Some(data_dir) =
        parents.iter().find(|parent| parent.ends_with(&format!("/v-stack-{port}")))
    {
        return sanitize(&format!("vsd {verb} --data-dir {}", shell_quote(data_dir)));
    }

    let has_default_dir = parents.iter().any(|parent| parent.ends_with("/v-stack/vsd"));
    if has_default_dir || !nodes.iter().any(shares_machine) {
        format!("vsd {verb}")
    } else {
        format!("vsd {verb} --data-dir DIR")
    }
}

/// Fails if the new node is on another machine, and the cluster can be reached only from its own.
pub(super) fn check_reachable(addr: Option<&str>, nodes: &[v1::NodeInfo]) -> Result<(), Failure> {
    let Some(member) = member_to_ask(nodes) else { return Ok(()) };
    let (member_host, port) = split(&member.addr);
    if !is_loopback(member_host) || addr.is_some_and(|addr| is_loopback(split(addr).0)) {
        return Ok(());
    }

    let next_port =
        nodes.iter().map(|node| split(&node.addr).1).max().unwrap_or(port).wrapping_add(1);
    let what = format!(
        "other machines cannot reach {}, which listens on {}",
        NodeId(member.id),
        sanitize(&member.addr)
    );
    let flags = NodeMarker::listening_at(std::slice::from_ref(&member.addr))
        .map(|marker| marker.flags_without_listen());
    let flags = sanitize(&flags.unwrap_or_default());
    Err(Failure::new(ErrorCode::Conflict, what)
        .because(format!("to try a second node on this machine, run `vsctl node add 127.0.0.1:{next_port}`"))
        .hint(format!("open it to the network first: `vsd stop{flags} && vsd start{flags} --listen 0.0.0.0:{port}`")))
}

/// Returns a node that is up and is going to stay, preferably one that other machines can reach.
fn member_to_ask(nodes: &[v1::NodeInfo]) -> Option<&v1::NodeInfo> {
    let members = nodes.iter().filter(|node| !node.is_removed());
    members.min_by_key(|node| {
        (!node.status().is_up(), is_loopback(split(&node.addr).0), node.ephemeral)
    })
}

/// Splits `HOST:PORT`, and drops the brackets of an IPv6 address.
fn split(addr: &str) -> (&str, u16) {
    let (host, port) = addr.rsplit_once(':').unwrap_or((addr, ""));
    (host.trim_matches(['[', ']']), port.parse().unwrap_or(DEFAULT_PORT))
}

/// Returns the address to listen on. An advertised one may belong to a router, so it cannot be bound.
fn listen_ip(host: &str) -> IpAddr {
    match host.parse::<IpAddr>() {
        Ok(ip) if ip.is_loopback() => ip,
        Ok(IpAddr::V6(_)) => Ipv6Addr::UNSPECIFIED.into(),
        _ if host == "localhost" => Ipv4Addr::LOCALHOST.into(),
        _ => Ipv4Addr::UNSPECIFIED.into(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn cluster_at(addr: &str) -> [v1::NodeInfo; 1] {
        [v1::NodeInfo {
            id: 1,
            addr: addr.to_owned(),
            state: "up".to_owned(),
            ..Default::default()
        }]
    }

    #[test]
    fn a_node_on_another_machine_listens_on_its_network() {
        let line = |addr| join_line(addr, &cluster_at("10.0.0.11:7400"), Admission::Open);

        assert_eq!(line(None), "vsd start --join 10.0.0.11:7400 --listen 0.0.0.0:7400 --insecure");
        assert!(
            line(Some("nas:7500"))
                .contains("--listen 0.0.0.0:7500 --advertise nas:7500 --insecure")
        );
        assert!(line(Some("[fd00::2]:7400")).contains("--listen '[::]:7400'"));
    }

    #[test]
    fn only_a_node_that_listens_on_loopback_needs_no_insecure_flag() {
        let line = |addr| join_line(Some(addr), &cluster_at("127.0.0.1:7400"), Admission::Open);

        assert!(!line("[::1]:7401").contains("--insecure"));
        assert!(line("0.0.0.0:7401").ends_with("--insecure"));
    }

    #[test]
    fn a_second_node_on_one_machine_gets_its_own_directory() {
        for (member, addr) in
            [("127.0.0.1:7400", "127.0.0.1:7401"), ("10.0.0.11:7400", "10.0.0.11:7401")]
        {
            let line = join_line(Some(addr), &cluster_at(member), Admission::TokenFile);
            assert!(line.contains("--data-dir ~/.local/share/v-stack-7401"), "{line}");
        }
    }

    #[test]
    fn a_command_for_one_of_two_nodes_on_a_machine_names_its_directory() {
        let [first] = cluster_at("127.0.0.1:7400");
        let dir =
            v1::DirReport { path: "/srv/v-stack-7401/chunks".to_owned(), ..Default::default() };
        let disks = v1::DisksReport { dirs: vec![dir], ..Default::default() };
        let report = Some(v1::NodeReport { disks: Some(disks), ..Default::default() });
        let second =
            v1::NodeInfo { id: 2, addr: "127.0.0.1:7401".to_owned(), report, ..Default::default() };
        let nodes = [first, second];

        assert_eq!(vsd_command("stop", &nodes[1], &nodes), "vsd stop --data-dir /srv/v-stack-7401");
        assert_eq!(vsd_command("stop", &nodes[0], &nodes), "vsd stop --data-dir DIR");
        assert_eq!(vsd_command("stop", &nodes[0], &nodes[..1]), "vsd stop");
    }

    #[test]
    fn a_cluster_on_loopback_takes_only_nodes_of_its_machine() {
        let nodes = cluster_at("127.0.0.1:7400");

        assert!(check_reachable(Some("localhost:7401"), &nodes).is_ok());
        assert!(check_reachable(Some("10.0.0.12:7400"), &nodes).is_err());
        assert!(check_reachable(None, &nodes).is_err());
    }
}
