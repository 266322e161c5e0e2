//! Several disks in one node (DSK-2).

use std::{fs, path::Path};

use nix::sys::signal::Signal;
use serde_json::Value;
use tempfile::TempDir;
use vs_tests::{
    Mount, Node, Tools,
    data_disks::{disk_path, flip_bit_on_disk, replace_disk, use_disks},
    http,
    line::{must, text, vsctl},
    media::{Clip, numbered},
    program,
    storage::list_chunks,
    system_disk::follow_hint,
    wait::{poll_none_slowly, poll_slowly},
};

use crate::recovery::support::{doctor_check, store};

pub(super) const ANY_DISK: &str = "survive the loss of any one disk";

pub(super) fn await_status(tools: &Tools, words: &str) {
    poll_none_slowly(|| {
        Vec::from_iter(Some(vsctl(tools, "status").out()).filter(|status| !status.contains(words)))
    });
}

pub(super) fn await_disks(tools: &Tools, is_right: impl Fn(&[Value]) -> bool) -> Vec<Value> {
    poll_slowly("the disks", || {
        Some(vsctl(tools, "disk ls -o jsonl").json_lines())
            .filter(|disks| !disks.is_empty() && is_right(disks))
    })
}

pub(super) fn sum(disks: &[Value], key: &str) -> u64 {
    disks.iter().filter_map(|disk| disk[key].as_u64()).sum()
}

/// DSK-2
#[test]
fn any_one_disk_may_die_with_the_system() {
    let keys = TempDir::with_prefix("vs-test-").expect("a temporary folder is created");
    let key = keys.path().join("key");
    program::run(program::bare(program::path("vsd")).arg("new-key").arg(&key)).ok();
    let key_setting = format!("storage.key_file={}", key.display());
    let mut node = Node::start_with_disks(2, &["storage.copies=2", &key_setting]);
    let tools = node.tools().clone();
    must(&tools, "cluster secure --yes");
    let video = store(&tools, 1);

    node.wipe();
    replace_disk(&node, 0);
    let refusal = node.try_restart().expect_err("the metadata is gone");
    follow_hint(&node, &refusal).exits_nonzero().says(&["is missing, along with", "--accept-loss"]);
    follow_hint(&node, &refusal.replace("--from-disks", "--accept-loss --from-disks")).ok();
    node.restart();
    await_status(&tools, ANY_DISK);

    // The rebuilt disk is all that is left now.
    node.kill();
    fs::remove_dir_all(disk_path(&node, 1)).expect("the folder is removed");
    node.restart();
    video.assert_downloads(&tools, &[]);
    let next = numbered(Clip::Short, 2, &node.work_dir());
    vsctl(&tools, &format!("upload -q {}", next.display())).ok().says(&["on only one disk"]);
    poll_slowly("a failed check", || {
        (doctor_check(&tools, "mirror")["status"] == "failed").then_some(())
    });
}

#[test]
fn a_plain_library_becomes_a_mirror_that_changes_its_disks() {
    let mut node = Node::start_with_disks(3, &[]);
    let tools = node.tools().clone();
    let videos = [1, 2].map(|number| store(&tools, number));
    let disks = await_disks(&tools, |disks| sum(disks, "sole_videos") == 2);
    let named: Vec<_> =
        disks.iter().flat_map(|disk| tools.items(&["disk", "videos", text(&disk["id"])])).collect();
    assert_eq!(named.len(), 2, "each video depends on one disk: {named:?}");
    await_status(&tools, "vsctl disk mirror on");
    assert_eq!(http::get(node.addr(), "/healthz").map(|answer| answer.status), Some(200));
    vsctl(&tools, &format!("redundancy show {}", videos[0].id)).ok().says(&["on only 1 node"]);

    node.stop(Signal::SIGTERM);
    node.add_setting("storage.copies=2");
    node.restart();
    await_status(&tools, ANY_DISK);
    assert_eq!(vsctl(&tools, "df -o json").json()["unneeded_bytes"], 0);

    let chunks = tools.items(&["chunk", "ls", &videos[0].id]);
    let rotten = chunks.iter().find(|chunk| chunk["track"] == "v0").expect("it has a picture");
    flip_bit_on_disk(&tools, rotten);
    videos[0].assert_downloads(&tools, &[]);
    vsctl(&tools, "chunk verify --all");
    let disks = await_disks(&tools, |disks| sum(disks, "healed_chunks") == 1);

    let failing = disks.iter().position(|disk| disk["healed_chunks"] == 1).expect("one has healed");
    poll_slowly("the saved count", || {
        disk_path(&node, failing).join("healed.toml").exists().then_some(())
    });
    node.stop(Signal::SIGTERM);
    node.add_setting(&format!("storage.drain_dirs={}", disk_path(&node, failing).display()));
    node.restart();
    await_disks(&tools, |disks| {
        disks[failing]["state"] == "drained" && disks[failing]["healed_chunks"] == 1
    });

    node.stop(Signal::SIGTERM);
    node.add_setting("storage.drain_dirs=");
    use_disks(&mut node, (0..3).filter(|disk| *disk != failing));
    node.restart();
    await_status(&tools, ANY_DISK);
    videos.iter().for_each(|video| video.assert_downloads(&tools, &[]));
    assert_eq!(vsctl(&tools, "status -o json").json()["notes"], Value::Array(Vec::new()));

    assert_vanished_directory_is_no_copy(&disk_path(&node, (failing + 1) % 3), &tools);
    assert_wholly_damaged_disk_heals(&node, &tools);
}

