//! The thumbnails of new clips, beside one run of ffmpeg for each clip.

use std::{
    fs, thread,
    time::{Duration, Instant},
};

use crate::{
    commands::{peer, seconds_of, vsctl},
    common::{
        BenchResult,
        lone_node::LoneNode,
        server::metric,
        table::{run_alternating, timed},
        tools::{output_of, wait_until},
    },
    inputs::files_in,
    run::{Comparison, Run},
};

const POLL_INTERVAL: Duration = Duration::from_millis(5);
const START_TIMEOUT: Duration = Duration::from_secs(60);

pub(crate) fn measure(run: &mut Run<'_>) -> BenchResult<()> {
    let clips = run.inputs.clips()?;
    let count = f64::from(run.inputs.clip_count);

    let ours = |_| {
        let node = LoneNode::with_worker(&run.empty_folder("library")?)?;
        seconds_of(vsctl(&node, "upload --renditions none -r")?.arg(&clips))?;

        // A node looks for new videos every few seconds, and that wait does not count.
        let made = || metric(node.server.addr, "vsd_thumbnails_made_total");
        let left = count - made()?;
        await_child_of(node.server.pid())?;
        Ok(wait_until("the thumbnails", || Ok(made()? >= count))? * count / left)
    };
    let theirs = |_| {
        let mut seconds = 0.0;
        for clip in files_in(&clips)? {
            let mut ffmpeg = peer("ffmpeg", "-nostdin -v error -y -ss 1 -i")?;
            ffmpeg.arg(clip).args("-frames:v 1 -vf scale=640:-2 -q:v 4".split(' '));
            let (output, took) = timed(|| ffmpeg.arg(run.dir.join("thumbnail.jpg")).output());
            output_of("ffmpeg", output?)?;
            seconds += took.as_secs_f64();
        }
        Ok(seconds)
    };
    let (ours, theirs) = run_alternating(run.rounds, ours, theirs)?;

    let what = &format!("thumbnails of {count} clips");
    let row = Comparison { what, amount: count, unit: "clips/s", peer: "ffmpeg", ratio_min: 2.0 };
    run.row(&row, &ours, &theirs);
    Ok(())
}

/// Waits until a process has started another.
fn await_child_of(pid: u32) -> BenchResult<()> {
    let began = Instant::now();
    while began.elapsed() < START_TIMEOUT {
        let threads = files_in(format!("/proc/{pid}/task").as_ref())?;
        let mut children = threads.iter().filter_map(|it| fs::read(it.join("children")).ok());
        if children.any(|list| !list.is_empty()) {
            return Ok(());
        }
        thread::sleep(POLL_INTERVAL);
    }
    Err("the node has not started ffmpeg".into())
}
