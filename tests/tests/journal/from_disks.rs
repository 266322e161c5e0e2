//! `vsd recover --from-disks` and `vsd snapshot load` after the system disk has died.

use std::{
    fs,
    path::{Path, PathBuf},
};

use nix::sys::signal::Signal;
use tempfile::TempDir;
use vs_tests::{
    Cluster, Node,
    line::{must, text, vsctl},
    media::{Clip, numbered},
    program,
    secured::{Issued, Library},
    system_disk::{self, follow_hint, start_by_hint},
    wait::{poll_slowly, wait_for},
};

use super::rollback::take_image;
use crate::recovery::support::{doctor_check, store};

/// Chunk directories apart from the data directory.
struct Disks {
    root: TempDir,
    dirs: [PathBuf; 3],
}

impl Disks {
    fn new() -> Self {
        let root = TempDir::with_prefix("vs-test-").expect("a temporary folder is created");
        let dirs = ["a", "b", "c"].map(|name| root.path().join(name));
        dirs.iter().for_each(|dir| fs::create_dir(dir).expect("the folder is created"));
        Self { root, dirs }
    }

    fn joined(&self, count: usize, separator: &str) -> String {
        Vec::from_iter(self.dirs[..count].iter().map(|dir| dir.display().to_string()))
            .join(separator)
    }

    fn setting(&self, count: usize) -> String {
        format!("storage.dirs={}", self.joined(count, ","))
    }
}

/// JRN-1
#[test]
fn the_data_disks_bring_a_secured_library_back_on_a_new_system() {
    let disks = Disks::new();
    let key = disks.root.path().join("vsd.key");
    program::run(program::bare(program::path("vsd")).arg("new-key").arg(&key)).ok();
    let key_setting = format!("storage.key_file={}", key.display());

    let mut library = Library::start(&[&disks.setting(3), &key_setting]);
    let admin = library.admin().clone();
    let ana = library.add_user("ana", "uploader");
    let first = store(&ana, 1);
    must(&ana, &format!("rename {} Midsummer", first.id));
    let link = Issued::by(&admin, &["share", &first.id]);
    assert!(text(&doctor_check(&admin, "journal")["detail"]).contains("keep a copy of it"));
    let certificate = fs::read(library.node.data_dir().join("browser.pem")).expect("it exists");

    let last = store(&ana, 2);
    library.node.wipe();
    let node = &library.node;
    node.shell(&format!("grep -rqE 'Midsummer|PRIVATE KEY' {}", disks.joined(3, " "))).exits(1);

    // The new system has no configuration.
    let recover = |count, flags: &str| {
        let dirs = disks.joined(count, " ");
        node.shell(&format!(
            "vsd recover --from-disks {dirs} --data-dir {} {flags}",
            node.data_dir().display()
        ))
    };
    let with_key = format!("--set {key_setting}");
    recover(3, &format!("{with_key} --dry-run")).ok().says(&["the journal", "2 videos"]);
    assert!(!node.data_dir().exists());
    recover(3, "--yes").exits_nonzero().says(&["is encrypted with key", "storage.key_file=FILE"]);
    recover(2, &format!("{with_key} --yes"))
        .exits_nonzero()
        .says(&["is missing, along with", "--accept-loss"]);
    recover(3, &with_key).exits_nonzero().says(&["--yes"]);
    assert!(!node.data_dir().join("meta").exists(), "a refusal leaves no metadata");

    let recovered = recover(3, &format!("{with_key} --yes")).ok();
    recovered.says(&["✓ recovered n1", "up to 20", "recovered.toml"]);
    recover(3, &format!("{with_key} --yes")).ok().says(&["nothing to recover"]);

    let serve = format!("exec {}", system_disk::hinted_command(&recovered.err));
    let _serving = program::start(&mut admin.shell_command(&serve), None);
    admin.await_available();

    assert_eq!(ana.show(&first.id)["title"], "Midsummer");
    first.assert_downloads(&ana, &[]);
    last.assert_downloads(&ana, &[]);
    assert_eq!(library.ask("GET", link.path(), &[], "").status, 200);
    assert_eq!(fs::read(node.data_dir().join("browser.pem")).expect("it exists"), certificate);
    store(&ana, 3).assert_downloads(&ana, &[]);
}

#[test]
fn a_rehearsed_recovery_does_not_replace_what_was_stored_after_it() {
    store_after_rehearsal(|_, disks, into| {
        program::vsd(&["recover", "--yes", "--from-disks", &disks.joined(1, "")], into).ok();
    });
}

#[test]
fn a_rehearsed_snapshot_does_not_replace_what_was_stored_after_it() {
    store_after_rehearsal(|node, disks, into| {
        let file = node.work_dir().join("v.snapshot").display().to_string();
        program::vsd(&["snapshot", "save", &file], &node.data_dir()).ok();
        program::vsd(&["snapshot", "load", &file, "--set", &disks.setting(1)], into).ok();
    });
}

/// Lets `rehearse` build a second data directory, uses the first one again, and then starts the second.
fn store_after_rehearsal(rehearse: impl Fn(&Node, &Disks, &Path)) {
    let disks = Disks::new();
    let mut node = Node::start(&[&disks.setting(1)]);
    let tools = &node.tools().clone();
    node.stop(Signal::SIGTERM);
    let rehearsed = node.work_dir().join("rehearsed");
    rehearse(&node, &disks, &rehearsed);

    node.restart();
    let later = store(tools, 1);
    node.wipe();
    fs::rename(&rehearsed, node.data_dir()).expect("the folder is moved");

    let refusal = node.try_restart().expect_err("the disks are newer");
    follow_hint(&node, &refusal).ok().says(&["with 1 video"]);
    node.restart();
    later.assert_downloads(tools, &[]);
}

