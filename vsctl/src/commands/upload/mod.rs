//! `vsctl upload`: sends files to the cluster, and resumes interrupted uploads.

pub(crate) mod batch;
mod dry_run;
pub(crate) mod flags;
mod forecast;
mod kept;
pub(crate) mod outcome;
pub(crate) mod session;
mod trashed;
pub(crate) mod warning;
mod watch;

use std::{
    collections::{BTreeSet, HashSet},
    fs::{File, OpenOptions},
    path::{Path, PathBuf},
    sync::{Arc, Mutex},
};

use clap::{ArgAction, Args, ValueHint};
use clap_complete::ArgValueCompleter;
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    text::sanitize,
};
use vs_library::folder::{FOLDER_TAG, FolderPath};
use vsctl_backup::export::read_back::Export;
use vsctl_base::calls::find_cluster;
use vsctl_terminal::app::App;
use vsctl_transfer::{
    scan::{
        discs::extra::DiscExtra,
        files::{FoundFiles, Input, InputResult, collect_inputs},
        inventory::KeepPlan,
        selection::{FilePattern, FolderOptions},
    },
    upload::{
        beside, cards,
        exported_packs::ExportedPacks,
        limits::BandwidthLimit,
        options::{OnDuplicate, Redundancy, VideoOptions, WaitUntil},
        spelling::existing_spelling,
        transfer::TransferOptions,
    },
};

use crate::completion;
use batch::{Batch, is_written_at_the_end, validate_input};
use dry_run::PLANNED_UPLOADS;
use flags::TransferArgs;
use outcome::UPLOAD_OUTCOMES;
use trashed::OnTrashed;

const AFTER_HELP: &str = "\
Examples:
  vsctl upload bunny.mp4 --title \"Big Buck Bunny\" --tag genre=short
  vsctl upload -r videos/ --include '*.mkv' --continue-on-error -o jsonl";

/// Most uploads of one command at the same time.
const JOBS_MAX: u16 = 64;

/// Upload videos, with the subtitles and other files beside them
#[derive(Args, Debug)]
#[command(after_help = AFTER_HELP)]
pub(crate) struct UploadArgs {
    /// Files, - for standard input, folders with -r
    #[arg(value_name = "PATH", required_unless_present = "files_from")]
    #[arg(value_hint = ValueHint::AnyPath)]
    paths: Vec<PathBuf>,
    /// The video's title [default: from the file's path]
    #[arg(long)]
    title: Option<String>,
    /// The video's description
    #[arg(long, value_name = "TEXT", default_value = "", hide_default_value = true)]
    description: String,
    /// A tag; may be repeated
    #[arg(long, value_name = "K[=V]")]
    tag: Vec<String>,
    /// Put the videos into this folder
    #[arg(long, value_name = "PATH")]
    #[arg(add = ArgValueCompleter::new(completion::folders))]
    folder: Option<String>,
    /// Write the ids of the videos to this file
    #[arg(long, value_name = "FILE", value_hint = ValueHint::FilePath, hide_short_help = true)]
    id_file: Option<PathBuf>,
    /// auto, or sizes like 720p,360p
    #[arg(long, value_name = "LIST", default_value = "none")]
    renditions: String,
    /// Keep the file downloadable
    #[arg(long, value_name = "BOOL", default_value_t = true)]
    #[arg(action = ArgAction::Set, hide_possible_values = true)]
    keep_original: bool,
    /// Also store files that cannot be played
    #[arg(long)]
    keep_unplayable: bool,
    /// replicate[:N] or erasure[:K+M]
    #[arg(long, value_name = "SCHEME", default_value = "auto")]
    redundancy: Redundancy,
    /// Hide it from other accounts
    #[arg(long)]
    private: bool,
    /// Upload the videos in folders
    #[arg(short, long)]
    recursive: bool,
    /// Keep all other files too, even hidden ones
    #[arg(long, requires = "recursive")]
    all_files: bool,
    /// Watch the folders and upload new files
    #[arg(long, requires = "recursive")]
    #[arg(conflicts_with_all = ["title", "files_from", "jobs", "on_duplicate", "wait"])]
    watch: bool,
    /// Only matching files in folders; repeatable
    #[arg(long, value_name = "GLOB", value_parser = FilePattern::parse)]
    include: Vec<FilePattern>,
    /// Skip matching files in folders; repeatable
    #[arg(long, value_name = "GLOB", value_parser = FilePattern::parse)]
    exclude: Vec<FilePattern>,
    /// Upload the paths in this list; - for stdin
    #[arg(long, value_name = "FILE", value_hint = ValueHint::FilePath)]
    files_from: Option<PathBuf>,
    /// Parallel uploads, in any order
    #[arg(short, long, value_name = "N", default_value_t = 1)]
    #[arg(value_parser = clap::value_parser!(u16).range(1..=i64::from(JOBS_MAX)))]
    jobs: u16,
    /// Start over; by default the same command resumes
    #[arg(long)]
    no_resume: bool,
    /// Duplicates: skip, new or error
    #[arg(long, value_name = "WHAT", value_parser = flags::on_duplicate_parser(), default_value = "skip")]
    #[arg(hide_possible_values = true)]
    on_duplicate: OnDuplicate,
    /// If trashed: restore or skip [default: ask/private]
    #[arg(long, value_name = "WHAT", hide_possible_values = true, conflicts_with = "watch")]
    on_trashed: Option<OnTrashed>,
    /// Reread files and duplicates; replace damaged ones
    #[arg(long, conflicts_with_all = ["on_duplicate", "watch"])]
    verify: bool,
    /// Continue after any failure; exits 9 if some fail
    #[arg(long)]
    continue_on_error: bool,
    #[command(flatten)]
    transfer: TransferArgs,
}

