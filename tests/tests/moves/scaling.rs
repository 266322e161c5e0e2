//! A cluster that grows and shrinks while a video is downloaded: as many bytes move as planned, and
//! no download fails.

use std::{
    sync::atomic::{AtomicBool, AtomicU64},
    thread,
};

use vs_tests::{
    Cluster, Tools,
    load::{StopOnDrop, await_progress, repeat},
    storage::{
        Video, await_collected, await_healthy, await_rebalanced, chunk_count, generate, layout,
        moved_bytes, plan_layout,
    },
    wait::poll_slowly,
};

const VIDEO_BYTES: u64 = 24 << 20;
/// Most moved bytes, in percent of the planned ones.
const MOVED_PERCENT_MAX: u64 = 110;

fn store(cluster: &Cluster, number: u64, scheme: &str) -> Video {
    generate(cluster, &cluster.any_node(), number, VIDEO_BYTES, &["--redundancy", scheme])
}

/// Changes the layout, which must move the planned bytes.
fn change(cluster: &mut Cluster, plan: &[&str], act: impl FnOnce(&mut Cluster, &Tools)) {
    let tools = cluster.any_node();
    // A chunk that returns to a node which still has it would count as planned, but not as moved.
    await_collected(cluster, &tools);

    let planned = plan_layout(&tools, plan)["bytes"].as_u64().expect("bytes are a number");
    let before = layout(&tools).epoch.0;
    let moved_before = moved_bytes(cluster);
    act(cluster, &tools);
    await_rebalanced(&tools, before + 1);
    let bytes = moved_bytes(cluster) - moved_before;
    assert!(
        bytes * 100 <= planned * MOVED_PERCENT_MAX,
        "{plan:?} moved {bytes} bytes; planned: {planned}"
    );
    assert!(planned == 0 || bytes > 0, "{plan:?} moved nothing; planned: {planned} bytes");
}

#[test]
fn a_node_comes_and_goes_while_a_video_is_downloaded() {
    let mut cluster = Cluster::start(3, &[]);
    let tools = cluster.any_node();
    tools.configure(&[("drop.delay", "1s"), ("repair.rate", "1GiB/s")]);
    let video = generate(&cluster, &tools, 1, VIDEO_BYTES / 4, &["--redundancy", "replicate:3"]);

    let viewer = tools.other_user("viewer");
    let is_stopped = AtomicBool::new(false);
    let downloads = AtomicU64::new(0);
    thread::scope(|scope| {
        let stop = StopOnDrop(&is_stopped);
        let threads =
            [scope
                .spawn(repeat(&is_stopped, &downloads, |_| video.assert_downloads(&viewer, &[])))];

        change(&mut cluster, &["--add", "default"], |cluster, _| _ = cluster.add());
        let added = cluster.id(3, 0).expect("the node is listed");
        change(&mut cluster, &["--rm", &added], |_, tools| {
            tools.vsctl(&["node", "rm", &added, "--yes"]).ok();
        });
        assert_eq!(cluster.state(&added, 0).as_deref(), Some("out"));

        await_progress(&[&downloads], &threads);
        drop(stop);
        threads.into_iter().for_each(|thread| thread.join().expect("every download succeeded"));
    });
    cluster.assert_raft_safety();
}

#[test]
#[ignore = "takes minutes; run by `make long`"]
fn a_cluster_grows_and_shrinks_while_a_video_is_downloaded() {
    let mut cluster = Cluster::start(3, &[]);
    let tools = cluster.any_node();
    tools.configure(&[("drop.delay", "1s"), ("repair.rate", "1GiB/s")]);
    let replicated = store(&cluster, 1, "replicate:3");

    let viewer = tools.other_user("viewer");
    let is_stopped = AtomicBool::new(false);
    let downloads = AtomicU64::new(0);
    thread::scope(|scope| {
        let stop = StopOnDrop(&is_stopped);
        let threads = [scope
            .spawn(repeat(&is_stopped, &downloads, |_| replicated.assert_downloads(&viewer, &[])))];
        for _ in 4..=6 {
            change(&mut cluster, &["--add", "default"], |cluster, _| _ = cluster.add());
            await_progress(&[&downloads], &threads);
        }

        let striped = store(&cluster, 2, "erasure");
        let id = |at: usize| cluster.id(at, 0).expect("the node is listed");
        let [weighed, drained, removed] = [3, 4, 5].map(id);
        let half = format!("{weighed}=0.5");
        change(&mut cluster, &["--weight", &half], |_, tools| {
            tools.vsctl(&["node", "set", &weighed, "--weight", "0.5"]).ok();
        });

        change(&mut cluster, &["--drain", &drained], |_, tools| {
            tools.vsctl(&["node", "drain", &drained]).ok();
        });
        assert_eq!(cluster.state(&drained, 0).as_deref(), Some("draining"));
        poll_slowly("the drained node to be empty", || {
            (chunk_count(&cluster, &[4]) == 0).then_some(())
        });
        let refused = tools.vsctl(&["node", "drain", &removed]);
        assert_eq!(refused.code, 11, "stripes need five nodes: {refused}");

        change(&mut cluster, &["--undrain", &drained], |_, tools| {
            tools.vsctl(&["node", "undrain", &drained]).ok();
        });
        change(&mut cluster, &["--rm", &removed], |_, tools| {
            tools.vsctl(&["node", "rm", &removed, "--yes"]).ok();
        });
        assert_eq!(cluster.state(&removed, 0).as_deref(), Some("out"));

        await_healthy(&tools, &[&replicated, &striped]);
        striped.assert_reads(&tools);
        await_progress(&[&downloads], &threads);
        drop(stop);
        threads.into_iter().for_each(|thread| thread.join().expect("every download succeeded"));
    });

    replicated.assert_plays(&tools, &[]);
    cluster.assert_raft_safety();
}
