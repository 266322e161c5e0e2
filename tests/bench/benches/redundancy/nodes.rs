//! A cluster of `vsd serve` processes and its disk usage.

use std::{
    fs,
    os::unix::fs::MetadataExt,
    path::PathBuf,
    thread,
    time::{Duration, Instant},
};

use nix::sys::signal::Signal;
use serde_json::Value;

use crate::{
    BenchContext,
    common::{
        BenchResult,
        server::{Server, metric, written_bytes},
        tools::{Tools, Video},
    },
};

/// Time limit for forming the cluster, and for placing an upload.
const TIME_LIMIT: Duration = Duration::from_secs(120);
const POLL_INTERVAL: Duration = Duration::from_millis(100);
/// The unit of `st_blocks`, independent of the file system.
const STAT_BLOCK_BYTES: u64 = 512;

pub(crate) struct BenchCluster {
    servers: Vec<Server>,
    dirs: Vec<PathBuf>,
    pub(crate) tools: Tools,
}

/// Usage summed over all running nodes.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct StoredBytes {
    /// Chunk payload.
    pub(crate) bytes: f64,
    /// Size of the superblock files.
    pub(crate) file_bytes: f64,
    /// Allocated disk space, without holes.
    pub(crate) disk_bytes: f64,
}

impl BenchCluster {
    pub(crate) fn resident_mb(&self) -> BenchResult<f64> {
        self.servers.iter().map(|node| crate::common::server::resident_mb(node.pid())).sum()
    }

    /// The most that each node has had resident since its start, summed.
    pub(crate) fn peak_mb(&self) -> BenchResult<f64> {
        self.servers.iter().map(|node| crate::common::server::peak_mb(node.pid())).sum()
    }

    pub(crate) fn restart(&mut self) -> BenchResult<()> {
        for server in &mut self.servers {
            server.signal(Signal::SIGTERM)?;
            server.start()?;
        }
        self.servers.iter_mut().try_for_each(Server::await_ready)
    }

    /// Starts a cluster in the named folder, and waits until its nodes vote and store.
    pub(crate) fn start(lab: &BenchContext<'_>, name: &str, count: usize) -> BenchResult<Self> {
        Self::start_with(lab, name, count, &[])
    }

    /// Like [`Self::start`], but passes the extra `args` to each node.
    pub(crate) fn start_with(
        lab: &BenchContext<'_>,
        name: &str,
        count: usize,
        args: &[&str],
    ) -> BenchResult<Self> {
        let root = lab.root.join(name);
        let dirs: Vec<_> = (1..=count).map(|nth| root.join(format!("n{nth}"))).collect();
        let mut first = Server::vsd(&dirs[0], &[&["--bootstrap"], args].concat())?;
        first.start()?;
        first.await_ready()?;

        let seed = first.addr.to_string();
        let mut servers = vec![first];
        for dir in &dirs[1..] {
            let mut server = Server::vsd(dir, &[&["--join", &seed], args].concat())?;
            server.start()?;
            servers.push(server);
        }
        servers.iter_mut().try_for_each(Server::await_ready)?;

        let endpoints =
            servers.iter().map(|server| server.addr.to_string()).collect::<Vec<_>>().join(",");
        Self::once_formed(servers, dirs, Tools::new(&root.join("home"), endpoints)?)
    }

    /// Takes over nodes that were started, and waits until all of them vote and store.
    pub(crate) fn once_formed(
        servers: Vec<Server>,
        dirs: Vec<PathBuf>,
        tools: Tools,
    ) -> BenchResult<Self> {
        let count = servers.len();
        let nodes = Self { servers, dirs, tools };
        let is_whole = |node: &&Value| node["weight"].as_f64() > Some(0.0) && node["voter"] == true;
        wait_until("the cluster to form", || {
            Ok(nodes.listed()?.iter().filter(is_whole).count() == count)
        })?;
        Ok(nodes)
    }

    /// Adds a node and returns its address.
    pub(crate) fn add(&mut self) -> BenchResult<String> {
        let dir = self.dirs[0].with_file_name(format!("n{}", self.dirs.len() + 1));
        let mut server = Server::vsd(&dir, &["--join", &self.servers[0].addr.to_string()])?;
        server.start()?;
        let addr = server.addr.to_string();
        self.servers.push(server);
        self.dirs.push(dir);
        Ok(addr)
    }

    /// Bytes that any leader has moved so far.
    pub(crate) fn moved_bytes(&self) -> f64 {
        let moved = |(server, _): (&Server, &PathBuf)| {
            metric(server.addr, "vsd_moved_bytes_total{kind=\"move\"}")
        };
        // the metric is absent until a node has moved something
        self.running().map(moved).filter_map(Result::ok).sum()
    }

    fn listed(&self) -> BenchResult<Vec<Value>> {
        let mut listed = self.tools.vsctl(&["node", "ls"])?;
        Ok(listed["items"].as_array_mut().map(std::mem::take).unwrap_or_default())
    }

