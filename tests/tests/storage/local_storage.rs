//! What disks and databases do to one node: removed files, damaged state, no space, btrfs.

use std::{fs, path::Path};

use nix::sys::signal::Signal;
use vs_tests::{
    Mount, Node, http,
    media::{Clip, numbered},
    program, sha256_of,
    storage::Video,
    wait::{poll_slowly, wait_for},
};

fn store(node: &Node, number: u64) -> Video {
    Video::store(node.tools(), &numbered(Clip::Short, number, &node.work_dir()), &[])
}

#[test]
fn chunk_files_that_are_removed_under_a_running_node_are_written_again_or_reported() {
    let mut node = Node::start(&[]);
    let tools = node.tools().clone();
    let video = store(&node, 1);
    tools.shell("mkdir moved && mv ../library/chunks/*.vsb moved").ok();
    poll_slowly("the rescue", || tools.vsctl(&["status"]).out().find("the chunks were rewritten"));
    node.kill();
    node.restart();
    video.assert_downloads(&tools, &[]);
    // files that were only moved are intact
    node.kill();
    tools.shell("rm ../library/chunks/*.vsb && mv moved/* ../library/chunks").ok();
    node.restart();
    video.assert_downloads(&tools, &[]);

    node.signal(Signal::SIGSTOP);
    tools.shell("rm -r ../library/chunks").ok();
    node.signal(Signal::SIGCONT);
    poll_slowly("the loss", || {
        tools.vsctl(&["status"]).out().find("the chunks are marked as damaged")
    });
    tools.vsctl(&["scrub", "start", "--wait"]).fails(8, "VS-E0801").says(&["0 repaired"]);
    assert_eq!(tools.items(&["chunk", "ls", "--damaged"]).len() as u64, video.chunks);
}

#[test]
fn a_damaged_state_is_rebuilt_from_snapshot_and_log() {
    let mut node = Node::start(&["metadata.snapshot_entries=100"]);
    let tools = node.tools().clone();
    let video = store(&node, 1);
    let damages = [
        "rm -r ../state",
        // a hole in the write-ahead log, as a power cut leaves it
        "for log in g*/*.log; do printf xxxxxxxx | dd of=$log bs=1 seek=9 conv=notrunc; done",
        "for file in g*/MANIFEST*; do echo x > $file; done",
        "rm -r g*",
    ];
    for (nth, damage) in damages.iter().enumerate() {
        let title = format!("Title {nth}");
        tools.vsctl(&["rename", &video.id, &title]).ok();
        node.kill();
        tools.shell(&format!("cd ../library/meta/state && {damage}")).ok();
        if nth == 0 {
            tools.shell("vsd snapshot save saved --data-dir ../library").ok().says(&["1 video"]);
        }
        node.restart();
        assert_eq!(tools.show(&video.id)["title"], title, "{damage}");
        tools.vsctl(&["cluster", "snapshot"]).ok();
    }
    assert_eq!(
        node.log().matches("rebuilding the metadata state").count(),
        2,
        "a hole needs no rebuild"
    );

    // a lost log is an error, and never an abort
    node.kill();
    tools.shell("cd ../library/meta/raft && echo x > CURRENT").ok();
    for _ in 0..5 {
        node.vsd(&["serve"]).fails(3, "VS-E0302").says(&["--from-disks"]);
    }
    tools.shell("rm -r ../library/meta").ok();
    node.vsd(&["serve", "--bootstrap"])
        .fails(3, "VS-E0302")
        .says(&["the chunks are untouched", "--from-disks"]);
}

#[test]
fn a_snapshot_that_finds_no_space_does_not_stop_the_node() {
    let mut node = Node::start(&[]);
    let tools = node.tools().clone();
    let Some(mount) = Mount::new(&node.data_dir().join("meta/state/snapshots"), "4k") else {
        return;
    };
    let snapshot = program::start(
        tools.command("vsctl").args(["cluster", "snapshot", "--timeout", "2min"]),
        None,
    );
    let is_repeated = || {
        node.log().contains("cannot write a snapshot")
            && node.metrics()["vsd_log_repeats_total"] >= 1.0
    };
    wait_for("two attempts", || is_repeated().then_some(()));
    tools.configure(&[("trash.keep", "1d")]);
    mount.remount("size=10m");
    snapshot.wait().ok();
    node.assert_alive();
}

/// A node with its chunks on this file system, and the ids of an asset that is live and of one that
/// is dead.
fn node_on(mount: impl Fn(&Path) -> Option<Mount>) -> Option<(Node, Mount, [u64; 2])> {
    let mut node = Node::start(&[]);
    let dir = node.work_dir().join("disk");
    fs::create_dir(&dir).expect("the folder is created");
    let mount = mount(&dir)?;
    node.stop(Signal::SIGTERM);
    node.add_setting(&format!("storage.dirs={}", dir.display()));
    node.restart();
    let purged = store(&node, 1).id;
    let dead = node.tools().show(&purged)["asset"].as_u64().expect("it has an asset");
    node.tools().vsctl(&["purge", &purged, "--yes"]).ok();
    // chunks of an asset that was never allocated stay for a day
    Some((node, mount, [900_000, dead]))
}

/// Puts chunks until the disk is full or `count` are there, of which every fourth stays. Then
/// compacts, and returns the used bytes of the disk before and after.
fn fill_and_compact(
    node: &Node,
    mount: &Mount,
    [live, dead]: [u64; 2],
    words: usize,
    count: u32,
) -> (u64, u64) {
    let bytes = |number: u32| number.to_be_bytes().repeat(words);
    let path = |number: u32| {
        format!(
            "/chunk/{}/{}",
            if number.is_multiple_of(4) { live } else { dead },
            sha256_of(&bytes(number))
        )
    };
    let put = |number: &u32| {
        http::ask(node.addr(), "PUT", &path(*number), &[], &bytes(*number))
            .expect("it answers")
            .status
            == 201
    };
    let kept: Vec<_> = (0..count).take_while(put).step_by(4).collect();

    let used = || {
        program::run(program::bare("sync").arg("-f").arg(mount.path())).ok();
        mount.space().0
    };
    let before = used();

    node.tools().configure(&[("drop.delay", "1s")]);
    poll_slowly("the deletes", || {
        (node.metrics()["vsd_chunks"] == kept.len() as f64).then_some(())
    });

    node.tools().vsctl(&["compact", "start"]).ok();
    let has_ended = |dir: &serde_json::Value| dir["state"] == "idle";
    poll_slowly("compaction", || {
        node.tools().items(&["compact", "status"]).pop().filter(has_ended)
    });

    kept.into_iter().for_each(|number| {
        assert!(http::get(node.addr(), &path(number)).is_some_and(|got| got.body == bytes(number)))
    });
    (before, used())
}

#[test]
fn a_small_disk_that_is_full_is_compacted() {
    let Some((node, mount, assets)) = node_on(|dir| Mount::new(dir, "12m")) else { return };
    // a delete frees one of the two blocks of such a chunk, and its tombstone takes one
    let (before, after) = fill_and_compact(&node, &mount, assets, 1_500, u32::MAX);
    // 3 MiB are live, and the superblock that is written to keeps up to 4 MiB of garbage
    assert!(before > 11 << 20 && after < 9 << 20, "{before} bytes were used, and {after} are");
}

#[test]
fn space_comes_back_on_btrfs() {
    let Some((node, mount, assets)) = node_on(|dir| Mount::btrfs(dir, "256M")) else { return };
    let (before, after) = fill_and_compact(&node, &mount, assets, 250_000, 48);
    assert!(after + (24 << 20) < before, "{before} bytes were used, and {after} are");
}
