//! The leader's failure detector: which nodes are up, suspect or down.
//!
//! Invariants:
//! - A new leader, or one that stalled, assumes that every node is up until it has monitored them
//!   for [`Timing::down_after`]: it would mistake its own silence for that of others.
//! - A node that has sent a heartbeat is suspect before it is down.

use std::collections::BTreeMap;

use vs_core::{id::NodeId, state::NodeState, unit::millis};
use vsd_core_state::timing::Timing;

/// How long a node is silent before it is suspect.
pub const SUSPECT_AFTER_MS: u64 = 3_000;
/// A longer gap between calls of [`FailureDetector::check_stall`] is a stall.
pub const STALL_AFTER_MS: u64 = 2_000;

/// Judges nodes by the age of their last heartbeat. Times are passed in, in milliseconds.
#[derive(Clone, Debug)]
pub struct FailureDetector {
    down_after_ms: u64,
    /// Start of this leader's uninterrupted monitoring.
    watching_since_ms: u64,
    last_check_ms: u64,
    last_heartbeat_ms: BTreeMap<NodeId, u64>,
    /// When this leader first knew of each node.
    registered_ms: BTreeMap<NodeId, u64>,
}

impl FailureDetector {
    #[must_use]
    pub fn new(timing: &Timing, now_ms: u64) -> Self {
        let down_after_ms = millis(timing.down_after);
        Self {
            down_after_ms,
            watching_since_ms: now_ms,
            last_check_ms: now_ms,
            last_heartbeat_ms: BTreeMap::new(),
            registered_ms: BTreeMap::new(),
        }
    }

    /// Starts to monitor a node, unless that has begun. A node that joins is not silent from before then.
    pub fn register(&mut self, node: NodeId, now_ms: u64) {
        self.registered_ms.entry(node).or_insert(now_ms);
    }

    /// Records that a heartbeat of the node has arrived.
    pub fn record_heartbeat(&mut self, node: NodeId, now_ms: u64) {
        let heard_ms = self.last_heartbeat_ms.entry(node).or_insert(now_ms);
        *heard_ms = now_ms.max(*heard_ms);
    }

    /// Whether this leader stalled since the last call, which restarts monitoring. Must be called
    /// several times within [`STALL_AFTER_MS`].
    pub fn check_stall(&mut self, now_ms: u64) -> bool {
        let stalled = self.is_stalled(now_ms);
        if stalled {
            self.watching_since_ms = now_ms;
        }
        self.last_check_ms = now_ms.max(self.last_check_ms);
        stalled
    }

    fn is_stalled(&self, now_ms: u64) -> bool {
        now_ms.saturating_sub(self.last_check_ms) > STALL_AFTER_MS
    }

    /// Up, suspect or down.
    #[must_use]
    pub fn liveness(&self, node: NodeId, now_ms: u64) -> NodeState {
        if self.is_stalled(now_ms)
            || now_ms.saturating_sub(self.watching_since_ms) < self.down_after_ms
        {
            return NodeState::Up;
        }
        match self.silent_ms(node, now_ms) {
            silent_ms if silent_ms >= self.down_after_ms => NodeState::Down,
            SUSPECT_AFTER_MS.. if self.last_heartbeat_ms.contains_key(&node) => NodeState::Suspect,
            _ => NodeState::Up,
        }
    }

    /// Returns a node's [liveness](Self::liveness), but `Unknown` if it is only assumed up and has
    /// never sent a heartbeat.
    #[must_use]
    pub fn state(&self, node: NodeId, now_ms: u64) -> NodeState {
        match self.liveness(node, now_ms) {
            NodeState::Up if self.since_heartbeat_ms(node, now_ms).is_none() => NodeState::Unknown,
            state => state,
        }
    }

    /// Age of the last heartbeat; none when this leader never got one.
    #[must_use]
    pub fn since_heartbeat_ms(&self, node: NodeId, now_ms: u64) -> Option<u64> {
        self.last_heartbeat_ms.get(&node).map(|heard_ms| now_ms.saturating_sub(*heard_ms))
    }

    /// Whether the node has sent a heartbeat since monitoring last restarted.
    #[must_use]
    pub fn has_heard_from(&self, node: NodeId) -> bool {
        self.last_heartbeat_ms
            .get(&node)
            .is_some_and(|heard_ms| *heard_ms >= self.watching_since_ms)
    }

