//! `vsd dev`: a throwaway cluster on this machine, with the real `vsd serve` as child processes.
//!
//! The first node begins the cluster and the others join it. It is ready once all nodes serve and
//! all voters vote: from then on a cluster of three survives the death of a node.
//!
//! Only its nodes take faults from labs (`vsctl lab`) and from the console (`vsctl top`). The [`supervisor`] kills,
//! freezes, revives and adds them.

mod layout;
pub(crate) mod node;
pub(crate) mod supervisor;

use std::{
    path::{Path, PathBuf},
    time::{Duration, Instant},
};

use clap::Args;
use nix::sys::signal::Signal;
use vs_core::error::{ErrorCode, Exit, Failure};
use vs_wire::v1;
use vsd_base::system::{exit_for_signal, print, stop_signal};

use crate::readiness;
use layout::{NODES_MAX, NodeLayout, addr_of, check_free};
use node::{DevNode, Signals, stop_all};
use supervisor::supervise;
use vs_client::connect::Connector;

/// How long the cluster may take to have its voters.
const VOTERS_TIMEOUT: Duration = Duration::from_secs(60);
/// How long a node may take to become ready.
const READY_TIMEOUT: Duration = Duration::from_secs(30);
const PROBE_TIMEOUT: Duration = Duration::from_secs(1);

#[derive(Debug, Args)]
pub(crate) struct DevArgs {
    /// Nodes to run, on consecutive ports
    #[arg(short, long, default_value_t = 1, value_parser = clap::value_parser!(u16).range(1..=i64::from(NODES_MAX)))]
    nodes: u16,
    /// Data directory; a temporary folder by default
    #[arg(long)]
    dir: Option<PathBuf>,
    /// Keep the data on exit
    #[arg(long)]
    keep: bool,
    /// Port of the first node
    #[arg(
        long,
        default_value_t = vs_core::limit::DEFAULT_PORT,
        value_parser = clap::value_parser!(u16).range(1..)
    )]
    port: u16,
}

/// Runs `vsd dev` until a signal ends it or its last node has ended.
#[allow(clippy::print_stderr, reason = "what to do next")]
pub(crate) fn main(args: &DevArgs) -> Result<Exit, Failure> {
    let failed =
        |what: &str, error: std::io::Error| Failure::new(ErrorCode::LocalFile, what).because(error);
    let signals = signals().map_err(|error| failed("cannot wait for signals", error))?;
    let addrs =
        (0..args.nodes).map(|nth| addr_of(args.port, nth)).collect::<Result<Vec<_>, _>>()?;
    addrs.iter().try_for_each(|addr| check_free(addr))?;

    let dir = args
        .dir
        .clone()
        .unwrap_or_else(|| std::env::temp_dir().join(format!("vsd-dev-{}", std::process::id())));
    let existed = dir.exists();
    let (supervisor, requests) = supervisor::serve()?;
    let layout = NodeLayout { first_port: args.port, dir: dir.clone(), supervisor };

    let kept_dirs = layout.existing_dirs();
    let existing =
        (0..args.nodes).take_while(|nth| layout.dir_of(*nth).join("node.toml").exists()).count();
    // data that existed before is not removed
    let is_ours = !(0..args.nodes).any(|nth| layout.dir_of(nth).exists());
    let mut nodes =
        (0..args.nodes).map(|nth| layout.prepare(nth)).collect::<Result<Vec<_>, _>>()?;

    let ended = match start(&mut nodes, existing, &signals) {
        Ok(Some(signal)) => stop_all(nodes).map(|()| exit_for_signal(signal)),
        Ok(None) => {
            announce_ready(args.port, &nodes, &dir, args.keep || !is_ours);
            supervise(nodes, &layout, &signals, &requests)
        }
        Err(failure) => stop_all(nodes).and(Err(failure)),
    };

    if ended.is_err() {
        eprintln!("the data is kept in {}", dir.display());
    } else if is_ours && !args.keep {
        let mut owned = if existed { layout.existing_dirs() } else { vec![dir] };
        owned.retain(|own| !kept_dirs.contains(own));
        for own in owned {
            std::fs::remove_dir_all(own)
                .map_err(|error| failed("cannot remove the data", error))?;
        }
    }
    ended
}

