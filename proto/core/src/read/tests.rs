use std::collections::{BTreeMap, BTreeSet};

use proptest::{prelude::*, sample::Index};

use super::*;
use crate::{
    group::ChunkGroup,
    hash::{ChunkHash, Hash},
    id::{AssetId, Epoch, NodeId},
    layout::{DesiredState, Layout, LayoutNode},
    manifest::{ChunkRef, MisplacedReplica},
};

fn layout(epoch: u64, slot: &[u64]) -> Layout {
    let node = |id: &u64| LayoutNode {
        id: NodeId(*id),
        zone: String::new(),
        weight_milli: 1000,
        desired_state: DesiredState::In,
    };
    let places = (0..u16::try_from(slot.len()).expect("few")).collect();
    Layout::new(Epoch(epoch), slot.iter().map(node).collect(), vec![places]).expect("valid")
}

fn chunk(name: u8) -> ChunkRef {
    ChunkRef { hash: Hash::of(&[name]), bytes: 1 }
}

#[test]
fn read_plan_lists_every_node_once_in_order() {
    let layouts = [layout(1, &[2, 1]), layout(2, &[3, 2])];
    let nodes: Vec<_> = (1..=6).map(NodeId).collect();
    let handoff =
        MisplacedReplica { chunk: chunk(0).hash, location: NodeId(1), handoff: Some(NodeId(4)) };
    let others = MisplacedReplica { chunk: chunk(1).hash, handoff: Some(NodeId(5)), ..handoff };
    let known = ReadContext {
        layouts: &layouts,
        nodes: &nodes,
        unavailable: &[],
        misplaced: &[handoff, others],
    };

    let plan = ReadPlan::new(&ChunkGroup::replicated(chunk(0), 2), 0, &known);
    assert_eq!((plan.nodes, plan.likely_count), ([2, 1, 4, 3, 5, 6].map(NodeId).to_vec(), 4));

    let plan = ReadPlan::new(
        &ChunkGroup::replicated(chunk(0), 2),
        0,
        &ReadContext { unavailable: &[NodeId(2), NodeId(5)], ..known },
    );
    assert_eq!(
        (plan.nodes, plan.likely_count),
        ([1, 4, 3, 6, 2, 5].map(NodeId).to_vec(), 3),
        "nodes that are up come first"
    );

    let stripe = ChunkGroup::stripe(AssetId(1), "v0", 0, vec![chunk(0), chunk(1), chunk(0)], 1);
    let plan = ReadPlan::new(&stripe, 1, &known);
    assert_eq!(
        (plan.nodes, plan.likely_count),
        ([1, 5, 2, 3, 4, 6].map(NodeId).to_vec(), 3),
        "a member has one location per epoch"
    );
}

/// A group, and what each node answers.
#[derive(Clone, Debug)]
struct Model {
    group: ChunkGroup,
    wanted: Vec<usize>,
    layouts: Vec<Layout>,
    nodes: Vec<NodeId>,
    unavailable: Vec<NodeId>,
    misplaced: Vec<MisplacedReplica>,
    dead: BTreeSet<NodeId>,
    copies: BTreeMap<(NodeId, ChunkHash), MemberResponse>,
}

const NODES: u64 = 7;

fn model() -> impl Strategy<Value = Model> {
    let names = prop::collection::vec(0u8..12, 1..=3);
    let slots =
        prop::collection::vec(Just((1..=NODES + 1).collect::<Vec<_>>()).prop_shuffle(), 1..=3);
    let group = (names, any::<bool>(), 1u8..=3);
    let node = || (1..=NODES).prop_map(NodeId);
    let copies = prop::collection::vec((node(), any::<Index>(), prop::bool::weighted(0.7)), 0..12);
    let placed = prop::collection::vec(prop::bool::weighted(0.7), 5);
    let misplaced = prop::collection::vec((any::<Index>(), node()), 0..3);
    let wanted = prop::collection::vec(any::<Index>(), 1..=2);
    let few = || prop::collection::btree_set(node(), 0..3);

    (group, wanted, slots, few(), few(), misplaced, copies, placed).prop_map(|input| {
        let ((names, is_stripe, width), wanted, slots, unavailable, dead, misplaced, extra, placed) = input;
        let group = match is_stripe {
            true => {
                let parity = (0u8..2).map(|i| if names.len() == 1 { names[0] } else { 100 + i });
                let members = names.iter().copied().chain(parity).map(chunk).collect();
                ChunkGroup::stripe(AssetId(1), "v0", 0, members, names.len())
            }
            false => ChunkGroup::replicated(chunk(names[0]), width),
        };

        let layouts: Vec<_> = (1..).zip(&slots).map(|(epoch, slot)| layout(epoch, &slot[..5])).collect();
        let hash = |member: &Index| group.members[member.index(group.members.len())].hash;
        let mut copies = BTreeMap::new();
        for ((node, member), _) in group.replica_locations(&layouts[0]).zip(placed).filter(|(_, there)| *there) {
            copies.insert((node, member.hash), MemberResponse::Got);
        }
        for (node, member, good) in &extra {
            copies.insert((*node, hash(member)), if *good { MemberResponse::Got } else { MemberResponse::Corrupt });
        }

        let handoff = |(member, node): &(Index, NodeId)| MisplacedReplica {
            chunk: hash(member),
            location: NodeId(1),
            handoff: Some(*node),
        };
        Model {
            wanted: wanted.iter().map(|member| member.index(group.members.len())).collect(),
            misplaced: misplaced.iter().map(handoff).collect(),
            nodes: (1..=NODES).map(NodeId).collect(),
            unavailable: unavailable.into_iter().collect(),
            group,
            layouts,
            dead,
            copies,
        }
    })
}