/// Runs `vsctl upload`.
pub(crate) async fn run(mut args: UploadArgs, app: &App) -> anyhow::Result<Exit> {
    if app.dry_run { &PLANNED_UPLOADS } else { &UPLOAD_OUTCOMES }.check(&app.style)?;
    args.check(app)?;

    let on_trashed = args.on_trashed.or((!args.watch && app.ui.asks()).then_some(OnTrashed::Ask));
    let mut options = args.video_options(on_trashed)?;
    options.check()?;

    if args.recursive && !args.watch {
        args.paths = args.paths.iter().map(|path| Export::path_through_root(path)).collect();
    }
    let folders = args.folder_options();
    let found = if args.watch && !app.dry_run {
        FoundFiles::default()
    } else {
        collect_inputs(&args.paths, args.files_from.as_deref(), &folders)?
    };
    let unfinished = found.unfinished_warnings(std::time::Duration::ZERO);
    for warning in unfinished.chain(found.warnings.iter().cloned()) {
        app.ui.message(&format!("! {warning}"));
    }
    let FoundFiles { mut inputs, kept, skipped, .. } = found;
    let exports = arrange_exports(&args.paths, &folders, args.watch, &mut inputs, app)?;
    let exported_packs = ExportedPacks::take_from(&mut inputs);
    let inputs: Vec<InputResult> = inputs.into_iter().map(validate_input).collect();
    check_title_is_for_one_file(&options, &inputs)?;

    if let Redundancy::Erasure(scheme) = options.redundancy
        && let Some(warning) = scheme.single_parity_warning()
    {
        app.ui.message(&format!("! {warning}"));
    }

    let has_packs = !kept.groups.is_empty();
    if app.dry_run {
        // A plan is made without a library too, and reports a failure to reach it later.
        let _ = args.plan_paths(&mut options, &kept, app).await;
        let transfer = args.transfer_options(options, &inputs, has_packs, String::new());
        let plan = Box::pin(dry_run::Plan::make(inputs, &kept, &transfer, app)).await;
        let new_files = plan.new_inputs();
        let exit = plan.print(&transfer.options, app);

        kept::print_skipped(&skipped, app);
        for incomplete in exports.iter().filter_map(|export| export.check_complete().err()) {
            app.ui.message(&sanitize(&format!("! {incomplete}")));
        }
        if args.recursive {
            forecast::print(&new_files, &transfer.options, args.transfer.bwlimit, app).await;
        }
        return exit;
    }

    let id_file = args.id_file.take().map(open_id_file).transpose()?;
    // If no input is valid, the errors are reported without asking a cluster.
    let cluster = if args.watch || has_packs || inputs.iter().any(Result::is_ok) {
        find_cluster(app).await?
    } else {
        String::new()
    };
    options.base_folder = existing_spelling(options.base_folder, app).await;
    if args.recursive
        && args.folder.is_none()
        && exports.is_empty()
        && options.folder_tag().is_none()
    {
        options.base_folder =
            beside::base_folder(&inputs, &args.paths, options.private, app).await?;
    }
    args.plan_paths(&mut options, &kept, app).await?;
    if options.on_duplicate == OnDuplicate::New && options.redundancy != Redundancy::Auto {
        app.ui.message(
            "! --redundancy only applies to new data: a duplicate shares the chunks and the scheme of the \
             first video",
        );
    }

    let batch = Batch {
        transfer: args.transfer_options(options, &inputs, has_packs, cluster),
        jobs: args.jobs.into(),
        continue_on_error: args.continue_on_error,
        id_file,
        kept,
        exported_packs,
        skipped,
        on_trashed,
        exports,
    };
    if args.watch {
        Box::pin(watch::run(&batch, &folders, app)).await
    } else {
        batch.run(inputs, app).await
    }
}

