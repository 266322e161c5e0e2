//! Reads members of a group: which to request from which nodes, and what to do when they fail.
//!
//! Invariants:
//! - A node is asked for a chunk at most once, so every read ends.
//! - A read fails only after every known node was asked for every member that could have helped.
//! - Nodes that should not hold a chunk are asked only if those that should cannot provide enough
//!   members.
//! - Members received and requested are never more than are needed to rebuild the others.

use super::plan::{ReadContext, ReadPlan};
use crate::{group::ChunkGroup, id::NodeId, manifest::ChunkRef};

/// A request for a member from a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct MemberRequest {
    pub member: usize,
    pub node: NodeId,
}

/// How a node answered a [`MemberRequest`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MemberResponse {
    /// Bytes that match the member's hash.
    Got,
    Absent,
    /// The node's copy does not match the hash.
    Corrupt,
    /// No response, or not in time.
    Failed,
}

/// The next step of a read.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ReadStep {
    /// Send these requests too, all at once, and wait for any response.
    Request(Vec<MemberRequest>),
    /// All wanted members were received.
    Complete,
    /// Rebuild the missing wanted members from those received.
    Rebuild,
    /// There are not enough members on any nodes.
    Lost,
}

#[derive(Clone, Debug)]
struct MemberRead {
    plan: ReadPlan,
    /// How many nodes of the plan were asked.
    asked_count: usize,
    /// The node that was asked and has not answered.
    pending: Option<NodeId>,
    is_held: bool,
}

/// A read of some members of a group, as a state machine without I/O.
#[derive(Clone, Debug)]
pub struct GroupRead {
    data_count: usize,
    /// For each member the first identical one: repeated chunks of a stripe are read once.
    first: Vec<usize>,
    wanted: Vec<usize>,
    members: Vec<MemberRead>,
    /// Whether nodes that should not hold the members are asked too.
    is_last_resort: bool,
    /// Whether a rebuild gave a member that does not match its hash.
    is_inconsistent: bool,
    corrupt_copies: Vec<MemberRequest>,
}

impl GroupRead {
    #[must_use]
    pub fn new(group: &ChunkGroup, wanted: &[usize], known: &ReadContext<'_>) -> Self {
        let first = |chunk: &ChunkRef| {
            group.members.iter().position(|other| other.hash == chunk.hash).unwrap_or(0)
        };
        let first: Vec<_> = group.members.iter().map(first).collect();
        let plan = |member| ReadPlan::new(group, member, known);
        let member = |member| MemberRead {
            plan: plan(member),
            asked_count: 0,
            pending: None,
            is_held: false,
        };

        let mut read = Self {
            data_count: group.data_count,
            members: (0..group.members.len()).map(member).collect(),
            first,
            wanted: Vec::new(),
            is_last_resort: false,
            is_inconsistent: false,
            corrupt_copies: Vec::new(),
        };
        for member in wanted {
            read.add_wanted(*member);
        }
        read
    }

    /// Records that the caller already has this member.
    pub fn mark_held(&mut self, member: usize) {
        self.members[self.first[member]].is_held = true;
    }

    /// Keeps a request from being repeated that the caller has already sent without success.
    pub fn exclude(&mut self, request: MemberRequest) {
        let MemberRead { plan, asked_count, .. } = &mut self.members[self.first[request.member]];
        if let Some(at) =
            (*asked_count..plan.nodes.len()).find(|at| plan.nodes[*at] == request.node)
        {
            plan.nodes.remove(at);
            plan.likely_count -= usize::from(at < plan.likely_count);
        }
    }

    /// Adds a member to the wanted ones.
    pub fn add_wanted(&mut self, member: usize) {
        let member = self.first[member];
        if !self.wanted.contains(&member) {
            self.wanted.push(member);
        }
    }

