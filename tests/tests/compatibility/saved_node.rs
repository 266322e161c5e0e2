//! Starts a node from an archive in `tests/fixtures`.

use std::fs;

use vs_tests::{Cluster, Node, program, repo};

pub(super) fn start(archive: &str) -> Cluster {
    Cluster::start_with(1, &[], |_, node| unpack(archive, node))
}

pub(super) fn unpack(archive: &str, node: &Node) {
    fs::create_dir_all(node.data_dir()).expect("the folder is made");
    let mut tar = program::bare("tar");
    tar.arg("-xzf").arg(repo::root().join("tests/fixtures").join(archive));
    program::run(tar.args(["--strip-components=1", "-C"]).arg(node.data_dir())).ok();
}
