//! `vsctl download`: one video to a file, or several into a folder.

mod as_uploaded;

use std::{
    collections::{HashMap, HashSet},
    io::{self, IsTerminal},
    path::{Path, PathBuf},
    sync::Arc,
};

use clap::{Args, ValueHint};
use clap_complete::ArgValueCompleter;
use vs_client::{
    cli::{LAST_VIDEO, failure_from_chain},
    read::{reader::VideoReader, video::VideoManifest},
    rpc,
};
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    manifest::{ORIGINAL_TRACK, Track},
    text::{fold, is_same_text, sanitize},
};
use vs_export::{
    names,
    nfo::{self, NfoFile},
    salvage::salvaged_name,
    written_files::{create_folder, sync_present},
};
use vs_library::{
    file_names::{path_in_series_folder, paths_beside},
    folder::FOLDER_TAG,
};
use vs_wire::v1;
use vsctl_base::{calls::all_videos, text::short_id};
use vsctl_terminal::{
    app::{App, exit_for_batch},
    output::{
        self, human,
        schema::{Schema, keys, row},
    },
    ui::command_line_without,
};
use vsctl_transfer::download::{
    fetch::TrackSource,
    file::{Verification, WriteMode, check_free, is_already_downloaded, put_in_place},
    recording,
    salvage::SalvagedFile,
    source::{self, Source, with_file_name},
};

use crate::completion;

const AFTER_HELP: &str = "\
Examples:
  vsctl download 8f3c2a1e film.mp4
  vsctl download --all --to /media/usb/films
  vsctl download --folder Trip --to card --as-uploaded
  vsctl download @last - --track v0 | ffprobe -i -

In the --to folder, files are named by title, and numbered if names collide.
Added subtitles and posters are saved next to them. Existing files are never
overwritten there. Rerun the command to resume.";

/// Download videos, verified byte for byte
#[derive(Args, Debug)]
#[command(after_help = AFTER_HELP)]
pub(crate) struct DownloadArgs {
    /// Ids, unique prefixes, exact titles or @last. A second argument that is not a video is the
    /// output file, or - for stdout
    #[arg(value_name = "ID", required_unless_present_any = ["all", "as_uploaded"])]
    #[arg(add = ArgValueCompleter::new(completion::videos_or_paths))]
    pub(crate) words: Vec<PathBuf>,
    /// Output folder or, for one video, a file name with an extension
    #[arg(long, value_name = "DIR", value_hint = ValueHint::AnyPath)]
    pub(crate) to: Option<PathBuf>,
    /// Every video that is not in the trash
    #[arg(long, requires = "to", conflicts_with = "words")]
    all: bool,
    /// Every video and kept file, under its uploaded path
    #[arg(long, requires = "to")]
    #[arg(conflicts_with_all = ["words", "all", "folder_tag", "track", "force", "salvage"])]
    as_uploaded: bool,
    /// With --as-uploaded: only this folder of the library
    #[arg(long, value_name = "PATH", requires = "as_uploaded", add = ArgValueCompleter::new(completion::folders))]
    folder: Option<String>,
    /// Name subfolders by this tag; `upload -r` sets `folder`
    #[arg(long, value_name = "K", default_value = FOLDER_TAG, requires = "to")]
    folder_tag: String,
    /// The track: the uploaded file, or one listed by `show`
    #[arg(long, value_name = "NAME", default_value = ORIGINAL_TRACK)]
    track: String,
    /// Resume an interrupted single-file download
    #[arg(long)]
    resume: bool,
    /// Overwrite the file (single file only)
    #[arg(long)]
    force: bool,
    /// Save what is readable as NAME.salvaged.EXT
    #[arg(long, conflicts_with_all = ["all", "resume"])]
    salvage: bool,
    /// Read the file back and hash all of it (slower)
    #[arg(long)]
    whole_hash: bool,
}

impl DownloadArgs {
    fn verification(&self) -> Verification {
        if self.whole_hash { Verification::ReadBack } else { Verification::Chunks }
    }
}

row! {
    struct FileRow(dest: &Path, manifest: &VideoManifest, track: &Track) {
        path: String = dest.display().to_string(),
        video_id: String = manifest.id.to_string(),
        track: String = track.name.clone(),
        bytes: u64 = track.bytes,
        sha256: String = track.sha256.to_string(),
        /// The subtitles and the poster that were written beside it.
        sidecars: Vec<String> = Vec::new(),
    }
}

static FILES: Schema = Schema { id: "video_id", keys: keys::<FileRow>, columns: &[] };

/// Runs `vsctl download`.
pub(crate) async fn run(args: DownloadArgs, app: &App) -> anyhow::Result<Exit> {
    if let (true, Some(root)) = (args.as_uploaded, &args.to) {
        let folder = args.folder.as_deref().unwrap_or_default();
        return Box::pin(as_uploaded::run(folder, root, args.verification(), app)).await;
    }

    FILES.check(&app.style)?;

    let mut ids: Vec<_> =
        args.words.iter().map(|word| word.to_string_lossy().into_owned()).collect();
    let is_file =
        |to: &Path| is_stdout(to) || to.is_file() || (to.extension().is_some() && !is_folder(to));
    match (&ids[..], args.to.as_deref()) {
        ([id], to) if to.is_none_or(is_file) => return download_one(id, to, &args, app).await,
        ([id, second], None) if !is_other_video(id, second, app).await? => {
            return download_one(id, Some(&args.words[1]), &args, app).await;
        }
        ([id], Some(folder)) if args.salvage => {
            if !app.dry_run {
                create_folder(folder)?;
            }
            return download_one(id, Some(&folder.join("")), &args, app).await;
        }
        _ if args.salvage => {
            return Err(Failure::new(
                ErrorCode::Invalid,
                "`--salvage` works on only one video at a time",
            )
            .hint("vsctl ls --filter status=damaged")
            .into());
        }
        (_, Some(to)) if is_stdout(to) || to.is_file() => {
            return Err(Failure::new(
                ErrorCode::Invalid,
                "cannot download several videos to one file",
            )
            .hint("specify a folder: `--to DIR`")
            .into());
        }
        _ => {}
    }

    if args.all {
        // The oldest come first, so that a later run gives files the same numbers.
        ids = all_videos(&Default::default(), app)
            .await?
            .into_iter()
            .rev()
            .filter(|video| !video.is_unrecorded_stream())
            .map(|video| video.id)
            .collect();
    }
    download_into_folder(&ids, &args, app).await
}

