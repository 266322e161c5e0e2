//! Nodes with several data directories, of which one is missing, swapped, read-only or full.

use std::{fs, io::Write, path::PathBuf};

use nix::sys::signal::Signal;
use tempfile::TempDir;
use vs_tests::{
    Mount, Node,
    http::{self, Answer},
    media::{Clip, numbered},
    program, sha256, sha256_of,
    wait::wait_for,
};

const CHUNKS: u32 = 30;

/// Puts the chunk of this number.
fn put(node: &Node, number: u32) -> Answer {
    let body = bytes(number);
    let path = path(number);
    http::ask(node.addr(), "PUT", &path, &[], &body).expect("the node answers")
}

fn get(node: &Node, number: u32) -> Answer {
    http::get(node.addr(), &path(number)).expect("the node answers")
}

fn bytes(number: u32) -> Vec<u8> {
    number.to_be_bytes().repeat(50_000)
}

fn path(number: u32) -> String {
    format!("/chunk/900000/{}", sha256_of(&bytes(number)))
}

/// The numbers of the chunks that can be read, which must be unchanged.
fn readable(node: &Node, numbers: std::ops::Range<u32>) -> Vec<u32> {
    let is_there = |number: &u32| match get(node, *number) {
        answer if answer.status == 404 => false,
        answer => {
            assert!(
                answer.status == 200 && answer.body == bytes(*number),
                "chunk {number}: {}",
                answer.status
            );
            true
        }
    };
    numbers.filter(is_there).collect()
}

fn notes(node: &Node) -> String {
    node.tools().vsctl(&["status", "-o", "json"]).ok().json()["notes"].to_string()
}

/// Two empty directories and the setting for them.
fn two_dirs(home: &TempDir) -> ([PathBuf; 2], String) {
    let dirs = ["a", "b"].map(|name| home.path().join(name));
    dirs.iter().for_each(|dir| fs::create_dir(dir).expect("the folder is created"));
    let setting = format!("storage.dirs={},{}", dirs[0].display(), dirs[1].display());
    (dirs, setting)
}

/// A directory that is not mounted is not used as an empty one.
#[test]
fn a_missing_directory_returns_with_all_its_chunks() {
    let home = TempDir::new().expect("a temporary folder is created");
    let ([a, b], setting) = two_dirs(&home);
    let mut node = Node::start(&[&setting]);
    for number in 0..CHUNKS {
        assert_eq!(put(&node, number).status, 201, "chunk {number}");
    }
    let before = node.metrics();
    assert!(
        (1..=2).all(|dir| before[&format!("vsd_dir_chunks{{dir=\"{dir}\"}}")] > 3.0),
        "{before:?}"
    );
    assert_eq!(before["vsd_chunks"], f64::from(CHUNKS));
    node.stop(Signal::SIGTERM);

    let away = home.path().join("away");
    fs::rename(&b, &away).expect("the file is renamed");
    fs::create_dir(&b).expect("the folder is created");
    node.restart();
    let remaining = readable(&node, 0..CHUNKS);
    assert!(!remaining.is_empty() && remaining.len() < CHUNKS as usize, "{remaining:?}");
    for number in CHUNKS..2 * CHUNKS {
        assert_eq!(put(&node, number).status, 201, "chunk {number}");
    }
    assert_eq!(
        fs::read_dir(&b).expect("the folder is readable").count(),
        0,
        "nothing is written to an empty mount point"
    );
    let notes_now = notes(&node);
    assert!(notes_now.contains("d2") && notes_now.contains("missing"), "{notes_now}");
    node.kill();

    fs::remove_dir(&b).expect("the folder is removed");
    fs::rename(&away, &b).expect("the file is renamed");
    node.restart();
    assert_eq!(readable(&node, 0..2 * CHUNKS).len(), 2 * CHUNKS as usize);
    assert!(!notes(&node).contains("missing"), "{}", notes(&node));
    node.stop(Signal::SIGTERM);

    // swapped disks do not matter: a directory is identified by its key
    fs::rename(&a, &away)
        .and_then(|()| fs::rename(&b, &a))
        .and_then(|()| fs::rename(&away, &b))
        .expect("the file is renamed");
    node.restart();
    assert_eq!(readable(&node, 0..2 * CHUNKS).len(), 2 * CHUNKS as usize);
    node.stop(Signal::SIGTERM);

    let other_node = Node::start(&[]);
    let mut command = program::bare(program::path("vsd"));
    command
        .args(["serve", "--bootstrap", "--listen", "127.0.0.1:0", "--data-dir"])
        .arg(home.path().join("other"));
    let output = program::run(command.args(["--set", &format!("storage.dirs={}", a.display())]));
    output.fails(3, "VS-E0302");
    assert!(output.err.contains("belongs to n1 of cluster"), "{output}");
    drop(other_node);
}

