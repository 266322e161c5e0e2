//! Turns the counters of the nodes into rates, and draws their history as text.

use std::collections::{BTreeMap, VecDeque};

use vs_core::{id::NodeId, unit::human_bytes};
use vs_wire::v1;
use vsctl_terminal::output::{human::NOTHING, table::shorten};

/// The bars of a graph, in eighths of a line.
pub(super) const BARS: [char; 9] = [' ', '▁', '▂', '▃', '▄', '▅', '▆', '▇', '█'];
const SAMPLES_MAX: usize = 300;
const NODE_COLUMNS: usize = 4;
/// The width of a rate beside its graph, as in `disk 123.4 MiB/s`.
const RATE_COLUMNS: usize = 16;
const GRAPH_LINES_MAX: usize = 8;

/// What a node has done in one second.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Rates {
    received_bytes: u64,
    sent_bytes: u64,
    read_bytes: u64,
    written_bytes: u64,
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

#[derive(Clone, Copy, Debug)]
enum Metric {
    Network,
    Disk,
    Requests,
}

impl Metric {
    const ALL: [Self; 3] = [Self::Network, Self::Disk, Self::Requests];

    fn value(self, rates: Rates) -> u64 {
        match self {
            Self::Network => rates.received_bytes + rates.sent_bytes,
            Self::Disk => rates.read_bytes + rates.written_bytes,
            Self::Requests => rates.requests,
        }
    }

    /// The least value of a full bar, so that an idle node looks idle.
    fn scale_min(self) -> u64 {
        match self {
            Self::Network | Self::Disk => 1 << 20,
            Self::Requests => 50,
        }
    }

    fn name(self) -> &'static str {
        match self {
            Self::Network => "net",
            Self::Disk => "disk",
            Self::Requests => "requests",
        }
    }

    fn format(self, value: u64) -> String {
        match self {
            Self::Network | Self::Disk => format!("{}/s", human_bytes(value)),
            Self::Requests => format!("{value}/s"),
        }
    }

    /// Returns the longest description of the current rate that fits.
    fn caption(self, rates: Option<Rates>, scale: u64, columns: usize) -> String {
        let name = self.name();
        let Some(rates) = rates else { return format!("{name} {NOTHING}") };

        let total = format!("{name} {}", self.format(self.value(rates)));
        let split = match self {
            Self::Network => format!(
                "net in {} · out {}",
                self.format(rates.received_bytes),
                self.format(rates.sent_bytes)
            ),
            Self::Disk => format!(
                "disk read {} · write {}",
                self.format(rates.read_bytes),
                self.format(rates.written_bytes)
            ),
            Self::Requests => total.clone(),
        };
        let with_scale = format!("{split} · scale {}", self.format(scale));
        [with_scale, split]
            .into_iter()
            .find(|text| text.chars().count() <= columns)
            .unwrap_or(shorten(&total, columns))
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
pub(super) struct ActivityHistory(BTreeMap<NodeId, NodeHistory>);

impl ActivityHistory {
    /// Adds a sample for each member.
    pub(super) fn record(&mut self, nodes: &[v1::NodeInfo]) {
        let mut known = std::mem::take(&mut self.0);
        for node in nodes.iter().filter(|node| !node.is_removed()) {
            let mut history = known.remove(&NodeId(node.id)).unwrap_or_default();
            let report = node.report.as_ref().filter(|_| node.status().is_up());
            let counters = report.and_then(|report| report.activity);

            let sample = match history.counters.zip(counters) {
                // Two refreshes may see the same heartbeat.
                Some((before, after)) if before == after => {
                    history.samples.front().copied().flatten()
                }
                Some((before, after)) => Rates::between(&before, &after),
                None => None,
            };
            history.counters = counters;
            history.samples.push_front(sample);
            history.samples.truncate(SAMPLES_MAX);
            self.0.insert(NodeId(node.id), history);
        }
    }

    /// Draws three graphs for each node, below their captions if `lines` allows that, and otherwise beside them.
    pub(super) fn render(&self, columns: usize, lines: usize) -> String {
        let width = (columns.saturating_sub(NODE_COLUMNS) / Metric::ALL.len()).saturating_sub(1);
        let height = (lines / self.0.len().max(1)).saturating_sub(1).min(GRAPH_LINES_MAX);
        let caption_width = if height == 0 { RATE_COLUMNS.min(width) } else { width };
        let graph_width = if height == 0 { width.saturating_sub(RATE_COLUMNS + 1) } else { width };
        let scales = Metric::ALL.map(|metric| self.scale(metric, graph_width));

        let mut text = String::new();

        // Silent nodes come last, where a low pane cuts them.
        let mut nodes = Vec::from_iter(&self.0);
        nodes.sort_by_key(|(_, history)| history.counters.is_none());
        for (node, history) in nodes {
            let mut rows = vec![" ".repeat(NODE_COLUMNS); height + 1];
            rows[0] = format!("{:NODE_COLUMNS$}", node.to_string());
            for (metric, scale) in Metric::ALL.into_iter().zip(scales) {
                let caption = metric.caption(history.rates(0), scale, caption_width);
                rows[0] += &format!("{caption:caption_width$} ");

                let values = Vec::from_iter(
                    (0..graph_width)
                        .rev()
                        .map(|age| history.rates(age).map(|rates| metric.value(rates))),
                );
                for (row, bars) in rows.iter_mut().rev().zip(graph(&values, scale, height.max(1))) {
                    *row += &format!("{bars} ");
                }
            }
            text.extend(rows.iter().flat_map(|row| [row.trim_end(), "\n"]));
        }
        text
    }

    /// Returns the value of a full bar. All nodes share it, so that they can be compared.
    fn scale(&self, metric: Metric, samples: usize) -> u64 {
        let shown =
            self.0.values().flat_map(|history| history.samples.iter().take(samples).flatten());
        shown.map(|rates| metric.value(*rates)).fold(metric.scale_min(), u64::max)
    }
}

impl NodeHistory {
    fn rates(&self, refreshes_ago: usize) -> Option<Rates> {
        self.samples.get(refreshes_ago).copied().flatten()
    }
}

/// Returns the lines of a graph from the bottom up. Zero has the lowest bar, and an unknown value none.
fn graph(values: &[Option<u64>], scale: u64, lines: usize) -> Vec<String> {
    let mut graph = vec![String::new(); lines];
    for value in values {
        let eighths =
            value.map_or(0, |value| (value.saturating_mul(8 * lines as u64) / scale).max(1));
        let eighths = usize::try_from(eighths).unwrap_or(usize::MAX);
        for (below, line) in graph.iter_mut().enumerate() {
            line.push(BARS[eighths.saturating_sub(8 * below).min(8)]);
        }
    }
    graph
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Renders one node after readings of its state, its uptime in seconds, and the MiB that it has sent.
    fn rendered(readings: &[(&str, u64, u64)]) -> String {
        let mut history = ActivityHistory::default();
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
        history.render(80, 1)
    }

    #[test]
    fn rates_go_by_the_clock_of_the_node() {
        let line = rendered(&[("up", 1, 0), ("up", 2, 8), ("up", 4, 16)]);
        assert!(line.starts_with("n1  net 4.0 MiB/s") && line.contains(" █▄ disk 0 B/s"), "{line}");
    }

    #[test]
    fn a_dead_or_restarted_node_has_no_rate() {
        for last in [("down", 9, 8), ("up", 1, 0)] {
            assert!(rendered(&[("up", 8, 0), ("up", 9, 8), last]).starts_with("n1  net –"));
        }
    }
}
