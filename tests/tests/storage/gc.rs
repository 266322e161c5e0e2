//! Garbage collection: the chunks of purged videos are deleted, and no others (DUR-2).

use vs_tests::{
    Cluster, Tools,
    media::{Clip, numbered},
    storage::{Video, await_chunk_count, await_healthy, sum_metric},
    wait::{poll_slowly, wait_for},
};

const NODES: [usize; 3] = [0, 1, 2];

/// Three nodes that hold every chunk and collect garbage without delay.
fn cluster() -> (Cluster, Tools) {
    let cluster = Cluster::start(3, &[]);
    let tools = cluster.any_node();
    tools.configure(&[("drop.delay", "1s")]);
    (cluster, tools)
}

fn store(cluster: &Cluster, number: u64) -> Video {
    Video::store(&cluster.any_node(), &numbered(Clip::Standard, number, &cluster.work_dir()), &[])
}

fn purge(tools: &Tools, video: &Video) {
    tools.vsctl(&["video", "purge", &video.id, "--yes"]).ok();
}

/// Waits until every node has completed two passes over its chunks.
fn await_gc_passes(cluster: &Cluster) {
    let passes = || NODES.map(|at| sum_metric(cluster, &[at], "vsd_sweep_passes_total"));
    let before = passes();
    poll_slowly("garbage collection on every node", || {
        passes().iter().zip(before).all(|(now, before)| *now > before + 2.0).then_some(())
    });
}

#[test]
fn the_space_of_a_purged_video_is_reclaimed_on_every_node() {
    let (mut cluster, tools) = cluster();
    let purged = store(&cluster, 1);
    let kept = store(&cluster, 2);
    await_healthy(&tools, &[&purged, &kept]);
    await_chunk_count(&cluster, &NODES, purged.chunks + kept.chunks);

    let used = || NODES.map(|at| sum_metric(&cluster, &[at], "vsd_chunk_bytes"));
    let before = used();
    purge(&tools, &purged);
    await_chunk_count(&cluster, &NODES, kept.chunks);
    for (at, (now, before)) in NODES.iter().zip(used().iter().zip(before)) {
        assert!(*now < before * 0.6, "half of the bytes are deleted: {before} {now}");
        // except the page with each chunk's header
        poll_slowly("the disk space to be reclaimed", || {
            (sum_metric(&cluster, &[*at], "vsd_punched_bytes_total") > 0.9 * (before - now))
                .then_some(())
        });
    }

    poll_slowly("the nodes to report it", || {
        let listed = cluster.list_nodes(0)?;
        listed.iter().all(|node| node["chunks"] == kept.chunks).then_some(())
    });
    kept.assert_reads(&tools);

    purge(&tools, &kept);
    await_chunk_count(&cluster, &NODES, 0);
    cluster.assert_raft_safety();
}

#[test]
fn chunks_that_another_video_uses_are_kept() {
    let (mut cluster, tools) = cluster();
    let video = store(&cluster, 1);
    let other = Video::store(&tools, &video.path, &["--on-duplicate", "new"]);
    assert_ne!(video.id, other.id);
    assert_eq!(tools.show(&video.id)["asset"], tools.show(&other.id)["asset"]);
    await_chunk_count(&cluster, &NODES, video.chunks);
    await_gc_passes(&cluster);
    let deleted = || sum_metric(&cluster, &NODES, "vsd_sweep_dropped_total");
    let before = deleted();
    purge(&tools, &video);
    await_gc_passes(&cluster);
    assert_eq!(deleted(), before, "all chunks are still used");
    await_chunk_count(&cluster, &NODES, video.chunks);
    other.assert_reads(&tools);
    purge(&tools, &other);
    await_chunk_count(&cluster, &NODES, 0);
    cluster.assert_raft_safety();
}

/// A video in the trash is restored. A purged one is stored as a new video, at whatever point
/// garbage collection is.
#[test]
fn a_removed_file_can_be_uploaded_again_at_any_time() {
    let (mut cluster, tools) = cluster();
    let mut video = store(&cluster, 1);
    tools.vsctl(&["rm", &video.id]).ok();
    await_gc_passes(&cluster);
    let again = Video::store(&tools, &video.path, &[]);
    assert_eq!(again.id, video.id, "it was in the trash");
    await_chunk_count(&cluster, &NODES, video.chunks);
    again.assert_reads(&tools);

    let deleted = || sum_metric(&cluster, &NODES, "vsd_sweep_dropped_total");
    for waits in [false, true, false] {
        let before = deleted();
        purge(&tools, &video);
        if waits {
            wait_for("garbage collection to begin", || (deleted() > before).then_some(()));
        }
        let new = Video::store(&tools, &video.path, &[]);
        assert_ne!(new.id, video.id, "a purged video does not return");
        await_gc_passes(&cluster);
        await_chunk_count(&cluster, &NODES, new.chunks);
        new.assert_reads(&tools);
        video = new;
    }
    cluster.assert_raft_safety();
}

#[test]
fn concurrent_uploads_of_the_same_file_create_one_video() {
    let (mut cluster, tools) = cluster();
    let path = numbered(Clip::Heavy, 1, &cluster.work_dir());
    let users = [0, 1, 2].map(|at| cluster.tools(at).other_user(&format!("user {at}")));
    let ids: Vec<_> = std::thread::scope(|scope| {
        let uploading = users.each_ref().map(|user| scope.spawn(|| user.upload(&path, &[]).id));
        uploading.into_iter().map(|upload| upload.join().expect("the upload succeeds")).collect()
    });
    assert!(ids.iter().all(|id| *id == ids[0]), "{ids:?}");
    assert_eq!(tools.ls(&[]).len(), 1);
    let video = Video::store(&tools, &path, &[]);
    await_healthy(&tools, &[&video]);
    await_chunk_count(&cluster, &NODES, video.chunks);
    await_gc_passes(&cluster);
    await_chunk_count(&cluster, &NODES, video.chunks);
    video.assert_reads(&tools);
    cluster.assert_raft_safety();
}
