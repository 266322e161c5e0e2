//! Tests that a survey from the cache finds what one of all assets does, with fewer queries.

use futures::executor::block_on;
use vsd_core_state::{meta::Command, testing::video_id};

use super::*;
use crate::repair::{stage::TestCluster, task::CopyTask};

const TWO_TASKS: TaskLimit = TaskLimit::exactly(2);

/// Returns the survey, and the assets about which nodes were asked for it.
fn survey(cluster: &TestCluster, cache: &mut SurveyCache) -> (Survey, BTreeSet<AssetId>) {
    let state = cluster.state();
    let context = PassContext::capture(cluster, &state).expect("readable").expect("it leads");

    // A survey takes no time here, so the next full one would be due at once.
    cache.full_survey_at = Duration::MAX;
    let survey = block_on(cache.survey(cluster, &context, &state, HashSet::new(), TWO_TASKS, None));
    (survey.expect("readable"), cluster.take_queried())
}

fn assert_as_full_survey(cluster: &TestCluster, cached: &Survey) {
    let (full, _) = survey(cluster, &mut SurveyCache::default());
    let keys = |survey: &Survey| survey.tasks.iter().map(CopyTask::key).collect::<Vec<_>>();
    assert_eq!((&cached.totals, keys(cached)), (&full.totals, keys(&full)));
}

#[test]
fn only_what_has_changed_is_inspected_again() {
    let cluster = TestCluster::of(3);
    let assets = [1, 2, 3].map(|n| cluster.add_video(n));
    let mut cache = SurveyCache::default();
    assert_eq!(survey(&cluster, &mut cache).1, assets.into());
    assert_eq!(survey(&cluster, &mut cache).1, [].into());

    let new = cluster.add_video(4);
    cluster.run(Command::VideoTrash { video: video_id(1) });
    cluster.run(Command::VideoPurge { video: video_id(1) });
    let (changed, queried) = survey(&cluster, &mut cache);
    assert_eq!(queried, [new].into());
    assert_as_full_survey(&cluster, &changed);

    cluster.set_condition(3, NodeState::Down);
    let (degraded, queried) = survey(&cluster, &mut cache);
    assert_eq!((degraded.totals.degraded, queried.len()), (6, 3));
}

#[test]
fn a_long_repair_goes_by_danger_and_inspects_each_asset_a_few_times() {
    const VIDEOS: u8 = 40;
    let cluster = TestCluster::of(3);
    let assets: Vec<_> = (1..=VIDEOS).map(|n| cluster.add_video(n)).collect();
    for n in 1..=VIDEOS {
        cluster.lose_video(n, NodeId(3));
    }
    cluster.lose_video(30, NodeId(2));

    let mut cache = SurveyCache::default();
    let mut repaired = Vec::new();
    let mut inspections = 0;
    loop {
        let (pass, queried) = survey(&cluster, &mut cache);
        inspections += queried.len();
        assert_as_full_survey(&cluster, &pass);
        let Some(first) = pass.tasks.first() else { break };
        repaired.push(first.asset);

        let context = PassContext::capture(&cluster, &cluster.state()).expect("readable");
        for task in &pass.tasks {
            let done = block_on(task.run(&cluster, context.as_ref().expect("it leads")));
            assert!(done.error.is_none());
        }
        cluster.take_queried();
    }

    assert_eq!((repaired[0], repaired.len()), (assets[29], assets.len()));
    assert!(inspections <= 3 * assets.len(), "{inspections}");
}
