//! A follower crashes at every step of a snapshot install.

use super::{
    cluster::{Member, assert_replicas_equal, propose_with_retry, start_three, wait_until},
    *,
};

/// Writes while a node is down, until all other nodes have purged the entries it needs.
async fn purge_log_without(members: &mut [Member], late: usize, from: u64) {
    members[late].stop().await;
    let other = (late + 1) % members.len();
    for n in from..from + 120 {
        propose_with_retry(members[other].meta(), upload_begin(n)).await;
    }
    for (at, member) in members.iter().enumerate() {
        if at != late {
            snapshot(member.meta()).await;
        }
    }
    let leader = metrics(members[other].meta()).current_leader.expect("a leader");
    let leader = members.iter().find(|member| member.node.0 == leader).expect("a member");
    let end = applied(leader.meta());
    wait_until("the log is purged", || purged(leader.meta()) > Some(end - 60)).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn snapshot_install_survives_a_crash_at_any_step() {
    let mut members = start_three().await;
    let late = 2;
    let mut before = None;
    for step in 0..=6 {
        let from = u64::from(step) * 1_000;
        purge_log_without(&mut members, late, from).await;
        members[late].start().await;
        members[late].meta().inner.state.crash_at(step);

        if step < 6 {
            wait_until("the follower crashes during the install", || {
                members[late].meta().fatal_error().is_some()
            })
            .await;
            members[late].stop().await;
            members[late].start().await;
        }

        let has_all = |member: &Member| {
            let state = member.meta().stale().state;
            (from..from + 120)
                .all(|n| state.view().upload(upload_id(n)).expect("readable").is_some())
        };
        wait_until("the follower has caught up", || has_all(&members[late])).await;
        let installed = members[late].meta().inner.state.installed().map(|id| id.index);
        assert!(installed > before, "step {step}: caught up by snapshot: {installed:?}");
        before = installed;
        assert_replicas_equal(&members).await;
    }
}
