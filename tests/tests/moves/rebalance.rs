//! Layout changes, one after the other and several at once: no more bytes are moved than the
//! layouts require, and twenty clients go on without an error.

use std::{
    sync::atomic::{AtomicBool, Ordering},
    thread::{self, ScopedJoinHandle},
    time::{Duration, Instant},
};

use vs_core::{group::ChunkGroup, layout::Layout};
use vs_tests::{
    Cluster, Node, Timing, Tools,
    load::{ClientLoad, LoadedVideo, StopOnDrop},
    media::{Clip, repeated_numbered},
    program,
    storage::{
        Video, await_healthy, await_layout_after, await_rebalanced, await_repair_idle,
        bytes_to_move, chunk_count, chunk_groups, generate, jobs, layout, list_chunks, moved_bytes,
        plan_layout,
    },
    wait::poll_slowly,
};

/// Most moved bytes, in percent of those that the layouts require.
const MOVED_PERCENT_MAX: u64 = 110;
/// Most relative error of a new node's share of the bytes.
const SHARE_ERROR_MAX: f64 = 0.15;
/// Six hundred chunks of 30 to 40 KiB. With three replicas a sixth node gets each with a
/// probability of one half, so its share has a standard deviation of 4 %. It is lower for a fourth
/// node, and for two hundred stripes.
const MANY_CHUNKS_BYTES: u64 = 22 << 20;
const VIDEO_BYTES: u64 = 8 << 20;
/// Plays for 48 s.
const LONG_VIDEO_BYTES: u64 = 12 << 20;
/// Five changes must be made within this time.
const CHANGES_TIME_MAX: Duration = Duration::from_secs(60);
/// What the clients must have done before the moves are allowed to be fast.
const READS_MIN: u64 = 40;
const UPLOADS_MIN: u64 = 8;

/// Adds a node to equal ones: it gets its share of each of these videos and of all bytes.
fn add_equal_node(cluster: &mut Cluster, videos: &[&Video]) {
    let tools = cluster.any_node();
    await_healthy(&tools, videos);
    await_repair_idle(&tools);
    let before = layout(&tools);
    let moved_before = moved_bytes(cluster);
    let plan = plan_layout(&tools, &["--add", "default"]);
    let new = cluster.add();
    let after = await_layout_after(&tools, before.epoch.0);
    await_rebalanced(&tools, after.epoch.0);
    let bytes = moved_bytes(cluster) - moved_before;

    let groups_of_videos: Vec<_> =
        videos.iter().map(|video| chunk_groups(&tools, &video.id)).collect();
    let expected: u64 =
        groups_of_videos.iter().map(|groups| bytes_to_move(groups, &before, &after)).sum();
    assert_eq!(plan["bytes"], expected, "the plan has the bytes that the layouts require: {plan}");
    assert_eq!(bytes, expected, "as many bytes were moved");
    let nodes = u32::try_from(cluster.size()).expect("it is small");
    let assert_is_share = |what: &str, stored: u64, of: u64| {
        let share = as_f64(stored) / as_f64(of);
        let error = share * f64::from(nodes) - 1.0;
        eprintln!(
            "node {nodes} got {:.2} % of {what}: {:+.1} % more than its share",
            share * 100.0,
            error * 100.0
        );
        assert!(
            error.abs() <= SHARE_ERROR_MAX,
            "{what}: {stored} of {of} bytes for one of {nodes} nodes"
        );
    };
    let placed_bytes = |groups: &Vec<ChunkGroup>| {
        let all = groups
            .iter()
            .flat_map(|group| group.replica_locations(&after))
            .map(|(_, chunk)| u64::from(chunk.bytes));
        all.sum::<u64>()
    };
    let placed: Vec<_> = groups_of_videos.iter().map(placed_bytes).collect();
    assert_is_share("all bytes", bytes, placed.iter().sum());
    let new_chunks = list_chunks(cluster.node(new));
    for (video, of_video) in videos.iter().zip(&placed) {
        let asset = tools.show(&video.id)["asset"].clone();
        let stored = new_chunks
            .iter()
            .filter(|chunk| chunk["asset"] == asset)
            .filter_map(|chunk| chunk["bytes"].as_u64());
        assert_is_share(&video.scheme(&tools), stored.sum(), *of_video);
        video.assert_plays(&tools, &[]);
    }
}

#[allow(clippy::cast_precision_loss, reason = "less than 2^52 bytes")]
fn as_f64(bytes: u64) -> f64 {
    bytes as f64
}