/// Prints that the cluster is ready, and what to try next.
#[allow(clippy::print_stderr, reason = "what to do next")]
fn announce_ready(port: u16, nodes: &[DevNode], dir: &Path, is_data_kept: bool) {
    let addr = &nodes[0].addr;
    // The output may be closed.
    let _ = print(&format!("ready {addr}\n"));

    let endpoint =
        if port == vs_core::limit::DEFAULT_PORT { String::new() } else { format!(" -e {addr}") };
    let kept = if is_data_kept { "" } else { ", removed on exit" };
    eprintln!("data in {}{kept}", dir.display());
    eprintln!("in a browser: http://{addr}/");
    eprintln!(
        "next: vsctl{endpoint} upload VIDEO.mp4     then: vsplay{endpoint} @last     Ctrl-C to stop"
    );

    if nodes.len() > 1 {
        for node in nodes {
            let pid = node.pid().unwrap_or_default();
            eprintln!("node {}  pid {pid}  {}", node.addr, node.dir.display());
        }
    }
    eprintln!("also: vsctl{endpoint} top     kills, revives and adds nodes; ? lists its keys");
    if nodes.len() > 2 {
        eprintln!("      vsctl{endpoint} lab chaos");
    }
}

/// Starts the nodes and waits until the cluster is ready. The first `existing` of them have run before. Returns a
/// signal that came meanwhile.
fn start(
    nodes: &mut [DevNode],
    existing: usize,
    signals: &Signals,
) -> Result<Option<Signal>, Failure> {
    for (nth, node) in nodes.iter_mut().enumerate() {
        node.start()?;
        // New nodes join one after the other, so that their ids follow their ports. Old ones need each other for a quorum.
        if nth >= existing
            && let Some(signal) = wait_ready(node, signals)?
        {
            return Ok(Some(signal));
        }
    }

    for node in nodes.iter_mut() {
        if let Some(signal) = wait_ready(node, signals)? {
            return Ok(Some(signal));
        }
    }
    wait_for_voters(nodes, signals)
}

/// Waits until all voters vote and all nodes store.
fn wait_for_voters(nodes: &[DevNode], signals: &Signals) -> Result<Option<Signal>, Failure> {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
    let runtime = runtime.map_err(|error| {
        Failure::new(ErrorCode::Internal, "cannot start threads").because(error)
    })?;

    let voters = match nodes.len() {
        0..=2 => 1,
        3..=4 => 3,
        _ => 5,
    };
    let started = Instant::now();
    while started.elapsed() < VOTERS_TIMEOUT {
        if let Ok(signal) = signals.recv_timeout(Duration::from_millis(50)) {
            return Ok(Some(signal));
        }

        let state = runtime.block_on(async {
            let client = vs_client::connect::Client::connect(
                &Connector::default(),
                &[nodes[0].addr.clone()],
                READY_TIMEOUT,
            )
            .await?;
            let request = v1::StatusRequest::default();
            vs_client::connect::channel::call(READY_TIMEOUT, client.admin().status(request)).await
        });
        let stores = |node: &&v1::NodeInfo| node.weight_milli > 0;
        if state.is_ok_and(|status| {
            status.cluster.is_some_and(|cluster| cluster.voters == voters)
                && status.nodes.iter().filter(stores).count() >= nodes.len()
        }) {
            return Ok(None);
        }
    }
    Err(Failure::new(
        ErrorCode::Timeout,
        format!("timed out waiting for a cluster of {voters} voters to form"),
    ))
}

/// Receives the signals that end the cluster.
fn signals() -> std::io::Result<Signals> {
    let (sender, receiver) = std::sync::mpsc::channel();
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    std::thread::Builder::new().name("signals".to_owned()).spawn(move || {
        runtime.block_on(async {
            let signal = stop_signal().await;
            let _ = sender.send(signal);
            // later signals have no effect: the nodes are stopping already
            std::future::pending::<()>().await;
        });
    })?;
    Ok(receiver)
}

/// Waits until the node is ready. Returns a signal that came meanwhile.
fn wait_ready(node: &mut DevNode, signals: &Signals) -> Result<Option<Signal>, Failure> {
    let started = Instant::now();
    while started.elapsed() < READY_TIMEOUT {
        if let Ok(signal) = signals.recv_timeout(Duration::from_millis(20)) {
            return Ok(Some(signal));
        }
        if let Some(status) = node.reap() {
            return Err(Failure::new(ErrorCode::Internal, "a node exited before it was ready")
                .because(format!("{}  {status}", node.addr)));
        }
        if is_ready(&node.addr) {
            return Ok(None);
        }
    }
    Err(Failure::new(
        ErrorCode::Timeout,
        format!("{} was not ready within {} s", node.addr, READY_TIMEOUT.as_secs()),
    ))
}

fn is_ready(addr: &str) -> bool {
    addr.parse().is_ok_and(|addr| readiness::probe(addr, PROBE_TIMEOUT).is_ok())
}
