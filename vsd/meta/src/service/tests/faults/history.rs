//! Clients that add numbers to a set and read it, and the check that what they saw is linearizable.

use std::{
    collections::BTreeSet,
    sync::{Arc, Mutex},
    time::{Duration, Instant},
};

use rand::{RngExt, SeedableRng, rngs::StdRng, seq::IndexedRandom};
use tokio::time::sleep;
use vs_core::sync::lock;

use super::node::{Running, Socket};
use crate::{
    Meta,
    service::StateRead,
    testing::{upload_begin, upload_id},
};

const CLIENT_PAUSE: Duration = Duration::from_millis(15);

/// Write number `n` begins the upload `n`.
#[derive(Clone, Copy)]
struct Write {
    began: Instant,
    /// `None` if the outcome is unknown.
    acknowledged: Option<Instant>,
}

struct Read {
    began: Instant,
    ended: Instant,
    seen: BTreeSet<u64>,
}

#[derive(Default)]
pub(super) struct History {
    writes: Vec<Write>,
    reads: Vec<Read>,
}

pub(super) type SharedHistory = Arc<Mutex<History>>;

/// Writes and reads through random nodes, for ever.
pub(super) async fn run_client(seed: u64, sockets: Vec<Socket>, history: SharedHistory) {
    let mut random = StdRng::seed_from_u64(seed);
    loop {
        sleep(CLIENT_PAUSE).await;
        let running = lock(sockets.choose(&mut random).expect("there are nodes")).clone();
        let Some(Running { meta, is_off }) = running else { continue };

        if random.random_bool(0.7) {
            is_off.run_until_cancelled(write(&meta, &history)).await;
        } else {
            is_off.run_until_cancelled(read(&meta, &history)).await;
        }
    }
}

/// Returns whether the write was acknowledged.
pub(super) async fn write(meta: &Meta, history: &SharedHistory) -> bool {
    let number = {
        let mut history = lock(history);
        history.writes.push(Write { began: Instant::now(), acknowledged: None });
        history.writes.len() - 1
    };

    let Ok(response) = meta.propose(upload_begin(number as u64)).await else { return false };
    response.into_result().expect("the rules allow it");
    lock(history).writes[number].acknowledged = Some(Instant::now());
    true
}

/// Returns whether the read was answered.
pub(super) async fn read(meta: &Meta, history: &SharedHistory) -> bool {
    let began = Instant::now();
    let Ok(state) = meta.read().await else { return false };
    let ended = Instant::now();

    let mut history = lock(history);
    let seen = history.writes_in(&state);
    history.reads.push(Read { began, ended, seen });
    true
}

impl History {
    pub(super) fn writes_in(&self, state: &StateRead) -> BTreeSet<u64> {
        let view = state.view();
        let numbers = 0..self.writes.len() as u64;
        numbers
            .filter(|number| view.upload(upload_id(*number)).expect("readable").is_some())
            .collect()
    }

    pub(super) fn acknowledged(&self) -> BTreeSet<u64> {
        self.acknowledged_before(Instant::now())
    }

    fn acknowledged_before(&self, time: Instant) -> BTreeSet<u64> {
        let numbered = (0..).zip(&self.writes);
        let early = numbered.filter(|(_, write)| write.acknowledged.is_some_and(|at| at < time));
        early.map(|(number, _)| number).collect()
    }

    /// Checks the reads that have ended by `until`. For a set that only grows, these rules are all of linearizability.
    pub(super) fn check_linearizable(&self, until: Instant) -> Result<(), String> {
        let reads = Vec::from_iter(self.reads.iter().filter(|read| read.ended <= until));
        for read in &reads {
            let beginnings =
                (0..).zip(&self.writes).filter(|(number, _)| read.seen.contains(number));
            let newest = beginnings.map(|(_, write)| write.began).max().unwrap_or(read.began);
            if newest > read.ended {
                return Err("a read has seen a write that began after it".to_owned());
            }

            let required = self.acknowledged_before(newest.max(read.began));
            if let Some(missed) = required.difference(&read.seen).next() {
                return Err(format!("a read has missed the acknowledged write {missed}"));
            }

            for other in reads.iter().filter(|other| !other.seen.is_subset(&read.seen)) {
                if other.ended < read.began || !read.seen.is_subset(&other.seen) {
                    return Err("a read has missed a write that another read had seen".to_owned());
                }
            }
        }
        Ok(())
    }
}

#[test]
fn histories_that_are_not_linearizable_are_refused() {
    let start = Instant::now();
    let at = |ms| start + Duration::from_millis(ms);
    let check = |reads: &[(u64, u64, &[u64])]| {
        let writes = vec![
            Write { began: at(0), acknowledged: Some(at(10)) },
            Write { began: at(20), acknowledged: None },
            Write { began: at(20), acknowledged: None },
        ];
        let reads = reads.iter().map(|(began, ended, seen)| Read {
            began: at(*began),
            ended: at(*ended),
            seen: seen.iter().copied().collect(),
        });
        History { writes, reads: reads.collect() }.check_linearizable(at(100)).is_ok()
    };

    assert!(check(&[(1, 30, &[]), (11, 12, &[0]), (21, 22, &[0, 2])]));
    assert!(!check(&[(11, 12, &[])]), "an acknowledged write is missing");
    assert!(!check(&[(11, 12, &[0, 1])]), "a write is seen before it began");
    assert!(!check(&[(1, 30, &[1])]), "a write has overtaken an earlier one");
    assert!(!check(&[(21, 22, &[0, 1]), (23, 24, &[0])]), "a write has gone again");
    assert!(!check(&[(21, 30, &[0, 1]), (21, 30, &[0, 2])]), "two reads disagree on the order");
}
