use std::collections::{BTreeMap, BTreeSet};

use proptest::{collection::vec, prelude::*};
use vs_core::{
    id::{AssetId, Epoch},
    layout::LayoutNode,
    limit::STRIPE_PARITY_MAX,
    manifest::ChunkRef,
    placement,
};

use super::*;

fn layout(desired_states: &[DesiredState]) -> Layout {
    let node = |(id, desired): (u64, &DesiredState)| LayoutNode {
        id: NodeId(id),
        zone: "default".to_owned(),
        weight_milli: 1000,
        desired_state: *desired,
    };
    let nodes: Vec<_> = (1..).zip(desired_states).map(node).collect();
    let slot = (0..u16::try_from(nodes.len().min(5)).expect("few")).collect();
    Layout::new(Epoch(1), nodes, vec![slot]).expect("valid")
}

fn chunk(n: usize) -> ChunkRef {
    ChunkRef { hash: Hash::of(&n.to_le_bytes()), bytes: 7 }
}

fn stripe(data: usize) -> ChunkGroup {
    ChunkGroup::stripe(
        AssetId(1),
        "v0",
        4,
        (0..data + STRIPE_PARITY_MAX).map(chunk).collect(),
        data,
    )
}

/// What a node does with a PUT, and when.
#[derive(Clone, Debug)]
struct Node {
    latency: Duration,
    answer: Option<PutOutcome>,
    /// The node's initial state in the cluster view.
    state: NodeState,
    /// When the node's state changes, and to what.
    later: (Duration, NodeState),
}

impl Node {
    fn state(&self, now: Duration) -> NodeState {
        if now >= self.later.0 { self.later.1 } else { self.state }
    }

    fn would_answer(&self) -> bool {
        let is_silent = self.state.is_silent() || self.later.1.is_silent();
        let timeout = if is_silent { PUT_TIMEOUT_SILENT } else { PUT_TIMEOUT };
        self.answer == Some(PutOutcome::Durable) && self.latency < timeout
    }
}

/// A write, with its nodes and PUTs.
struct WriteSimulation {
    layout: Layout,
    nodes: Vec<Node>,
    write: GroupWrite,
    now: Duration,
    puts: Vec<MemberPut>,
    /// Unanswered PUTs and when they are answered.
    open: BTreeMap<NodeId, (Duration, usize)>,
    /// Members that are durable on each node.
    held: BTreeMap<NodeId, BTreeSet<usize>>,
    stored: Option<Duration>,
}

impl WriteSimulation {
    fn new(group: ChunkGroup, nodes: Vec<Node>, desired_states: &[DesiredState]) -> Self {
        let layout = layout(desired_states);
        let write = GroupWrite::new(group, &layout, &layout);
        let open = BTreeMap::new();
        let held = BTreeMap::new();
        Self {
            layout,
            nodes,
            write,
            now: Duration::ZERO,
            puts: Vec::new(),
            open,
            held,
            stored: None,
        }
    }

    fn node(&self, id: NodeId) -> &Node {
        &self.nodes[usize::try_from(id.0).expect("small") - 1]
    }

    /// Runs until the write ends.
    fn run(&mut self) -> Result<WriteStep, TestCaseError> {
        for _ in 0..1000 {
            let nodes = &self.nodes;
            let now = self.now;
            let state = |id: NodeId| nodes[usize::try_from(id.0).expect("small") - 1].state(now);
            let WriteStep::Wait { puts, until } = self.write.next(now, state) else {
                return Ok(self.write.next(now, state));
            };
            prop_assert!(until > now);
            for put in puts {
                self.begin(put)?;
            }
            let answers = self.open.values().map(|(at, _)| *at);
            let changes = self.nodes.iter().map(|node| node.later.0).filter(|at| *at > now);
            self.now = answers.chain(changes).chain([until]).min().expect("one at least");
            self.answer();
        }
        Err(TestCaseError::fail("it does not end"))
    }

