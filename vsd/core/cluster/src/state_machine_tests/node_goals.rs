//! Desired state of nodes, jobs and moves: examples, and what must hold for every command.

use std::collections::{BTreeMap, BTreeSet};

use vs_core::{
    error::{ErrorCode, Failure},
    id::{Epoch, JobId, NodeId, Version},
    layout::{DesiredState, Scheme},
    limit::SLOTS,
};
use vsd_core_state::{
    meta::{
        Command, JobAction, MemKvStore, UploadBegin, View,
        apply::MIGRATION_HOLD_MS,
        table::{
            ClusterRecord, JOB_LOG_LINES_MAX, JobKind, JobNote, JobRecord, JobState, LeaderTerm,
            NodeRecord, NodeSpec, Response, Role,
            jobs::Jobs,
            layouts::{layouts_in_use, may_hold_chunks},
            nodes::Nodes,
        },
    },
    testing::{
        TestMeta, begin, code, desired_layout,
        invariant::{self, all},
        layout, spec, upload_id,
    },
};

use crate::repair::drain::{NodeJobStep, next_node_job_steps};

const TWO: NodeId = NodeId(2);

/// Nodes and jobs before a command, to check what it changed.
pub(crate) struct NodeJobSnapshot {
    jobs: BTreeMap<JobId, JobRecord>,
    nodes: BTreeMap<NodeId, NodeRecord>,
    /// Whether the node that the command removes may hold needed chunks.
    holding: BTreeSet<NodeId>,
    cluster: ClusterRecord,
    epoch: Epoch,
}

pub(crate) fn node_job_snapshot(tables: &MemKvStore, command: &Command) -> NodeJobSnapshot {
    let view = View::new(tables);
    let holds = |node: NodeId| {
        layouts_in_use(tables).expect("readable").iter().any(|layout| may_hold_chunks(layout, node))
    };
    let removed = if let Command::NodeRemove { node, .. } = command { Some(*node) } else { None };
    NodeJobSnapshot {
        jobs: all::<Jobs>(tables).into_iter().collect(),
        nodes: all::<Nodes>(tables).into_iter().collect(),
        holding: removed.into_iter().filter(|node| holds(*node)).collect(),
        cluster: view.cluster().expect("readable").expect("bootstrapped"),
        epoch: view.current_epoch().expect("readable").expect("bootstrapped"),
    }
}

impl NodeJobSnapshot {
    /// Panics unless the command may change the state like this.
    pub(crate) fn assert_leads_to(&self, after: &Self, command: &Command) {
        for (id, job) in self.jobs.iter().filter(|(_, job)| job.state.is_over()) {
            assert!(
                after.jobs.get(id).is_none_or(|now| now == job),
                "job {id} had ended before {command:?}"
            );
        }

        for (id, node) in &after.nodes {
            let Some(before) = self.nodes.get(id) else { continue };
            if node.removed && !before.removed {
                self.assert_removable(before, node, command);
            }

            let accepts_chunks = |node: &NodeRecord| {
                node.desired_state == DesiredState::In && node.has_role(Role::Storage)
            };
            if accepts_chunks(before) && node.desired_state != DesiredState::In {
                assert!(
                    after.nodes.values().any(accepts_chunks),
                    "no node accepts chunks after {command:?}"
                );
            }

            let stays = |node: &NodeRecord| {
                node.desired_state != DesiredState::Out && node.has_role(Role::Metadata)
            };
            if stays(before) && node.desired_state == DesiredState::Out {
                assert!(
                    after.nodes.values().any(stays),
                    "no metadata node remains after {command:?}"
                );
            }
        }

        for (id, job) in after
            .jobs
            .iter()
            .filter(|(id, job)| self.jobs.get(id).is_none_or(|was| was.state != job.state))
        {
            if let (JobKind::Remove, JobState::Done, Some(node)) = (job.kind, job.state, job.node) {
                assert!(
                    after.nodes[&node].removed && !self.nodes[&node].removed,
                    "job {id} ends with its node"
                );
            }
        }

        if let Command::JobControl { job, action: JobAction::Cancel } = command
            && let Some(job) = self.jobs.get(job).filter(|job| !job.state.is_over())
        {
            self.assert_cancelled(job, after);
        }

        if let Command::MovesStop { .. } | Command::MovesStart | Command::JobControl { .. } =
            command
        {
            return;
        }
        assert_eq!(
            self.cluster.moves_stopped_until, after.cluster.moves_stopped_until,
            "only operators stop moves: {command:?}"
        );
    }

