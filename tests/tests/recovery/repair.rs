//! A repair replaces what is damaged, and keeps the rest.

use vs_tests::{
    Node,
    line::{must, vsctl},
};

use super::support::{add_poster, add_subtitles, damage, store, subtitle_words, tracks, words};
use crate::live::stream::{AS_IT_IS, CLIP_FRAMES, Stream, decoded, send};

#[test]
fn an_upload_and_a_restore_keep_the_tracks_that_were_added() {
    let node = Node::start(&[]);
    let tools = node.tools();
    let video = store(tools, 1);
    let id = &video.id;
    add_subtitles(tools, id, "Saved");
    must(tools, "backup create b");
    add_subtitles(tools, id, "Newer");
    add_poster(tools, id);
    must(tools, "redundancy set @last replicate:1");
    let assert_has = |expected| {
        video.assert_downloads(tools, &[]);
        assert_eq!(subtitle_words(tools, id), expected);
        assert_eq!(tracks(tools, id, "poster").len(), 1);
        assert_eq!(tools.items(&["redundancy", "ls"])[0]["chosen"], "replicate:1");
    };

    damage(&node, id, &["v0"]);
    vsctl(tools, "backup restore b").ok().says(&["1 repaired"]);
    assert_has(words(["Saved", "Newer"]));

    // The first subtitles are lost too, until a restore brings them back. A backup in between does
    // not forget them.
    damage(&node, id, &["v0", "s0"]);
    let again = tools.upload(&video.path, &[]);
    assert_eq!(again.id, *id);
    assert_has(words(["Newer"]));
    assert!(again.report["warnings"].to_string().contains("vsctl backup restore"), "{again:?}");

    must(tools, "backup create b");
    vsctl(tools, "backup restore b").ok().says(&["1 completed"]);
    assert_has(words(["Saved", "Newer"]));
    assert_eq!(tools.show(id)["warnings"], serde_json::json!([]));
}

#[test]
fn a_recording_is_repaired_in_place_and_keeps_its_chat() {
    let node = Node::start(&[]);
    let tools = node.tools();
    let stream = Stream::create(tools, "Wedding");
    send(&stream.rtmp_url, AS_IT_IS).ok();
    stream.await_recorded_ms(12_000);
    must(tools, "live end Wedding");
    must(tools, "backup create b");
    must(tools, "chat post Wedding Marzipan!");
    add_subtitles(tools, &stream.id, "Lost");
    let chat = tools.items(&["chat", "ls", "Wedding"]);

    // A run that cannot save the new subtitles leaves a backup that still repairs the rest.
    damage(&node, &stream.id, &["v0", "s0"]);
    assert_ne!(vsctl(tools, "backup create b").code, 0);
    vsctl(tools, "backup restore b Wedding").ok().says(&["1 repaired"]);

    assert_eq!(decoded(&tools.download_track(&stream.id, "v0"), "video"), CLIP_FRAMES);
    assert_eq!(tools.items(&["chat", "ls", "Wedding"]), chat);
    assert_eq!(tools.ls(&[]).len(), 1);
}

#[test]
fn a_backup_saves_what_can_be_read_of_a_damaged_video() {
    let node = Node::start(&[]);
    let tools = node.tools();
    let video = store(tools, 1);
    add_subtitles(tools, &video.id, "Intact");
    damage(&node, &video.id, &["a0"]);

    vsctl(tools, "backup create b").fails(8, "VS-E0801").says(&["the readable parts were saved"]);
    vsctl(tools, "backup verify b").fails(8, "VS-E0801");

    let new = Node::start(&[]);
    let restored = tools.at(new.addr());
    vsctl(&restored, "backup restore b")
        .fails(8, "VS-E0801")
        .says(&["is missing its original and its a0"]);
    assert_eq!(subtitle_words(&restored, &video.id), words(["Intact"]));
    assert!(decoded(&restored.download_track(&video.id, "v0"), "video") > 0);
}
