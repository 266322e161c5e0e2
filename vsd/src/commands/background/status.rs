//! `vsd status`: says whether the node of a data directory is running and ready.

use std::{fs, os::unix::fs::MetadataExt, time::Duration};

use vs_client::cli::complete_hint;
use vs_core::error::{Exit, Failure};
use vsd_base::{config::Config, system::print};

use super::{
    holder::{Daemon, Holder, held_by_other},
    log_file,
    summary::{describe, member_id, node_name, start_command},
    unit::Unit,
};
use crate::commands::{healthcheck::wait_until_ready, stopped_node::NodeArgs};

/// Why a running node may not be ready. It tells the exact reason only to those who are logged in.
pub(super) const NOT_READY_CAUSES: &str =
    "it may have no quorum, or have been removed from its cluster";

/// Runs `vsd status`. It exits with 0 only if the node is ready.
pub(crate) fn main(args: &NodeArgs) -> Result<Exit, Failure> {
    let config = args.config_of_started()?;
    let data_dir = &config.node.data_dir;
    let holder = Holder::of(data_dir);

    if let Some(unit) = Unit::meant_by(&config, &holder) {
        return report_unit(&unit, &config);
    }

    match holder? {
        Holder::Daemon(daemon) => {
            let heading = format!("{} is running (pid {})", node_name(data_dir), daemon.pid);
            report_running(
                &heading,
                &as_run_by(daemon, &config),
                &describe_running(daemon, &config),
            )
        }
        Holder::Other(holder) => Err(held_by_other(data_dir, &holder)),
        Holder::Nobody => {
            let node = member_id(data_dir)?;
            print(&format!("{node} is not running\n  start it: {}\n", start_command(&config)))?;
            Ok(Exit::Unavailable)
        }
    }
}

/// Lists the addresses, the data directory and the log of a daemon that may have other flags than this command.
pub(super) fn describe_running(daemon: Daemon, config: &Config) -> String {
    let log = log_file::path(&config.node.data_dir);
    let identity =
        |path: &std::path::Path| fs::metadata(path).ok().map(|file| (file.dev(), file.ino()));
    let stderr = identity(format!("/proc/{}/fd/2", daemon.pid).as_ref());

    let log = if stderr.is_some() && stderr == identity(&log) {
        Some(log.display().to_string())
    } else {
        None
    };
    describe(&as_run_by(daemon, config), log)
}

fn as_run_by(daemon: Daemon, config: &Config) -> Config {
    let mut config = config.clone();
    if let Some(listen) = daemon.listen
        && listen != config.node.listen
    {
        config.node.listen = listen;
        config.node.advertise.clear();
    }
    config
}

fn report_unit(unit: &Unit, config: &Config) -> Result<Exit, Failure> {
    let heading = format!("the systemd unit {} runs this node, and is {}", unit.name, unit.state);
    if !unit.is_running() {
        print(&format!("{heading}\n  start it: {}\n", unit.systemctl("start")))?;
        return Ok(Exit::Unavailable);
    }

    let config = unit.config().unwrap_or_else(|| config.clone());
    report_running(&heading, &config, &describe(&config, Some(unit.journalctl())))
}

fn report_running(heading: &str, config: &Config, details: &str) -> Result<Exit, Failure> {
    if wait_until_ready(config.node.local_addr(), Duration::ZERO).is_ok() {
        return print(&format!("{heading}\n{details}")).map(|()| Exit::Ok);
    }

    let advice = complete_hint(&format!("! {NOT_READY_CAUSES}\n  find out why: vsctl doctor\n"));
    print(&format!("{heading}, but not ready\n{details}{advice}"))?;
    Ok(Exit::Unavailable)
}