    fn assert_removable(&self, before: &NodeRecord, node: &NodeRecord, command: &Command) {
        let Command::NodeRemove { lost, job, .. } = command else {
            panic!("{command:?} removes {}", node.id)
        };
        let held = self.holding.contains(&node.id);
        assert_eq!(held, node.lost, "a node with needed chunks is lost");
        assert!(!held || *lost, "{} may hold chunks that were not given up", node.id);
        if let Some(job) = job {
            assert_eq!(
                (before.desired_state, self.jobs[job].state),
                (DesiredState::Out, JobState::Running),
                "{command:?}"
            );
        }
    }

    fn assert_cancelled(&self, job: &JobRecord, after: &Self) {
        let now = &after.jobs[&job.id];
        assert_eq!(
            now.state == JobState::Cancelled,
            job.kind != JobKind::Repair,
            "{job:?} is not cancelled: {now:?}"
        );
        match (job.kind, job.node) {
            (JobKind::Drain | JobKind::Remove, Some(node)) => {
                assert_eq!(after.nodes[&node].desired_state, DesiredState::In)
            }
            (JobKind::Move, _) => assert_eq!(after.cluster.moves_stopped_until, self.epoch),
            _ => {}
        }
    }
}

fn set_state(meta: &mut TestMeta, node: NodeId, desired_state: DesiredState) -> Response {
    meta.run(Command::NodeSetDesiredState { node, desired_state })
}

fn control(meta: &mut TestMeta, job: u64, action: JobAction) -> Response {
    meta.run(Command::JobControl { job: JobId(job), action })
}

fn now(id: u64, state: JobState) -> Response {
    Response::Job { id: JobId(id), state }
}

fn record(meta: &TestMeta, id: NodeId) -> NodeRecord {
    meta.view().node(id).expect("readable").expect("known")
}

fn job(meta: &TestMeta, id: u64) -> JobRecord {
    meta.view().job(JobId(id)).expect("readable").expect("known")
}

/// Sets the next layout by the desired state of all nodes.
fn set_desired_layout(meta: &mut TestMeta) -> Epoch {
    let ids: Vec<_> = meta
        .view()
        .nodes(None, 99)
        .expect("readable")
        .into_iter()
        .filter(|node| !node.removed)
        .collect();
    let epoch = meta.view().current_epoch().expect("readable").expect("bootstrapped").next();
    let layout =
        desired_layout(meta.view(), epoch, &ids.iter().map(|node| node.id).collect::<Vec<_>>());
    assert_eq!(meta.run(Command::LayoutSet { layout }), Response::Done);
    epoch
}

/// The command that the leader proposes for a step.
pub(crate) fn command_of(view: View<'_>, step: NodeJobStep) -> Command {
    let job = |id, state| JobRecord { state, ..view.job(id).expect("readable").expect("known") };
    let put = |job| Command::JobPut { job, term: view.clock().expect("readable").term };
    match step {
        NodeJobStep::Begin(id) => put(job(id, JobState::Running)),
        NodeJobStep::End(id) => put(job(id, JobState::Done)),
        NodeJobStep::Remove { node, job } => {
            let current = view.current_layout().expect("readable").expect("bootstrapped");
            let left = current
                .nodes
                .iter()
                .map(|node| node.id)
                .filter(|id| *id != node)
                .collect::<Vec<_>>();
            let layout =
                current.contains(node).then(|| desired_layout(view, current.epoch.next(), &left));
            Command::NodeRemove { node, layout, lost: false, job: Some(job) }
        }
    }
}

fn run_node_jobs(meta: &mut TestMeta) -> Vec<NodeJobStep> {
    let steps = next_node_job_steps(meta.view()).expect("readable");
    for step in &steps {
        let command = command_of(meta.view(), *step);
        let response = meta.run(command);
        assert!(code(&response).is_none(), "{step:?}: {response:?}");
    }
    steps
}

