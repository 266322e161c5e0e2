//! Moving a video to a tier on MinIO, compared with rclone; the memory that this takes; and playing
//! from a store that is far away.

use std::{
    fs,
    net::SocketAddr,
    path::{Path, PathBuf},
    process::Command,
    time::{Duration, Instant},
};

use serde::Deserialize;

use crate::{
    BenchContext,
    common::{
        BenchResult,
        outside::{OutsideServer, run_script},
        package,
        table::{Row, Samples, Target, run_alternating, timed},
        tools::{make_video, output_of},
    },
    distance::proxy_to,
    nodes::{BenchCluster, wait_until},
    upload::LARGE_MBIT_S,
};

const SCHEME: &str = "tier:cold";
const ROUND_TRIP: Duration = Duration::from_millis(80);
/// The lengths of the videos, as multiples of a large video. They give 0.5, 1 and 4 GB.
const SHORT: u32 = 5;
const MOVED: u32 = 10;
const LONG: u32 = 40;

struct Store(OutsideServer);

/// From the report of `vsplay`.
#[derive(Deserialize)]
struct Playback {
    startup_ms: f64,
    rebuffer_count: f64,
}

pub(crate) fn measure(lab: &mut BenchContext<'_>) -> BenchResult<()> {
    package::program("rclone", "rclone")?;
    let store = Store(OutsideServer::start("minio")?);
    wait_until("the bucket", || store.rclone(&["mkdir", "s3:films"]).map(|()| true))?;

    measure_moves(lab, &store)?;
    measure_memory(lab, &store)?;
    measure_playback(lab, &store)
}

fn measure_moves(lab: &mut BenchContext<'_>, store: &Store) -> BenchResult<()> {
    let node = store.start_node(lab, "moved", store.0.addr)?;
    let video = repeated_video(lab, MOVED)?;
    let megabytes = fs::metadata(&video)?.len() as f64 / 1e6;

    let move_video = |_| {
        let id = node.tools.upload(&video, "auto")?;
        Ok(megabytes / move_to_tier(&node, &id)?.as_secs_f64())
    };
    let copy_video = |_| {
        let (copied, took) = timed(|| store.copy_and_check(&video));
        store.rclone(&["purge", "s3:films/rclone"])?;
        copied.map(|()| megabytes / took.as_secs_f64())
    };
    let (ours, peer) = run_alternating(lab.effort.repairs, move_video, copy_video)?;

    lab.table.row(&Row {
        what: &format!("move of {megabytes:.0} MB to a tier"),
        unit: "MB/s",
        ours: &ours,
        peer: Some(("rclone copy, check --download", &peer)),
        target: Some(Target::AtLeast(0.7)),
    });
    Ok(())
}

fn measure_memory(lab: &mut BenchContext<'_>, store: &Store) -> BenchResult<()> {
    let peak_mb = |times: u32| -> BenchResult<Samples> {
        let mut node = store.start_node(lab, &format!("memory-{times}"), store.0.addr)?;
        let id = node.tools.upload(&repeated_video(lab, times)?, "auto")?;

        // The peak of the upload must not count.
        node.restart()?;
        move_to_tier(&node, &id)?;
        Ok(Samples::from_iter([node.peak_mb()?]))
    };
    let short = peak_mb(SHORT)?;
    let long = peak_mb(LONG)?;

    lab.table.row(&Row {
        what: &format!("  … peak memory, video {} times as long", LONG / SHORT),
        unit: "MB",
        ours: &long,
        peer: Some(("the short one", &short)),
        target: Some(Target::AtMost(1.25)),
    });
    Ok(())
}

