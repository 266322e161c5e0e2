//! Adding and removing tracks, and encode jobs: rules by example, and their commands for random
//! histories.

use proptest::prelude::*;
use vs_core::{id::JobId, state::NodeState};

use super::{invariant::all, *};
use crate::{
    gc::needed::{NeededChunks, NodeRetention},
    meta::table::{
        JOBS_ENDED_MAX, JobKind, JobRecord, JobState, LeaderTerm, Reason, SettingName,
        parts::{IndexPages, Parts},
    },
    repair::plan::target_layout,
};

/// The first of each in [`with_video`].
pub(crate) const ASSET: AssetId = AssetId(1);
pub(crate) const JOB: JobId = JobId(1);

#[derive(Clone, Debug)]
pub(crate) enum TrackAct {
    Request { names: Vec<&'static str>, is_automatic: bool },
    Begin { node: u64, has_job: bool },
    Renew { behind: u64 },
    Write { name: &'static str, content: u8, behind: u64, commits: bool },
    Abort { behind: u64, fails: bool },
    Remove { name: &'static str },
    Piece { name: &'static str, act: pieces::PieceAct },
}

pub(crate) fn track_act() -> impl Strategy<Value = TrackAct> {
    let name = || prop::sample::select(vec!["360p", "360p", "720p", "720p", "v0", ORIGINAL_TRACK]);
    let behind = || prop_oneof![6 => Just(0u64), 1 => Just(1)];
    prop_oneof![
        3 => (prop::sample::subsequence(vec!["360p", "720p"], 1..=2), any::<bool>())
            .prop_map(|(names, is_automatic)| TrackAct::Request { names, is_automatic }),
        5 => (1u64..=2, prop::bool::weighted(0.8)).prop_map(|(node, has_job)| TrackAct::Begin { node, has_job }),
        1 => behind().prop_map(|behind| TrackAct::Renew { behind }),
        6 => (name(), 1u8..=3, behind(), prop::bool::weighted(0.85))
            .prop_map(|(name, content, behind, commits)| TrackAct::Write { name, content, behind, commits }),
        1 => (behind(), any::<bool>()).prop_map(|(behind, fails)| TrackAct::Abort { behind, fails }),
        3 => name().prop_map(|name| TrackAct::Remove { name }),
        9 => (name(), pieces::piece_act()).prop_map(|(name, act)| TrackAct::Piece { name, act }),
        1 => pieces::piece_act().prop_map(|act| TrackAct::Piece { name: "360p-quick", act }),
    ]
}

/// The commands of an act, for the first finished asset if there is one.
pub(crate) fn commands(view: View<'_>, act: &TrackAct) -> Vec<Command> {
    let known = view.assets(None, 100).expect("readable");
    let Some(record) = leader::pick(&known, 0, AssetRecord::is_finished) else { return vec![] };
    let asset = record.id;
    let ballot = record.ballot;
    let version = |behind| Version(record.highest_version.0 - behind);

    let one = match *act {
        TrackAct::Request { ref names, is_automatic } => request(asset, names, is_automatic),
        TrackAct::Begin { node, has_job } => {
            let job = view
                .jobs(None, 999)
                .expect("readable")
                .into_iter()
                .rfind(|job| job.kind == JobKind::Encode);
            Command::TrackBegin {
                asset,
                node: NodeId(node),
                job: job.filter(|_| has_job).map(|job| job.id),
            }
        }
        TrackAct::Renew { behind } => {
            Command::TrackRenew { asset, version: version(behind), bytes_done: 1, bytes_total: 2 }
        }
        TrackAct::Write { name, content, behind, commits } => {
            let version = version(behind);
            let part = random::written(view, asset, name, 0, content);
            let put = Command::PartPut { asset, version, ballot, part: part.encode().0 };
            let track = Box::new(track_of(name, ballot, &[part], content));
            return [put]
                .into_iter()
                .chain(commits.then_some(Command::TrackCommit { asset, version, track }))
                .collect();
        }
        TrackAct::Abort { behind, fails } => Command::TrackAbort {
            asset,
            version: version(behind),
            failure: fails.then(|| "no".to_owned()),
        },
        TrackAct::Piece { name, act } => return pieces::commands(view, record, name, act),
        TrackAct::Remove { name } => Command::TrackRemove { asset, track: name.to_owned() },
    };
    vec![one]
}

/// An upgraded cluster of five nodes with one video, of which a replica is missing.
pub(crate) fn with_video() -> TestMeta {
    let mut meta = upgrade::upgraded();
    for key in 2..=5 {
        meta.run(Command::NodeJoin { key: Uuid::from_u128(key), spec: upgrade::new_spec() });
    }
    meta.set_layout(&[1, 2, 3, 4, 5]);
    assert_eq!(meta.upload(1, 1), ASSET);
    meta
}

/// The same, while n1 writes version 2 for a job of two renditions.
fn encoding() -> TestMeta {
    let mut meta = with_video();
    accept(&mut meta, [request(ASSET, &["360p", "720p"], true), take(1)]);
    meta
}

pub(crate) fn request(asset: AssetId, names: &[&str], is_automatic: bool) -> Command {
    Command::EncodeRequest {
        asset,
        renditions: names.iter().map(|&name| name.to_owned()).collect(),
        is_automatic,
    }
}

fn take(node: u64) -> Command {
    Command::TrackBegin { asset: ASSET, node: NodeId(node), job: Some(JOB) }
}

fn renew(version: u64) -> Command {
    Command::TrackRenew { asset: ASSET, version: Version(version), bytes_done: 1, bytes_total: 2 }
}

fn abort(version: u64, failure: Option<&str>) -> Command {
    Command::TrackAbort {
        asset: ASSET,
        version: Version(version),
        failure: failure.map(str::to_owned),
    }
}

pub(crate) fn remove(name: &str) -> Command {
    Command::TrackRemove { asset: ASSET, track: name.to_owned() }
}

pub(crate) fn control(action: JobAction) -> Command {
    Command::JobControl { job: JOB, action }
}

fn placed(version: u64, epoch: u64) -> Command {
    Command::AssetPlaced {
        asset: ASSET,
        version: Version(version),
        epoch: Epoch(epoch),
        term: LeaderTerm::new(0, NodeId(0)),
        pieces_added: 0,
    }
}

/// Part, index and commit of a track. From content 2 on, a replica is on the handoff node n4.
fn write(meta: &TestMeta, name: &'static str, content: u8) -> Vec<Command> {
    let mut all =
        commands(meta.view(), &TrackAct::Write { name, content, behind: 0, commits: true });
    all.insert(1, upgrade::index_put(ASSET, content_hash(content)));
    all
}

fn add(meta: &mut TestMeta, name: &'static str, content: u8) {
    let all = write(meta, name, content);
    accept(meta, all);
}

#[track_caller]
pub(crate) fn accept(meta: &mut TestMeta, commands: impl IntoIterator<Item = Command>) {
    for command in commands {
        let answer = meta.run(command.clone());
        assert_eq!(code(&answer), None, "{command:?}: {answer:?}");
        invariant::check(&meta.tables);
    }
}

#[track_caller]
pub(crate) fn refuse(meta: &mut TestMeta, command: Command, reason: Reason) {
    assert_eq!(meta.run(command), Response::Rejected(reason.into()));
}

pub(crate) fn job_state(meta: &TestMeta) -> JobState {
    meta.view().job(JOB).expect("readable").expect("known").state
}

pub(crate) fn needed(meta: &TestMeta, node: u64) -> NeededChunks {
    NodeRetention::new(meta.view(), NodeId(node))
        .and_then(|node| node.needed_chunks(ASSET))
        .expect("readable")
}

fn only(contents: &[u8]) -> NeededChunks {
    NeededChunks::Only(contents.iter().map(|&content| Hash::of(&[content; 10])).collect())
}

#[test]
fn nothing_new_is_stored_before_the_upgrade() {
    let mut meta = TestMeta::new();
    meta.upload(1, 1);
    upgrade::upgrade_node(&mut meta, 1);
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
fn chunks_are_kept_from_the_begin_of_a_track_until_its_removal() {
    let mut meta = encoding();
    let old = meta.asset(ASSET).tracks;
    assert_eq!(needed(&meta, 5), NeededChunks::All);
    let first = write(&meta, "360p", 2);
    accept(&mut meta, first.clone());
    assert_eq!([1, 4, 5].map(|node| needed(&meta, node)), [only(&[1, 2]), only(&[2]), only(&[])]);
    refuse(
        &mut meta,
        placed(1, 2),
        Reason::OtherVersion { asset: ASSET, current: Version(2), version: Version(1) },
    );

    accept(&mut meta, [take(2)]);
    let before = meta.tables.clone();
    accept(&mut meta, first);
    assert_eq!(meta.tables, before, "a retry leaves the next writer alone");
    refuse(&mut meta, remove("360p"), Reason::VersionPending { asset: ASSET, version: Version(3) });
    add(&mut meta, "720p", 2);
    assert_eq!(job_state(&meta), JobState::Done);

    accept(&mut meta, [remove("360p")]);
    meta.housekeep(1);
    assert_eq!(
        (needed(&meta, 1), all::<IndexPages>(&meta.tables).len()),
        (only(&[1, 2]), 1),
        "720p shares both"
    );
    accept(&mut meta, [remove("720p"), placed(5, 2)]);
    meta.housekeep(1);
    assert_eq!([1, 4].map(|node| needed(&meta, node)), [only(&[1]), only(&[])]);
    assert_eq!((all::<Parts>(&meta.tables).len(), all::<IndexPages>(&meta.tables).len()), (3, 0));
    assert_eq!(meta.asset(ASSET).tracks, old);
    assert_eq!(
        meta.run(request(ASSET, &["360p"], true)),
        Response::Done,
        "a removed rendition stays away"
    );
    for name in [ORIGINAL_TRACK, "v0"] {
        refuse(&mut meta, remove(name), Reason::TrackNeeded { track: name.to_owned() });
    }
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
fn another_worker_takes_over_once_the_lease_has_ended() {
    let mut meta = encoding();
    for _ in 0..2 {
        accept(&mut meta, [renew(2)]);
        meta.advance_ms(SettingName::UploadLease.default_value());
        refuse(&mut meta, take(2), Reason::VersionPending { asset: ASSET, version: Version(2) });
    }
    meta.advance_ms(1);
    accept(&mut meta, [take(2), renew(3), Command::VideoPurge { video: video_id(1) }]);
    assert_eq!((job_state(&meta), needed(&meta, 1)), (JobState::Cancelled, NeededChunks::Nothing));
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
fn an_encoding_does_not_wait_for_a_move_that_repair_will_not_make() {
    let mut meta = with_video();
    let drain = |node| Command::NodeSetDesiredState {
        node: NodeId(node),
        desired_state: DesiredState::Draining,
    };
    accept(&mut meta, [request(ASSET, &["360p"], true), drain(3), drain(4), drain(5)]);
    let layout = desired_layout(meta.view(), Epoch(3), &[1, 2, 3, 4, 5].map(NodeId));
    accept(&mut meta, [Command::LayoutSet { layout }]);
    let layouts = meta.view().layouts_since(Epoch(2), 9).expect("readable");
    let target = target_layout(meta.asset(ASSET).scheme, &layouts, |_| NodeState::Up);
    assert_eq!(
        target.map(|layout| layout.epoch),
        Some(Epoch(2)),
        "three copies do not fit on two nodes"
    );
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
    accept(&mut meta, [upgrade::index_put(ASSET, content_hash(2)), abort(2, None)]);
    meta.housekeep(1);
    assert_eq!(all::<IndexPages>(&meta.tables).len(), 0);
}
