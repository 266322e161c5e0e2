//! Random faults in a cluster whose videos are uploaded, downloaded, migrated and purged meanwhile
//! (DUR-1, DUR-2).
//!
//! In each round nodes are killed, frozen and cut off at random, two of five at a time, and one
//! node loses its data directory or bits of its chunks, while repair and garbage collection run
//! without delay. After each round all nodes are back, and every video becomes healthy by itself.
//! No round loses as much as an acknowledged video could not survive.
//!
//! An upload that fails has promised nothing. An acknowledged one is there at the end, byte for
//! byte, and no download meanwhile returns wrong bytes.

use std::{
    fs,
    path::{Path, PathBuf},
    sync::{
        Mutex, MutexGuard,
        atomic::{AtomicBool, AtomicU64, Ordering},
    },
    thread,
    time::{Duration, Instant},
};
use vs_core::sync::lock;

use crate::{
    Timing,
    hash::{sha256, sha256_of},
    load::{StopOnDrop, repeat},
    media::{Clip, numbered},
    nodes::Cluster,
    program::{self, Output},
    proxy::Cut,
    random::Rng,
    storage::{Video, await_healthy, await_ids_healthy, await_repair_idle, flip_bit, list_chunks},
    tools::Tools,
    wait::poll_slowly,
};

const NODES: usize = 5;
/// Nodes that are down at the same time; the others are a quorum of both metadata and stripes.
const DOWN_MAX: usize = 2;
const EVENTS_PER_ROUND: u64 = 10;
/// Longest time between two events.
const PAUSE_MS_MAX: u64 = 5_000;
/// Repair and garbage collection begin soon.
const NO_DELAY: [(&str, &str); 2] = [("repair.grace", "5s"), ("drop.delay", "1s")];
const SCHEMES: [&str; 3] = ["replicate:3", "erasure", "auto"];
/// Videos stored at a time: the oldest are purged.
const VIDEOS_MAX: usize = 10;
/// Limits a command whose nodes are down.
const COMMAND_TIMEOUT: &str = "20s";
/// Exit codes of commands that failed because nodes are down: unavailable, partly done, timed out.
const DOWN_CODES: [i32; 3] = [7, 9, 10];
const NOT_FOUND: i32 = 5;
const INTEGRITY: i32 = 8;

#[derive(Clone, Copy, Debug)]
enum Fault {
    Kill,
    Freeze,
    Isolate,
}

#[derive(Clone, Debug)]
struct Acknowledged {
    id: String,
    path: PathBuf,
}

/// The acknowledged videos that are not purged.
#[derive(Debug, Default)]
struct Library {
    /// The oldest first.
    videos: Mutex<Vec<Acknowledged>>,
    /// How many were ever acknowledged.
    acknowledged: AtomicU64,
}

impl Library {
    fn videos(&self) -> MutexGuard<'_, Vec<Acknowledged>> {
        lock(&self.videos)
    }

    fn add(&self, video: Acknowledged) {
        self.videos().push(video);
        self.acknowledged.fetch_add(1, Ordering::SeqCst);
    }

    fn ids(&self) -> Vec<String> {
        self.videos().iter().map(|video| video.id.clone()).collect()
    }

    fn has(&self, id: &str) -> bool {
        self.videos().iter().any(|video| video.id == id)
    }

    fn any_video(&self, number: u64) -> Option<Acknowledged> {
        let videos = self.videos();
        let at = usize::try_from(number).expect("it is small").checked_rem(videos.len())?;
        Some(videos[at].clone())
    }
}

