//! Types for the states and kinds that messages carry as text. One of a later release is `Unknown`.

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
            /// The value of this name; `Unknown` for any other text.
            #[must_use]
            pub fn from_name(name: &str) -> Self {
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

named_states! {
    /// The result of a check of `vsctl doctor`.
    CheckStatus {
        Ok = "ok",
        Warning = "warning",
        Failed = "failed",
    }
}

named_states! {
    /// What a job does.
    JobKind {
        Repair = "repair",
        Move = "move",
        Migrate = "migrate",
        Drain = "drain",
        Remove = "remove",
        Encode = "encode",
        Shrink = "shrink",
        Reprocess = "reprocess",
        Probe = "probe",
    }
}

named_states! {
    /// What a token is for.
    TokenKind {
        Api = "api",
        Session = "session",
        App = "app",
        AppPassword = "app_password",
        Screen = "screen",
        Phone = "phone",
        Join = "join",
        Link = "link",
        Invitation = "invitation",
    }
}

named_states! {
    /// Whether a token works. A link is `Suspended` while its account may not share its video.
    TokenStatus {
        Valid = "valid",
        Suspended = "suspended",
        Expired = "expired",
        Revoked = "revoked",
        Used = "used",
    }
}

named_states! {
    /// The state of a process of `vsd dev`. A lab kills or freezes it; `Ended` exited by itself.
    ProcessStatus {
        Running = "running",
        Killed = "killed",
        Frozen = "frozen",
        Ended = "ended",
    }
}

named_states! {
    /// What happened in a step of a trace. Those from `Kill` on are steps of the lab itself.
    StepKind {
        Put = "put",
        Durable = "durable",
        Failed = "failed",
        Append = "append",
        Send = "send",
        Ack = "ack",
        Apply = "apply",
        Vote = "vote",
        Granted = "granted",
        Stalled = "stalled",
        Committed = "committed",
        Fenced = "fenced",
        Kill = "kill",
        Request = "request",
        Done = "done",
        Refused = "refused",
        Count = "count",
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

    pub fn set_status(&mut self, status: NodeState) {
        status.as_str().clone_into(&mut self.state);
    }

    /// Whether it was removed from the cluster.
    #[must_use]
    pub fn is_removed(&self) -> bool {
        self.status() == NodeState::Out
    }

    #[must_use]
    pub fn encrypts_at_rest(&self) -> bool {
        self.report.as_ref().is_some_and(|report| report.encrypts)
    }

    /// Whether `node.roles` has the role of this name.
    #[must_use]
    pub fn has_role(&self, role: impl ToString) -> bool {
        self.roles.contains(&role.to_string())
    }
}

impl v1::ClusterState {
    /// Returns the state of a node for a screen that also shows the members. Raft notices a failure seconds before the
    /// heartbeats do, and without a leader too.
    #[must_use]
    pub fn shown_status(&self, node: &v1::NodeInfo) -> NodeState {
        let is_down = self.members.iter().any(|member| {
            member.id == node.id && member.voter && member.status() == MemberStatus::Down
        });
        if is_down && !node.is_removed() { NodeState::Down } else { node.status() }
    }

    /// Says how many voters answer and how many a quorum needs, as in `1 of 3 up, need 2`.
    #[must_use]
    pub fn quorum_summary(&self) -> String {
        let voters = self.members.iter().filter(|member| member.voter);

        // After a start, or when the leader is lost, it takes a moment to hear of the other voters.
        if voters.clone().any(|voter| voter.status() == MemberStatus::Unknown) {
            return format!("– of {} up, need {}", self.voters, self.quorum);
        }
        let up = voters.filter(|voter| voter.status().is_up()).count();
        format!("{up} of {} up, need {}", self.voters, self.quorum)
    }
}

impl MemberStatus {
    /// Whether the member is known to answer.
    #[must_use]
    pub fn is_up(self) -> bool {
        !matches!(self, Self::Down | Self::Unknown)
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
        self.left_out.unwrap_or_else(|| self.note.starts_with(LEFT_OUT))
    }
}

impl v1::Job {
    #[must_use]
    pub fn kind(&self) -> JobKind {
        JobKind::from_name(&self.kind)
    }

    #[must_use]
    pub fn status(&self) -> JobStatus {
        JobStatus::from_name(&self.state)
    }
}

impl v1::TokenInfo {
    #[must_use]
    pub fn kind(&self) -> TokenKind {
        TokenKind::from_name(&self.kind)
    }

    #[must_use]
    pub fn status(&self) -> TokenStatus {
        TokenStatus::from_name(&self.state)
    }
}

impl v1::NodeProcess {
    #[must_use]
    pub fn status(&self) -> ProcessStatus {
        ProcessStatus::from_name(&self.state)
    }
}

impl v1::Step {
    #[must_use]
    pub fn kind(&self) -> StepKind {
        StepKind::from_name(&self.kind)
    }
}
