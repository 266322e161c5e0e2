//! The checks of a node's metadata journal, and of who can read its chunk directories.

use std::{fs, path::Path};

use vs_core::unit::human_bytes;
use vsd_base::config::Config;
use vsd_store::storage::{disk::is_exposed, key_file::key_file};

use super::check::{Check, list_or};
use crate::node::Node;

pub(super) fn run(config: &Config, node: &Node) -> [Check; 2] {
    [journal(config, node), file_modes(node)]
}

/// Says where the journal is. One that fails is a problem of the cluster's check `metadata`.
fn journal(config: &Config, node: &Node) -> Check {
    if !node.meta.keeps_journal() {
        let is_needed = node.meta.is_only_voter();
        let detail =
            if is_needed { "disabled" } else { "not needed: the cluster has other voters" };
        return Check::new("journal", detail).warn_if(
            is_needed,
            "without it, losing the data directory loses the videos: remove metadata.journal from \
             the configuration",
        );
    }

    let report = node.meta.journal_report().unwrap_or_default();
    if report.dirs.is_empty() {
        return Check::new("journal", "out of date").warn_if(true, "vsctl status");
    }

    let mut detail = format!("{} in {}", human_bytes(report.bytes), report.dirs.join(" and "));
    if key_file(&config.storage).is_some() {
        detail += "; a recovery needs the key for encryption at rest, so keep a copy of it on \
                   another machine";
    }
    Check::new("journal", detail)
}

/// The node restricts its files when it opens them, so this finds file systems without modes.
fn file_modes(node: &Node) -> Check {
    let dirs = node.store.dirs().iter().filter(|dir| !dir.is_lost() && !dir.health().is_slow);
    let exposed: Vec<_> = dirs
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
