//! Runs the faults that a seed chooses.

#![expect(clippy::print_stdout, reason = "a failed run shows its faults")]

use std::{env, ops::Range, panic::AssertUnwindSafe, time::Duration};

use futures::{FutureExt, StreamExt, stream};
use rand::{
    RngExt,
    seq::{IndexedRandom, SliceRandom},
};
use tokio::time::sleep;

use super::{
    cluster::{Cluster, Outcome},
    fault::Fault,
};

const ROUNDS: usize = 3;
/// A run mostly waits, so several share the machine.
const RUNS_AT_ONCE: usize = 4;

async fn run(seed: u64) {
    let size = if seed % 3 == 2 { 5 } else { 3 };
    let mut cluster = Cluster::start(seed, size).await;

    for _ in 0..ROUNDS {
        let mut faults = Vec::from_iter(Fault::ALL.sample(&mut cluster.random, 2).copied());
        faults.sort();
        println!("seed {seed}, {size} nodes: {faults:?}");

        let clients = cluster.start_clients();
        let mut endings = Vec::new();
        for fault in faults {
            pause(&mut cluster).await;
            endings.push(fault.begin(&mut cluster).await);
        }
        endings.shuffle(&mut cluster.random);
        for ending in endings {
            pause(&mut cluster).await;
            ending.carry_out(&mut cluster).await;
        }
        pause(&mut cluster).await;
        drop(clients);

        if cluster.settle().await == Outcome::TwoHistoriesReported {
            println!("seed {seed}: two histories were reported");
            break;
        }
    }
    cluster.stop().await;
}

/// Waits for up to two election timeouts.
async fn pause(cluster: &mut Cluster) {
    sleep(Duration::from_millis(cluster.random.random_range(50..1_000))).await;
}

async fn run_all(seeds: Range<u64>, at_once: usize) {
    let failure_of =
        async |seed| AssertUnwindSafe(run(seed)).catch_unwind().await.err().map(|_| seed);
    let runs = stream::iter(seeds).map(failure_of).buffer_unordered(at_once);
    let failed = Vec::from_iter(runs.collect::<Vec<_>>().await.into_iter().flatten());
    assert!(
        failed.is_empty(),
        "these seeds have failed: {failed:?}; VS_RAFT_SEEDS=A..B selects them"
    );
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_few_seeds_keep_all_promises() {
    run_all(0..3, 1).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "for `make long`"]
async fn a_thousand_seeds_keep_all_promises() {
    let seeds = env::var("VS_RAFT_SEEDS").unwrap_or_else(|_| "0..1000".to_owned());
    let (first, end) = seeds.split_once("..").expect("VS_RAFT_SEEDS is a range, such as 7..8");
    let [first, end] = [first, end].map(|number| number.parse().expect("a seed is a number"));
    run_all(first..end, RUNS_AT_ONCE).await;
}
