//! A library with tiers, and an encrypted backup, as `tests/fixtures/make-buckets.sh` has saved them.

use std::fs;

use tempfile::TempDir;
use vs_tests::{Cluster, Node, Tools, line::must, program, repo, s3::S3, sha256};

/// Each tier has one video of its own name.
const TIERS: [&str; 2] = ["plain", "sealed"];

#[test]
fn stored_tiers_and_a_stored_encrypted_backup_can_be_read() {
    let Some(s3) = S3::start() else { return };
    let folder = TempDir::with_prefix("vs-test-").expect("a temporary folder is created");
    let stored = folder.path();
    let archive = repo::root().join("tests/fixtures/buckets-v1.tar.gz");
    program::run(program::bare("tar").arg("-xzf").arg(archive).arg("-C").arg(stored)).ok();
    s3.rclone(&format!("copy {}/bucket s3:films", stored.display())).ok();
    let assert_downloads = |tools: &Tools| {
        for name in TIERS {
            let original = stored.join(name).with_extension("mp4");
            assert_eq!(tools.download(name, &tools.home().join(name)), sha256(&original));
        }
    };

    let cluster = Cluster::start_with(1, &[], |_, node| {
        fs::rename(stored.join("n1"), node.data_dir()).expect("the folder is renamed");
    });
    let tools = cluster.tools(0);
    for name in TIERS {
        must(tools, &format!("tier set {name} --url http://127.0.0.1:{}", s3.port()));
        assert_eq!(tools.show(name)["scheme"], format!("tier:{name}"));
    }
    must(tools, "tier check --deep");
    assert_downloads(tools);

    let new = Node::start(&[]);
    let key = format!("--key-file {}/backup.key", stored.display());
    must(new.tools(), &format!("backup restore s3://films/backup {} {key}", s3.flags()));
    assert_downloads(new.tools());
}