#[test]
fn a_new_node_gets_an_equal_share() {
    let mut cluster = Cluster::start(3, &[]);
    let tools = cluster.any_node();
    tools.configure(&[("drop.delay", "1s"), ("repair.rate", "1GiB/s")]);
    let store = |cluster: &Cluster, number, scheme| {
        let file = repeated_numbered(Clip::Tiny, MANY_CHUNKS_BYTES, number, &cluster.work_dir());
        Video::store(&tools, &file, &["--redundancy", scheme, "--keep-original=false"])
    };
    let replicated = store(&cluster, 1, "replicate:3");
    add_equal_node(&mut cluster, &[&replicated]);
    add_equal_node(&mut cluster, &[&replicated]);
    let striped = store(&cluster, 2, "erasure");
    add_equal_node(&mut cluster, &[&replicated, &striped]);
    poll_slowly("old replicas to be deleted", || {
        let expected: usize = [&replicated, &striped]
            .iter()
            .flat_map(|video| chunk_groups(&tools, &video.id))
            .map(|g| g.width)
            .sum();
        (chunk_count(&cluster, &cluster.all()) == u64::try_from(expected).expect("the count fits"))
            .then_some(())
    });
    cluster.assert_raft_safety();
}

/// Adds a node, and changes the weight of one, drains one, changes the zone of one and removes one,
/// without waiting for the moves.
fn change_layout_five_times(
    cluster: &mut Cluster,
    tools: &Tools,
    load: &ClientLoad,
    ids: &[String],
) -> Vec<Layout> {
    let [weighed, drained, rezoned, removed] = ids else { panic!("four nodes are changed") };
    let began = Instant::now();
    let mut layouts = vec![layout(tools)];
    let node = |args: &[&str]| drop(tools.vsctl(&[&["node"], args].concat()).ok());
    let mut await_change = || {
        let next = await_layout_after(tools, layouts.last().map_or(0, |layout| layout.epoch.0));
        layouts.push(next);
        load.layout_changes.fetch_add(1, Ordering::SeqCst);
    };

    let _ = cluster.add();
    await_change();
    node(&["set", weighed, "--weight", "0.5"]);
    await_change();
    node(&["drain", drained, "--no-wait"]);
    await_change();
    node(&["set", rezoned, "--zone", "elsewhere"]);
    await_change();
    node(&["rm", removed, "--yes", "--no-wait"]);
    await_change();

    assert!(began.elapsed() < CHANGES_TIME_MAX, "five changes took {:?}", began.elapsed());
    layouts
}

/// The bytes that each layout change required of the videos that were stored by then.
fn expected_bytes(tools: &Tools, load: &ClientLoad, layouts: &[Layout]) -> u64 {
    let of_video = |stored: LoadedVideo| {
        let groups = chunk_groups(tools, &stored.video.id);
        let steps = layouts.windows(2).skip(stored.changes_before);
        steps.map(|step| bytes_to_move(&groups, &step[0], &step[1])).sum::<u64>()
    };
    load.videos().into_iter().map(of_video).sum()
}

#[test]
fn five_layout_changes_within_a_minute_cause_no_client_errors() {
    let mut cluster = Cluster::start_timed(6, Timing::StandardElections, &[]);
    // without the node that will be removed
    let tools = cluster.tools(0).at(&cluster.endpoints()[..5].join(","));
    tools.configure(&[("drop.delay", "1s"), ("repair.rate", "4MiB/s")]);
    let videos = [(1, "replicate:3"), (2, "erasure"), (3, "replicate:3")];
    let videos = videos.map(|(number, scheme)| {
        generate(&cluster, &tools, number, VIDEO_BYTES, &["--redundancy", scheme])
    });
    await_healthy(&tools, &videos.iter().collect::<Vec<_>>());

    let load = ClientLoad::new(&videos);
    let is_stopped = AtomicBool::new(false);
    let work_dir = cluster.work_dir();
    let ids: Vec<_> = [1, 2, 3, 5].map(|at| cluster.id(at, 0).expect("the node is listed")).into();
    let moved_before = moved_bytes(&cluster);

    let layouts = thread::scope(|scope| {
        let stop = StopOnDrop(&is_stopped);
        let clients = load.start(scope, &tools, &work_dir, &is_stopped);
        let layouts = change_layout_five_times(&mut cluster, &tools, &load, &ids);
        poll_slowly("enough reads and uploads", || {
            assert!(
                !clients.iter().any(ScopedJoinHandle::is_finished),
                "a read or an upload failed"
            );
            (load.reads.load(Ordering::SeqCst) >= READS_MIN
                && load.uploads.load(Ordering::SeqCst) >= UPLOADS_MIN)
                .then_some(())
        });

        tools.configure(&[("repair.rate", "1GiB/s")]);
        await_rebalanced(&tools, layouts.last().expect("there is a layout").epoch.0);
        poll_slowly("the node to be removed", || {
            (cluster.state(&ids[3], 0)? == "out").then_some(())
        });
        poll_slowly("the drained node to be empty", || {
            (chunk_count(&cluster, &[2]) == 0).then_some(())
        });

        drop(stop);
        clients.into_iter().for_each(|client| client.join().expect("no read and no upload failed"));
        layouts
    });

    let reads = load.reads.load(Ordering::SeqCst);
    let uploads = load.uploads.load(Ordering::SeqCst);
    let bytes = moved_bytes(&cluster) - moved_before;
    let expected = expected_bytes(&tools, &load, &layouts);
    eprintln!("{reads} reads, {uploads} uploads; {bytes} bytes moved, {expected} required");
    assert!(
        bytes * 100 <= expected * MOVED_PERCENT_MAX,
        "{bytes} bytes moved, {expected} required"
    );

    assert_eq!(cluster.state(&ids[1], 0).as_deref(), Some("draining"));
    let stored: Vec<_> = load.videos().into_iter().map(|stored| stored.video).collect();
    await_healthy(&tools, &stored.iter().collect::<Vec<_>>());
    stored.iter().for_each(|video| video.assert_downloads(&tools, &[]));
    cluster.assert_raft_safety();
}

