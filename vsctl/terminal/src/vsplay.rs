//! Starts `vsplay` on the library that this command uses, with the same log-in.

use std::{ffi::OsString, path::PathBuf};

use tokio::process::Command;

use crate::app::App;

/// Returns the player that is installed beside this program, or else the one on the `PATH`.
pub fn path() -> PathBuf {
    let beside = std::env::current_exe().ok().map(|own| own.with_file_name("vsplay"));
    beside.filter(|path| path.is_file()).unwrap_or_else(|| "vsplay".into())
}

pub fn command(endpoints: &[String], app: &App) -> Command {
    let mut command = Command::new(path());
    command.args(["--endpoint", &endpoints.join(",")]);
    command.args(token_flag(app)).args(context_flag(app));
    command
}

pub fn token_flag(app: &App) -> Option<OsString> {
    let (file, _) = app.connection.given_token.as_ref()?;
    let mut flag = OsString::from("--token-file=");
    flag.push(file);
    Some(flag)
}

pub fn context_flag(app: &App) -> Option<String> {
    let (name, context) = app.connection.login_context()?;
    context.authority.is_some().then(|| format!("--context={name}"))
}
