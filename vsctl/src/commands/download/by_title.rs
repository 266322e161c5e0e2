//! Downloads videos into a folder, under their titles.

use std::{
    collections::{HashMap, HashSet},
    path::{Path, PathBuf},
    sync::Arc,
};

use vs_client::{cli::failure_from_chain, read::reader::VideoReader, rpc};
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    manifest::{ORIGINAL_TRACK, Track},
    text::sanitize,
};
use vs_export::{
    names,
    nfo::{self, NfoFile},
    written_files::{create_folder, sync_present},
};
use vs_library::{
    file_names::{path_in_series_folder, paths_beside},
    folder::FOLDER_TAG,
};
use vs_wire::v1;
use vsctl_base::text::short_id;
use vsctl_terminal::{
    app::{App, exit_for_batch},
    output::{self},
    ui::command_line_without,
};
use vsctl_transfer::download::{
    file::{Verification, WriteMode, is_already_downloaded},
    source::{Source, with_file_name},
};

use vs_export::tree_folder::TreeFolder;
use vs_library::kept::path::KeptPath;

use super::{
    args::DownloadArgs,
    video_file::{FILES, FileRow, open_video, summary, with_salvage_hint, write_file},
};

/// The names that a download into a folder has used so far.
#[derive(Debug, Default)]
pub(super) struct TakenNames {
    pub(super) paths: HashSet<PathBuf>,
    /// The paths of videos without their extensions, and whether sidecars are named after each.
    stems: HashMap<PathBuf, bool>,
}

impl TakenNames {
    /// Whether `Heat.en.vtt` would belong to both `Heat.mkv` and a new `Heat.mp4`.
    fn would_share_sidecars(&self, video_file: &Path, has_sidecars: bool) -> bool {
        let other = self.stems.get(&video_file.with_extension(""));
        other.is_some_and(|other_has_sidecars| *other_has_sidecars || has_sidecars)
    }
}

/// Downloads each video into the folder. Continues after one that fails, unless the disk is full.
pub(super) async fn download_into_folder(
    ids: &[String],
    args: &DownloadArgs,
    app: &App,
) -> anyhow::Result<Exit> {
    if args.force {
        app.ui.message(
            "! --force applies only to a single file: in a folder nothing is overwritten, and duplicate names are \
             numbered",
        );
    }
    app.ui.set_interrupt_message(Some(format!(
        "interrupted; resume with: {}",
        command_line_without("--force")
    )));

    let mut rows = Vec::new();
    let mut failures = Vec::new();
    let mut taken = TakenNames::default();
    for id in ids {
        match download_by_title(id, args, &mut taken, app).await {
            Ok(row) => rows.push(row),
            Err(error) => {
                let error = with_salvage_hint(error, id, &args.track);
                let failure = failure_from_chain(error.chain());
                if failure.code == ErrorCode::NoSpace {
                    return Err(error);
                }
                failures.push(Failure { what: format!("{id}: {}", failure.what), ..failure });
            }
        }
    }

    if !app.style.is_plain() {
        output::list(&app.style, &FILES, &rows, None)?;
    }
    exit_for_batch(failures, rows.len(), app)
}

/// Downloads one video with its added subtitles, its pictures and its details. `taken` holds the paths of the
/// files before it.
async fn download_by_title(
    id: &str,
    args: &DownloadArgs,
    taken: &mut TakenNames,
    app: &App,
) -> anyhow::Result<FileRow> {
    let reader = open_video(id, app).await?;
    let manifest = reader.manifest();
    let root = args.to.as_deref().unwrap_or(Path::new("."));
    if Source::is_joined(&manifest, &args.track) && !app.dry_run {
        create_folder(root)?;
    }
    let source = Source::open(&reader, &args.track, root, app).await?;
    let track = source.track();

    let request = v1::GetVideoRequest {
        video: manifest.id.to_string(),
        consistency: app.consistency(),
        ..Default::default()
    };
    let detail = app.query(request, rpc!(meta.get_video)).await?;
    let has_sidecars = manifest.tracks.iter().any(Track::may_be_added) || nfo::is_needed(&detail);

    // A file that an earlier run has written keeps its name.
    let paths = names::paths_by_title(root, &args.folder_tag, &with_file_name(&manifest), track)
        .filter(|path| path.exists() || !taken.would_share_sidecars(path, has_sidecars));
    let dest = free_name(track, paths, taken).await;
    taken.stems.insert(dest.with_extension(""), has_sidecars);
    let is_complete =
        write_unless_there(&reader, &source, &dest, taken, args.verification(), app).await?;

    let mut sidecars = Vec::new();
    if track.name == ORIGINAL_TRACK {
        sidecars = download_sidecars(&reader, root, &dest, taken, app).await?;
        sidecars.extend(write_nfo_files(&detail, root, &dest, app)?);
    }

    let row = FileRow::new(&dest, &manifest, track);
    if app.style.is_plain() && !app.dry_run {
        let outcome = if is_complete { "already downloaded, verified" } else { "verified" };
        output::write_sentences(&app.style, &summary(&manifest, &row, outcome, app))?;
        if !sidecars.is_empty() {
            app.ui.message(&format!("  with: {}", sanitize(&sidecars.join(", "))));
        }
    }
    Ok(row.with_sidecars(sidecars))
}

