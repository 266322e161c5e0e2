//! Videos survive the loss of any two nodes, of a zone, of a data directory, and damaged replicas
//! (DUR-1, INT-1).

use std::fs;

use nix::sys::signal::Signal;
use tempfile::TempDir;
use vs_tests::{
    Cluster, Node,
    media::{Clip, numbered, repeated_numbered},
    storage::{Video, await_chunk_count, await_healthy, await_repair_idle, flip_bit, list_chunks},
    wait::poll_slowly,
};

/// Enough for several stripes of each track.
const VIDEO_BYTES: u64 = 14 << 20;
const SCHEMES: [&str; 2] = ["replicate:3", "erasure"];

/// A long and a short video of each scheme.
fn store_videos(cluster: &Cluster) -> Vec<Video> {
    let tools = cluster.any_node();
    let mut videos = Vec::new();
    for (number, scheme) in (1..).zip(SCHEMES) {
        let short = numbered(Clip::Standard, number, &cluster.work_dir());
        let long = repeated_numbered(Clip::Standard, VIDEO_BYTES, number, &cluster.work_dir());
        videos.extend(
            [short, long].map(|file| Video::store(&tools, &file, &["--redundancy", scheme])),
        );
    }
    videos
}

fn assert_reads(cluster: &Cluster, videos: &[Video]) {
    let tools = cluster.any_node();
    videos.iter().for_each(|video| video.assert_reads(&tools));
}

#[test]
fn two_of_five_nodes_may_be_lost() {
    assert_survives_losses(&[[0, 1]]);
}

#[test]
#[ignore = "takes minutes; run by `make long`"]
fn any_two_of_five_nodes_may_be_lost() {
    let pairs: Vec<_> =
        (0..5).flat_map(|one| (one + 1..5).map(move |other| [one, other])).collect();
    assert_survives_losses(&pairs);
}

fn assert_survives_losses(pairs: &[[usize; 2]]) {
    let mut cluster = Cluster::start(5, &[]);
    let videos = store_videos(&cluster);
    let tools = cluster.any_node();

    for lost in pairs {
        cluster.kill_all(lost);
        cluster.any_node().await_available();
        assert_reads(&cluster, &videos);
        cluster.restart_all(lost);
    }

    cluster.await_voters();
    await_healthy(&tools, &videos.iter().collect::<Vec<_>>());
    await_repair_idle(&tools);
    cluster.assert_replicas_agree();
    cluster.assert_raft_safety();
}

#[test]
fn a_whole_zone_may_be_lost() {
    assert_survives_losses_of_zones(&[0]);
}

#[test]
#[ignore = "takes minutes; run by `make long`"]
fn any_zone_may_be_lost() {
    assert_survives_losses_of_zones(&[0, 1, 2]);
}

fn assert_survives_losses_of_zones(zones: &[usize]) {
    let zone = |at: usize, node: &mut Node| node.add_setting(&format!("node.zone=z{}", at / 2));
    let mut cluster = Cluster::start_with(6, &[], zone);
    let videos = store_videos(&cluster);

    for zone in zones {
        let lost = [2 * zone, 2 * zone + 1];
        cluster.kill_all(&lost);
        cluster.any_node().await_available();
        assert_reads(&cluster, &videos);
        cluster.restart_all(&lost);
    }
    cluster.assert_raft_safety();
}

