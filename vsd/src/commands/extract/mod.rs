//! `vsd extract`: turns chunk directories into an [export](vs_export), without a node.
//!
//! The journals in the [directories](disks) say which [videos](listing) there are, and their chunks
//! are then [found by hash](tracks), whichever directory has them.
//!
//! Invariants (REC-4):
//! - The directories are only read.
//! - A file gets the name of its video only if it has the right SHA-256.
//! - A video is open to others only if the journal is undamaged, no directory is absent that may have a newer
//!   one, and the journal says so.

mod as_uploaded;
mod disks;
mod found_video;
mod listing;
mod report;
mod scratch;
mod tracks;
mod writer;

use std::{
    fs::{self, File},
    path::{Path, PathBuf},
};

use clap::Args;
use nix::fcntl::{Flock, FlockArg};
use vs_core::error::{ErrorCode, Failure};
use vs_export::{
    folder::{ExportFolder, Exporting},
    index::ExportOrigin,
    tree_folder::create_private,
    written_files::file_error,
};
use vsd_core_engine::storage::cipher::KeyRing;
use vsd_core_state::meta::View;
use vsd_store::storage::key_file::read_keys;

use self::{
    disks::Disks,
    listing::{Listing, Selection},
    report::{Outcome, Report},
    scratch::Scratch,
    writer::VideoWriter,
};

#[derive(Debug, Args)]
pub(crate) struct ExtractArgs {
    /// Chunk directories of one library, from any of its machines
    #[arg(value_name = "DIR", required = true)]
    dirs: Vec<PathBuf>,
    /// Folder for the videos: a new one, or that of an earlier run
    #[arg(long, value_name = "OUT")]
    to: PathBuf,
    /// Key file of encrypted directories (storage.key_file)
    #[arg(long, value_name = "FILE")]
    key_file: Option<PathBuf>,
    /// Only the videos that a recovery has given up
    #[arg(long, conflicts_with = "purged")]
    given_up: bool,
    /// Also purged videos whose chunks are still there
    #[arg(long)]
    purged: bool,
    /// Write every file under its uploaded path, and no export
    #[arg(long, conflicts_with_all = ["given_up", "purged"])]
    as_uploaded: bool,
    /// List the videos and their missing chunks, and write nothing
    #[arg(long)]
    dry_run: bool,
}

impl ExtractArgs {
    fn selection(&self) -> Selection {
        match (self.given_up, self.purged) {
            (true, _) => Selection::GivenUp,
            (false, true) => Selection::WithPurged,
            (false, false) => Selection::Kept,
        }
    }
}

/// Runs `vsd extract`.
#[tokio::main(flavor = "current_thread")]
pub(crate) async fn run(args: &ExtractArgs) -> Result<(), Failure> {
    Box::pin(extract(args)).await.map_err(|failure| match failure.code {
        ErrorCode::NoSpace => failure.hint(
            "free enough space for the videos and a copy of the metadata, then run the same command again",
        ),
        _ => failure,
    })
}

async fn extract(args: &ExtractArgs) -> Result<(), Failure> {
    check_is_outside(&args.to, &args.dirs)?;
    let keys = args.key_file.as_deref().map(read_key_file).transpose()?.unwrap_or_default();
    let report = Report::new(args.dry_run);
    let disks = Disks::read(&args.dirs, &keys, &report)?;

    if args.as_uploaded && !args.dry_run {
        create_private(&args.to)?;
    }
    let _lock = (!args.dry_run).then(|| lock_folder(&args.to)).transpose()?;
    if args.as_uploaded {
        return as_uploaded::extract(&disks, &args.to, &report).await;
    }

    let origin = ExportOrigin {
        cluster: disks.cluster.to_string(),
        account: None,
        is_given_up: args.given_up,
    };
    let mut export = ExportFolder::open(&args.to, origin, &[], &report)?;
    let scratch = Scratch::create(&args.to, args.dry_run)?;
    scratch.remove_on_signal();

    let listing = Listing::build(&disks, args.selection(), scratch.path(), &report)?;
    if args.given_up && listing.videos.is_empty() {
        report.message("note: these directories have no video that a recovery has given up");
    }
    export.set_folders(listing.folder_viewers()?);
    export
        .update_viewers(listing.videos.iter().map(|video| (video.id(), video.viewers.as_ref())))?;

    report.begin(listing.videos.iter().map(|video| video.file_bytes).sum());
    let mut writer = VideoWriter::new(&args.to, scratch.path(), &disks.chunks, &report);
    for video in &listing.videos {
        let tables = listing.history_of(video).tables();
        let written = writer.write(video, View::new(&tables), Some(&mut export)).await;
        report.add(video, &Outcome::of(written)?)?;
    }

    export.finish(listing.playlists()?, listing.removed_sources()?, &report.failed_videos())?;
    report.finish(&args.to, listing.unnamed_bytes, "")
}

fn read_key_file(file: &Path) -> Result<KeyRing, Failure> {
    let (_, keys) = read_keys(file)
        .map_err(|failure| failure.hint("specify your copy of the node's key file"))?;
    Ok(keys)
}

/// Refuses to write into a directory that is to be read. It may be on a failing disk, or be in use.
fn check_is_outside(to: &Path, dirs: &[PathBuf]) -> Result<(), Failure> {
    let absolute = std::path::absolute(to).map_err(|error| file_error(to, "use", &error))?;
    let existing = absolute.ancestors().find_map(|folder| folder.canonicalize().ok());
    let contains = |dir: &&PathBuf| {
        dir.canonicalize().is_ok_and(|dir| existing.as_ref().is_some_and(|it| it.starts_with(dir)))
    };

    let Some(dir) = dirs.iter().find(contains) else { return Ok(()) };
    let what = format!("{} is inside the chunk directory {}", to.display(), dir.display());
    Err(Failure::new(ErrorCode::Invalid, what).hint("specify a folder on another disk with `--to`"))
}

/// Creates the folder of the export, and keeps a second run out of it.
fn lock_folder(export: &Path) -> Result<Flock<File>, Failure> {
    let folder = fs::create_dir_all(export).and_then(|()| File::open(export));
    let folder = folder.map_err(|error| file_error(export, "create", &error))?;
    Flock::lock(folder, FlockArg::LockExclusiveNonblock).map_err(|_| {
        let what = format!("another process is writing to {}", export.display());
        Failure::new(ErrorCode::Conflict, what).hint("wait until it has finished")
    })
}
