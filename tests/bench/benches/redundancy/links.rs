//! Uploads with three replicas over slow links, without and with TLS. Each node and the client has a
//! network namespace of its own, so this part needs root.

use std::{
    net::{Ipv4Addr, SocketAddr},
    path::PathBuf,
    process::{self, Command},
};

use serde_json::Value;

use crate::{
    BenchContext,
    common::{
        BenchResult, package,
        rates::Rates,
        server::Server,
        table::{Row, Samples, Target, print_line},
        tools::{Tools, output_of},
    },
    nodes::{BenchCluster, wait_until},
    upload::LargeFile,
};

const LINK_MBIT_S: u32 = 200;
const PORT: u16 = 7400;

/// The hosts are numbered from 1. The nodes come first.
const NODES: u8 = 3;
const CLIENT: u8 = NODES + 1;
/// The number of the namespace that holds the switch.
const SWITCH: u8 = 0;

pub(crate) fn measure(lab: &mut BenchContext<'_>) -> BenchResult<()> {
    if !nix::unistd::geteuid().is_root() {
        print_line("the part `links` is skipped: network namespaces need root");
        return Ok(());
    }
    let file = LargeFile::matroska(lab)?;
    let network = Network::create()?;
    let cluster = start_cluster(lab, &network)?;

    measure_uploads(lab, &network, &cluster, &file, "plain")?;
    cluster.tools.secure_cluster()?;
    measure_uploads(lab, &network, &cluster, &file, "TLS")
}

fn start_cluster(lab: &BenchContext<'_>, network: &Network) -> BenchResult<BenchCluster> {
    let root = lab.root.join("links");
    let addr_of = |host| SocketAddr::from((Network::address(host), PORT));
    let seed = addr_of(1).to_string();
    let tools = Tools::new(&root.join("home"), seed.clone())?.wrapped(network.wrapper(CLIENT));

    let mut servers = Vec::new();
    let mut dirs = Vec::new();
    for host in 1..=NODES {
        let dir = root.join(format!("n{host}"));
        let args: &[&str] = if host == 1 {
            &["--insecure", "--bootstrap"]
        } else {
            &["--insecure", "--join", &seed]
        };
        let mut server = Server::wrapped_vsd(&network.wrapper(host), addr_of(host), &dir, args)?;
        server.start()?;
        servers.push(server);
        dirs.push(dir);
        wait_until("the first node", || tools.vsctl(&["node", "ls"]).map(|_| true))?;
    }
    BenchCluster::once_formed(servers, dirs, tools)
}

fn measure_uploads(
    lab: &mut BenchContext<'_>,
    network: &Network,
    cluster: &BenchCluster,
    file: &LargeFile,
    transport: &str,
) -> BenchResult<()> {
    let mut rates = Rates::default();
    let mut busiest = Samples::default();
    for _ in 0..lab.effort.repairs {
        let sent_before = network.bytes_sent_by_nodes()?;
        rates.measure(file.bytes, || cluster.tools.upload(&file.path, "replicate:3"))?;

        let sent_after = network.bytes_sent_by_nodes()?;
        let sent = sent_after.iter().zip(sent_before).map(|(after, before)| after - before);
        busiest.push(sent.fold(0.0, f64::max) / file.bytes);
    }

    let what = format!("{transport}: upload over links of {LINK_MBIT_S} Mbit/s");
    rates.report(&mut lab.table, &what, None, None);

    let link = Samples::from_iter(vec![f64::from(LINK_MBIT_S) / 8.0; rates.mb_per_s.count()]);
    lab.table.row(&Row {
        what: "  … as a share of one link",
        unit: "MB/s",
        ours: &rates.mb_per_s,
        peer: Some(("the link", &link)),
        target: Some(Target::AtLeast(0.85)),
    });
    lab.table.row(&Row {
        what: "  … sent by the busiest node per video byte",
        unit: "bytes",
        ours: &busiest,
        peer: None,
        target: Some(Target::OursAtMost(1.1)),
    });
    Ok(())
}

/// Hosts on one switch, whose links are limited in both directions. It is deleted when it is dropped.
struct Network {
    ip: PathBuf,
}

impl Network {
    fn create() -> BenchResult<Self> {
        let network = Self { ip: package::program("ip", "iproute2")? };
        let switch = Self::namespace(SWITCH);
        network.ip(&format!("netns add {switch}"))?;
        network.ip(&format!("-n {switch} link add name switch up type bridge"))?;

        for host in 1..=CLIENT {
            let own = Self::namespace(host);
            let port = format!("port{host}");
            network.ip(&format!("netns add {own}"))?;
            network.ip(&format!("-n {own} link add eth0 type veth peer {port} netns {switch}"))?;
            network.ip(&format!("-n {switch} link set {port} master switch up"))?;
            network.ip(&format!("-n {own} address add {}/24 dev eth0", Self::address(host)))?;
            network.ip(&format!("-n {own} link set eth0 up"))?;
            network.ip(&format!("-n {own} link set lo up"))?;

            network.limit_rate(&own, "eth0")?;
            network.limit_rate(&switch, &port)?;
        }
        Ok(network)
    }

    fn namespace(host: u8) -> String {
        format!("vs-bench-{}-{host}", process::id())
    }

    fn address(host: u8) -> Ipv4Addr {
        Ipv4Addr::new(10, 0, 0, host)
    }

    /// What runs a program on a host.
    fn wrapper(&self, host: u8) -> Vec<String> {
        let ip = self.ip.display().to_string();
        vec![ip, "netns".to_owned(), "exec".to_owned(), Self::namespace(host)]
    }

    /// Limits what a device sends, with about as much of a queue as a switch has.
    fn limit_rate(&self, namespace: &str, device: &str) -> BenchResult<()> {
        let tc = package::program("tc", "iproute2")?;
        let args = format!(
            "-n {namespace} qdisc add dev {device} root tbf rate {LINK_MBIT_S}mbit burst 128kb latency 10ms"
        );
        output_of("tc", Command::new(tc).args(args.split(' ')).output()?).map(drop)
    }

    fn bytes_sent_by_nodes(&self) -> BenchResult<Vec<f64>> {
        let sent_by = |host| {
            let shown =
                self.ip(&format!("-n {} -json -stats link show eth0", Self::namespace(host)))?;
            let links: Value = serde_json::from_slice(&shown)?;
            Ok(links[0]["stats64"]["tx"]["bytes"].as_f64().ok_or("`ip` shows no counters")?)
        };
        (1..=NODES).map(sent_by).collect()
    }

    fn ip(&self, args: &str) -> BenchResult<Vec<u8>> {
        output_of("ip", Command::new(&self.ip).args(args.split(' ')).output()?)
    }
}

impl Drop for Network {
    fn drop(&mut self) {
        for host in SWITCH..=CLIENT {
            // The namespace is missing if the setup has failed.
            let _ = self.ip(&format!("netns delete {}", Self::namespace(host)));
        }
    }
}