impl Model {
    fn known(&self) -> ReadContext<'_> {
        ReadContext {
            layouts: &self.layouts,
            nodes: &self.nodes,
            unavailable: &self.unavailable,
            misplaced: &self.misplaced,
        }
    }

    fn response(&self, request: MemberRequest) -> MemberResponse {
        let hash = self.group.members[request.member].hash;
        // A removed node of an old layout has no address.
        if self.dead.contains(&request.node) || !self.nodes.contains(&request.node) {
            return MemberResponse::Failed;
        }
        self.copies.get(&(request.node, hash)).copied().unwrap_or(MemberResponse::Absent)
    }

    fn is_anywhere(&self, member: usize) -> bool {
        self.nodes
            .iter()
            .any(|node| self.response(MemberRequest { member, node: *node }) == MemberResponse::Got)
    }
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 2_000, ..ProptestConfig::default() })]

    /// For responses in any order.
    #[test]
    fn read_succeeds_exactly_when_enough_members_exist(model in model(), order in any::<u64>()) {
        let mut read = GroupRead::new(&model.group, &model.wanted, &model.known());
        let mut asked = BTreeSet::new();
        let mut open: Vec<MemberRequest> = Vec::new();
        let mut got = BTreeSet::new();
        let mut corrupt = Vec::new();
        let mut order = order;

        let end = loop {
            match read.next_step() {
                ReadStep::Request(more) => open.extend(more.into_iter().inspect(|request| {
                    let hash = model.group.members[request.member].hash;
                    assert!(asked.insert((request.node, hash)), "{request:?} twice");
                })),
                end => break end,
            }

            prop_assert!(open.len() + got.len() <= model.group.data_count, "{open:?} with {got:?} got");
            prop_assert!(!open.is_empty(), "no request is open");

            // The open requests are answered in a pseudo-random order.
            order = order.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
            let request = open.swap_remove(usize::try_from(order >> 33).expect("31 bits") % open.len());
            let response = model.response(request);
            got.extend((response == MemberResponse::Got).then_some(request.member));
            corrupt.extend((response == MemberResponse::Corrupt).then_some(request));
            read.handle_response(request, response);
        };

        let there = (0..model.group.members.len()).filter(|member| model.is_anywhere(*member)).count();
        let has_wanted = model.wanted.iter().all(|member| model.is_anywhere(*member));
        prop_assert_eq!(end != ReadStep::Lost, has_wanted || there >= model.group.data_count);

        let held: BTreeSet<_> = got.iter().flat_map(|member| read.identical_members(*member)).collect();
        match end {
            ReadStep::Complete => prop_assert!(model.wanted.iter().all(|member| held.contains(member))),
            ReadStep::Rebuild => prop_assert!(held.len() >= model.group.data_count),
            _ => {}
        }
        prop_assert_eq!(read.corrupt_copies(), corrupt);
    }

    #[test]
    fn healthy_read_asks_only_assigned_nodes(mut model in model()) {
        model.unavailable.clear();
        let mut read = GroupRead::new(&model.group, &model.wanted, &model.known());
        let ReadStep::Request(requests) = read.next_step() else { return Err(TestCaseError::fail("no request")) };
        for request in requests {
            let place = model.group.location_indexes(request.member).next().expect("placed");
            prop_assert_eq!(request.node, model.layouts[0].nodes_for(&model.group.key, 5)[place]);
            read.handle_response(request, MemberResponse::Got);
        }
        // Two identical members need one fetch, and may be enough to rebuild the rest.
        prop_assert!(matches!(read.next_step(), ReadStep::Complete | ReadStep::Rebuild));
    }
}

#[test]
fn held_members_are_not_fetched_and_inconsistent_stripes_not_used() {
    let members: Vec<_> = (0..5).map(chunk).collect();
    let group = ChunkGroup::stripe(AssetId(1), "v0", 0, members, 3);
    let layouts = [layout(1, &[1, 2, 3, 4, 5])];
    let nodes: Vec<_> = (1..=5).map(NodeId).collect();
    let known = ReadContext { layouts: &layouts, nodes: &nodes, unavailable: &[], misplaced: &[] };
    let mut read = GroupRead::new(&group, &[1], &known);
    read.mark_held(0);
    let request = |member, node| MemberRequest { member, node: NodeId(node) };

    assert_eq!(read.next_step(), ReadStep::Request(vec![request(1, 2)]));
    read.handle_response(request(1, 2), MemberResponse::Failed);
    assert_eq!(
        read.next_step(),
        ReadStep::Request(vec![request(2, 3), request(3, 4)]),
        "the held neighbour is one of three"
    );

    read.handle_response(request(3, 4), MemberResponse::Got);
    assert_eq!(read.next_step(), ReadStep::Request(vec![]));
    read.handle_response(request(2, 3), MemberResponse::Corrupt);
    assert_eq!(read.next_step(), ReadStep::Request(vec![request(4, 5)]));
    read.handle_response(request(4, 5), MemberResponse::Got);
    assert_eq!(read.next_step(), ReadStep::Rebuild);

    read.mark_inconsistent();
    assert_eq!(
        read.next_step(),
        ReadStep::Request(vec![request(1, 1)]),
        "another node may have it"
    );
}
