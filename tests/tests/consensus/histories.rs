//! Histories of clients that change videos while nodes fail, checked for linearizability (CON-1,
//! CON-3). `make long` runs long ones, and `make nightly` many short ones.

use std::time::{Duration, Instant};

use vs_tests::{
    Cluster, Timing,
    faults::disturb,
    history::{History, Recording},
    random::Rng,
};

const CLIENTS: usize = 5;
const VIDEOS: u64 = 10;
/// The least share of a video's operations that must overlap another one.
const OVERLAP_MIN: f64 = 0.05;
/// Least completed operations between two faults.
const OPERATIONS_PER_FAULT: usize = 20;
/// A snapshot interval so short that nodes which were down get a snapshot.
const SNAPSHOT_ENTRIES: &str = "metadata.snapshot_entries=200";
/// Least numbers of operations and leader changes.
const SHORT: (usize, usize) = (1_500, 3);
const LONG: (usize, usize) = (5_000, 10);
/// Operations of the history into which violations are injected.
const INJECTED: usize = 400;

fn from_environment(name: &str, default: usize) -> usize {
    let given = std::env::var(name).ok();
    given.map_or(default, |text| {
        text.parse().unwrap_or_else(|_| panic!("{name} is not a number: {text}"))
    })
}

/// Injects faults until there are so many completed operations and leader changes, and checks the
/// history.
fn run_history(nodes: usize, (operations, changes): (usize, usize)) {
    let mut rng = Rng::new();
    let mut cluster = Cluster::start_timed(nodes, Timing::StandardElections, &[SNAPSHOT_ENTRIES]);
    let recording = Recording::start(&cluster, CLIENTS, VIDEOS, &mut rng);

    let mut round = 0;
    while !recording.has_failed()
        && (recording.completed() < operations || cluster.leader_changes() < changes)
    {
        disturb(&mut cluster, round, &mut rng);
        recording.await_completed(OPERATIONS_PER_FAULT);
        round += 1;
    }

    cluster.await_voters();
    let history = recording.finish();
    eprintln!("{nodes} nodes, {round} faults, {} leader changes", cluster.leader_changes());
    eprintln!("{}", history.summary());

    assert!(history.completed() >= operations);
    assert!(history.completed_uploads() >= operations / 10, "a fifth of all calls are uploads");
    assert!(
        history.overlaps().iter().all(|share| *share >= OVERLAP_MIN),
        "operations of different clients overlap"
    );
    history.assert_linearizable();
    cluster.assert_raft_safety();
    cluster.assert_replicas_agree();
}

#[test]
fn a_history_of_three_nodes_with_faults_is_linearizable() {
    run_history(
        3,
        (
            from_environment("VS_HISTORY_OPS", SHORT.0),
            from_environment("VS_HISTORY_CHANGES", SHORT.1),
        ),
    );
}

#[test]
#[ignore = "takes minutes; run by `make long`"]
fn a_long_history_of_three_nodes_is_linearizable() {
    run_history(3, LONG);
}

#[test]
#[ignore = "takes minutes; run by `make long`"]
fn a_long_history_of_five_nodes_is_linearizable() {
    run_history(5, LONG);
}

#[test]
#[ignore = "as long as VS_HISTORY_MINUTES says; run by `make nightly`"]
fn one_history_after_the_other_is_linearizable() {
    let minutes = std::env::var("VS_HISTORY_MINUTES").expect("VS_HISTORY_MINUTES says how long");
    let enough = Duration::from_secs_f64(
        60.0 * minutes.parse::<f64>().expect("VS_HISTORY_MINUTES is a number"),
    );
    let began = Instant::now();
    for nodes in [3, 5].into_iter().cycle() {
        run_history(nodes, SHORT);
        if began.elapsed() >= enough {
            break;
        }
    }
}

/// A history without faults.
fn undisturbed_history() -> History {
    let mut cluster = Cluster::start_timed(3, Timing::StandardElections, &[]);
    let recording = Recording::start(&cluster, CLIENTS, VIDEOS, &mut Rng::new());
    recording.await_completed(INJECTED);

    let history = recording.finish();
    cluster.assert_raft_safety();
    history.assert_linearizable();
    history
}

/// Requires that the checker finds the violation in this video.
#[track_caller]
fn assert_caught(history: &History, video: Option<usize>) {
    let video = &history.videos[video.expect("the history has a place for it")].id;
    let why = history.violation().expect("the violation is found");
    eprintln!("{why}");
    assert!(why.contains(video), "{video}: {why}");
}

#[test]
fn an_injected_stale_read_and_an_injected_double_apply_are_found() {
    let recorded = undisturbed_history();

    for inject in [History::inject_stale_read, History::inject_double_apply] {
        let mut history = recorded.clone();
        let video = inject(&mut history);
        assert_caught(&history, video);
    }
}
