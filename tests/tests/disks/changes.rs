//! Disks that are added, replaced and removed by commands, or that appear while the node runs.

use std::{fs, path::Path};

use nix::sys::signal::Signal;
use serde_json::{Value, json};
use tempfile::TempDir;
use vs_tests::{
    Mount, Node, Tools,
    claim::free_port,
    data_disks::{disk_path, mount, unmount},
    line::{must, text, vsctl},
    program::{bare, run},
    system_disk::{Image, wipe},
    wait::poll_slowly,
};

use super::mirror::{ANY_DISK, await_disks, await_status, sum};
use crate::recovery::support::store;

pub(super) fn states(disks: &[Value]) -> Vec<&str> {
    disks.iter().map(|disk| text(&disk["state"])).collect()
}

pub(super) fn shell(folder: &Path, script: &str) {
    run(bare("sh").args(["-ec", script]).current_dir(folder)).ok();
}

fn await_damaged(tools: &Tools, count: usize) {
    poll_slowly("the marks of damage", || {
        (tools.ls(&["--filter", "status=damaged"]).len() == count).then_some(())
    });
}

/// DSK-2
#[test]
fn a_mirror_changes_its_disks_through_power_cuts() {
    let root = TempDir::with_prefix("vs-test-").expect("a temporary folder is created");
    let at = |name: &str| root.path().join(name).display().to_string();
    let mounts = ["system", "a", "b", "c"].map(|name| {
        fs::create_dir(at(name))
            .ok()
            .and_then(|()| Mount::on_loop_device(Path::new(&at(name)), "512M", "ext4"))
    });
    let [Some(system), Some(a), Some(b), Some(c)] = &mounts else { return };
    let mut node = Node::at(system.path().to_owned(), &format!("127.0.0.1:{}", free_port()));
    let tools = node.tools().clone();
    shell(root.path(), "mkdir a/other && sync -f a system");
    let cut_power = |node: &mut Node, disks: &[&Mount]| {
        node.kill();
        disks.iter().chain([&system]).for_each(|disk| disk.cut_power());
        node.restart();
    };

    let init =
        |second: &str| node.vsd(&["init", "--disk", &at("a"), "--disk", &at(second), "--mirror"]);
    init("a/other").exits_nonzero().says(&["a mirror needs two disks", "is on loop"]);
    init("b").ok().says(&["twice"]);
    cut_power(&mut node, &[a, b, c]);
    let videos = [1, 2, 3].map(|number| store(&tools, number));
    await_status(&tools, ANY_DISK);
    vsctl(&tools, "ls -o wide").ok().says(&["2 copies, on 2 disks"]);
    assert!(
        !vsctl(&tools, "show @last").ok().says(&["any one disk"]).out().contains("no redundancy")
    );
    vsctl(&tools, "disk rm d2 --yes").fails(6, "VS-E0601").says(&["a mirror needs two disks"]);

    // The power fails before anything is copied, and again at some moment of the copying.
    tools.configure(&[("repair.rate", "64KiB/s")]);
    let replace = format!("disk replace d2 {} --yes", at("c"));
    vsctl(&tools, &format!("{replace} --no-wait")).ok().says(&["meanwhile  the videos survive"]);
    cut_power(&mut node, &[a, b, c]);
    await_disks(&tools, |disks| {
        disks.last().is_some_and(|new| new["chunk_bytes"].as_u64() > Some(0))
    });
    cut_power(&mut node, &[a, b, c]);
    must(&tools, "settings reset repair.rate");
    vsctl(&tools, &replace).ok().says(&[ANY_DISK]);

    // The old disk is not busy, and is not missed after the next cut.
    shell(root.path(), "umount b");
    cut_power(&mut node, &[a, c]);
    await_disks(&tools, |disks| states(disks) == ["ok", "ok"]);

    // A disk is late, so a video has one copy until it is mounted.
    node.stop(Signal::SIGTERM);
    shell(root.path(), "umount a");
    node.restart();
    videos.iter().for_each(|video| video.assert_downloads(&tools, &[]));
    let late = store(&tools, 4);
    shell(root.path(), "mount -o loop a.img a");
    await_status(&tools, ANY_DISK);

    // The other one dies, and an empty disk is mounted in its place.
    node.kill();
    shell(root.path(), "umount c && mkfs.ext4 -qF c.img && mount -o loop c.img c");
    node.restart();
    vsctl(&tools, &format!("disk add {}", at("c")))
        .fails(6, "VS-E0601")
        .says(&["vsctl disk replace d3"]);
    vsctl(&tools, &format!("disk replace d3 {} --yes", at("c")))
        .ok()
        .says(&["d3 is out", ANY_DISK]);
    cut_power(&mut node, &[a, c]);

    // The disk that was removed first comes back for that one.
    shell(root.path(), "mount -o loop b.img b");
    vsctl(&tools, &format!("disk replace d4 {} --yes", at("b")))
        .ok()
        .says(&["you may unplug it", ANY_DISK]);
    shell(root.path(), "umount c");
    cut_power(&mut node, &[a, b]);

    node.kill();
    shell(root.path(), "umount a");
    node.restart();
    videos.iter().chain([&late]).for_each(|video| video.assert_downloads(&tools, &[]));
}

