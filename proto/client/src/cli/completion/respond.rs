//! Responds to a completion script.

use std::{
    env,
    ffi::{OsStr, OsString},
    io::{self, Write},
};

use clap::{Command, ValueEnum, ValueHint};
use clap_complete::{ArgValueCompleter, CompletionCandidate, engine};
use vs_core::text::sanitize;

use super::{line::PartialLine, query, shell::Shell};
use crate::cli::flags::Program;

/// The id of the candidate that stands for any path.
const ANY_PATH: &str = "path";
/// The `COMP_TYPE` with which bash only lists the candidates.
const BASH_LISTS: &str = "63";

/// The arguments of a completion script. Only bash passes more than the line.
#[derive(Clone, Copy, Debug)]
struct Request<'a> {
    shell: Shell,
    /// The line up to the cursor.
    typed: &'a str,
    /// The end of the line that a candidate will replace.
    replaced: &'a str,
    /// Whether several candidates would be listed, and none inserted.
    only_lists: bool,
}

/// Prints the candidates if a shell has started this process for them, and returns whether it has.
pub fn respond_if_asked(program: Program, command: fn() -> Command) -> bool {
    let args = Vec::from_iter(env::args_os().skip(2).map(|arg| arg.to_string_lossy().into_owned()));
    let shell = env::var("VS_COMPLETE").ok().and_then(|name| Shell::from_str(&name, false).ok());
    let (Some(shell), Some(typed)) = (shell, args.first()) else { return false };

    let line = PartialLine::parse(typed, shell);
    query::set_command_line(program, &line.finished);
    let request = Request {
        shell,
        typed,
        replaced: args.get(1).map_or("", String::as_str),
        only_lists: args.get(2).is_some_and(|kind| kind == BASH_LISTS),
    };
    let response = render(&find_candidates(with_path_markers(command()), line), request);

    // The shell may have stopped waiting.
    let _ = io::stdout().write_all(response.as_bytes());
    true
}

fn find_candidates(mut command: Command, line: PartialLine) -> Vec<CompletionCandidate> {
    let wants_options = line.current.starts_with('-');
    let index = line.finished.len();
    let words = line.finished.into_iter().chain([line.current]).map(OsString::from).collect();
    let mut found =
        engine::complete(&mut command, words, index, env::current_dir().ok().as_deref())
            .unwrap_or_default();

    // The global options would bury the videos.
    found.retain(|candidate| {
        wants_options || !candidate.get_value().as_encoded_bytes().starts_with(b"-")
    });
    found
}

/// Leaves paths to the shell, which knows its variables and the user's preferences.
fn with_path_markers(command: Command) -> Command {
    command.mut_subcommands(with_path_markers).mut_args(|arg| match arg.get_value_hint() {
        ValueHint::AnyPath | ValueHint::FilePath | ValueHint::DirPath
            if arg.get::<ArgValueCompleter>().is_none() =>
        {
            arg.add(ArgValueCompleter::new(any_path))
        }
        _ => arg,
    })
}

/// Asks the shell to complete a path, unless there are other candidates.
#[must_use]
pub fn any_path(current: &OsStr) -> Vec<CompletionCandidate> {
    vec![CompletionCandidate::new(current).id(Some(ANY_PATH.to_owned()))]
}

fn render(candidates: &[CompletionCandidate], request: Request<'_>) -> String {
    let Request { shell, typed, replaced, only_lists } = request;
    let (paths, values): (Vec<_>, Vec<_>) =
        candidates.iter().partition(|it| it.get_id().is_some_and(|id| id == ANY_PATH));
    if values.is_empty() && !paths.is_empty() {
        return "files\n".to_owned();
    }

    let kept = PartialLine::parse(typed.strip_suffix(replaced).unwrap_or(typed), shell);
    let only_lists = only_lists && values.len() > 1;

    let mut lines = vec!["values".to_owned()];
    for candidate in values {
        let Some(value) = candidate.get_value().to_str().filter(|value| sanitize(value) == *value)
        else {
            continue;
        };
        let help =
            candidate.get_help().and_then(|help| help.to_string().lines().next().map(sanitize));

        lines.extend(match (shell, help) {
            (Shell::Bash, Some(help)) if only_lists && candidate.get_id().is_none() => {
                Some(format!("{value}  ({help})"))
            }
            (Shell::Bash, _) => kept.bash_continuation(value),
            (Shell::Zsh, Some(help)) => Some(format!("{}:{help}", escape_for_describe(value))),
            (Shell::Zsh, None) => Some(escape_for_describe(value)),
            (Shell::Fish, help) => Some(format!("{value}\t{}", help.unwrap_or_default())),
        });
    }
    lines.join("\n") + "\n"
}

/// Escapes a value for zsh's `_describe`, which ends it at a colon.
fn escape_for_describe(value: &str) -> String {
    value.replace('\\', "\\\\").replace(':', "\\:")
}
