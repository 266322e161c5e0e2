//! A disk of a mirror is unmounted or emptied while the node runs, and its open files stay readable.

use std::{fs, path::Path};

use tempfile::TempDir;
use vs_tests::{
    Mount, Node, Tools,
    data_disks::flip_bit_on_disk,
    http,
    line::{must, vsctl},
    media::{Clip, numbered},
    wait::poll_slowly,
};

use super::{
    changes::{shell, states},
    mirror::{ANY_DISK, await_disks, await_status, sum},
};
use crate::recovery::support::doctor_check;

const GONE: &str = "was removed, renamed or unmounted";

fn verify(file: &Path) -> String {
    format!("verify {}", file.display())
}

/// Asserts that every screen reports the second disk, and that none promises a mirror.
fn assert_screens_agree(node: &Node) {
    let tools = node.tools();
    await_disks(tools, |disks| states(disks) == ["ok", "failed"]);
    await_status(tools, GONE);
    assert_eq!(doctor_check(tools, "storage-dirs")["status"], "failed");
    assert_eq!(doctor_check(tools, "mirror")["status"], "failed");

    let page = http::get(node.addr(), "/status").expect("the node answers").text();
    let [status, top, doctor] =
        ["status", "top --once", "doctor"].map(|line| vsctl(tools, line).out());
    for screen in [&status, &top, &doctor, &page] {
        assert!(screen.contains(GONE), "{screen}");
    }
    for screen in [status, top, doctor, page, vsctl(tools, "disk ls").out()] {
        assert!(!screen.contains("any one disk"), "{screen}");
    }
}

fn assert_verify_heals_a_damaged_copy(tools: &Tools, file: &Path) {
    let chunks = tools.items(&["chunk", "ls", "@last"]);
    let rotten = chunks.iter().find(|chunk| chunk["track"] == "v0").expect("it has a picture");
    flip_bit_on_disk(tools, rotten);

    vsctl(tools, &verify(file));
    await_disks(tools, |disks| sum(disks, "healed_chunks") == 1);
    must(tools, &verify(file));
}

/// DSK-1
#[test]
fn an_unmounted_disk_is_no_copy_until_it_is_mounted_again() {
    let root = TempDir::with_prefix("vs-test-").expect("a temporary folder is created");
    let at = |path: &str| root.path().join(path);
    let mounts = ["a", "b"].map(|name| {
        fs::create_dir(at(name)).expect("the folder is created");
        Mount::on_loop_device(&at(name), "64M", "ext4")
    });
    let [Some(_a), Some(_b)] = &mounts else { return };
    shell(root.path(), "mkdir a/chunks b/chunks");

    let dirs = format!("storage.dirs={},{}", at("a/chunks").display(), at("b/chunks").display());
    let mut node = Node::start(&[&dirs, "storage.copies=2"]);
    let tools = &node.tools().clone();
    let [first, second] = [1, 2].map(|number| numbered(Clip::Tiny, number, tools.home()));
    must(tools, "scrub pause");
    tools.try_upload(&first, &[]).ok();
    await_status(tools, ANY_DISK);
    must(tools, &verify(&first));

    shell(root.path(), "umount -l b");
    vsctl(tools, &verify(&first)).exits_nonzero();
    assert_screens_agree(&node);

    tools.try_upload(&second, &[]).ok().says(&["on only one disk"]);
    assert_eq!(fs::read_dir(at("b")).expect("the mount point is listed").count(), 0);

    // The disk catches up with the chunks and the metadata journal, without another change.
    shell(root.path(), "mount -o loop b.img b");
    await_status(tools, ANY_DISK);
    must(tools, &verify(&second));
    assert_verify_heals_a_damaged_copy(tools, &second);

    shell(root.path(), "cp -a b/chunks b/saved && rm -r b/chunks");
    vsctl(tools, &verify(&first)).exits_nonzero();
    assert_screens_agree(&node);

    // A directory that appears without a mount may still be being copied, so only a restart opens it.
    shell(root.path(), "mv b/saved b/chunks");
    vsctl(tools, &verify(&first)).exits_nonzero();
    assert_screens_agree(&node);

    node.kill();
    node.restart();
    await_status(tools, ANY_DISK);
    poll_slowly("both copies", || (vsctl(tools, &verify(&first)).code == 0).then_some(()));
}
