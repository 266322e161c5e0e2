//! A snapshot in a tier and a backup with an earlier run, as `tests/fixtures/make-recovery.sh` has
//! saved them.

use tempfile::TempDir;
use vs_tests::{
    Node,
    claim::free_port,
    line::{must, text},
    program, repo,
    s3::S3,
    sha256,
};

#[test]
fn a_stored_snapshot_in_a_tier_is_loaded_and_a_stored_earlier_run_is_restored() {
    let Some(s3) = S3::start() else { return };
    let folder = TempDir::with_prefix("vs-test-").expect("a temporary folder is created");
    let stored = folder.path();
    let archive = repo::root().join("tests/fixtures/recovery-v15.tar.gz");
    program::run(program::bare("tar").arg("-xzf").arg(archive).arg("-C").arg(stored)).ok();
    s3.rclone(&format!("copy {}/bucket s3:films", stored.display())).ok();

    let mut node = Node::at(stored.join("node"), &format!("127.0.0.1:{}", free_port()));
    let key = format!("--key-file {}/cold.key", stored.display());
    let load = format!("snapshot load s3://films/tier {} {key}", s3.flags());
    program::vsd(&Vec::from_iter(load.split(' ')), &node.data_dir()).ok();
    node.restart();

    let tools = node.tools();
    tools.await_available();
    must(tools, &format!("tier set cold {}", s3.flags()));
    assert_eq!(tools.download("Later", &stored.join("back")), sha256(&stored.join("Earlier.mp4")));

    let backup = stored.join("backup").display().to_string();
    let runs = tools.items(&["backup", "ls", &backup]);
    must(tools, &format!("backup restore {backup} Later --at {}", text(&runs[1]["at"])));
    assert_eq!(tools.ls(&[])[0]["title"], "Earlier");
}