/// Downloads only the file of a video, under its title in its folder. Returns its path, its track, and whether it was there.
pub(super) async fn download_bare(
    id: &str,
    folder: &mut TreeFolder,
    verification: Verification,
    taken: &mut TakenNames,
    app: &App,
) -> anyhow::Result<(PathBuf, Track, bool)> {
    let root = &folder.destination(&KeptPath::new(""));
    let reader = open_video(id, app).await?;
    let source = Source::open(&reader, ORIGINAL_TRACK, root, app).await?;

    let paths = names::paths_by_title(
        root,
        FOLDER_TAG,
        &with_file_name(&reader.manifest()),
        source.track(),
    );
    let dest = free_name(source.track(), paths, taken).await;
    folder.check_no_link(dest.parent().unwrap_or(root))?;
    let was_there = write_unless_there(&reader, &source, &dest, taken, verification, app).await?;
    Ok((dest, source.track().clone(), was_there))
}

/// Writes the added subtitles and the pictures beside the file of their video, under names by which
/// players and `vsctl upload` find them. Returns their paths.
async fn download_sidecars(
    reader: &Arc<VideoReader>,
    root: &Path,
    video_file: &Path,
    taken: &mut TakenNames,
    app: &App,
) -> anyhow::Result<Vec<String>> {
    let manifest = reader.manifest();

    let mut written = Vec::new();
    for track in manifest.tracks.iter().filter(|track| track.may_be_added()) {
        // The episodes of a series share its pictures, unless another picture has the name.
        let shared = path_in_series_folder(root, video_file, track, manifest.video.season);
        if let Some(path) = &shared {
            taken.paths.remove(path);
        }
        let dest =
            free_name(track, shared.into_iter().chain(paths_beside(video_file, track)), taken)
                .await;
        write_unless_there(
            reader,
            &Source::Stored(track.clone()),
            &dest,
            taken,
            Verification::WholeFile,
            app,
        )
        .await?;
        written.push(dest.display().to_string());
    }
    Ok(written)
}

/// Writes the `.nfo` of a video and that of its series. Returns the paths of those that say what the
/// library does.
fn write_nfo_files(
    detail: &v1::VideoDetail,
    root: &Path,
    video_file: &Path,
    app: &App,
) -> Result<Vec<String>, Failure> {
    let mut written = Vec::new();
    let files =
        [NfoFile::of_video(detail, video_file), NfoFile::of_series(detail, root, video_file)];
    for file in files.into_iter().flatten() {
        let path = file.path.display().to_string();
        if app.dry_run {
            app.ui.plan(&format!("plan: write the details to {}", sanitize(&path)));
        } else if file.write_new()? {
            written.push(path);
        } else {
            app.ui.message(&sanitize(&format!(
                "! {path} differs from the library's details for {}; not overwritten",
                video_file.display()
            )));
        }
    }
    Ok(written)
}

/// The first of `paths` that is free, or has the bytes of the track already.
async fn free_name(
    track: &Track,
    paths: impl Iterator<Item = PathBuf>,
    taken: &TakenNames,
) -> PathBuf {
    let mut dest = PathBuf::new();
    for path in paths.filter(|path| !taken.paths.contains(path)) {
        dest = path;
        if dest.symlink_metadata().is_err() || is_already_downloaded(&dest, track).await {
            break;
        }
    }
    dest
}

/// Writes a track, and notes that its path is taken. Returns whether the file was there.
async fn write_unless_there(
    reader: &Arc<VideoReader>,
    source: &Source,
    dest: &Path,
    taken: &mut TakenNames,
    verification: Verification,
    app: &App,
) -> anyhow::Result<bool> {
    taken.paths.insert(dest.to_owned());

    let is_complete = dest.exists();
    if !is_complete {
        if !app.dry_run
            && let Some(folder) = dest.parent()
        {
            create_folder(folder)?;
        }
        // A plain NAME.part may be the file of another program.
        let part_suffix = &format!(".{}.part", short_id(&reader.manifest().video.id));
        let mode = WriteMode { resume: true, force: false, part_suffix, verification };
        write_file(reader, source, dest, mode, app).await?;
    } else {
        sync_present(dest)?;
    }
    Ok(is_complete)
}
