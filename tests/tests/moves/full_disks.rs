//! Clusters whose disks fill up: they rebalance to new nodes, refuse to drain a node without space
//! for its chunks, store less on a small disk, and refuse uploads. Each node has a file system of
//! its own, in memory.

use std::{
    collections::BTreeSet,
    fs,
    sync::atomic::{AtomicBool, AtomicU64},
    thread,
    time::{Duration, Instant},
};

use serde_json::{Value, json};
use tempfile::TempDir;
use vs_core::id::Epoch;
use vs_tests::{
    Cluster, Mount, Node, Tools,
    line::{must, text, vsctl},
    load::{StopOnDrop, await_progress, repeat},
    media::{Clip, numbered, repeated_numbered},
    storage::{
        Video, await_chunk_count, await_collected, await_rebalanced, await_repair_idle, layout,
        rebalance_status,
    },
    wait::{poll_slowly, wait_for},
};
use vsd_core_state::timing::Timing;

const MIB: u64 = 1 << 20;
/// Videos are smaller than a small disk, and not so small that they make no difference.
const VIDEO_BYTES_MAX: u64 = 24 * MIB;
const VIDEO_BYTES_MIN: u64 = 3 * MIB;
/// Certainly more than a full cluster can hold.
const FAR_TOO_LARGE: u64 = 72 * MIB;
/// From here on a node accepts no chunks.
const FULL_PERCENT: f64 = 95.0;
/// From here on a node gets less weight if the others have more space.
const WARN_PERCENT: f64 = 85.0;
/// Longer than a leader waits until it checks the weights again: twice the `drop.delay` used here,
/// the allowance for garbage collection, and a margin.
const WEIGHT_CHECK: Duration = Duration::from_secs(2 + Timing::SHORT.gc_allowance.as_secs() + 8);
const PAUSE: Duration = Duration::from_millis(500);

/// A file system for each node.
struct Disks {
    mounts: Vec<Mount>,
    _home: TempDir,
}

impl Disks {
    /// `None` where mounting is not allowed.
    fn new(sizes_mib: &[u64]) -> Option<Self> {
        let home = TempDir::with_prefix("vs-test-disks-").expect("a temporary folder is created");
        let mount = |(at, mib): (usize, &u64)| {
            let path = home.path().join(format!("disk{at}"));
            fs::create_dir(&path).expect("the folder is created");
            Mount::new(&path, &format!("{mib}m"))
        };
        let mounts = sizes_mib.iter().enumerate().map(mount).collect::<Option<_>>()?;
        Some(Self { mounts, _home: home })
    }

    /// Starts a cluster on the first ones.
    fn start(&self, nodes: usize) -> (Cluster, Tools) {
        let cluster = Cluster::start_with(nodes, &[], |at, node| self.assign(at, node));
        let tools = cluster.any_node();
        tools.configure(&[("drop.delay", "1s"), ("repair.rate", "1GiB/s")]);
        (cluster, tools)
    }

    fn assign(&self, at: usize, node: &mut Node) {
        node.add_setting(&format!("storage.dirs={}", self.mounts[at].path().display()));
    }

    /// Used and total bytes of the first so many disks.
    fn space(&self, nodes: usize) -> (u64, u64) {
        let add = |(used, total), (more_used, more_total)| (used + more_used, total + more_total);
        self.mounts[..nodes].iter().map(Mount::space).fold((0, 0), add)
    }

    /// The used percentage of the first so many disks.
    fn fill(&self, nodes: usize) -> f64 {
        percent(self.space(nodes))
    }

    fn fill_of(&self, at: usize) -> f64 {
        percent(self.mounts[at].space())
    }

    /// Waits until nodes have reported how full their disks are now.
    fn await_reported(&self, cluster: &Cluster) {
        poll_slowly("the nodes to report how full they are", || {
            let rows = cluster.list_nodes(0)?;
            let reported = |at: usize| {
                let node = rows.iter().find(|node| node["addr"] == cluster.advertised_addr(at))?;
                Some(percent((
                    node["disk_used_bytes"].as_u64()?,
                    node["disk_total_bytes"].as_u64()?,
                )))
            };
            let is_known = |at: usize| {
                reported(at).is_some_and(|reported| (reported - self.fill_of(at)).abs() < 0.5)
            };
            (0..cluster.size()).all(is_known).then_some(())
        });
    }
}

