//! A new video from half of a film, beside a copy of those frames by ffmpeg.

use crate::{
    commands::{peer, seconds_of, synced_seconds_of, vsctl},
    common::{BenchResult, table::run_alternating},
    inputs::{files_in, megabytes_in},
    run::{Comparison, Run},
};

const KEYFRAME_INTERVAL_S: usize = 2;

pub(crate) fn measure(run: &mut Run<'_>) -> BenchResult<()> {
    let folder = run.inputs.film()?;
    let node = run.library_of(&folder)?;
    let id = node.tools.vsctl(&["ls"])?["items"][0]["id"].as_str().ok_or("no video")?.to_owned();
    let film = files_in(&folder)?;

    // Each round cuts another part, or its result would be a duplicate.
    let length_s = run.inputs.film_seconds as usize / 2;
    let from_s = |round| round * KEYFRAME_INTERVAL_S;
    let ours = |round| {
        let from = from_s(round);
        seconds_of(&mut vsctl(&node, &format!("clip {id} --from {from} --to {}", from + length_s))?)
    };
    let theirs = |round| {
        let line = format!("-nostdin -v error -ss {} -t {length_s} -i", from_s(round));
        let cut = run.dir.join(format!("cut-{round}.mp4"));
        synced_seconds_of(peer("ffmpeg", &line)?.args(&film).args(["-c", "copy"]).arg(cut))
    };
    let (ours, theirs) = run_alternating(run.rounds, ours, theirs)?;

    let amount = megabytes_in(&folder)? / 2.0;
    let what = &format!("a cut of {amount:.0} MB");
    let row = Comparison { what, amount, unit: "MB/s", peer: "ffmpeg -c copy", ratio_min: 0.4 };
    run.row(&row, &ours, &theirs);
    Ok(())
}
