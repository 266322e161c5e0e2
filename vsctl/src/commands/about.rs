//! `vsctl version`, `man` and `completions`, and the topics of `vsctl help TOPIC`.

use std::path::PathBuf;

use clap::Args;
use serde::Serialize;
use vs_client::cli::{completion::Shell, docs, error_codes, flags, man::Manual};
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    text::sanitize,
};
use vsctl_terminal::{
    app::App,
    output::{
        self,
        schema::{Column, Schema, keys},
    },
};

const COMPLETIONS_AFTER_HELP: &str = "\
Examples:
  vsctl completions bash > ~/.local/share/bash-completion/completions/vsctl
  vsctl completions fish > ~/.config/fish/completions/vsctl.fish

Packages and `make install` include these scripts. They complete titles,
folders, playlists, nodes, settings and keys, if a daemon is reachable.";
const MAN_AFTER_HELP: &str = "\
Examples:
  vsctl man ~/.local/share/man/man1
  vsctl man /tmp/pages --dry-run";
const VERSION_AFTER_HELP: &str = "\
Examples:
  vsctl version
  vsctl version -o json";

/// Read and write guarantees, for `vsctl help consistency`.
pub(crate) const CONSISTENCY: &str = "\
Read and write guarantees

Metadata (videos, nodes, settings) is replicated with Raft to one, three or five
voters. Any node accepts any request, and contacts the leader as needed.

A write is acknowledged once a majority of the voters has it on disk. If the
response is lost, vsctl retries, on another node if needed, and the write is
applied only once. After a timeout the error says if the outcome is unknown:
check before you repeat the command.

Reads are linearizable: they see every write acknowledged before they began.
With --stale a node answers from its own copy, which may be behind; stderr says
how long it has been out of contact.

Without a majority (a partition, two of three voters down) changes and
ordinary reads fail with `no quorum` (VS-E0701, exit 7) within seconds. Reads
and downloads with --stale still work; vsplay falls back to stale reads
automatically. No action is needed when the nodes come back.
`vsctl cluster status --stale` shows which nodes are down.

  vsctl ls --stale
  vsctl cluster status --stale -e 10.0.0.12:7400
";

/// Print a completion script for your shell
#[derive(Args, Debug)]
#[command(after_help = COMPLETIONS_AFTER_HELP)]
pub(crate) struct CompletionsArgs {
    /// The shell to generate a script for
    #[arg(value_enum)]
    shell: Shell,
}

/// Write the manual pages into a folder
#[derive(Args, Debug)]
#[command(after_help = MAN_AFTER_HELP)]
pub(crate) struct ManArgs {
    /// Output folder; created if missing
    #[arg(value_name = "DIR", value_hint = clap::ValueHint::DirPath)]
    dir: PathBuf,
}

/// Print the version, with commit and date
#[derive(Args, Debug)]
#[command(after_help = VERSION_AFTER_HELP)]
pub(crate) struct VersionArgs {}

/// Prints the script that completes `vsctl`.
pub(crate) fn completions(args: &CompletionsArgs) -> anyhow::Result<Exit> {
    output::write(&args.shell.script("vsctl")).map(|()| Exit::Ok)
}

/// Explains one error code, such as `VS-E0701` or `0701`, or lists all.
pub(crate) fn explain_errors(typed: Option<&str>, app: &App) -> anyhow::Result<Exit> {
    let Some(typed) = typed else {
        let lines =
            ErrorCode::ALL.iter().map(|code| format!("{code}  {}\n", error_codes::meaning(*code)));
        return output::write_sentences(&app.style, &String::from_iter(lines)).map(|()| Exit::Ok);
    };

    let number = typed.trim_matches(|char: char| !char.is_ascii_digit());
    let code: ErrorCode = format!("VS-E{number}").parse().map_err(|()| {
        Failure::new(ErrorCode::Invalid, format!("unknown error code `{typed}`"))
            .hint("vsctl help errors")
    })?;
    let text = format!(
        "{code}   {}\nremedy     {}\nexit code  {}\n",
        error_codes::meaning(code),
        error_codes::remedy(code),
        code.exit_status() as u8
    );
    output::write_sentences(&app.style, &text).map(|()| Exit::Ok)
}

#[derive(Debug, Default, Serialize)]
struct PageRow {
    path: String,
}

static PAGES: Schema = Schema {
    id: "path",
    keys: keys::<PageRow>,
    columns: &[Column::text("path", "PATH").elastic()],
};

/// Writes the manual pages of `vsctl`.
pub(crate) fn man(args: &ManArgs, manual: &Manual, app: &App) -> anyhow::Result<Exit> {
    PAGES.check(&app.style)?;

    let pages = manual.pages()?;
    if !app.dry_run {
        docs::write_all(&args.dir, &pages).map_err(|error| {
            Failure::new(ErrorCode::LocalFile, format!("cannot write to {}", args.dir.display()))
                .because(error)
        })?;
    }

    let rows: Vec<_> = pages
        .iter()
        .map(|(path, _)| PageRow { path: args.dir.join(path).display().to_string() })
        .collect();
    if app.style.is_plain() && !app.dry_run {
        app.ui.message(&format!(
            "✓ wrote {} pages to {}",
            rows.len(),
            sanitize(&args.dir.display().to_string())
        ));
    } else {
        output::list(&app.style, &PAGES, &rows, None)?;
    }
    Ok(Exit::Ok)
}

#[derive(Debug, Default, Serialize)]
struct VersionRow {
    name: &'static str,
    version: &'static str,
    commit: &'static str,
    date: &'static str,
}

static VERSION: Schema = Schema { id: "version", keys: keys::<VersionRow>, columns: &[] };

/// Prints the version of `vsctl`.
pub(crate) fn version(app: &App) -> anyhow::Result<Exit> {
    let row = VersionRow {
        name: "vsctl",
        version: flags::RELEASE,
        commit: flags::commit(),
        date: flags::commit_date(),
    };
    output::item(&app.style, &VERSION, &row, |_, _| format!("vsctl {}\n", flags::version()))?;
    Ok(Exit::Ok)
}
