//! The console, the chunk map and the player, on real clusters.

use serde_json::Value;
use vs_tests::{
    Cluster, Dev, Tools,
    line::{must, text, vsctl},
    media::{Clip, numbered},
    program,
    screen::Screen,
    storage::Video,
    wait::poll_slowly,
};

fn store(tools: &Tools, clip: Clip, flags: &[&str]) -> Video {
    let flags = [&["--title", "Regatta"], flags].concat();
    Video::store(tools, &numbered(clip, 1, tools.home()), &flags)
}

/// Presses the key of an action, waits for its dry run, and confirms it.
fn act(console: &Screen, key: &str, plan: &[&str]) {
    console.press(&[key]);
    console.shows(&[plan, &["y apply"]].concat());
    console.press(&["y"]);
}

/// Selects a node by filtering the list.
fn select(console: &Screen, node: &str) {
    console.press(&["/", "BSpace", "BSpace", "BSpace", node, "Enter"]);
    console.shows(&[&format!("▸{node}")]);
}

/// An outage is recorded only once it has lasted a moment.
fn await_event(tools: &Tools, sentence: &str) {
    poll_slowly(sentence, || vsctl(tools, "events").out().contains(sentence).then_some(()));
}

fn sum(rows: &[Value], key: &str) -> u64 {
    rows.iter().filter_map(|row| row[key].as_u64()).sum()
}

#[test]
fn a_development_cluster_is_a_playground() {
    let dev = Dev::start(3);
    let tools = dev.tools();
    store(tools, Clip::Short, &[]);
    let addrs: Vec<_> =
        tools.items(&["node", "ls"]).iter().map(|node| text(&node["addr"]).to_owned()).collect();
    assert!(addrs.is_sorted(), "the ids follow the ports: {addrs:?}");

    let survivor = tools.at(&addrs[1]);

    // The console was given only the node that it kills.
    let console = Screen::open(tools, 120, 40, "vsctl top");
    console.shows(&["3 of 3 up", "Regatta"]);
    select(&console, "n1");
    act(&console, "K", &["Kill n1?"]);
    console.shows(&["2 of 3 up", "n1 is down"]);
    await_event(&survivor, "n1 is down");
    act(&console, "U", &["Revive n1?"]);
    console.shows(&["3 of 3 up", "n1 is up again"]);

    select(&console, "n3");
    act(&console, "C", &["Isolate n3?"]);
    console.shows(&["n3 is down"]);
    await_event(&survivor, "n3 is down");
    act(&console, "U", &["Revive n3?"]);
    console.shows(&["3 of 3 up", "n3 is up again"]);

    must(tools, "repair pause");
    act(&console, "D", &["Damage a chunk on n3?"]);
    console.shows(&["damaged a chunk on n3"]);
    assert_eq!(sum(&tools.items(&["where", "Regatta"]), "damaged_chunks"), 1);
    let map = vsctl(tools, "where Regatta").ok();
    assert!(program::is_safe_text(
        &map.says(&["✗ damaged", "survives the failure of 1 node."]).out()
    ));

    act(&console, "R", &["plan: check all chunks", "repair start"]);
    poll_slowly("the repair", || {
        (sum(&tools.items(&["where", "Regatta"]), "damaged_chunks") == 0).then_some(())
    });

    act(&console, "A", &["Add a node?"]);
    console.shows(&["4 up"]);
}

#[test]
fn an_action_of_the_console_is_its_command() {
    let cluster = Cluster::start(4, &[]);
    let tools = cluster.tools(0);
    store(tools, Clip::Short, &[]);

    let console = Screen::open(tools, 120, 40, "vsctl top");
    console.shows(&["4 up"]);
    select(&console, "n4");

    console.press(&["K", "d"]);
    let shown = console.shows(&["plan: ", "node drain n4", "y apply"]);
    assert!(!shown.contains("kill"), "only `vsd dev` takes faults: {shown}");
    assert_eq!(cluster.state("n4", 0).as_deref(), Some("up"));

    console.press(&["y"]);
    console.shows(&["draining", "d undrain"]);
    act(&console, "d", &["node undrain n4"]);
    console.shows(&["n4 is back in service"]);

    console.press(&["l"]);
    console.shows(&["Log of n4", " ago "]);
}

#[test]
fn a_command_that_the_console_starts_goes_to_no_other_cluster() {
    let cluster = Cluster::start(1, &[]);
    let line = "VS_EXPECTED_CLUSTER=5b7d8f3c-0000-4000-8000-000000000000 vsctl repair start";
    let mut command = cluster.tools(0).shell_command(line);
    program::run(command.env("VSCTL_ENDPOINT", cluster.tools(0).endpoint()))
        .exits_nonzero()
        .says(&["5b7d8f3c"]);
}

#[test]
fn the_map_follows_stripes_as_nodes_die() {
    let mut cluster = Cluster::start(5, &[]);
    let tools = cluster.tools(0).clone();
    // It has several chunks, and so stripes that need all five nodes.
    let video = store(&tools, Clip::Heavy, &["--redundancy", "erasure"]);
    poll_slowly("all stripes", || {
        vsctl(&tools, "where Regatta")
            .ok()
            .out()
            .contains("survives the failure of 2 nodes")
            .then_some(())
    });

    must(&tools, "repair pause");
    let map = Screen::open(&tools, 100, 24, "vsctl where Regatta --watch");
    map.shows(&["erasure 3+2", "░ parity"]);
    cluster.kill_all(&[3, 4]);
    map.shows(&["n4 down", "n5 down", "All of it can be read", "no redundancy left"]);

    // Three nodes are down, so there is no quorum either.
    cluster.kill(2);
    poll_slowly("the lost quorum", || {
        vsctl(&tools, &format!("where {}", video.id))
            .out()
            .contains("n3, n4 and n5 are down")
            .then_some(())
    });
    vsctl(&tools, "where Regatta").exits(7);
}

#[test]
fn the_player_plays_without_a_quorum() {
    let mut cluster = Cluster::start(3, &[]);
    let tools = cluster.tools(0).clone();
    store(&tools, Clip::Short, &[]);
    poll_slowly("all replicas", || {
        vsctl(&tools, "where Regatta")
            .ok()
            .out()
            .contains("survives the failure of 2 nodes")
            .then_some(())
    });

    cluster.kill_all(&[1, 2]);
    poll_slowly("the lost quorum", || vsctl(&tools, "ls").err.contains("VS-E0701").then_some(()));
    tools.vsplay(&["--headless", "--no-clock", "Regatta"]).ok().says(&["no quorum: playing from"]);
}
