//! One of three voters is restored from an image (JRN-5). The tests of `vsd-meta` try many more orders of events.

use vs_tests::{
    Cluster,
    line::{must, vsctl},
    program::vsd,
    storage::Video,
    system_disk::Image,
    wait::poll_slowly,
};

use crate::recovery::support::store;

const WITNESS: usize = 0;
const RESTORED: usize = 1;
const LAGGING: usize = 2;

/// Stores a video that neither the image nor the lagging node has, and stops all nodes.
fn store_after_an_image(cluster: &mut Cluster) -> (Image, Video) {
    cluster.await_voters();
    cluster.terminate(RESTORED);
    let image = Image::take(cluster.node(RESTORED));
    cluster.restart(RESTORED);

    cluster.terminate(LAGGING);
    let _ = cluster.await_leader_among(&[WITNESS, RESTORED]);
    let video = store(cluster.tools(WITNESS), 1);
    for at in [WITNESS, RESTORED] {
        must(cluster.tools(at), "ls");
    }

    // A node completes its journal when it stops.
    cluster.terminate(RESTORED);
    cluster.kill(WITNESS);
    (image, video)
}

#[test]
fn a_voter_with_an_old_system_disk_waits_for_the_node_that_has_the_upload() {
    let mut cluster = Cluster::start(3, &[]);
    let (image, video) = store_after_an_image(&mut cluster);

    image.restore_system_disk(cluster.node(RESTORED));
    cluster.restart_all(&[RESTORED, LAGGING]);
    poll_slowly("the reason for the missing quorum", || {
        let listed = vsctl(cluster.tools(LAGGING), "ls");
        assert_ne!(listed.code, 0, "the two nodes have elected a leader");
        listed.err.contains("was rolled back, and does not vote").then_some(())
    });

    cluster.terminate(RESTORED);
    let forced =
        vsd(&["recover", "--force-new-cluster", "--dry-run"], &cluster.node(RESTORED).data_dir());
    forced.exits(6).says(&["was rolled back", "--from-disks"]);

    cluster.restart_all(&[WITNESS, RESTORED]);
    let _ = cluster.await_leader();
    poll_slowly("the restored node to catch up", || {
        (vsctl(cluster.tools(RESTORED), "ls").code == 0).then_some(())
    });
    cluster.assert_replicas_agree();

    // The restored node votes again, or there would be no quorum now.
    cluster.kill(WITNESS);
    let _ = cluster.await_leader_among(&[RESTORED, LAGGING]);
    video.assert_downloads(cluster.tools(RESTORED), &[]);
}

/// Follows `operate/disaster-recovery.md#two-histories`.
#[test]
fn the_upload_that_a_restored_machine_has_undone_is_reported_and_can_be_rescued() {
    let mut cluster = Cluster::start(3, &[]);
    let (image, video) = store_after_an_image(&mut cluster);

    image.restore_machine(cluster.node(RESTORED));
    cluster.restart_all(&[RESTORED, LAGGING]);
    let _ = cluster.await_leader_among(&[RESTORED, LAGGING]);
    let majority = &cluster.tools(LAGGING).clone();
    let later = store(majority, 2);

    cluster.restart(WITNESS);
    let status = poll_slowly("the report", || {
        let status = vsctl(majority, "status").out();
        status.contains("two histories: n1").then_some(status)
    });
    assert!(!status.contains("node rm n1"), "{status}");

    let forked = &cluster.tools(WITNESS).clone();
    vsctl(forked, "ls").exits(7).says(&["two histories", "do not rejoin"]);
    cluster.terminate(WITNESS);
    let rejoin = ["rejoin", majority.endpoint()];
    cluster.node(WITNESS).vsd(&rejoin).exits(12).says(&["--accept-loss"]);
    cluster.restart(WITNESS);

    let backup = cluster.work_dir().join("other-history").display().to_string();
    must(forked, &format!("backup create {backup} --stale"));
    must(majority, &format!("backup restore {backup} --yes"));

    cluster.terminate(WITNESS);
    cluster.node(WITNESS).vsd(&[&rejoin[..], &["--accept-loss"]].concat()).ok();
    cluster.restart(WITNESS);
    video.assert_downloads(forked, &[]);
    later.assert_downloads(forked, &[]);
}