#[test]
fn node_is_drained_then_removed() {
    let mut meta = TestMeta::of(4);
    let asset = meta.upload(1, 1);

    assert_eq!(set_state(&mut meta, TWO, DesiredState::Out), now(2, JobState::Waiting));
    assert_eq!((job(&meta, 1).kind, job(&meta, 1).state), (JobKind::Drain, JobState::Running));
    assert_eq!((job(&meta, 2).node, job(&meta, 2).depends_on), (Some(TWO), Some(JobId(1))));
    assert_eq!(set_state(&mut meta, TWO, DesiredState::Out), now(2, JobState::Waiting), "a repeat");
    assert_eq!(run_node_jobs(&mut meta), [], "it holds chunks");

    let remove = |job| Command::NodeRemove { node: TWO, layout: None, lost: false, job };
    assert_eq!(
        code(&meta.run(remove(Some(JobId(2))))),
        Some(ErrorCode::Conflict),
        "it is not running"
    );

    let ended =
        |id, state| JobRecord { id: JobId(id), ..JobRecord::new(JobKind::Drain, state, "n2") };
    for (id, state) in
        [(1, JobState::Done), (1, JobState::Failed), (2, JobState::Done), (0, JobState::Running)]
    {
        let put = Command::JobPut { job: ended(id, state), term: LeaderTerm::new(0, NodeId(0)) };
        assert!(code(&meta.run(put)).is_some(), "{id} {state:?} is not for the leader to decide");
    }

    let epoch = set_desired_layout(&mut meta);
    assert_eq!(run_node_jobs(&mut meta), [], "the asset still uses the previous epoch");
    let placed = Command::AssetPlaced {
        asset,
        version: Version(1),
        epoch,
        term: LeaderTerm::new(0, NodeId(0)),
        pieces_added: 0,
    };
    assert_eq!(meta.run(placed), Response::Done);

    // An open upload delays the removal, but not the drain.
    let upload = meta.open(UploadBegin { node: TWO, ..begin(2) });
    assert_eq!(run_node_jobs(&mut meta), [NodeJobStep::End(JobId(1))]);
    assert_eq!(run_node_jobs(&mut meta), [NodeJobStep::Begin(JobId(2))]);
    assert_eq!(run_node_jobs(&mut meta), [], "{upload} is received by this node");

    meta.run(Command::UploadAbort { upload: upload_id(2) });
    assert_eq!(run_node_jobs(&mut meta), [NodeJobStep::Remove { node: TWO, job: JobId(2) }]);
    assert_eq!(run_node_jobs(&mut meta), []);
    let removed = record(&meta, TWO);
    assert_eq!((removed.removed, removed.lost, job(&meta, 2).state), (true, false, JobState::Done));

    assert_eq!(
        code(&control(&mut meta, 2, JobAction::Cancel)),
        Some(ErrorCode::Conflict),
        "it is done"
    );
    assert_eq!(
        code(&set_state(&mut meta, TWO, DesiredState::In)),
        Some(ErrorCode::Conflict),
        "it was removed"
    );
}

#[test]
fn last_storage_node_cannot_be_drained() {
    let mut meta = TestMeta::of(2);
    assert_eq!(set_state(&mut meta, NodeId(1), DesiredState::Draining), now(1, JobState::Running));
    for desired in [DesiredState::Draining, DesiredState::Out] {
        let Response::Rejected(rejection) = set_state(&mut meta, TWO, desired) else {
            panic!("not rejected")
        };
        let expected = Failure::new(ErrorCode::Conflict, "n2 is the last node that accepts chunks")
            .because("n1 is being drained")
            .hint("vsctl node undrain n1");
        assert_eq!(Failure::from(rejection), expected);
    }
    assert_eq!(
        set_state(&mut meta, NodeId(1), DesiredState::Draining),
        now(1, JobState::Running),
        "a repeat"
    );
    assert_eq!(set_state(&mut meta, NodeId(1), DesiredState::In), Response::Done);
    assert_eq!(job(&meta, 1).state, JobState::Cancelled);
    assert_eq!(set_state(&mut meta, TWO, DesiredState::Draining), now(2, JobState::Running));
}

