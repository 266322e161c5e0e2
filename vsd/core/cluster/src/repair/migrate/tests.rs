use std::sync::Arc;

use futures::executor::block_on;
use vs_core::{
    id::{AssetId, NodeId, UploadId, VideoId},
    layout::Scheme,
    limit::PAGE_ITEMS_MAX,
    state::NodeState,
};
use vsd_core_state::{
    meta::{
        UploadBegin,
        table::{JobKind, JobRecord},
    },
    testing::begin,
};

use super::*;
use crate::{
    cluster::read::ChunkReader,
    repair::{migration_queue::MigrationHistory, shrink_queue::ShrinkHistory, stage::TestCluster},
};

/// A new leader migrates assets for so long.
fn lead(cluster: &TestCluster, secs: u64) -> Vec<Command> {
    cluster.run_leader(|leader| async move { leader.run_migrations().await }, secs)
}

/// The number of refused assets: enough that the first would be due again before the last had its turn.
const REFUSED: u8 = 20;

#[test]
fn failed_migrations_do_not_block_others() {
    let cluster = TestCluster::of(5);
    let videos: Vec<_> = (1..=REFUSED + 1).map(|n| cluster.add_video(n)).collect();
    cluster.set_layout(&[1, 2, 3, 4]);
    cluster.set_condition(5, NodeState::Down);
    for n in 1..=REFUSED {
        cluster.set_copies(n, 5);
    }
    cluster.set_copies(REFUSED + 1, 2);
    let started = |proposed: Vec<Command>, video: AssetId| {
        let begins = |command: &&Command| matches!(command, Command::VersionBegin { asset, .. } if *asset == video);
        proposed.iter().filter(begins).count()
    };
    lead(&cluster, 200);
    let schemes: Vec<_> = videos.iter().map(|video| cluster.asset(*video).scheme).collect();
    let (last, others) = schemes.split_last().expect("there are some");
    assert_eq!(*last, Scheme::Replicate(2));
    assert!(
        others.iter().all(|scheme| *scheme == Scheme::REPLICATED),
        "five copies need the node that is gone"
    );
    assert!(started(lead(&cluster, 400), videos[0]) > 1, "they are tried again");
}

#[test]
fn a_scan_of_several_pages_pauses_between_them_and_misses_no_asset() {
    let cluster = TestCluster::of(5);
    let first = cluster.add_video(1);
    for n in 1..=u128::from(PAGE_ITEMS_MAX) {
        let random = n.to_le_bytes();
        let upload = UploadId::from_random(random);
        let video = VideoId::from_random(random);
        cluster.run(Command::UploadBegin(UploadBegin { upload, video, ..begin(0) }.into()));
    }
    let last = cluster.add_video(2);
    cluster.set_copies(2, 2);
    assert_eq!(lead(&cluster, 0), [], "without a pause, a scan cannot be stopped");

    // work appears in the first page while the second one is worked on
    let leading = cluster.clone();
    let migrate_both = |leader: Arc<Repairer<TestCluster>>| async move {
        let mut memory = MigrationHistory::default();
        leader
            .migrate_one(&mut memory, &mut ShrinkHistory::default())
            .await
            .expect("the last one migrates");
        leading.set_copies(1, 2);
        leader
            .migrate_one(&mut memory, &mut ShrinkHistory::default())
            .await
            .expect("the first one migrates");
    };
    cluster.run_leader(migrate_both, 60);
    assert_eq!([first, last].map(|video| cluster.asset(video).scheme), [Scheme::Replicate(2); 2]);
}

fn migration_jobs(cluster: &TestCluster) -> Vec<JobRecord> {
    cluster.jobs().into_iter().filter(|job| job.kind == JobKind::Migrate).collect()
}

fn commits(command: &Command) -> bool {
    matches!(command, Command::VersionCommit { .. })
}

#[test]
fn new_leader_continues_the_same_migration_job_first() {
    for applied in [false, true] {
        let cluster = TestCluster::of(5);
        let videos = [1, 2].map(|n| cluster.add_video(n));
        cluster.set_copies(2, 2);

        cluster.crash_leader_at(commits, applied);
        lead(&cluster, 60);
        let reported = cluster.jobs();
        assert_eq!(
            reported.iter().map(|job| (job.asset, job.state)).collect::<Vec<_>>(),
            [(Some(videos[1]), JobState::Running)]
        );

        cluster.elect_again();
        cluster.set_copies(1, 2);
        let started = lead(&cluster, 60).into_iter().find_map(|command| match command {
            Command::VersionBegin { asset, .. } => Some(asset),
            _ => None,
        });
        assert_eq!(
            started,
            Some(videos[usize::from(!applied)]),
            "what was committed is not begun anew"
        );
        assert_eq!(videos.map(|video| cluster.asset(video).scheme), [Scheme::Replicate(2); 2]);

        let jobs = migration_jobs(&cluster);
        assert_eq!(
            jobs.iter().map(|job| job.asset).collect::<Vec<_>>(),
            [1, 0].map(|video| Some(videos[video]))
        );
        assert!(jobs.iter().all(|job| job.state == JobState::Done), "{jobs:?}");
        assert_eq!(jobs[usize::from(applied)].chunks_done, 2, "none is counted twice");
    }
}

