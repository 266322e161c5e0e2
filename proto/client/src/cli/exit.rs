//! How a program ends: error messages, usage errors in the same form, exit codes and signals.

use std::{
    error::Error,
    io::{self, Write},
    process::ExitCode,
};

use clap::{
    ArgMatches, Command,
    error::{ContextKind, ErrorKind},
};
use unicode_width::UnicodeWidthStr;
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    text::sanitize,
    token::redact,
};

use super::{
    choice::ColorWhen,
    hints::complete_hint,
    wrap::{terminal_columns, wrap},
};

/// Column at which the error code ends, if the line is short enough.
const CODE_COLUMN: usize = 81;

/// An error message: what, why, and a hint.
#[must_use]
pub fn render_failure(failure: &Failure, color: bool) -> String {
    render_within(failure, color, None)
}

/// Renders an error message for a terminal of this width, or else for a pipe.
fn render_within(failure: &Failure, color: bool, columns: Option<usize>) -> String {
    let style = |escape: &'static str| if color { escape } else { "" };
    let red = style("\x1b[1;31m");
    let dim = style("\x1b[2m");
    let bold = style("\x1b[1m");
    let end = style("\x1b[0m");

    let what = sanitize(&failure.what);
    let code = format!("[{}]", failure.code);
    let width = "error: ".len() + what.width() + code.len();
    let code_column = columns.map_or(CODE_COLUMN, |columns| columns.min(CODE_COLUMN));
    let gap = " ".repeat(code_column.saturating_sub(width).max(2));
    let mut text = format!("{red}error:{end} {what}{gap}{dim}{code}{end}\n");

    for line in failure.why.iter().flat_map(|why| why.lines()) {
        text.push_str(&format!("  {}\n", sanitize(line)));
    }
    if let Some(hint) = &failure.hint {
        text.push_str(&format!("{bold}hint:{end} {}\n", sanitize(&complete_hint(hint))));
    }

    wrap(&redact(&text), columns)
}

/// Writes the error message to stderr. A closed stderr is ignored.
pub fn print_failure(failure: &Failure, color: ColorWhen) {
    let mut stderr = io::stderr().lock();
    let text = render_within(failure, color.applies_to(&stderr), terminal_columns(&stderr));
    let _ = stderr.write_all(text.as_bytes());
}

/// The exit status of a process.
pub fn exit_code(exit: Exit) -> ExitCode {
    ExitCode::from(exit as u8)
}

/// The first [`Failure`] among an error and its causes, or an internal one that lists them all.
#[must_use]
pub fn failure_from_chain<'a>(chain: impl Iterator<Item = &'a (dyn Error + 'static)>) -> Failure {
    let chain: Vec<_> = chain.collect();
    if let Some(failure) = chain.iter().find_map(|error| error.downcast_ref::<Failure>()) {
        return failure.clone();
    }

    let io_kinds: Vec<io::ErrorKind> = chain
        .iter()
        .filter_map(|error| error.downcast_ref::<io::Error>())
        .map(io::Error::kind)
        .collect();
    let is_full = io_kinds.contains(&io::ErrorKind::StorageFull)
        || io_kinds.contains(&io::ErrorKind::QuotaExceeded);
    let code = if is_full { ErrorCode::NoSpace } else { ErrorCode::Internal };
    let mut texts = chain.iter().map(ToString::to_string);
    let mut failure = Failure::new(code, texts.next().unwrap_or_default());
    failure.why.extend(texts);
    failure
}

/// Prints the error that ended the program, and returns its exit status.
pub fn report_error<'a>(
    chain: impl Iterator<Item = &'a (dyn Error + 'static)>,
    color: ColorWhen,
) -> ExitCode {
    let failure = failure_from_chain(chain);
    print_failure(&failure, color);
    exit_code(failure.code.exit_status())
}

/// Words and options of other programs, separated by spaces, and the hint for whoever types one.
pub type Guess = (&'static str, &'static str);

/// Parses the command line. Prints help, the version and usage errors itself.
///
/// # Errors
/// The status to exit with at once.
pub fn parse(command: Command, guesses: &[Guess]) -> Result<ArgMatches, ExitCode> {
    let program = command.get_name().to_owned();
    with_color(command).try_get_matches().map_err(|error| {
        report_usage_error(&error, &program, |failure| match hint_for_guess(&error, guesses) {
            Some(hint) => Failure::new(failure.code, failure.what).hint(hint),
            None => failure,
        })
    })
}

fn hint_for_guess(error: &clap::Error, guesses: &[Guess]) -> Option<&'static str> {
    let unknown = match error.kind() {
        ErrorKind::InvalidSubcommand => error.get(ContextKind::InvalidSubcommand)?,
        ErrorKind::UnknownArgument => error.get(ContextKind::InvalidArg)?,
        _ => return None,
    };

    let unknown = unknown.to_string();
    let guess = guesses.iter().find(|(words, _)| words.split(' ').any(|word| word == unknown));
    guess.map(|(_, hint)| *hint)
}

/// Makes the help of a command obey the `--color` of this process.
#[must_use]
pub fn with_color(command: Command) -> Command {
    command.color(match color_from_args(std::env::args_os()) {
        ColorWhen::Auto => clap::ColorChoice::Auto,
        ColorWhen::Always => clap::ColorChoice::Always,
        ColorWhen::Never => clap::ColorChoice::Never,
    })
}

