//! Makes many events while leaders die, and reads what became of them.

use std::{
    collections::HashSet,
    sync::atomic::{AtomicBool, AtomicUsize, Ordering::Relaxed},
    thread,
};

use serde_json::{Value, json};
use vs_tests::{
    Cluster, Tools, http,
    line::text,
    media::{Clip, numbered},
    wait::wait_for,
};

const VIDEOS: usize = 5;

/// All events of these types that are kept.
#[track_caller]
pub(super) fn events(tools: &Tools, types: &str) -> Vec<Value> {
    tools.items(&["events", "--since", "0", "--type", types])
}

/// Waits until the sink's row in `vsctl sink ls` is as wanted.
#[track_caller]
pub(super) fn await_sink(tools: &Tools, name: &str, is_wanted: impl Fn(&Value) -> bool) -> Value {
    wait_for(&format!("sink {name}"), || {
        tools
            .items(&["sink", "ls"])
            .into_iter()
            .find(|sink| sink["name"] == name && is_wanted(sink))
    })
}

pub(super) fn first_deliveries(mut delivered: Vec<Value>) -> Vec<Value> {
    let mut seen = HashSet::new();
    delivered.retain(|event| seen.insert(text(&event["id"]).to_owned()));
    delivered
}

pub(super) fn kill_the_leader(cluster: &mut Cluster) {
    let leader = cluster.await_leader();
    cluster.kill(leader);
    let _ = cluster.await_leader_among(&cluster.others(leader));
    cluster.restart(leader);
}

/// Makes `count` events of the type `video.edited`, and strikes `faults` times while it does.
/// Returns these events, as the stream has them.
pub(super) fn edit_under_faults(
    cluster: &mut Cluster,
    count: usize,
    faults: usize,
    mut strike: impl FnMut(&mut Cluster, usize),
) -> Vec<Value> {
    let tools = cluster.any_node();
    let upload = |nth| tools.upload(&numbered(Clip::Tiny, nth, tools.home()), &[]).id;
    let videos: Vec<_> = (0..VIDEOS as u64).map(upload).collect();
    let endpoints = cluster.endpoints();
    let moves_per_round = count.div_ceil(faults * VIDEOS);

    // Each fault comes in the middle of a round, however fast the machine is.
    for round in 0..faults {
        let moved = AtomicUsize::new(0);
        let has_struck = AtomicBool::new(false);
        thread::scope(|scope| {
            scope.spawn(|| {
                for nth in 0..moves_per_round {
                    if nth == moves_per_round / 2 {
                        wait_for("the fault", || has_struck.load(Relaxed).then_some(()));
                    }
                    move_all(&endpoints, &videos, &format!("{round}-{nth}"));
                    moved.fetch_add(1, Relaxed);
                }
            });
            wait_for("moves", || (moved.load(Relaxed) >= moves_per_round / 3).then_some(()));
            has_struck.store(true, Relaxed);
            strike(cluster, round);
        });
    }

    let edits = events(&tools, "video.edited");
    let moves = edits.iter().filter(|event| event["data"]["changed"] == json!(["folder"]));
    assert!(moves.count() >= count, "{} edits", edits.len());
    edits
}

fn move_all(endpoints: &[String], videos: &[String], folder: &str) {
    let body = json!({ "videos": videos, "folder": folder }).to_string();
    let ask = |addr: &String| http::ask(addr, "POST", "/folders/move", &[], body.as_bytes()).ok();
    wait_for("a move", || endpoints.iter().filter_map(ask).find(|answer| answer.status == 200));
}
