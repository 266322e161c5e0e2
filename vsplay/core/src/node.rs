//! What the player knows about each node: its score, its load, and whether it is excluded.
//!
//! A bandwidth sample counts all bytes that the node sent during a transfer, also for others. So it
//! measures the node, and the effective score divides by the fetches in flight once.

use std::{
    collections::{BTreeMap, VecDeque},
    time::Duration,
};

use vs_core::{id::NodeId, read::ReadPlan, score::NodeScore};

use crate::{
    event::FetchFailure,
    settings::{EXCLUSION_TIME, RECENT_REQUESTS, SILENCE_MAX},
    throughput::Throughput,
};

/// The throughput of a node that was idle for this long is measured anew.
const MEASUREMENT_AGE_MAX: Duration = Duration::from_secs(30);

/// Measurements of one node.
#[derive(Clone, Debug)]
pub struct NodeStats {
    pub score: NodeScore,
    pub in_flight: u32,
    /// Verified chunks it sent.
    pub chunks: u64,
    /// All chunk bytes it sent.
    pub received_bytes: u64,
    pub bad_copies: u64,
    pub(crate) throughput: Throughput,
    last_busy: Duration,
    /// Which of the latest fetches and lost pings were failures.
    outcomes: VecDeque<bool>,
    /// Whether the node's latest failure was a missing or corrupt chunk. Such a node still responds, so a ping proves nothing.
    answers_wrongly: bool,
    /// When the oldest ping without a response was sent.
    silent_since: Option<Duration>,
    pub(crate) is_excluded_by_user: bool,
    excluded_until: Option<Duration>,
    next_ping: Duration,
    /// A ping is in flight.
    ping_open: bool,
}

impl NodeStats {
    /// Whether the node is avoided: by the user's choice, for silence, or for repeated failures.
    #[must_use]
    pub fn is_excluded(&self, now: Duration) -> bool {
        self.is_excluded_by_user
            || self.silent_since.is_some_and(|since| now >= since + SILENCE_MAX)
            || self.excluded_until.is_some_and(|until| now < until)
    }

    /// Whether the node has been idle for so long that its throughput may have changed.
    pub(crate) fn is_measurement_old(&self, now: Duration) -> bool {
        self.in_flight == 0 && now > self.last_busy + MEASUREMENT_AGE_MAX
    }

    fn record_outcome(&mut self, has_failed: bool) {
        self.outcomes.push_front(has_failed);
        self.outcomes.truncate(RECENT_REQUESTS);
    }
}

/// All nodes of the cluster.
#[derive(Clone, Debug, Default)]
pub struct NodeTable(BTreeMap<NodeId, NodeStats>);

impl NodeTable {
    /// Replaces the list of nodes. Nodes that stay keep their measurements.
    pub fn set_nodes(&mut self, ids: &[NodeId], connect: Duration) {
        self.0.retain(|id, node| ids.contains(id) || node.in_flight > 0);
        for id in ids {
            self.0.entry(*id).or_insert_with(|| NodeStats {
                score: NodeScore::unmeasured(connect.as_secs_f64() * 1e3),
                in_flight: 0,
                chunks: 0,
                received_bytes: 0,
                bad_copies: 0,
                throughput: Throughput::default(),
                last_busy: Duration::ZERO,
                outcomes: VecDeque::new(),
                answers_wrongly: false,
                silent_since: None,
                is_excluded_by_user: false,
                excluded_until: None,
                next_ping: Duration::ZERO,
                ping_open: false,
            });
        }
    }

    pub fn iter(&self) -> impl Iterator<Item = (NodeId, &NodeStats)> {
        self.0.iter().map(|(id, node)| (*id, node))
    }

    #[must_use]
    pub fn get(&self, id: NodeId) -> Option<&NodeStats> {
        self.0.get(&id)
    }

    /// The node to ask when none is left that should hold the chunk: in the order of the plan,
    /// excluded nodes last.
    #[must_use]
    pub fn last_resort(&self, now: Duration, plan: &ReadPlan, tried: &[NodeId]) -> Option<NodeId> {
        let open = plan.nodes.iter().filter(|id| !tried.contains(id) && self.0.contains_key(id));
        open.copied().min_by_key(|id| !self.is_usable(now, *id))
    }

    /// Brings the throughput of every node up to `now`.
    pub fn advance(&mut self, now: Duration) {
        for node in self.0.values_mut() {
            node.throughput.advance(now, node.in_flight > 0);
            if node.in_flight > 0 {
                node.last_busy = now;
            }
        }
    }

    /// Sets or lifts the user's exclusion of a node.
    pub fn exclude_by_user(&mut self, id: NodeId, is_excluded: bool) {
        self.update(id, |node| node.is_excluded_by_user = is_excluded);
    }

    fn is_usable(&self, now: Duration, id: NodeId) -> bool {
        self.0.get(&id).is_some_and(|node| !node.is_excluded(now))
    }

    /// Nodes that are tried last for now.
    pub fn excluded(&self, now: Duration) -> impl Iterator<Item = NodeId> {
        self.0.iter().filter(move |(_, node)| node.is_excluded(now)).map(|(id, _)| *id)
    }

    /// Counts a fetch as in flight, and forgets the node's recent throughput if it is out of date.
    pub fn fetch_started(&mut self, id: NodeId, now: Duration) {
        self.update(id, |node| {
            if node.is_measurement_old(now) {
                node.throughput.forget_recent();
            }
            node.throughput.advance(now, node.in_flight > 0);
            node.in_flight += 1;
        });
    }

    /// Counts chunk bytes that have arrived from a node.
    pub fn received(&mut self, id: NodeId, bytes: u64) {
        self.update(id, |node| {
            node.received_bytes += bytes;
            node.throughput.received(bytes);
        });
    }

