//! The command-line client for operators.
//!
//! Invariants:
//! - A command returns an exit code or a [`Failure`](vs_core::error::Failure). Only [`main`] prints
//!   failures.
//! - JSON is a stable contract. All other formats are made from the same rows.
//! - Commands that destroy data ask first, and `--dry-run` changes nothing.

#![cfg_attr(test, allow(clippy::unwrap_used, reason = "a test that cannot go on should say where"))]

pub mod cli;
mod commands;
mod completion;
mod guess;
mod help;
mod names;
mod tables;

use std::{env, process::ExitCode, time::Duration};

use clap::FromArgMatches;
use vs_client::{
    cli::{
        ClientConfig, ColorWhen, completion::respond_if_asked, exit_code, flags::Program,
        report_usage_error, shutdown_signal, with_color,
    },
    trace::CommandTrace,
};
use vs_core::error::{ErrorCode, Exit, Failure};
use vsctl_terminal::{app::App, output::ReaderGone};

use crate::{
    cli::{Cli, Commands, command},
    commands::context::pin_on_first_use,
    guess::CommandLine,
    help::with_short_help,
};

/// Most of the time this program waits, so a few threads are enough.
const WORKER_THREADS: usize = 2;
/// How long a command that has ended may take to learn the id of its cluster.
const PIN_TIMEOUT: Duration = Duration::from_secs(2);

/// Runs the command line of this process.
pub fn main() -> ExitCode {
    if respond_if_asked(Program::Vsctl, command) {
        return ExitCode::SUCCESS;
    }

    let mut vsctl = with_color(with_short_help(command()));
    let matches = match guess::parse(&mut vsctl, env::args_os().collect()) {
        Ok(matches) => matches,
        Err((error, line)) => {
            return report_usage_error(&error, "vsctl", |failure| {
                guess::advise_on_usage(&vsctl, &line, &error, failure)
            });
        }
    };
    let cli = match Cli::from_arg_matches(&matches) {
        Ok(cli) => cli,
        Err(error) => return report_error(&error.into(), ColorWhen::Auto),
    };

    cli.command.output_kind().install();

    let connection = match cli.common.resolve(&matches, Program::Vsctl) {
        Ok(connection) => connection,
        Err(_) if cli.command.runs_without_config() => ClientConfig::from_defaults(&cli.common),
        Err(failure) => return report_error(&failure.into(), cli.common.color.unwrap_or_default()),
    };
    let color = connection.color.value;
    log_to_stderr(connection.verbose, color);

    // These two commands must be able to reach a cluster other than the one that the context names.
    let logs_in = matches!(&cli.command, Commands::Login(login) if login.command.is_none());
    if !logs_in && !matches!(cli.command, Commands::Context(_)) {
        connection.bind_to_cluster();
    }
    let mut app = match App::new(connection, &cli.global, cli.command.is_long_running(), &matches) {
        Ok(app) => app,
        Err(failure) => return report_error(&failure.into(), color),
    };

    let _trace = match CommandTrace::start("vsctl", matches.subcommand_name().unwrap_or_default()) {
        Ok(trace) => trace,
        Err(failure) => return report_error(&failure.into(), color),
    };

    let runtime = tokio::runtime::Builder::new_multi_thread()
        .worker_threads(WORKER_THREADS)
        .enable_all()
        .build();
    let runtime = match runtime {
        Ok(runtime) => runtime,
        Err(error) => return report_error(&error.into(), color),
    };
    let result = runtime.block_on(async {
        let result = resolve_and_run(&mut app, cli.command).await;
        if let Some(cluster) = app.cluster().assumed_cluster() {
            let silent = app.connection.endpoints.value.join(",");
            let member = app.cluster().addr();
            app.ui.message(&format!(
                "note: {silent} did not answer, so this went to {member} of cluster {}",
                cluster.short()
            ));
        }
        let _ = tokio::time::timeout(PIN_TIMEOUT, pin_on_first_use(&app)).await;
        app.close().await;
        result
    });
    // This does not wait for a thread that may be blocked reading standard input.
    runtime.shutdown_background();

    match result {
        Ok(exit) => exit_code(exit),
        Err(error) if error.is::<ReaderGone>() => ExitCode::SUCCESS,
        Err(mut error) => {
            if let Some(failure) = error.downcast_mut() {
                guess::advise_on_missing_video(
                    &vsctl,
                    &CommandLine::new(&vsctl, env::args_os().collect()),
                    failure,
                );
            }
            report_error(&error, color)
        }
    }
}

fn report_error(error: &anyhow::Error, color: ColorWhen) -> ExitCode {
    vs_client::cli::report_error(error.chain(), color)
}

/// Resolves the videos that a command names, and runs it.
async fn resolve_and_run(app: &mut App, mut command: Commands) -> anyhow::Result<Exit> {
    let resolved = Box::pin(names::resolve(&mut command, app)).await?;
    app.restart_deadline();

    let mut outcome = run(app, command).await;
    Box::pin(names::explain_missing(&resolved, &mut outcome, app)).await;
    outcome
}

/// Runs a command until it ends, a signal stops it, or its deadline passes.
async fn run(app: &App, command: Commands) -> anyhow::Result<Exit> {
    let deadline = async {
        match app.deadline() {
            Some(deadline) => tokio::time::sleep_until(deadline.into()).await,
            None => std::future::pending().await,
        }
    };
    tokio::select! {
        result = Box::pin(command.run(app)) => result,
        exit = shutdown_signal() => {
            app.print_interrupt_message();
            Ok(exit)
        }
        () = deadline => {
            // Calls have the same deadline and their errors say more, so they get a moment to fail
            // first.
            tokio::time::sleep(Duration::from_millis(50)).await;
            let limit = vs_core::unit::duration_in_words(app.connection.timeout.value);
            let failure = Failure::new(ErrorCode::Timeout, format!("timed out after {limit}"));
            Err(failure.hint("allow more time with `--timeout 2min`").into())
        }
    }
}

fn log_to_stderr(verbose: u8, color: ColorWhen) {
    let level = match verbose {
        0 => return,
        1 => "vsctl=info,vs_client=info",
        2 => "vsctl=debug,vs_client=debug",
        // `h2::hpack` would log the bytes of headers, which include tokens.
        _ => "trace,h2::hpack=off",
    };
    let _ = tracing_subscriber::fmt()
        .with_writer(std::io::stderr)
        // Reporting that standard error is closed would panic.
        .log_internal_errors(false)
        .with_ansi(color.applies_to(&std::io::stderr()))
        .with_env_filter(tracing_subscriber::EnvFilter::new(level))
        .try_init();
}
