//! Jobs: long tasks of the cluster that are running or ended lately, with their progress.
//!
//! Workers take their work from encode, reprocess and probe jobs. Other jobs only report: the
//! leader plans from the state of the cluster, and reads whether they are paused. Drain and remove
//! jobs follow the desired state of their node: both change in one step.

use std::{borrow::Cow, fmt};

use serde::{Deserialize, Serialize};
use vs_core::id::{AssetId, JobId, NodeId};

use super::{coded::stored_as_text, renditions::EncoderKind};
use crate::meta::{
    table_def::{TableDef, load},
    view::{Read, View},
};

/// Most jobs that have not ended.
pub const JOBS_OPEN_MAX: usize = 100;
/// Most ended jobs that are kept.
pub const JOBS_ENDED_MAX: usize = 100;
/// Longest description of a job, in characters.
pub const JOB_TEXT_CHARS_MAX: usize = 500;
/// Most lines in the log of a job; they are no longer than its description.
pub const JOB_LOG_LINES_MAX: usize = 20;

/// What a job does.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum JobKind {
    /// Missing and damaged replicas are written again.
    Repair,
    /// Replicas move to where a newer layout places them.
    Move,
    /// The redundancy scheme of an asset changes.
    Migrate,
    /// All replicas of a node move to other nodes.
    Drain,
    /// A node is removed, once it is drained.
    Remove,
    /// Workers make renditions of an asset.
    Encode,
    /// The stored originals of the library become derived, one after the other.
    Shrink,
    /// A worker makes the tracks of an asset anew from its original.
    Reprocess,
    /// A worker probes the original of an asset that an earlier release has stored, and replaces
    /// only the tracks that this release makes better.
    Probe,
}

impl JobKind {
    /// Whether workers take such jobs, under a lease on the asset.
    #[must_use]
    pub fn is_for_workers(self) -> bool {
        matches!(self, Self::Encode | Self::Reprocess | Self::Probe)
    }
}

/// Whether a job runs, or how it has ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum JobState {
    /// The job waits for another job to finish, or for the leader or a worker to start it.
    Waiting,
    Running,
    Paused,
    Done,
    Failed,
    /// An operator has cancelled it.
    Cancelled,
}

impl JobState {
    #[must_use]
    pub fn is_over(self) -> bool {
        matches!(self, Self::Done | Self::Failed | Self::Cancelled)
    }
}

/// A line in the log of a job. Lines that the state machine adds are stored as codes, and those
/// from the leader as text.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(remote = "Self", rename_all = "snake_case")]
pub enum JobNote {
    Paused,
    Resumed,
    Cancelled,
    RetryOf {
        job: JobId,
    },
    NodeRemoved {
        node: NodeId,
    },
    /// The node was removed while it held chunks that were needed.
    NodeGivenUp {
        node: NodeId,
    },
    TakenBy {
        node: NodeId,
    },
    TrackAdded {
        track: String,
    },
    EncoderChanged {
        track: String,
        encoder: EncoderKind,
    },
    PiecesLost {
        track: String,
    },
    /// A sentence, or a code that only a newer build knows.
    #[serde(skip)]
    Text(String),
}

stored_as_text!(JobNote);

impl fmt::Display for JobNote {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Paused => f.write_str("paused"),
            Self::Resumed => f.write_str("resumed"),
            Self::Cancelled => f.write_str("cancelled"),
            Self::RetryOf { job } => write!(f, "retry of job {job}"),
            Self::NodeRemoved { node } => write!(f, "{node} was removed"),
            Self::NodeGivenUp { node } => {
                write!(f, "{node} was removed, and its chunks were marked as lost")
            }
            Self::TakenBy { node } => write!(f, "taken by {node}"),
            Self::TrackAdded { track } => write!(f, "{track} is ready"),
            Self::EncoderChanged { track, encoder } => {
                write!(f, "{track} restarted with {encoder}")
            }
            Self::PiecesLost { track } => {
                write!(f, "{track} restarted because a piece was lost")
            }
            Self::Text(text) => f.write_str(text),
        }
    }
}

/// A job and its progress.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct JobRecord {
    /// 0 until the job is opened.
    pub id: JobId,
    pub kind: JobKind,
    pub state: JobState,
    /// Wall times, for display.
    pub began_ms: u64,
    pub updated_ms: u64,
    #[serde(default)]
    pub ended_ms: Option<u64>,
    pub chunks_total: u64,
    pub chunks_done: u64,
    pub bytes_total: u64,
    pub bytes_done: u64,
    /// How often a node that was asked for a chunk returned none, or a damaged one.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub reads_failed: u64,
    /// The leader's description of it, in one line. Drain and remove jobs have none;
    /// [`Self::title`] makes one for them.
    #[serde(rename = "what")]
    pub description: String,
    /// The node that is drained or removed, or that encodes.
    #[serde(default)]
    pub node: Option<NodeId>,
    /// The asset that is migrated, or that a worker changes.
    #[serde(default)]
    pub asset: Option<AssetId>,
    /// The job that it waits for.
    #[serde(default)]
    #[serde(rename = "after")]
    pub depends_on: Option<JobId>,
    /// What happened and when by the wall clock, oldest first.
    #[serde(default)]
    pub log: Vec<(u64, JobNote)>,
    /// The names of the tracks that it encodes.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub renditions: Vec<String>,
    /// From where the speed of an encode job is measured, since it may have waited before.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub running_since: Option<JobMark>,
}

