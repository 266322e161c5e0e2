//! The panes of the console, and the items that they list.

use vs_core::id::{JobId, NodeId};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Pane {
    Nodes,
    Activity,
    Consensus,
    Disks,
    Jobs,
    Watching,
    Videos,
    Events,
    Problems,
}

impl Pane {
    /// In the order of their number keys, from 1, which is the order in which a large screen is read.
    pub(crate) const ALL: [Self; 9] = [
        Self::Nodes,
        Self::Activity,
        Self::Consensus,
        Self::Disks,
        Self::Jobs,
        Self::Watching,
        Self::Videos,
        Self::Events,
        Self::Problems,
    ];

    /// The panes that share one box on a small screen.
    pub(crate) const TABS: [Self; 7] = [
        Self::Activity,
        Self::Consensus,
        Self::Disks,
        Self::Jobs,
        Self::Watching,
        Self::Videos,
        Self::Events,
    ];

    /// The position in [`Self::ALL`].
    pub(crate) fn index(self) -> usize {
        self as usize
    }

    /// The number of its key and its name, as in `1 Nodes`. The problems have no number, which would be read as their count.
    pub(crate) fn title(self) -> String {
        if self == Self::Problems {
            "Problems".to_owned()
        } else {
            format!("{} {self:?}", self.index() + 1)
        }
    }
}

/// Something that can be selected. It stays the same while the rows around it change.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Item {
    /// By its position in the list of problems.
    Problem(usize),
    Node(NodeId),
    Disk {
        node: NodeId,
        path: String,
    },
    Job(JobId),
    Video(String),
    /// A playback or a live stream, by its sentence's subject.
    Viewer {
        video: String,
        who: String,
    },
    Event {
        at_ms: u64,
        seq: u64,
        message: String,
    },
}
