//! Data directories and snapshots of earlier releases can be opened, read and extended. Each has a
//! folder in `tests/fixtures/`.

use std::{
    collections::BTreeSet,
    fs,
    net::TcpListener,
    path::{Path, PathBuf},
};

use nix::sys::signal::Signal;
use serde_json::Value;
use tempfile::TempDir;
use vs_tests::{
    Cluster, Node, Tools,
    claim::Claim,
    http,
    line::vsctl,
    media::{Clip, ffmpeg::assert_indexed, numbered},
    program::{self, vsd},
    repo,
    secured::{Tunnel, log_in_as, token_of},
    sha256_of, skip,
    storage::{Video, await_ids_healthy, is_derived},
    wait::poll_slowly,
};

/// The nodes of a stored cluster must keep their addresses to find one another, so one test at a
/// time claims them.
pub(super) const ADDRESSES: &str = "addresses of the stored clusters";

const OLDEST: &str = "cf8cab9";

/// The figures of a video that fall when it shrinks.
const SPACE_KEYS: &[&str] = &["logical_bytes", "physical_bytes", "redundancy"];
/// The figures of a video that depend on the day on which the test runs.
const AGEING_KEYS: &[&str] = &["week_views"];

pub(super) fn fixture(name: &str) -> PathBuf {
    repo::root().join("tests/fixtures").join(name)
}

fn fixtures() -> Vec<PathBuf> {
    let fixtures =
        fs::read_dir(repo::root().join("tests/fixtures")).expect("the folder is readable");
    let fixtures: Vec<_> = fixtures
        .map(|entry| entry.expect("the entry is readable").path())
        .filter(|path| path.join("five-nodes.tar.gz").exists())
        .collect();
    assert!(!fixtures.is_empty(), "there are fixtures");
    fixtures
}

/// Unpacks a fixture, and returns what it must show.
pub(super) fn unpack(fixture: &Path, name: &str) -> (TempDir, Value) {
    eprintln!("{name} of {}", fixture.display());
    let stored = TempDir::with_prefix("vs-test-").expect("a temporary folder is created");
    let archive = fixture.join(name).with_extension("tar.gz");
    program::run(program::bare("tar").arg("-xzf").arg(archive).arg("-C").arg(stored.path())).ok();
    let expected = fs::read(fixture.join("expected.json")).expect("the file is readable");
    let expected: Value = serde_json::from_slice(&expected).expect("it is JSON");
    (stored, expected[name].clone())
}

/// The nodes of a stored cluster, not started yet; `None` when one of their addresses is in use.
pub(super) fn nodes(stored: &TempDir, expected: &Value) -> Option<Vec<Node>> {
    let addrs: Vec<_> = expected["nodes"]
        .as_object()
        .expect("nodes are an object")
        .iter()
        .map(|(id, addr)| (id, text(addr)))
        .collect();
    if let Some((_, taken)) = addrs.iter().find(|(_, addr)| TcpListener::bind(addr).is_err()) {
        skip(&format!("{taken} is in use"));
        return None;
    }
    let node = |(id, addr): (&String, &str)| {
        let node = Node::at(stored.path().join(format!("home-of-{id}")), addr);
        fs::rename(stored.path().join(id), node.data_dir()).expect("the file is renamed");
        node
    };
    Some(addrs.into_iter().map(node).collect())
}

/// Starts nodes that need one another to be ready.
pub(super) fn start(nodes: &mut [Node]) -> Tools {
    nodes.iter_mut().for_each(Node::launch);
    nodes.iter_mut().for_each(Node::await_ready);
    let tools = nodes[0].tools().clone();
    tools.await_available();
    tools
}

/// Starts the node of a fixture `one-node`, at an address of its own.
pub(super) fn start_alone(stored: &TempDir, settings: &[&str]) -> Cluster {
    Cluster::start_with(1, settings, |_, node| {
        fs::rename(stored.path().join("n1"), node.data_dir()).expect("the file is renamed");
    })
}

/// Requires that a node stops and that its data directory is clean.
#[track_caller]
pub(super) fn assert_stops_clean(node: &mut Node) {
    assert_eq!(node.stop(Signal::SIGTERM), 143);
    vsd(&["fsck", "--deep"], &node.data_dir()).ok();
}

fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_else(|| panic!("not text: {value}"))
}

fn items(value: &Value) -> &[Value] {
    value.as_array().unwrap_or_else(|| panic!("not a list: {value}"))
}

/// The stored videos with this status.
pub(super) fn videos<'a>(expected: &'a Value, status: &str) -> Vec<&'a Value> {
    items(&expected["videos"]).iter().filter(|video| video["shown"]["status"] == status).collect()
}

/// A value without the keys that the release did not have.
fn with_keys_of(shown: &Value, expected: &Value) -> Value {
    match (shown, expected) {
        (Value::Object(shown), Value::Object(expected)) => expected
            .iter()
            .filter_map(|(key, expected)| {
                Some((key.clone(), with_keys_of(shown.get(key)?, expected)))
            })
            .collect(),
        (Value::Array(shown), Value::Array(expected)) => {
            let item = |(at, item): (usize, &Value)| {
                expected.get(at).map_or(item.clone(), |expected| with_keys_of(item, expected))
            };
            shown.iter().enumerate().map(item).collect()
        }
        _ => shown.clone(),
    }
}