/// Injects faults for at least this long, and checks what is stored afterwards.
///
/// # Panics
/// When an acknowledged video is lost, or a response is wrong.
pub fn survive_storm(duration: Duration) {
    let mut rng = Rng::new();
    let mut cluster =
        Cluster::start_timed(NODES, Timing::StandardElections, &["storage.scrub_rate=1GiB/s"]);
    let tools = cluster.any_node();
    tools.configure(&NO_DELAY);

    let library = Library::default();
    let work_dir = cluster.work_dir();
    let is_stopped = AtomicBool::new(false);
    let counts = [const { AtomicU64::new(0) }; 3];
    let [viewer, uploader, librarian] =
        ["viewer", "uploader", "librarian"].map(|name| tools.other_user(name));

    thread::scope(|scope| {
        let stop = StopOnDrop(&is_stopped);
        let [downloads, uploads, changes] = &counts;
        let threads = [
            scope.spawn(repeat(&is_stopped, downloads, |number| {
                download(&viewer, number, &library)
            })),
            scope.spawn(repeat(&is_stopped, uploads, |number| {
                upload(&uploader, number, &work_dir, &library)
            })),
            scope
                .spawn(repeat(&is_stopped, changes, |number| change(&librarian, number, &library))),
        ];

        let until = Instant::now() + duration;
        while Instant::now() < until && !threads.iter().any(thread::ScopedJoinHandle::is_finished) {
            run_round(&mut cluster, &mut rng, &library);
        }

        drop(stop);
        threads.into_iter().for_each(|thread| thread.join().expect("no client got a wrong answer"));
    });

    tools.await_available();
    let left = library.videos().clone();
    let acknowledged = library.acknowledged.load(Ordering::SeqCst);
    let [downloads, _, changes] = counts.map(AtomicU64::into_inner);
    eprintln!(
        "{acknowledged} videos acknowledged, {} left; {downloads} downloads, {changes} changes",
        left.len()
    );
    assert!(!left.is_empty(), "nothing was stored, so nothing is tested");

    let videos: Vec<_> =
        left.into_iter().map(|video| Video::load(&tools, video.id, &video.path)).collect();
    await_healthy(&tools, &videos.iter().collect::<Vec<_>>());
    await_repair_idle(&tools);
    videos.iter().for_each(|video| video.assert_reads(&tools));

    cluster.await_voters();
    cluster.assert_replicas_agree();
    cluster.assert_raft_safety();
}

/// Takes nodes down and up again, damages one, and waits until every video is healthy.
fn run_round(cluster: &mut Cluster, rng: &mut Rng, library: &Library) {
    let mut down: Vec<(usize, Fault)> = Vec::new();
    let damage_from = rng.below(EVENTS_PER_ROUND);
    let mut damaged = None;

    for event in 0..EVENTS_PER_ROUND {
        rng.pause(0..PAUSE_MS_MAX);
        let choice = rng.index(NODES);
        match down.iter().position(|(at, _)| *at == choice) {
            Some(found) => {
                let (at, fault) = down.swap_remove(found);
                bring_up(cluster, at, fault, &down);
            }
            None if down.len() < DOWN_MAX => down.push((choice, take_down(cluster, rng, choice))),
            None => {}
        }

        if event >= damage_from && damaged.is_none() {
            let choice = rng.index(NODES);
            if down.iter().all(|(at, _)| *at != choice) {
                damage(cluster, rng, choice);
                damaged = Some(choice);
            }
        }
    }

    while let Some((at, fault)) = down.pop() {
        bring_up(cluster, at, fault, &down);
    }
    (0..NODES).for_each(|at| cluster.node_mut(at).await_ready());
    eprintln!("all nodes are up");

    if let Some(damaged) = damaged {
        // only a scrub finds damage in chunks that nobody reads
        let scrub = ["scrub", "start", "--wait", "--timeout", COMMAND_TIMEOUT];
        poll_slowly("a scrub to find the damaged chunks", || {
            let output = cluster.tools(damaged).vsctl(&scrub);
            matches!(output.code, 0 | 1 | INTEGRITY).then_some(())
        });
    }

    cluster.any_node().await_available();
    await_ids_healthy(&cluster.any_node(), &library.ids(), |id| library.has(id));
    eprintln!("all videos are healthy");
}

fn take_down(cluster: &mut Cluster, rng: &mut Rng, at: usize) -> Fault {
    let fault = match rng.below(3) {
        0 => Fault::Kill,
        1 => Fault::Freeze,
        _ => Fault::Isolate,
    };
    eprintln!("node {at}: {fault:?}");
    match fault {
        Fault::Kill => cluster.kill(at),
        Fault::Freeze => cluster.freeze(at),
        Fault::Isolate => cluster.isolate(at, Cut::Silent),
    }
    fault
}

/// Ends a node's fault; `down` are the nodes whose faults go on.
fn bring_up(cluster: &mut Cluster, at: usize, fault: Fault, down: &[(usize, Fault)]) {
    eprintln!("node {at} comes back");
    match fault {
        Fault::Kill => cluster.node_mut(at).launch(),
        Fault::Freeze => cluster.thaw(at),
        Fault::Isolate => {
            cluster.heal();
            let isolated = down.iter().filter(|(_, fault)| matches!(fault, Fault::Isolate));
            isolated.for_each(|(at, _)| cluster.isolate(*at, Cut::Silent));
        }
    }
}