/// The progress of a job at a wall time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct JobMark {
    pub at_ms: u64,
    pub bytes_done: u64,
}

impl JobRecord {
    /// A new job, which gets its id and times when it is opened.
    #[must_use]
    pub fn new(kind: JobKind, state: JobState, description: impl Into<String>) -> Self {
        Self {
            id: JobId::default(),
            kind,
            state,
            began_ms: 0,
            updated_ms: 0,
            ended_ms: None,
            chunks_total: 0,
            chunks_done: 0,
            bytes_total: 0,
            bytes_done: 0,
            reads_failed: 0,
            description: description.into(),
            node: None,
            asset: None,
            depends_on: None,
            log: Vec::new(),
            renditions: Vec::new(),
            running_since: None,
        }
    }

    /// One line for people.
    #[must_use]
    pub fn title(&self) -> Cow<'_, str> {
        match (self.kind, self.node) {
            (JobKind::Drain, Some(node)) if self.description.is_empty() => {
                format!("drain {node}").into()
            }
            (JobKind::Remove, Some(node)) if self.description.is_empty() => {
                format!("remove {node}").into()
            }
            (JobKind::Shrink, _) => "deriving originals from their tracks".into(),
            (JobKind::Encode, _) => {
                format!("{}: {}", self.renditions.join(", "), self.description).into()
            }
            (JobKind::Reprocess, _) => format!("all tracks: {}", self.description).into(),
            (JobKind::Probe, _) => format!("track details: {}", self.description).into(),
            _ => self.description.as_str().into(),
        }
    }

    /// Whether the job drains or removes a node.
    #[must_use]
    pub fn is_node_job(&self) -> bool {
        matches!(self.kind, JobKind::Drain | JobKind::Remove)
    }
}

#[allow(clippy::trivially_copy_pass_by_ref, reason = "serde asks for it")]
pub(crate) fn is_zero(count: &u64) -> bool {
    *count == 0
}

#[derive(Debug)]
pub struct Jobs;

impl TableDef for Jobs {
    const TAG: u8 = 0x44;
    type Id = JobId;
    type Value = JobRecord;
}

impl View<'_> {
    pub fn job(&self, id: JobId) -> Read<Option<JobRecord>> {
        load::<Jobs>(self.tables, &id)
    }

    /// Jobs in the order in which they began, including those that ended lately.
    pub fn jobs(&self, after: Option<JobId>, limit: u32) -> Read<Vec<JobRecord>> {
        self.list::<Jobs>(after, limit)
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::meta::table_def::test::round_trip;

    fn job(id: u64, number: u64, what: String) -> (JobId, JobRecord) {
        let record = JobRecord {
            renditions: vec!["720p".to_owned()],
            running_since: Some(JobMark { at_ms: number, bytes_done: number }),
            id: JobId(id),
            kind: [JobKind::Drain, JobKind::Remove, JobKind::Migrate]
                [usize::from(number.to_le_bytes()[0]) % 3],
            state: JobState::Cancelled,
            began_ms: number,
            updated_ms: number,
            ended_ms: Some(number),
            chunks_total: number,
            chunks_done: number,
            bytes_total: number,
            bytes_done: number,
            reads_failed: number,
            node: Some(NodeId(number)),
            asset: Some(AssetId(number)),
            depends_on: Some(JobId(number)),
            log: vec![
                (number, JobNote::Text(what.clone())),
                (number, JobNote::RetryOf { job: JobId(number) }),
            ],
            description: what,
        };

        (JobId(id), record)
    }

    proptest! {
        #[test]
        fn jobs_round_trip(a: (u64, u64, String), b: (u64, u64, String)) {
            round_trip::<Jobs>(job(a.0, a.1, a.2), job(b.0, b.1, b.2));
        }
    }

    #[test]
    fn log_lines_of_other_builds_decode() {
        use vs_core::codec::decode;
        assert_eq!(decode(b"\x01\xa6paused"), Ok(JobNote::Paused));
        assert_eq!(vs_core::codec::encode(&JobNote::Paused), b"\x01\xa6paused");
        assert_eq!(decode(b"\x01\xacjob j4 again"), Ok(JobNote::Text("job j4 again".to_owned())));
        let future = r#"{"future":{"node":2}}"#;
        assert_eq!(decode(&vs_core::codec::encode(&future)), Ok(JobNote::Text(future.to_owned())));
    }

    #[test]
    fn node_jobs_are_titled_by_kind_and_node() {
        let job = |kind, text: &str| JobRecord {
            node: Some(NodeId(2)),
            ..JobRecord::new(kind, JobState::Running, text)
        };
        assert_eq!(job(JobKind::Drain, "").title(), "drain n2");
        assert_eq!(job(JobKind::Remove, "").title(), "remove n2");
        assert_eq!(
            job(JobKind::Drain, "n2 is emptied").title(),
            "n2 is emptied",
            "stored by an earlier build"
        );
    }
}
