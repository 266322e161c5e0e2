//! A node of `9707cab`, as `tests/fixtures/make-household.sh` has saved it.

use serde_json::{Value, json};
use vs_tests::{
    Tools,
    line::{must, text},
    saved_node,
};

/// Returns the details that version 25 can declare absent, for each video.
fn details(tools: &Tools) -> Vec<Value> {
    let videos = tools.ls(&["--sort", "title"]);
    let details = |video: &Value| json!([video["year"], video["season"], video["episode"]]);
    videos.iter().map(details).collect()
}

#[test]
fn a_migration_from_version_24_keeps_every_video() {
    let cluster = saved_node::start("household-9707cab.tar.gz");
    let tools = cluster.tools(0);
    let expected = [json!([1996, null, null]), json!([null, 2, 7]), json!([null, null, null])];
    assert_eq!(details(tools), expected);

    assert!(text(&tools.show("VID_20240714_101502")["recorded_at"]).starts_with("2024-07-14"));
    must(tools, "restore Blurred");
    for video in tools.ls(&[]) {
        let id = text(&video["id"]);
        assert_eq!(tools.download(id, &tools.home().join(id)), text(&tools.show(id)["sha256"]));
    }
}
