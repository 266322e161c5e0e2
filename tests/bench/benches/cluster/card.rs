//! `vsctl verify` of a card against `sha256sum`, with the node on the same machine and the files in the page cache.

use std::{fs, process::Command, time::Instant};

use crate::{
    BenchContext,
    common::{
        BenchResult,
        table::{Row, Target, run_alternating},
        tools::{make_different, make_video, output_of},
    },
    lone_node::LoneNode,
};

const CLIPS: usize = 8;
const VIDEO_MBIT_S: u32 = 16;
const VIDEO_SECONDS: u32 = 30;

pub(crate) fn measure(lab: &mut BenchContext<'_>) -> BenchResult<()> {
    let video = make_video(lab.root, VIDEO_MBIT_S, VIDEO_SECONDS)?;
    let card = lab.root.join("card");
    fs::create_dir(&card)?;

    let mut files = Vec::new();
    for number in 0..CLIPS {
        let [clip, notes] =
            ["MP4", "XML"].map(|extension| card.join(format!("C{number:04}.{extension}")));
        make_different(&video)?;
        fs::copy(&video, &clip)?;
        fs::write(&notes, number.to_string())?;
        files.extend([clip, notes]);
    }

    let node = LoneNode::start(&lab.root.join("card-library"), &[])?;
    let folder = card.display().to_string();
    node.tools.vsctl(&["upload", "-r", &folder])?;
    node.tools.await_uploads()?;

    let card_mb = (fs::metadata(&video)?.len() * CLIPS as u64) as f64 / 1e6;
    let mb_s = |name: &str, command: &mut Command| {
        let began = Instant::now();
        output_of(name, command.output()?)?;
        Ok(card_mb / began.elapsed().as_secs_f64())
    };

    let (ours, peer) = run_alternating(
        lab.effort.rounds,
        |_| mb_s("vsctl", node.tools.command("vsctl")?.args(["verify", "--copies", "1", &folder])),
        |_| mb_s("sha256sum", Command::new("sha256sum").args(&files)),
    )?;
    lab.table.row(&Row {
        what: "verify a card",
        unit: "MB/s",
        ours: &ours,
        peer: Some(("sha256sum", &peer)),
        target: Some(Target::AtLeast(1.0)),
    });
    Ok(())
}
