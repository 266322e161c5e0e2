//! `vsctl verify`: answers whether local files may be deleted, or whether a stored folder is complete.
//!
//! Invariant: it exits with 0 only if it has found files, and each is intact and has enough copies.

mod advice;
mod report;
mod stored;
mod verdict;

use std::path::PathBuf;

use clap::{Args, ValueHint};
use clap_complete::ArgValueCompleter;
use vs_client::{cli::print_failure, s3::options::StoreOptions};
use vs_core::{
    error::{Exit, Failure},
    text::counted,
};
use vsctl_backup::copies::{CountOptions, CountedFile, Subjects, count_copies};
use vsctl_terminal::{
    app::App,
    output::{self},
};
use vsctl_transfer::{
    scan::local_tree::LocalTree,
    verify::{Outcome, VerifiedFile},
};

use self::report::{FILES, print};
use crate::completion;
use verdict::Verdict;

const AFTER_HELP: &str = "\
Examples:
  vsctl verify /media/card
  vsctl verify --copies 3 Holiday/ -o json
  vsctl verify --folder Trip

It reads each file from its card or disk, and has the nodes read every copy. If
those are too few, it reads the file from backups. It exits with 0 only if all
files are intact and have enough independent copies. The options for keys and
buckets are needed only for backups that have no schedule.";

/// The most names of litter that are printed.
const LITTER_NAMES_MAX: usize = 3;

/// Check that local files are safe in the library
#[derive(Args, Debug)]
#[command(after_help = AFTER_HELP)]
pub(crate) struct VerifyArgs {
    /// Files and folders
    #[arg(value_name = "PATH", required_unless_present = "folder", value_hint = ValueHint::AnyPath)]
    paths: Vec<PathBuf>,
    /// Check this folder of the library instead; / is all of it
    #[arg(long, value_name = "FOLDER", conflicts_with = "paths", add = ArgValueCompleter::new(completion::folders))]
    folder: Option<String>,
    /// With --folder: count it as complete without its removed files
    #[arg(long, requires = "folder", conflicts_with = "paths")]
    accept_gaps: bool,
    /// The independent copies that each file needs
    #[arg(long, value_name = "N", default_value_t = 2, value_parser = clap::value_parser!(u32).range(1..))]
    copies: u32,
    /// The key of an encrypted backup
    #[arg(long, value_name = "FILE")]
    key_file: Option<PathBuf>,
    #[command(flatten)]
    store: StoreOptions,
}

/// Runs `vsctl verify`.
pub(crate) async fn run(args: VerifyArgs, app: &App) -> anyhow::Result<Exit> {
    FILES.check(&app.style)?;

    let VerifyArgs { paths, folder, accept_gaps, copies, key_file, store } = args;
    let options = CountOptions { copies_needed: copies, store, key_file };
    match folder {
        Some(folder) if accept_gaps => return stored::accept_gaps(folder, app).await,
        Some(folder) => return Box::pin(stored::run(&folder, &options, app)).await,
        None => {}
    }

    let (files, litter) = match examine(&paths, &options, app).await {
        Ok(examined) => examined,
        Err(failure) => {
            print_failure(&failure, app.connection.color.value);
            if app.style.is_plain() {
                output::write("Do not erase: nothing was verified\n")?;
            }
            return Ok(failure.code.exit_status());
        }
    };

    let verdict = Verdict::new(&files, copies);
    print(&verdict, Vec::from_iter(litter_note(&litter)), &verdict.summary(), app)?;
    Ok(verdict.exit())
}

/// Returns an answer for each file below the paths, and the litter that was left out.
async fn examine(
    paths: &[PathBuf],
    options: &CountOptions,
    app: &App,
) -> Result<(Vec<CountedFile>, Vec<PathBuf>), Failure> {
    let LocalTree { files, litter, unlisted } = LocalTree::of(paths)?;
    let mut files = Box::pin(count_copies(Subjects::Local(files), options, app)).await?;

    for (path, error) in unlisted {
        let file = VerifiedFile { path, outcome: Outcome::Unreadable(error) };
        files.push(CountedFile { file, answers: Vec::new() });
    }
    Ok((files, litter))
}

fn litter_note(litter: &[PathBuf]) -> Option<String> {
    let mut names = Vec::from_iter(
        litter.iter().filter_map(|path| path.file_name()).map(|name| name.to_string_lossy()),
    );
    names.sort();
    names.dedup();

    let more = if names.len() > LITTER_NAMES_MAX { ", …" } else { "" };
    names.truncate(LITTER_NAMES_MAX);

    let count = counted(litter.len(), "item");
    (!litter.is_empty()).then(|| {
        format!("note: ignored {count} that operating systems leave: {}{more}", names.join(", "))
    })
}
