//! A lack of memory or of inodes is named as such, and is not blamed on the file.

use std::{fs, sync::OnceLock};

use nix::sys::signal::Signal;
use vs_tests::{
    Cluster, Mount, Node, Tools,
    line::{must, text, vsctl},
    media::{Clip, held::HeldFfmpeg, numbered},
};

use crate::recovery::support::doctor_check;

#[test]
fn a_video_whose_ffmpeg_is_killed_twice_waits_for_reprocessing() {
    let ffmpeg = HeldFfmpeg::new();
    let node = Node::start(&[&ffmpeg.setting()]);
    let tools = node.tools();
    ffmpeg.set_dying(true);

    let upload = tools.try_upload(&Clip::Tiny.path(), &["--title", "Lake"]);
    let id = text(&tools.show("Lake")["id"])[..8].to_owned();
    let hint = format!("vsctl video reprocess {id}");
    upload.fails(1, "VS-E0106").says(&["memory", &hint]);
    let check = doctor_check(tools, "processing").to_string();
    assert!(check.contains("Lake") && check.contains(&hint), "{check}");

    ffmpeg.set_dying(false);
    must(tools, &format!("video reprocess {id}"));
    assert_eq!(tools.show("Lake")["status"], "ready");
    assert_eq!(doctor_check(tools, "processing")["status"], "ok");
}

#[test]
fn a_file_without_an_original_is_not_stored_when_ffmpeg_is_killed_twice() {
    let ffmpeg = HeldFfmpeg::new();
    let node = Node::start(&[&ffmpeg.setting()]);
    ffmpeg.set_dying(true);

    let upload = node.tools().try_upload(&Clip::Tiny.path(), &["--keep-original=false"]);

    upload.fails(1, "VS-E0106").says(&["memory", "keep your file"]);
    assert!(node.tools().ls(&[]).is_empty());
}

#[test]
fn an_upload_outlasts_one_kill() {
    let ffmpeg = HeldFfmpeg::new();
    let node = Node::start(&[&ffmpeg.setting()]);
    ffmpeg.die_once();

    let video = node.tools().upload(&Clip::Tiny.path(), &[]);

    assert_eq!(node.tools().show(&video.id)["status"], "ready");
    assert!(node.log().contains("SIGKILL"), "{}", node.log());
}

/// Creates files until the disk takes no more.
fn use_up_inodes(mount: &Mount) {
    let folder = mount.path().join("clutter");
    fs::create_dir(&folder).expect("the folder is made");
    for number in 0.. {
        if fs::write(folder.join(number.to_string()), "").is_err() {
            return;
        }
    }
}

fn open_sessions(tools: &Tools) -> String {
    vsctl(tools, "session ls -q").ok().out()
}

#[test]
fn a_lack_of_inodes_is_named() {
    let mount = OnceLock::new();
    let mut cluster = Cluster::start_with(1, &[], |_, node| {
        fs::create_dir_all(node.data_dir()).expect("the folder is made");
        mount.get_or_init(|| Mount::new(&node.data_dir(), "1g,nr_inodes=500"));
    });
    let Some(mount) = mount.into_inner().flatten() else { return };
    let node = cluster.node_mut(0);
    let tools = node.tools().clone();
    let clip = numbered(Clip::Tiny, 1, &node.work_dir());
    use_up_inodes(&mount);

    tools.try_upload(&clip, &[]).fails(11, "VS-E1101").says(&["no free inodes", "df -i"]);
    assert_eq!(open_sessions(&tools), "");

    node.stop(Signal::SIGTERM);
    let refusal = node.try_restart().expect_err("it cannot create its files");
    assert!(refusal.contains("no free inodes"), "{refusal}");

    fs::remove_dir_all(mount.path().join("clutter")).expect("the folder is removed");
    node.restart();
    tools.try_upload(&clip, &[]).ok();
    node.kill();
}