    /// Returns what to do now. Call it at the beginning and after every response.
    pub fn next_step(&mut self) -> ReadStep {
        let mut requests = Vec::new();
        loop {
            if self.wanted.iter().all(|member| self.members[*member].is_held) {
                return ReadStep::Complete;
            }
            if !self.is_inconsistent && self.count(|member| member.is_held) >= self.data_count {
                return ReadStep::Rebuild;
            }
            self.add_requests(&mut requests);
            if self.can_succeed() {
                return ReadStep::Request(requests);
            }
            if self.is_last_resort {
                return ReadStep::Lost;
            }
            self.is_last_resort = true;
        }
    }

    /// Records the response to a request of [`next_step`](Self::next_step).
    pub fn handle_response(&mut self, request: MemberRequest, response: MemberResponse) {
        let member = &mut self.members[request.member];
        if member.pending == Some(request.node) {
            member.pending = None;
            member.is_held |= response == MemberResponse::Got;
        }
        if response == MemberResponse::Corrupt {
            self.corrupt_copies.push(request);
        }
    }

    /// A rebuilt member does not match its hash, so the stripe was written wrongly: from now on
    /// only the wanted members themselves are read.
    pub fn mark_inconsistent(&mut self) {
        self.is_inconsistent = true;
    }

    #[must_use]
    pub fn is_inconsistent(&self) -> bool {
        self.is_inconsistent
    }

    /// The members that are the same chunk as this one, itself included.
    pub fn identical_members(&self, member: usize) -> impl Iterator<Item = usize> + use<> {
        let first = self.first[member];
        self.first
            .clone()
            .into_iter()
            .enumerate()
            .filter(move |(_, of)| *of == first)
            .map(|(at, _)| at)
    }

    /// Requests that were answered with a corrupt copy.
    #[must_use]
    pub fn corrupt_copies(&self) -> &[MemberRequest] {
        &self.corrupt_copies
    }

    fn count(&self, matches: impl Fn(&MemberRead) -> bool) -> usize {
        self.first.iter().filter(|first| matches(&self.members[**first])).count()
    }

    /// Whether the members held and requested will be enough.
    fn can_succeed(&self) -> bool {
        let is_expected = |member: &MemberRead| member.is_held || member.pending.is_some();
        let expects_all_wanted =
            self.wanted.iter().all(|member| is_expected(&self.members[*member]));
        let can_rebuild = !self.is_inconsistent && self.count(is_expected) >= self.data_count;
        expects_all_wanted || can_rebuild
    }

    /// Requests wanted members, and others if no node is left for the wanted ones, until that can
    /// be enough.
    fn add_requests(&mut self, requests: &mut Vec<MemberRequest>) {
        while !self.can_succeed() {
            let wanted =
                self.wanted.iter().find(|member| self.next_node(**member).is_some()).copied();
            let other = || if self.is_inconsistent { None } else { self.best_other() };
            let Some(request) = wanted.or_else(other).and_then(|member| self.request(member))
            else {
                break;
            };
            requests.push(request);
        }
    }

    /// Another member that can be requested, preferably from a node without a pending request.
    fn best_other(&self) -> Option<usize> {
        let is_first = |member: &usize| self.first[*member] == *member;
        let next = |member: usize| self.next_node(member).map(|node| (member, node));
        let is_busy = |node| self.members.iter().any(|member| member.pending == Some(node));
        let others = (0..self.members.len()).filter(is_first).filter_map(next);
        others.min_by_key(|(_, node)| is_busy(*node)).map(|(member, _)| member)
    }

    /// The node to ask next for a member; none if it is held or requested, or no node is left.
    fn next_node(&self, member: usize) -> Option<NodeId> {
        let MemberRead { plan, asked_count, pending, is_held } = &self.members[member];
        let allowed = if self.is_last_resort { plan.nodes.len() } else { plan.likely_count };
        if pending.is_some() || *is_held {
            return None;
        }
        plan.nodes[..allowed].get(*asked_count).copied()
    }

    fn request(&mut self, member: usize) -> Option<MemberRequest> {
        let node = self.next_node(member)?;
        let read = &mut self.members[member];
        read.asked_count += 1;
        read.pending = Some(node);
        Some(MemberRequest { member, node })
    }
}