    fn begin(&mut self, put: MemberPut) -> Result<(), TestCaseError> {
        self.puts.push(put);
        let group = self.write.group();
        let locations = self.layout.nodes_for(&group.key, group.width);
        if let Some(place) = locations.iter().position(|place| *place == put.node) {
            prop_assert_eq!(group.member_at(place), put.member);
            prop_assert_eq!(self.puts.iter().filter(|other| other.node == put.node).count(), 1);
        } else {
            let desired = self
                .layout
                .nodes
                .iter()
                .find(|node| node.id == put.node)
                .map(|node| node.desired_state);
            prop_assert_eq!(
                (self.node(put.node).state(self.now), desired),
                (NodeState::Up, Some(DesiredState::In))
            );
        }

        prop_assert!(
            !self.open.contains_key(&put.node),
            "another member may still be written there"
        );
        let latency = if self.node(put.node).answer.is_some() {
            self.node(put.node).latency
        } else {
            PUT_TIMEOUT * 100
        };
        self.open.insert(put.node, (self.now + latency, put.member));
        Ok(())
    }

    fn answer(&mut self) {
        let due: Vec<_> = self
            .open
            .iter()
            .filter(|(_, (at, _))| *at <= self.now)
            .map(|(node, _)| *node)
            .collect();
        for node in due {
            let (_, member) = self.open.remove(&node).expect("listed");
            let answer = self.node(node).answer.clone().expect("it answers");
            if answer == PutOutcome::Durable {
                self.held.entry(node).or_default().insert(member);
            }
            self.write.on_answer(node, answer, self.now);
            if self.stored.is_none() && self.write.quorum_at.is_some() {
                self.stored = Some(self.now);
            }
        }
    }

    fn holds(&self, node: NodeId, member: usize) -> bool {
        self.held.get(&node).is_some_and(|held| held.contains(&member))
    }

    /// The recorded locations are right, and a quorum of distinct nodes has a member.
    fn check_stored(&self, misplaced: &[MisplacedReplica]) -> Result<(), TestCaseError> {
        let group = self.write.group();
        let locations = self.layout.nodes_for(&group.key, group.width);
        let mut holders = Vec::new();
        let mut is_missing = false;

        for (at, place) in locations.iter().enumerate() {
            let member = group.member_at(at);
            let entries: Vec<_> =
                misplaced.iter().filter(|entry| entry.location == *place).collect();
            prop_assert_eq!(
                entries.len(),
                usize::from(!self.holds(*place, member)),
                "exactly what the place lacks"
            );

            let holder = entries.first().map_or(Some(*place), |entry| entry.handoff);
            prop_assert!(entries.iter().all(|entry| entry.chunk == group.members[member].hash));
            prop_assert!(holder.is_none_or(|holder| self.holds(holder, member)));
            is_missing |= holder.is_none();
            let somewhere = self.held.keys().any(|node| self.holds(*node, member));
            prop_assert!(
                holder.is_some() || !somewhere || !group.is_stripe(),
                "missing but durable"
            );
            holders.extend(holder);
        }

        prop_assert!(misplaced.iter().all(|entry| locations.contains(&entry.location)));
        let distinct: BTreeSet<_> = holders.iter().collect();
        prop_assert_eq!(distinct.len(), holders.len(), "two members on one node");
        prop_assert!(holders.len() >= group.write_quorum(self.layout.width()));

        // A member may stay missing only if time ran out or no other node could take it.
        let waited = self.now - self.stored.expect("it is stored");
        prop_assert!(waited <= STRAGGLER_MAX);
        let has_stopped_early = is_missing && waited < STRAGGLER_MAX;
        if !has_stopped_early {
            return Ok(());
        }
        for node in self.others() {
            let asked = self.puts.iter().any(|put| put.node == node);
            prop_assert!(
                asked || self.node(node).state(self.now) != NodeState::Up,
                "{node} could have been a handoff"
            );
        }
        Ok(())
    }

    /// No node that could have made the quorum was left out, and the error lists every node without
    /// a member.
    fn check_failed(&self, error: &QuorumError) -> Result<(), TestCaseError> {
        let group = self.write.group();
        let locations = self.layout.nodes_for(&group.key, group.width);
        let up = |node: &NodeId| self.node(*node).state(self.now) == NodeState::Up;
        let able = locations
            .iter()
            .copied()
            .chain(self.others().filter(up))
            .filter(|node| self.node(*node).would_answer());
        prop_assert!(able.count() < error.quorum);
        prop_assert_eq!(error.quorum, group.write_quorum(self.layout.width()));
        prop_assert!(error.stored < error.quorum);
        let missing: Vec<_> = error.missing.iter().map(|(node, _)| *node).collect();
        prop_assert!(
            locations.iter().all(|place| self.held.contains_key(place) != missing.contains(place))
        );
        Ok(())
    }

