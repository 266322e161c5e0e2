//! What dashboards show beside the playback: the state of the cluster, and the last minutes.
//! Playback does not depend on it.

use std::{
    collections::{HashMap, VecDeque},
    ops::ControlFlow,
    time::{Duration, Instant},
};

use serde::Serialize;
use tokio::sync::watch;
use vs_client::connect::{FailoverClient, follow::watch_cluster};
use vs_core::{id::NodeId, state::NodeState, text::sanitize, unit::millis};
use vs_wire::v1::{ClusterState, NodeInfo};
use vsplay_core::report::rounded;

use super::{engine::Engine, news::ClusterNews};

const SAMPLES_MAX: usize = 300;
const SCORES_MAX: usize = 60;

/// What is known of a node besides its current score.
#[derive(Clone, Debug, Default)]
pub(crate) struct NodeFacts {
    pub(crate) zone: String,
    pub(crate) state: String,
    /// The node's measured score in each of the last seconds, latest last.
    pub(crate) scores: VecDeque<f64>,
}

impl NodeFacts {
    pub(crate) fn is_down(&self) -> bool {
        NodeState::from_name(&self.state) == NodeState::Down
    }
}

/// The latest known state of the cluster. Both fields are none until the first one arrives.
#[derive(Clone, Debug)]
pub(crate) struct Consensus {
    pub(crate) state: Option<ClusterState>,
    /// Age of the state.
    pub(crate) age: Option<Duration>,
}

/// The state arrives every second. An older one is shown with its age.
const FRESH_AGE_MAX: Duration = Duration::from_millis(2_500);

impl Consensus {
    pub(crate) fn is_fresh(&self) -> bool {
        self.age.is_some_and(|age| age <= FRESH_AGE_MAX)
    }
}

/// The playback during one second.
#[derive(Clone, Copy, Debug, Serialize)]
pub(crate) struct Sample {
    at_ms: u64,
    position_ms: u64,
    buffer_ms: u64,
    pub(crate) fetched_bytes: u64,
    throughput_mbps: f64,
}

/// Watches the cluster and keeps the latest samples.
#[derive(Debug)]
pub(crate) struct Monitor {
    cluster: watch::Receiver<LatestStatus>,
    /// Latest last.
    pub(crate) history: VecDeque<Sample>,
    scores: HashMap<NodeId, VecDeque<f64>>,
    counted_bytes: u64,
    news: ClusterNews,
}

impl Monitor {
    /// Without a client the cluster is not watched.
    pub(crate) fn new(cluster: Option<FailoverClient>) -> Self {
        Self {
            cluster: cluster.map_or_else(|| watch::channel(None).1, watch_status),
            history: VecDeque::new(),
            scores: HashMap::new(),
            counted_bytes: 0,
            news: ClusterNews::default(),
        }
    }

    /// Adds a sample to the history, and the changes of the cluster to the log. Called once a second.
    pub(crate) fn sample(&mut self, engine: &mut Engine) {
        let latest = self.cluster.borrow().clone();
        if let Some((_, state)) = latest {
            self.news.observe(&state).iter().for_each(|sentence| engine.add_log_line(sentence));
        }

        let now = engine.snapshot();
        let fetched_bytes = now.bytes_fetched - self.counted_bytes;
        self.counted_bytes = now.bytes_fetched;

        for node in &now.nodes {
            let Some(score) = node.measured_score else { continue };
            let scores = self.scores.entry(node.id).or_default();
            if scores.len() == SCORES_MAX {
                scores.pop_front();
            }
            scores.push_back(if node.excluded { 0.0 } else { score });
        }

        if self.history.len() == SAMPLES_MAX {
            self.history.pop_front();
        }
        self.history.push_back(Sample {
            at_ms: millis(engine.now()),
            position_ms: millis(now.position),
            buffer_ms: millis(now.ahead),
            fetched_bytes,
            throughput_mbps: rounded(now.throughput_mbps),
        });
    }

    /// The state of the cluster, and the zone and state of each node.
    pub(crate) fn cluster(&self, engine: &Engine) -> (Consensus, HashMap<NodeId, NodeFacts>) {
        let cluster = self.cluster.borrow().clone();
        let consensus = match cluster {
            // The state was `age_ms` old when it was sent. Without a leader, the node has asked the voters itself.
            Some((at, state)) => {
                let sent_ms = if state.leader.is_some() { state.age_ms } else { None };
                let age = at.elapsed() + Duration::from_millis(sent_ms.unwrap_or(0));
                Consensus { age: Some(age), state: Some(state) }
            }
            None => Consensus { age: None, state: None },
        };

        let facts = |info: &NodeInfo| NodeFacts {
            zone: sanitize(&info.zone),
            state: sanitize(&info.state),
            scores: self.scores.get(&NodeId(info.id)).cloned().unwrap_or_default(),
        };
        let mut nodes: HashMap<_, _> =
            engine.node_infos().iter().map(|(id, info)| (*id, facts(info))).collect();

        // The cluster status is newer than the node states in the manifest.
        if let Some(state) = &consensus.state {
            for info in &state.nodes {
                let status = if consensus.is_fresh() {
                    state.shown_status(info)
                } else {
                    NodeState::Unknown
                };
                nodes
                    .entry(NodeId(info.id))
                    .and_modify(|known| known.state = status.as_str().to_owned());
            }
        }
        (consensus, nodes)
    }
}

/// The latest cluster status, and when it arrived.
type LatestStatus = Option<(Instant, ClusterState)>;

/// Receives the cluster status until the receiver is dropped.
fn watch_status(cluster: FailoverClient) -> watch::Receiver<LatestStatus> {
    let (latest, receiver) = watch::channel(None);
    tokio::spawn(async move {
        watch_cluster(&cluster, |update| {
            // After an error the old state stays, and is shown with its age.
            if let Ok(state) = update {
                latest.send_replace(Some((Instant::now(), state)));
            }
            if latest.is_closed() { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
        })
        .await;
    });
    receiver
}