/// The extras of a disc are named after its longest recording.
fn check_title_is_for_one_file(
    options: &VideoOptions,
    inputs: &[InputResult],
) -> Result<(), Failure> {
    if options.title.is_none() {
        return Ok(());
    }

    let is_extra = |input: &&InputResult| matches!(input, Ok(Input::File(path, _)) if DiscExtra::of(path).is_some());
    let files = inputs.len() - inputs.iter().filter(is_extra).count();
    if files <= 1 {
        return Ok(());
    }
    Err(Failure::new(ErrorCode::Invalid, format!("cannot use one title for {files} files"))
        .hint("omit `--title`, and change titles later: `vsctl video edit ID --title TITLE`"))
}

impl UploadArgs {
    fn video_options(&self, on_trashed: Option<OnTrashed>) -> Result<VideoOptions, Failure> {
        Ok(VideoOptions {
            base_folder: FolderPath::parse(self.folder.as_deref().unwrap_or_default())?,
            leaves_trashed: matches!(on_trashed, Some(OnTrashed::Ask | OnTrashed::Skip)),
            restores_trashed: on_trashed == Some(OnTrashed::Restore),
            keep_unplayable: self.keep_unplayable || self.all_files,
            title: self.title.clone(),
            description: self.description.clone(),
            tags: self.tag.iter().map(|text| vs_wire::parse_tag(text)).collect(),
            keep_original: self.keep_original,
            renditions: self.renditions.clone(),
            redundancy: self.redundancy.clone(),
            on_duplicate: if self.watch { OnDuplicate::Leave } else { self.on_duplicate },
            private: self.private,
            ..VideoOptions::default()
        })
    }

    /// Finds the places of cameras' cards. The files of a watched folder are versions of each other instead.
    async fn plan_paths(
        &self,
        options: &mut VideoOptions,
        kept: &KeepPlan,
        app: &App,
    ) -> Result<(), Failure> {
        if self.watch {
            options.path_rule = vs_wire::v1::PathRule::NamedLater;
            return Ok(());
        }

        let (paths, placed) =
            cards::plan_paths(kept, &self.paths, &options.top_folder(), app).await?;
        kept::print_placed_cards(&placed, app);
        options.paths = Arc::new(paths);
        Ok(())
    }

