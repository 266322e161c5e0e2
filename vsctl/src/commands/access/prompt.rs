//! Reads passwords and tokens from the terminal or from standard input. They are never arguments of
//! a command.

use std::io::{self, BufRead, Read};

use console::Term;
use nix::sys::termios::{SetArg, Termios, tcgetattr, tcsetattr};
use vs_core::error::{ErrorCode, Failure};
use vsctl_terminal::app::App;

const LINE_BYTES_MAX: u64 = 8 << 10;

/// Restores the mode of the terminal when it is dropped, so that the echo comes back also after
/// Ctrl-C.
struct TerminalMode(Option<Termios>);

impl Drop for TerminalMode {
    fn drop(&mut self) {
        if let Some(mode) = &self.0 {
            let _ = tcsetattr(io::stdin(), SetArg::TCSANOW, mode);
        }
    }
}

/// Runs a blocking read on another thread.
async fn read(
    line: impl FnOnce() -> io::Result<String> + Send + 'static,
) -> Result<String, Failure> {
    let line = tokio::task::spawn_blocking(line).await.unwrap_or_else(|error| Err(error.into()));
    line.map_err(|error| {
        Failure::new(ErrorCode::LocalFile, "cannot read standard input").because(error)
    })
}

/// Asks for a secret on the terminal, without echo.
pub(crate) async fn ask(what: &'static str, app: &App) -> Result<String, Failure> {
    if !app.ui.can_prompt() {
        return Err(Failure::new(ErrorCode::Invalid, "cannot prompt: no terminal")
            .hint("pipe the password in, and add `--password-stdin`"));
    }

    let _mode = TerminalMode(tcgetattr(io::stdin()).ok());
    read(move || {
        let terminal = Term::stderr();
        terminal.write_str(&format!("{what}: "))?;
        terminal.read_secure_line()
    })
    .await
}

/// The next line of standard input, without its line break and without a byte order mark.
async fn stdin_line() -> Result<String, Failure> {
    let line = read(|| {
        let mut line = String::new();
        io::stdin().lock().take(LINE_BYTES_MAX).read_line(&mut line).map(|_| line)
    })
    .await?;

    Ok(line.trim_start_matches('\u{feff}').trim_end_matches(['\r', '\n']).to_owned())
}

/// Reads an existing password from standard input, or asks for it.
pub(super) async fn password(
    what: &'static str,
    from_stdin: bool,
    app: &App,
) -> Result<String, Failure> {
    if from_stdin { stdin_line().await } else { ask(what, app).await }
}

/// Reads a new password from standard input, or asks for it twice.
pub(super) async fn new_password(from_stdin: bool, app: &App) -> Result<String, Failure> {
    if from_stdin {
        return stdin_line().await;
    }

    let password = ask("New password", app).await?;
    if ask("Repeat password", app).await? == password {
        Ok(password)
    } else {
        Err(Failure::new(ErrorCode::Invalid, "passwords do not match")
            .because("nothing was changed"))
    }
}
