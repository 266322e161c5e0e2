//! Five nodes for an hour under load, with a kill every three minutes: `make soak`.
//!
//! A restart would hide a leak. So two nodes are never killed, and the test fails if anything that
//! they hold keeps growing.

mod load;
mod usage;

use std::{
    sync::atomic::{AtomicBool, AtomicU64},
    thread,
    time::{Duration, Instant},
};

use vs_tests::{
    Cluster, Timing,
    line::vsctl,
    load::{StopOnDrop, repeat},
};

use self::{load::Load, usage::Usage};

const NODES: usize = 5;
/// The nodes before this one are never killed.
const FIRST_KILLED: usize = 2;
const SAMPLE_PAUSE: Duration = Duration::from_secs(10);
/// A node is killed after so many samples, and is started again two samples later.
const SAMPLES_PER_KILL: usize = 18;
const DOWN_SAMPLES: usize = 2;
/// What purges leave is deleted within the run.
const SETTINGS: [(&str, &str); 1] = [("drop.delay", "20s")];
/// The default cache would take most of the run to fill, which looks like a leak.
const SMALL_CACHE: &str = "gateway.cache=16MiB";
const SUCCESS_PERCENT_AIM: f64 = 99.9;

#[test]
#[ignore = "takes an hour; run by `make soak`"]
fn nothing_keeps_growing_under_load_and_kills() {
    let minutes = std::env::var("VS_SOAK_MINUTES")
        .map_or(60, |it| it.parse().expect("a whole number of minutes"));
    let mut cluster = Cluster::start_timed(NODES, Timing::Standard, &[SMALL_CACHE]);
    cluster.any_node().configure(&SETTINGS);
    let load = Load::new(&cluster);

    let is_stopped = AtomicBool::new(false);
    let acts = [Load::upload, Load::play, Load::browse, Load::search, Load::stream];
    let counts = acts.map(|_| AtomicU64::new(0));
    let samples = thread::scope(|scope| {
        let _stop = StopOnDrop(&is_stopped);
        for (act, count) in acts.into_iter().zip(&counts) {
            let load = &load;
            scope.spawn(repeat(&is_stopped, count, move |number| act(load, number)));
        }
        sample_and_kill(&mut cluster, Duration::from_secs(60 * minutes))
    });

    let percent = load.report();
    let verdict = if percent >= SUCCESS_PERCENT_AIM { "met" } else { "MISSED" };
    eprintln!(
        "{percent:.2} % of the requests have succeeded; aim {SUCCESS_PERCENT_AIM} %, {verdict}"
    );

    let growing: Vec<_> =
        samples.iter().enumerate().flat_map(|(at, of)| usage::growing(at, of)).collect();
    assert!(growing.is_empty(), "{growing:#?}");
    cluster.await_voters();
    cluster.assert_replicas_agree();
    cluster.assert_raft_safety();
}

/// Returns the samples of each node that is never killed.
fn sample_and_kill(cluster: &mut Cluster, duration: Duration) -> Vec<Vec<Usage>> {
    let until = Instant::now() + duration;
    let mut samples = vec![Vec::new(); FIRST_KILLED];
    let mut kills = 0;
    let mut down = None;

    while Instant::now() < until || down.is_some() {
        thread::sleep(SAMPLE_PAUSE);
        for (at, of_node) in samples.iter_mut().enumerate() {
            of_node.push(Usage::of(cluster.node(at)));
        }

        match (samples[0].len() % SAMPLES_PER_KILL, down) {
            (0, None) => {
                down = Some(kill(cluster, kills));
                kills += 1;
            }
            (DOWN_SAMPLES, Some(at)) => {
                cluster.restart(at);
                down = None;
            }
            _ => {}
        }
    }
    samples
}

/// Every other node that is killed is made the leader first. Returns the node.
fn kill(cluster: &mut Cluster, number: usize) -> usize {
    let at = FIRST_KILLED + number % (NODES - FIRST_KILLED);
    if number.is_multiple_of(2)
        && let Some(id) = cluster.id(at, 0)
    {
        vsctl(cluster.tools(0), &format!("cluster transfer {id}"));
    }

    eprintln!("node {at} is killed; the leader is {:?}", cluster.leader());
    cluster.kill(at);
    at
}
