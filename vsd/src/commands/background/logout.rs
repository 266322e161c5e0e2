//! Finds out whether a logout ends the node. A detached process stays in the control group of its
//! terminal, and systemd may stop all of that.

use std::{fs, path::Path, process::Command};

use nix::unistd::{Uid, User};
use vs_core::text::shell_quote;

/// What holds a process, of the things that a logout can end.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Scope {
    /// The service manager of a user, which runs the terminals of a desktop. It stops after the last
    /// logout, unless the user lingers.
    UserManager(u32),
    /// A login, such as one over SSH. It is killed at its end if `KillUserProcesses` is on.
    Session,
}

impl Scope {
    /// Reads the text of `/proc/PID/cgroup`.
    fn of(cgroups: &str) -> Option<Self> {
        cgroups.split(['/', '\n']).find_map(|unit| {
            let manager = unit.strip_prefix("user@").and_then(|it| it.strip_suffix(".service"));
            match manager {
                Some(uid) => uid.parse().ok().map(Self::UserManager),
                None if unit.starts_with("session-") && unit.ends_with(".scope") => {
                    Some(Self::Session)
                }
                None => None,
            }
        })
    }
}

/// Returns the warning and its remedy, if a logout will end a node that this process has started.
pub(super) fn warning() -> Option<String> {
    let service = "install it as a systemd service, as the guide's start/install.md explains";
    let remedy = match Scope::of(&fs::read_to_string("/proc/self/cgroup").ok()?)? {
        Scope::UserManager(uid) => {
            let user = User::from_uid(Uid::from_raw(uid)).ok()??.name;
            if Path::new("/var/lib/systemd/linger").join(&user).exists() {
                return None;
            }
            format!("run `loginctl enable-linger {}`, or {service}", shell_quote(&user))
        }
        Scope::Session if kills_user_processes() => service.to_owned(),
        Scope::Session => return None,
    };
    Some(format!("! the node stops when you log out; to keep it running, {remedy}\n"))
}

fn kills_user_processes() -> bool {
    let manager = ["org.freedesktop.login1", "/org/freedesktop/login1"];
    let property = ["org.freedesktop.login1.Manager", "KillUserProcesses"];
    let asked = Command::new("busctl")
        .args(["--timeout=2", "get-property"])
        .args(manager)
        .args(property)
        .output();
    asked.is_ok_and(|answer| answer.stdout.trim_ascii() == b"b true")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_desktops_and_logins_can_end_with_a_logout() {
        let scopes = [
            "0::/user.slice/user-1000.slice/user@1000.service/app.slice/vte-spawn-1.scope\n",
            "0::/user.slice/user-1000.slice/session-4.scope\n",
            "0::/system.slice/cron.service\n",
        ];
        assert_eq!(
            scopes.map(Scope::of),
            [Some(Scope::UserManager(1000)), Some(Scope::Session), None]
        );
    }
}