    fn running(&self) -> impl Iterator<Item = (&Server, &PathBuf)> {
        self.servers.iter().zip(&self.dirs).filter(|(server, _)| server.pid() > 0)
    }

    pub(crate) fn addrs(&self) -> Vec<String> {
        self.servers.iter().map(|server| server.addr.to_string()).collect()
    }

    /// Kills the leader or the last follower. Returns which node that was.
    fn kill(&mut self, is_leader: bool) -> BenchResult<usize> {
        let listed = self.listed()?;
        let leads = |server: &Server| {
            let addr = server.addr.to_string();
            listed.iter().any(|node| node["leader"] == true && node["addr"] == addr.as_str())
        };
        let at = self
            .servers
            .iter()
            .rposition(|server| leads(server) == is_leader)
            .ok_or("there is no such node")?;
        self.servers[at].signal(Signal::SIGKILL)?;
        self.servers[at].await_end().map(|()| at)
    }

    pub(crate) fn kill_follower(&mut self) -> BenchResult<()> {
        self.kill(false).map(drop)
    }

    /// From the death of the leader to the end of a `vsctl` that writes. The node is back when this
    /// returns.
    pub(crate) fn failover_ms(&mut self) -> BenchResult<f64> {
        let killed = self.kill(true)?;
        let began = Instant::now();
        self.tools.vsctl(&["settings", "set", "trash.keep", "30d"])?;
        let took = began.elapsed();
        self.servers[killed].start()?;
        self.servers[killed].await_ready()?;
        self.tools.vsctl(&["cluster", "verify"])?;
        Ok(took.as_secs_f64() * 1e3)
    }

    /// Bytes of chunks that each running node holds.
    pub(crate) fn chunk_bytes(&self) -> BenchResult<Vec<f64>> {
        self.running().map(|(server, _)| metric(server.addr, "vsd_chunk_bytes")).collect()
    }

    pub(crate) fn stored_bytes(&self) -> BenchResult<StoredBytes> {
        let mut file_bytes = 0;
        let mut blocks = 0;
        for (_, dir) in self.running() {
            for file in fs::read_dir(dir.join("data").join("chunks"))? {
                // compaction may have removed the file
                let Ok(file) = file?.metadata() else { continue };
                file_bytes += file.len();
                blocks += file.blocks();
            }
        }
        let disk_bytes = (blocks * STAT_BLOCK_BYTES) as f64;
        Ok(StoredBytes {
            bytes: self.chunk_bytes()?.iter().sum(),
            file_bytes: file_bytes as f64,
            disk_bytes,
        })
    }

    /// Bytes that all running nodes wrote to disk.
    pub(crate) fn written_bytes(&self) -> BenchResult<f64> {
        self.running().map(|(server, _)| written_bytes(server.pid())).sum()
    }

    /// Waits until every video has its thumbnail, so that making them slows no later round.
    pub(crate) fn await_thumbnails(&self) -> BenchResult<()> {
        let videos =
            self.tools.vsctl(&["ls", "--limit", "1000"])?["items"].as_array().map_or(0, Vec::len);
        wait_until("the thumbnails", || {
            let made =
                self.running().map(|(server, _)| metric(server.addr, "vsd_thumbnails_made_total"));
            Ok(made.sum::<BenchResult<f64>>()? >= videos as f64)
        })
    }

    /// Waits until the video is fully placed. Returns it and the disk usage.
    pub(crate) fn wait_until_stored(&self, id: &str) -> BenchResult<(Video, StoredBytes)> {
        let mut whole = None;
        wait_until("every copy to be stored", || {
            whole = Some(self.tools.video(id)?).filter(|video| video.is_whole);
            Ok(whole.is_some())
        })?;
        Ok((whole.ok_or("nothing was stored")?, self.stored_bytes()?))
    }
}

impl Drop for BenchCluster {
    /// Kills the nodes, since their data is not needed.
    fn drop(&mut self) {
        for server in self.servers.iter().filter(|server| server.pid() > 0) {
            let _ = server.signal(Signal::SIGKILL);
        }
        self.servers.clear();
        for dir in &self.dirs {
            let _ = fs::remove_dir_all(dir);
        }
    }
}

/// Polls until the condition holds.
pub(crate) fn wait_until(
    what: &str,
    mut condition: impl FnMut() -> BenchResult<bool>,
) -> BenchResult<()> {
    let began = Instant::now();
    loop {
        match condition() {
            Ok(true) => return Ok(()),
            Err(error) if began.elapsed() > TIME_LIMIT => return Err(error),
            Ok(false) if began.elapsed() > TIME_LIMIT => {
                return Err(format!("timed out waiting for {what}").into());
            }
            Ok(false) | Err(_) => thread::sleep(POLL_INTERVAL),
        }
    }
}
