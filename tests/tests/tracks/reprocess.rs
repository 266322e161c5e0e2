//! Videos that are stored already: probing them again, and making their tracks anew.

use std::{fs, thread, time::Duration};

use nix::sys::signal::Signal;
use serde_json::{Value, json};
use tempfile::TempDir;
use vs_tests::{
    Cluster, Node, Tools,
    line::{must, text, vsctl},
    media::{Clip, held::HeldFfmpeg, repeated_numbered},
    program::vsd,
    saved_node, sha256_of,
    storage::{Video, data_chunks, flip_bit, is_derived, jobs},
    wait::poll_slowly,
};

use super::library::{H264, Library, PICTURE, TONE, attribute, column, subrip};

/// Where `tests/fixtures/make-old-tracks.sh` has run its node.
const FIXTURE_ADDR: &str = "127.94.17.9:17941";

/// Waits until no job of these kinds is open and at least `count` are done.
fn await_done(tools: &Tools, kind: &str, count: usize) {
    poll_slowly("the jobs to be done", || {
        let jobs = jobs(tools, kind)?;
        assert!(jobs.iter().all(|job| job["state"] != "failed"), "{jobs:?}");
        (jobs.len() >= count && jobs.iter().all(|job| job["state"] == "done")).then_some(())
    });
}

fn assert_original_is_whole(tools: &Tools, video: &str) {
    let bytes = tools.vsctl(&["download", video, "-"]).ok().into_inner().stdout;
    assert_eq!(sha256_of(&bytes), text(&tools.show(video)["sha256"]), "{video}");
}

#[test]
fn videos_of_an_earlier_release_get_their_details_and_playable_audio() {
    let stored = TempDir::with_prefix("vs-test-").expect("a temporary folder is created");
    let mut node = Node::at(stored.path().join("home"), FIXTURE_ADDR);
    saved_node::unpack("old-tracks.tar.gz", &node);
    let ffmpeg = HeldFfmpeg::new();
    ffmpeg.set_dying(true);
    node.add_setting(&ffmpeg.setting());
    node.restart();
    let library = Library { node };
    let tools = library.tools();
    tools.await_available();

    // A probe whose ffmpeg is killed fails, and is repeated later.
    let await_probes = |state: &str, count: usize| {
        poll_slowly("probes to end", || {
            let probes = jobs(tools, "probe")?;
            (probes.iter().filter(|job| job["state"] == state).count() >= count).then_some(())
        });
    };
    await_probes("failed", 1);
    ffmpeg.set_dying(false);
    await_probes("done", 3);

    let after = tools.show("Disc");
    assert_eq!(after["chapters"][1], json!({"title": "Departure", "start_ms": 1000}));
    assert!(text(&after["recorded_at"]).starts_with("2015-06-01T10:00:00"), "{after}");

    // The DTS track had become AAC that browsers refuse. The new one needs no rendition.
    let default = &library.media_lines("Disc", "AUDIO")[0];
    assert_eq!(["NAME", "CHANNELS"].map(|name| attribute(default, name)), ["English 5.1", "6"]);
    assert!(attribute(default, "URI").starts_with("tracks/a1/"), "{default}");

    let subtitles = library.tracks("Disc", "subtitle");
    assert!(library.subtitles("Disc", &subtitles[0]).ends_with("\nBakery\n"));
    assert!(!library.subtitles("Disc", &subtitles[0]).contains("m 0 0"));
    assert!(library.subtitles("Disc", &subtitles[1]).contains("added later"));

    assert_eq!(column(&library.tracks("Camcorder", "audio"), "channels"), json!([2]));
    poll_slowly("a rendition of AAC in the layout 2.1", || {
        (column(&library.tracks("Layout", "audio"), "name") == json!(["a0", "a0-aac"]))
            .then_some(())
    });

    // The name of the added file says what the earlier release did not store.
    library.write("Disc.de.forced.srt", subrip("added later"));
    poll_slowly("a moment without another job", || {
        (vsctl(tools, "track add Disc Disc.de.forced.srt").code == 0).then_some(())
    });
    assert_eq!(column(&library.tracks("Disc", "subtitle"), "flags")[1], json!(["forced"]));

    vsctl(tools, "video reprocess Bare")
        .fails(6, "VS-E0601")
        .says(&["cannot reprocess", "no original"]);
    for video in ["Disc", "Camcorder", "Layout"] {
        assert_original_is_whole(tools, video);
    }
}

