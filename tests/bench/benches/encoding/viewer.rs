//! What people notice while a video is being encoded.

use std::{path::Path, process::Command};

use serde::Deserialize;

use crate::{
    common::{
        BenchResult,
        http::Connection,
        server::metric,
        table::{Row, Samples, Table, Target, print_line, timed},
        tools::{make_different, make_video, output_of, wait_until},
    },
    library::{Library, samples},
};

const WAIT_MS_MAX: f64 = 3_000.0;
/// Seconds after a keyframe. The last one is the worst: all of its GOP has to be decoded first.
const PLACES_IN_GOP: [f64; 5] = [1.0, 3.0, 5.0, 7.0, 9.0];
const ROUNDS: usize = 3;
const REQUESTS: usize = 100;

#[derive(Debug, Deserialize)]
struct Played {
    wait_ms: f64,
    stalls: f64,
    /// The height of the video at the end of playback.
    lines: u32,
}

/// Plays a video right after its upload, and seeks in it.
pub(crate) fn measure_waits(table: &mut Table, clip: &Path, is_quick: bool) -> BenchResult<()> {
    let seconds = if is_quick { 1_440 } else { 7_200 };
    let library = Library::start(clip, seconds, &[])?;
    let id = library.upload()?;

    let places =
        (1..).zip(PLACES_IN_GOP).map(|(no, in_gop)| f64::from(no * (seconds / 6 + 10)) + in_gop);
    let mut command = Command::new("node");
    command.arg(Path::new(env!("CARGO_MANIFEST_DIR")).join("../browser/waits.js"));
    command.arg(format!("http://{}/watch/{id}", library.node.addr));
    command.arg(if is_quick { "8" } else { "30" }).args(places.map(|place| place.to_string()));
    let played: Vec<Played> = serde_json::from_slice(&output_of("waits.js", command.output()?)?)?;

    let seeks = samples(played[1..].iter().map(|it| it.wait_ms));
    for (what, unit, figure, limit) in [
        ("from opening the page to playing", "ms", played[0].wait_ms, WAIT_MS_MAX),
        ("from a seek to its picture, median", "ms", seeks.median(), WAIT_MS_MAX),
        ("from a seek to its picture, longest", "ms", seeks.percentile(100), WAIT_MS_MAX),
        ("stalls afterwards", "", played.iter().map(|it| it.stalls).sum(), 0.0),
    ] {
        table.row(&Row {
            what,
            unit,
            ours: &samples([figure]),
            peer: None,
            target: Some(Target::OursAtMost(limit)),
        });
    }
    print_line(&format!(
        "lines of the picture: {:?}",
        Vec::from_iter(played.iter().map(|it| it.lines))
    ));
    Ok(())
}

#[derive(Default)]
struct Figures {
    piece_ms: Samples,
    change_ms: Samples,
    upload_ms: Samples,
}

/// Plays, changes and uploads other videos while a job runs, and while it is paused.
pub(crate) fn measure_beside(table: &mut Table, clip: &Path) -> BenchResult<()> {
    let library = Library::start(clip, 600, &[])?;
    library.upload()?;
    let other = make_video(library.folder.path(), 5, 60)?;
    let is_encoding = || BenchResult::Ok(metric(library.node.addr, "vsd_encode_runs")? > 0.0);
    wait_until("the job", is_encoding)?;

    let mut idle = Figures::default();
    let mut busy = Figures::default();
    for _ in 0..ROUNDS {
        for (action, figures) in [("pause", &mut idle), ("resume", &mut busy)] {
            library.tools.vsctl(&["job", action, "j1"])?;
            wait_until("the runs", || Ok(is_encoding()? == (action == "resume")))?;
            use_library(&library, &other, figures)?;
        }
    }

    for (what, ours, paused) in [
        ("a piece of another video while encoding", &busy.piece_ms, &idle.piece_ms),
        ("a change through Raft while encoding", &busy.change_ms, &idle.change_ms),
        ("an upload while encoding", &busy.upload_ms, &idle.upload_ms),
    ] {
        table.row(&Row {
            what,
            unit: "ms",
            ours,
            peer: Some(("paused", paused)),
            target: Some(Target::AtMost(1.25)),
        });
    }
    Ok(())
}

fn use_library(library: &Library, video: &Path, figures: &mut Figures) -> BenchResult<()> {
    make_different(video)?;
    let (id, took) = timed(|| library.tools.upload(video, "replicate:1"));
    let id = id?;
    figures.upload_ms.push(took.as_secs_f64() * 1e3);

    let mut connection = Connection::open(library.node.addr)?;
    let master = String::from_utf8(connection.get(&format!("/videos/{id}/master.m3u8"))?.to_vec())?;
    let playlist = master.lines().last().ok_or("the playlist is empty")?;
    for no in 0..REQUESTS {
        let piece =
            format!("/videos/{id}/{}", playlist.replace("index.m3u8", &format!("{}.m4s", no % 8)));
        let (answer, took) = timed(|| connection.get(&piece).map(drop));
        answer?;
        figures.piece_ms.push(took.as_secs_f64() * 1e3);
    }

    for no in 0..REQUESTS / 10 {
        let (answer, took) =
            timed(|| library.tools.vsctl(&["video", "edit", &id, "--title", &no.to_string()]));
        answer?;
        figures.change_ms.push(took.as_secs_f64() * 1e3);
    }
    Ok(())
}
