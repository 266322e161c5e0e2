//! `vsctl verify`: answers whether local files may be deleted.
//!
//! Invariant: it exits with 0 only if it has found files, and each is intact and has enough copies.

mod verdict;

use std::path::PathBuf;

use clap::{Args, ValueHint};
use vs_core::{
    error::Exit,
    text::{counted, sanitize},
};
use vs_json::values::non_empty;
use vsctl_terminal::{
    app::App,
    output::{
        self,
        schema::{Column, Schema, keys, row},
    },
};
use vsctl_transfer::{
    scan::local_tree::LocalTree,
    verify::{Outcome, VerifiedFile, verify},
};

use verdict::{Finding, Verdict};

const AFTER_HELP: &str = "\
Examples:
  vsctl verify /media/card
  vsctl verify --copies 3 Holiday/ -o json

It hashes each file, and has the nodes read every copy that they store. It
changes nothing, and exits with 0 only if all files are intact and have enough
independent copies. Disks, nodes and backups count.";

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
}

row! {
    struct FileRow(finding: &Finding<'_>) {
        path: String = finding.file.path.display().to_string(),
        state: &'static str = finding.state_name(),
        /// Whether it is intact, and has enough copies.
        safe: bool = finding.is_safe(),
        bytes: Option<u64> = finding.content().map(|(bytes, _)| bytes),
        sha256: Option<String> = finding.content().map(|(_, sha256)| sha256.to_string()),
        copies: u32 = finding.check().map_or(0, |check| check.copies),
        backups: Vec<String> = finding.check().iter().flat_map(|check| &check.backups).filter_map(|name| non_empty(name)).collect(),
        /// The id of the video or the pack that has its bytes.
        stored_in: Option<String> = finding.check().and_then(|check| non_empty(&check.holder)),
        note: Option<String> = finding.note(),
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

    let LocalTree { files, litter, unlisted } = LocalTree::of(&args.paths)?;
    let mut files = verify(files, app).await?;
    files.extend(
        unlisted
            .into_iter()
            .map(|(path, error)| VerifiedFile { path, outcome: Outcome::Unreadable(error) }),
    );

    let verdict = Verdict::new(&files, args.copies);
    if app.style.is_plain() {
        let lines = verdict.findings().filter_map(|finding| finding.line());
        output::write(&lines.map(|line| sanitize(&line) + "\n").collect::<String>())?;
    } else {
        output::list(
            &app.style,
            &FILES,
            &Vec::from_iter(verdict.findings().map(|it| FileRow::new(&it))),
            None,
        )?;
    }

    for line in litter_note(&litter)
        .into_iter()
        .chain(verdict.hints().into_iter().map(|hint| format!("hint: {hint}")))
    {
        app.ui.message(&sanitize(&line));
    }

    let summary = sanitize(&verdict.summary());
    if app.style.is_plain() {
        output::write_sentences(&app.style, &format!("{summary}\n"))?;
    } else {
        app.ui.message(&summary);
    }
    Ok(verdict.exit())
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