/// Deletes all chunks of a node, or flips a bit in some of them.
fn damage(cluster: &mut Cluster, rng: &mut Rng, at: usize) {
    if rng.below(2) == 0 {
        eprintln!("node {at} loses its data directory");
        let node = cluster.node_mut(at);
        node.kill();
        node.delete_chunks();
        return node.launch();
    }

    // It may have come back only a moment ago.
    cluster.node_mut(at).await_ready();
    let one_in = rng.below(4) + 1;
    let chunks = list_chunks(cluster.node(at));
    let mut chosen = Vec::new();
    for chunk in &chunks {
        if rng.below(one_in) == 0 {
            chosen.push(chunk);
        }
    }
    eprintln!("node {at}: {} of {} chunks are damaged", chosen.len(), chunks.len());
    // a chunk that was compacted or collected meanwhile is skipped
    chosen.into_iter().for_each(|chunk| drop(flip_bit(cluster.node(at), chunk)));
}

fn upload(tools: &Tools, number: u64, work_dir: &Path, library: &Library) {
    if library.videos().len() >= VIDEOS_MAX {
        return thread::sleep(Duration::from_millis(100));
    }
    let path = numbered(Clip::Standard, number, work_dir);
    let scheme = SCHEMES[usize::try_from(number % 3).expect("it is small")];
    let output = tools.try_upload(&path, &["--redundancy", scheme, "--timeout", COMMAND_TIMEOUT]);
    let ready =
        output.json_lines().into_iter().find(|line| line["status"] == "ready" && output.code == 0);
    match ready.as_ref().and_then(|line| line["video_id"].as_str()) {
        Some(id) => library.add(Acknowledged { id: id.to_owned(), path }),
        None => {
            assert!(
                is_down(&output) || output.code == 1,
                "an upload may only fail because nodes are down: {output}"
            );
            fs::remove_file(path).expect("the file is removed");
        }
    }
}

/// Purges the oldest video when there are many, and otherwise changes the scheme of one.
fn change(tools: &Tools, number: u64, library: &Library) {
    thread::sleep(Duration::from_millis(PAUSE_MS_MAX / 4));
    let oldest = {
        let mut videos = library.videos();
        // from here on no client expects it
        (videos.len() > VIDEOS_MAX / 2).then(|| videos.remove(0))
    };
    let timeout = ["--timeout", COMMAND_TIMEOUT];
    let output = match (oldest, library.any_video(number)) {
        (Some(video), _) => {
            let output =
                tools.vsctl(&[&["video", "purge", &video.id, "--yes"], &timeout[..]].concat());
            fs::remove_file(video.path).expect("the file is removed");
            output
        }
        (None, Some(video)) => {
            let scheme = SCHEMES[usize::try_from(number % 2).expect("it is small")];
            tools.vsctl(&[&["redundancy", "set", &video.id, scheme], &timeout[..]].concat())
        }
        (None, None) => return,
    };
    assert!(output.code == 0 || is_down(&output), "{output}");
}

/// Downloads a video: it may fail because nodes are down, but never return wrong bytes.
fn download(tools: &Tools, number: u64, library: &Library) {
    let Some(Acknowledged { id, path }) = library.any_video(number) else {
        return thread::sleep(Duration::from_millis(100));
    };
    let expected = library.has(&id).then(|| fs::read(&path).ok()).flatten();
    let copy = path.with_extension("copy");
    let mut command = tools.command("vsctl");
    let output = program::run(
        command.args(["download", "--force", "--timeout", COMMAND_TIMEOUT, &id]).arg(&copy),
    );
    match output.code {
        0 => {
            let expected = expected.map(|bytes| sha256_of(&bytes));
            assert!(expected.is_none_or(|expected| sha256(&copy) == expected), "{output}");
            fs::remove_file(copy).expect("the file is removed");
        }
        // the nodes with intact copies are down
        INTEGRITY => {}
        NOT_FOUND => assert!(!library.has(&id), "an acknowledged video is gone: {output}"),
        _ => assert!(is_down(&output), "{output}"),
    }
}

fn is_down(output: &Output) -> bool {
    DOWN_CODES.contains(&output.code)
}
