//! What is measured of a library of one size.

use std::{
    path::Path,
    sync::atomic::{AtomicBool, Ordering::Relaxed},
    thread,
    time::{Duration, Instant, SystemTime, UNIX_EPOCH},
};

use nix::sys::signal::Signal;
use tokio::runtime::Runtime;
use vs_wire::v1;

use crate::{
    common::{
        BenchResult,
        http::Connection,
        server::metric,
        table::{Samples, print_line, timed},
        tools::{make_video, wait_until},
    },
    fill::{VIDEO_CHUNKS, fill},
    nodes::Nodes,
};

const WAIT_MS_MAX: f64 = 100.0;
const MEMORY_MB_MAX: f64 = 1_000.0;
/// How often a command runs that somebody waits for. The median counts.
const ROUNDS: usize = 5;
const PAGE_PAUSE: Duration = Duration::from_millis(250);
const NO_HURRY: [&str; 2] = ["--timeout", "30m"];

/// One line of the result.
#[derive(Debug)]
pub(crate) struct Figure {
    pub(crate) what: &'static str,
    pub(crate) unit: &'static str,
    pub(crate) value: f64,
    /// The limit for `value`, which applies at any library size.
    pub(crate) limit: Option<f64>,
}

struct Library<'a> {
    runtime: &'a Runtime,
    root: &'a Path,
    nodes: Nodes,
    chunks: u64,
    figures: Vec<Figure>,
}

pub(crate) fn measure(
    runtime: &Runtime,
    root: &Path,
    chunks: u64,
    only_repair: bool,
) -> BenchResult<Vec<Figure>> {
    let mut nodes = Nodes::start(root)?;
    let (filled, took) = timed(|| fill(runtime, &mut nodes, chunks / VIDEO_CHUNKS));
    filled?;
    print_line(&format!("made in {:.0} s", took.as_secs_f64()));

    let mut library = Library { runtime, root, nodes, chunks, figures: Vec::new() };
    library.await_healthy()?;
    library.nodes.take_peak_mb()?;
    if only_repair {
        library.step("survey of all chunks", Library::survey)?;
        library.lose_node()?;
        return Ok(library.figures);
    }

    library.step("snapshot", |it| it.seconds_of(&["cluster", "snapshot", "n1"]))?;
    library.step("survey of all chunks", Library::survey)?;
    library.step("plan of a drain", |it| it.seconds_of(&["node", "drain", "n3", "--dry-run"]))?;
    library.answers()?;
    library.step("backup with nothing new", Library::backup)?;
    library.step("start", Library::restart)?;
    library.step("garbage collection, first round", |it| it.gc_round(1.0))?;
    library.step("garbage collection, next round", |it| it.gc_round(2.0))?;
    library.lose_node()?;
    library.step("a new node catches up", Library::add_node)?;
    Ok(library.figures)
}

