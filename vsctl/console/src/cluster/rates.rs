//! Turns the counters of the nodes into rates, and keeps their history.

use std::collections::{BTreeMap, VecDeque};

use vs_core::{id::NodeId, unit::human_bytes};
use vs_wire::v1;

const SAMPLES_MAX: usize = 300;

/// What a node has done in one second.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Rates {
    pub(crate) received_bytes: u64,
    pub(crate) sent_bytes: u64,
    pub(crate) read_bytes: u64,
    pub(crate) written_bytes: u64,
    requests: u64,
}

impl Rates {
    /// Returns `None` if the node has restarted between the readings.
    fn between(before: &v1::Activity, after: &v1::Activity) -> Option<Self> {
        let elapsed_ms = after.uptime_ms.checked_sub(before.uptime_ms)?;
        let rate = |before: u64, after: u64| {
            after.checked_sub(before)?.saturating_mul(1_000).checked_div(elapsed_ms)
        };
        Some(Self {
            received_bytes: rate(before.received_bytes, after.received_bytes)?,
            sent_bytes: rate(before.sent_bytes, after.sent_bytes)?,
            read_bytes: rate(before.read_bytes, after.read_bytes)?,
            written_bytes: rate(before.written_bytes, after.written_bytes)?,
            requests: rate(before.requests, after.requests)?,
        })
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Metric {
    Network,
    Disk,
    Requests,
}

impl Metric {
    pub(crate) const ALL: [Self; 3] = [Self::Network, Self::Disk, Self::Requests];

    pub(crate) fn value(self, rates: Rates) -> u64 {
        match self {
            Self::Network => rates.received_bytes.saturating_add(rates.sent_bytes),
            Self::Disk => rates.read_bytes.saturating_add(rates.written_bytes),
            Self::Requests => rates.requests,
        }
    }

    /// The least value of a full bar, so that an idle node looks idle.
    pub(crate) fn scale_min(self) -> u64 {
        match self {
            Self::Network | Self::Disk => 1 << 20,
            Self::Requests => 50,
        }
    }

    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::Network => "Network",
            Self::Disk => "Disk I/O",
            Self::Requests => "Requests",
        }
    }

    pub(crate) fn format(self, value: u64) -> String {
        match self {
            Self::Network | Self::Disk => format!("{}/s", human_bytes(value)),
            Self::Requests => format!("{value}/s"),
        }
    }
}

#[derive(Clone, Debug, Default)]
struct NodeHistory {
    counters: Option<v1::Activity>,
    /// One for each refresh, newest first. `None` while the node has not reported.
    samples: VecDeque<Option<Rates>>,
}

/// The recent rates of all nodes.
#[derive(Clone, Debug, Default)]
pub(crate) struct RateHistory {
    nodes: BTreeMap<NodeId, NodeHistory>,
    /// For each refresh, newest first: the sum over the nodes, in the order of [`Metric::ALL`].
    totals: VecDeque<Option<[u64; 3]>>,
}

impl RateHistory {
    /// Adds a sample for each node.
    pub(crate) fn record(&mut self, nodes: &[v1::NodeInfo]) {
        let mut known = std::mem::take(&mut self.nodes);
        let mut total = None;

        for node in nodes {
            let mut history = known.remove(&NodeId(node.id)).unwrap_or_default();
            let report = if node.status().is_up() { node.report.as_ref() } else { None };
            let counters = report.and_then(|report| report.activity);

            let sample = match history.counters.zip(counters) {
                // Two refreshes may see the same heartbeat.
                Some((before, after)) if before == after => {
                    history.samples.front().copied().flatten()
                }
                Some((before, after)) => Rates::between(&before, &after),
                None => None,
            };
            if let Some(rates) = sample {
                let sums = total.get_or_insert([0_u64; 3]);
                for (sum, metric) in sums.iter_mut().zip(Metric::ALL) {
                    *sum = sum.saturating_add(metric.value(rates));
                }
            }

            history.counters = counters;
            history.samples.push_front(sample);
            history.samples.truncate(SAMPLES_MAX);
            self.nodes.insert(NodeId(node.id), history);
        }

        self.totals.push_front(total);
        self.totals.truncate(SAMPLES_MAX);
    }

    pub(crate) fn latest(&self, node: NodeId) -> Option<Rates> {
        self.nodes.get(&node)?.samples.front().copied().flatten()
    }

    /// Returns the last `count` values of one node, oldest first.
    pub(crate) fn of_node(&self, node: NodeId, metric: Metric, count: usize) -> Vec<Option<u64>> {
        let history = self.nodes.get(&node);
        let value = |age| Some(metric.value((*history?.samples.get(age)?)?));
        (0..count).rev().map(value).collect()
    }

    /// Returns the last `count` values of the whole cluster, oldest first.
    pub(crate) fn of_cluster(&self, metric: Metric, count: usize) -> Vec<Option<u64>> {
        let value = |age| Some((*self.totals.get(age)?)?[metric as usize]);
        (0..count).rev().map(value).collect()
    }

    /// Returns the value of a full bar for the last `count` values. All nodes share it, so that they can be compared.
    pub(crate) fn node_scale(&self, metric: Metric, count: usize) -> u64 {
        let shown =
            self.nodes.values().flat_map(|history| history.samples.iter().take(count).flatten());
        shown.map(|rates| metric.value(*rates)).fold(metric.scale_min(), u64::max)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the network rates in MiB/s after readings of a node's state, its uptime in seconds, and the MiB that it has sent.
    fn rates(readings: &[(&str, u64, u64)]) -> Vec<Option<u64>> {
        let mut history = RateHistory::default();
        for (state, uptime_s, sent_mib) in readings {
            let activity = Some(v1::Activity {
                uptime_ms: uptime_s * 1_000,
                sent_bytes: sent_mib << 20,
                ..Default::default()
            });
            let report = Some(v1::NodeReport { activity, ..Default::default() });
            history.record(&[v1::NodeInfo {
                id: 1,
                state: (*state).to_owned(),
                report,
                ..Default::default()
            }]);
        }

        let values = history.of_node(NodeId(1), Metric::Network, readings.len());
        values.into_iter().map(|value| value.map(|bytes| bytes >> 20)).collect()
    }

    #[test]
    fn rates_go_by_the_clock_of_the_node() {
        assert_eq!(rates(&[("up", 1, 0), ("up", 2, 8), ("up", 4, 16)]), [None, Some(8), Some(4)]);
    }

    #[test]
    fn a_dead_or_restarted_node_has_no_rate() {
        for last in [("down", 9, 8), ("up", 1, 0)] {
            assert_eq!(rates(&[("up", 8, 0), ("up", 9, 8), last]), [None, Some(8), None]);
        }
    }
}