/// Kills two of the three nodes with metadata, one of them the leader.
fn kill_metadata_quorum(cluster: &mut Cluster) -> [usize; 2] {
    let leader = cluster.await_leader();
    let lost = [leader, (0..3).find(|at| *at != leader).expect("three nodes have metadata")];
    cluster.kill_all(&lost);
    lost
}

#[test]
fn a_player_without_metadata_plays_to_the_end_during_a_migration() {
    let prepare = |at: usize, node: &mut Node| {
        if at >= 3 {
            node.add_setting("node.roles=storage,uploader");
        }
    };
    let mut cluster = Cluster::start_with(5, &[], prepare);
    let tools = cluster.any_node();
    tools.configure(&[("drop.delay", "1s"), ("repair.rate", "512KiB/s")]);
    let video = generate(&cluster, &tools, 1, LONG_VIDEO_BYTES, &["--redundancy", "replicate:3"]);
    await_healthy(&tools, &[&video]);
    tools.vsctl(&["redundancy", "set", &video.id, "erasure"]).ok();
    let migration_is = |done: fn(u64, u64) -> bool| {
        let job = jobs(&tools, "migrate")?.into_iter().next()?;
        done(job["bytes_done"].as_u64()?, job["bytes_total"].as_u64()?).then_some(())
    };
    poll_slowly("the migration to begin", || migration_is(|done, total| done * 10 > total));

    let report = cluster.work_dir().join("report.json");
    let status = cluster.work_dir().join("status.jsonl");
    let mut player = tools.command("vsplay");
    player.args([
        &video.id,
        "--headless",
        "--target-buffer",
        "4",
        "--low-water",
        "2",
        "--start-buffer",
        "1",
    ]);
    player.arg("--report").arg(&report).arg("--status-json").arg(&status);
    let mut playing = program::start(&mut player, None);
    let last_status = || -> Option<serde_json::Value> {
        let lines = std::fs::read_to_string(&status).ok()?;
        serde_json::from_str(lines.lines().last()?).ok()
    };
    poll_slowly("the player to have played two seconds", || {
        (last_status()?["position_ms"].as_u64()? > 2_000).then_some(())
    });
    poll_slowly("a quarter of the migration", || {
        migration_is(|done, total| done * 4 > total && done < total)
    });
    let lost = kill_metadata_quorum(&mut cluster);
    let fetched_before = last_status().expect("there is a status")["bytes_fetched"].as_u64();
    assert!(playing.is_alive(), "the player still runs");
    playing.wait().ok();
    video.assert_played(&report);
    let fetched = last_status().expect("there is a status")["bytes_fetched"].as_u64();
    assert!(
        fetched_before < fetched,
        "all {fetched:?} bytes were fetched before: {fetched_before:?}"
    );

    cluster.restart_all(&lost);
    tools.configure(&[("repair.rate", "1GiB/s")]);
    poll_slowly("the migration to end", || (video.scheme(&tools) == "erasure(3+2)").then_some(()));
    await_healthy(&tools, &[&video]);
    video.assert_reads(&tools);
    cluster.assert_raft_safety();
}
