//! Uploads to one node of many tracks, long videos and small videos, compared with what ffmpeg
//! alone needs.

use std::{
    fs,
    path::{Path, PathBuf},
    process::Command,
    thread,
};

use crate::{
    BenchContext,
    common::{
        BenchResult,
        table::{Row, Samples, Target, run_alternating, timed},
        tools::{make_different, make_video, output_of},
    },
    nodes::BenchCluster,
};

const SMALL_VIDEOS: usize = 20;
const SMALL_JOBS: usize = 4;
const COPY: &str = "-y -c copy -movflags +frag_keyframe+delay_moov -f mp4 /dev/null";

pub(crate) fn measure(lab: &mut BenchContext<'_>) -> BenchResult<()> {
    let node = BenchCluster::start(lab, "media", 1)?;
    let video = make_video(lab.root, 2, 20)?;
    many_tracks(lab, &node, &video)?;
    small_videos(lab, &node)?;
    for minutes in [12, 120] {
        long_video(lab, &node, &video, minutes / lab.effort.video_divisor)?;
    }
    Ok(())
}

/// Runs a program in the folder of its input.
fn run(program: &str, before: &str, input: &Path, after: &str) -> BenchResult<()> {
    let mut command = Command::new(program);
    command
        .args(["-v", "error"])
        .args(before.split_whitespace())
        .arg("-i")
        .arg(input)
        .args(after.split_whitespace());
    output_of(program, command.current_dir(input.parent().ok_or("no folder")?).output()?).map(drop)
}

fn seconds<T>(work: impl FnOnce() -> BenchResult<T>) -> BenchResult<f64> {
    let (done, took) = timed(work);
    done.map(|_| took.as_secs_f64())
}

fn many_tracks(lab: &mut BenchContext<'_>, node: &BenchCluster, video: &Path) -> BenchResult<()> {
    fs::write(lab.root.join("a.srt"), "1\n00:00:01,000 --> 00:00:02,000\nhello\n")?;
    let maps = "-map 0:a ".repeat(22) + &"-map 1 ".repeat(47);
    run("ffmpeg", "", video, "-c:v copy -c:a aac one.mkv")?;
    run(
        "ffmpeg",
        "",
        &lab.root.join("one.mkv"),
        &format!("-i a.srt -map 0:v {maps} -c copy many.mkv"),
    )?;
    let upload = |name| seconds(|| node.tools.upload(&lab.root.join(name), "auto"));
    let (ours, peer) =
        run_alternating(lab.effort.rounds, |_| upload("many.mkv"), |_| upload("one.mkv"))?;
    let peer = Some(("with one sound track", &peer));
    let target = Some(Target::AtMost(1.5));
    lab.table.row(&Row { what: "upload of 70 tracks", unit: "s", ours: &ours, peer, target });
    Ok(())
}

fn small_videos(lab: &mut BenchContext<'_>, node: &BenchCluster) -> BenchResult<()> {
    let video = make_video(lab.root, 1, 2)?;
    let folder = lab.root.join("small");
    let files: Vec<PathBuf> =
        (0..SMALL_VIDEOS).map(|nth| folder.join(format!("{nth}.mp4"))).collect();
    fs::create_dir(&folder)?;

    let upload = |_| {
        for file in &files {
            make_different(&video)?;
            fs::copy(&video, file)?;
            make_different(file)?;
        }
        let args = ["upload", "-r", &folder.to_string_lossy(), "-j", &SMALL_JOBS.to_string()];
        Ok(SMALL_VIDEOS as f64 / seconds(|| node.tools.vsctl(&args))?)
    };

    // The baseline runs only ffprobe and ffmpeg, with as many jobs at a time.
    let job = || {
        (0..SMALL_VIDEOS / SMALL_JOBS).try_for_each(|_| {
            run("ffprobe", "", &video, "").and_then(|()| run("ffmpeg", "", &video, COPY))
        })
    };
    let jobs = || {
        thread::scope(|scope| {
            [job; SMALL_JOBS]
                .map(|job| scope.spawn(job))
                .into_iter()
                .try_for_each(|job| job.join().unwrap_or(Err("panicked".into())))
        })
    };

    let (ours, peer) =
        run_alternating(lab.effort.uploads, upload, |_| Ok(SMALL_VIDEOS as f64 / seconds(jobs)?))?;
    lab.table.row(&Row {
        what: "videos of 250 kB, 4 at a time",
        unit: "/s",
        ours: &ours,
        peer: Some(("ffprobe and ffmpeg alone", &peer)),
        target: None,
    });
    Ok(())
}

fn long_video(
    lab: &mut BenchContext<'_>,
    node: &BenchCluster,
    video: &Path,
    minutes: u32,
) -> BenchResult<()> {
    run("ffmpeg", "-stream_loop -1", video, &format!("-y -t {} -c copy long.mp4", minutes * 60))?;
    let long = lab.root.join("long.mp4");

    let mut written = Samples::default();
    let upload = |_| {
        make_different(&long)?;
        let before = node.written_bytes()?;
        node.tools.vsctl(&["upload", "--wait", "none", &long.to_string_lossy()])?;
        let took = seconds(|| node.tools.await_uploads());
        written.push((node.written_bytes()? - before) / fs::metadata(&long)?.len() as f64);
        took
    };
    let (ours, peer) = run_alternating(lab.effort.repairs, upload, |_| {
        seconds(|| run("ffmpeg", "", &long, COPY))
    })?;

    let what = format!("{minutes} minutes at 2 Mbit/s: last byte to ready");
    lab.table.row(&Row {
        what: &what,
        unit: "s",
        ours: &ours,
        peer: Some(("ffmpeg reads it once", &peer)),
        target: None,
    });
    lab.table.row(&Row {
        what: "  … disk writes per video byte",
        unit: "bytes",
        ours: &written,
        peer: None,
        target: Some(Target::OursAtMost(2.1)),
    });
    let resident = Samples::from_iter([node.resident_mb()?]);
    lab.table.row(&Row {
        what: "  … resident afterwards",
        unit: "MB",
        ours: &resident,
        peer: None,
        target: None,
    });
    Ok(())
}