/// New chunks go to the other directory.
#[test]
fn a_read_only_directory_is_still_served() {
    let home = TempDir::new().expect("a temporary folder is created");
    let ([a, b], setting) = two_dirs(&home);
    let Some(_other) = Mount::new(&a, "256m") else { return };
    let Some(mount) = Mount::new(&b, "256m") else { return };
    let mut node = Node::start(&[&setting]);

    let mut stored = 0;
    while node.metrics()["vsd_dir_chunks{dir=\"2\"}"] < 3.0 {
        assert_eq!(put(&node, stored).status, 201, "chunk {stored}");
        stored += 1;
    }

    node.stop(Signal::SIGTERM);
    mount.remount("ro");
    node.restart();
    assert_eq!(readable(&node, 0..stored).len(), stored as usize);
    for number in stored..stored + CHUNKS {
        assert_eq!(put(&node, number).status, 201, "chunk {number}");
    }

    let ready = http::get(node.addr(), "/readyz").expect("the node answers");
    let text = String::from_utf8(ready.body).expect("it is text");
    assert!(ready.status == 200 && text.contains("read-only"), "{text}");
    assert!(notes(&node).contains("read-only"), "{}", notes(&node));
    assert_eq!(node.metrics()["vsd_dir_writable{dir=\"2\"}"], 0.0);

    node.stop(Signal::SIGTERM);
    mount.remount("rw");
    node.restart();
    assert_eq!(node.metrics()["vsd_dir_writable{dir=\"2\"}"], 1.0, "it is writable again");
    drop(node);
}

/// Another program fills the disk: chunks are refused until there is space, everything else
/// continues.
#[test]
fn a_full_disk_can_still_be_read_and_videos_removed() {
    let mut node = Node::start(&[]);
    node.stop(Signal::SIGTERM);
    let kept = node.work_dir().join("kept");
    fs::rename(node.data_dir(), &kept)
        .and_then(|()| fs::create_dir(node.data_dir()))
        .expect("the folder is replaced");
    let Some(mount) = Mount::new(&node.data_dir(), "1g") else { return };
    program::run(program::bare("cp").arg("-a").arg(kept.join(".")).arg(node.data_dir())).ok();
    node.restart();
    wait_for("the metadata reserve", || {
        (node.metrics()["vsd_meta_reserve_bytes"] > 0.0).then_some(())
    });
    let tools = node.tools().clone();
    let file = numbered(Clip::Short, 1, &node.work_dir());
    let video = tools.upload(&file, &[]);
    assert_eq!(put(&node, 1).status, 201);

    let other_file = node.data_dir().join("foreign");
    let mut writer = fs::File::create(&other_file).expect("the file is created");
    let block = vec![1; 1 << 20];
    // frozen meanwhile, or this loop would also take the reserve that the node releases
    node.signal(Signal::SIGSTOP);
    while writer.write_all(&block).is_ok() {}
    node.signal(Signal::SIGCONT);
    drop(writer);
    wait_for("the reserve to be released", || {
        (node.metrics()["vsd_meta_reserve_bytes"] == 0.0).then_some(())
    });
    assert_eq!(put(&node, 2).status, 507);
    assert_eq!(get(&node, 1).body, bytes(1));
    assert_eq!(tools.download(&video.id, &node.work_dir().join("copy.mp4")), sha256(&file));
    for _ in 0..20 {
        tools.vsctl(&["rm", &video.id]).ok();
        tools.vsctl(&["video", "restore", &video.id]).ok();
    }
    tools.try_upload(&numbered(Clip::Short, 2, &node.work_dir()), &[]).fails(11, "VS-E1101");
    node.kill();
    node.restart();
    assert_eq!(put(&node, 2).status, 507);
    assert_eq!(tools.download(&video.id, &node.work_dir().join("copy.mp4")), sha256(&file));

    fs::remove_file(other_file).expect("the file is removed");
    wait_for("the reserve to be restored", || {
        (node.metrics()["vsd_meta_reserve_bytes"] > 0.0).then_some(())
    });
    wait_for("chunks to be accepted", || (put(&node, 2).status < 300).then_some(()));
    node.stop(Signal::SIGTERM);
    drop(mount);
}