/// Prints the help, the version or a usage error, and returns the exit status. `advise` may improve the error.
pub fn report_usage_error(
    error: &clap::Error,
    program: &str,
    advise: impl FnOnce(Failure) -> Failure,
) -> ExitCode {
    // Errors in printing the help are dropped: its reader may have closed the pipe.
    match error.kind() {
        ErrorKind::DisplayHelp | ErrorKind::DisplayVersion => {
            let _ = error.print();
            ExitCode::SUCCESS
        }
        ErrorKind::DisplayHelpOnMissingArgumentOrSubcommand => {
            let _ = error.print();
            exit_code(Exit::Usage)
        }
        _ => {
            print_failure(
                &advise(usage_failure(error, program)),
                color_from_args(std::env::args_os()),
            );
            exit_code(Exit::Usage)
        }
    }
}

/// The last `--color` of a command line, for errors in parsing it.
pub fn color_from_args(args: impl Iterator<Item = std::ffi::OsString>) -> ColorWhen {
    let mut found = ColorWhen::Auto;
    let mut is_value = false;
    for arg in args.filter_map(|arg| arg.into_string().ok()) {
        let value = if is_value { Some(arg.as_str()) } else { arg.strip_prefix("--color=") };
        if let Some(color) = value.and_then(|value| clap::ValueEnum::from_str(value, false).ok()) {
            found = color;
        }
        is_value = arg == "--color";
    }
    found
}

/// Turns a usage error of clap into a failure with a hint to the command's help.
fn usage_failure(error: &clap::Error, program: &str) -> Failure {
    let text = error.render().to_string();
    let mut lines = text.lines().map(str::trim_end);
    let first = lines.next().unwrap_or_default();
    let what = first.strip_prefix("error: ").unwrap_or(first).trim_end_matches(':');
    let mut failure = Failure::new(ErrorCode::Invalid, what.replace('\'', "`"));

    // The words of the usage line before its first argument name the subcommand.
    let mut command = program.to_owned();
    let details = lines
        .map(str::trim)
        .filter(|line| !line.is_empty() && !line.starts_with("For more information"));
    for line in details {
        if let Some(usage) = line.strip_prefix("Usage: ") {
            let is_name = |word: &&str| {
                word.chars().all(|c| c.is_ascii_lowercase() || c == '-') && !word.starts_with('-')
            };
            command = usage.split_whitespace().take_while(is_name).collect::<Vec<_>>().join(" ");
        }
        failure.why.push(line.to_owned());
    }
    failure.hint(format!("see `{command} --help`"))
}

/// Waits for a signal to stop, and returns the exit status for it.
pub async fn shutdown_signal() -> Exit {
    use tokio::signal::unix::{SignalKind, signal};

    // If a handler cannot be installed, that signal is not waited for.
    let terminated = async {
        match signal(SignalKind::terminate()) {
            Ok(mut signals) => signals.recv().await,
            Err(_) => std::future::pending().await,
        }
    };
    let interrupted = async {
        if tokio::signal::ctrl_c().await.is_err() {
            std::future::pending::<()>().await;
        }
    };

    tokio::select! {
        () = interrupted => Exit::Interrupted,
        _ = terminated => Exit::Terminated,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_error_has_the_form_of_the_contract() {
        let failure =
            Failure::new(ErrorCode::NoQuorum, "no quorum: 1 of 3 voters reachable (need 2)")
                .because("n1 127.0.0.1:7400  ok (follower, term 7)")
                .because("two\nlines")
                .hint("reads still work with --stale; see `vsctl help consistency`");
        let expected = "error: no quorum: 1 of 3 voters reachable (need 2)                     \
                        [VS-E0701]\n  n1 127.0.0.1:7400  ok (follower, term 7)\n  two\n  \
                        lines\nhint: reads still work with --stale; see `vsctl help consistency`\n";
        assert_eq!(render_failure(&failure, false), expected);
    }

    #[test]
    fn hostile_text_stays_on_its_line() {
        let failure =
            Failure::new(ErrorCode::NotFound, format!("no video `\x1b[2J\n{}`", "x".repeat(90)))
                .because("a\rb");
        let text = render_failure(&failure, false);
        assert!(
            text.lines().count() == 2 && !text.contains('\x1b') && !text.contains('\r'),
            "{text}"
        );
        assert!(text.contains("x`  [VS-E0501]\n"), "{text}");
    }

    #[test]
    fn usage_errors_point_to_the_help_of_the_command() {
        let command = || {
            Command::new("vsctl")
                .subcommand(Command::new("rm").arg(clap::Arg::new("ID").required(true)))
        };
        let parse = |args: &[&str]| {
            let error = command().try_get_matches_from(args).expect_err("a usage error");
            usage_failure(&error, "vsctl")
        };
        let failure = parse(&["vsctl", "rm"]);
        assert_eq!(failure.what, "the following required arguments were not provided");
        assert_eq!(failure.why, ["<ID>", "Usage: vsctl rm <ID>"]);
        assert_eq!(failure.hint.as_deref(), Some("see `vsctl rm --help`"));
        assert_eq!(parse(&["vsctl", "--nosuch"]).what, "unexpected argument `--nosuch` found");
    }

    #[test]
    fn failures_are_found_in_error_chains() {
        let failure = Failure::new(ErrorCode::Conflict, "x");
        let chain: [&(dyn Error + 'static); 2] = [&io::Error::other("outer"), &failure];
        assert_eq!(failure_from_chain(chain.into_iter()), failure);
    }

    #[test]
    fn colour_is_known_before_parsing() {
        let args = |args: &[&str]| color_from_args(args.iter().map(Into::into));
        assert_eq!(args(&["x", "--color", "always"]), ColorWhen::Always);
        assert_eq!(args(&["x", "--color=never", "ls"]), ColorWhen::Never);
        assert_eq!(args(&["x", "--color=pink"]), ColorWhen::Auto);
    }
}
