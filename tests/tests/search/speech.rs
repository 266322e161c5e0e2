//! Subtitles from speech, with a stand-in for whisper.cpp, and with the real one: `make speech`.

use std::{fs, os::unix::fs::PermissionsExt};

use nix::sys::signal::Signal;
use serde_json::{Value, json};
use vs_tests::{
    Node, Tools,
    line::{must, vsctl},
    program,
    servers::script,
};

use super::shelf::{await_titles, write_with_cues};
use crate::browsing::household::upload;

/// A mock of whisper.cpp. Its transcript gives the length of the audio and the requested language. It fails for French.
const STAND_IN: &str = r#"#!/bin/sh
seconds=$(($(wc -c) / 32000))
[ "$4" != fr ] || { echo 'error: the model is broken' >&2; exit 3; }
printf '{"result": {"language": "de"}, "transcription": [
  {"offsets": {"from": 4000, "to": 6000}, "text": " Heard <%s> --> %s"}]}' "$seconds" "$4"
"#;

fn track_of(tools: &Tools, video: &str, name: &str) -> Option<Value> {
    tools.show(video)["tracks"].as_array()?.iter().find(|track| track["name"] == name).cloned()
}

#[test]
fn a_worker_makes_searchable_subtitles_when_asked_and_for_new_videos() {
    let mut node = Node::start(&[]);
    let tools = &node.tools().clone();
    upload(tools, &["Old.mp4"]);
    let refused = vsctl(tools, "track add Old transcript");
    refused.fails(6, "VS-E0601").says(&["whisper.cpp", "speech.model"]);

    let stand_in = node.work_dir().join("whisper");
    fs::write(&stand_in, STAND_IN).expect("the file is written");
    fs::set_permissions(&stand_in, fs::Permissions::from_mode(0o755)).expect("it is there");
    node.stop(Signal::SIGTERM);
    node.add_setting(&format!("speech.program={}", stand_in.display()));
    node.add_setting(&format!("speech.model={}", stand_in.display()));
    node.restart();

    tools.configure(&[("transcripts.auto", "on")]);
    write_with_cues(tools, "Has subtitles", &["Hello"]);
    upload(tools, &["New.mp4"]);
    await_titles(tools, "heard", &["New"]);
    let hit = &tools.items(&["search", "heard"])[0];
    assert_eq!(json!([hit["start_ms"], hit["excerpt"]]), json!([4_000, "Heard <12> --> auto"]));
    let track = track_of(tools, "New", "transcript").expect("it is listed");
    assert_eq!(json!([track["language"], track["flags"]]), json!(["deu", ["generated"]]));

    must(tools, "track add Old transcript --language nl --wait");
    await_titles(tools, "heard nl", &["Old"]);
    assert_eq!(track_of(tools, "Has subtitles", "transcript"), None);

    assert_eq!(vsctl(tools, "track add Old transcript --language fr --wait").code, 1);
    vsctl(tools, "job logs j3").ok().says(&["the model is broken"]);
}

#[test]
#[ignore = "needs whisper.cpp and a model: make speech"]
fn whisper_hears_what_espeak_says() {
    let installed =
        |name| program::run(&mut script(&["install", name])).ok().out().trim().to_owned();
    let node = Node::start(&[
        &format!("speech.program={}/bin/whisper-cli", installed("whisper.cpp")),
        &format!("speech.model={}/ggml-tiny.bin", installed("whisper-model")),
    ]);
    let tools = node.tools();

    let speak =
        "espeak-ng -v en-us -s 130 -w said.wav 'Good morning. The weather is very nice today.'";
    let film = "ffmpeg -v error -f lavfi -i color=s=64x64:d=5 -i said.wav Talk.mp4";
    tools.shell(&format!("{speak} && {film}")).ok();
    must(tools, "upload Talk.mp4");

    // This build of whisper.cpp has no vector instructions, and may outlast the usual time limit.
    let made =
        tools.command("vsctl").args(["track", "add", "Talk", "transcript", "--wait"]).status();
    assert!(made.expect("it runs").success());
    let track = track_of(tools, "Talk", "transcript").expect("it is listed");
    assert_eq!(track["language"], "eng");

    // The smallest model mishears some of what this voice says in between.
    await_titles(tools, "good morning today", &["Talk"]);
}
