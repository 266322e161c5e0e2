//! Details that the library guesses from a file's path, and edits that correct them.

use serde_json::{Value, json};
use vs_tests::{
    Node, Tools, http,
    line::{must, text, vsctl},
};

use super::household::upload;

/// Returns a node with one video, and the id of that.
fn library_with(file_name: &str) -> (Node, String) {
    let node = Node::start(&[]);
    upload(node.tools(), &[file_name]);
    let id = text(&node.tools().show("@last")["id"])[..8].to_owned();
    (node, id)
}

fn year(tools: &Tools, id: &str) -> Value {
    tools.show(id)["year"].clone()
}

#[test]
fn clearing_a_guess_says_that_nothing_has_changed() {
    let (node, id) = library_with("Heat (1995).mp4");

    let hint = format!("vsctl video edit {id} --year none");
    let cleared = vsctl(node.tools(), &format!("video edit {id} --clear year"));

    cleared.ok().says(&["✓ unchanged", "year: 1995, guessed from the title", &hint]);
}

#[test]
fn none_removes_a_guess_until_it_is_set_or_cleared() {
    let (node, id) = library_with("Lost (2004)/Season 2/Lost S02E07 2024-07-14.mp4");
    let tools = node.tools();
    let details = || {
        let video = tools.show(&id);
        json!([video["season"], video["episode"], video["recorded_at"].is_string()])
    };
    assert_eq!(details(), json!([2, 7, true]));

    vsctl(tools, &format!("video edit {id} --season none --episode none --recorded none"))
        .ok()
        .says(&["✓ changed", "season: none", "episode: none", "recorded: none"]);
    assert_eq!(details(), json!([null, null, false]));

    must(tools, &format!("video edit {id} --season 3 --clear episode"));
    must(tools, &format!("video date {id} --set 1987"));
    assert_eq!(details(), json!([3, 7, true]));
}

#[test]
fn json_removes_a_guess() {
    let (node, id) = library_with("Heat (1995).mp4");

    let headers = [("content-type", "application/json")];
    let body = br#"{"absent": ["year"]}"#;
    let answer = http::ask(node.addr(), "PATCH", &format!("/videos/{id}"), &headers, body);

    assert_eq!(answer.expect("the node answers").status, 200);
    assert_eq!(year(node.tools(), &id), Value::Null);
}

#[test]
fn a_removed_guess_stays_removed_after_a_restore() {
    let (node, id) = library_with("Heat (1995).mp4");
    let tools = node.tools();
    must(tools, &format!("video edit {id} --year none"));
    must(tools, "backup create saved");
    must(tools, "export exported");

    for way_back in ["backup restore saved --removed", "upload -r exported"] {
        must(tools, &format!("purge {id} --yes"));
        must(tools, way_back);
        assert_eq!(year(tools, &id), Value::Null, "{way_back}");
    }
}
