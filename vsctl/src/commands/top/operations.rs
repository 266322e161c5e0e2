//! Runs the commands behind the console's actions, and the player.
//!
//! An action starts `vsctl` itself, with the arguments that its dialog shows. So it has the same plan, the same refusals and
//! the same entry in the audit log as the command, and the console needs no rule of its own.

use std::{io, process::Stdio};

use tokio::{io::AsyncWriteExt, process::Command};
use vs_client::cli::EXPECTED_CLUSTER_VAR;
use vsctl_console::{actions::Operation, cluster::data::Answer};
use vsctl_terminal::{
    app::{App, GLOBAL_ENV_VARS},
    vsplay,
};

use super::connection::Connection;

/// Runs an operation or its dry run, and returns all that it has printed.
pub(super) async fn run(
    operation: &Operation,
    is_dry_run: bool,
    connection: &Connection,
    app: &App,
) -> Answer<String> {
    // This is the running program, even if its file has been replaced.
    let program = if cfg!(target_os = "linux") {
        "/proc/self/exe".into()
    } else {
        std::env::current_exe().unwrap_or_default()
    };
    let mut command = Command::new(program);
    command.arg0("vsctl").env(EXPECTED_CLUSTER_VAR, &connection.cluster_id);
    for (_, variable) in GLOBAL_ENV_VARS {
        command.env_remove(variable);
    }

    // In variables, the addresses of all nodes do not end up in the hints that the command prints.
    command.env("VSCTL_ENDPOINT", connection.endpoints().join(",")).args(vsplay::context_flag(app));
    command.args(["--output", "table", "--color", "never", "--progress", "none"]);
    command.arg(if is_dry_run { "--dry-run" } else { "--yes" }).args(operation.arguments());

    let (status, text) =
        output_of(command, app).await.map_err(|error| format!("cannot run vsctl: {error}"))?;
    if status.success() { Ok(text) } else { Err(text) }
}

async fn output_of(
    mut command: Command,
    app: &App,
) -> io::Result<(std::process::ExitStatus, String)> {
    // The token may have come from a pipe, which cannot be read twice.
    let token = app.connection.given_token.as_ref().map(|(_, token)| token.reveal());
    if token.is_some() {
        command.args(["--token-file", "-"]);
    }

    let mut child =
        command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn()?;
    if let Some((mut stdin, token)) = child.stdin.take().zip(token) {
        stdin.write_all(token.as_bytes()).await?;
    }

    let output = child.wait_with_output().await?;
    let text = String::from_utf8_lossy(&output.stdout) + String::from_utf8_lossy(&output.stderr);
    Ok((output.status, text.trim_end().to_owned()))
}

/// Runs the player until it ends.
pub(super) async fn play(video: String, connection: &Connection, app: &App) -> Answer<()> {
    let mut player = vsplay::command(&connection.endpoints(), app);
    player.env(EXPECTED_CLUSTER_VAR, &connection.cluster_id);
    let cannot_run = |error| format!("cannot run vsplay: {error}");

    let started = player.arg(video).stderr(Stdio::piped()).spawn().map_err(cannot_run)?;
    let ended = started.wait_with_output().await.map_err(cannot_run)?;
    let errors = String::from_utf8_lossy(&ended.stderr);
    if ended.status.success() || errors.is_empty() { Ok(()) } else { Err(errors.into_owned()) }
}