fn without_keys(shown: &Value, keys: &[&str]) -> Value {
    let mut video = shown.as_object().expect("a video is an object").clone();
    for key in keys {
        video.remove(*key);
    }
    Value::Object(video)
}

/// Requires that videos and settings are shown as before.
#[track_caller]
pub(super) fn assert_shows(tools: &Tools, expected: &Value) {
    for status in ["ready", "trashed"] {
        let listed = tools.ls(&["--filter", &format!("status={status}")]);
        let listed: BTreeSet<_> = listed.iter().map(|video| text(&video["id"])).collect();
        let videos = videos(expected, status);
        assert_eq!(
            listed,
            videos.iter().map(|video| text(&video["shown"]["id"])).collect::<BTreeSet<_>>()
        );
        for shown in videos.iter().map(|video| &video["shown"]) {
            let now = tools.show(text(&shown["id"]));
            let has_shrunk = is_derived(&now) && !is_derived(shown);
            let shown = without_keys(shown, if has_shrunk { SPACE_KEYS } else { &[] });
            let shown = without_keys(&shown, AGEING_KEYS);
            assert_eq!(with_keys_of(&now, &shown), shown);
        }
    }
    for setting in items(&expected["settings"]) {
        let shown =
            tools.vsctl(&["settings", "get", text(&setting["name"]), "-o", "json"]).ok().json();
        assert_eq!(with_keys_of(&shown, setting), *setting);
    }
}

/// Requires that every video downloads and plays as before.
#[track_caller]
pub(super) fn assert_reads(tools: &Tools, expected: &Value, work_dir: &Path) {
    for video in videos(expected, "ready") {
        let id = text(&video["shown"]["id"]);
        assert_eq!(tools.download(id, &work_dir.join("back")), video["shown"]["sha256"]);
        let report = tools.vsplay(&[id, "--headless", "--no-clock", "--report", "-"]).ok().json();
        assert_eq!(with_keys_of(&report["tracks"], &video["played"]), video["played"]);
    }
}

/// Libraries have both from command version 11 on.
#[track_caller]
fn assert_has_events_and_sink(tools: &Tools, expected: &Value) {
    let Some(events) = expected["events"].as_array() else { return };
    let now = Value::from(&tools.items(&["events", "--type", "video"])[..events.len()]);
    assert_eq!(with_keys_of(&now, &expected["events"]), expected["events"]);

    // It fails at the receiver, and so has unsealed its secrets.
    vsctl(tools, "sink test hook").fails(7, "VS-E0706");
}

/// Waits until every track has its fragment index.
#[track_caller]
fn await_indexed(tools: &Tools, expected: &Value) {
    for id in videos(expected, "ready").iter().map(|video| text(&video["shown"]["id"])) {
        for track in items(&tools.show(id)["tracks"])
            .iter()
            .filter(|track| track["kind"] == "video" || track["kind"] == "audio")
        {
            let name = text(&track["name"]);
            poll_slowly("the index", || {
                (tools.vsctl(&["show", id, "--fragments", name]).code == 0).then_some(())
            });
            assert_indexed(tools, id, name);
        }
    }
}

/// Restores the videos in the trash and uploads another one. Returns the ids of all videos.
#[track_caller]
fn restore_and_upload(tools: &Tools, expected: &Value, work_dir: &Path) -> Vec<String> {
    for shown in videos(expected, "trashed").iter().map(|video| &video["shown"]) {
        let id = text(&shown["id"]);
        tools.vsctl(&["video", "restore", id]).ok();
        assert_eq!(tools.show(id)["status"], "ready");
        assert_eq!(tools.download(id, &work_dir.join("back")), shown["sha256"]);
    }
    let another = Video::store(tools, &numbered(Clip::Short, 1, work_dir), &[]);
    another.assert_reads(tools);
    let stored =
        items(&expected["videos"]).iter().map(|video| text(&video["shown"]["id"]).to_owned());
    stored.chain([another.id]).collect()
}

#[test]
fn a_stored_node_can_be_opened_at_another_address_and_extended() {
    for fixture in fixtures() {
        let (stored, expected) = unpack(&fixture, "one-node");
        let mut cluster = start_alone(&stored, &[]);
        let tools = cluster.tools(0).clone();
        let work_dir = cluster.work_dir();
        assert_shows(&tools, &expected);
        assert_reads(&tools, &expected, &work_dir);
        await_indexed(&tools, &expected);
        assert_has_events_and_sink(&tools, &expected);
        let _ = restore_and_upload(&tools, &expected, &work_dir);
        assert_stops_clean(cluster.node_mut(0));
    }
}

/// This is the one that `make test` runs.
#[test]
fn the_oldest_stored_cluster_can_be_opened_and_extended() {
    assert_clusters_can_be_extended(&[fixture(OLDEST)]);
}

