//! Starts `vsplay` on the library that this command uses, with the same log-in.

use tokio::process::Command;

use crate::app::App;

pub(crate) fn command(endpoints: &[String], app: &App) -> Command {
    // Prefer the player that is installed beside this program to one on the `PATH`.
    let beside = std::env::current_exe()
        .ok()
        .map(|own| own.with_file_name("vsplay"))
        .filter(|path| path.is_file());
    let mut command = Command::new(beside.unwrap_or_else(|| "vsplay".into()));
    command.args(["--endpoint", &endpoints.join(",")]);
    if let Some((file, _)) = &app.connection.given_token {
        command.arg("--token-file").arg(file);
    }
    if let Some((name, _)) =
        app.connection.login_context().filter(|(_, context)| context.authority.is_some())
    {
        command.args(["--context", name]);
    }
    command
}