    fn others(&self) -> impl Iterator<Item = NodeId> + '_ {
        let group = self.write.group();
        let locations = self.layout.nodes_for(&group.key, group.width);
        let nodes = self
            .layout
            .nodes
            .iter()
            .filter(|node| node.desired_state == DesiredState::In)
            .map(|node| node.id);
        nodes.filter(move |node| !locations.contains(node))
    }
}

fn state() -> impl Strategy<Value = NodeState> {
    prop_oneof![5 => Just(NodeState::Up), 1 => Just(NodeState::Suspect), 1 => Just(NodeState::Down), 1 => Just(NodeState::Full)]
}

fn answer() -> impl Strategy<Value = Option<PutOutcome>> {
    let failed = || PutOutcome::Failed("refused".to_owned());
    prop_oneof![
        4 => Just(Some(PutOutcome::Durable)),
        1 => Just(Some(PutOutcome::Full)),
        1 => Just(Some(failed())),
        1 => Just(None),
    ]
}

fn ms(range: std::ops::Range<u64>) -> impl Strategy<Value = Duration> {
    range.prop_map(Duration::from_millis)
}

fn node() -> impl Strategy<Value = Node> {
    let latency = prop_oneof![3 => ms(1..200), 2 => ms(200..3_000), 1 => ms(3_000..40_000)];
    (latency, answer(), state(), ms(1..40_000), state(), any::<bool>()).prop_map(
        |(latency, answer, state, at, later, changes)| {
            let later = (at, if changes { later } else { state });
            Node { latency, answer, state, later }
        },
    )
}

fn group() -> impl Strategy<Value = ChunkGroup> {
    prop_oneof![
        (1u8..=5).prop_map(|copies| ChunkGroup::replicated(chunk(0), copies)),
        (1usize..=3).prop_map(stripe)
    ]
}

fn desired() -> impl Strategy<Value = DesiredState> {
    prop_oneof![6 => Just(DesiredState::In), 1 => Just(DesiredState::Draining)]
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 4096, ..ProptestConfig::default() })]

    #[test]
    fn record_is_true_and_quorum_is_found_if_possible(
        group in group(), nodes in vec((node(), desired()), 1..9),
    ) {
        let (nodes, desired_states): (Vec<_>, Vec<_>) = nodes.into_iter().unzip();
        let mut sim = WriteSimulation::new(group, nodes, &desired_states);
        match sim.run()? {
            WriteStep::Stored { misplaced } => sim.check_stored(&misplaced)?,
            WriteStep::Failed(error) => sim.check_failed(&error)?,
            WriteStep::Wait { .. } => prop_assert!(false, "it had ended"),
        }
    }

    #[test]
    fn healthy_write_sends_one_put_per_location(group in group(), latency in vec(ms(1..900), 5..9)) {
        let state = NodeState::Up;
        let good =
            |latency: Duration| Node { latency, answer: Some(PutOutcome::Durable), state, later: (latency, state) };
        let desired_states = vec![DesiredState::In; latency.len()];
        let mut sim = WriteSimulation::new(group, latency.into_iter().map(good).collect(), &desired_states);
        prop_assert_eq!(sim.run()?, WriteStep::Stored { misplaced: vec![] });
        prop_assert_eq!(sim.puts.len(), sim.write.group().width);
    }
}

fn up(_: NodeId) -> NodeState {
    NodeState::Up
}

#[test]
fn handoffs_of_a_down_node_spread_over_all_others() {
    let layout = layout(&[DesiredState::In; 12]);
    let mut handoff_counts = BTreeMap::<_, u32>::new();
    for n in 0..700 {
        let mut write = GroupWrite::new(ChunkGroup::replicated(chunk(n), 3), &layout, &layout);
        let state = |node| if node == NodeId(1) { NodeState::Down } else { NodeState::Up };
        let WriteStep::Wait { puts, .. } = write.next(Duration::ZERO, state) else {
            panic!("nothing is sent")
        };
        *handoff_counts.entry(puts[0].node).or_default() += 1;
    }
    assert_eq!(handoff_counts.len(), 9, "{handoff_counts:?}");
    assert!(handoff_counts.values().all(|times| (50..110).contains(times)), "{handoff_counts:?}");
}