#[allow(clippy::cast_precision_loss, reason = "small disks")]
fn percent((used, total): (u64, u64)) -> f64 {
    used as f64 / total as f64 * 100.0
}

/// A scheme, and about how many bytes disks hold for each byte of a file.
const REPLICATED: (&str, u64) = ("replicate:3", 3);
const ERASURE: (&str, u64) = ("erasure", 2);

/// The videos in a cluster.
struct Library<'a> {
    disks: &'a Disks,
    tools: Tools,
    /// The schemes of successive videos.
    schemes: &'static [(&'static str, u64)],
    videos: Vec<Video>,
    stored: u64,
}

impl<'a> Library<'a> {
    fn new(disks: &'a Disks, tools: &Tools, schemes: &'static [(&'static str, u64)]) -> Self {
        Self { disks, tools: tools.clone(), schemes, videos: Vec::new(), stored: 0 }
    }

    /// Stores videos until the disks are about so full.
    fn fill(&mut self, cluster: &Cluster, to_percent: u64) {
        for (scheme, stored_per_byte) in self.schemes.iter().cycle() {
            let (used, total) = self.disks.space(cluster.size());
            let video_bytes = (total * to_percent / 100).saturating_sub(used) / stored_per_byte;
            if video_bytes < VIDEO_BYTES_MIN {
                return;
            }
            let video_bytes = video_bytes.min(VIDEO_BYTES_MAX);
            self.stored += 1;
            let path =
                repeated_numbered(Clip::Standard, video_bytes, self.stored, &cluster.work_dir());
            self.videos.push(Video::store(&self.tools, &path, &["--redundancy", scheme]));
        }
    }

    /// Purges videos until the disks are no fuller than this.
    fn purge(&mut self, cluster: &Cluster, to_percent: f64) {
        while self.disks.fill(cluster.size()) > to_percent {
            let video = self.videos.pop().expect("there are more videos");
            self.tools.vsctl(&["video", "purge", &video.id, "--yes"]).ok();
            await_collected(cluster, &self.tools);
        }
    }

    fn assert_all_read(&self) {
        self.videos.iter().for_each(|video| video.assert_downloads(&self.tools, &[]));
    }
}

fn node_row(cluster: &Cluster, at: usize) -> Option<Value> {
    cluster.list_nodes(0)?.into_iter().find(|node| node["addr"] == cluster.advertised_addr(at))
}

fn state(cluster: &Cluster, at: usize) -> String {
    poll_slowly("the state of the node", || {
        Some(node_row(cluster, at)?["state"].as_str()?.to_owned())
    })
}

/// Drains a node after a dry run, which must have the same result. `false` when it is refused,
/// which changes nothing.
fn drain(cluster: &Cluster, library: &Library<'_>, at: usize) -> bool {
    wait_for("a drain during which layout and disks stay the same", || {
        let settled_epoch = layout(&library.tools).epoch;
        await_repair_idle(&library.tools);
        await_collected(cluster, &library.tools);
        library.disks.await_reported(cluster);

        // The chunks of a newer layout would still move between the dry run and the drain.
        let inputs = PlanInputs::of(cluster, &library.tools);
        if inputs.epoch != settled_epoch {
            return None;
        }
        drain_while_nothing_changes(cluster, &library.tools, at, &inputs)
    })
}

/// What the plan of a drain depends on.
#[derive(PartialEq)]
struct PlanInputs {
    epoch: Epoch,
    /// How full each node believes each disk to be.
    used_bytes: Vec<Value>,
}

impl PlanInputs {
    fn of(cluster: &Cluster, tools: &Tools) -> Self {
        let known_to = |at| poll_slowly("the list of nodes", || cluster.list_nodes(at));
        let rows = cluster.all().into_iter().flat_map(known_to);
        let used_bytes = rows.map(|node| node["disk_used_bytes"].clone()).collect();
        Self { epoch: layout(tools).epoch, used_bytes }
    }
}

/// `None` if the drain was refused and cannot be compared with the dry run, because weights or disks
/// have changed meanwhile.
fn drain_while_nothing_changes(
    cluster: &Cluster,
    tools: &Tools,
    at: usize,
    inputs: &PlanInputs,
) -> Option<bool> {
    let id = cluster.id(at, 0).expect("the node is listed");

    let expected = tools.vsctl(&["node", "drain", &id, "--dry-run", "-o", "json"]);
    let plan = expected.json();
    let why: Vec<_> = plan["why"]
        .as_array()
        .expect("reasons are a list")
        .iter()
        .filter_map(Value::as_str)
        .collect();
    assert_eq!(
        (expected.code, why.is_empty()),
        if plan["fits"] == true { (0, true) } else { (11, false) },
        "{expected}"
    );

    let output = tools.vsctl(&["node", "drain", &id, "-o", "json"]);
    if output.code == 0 {
        // The drain itself makes one layout.
        let have_weights_changed = layout(tools).epoch.0 > inputs.epoch.0 + 1;
        assert!(expected.code == 0 || have_weights_changed, "{output}\n{expected}");
        assert_eq!(output.json()["state"], "draining", "{output}");
        return Some(true);
    }

    output.fails(11, "VS-E1101");
    if PlanInputs::of(cluster, tools) != *inputs {
        return None;
    }
    expected.fails(11, "VS-E1101");

    let others: BTreeSet<_> =
        cluster.others(at).into_iter().filter_map(|other| cluster.id(other, 0)).collect();
    for line in why {
        let named = line.split(' ').next().unwrap_or_default();
        assert!(
            others.contains(named) && line.contains("(limit 95 %)"),
            "it names a node without space: {line}"
        );
        assert!(output.err.contains(&format!("{named} would be")), "{output}\n{expected}");
    }

    assert_eq!(state(cluster, at), "up");
    let jobs = tools.vsctl(&["job", "ls", "-o", "json"]).ok().json();
    let is_drain = |job: &&Value| job["kind"] == "drain";
    assert_eq!(jobs["items"].as_array().expect("items are a list").iter().find(is_drain), None);
    Some(false)
}

#[test]
fn a_node_is_drained_only_if_the_others_have_space() {
    let Some(disks) = Disks::new(&[128; 4]) else { return };
    let (cluster, tools) = disks.start(4);
    let mut library = Library::new(&disks, &tools, &[REPLICATED]);

    library.fill(&cluster, 78);
    assert_drains_once_there_is_space(cluster, library, [68.0, 50.0]);
}

#[test]
#[ignore = "takes minutes; run by `make long`"]
fn a_nearly_full_cluster_rebalances_and_drains_a_node_only_if_the_others_have_space() {
    let Some(disks) = Disks::new(&[128; 7]) else { return };
    let (mut cluster, tools) = disks.start(5);
    let mut library = Library::new(&disks, &tools, &[ERASURE, REPLICATED, ERASURE]);
    // no further than needed: placement is random, and at a mean of 90 % some nodes may refuse an
    // upload
    for percent in 87..=90 {
        if disks.fill(5) > 87.0 {
            break;
        }
        library.fill(&cluster, percent);
    }
    let full = disks.fill(5);
    assert!(full > 87.0, "{full} % is not nearly full");
    let before = layout(&tools).epoch.0;
    for _ in 0..2 {
        let _ = cluster.add_with(|at, node| disks.assign(at, node));
    }
    await_rebalanced(&tools, before + 1);
    await_repair_idle(&tools);
    await_collected(&cluster, &tools);
    let is_balanced = |at: usize| (0.65..1.35).contains(&(disks.fill_of(at) / disks.fill(7)));
    poll_slowly("the disks to be equally full", || (0..7).all(is_balanced).then_some(()));
    assert!(disks.fill(7) < full * 0.8, "five disks became seven: {full} {}", disks.fill(7));
    library.assert_all_read();

    library.fill(&cluster, 85);
    assert_drains_once_there_is_space(cluster, library, [77.0, 60.0]);
}

/// A drain is refused at first. After a purge to the first percentage it may fit, and after one to the
/// second it does.
fn assert_drains_once_there_is_space(
    mut cluster: Cluster,
    mut library: Library<'_>,
    percents: [f64; 2],
) {
    let disks = library.disks;
    let tools = library.tools.clone();
    let fill = || disks.fill(cluster.size());
    let drained = cluster.others(cluster.await_leader())[cluster.size() / 2];

    assert!(!drain(&cluster, &library, drained), "the others have no space for it: {} %", fill());

    let is_drained = percents.into_iter().any(|percent| {
        library.purge(&cluster, percent);
        drain(&cluster, &library, drained)
    });
    assert!(is_drained, "there is enough space: {} %", fill());

    await_chunk_count(&cluster, &[drained], 0);
    await_repair_idle(&tools);
    await_collected(&cluster, &tools);
    cluster.kill(drained);
    library.tools = cluster.tools(cluster.await_leader_among(&cluster.others(drained))).clone();
    library.assert_all_read();
    cluster.assert_raft_safety();
    drop(cluster);
}

/// Appends a node's weight if it has changed.
fn record_weight(cluster: &Cluster, at: usize, weights: &mut Vec<f64>) {
    let weight = node_row(cluster, at).and_then(|node| node["weight"].as_f64());
    if let Some(weight) = weight.filter(|weight| weights.last() != Some(weight)) {
        weights.push(weight);
    }
}

#[test]
#[ignore = "takes minutes; run by `make long`"]
fn a_small_disk_gets_less_weight_by_itself() {
    let small = 4;
    let Some(disks) = Disks::new(&[512, 512, 512, 512, 64]) else { return };
    let (mut cluster, tools) = disks.start(5);
    // stripes would need all five nodes, whatever their weights
    let mut library = Library::new(&disks, &tools, &[REPLICATED]);
    let before = layout(&tools).epoch.0;
    let mut weights = Vec::new();
    record_weight(&cluster, small, &mut weights);

    for percent in 10.. {
        if disks.fill_of(small) > WARN_PERCENT {
            break;
        }
        library.fill(&cluster, percent);
    }

    let is_stopped = AtomicBool::new(false);
    let uploads = AtomicU64::new(0);
    let uploader = tools.other_user("uploader");
    let work_dir = cluster.work_dir();
    let uploaded = thread::scope(|scope| {
        let stop = StopOnDrop(&is_stopped);
        let uploaded = scope.spawn(|| {
            let mut videos = Vec::new();
            repeat(&is_stopped, &uploads, |count| {
                let path = numbered(Clip::Short, count, &work_dir);
                videos.push(Video::store(&uploader, &path, &["--redundancy", REPLICATED.0]));
                thread::sleep(PAUSE);
            })();
            videos
        });

        poll_slowly("the small disk to get less weight", || {
            record_weight(&cluster, small, &mut weights);
            assert!(!uploaded.is_finished(), "an upload failed");
            (weights.len() > 1).then_some(())
        });
        await_progress(&[&uploads], &[]);
        drop(stop);
        uploaded.join().expect("no upload failed")
    });
    library.videos.extend(uploaded);

    // chunks without space move to other nodes
    poll_slowly("the rebalance to end", || {
        record_weight(&cluster, small, &mut weights);
        let status = rebalance_status(&tools)?;
        (status["state"] == "idle"
            && status["assets_behind"] == 0
            && status["waiting"] == json!([]))
        .then_some(())
    });

    // The weight is watched a while longer, because it must not rise again.
    let started = Instant::now();
    while started.elapsed() < WEIGHT_CHECK {
        record_weight(&cluster, small, &mut weights);
        thread::sleep(PAUSE);
    }
    await_rebalanced(&tools, before + 1);
    assert!(weights.is_sorted_by(|one, next| one > next), "the weight only decreases: {weights:?}");
    let epochs = layout(&tools).epoch.0 - before;
    assert!((1..=4).contains(&epochs), "{epochs} epochs: {weights:?}");

    await_repair_idle(&tools);
    await_collected(&cluster, &tools);
    assert!(disks.fill_of(small) < FULL_PERCENT, "{} %", disks.fill_of(small));
    library.assert_all_read();
    cluster.assert_raft_safety();
    drop(cluster);
}

/// Requires that an upload without space is refused before any bytes are sent, with a reason for
/// each node.
fn assert_refused_at_once(cluster: &Cluster, tools: &Tools) {
    let sessions =
        || tools.vsctl(&["session", "ls", "--all", "-o", "json"]).ok().json()["items"].clone();
    let before = sessions();
    let output = tools
        .try_upload(&repeated_numbered(Clip::Standard, FAR_TOO_LARGE, 1, &cluster.work_dir()), &[]);
    output.fails(11, "VS-E1101");
    let is_named = |at| {
        output.err.contains(&format!("  {}: ", cluster.id(at, 0).expect("the node is listed")))
    };
    assert!((0..cluster.size()).all(is_named), "{output}");
    assert_eq!(sessions(), before, "no session was created");
}

#[test]
fn a_full_cluster_refuses_uploads_until_videos_are_purged() {
    let Some(disks) = Disks::new(&[48; 3]) else { return };
    let (mut cluster, tools) = disks.start(3);
    let mut library = Library::new(&disks, &tools, &[REPLICATED]);
    let path = |number: u64| numbered(Clip::Standard, number, &cluster.work_dir());
    let try_store = |number: u64| {
        let output = tools.try_upload(&path(number), &[]);
        if output.code != 0 {
            output.fails(11, "VS-E1101");
            return None;
        }
        let id = text(&output.json_lines()[0]["video_id"]).to_owned();
        Some(Video::load(&tools, id, &path(number)))
    };

    // Large videos fill most of the disks, and small ones find the limit.
    library.fill(&cluster, 65);
    let mut number = 1;
    while let Some(video) = try_store(number) {
        library.videos.push(video);
        number += 1;
    }
    assert!(disks.fill(3) > WARN_PERCENT, "refused at {} %", disks.fill(3));
    assert!(try_store(number).is_none(), "it is refused again");
    disks.await_reported(&cluster);
    assert_refused_at_once(&cluster, &tools);
    assert_eq!(tools.ls(&["--filter", "status=ready"]).len(), library.videos.len());
    library.assert_all_read();

    for _ in 0..2 {
        let video = library.videos.pop().expect("there is a video");
        tools.vsctl(&["video", "purge", &video.id, "--yes"]).ok();
    }
    library.videos.push(poll_slowly("space for another video", || try_store(number)));
    await_collected(&cluster, &tools);
    library.assert_all_read();
    cluster.assert_raft_safety();
    drop(cluster);
}

#[test]
fn on_a_full_disk_a_change_that_frees_space_goes_on_and_another_says_why_it_waits() {
    let Some(disks) = Disks::new(&[256; 3]) else { return };
    let (cluster, tools) = disks.start(3);
    let video = Video::store(&tools, &Clip::Standard.path(), &["--redundancy", REPLICATED.0]);
    let await_scheme = |scheme: &str| {
        poll_slowly(scheme, || (video.scheme(&tools) == scheme).then_some(()));
    };

    let (used, total) = disks.mounts[1].space();
    let ballast = disks.mounts[1].path().join("ballast");
    tools.shell(&format!("fallocate -l {} {}", total * 96 / 100 - used, ballast.display())).ok();
    disks.await_reported(&cluster);

    must(&tools, &format!("redundancy set {} erasure:2+1 --yes", video.id));
    await_scheme("erasure(2+1)");

    let why = "n2 is 9";
    vsctl(&tools, &format!("redundancy set {} replicate:3 --yes", video.id)).ok().says(&[why]);
    poll_slowly("the job to say why", || vsctl(&tools, "job ls").out().contains(why).then_some(()));
    vsctl(&tools, "status").ok().says(&["the redundancy change of 1 video is waiting", why]);
    assert_eq!(video.scheme(&tools), "erasure(2+1)");

    fs::remove_file(ballast).expect("it is removed");
    await_scheme("replicate(3)");
    poll_slowly("the job to end", || (!vsctl(&tools, "job ls").out().contains(why)).then_some(()));
    video.assert_downloads(&tools, &[]);
    drop(cluster);
}