    /// Records the time to the first byte of a fetch as a latency sample.
    pub fn first_byte(&mut self, id: NodeId, latency: Duration) {
        self.update(id, |node| node.score.record_latency(latency.as_secs_f64() * 1e3));
    }

    /// A fetch succeeded; `sent_bytes` is what the node sent in that time, other fetches included.
    pub fn fetch_completed(&mut self, id: NodeId, sent_bytes: u64, elapsed: Duration) {
        self.update(id, |node| {
            node.in_flight = node.in_flight.saturating_sub(1);
            node.chunks += 1;
            node.record_outcome(false);
            node.silent_since = None;
            node.excluded_until = None;
            node.score.record_transfer(sent_bytes, elapsed.as_secs_f64() * 1e3);
        });
    }

    /// A fetch was cancelled, which does not count against the node.
    pub fn fetch_cancelled(&mut self, id: NodeId) {
        self.update(id, |node| node.in_flight = node.in_flight.saturating_sub(1));
    }

    /// A fetch failed. True when the node is excluded from now on.
    pub fn fetch_failed(&mut self, id: NodeId, now: Duration, why: FetchFailure) -> bool {
        self.update(id, |node| {
            node.in_flight = node.in_flight.saturating_sub(1);
            node.bad_copies += u64::from(why == FetchFailure::Corrupt);
            node.answers_wrongly = matches!(why, FetchFailure::Corrupt | FetchFailure::Absent);
        });
        self.record_failure(id, now)
    }

    fn record_failure(&mut self, id: NodeId, now: Duration) -> bool {
        let Some(node) = self.0.get_mut(&id) else { return false };
        let was_excluded = node.is_excluded(now);
        node.score.record_failure();
        node.record_outcome(true);

        let failures = node.outcomes.iter().filter(|has_failed| **has_failed).count();
        if failures * 2 >= RECENT_REQUESTS {
            node.excluded_until = Some(now + EXCLUSION_TIME);
        }
        node.is_excluded(now) && !was_excluded
    }

    /// Returns the nodes to ping now, and records that they have been pinged.
    pub fn due_pings(&mut self, now: Duration, interval: Duration) -> Vec<NodeId> {
        let due = |node: &NodeStats| !node.ping_open && now >= node.next_ping;
        let ids: Vec<_> = self.0.iter().filter(|(_, node)| due(node)).map(|(id, _)| *id).collect();
        for id in &ids {
            self.update(*id, |node| {
                node.ping_open = true;
                node.silent_since.get_or_insert(now);
                node.next_ping = now + interval;
            });
        }
        ids
    }

    /// A ping was answered. That ends an exclusion, unless the node's last failure was a wrong
    /// answer.
    pub fn pong(&mut self, id: NodeId, latency: Duration) {
        self.update(id, |node| {
            node.ping_open = false;
            node.silent_since = None;
            if !node.answers_wrongly {
                node.excluded_until = None;
            }
            node.score.record_latency(latency.as_secs_f64() * 1e3);
        });
    }

    /// A ping failed. True when the node is excluded from now on.
    pub fn ping_failed(&mut self, id: NodeId, now: Duration) -> bool {
        self.update(id, |node| {
            node.ping_open = false;
            node.answers_wrongly = false;
        });
        self.record_failure(id, now)
    }

    fn update(&mut self, id: NodeId, change: impl FnOnce(&mut NodeStats)) {
        if let Some(node) = self.0.get_mut(&id) {
            change(node);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const NOW: Duration = Duration::from_secs(1);

    fn nodes() -> (NodeTable, ReadPlan) {
        let ids: Vec<_> = (1..=3).map(NodeId).collect();
        let mut nodes = NodeTable::default();
        nodes.set_nodes(&ids, Duration::from_millis(1));
        (nodes, ReadPlan { nodes: ids, likely_count: 2 })
    }

    #[test]
    fn a_node_with_half_its_requests_failed_is_last_until_it_answers() {
        let id = NodeId(1);
        for (why, is_back_after_ping) in
            [(FetchFailure::TimedOut, true), (FetchFailure::Corrupt, false)]
        {
            let (mut nodes, plan) = nodes();
            let excluded = [(); 3].map(|()| {
                nodes.fetch_completed(id, 1, NOW);
                nodes.fetch_failed(id, NOW, why)
            });
            assert_eq!(excluded, [false, false, true]);
            assert_eq!(nodes.last_resort(NOW, &plan, &[NodeId(2)]), Some(NodeId(3)));
            assert_eq!(nodes.last_resort(NOW, &plan, &[NodeId(2), NodeId(3)]), Some(id));
            nodes.pong(id, NOW);
            assert_eq!(nodes.is_usable(NOW, id), is_back_after_ping);
            assert!(nodes.is_usable(NOW + EXCLUSION_TIME, id));
        }
    }

    #[test]
    fn a_silent_node_is_excluded_until_it_answers() {
        let (mut nodes, _) = nodes();
        nodes.due_pings(NOW, NOW);
        assert_eq!(nodes.excluded(SILENCE_MAX).count(), 0);
        nodes.pong(NodeId(2), NOW);
        assert_eq!(nodes.excluded(NOW + SILENCE_MAX).collect::<Vec<_>>(), [NodeId(1), NodeId(3)]);
    }

    #[test]
    fn one_ping_per_interval_and_node() {
        let (mut nodes, _) = nodes();
        assert_eq!(nodes.due_pings(NOW, NOW).len(), 3);
        assert_eq!(nodes.due_pings(NOW * 3, NOW).len(), 0);
        nodes.pong(NodeId(2), Duration::from_millis(5));
        assert_eq!(nodes.due_pings(NOW * 3, NOW), [NodeId(2)]);
    }
}
