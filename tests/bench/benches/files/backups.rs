//! Backups, exports and restores, beside restic and rclone on the same files.

use std::{path::Path, process::Command};

use crate::{
    commands::{peer, seconds_of, synced_seconds_of, vsctl},
    common::{BenchResult, table::run_alternating},
    inputs::megabytes_in,
    run::{Comparison, Run},
};

/// Times the first run and a run with nothing new, of a backup and of an export.
pub(crate) fn measure_tiny_videos(run: &mut Run<'_>) -> BenchResult<()> {
    let folder = &run.inputs.tiny_videos()?;
    let node = run.library_of(folder)?;
    let count = run.inputs.tiny_count;

    // A library takes a folder that is empty again for a disk that is missing, so each round has a folder of its own.
    let dir = run.dir;
    let place = |name: &str, round: usize| dir.join(format!("{name}-{round}"));
    for round in 0..run.rounds {
        seconds_of(restic(&place("restic", round))?.arg("init"))?;
    }
    let backup = |round| seconds_of(vsctl(&node, "backup create")?.arg(place("backup", round)));
    let export = |round| seconds_of(vsctl(&node, "export")?.arg(place("export", round)));
    let by_restic = |round| seconds_of(restic(&place("restic", round))?.arg("backup").arg(folder));
    let by_rclone =
        |round| synced_seconds_of(peer("rclone", "copy")?.arg(folder).arg(place("copy", round)));

    for (when, backup_ratio, export_ratio) in [("first", 0.7, 0.7), ("second", 2.0, 1.0)] {
        let backups = run_alternating(run.rounds, backup, by_restic)?;
        let exports = run_alternating(run.rounds, export, by_rclone)?;

        for (name, (ours, theirs), peer, ratio_min) in [
            ("backup", backups, "restic", backup_ratio),
            ("export", exports, "rclone", export_ratio),
        ] {
            let what = &format!("{when} {name} of {count} tiny videos");
            let row = Comparison { what, amount: count.into(), unit: "videos/s", peer, ratio_min };
            run.row(&row, &ours, &theirs);
        }
    }
    Ok(())
}

/// Restores clips and a film into an empty library.
pub(crate) fn measure_restore(run: &mut Run<'_>) -> BenchResult<()> {
    let folder = run.inputs.clips_and_film()?;
    let backup = run.dir.join("backup");
    let repository = run.dir.join("restic");
    let first_library = run.library_of(&folder)?;
    seconds_of(vsctl(&first_library, "backup create")?.arg(&backup))?;
    drop(first_library);
    seconds_of(restic(&repository)?.arg("init"))?;
    seconds_of(restic(&repository)?.arg("backup").arg(&folder))?;

    let ours = |_| {
        let node = run.new_library()?;
        seconds_of(vsctl(&node, "backup restore --yes")?.arg(&backup))
    };
    let theirs = |_| {
        let target = run.empty_folder("restored")?;
        synced_seconds_of(restic(&repository)?.args(["restore", "latest", "--target"]).arg(target))
    };
    let (ours, theirs) = run_alternating(run.rounds, ours, theirs)?;

    let amount = megabytes_in(&folder)?;
    let what = &format!("restore of {amount:.0} MB");
    run.row(
        &Comparison { what, amount, unit: "MB/s", peer: "restic", ratio_min: 0.6 },
        &ours,
        &theirs,
    );
    Ok(())
}

fn restic(repository: &Path) -> BenchResult<Command> {
    let mut restic = peer("restic", "--repo")?;
    restic.arg(repository).arg("--cache-dir").arg(repository.with_extension("cache"));
    Ok(restic)
}
