//! Adding and removing tracks, and encode jobs: rules by example, and their commands for random
//! histories.

use vs_core::id::{JobId, NodeId, Version};

use crate::{
    meta::{
        Command, JobAction,
        table::{
            JOBS_ENDED_MAX, JobKind, JobRecord, JobState, LeaderTerm, Reason, Response,
            parts::{IndexPages, Parts},
        },
    },
    testing::{
        TestMeta, code, content_hash, index_put,
        invariant::all,
        tracks::{
            ASSET, accept, add, control, encoding, job_state, placed, refuse, remove, renew,
            request, take, write,
        },
        video_id,
    },
};

fn abort(version: u64, failure: Option<&str>) -> Command {
    Command::TrackAbort {
        asset: ASSET,
        version: Version(version),
        failure: failure.map(str::to_owned),
    }
}

#[test]
fn nothing_new_is_stored_before_the_upgrade() {
    let mut meta = TestMeta::at_version(3);
    meta.upload(1, 1);
    let viewed = |meta: &mut TestMeta, version| {
        accept(
            meta,
            [Command::Upgrade { version }, Command::ViewsAdd { counts: [(video_id(1), 1)].into() }],
        );
        meta.view().video(video_id(1)).expect("readable").expect("listed").viewed_ms
    };
    assert_eq!(viewed(&mut meta, 6), None);
    for command in [request(ASSET, &["360p"], true), take(1), remove("v0")] {
        refuse(&mut meta, command, Reason::UpgradeUnfinished);
    }
    assert!(viewed(&mut meta, 7).is_some());
}

#[test]
fn a_writer_that_was_stopped_is_fenced() {
    let asset = ASSET;
    let version = Version(2);
    for (stop, state) in [
        (control(JobAction::Pause), JobState::Paused),
        (control(JobAction::Cancel), JobState::Cancelled),
        (abort(2, None), JobState::Waiting),
        (abort(2, Some("no")), JobState::Failed),
        (
            Command::VersionAbort { asset, version, term: LeaderTerm::new(0, NodeId(0)) },
            JobState::Waiting,
        ),
        // it has restarted
        (take(1), JobState::Running),
    ] {
        let mut meta = encoding();
        let late = write(&meta, "360p", 2);
        accept(&mut meta, [late[0].clone(), stop]);

        for command in [late[0].clone(), late[2].clone(), renew(2), abort(2, Some("late"))] {
            refuse(&mut meta, command, Reason::VersionNotPending { asset, version });
        }

        meta.housekeep(1);
        assert_eq!(
            (job_state(&meta), all::<Parts>(&meta.tables).len(), meta.asset(asset).handoffs),
            (state, 3, 0)
        );

        // Another attempt can still add the track.
        let again =
            meta.run(control(if state.is_over() { JobAction::Retry } else { JobAction::Resume }));
        let Response::Job { id, .. } = again else { panic!("{again:?}") };
        accept(&mut meta, [Command::TrackBegin { asset, node: NodeId(1), job: Some(id) }]);
        add(&mut meta, "360p", 3);
    }
}

#[test]
fn an_encoding_gives_way_to_a_move() {
    let mut meta = encoding();
    meta.set_layout(&[5, 4, 3, 2, 1]);
    refuse(&mut meta, renew(2), Reason::AssetMoving { asset: ASSET });
    // after the move, the old misplaced rows have to go first
    for step in [abort(2, None), placed(1, 3)] {
        accept(&mut meta, [step]);
        refuse(&mut meta, take(1), Reason::AssetMoving { asset: ASSET });
    }
    meta.housekeep(1);
    accept(&mut meta, [take(1)]);
}

#[test]
fn cancelling_a_migration_leaves_a_new_track_alone() {
    let mut meta = encoding();
    let job =
        JobRecord { asset: Some(ASSET), ..JobRecord::new(JobKind::Migrate, JobState::Waiting, "") };
    let cancel = Command::JobControl { job: JobId(2), action: JobAction::Cancel };
    accept(
        &mut meta,
        [Command::JobPut { job, term: LeaderTerm::new(0, NodeId(0)) }, cancel, renew(2)],
    );
}

#[test]
fn a_job_can_be_cancelled_after_many_newer_ones_have_ended() {
    let mut meta = encoding();
    for job in (2..).take(JOBS_ENDED_MAX).map(JobId) {
        meta.run(request(ASSET, &["480p"], false));
        assert_eq!(code(&meta.run(Command::JobControl { job, action: JobAction::Cancel })), None);
    }
    accept(&mut meta, [control(JobAction::Cancel)]);
}

#[test]
fn the_index_of_a_track_that_was_never_committed_is_removed() {
    let mut meta = encoding();
    accept(&mut meta, [index_put(ASSET, content_hash(2)), abort(2, None)]);
    meta.housekeep(1);
    assert_eq!(all::<IndexPages>(&meta.tables).len(), 0);
}
