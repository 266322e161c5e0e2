//! The three nodes of a large library.

use std::{
    fs,
    path::{Path, PathBuf},
    time::Duration,
};

use nix::sys::signal::Signal;
use serde_json::Value;
use vs_client::connect::{Client, Connector};

use crate::common::{
    BenchResult,
    http::Connection,
    server::{Server, peak_mb},
    tools::{Tools, wait_until},
};

/// Most chunks cannot be read, so a worker would only fail to make thumbnails.
const ROLES: &str = "node.roles=metadata,storage,uploader,gateway";
const SETTINGS: [[&str; 2]; 3] =
    [["originals.derive", "off"], ["drop.delay", "1s"], ["repair.grace", "1h"]];

/// The first two nodes hold all chunks. The third is the one that is lost.
#[derive(Debug)]
pub(crate) struct Nodes {
    root: PathBuf,
    pub(crate) servers: Vec<Server>,
    /// The command-line clients, which connect to the first node.
    pub(crate) tools: Tools,
}

impl Nodes {
    pub(crate) fn start(root: &Path) -> BenchResult<Self> {
        let mut first = Server::vsd(&root.join("n1"), &["--bootstrap", "--set", ROLES])?;
        first.start()?;
        first.await_ready()?;
        let tools = Tools::new(&root.join("home"), first.addr.to_string())?;

        let mut nodes = Self { root: root.to_owned(), servers: vec![first], tools };
        nodes.add(ROLES)?;
        nodes.add(ROLES)?;
        wait_until("the cluster to form", || {
            let listed = nodes.tools.vsctl(&["node", "ls"])?;
            let is_in =
                |node: &&Value| node["weight"].as_f64() > Some(0.0) && node["voter"] == true;
            Ok(listed["items"].as_array().into_iter().flatten().filter(is_in).count() == 3)
        })?;

        for [name, value] in SETTINGS {
            nodes.tools.vsctl(&["settings", "set", name, value])?;
        }
        // Both would find that the chunks are holes.
        for node in ["n1", "n2"] {
            nodes.tools.vsctl(&["scrub", "pause", "--node", node])?;
            nodes.tools.vsctl(&["compact", "pause", "--node", node])?;
        }
        Ok(nodes)
    }

    /// Starts another node, and waits until it is ready.
    pub(crate) fn add(&mut self, roles: &str) -> BenchResult<()> {
        let nth = self.servers.len();
        let seed = self.servers[0].addr.to_string();
        self.servers.push(Server::vsd(&self.dir(nth), &["--join", &seed, "--set", roles])?);
        self.start_node(nth)
    }

    pub(crate) fn start_node(&mut self, nth: usize) -> BenchResult<()> {
        let server = &mut self.servers[nth];
        server.start()?;
        let is_ready = || {
            if server.has_ended()? {
                return Err(server.failed("a node does not start"));
            }
            Ok(Connection::open(server.addr).is_ok_and(|mut it| it.get("/readyz").is_ok()))
        };
        wait_until("a node to be ready", is_ready).map(drop)
    }

    pub(crate) fn stop_node(&mut self, nth: usize, signal: Signal) -> BenchResult<()> {
        self.servers[nth].signal(signal)?;
        self.servers[nth].await_end()
    }

    fn dir(&self, nth: usize) -> PathBuf {
        self.root.join(format!("n{}", nth + 1))
    }

    pub(crate) fn chunk_dir(&self, nth: usize) -> PathBuf {
        self.dir(nth).join("data").join("chunks")
    }

    pub(crate) async fn client(&self) -> BenchResult<Client> {
        let addr = [self.servers[0].addr.to_string()];
        Ok(Client::connect(&Connector::default(), &addr, Duration::from_secs(30)).await?)
    }

    /// The most memory that any node has held since the last call.
    pub(crate) fn take_peak_mb(&self) -> BenchResult<f64> {
        /// What makes Linux forget the peak of a process.
        const RESET_PEAK: &str = "5";

        let mut most: f64 = 0.0;
        for pid in self.servers.iter().map(Server::pid).filter(|pid| *pid > 0) {
            most = most.max(peak_mb(pid)?);
            fs::write(format!("/proc/{pid}/clear_refs"), RESET_PEAK)?;
        }
        Ok(most)
    }
}

impl Drop for Nodes {
    /// Kills the nodes, since their data is not needed.
    fn drop(&mut self) {
        for server in self.servers.iter().filter(|server| server.pid() > 0) {
            let _ = server.signal(Signal::SIGKILL);
        }
    }
}
