//! Tests node jobs under leader changes, delayed commands and conflicting operator actions.

use std::collections::BTreeMap;

use proptest::prelude::*;
use vs_core::{
    id::{Epoch, Version},
    layout::DesiredState,
};
use vsd_core_state::{
    meta::{
        Command, JobAction, UploadBegin,
        table::{AssetRecord, EventKind, LeaderTerm, Response},
    },
    testing::{TestMeta, begin, code, desired_layout, invariant, upload_id},
};

use super::*;
use crate::state_machine_tests::node_goals::{command_of, node_job_snapshot};

#[derive(Clone, Debug)]
enum Act {
    SetState {
        node: u64,
        desired: DesiredState,
    },
    /// Applies `action` to the `nth` newest job.
    Control {
        nth: usize,
        action: JobAction,
    },
    /// The layout follows the desired states.
    Layout,
    /// All replicas are where the current layout places them.
    Placed,
    /// Does `Layout` and `Placed`, and lets the leader take all its steps.
    Go,
    /// The leader decides, proposes so many steps and dies; the others may still arrive.
    Lead {
        steps: usize,
    },
    /// An operator's command overtakes the leader's.
    Overtake {
        nth: usize,
        action: JobAction,
    },
    Late {
        nth: usize,
    },
    Elect,
    Upload {
        n: u8,
        node: u64,
    },
    Abort {
        n: u8,
    },
}

const NODES: u8 = 4;

fn act() -> impl Strategy<Value = Act> {
    let desired = prop::sample::select(vec![
        DesiredState::In,
        DesiredState::Draining,
        DesiredState::Out,
        DesiredState::Out,
    ]);
    let actions = [
        JobAction::Cancel,
        JobAction::Cancel,
        JobAction::Retry,
        JobAction::Pause,
        JobAction::Resume,
    ];
    let node = || 1..=u64::from(NODES);

    prop_oneof![
        3 => (node(), desired).prop_map(|(node, desired)| Act::SetState { node, desired }),
        3 => (0usize..3, prop::sample::select(actions.to_vec())).prop_map(|(nth, action)| Act::Control { nth, action }),
        2 => Just(Act::Layout),
        2 => Just(Act::Placed),
        6 => Just(Act::Go),
        6 => (0usize..3).prop_map(|steps| Act::Lead { steps }),
        4 => (0usize..3, prop::sample::select(actions.to_vec())).prop_map(|(nth, action)| Act::Overtake { nth, action }),
        4 => (0usize..4).prop_map(|nth| Act::Late { nth }),
        1 => Just(Act::Elect),
        1 => (3u8..6, node()).prop_map(|(n, node)| Act::Upload { n, node }),
        1 => (3u8..6).prop_map(|n| Act::Abort { n }),
    ]
}

struct Cluster {
    context: TestMeta,
    /// Commands that were decided and not proposed.
    late: Vec<Command>,
}

impl Cluster {
    fn run(&mut self, command: Command) -> Response {
        let before = node_job_snapshot(&self.context.tables, &command);
        let response = self.context.run(command.clone());
        if !matches!(response, Response::Rejected(_)) {
            before.assert_leads_to(&node_job_snapshot(&self.context.tables, &command), &command);
        }
        invariant::jobs_of_nodes_follow_their_desired_state(&self.context.tables);
        response
    }

    fn act(&mut self, act: &Act) {
        let view = self.context.view();
        let commands = match *act {
            Act::SetState { node, desired } => {
                vec![Command::NodeSetDesiredState { node: NodeId(node), desired_state: desired }]
            }
            Act::Control { nth, action } => {
                let jobs = view.jobs(None, 1_000).expect("readable");
                let newest = jobs.iter().rev().nth(nth).map(|job| job.id);
                newest.into_iter().map(|job| Command::JobControl { job, action }).collect()
            }
            Act::Overtake { nth, action } => {
                let acts =
                    [Act::Lead { steps: 0 }, Act::Control { nth, action }, Act::Late { nth: 0 }];
                acts.iter().for_each(|act| self.act(act));
                return;
            }
            Act::Go => {
                [Act::Layout, Act::Placed, Act::Lead { steps: 9 }]
                    .iter()
                    .for_each(|act| self.act(act));
                return;
            }
            Act::Layout => layout(view).into_iter().collect(),
            Act::Placed => placed(view),
            Act::Elect => {
                let term =
                    LeaderTerm::new(view.clock().expect("readable").term.term + 1, NodeId(1));
                vec![Command::Tick { term, elapsed_ms: 1 }]
            }
            Act::Upload { n, node } => {
                vec![Command::UploadBegin(Box::new(UploadBegin { node: NodeId(node), ..begin(n) }))]
            }
            Act::Abort { n } => vec![Command::UploadAbort { upload: upload_id(n) }],
            Act::Late { nth } => {
                let at = self.late.len().checked_sub(1 + nth);
                at.map(|at| self.late.remove(at)).into_iter().collect()
            }
            Act::Lead { steps } => {
                let found = next_node_job_steps(view).expect("readable");
                let mut commands: Vec<_> =
                    found.into_iter().map(|step| command_of(view, step)).collect();
                let late = commands.split_off(steps.min(commands.len()));
                // commands may be sent again
                self.late.extend(late.into_iter().chain(commands.clone()));
                commands
            }
        };

        for command in commands {
            self.run(command);
        }
    }

