//! Limits and measures the requests that wait for a piece.

use std::{net::IpAddr, sync::Mutex, time::Duration};

use vs_core::{
    error::{ErrorCode, Failure},
    id::AccountId,
    sync::lock,
};
use vsd_base::{
    call::Call,
    concurrency_limit::{ConcurrencyLimit, ConcurrencyPermit},
    metrics::{Histogram, Labels, Metrics, Value},
};

/// A player waits for one piece of video and one of audio, and a household shares an address.
const WAITS_PER_CALLER: usize = 16;
const WAIT_BOUNDS_S: [f32; 7] = [0.5, 1.0, 2.0, 3.0, 5.0, 10.0, 20.0];

pub(super) type Waiter = (Option<AccountId>, Option<IpAddr>);

/// The requests that wait on this node.
#[derive(Debug)]
pub struct PieceWaits {
    concurrency_limit: ConcurrencyLimit<Waiter>,
    durations: Mutex<Histogram>,
}

impl Default for PieceWaits {
    fn default() -> Self {
        Self {
            concurrency_limit: ConcurrencyLimit::new(WAITS_PER_CALLER),
            durations: Histogram::new(&WAIT_BOUNDS_S).into(),
        }
    }
}

impl PieceWaits {
    pub(super) fn record(&self, waited: Duration) {
        lock(&self.durations).add(waited);
    }

    pub(super) fn count(&self, call: &Call) -> Result<ConcurrencyPermit<Waiter>, Failure> {
        self.concurrency_limit.count((call.caller.account(), call.from)).ok_or_else(|| {
            let what =
                format!("too many pending segment requests: the maximum is {WAITS_PER_CALLER}");
            Failure::new(ErrorCode::Limited, what).hint("request them one at a time")
        })
    }

    pub fn metrics(&self, to: &mut Metrics) {
        let durations = Value::Histogram(lock(&self.durations).clone());
        to.push(
            "encode_wait_duration_seconds",
            "How long requests waited for a piece.",
            Labels::new(),
            durations,
        );
    }
}
