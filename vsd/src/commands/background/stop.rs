//! `vsd stop`: asks the daemon of a data directory to stop, and waits until its process has ended.

use std::{
    thread,
    time::{Duration, Instant},
};

use nix::sys::signal::{Signal, kill};
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    unit::duration_in_words,
};
use vsd_base::system::print;

use super::{
    holder::{Holder, held_by_other},
    summary::{member_id, node_name, start_command},
    unit::Unit,
};
use crate::commands::stopped_node::NodeArgs;

/// A daemon stops within 40 seconds, unless a disk hangs.
const STOP_TIMEOUT: Duration = Duration::from_mins(1);
const POLL_INTERVAL: Duration = Duration::from_millis(50);

/// Runs `vsd stop`.
pub(crate) fn main(args: &NodeArgs) -> Result<Exit, Failure> {
    let config = args.config_of_started()?;
    let data_dir = &config.node.data_dir;
    let holder = Holder::of(data_dir);

    if let Some(unit) = Unit::meant_by(&config, &holder) {
        if unit.is_running() {
            return Err(Failure::new(
                ErrorCode::Conflict,
                format!("this node is run by the systemd unit {}", unit.name),
            )
            .because("nothing was stopped")
            .hint(format!("run `{}`", unit.systemctl("stop"))));
        }
        if !matches!(holder, Ok(Holder::Other(_))) {
            return print(&format!("the systemd unit {} is not running\n", unit.name))
                .map(|()| Exit::Ok);
        }
    }

    let daemon = match holder? {
        Holder::Daemon(daemon) => daemon,
        Holder::Other(holder) => return Err(held_by_other(data_dir, &holder)),
        Holder::Nobody => {
            let node = member_id(data_dir)?;
            return print(&format!("{node} is not running\n")).map(|()| Exit::Ok);
        }
    };

    let node = node_name(data_dir);
    kill(daemon.pid, Signal::SIGTERM).map_err(|error| {
        Failure::new(ErrorCode::Denied, format!("cannot stop {node} (pid {})", daemon.pid))
            .because(error)
    })?;

    let began = Instant::now();
    while !daemon.has_ended() {
        if began.elapsed() >= STOP_TIMEOUT {
            let waited = duration_in_words(STOP_TIMEOUT);
            return Err(Failure::new(
                ErrorCode::Timeout,
                format!("{node} is still running after {waited}"),
            )
            .because("a disk may be hanging")
            .hint(format!("killing it loses no acknowledged data: `kill -KILL {}`", daemon.pid)));
        }
        thread::sleep(POLL_INTERVAL);
    }
    print(&format!("✓ stopped {node}\n  start it again: {}\n", start_command(&config)))
        .map(|()| Exit::Ok)
}
