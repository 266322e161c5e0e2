//! `vsctl import`: has the user's yt-dlp fetch videos, and uploads each as soon as it is complete.
//!
//! yt-dlp notes a video in its archive before anybody has stored it. So the library is the record of what
//! was fetched: each run writes a new archive from the tags of the videos and its own [`notes`], and throws it away.
//!
//! Invariants:
//! - A video counts as fetched once the library has it, and no sooner.
//! - yt-dlp waits while a video is uploaded, so the disk holds one video at a time.
//! - Only this process runs yt-dlp. A node never gets an address to fetch, or a cookie.

mod availability;
mod captions;
mod changed_queries;
mod download;
mod entry;
mod entry_status;
mod ids;
mod importer;
mod known;
mod lists;
mod message;
mod notes;
mod playlist;
mod refresh;
mod report;
mod setup;
mod shared_ids;
mod state;
mod tally;
mod work_dir;
mod yt_dlp;

use std::{collections::HashSet, ffi::OsString, path::PathBuf, time::Duration};

use clap::{Args, ValueHint};
use clap_complete::ArgValueCompleter;
use vs_core::{error::Exit, unit::parse_duration};
use vs_library::folder::FolderPath;
use vsctl_base::calls::find_cluster;
use vsctl_terminal::app::App;

use known::ImportIndex;
use lists::{Subscription, read_archive, read_subscriptions};
use refresh::Census;
use report::Report;
use state::Importer;
use work_dir::WorkDir;
use yt_dlp::YtDlp;

const AFTER_HELP: &str = "\
Examples:
  vsctl import https://videos.example/@physics --folder Lectures/Physics
  vsctl import --from-file subscriptions.txt -- --sponsorblock-mark all

Requires yt-dlp. A rerun fetches only new videos, never trashed or purged ones.
A channel becomes a folder; a playlist also becomes a library playlist.
Exits 9 when only some videos were imported.";

/// Fetch videos, playlists and channels from the web
#[derive(Args, Debug)]
#[command(after_help = AFTER_HELP)]
pub(crate) struct ImportArgs {
    /// The URL of a video, a playlist, a channel or a feed
    #[arg(value_name = "URL", required_unless_present = "from_file")]
    urls: Vec<String>,
    /// Read a file with one URL [FOLDER] per line
    #[arg(long, value_name = "FILE", value_hint = ValueHint::FilePath)]
    from_file: Option<PathBuf>,
    /// Put the videos into this folder [default: the channel's]
    #[arg(long, value_name = "PATH", value_parser = FolderPath::parse)]
    #[arg(add = ArgValueCompleter::new(crate::completion::folders))]
    folder: Option<FolderPath>,
    /// Hide the videos from other accounts
    #[arg(long)]
    private: bool,
    /// Skip videos listed in this yt-dlp archive file
    #[arg(long, value_name = "FILE", value_hint = ValueHint::FilePath)]
    archive: Option<PathBuf>,
    /// Also fetch purged videos
    #[arg(long)]
    again: bool,
    /// Add missing subtitles and details; tag delisted videos
    #[arg(long)]
    refresh: bool,
    /// Delay before each video, such as 10s
    #[arg(long, value_name = "TIME", value_parser = parse_duration)]
    pause: Option<Duration>,
    /// Download here [default: under ~/.local/state]
    #[arg(long, value_name = "DIR", value_hint = ValueHint::DirPath)]
    work_dir: Option<PathBuf>,
    /// Options for yt-dlp
    #[arg(value_name = "OPTION", last = true)]
    options: Vec<OsString>,
}

/// Runs `vsctl import`.
pub(crate) async fn run(args: ImportArgs, app: &App) -> anyhow::Result<Exit> {
    let report = Report::new(app)?;
    let mut yt_dlp = YtDlp::new(args.options, args.pause)?;
    let archived = args.archive.as_deref().map(read_archive).transpose()?.unwrap_or_default();

    let mut subscriptions: Vec<_> = args
        .urls
        .into_iter()
        .map(|url| Subscription { url, folder: args.folder.clone() })
        .collect();
    if let Some(path) = &args.from_file {
        subscriptions.extend(read_subscriptions(path, args.folder.as_ref())?);
    }

    if !subscriptions.is_empty() {
        yt_dlp.read_setup().await?;
    }
    if yt_dlp.setup.hides_warnings() {
        app.ui.message(
            "! yt-dlp is run with `--no-warnings`, so rejected cookies and missing subtitles go unnoticed",
        );
    }
    let cluster = find_cluster(app).await?;
    // What the library has is asked only now, since the import that was waited for has added to it.
    let work_dir = WorkDir::open(args.work_dir, &cluster, app).await?;
    let known = ImportIndex::fetch(archived, work_dir.read_notes(), args.again, app).await?;

    let progress = app.ui.progress_reporter();
    let mut importer = Importer {
        app,
        yt_dlp,
        work_dir,
        known,
        report,
        progress,
        cluster,
        is_private: args.private,
        census: args.refresh.then(Census::default),
        throttled_hosts: HashSet::new(),
        has_untried_address: false,
    };
    app.ui.set_interrupt_message(Some("interrupted; rerun the command to resume".to_owned()));
    let outcome = Box::pin(importer.import_all(&subscriptions)).await;

    drop(importer.progress);
    importer.report.finish(outcome).await
}
