//! Uploads and chunk puts while the node is killed again and again (DUR-1).
//!
//! Some clients upload one video after another, each until `vsctl` reports success; others put
//! chunks ([`ChunkLoad`]). The node is killed at random moments, also while it starts. After each
//! start every acknowledged chunk is there, byte for byte, and the node has found no loss. At the
//! end every acknowledged video is there exactly once, nothing else is listed, and no upload is
//! left over.

use std::{
    collections::HashMap,
    fs,
    path::Path,
    sync::{
        Mutex,
        atomic::{AtomicBool, AtomicU64, Ordering},
    },
    thread,
    time::Duration,
};

use crate::{
    hash::sha256,
    http,
    load::{CHUNK_CLIENTS, ChunkLoad, StopOnDrop},
    media::{Clip, numbered},
    nodes::Node,
    random::Rng,
    tools::Tools,
    wait::wait_for_none,
};

/// Clients that upload at the same time.
const UPLOAD_CLIENTS: u64 = 2;
/// Longest time between a start and the next kill.
const LIFE_MS_MAX: u64 = 2_000;
/// Longest time until a node is killed while it starts.
const START_MS_MAX: u64 = 200;
/// Attempts at one upload: far more than kills can explain.
const ATTEMPTS: u32 = 50;
const POLL_INTERVAL: Duration = Duration::from_millis(20);
/// Exit codes of an upload whose node is down: unavailable, timed out.
const NODE_DOWN: [i32; 2] = [7, 10];
/// A snapshot interval so short that snapshots and log truncation happen between kills.
const SNAPSHOT_ENTRIES: &str = "metadata.snapshot_entries=100";

/// Kills a node so many times under load, and checks what is stored.
pub fn survive_kills(kills: u32) {
    let mut rng = Rng::new();
    let mut node = Node::start(&[SNAPSHOT_ENTRIES]);

    // the id of each acknowledged video and its file's SHA-256
    let acknowledged = Mutex::new(Vec::new());
    let next = AtomicU64::new(0);
    let is_stopped = AtomicBool::new(false);
    let chunks = ChunkLoad::default();
    let addr = node.addr().to_owned();
    let work_dir = node.work_dir();
    let users: Vec<_> =
        (0..UPLOAD_CLIENTS).map(|no| node.tools().other_user(&format!("client-{no}"))).collect();

    thread::scope(|scope| {
        let stop = StopOnDrop(&is_stopped);
        for tools in &users {
            scope.spawn(|| {
                while !is_stopped.load(Ordering::SeqCst) {
                    let number = next.fetch_add(1, Ordering::SeqCst);
                    let clip = if number.is_multiple_of(3) { Clip::Short } else { Clip::Standard };
                    let file = numbered(clip, number, &work_dir);
                    let id = upload_until_stored(tools, &file, &is_stopped);
                    acknowledged.lock().expect("no client failed").push((id, sha256(&file)));
                    fs::remove_file(&file).expect("the file is removed");
                }
            });
        }

        for _ in 0..CHUNK_CLIENTS {
            let mut rng = rng.fork();
            let chunks = &chunks;
            let addr = &addr;
            let is_stopped = &is_stopped;
            scope.spawn(move || chunks.run(addr, is_stopped, &mut rng));
        }

        for _ in 0..kills {
            rng.pause(0..LIFE_MS_MAX);
            node.kill();
            // Half of the time, the node is also killed while it starts.
            if rng.below(2) == 0 {
                node.launch();
                rng.pause(0..START_MS_MAX);
                node.kill();
            }
            node.restart();
            chunks.check(&addr);
            assert_no_loss(&node);
        }
        drop(stop);
    });

    node.assert_alive();
    chunks.check(&addr);
    assert_no_loss(&node);

    let acknowledged = acknowledged.into_inner().expect("no client failed");
    eprintln!("{kills} kills, {} videos uploaded, {} chunks put", acknowledged.len(), chunks.len());
    assert!(!acknowledged.is_empty() && !chunks.is_empty(), "nothing was stored between the kills");
    check_library(&node, acknowledged);
}

/// Requires that neither recovery nor a read has found a loss. A torn tail is none: it was never
/// acknowledged.
fn assert_no_loss(node: &Node) {
    let log = node.log();
    let is_loss = |line: &&str| {
        line.contains("superblock") && (line.contains("WARN") || line.contains("ERROR"))
    };
    let losses: Vec<_> = log.lines().filter(is_loss).collect();
    assert!(losses.is_empty(), "{losses:#?}");
    let metrics = http::get(node.addr(), "/metrics").expect("the node answers").body;
    let metrics = String::from_utf8(metrics).expect("metrics are text");
    for metric in ["vsd_quarantined_bytes", "vsd_corrupt_reads_total"] {
        let values = metrics
            .lines()
            .filter(|line| line.starts_with(metric))
            .map(|line| line.rsplit(' ').next());
        assert!(
            values.clone().count() > 0 && values.clone().all(|value| value == Some("0")),
            "{metric}: {metrics}"
        );
    }
}

/// Repeats an upload until it succeeds, as a script would.
fn upload_until_stored(tools: &Tools, file: &Path, have_kills_ended: &AtomicBool) -> String {
    for _ in 0..ATTEMPTS {
        // On a slow machine the node may never live long enough to finish an upload, so the time
        // limit counts from the last kill.
        let mut upload = tools.start_upload(file, &[]);
        while upload.is_alive() && !have_kills_ended.load(Ordering::SeqCst) {
            thread::sleep(POLL_INTERVAL);
        }

        let output = upload.wait();
        if output.code == 0 {
            let report = output.json_lines().pop().expect("there is a line for the file");
            assert_eq!(report["status"], "ready", "{output}");
            return report["video_id"].as_str().expect("the video has an id").to_owned();
        }
        assert!(NODE_DOWN.contains(&output.code), "{output}");
    }
    panic!("{} cannot be uploaded", file.display());
}

/// Requires that the library holds the acknowledged videos, each once and unchanged, and nothing
/// else.
fn check_library(node: &Node, acknowledged: Vec<(String, String)>) {
    let tools = node.tools();
    // A session whose first response was lost is unknown to its client; it is empty and expires.
    wait_for_none(|| {
        let mut sessions = tools.sessions(&[]);
        sessions.retain(|session| session["state"] != "receiving" || session["durable_bytes"] != 0);
        sessions
    });
    let mut expected: HashMap<_, _> = acknowledged.into_iter().collect();
    for video in tools.ls(&["--limit", "100000"]) {
        let id = video["id"].as_str().expect("the video has an id");
        assert_eq!(video["status"], "ready", "{video}");
        let sha256 =
            expected.remove(id).unwrap_or_else(|| panic!("listed but never acknowledged: {video}"));
        assert_eq!(tools.download(id, &node.work_dir().join("copy.mp4")), sha256, "{video}");
        let played = tools.vsplay(&[id, "--headless", "--no-clock", "--report", "-"]).ok().json();
        assert_eq!(played["tracks"].as_array().map(Vec::len), Some(2), "{played}");
    }
    assert!(expected.is_empty(), "acknowledged and lost: {expected:?}");
    node.await_clean();
}
