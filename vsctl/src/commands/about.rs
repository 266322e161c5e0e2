//! `vsctl version`, `man` and `completions`, and the topics of `vsctl help TOPIC`.

use std::path::PathBuf;

use anyhow::Context;
use clap::{Args, Command, ValueEnum};
use clap_complete::{Shell, env::Shells};
use serde::Serialize;
use vs_client::cli::{docs, flags};
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    text::sanitize,
};

use crate::{
    app::App,
    output::{
        self,
        schema::{Column, Schema, keys},
    },
};

const COMPLETIONS_AFTER_HELP: &str = "\
Examples:
  vsctl completions bash > ~/.local/share/bash-completion/completions/vsctl
  vsctl completions zsh --dynamic > ~/.zfunc/_vsctl

With --dynamic the script asks vsctl on every tab, which also completes ids,
titles and contexts, within 300 ms and silently when no daemon answers.";
const MAN_AFTER_HELP: &str = "\
Examples:
  vsctl man ~/.local/share/man/man1
  vsctl man /tmp/pages --dry-run";
const VERSION_AFTER_HELP: &str = "\
Examples:
  vsctl version
  vsctl version -o json";

/// Guarantees of reads and writes, for `vsctl help consistency`.
pub(crate) const CONSISTENCY: &str = "\
Guarantees of reads and writes

Metadata (videos, nodes, settings) is replicated with Raft to one, three or five
voters. Any node accepts any call and asks the leader itself.

A write is acknowledged once a majority of the voters has it on disk. If the
answer is lost, vsctl retries, on another node if needed, and the write is
applied only once. After a timeout the error says if the outcome is unknown:
check before you repeat the command.

Reads are linearizable: they see every write acknowledged before they began.
With --stale a node answers from its own copy, which may be behind; stderr says
for how long it has been out of contact.

Without a majority (a partition, two of three voters down) changes and
ordinary reads end with `no quorum` (VS-E0701, exit 7) within seconds. Reads
with --stale still work, and so do playing and downloading with it. Nothing
has to be done when the nodes are back; `vsctl cluster status --stale` shows
who is missing.

  vsctl ls --stale
  vsctl cluster status --stale -e 10.0.0.12:7400
";

/// Print a completion script for your shell
#[derive(Args, Debug)]
#[command(after_help = COMPLETIONS_AFTER_HELP)]
pub(crate) struct CompletionsArgs {
    /// For which shell
    #[arg(value_enum)]
    shell: ShellName,
    /// Complete ids, titles and contexts too
    #[arg(long)]
    dynamic: bool,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
enum ShellName {
    Bash,
    Zsh,
    Fish,
}

/// Write the manual pages into a folder
#[derive(Args, Debug)]
#[command(after_help = MAN_AFTER_HELP)]
pub(crate) struct ManArgs {
    /// The folder, made where it is missing
    #[arg(value_name = "DIR", value_hint = clap::ValueHint::DirPath)]
    dir: PathBuf,
}

/// Print the version, with commit and date
#[derive(Args, Debug)]
#[command(after_help = VERSION_AFTER_HELP)]
pub(crate) struct VersionArgs {}

/// Prints the script that completes `vsctl`.
pub(crate) fn completions(args: &CompletionsArgs, vsctl: &Command) -> anyhow::Result<Exit> {
    let (shell, name) = match args.shell {
        ShellName::Bash => (Shell::Bash, "bash"),
        ShellName::Zsh => (Shell::Zsh, "zsh"),
        ShellName::Fish => (Shell::Fish, "fish"),
    };
    if !args.dynamic {
        output::write_bytes(&docs::completion(vsctl, shell))?;
        return Ok(Exit::Ok);
    }

    let shells = Shells::builtins();
    let completer = shells.completer(name).context("a shell without dynamic completion")?;
    let mut script = Vec::new();
    completer.write_registration("COMPLETE", "vsctl", "vsctl", "vsctl", &mut script)?;
    output::write_bytes(&script)?;
    Ok(Exit::Ok)
}

#[derive(Debug, Default, Serialize)]
struct PageRow {
    path: String,
}

static PAGES: Schema =
    Schema { id: "path", keys: keys::<PageRow>, columns: &[Column::text("path", "PATH")] };

/// Writes the manual pages of `vsctl`.
pub(crate) fn man(args: &ManArgs, vsctl: &Command, app: &App) -> anyhow::Result<Exit> {
    PAGES.check(&app.style)?;

    let pages = docs::man_pages(vsctl)?;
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
        app.print_message(&format!(
            "✓ {} pages in {}",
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
