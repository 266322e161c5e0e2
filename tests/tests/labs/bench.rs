//! `vsctl bench` measures, reports and cleans up. How fast the cluster is does not count here.

use std::fs;

use serde_json::Value;
use vs_tests::{Dev, media::Clip};

#[test]
fn every_target_is_measured_and_a_miss_fails_the_run() {
    let dev = Dev::start(3);
    let tools = dev.tools();
    let own = tools.upload(&Clip::Short.path(), &["--title", "vsctl bench", "--tag", "bench"]);
    let run = tools.vsctl(
        &"bench run --players 3 --seconds 4 --report b.json --junit b.xml"
            .split(' ')
            .collect::<Vec<_>>(),
    );
    run.fails(1, "VS-E0104");
    let read = |name| fs::read_to_string(tools.home().join(name)).expect("the report is readable");
    let report: Value = serde_json::from_str(&read("b.json")).expect("it is JSON");
    let items = report["items"].as_array().expect("items are a list");
    assert!(
        items.len() == tools.items(&["bench", "ls"]).len()
            && items.iter().all(|item| item["value"].is_f64()),
        "{run}"
    );
    for (name, value, outcome) in
        [("playbacks", 3.0, "missed"), ("uploads", 10.0, "met"), ("requests", 100.0, "met")]
    {
        assert!(
            items.iter().any(|item| item["name"] == name
                && item["value"] == value
                && item["outcome"] == outcome),
            "{run}"
        );
    }
    assert!(read("b.xml").contains(r#"name="playbacks"><failure message="3, target >= 100"/>"#));
    assert_eq!(tools.vsctl(&["ls", "-q"]).ok().out().trim(), own.id);

    let earlier =
        r#"{"items": [{"name": "playbacks", "value": 100, "target": "", "outcome": "met"}]}"#;
    fs::write(tools.home().join("a.json"), earlier).expect("the report is written");
    tools
        .vsctl(&["bench", "compare", "a.json", "b.json"])
        .fails(1, "VS-E0104")
        .says(&["-97", "missed: playbacks"]);
    tools.vsctl(&["bench", "compare", "b.json", "a.json"]).ok().says(&["better"]);
    tools.vsctl(&["bench", "compare", "b.json", "b.xml"]).fails(1, "VS-E0103");
}
