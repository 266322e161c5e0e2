//! Starts a node from an archive in `tests/fixtures`.

use std::fs;

use crate::{Cluster, Node, program, repo};

/// Starts a cluster of the one node in this archive.
#[must_use]
pub fn start(archive: &str) -> Cluster {
    Cluster::start_with(1, &[], |_, node| unpack(archive, node))
}

/// Fills the data directory of a node that is not running.
pub fn unpack(archive: &str, node: &Node) {
    fs::create_dir_all(node.data_dir()).expect("the folder is made");
    let mut tar = program::bare("tar");
    tar.arg("-xzf").arg(repo::root().join("tests/fixtures").join(archive));
    program::run(tar.args(["--strip-components=1", "-C"]).arg(node.data_dir())).ok();
}
