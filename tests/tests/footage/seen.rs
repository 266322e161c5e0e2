//! `vsctl search --seen`, with a stand-in for the model.

use std::{env, fs, os::unix::fs::PermissionsExt, path::Path};

use serde_json::{Value, json};
use vs_tests::{
    Node, Tools, files_below,
    line::{must, vsctl},
    screen::Screen,
    secured::Library,
    wait::wait_for,
};

use super::clips::{colours, draw};
use crate::browsing::household::{id_of, upload};

/// A mock of vsd-vision. The vector of a frame is its first pixel, and that of a query the colour that it names.
const STAND_IN: &str = r#"#!/usr/bin/perl
$| = 1;
print qq({"id": "colours", "side": 16, "dimensions": 4, "similarity_min": 0.9}\n);
if ($ARGV[0] eq "frames") {
    print pack("f<4", unpack("C3", $frame), 1) while read(STDIN, $frame, 16 * 16 * 3);
} else {
    print pack("f<4", /red/ + 0, /green/ + 0, /blue/ + 0, 0.01) while <STDIN>;
}
"#;

/// Restarts a node with this folder at the start of its `PATH`.
pub(super) fn add_to_path(node: &mut Node, folder: &Path) {
    let path = format!("PATH={}:{}", folder.display(), env::var("PATH").expect("it is set"));
    node.kill();
    node.run_by(&["env", &path]);
    node.restart();
}

fn install_stand_in(node: &mut Node) {
    let folder = node.work_dir().join("bin");
    let program = folder.join("vsd-vision");
    fs::create_dir(&folder).expect("the folder is made");
    fs::write(&program, STAND_IN).expect("the file is written");
    fs::set_permissions(&program, fs::Permissions::from_mode(0o755)).expect("it is there");
    add_to_path(node, &folder);
}

/// Each match as `[title, start_ms]`, once all videos are indexed.
#[track_caller]
pub(super) fn seen(tools: &Tools, args: &[&str]) -> Vec<Value> {
    let page = wait_for("the index", || {
        let output = tools.vsctl(&[&["search", "--seen", "-o", "json"], args].concat()).ok();
        (!output.err.contains("not indexed yet")).then(|| output.json())
    });
    let items = page["items"].as_array().expect("it is a list");
    items.iter().map(|item| json!([item["title"], item["start_ms"]])).collect()
}

#[test]
fn a_moment_is_found_by_its_picture_and_nothing_by_what_is_not_there() {
    let mut node = Node::start(&[]);
    let tools = &node.tools().clone();
    draw(tools, "Home/Flag.mp4", &colours(&["black", "white", "red"]), &[]);
    draw(tools, "Trip/Sky.mp4", &colours(&["blue", "red"]), &[]);
    upload(tools, &[]);
    vsctl(tools, "search --seen red").exits_nonzero().says(&["make install-vision"]);

    install_stand_in(&mut node);
    assert_eq!(seen(tools, &["blue"]), [json!(["Sky", 0])]);
    assert_eq!(seen(tools, &["red"]).len(), 2);
    assert_eq!(seen(tools, &["red", "--folder", "Home"]), [json!(["Flag", 8_000])]);
    assert_eq!(seen(tools, &["red", "1999"]), [Value::Null; 0]);
    vsctl(tools, "search --seen green").ok().says(&["no matches"]);

    let screen = Screen::open(tools, 80, 24, "vsplay --audio off --speed 0.25");
    screen.shows(&["Library"]);
    screen.press(&["C-v", "green"]);
    screen.shows(&["No picture fits."]);
    screen.press(&["C-u", "blue"]);
    screen.shows(&["Search pictures: blue", "Sky", "play from 0:00"]);

    let ids = ["Sky", "Flag"].map(|title| id_of(tools, title)).join(" ");
    must(tools, &format!("rm {ids} --yes"));
    assert_eq!(seen(tools, &["red"]), [Value::Null; 0]);
    must(tools, &format!("purge {ids} --yes"));
    let vectors = node.data_dir().join("vectors");
    wait_for("no vectors", || files_below(&vectors).is_empty().then_some(()));
}

#[test]
fn a_private_picture_is_found_only_by_its_owner_and_an_idle_node_unloads_the_model() {
    let mut library = Library::start(&[]);
    install_stand_in(&mut library.node);
    let admin = library.admin();
    let _ = admin.upload(&draw(admin, "Mine.mp4", &colours(&["red"]), &[]), &["--private"]);

    assert_eq!(seen(admin, &["red"]), [json!(["Mine", 0])]);
    assert_eq!(seen(&library.add_user("ben", "viewer"), &["red"]), [Value::Null; 0]);

    assert!(!library.node.children().is_empty());
    wait_for("the model to be unloaded", || library.node.children().is_empty().then_some(()));
}