#[test]
fn a_disk_goes_only_with_its_videos_safe_or_named() {
    let mut node = Node::start(&[]);
    let tools = node.tools().clone();
    let disk = disk_path(&node, 1);
    fs::create_dir(&disk)
        .and_then(|()| fs::write(disk.join("notes.txt"), "mine"))
        .expect("it is written");
    let add = format!("disk add {}", disk.display());
    let video = store(&tools, 1);

    vsctl(&tools, "disk rm d1 --yes").exits_nonzero().says(&["no disk left"]);
    vsctl(&tools, &format!("{add}/unmounted --yes")).exits_nonzero().says(&["mount the disk"]);
    vsctl(&tools, &format!("{add} --yes")).ok().says(&["same disk as another"]);
    vsctl(&tools, "disk mirror on").exits_nonzero().says(&["a mirror needs two disks"]);
    vsctl(&tools, "disk drain d1").ok().says(&["d1 is empty"]);
    for expected in ["still uses the disk", "nothing more to change"] {
        vsctl(&tools, "disk rm d1 --yes").ok().says(&[expected]);
    }
    node.stop(Signal::SIGTERM);
    node.restart();
    video.assert_downloads(&tools, &[]);

    // The first directory comes back empty, and the disk with the video is not mounted.
    must(&tools, &format!("disk add {}/chunks --yes", node.data_dir().display()));
    node.stop(Signal::SIGTERM);
    unmount(&node, 1);
    node.restart();
    vsctl(&tools, "disk rm d2 --yes").exits_nonzero().says(&["1 video would be damaged", "--lost"]);
    let plan = vsctl(&tools, "disk rm d2 --lost --dry-run -o json").ok().json();
    assert_eq!(plan["lost_videos"][0]["id"], json!(video.id));
    must(&tools, "disk rm d2 --lost --yes");
    await_damaged(&tools, 1);

    // It stays out, also at a start, until it is added again.
    mount(&node, 1);
    node.stop(Signal::SIGTERM);
    node.restart();
    await_disks(&tools, |disks| states(disks) == ["ok"]);
    must(&tools, &format!("{add} --yes"));
    await_damaged(&tools, 0);
    video.assert_downloads(&tools, &[]);
    assert_eq!(fs::read_to_string(disk.join("notes.txt")).expect("it is still there"), "mine");
}

#[test]
fn a_replaced_disk_keeps_its_videos_until_all_are_copied() {
    let mut node = Node::start(&[]);
    let tools = node.tools().clone();
    let own = node.data_dir().join("chunks").display().to_string();
    let new = disk_path(&node, 1);
    fs::create_dir(&new).expect("the folder is created");
    node.add_setting(&format!("storage.disk_names={own}=old,{}/vstack=new", new.display()));
    node.stop(Signal::SIGTERM);
    node.restart();
    let videos = [1, 2, 3, 4, 5, 6].map(|number| store(&tools, number));

    tools.configure(&[("repair.rate", "64KiB/s")]);
    must(&tools, &format!("disk replace d1 {} --yes --no-wait", new.display()));
    await_disks(&tools, |disks| disks.len() == 2 && sum(&disks[1..], "chunk_bytes") > 0);
    node.kill();
    unmount(&node, 1);
    node.restart();

    videos.iter().for_each(|video| video.assert_downloads(&tools, &[]));
    vsctl(&tools, "disk rm d1 --yes").exits_nonzero().says(&["because d2 has failed"]);
}