    /// How long the node has been silent; 0 unless it is down.
    #[must_use]
    pub fn down_ms(&self, node: NodeId, now_ms: u64) -> u64 {
        if self.liveness(node, now_ms) == NodeState::Down {
            self.silent_ms(node, now_ms)
        } else {
            0
        }
    }

    /// How long the node has been silent while this leader watched.
    #[must_use]
    pub fn silent_ms(&self, node: NodeId, now_ms: u64) -> u64 {
        let heard_ms = self.last_heartbeat_ms.get(&node).or(self.registered_ms.get(&node));
        let heard_ms = heard_ms.copied().unwrap_or_default();
        now_ms.saturating_sub(heard_ms.max(self.watching_since_ms))
    }
}

#[cfg(test)]
mod tests {
    use proptest::{collection::vec, prelude::*};

    use super::*;

    const NODE: NodeId = NodeId(2);

    #[derive(Clone, Debug)]
    enum Act {
        /// The leader runs and checks itself in time; at each check it may get a heartbeat.
        Run {
            looks: u64,
            hears: bool,
        },
        Freeze {
            ms: u64,
        },
    }

    fn act() -> impl Strategy<Value = Act> {
        prop_oneof![
            4 => (1u64..40, any::<bool>()).prop_map(|(looks, hears)| Act::Run { looks, hears }),
            1 => (STALL_AFTER_MS + 1..100_000).prop_map(|ms| Act::Freeze { ms }),
        ]
    }

    #[test]
    fn a_node_that_joins_late_gets_the_whole_timeout() {
        let mut health = FailureDetector::new(&Timing::STANDARD, 0);
        let down_at_ms = 60_000 + health.down_after_ms;
        health.register(NODE, 60_000);
        for now_ms in (0..down_at_ms).step_by(1_000) {
            health.check_stall(now_ms);
            assert_eq!(health.state(NODE, now_ms), NodeState::Unknown);
        }
        assert_eq!(health.state(NODE, down_at_ms), NodeState::Down);
    }

    proptest! {
        #[test]
        fn liveness_follows_time_since_last_heartbeat(acts in vec(act(), 1..20)) {
            const LOOK_MS: u64 = 500;
            let mut now_ms = 1_000_000;
            let mut health = FailureDetector::new(&Timing::STANDARD, now_ms);
            let mut listening_ms = 0;
            let mut silent_ms = 0;
            let mut before = NodeState::Up;

            for act in acts {
                if let Act::Freeze { ms } = act {
                    now_ms += ms;
                    prop_assert_eq!(health.liveness(NODE, now_ms), NodeState::Up, "before it has looked at itself");
                    prop_assert!(health.check_stall(now_ms));
                    prop_assert!(!health.has_heard_from(NODE));
                    (listening_ms, silent_ms, before) = (0, 0, NodeState::Up);
                    continue;
                }

                let Act::Run { looks, hears } = act else { continue };
                for _ in 0..looks {
                    now_ms += LOOK_MS;
                    listening_ms += LOOK_MS;
                    silent_ms += LOOK_MS;
                    if hears {
                        health.record_heartbeat(NODE, now_ms);
                        silent_ms = 0;
                        prop_assert_eq!(health.since_heartbeat_ms(NODE, now_ms + 7), Some(7));
                    }

                    prop_assert!(!health.check_stall(now_ms));
                    prop_assert_eq!(health.has_heard_from(NODE), silent_ms < listening_ms);

                    let state = health.liveness(NODE, now_ms);
                    let judged = match silent_ms {
                        _ if listening_ms < 10_000 => NodeState::Up,
                        10_000.. => NodeState::Down,
                        3_000.. => NodeState::Suspect,
                        _ => NodeState::Up,
                    };
                    prop_assert_eq!(state, judged);
                    let down_ms = if judged == NodeState::Down { silent_ms } else { 0 };
                    prop_assert_eq!(health.down_ms(NODE, now_ms), down_ms);

                    let skipped = before == NodeState::Up && state == NodeState::Down && listening_ms > 10_000;
                    prop_assert!(!skipped, "it was suspect first");
                    before = state;
                }
            }
        }
    }
}
