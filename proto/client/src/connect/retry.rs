//! Decides which node to call next, after how long, and when to give up. It has no clock, random
//! numbers or sockets of its own.
//!
//! Invariants:
//! - Only transient errors are retried: a broken connection, a timeout, and answers that say so.
//! - A round asks every known endpoint. The one that failed is asked twice, unless it timed out or
//!   has no quorum.
//! - `NoQuorum` and `OtherCluster` are final when all reachable endpoints report one of them.

use std::time::Duration;

use vs_core::{backoff::Backoff, error::ErrorCode};

/// The first and the longest wait; each is twice the one before.
const BACKOFF: Backoff = Backoff { first: Duration::from_millis(50), max: Duration::from_secs(2) };

/// How a call failed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CallError {
    Answered(ErrorCode),
    /// The connection broke, or there was none.
    Disconnected,
    /// No response in time: the node may be frozen.
    TimedOut,
}

/// What to do now.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum RetryAction {
    SameNode {
        wait: Duration,
    },
    /// Ask the first of these that accepts a connection.
    AnyNode {
        addrs: Vec<String>,
        wait: Duration,
    },
    /// Report the last failure.
    GiveUp,
    /// Report that there is no quorum.
    NoQuorum,
}

/// The endpoints of a cluster, and how each failed one call.
#[derive(Clone, Debug)]
pub struct RetryState {
    endpoints: Vec<Endpoint>,
    waits: u32,
    /// Whether any endpoint accepted a connection.
    has_connected: bool,
}

#[derive(Clone, Debug)]
struct Endpoint {
    addr: String,
    /// The latest of this round.
    last_error: Option<CallError>,
}

impl CallError {
    /// Whether a retry may succeed.
    #[must_use]
    pub fn is_transient(self) -> bool {
        use vs_core::error::ErrorCode::{Busy, Limited, NoQuorum, NotLeader, Timeout, Unreachable};
        match self {
            Self::Answered(code) => {
                matches!(code, NoQuorum | NotLeader | Busy | Limited | Unreachable | Timeout)
            }
            Self::Disconnected | Self::TimedOut => true,
        }
    }

    /// Whether the node cannot answer for the cluster, and another one may.
    #[must_use]
    pub fn is_outside_quorum(self) -> bool {
        matches!(self, Self::Answered(ErrorCode::NoQuorum | ErrorCode::OtherCluster))
    }

    /// Whether a change may have been applied.
    #[must_use]
    pub fn may_have_applied(self) -> bool {
        matches!(self, Self::Disconnected | Self::TimedOut | Self::Answered(ErrorCode::Timeout))
    }
}

impl RetryState {
    #[must_use]
    pub fn new(addrs: &[String]) -> Self {
        let endpoints =
            addrs.iter().map(|addr| Endpoint { addr: addr.clone(), last_error: None }).collect();
        Self { endpoints, waits: 0, has_connected: false }
    }

    /// Whether there is an endpoint besides `addr`.
    #[must_use]
    pub fn has_others(&self, addr: &str) -> bool {
        self.endpoints.iter().any(|endpoint| endpoint.addr != addr)
    }

    /// After a call to `addr` failed. `leader` is the address in the response, if any; `jitter` is
    /// random, from 0 to 1.
    pub fn on_failure(
        &mut self,
        addr: &str,
        error: CallError,
        leader: Option<&str>,
        jitter: f64,
    ) -> RetryAction {
        self.has_connected = true;
        let earlier = self.endpoint(addr).last_error.replace(error);
        if !error.is_transient() && !error.is_outside_quorum() {
            return RetryAction::GiveUp;
        }

        // Go to the leader that the response names, unless it has failed in this round too.
        if let Some(leader) = leader.filter(|leader| *leader != addr)
            && self.endpoint(leader).last_error.is_none()
        {
            return RetryAction::AnyNode { addrs: vec![leader.to_owned()], wait: Duration::ZERO };
        }

        let ask_again = error != CallError::TimedOut && !error.is_outside_quorum();
        if ask_again && earlier.is_none() {
            return RetryAction::SameNode { wait: self.wait(jitter) };
        }
        self.next_nodes(jitter)
    }

    /// After none of `addrs` accepted a connection.
    pub fn on_unreachable(&mut self, addrs: &[String], jitter: f64) -> RetryAction {
        for addr in addrs {
            self.endpoint(addr).last_error = Some(CallError::Disconnected);
        }
        if self.has_connected { self.next_nodes(jitter) } else { RetryAction::GiveUp }
    }

    fn next_nodes(&mut self, jitter: f64) -> RetryAction {
        let unasked = self.endpoints.iter().filter(|endpoint| endpoint.last_error.is_none());
        let addrs: Vec<_> = unasked.map(|endpoint| endpoint.addr.clone()).collect();
        if !addrs.is_empty() {
            return RetryAction::AnyNode { addrs, wait: Duration::ZERO };
        }

        let no_quorum = |error: Option<CallError>| error.is_some_and(CallError::is_outside_quorum);
        let is_unreachable = |error: Option<CallError>| {
            matches!(error, Some(CallError::Disconnected | CallError::TimedOut))
        };
        let mut errors = self.endpoints.iter().map(|endpoint| endpoint.last_error);
        if errors.clone().any(no_quorum)
            && errors.all(|error| no_quorum(error) || is_unreachable(error))
        {
            return RetryAction::NoQuorum;
        }

        // Every endpoint has failed, so a new round starts after a wait.
        for endpoint in &mut self.endpoints {
            endpoint.last_error = None;
        }
        let addrs = self.endpoints.iter().map(|endpoint| endpoint.addr.clone()).collect();
        RetryAction::AnyNode { addrs, wait: self.wait(jitter) }
    }

