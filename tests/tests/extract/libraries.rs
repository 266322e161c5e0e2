//! What `vsd extract` makes of the states that videos can be in, on one machine and on several.

use std::{fs, path::Path};

use nix::sys::signal::Signal;
use serde_json::{Value, json};
use vs_tests::{
    Cluster, Node,
    line::{must, vsctl},
    media::{Clip, numbered},
    s3::{S3, await_scheme, move_to},
    secured::Library,
    storage::{Video, await_collected, await_healthy, flip_bit},
};

use super::support::{PARTIAL, checksums_in, extract, files_in, has_video};
use crate::recovery::support::store;

/// Uploads an export to a new library with accounts, and returns who may see these videos there.
fn viewers_after_upload<const N: usize>(export: &Path, videos: [&Video; N]) -> [Value; N] {
    let library = Library::start(&[]);
    must(library.admin(), &format!("upload -r {}", export.display()));
    videos.map(|video| library.admin().show(&video.id)["viewers"].clone())
}

/// REC-4
#[test]
fn trashed_purged_and_doubtful_videos_are_never_opened() {
    let mut library = Library::start(&[]);
    let admin = &library.admin().clone();
    let [listed, trashed, purged] = [1, 2, 3].map(|number| store(admin, number));
    must(admin, &format!("rm {}", trashed.id));
    must(admin, &format!("purge {} --yes", purged.id));
    library.node.stop(Signal::SIGTERM);

    let dirs = [library.node.data_dir().join("chunks")];
    let before = checksums_in(&dirs[0]);
    let out = admin.home().join("out");
    extract(&dirs, &out, &["--dry-run"]).ok().says(&["would extract 2 videos"]);
    assert!(!out.exists());

    extract(&dirs, &out, &[]).ok().says(&["verified 2 videos", "vsctl upload -r"]);
    assert!(has_video(&out.join("Trash"), &trashed) && !has_video(&out, &purged));
    assert_eq!(viewers_after_upload(&out, [&listed, &trashed]), [Value::Null, json!([])]);

    extract(&dirs, &out, &["--purged"]).ok().says(&["3 videos", "2 from an earlier run"]);
    assert!(has_video(&out.join("Purged"), &purged));
    assert_eq!(checksums_in(&dirs[0]), before, "the directory is only read");

    // Whatever was cut off both journals may have made the video private.
    for journal in
        files_in(&dirs[0]).iter().filter(|it| it.extension().is_some_and(|it| it == "vsj"))
    {
        let mut bytes = fs::read(journal).expect("the journal is read");
        let last = bytes.iter().rposition(|byte| *byte != 0).expect("it is not empty");
        bytes[last - 20] ^= 1;
        fs::write(journal, bytes).expect("the journal is written");
    }
    let doubtful = admin.home().join("doubtful");
    extract(&dirs, &doubtful, &[]).ok().says(&["all videos are private"]);
    assert_eq!(viewers_after_upload(&doubtful, [&listed]), [json!([])]);
}

#[test]
fn an_incomplete_video_is_named_and_salvaged() {
    let mut node = Node::start(&[]);
    let tools = &node.tools().clone();
    let whole = store(tools, 1);
    let flags = ["--title", "Wedding"];
    let damaged = Video::store(tools, &numbered(Clip::Standard, 2, tools.home()), &flags);
    let chunks = tools.items(&["chunk", "ls", &damaged.id]);
    node.stop(Signal::SIGTERM);
    let last = chunks.iter().rfind(|chunk| chunk["track"] == "v0").expect("it has a picture");
    flip_bit(&node, last).expect("the bit is flipped");

    let dirs = [node.data_dir().join("chunks")];
    let out = tools.home().join("out");
    for _ in 0..2 {
        extract(&dirs, &out, &[]).exits(PARTIAL).says(&["Wedding", "is incomplete", "has zeros"]);
    }

    let mut named = files_in(&out);
    named.retain(|file| file.to_string_lossy().contains("Wedding"));
    assert_eq!(named, [out.join("Wedding.salvaged.mp4")]);
    let length = |file: &Path| file.metadata().expect("the file exists").len();
    assert_eq!(length(&named[0]), length(&damaged.path));
    assert!(has_video(&out, &whole));

    extract(&dirs, &dirs[0].join("out"), &[]).exits(2).says(&["is inside the chunk directory"]);
    extract(&[node.data_dir()], &out, &[])
        .exits_nonzero()
        .says(&["is not a chunk directory", "chunks"]);
}

#[test]
fn a_video_in_a_tier_is_named() {
    let Some(s3) = S3::start() else { return };
    let mut node = Node::start(&[]);
    let tools = &node.tools().clone();
    tools.configure(&[("drop.delay", "1s")]);
    let video = store(tools, 1);
    must(tools, &format!("tier add cold s3://films/cold {} --key-file cold.key", s3.flags()));
    move_to(tools, &video, "cold");
    node.await_metric("vsd_sweep_dropped_total", |dropped| dropped > 0.0);
    node.stop(Signal::SIGTERM);

    // Its chunks may still be in a superblock that waits for compaction.
    let dir = node.data_dir().join("chunks");
    for file in files_in(&dir).iter().filter(|it| it.extension().is_some_and(|it| it == "vsb")) {
        fs::remove_file(file).expect("the file is removed");
    }
    extract(&[dir], &tools.home().join("out"), &[]).exits(PARTIAL).says(&["is in tier cold"]);
}

/// JRN-1, REC-4
#[test]
fn two_data_disks_of_three_machines_give_back_replicas_and_stripes() {
    let mut cluster = Cluster::start(3, &[]);
    let tools = &cluster.tools(0).clone();
    tools.configure(&[("drop.delay", "1s")]);
    let replicated = store(tools, 1);
    let striped = Video::store(tools, &numbered(Clip::Standard, 2, tools.home()), &[]);
    vsctl(tools, &format!("redundancy set {} erasure:2+1 --yes", striped.id)).ok();
    await_scheme(tools, &striped, "erasure(2+1)");
    await_healthy(tools, &[&replicated, &striped]);
    await_collected(&cluster, tools);
    for at in 0..3 {
        cluster.node_mut(at).stop(Signal::SIGTERM);
    }

    let dirs = [0, 1, 2].map(|at| cluster.node(at).data_dir().join("chunks"));
    for lost in 0..3 {
        let mut left = dirs.to_vec();
        left.remove(lost);
        let out = cluster.work_dir().join(format!("out-{lost}"));
        extract(&left, &out, &[]).ok().says(&["all videos are private", "is absent"]);
        assert!(has_video(&out, &replicated) && has_video(&out, &striped));
    }
}