/// The node can still read the open files of such a directory, but would not find them after a restart.
fn assert_vanished_directory_is_no_copy(dir: &Path, tools: &Tools) {
    let survivable_losses =
        || vsctl(tools, "where @last -o json").json()["survivable_losses"].clone();
    let elsewhere = dir.with_extension("moved");

    fs::rename(dir, &elsewhere).expect("the folder is renamed");
    await_status(tools, "was removed, renamed or unmounted");
    assert_eq!(survivable_losses(), 0);

    fs::rename(&elsewhere, dir).expect("the folder is renamed");
    poll_slowly("the mirror", || (survivable_losses() == 1).then_some(()));
}

/// Damages every chunk of one disk. `doctor` reads three of them, and the node has to find the rest.
fn assert_wholly_damaged_disk_heals(node: &Node, tools: &Tools) {
    let mut chunks = list_chunks(node);
    let dir = chunks[0]["dir"].clone();
    chunks.retain(|chunk| chunk["dir"] == dir);
    assert!(chunks.len() > 3, "{chunks:?}");
    chunks.iter().for_each(|chunk| flip_bit_on_disk(tools, chunk));

    doctor_check(tools, "disk-read");
    await_disks(tools, |disks| sum(disks, "healed_chunks") == chunks.len() as u64);
}

#[test]
fn a_loop_device_dies_under_a_running_mirror() {
    let root = TempDir::with_prefix("vs-test-").expect("a temporary folder is created");
    let at = |path: &str| root.path().join(path);
    let mounts = [("large", "64M"), ("small", "32M")].map(|(name, size)| {
        fs::create_dir(at(name)).ok().and_then(|()| Mount::on_loop_device(&at(name), size, "ext4"))
    });
    let [Some(_large), Some(_small)] = &mounts else { return };
    let dirs = ["large/a", "large/b", "small/c"].map(|dir| at(dir).display().to_string());
    dirs.iter().for_each(|dir| fs::create_dir(dir).expect("the folder is created"));

    let node = Node::start(&[&format!("storage.dirs={}", dirs.join(",")), "storage.copies=2"]);
    let tools = node.tools();
    let video = store(tools, 1);
    let disks = await_disks(tools, |disks| {
        sum(disks, "chunk_bytes") > 0
            && 2 * sum(&disks[2..], "chunk_bytes") == sum(disks, "chunk_bytes")
    });
    assert!(
        disks[0]["disk"] == disks[1]["disk"] && disks[0]["disk"] != disks[2]["disk"],
        "{disks:?}"
    );
    assert_eq!(doctor_check(tools, "disk-read")["status"], "ok");

    let map = tools.items(&["where", &video.id]);
    assert!(map.len() == disks.len() && map.iter().all(|row| row["kind"] == "disk"), "{map:?}");
    vsctl(tools, "where @last")
        .ok()
        .says(&["survives the failure of 1 disk, but not of the machine"]);

    // Without its file, the device has no size, and answers each read with an error.
    let device = format!("/dev/{}", text(&disks[0]["disk"]));
    fs::write(at("large.img"), "").expect("the image is emptied");
    program::run(program::bare("losetup").args(["--set-capacity", &device])).ok();

    assert_eq!(doctor_check(tools, "disk-read")["status"], "failed");
    video.assert_downloads(tools, &[]);
    await_status(tools, "a disk failure can lose 1 video");
}
