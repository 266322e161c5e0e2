//! `vsplay` in a terminal: frames and processor time beside mpv, seeks, and keys over a slow line.

#[path = "../common/mod.rs"]
mod common;

use std::{
    path::{Path, PathBuf},
    process::{Command, ExitCode},
    thread::sleep,
    time::Duration,
};

use crate::common::{
    BenchResult, Options, package,
    server::{Server, cpu_time_ms},
    table::{Row, Samples, Table, Target, run_alternating},
    terminal::{Terminal, seconds_to_first_picture},
    tools::{Tools, output_of},
};

/// No step of a seek is a multiple of it, so each shows another frame.
const CLIP_S: u32 = 11;
const SLOW_BYTES_PER_S: f64 = 20e3;

fn main() -> ExitCode {
    common::exit(
        Options::parse(&common::args(), &["start", "picture", "seek", "keys"])
            .and_then(|options| measure(&options)),
    )
}

fn measure(options: &Options) -> BenchResult<()> {
    let root = common::scratch()?;
    let mut table = Table::new(options.is_quick);
    let (rounds, long_s) = if options.is_quick { (1, 1_200) } else { (3, 36_000) };

    let mut vsd = Server::vsd(&root.path().join("node"), &["--bootstrap"])?;
    vsd.start()?;
    vsd.await_ready()?;
    let tools = Tools::new(&root.path().join("home"), vsd.addr.to_string())?;
    let video = make_video(root.path(), "854x480 -b:v 1M", 600)?;
    let id = tools.upload(&video, "auto")?;

    if options.wants("start") {
        measure_start(&mut table, &tools, &id, &video, "480p")?;
        let large = make_video(root.path(), "1920x1080 -b:v 8M", 60)?;
        measure_start(&mut table, &tools, &tools.upload(&large, "auto")?, &large, "1080p")?;
    }

    let play = |id: &str, mode: &str, bytes_per_s| {
        let terminal = Terminal::open(
            tools.command("vsplay")?.args([id, "--no-resume", "--video", mode]),
            bytes_per_s,
        )?;
        // With one node, the picture has the whole screen from the start.
        terminal.wait_for(has_picture)?;
        sleep(Duration::from_secs(1));
        BenchResult::Ok(terminal)
    };
    let mut row = |what: &str, unit, ours: &Samples, peer: Option<(&str, &Samples)>, target| {
        table.row(&Row { what, unit, ours, peer, target })
    };

    if options.wants("picture") {
        let mut mpv = Command::new(package::program("mpv", "mpv")?);
        let (_, peer) = watch(
            &Terminal::open(
                mpv.args(["--no-config", "--really-quiet", "--vo=tct"]).arg(&video),
                f64::INFINITY,
            )?,
            rounds,
        )?;
        for mode in ["half", "quadrant", "octant", "sixel", "kitty"] {
            let (frames, percent) = watch(&play(&id, mode, f64::INFINITY)?, rounds)?;
            row(&format!("{mode}, 480p at 24 frames/s"), "frames/s", &frames, None, None);
            row(
                "  … processor time, with ffmpeg",
                "% of a core",
                &percent,
                Some(("mpv --vo=tct", &peer)),
                Some(Target::OursAtMost(40.0)),
            );
        }
    }

    if options.wants("seek") {
        row(
            "from a seek to its frame",
            "ms",
            &seeks(play(&id, "half", f64::INFINITY)?)?,
            None,
            Some(Target::OursAtMost(200.0)),
        );
        let small = |seconds| {
            seeks(play(
                &tools.upload(&make_video(root.path(), "160x90 -b:v 40k", seconds)?, "auto")?,
                "half",
                f64::INFINITY,
            )?)
        };
        row(
            &format!("  … in {long_s} s of 90p"),
            "ms",
            &small(long_s)?,
            Some(("600 s", &small(600)?)),
            Some(Target::AtMost(1.2)),
        );
    }

    if options.wants("keys") {
        let mut terminal = play(&id, "half", SLOW_BYTES_PER_S)?;
        let mut took = Samples::default();
        for nth in 0..rounds * 7 {
            sleep(Duration::from_millis(300 + 13 * nth));
            took.push(terminal.press(" ", |update| update.contains("PAUSED"))?);
            terminal.press(" ", |update| update.contains("PLAYING"))?;
        }
        row(
            "from a key to its answer, at 20 kB/s",
            "ms",
            &took,
            None,
            Some(Target::OursAtMost(100.0)),
        );
    }

    table.close(options.json.as_deref())
}

