//! Keeps one task running for each sink while this node leads.

use std::{collections::BTreeMap, time::Duration};

use futures::FutureExt;
use tokio::sync::watch;
use tokio_util::{sync::CancellationToken, task::AbortOnDropHandle};
use vs_core::error::Failure;
use vsd_base::{
    boxed,
    poll::{BEAT, next_poll},
    supervisor::{TaskEnd, idle},
};
use vsd_meta::Meta;

use super::{
    delivery,
    notify::{self, ProblemList},
};

const KEY_CHECK_INTERVAL: Duration = Duration::from_secs(5);

struct RunningSink {
    revision: u64,
    stop: CancellationToken,
    task: AbortOnDropHandle<()>,
}

/// Runs for ever. The notifiers act on each new value of `problems`.
#[boxed]
pub async fn keep_delivering(meta: Meta, problems: watch::Receiver<ProblemList>) {
    let mut running = BTreeMap::new();
    loop {
        meta.poller().next_poll(BEAT).await;
        if let Err(failure) = reconcile(&meta, &problems, &mut running) {
            tracing::warn!(%failure, "cannot read the sinks; will retry");
        }
    }
}

fn reconcile(
    meta: &Meta,
    problems: &watch::Receiver<ProblemList>,
    running: &mut BTreeMap<String, RunningSink>,
) -> Result<(), Failure> {
    // This comes before the read, which then has the last position of a task that has ended.
    running.retain(|_, sink| !sink.task.is_finished());

    let mut wanted =
        if meta.leader_term().is_some() { meta.local().view().sinks()? } else { Vec::new() };
    wanted.retain(|sink| !sink.is_paused);
    for sink in running.values() {
        if wanted.iter().all(|record| record.revision != sink.revision) {
            sink.stop.cancel();
        }
    }

    for sink in wanted {
        running.entry(sink.spec.name.clone()).or_insert_with(|| {
            let revision = sink.revision;
            let stop = CancellationToken::new();

            // A sink that cannot deliver reports that itself, however long it waits.
            let task = if sink.spec.notifier.is_some() {
                let notifying = notify::task::run(meta.clone(), sink, problems.clone());
                let notifying = stop.clone().run_until_cancelled_owned(notifying);
                meta.supervisor().once("notifier", idle(notifying).map(|_| TaskEnd::Finished))
            } else {
                let delivering = delivery::run(meta.clone(), sink, stop.clone());
                meta.supervisor().once("sink", idle(delivering).map(|()| TaskEnd::Finished))
            };
            let task = tokio::spawn(task);
            RunningSink { revision, stop, task: AbortOnDropHandle::new(task) }
        });
    }
    Ok(())
}

/// Opens all sealed secrets from time to time, which fetches their keys. A node that joins
/// later then has them before the nodes that it replaces are gone. Runs for ever.
#[boxed]
pub async fn keep_sealing_keys(meta: Meta) {
    loop {
        let sinks = meta.local().view().sinks().into_iter().flatten();
        let targets = meta.local().view().backup_targets().into_iter().flatten();
        let of_backups = targets.flat_map(|target| target.schedule.access.secrets());
        let of_sinks = sinks.flat_map(|sink| [sink.spec.secret, sink.spec.query]).flatten();
        let tiers = meta.local().view().tiers().into_iter().flatten();
        let of_tiers = tiers
            .flat_map(|tier| tier.access.secrets().chain(tier.snapshots.key.map(|key| key.secret)));
        for sealed in of_sinks.chain(of_backups).chain(of_tiers) {
            // Whoever needs the secret reports a key that is lost.
            drop(meta.unseal(&sealed).await);
        }
        next_poll(KEY_CHECK_INTERVAL).await;
    }
}
