//! The states that messages carry as text, as types. A state of a later release is `Unknown`.

use vs_core::{manifest::LEFT_OUT, state::NodeState};

use crate::v1;

macro_rules! named_states {
    ($(#[$doc:meta])* $name:ident { $($variant:ident = $text:literal,)* }) => {
        $(#[$doc])*
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        pub enum $name {
            $($variant,)*
            Unknown,
        }

        impl $name {
            fn from_name(name: &str) -> Self {
                match name {
                    $($text => Self::$variant,)*
                    _ => Self::Unknown,
                }
            }

            /// The name that messages and users know it by.
            #[must_use]
            pub fn as_str(self) -> &'static str {
                match self {
                    $(Self::$variant => $text,)*
                    Self::Unknown => "unknown",
                }
            }
        }
    };
}

named_states! {
    /// What a member of Raft is, or that it is silent.
    MemberStatus {
        Leader = "leader",
        Follower = "follower",
        Candidate = "candidate",
        Learner = "learner",
        Down = "down",
    }
}

named_states! {
    /// What repair or rebalancing does. `Waiting` has work that cannot be done now.
    WorkStatus {
        Idle = "idle",
        Running = "running",
        Paused = "paused",
        Stopped = "stopped",
        Waiting = "waiting",
    }
}

named_states! {
    /// How far a job is.
    JobStatus {
        Waiting = "waiting",
        Running = "running",
        Paused = "paused",
        Done = "done",
        Failed = "failed",
        Cancelled = "cancelled",
    }
}

impl JobStatus {
    /// Whether the job has ended, well or not.
    #[must_use]
    pub fn is_over(self) -> bool {
        matches!(self, Self::Done | Self::Failed | Self::Cancelled)
    }
}

impl v1::NodeInfo {
    #[must_use]
    pub fn status(&self) -> NodeState {
        NodeState::from_name(&self.state)
    }

    /// Whether it was removed from the cluster.
    #[must_use]
    pub fn is_removed(&self) -> bool {
        self.status() == NodeState::Out
    }

    /// Whether `node.roles` has the role of this name.
    #[must_use]
    pub fn has_role(&self, role: impl ToString) -> bool {
        self.roles.contains(&role.to_string())
    }
}

impl v1::Member {
    #[must_use]
    pub fn status(&self) -> MemberStatus {
        MemberStatus::from_name(&self.state)
    }
}

impl v1::RepairStatusResponse {
    #[must_use]
    pub fn status(&self) -> WorkStatus {
        WorkStatus::from_name(&self.state)
    }
}

impl v1::RebalanceStatusResponse {
    #[must_use]
    pub fn status(&self) -> WorkStatus {
        WorkStatus::from_name(&self.state)
    }
}

impl v1::SourceStream {
    /// Whether no track was made of it. The stored note says so by a fixed beginning.
    #[must_use]
    pub fn is_left_out(&self) -> bool {
        self.note.starts_with(LEFT_OUT)
    }
}

impl v1::Job {
    #[must_use]
    pub fn status(&self) -> JobStatus {
        JobStatus::from_name(&self.state)
    }
}
