//! The latest answers of the cluster.

use std::{collections::BTreeMap, time::Duration};

use vs_core::{
    id::{JobId, NodeId},
    state::NodeState,
};
use vs_wire::{MemberStatus, v1};

use super::rates::RateHistory;
use crate::map::census::ChunkMap;

/// An older status says nothing about the nodes any more.
const STATUS_AGE_MAX_MS: u64 = 4_000;

/// An answer, or the reason why there is none, for the screen.
pub type Answer<T> = Result<T, String>;

/// What the console has measured of one node itself.
#[derive(Clone, Debug, Default)]
pub struct Probe {
    pub latency: Option<Duration>,
    /// Each node knows only the players that report to it.
    pub playbacks: Vec<v1::Playback>,
}

/// News from the cluster.
#[derive(Clone, Debug)]
pub enum Update {
    Status(Answer<Box<v1::StatusResponse>>),
    Jobs(Answer<Vec<v1::Job>>),
    /// The newest videos with all of `words`.
    Videos {
        words: String,
        videos: Answer<Vec<v1::Video>>,
    },
    /// Events and incidents, oldest first.
    Events(Answer<Vec<v1::Line>>),
    Streams(Vec<v1::Stream>),
    Probe(NodeId, Probe),
    /// The last lines of a node's log, oldest first.
    Log(NodeId, Answer<Vec<v1::Line>>),
    /// One job, with its log.
    Job(Box<v1::Job>),
    Map {
        video: String,
        map: Answer<Box<ChunkMap>>,
    },
}

/// A list that is polled. After a failure it keeps its last items.
#[derive(Clone, Debug)]
pub(crate) struct Polled<T> {
    pub(crate) items: Vec<T>,
    pub(crate) has_answer: bool,
    pub(crate) failure: Option<String>,
}

impl<T> Default for Polled<T> {
    fn default() -> Self {
        Self { items: Vec::new(), has_answer: false, failure: None }
    }
}

impl<T> Polled<T> {
    fn set(&mut self, answer: Answer<Vec<T>>) {
        match answer {
            Ok(items) => *self = Self { items, has_answer: true, failure: None },
            Err(failure) => self.failure = Some(failure),
        }
    }
}

#[derive(Debug, Default)]
pub(crate) struct ClusterData {
    pub(crate) now_ms: u64,
    /// Its nodes are the members, without removed ones, and its `cluster` is moved to `consensus`.
    pub(crate) status: v1::StatusResponse,
    pub(crate) consensus: v1::ClusterState,
    pub(crate) status_at_ms: u64,
    /// Why the status is out of date, if it is.
    pub(crate) outage: Option<String>,
    pub(crate) rates: RateHistory,
    pub(crate) probes: BTreeMap<NodeId, Probe>,
    pub(crate) jobs: Polled<v1::Job>,
    pub(crate) videos: Polled<v1::Video>,
    /// The words that `videos` were searched by.
    pub(crate) video_words: String,
    pub(crate) events: Polled<v1::Line>,
    pub(crate) streams: Vec<v1::Stream>,
    pub(crate) log: Option<(NodeId, Polled<v1::Line>)>,
    pub(crate) job_with_log: Option<v1::Job>,
    pub(crate) map: Option<(String, Answer<Box<ChunkMap>>)>,
}

impl ClusterData {
    pub(crate) fn apply(&mut self, update: Update) {
        match update {
            Update::Status(Ok(status)) => self.set_status(*status),
            Update::Status(Err(failure)) => self.begin_outage(failure),
            Update::Jobs(jobs) => self.jobs.set(jobs),
            Update::Videos { words, videos } => {
                if videos.is_ok() {
                    self.video_words = words;
                }
                self.videos.set(videos);
            }
            Update::Events(events) => self.events.set(events),
            Update::Streams(streams) => self.streams = streams,
            Update::Probe(node, probe) => drop(self.probes.insert(node, probe)),
            Update::Log(node, lines) => {
                self.log.take_if(|(shown, _)| *shown != node);
                self.log.get_or_insert_with(|| (node, Polled::default())).1.set(lines);
            }
            Update::Job(job) => self.job_with_log = Some(*job),
            Update::Map { video, map } => self.map = Some((video, map)),
        }
    }