    /// Nothing fails until all is done.
    fn settle(&mut self) {
        for n in 3..6 {
            self.act(&Act::Abort { n });
        }
        let paused = |view: View<'_>| {
            open_jobs(view).expect("readable").into_iter().find(|job| job.state == JobState::Paused)
        };
        while let Some(job) = paused(self.context.view()) {
            self.run(Command::JobControl { job: job.id, action: JobAction::Resume });
        }
        for _ in 0..20 {
            self.act(&Act::Go);
        }
        assert_eq!(next_node_job_steps(self.context.view()), Ok(vec![]));
    }
}

fn layout(view: View<'_>) -> Option<Command> {
    let current = view.current_layout().expect("readable").expect("bootstrapped");
    let nodes = view.nodes(None, 99).expect("readable").into_iter().filter(|node| !node.removed);
    let ids: Vec<_> = nodes.map(|node| node.id).collect();
    let layout = desired_layout(view, current.epoch.next(), &ids);
    (layout.nodes != current.nodes).then_some(Command::LayoutSet { layout })
}

fn placed(view: View<'_>) -> Vec<Command> {
    let epoch = view.current_epoch().expect("readable").unwrap_or(Epoch(1));
    let term = view.clock().expect("readable").term;
    let finished =
        view.assets(None, 99).expect("readable").into_iter().filter(AssetRecord::is_finished);
    finished
        .map(|asset| Command::AssetPlaced {
            asset: asset.id,
            version: Version(1),
            epoch,
            term,
            pieces_added: 0,
        })
        .collect()
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 64, max_shrink_iters: 500, ..ProptestConfig::default() })]

    #[test]
    fn desired_node_state_is_reached_under_any_leader(acts in prop::collection::vec(act(), 1..50)) {
        let mut cluster = Cluster { context: TestMeta::of(NODES), late: Vec::new() };
        cluster.context.upload(1, 1);
        cluster.context.upload(2, 2);
        for act in &acts {
            cluster.act(act);
        }
        cluster.settle();
        invariant::check(&cluster.context.tables);
        let view = cluster.context.view();
        prop_assert_eq!(open_jobs(view), Ok(vec![]), "every job is over");
        for node in view.nodes(None, 99).expect("readable") {
            let is_empty = view.first_epoch_placing_on(node.id).expect("readable").is_none();
            prop_assert_eq!(node.removed, node.desired_state == DesiredState::Out, "{} goes exactly when it is to", node.id);
            prop_assert_eq!(is_empty, node.desired_state != DesiredState::In, "{} is empty exactly when it is to be", node.id);
        }
        let mut ends: BTreeMap<JobId, u32> = BTreeMap::new();
        for event in view.events(0, 1_000).expect("readable") {
            if let EventKind::JobChanged { job, state } = event.kind {
                *ends.entry(job).or_default() += u32::from(state.is_over());
            }
        }
        prop_assert!(ends.values().all(|ends| *ends == 1), "{ends:?}");
    }
}

#[test]
fn steps_decided_before_a_cancel_are_rejected() {
    let mut cluster = Cluster { context: TestMeta::of(2), late: Vec::new() };
    let node = NodeId(2);
    cluster.run(Command::NodeSetDesiredState { node, desired_state: DesiredState::Out });
    [Act::Layout, Act::Lead { steps: 9 }, Act::Lead { steps: 9 }]
        .iter()
        .for_each(|act| cluster.act(act));
    let steps = next_node_job_steps(cluster.context.view()).expect("readable");
    assert_eq!(steps, [NodeJobStep::Remove { node, job: JobId(2) }]);
    let removal = command_of(cluster.context.view(), steps[0]);
    cluster.run(Command::JobControl { job: JobId(2), action: JobAction::Cancel });
    assert!(code(&cluster.run(removal.clone())).is_some());
    cluster.run(Command::NodeSetDesiredState { node, desired_state: DesiredState::Out });
    assert!(code(&cluster.run(removal)).is_some(), "it is another job now");
}