#[test]
fn late_answer_replaces_the_handoff() {
    let layout = layout(&[DesiredState::In; 7]);
    let mut write = GroupWrite::new(stripe(3), &layout, &layout);
    let at = Duration::from_millis;

    let WriteStep::Wait { puts, .. } = write.next(at(0), up) else { panic!("nothing is sent") };
    assert_eq!(puts.len(), 5);
    for node in 1..=3 {
        write.on_answer(NodeId(node), PutOutcome::Durable, at(10));
    }

    // A full node gets a handoff at once.
    write.on_answer(NodeId(4), PutOutcome::Full, at(20));
    let WriteStep::Wait { puts, .. } = write.next(at(20), up) else { panic!("no handoff") };
    let [MemberPut { node: handoff, member: 3 }] = puts[..] else { panic!("{puts:?}") };
    write.on_answer(handoff, PutOutcome::Durable, at(30));

    // A silent node gets one after a delay.
    let WriteStep::Wait { puts, until } = write.next(at(30), up) else { panic!("not waiting") };
    assert_eq!((puts.len(), until), (0, at(30) + HANDOFF_DELAY));
    let WriteStep::Wait { puts, .. } = write.next(until, up) else { panic!("no handoff") };
    assert_eq!((puts.len(), puts[0].member), (1, 4));

    write.on_answer(NodeId(5), PutOutcome::Durable, until);
    let misplaced = vec![MisplacedReplica {
        chunk: chunk(3).hash,
        location: NodeId(4),
        handoff: Some(handoff),
    }];
    assert_eq!(write.next(until, up), WriteStep::Stored { misplaced });
}

#[test]
fn quorum_error_lists_nodes_without_a_replica() {
    let layout = layout(&[DesiredState::In; 4]);
    let mut write = GroupWrite::new(ChunkGroup::replicated(chunk(0), 3), &layout, &layout);
    let state = |node| if node == NodeId(4) { NodeState::Down } else { NodeState::Up };

    write.next(Duration::ZERO, state);
    write.on_answer(NodeId(2), PutOutcome::Durable, Duration::ZERO);
    write.on_answer(
        NodeId(1),
        PutOutcome::Failed("n1.lan:7400: connection refused".to_owned()),
        Duration::ZERO,
    );

    let WriteStep::Wait { until, .. } = write.next(Duration::ZERO, state) else {
        panic!("n3 may answer")
    };
    let WriteStep::Failed(error) = write.next(until, state) else { panic!("not failed") };

    let failure = Failure::from(error.clone());
    assert_eq!(
        (failure.code, failure.what.as_str()),
        (ErrorCode::NoQuorum, "a chunk was stored on only 1 of 3 nodes (need 2)")
    );
    assert_eq!(
        failure.why,
        ["n1: n1.lan:7400: connection refused", "n3: timed out after 30 s", "n4: down"]
    );

    let full = QuorumError {
        missing: vec![(NodeId(1), MissingReason::Full), (NodeId(3), MissingReason::Full)],
        ..error
    };
    assert_eq!(Failure::from(full).code, ErrorCode::NoSpace);
}

/// Two of the three nodes of an upload were replaced since it began.
#[test]
fn nodes_of_a_newer_layout_can_be_handoffs() {
    let nodes = |ids: &[u64]| {
        let all = layout(&[DesiredState::In; 6]);
        let nodes = all.nodes.into_iter().filter(|node| ids.contains(&node.id.0)).collect();
        placement::compute_layout(Epoch(1), None, nodes)
    };

    let mut write = GroupWrite::new(
        ChunkGroup::replicated(chunk(0), 3),
        &nodes(&[1, 2, 3]),
        &nodes(&[1, 4, 5]),
    );
    let state =
        |node: NodeId| if [2, 3].contains(&node.0) { NodeState::Down } else { NodeState::Up };

    let mut asked = Vec::new();
    loop {
        match write.next(Duration::ZERO, state) {
            WriteStep::Wait { puts, .. } => {
                let nodes: Vec<_> = puts.iter().map(|put| put.node).collect();
                assert!(!nodes.is_empty(), "nothing is waited for that was answered");
                nodes
                    .iter()
                    .for_each(|node| write.on_answer(*node, PutOutcome::Durable, Duration::ZERO));
                asked.extend(nodes);
            }
            WriteStep::Stored { misplaced } => {
                let handoffs: BTreeSet<_> =
                    misplaced.iter().filter_map(|row| row.handoff).collect();
                assert_eq!(handoffs, [NodeId(4), NodeId(5)].into());
                break;
            }
            WriteStep::Failed(error) => panic!("{error:?}"),
        }
    }

    asked.sort_unstable();
    assert_eq!(asked, [1, 4, 5].map(NodeId));
}

