//! The states of nodes and replicas, as one node knows them of another.

use crate::layout::DesiredState;

/// The state of a node.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum NodeState {
    Up,
    /// Up, but its disks take no more chunks.
    Full,
    /// Up, and its chunks move to other nodes.
    Draining,
    /// Silent for a moment.
    Suspect,
    Down,
    /// Removed by its operator: it does not come back.
    Out,
    /// Not reported yet.
    #[default]
    Unknown,
}

impl NodeState {
    const ALL: [Self; 7] =
        [Self::Up, Self::Full, Self::Draining, Self::Suspect, Self::Down, Self::Out, Self::Unknown];

    /// The state of this name; unknown for any other text.
    #[must_use]
    pub fn from_name(name: &str) -> Self {
        Self::ALL.into_iter().find(|state| state.as_str() == name).unwrap_or_default()
    }

    #[must_use]
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Up => "up",
            Self::Full => "full",
            Self::Draining => "draining",
            Self::Suspect => "suspect",
            Self::Down => "down",
            Self::Out => "out",
            Self::Unknown => "unknown",
        }
    }

    /// Whether the node answers requests.
    #[must_use]
    pub fn is_up(self) -> bool {
        matches!(self, Self::Up | Self::Full | Self::Draining)
    }

    /// Whether the node does not answer and may come back.
    #[must_use]
    pub fn is_silent(self) -> bool {
        matches!(self, Self::Suspect | Self::Down | Self::Unknown)
    }

    /// Combines the observed state with the operator's intent: removal always wins, and draining applies to a node that responds.
    #[must_use]
    pub fn with_desired(self, desired: DesiredState, is_removed: bool) -> Self {
        match self {
            _ if is_removed => Self::Out,
            Self::Up | Self::Draining if desired == DesiredState::In => Self::Up,
            Self::Up | Self::Draining => Self::Draining,
            silent => silent,
        }
    }

    /// The state that a node shows of itself: it is up, whatever others report.
    #[must_use]
    pub fn seen_by_itself(self) -> Self {
        if self == Self::Draining { Self::Draining } else { Self::Up }
    }

    /// What stays true of the state when no leader reports any more.
    #[must_use]
    pub fn without_reports(self) -> Self {
        if self == Self::Out { Self::Out } else { Self::Unknown }
    }
}

/// The state of a replica on a node.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum ReplicaState {
    #[default]
    Missing,
    Stored,
    /// The replica does not match its checksum, cannot be read, or may be gone after a restart.
    Damaged,
    /// The node or its disk did not answer.
    Unknown,
}

impl ReplicaState {
    /// The state of a replica of which a node has several copies: one intact copy is enough.
    #[must_use]
    pub fn merge(self, other: Self) -> Self {
        if self == Self::Stored || other == Self::Stored { Self::Stored } else { self.max(other) }
    }
}
