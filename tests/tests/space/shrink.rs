//! A library whose originals are stored shrinks by itself.

use std::{fs, io::Write};

use serde_json::Value;
use vs_tests::{
    Cluster, Mount, Node, Tools, ask,
    line::{must, text, vsctl},
    media::{Clip, repeated_numbered},
    storage::{Video, await_chunk_count, await_healthy, data_chunks, generate, is_derived, jobs},
    wait::{TIMEOUT, poll_slowly},
};
use vs_wire::v1;

fn df(tools: &Tools) -> Value {
    vsctl(tools, "df -o json").ok().json()
}

/// Workers decide by the state that `Watch` sends, which can be older than that of `node ls`.
fn used_bytes_known_to_workers(node: &Node) -> u64 {
    let first_state = ask(node.tools(), TIMEOUT, async |client| {
        let mut states = client.cluster().watch(v1::ClusterWatchRequest {}).await?.into_inner();
        states.message().await.map(tonic::Response::new)
    });
    first_state.flatten().expect("the node sends its state").nodes[0].disk_used_bytes
}

fn number(value: &Value) -> u64 {
    value.as_u64().unwrap_or_else(|| panic!("not a number: {value}"))
}

/// Waits until the shrink job is like this, and returns it.
fn await_job(tools: &Tools, what: &str, is_awaited: impl Fn(&Value) -> bool) -> Value {
    poll_slowly(what, || jobs(tools, "shrink")?.into_iter().next().filter(&is_awaited))
}

#[test]
fn a_library_shrinks_in_a_job_that_can_be_paused_and_survives_kills() {
    let mut cluster = Cluster::start(3, &[]);
    let tools = cluster.any_node();
    tools.configure(&[("originals.derive", "off"), ("drop.delay", "1s")]);
    let videos: Vec<_> = (0..3).map(|nth| generate(&cluster, &tools, nth, 9 << 20, &[])).collect();
    let videos: Vec<_> = videos.iter().collect();
    await_healthy(&tools, &videos);

    let before = df(&tools);
    vsctl(&tools, "df").ok().says(&["will be freed with", "originals.derive on"]);
    assert!(!vsctl(&tools, "doctor").ok().out().contains("refer to deleted chunks"));

    // At this rate the job takes minutes.
    tools.configure(&[("repair.rate", "64KiB/s"), ("originals.derive", "on")]);
    let job = await_job(&tools, "the job to run", |job| job["state"] == "running");
    let job = text(&job["id"]);
    must(&tools, &format!("job pause {job}"));
    vsctl(&tools, "df").ok().says(&["paused shrink job"]);
    vsctl(&tools, &format!("job cancel {job} --yes"))
        .fails(6, "VS-E0601")
        .says(&["originals.derive off"]);

    cluster.kill_all(&[0, 1, 2]);
    cluster.restart_all(&[0, 1, 2]);
    await_job(&tools, "the job to stay paused", |job| job["state"] == "paused");
    assert!(videos.iter().any(|video| !is_derived(&tools.show(&video.id))));
    videos.iter().for_each(|video| video.assert_downloads(&tools, &[]));

    tools.configure(&[("repair.rate", "1GiB/s")]);
    must(&tools, &format!("job resume {job}"));
    let leader = cluster.await_leader();
    cluster.kill(leader);
    cluster.restart(leader);
    await_job(&tools, "the job to end", |job| job["state"] == "done");

    // The nodes hold the tracks and the recipes, and nothing else.
    let chunks = videos.iter().map(|video| data_chunks(&tools.show(&video.id))).sum();
    await_chunk_count(&cluster, &cluster.all(), chunks);
    videos.iter().for_each(|video| video.assert_reads(&tools));

    let after = df(&tools);
    let freed = number(&before["stored_bytes"]) - number(&after["stored_bytes"]);
    let promised = number(&before["shrinkable_bytes"]);
    assert!(freed.abs_diff(promised) < promised / 20, "{freed} of {promised} bytes came back");
    assert_eq!(after["shrinkable_bytes"], 0);

    vsctl(&tools, "doctor").ok().says(&["refer to deleted chunks", "cluster snapshot --save"]);
    must(&tools, &format!("cluster snapshot --save {}/new", cluster.work_dir().display()));
    poll_slowly("the snapshot to be known", || {
        (!vsctl(&tools, "doctor").ok().out().contains("refer to deleted chunks")).then_some(())
    });
}

#[test]
fn a_library_on_a_full_disk_shrinks() {
    const DISK_BYTES: u64 = 128 << 20;
    const FREE_BYTES: u64 = 3 << 20;

    let home = tempfile::tempdir().expect("a temporary folder is created");
    let Some(disk) = Mount::new(home.path(), &DISK_BYTES.to_string()) else { return };
    let node = Node::start(&[&format!("storage.dirs={}", disk.path().display())]);
    let tools = node.tools();
    tools.configure(&[("originals.derive", "off"), ("drop.delay", "1s")]);
    let file = repeated_numbered(Clip::Standard, 20 << 20, 1, &node.work_dir());
    let video = Video::store(tools, &file, &[]);

    let (used, _) = disk.space();
    let filler = vec![1; usize::try_from(DISK_BYTES - FREE_BYTES - used).expect("it is small")];
    let mut other_file = fs::File::create(disk.path().join("other")).expect("the file is created");
    other_file.write_all(&filler).expect("the file is written");
    poll_slowly("the workers to know that the node is full", || {
        (used_bytes_known_to_workers(&node) >= DISK_BYTES - FREE_BYTES).then_some(())
    });

    // Other jobs wait on such a disk, and say so.
    must(tools, "video reprocess @last --no-wait");
    let open = tools.items(&["job", "ls"]);
    let waiting = open.iter().find(|job| job["kind"] == "reprocess").expect("it is a job");
    let waiting = text(&waiting["id"]);
    vsctl(tools, &format!("job show {waiting}")).ok().says(&["n1 is at least 85 % full"]);
    must(tools, &format!("job cancel {waiting} --yes"));

    tools.configure(&[("originals.derive", "on")]);
    await_job(tools, "the job to end", |job| job["state"] == "done");
    let file_bytes = fs::metadata(&file).expect("the file exists").len();
    poll_slowly("the space to come back", || {
        (DISK_BYTES - disk.space().0 > file_bytes * 9 / 10).then_some(())
    });
    video.assert_reads(tools);
}