#[test]
fn last_metadata_node_cannot_be_removed() {
    let mut meta = TestMeta::of(3);
    let storage = NodeSpec { roles: [Role::Storage].into(), ..spec() };
    meta.run(Command::NodeUpdate { node: TWO, spec: storage.clone(), dirs: vec![] });
    assert_eq!(set_state(&mut meta, NodeId(3), DesiredState::Out), now(2, JobState::Waiting));

    let refused = |meta: &mut TestMeta| {
        let Response::Rejected(rejection) = set_state(meta, NodeId(1), DesiredState::Out) else {
            panic!("not rejected")
        };
        let failure = Failure::from(rejection);
        assert_eq!(
            (failure.code, failure.what.as_str()),
            (ErrorCode::Conflict, "n1 is the last node with the metadata role")
        );
        (failure.why.join(""), failure.hint.expect("it has a hint"))
    };

    let undrain = ("n3 is being removed".to_owned(), "vsctl node undrain n3".to_owned());
    assert_eq!(refused(&mut meta), undrain, "n3 does not count, because it is being removed");
    assert_eq!(
        set_state(&mut meta, NodeId(1), DesiredState::Draining),
        now(3, JobState::Running),
        "it can be drained"
    );
    assert_eq!(refused(&mut meta), undrain);

    meta.run(Command::NodeUpdate { node: NodeId(3), spec: storage, dirs: vec![] });
    assert_eq!(
        refused(&mut meta),
        ("no other node has the metadata role".to_owned(), "vsctl node add HOST:PORT".to_owned())
    );

    meta.run(Command::NodeUpdate { node: TWO, spec: spec(), dirs: vec![] });
    assert_eq!(set_state(&mut meta, NodeId(1), DesiredState::Out), now(4, JobState::Waiting));
}

#[test]
fn chunks_of_a_lost_node_are_given_up_only_on_request() {
    let mut meta = TestMeta::of(4);
    let asset = meta.upload(1, 1);
    assert_eq!(set_state(&mut meta, TWO, DesiredState::Out), now(2, JobState::Waiting));
    let remove = |meta: &TestMeta, lost| {
        let epoch = meta.view().current_epoch().expect("readable").expect("bootstrapped").next();
        let layout = Some(layout(epoch, &[1, 3, 4].map(NodeId), SLOTS));
        Command::NodeRemove { node: TWO, layout, lost, job: None }
    };
    assert_eq!(code(&meta.run(remove(&meta, false))), Some(ErrorCode::Conflict));
    assert_eq!(meta.run(remove(&meta, true)), Response::Done);
    assert_eq!((record(&meta, TWO).removed, record(&meta, TWO).lost), (true, true));
    assert_eq!([1, 2].map(|id| job(&meta, id).state), [JobState::Cancelled, JobState::Done]);
    let placed = Command::AssetPlaced {
        asset,
        version: Version(1),
        epoch: Epoch(3),
        term: LeaderTerm::new(0, NodeId(0)),
        pieces_added: 0,
    };
    assert_eq!(meta.run(placed), Response::Done, "the remaining replicas are placed again");
    invariant::check(&meta.tables);
}

