//! One node with one video, in which nothing happens.

use std::{path::Path, thread, time::Duration};

use nix::{
    errno::Errno,
    sys::inotify::{AddWatchFlags, InitFlags, Inotify},
};

use crate::common::{
    BenchResult,
    server::{Server, cpu_time_ms, metric, written_bytes},
    table::{Row, Samples, Table, Target},
    tools::{Tools, make_video},
};

/// From the last work to the start of the measurement.
const SETTLE: Duration = Duration::from_secs(60);
const WATCHED: Duration = Duration::from_secs(600);
const WATCHED_QUICKLY: Duration = Duration::from_secs(10);
const LAST_INDEX: &str = "vsd_raft_last_index";

/// Within the hours of the scrub, it reads the new chunks 10 to 20 minutes after the upload, so
/// measure outside them.
pub(crate) fn measure(table: &mut Table, root: &Path, is_quick: bool) -> BenchResult<()> {
    let mut server = Server::vsd(&root.join("node"), &["--bootstrap"])?;
    server.start()?;
    server.await_ready()?;
    let tools = Tools::new(&root.join("home"), server.addr.to_string())?;
    tools.upload(&make_video(root, 4, 10)?, "auto")?;
    thread::sleep(SETTLE);

    let inotify = Inotify::init(InitFlags::IN_NONBLOCK)?;
    inotify.add_watch(&root.join("node/data/chunks"), AddWatchFlags::IN_ALL_EVENTS)?;
    let first_index = metric(server.addr, LAST_INDEX)?;
    let cpu_ms_before = cpu_time_ms(&[server.pid()])?;
    let written_before = written_bytes(server.pid())?;

    let watched = if is_quick { WATCHED_QUICKLY } else { WATCHED };
    thread::sleep(watched);

    let cpu_ms = cpu_time_ms(&[server.pid()])? - cpu_ms_before;
    let written_kb = (written_bytes(server.pid())? - written_before) / 1e3;
    let entries = metric(server.addr, LAST_INDEX)? - first_index;
    let accesses = match inotify.read_events() {
        Err(Errno::EAGAIN) => 0,
        events => events?.len(),
    };

    for (what, unit, value, limit) in [
        ("idle: accesses to the chunk directory", "", accesses as f64, Some(0.0)),
        ("idle: entries in the log", "", entries, Some(2.0)),
        ("idle: written", "kB", written_kb, None),
        ("idle: processor", "% of a core", cpu_ms / watched.as_secs_f64() / 10.0, Some(0.3)),
    ] {
        let ours = &Samples::from_iter([value]);
        table.row(&Row { what, unit, ours, peer: None, target: limit.map(Target::OursAtMost) });
    }
    Ok(())
}
