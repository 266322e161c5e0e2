//! Completes the commands in hints, so that they reach the same node as the command that printed
//! them.

use std::{net::SocketAddr, path::Path, sync::OnceLock};

use super::marker::NodeMarker;
use crate::connect::channel::UNREACHABLE_HINT;

/// The configuration that the systemd unit reads.
const SERVICE_CONFIG: &str = "/etc/vsd.toml";
/// Commands of `vsctl` that get no flags: those that ask no node, and `node token`, which has to
/// ask another node than the one that is to join.
const LOCAL_COMMANDS: [&str; 4] = [" node token", " help", " config", " context add"];

/// Errors are printed in many places, and all of them belong to the one command line of this
/// process.
static TARGET: OnceLock<HintTarget> = OnceLock::new();

/// Which node this process is about.
#[derive(Debug, Default)]
pub struct HintTarget {
    /// The beginning of a command, a flag to add to it, and the flag's quoted value or nothing.
    pub flags: Vec<(&'static str, &'static str, String)>,
    /// The nodes that a client asks.
    pub endpoints: Vec<String>,
}

impl HintTarget {
    /// Makes this the target of [`complete_hint`]. Only the first call counts.
    pub fn install(self) {
        let _ = TARGET.set(self);
    }

    fn complete(&self, text: &str) -> String {
        if text == UNREACHABLE_HINT {
            return self.how_to_start();
        }

        // Flags go directly after a command, so look after each character whether one ends there.
        let mut completed = String::new();
        for (at, char) in text.char_indices() {
            completed.push(char);
            let (before, after) = text.split_at(at + char.len_utf8());
            let arguments = after.split(['`', '\n']).next().unwrap_or_default();

            // The daemon suggests this for another machine. It alone has no endpoints.
            if self.endpoints.is_empty() && arguments.starts_with(" node add") {
                continue;
            }
            for (command, flag, value) in &self.flags {
                if needs_flag(command, flag, before, arguments) {
                    completed.push_str(format!(" {flag} {value}").trim_end());
                }
            }
        }
        completed
    }

    /// `vsd dev` is suggested only where there is no real library.
    fn how_to_start(&self) -> String {
        let is_local = |addr: &String| {
            addr.starts_with("localhost:")
                || addr.parse().is_ok_and(|addr: SocketAddr| addr.ip().is_loopback())
        };
        match NodeMarker::listening_at(&self.endpoints) {
            Some(marker) => format!("start your library: `{}`", marker.start),
            None if !self.endpoints.iter().all(is_local) => {
                "check on that machine: `systemctl status vsd`".to_owned()
            }
            None if Path::new(SERVICE_CONFIG).exists() => {
                "start your library: `sudo systemctl start vsd`".to_owned()
            }
            None => UNREACHABLE_HINT.to_owned(),
        }
    }
}

/// Whether `before` ends with the command, and its arguments do not have the flag.
fn needs_flag(command: &str, flag: &str, before: &str, arguments: &str) -> bool {
    let short = match flag {
        "--endpoint" => "-e",
        "--context" => "-C",
        _ => flag,
    };

    let starts_word = |rest: &str| rest.is_empty() || rest.ends_with([' ', '`', '\n']);
    let ends_word = arguments.is_empty() || arguments.starts_with(' ');
    let is_command = before.strip_suffix(command).is_some_and(starts_word) && ends_word;
    let is_local = LOCAL_COMMANDS.iter().any(|local| arguments.starts_with(local));
    let has_flag =
        arguments.split(' ').any(|word| word.starts_with(flag) || word.starts_with(short));
    is_command && !is_local && !has_flag
}

/// The text with `--endpoint`, `--config` and the like of this process added to its commands.
#[must_use]
pub fn complete_hint(text: &str) -> String {
    TARGET.get().map_or_else(|| text.to_owned(), |target| target.complete(text))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn commands_get_the_flags_that_they_lack() {
        let flags = vec![
            ("vsctl", "--endpoint", "a:1".to_owned()),
            ("vsd serve", "--insecure", String::new()),
        ];
        let target = HintTarget { flags, endpoints: Vec::new() };
        assert_eq!(
            target.complete("`vsctl ls` or `vsd serve`"),
            "`vsctl --endpoint a:1 ls` or `vsd serve --insecure`"
        );
        for same in
            ["vsctl -e b:2 ls", "vsctl help options", "/bin/vsctl ls", "vsctl.mp4", "vsd dev"]
        {
            assert_eq!(target.complete(same), same);
        }
    }
}
