//! Redundancy schemes that change as the cluster grows, by policy and by command, while videos are
//! read.

use std::{
    sync::atomic::{AtomicBool, AtomicU64},
    thread,
};

use serde_json::Value;
use vs_client::connect::{Client, Connector};
use vs_tests::{
    Cluster, Tools,
    load::{StopOnDrop, await_progress, repeat},
    media::{Clip, numbered},
    storage::{Video, await_chunk_count, await_healthy, chunk_count, generate, sum_metric},
    wait::{TIMEOUT, poll_slowly},
};
use vs_wire::v1;

const VIDEO_BYTES: u64 = 12 << 20;
const ERASURE: &str = "erasure(3+2)";
const REPLICATED: &str = "replicate(3)";
const DEFERRED: &str = "erasure coding needs 5 nodes (3 up)";
/// Most disk bytes for each byte of a striped video: more than 5/3 because the last stripes are not
/// full.
const ERASURE_RATIO_MAX: f64 = 1.8;
/// Disk bytes for each byte of a replicated video.
const REPLICATED_RATIO: f64 = 3.0;

fn store(cluster: &Cluster, number: u64, flags: &[&str]) -> Video {
    generate(cluster, &cluster.any_node(), number, VIDEO_BYTES, flags)
}

fn show_redundancy(tools: &Tools, video: &Video) -> Value {
    tools.vsctl(&["redundancy", "show", &video.id, "-o", "json"]).ok().json()["items"][0].clone()
}

fn await_scheme(tools: &Tools, video: &Video, scheme: &str) {
    poll_slowly(&format!("the scheme {scheme}"), || (video.scheme(tools) == scheme).then_some(()));
}

fn notes(tools: &Tools) -> Vec<String> {
    let notes = tools.vsctl(&["status", "-o", "json"]).ok().json()["notes"].clone();
    notes
        .as_array()
        .expect("notes are a list")
        .iter()
        .filter_map(Value::as_str)
        .map(str::to_owned)
        .collect()
}

/// Each new node up to the third gets a replica; with the fifth, stripes are possible.
#[test]
fn a_cluster_that_grows_from_one_node_to_five_uses_more_redundancy() {
    let mut cluster = Cluster::start(1, &[]);
    cluster.tools(0).configure(&[("drop.delay", "1s")]);
    let video = store(&cluster, 1, &[]);
    let tools = cluster.tools(0).clone();
    await_chunk_count(&cluster, &[0], video.chunks);
    video.assert_reads(&tools);
    for nodes in 2..=3 {
        let _ = cluster.add();
        await_chunk_count(&cluster, &(0..nodes).collect::<Vec<_>>(), video.chunks);
        let replicas = u64::try_from(nodes).expect("it is small");
        poll_slowly("the size on disk to be reported", || {
            (tools.show(&video.id)["physical_bytes"] == video.logical_bytes * replicas)
                .then_some(())
        });
    }
    await_healthy(&tools, &[&video]);

    let deferred = store(&cluster, 2, &["--redundancy", "erasure"]);
    assert_eq!(deferred.scheme(&tools), REPLICATED);
    assert_eq!(show_redundancy(&tools, &deferred)["note"], DEFERRED);
    let found: Vec<_> = notes(&tools).into_iter().filter(|note| note.contains(DEFERRED)).collect();
    assert_eq!(found.len(), 1, "there is one note: {found:?}");
    deferred.assert_reads(&tools);

    let _ = cluster.add();
    let replicas = 3 * (video.chunks + deferred.chunks);
    poll_slowly("the fourth node to get chunks", || {
        (chunk_count(&cluster, &[3]) > 0).then_some(())
    });
    poll_slowly("three replicas of each chunk", || {
        (chunk_count(&cluster, &[0, 1, 2, 3]) == replicas).then_some(())
    });
    await_healthy(&tools, &[&video, &deferred]);

    let _ = cluster.add();
    await_scheme(&tools, &deferred, ERASURE);
    await_healthy(&tools, &[&video, &deferred]);
    assert!(
        !notes(&tools).iter().any(|note| note.contains("erasure coding needs")),
        "{:?}",
        notes(&tools)
    );
    assert_eq!(video.scheme(&tools), REPLICATED, "its scheme is unchanged");
    [&video, &deferred].iter().for_each(|video| video.assert_reads(&tools));
    cluster.assert_raft_safety();
}

/// Disk bytes on all nodes for each byte of the only video.
fn disk_ratio(cluster: &Cluster, video: &Video) -> f64 {
    sum_metric(cluster, &[0, 1, 2, 3, 4], "vsd_chunk_bytes") / video.logical_bytes as f64
}

