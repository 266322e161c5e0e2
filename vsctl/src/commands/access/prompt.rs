//! Reads secrets, which are never arguments.

use std::io::{self, BufRead, Read};

use nix::sys::termios::{SetArg, tcgetattr, tcsetattr};
use vs_core::error::{ErrorCode, Failure};

use crate::app::App;

const LINE_BYTES_MAX: u64 = 8 << 10;

/// Brings the echo back also when Ctrl-C drops the prompt.
struct TerminalMode(Option<nix::sys::termios::Termios>);

impl Drop for TerminalMode {
    fn drop(&mut self) {
        self.0.iter().for_each(|mode| _ = tcsetattr(io::stdin(), SetArg::TCSANOW, mode));
    }
}

async fn read(
    line: impl FnOnce() -> io::Result<String> + Send + 'static,
) -> Result<String, Failure> {
    let line = tokio::task::spawn_blocking(line).await.unwrap_or_else(|error| Err(error.into()));
    line.map_err(|error| {
        Failure::new(ErrorCode::LocalFile, "cannot read standard input").because(error)
    })
}

/// From the terminal, without echo.
pub(super) async fn ask(what: &'static str, app: &App) -> Result<String, Failure> {
    if !app.can_prompt {
        return Err(Failure::new(ErrorCode::Invalid, "there is no terminal to ask on")
            .hint("pipe the password in, and add `--password-stdin`"));
    }
    let _mode = TerminalMode(tcgetattr(io::stdin()).ok());
    read(move || rpassword::prompt_password(format!("{what}: "))).await
}

/// The next line of standard input.
pub(super) async fn stdin_line() -> Result<String, Failure> {
    let line = read(|| {
        let mut line = String::new();
        io::stdin().lock().take(LINE_BYTES_MAX).read_line(&mut line).map(|_| line)
    })
    .await?;
    Ok(line.trim_start_matches('\u{feff}').trim_end_matches(['\r', '\n']).to_owned())
}

pub(super) async fn new_password(from_stdin: bool, app: &App) -> Result<String, Failure> {
    if from_stdin {
        return stdin_line().await;
    }
    let password = ask("New password", app).await?;
    if ask("The same again", app).await? == password {
        Ok(password)
    } else {
        Err(Failure::new(ErrorCode::Invalid, "the two passwords differ")
            .because("nothing was changed"))
    }
}
