//! A backup and an export with nothing new, beside restic and rclone on the same files.

use std::{fs, path::Path, process::Command};

use crate::{
    BenchContext,
    common::{
        BenchResult, package,
        table::{Row, Target, run_alternating, timed},
        tools::{make_different, output_of},
    },
    lone_node::LoneNode,
};

const RESTIC_RATIO_MAX: f64 = 0.5;
const RCLONE_RATIO_MAX: f64 = 1.0;
/// The large library has so many times more videos.
const LIBRARY_DIVISOR: u64 = 50;

pub(crate) fn measure(lab: &mut BenchContext<'_>) -> BenchResult<()> {
    let dir = lab.root.join("backups");
    let count = lab.effort.videos / LIBRARY_DIVISOR;
    make_clips(&dir.join("clips"), count)?;
    let node = LoneNode::start(&dir, &[])?;

    let restic = package::program("restic", "restic")?;
    let rclone = package::program("rclone", "rclone")?;
    let run_ms = |mut command: Command, line: &str| {
        command.args(line.split(' ')).current_dir(&dir).env("RESTIC_PASSWORD", "none");
        let (output, took) = timed(|| command.output());
        output_of(line, output?)?;
        BenchResult::Ok(took.as_secs_f64() * 1e3)
    };
    run_ms(node.tools.command("vsctl")?, "upload -r clips --wait ready")?;
    run_ms(Command::new(&restic), "init --repo restic --no-cache")?;

    for (own_line, (name, program), peer_line, ratio_max) in [
        (
            "backup create backup",
            ("restic", &restic),
            "backup --repo restic --cache-dir cache clips",
            RESTIC_RATIO_MAX,
        ),
        ("export export", ("rclone", &rclone), "copy clips copy", RCLONE_RATIO_MAX),
    ] {
        let ours = |_| run_ms(node.tools.command("vsctl")?, own_line);
        let peer = |_| run_ms(Command::new(program), peer_line);
        run_alternating(1, ours, peer)?;

        let (ours, peer) = run_alternating(lab.effort.rounds, ours, peer)?;
        lab.table.row(&Row {
            what: &format!("{own_line} again, {count} videos"),
            unit: "ms",
            ours: &ours,
            peer: Some((name, &peer)),
            target: Some(Target::AtMost(ratio_max)),
        });
    }
    Ok(())
}

fn make_clips(folder: &Path, count: u64) -> BenchResult<()> {
    fs::create_dir_all(folder)?;
    let clip = |number: u64| folder.join(format!("clip-{number}.mp4"));

    let mut ffmpeg = Command::new(package::program("ffmpeg", "ffmpeg")?);
    ffmpeg.args("-nostdin -v error -f lavfi -i testsrc2=s=64x36:d=1 -pix_fmt yuv420p".split(' '));
    output_of("ffmpeg", ffmpeg.arg(clip(0)).output()?)?;

    for number in 1..count {
        fs::copy(clip(number - 1), clip(number))?;
        make_different(&clip(number))?;
    }
    Ok(())
}
