//! Compares backups with the library's disks, for the screens and plans that warn of a backup which would be lost with them.
//!
//! A run judges its own backup. This module covers the other case, in which the library moves to the backup's disk afterwards.

use std::{
    path::{Path, PathBuf},
    time::Duration,
};

use tokio::{
    task::{block_in_place, spawn_blocking},
    time::timeout,
};
use vs_client::cli::site::{mount_point_of, site_of_path};
use vs_core::{
    error::Failure,
    site::{Independence, Site},
};
use vs_wire::v1;
use vsd_base::{boxed, system::host_name};
use vsd_core_state::meta::{
    Command,
    table::{backup_presence::BackupFinding, notes::KnownBackup},
};
use vsd_meta::Meta;

/// How long the folder of a backup is looked for. A share whose server is down may never answer.
const LOOKUP_TIMEOUT: Duration = Duration::from_secs(10);

/// Returns the sites of the disks that these nodes have reported.
pub(super) fn reported_sites<'a>(nodes: impl IntoIterator<Item = &'a v1::NodeInfo>) -> Vec<Site> {
    let reports =
        nodes.into_iter().filter(|node| !node.is_removed()).filter_map(|node| node.report.as_ref());
    reports.flat_map(|report| &report.sites).map(Site::from).collect()
}

/// Returns a warning for each backup on this machine that is on the disk of a new chunk directory.
pub(crate) async fn warnings_for_new_dir(dir: &Path, backups: &[KnownBackup]) -> Vec<String> {
    let new_site = [block_in_place(|| site_of_path(dir))];

    let mut warnings = Vec::new();
    for backup in backups {
        if judge(backup, &new_site).await == Some(Independence::SharedDevice) {
            warnings.push(format!(
                "the backup in {} is on the same disk, and will no longer count as a copy",
                backup.place
            ));
        }
    }
    warnings
}

/// Judges the backups on this machine whenever this node's disks change. It runs for ever.
#[boxed]
pub async fn keep_judging_backups(meta: Meta) {
    let mut judged_against = Vec::new();
    loop {
        meta.poller().sleep(meta.timing().migration_scan).await;
        let nodes = meta.cluster_state().nodes;
        let sites = reported_sites(nodes.iter().filter(|node| node.id == meta.node().0));
        if sites == judged_against {
            continue;
        }

        match note_dependent_backups(&meta, &sites).await {
            Ok(()) => judged_against = sites,
            Err(failure) => {
                tracing::debug!(%failure, "cannot record that a backup shares a disk; will retry")
            }
        }
    }
}

/// Only a run, which compares its backup with all nodes, makes a judgement better again.
async fn note_dependent_backups(meta: &Meta, sites: &[Site]) -> Result<(), Failure> {
    let backups = meta.local().view().notes()?.backups;
    for backup in backups {
        let Some(independence) = judge(&backup, sites).await else { continue };
        if independence > backup.independence() {
            let finding = BackupFinding::Independence(independence);
            meta.change_as_node(Command::BackupObserve { place: backup.place, finding }).await?;
        }
    }
    Ok(())
}

/// Returns `None` unless this node sees the backup's folder where its last run did. A sandbox may hide it behind another mount.
async fn judge(backup: &KnownBackup, sites: &[Site]) -> Option<Independence> {
    let location = backup.location.clone().filter(|location| location.host == host_name())?;
    let folder = PathBuf::from(&backup.place);

    let look_up = move || {
        let is_there = folder.is_absolute()
            && folder.is_dir()
            && mount_point_of(&folder)? == location.mount_point;
        is_there.then(|| site_of_path(&folder).with_declaration(location.is_remote))
    };
    let Ok(Ok(Some(site))) = timeout(LOOKUP_TIMEOUT, spawn_blocking(look_up)).await else {
        return None;
    };
    Some(site.independence_from(sites))
}
