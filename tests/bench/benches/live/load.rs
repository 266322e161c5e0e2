//! What a stream of 2.5 Mbit/s with many viewers costs a server, in processor time and in memory.

use std::{
    path::{Path, PathBuf},
    process::{Child, Command, Stdio},
    sync::atomic::{AtomicUsize, Ordering::Relaxed},
    time::Duration,
};

use futures::{TryStreamExt, stream::FuturesUnordered};
use tokio::time::{sleep, timeout};

use crate::{
    common::{
        BenchResult,
        server::{Server, cpu_time_ms, metric, resident_mb},
        table::{Row, Samples, Table, Target, run_alternating},
        tools::output_of,
    },
    hls_viewer,
    servers::{Protocol, Servers, Stream, installed},
    webrtc_viewer,
};

const CLIP_ARGS: &str = "-f lavfi -i testsrc2=s=1280x720:r=30 -f lavfi -i anoisesrc -t 8 -c:v libx264 \
    -preset ultrafast -tune zerolatency -profile:v baseline -g 60 -b:v 2372k -maxrate 2372k -bufsize 1M \
    -c:a aac -b:a 128k -ac 2";
const BYTES_PER_S: f64 = 2.5e6 / 8.0;

const VIEWERS: u32 = 100;
const START_MAX: Duration = Duration::from_secs(60);
const RETRY_PAUSE: Duration = Duration::from_secs(1);
const VIEWER_INTERVAL: Duration = Duration::from_millis(20);
const WARM_UP: Duration = Duration::from_secs(8);
const MEASURED: Duration = Duration::from_secs(10);
/// A server whose viewers get less of the stream does not carry them.
const SHARE_MIN: f64 = 0.9;

/// The long stream is sent so many times faster than it plays.
const SPEED: u32 = 40;

pub(crate) fn measure_viewers(
    table: &mut Table,
    servers: &Servers,
    is_quick: bool,
) -> BenchResult<()> {
    let clip = make_clip(servers.root.path())?;
    let Servers { vsd, mediamtx, .. } = servers;

    for protocol in [Protocol::Hls, Protocol::WebRtc] {
        let (ours, peer) = run_alternating(
            if is_quick { 1 } else { 3 },
            |_| viewers_per_core(vsd, &servers.new_stream(protocol)?, protocol, &clip),
            |_| viewers_per_core(&mediamtx.server, &mediamtx.new_stream(protocol), protocol, &clip),
        )?;

        table.row(&Row {
            what: &format!("viewers of one core over {}", protocol.name()),
            unit: "",
            ours: &ours,
            peer: Some(("MediaMTX", &peer)),
            target: Some(Target::AtLeast(1.0)),
        });
    }
    Ok(())
}

/// The cost of receiving and recording the stream counts too.
fn viewers_per_core(
    server: &Server,
    stream: &Stream,
    protocol: Protocol,
    clip: &Path,
) -> BenchResult<f64> {
    let output_args = format!("-c:v copy {}", protocol.output_args());
    let _publisher = Publisher::start(clip, 1, &output_args, stream.ingest_url(protocol))?;
    await_first_bytes(stream, protocol)?;

    let received = AtomicUsize::new(0);
    let watch_in_turn = async |nth: u32| {
        sleep(nth * VIEWER_INTERVAL).await;
        watch(stream, protocol, &received).await
    };
    let spent_ms = with_viewers((0..VIEWERS).map(watch_in_turn), async {
        sleep(WARM_UP).await;
        let before_ms = cpu_time_ms(&[server.pid()])?;
        received.store(0, Relaxed);
        sleep(MEASURED).await;
        Ok(cpu_time_ms(&[server.pid()])? - before_ms)
    })?;

    let watched_s = f64::from(VIEWERS) * MEASURED.as_secs_f64();
    let share = received.load(Relaxed) as f64 / BYTES_PER_S / watched_s;
    if share < SHARE_MIN {
        return Err(format!(
            "viewers of {} got {:.0} % of the stream",
            stream.watch_url,
            share * 100.0
        )
        .into());
    }
    Ok(watched_s * 1_000.0 / spent_ms)
}

/// A server refuses viewers until the publisher has started, which takes longer on a slow machine.
fn await_first_bytes(stream: &Stream, protocol: Protocol) -> BenchResult<()> {
    let received = AtomicUsize::new(0);
    let first_bytes = async {
        while received.load(Relaxed) == 0 {
            sleep(VIEWER_INTERVAL).await;
        }
    };

    with_viewers([keep_watching(stream, protocol, &received)].into_iter(), async {
        let begun = timeout(START_MAX, first_bytes).await;
        begun.map_err(|_| format!("{} does not begin to play", stream.watch_url).into())
    })
}

/// Plays `stream` over `protocol` and counts the bytes received. Returns only on an error.
async fn watch(stream: &Stream, protocol: Protocol, received: &AtomicUsize) -> BenchResult<()> {
    match protocol {
        Protocol::Hls => hls_viewer::watch(&stream.hls_url, received).await,
        Protocol::WebRtc => webrtc_viewer::watch(&stream.whep_url, received).await,
    }
}

