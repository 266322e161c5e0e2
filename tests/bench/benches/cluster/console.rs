//! `vsctl top` at 200x50, on a large library that [looks like 100 nodes](crate::many_nodes): the time from a key to its
//! screen, and the processor time of the console while it only watches.

use std::{
    thread,
    time::{Duration, Instant},
};

use crate::{
    BenchContext,
    common::{
        BenchResult,
        lone_node::WITHOUT_WORKER,
        server::{Server, cpu_time_ms},
        table::{Row, Samples, Target},
        terminal::Terminal,
        tools::Tools,
    },
    library::{await_index, fill},
    many_nodes,
    videos::Content,
};

const NODES: usize = 100;
const KEY_MS_MAX: f64 = 50.0;
const CORE_PERCENT_MAX: f64 = 3.0;
/// The processor time is watched for so many times the length of a round.
const WATCHED_ROUNDS: f64 = 4.0;
/// The pause after a key, so that keys also meet the refreshes.
const KEY_PAUSE: Duration = Duration::from_millis(70);
/// Moves among the nodes, opens details and each pane, and searches the videos.
const KEYS: &str = "jjjGg\r0123456789?q4jj/show 12\r/\x7f\x7f\x7f\x7f\x7f\x7f\x7f\r10";

pub(crate) fn measure(lab: &mut BenchContext<'_>) -> BenchResult<()> {
    let dir = lab.root.join("console");
    fill(lab, &dir, lab.effort.videos, Content::Absent)?;
    let mut server = Server::vsd(&dir, &["--set", WITHOUT_WORKER])?;
    server.start()?;
    server.await_ready()?;
    await_index(lab, &server)?;

    let endpoint = lab.runtime.block_on(many_nodes::serve(server.addr, NODES))?;
    let tools = Tools::new(&lab.root.join("console-user"), endpoint.to_string())?;
    let mut terminal = Terminal::open_console(tools.command("vsctl")?.arg("top"))?;
    terminal.wait_for(|update| update.contains(&format!("{NODES} up")))?;

    let mut any_key = Samples::default();
    let mut slowest_key = Samples::default();
    let mut core_percent = Samples::default();
    for _ in 0..lab.effort.rounds {
        let mut slowest_ms = 0.0_f64;
        for key in KEYS.chars() {
            let took_ms = terminal.press(&key.to_string(), |_| true)?;
            any_key.push(took_ms);
            slowest_ms = slowest_ms.max(took_ms);
            thread::sleep(KEY_PAUSE);
        }
        slowest_key.push(slowest_ms);
        core_percent.push(idle_percent(terminal.child.id(), lab.effort.seconds * WATCHED_ROUNDS)?);
    }

    for (what, unit, ours, limit) in [
        ("vsctl top: a key", "ms", &any_key, KEY_MS_MAX),
        ("vsctl top: the slowest key", "ms", &slowest_key, KEY_MS_MAX),
        ("vsctl top: share of a core", "%", &core_percent, CORE_PERCENT_MAX),
    ] {
        lab.table.row(&Row {
            what,
            unit,
            ours,
            peer: None,
            target: Some(Target::OursAtMost(limit)),
        });
    }
    Ok(())
}

fn idle_percent(pid: u32, seconds: f64) -> BenchResult<f64> {
    let began = Instant::now();
    let before_ms = cpu_time_ms(&[pid])?;
    thread::sleep(Duration::from_secs_f64(seconds));

    let used_ms = cpu_time_ms(&[pid])? - before_ms;
    Ok(used_ms / (began.elapsed().as_secs_f64() * 1e3) * 100.0)
}
