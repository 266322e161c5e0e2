//! Disks are recognised in a sandbox without device files, as the systemd unit and containers make one.

use std::{fs, path::Path};

use serde_json::Value;
use vs_tests::{
    Mount, Node,
    line::{text, vsctl},
    program::{bare, run},
};

use crate::recovery::support::doctor_check;

/// Runs its arguments with the `/dev` of `PrivateDevices=yes`, and without `/sys/dev`, which Podman hides.
const SANDBOX: &str = r#"mount -t tmpfs tmpfs /sys/dev && mount -t tmpfs tmpfs /dev &&
    mknod -m 666 /dev/null c 1 3 && mknod -m 666 /dev/urandom c 1 9 && exec "$@""#;
const SAME_DISK: &str = "is on the same disk as the library, so a disk failure";

fn shell(folder: &Path, script: &str) {
    run(bare("sh").args(["-ec", script]).current_dir(folder)).ok();
}

/// A node in the sandbox, with two chunk directories in subvolumes of one btrfs. A third subvolume is `backup`.
fn node_on_btrfs() -> Option<(Node, Mount)> {
    let mut node = Node::start(&[]);
    let folder = node.work_dir().join("btrfs");
    fs::create_dir(&folder).expect("it is created");
    let mount = Mount::btrfs(&folder, "512M")?;
    shell(&folder, "for name in a b backup; do btrfs subvolume create $name; done");

    node.wipe();
    fs::remove_dir_all(node.tools().home().join("state")).expect("the old library is forgotten");
    node.add_setting(&format!("storage.dirs={0}/a,{0}/b", folder.display()));
    node.run_by(&["unshare", "--mount", "sh", "-c", SANDBOX, "sandbox"]);
    node.restart();
    Some((node, mount))
}

fn status_of(node: &Node, check: &str) -> Value {
    doctor_check(node.tools(), check)["status"].clone()
}

#[test]
fn subvolumes_of_one_btrfs_are_one_disk() {
    let Some((node, mount)) = node_on_btrfs() else { return };

    let dirs = node.tools().items(&["disk", "ls"]);
    assert!(
        text(&dirs[0]["disk"]).starts_with("loop") && dirs[0]["disk"] == dirs[1]["disk"],
        "{dirs:?}"
    );
    assert_eq!(status_of(&node, "mirror"), "ok");

    vsctl(node.tools(), &format!("backup create {}/backup", mount.path().display()))
        .ok()
        .says(&[SAME_DISK]);
    assert_eq!(status_of(&node, "backup-disk"), "warning");
}

#[test]
fn a_pool_is_on_the_disks_of_its_branches() {
    let Some((node, mount)) = node_on_btrfs() else { return };
    let Some(pool) = Mount::mergerfs(&node.work_dir().join("pool"), &mount.path().join("backup"))
    else {
        return;
    };

    // `ReadWritePaths` mounts its folder once more.
    fs::create_dir(pool.path().join("own")).expect("it is created");
    let script = format!(
        "mount --bind {0}/own {0}/own && vsctl --endpoint {1} backup create {0}/own/new",
        pool.path().display(),
        node.addr()
    );
    node.tools().shell(&format!("unshare --mount sh -c '{script}'")).ok().says(&[SAME_DISK]);
}

#[test]
fn a_backup_on_an_unknown_disk_is_not_taken_to_be_safe() {
    let node = Node::start(&[]);
    let memory = node.work_dir().join("memory");
    fs::create_dir(&memory).expect("it is created");
    let Some(_branch) = Mount::new(&memory, "64M") else { return };
    let Some(pool) = Mount::mergerfs(&node.work_dir().join("pool"), &memory) else { return };

    vsctl(node.tools(), &format!("backup create {}/new", pool.path().display()))
        .ok()
        .says(&["cannot tell if"]);
    assert_eq!(status_of(&node, "backup-disk"), "unknown");
}