/// Every replica on two nodes is damaged: none is returned, and all are found, counted and
/// repaired.
#[test]
fn damaged_chunks_are_found_counted_and_repaired() {
    let mut cluster = Cluster::start(5, &["storage.scrub_rate=1GiB/s"]);
    let videos = store_videos(&cluster);
    await_healthy(&cluster.any_node(), &videos.iter().collect::<Vec<_>>());

    let damaged_nodes = [1, 3];
    let chunks = damaged_nodes.map(|at| list_chunks(cluster.node(at)));
    for (at, chunks) in damaged_nodes.iter().zip(&chunks) {
        assert!(chunks.len() > 10, "{chunks:?}");
        assert_eq!(cluster.terminate(*at), 128 + Signal::SIGTERM as i32);
        chunks
            .iter()
            .for_each(|chunk| flip_bit(cluster.node(*at), chunk).expect("the bit is flipped"));
        cluster.restart(*at);
    }
    cluster.any_node().await_available();
    assert_reads(&cluster, &videos);

    for (at, chunks) in damaged_nodes.iter().zip(&chunks) {
        let node = cluster.node(*at);
        // the damage may be found and repaired by then
        let _ = node.tools().vsctl(&["scrub", "start", "--wait"]);
        poll_slowly("the damaged chunks to be repaired", || {
            let damaged =
                node.tools().vsctl(&["chunk", "ls", "--damaged", "-o", "json"]).ok().json();
            let metrics = node.metrics();
            let none = damaged["items"].as_array().is_some_and(Vec::is_empty);
            (none && metrics["vsd_damaged_chunks"] == 0.0).then_some(())
        });

        let metrics = node.metrics();
        let found = metrics["vsd_scrub_damaged_total"] + metrics["vsd_corrupt_reads_total"];
        assert!(
            found >= f64::from(u32::try_from(chunks.len()).expect("it is small")),
            "{found} of {}",
            chunks.len()
        );
        node.tools().vsctl(&["chunk", "verify", "--all"]).ok();
        assert_eq!(list_chunks(node).len(), chunks.len());
    }

    await_healthy(&cluster.any_node(), &videos.iter().collect::<Vec<_>>());
    assert_reads(&cluster, &videos);
    cluster.assert_raft_safety();
}

#[test]
fn a_replica_or_shard_that_verify_finds_damaged_is_repaired_without_a_scrub() {
    let cluster = Cluster::start(5, &[]);
    let tools = cluster.any_node();
    tools.vsctl(&["scrub", "pause"]).ok();

    for (number, scheme) in (1..).zip(SCHEMES) {
        let file = repeated_numbered(Clip::Standard, VIDEO_BYTES, number, &cluster.work_dir());
        let video = Video::store(&tools, &file, &["--redundancy", scheme]);
        await_healthy(&tools, &[&video]);

        let chunks = tools.items(&["chunk", "ls", &video.id]);
        let picture = chunks.iter().find(|chunk| chunk["track"] == "v0").expect("it has a picture");
        // This asks the node's index, and reads no chunk.
        let copy_on = |node: &Node| {
            let mut copies = list_chunks(node).into_iter();
            copies.find(|copy| copy["hash"] == picture["hash"] && copy["asset"] == picture["asset"])
        };
        let mut nodes = (0..5).map(|at| cluster.node(at));
        let node = nodes.find(|node| copy_on(node).is_some()).expect("a node stores it");
        let damaged = copy_on(node).expect("the node stores it");
        flip_bit(node, &damaged).expect("the bit is flipped");

        tools.vsctl(&["verify", &file.display().to_string()]);
        poll_slowly("the copy to be rewritten", || {
            copy_on(node).filter(|copy| copy["offset"] != damaged["offset"])
        });
        node.tools().vsctl(&["chunk", "verify", "--all"]).ok();
    }
}