fn measure_playback(lab: &mut BenchContext<'_>, store: &Store) -> BenchResult<()> {
    let mut node = store.start_node(lab, "far", proxy_to(store.0.addr, ROUND_TRIP)?)?;
    let video = make_video(lab.root, LARGE_MBIT_S, lab.effort.large_video_s)?;
    let report = lab.root.join("tier-playback.json");
    node.tools.vsctl(&["settings", "set", "drop.delay", "1s"])?;

    let mut startups = Samples::default();
    let mut stalls = 0.0;
    for _ in 0..lab.effort.repairs {
        let id = node.tools.upload(&video, "auto")?;
        move_to_tier(&node, &id)?;
        wait_until("empty disks", || Ok(node.stored_bytes()?.bytes == 0.0))?;

        // Afterwards the node has nothing in memory, and the connections of the move are closed.
        node.restart()?;
        node.tools.vsctl(&["show", &id])?;
        output_of("vsplay", node.tools.play(&id, &report)?.wait_with_output()?)?;
        let playback: Playback = serde_json::from_slice(&fs::read(&report)?)?;
        startups.push(playback.startup_ms);
        stalls += playback.rebuffer_count;
    }

    lab.table.row(&Row {
        what: &format!("start at {LARGE_MBIT_S} Mbit/s, store {ROUND_TRIP:?} away"),
        unit: "ms",
        ours: &startups,
        peer: None,
        target: Some(Target::OursAtMost(1_000.0)),
    });
    lab.table.row(&Row {
        what: "  … stalls in all rounds",
        unit: "",
        ours: &Samples::from_iter([stalls]),
        peer: None,
        target: Some(Target::OursAtMost(0.0)),
    });
    Ok(())
}

/// Returns how long the job has taken. The leader looks for work only every few seconds, and that
/// wait does not count.
fn move_to_tier(node: &BenchCluster, id: &str) -> BenchResult<Duration> {
    let mut was_waiting_at = Instant::now();
    node.tools.vsctl(&["redundancy", "set", id, SCHEME])?;

    let mut has_begun = false;
    wait_until("the move", || {
        let asked_at = Instant::now();
        has_begun = has_begun || node.tools.vsctl(&["job", "ls"])?["items"][0].is_object();
        let has_ended = node.tools.vsctl(&["show", id])?["scheme"] == SCHEME;
        if !has_begun && !has_ended {
            was_waiting_at = asked_at;
        }
        Ok(has_ended)
    })?;
    Ok(was_waiting_at.elapsed())
}

/// Writes a file that repeats the large test video, and returns its path. Overwrites the file of the previous call.
fn repeated_video(lab: &BenchContext<'_>, times: u32) -> BenchResult<PathBuf> {
    let once = make_video(lab.root, LARGE_MBIT_S, lab.effort.large_video_s)?;
    let repeated = lab.root.join("repeated.mp4");

    let mut command = Command::new(package::program("ffmpeg", "ffmpeg")?);
    command.args(["-nostdin", "-v", "error", "-y", "-stream_loop", &(times - 1).to_string()]);
    command.arg("-i").arg(once).args(["-c", "copy"]).arg(&repeated);
    output_of("ffmpeg", command.output()?)?;
    Ok(repeated)
}

impl Store {
    /// A node with a tier, which it reaches at this address.
    fn start_node(
        &self,
        lab: &BenchContext<'_>,
        name: &str,
        addr: SocketAddr,
    ) -> BenchResult<BenchCluster> {
        let place = format!("s3://films/{name}");
        let url = format!("--url=http://{addr}");
        let keys = format!("--credentials-file={}/credentials", self.0.data_dir().display());

        let node = BenchCluster::start(lab, name, 1)?;
        node.tools.vsctl(&["tier", "add", "cold", &place, &url, &keys])?;
        Ok(node)
    }

    fn copy_and_check(&self, file: &Path) -> BenchResult<()> {
        let file = file.to_string_lossy();
        self.rclone(&["copy", &file, "s3:films/rclone"])?;
        self.rclone(&["check", "--download", &file, "s3:films/rclone"])
    }

    fn rclone(&self, args: &[&str]) -> BenchResult<()> {
        run_script(&[&["rclone", &self.0.addr.port().to_string()], args].concat())
    }
}
