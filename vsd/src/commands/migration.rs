//! Holds a node's start until an old library has been migrated, so that no service meets an old command version.

use std::{path::Path, time::Duration};

use tokio::time::{Instant, sleep};
use vs_core::error::{ErrorCode, Failure};
use vsd_admin::upgrade::migration;
use vsd_cluster::join::registration::{NodeRegistration, ServedDirs};
use vsd_meta::Meta;

const POLL_INTERVAL: Duration = Duration::from_millis(100);
const WARN_INTERVAL: Duration = Duration::from_secs(10);

/// Returns once this node's state has a version that the services work with.
pub(super) async fn wait_until_migrated(
    meta: &Meta,
    data_dir: &Path,
    registration: &mut NodeRegistration,
) -> Result<(), Failure> {
    let record = meta.local().view().upgrade()?;
    if !record.needs_migration() {
        return Ok(());
    }
    tracing::info!(version = record.version, "migrating the library");

    let mut warn_at = Instant::now() + WARN_INTERVAL;
    while meta.local().view().upgrade()?.needs_migration() {
        check_raft_runs(meta)?;

        // A node that has started without a quorum has not announced its new build yet.
        let stepped = match registration.report_changes(meta, Vec::new()).await {
            Ok(ServedDirs::AsRegistered) => migration::take_step(meta, data_dir).await,
            Ok(ServedDirs::UnnoticedFault) => return Err(unnoticed_disk_fault()),
            Err(failure) if failure.code.is_retryable() => Err(failure),
            Err(failure) => return Err(failure),
        };
        if let Err(failure) = stepped
            && Instant::now() >= warn_at
        {
            let hint = failure.hint.as_deref();
            tracing::warn!(%failure, hint, "cannot migrate the library yet");
            warn_at = Instant::now() + WARN_INTERVAL;
        }
        sleep(POLL_INTERVAL).await;
    }
    Ok(())
}

/// Fails if Raft or a vital task has stopped, for which a start would otherwise wait for ever.
pub(super) fn check_raft_runs(meta: &Meta) -> Result<(), Failure> {
    meta.supervisor().check_vital_tasks()?;
    let Some(why) = meta.fatal_error() else { return Ok(()) };
    Err(Failure::new(ErrorCode::Internal, "this node's metadata service has stopped")
        .because(why)
        .hint("acknowledged changes are safe: fix the cause and start vsd again"))
}

/// The failure of a node that serves a directory as healthy, although the cluster knows of a fault in it.
pub(super) fn unnoticed_disk_fault() -> Failure {
    Failure::new(ErrorCode::DataDir, "the cluster has recorded a disk fault on this node")
        .because("this node started without a quorum and was unaware of the fault")
        .hint("start vsd again")
}