    fn set_status(&mut self, mut status: v1::StatusResponse) {
        self.consensus = status.cluster.take().unwrap_or_default();
        status.nodes.retain(|node| !node.is_removed());
        for node in &mut status.nodes {
            node.set_status(self.consensus.shown_status(node));
        }

        self.rates.record(&status.nodes);
        self.probes.retain(|id, _| status.nodes.iter().any(|node| node.id == id.0));
        self.status = status;
        self.status_at_ms = self.now_ms;
        self.outage = None;
    }

    /// Notices that the status has become too old, as when the answering node is frozen.
    pub(crate) fn check_age(&mut self) {
        if self.outage.is_none()
            && self.now_ms.saturating_sub(self.status_at_ms) > STATUS_AGE_MAX_MS
        {
            self.begin_outage("no node responded".to_owned());
        }
    }

    /// Forgets which nodes are up, and keeps all else.
    fn begin_outage(&mut self, reason: String) {
        self.outage = Some(reason);
        self.probes.clear();
        self.map = None;
        for node in &mut self.status.nodes {
            node.set_status(NodeState::Unknown);
        }
        for member in &mut self.consensus.members {
            MemberStatus::Unknown.as_str().clone_into(&mut member.state);
        }
        self.rates.record(&self.status.nodes);
    }

    pub(crate) fn node(&self, id: NodeId) -> Option<&v1::NodeInfo> {
        self.status.nodes.iter().find(|node| node.id == id.0)
    }

    pub(crate) fn member(&self, id: NodeId) -> Option<&v1::Member> {
        self.consensus.members.iter().find(|member| member.id == id.0)
    }

    pub(crate) fn job(&self, id: JobId) -> Option<&v1::Job> {
        self.jobs.items.iter().find(|job| job.id == id.0)
    }

    pub(crate) fn video(&self, id: &str) -> Option<&v1::Video> {
        self.videos.items.iter().find(|video| video.id == id)
    }

    /// The number of videos outside the trash.
    pub(crate) fn video_count(&self) -> u64 {
        let counts = self.status.videos_by_status.iter();
        counts
            .filter(|(status, _)| *status != v1::VideoStatus::Trashed.name())
            .map(|(_, count)| count)
            .sum()
    }

    /// For how long nothing was heard of a node, in whole seconds.
    pub(crate) fn silence_of(&self, node: &v1::NodeInfo) -> Option<Duration> {
        let age_ms = self
            .consensus
            .age_ms
            .unwrap_or(0)
            .saturating_add(self.now_ms.saturating_sub(self.status_at_ms));
        Some(Duration::from_secs(node.heard_ms?.saturating_add(age_ms) / 1_000))
    }

    /// Lists who is watching what. Behind a proxy one player reports to several nodes, and is listed once.
    pub(crate) fn playbacks(&self) -> Vec<&v1::Playback> {
        fn viewing(playback: &v1::Playback) -> (&str, bool, &str) {
            (&playback.account, playback.is_by_link, &playback.video)
        }

        let mut all: Vec<_> = self.probes.values().flat_map(|probe| &probe.playbacks).collect();
        all.sort_by_key(|playback| (viewing(playback), playback.age_ms));
        all.dedup_by_key(|playback| viewing(playback));
        all
    }
}

/// Returns the chunk directories that a node has reported.
pub(crate) fn dirs_of(node: &v1::NodeInfo) -> &[v1::DirReport] {
    let disks = node.report.as_ref().and_then(|report| report.disks.as_ref());
    disks.map_or(&[], |disks| &disks.dirs)
}