/// Waits until the only video is healthy in this scheme and nothing is left of the previous one.
fn await_only_scheme(cluster: &Cluster, video: &Video, scheme: &str) {
    let tools = cluster.any_node();
    await_scheme(&tools, video, scheme);
    await_healthy(&tools, &[video]);
    poll_slowly("old chunks to be deleted", || {
        let disk_ratio = disk_ratio(cluster, video);
        (if scheme == ERASURE {
            disk_ratio < ERASURE_RATIO_MAX
        } else {
            (disk_ratio - REPLICATED_RATIO).abs() < 0.01
        })
        .then_some(())
    });
}

#[test]
fn a_video_changes_its_scheme_while_it_is_downloaded() {
    let mut cluster = Cluster::start(5, &[]);
    let tools = cluster.any_node();
    tools.configure(&[("drop.delay", "1s")]);
    let video = store(&cluster, 1, &["--redundancy", "replicate:3"]);

    let is_stopped = AtomicBool::new(false);
    let downloads = AtomicU64::new(0);
    let viewer = tools.other_user("viewer");
    let redundancy = |args: &[&str]| drop(tools.vsctl(&[&["redundancy"], args].concat()).ok());
    thread::scope(|scope| {
        let stop = StopOnDrop(&is_stopped);
        let threads =
            [scope
                .spawn(repeat(&is_stopped, &downloads, |_| video.assert_downloads(&viewer, &[])))];
        let await_change = |scheme: &str| {
            await_only_scheme(&cluster, &video, scheme);
            await_progress(&[&downloads], &threads);
        };

        redundancy(&["set", &video.id, "erasure"]);
        await_change(ERASURE);
        redundancy(&["set", &video.id, "replicate:3"]);
        await_change(REPLICATED);

        // the policy decides, and the video is old enough
        tools.configure(&[("policy.min_age", "0s")]);
        redundancy(&["clear", &video.id]);
        await_change(ERASURE);

        drop(stop);
        threads.into_iter().for_each(|thread| thread.join().expect("every download succeeded"));
    });

    video.assert_plays(&tools, &[]);
    cluster.assert_raft_safety();
}

/// Counts a view and waits for its commit. It may fail during an election.
async fn count_view(cluster: &Cluster, video: &Video) {
    let client = Client::connect(&Connector::default(), &cluster.endpoints(), TIMEOUT)
        .await
        .expect("a node answers");
    let request = v1::CountViewRequest { video: video.id.clone(), no_wait: false };
    let _ = client.meta().count_view(request).await;
}

/// By policy a video becomes cold with age, hot with views, and cold again only with far fewer
/// views.
#[test]
fn a_video_with_views_is_replicated_until_it_is_cold_again() {
    let mut cluster = Cluster::start(5, &[]);
    let tools = cluster.any_node();
    let limits = |hot: &str, cold: &str| {
        tools.configure(&[("policy.hot_views", hot), ("policy.cold_views", cold)])
    };
    tools.configure(&[("drop.delay", "1s")]);
    limits("2", "1");
    let video = store(&cluster, 1, &[]);
    await_only_scheme(&cluster, &video, REPLICATED);
    tools.configure(&[("policy.min_age", "0s")]);
    await_only_scheme(&cluster, &video, ERASURE);

    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_all()
        .build()
        .expect("the runtime starts");
    poll_slowly("enough views", || {
        runtime.block_on(count_view(&cluster, &video));
        show_redundancy(&tools, &video)["views"].as_u64().filter(|views| *views > 2)
    });
    await_only_scheme(&cluster, &video, REPLICATED);
    video.assert_reads(&tools);

    let views = show_redundancy(&tools, &video)["views"].as_u64().expect("views are a number");
    limits(&(views + 100).to_string(), &(views - 1).to_string());
    assert_eq!(
        show_redundancy(&tools, &video)["wanted"],
        REPLICATED,
        "its views are between the limits"
    );
    limits(&(views + 100).to_string(), &(views + 50).to_string());
    await_only_scheme(&cluster, &video, ERASURE);
    video.assert_reads(&tools);
    cluster.assert_raft_safety();
}

#[test]
fn the_default_number_of_replicas_is_for_old_and_new_videos_without_a_scheme_of_their_own() {
    let cluster = Cluster::start(3, &[]);
    let tools = cluster.any_node();
    let store = |number, flags| {
        Video::store(&tools, &numbered(Clip::Short, number, &cluster.work_dir()), flags)
    };
    let chosen = store(1, &["--redundancy", "replicate:3"]);
    let old = store(2, &[]);

    assert_ne!(tools.vsctl(&["settings", "set", "redundancy.copies", "1"]).code, 0);
    tools.configure(&[("redundancy.copies", "2")]);
    assert_eq!(store(3, &[]).scheme(&tools), "replicate(2)");

    poll_slowly("two replicas", || (old.scheme(&tools) == "replicate(2)").then_some(()));
    old.assert_downloads(&tools, &[]);
    assert_eq!(chosen.scheme(&tools), REPLICATED);
}