/// The SHA-256 of a track in the output of `vsctl show`.
fn hash_of<'a>(shown: &'a Value, name: &str) -> &'a Value {
    let tracks = shown["tracks"].as_array().expect("tracks are a list");
    &tracks.iter().find(|track| track["name"] == name).expect(name)["sha256"]
}

/// Waits until the node holds only the chunks of this video, and reads it without any cache.
fn assert_whole_without_old_chunks(node: &mut Node, video: &Video) {
    #[allow(clippy::cast_precision_loss, reason = "few chunks")]
    let needed = data_chunks(&node.tools().show(&video.id)) as f64;
    poll_slowly("garbage collection", || (node.metrics()["vsd_chunks"] <= needed).then_some(()));

    assert_eq!(node.stop(Signal::SIGTERM), 143);
    vsd(&["fsck", "--deep"], &node.data_dir()).ok();
    node.restart();
    video.assert_downloads(node.tools(), &[]);
}

#[test]
fn a_shared_original_outlasts_kills_while_the_tracks_that_it_is_derived_from_are_replaced() {
    let ffmpeg = HeldFfmpeg::new();
    let mut node = Node::start(&[&ffmpeg.setting()]);
    let tools = node.tools().clone();
    tools.configure(&[("drop.delay", "1s")]);

    let path = repeated_numbered(Clip::Standard, 12 << 20, 1, &node.work_dir());
    let video = Video::store(&tools, &path, &["--title", "First"]);
    let twin = Video::store(&tools, &path, &["--title", "Twin", "--on-duplicate", "new"]);
    fs::write(tools.home().join("added.de.sdh.srt"), subrip("added")).expect("the file is written");
    must(&tools, "track add First added.de.sdh.srt");
    let before = tools.show("First");
    assert!(is_derived(&before));

    // The first kill comes before any new track is made.
    ffmpeg.become_other_release();
    ffmpeg.hold();
    must(&tools, "video reprocess Twin --no-wait");
    ffmpeg.await_held();
    node.kill();
    node.restart();
    assert_eq!(tools.show("First")["tracks"], before["tracks"]);
    ffmpeg.release();

    // Wherever the later ones strike, the original is whole.
    for pause_ms in [300, 700, 1_100] {
        thread::sleep(Duration::from_millis(pause_ms));
        node.kill();
        node.restart();
        video.assert_downloads(&tools, &[]);
    }
    await_done(&tools, "reprocess", 1);

    let after = tools.show("First");
    assert!(
        is_derived(&after) && after["hidden_tracks"].as_array().map(Vec::len) == Some(1),
        "{after}"
    );
    assert_ne!(hash_of(&after, "v0"), hash_of(&before, "v0"));
    assert_eq!(after["tracks"][3], before["tracks"][3], "the added subtitles stay");
    let shared = after["tracks"].as_array().map(|tracks| tracks[..3].to_vec());
    assert_eq!(
        tools.show("Twin")["tracks"].as_array(),
        shared.as_ref(),
        "only the subtitles are its own"
    );

    assert_whole_without_old_chunks(&mut node, &video);
    twin.assert_downloads(&tools, &[]);
    Video::load(&tools, twin.id, &path).assert_plays(&tools, &[]);
}