#[test]
fn cancelled_job_stays_cancelled_until_retried() {
    let mut meta = TestMeta::of(5);
    let asset = meta.upload(1, 1);
    let of = |kind| JobRecord {
        asset: Some(asset),
        ..JobRecord::new(kind, JobState::Running, "Film 1")
    };
    let open = |meta: &mut TestMeta, job| {
        meta.run(Command::JobPut { job, term: LeaderTerm::new(0, NodeId(0)) })
    };
    assert_eq!(open(&mut meta, of(JobKind::Repair)), now(1, JobState::Running));
    let Response::Rejected(rejection) = control(&mut meta, 1, JobAction::Cancel) else {
        panic!("not rejected")
    };
    let failure = Failure::from(rejection);
    assert_eq!(
        (failure.code, failure.hint.as_deref()),
        (ErrorCode::Conflict, Some("vsctl job pause 1"))
    );

    open(&mut meta, JobRecord::new(JobKind::Move, JobState::Paused, "moves"));
    let may_move = |meta: &TestMeta, epoch| {
        meta.view().cluster().expect("readable").expect("bootstrapped").may_move_to(Epoch(epoch))
    };
    assert_eq!(control(&mut meta, 2, JobAction::Cancel), now(2, JobState::Cancelled));
    assert_eq!(control(&mut meta, 2, JobAction::Cancel), now(2, JobState::Cancelled), "a repeat");
    assert_eq!([2, 3].map(|epoch| may_move(&meta, epoch)), [false, true], "a newer epoch may move");
    assert_eq!(control(&mut meta, 2, JobAction::Retry), now(3, JobState::Running));
    assert!(may_move(&meta, 2));
    assert_eq!(control(&mut meta, 2, JobAction::Retry), now(3, JobState::Running), "no second job");
    assert_eq!(
        code(&meta.run(Command::MovesStop { epoch: Epoch(3) })),
        Some(ErrorCode::Conflict),
        "no such epoch yet"
    );
    meta.run(Command::MovesStop { epoch: Epoch(1) });
    assert_eq!(
        (job(&meta, 3).state, may_move(&meta, 2)),
        (JobState::Running, true),
        "it moves to a newer epoch"
    );
    meta.run(Command::MovesStop { epoch: Epoch(2) });
    assert_eq!((job(&meta, 3).state, may_move(&meta, 2)), (JobState::Cancelled, false));
    assert_eq!((meta.run(Command::MovesStart), may_move(&meta, 1)), (Response::Done, true));

    let version = |epoch| Command::VersionBegin {
        asset,
        scheme: Scheme::ERASURE_CODED,
        epoch,
        term: LeaderTerm::new(0, NodeId(0)),
    };
    meta.run(Command::AssetPlaced {
        asset,
        version: Version(1),
        epoch: Epoch(2),
        term: LeaderTerm::new(0, NodeId(0)),
        pieces_added: 0,
    });
    assert!(matches!(meta.run(version(Epoch(2))), Response::Pending { .. }));
    open(&mut meta, of(JobKind::Migrate));
    assert_eq!(control(&mut meta, 4, JobAction::Cancel), now(4, JobState::Cancelled));
    assert_eq!(meta.asset(asset).pending, None, "the pending version is dropped");
    assert_eq!(code(&meta.run(version(Epoch(2)))), Some(ErrorCode::Conflict), "it is on hold");
    meta.advance_ms(MIGRATION_HOLD_MS);
    assert!(matches!(meta.run(version(Epoch(2))), Response::Pending { .. }));
    open(&mut meta, of(JobKind::Migrate));
    control(&mut meta, 5, JobAction::Cancel);
    assert_eq!(
        control(&mut meta, 5, JobAction::Retry),
        now(6, JobState::Waiting),
        "until the leader begins it"
    );
    assert!(matches!(meta.run(version(Epoch(2))), Response::Pending { .. }));
    assert_eq!(
        code(&control(&mut meta, 6, JobAction::Retry)),
        Some(ErrorCode::Conflict),
        "it is open"
    );
    invariant::check(&meta.tables);
}

#[test]
fn job_log_keeps_the_newest_lines() {
    let mut meta = TestMeta::of(2);
    set_state(&mut meta, TWO, DesiredState::Draining);
    let mut update = job(&meta, 1);
    control(&mut meta, 1, JobAction::Pause);

    update.log = (0..3).map(|at| (at, JobNote::Text(format!("line {at}")))).collect();
    let put = Command::JobPut {
        job: JobRecord { bytes_done: 7, ..update.clone() },
        term: LeaderTerm::new(0, NodeId(0)),
    };
    for _ in 0..2 {
        assert_eq!(meta.run(put.clone()), now(1, JobState::Paused));
        let lines: Vec<_> =
            job(&meta, 1).log.into_iter().map(|(_, line)| line.to_string()).collect();
        assert_eq!(
            lines,
            ["line 0", "line 1", "line 2", "paused"],
            "nothing is lost or duplicated"
        );
    }
    let record = job(&meta, 1);
    assert_eq!((record.kind, record.node, record.bytes_done), (JobKind::Drain, Some(TWO), 7));

    update.log = (0..30).map(|at| (1_000_000 + at, JobNote::Text("late".to_owned()))).collect();
    meta.run(Command::JobPut { job: update.clone(), term: LeaderTerm::new(0, NodeId(0)) });
    assert_eq!((job(&meta, 1).log.len(), job(&meta, 1).log[0].0), (JOB_LOG_LINES_MAX, 1_000_010));

    update.log = vec![(1, JobNote::Text("x".repeat(501)))];
    assert_eq!(
        code(&meta.run(Command::JobPut { job: update, term: LeaderTerm::new(0, NodeId(0)) })),
        Some(ErrorCode::Invalid)
    );
}
