//! Disks that come and go, and forks: a history that a recovery gives up is kept until it is released.

use std::path::PathBuf;

use nix::sys::signal::Signal;
use vs_tests::{
    Node, Tools,
    data_disks::{disk_path, mount, unmount},
    line::{must, text, vsctl},
    system_disk::{Image, hinted_command},
    wait::poll_slowly,
};

use crate::{
    extract::support::{extract, has_video},
    recovery::support::{doctor_check, store},
};

/// Starts a library whose chunks are mirrored on so many disks.
fn start_mirror(disks: usize) -> Node {
    let node = Node::start_with_disks(disks, &["storage.copies=2"]);
    node.tools().configure(&[("drop.delay", "1s")]);
    node
}

fn given_up_bytes(tools: &Tools) -> u64 {
    vsctl(tools, "df -o json").ok().json()["given_up_bytes"].as_u64().expect("it is a number")
}

/// Waits for the note of `status` that counts these videos, and then for garbage collection to have had its chance.
fn await_given_up(node: &Node, videos: &str) -> String {
    let words = format!("have {videos} that this library does not know");
    let note = poll_slowly(&words, || {
        let status = vsctl(node.tools(), "status -o json").json();
        let mut notes = status["notes"].as_array()?.iter().map(text);
        notes.find(|note| note.contains(&words)).map(str::to_owned)
    });

    let passes = node.metrics()["vsd_sweep_passes_total"];
    node.await_metric("vsd_sweep_passes_total", |now| now >= passes + 3.0);
    note
}

/// Types the commands of that note, which add the videos to the library.
fn follow_note(node: &Node, note: &str) {
    node.shell(hinted_command(&format!("hint: {note}"))).ok();
    must(node.tools(), "upload -r OUT");
}

/// REC-3
#[test]
fn the_videos_of_a_disk_that_returns_are_kept_until_they_are_released() {
    let mut node = start_mirror(2);
    let tools = &node.tools().clone();
    let older = store(tools, 1);
    node.stop(Signal::SIGTERM);
    unmount(&node, 1);
    node.restart();
    let [saved, released] = [2, 3].map(|number| store(tools, number));

    node.wipe();
    unmount(&node, 0);
    mount(&node, 1);
    node.recover(&["--yes"]).exits_nonzero().says(&["disk-0", "--accept-loss"]);
    node.recover(&["--yes", "--accept-loss"]).ok().says(&["1 video"]);
    node.restart();
    node.stop(Signal::SIGTERM);
    mount(&node, 0);

    // The second start finds the earlier journal only in its archive.
    node.restart();
    await_given_up(&node, "2 videos");
    node.stop(Signal::SIGTERM);
    node.restart();
    let note = await_given_up(&node, "2 videos");
    assert_eq!(doctor_check(tools, "given-up")["status"], "warning");
    assert!(given_up_bytes(tools) > 0);
    vsctl(tools, "df").ok().says(&["given up"]);

    node.shell(hinted_command(&format!("hint: {note}"))).ok().says(&["2 videos"]);
    let out = tools.home().join("OUT");
    assert!(has_video(&out, &saved) && has_video(&out, &released) && !has_video(&out, &older));
    must(
        tools,
        &format!("upload {}", out.join(saved.path.file_name().expect("it has a name")).display()),
    );
    await_given_up(&node, "1 video");

    vsctl(tools, "disk release").exits_nonzero().says(&["--yes"]);
    vsctl(tools, "disk release --yes").ok().says(&["the only copy of 1 video"]);
    poll_slowly("the release", || (given_up_bytes(tools) == 0).then_some(()));
    assert_eq!(doctor_check(tools, "given-up")["status"], "ok");
    vsctl(tools, "disk release --yes").ok().says(&["nothing to release"]);
    older.assert_downloads(tools, &[]);
    saved.assert_downloads(tools, &[]);
}

/// REC-3
#[test]
fn after_a_fork_the_videos_of_both_histories_survive() {
    let mut node = start_mirror(2);
    let tools = &node.tools().clone();
    let common = store(tools, 1);

    // The image has the system disk and the first directory.
    node.stop(Signal::SIGTERM);
    let image = Image::take(&node);
    let first_disk = disk_path(&node, 0).display().to_string();
    node.shell(&format!("cp -a {first_disk} image")).ok();
    node.restart();
    let [second, third] = [2, 3].map(|number| store(tools, number));

    node.stop(Signal::SIGTERM);
    image.restore_system_disk(&node);
    node.shell(&format!("rm -r {first_disk} && mv image {first_disk}")).ok();
    unmount(&node, 1);
    node.restart();
    let forked = store(tools, 4);
    for number in 0..45 {
        must(tools, &format!("video edit {} --description d{number}", common.id));
    }
    node.stop(Signal::SIGTERM);
    mount(&node, 1);

    node.try_restart().expect_err("the disk has another history");
    let short_ids = [&second, &third, &forked].map(|video| &video.id[..8]);
    node.recover(&["--yes"])
        .exits_nonzero()
        .says(&["only that history has 2 videos"])
        .says(&short_ids);
    node.recover(&["--yes", "--accept-loss"]).ok();
    node.restart();

    follow_note(&node, &await_given_up(&node, "2 videos"));
    must(tools, "disk release --yes");
    for video in [&common, &second, &third, &forked] {
        video.assert_downloads(tools, &[]);
    }
}

/// REC-3
#[test]
fn a_returning_journal_that_cannot_be_read_is_kept_and_reported() {
    let mut node = start_mirror(2);
    let tools = &node.tools().clone();
    node.stop(Signal::SIGTERM);
    unmount(&node, 1);
    node.restart();
    store(tools, 1);

    node.wipe();
    let disk = disk_path(&node, 0).display().to_string();
    let erase_headers = "dd if=/dev/zero of=$file bs=4k count=2 conv=notrunc";
    node.shell(&format!("for file in {disk}/*.vsj; do {erase_headers}; done")).ok();
    unmount(&node, 0);
    mount(&node, 1);
    node.recover(&["--yes", "--accept-loss"]).ok();
    node.restart();
    node.stop(Signal::SIGTERM);
    mount(&node, 0);
    node.restart();

    poll_slowly("the warning", || {
        text(&doctor_check(tools, "given-up")["detail"])
            .contains("cannot be compared")
            .then_some(())
    });
    assert!(given_up_bytes(tools) > 0);
    node.shell(&format!("ls {disk}/given-up/*/*.vsj")).ok();
    vsctl(tools, "disk release --yes").ok().says(&["may belong to further videos"]);
}

/// REC-1
#[test]
fn a_recovery_names_the_disks_that_a_stale_journal_takes_for_gone() {
    let mut node = start_mirror(3);
    let tools = &node.tools().clone();
    store(tools, 1);
    node.stop(Signal::SIGTERM);
    [1, 2].iter().for_each(|disk| unmount(&node, *disk));
    node.restart();

    node.stop(Signal::SIGTERM);
    unmount(&node, 0);
    [1, 2].iter().for_each(|disk| mount(&node, *disk));
    node.restart();
    let newer = store(tools, 2);

    node.wipe();
    mount(&node, 0);
    [1, 2].iter().for_each(|disk| unmount(&node, *disk));
    node.recover(&["--yes"]).exits_nonzero().says(&["disk-1", "disk-2", "--accept-loss"]);

    [1, 2].iter().for_each(|disk| mount(&node, *disk));
    let dirs: Vec<PathBuf> = (0..3).map(|disk| disk_path(&node, disk)).collect();
    let out = tools.home().join("out");
    extract(&dirs, &out, &[]).ok();
    assert!(has_video(&out, &newer));
}