/// Compares the starts a second, so that a ratio above 1 means that `vsplay` is faster.
fn measure_start(
    table: &mut Table,
    tools: &Tools,
    id: &str,
    video: &Path,
    name: &str,
) -> BenchResult<()> {
    const ROUNDS: usize = 7;

    let mut vsplay = tools.command("vsplay")?;
    vsplay.args([id, "--no-resume", "--video", "half"]);
    let mut mpv = Command::new(package::program("mpv", "mpv")?);
    mpv.args(["--no-config", "--really-quiet", "--vo=tct"]).arg(video);

    let start = |command: &mut Command| {
        sleep(Duration::from_millis(500));
        seconds_to_first_picture(command)
    };
    let (ours, peer) = run_alternating(ROUNDS, |_| start(&mut vsplay), |_| start(&mut mpv))?;
    table.row(&Row {
        what: &format!("first picture, {name}"),
        unit: "starts/s",
        ours: &ours.rates_of(1.0),
        peer: Some(("mpv --vo=tct", &peer.rates_of(1.0))),
        target: Some(Target::AtLeast(1.2)),
    });
    Ok(())
}

fn has_picture(update: &str) -> bool {
    ["[48;2;", "_Ga=T", "\x1bP"].iter().any(|mark| update.contains(mark))
}

/// A camera pan, so that most cells change. `format` is a size and options of the encoder.
fn make_video(folder: &Path, format: &str, seconds: u32) -> BenchResult<PathBuf> {
    let clip = format!(
        "-f lavfi -i testsrc2=s=854x480:r=24,scroll=h=0.004:v=0.002 -t {CLIP_S} -s {format} \
         -preset veryfast -g 48 clip.mp4"
    );
    let name = format!("{}-{seconds}.mp4", &format[..3]);
    for args in [clip, format!("-stream_loop -1 -i clip.mp4 -c copy -t {seconds} {name}")] {
        output_of(
            "ffmpeg",
            Command::new("ffmpeg")
                .args(["-v", "error", "-y"])
                .args(args.split(' '))
                .current_dir(folder)
                .output()?,
        )?;
    }
    Ok(folder.join(name))
}

/// Frames a second, and percent of a core.
fn watch(terminal: &Terminal, rounds: u64) -> BenchResult<(Samples, Samples)> {
    const ROUND_S: f64 = 3.0;
    let mut frames = Samples::default();
    let mut percent = Samples::default();
    for _ in 0..rounds {
        let spent_ms = cpu_time_ms(&[terminal.child.id()])?;
        terminal.updates.try_iter().for_each(drop);
        sleep(Duration::from_secs_f64(ROUND_S));
        let updates: Vec<_> = terminal.updates.try_iter().collect();
        percent.push((cpu_time_ms(&[terminal.child.id()])? - spent_ms) / ROUND_S / 10.0);
        frames.push(updates.iter().filter(|update| has_picture(update)).count() as f64 / ROUND_S);
    }
    Ok((frames, percent))
}

/// While paused, so that the next frame is that of the seek. None is within the buffer.
fn seeks(mut terminal: Terminal) -> BenchResult<Samples> {
    terminal.press(" ", |update| update.contains("PAUSED"))?;
    let seek = |digit: char| {
        sleep(Duration::from_millis(500));
        terminal.press(&digit.to_string(), has_picture)
    };
    "918273645".chars().map(seek).collect()
}