#[test]
fn migration_refused_after_failover_fails_its_job() {
    let cluster = TestCluster::of(5);
    cluster.add_video(1);
    cluster.set_copies(1, 5);
    cluster.crash_leader_at(commits, false);
    lead(&cluster, 60);
    cluster.elect_again();
    cluster.set_layout(&[1, 2, 3, 4]);
    cluster.set_condition(5, NodeState::Down);
    lead(&cluster, 60);
    let jobs = migration_jobs(&cluster);
    assert_eq!((jobs.len(), jobs[0].state), (1, JobState::Failed));
    assert!(
        jobs[0].description.contains("n5 is missing and was not removed"),
        "{}",
        jobs[0].description
    );
}

#[test]
fn pending_version_of_a_dead_leader_is_kept_until_drop_delay() {
    const DROP_DELAY_SECS: u64 = 600;
    let started = || {
        let cluster = TestCluster::of(5);
        let video = cluster.add_video(1);
        cluster.set_copies(1, 2);
        cluster.crash_leader_at(commits, false);
        lead(&cluster, 60);
        let pending = cluster.asset(video).pending.expect("it was begun");
        cluster.set_condition(5, NodeState::Down);
        cluster.elect_again();
        lead(&cluster, DROP_DELAY_SECS / 2);
        assert_eq!(
            cluster.asset(video).pending,
            Some(pending),
            "its copies are wanted for as long as it is pending"
        );
        (cluster, video)
    };
    let is_changed = |cluster: &TestCluster, video| {
        let asset = cluster.asset(video);
        (asset.pending.is_none(), asset.scheme == Scheme::Replicate(2))
    };

    let (cluster, video) = started();
    cluster.set_condition(5, NodeState::Up);
    lead(&cluster, 60);
    assert_eq!(is_changed(&cluster, video), (true, true), "the node is back");

    let (cluster, video) = started();
    cluster.set_layout(&[1, 2, 3, 4]);
    lead(&cluster, 60);
    assert_eq!(is_changed(&cluster, video), (true, true), "it does without the node");

    let (cluster, video) = started();
    cluster.set_copies(1, 3);
    lead(&cluster, 60);
    assert_eq!(is_changed(&cluster, video), (true, false), "nobody wants it any more");

    let (cluster, video) = started();
    lead(&cluster, DROP_DELAY_SECS + 60);
    assert_eq!(is_changed(&cluster, video), (true, false), "it cannot be placed anew for so long");
    assert_eq!(cluster.jobs()[0].state, JobState::Running, "it is still to be done");

    let (cluster, video) = started();
    let urgent = |leader: Arc<Repairer<TestCluster>>| async move {
        leader.has_urgent_repairs.store(true, Relaxed);
        leader.run_migrations().await;
    };
    cluster.run_leader(urgent, 60);
    assert_eq!(is_changed(&cluster, video), (true, false), "other copies come first");
}

#[test]
fn a_chunk_that_belongs_on_this_node_is_confirmed_only_if_some_node_has_it() {
    let cluster = TestCluster::of(3);
    let asset = cluster.asset(cluster.add_video(1));
    let state = cluster.state();
    let reader =
        ChunkReader::new(&cluster, &state.view(), asset.id, asset.scheme, asset.placement_epoch)
            .expect("readable");
    let tracks = Vec::from_iter(&asset.tracks);
    let lists =
        block_on(reader.list_each(asset.version, &tracks)).expect("its parts are committed");

    for (lost_on, is_confirmed) in [(1, true), (2, true), (3, false)] {
        cluster.lose_video(1, NodeId(lost_on));
        assert_eq!(
            block_on(reader.confirm_own_replicas(&lists)).is_ok(),
            is_confirmed,
            "{lost_on}"
        );
    }
}

/// Whether the conversion of a video to two replicas waits before it may write two gigabytes.
fn is_paced(prepare: impl Fn(&TestCluster)) -> bool {
    let cluster = TestCluster::of(3);
    let asset = cluster.add_video(1);
    prepare(&cluster);
    let asset = cluster.asset(asset);

    let convert = async |leader: Arc<Repairer<TestCluster>>| {
        let (context, _) = leader.load_context().await.expect("readable").expect("it leads");
        let goal = Goal::Scheme(Scheme::Replicate(2));
        let begun = leader.begin_migration(&context, asset, goal, new_job(JobKind::Migrate)).await;
        let migration = begun.expect("it is accepted").expect("it leads");
        migration.acquire_quota(1 << 30).await;
        migration.acquire_quota(1 << 30).await;
    };
    cluster.run_leader(convert, 100);
    cluster.now() > Duration::ZERO
}

#[test]
fn only_a_chosen_scheme_exceeds_the_default_rate_and_only_without_viewers() {
    let choose_and_stop_watching = |cluster: &TestCluster| {
        cluster.set_copies(1, 2);
        cluster.end_all_playback();
    };

    assert!(!is_paced(choose_and_stop_watching));
    assert!(is_paced(|cluster| cluster.set_copies(1, 2)));
    assert!(is_paced(TestCluster::end_all_playback));
    assert!(is_paced(|cluster| {
        choose_and_stop_watching(cluster);
        cluster.run(Command::SettingSet { name: SettingName::RepairRate, value: 64 << 20 });
    }));
}
