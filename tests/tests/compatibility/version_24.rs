//! A node of `9707cab`, as `tests/fixtures/make-household.sh` has saved it.

use serde_json::{Value, json};
use vs_tests::{
    Tools,
    line::{must, text, vsctl},
    secured::{secure, token_of},
};

use super::saved_node;

const FILM: &str = "Heat (1995)";

/// Returns the details that version 25 can declare absent, for each video.
fn details(tools: &Tools) -> Vec<Value> {
    let videos = tools.ls(&["--sort", "title"]);
    let details = |video: &Value| json!([video["year"], video["season"], video["episode"]]);
    videos.iter().map(details).collect()
}

#[test]
fn an_upgrade_to_version_25_keeps_every_video() {
    let cluster = saved_node::start("household-9707cab.tar.gz");
    let tools = cluster.tools(0);
    let expected = [json!([1996, null, null]), json!([null, 2, 7]), json!([null, null, null])];
    assert_eq!(details(tools), expected);

    must(tools, "cluster upgrade finish --yes");

    assert_eq!(details(tools), expected);
    assert!(text(&tools.show("VID_20240714_101502")["recorded_at"]).starts_with("2024-07-14"));
    must(tools, "restore Blurred");
    for video in tools.ls(&[]) {
        let id = text(&video["id"]);
        assert_eq!(tools.download(id, &tools.home().join(id)), text(&tools.show(id)["sha256"]));
    }
}

#[test]
fn a_year_can_be_removed_once_the_upgrade_is_finished() {
    let cluster = saved_node::start("household-9707cab.tar.gz");
    let tools = cluster.tools(0);
    let remove_year = ["video", "edit", FILM, "--year", "none"];
    tools.vsctl(&remove_year).exits(13).says(&["vsctl cluster upgrade status"]);

    vsctl(tools, "cluster upgrade finish --yes").ok();

    tools.vsctl(&remove_year).ok();
    assert_eq!(tools.show(FILM)["year"], Value::Null);
}

#[test]
fn an_age_limit_keeps_its_unrated_clips_until_it_is_saved_again() {
    let cluster = saved_node::start("household-9707cab.tar.gz");
    let tools = cluster.tools(0);
    secure(&cluster);
    vsctl(tools, "user add tom --age 8").ok().says(&["sees all unrated clips"]);
    let seen =
        || Vec::from_iter(tools.ls(&["--as", "tom"]).iter().map(|video| video["title"].clone()));
    assert_eq!(seen(), ["VID_20240714_101502"]);

    must(tools, "cluster upgrade finish --yes");
    assert_eq!(seen(), ["VID_20240714_101502"]);

    let login = format!("authorization: Bearer {}", token_of(tools));
    let people = format!("curl -fsSk -H '{login}' https://{}/people", cluster.node(0).addr());
    tools.shell(&people).ok().says(&["still sees all clips", "VID_20240714_101502"]);

    must(tools, "user set tom --age 8");
    assert!(seen().is_empty());
}
