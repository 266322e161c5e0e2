//! The checks of a node's metadata journal, and of the chunk directories that hold it.

use std::{fs, path::Path, time::Duration};

use vs_core::unit::human_bytes;
use vs_wire::v1;
use vsd_base::{
    config::{Config, JournalMode},
    system::wall_ms,
};
use vsd_store::storage::{disk::is_exposed, key_file::key_file};

use super::check::{Check, list_or};
use crate::{node::Node, status::backup_problems::ago};

/// Longer than most disks take to spin up, and short enough for the other checks to end before `vsctl
/// doctor` gives a node up.
const READ_BACK_TIMEOUT: Duration = Duration::from_secs(12);

pub(super) fn run(config: &Config, node: &Node) -> [Check; 3] {
    [journal(config, node), file_modes(node), disk_identity(node)]
}

/// Has the journal read from its disks. If that takes too long, the check names the time before.
pub(crate) async fn read_back(node: &Node) {
    if node.meta.keeps_journal() {
        node.meta.journal_barrier().read_back(READ_BACK_TIMEOUT).await;
    }
}

/// Says where the journal is. One that fails is a problem of the cluster's check `metadata`.
fn journal(config: &Config, node: &Node) -> Check {
    if config.metadata.journal == JournalMode::Off {
        return Check::new(
            "journal",
            "disabled: the chunks on this node cannot be recovered without other metadata",
        )
        .warn_if(
            node.meta.is_only_voter(),
            "without it, losing the data directory loses the videos: remove metadata.journal from \
                 the configuration",
        );
    }
    if !node.meta.keeps_journal() {
        return Check::new("journal", "not kept, because this node is not a voter");
    }

    let report = node.meta.journal_report().unwrap_or_default();
    let v1::JournalReport { dirs, repaired_dirs, dirs_without_twin, .. } = &report;
    if dirs.is_empty() {
        return Check::new("journal", "out of date").warn_if(true, "vsctl status");
    }

    let mut findings = vec![format!("{} in {}", human_bytes(report.bytes), dirs.join(" and "))];
    findings.extend(report.read_back_ms.map(|at_ms| format!("verified {}", ago(at_ms, wall_ms()))));
    findings.extend(
        repaired_dirs.iter().map(|dir| format!("it was damaged in {dir}, and was rewritten")),
    );
    findings.extend(dirs_without_twin.iter().map(|dir| format!("{dir} has no second copy of it")));
    if key_file(&config.storage).is_some() {
        findings.push(
            "a recovery needs the key for encryption at rest, so keep a copy of it on another machine"
                .to_owned(),
        );
    }

    Check::new("journal", findings.join("; "))
        .warn_if(!dirs_without_twin.is_empty(), "free some space on that disk; see `vsctl df`")
        .warn_if(!repaired_dirs.is_empty(), "check the rest of that disk with `vsctl scrub start`")
}

/// Whether the node knows which directories fail together.
fn disk_identity(node: &Node) -> Check {
    let dirs = node.store.dirs();
    let unknown: Vec<_> = dirs
        .placed()
        .filter(|(_, place)| !place.devices.is_identified)
        .map(|(dir, _)| dir.path().display().to_string())
        .collect();

    Check::new("disk-identity", "the disk of each chunk directory is known").unknown_if(
        !unknown.is_empty(),
        format!(
            "cannot tell which disk holds {}; name it in storage.disk_names",
            unknown.join(" and ")
        ),
    )
}

/// The node restricts its files when it opens them, so this finds file systems without modes.
fn file_modes(node: &Node) -> Check {
    let dirs = node.store.dirs();
    let exposed: Vec<_> = dirs
        .iter()
        .filter(|dir| !dir.is_lost() && !dir.health().is_slow)
        .filter(|dir| has_exposed_file(dir.path()))
        .map(|dir| format!("other users can read the files in {}", dir.path().display()))
        .collect();

    Check::new("chunk-file-modes", list_or(&exposed, "only the vsd user can read them")).warn_if(
        !exposed.is_empty(),
        "they hold the videos and the library's keys: mount the disk with umask=077, or restart vsd \
         if their permissions were changed",
    )
}

fn has_exposed_file(dir: &Path) -> bool {
    fs::read_dir(dir).into_iter().flatten().flatten().any(|file| {
        let is_ours =
            file.path().extension().is_some_and(|ending| ending == "vsb" || ending == "vsj");
        is_ours && file.metadata().is_ok_and(|metadata| is_exposed(&metadata))
    })
}