    fn folder_options(&self) -> FolderOptions {
        FolderOptions {
            recursive: self.recursive,
            include: self.include.clone(),
            exclude: self.exclude.clone(),
            all_files: self.all_files,
        }
    }

    /// Returns the options for all files. `cluster` is empty if no cluster has been asked.
    fn transfer_options(
        &self,
        options: VideoOptions,
        inputs: &[InputResult],
        has_packs: bool,
        cluster: String,
    ) -> TransferOptions {
        // A file has only one resume record, so resuming is off if one file is to become several
        // videos.
        let mut names = HashSet::new();
        let repeats = options.on_duplicate == OnDuplicate::New
            && !inputs.iter().flatten().all(|input| names.insert(input.name()));

        // Files can be added only to a video that is listed.
        let wait = match self.transfer.wait {
            WaitUntil::None if has_packs => WaitUntil::Stored,
            wait => wait,
        };

        TransferOptions {
            verifies_duplicates: self.verify,
            options,
            wait,
            limiter: BandwidthLimit::new(self.transfer.bwlimit),
            resumable: !self.no_resume && !repeats,
            cluster,
            roots: self.paths.clone(),
            session: None,
            encoding: self.transfer.encoding,
        }
    }

    /// Refuses what `--folder` and `--watch` do not go with.
    fn check(&self, app: &App) -> Result<(), Failure> {
        let invalid = |what: &str| Failure::new(ErrorCode::Invalid, what);
        if self.folder.is_some()
            && self.tag.iter().any(|tag| vs_wire::parse_tag(tag).key == FOLDER_TAG)
        {
            return Err(invalid("--folder conflicts with the `folder` tag").hint("omit the tag"));
        }

        if (self.keep_unplayable || self.all_files) && !self.keep_original {
            let flag = if self.all_files { "--all-files" } else { "--keep-unplayable" };
            return Err(invalid(&format!("{flag} requires keeping the original"))
                .hint("omit `--keep-original`"));
        }
        if self.watch && is_written_at_the_end(app) {
            return Err(
                invalid("this output format does not support --watch").hint("use `-o jsonl`")
            );
        }
        match self.paths.iter().find(|path| self.watch && !path.is_dir()) {
            Some(path) => Err(invalid(&format!("{} is not a folder", path.display()))
                .hint("--watch requires existing folders")),
            None => Ok(()),
        }
    }
}

/// Opens and empties the file before anything is sent, so that a failure is known early and old ids
/// are gone.
fn open_id_file(path: PathBuf) -> Result<Mutex<File>, Failure> {
    let opened = OpenOptions::new().write(true).create(true).truncate(true).open(&path);
    opened.map(Mutex::new).map_err(|error| {
        Failure::new(ErrorCode::LocalFile, format!("cannot write {}", path.display()))
            .because(error)
    })
}

/// Returns the exports that the files lie in, and has each arrange its files. A watched folder has no order and no end.
fn arrange_exports(
    paths: &[PathBuf],
    folders: &FolderOptions,
    is_watched: bool,
    inputs: &mut Vec<InputResult>,
    app: &App,
) -> Result<Vec<Export>, Failure> {
    if !folders.recursive || is_watched {
        return Ok(Vec::new());
    }

    let mut candidates = BTreeSet::from_iter(paths.iter().cloned());
    for input in inputs.iter() {
        if let Ok(Input::File(file, _)) = input {
            candidates.extend(
                file.ancestors()
                    .skip(1)
                    .filter(|folder| !folder.as_os_str().is_empty())
                    .map(Path::to_owned),
            );
        }
    }

    let is_filtered = !folders.include.is_empty() || !folders.exclude.is_empty();
    let mut exports = Vec::new();
    for folder in candidates {
        if let Some(export) = Export::open(&folder)? {
            export.arrange(
                inputs,
                !is_filtered && paths.iter().any(|path| folder.starts_with(path)),
                app,
            );
            exports.push(export);
        }
    }
    Ok(exports)
}
