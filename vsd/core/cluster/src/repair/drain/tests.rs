use vs_core::layout::DesiredState;
use vsd_core_state::{
    meta::table::{NodeSpec, Role},
    testing::{desired_layout, spec},
};

use super::*;
use crate::repair::stage::TestCluster;

#[test]
fn refused_node_job_step_is_retried_slowly_and_logged_once() {
    let cluster = TestCluster::of(2);
    cluster.run(Command::NodeSetDesiredState { node: NodeId(1), desired_state: DesiredState::Out });
    let state = cluster.state();
    let epoch = state.view().current_epoch().expect("readable").expect("bootstrapped").next();
    cluster.run(Command::LayoutSet {
        layout: desired_layout(state.view(), epoch, &[1, 2].map(NodeId)),
    });

    // the other node returned with other roles after the removal was accepted
    let roles = |roles| Command::NodeUpdate {
        node: NodeId(2),
        spec: NodeSpec { roles, ..spec() },
        dirs: vec![],
    };
    cluster.run(roles([Role::Storage].into()));

    let removals = |secs| {
        let proposed =
            cluster.run_leader(|leader| async move { leader.run_node_jobs().await }, secs);
        proposed.iter().filter(|command| matches!(command, Command::NodeRemove { .. })).count()
    };

    assert_eq!(removals(95), 4, "each comes with a whole layout");
    let removal = cluster.jobs().pop().expect("it is open");
    let reported = removal
        .log
        .iter()
        .filter(|(_, line)| line.to_string() == "n1 is the last node with the metadata role");
    assert_eq!((reported.count(), removal.state), (1, JobState::Running));

    cluster.run(roles(Role::REGISTERED.into()));
    removals(35);
    assert_eq!(cluster.jobs().pop().map(|job| job.state), Some(JobState::Done));
}
