//! Several backups with names, and which videos each has.

use std::fs;

use serde_json::json;
use vs_tests::{
    Node, Tools,
    line::{must, vsctl},
    media::{Clip, numbered},
    screen::Screen,
    sha256,
    storage::flip_bit,
    wait::poll_slowly,
};

use super::support::store;
use crate::browsing::household::column;

fn schedule(tools: &Tools, folder: &str, flags: &str) {
    must(tools, format!("backup schedule {}/{folder} {flags}", tools.home().display()).trim_end());
    poll_slowly("the runs", || {
        tools
            .items(&["backup", "schedule"])
            .iter()
            .all(|target| target["state"] == "ok")
            .then_some(())
    });
}

fn names(tools: &Tools) -> Vec<String> {
    column(&tools.items(&["backup", "schedule"]), "name")
}

#[test]
fn a_second_schedule_adds_a_target_that_commands_find_by_its_name() {
    let node = Node::start(&[]);
    let tools = node.tools();
    store(tools, 1);
    tools.shell("mkdir mnt").ok();

    schedule(tools, "mnt/usb", "");
    schedule(tools, "mnt/films", "--name nas");
    schedule(tools, "mnt/films", "--at 04:00");
    assert_eq!(names(tools), ["nas", "usb"]);

    let later = store(tools, 2);
    must(tools, "backup create nas");
    vsctl(tools, "backup verify nas").ok().says(&["2 ok"]);
    assert_eq!(tools.items(&["backup", "ls", "usb", "--videos"]).len(), 1);
    assert_eq!(tools.show(&later.id)["backups"], json!(["nas"]));

    vsctl(tools, "backup create naz --dry-run").ok().says(&["taken for a folder", "nas, usb"]);
    tools.shell("mkdir nas").ok();
    vsctl(tools, "backup create nas").exits(2).says(&["both the name of a backup and a folder"]);
    assert_eq!(tools.shell("ls nas").ok().out(), "");

    tools.shell("cd mnt && vsctl backup verify usb").ok();

    assert_ne!(vsctl(tools, "backup schedule --off").code, 0);
    must(tools, "backup schedule --off nas");
    assert_eq!(names(tools), ["usb"]);
    must(tools, "backup schedule --off");
    assert!(names(tools).is_empty());
}

#[test]
fn healing_goes_on_to_the_target_that_has_the_video() {
    let node = Node::start(&[]);
    let tools = node.tools();
    schedule(tools, "first", "");
    let video = store(tools, 1);
    schedule(tools, "second", "");

    // Healing may be over before the mark of damage can be seen, but it gives the video new content.
    let asset = tools.show(&video.id)["asset"].clone();
    poll_slowly("the healing", || {
        let chunks = tools.items(&["chunk", "ls", &video.id]);
        if tools.show(&video.id)["asset"] != asset {
            return Some(());
        }
        drop(flip_bit(&node, chunks.first().filter(|chunk| chunk["state"] == "stored")?));
        vsctl(tools, "chunk verify --all");
        None
    });
    poll_slowly("the new content", || (tools.show(&video.id)["status"] == "ready").then_some(()));
    video.assert_downloads(tools, &[]);
}

#[test]
fn a_video_is_backed_up_from_the_next_run_until_a_check_fails() {
    let node = Node::start(&[]);
    let tools = node.tools();
    let not_backed_up = || column(&tools.ls(&["--filter", "backed_up=false"]), "id");
    let first = store(tools, 1);
    must(tools, "backup create b");
    let second = store(tools, 2);

    assert_eq!(not_backed_up(), [second.id.as_str()]);
    vsctl(tools, "status").ok().says(&["1 video not in it"]);
    vsctl(tools, &format!("purge {} --dry-run", second.id)).ok().says(&["no backup is known"]);
    vsctl(tools, &format!("where {}", first.id))
        .ok()
        .says(&[&format!("backups: {}/b", tools.home().display())]);

    must(tools, "backup create b");
    assert!(not_backed_up().is_empty());

    let hash = sha256(&first.path);
    fs::remove_file(tools.home().join("b/v-stack/files").join(&hash[..2]).join(&hash))
        .expect("it is removed");
    vsctl(tools, "backup verify b").fails(8, "VS-E0801");
    assert_eq!(not_backed_up().len(), 2);
    vsctl(tools, "status").ok().says(&["but it is damaged"]);
}

#[test]
fn a_backup_does_not_count_for_a_file_that_it_never_got() {
    let node = Node::start(&[]);
    let tools = node.tools();
    let [kept, replaced] = [1, 2].map(|number| store(tools, number).id);
    must(tools, "backup create b");

    let file = numbered(Clip::Tiny, 3, tools.home());
    must(tools, &format!("video replace {replaced} {} --yes", file.display()));
    must(tools, &format!("rm {kept} {replaced}"));
    for _ in 0..2 {
        must(tools, "backup create b");
        assert_eq!([&kept, &replaced].map(|id| tools.show(id)["backed_up"].clone()), [true, false]);
    }
}

#[test]
fn a_terminal_restores_by_words_of_a_title() {
    let node = Node::start(&[]);
    let tools = node.tools();
    let video = store(tools, 1);
    must(tools, "rename @last Wedding-in-Rome");
    must(tools, "backup create b");
    must(tools, &format!("purge {} --yes", video.id));

    vsctl(tools, "backup restore b rome").fails(5, "VS-E0501");
    Screen::open(tools, 100, 30, "vsctl backup restore b rome").shows(&["1 restored", "exit 0"]);
    video.assert_downloads(tools, &[]);
}