/// Plays `stream` and reconnects after each error, as the web player does. Never returns.
async fn keep_watching(
    stream: &Stream,
    protocol: Protocol,
    received: &AtomicUsize,
) -> BenchResult<()> {
    loop {
        sleep(RETRY_PAUSE).await;
        let _ = watch(stream, protocol, received).await;
    }
}

pub(crate) fn measure_memory(
    table: &mut Table,
    servers: &Servers,
    is_quick: bool,
) -> BenchResult<()> {
    let minutes = if is_quick { 12 } else { 120 };
    let stream = servers.new_stream(Protocol::Hls)?;
    let mut publisher = Publisher::start(
        &make_clip(servers.root.path())?,
        SPEED,
        "-c copy -f flv",
        &stream.rtmp_url,
    )?;

    let counts = [Protocol::Hls, Protocol::WebRtc].map(|protocol| (protocol, AtomicUsize::new(0)));
    let viewers = counts.iter().map(|(protocol, bytes)| keep_watching(&stream, *protocol, bytes));
    let by_minute = with_viewers(viewers, memory_by_minute(&servers.vsd, &mut publisher, minutes))?;

    // Level memory would say little about viewers who got nothing. They need not get all:
    // how much one misses at this speed depends on the machine.
    for (protocol, received) in &counts {
        let watched_minutes = received.load(Relaxed) as f64 / BYTES_PER_S / 60.0;
        table.row(&Row {
            what: &format!("watched meanwhile over {}", protocol.name()),
            unit: "min",
            ours: &Samples::from_iter([watched_minutes]),
            peer: Some(("sent", &Samples::from_iter([minutes as f64]))),
            target: Some(Target::OursAtLeast(1.0)),
        });
    }

    let quarters: Vec<_> = by_minute
        .chunks(minutes / 4)
        .map(|quarter| Samples::from_iter(quarter.iter().copied()).mean())
        .collect();
    table.row(&Row {
        what: &format!("memory in the last quarter of {minutes} minutes"),
        unit: "MB",
        ours: &quarters[3],
        peer: Some(("the second quarter", &quarters[1])),
        target: Some(Target::AtMost(1.1)),
    });
    Ok(())
}

async fn memory_by_minute(
    vsd: &Server,
    publisher: &mut Publisher,
    minutes: usize,
) -> BenchResult<Vec<f64>> {
    let mut samples = Vec::new();
    while samples.len() < minutes {
        sleep(Duration::from_millis(250)).await;
        if publisher.0.try_wait()?.is_some() {
            return Err(vsd.failed("the publisher was disconnected"));
        }

        let sent_minutes = metric(vsd.addr, "vsd_live_received_bytes_total")? / BYTES_PER_S / 60.0;
        if sent_minutes >= (samples.len() + 1) as f64 {
            samples.push(resident_mb(vsd.pid())?);
        }
    }
    Ok(samples)
}

/// All viewers share one thread, which leaves the other cores to the server.
fn with_viewers<T>(
    viewers: impl Iterator<Item = impl Future<Output = BenchResult<()>>>,
    measuring: impl Future<Output = BenchResult<T>>,
) -> BenchResult<T> {
    let mut viewers: FuturesUnordered<_> = viewers.collect();
    tokio::runtime::Builder::new_current_thread().enable_all().build()?.block_on(async {
        tokio::select! {
            measured = measuring => measured,
            left = viewers.try_next() => left.and(Err("a viewer has left".into())),
        }
    })
}

fn make_clip(folder: &Path) -> BenchResult<PathBuf> {
    let clip = folder.join("clip.mp4");
    output_of("ffmpeg", ffmpeg(Path::new("ffmpeg"), CLIP_ARGS).arg(&clip).output()?)?;
    Ok(clip)
}

fn ffmpeg(program: &Path, args: &str) -> Command {
    let mut command = Command::new(program);
    command.args(["-v", "error"]).args(args.split_whitespace()).stdin(Stdio::null());
    command
}

/// A process that publishes a clip in a loop until this value is dropped.
struct Publisher(Child);

impl Publisher {
    fn start(clip: &Path, speed: u32, output_args: &str, url: &str) -> BenchResult<Self> {
        // Only WHIP needs the recent ffmpeg, which does not keep up a high `-readrate`.
        let program = if url.starts_with("http") { installed("ffmpeg")? } else { "ffmpeg".into() };
        let mut command = ffmpeg(&program, &format!("-readrate {speed} -stream_loop -1 -i"));
        Ok(Self(command.arg(clip).args(output_args.split_whitespace()).arg(url).spawn()?))
    }
}

impl Drop for Publisher {
    fn drop(&mut self) {
        let _ = self.0.kill().and_then(|()| self.0.wait());
    }
}