/// DSK-2
#[test]
fn a_mirror_falls_back_on_a_drained_disk_when_another_dies() {
    let mut node = Node::start_with_disks(3, &["storage.copies=2"]);
    let tools = node.tools().clone();
    let old = disk_path(&node, 1);
    node.stop(Signal::SIGTERM);
    node.add_setting(&format!("storage.drain_dirs={}", old.display()));
    node.restart();
    await_disks(&tools, |disks| states(disks) == ["ok", "drained", "ok"]);

    let dead = disk_path(&node, 2);
    fs::rename(&dead, dead.with_extension("away")).expect("the folder is renamed");
    await_disks(&tools, |disks| states(disks) == ["ok", "draining", "failed"]);
    store(&tools, 1);

    // This promise needs the chunks and the journal on two disks.
    await_disks(&tools, |disks| sum(&disks[1..2], "chunk_bytes") > 0);
    await_status(&tools, ANY_DISK);
    poll_slowly("the disk to be needed again", || {
        (!old.join("dir.retired").exists()).then_some(())
    });

    let status = vsctl(&tools, "status -o json").json();
    let notes = status["notes"].as_array().expect("notes are a list");
    assert!(
        matches!(&notes[..], [only] if text(only).contains("`vsctl disk replace d3 DIR`")),
        "{notes:?}"
    );
}

#[test]
fn disks_that_a_setting_lists_get_the_lines_to_change() {
    let node = Node::start_with_disks(2, &[]);
    let new = disk_path(&node, 2);
    fs::create_dir(&new).expect("the folder is created");

    let add = vsctl(node.tools(), &format!("disk add {} --yes", new.display()));
    add.exits_nonzero()
        .says(&["set by --set storage.dirs", &format!("\"{}/vstack\"]", new.display())]);
    vsctl(node.tools(), "disk mirror on").exits_nonzero().says(&["copies = 2"]);
    assert_eq!(fs::read_dir(&new).expect("it is listed").count(), 0);
}

/// JRN-3
#[test]
fn a_late_disk_from_another_history_stays_out() {
    let mut node = Node::start_with_disks(2, &["storage.copies=2"]);
    let tools = node.tools().clone();
    node.stop(Signal::SIGTERM);
    let image = Image::take(&node);

    unmount(&node, 0);
    node.restart();
    store(&tools, 1);
    node.stop(Signal::SIGTERM);
    image.restore_system_disk(&node);
    mount(&node, 0);
    unmount(&node, 1);
    node.restart();

    mount(&node, 1);
    await_status(&tools, "was rolled back");
    await_disks(&tools, |disks| states(disks) == ["ok", "absent"]);
}

#[test]
fn a_late_disk_keeps_the_videos_that_a_recovery_has_given_up() {
    let mut node = Node::start_with_disks(2, &["storage.copies=2"]);
    let tools = node.tools().clone();
    node.stop(Signal::SIGTERM);
    unmount(&node, 0);
    node.restart();
    store(&tools, 1);

    node.kill();
    wipe(&node);
    mount(&node, 0);
    unmount(&node, 1);
    node.recover(&["--yes", "--accept-loss"]).ok();
    node.restart();

    mount(&node, 1);
    await_status(&tools, "vsd extract");
    await_disks(&tools, |disks| states(disks) == ["ok", "ok"] && sum(disks, "chunk_bytes") > 0);
    vsctl(&tools, "disk release --dry-run").ok().says(&["the only copy of 1 video"]);
}

#[test]
fn a_recovered_node_has_its_disks_and_its_mirror() {
    let root = TempDir::with_prefix("vs-test-").expect("a temporary folder is created");
    let mut node = Node::at(root.path().to_owned(), &format!("127.0.0.1:{}", free_port()));
    let tools = node.tools().clone();
    let dirs =
        [0, 1, 2].map(|number| disk_path(&node, number).join("vstack").display().to_string());
    dirs.iter().for_each(|dir| fs::create_dir_all(dir).expect("the folder is created"));
    node.add_setting(&format!("storage.disk_names={}=a,{}=b,{}=c", dirs[0], dirs[1], dirs[2]));

    node.vsd(&["init", "--disk", &dirs[0]]).ok();
    node.restart();
    let video = store(&tools, 1);
    must(&tools, &format!("disk add {} --yes", dirs[1]));
    vsctl(&tools, "disk mirror on").ok().says(&[ANY_DISK]);

    // The journal knows of the disk that was added.
    node.kill();
    wipe(&node);
    node.recover(&[&dirs[0], "--yes"]).exits_nonzero().says(&[&dirs[1]]);
    node.recover(&[&dirs[0], &dirs[1], "--yes"]).ok();
    node.restart();
    vsctl(&tools, &format!("disk replace d1 {} --yes", dirs[2])).ok().says(&[ANY_DISK]);
    video.assert_downloads(&tools, &[]);
}