#[test]
fn an_original_that_may_not_be_derived_again_is_stored_and_one_that_cannot_be_read_changes_nothing()
{
    let ffmpeg = HeldFfmpeg::new();
    let mut node = Node::start(&[&ffmpeg.setting()]);
    let tools = node.tools().clone();
    let path = repeated_numbered(Clip::Standard, 6 << 20, 2, &node.work_dir());
    let video = Video::store(&tools, &path, &[]);

    tools.configure(&[("drop.delay", "1s"), ("originals.derive", "off")]);
    ffmpeg.become_other_release();
    vsctl(&tools, "video reprocess @last").ok().says(&["rebuilt the tracks"]);
    let stored = tools.show(&video.id);
    assert!(!is_derived(&stored) && stored["hidden_tracks"] == json!([]), "{stored}");
    assert_whole_without_old_chunks(&mut node, &video);

    // ffmpeg takes a failed read for the end of the file, and would make shorter tracks.
    ffmpeg.hold();
    must(&tools, "video reprocess @last --no-wait");
    ffmpeg.await_held();
    let mut chunks = tools.items(&["chunk", "ls", &video.id]);
    chunks.retain(|chunk| chunk["track"] == "original");
    flip_bit(&node, &chunks[chunks.len() / 2]).expect("the chunk is changed");
    node.kill();
    ffmpeg.release();
    node.restart();

    poll_slowly("the job to fail", || {
        (jobs(&tools, "reprocess")?[0]["state"] == "failed").then_some(())
    });
    assert_eq!(tools.show(&video.id)["tracks"], stored["tracks"]);
}

#[test]
fn reprocessing_keeps_an_added_file_as_it_is_and_refuses_shorter_tracks() {
    let ffmpeg = HeldFfmpeg::new();
    let library = Library { node: Node::start(&[&ffmpeg.setting()]) };
    let tools = library.tools();
    library.write("signs.srt", subrip("Exit"));
    library.ffmpeg(
        &format!(
            "{PICTURE} -i signs.srt {H264} -c:s webvtt -metadata:s:s language=eng -disposition:s forced"
        ),
        "Heat.mkv",
    );
    let _ = library.upload(&["Heat.mkv"]);

    // The added file gets the name of the track that was removed.
    library.write("full.en.srt", subrip("All words"));
    must(tools, "track rm Heat s0 --yes");
    must(tools, "track add Heat full.en.srt");
    let before = tools.show("Heat")["tracks"].clone();
    must(tools, "video reprocess Heat");
    assert_eq!(column(&library.tracks("Heat", "subtitle"), "flags"), json!([[]]));
    assert_eq!(tools.show("Heat")["tracks"], before);

    ffmpeg.end_early();
    vsctl(tools, "video reprocess Heat").fails(6, "VS-E0601").says(&["cannot rebuild the tracks"]);
    assert_eq!(tools.show("Heat")["tracks"], before);
}

#[test]
fn another_release_of_ffmpeg_keeps_the_renditions_of_copied_tracks() {
    let ffmpeg = HeldFfmpeg::new();
    let library = Library { node: Node::start(&[&ffmpeg.setting()]) };
    let tools = library.tools();
    library.ffmpeg(&format!("{PICTURE} {TONE} {H264} -c:a ac3"), "Heat.mkv");
    let _ = library.upload(&["Heat.mkv"]);
    await_done(tools, "encode", 1);
    let before = tools.show("Heat");

    ffmpeg.become_other_release();
    must(tools, "video reprocess Heat");

    let after = tools.show("Heat");
    assert_ne!(hash_of(&after, "a0"), hash_of(&before, "a0"));
    assert_eq!(hash_of(&after, "a0-aac"), hash_of(&before, "a0-aac"));
}

#[test]
fn reprocessing_never_leaves_an_original_with_fewer_replicas() {
    let ffmpeg = HeldFfmpeg::new();
    let mut cluster = Cluster::start(3, &[&ffmpeg.setting()]);
    let tools = cluster.tools(0).clone();
    let video = Video::store(&tools, &Clip::Standard.path(), &[]);
    let before = tools.show(&video.id);
    assert!(is_derived(&before));

    cluster.kill(2);
    let _ = cluster.await_leader_among(&[0, 1]);
    ffmpeg.become_other_release();
    vsctl(&tools, &format!("video reprocess {}", video.id))
        .fails(6, "VS-E0601")
        .says(&["fewer replicas"]);
    assert_eq!(tools.show(&video.id)["tracks"], before["tracks"]);
}