    /// Half to all of the backoff, so that many clients do not retry at the same moment.
    fn wait(&mut self, jitter: f64) -> Duration {
        let full = BACKOFF.nth(self.waits);
        self.waits += 1;
        full.mul_f64(0.5 + jitter.clamp(0.0, 1.0) / 2.0)
    }

    /// The entry of an address, which is added if it is new.
    fn endpoint(&mut self, addr: &str) -> &mut Endpoint {
        let at =
            self.endpoints.iter().position(|endpoint| endpoint.addr == addr).unwrap_or_else(|| {
                self.endpoints.push(Endpoint { addr: addr.to_owned(), last_error: None });
                self.endpoints.len() - 1
            });
        &mut self.endpoints[at]
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const NO_QUORUM: CallError = CallError::Answered(ErrorCode::NoQuorum);
    const BUSY: CallError = CallError::Answered(ErrorCode::Busy);

    fn retry() -> RetryState {
        RetryState::new(&["a", "b", "c"].map(str::to_owned))
    }

    fn any(addrs: &[&str], wait_ms: u64) -> RetryAction {
        let addrs = addrs.iter().map(|addr| (*addr).to_owned()).collect();
        RetryAction::AnyNode { addrs, wait: Duration::from_millis(wait_ms) }
    }

    fn same(wait_ms: u64) -> RetryAction {
        RetryAction::SameNode { wait: Duration::from_millis(wait_ms) }
    }

    #[test]
    fn retries_same_node_then_others_then_all() {
        let mut retry = retry();
        assert_eq!(retry.on_failure("a", CallError::Disconnected, None, 1.0), same(50));
        assert_eq!(retry.on_failure("a", CallError::Disconnected, None, 1.0), any(&["b", "c"], 0));
        assert_eq!(retry.on_failure("c", BUSY, None, 1.0), same(100));
        assert_eq!(retry.on_failure("c", BUSY, None, 1.0), any(&["b"], 0));
        assert_eq!(retry.on_unreachable(&["b".to_owned()], 0.0), any(&["a", "b", "c"], 100));
        assert_eq!(
            retry.on_failure("a", BUSY, None, 0.0),
            same(200),
            "a round later it is asked twice again"
        );
    }

    #[test]
    fn waits_double_to_a_limit_and_jitter_takes_up_to_half() {
        let mut retry = RetryState::new(&["a".to_owned()]);
        let mut waits = Vec::new();
        for _ in 0..10 {
            match retry.on_failure("a", BUSY, None, 1.0) {
                RetryAction::SameNode { wait } | RetryAction::AnyNode { wait, .. } => {
                    waits.push(wait)
                }
                ended => panic!("{ended:?}"),
            }
        }
        assert!(
            waits.windows(2).all(|pair| pair[1] == (pair[0] * 2).min(BACKOFF.max)),
            "{waits:?}"
        );
        assert_eq!(waits.last(), Some(&BACKOFF.max));
    }

    #[test]
    fn a_leader_that_is_named_is_asked_next_and_once() {
        let mut retry = retry();
        let not_leader = CallError::Answered(ErrorCode::NotLeader);
        assert_eq!(retry.on_failure("a", not_leader, Some("d"), 0.5), any(&["d"], 0));
        assert_eq!(
            retry.on_failure("d", CallError::TimedOut, None, 0.5),
            any(&["b", "c"], 0),
            "silence is not waited for twice"
        );
        assert!(matches!(
            retry.on_failure("b", not_leader, Some("d"), 0.5),
            RetryAction::SameNode { .. }
        ));
    }

    #[test]
    fn no_quorum_everywhere_ends_it_and_a_majority_that_may_be_there_does_not() {
        let mut minority = retry();
        assert_eq!(minority.on_failure("a", NO_QUORUM, None, 0.5), any(&["b", "c"], 0));
        assert_eq!(
            minority.on_unreachable(&["b".to_owned(), "c".to_owned()], 0.5),
            RetryAction::NoQuorum
        );
        let mut alone = RetryState::new(&["a".to_owned()]);
        assert_eq!(alone.on_failure("a", NO_QUORUM, None, 0.5), RetryAction::NoQuorum);
        let mut electing = retry();
        electing.on_failure("a", NO_QUORUM, None, 0.5);
        electing.on_failure("b", BUSY, None, 0.5);
        electing.on_failure("b", BUSY, None, 0.5);
        assert!(
            matches!(electing.on_failure("c", NO_QUORUM, None, 0.5), RetryAction::AnyNode { .. }),
            "b was not cut off"
        );
    }

    #[test]
    fn permanent_errors_and_unreachable_clusters_are_not_retried() {
        for &code in ErrorCode::ALL {
            let next = retry().on_failure("a", CallError::Answered(code), None, 0.5);
            let is_retried =
                CallError::Answered(code).is_transient() || code == ErrorCode::OtherCluster;
            assert_eq!(next == RetryAction::GiveUp, !is_retried, "{code}");
        }
        assert_eq!(
            retry().on_failure("a", CallError::Answered(ErrorCode::WrongOffset), None, 0.5),
            RetryAction::GiveUp
        );
        assert_eq!(
            retry().on_unreachable(&["a", "b", "c"].map(str::to_owned), 0.5),
            RetryAction::GiveUp
        );
    }
}
