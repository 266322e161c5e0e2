//! Runs the checks of this node in the background, so that a failed one becomes a problem of the cluster.
//!
//! The heartbeat has only their names. Their details name files, which not everybody who may list the nodes should learn of.

use std::{sync::Arc, time::Duration};

use tokio::{
    task::spawn_blocking,
    time::{sleep, timeout},
};
use vs_core::backoff::Backoff;
use vsd_base::{boxed, call::Call, config::Config, supervisor::idle};

use super::{check::Check, disk_checks, node_checks};
use crate::node::Node;

/// How long the checks of the disks may take.
const DISK_TIMEOUT: Duration = Duration::from_secs(15);
/// A node has enough to do when it starts.
const FIRST_DELAY: Duration = Duration::from_secs(60);
const INTERVAL: Duration = Duration::from_hours(1);
/// The delays while a check fails. It may have failed only because the network was not up yet.
const RETRY: Backoff = Backoff { first: FIRST_DELAY, max: INTERVAL };

/// Runs the checks of this node that wake no disk, and records which have failed. With `fix` it corrects what it safely can.
pub(crate) async fn run(config: &Arc<Config>, node: &Node, call: &Call, fix: bool) -> Vec<Check> {
    // The disks may have changed since the start.
    let config =
        &Arc::new(Config { storage: node.store.dirs().storage().clone(), ..Config::clone(config) });
    let for_disks = config.clone();
    let checking = spawn_blocking(move || disk_checks::run(&for_disks));
    // One after the other, the checks of a busy node would take longer than `vsctl doctor` waits.
    let (of_disks, of_node) =
        tokio::join!(timeout(DISK_TIMEOUT, checking), node_checks::run(config, node, call, fix));
    let mut checks = match of_disks {
        Ok(Ok(checks)) => checks,
        failed => {
            if let Ok(Err(error)) = failed {
                tracing::error!(%error, "the disk check task failed");
            }
            let stalled = Check::new("disk-sync", "a disk is not responding");
            vec![stalled.fail_if(true, "see `dmesg`, and replace the disk")]
        }
    };
    checks.extend(of_node);

    // The findings of the disks already say what that check does, and at once.
    let failed = checks.iter().filter(|it| it.has_failed() && it.name != node_checks::DIRS);
    node.admin.failed_checks.replace(failed.map(|check| check.name).collect());
    checks
}

/// Runs for ever.
#[boxed]
pub async fn keep_checking(config: Arc<Config>, node: Node) {
    let mut delay = FIRST_DELAY;
    let mut failed_runs = 0;
    loop {
        idle(sleep(delay)).await;
        run(&config, &node, &Call::default(), false).await;
        let has_failed = !node.admin.failed_checks.names().is_empty();
        delay = if has_failed { RETRY.nth(failed_runs) } else { INTERVAL };
        failed_runs = if has_failed { failed_runs + 1 } else { 0 };
    }
}
