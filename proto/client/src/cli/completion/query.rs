//! Asks the daemon for candidates.
//!
//! Invariants:
//! - The response comes within [`TIMEOUT`] or not at all, since a shell that hangs is worse than one that does not
//!   complete.
//! - No error is ever printed, whether no daemon answers or the configuration is wrong.

use std::{sync::OnceLock, time::Duration};

use clap::{Args, Command, FromArgMatches};

use crate::{
    cli::{
        flags::{CommonArgs, Program, with_env_vars},
        resolve::ClientConfig,
    },
    connect::Client,
};

/// A nearby node needs a tenth of this time, and a distant one several round trips.
const TIMEOUT: Duration = Duration::from_millis(500);
const CONNECTION_FLAGS: [&str; 5] = ["-e", "-C", "--endpoint", "--context", "--token-file"];

/// The program that is completed and its connection flags. clap tells a completer only the current word.
static COMMAND_LINE: OnceLock<(Program, Vec<String>)> = OnceLock::new();

pub(super) fn set_command_line(program: Program, words: &[String]) {
    COMMAND_LINE.get_or_init(|| (program, connection_flags(words)));
}

/// Connects and runs `request`. Returns nothing if that fails or times out.
pub fn query<T>(request: impl AsyncFnOnce(Client) -> Option<Vec<T>>) -> Vec<T> {
    let Some(connection) = connection() else { return Vec::new() };
    connection.bind_to_cluster();

    let Ok(runtime) = tokio::runtime::Builder::new_current_thread().enable_all().build() else {
        return Vec::new();
    };
    let response = async {
        request(
            Client::connect(&connection.connector, &connection.endpoints.value, TIMEOUT)
                .await
                .ok()?,
        )
        .await
    };
    let found = runtime.block_on(async { tokio::time::timeout(TIMEOUT, response).await });
    runtime.shutdown_background();
    found.ok().flatten().unwrap_or_default()
}

fn connection() -> Option<ClientConfig> {
    let (program, flags) = COMMAND_LINE.get()?;
    let command = CommonArgs::augment_args(Command::new("flags").no_binary_name(true));
    let matches = with_env_vars(command, *program).try_get_matches_from(flags).ok()?;

    // Standard input is the user's keyboard.
    let args = CommonArgs::from_arg_matches(&matches).ok()?;
    if args.token_file.as_ref().is_some_and(|path| !path.is_file()) {
        return None;
    }
    args.resolve(&matches, *program).ok()
}

/// Keeps only the words that say where to ask, and as whom.
fn connection_flags(words: &[String]) -> Vec<String> {
    let mut kept = Vec::new();
    let mut words = words.iter();
    while let Some(word) = words.next() {
        if CONNECTION_FLAGS.contains(&word.as_str()) {
            kept.extend(words.next().map(|value| format!("{word}={}", expand_tilde(value))));
        } else if CONNECTION_FLAGS.iter().any(|flag| word.starts_with(flag)) {
            kept.push(word.clone());
        }
    }
    kept
}

/// Expands a leading `~/`, which the shell leaves alone until the line is run.
fn expand_tilde(word: &str) -> String {
    match (word.strip_prefix("~/"), std::env::home_dir()) {
        (Some(rest), Some(home)) => home.join(rest).display().to_string(),
        _ => word.to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_connection_flags_are_kept() {
        let words = ["vsctl", "-x", "show", "-e", "h:1", "-Ca", "8f", "-C"].map(str::to_owned);
        assert_eq!(connection_flags(&words), ["-e=h:1", "-Ca"]);
    }
}
