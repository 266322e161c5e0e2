//! An old image of a sole voter is put back (JRN-3).

use std::fs;

use nix::sys::signal::Signal;
use vs_tests::{
    Node,
    line::{must, vsctl},
    media::{Clip, numbered},
    program::{self, vsd},
    s3::{S3, move_to},
    storage::list_chunks,
    system_disk::{Image, follow_hint, hinted_command},
    wait::poll_slowly,
};

use crate::recovery::support::store;

pub(super) const GONE_BACK: &str = "was rolled back to an older state";

/// Stops the node for an image, and starts it again.
pub(super) fn take_image(node: &mut Node) -> Image {
    node.stop(Signal::SIGTERM);
    let image = Image::take(node);
    node.restart();
    image
}

#[test]
fn the_data_disk_brings_back_what_an_old_system_has_forgotten() {
    let mut node = Node::start(&[]);
    let tools = &node.tools().clone();
    let older = store(tools, 1);
    let image = take_image(&mut node);
    let newer = store(tools, 2);

    // The second time, the image is of an earlier incarnation than the disk.
    for _ in 0..2 {
        node.kill();
        image.restore_system_disk(&node);
        let refusal = node.try_restart().expect_err("the disk is ahead");
        assert!(refusal.contains(GONE_BACK), "{refusal}");
        vsd(&["fsck"], &node.data_dir()).exits(1).says(&["has recorded changes"]);

        follow_hint(&node, &refusal).ok().says(&["the old metadata is in"]);
        node.restart();
        older.assert_downloads(tools, &[]);
        newer.assert_downloads(tools, &[]);
        node.await_metric("vsd_journal_copies", |copies| copies == 1.0);
    }
}

#[test]
fn the_watcher_sends_again_only_what_an_accepted_loss_has_taken() {
    let mut node = Node::start(&["metadata.journal=off"]);
    let tools = &node.tools().clone();
    tools.configure(&[("drop.delay", "1s")]);
    fs::create_dir(tools.home().join("videos")).expect("the folder is created");
    let add_file = |number, name: &str| {
        let file = numbered(Clip::Tiny, number, tools.home());
        fs::rename(file, tools.home().join("videos").join(name)).expect("the file is moved");
    };
    let watch_until = |title: &str| {
        let log = tools.home().join("watcher.log");
        let line = format!(
            "exec vsctl -e {} upload -r videos --watch >watcher.log 2>&1",
            tools.endpoint()
        );
        let watcher = program::start(&mut tools.shell_command(&line), None);
        let is_done = |line: &str| line.starts_with('✓') && line.contains(title);
        poll_slowly(title, || fs::read_to_string(&log).ok()?.lines().any(is_done).then_some(()));
        watcher.kill();
        fs::remove_file(log).expect("the file is removed");
    };

    // Files are sent in the order of their names.
    add_file(1, "purged.mp4");
    add_file(2, "trashed.mp4");
    watch_until("trashed");
    must(tools, "purge --yes purged");
    must(tools, "rm trashed");
    let image = take_image(&mut node);
    add_file(3, "wedding.mp4");
    watch_until("wedding");
    let chunk = tools.items(&["chunk", "ls", "wedding"]).remove(0);

    node.stop(Signal::SIGTERM);
    image.restore_system_disk(&node);
    let refusal = node.try_restart().expect_err("the disk is ahead");
    follow_hint(&node, &refusal).exits_nonzero().says(&["cannot be replayed", "--accept-loss"]);
    vsd(&["recover", "--from-disks", "--accept-loss", "--yes"], &node.data_dir()).ok();
    node.restart();

    watch_until("wedding");
    assert_eq!(tools.ls(&[]).len(), 1);
    node.await_metric("vsd_sweep_passes_total", |passes| passes >= 3.0);
    let stored = list_chunks(&node);
    assert!(stored.iter().any(|it| it["asset"] == chunk["asset"]), "unknown chunks are kept");
}

#[test]
fn a_backup_stops_a_machine_that_was_rolled_back_as_a_whole() {
    let mut node = Node::start(&[]);
    let tools = &node.tools().clone();
    let image = take_image(&mut node);
    let forgotten = store(tools, 1);
    must(tools, "backup create backup");

    // A position that has rotted is no witness.
    tools.shell(r#"sed -i -E 's/"index": ?/&9/' backup/v-stack/backup.json"#).ok();
    must(tools, "backup create backup");
    let digest = || tools.shell("find backup -type f -size +0 | sort | xargs sha256sum").ok().out();
    let before = digest();

    node.kill();
    image.restore_machine(&node);
    node.restart();
    let later = [2, 3].map(|number| store(tools, number));
    vsctl(tools, "backup create backup").exits_nonzero().says(&[GONE_BACK]);
    assert_eq!(digest(), before);

    node.await_exit();
    let refusal = node.try_restart().expect_err("it remembers");
    follow_hint(&node, &refusal).ok();
    node.restart();
    for line in ["backup restore backup --yes", "backup claim backup --yes", "backup create backup"]
    {
        must(tools, line);
    }
    later.iter().chain([&forgotten]).for_each(|video| video.assert_downloads(tools, &[]));
}

#[test]
fn a_tier_stops_a_machine_that_was_rolled_back_as_a_whole() {
    let Some(s3) = S3::start() else { return };
    let mut node = Node::start(&[]);
    let tools = &node.tools().clone();
    s3.add_tier(tools);
    must(tools, "tier snapshot cold");
    let image = take_image(&mut node);
    let forgotten = store(tools, 1);
    move_to(tools, &forgotten, "cold");
    must(tools, "tier snapshot cold");

    node.kill();
    let before = s3.keys("tier/");
    image.restore_machine(&node);
    node.launch();
    let refusal = node.await_exit();
    assert!(refusal.contains(GONE_BACK), "{refusal}");
    assert_eq!(s3.keys("tier/"), before);

    let load = hinted_command(&refusal).replace("--key-file FILE", "--key-file cold.key");
    node.shell(&format!("{load} {}", s3.flags())).ok();
    node.restart();
    forgotten.assert_downloads(tools, &[]);
}