#[test]
fn the_chunks_of_a_lost_directory_are_repaired_into_another_one() {
    let home = TempDir::new().expect("a temporary folder is created");
    let dirs = ["a", "b"].map(|name| home.path().join(name));
    dirs.iter().for_each(|dir| fs::create_dir(dir).expect("the folder is created"));
    let two_dirs = 1;
    let mut cluster = Cluster::start_with(3, &[], |at, node| {
        if at == two_dirs {
            node.add_setting(&format!("storage.dirs={},{}", dirs[0].display(), dirs[1].display()));
        }
    });

    let tools = cluster.any_node();
    let video = Video::store(
        &tools,
        &repeated_numbered(Clip::Standard, VIDEO_BYTES, 1, &cluster.work_dir()),
        &[],
    );
    await_healthy(&tools, &[&video]);
    let metrics = cluster.node(two_dirs).metrics();
    let of_dirs: Vec<_> =
        metrics.iter().filter(|(name, _)| name.starts_with("vsd_dir_chunks{")).collect();
    assert!(
        of_dirs.len() == 2 && of_dirs.iter().all(|(_, chunks)| **chunks > 0.0),
        "both directories are used: {of_dirs:?}"
    );

    assert_eq!(cluster.terminate(two_dirs), 128 + Signal::SIGTERM as i32);
    fs::remove_dir_all(&dirs[1])
        .and_then(|()| fs::create_dir(&dirs[1]))
        .expect("the folder is replaced");
    cluster.restart(two_dirs);
    await_healthy(&tools, &[&video]);
    await_chunk_count(&cluster, &[0, 1, 2], video.chunks);

    // The repaired node alone must be able to serve the video.
    cluster.kill_all(&cluster.others(two_dirs));
    video.assert_downloads(cluster.tools(two_dirs), &["--stale"]);
}

/// No intact replica of a chunk is left: this is reported, no wrong bytes are returned, and
/// uploading the file again repairs the video.
#[test]
fn a_lost_chunk_is_reported_and_repaired_by_uploading_the_file_again() {
    let mut cluster = Cluster::start(3, &[]);
    let tools = cluster.any_node();
    let video = Video::store(
        &tools,
        &numbered(Clip::Standard, 1, &cluster.work_dir()),
        &["--title", "Damaged"],
    );
    let other = Video::store(&tools, &numbered(Clip::Standard, 2, &cluster.work_dir()), &[]);
    await_healthy(&tools, &[&video, &other]);
    let asset = tools.show(&video.id)["asset"].clone();
    let of_video =
        |at: usize| list_chunks(cluster.node(at)).into_iter().find(|chunk| chunk["asset"] == asset);
    let hash = of_video(0).expect("the node has a chunk of the video")["hash"].clone();
    for at in 0..3 {
        let chunk = list_chunks(cluster.node(at))
            .into_iter()
            .find(|chunk| chunk["hash"] == hash)
            .expect("every node has a replica");
        assert_eq!(cluster.terminate(at), 128 + Signal::SIGTERM as i32);
        flip_bit(cluster.node(at), &chunk).expect("the bit is flipped");
        cluster.restart(at);
    }
    tools.await_available();
    (0..3).for_each(|at| drop(cluster.tools(at).vsctl(&["scrub", "start", "--wait"])));
    poll_slowly("the lost chunk to be reported", || {
        let output = tools.vsctl(&["status", "-o", "json"]);
        (output.code == 0 && output.json()["notes"].to_string().contains("cannot be rebuilt"))
            .then_some(())
    });
    assert_eq!(tools.show(&video.id)["redundancy"]["missing"], 1);
    other.assert_reads(&tools);
    let copy = video.path.with_extension("copy");
    let copy = copy.to_str().expect("the path is UTF-8");
    let download = tools.vsctl(&["download", "--force", &video.id, copy]);
    let played = tools.vsplay(&[&video.id, "--headless", "--no-clock"]);
    assert!(
        [download.code, played.code].contains(&8),
        "one of them needs the lost chunk: {download} {played}"
    );

    let again = Video::store(&tools, &video.path, &[]);
    assert_eq!((&again.id, &tools.show(&video.id)["title"]), (&video.id, &"Damaged".into()));
    assert_ne!(tools.show(&video.id)["asset"], asset, "it is stored as a new asset");
    await_healthy(&tools, &[&again, &other]);
    again.assert_reads(&tools);
    poll_slowly("the report to end", || {
        let output = tools.vsctl(&["status", "-o", "json"]);
        (output.code == 0 && !output.json()["notes"].to_string().contains("cannot be rebuilt"))
            .then_some(())
    });
    cluster.assert_raft_safety();
}