/// JRN-3
#[test]
fn a_disk_of_another_history_is_noticed_after_the_log_was_purged() {
    let disks = Disks::new();
    let mut node = Node::start(&[&disks.setting(1), "metadata.snapshot_entries=100"]);
    let tools = &node.tools().clone();
    let image = take_image(&mut node);
    store(tools, 1);
    node.stop(Signal::SIGTERM);

    let first = disks.joined(1, "");
    let away = node.work_dir().join("away");
    fs::rename(&first, &away).expect("the folder is moved");
    image.restore_system_disk(&node);
    node.add_setting(&disks.setting(2));
    node.restart();
    for days in 1..=60 {
        must(tools, &format!("settings set trash.keep {days}d"));
    }
    must(tools, "cluster snapshot");
    node.stop(Signal::SIGTERM);

    fs::rename(&away, &first).expect("the folder is moved");
    let refusal = node.try_restart().expect_err("the disk has a video that would be garbage");
    follow_hint(&node, &refusal).exits_nonzero().says(&["two histories", "--accept-loss"]);
}

/// JRN-1, JRN-2
#[test]
fn nothing_is_reported_or_deleted_while_the_journal_cannot_be_written() {
    let node = Node::start(&[]);
    let tools = node.tools();
    tools.configure(&[("drop.delay", "1s")]);
    let purged = store(tools, 1);

    // The journal cannot be opened, and no generation can follow the highest.
    let chunks = node.data_dir().join("chunks");
    let obstacle = chunks.join(format!("metadata-{}.vsj", u32::MAX));
    fs::create_dir(&obstacle).expect("the folder is created");
    fs::remove_file(chunks.join("metadata-00000001.vsj")).expect("the journal exists");

    must(tools, &format!("purge {} --yes", purged.id));
    let mut upload =
        tools.start_upload(&numbered(Clip::Tiny, 2, tools.home()), &["--wait", "stored"]);
    poll_slowly("the commit", || {
        (tools.ls(&["--filter", "status=ready"]).len() == 1).then_some(())
    });
    let passes = node.metrics()["vsd_sweep_passes_total"];
    node.await_metric("vsd_sweep_passes_total", |now| now >= passes + 3.0);

    assert!(upload.is_alive());
    assert_eq!(node.metrics()["vsd_sweep_dropped_total"], 0.0);
    assert_eq!(doctor_check(tools, "metadata")["status"], "failed");

    fs::remove_dir(&obstacle).expect("the folder is removed");
    upload.wait().ok();
    node.await_metric("vsd_sweep_dropped_total", |dropped| dropped > 0.0);
}

#[test]
fn a_snapshot_takes_over_disks_that_are_newer_than_it() {
    let disks = Disks::new();
    let mut node = Node::start(&[&disks.setting(2)]);
    let tools = &node.tools().clone();
    let kept = store(tools, 1);
    let snapshot = node.work_dir().join("v.snapshot").display().to_string();
    must(tools, &format!("cluster snapshot --save {snapshot}"));

    // The snapshot knows neither the third disk nor the next incarnation.
    node.wipe();
    node.add_setting(&disks.setting(3));
    fs::write(disks.dirs[2].join("dir.new"), "").expect("the folder is marked as new");
    assert!(start_by_hint(&mut node).is_some());
    let lost_asset = tools.show(&store(tools, 2).id)["asset"].as_u64();
    node.wipe();

    let load = ["snapshot", "load", &snapshot, "--set", &disks.setting(3)];
    program::vsd(&load, &node.data_dir()).exits_nonzero().says(&["is newer", "--from-disks"]);
    let accepted = [&load[..], &["--accept-loss"]].concat();
    program::vsd(&accepted, &node.data_dir()).ok().says(&["n1 is the only node"]);
    node.restart();

    kept.assert_downloads(tools, &[]);
    assert!(tools.show(&store(tools, 3).id)["asset"].as_u64() > lost_asset);
    poll_slowly("a healthy library", || (vsctl(tools, "doctor").code == 0).then_some(()));
}

#[test]
fn a_node_with_other_voters_is_sent_back_to_them() {
    let mut cluster = Cluster::start(3, &[]);
    let video = store(cluster.tools(0), 1);
    cluster.node(0).await_metric("vsd_journal_copies", |copies| copies == 1.0);
    cluster.node_mut(0).stop(Signal::SIGTERM);
    let _ = cluster.await_leader_among(&[1, 2]);

    let node = cluster.node_mut(0);
    fs::write(node.data_dir().join("meta/raft/CURRENT"), "damaged").expect("it is written");
    let recover = ["recover", "--from-disks", "--accept-loss", "--yes"];
    wait_for("the refusal", || {
        let planned = program::vsd(&[&recover[..], &["--dry-run"]].concat(), &node.data_dir());
        planned.err.contains("has a quorum without this node").then_some(())
    });

    let refusal = node.try_restart().expect_err("its log is damaged");
    follow_hint(node, &refusal).ok().says(&["n1 is now n4"]);
    node.restart();
    video.assert_downloads(node.tools(), &[]);
}
