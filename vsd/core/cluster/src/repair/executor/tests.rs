//! Tests passes of the leader, and what the status shows after an operator's action.

use futures::executor::block_on;
use vs_core::{id::NodeId, layout::DesiredState};

use super::*;
use crate::repair::stage::TestCluster;

const PAUSE_MOVES: OperatorAction = OperatorAction::Pause(ActionTarget::Moves);

/// The status that the first pass after an action publishes.
fn status_after(action: OperatorAction, cluster: TestCluster) -> RepairStatus {
    let repairer = Repairer::new(cluster);
    block_on(repairer.apply_action(action)).expect("the action is applied");

    repairer.survey_requested.store(false, Relaxed);
    block_on(repairer.run_pass(&mut None)).expect("the pass succeeds");
    repairer.status()
}

#[test]
fn pausing_moves_does_not_show_repair_as_paused() {
    let status = status_after(PAUSE_MOVES, TestCluster::of(3));

    assert_eq!((status.moves.state, status.repair.state), (WorkState::Paused, WorkState::Idle));
}

#[test]
fn a_drain_shows_as_paused_while_moves_are_paused() {
    let cluster = TestCluster::of(4);
    let desired_state = DesiredState::Draining;
    cluster.run(Command::NodeSetDesiredState { node: NodeId(4), desired_state });

    assert_eq!(status_after(PAUSE_MOVES, cluster).moves.state, WorkState::Paused);
}

#[test]
fn a_pass_that_began_before_an_action_leaves_it_in_the_status() {
    let repairer = Repairer::new(TestCluster::of(3));

    block_on(async {
        let (context, state) = repairer.load_context().await?.expect("this node leads");
        let mut term = TermState::new(&context);
        let failed = term.take_recent_failures(Duration::ZERO);
        let survey = term
            .surveys
            .survey(&repairer.host, &context, &state, failed, term.task_limit, None)
            .await?;

        repairer.apply_action(PAUSE_MOVES).await.expect("moves are paused");
        repairer.publish_progress(&mut term, &context, &survey).await
    })
    .expect("the pass succeeds");

    let status = repairer.status();
    assert_eq!(status.moves.state, WorkState::Paused);
    assert!(status.last_pass_at_ms.is_some(), "what the survey found is still published");
}

#[test]
fn repairs_begin_during_a_long_survey_unless_they_are_paused() {
    for (is_paused, expected) in [(false, 2), (true, 0)] {
        let cluster = TestCluster::of(3);
        for n in 1..=64 {
            cluster.add_video(n);
        }
        cluster.lose_video(1, NodeId(3));
        // The second copy waits for the rate limit.
        cluster.allow_sleeps(1);

        let repairer = Repairer::new(cluster);
        let (_, early_results) = block_on(async {
            if is_paused {
                repairer
                    .apply_action(OperatorAction::Pause(ActionTarget::Repair))
                    .await
                    .expect("it pauses");
            }
            let (context, state) =
                repairer.load_context().await.expect("readable").expect("it leads");
            repairer
                .survey_while_copying(&mut TermState::new(&context), &context, &state)
                .await
                .expect("readable")
        });
        assert_eq!(early_results.values().flat_map(|result| &result.written).count(), expected);
    }
}

#[test]
fn no_repair_begins_during_a_survey_after_one_has_failed() {
    let cluster = TestCluster::of(3);
    for n in 1..=64 {
        cluster.add_video(n);
        cluster.lose_video(n, NodeId(3));
    }
    cluster.fail_puts();

    // The rate limit must not be what holds the copies back.
    cluster.allow_sleeps(600);

    let repairer = Repairer::new(cluster);
    let (context, state) = block_on(repairer.load_context()).expect("readable").expect("it leads");
    let mut term = TermState::new(&context);
    let (_, early_results) =
        block_on(repairer.survey_while_copying(&mut term, &context, &state)).expect("readable");

    let attempts = early_results.len();
    assert!((1..=context.concurrency).contains(&attempts), "{attempts} copies were tried");
}

/// Moves 99 videos to a new layout in one pass. Returns how many of them were verified at the same time.
fn max_concurrent_commits(needs_copies: bool) -> usize {
    let cluster = TestCluster::of(3);
    let assets = Vec::from_iter((1..=99).map(|n| cluster.add_video(n)));
    if needs_copies {
        (1..=99).for_each(|n| cluster.lose_video(n, NodeId(3)));
    }
    cluster.set_layout(&[1, 2, 3]);
    cluster.allow_sleeps(600);

    block_on(Repairer::new(cluster.clone()).run_pass(&mut None)).expect("the pass succeeds");

    let epoch = cluster.cluster_view().epoch;
    assert!(assets.iter().all(|asset| cluster.asset(*asset).placement_epoch == epoch));
    cluster.max_assets_tallying()
}

#[test]
fn assets_that_need_no_copy_are_committed_several_at_a_time() {
    assert_eq!(max_concurrent_commits(false), 4);
}

#[test]
fn commits_after_copies_keep_to_the_concurrency_limit() {
    assert_eq!(max_concurrent_commits(true), 4);
}

#[test]
fn verifying_an_asset_that_needs_no_copy_waits_for_the_copies_of_others() {
    // While no time passes, the rate limit holds back the second copy.
    for (secs, is_committed) in [(0, false), (60, true)] {
        let cluster = TestCluster::of(3);
        let [_, whole] = [1, 2].map(|n| cluster.add_video(n));
        cluster.lose_video(1, NodeId(3));
        cluster.set_layout(&[1, 2, 3]);

        cluster.run_leader(
            |repairer| async move {
                repairer.run_pass(&mut None).await.expect("the pass succeeds");
            },
            secs,
        );

        let is_placed = cluster.asset(whole).placement_epoch == cluster.cluster_view().epoch;
        assert_eq!(is_placed, is_committed, "after {secs} s");
    }
}
