//! Tests that tallies change what nodes are asked, and not what is found.

use futures::executor::block_on;
use proptest::{collection::vec, prelude::*};
use vs_core::{id::AssetId, state::NodeState};

use super::*;
use crate::repair::{split_cache::SplitCache, stage::TestCluster, survey::Survey};

/// Returns all that a survey finds of an asset.
fn findings(cluster: &TestCluster, asset: AssetId) -> String {
    findings_with(cluster, asset, &SplitCache::default())
}

fn findings_with(cluster: &TestCluster, asset: AssetId, splits: &SplitCache) -> String {
    let state = cluster.state();
    let mut context = PassContext::capture(cluster, &state).expect("readable").expect("it leads");
    context.splits = splits.clone();

    let mut survey = Survey::default();
    let tallied = block_on(tally_asset(cluster, &context, &state, asset)).expect("readable");
    let report =
        block_on(survey.inspect(cluster, &context, &state, asset, tallied)).expect("readable");

    let writes = Vec::from_iter(survey.tasks.drain(..).map(|task| (task.key(), task.writes)));
    format!("{report:?} {survey:?} {writes:?}")
}

#[test]
fn no_chunk_of_a_whole_asset_is_asked_for() {
    let cluster = TestCluster::of(5);
    let asset = cluster.add_video(1);
    cluster.collect_garbage(asset);

    findings(&cluster, asset);
    assert_eq!(cluster.queried_chunks(), 0);
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(48))]

    #[test]
    fn tallies_find_what_asking_for_each_chunk_finds(
        video in 1_u8..100,
        losers in vec(1_u64..=5, 0..2),
        down in proptest::option::of(2_u64..=5),
        is_layout_smaller: bool,
    ) {
        let cluster = TestCluster::of(5);
        let asset = cluster.add_video(video);
        cluster.collect_garbage(asset);
        for node in losers {
            cluster.lose_video(video, NodeId(node));
        }
        if let Some(node) = down {
            cluster.set_condition(node, NodeState::Down);
        }
        if is_layout_smaller {
            cluster.set_layout(&[1, 2, 3, 4]);
        }

        let by_tallies = findings(&cluster, asset);
        cluster.refuse_tallies();
        prop_assert_eq!(by_tallies, findings(&cluster, asset));
    }

    #[test]
    fn a_cached_split_finds_what_a_new_one_finds(
        video in 1_u8..100,
        changes in vec((2_u64..=5, 0..4), 1..6),
    ) {
        let cluster = TestCluster::of(5);
        let asset = cluster.add_video(video);
        cluster.collect_garbage(asset);
        let splits = SplitCache::default();

        for (node, change) in changes {
            match change {
                0 => cluster.set_condition(node, NodeState::Down),
                1 => cluster.set_condition(node, NodeState::Up),
                2 => cluster.lose_video(video, NodeId(node)),
                _ => cluster.set_layout(&Vec::from_iter((1..=5).filter(|other| *other != node))),
            }
            prop_assert_eq!(findings_with(&cluster, asset, &splits), findings(&cluster, asset));
        }
    }
}
