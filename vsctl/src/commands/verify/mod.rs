//! `vsctl verify`: answers whether local files may be deleted.
//!
//! Invariant: it exits with 0 only if it has found files, and each is intact and has enough copies.

mod advice;
mod verdict;

use std::path::PathBuf;

use clap::{Args, ValueHint};
use vs_client::{cli::print_failure, s3::options::StoreOptions};
use vs_core::{
    error::{Exit, Failure},
    text::{counted, sanitize},
};
use vs_json::values::non_empty;
use vsctl_backup::copies::{CountOptions, CountedFile, count_copies};
use vsctl_terminal::{
    app::App,
    output::{
        self,
        schema::{Column, Schema, keys, row},
    },
};
use vsctl_transfer::{
    scan::local_tree::LocalTree,
    verify::{Outcome, VerifiedFile},
};

use verdict::{Finding, Verdict};

const AFTER_HELP: &str = "\
Examples:
  vsctl verify /media/card
  vsctl verify --copies 3 Holiday/ -o json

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
    #[arg(value_name = "PATH", required = true, value_hint = ValueHint::AnyPath)]
    paths: Vec<PathBuf>,
    /// The independent copies that each file needs
    #[arg(long, value_name = "N", default_value_t = 2, value_parser = clap::value_parser!(u32).range(1..))]
    copies: u32,
    /// The key of an encrypted backup
    #[arg(long, value_name = "FILE")]
    key_file: Option<PathBuf>,
    #[command(flatten)]
    store: StoreOptions,
}

row! {
    struct FileRow(finding: &Finding<'_>) {
        path: String = finding.path().display().to_string(),
        state: &'static str = finding.state_name(),
        /// Whether it is intact, and has enough copies.
        safe: bool = finding.is_safe(),
        bytes: Option<u64> = finding.content().map(|(bytes, _)| bytes),
        sha256: Option<String> = finding.content().map(|(_, sha256)| sha256.to_string()),
        /// Those in the library, and in as many backups as were needed.
        copies: u32 = finding.counted.copies(),
        /// The backups that it was read from.
        backups: Vec<String> = finding.counted.backups().map(|backup| backup.name.clone()).collect(),
        /// The id of the video or the pack that has its bytes.
        stored_in: Option<String> = finding.check().and_then(|check| non_empty(&check.holder)),
        note: Option<String> = finding.note(),
        /// The account that holds it, if that is not yours.
        owner: Option<String> = finding.check().and_then(|check| non_empty(&check.owner)),
    }
}

static FILES: Schema = Schema {
    id: "path",
    keys: keys::<FileRow>,
    columns: &[
        Column::text("path", "PATH").elastic(),
        Column::text("state", "STATE").essential(),
        Column::text("copies", "COPIES"),
        Column::bytes("bytes", "SIZE"),
        Column::text("sha256", "SHA256").wide(),
    ],
};

/// Runs `vsctl verify`.
pub(crate) async fn run(args: VerifyArgs, app: &App) -> anyhow::Result<Exit> {
    FILES.check(&app.style)?;

    let VerifyArgs { paths, copies, key_file, store } = args;
    let options = CountOptions { copies_needed: copies, store, key_file };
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
    print(&verdict, &litter, app)?;
    Ok(verdict.exit())
}

/// Returns an answer for each file below the paths, and the litter that was left out.
async fn examine(
    paths: &[PathBuf],
    options: &CountOptions,
    app: &App,
) -> Result<(Vec<CountedFile>, Vec<PathBuf>), Failure> {
    let LocalTree { files, litter, unlisted } = LocalTree::of(paths)?;
    let mut files = Box::pin(count_copies(files, options, app)).await?;

    for (path, error) in unlisted {
        let file = VerifiedFile { path, outcome: Outcome::Unreadable(error) };
        files.push(CountedFile { file, answers: Vec::new() });
    }
    Ok((files, litter))
}

fn print(verdict: &Verdict<'_>, litter: &[PathBuf], app: &App) -> anyhow::Result<()> {
    if app.style.is_plain() {
        let lines = verdict.findings().filter_map(|finding| finding.line());
        output::write(&lines.map(|line| sanitize(&line) + "\n").collect::<String>())?;
    } else {
        let rows = Vec::from_iter(verdict.findings().map(|finding| FileRow::new(&finding)));
        output::list(&app.style, &FILES, &rows, None)?;
    }

    for line in litter_note(litter).into_iter().chain(advice::lines(verdict)) {
        app.ui.message(&sanitize(&line));
    }

    let summary = sanitize(&verdict.summary());
    if app.style.is_plain() {
        return output::write_sentences(&app.style, &format!("{summary}\n"));
    }
    app.ui.message(&summary);
    Ok(())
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
