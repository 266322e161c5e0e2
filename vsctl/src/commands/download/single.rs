//! Downloads one video to a file or to standard output.

use std::{
    io::{self, IsTerminal},
    path::{Path, PathBuf},
};

use vs_client::read::video::VideoManifest;
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    manifest::Track,
    text::sanitize,
};
use vs_export::{names, salvage::salvaged_name, written_files::sync_present};
use vsctl_terminal::{
    app::App,
    output::{self, human},
};
use vsctl_transfer::download::{
    fetch::TrackSource,
    file::{WriteMode, check_free, is_already_downloaded, put_in_place},
    recording,
    salvage::SalvagedFile,
    source::{self, Source, with_file_name},
};

use super::{
    args::{DownloadArgs, is_folder, is_stdout},
    video_file::{FILES, FileRow, open_video, summary, with_salvage_hint, write_file},
};

pub(super) async fn download_one(
    id: &str,
    dest: Option<&Path>,
    args: &DownloadArgs,
    app: &App,
) -> anyhow::Result<Exit> {
    if args.salvage {
        return salvage_one(id, dest, args, app).await;
    }

    let downloaded = Box::pin(download_verified(id, dest, args, app)).await;
    downloaded.map_err(|error| with_salvage_hint(error, id, &args.track))
}

/// Writes what can be read. It succeeds, and uses the usual name, only if that is everything.
async fn salvage_one(
    id: &str,
    dest: Option<&Path>,
    args: &DownloadArgs,
    app: &App,
) -> anyhow::Result<Exit> {
    if dest.is_some_and(is_stdout) {
        return Err(Failure::new(
            ErrorCode::Invalid,
            "`--salvage` cannot write to standard output",
        )
        .hint("specify a file name, or omit `-`")
        .into());
    }
    let reader = &open_video(id, app).await?;
    let manifest = reader.manifest();
    let track = source::find_track(&manifest, &args.track)?;
    let whole = destination(dest, &manifest, track)?;
    let partial = salvaged_name(&whole);
    check_free(&partial, args.force)?;
    if app.dry_run {
        app.ui.plan(&sanitize(&format!("plan: write the readable parts to {}", partial.display())));
        return Ok(Exit::Ok);
    }

    let salvaged = {
        let task = &app.ui.progress_reporter().task(&partial.display().to_string());
        SalvagedFile::fetch(
            TrackSource { client: app.chunks(), reader, track, task },
            &scratch_folder(dest),
            app,
        )
        .await?
    };
    if salvaged.sha256 == track.sha256 {
        check_free(&whole, args.force)?;
        put_in_place(salvaged.file.path(), &whole, args.force)?;
        let row = FileRow::new(&whole, &manifest, track);
        output::item(&app.style, &FILES, &row, |_, _| summary(&manifest, &row, "verified", app))?;
        return Ok(Exit::Ok);
    }

    let remedy = "see `vsctl status` for how to repair the video";
    if salvaged.missing_bytes() + track.init.len() as u64 == track.bytes {
        return Err(Failure::new(
            ErrorCode::Integrity,
            format!("track {} is completely unreadable", track.name),
        )
        .hint(format!("{remedy}; `--track v0` may still have the video stream"))
        .into());
    }
    put_in_place(salvaged.file.path(), &partial, args.force)?;
    let what = format!(
        "{} is incomplete: {} of {} replaced with zeros",
        partial.display(),
        human::bytes(&app.style, salvaged.missing_bytes()),
        human::bytes(&app.style, track.bytes)
    );
    let gaps =
        salvaged.gaps.iter().map(|gap| gap.describe(track.bytes, manifest.video.duration_ms));
    Err(gaps.fold(Failure::new(ErrorCode::Integrity, what), Failure::because).hint(remedy).into())
}

async fn download_verified(
    id: &str,
    dest: Option<&Path>,
    args: &DownloadArgs,
    app: &App,
) -> anyhow::Result<Exit> {
    let to_stdout = dest.is_some_and(is_stdout);
    if to_stdout && args.resume {
        return Err(Failure::new(
            ErrorCode::Invalid,
            "a download to standard output cannot be resumed",
        )
        .hint("specify a file: `vsctl download ID FILE --resume`")
        .into());
    }
    if to_stdout && io::stdout().is_terminal() && !app.dry_run {
        return Err(Failure::new(
            ErrorCode::Invalid,
            "refusing to write video data to the terminal",
        )
        .hint("specify a file, or use a pipe: `vsctl download ID - | ffprobe -i -`")
        .into());
    }

    let reader = open_video(id, app).await?;
    let manifest = reader.manifest();

    // Opening a recording fetches all of it, which would be in vain if its name is taken.
    if Source::is_joined(&manifest, &args.track) && !to_stdout && !args.resume {
        check_free(&destination(dest, &manifest, &recording::joined_track())?, args.force)?;
    }
    let source = Source::open(&reader, &args.track, &scratch_folder(dest), app).await?;
    let track = source.track();
    if to_stdout && !app.dry_run {
        source.to_stdout(&reader, app).await?;
        return Ok(Exit::Ok);
    }

    let dest = destination(dest, &manifest, track)?;
    let is_complete = args.resume && is_already_downloaded(&dest, track).await;
    if !is_complete {
        if !to_stdout {
            check_free(&dest, args.force)?;
        }
        let to = human::shell_quote_path(&dest);
        let name = human::shell_quote(&track.name);
        let force = if args.force { " --force" } else { "" };
        let hash = if args.whole_hash { " --whole-hash" } else { "" };
        let again =
            format!("vsctl download {} {to} --track {name}{force}{hash} --resume", manifest.id);
        app.ui.set_interrupt_message(Some(format!("interrupted; resume with: {again}")));

        let mode = WriteMode {
            resume: args.resume,
            force: args.force,
            part_suffix: ".part",
            verification: args.verification(),
        };
        write_file(&reader, &source, &dest, mode, app).await?;
    } else {
        sync_present(&dest)?;
    }

    if !app.dry_run {
        let row = FileRow::new(&dest, &manifest, track);
        output::item(&app.style, &FILES, &row, |_, _| summary(&manifest, &row, "verified", app))?;
    }
    Ok(Exit::Ok)
}

/// For temporary files. It is on the disk of `dest`, so that one can be renamed to that.
fn scratch_folder(dest: Option<&Path>) -> PathBuf {
    match dest {
        Some(dest) if is_stdout(dest) => std::env::temp_dir(),
        Some(dest) if dest.is_dir() => dest.to_owned(),
        _ => Path::new(".").join(dest.and_then(Path::parent).unwrap_or(Path::new(""))),
    }
}

/// The path to write one video to. The default name is that of the uploaded file.
fn destination(
    dest: Option<&Path>,
    manifest: &VideoManifest,
    track: &Track,
) -> Result<PathBuf, Failure> {
    let name =
        || names::file_name(&with_file_name(manifest).file_name, &manifest.id.to_string(), track);
    match dest {
        Some(dest) if dest.is_dir() => Ok(dest.join(name())),
        Some(dest) if is_folder(dest) => {
            Err(Failure::new(ErrorCode::LocalFile, format!("folder {} not found", dest.display()))
                .hint(format!("create it first: `mkdir -p {}`", human::shell_quote_path(dest))))
        }
        Some(dest) => Ok(dest.to_owned()),
        None => Ok(PathBuf::from(name())),
    }
}