/// A write of three replicas by the first of three nodes, with the two nodes of its chain.
fn chained_write() -> (GroupWrite, [NodeId; 2]) {
    let layout = layout(&[DesiredState::In; 3]);
    let mut write = GroupWrite::new(ChunkGroup::replicated(chunk(0), 3), &layout, &layout);
    let chain = write.begin_chain(NodeId(1), |_| NodeState::Up).expect("two nodes are remote");

    assert_eq!(nodes_put_at(&mut write, Duration::ZERO), [NodeId(1)]);
    write.on_answer(NodeId(1), PutOutcome::Durable, Duration::ZERO);
    (write, chain.try_into().expect("two nodes are remote"))
}

/// The nodes that get a PUT in the next step, while all are up.
fn nodes_put_at(write: &mut GroupWrite, now: Duration) -> Vec<NodeId> {
    let WriteStep::Wait { puts, .. } = write.next(now, |_| NodeState::Up) else {
        panic!("the write has ended");
    };
    puts.iter().map(|put| put.node).collect()
}

#[test]
fn a_chain_that_answers_for_all_its_nodes_needs_no_further_put() {
    let (mut write, [first, second]) = chained_write();
    write.on_chain_answer(second, PutOutcome::Durable, Duration::ZERO);
    assert_eq!(nodes_put_at(&mut write, Duration::ZERO), []);

    write.on_chain_answer(first, PutOutcome::Durable, Duration::ZERO);
    let step = write.next(Duration::ZERO, |_| NodeState::Up);
    assert_eq!(step, WriteStep::Stored { misplaced: Vec::new() });
}

#[test]
fn a_node_that_the_chain_does_not_answer_for_gets_its_own_put() {
    let (mut write, [first, second]) = chained_write();
    write.on_chain_answer(first, PutOutcome::Durable, Duration::ZERO);
    write.on_chain_end();
    assert_eq!(nodes_put_at(&mut write, Duration::ZERO), [second]);
}

#[test]
fn a_node_that_has_failed_in_the_chain_gets_its_own_put() {
    let (mut write, [first, _]) = chained_write();
    write.on_chain_answer(first, PutOutcome::Failed("reset".to_owned()), Duration::ZERO);
    assert_eq!(nodes_put_at(&mut write, Duration::ZERO), [first]);
}

#[test]
fn a_chain_that_hangs_is_bypassed() {
    let (mut write, [_, second]) = chained_write();
    assert_eq!(nodes_put_at(&mut write, CHAIN_TIMEOUT / 2), []);
    assert_eq!(nodes_put_at(&mut write, CHAIN_TIMEOUT), [second]);
}

#[test]
fn a_silent_node_of_a_chain_is_bypassed_at_once() {
    let (mut write, [first, second]) = chained_write();
    let state_of = |node| if node == first { NodeState::Suspect } else { NodeState::Up };

    let WriteStep::Wait { puts, .. } = write.next(Duration::from_millis(1), state_of) else {
        panic!("the write has ended");
    };
    assert_eq!(puts, [MemberPut { node: second, member: 0 }]);
}

#[test]
fn a_chain_cannot_answer_for_a_node_outside_it() {
    let layout = layout(&[DesiredState::In; 3]);
    let mut write = GroupWrite::new(ChunkGroup::replicated(chunk(0), 3), &layout, &layout);
    write.begin_chain(NodeId(1), |_| NodeState::Up);
    nodes_put_at(&mut write, Duration::ZERO);

    write.on_chain_answer(NodeId(1), PutOutcome::Durable, Duration::ZERO);
    assert_eq!(write.stored_count(), 0);
}

#[test]
fn the_nodes_take_turns_as_the_first_of_a_chain() {
    let layout = layout(&[DesiredState::In; 3]);
    let first_of = |n| {
        let mut write = GroupWrite::new(ChunkGroup::replicated(chunk(n), 3), &layout, &layout);
        write.begin_chain(NodeId(1), |_| NodeState::Up).expect("two nodes are remote")[0]
    };
    assert_eq!(BTreeSet::from_iter((0..20).map(first_of)), [NodeId(2), NodeId(3)].into());
}

#[test]
fn a_stripe_has_no_chain() {
    let layout = layout(&[DesiredState::In; 5]);
    let mut write = GroupWrite::new(stripe(3), &layout, &layout);
    assert_eq!(write.begin_chain(NodeId(1), |_| NodeState::Up), None);
}
