//! The player. `vsplay-core` decides; `playback` does the I/O, with or without the dashboard in
//! `ui`.
//!
//! Invariants:
//! - No byte reaches a file, a hash or the decoder before it is verified (INT-1).
//! - Media is untrusted: only the ffmpeg child process decodes it, and it reads nothing but its
//!   pipe.
//! - The terminal is restored however the program ends.

#![cfg_attr(test, allow(clippy::unwrap_used, reason = "a test that cannot go on should say where"))]

pub mod args;
mod audio;
mod browser;
mod chunk_store;
mod decode;
mod external;
mod ffplay;
mod options;
mod playback;
mod session;
mod terminal;
mod tracks;
mod ui;
mod web;

use std::{io::Write, process::ExitCode, time::Instant};

use clap::{ArgMatches, FromArgMatches};
use vs_client::{
    cli::{
        self, ColorWhen,
        flags::Program,
        man::{Manual, escape},
    },
    trace::CommandTrace,
};
use vs_core::error::{ErrorCode, Exit, Failure};

use crate::args::{Args, command};

/// Threads of the async runtime.
const WORKERS: usize = 2;

/// Returns what the man page is made from.
#[must_use]
pub fn manual() -> Manual {
    let keys = ui::keys::HELP
        .iter()
        .map(|(keys, action)| format!(".TP 12\n.B {}\n{}\n", escape(keys), escape(action)));
    Manual {
        command: command(),
        prose: include_str!("manual.roff").replace("@KEYS@\n", &String::from_iter(keys)),
    }
}

/// Runs the command line of this process.
pub fn main() -> ExitCode {
    let began = Instant::now();
    if cli::completion::respond_if_asked(Program::Vsplay, command) {
        return ExitCode::SUCCESS;
    }

    // Without a terminal there is no library to show, so a bare `vsplay` prints its help.
    if std::env::args_os().len() == 1 && !session::has_terminal() {
        eprint!("{}", command().render_help());
        return cli::exit_code(ErrorCode::Invalid.exit_status());
    }
    let matches = match cli::parse(command(), args::GUESSES) {
        Ok(matches) => matches,
        Err(status) => return status,
    };

    let mut color = ColorWhen::default();
    match run_command(&matches, &mut color, began) {
        Ok(exit) => cli::exit_code(exit),
        Err(failure) => {
            cli::print_failure(&failure, color);
            cli::exit_code(failure.code.exit_status())
        }
    }
}

/// Runs a parsed command line. `color` is set as soon as it is known, for errors.
fn run_command(
    matches: &ArgMatches,
    color: &mut ColorWhen,
    began: Instant,
) -> Result<Exit, Failure> {
    let args = Args::from_arg_matches(matches)
        .map_err(|error| Failure::new(ErrorCode::Invalid, error.to_string()))?;
    if let Some(shell) = args.completions {
        let written = std::io::stdout().write_all(shell.script("vsplay").as_bytes());
        return written.map(|()| Exit::Ok).map_err(|error| {
            Failure::new(ErrorCode::LocalFile, "cannot write the script").because(error)
        });
    }

    *color = args.common.color.unwrap_or_default();
    let connection = args.common.resolve(matches, Program::Vsplay)?;
    *color = connection.color.value;
    connection.bind_to_cluster();

    let options = args.into_options(connection.timeout.value)?;
    if options.headless {
        log_to_stderr(connection.verbose, *color);
    }

    let _trace = CommandTrace::start("vsplay", "play")?;
    let runtime = tokio::runtime::Builder::new_multi_thread()
        .worker_threads(WORKERS)
        .enable_all()
        .build()
        .map_err(|error| Failure::new(ErrorCode::Internal, error.to_string()))?;
    let result = runtime.block_on(Box::pin(session::run(options, &connection, began)));

    // A thread may be blocked on the terminal forever, so the shutdown must not wait for it.
    runtime.shutdown_background();
    result
}

fn log_to_stderr(verbose: u8, color: ColorWhen) {
    let level = match verbose {
        0 => return,
        1 => "vsplay=info,vs_client=info",
        2 => "vsplay=debug,vs_client=debug",
        // `h2::hpack` would log the bytes of headers, including tokens.
        _ => "trace,h2::hpack=off",
    };

    // This fails only if a logger is already installed.
    let _ = tracing_subscriber::fmt()
        .with_writer(std::io::stderr)
        .with_ansi(color.applies_to(&std::io::stderr()))
        .with_env_filter(tracing_subscriber::EnvFilter::new(level))
        .try_init();
}
