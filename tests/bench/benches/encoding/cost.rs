//! Pieces beside one run of ffmpeg over the whole, and two workers beside one. Each has one core.

use std::{
    fs,
    path::{Path, PathBuf},
    process::Command,
    thread,
};

use crate::{
    common::{
        BenchResult,
        server::{cpu_time_ms, ended_children_cpu_ms},
        table::{Row, Table, Target, timed},
        tools::output_of,
    },
    library::{Library, ffmpeg, samples, start_node},
};

const ONE_RUN: [&str; 2] = ["--set", "worker.jobs=1"];
/// The settings of a rendition, with the fewest keyframes that HLS is played with.
const WHOLE_ARGS: &str = "-c:v libx264 -preset veryfast -crf 21 -maxrate 2500k -bufsize 5000k -threads 4 \
                          -sc_threshold 0 -g 144 -fps_mode passthrough -c:a aac -aac_coder fast -ac 2 -b:a 160k";

struct Encoded {
    seconds: f64,
    cpu_s: f64,
    bytes: u64,
    video: PathBuf,
}

pub(crate) fn measure(table: &mut Table, clip: &Path, is_quick: bool) -> BenchResult<()> {
    let seconds = if is_quick { 60 } else { 240 };
    let [alone, pair] = [(); 2].map(|()| Library::start(clip, seconds, &ONE_RUN));
    let alone = alone?;

    // Both cores are busy in both steps, so a core is as fast in one as in the other.
    let source = &alone.video;
    let (pieces, whole) = thread::scope(|scope| {
        let whole = scope.spawn(|| encode_whole(source));
        (encode_in_pieces(&alone, false), whole.join())
    });
    let pieces = pieces?;
    let whole = whole.map_err(|_| "ffmpeg's thread has panicked")??;
    let shared = encode_in_pieces(&pair?, true)?;

    let mut compare = |what, unit, ours: f64, peer, theirs: f64, target| {
        let peer = Some((peer, &samples([theirs])));
        table.row(&Row { what, unit, ours: &samples([ours]), peer, target: Some(target) });
    };
    let megabytes = |encoded: &Encoded| encoded.bytes as f64 / 1e6;
    let speed = |encoded: &Encoded| 100.0 * f64::from(seconds) / encoded.seconds;
    let whole_ssim = ssim_permille(source, &whole.video)?;
    let ssim = ssim_permille(source, &pieces.video)?;

    compare(
        "processor time, with the node's",
        "s",
        pieces.cpu_s,
        "one run",
        whole.cpu_s,
        Target::AtMost(1.15),
    );
    compare("size", "MB", megabytes(&pieces), "one run", megabytes(&whole), Target::AtMost(1.15));
    compare("SSIM", "‰", ssim, "one run", whole_ssim, Target::OursAtLeast(whole_ssim - 5.0));
    compare(
        "speed of two workers",
        "%",
        speed(&shared),
        "one worker",
        speed(&pieces),
        Target::AtLeast(1.8),
    );
    Ok(())
}

fn encode_whole(source: &Path) -> BenchResult<Encoded> {
    let video = source.with_file_name("whole.mp4");
    let mut command = Command::new("taskset");
    command.args("-c 1 ffmpeg -nostdin -nostats -benchmark -i".split(' ')).arg(source);
    let said = String::from_utf8(
        command.args(WHOLE_ARGS.split_whitespace()).arg(&video).output()?.stderr,
    )?;

    let time = |name: &str| -> BenchResult<f64> {
        let found =
            said.split_whitespace().find_map(|word| word.strip_prefix(name)?.strip_suffix('s'));
        Ok(found.ok_or(said.as_str())?.parse()?)
    };
    let cpu_s = time("utime=")? + time("stime=")?;
    Ok(Encoded { seconds: time("rtime=")?, cpu_s, bytes: fs::metadata(&video)?.len(), video })
}

fn encode_in_pieces(library: &Library, has_second_worker: bool) -> BenchResult<Encoded> {
    let Library { node, tools, folder, .. } = library;
    let join =
        ["--join", &node.addr.to_string(), "--set", "node.roles=worker", ONE_RUN[0], ONE_RUN[1]];
    let second =
        has_second_worker.then(|| start_node(&folder.path().join("n2"), &join)).transpose()?;
    for (core, worker) in [node].into_iter().chain(&second).enumerate() {
        let args = ["-acp", &core.to_string(), &worker.pid().to_string()];
        output_of("taskset", Command::new("taskset").args(args).output()?)?;
    }

    tools.vsctl(&["settings", "set", "renditions.background", "off"])?;
    let id = library.upload()?;
    let cpu_ms =
        || BenchResult::Ok(cpu_time_ms(&[node.pid()])? + ended_children_cpu_ms(node.pid())?);
    let before_ms = cpu_ms()?;
    let (added, took) = timed(|| tools.vsctl(&["track", "add", &id, "720p", "--wait"]));
    added?;
    let cpu_s = (cpu_ms()? - before_ms) / 1e3;

    let mut bytes = 0;
    for track in ["a0-aac", "720p"] {
        let path = folder.path().join(track);
        tools.vsctl(&["download", &id, &path.to_string_lossy(), "--track", track])?;
        bytes += fs::metadata(path)?.len();
    }
    Ok(Encoded { seconds: took.as_secs_f64(), cpu_s, bytes, video: folder.path().join("720p") })
}

/// The mean over all frames, which are paired by their number.
fn ssim_permille(source: &Path, made: &Path) -> BenchResult<f64> {
    let graph =
        "-an -lavfi [0:v]settb=1/24,setpts=N[a];[1:v]settb=1/24,setpts=N[b];[a][b]ssim=f=- -f null";
    let lines = ffmpeg("", &[source, made], graph, Path::new("/dev/null"))?;
    let frames =
        lines.split_whitespace().filter_map(|word| word.strip_prefix("All:")?.parse().ok());
    Ok(1e3 * samples(frames).mean().median())
}