#[test]
fn every_later_stored_cluster_can_be_opened_and_extended() {
    let mut later = fixtures();
    later.retain(|fixture| !fixture.ends_with(OLDEST));
    assert_clusters_can_be_extended(&later);
}

fn assert_clusters_can_be_extended(fixtures: &[PathBuf]) {
    let _claim = Claim::wait_for(ADDRESSES);
    for fixture in fixtures {
        let (stored, expected) = unpack(fixture, "five-nodes");
        let Some(mut nodes) = nodes(&stored, &expected) else { continue };
        let tools = start(&mut nodes);
        let work_dir = nodes[0].work_dir();
        assert_shows(&tools, &expected);
        assert_reads(&tools, &expected, &work_dir);
        await_indexed(&tools, &expected);
        await_ids_healthy(&tools, &restore_and_upload(&tools, &expected, &work_dir), |_| true);
        tools.vsctl(&["cluster", "verify"]).ok();
        nodes.iter_mut().for_each(assert_stops_clean);
    }
}

#[test]
fn three_of_five_stored_nodes_can_be_opened() {
    let _claim = Claim::wait_for(ADDRESSES);
    for fixture in fixtures() {
        let (stored, expected) = unpack(&fixture, "five-nodes");
        let Some(mut nodes) = nodes(&stored, &expected) else { continue };
        let tools = start(&mut nodes[2..]);
        assert_shows(&tools, &expected);
        assert_reads(&tools, &expected, &nodes[2].work_dir());
    }
}

/// CON-2: a node that joins or has lost its state applies the old entries with this build.
#[test]
fn every_stored_log_replays_from_nothing_to_the_stored_state() {
    let _claim = Claim::wait_for(ADDRESSES);
    for fixture in fixtures() {
        let (stored, expected) = unpack(&fixture, "five-nodes");
        let Some(mut nodes) = nodes(&stored, &expected) else { continue };
        fs::remove_dir_all(nodes[0].data_dir().join("meta/state")).expect("the folder is removed");

        let tools = start(&mut nodes);

        assert_shows(&tools, &expected);
        tools.vsctl(&["cluster", "verify"]).ok();
    }
}

/// These logs have more kinds of commands than those of the clusters.
#[test]
fn the_log_of_every_stored_node_replays_from_nothing() {
    for fixture in fixtures() {
        let (stored, expected) = unpack(&fixture, "one-node");
        fs::remove_dir_all(stored.path().join("n1/meta/state")).expect("the folder is removed");

        let mut cluster = start_alone(&stored, &[]);

        assert_shows(cluster.tools(0), &expected);
        assert_has_events_and_sink(cluster.tools(0), &expected);
        assert_stops_clean(cluster.node_mut(0));
    }
}

#[test]
fn a_stored_metadata_snapshot_can_be_loaded() {
    let _claim = Claim::wait_for(ADDRESSES);
    for fixture in fixtures() {
        let (stored, expected) = unpack(&fixture, "five-nodes");
        let Some(nodes) = nodes(&stored, &expected) else { continue };
        let file = stored.path().join("snapshot");
        let file = file.to_str().expect("the path is UTF-8");
        let info = program::run(
            program::bare(program::path("vsd")).args(["snapshot", "info", file, "--json"]),
        );
        assert_eq!(with_keys_of(&info.ok().json(), &expected["snapshot"]), expected["snapshot"]);

        // it replaces the first node, without the others
        let mut node = Node::at(stored.path().join("loaded"), nodes[0].addr());
        vsd(&["snapshot", "load", file], &node.data_dir()).ok();
        assert_shows(&start(std::slice::from_mut(&mut node)), &expected);
    }
}

#[test]
fn a_stored_node_keeps_its_accounts_its_link_and_its_encrypted_chunks() {
    let _claim = Claim::wait_for(ADDRESSES);
    let (stored, _) = unpack(&fixture("e94d0a2"), "secured-node");
    let expected = fs::read(stored.path().join("expected.json")).expect("the file is readable");
    let expected: Value = serde_json::from_slice(&expected).expect("it is JSON");
    let video = text(&expected["video"]);

    let addrs = serde_json::json!({ "nodes": { "n1": "127.94.17.1:17941" } });
    let Some(mut node) = nodes(&stored, &addrs).and_then(|mut nodes| nodes.pop()) else { return };
    node.add_setting(&format!("storage.key_file={}", stored.path().join("vsd.key").display()));
    node.restart();

    let [ana, ben] = ["ana", "ben"].map(|name| {
        let tools = node.tools().other_user(name);
        log_in_as(&tools, name, text(&expected["password"])).ok();
        tools
    });
    assert_eq!(ana.download(video, &node.work_dir().join("back")), expected["sha256"]);
    assert!(ben.ls(&[]).is_empty(), "the video is private");

    let tunnel = Tunnel::to(node.addr(), &token_of(&ana), b"");
    let by_link = http::get(tunnel.addr(), &format!("{}/stream", text(&expected["link"])));
    assert_eq!(sha256_of(&by_link.expect("the node answers").body), expected["sha256"]);
}
