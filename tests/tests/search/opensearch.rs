//! Runs the search test cases against a real OpenSearch: `make opensearch`.

use serde_json::json;
use vs_tests::{
    Cluster, Node, http,
    line::{must, vsctl},
    servers::OutsideServer,
    wait::wait_for,
};

use super::{
    cases,
    shelf::{await_titles, write_with_cues},
};
use crate::browsing::household::upload;

/// The server, and the setting that names it.
fn start_opensearch() -> (OutsideServer, String) {
    let mut server = OutsideServer::new("opensearch");
    server.start();
    let setting = format!("search.url=http://127.0.0.1:{}", server.port);
    (server, setting)
}

#[test]
#[ignore = "needs an outside server: make opensearch"]
fn all_cases_hold() {
    let (_server, url) = start_opensearch();
    let node = Node::start(&[&url]);
    cases::search_and_change(&node);
    assert!(!node.data_dir().join("search").exists());

    cases::hidden_videos_leave_no_trace(&[&url]);
}

#[test]
#[ignore = "needs an outside server: make opensearch"]
fn the_index_catches_up_after_the_server_and_the_leader_were_killed() {
    let (mut server, url) = start_opensearch();
    let settings = [&url, "search.shards=2", "search.replicas=0", "search.refresh_interval=500ms"];
    let mut cluster = Cluster::start(3, &settings);
    let tools = &cluster.any_node();
    write_with_cues(tools, "First", &["Puffins"]);
    upload(tools, &[]);
    await_titles(tools, "puffins", &["First"]);

    server.kill();
    write_with_cues(tools, "Second", &["Seals"]);
    upload(tools, &[]);
    vsctl(tools, "search secnod").ok().says(&["Second", "the search engine is unavailable"]);
    let leader = cluster.await_leader();
    cluster.kill(leader);
    server.start();
    await_titles(tools, "seals", &["Second"]);
    cluster.restart(leader);

    // A rebuild leaves one index, with a new name and the configured settings.
    let indexes = || {
        let answer = http::get(&format!("127.0.0.1:{}", server.port), "/vstack-*/_settings");
        answer.expect("it answers").json().as_object().cloned().expect("it lists indexes")
    };
    let before = indexes();
    must(tools, "search-index rebuild --wait");
    let after = wait_for("one index", || Some(indexes()).filter(|all| all.len() == 1));
    let (name, index) = after.iter().next().expect("there is one");
    assert!(!before.contains_key(name));

    let keys = ["number_of_shards", "number_of_replicas", "refresh_interval"];
    assert_eq!(json!(keys.map(|key| &index["settings"]["index"][key])), json!(["2", "0", "500ms"]));
    await_titles(tools, "puffins", &["First"]);

    // A plain index takes the name of the alias, as after a purge that finds the index deleted.
    let (alias, _) = name.rsplit_once('-').expect("it ends with a time");
    let all = [cluster.others(leader), vec![leader]].concat();
    cluster.kill_all(&all);
    for (method, index) in [("DELETE", name.as_str()), ("PUT", alias)] {
        let addr = format!("127.0.0.1:{}", server.port);
        let answer = http::ask(&addr, method, &format!("/{index}"), &[], &[]);
        assert_eq!(answer.expect("it answers").status, 200);
    }
    cluster.restart_all(&all);
    await_titles(tools, "puffins", &["First"]);
    assert!(!indexes().contains_key(alias));
}
