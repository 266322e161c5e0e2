//! Jobs, by example.

use vs_core::{
    error::ErrorCode,
    id::{Epoch, JobId, NodeId, Version},
    layout::Scheme,
};

use crate::{
    meta::{
        Command, JobAction,
        table::{JOBS_ENDED_MAX, JOBS_OPEN_MAX, JobRecord, JobState, LeaderTerm, Response},
    },
    testing::{TestMeta, code, job},
};

fn put(meta: &mut TestMeta, job: JobRecord) -> Response {
    meta.run(Command::JobPut { job, term: LeaderTerm::new(0, NodeId(0)) })
}

fn control(meta: &mut TestMeta, id: u64, action: JobAction) -> Response {
    meta.run(Command::JobControl { job: JobId(id), action })
}

fn now(id: u64, state: JobState) -> Response {
    Response::Job { id: JobId(id), state }
}

#[test]
fn only_operators_pause_jobs_and_a_job_ends_once() {
    let mut meta = TestMeta::new();
    assert_eq!(put(&mut meta, job(0, JobState::Running)), now(1, JobState::Running));

    assert_eq!(control(&mut meta, 1, JobAction::Pause), now(1, JobState::Paused));
    assert_eq!(
        put(&mut meta, job(1, JobState::Running)),
        now(1, JobState::Paused),
        "the answer says that it is paused"
    );
    let record = meta.view().job(JobId(1)).expect("readable").expect("known");
    assert_eq!((record.chunks_done, record.state, record.ended_ms), (1, JobState::Paused, None));
    assert!(
        record.began_ms > 0 && record.began_ms < record.updated_ms,
        "set when the commands are applied"
    );

    assert_eq!(control(&mut meta, 1, JobAction::Resume), now(1, JobState::Running));
    assert_eq!(
        put(&mut meta, job(1, JobState::Paused)),
        now(1, JobState::Running),
        "only operators pause jobs"
    );

    assert_eq!(put(&mut meta, job(1, JobState::Done)), now(1, JobState::Done));
    assert_eq!(put(&mut meta, job(1, JobState::Done)), now(1, JobState::Done), "a retry");
    assert!(meta.view().job(JobId(1)).expect("readable").expect("known").ended_ms.is_some());

    // A job that has ended cannot be changed.
    for state in [JobState::Running, JobState::Failed] {
        assert_eq!(code(&put(&mut meta, job(1, state))), Some(ErrorCode::Conflict));
    }
    assert_eq!(code(&control(&mut meta, 1, JobAction::Pause)), Some(ErrorCode::Conflict));

    assert_eq!(code(&control(&mut meta, 2, JobAction::Pause)), Some(ErrorCode::NotFound));
    assert_eq!(code(&put(&mut meta, job(2, JobState::Running))), Some(ErrorCode::NotFound));
    let long = JobRecord { description: "x".repeat(501), ..job(0, JobState::Running) };
    assert_eq!(code(&put(&mut meta, long)), Some(ErrorCode::Invalid));
}

#[test]
fn open_jobs_and_the_newest_ended_ones_are_kept() {
    let mut meta = TestMeta::new();
    put(&mut meta, job(0, JobState::Running));
    for _ in 0..JOBS_ENDED_MAX + 5 {
        put(&mut meta, job(0, JobState::Failed));
    }
    let ids: Vec<_> =
        meta.view().jobs(None, 1_000).expect("readable").iter().map(|job| job.id.0).collect();
    assert_eq!((ids.len(), ids[0], ids[1]), (JOBS_ENDED_MAX + 1, 1, 7));
    assert_eq!(meta.view().jobs(Some(JobId(1)), 1).map(|jobs| jobs[0].id), Ok(JobId(7)));
    for _ in 1..JOBS_OPEN_MAX {
        put(&mut meta, job(0, JobState::Running));
    }
    assert_eq!(code(&put(&mut meta, job(0, JobState::Running))), Some(ErrorCode::Busy));
}

#[test]
fn commands_of_a_replaced_leader_are_fenced() {
    let mut meta = TestMeta::of(5);
    let asset = meta.upload(1, 1);
    put(&mut meta, job(0, JobState::Running));
    meta.set_layout(&[2, 3, 4, 5, 1]);
    let epoch = Epoch(3);
    meta.run(Command::Tick { term: LeaderTerm::new(7, NodeId(2)), elapsed_ms: 1 });
    let before = meta.tables.clone();

    let version = Version(1);
    let next = Version(2);
    let commands = |term| {
        let term = LeaderTerm::new(7, NodeId(term));
        [
            Command::JobPut { job: job(1, JobState::Done), term },
            Command::AssetDamaged { asset, version, damaged: true, term },
            Command::AssetPlaced { asset, version, epoch, term, pieces_added: 0 },
            Command::VersionBegin { asset, scheme: Scheme::ERASURE_CODED, epoch, term },
            Command::VersionCommit { asset, version: next, tracks: vec![], term },
            Command::VersionAbort { asset, version: next, term },
        ]
    };

    for command in commands(1).into_iter().chain(commands(3)) {
        assert_eq!(code(&meta.run(command.clone())), Some(ErrorCode::Fenced), "{command:?}");
    }
    assert_eq!(meta.tables, before);

    for command in commands(2) {
        assert_ne!(code(&meta.run(command.clone())), Some(ErrorCode::Fenced), "{command:?}");
    }
}