fn is_stdout(path: &Path) -> bool {
    path.as_os_str() == "-"
}

fn is_folder(path: &Path) -> bool {
    path.is_dir() || path.as_os_str().as_encoded_bytes().ends_with(b"/")
}

/// Whether the second word of the command names another video rather than the file to write. The
/// name that a video was uploaded with means a file, unless the first word is such a name too.
async fn is_other_video(first: &str, second: &str, app: &App) -> Result<bool, Failure> {
    if is_stdout(Path::new(second)) || is_folder(Path::new(second)) {
        return Ok(false);
    }

    let get = async |typed: &str| {
        let request = v1::GetVideoRequest {
            video: app.resolve_video(typed).await?,
            consistency: app.consistency(),
            measure: false,
            ..Default::default()
        };
        Ok::<_, Failure>(app.query(request, rpc!(meta.get_video)).await?.video.unwrap_or_default())
    };
    let is_file_name =
        |video: &v1::Video, word: &str| fold(&video.file_name) == fold(word) && video.title != word;

    match get(second).await {
        Ok(video) if is_file_name(&video, second) => {
            get(first).await.map(|other| other.id != video.id && is_file_name(&other, first))
        }
        // A title in another letter case means a file, as it did in earlier builds.
        Ok(video) if fold(&video.title) == fold(second) && !is_same_text(&video.title, second) => {
            Ok(false)
        }
        Ok(video) => Ok(second == LAST_VIDEO || get(first).await?.id != video.id),
        Err(failure) if failure.code == ErrorCode::Ambiguous => {
            Ok(second.rsplit_once('.').is_none_or(|(_, extension)| extension.contains(' '))
                || is_file_name(&get(first).await?, first))
        }
        Err(failure) if failure.code == ErrorCode::NotFound => Ok(false),
        Err(failure) => Err(failure),
    }
}

async fn open_video(typed: &str, app: &App) -> Result<Arc<VideoReader>, Failure> {
    let name = app.resolve_video(typed).await?;
    Ok(Arc::new(VideoReader::new(app.load_manifest(&name).await?, app.connection.stale.value)))
}

async fn download_one(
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

/// Adds the way on to the error for a video that is damaged.
fn with_salvage_hint(error: anyhow::Error, id: &str, track: &str) -> anyhow::Error {
    let failure =
        error.downcast_ref::<Failure>().filter(|failure| failure.code == ErrorCode::Integrity);
    let Some(failure) = failure.filter(|failure| failure.hint.is_none()) else { return error };

    let mut command = format!("vsctl download {} --salvage", human::shell_quote(id));
    if track != ORIGINAL_TRACK {
        command += &format!(" --track {}", human::shell_quote(track));
    }
    failure
        .clone()
        .hint(format!(
            "see `vsctl status` for how to repair it; save the readable parts with `{command}`"
        ))
        .into()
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

/// The names that a download into a folder has used so far.
#[derive(Debug, Default)]
struct TakenNames {
    paths: HashSet<PathBuf>,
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
async fn download_into_folder(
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

    let mut row = FileRow::new(&dest, &manifest, track);
    if track.name == ORIGINAL_TRACK {
        row.sidecars = download_sidecars(&reader, root, &dest, taken, app).await?;
        row.sidecars.extend(write_nfo_files(&detail, root, &dest, app)?);
    }

    if app.style.is_plain() && !app.dry_run {
        let outcome = if is_complete { "already downloaded, verified" } else { "verified" };
        output::write_sentences(&app.style, &summary(&manifest, &row, outcome, app))?;
        if !row.sidecars.is_empty() {
            app.ui.message(&format!("  with: {}", sanitize(&row.sidecars.join(", "))));
        }
    }
    Ok(row)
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

/// Writes the file, or with `--dry-run` says that it would.
async fn write_file(
    reader: &Arc<VideoReader>,
    source: &Source,
    dest: &Path,
    mode: WriteMode<'_>,
    app: &App,
) -> anyhow::Result<()> {
    if app.dry_run {
        let track = source.track();
        let path = dest.display().to_string();
        let size = human::bytes(&app.style, track.bytes);
        app.ui.plan(&format!("plan: write {size} of track {} to {}", track.name, sanitize(&path)));
        return Ok(());
    }
    source.to_file(reader, dest, mode, app).await
}

fn summary(manifest: &VideoManifest, row: &FileRow, outcome: &str, app: &App) -> String {
    let title = sanitize(&manifest.video.title);
    let size = human::bytes(&app.style, row.bytes);
    format!("✓ {title}  {size}  {}  {outcome}\n", sanitize(&row.path))
}