impl Library<'_> {
    /// Records the seconds that `run` returns, and the memory meanwhile.
    fn step(
        &mut self,
        what: &'static str,
        run: impl FnOnce(&mut Self) -> BenchResult<f64>,
    ) -> BenchResult<()> {
        let value = run(self).map_err(|error| format!("{what}: {error}"))?;
        self.figures.push(Figure { what, unit: "s", value, limit: None });
        self.record_memory()
    }

    fn record_memory(&mut self) -> BenchResult<()> {
        let value = self.nodes.take_peak_mb()?;
        let what = "  … most memory of a node";
        self.figures.push(Figure { what, unit: "MB", value, limit: Some(MEMORY_MB_MAX) });
        Ok(())
    }

    fn seconds_of(&self, args: &[&str]) -> BenchResult<f64> {
        let (answer, took) = timed(|| self.nodes.tools.vsctl(&[args, &NO_HURRY].concat()));
        answer.map(|_| took.as_secs_f64())
    }

    fn repair_status(&self) -> BenchResult<v1::RepairStatusResponse> {
        self.runtime.block_on(async {
            let mut admin = self.nodes.client().await?.admin();
            Ok(admin.repair_status(v1::RepairStatusRequest::default()).await?.into_inner())
        })
    }

    /// A leader that is being elected or is busy may give no status.
    fn await_healthy(&self) -> BenchResult<f64> {
        wait_until("all chunks to be healthy", || match self.repair_status() {
            Ok(status) if status.chunks_missing > 0 => Err(format!("{status:?}").into()),
            Ok(status) => Ok(status.chunks_healthy >= self.chunks && status.chunks_degraded == 0),
            Err(_) => Ok(false),
        })
    }

    fn survey(&mut self) -> BenchResult<f64> {
        self.nodes.tools.vsctl(&["repair", "start"])?;
        let began_ms = u64::try_from(SystemTime::now().duration_since(UNIX_EPOCH)?.as_millis())?;
        wait_until("a survey", || Ok(self.repair_status()?.last_pass_at_ms > Some(began_ms)))
    }

    /// What a person waits for. `doctor` may find fault with the machine, so no exit code counts.
    fn answers(&mut self) -> BenchResult<()> {
        for (what, limit) in
            [("status", Some(WAIT_MS_MAX)), ("df", Some(WAIT_MS_MAX)), ("doctor", None)]
        {
            let mut took_ms = Samples::default();
            for _ in 0..ROUNDS {
                let mut command = self.nodes.tools.command("vsctl")?;
                let (output, took) = timed(|| command.arg(what).output());
                if output?.stdout.is_empty() {
                    return Err(format!("`vsctl {what}` has printed nothing").into());
                }
                took_ms.push(took.as_secs_f64() * 1e3);
            }
            self.figures.push(Figure { what, unit: "ms", value: took_ms.median(), limit });
        }
        self.record_memory()
    }

    fn backup(&mut self) -> BenchResult<f64> {
        let folder = self.root.join("backup");
        let create = ["backup", "create", folder.to_str().ok_or("the path is no text")?];
        self.seconds_of(&create)?;
        self.seconds_of(&create)
    }

    fn restart(&mut self) -> BenchResult<f64> {
        self.nodes.stop_node(1, Signal::SIGTERM)?;
        let (started, took) = timed(|| self.nodes.start_node(1));
        started.map(|()| took.as_secs_f64())
    }

    /// The working time of a round on the node that has just started, but at least a millisecond.
    fn gc_round(&mut self, number: f64) -> BenchResult<f64> {
        let addr = self.nodes.servers[1].addr;
        wait_until("garbage collection", || Ok(metric(addr, "vsd_sweep_passes_total")? >= number))?;
        Ok(metric(addr, "vsd_sweep_pass_seconds")?.max(0.001))
    }

    /// Kills the third node, and uses the library while it is repaired.
    fn lose_node(&mut self) -> BenchResult<()> {
        let clip = make_video(self.root, 4, 10)?;
        self.nodes.tools.vsctl(&["settings", "set", "repair.grace", "1s"])?;
        let epoch = self.rebalance_status()?.epoch;
        self.nodes.stop_node(2, Signal::SIGKILL)?;
        wait_until("a layout without the node", || {
            Ok(self.rebalance_status().is_ok_and(|it| it.epoch > epoch))
        })?;

        let is_done = AtomicBool::new(false);
        let (repair_s, upload_s, page_ms) = thread::scope(|scope| {
            let pages = scope.spawn(|| self.read_pages(&is_done));
            let upload = scope.spawn(|| {
                let (id, took) = timed(|| self.nodes.tools.upload(&clip, "replicate:2"));
                id.map(|_| took.as_secs_f64())
            });
            let repair_s = wait_until("the repair", || {
                Ok(self.rebalance_status().is_ok_and(|it| it.assets_behind == 0))
            });
            is_done.store(true, Relaxed);

            let upload_s = upload.join().map_err(|_| "the upload has panicked")??;
            BenchResult::Ok((
                repair_s?,
                upload_s,
                pages.join().map_err(|_| "a page has panicked")??,
            ))
        })?;
        self.await_healthy()?;

        self.figures.extend([
            Figure { what: "repair after a lost node", unit: "s", value: repair_s, limit: None },
            Figure {
                what: "  … an upload of 5 MB meanwhile",
                unit: "s",
                value: upload_s,
                limit: None,
            },
            Figure {
                what: "  … the first page meanwhile",
                unit: "ms",
                value: page_ms,
                limit: Some(WAIT_MS_MAX),
            },
        ]);
        self.record_memory()
    }

    fn rebalance_status(&self) -> BenchResult<v1::RebalanceStatusResponse> {
        self.runtime.block_on(async {
            let mut admin = self.nodes.client().await?.admin();
            Ok(admin.rebalance_status(v1::RebalanceStatusRequest::default()).await?.into_inner())
        })
    }

    /// Returns the median in milliseconds.
    fn read_pages(&self, is_done: &AtomicBool) -> BenchResult<f64> {
        let mut connection = Connection::open(self.nodes.servers[0].addr)?;
        let mut took_ms = Samples::default();
        while took_ms.count() == 0 || !is_done.load(Relaxed) {
            let began = Instant::now();
            connection.get("/")?;
            took_ms.push(began.elapsed().as_secs_f64() * 1e3);
            thread::sleep(PAGE_PAUSE);
        }
        Ok(took_ms.median())
    }

    /// Until it has applied what the first node had when it was started.
    fn add_node(&mut self) -> BenchResult<f64> {
        const APPLIED: &str = "vsd_raft_applied_index";

        let applied = metric(self.nodes.servers[0].addr, APPLIED)?;
        let began = Instant::now();
        self.nodes.add("node.roles=gateway")?;
        wait_until("the log", || Ok(metric(self.nodes.servers[3].addr, APPLIED)? >= applied))?;
        Ok(began.elapsed().as_secs_f64())
    }
}
