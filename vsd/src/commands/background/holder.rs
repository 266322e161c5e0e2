//! Finds the process that holds a data directory.
//!
//! Only the kernel is asked. The process that the file `LOCK` names may have died and its id been reused, or it may live in
//! another PID namespace.

use std::{fs, net::SocketAddr, os::unix::fs::MetadataExt, path::Path};

use nix::unistd::Pid;
use serde::Deserialize;
use vs_core::error::{ErrorCode, Failure};
use vsd_cluster::join::data_dir::lock_read_only;

/// Who holds a data directory.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Holder {
    Nobody,
    Daemon(Daemon),
    /// Another command, or a daemon of another user, container or machine. The text is the first line of `LOCK`.
    Other(String),
}

/// A daemon that holds a data directory, and that this user can see.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Daemon {
    pub(super) pid: Pid,
    /// `None` if `LOCK` does not say.
    pub(super) listen: Option<SocketAddr>,
}

/// What a daemon writes into `LOCK`, behind the line for people.
#[derive(Deserialize)]
struct DaemonLock {
    listen: SocketAddr,
}

impl Holder {
    pub(super) fn of(data_dir: &Path) -> Result<Self, Failure> {
        let text = fs::read_to_string(data_dir.join("LOCK")).unwrap_or_default();
        let (description, details) = text.split_once('\n').unwrap_or((&text, ""));
        let listen = toml::from_str(details).ok().map(|lock: DaemonLock| lock.listen);

        let mut daemons = process_ids().map(|pid| Daemon { pid, listen });
        if let Some(daemon) = daemons.find(|it| it.is_serving() && it.holds(data_dir)) {
            return Ok(Self::Daemon(daemon));
        }

        match lock_read_only(data_dir) {
            Ok(_) => Ok(Self::Nobody),
            Err(failure) if failure.code == ErrorCode::Conflict => {
                Ok(Self::Other(description.to_owned()))
            }
            Err(failure) => Err(failure),
        }
    }

    /// Returns the id of the daemon, if one holds the directory.
    pub(super) fn pid(&self) -> Option<Pid> {
        if let Self::Daemon(daemon) = self { Some(daemon.pid) } else { None }
    }
}

impl Daemon {
    fn arguments(self) -> Vec<String> {
        let line = fs::read(format!("/proc/{}/cmdline", self.pid)).unwrap_or_default();
        String::from_utf8_lossy(&line).split('\0').map(str::to_owned).collect()
    }

    fn is_serving(self) -> bool {
        self.arguments().iter().any(|word| word == "serve")
    }

    /// Whether `vsd start` has given the process this key and value.
    pub(super) fn has_setting(self, key: &str, value: &str) -> bool {
        self.arguments().iter().any(|word| word.split_once('=') == Some((key, value)))
    }

    /// Whether the process has closed all its files, so that its disks can be unmounted. It may remain as a
    /// zombie, if nobody reaps it.
    pub(super) fn has_ended(self) -> bool {
        let Ok(status) = fs::read_to_string(format!("/proc/{}/status", self.pid)) else {
            return true;
        };
        // The first thread is a zombie already while the others still exit.
        ["State:\tZ", "Threads:\t1\n"].iter().all(|field| status.contains(field))
    }

    /// Whether one of the process's descriptors has the exclusive lock of the directory.
    fn holds(self, data_dir: &Path) -> bool {
        let Ok(lock) = fs::metadata(data_dir.join("LOCK")) else { return false };
        let process = Path::new("/proc").join(self.pid.to_string());

        for descriptor in fs::read_dir(process.join("fd")).into_iter().flatten().flatten() {
            // Only the link is read at first, since following it to a chunk file could wake a disk.
            let is_named_lock =
                fs::read_link(descriptor.path()).is_ok_and(|file| file.ends_with("LOCK"));
            let is_lock = is_named_lock
                && fs::metadata(descriptor.path())
                    .is_ok_and(|file| (file.dev(), file.ino()) == (lock.dev(), lock.ino()));
            if !is_lock {
                continue;
            }

            let info = fs::read_to_string(process.join("fdinfo").join(descriptor.file_name()))
                .unwrap_or_default();
            if info.lines().any(|line| line.starts_with("lock:") && line.contains("WRITE")) {
                return true;
            }
        }
        false
    }
}

/// The processes of this PID namespace.
fn process_ids() -> impl Iterator<Item = Pid> {
    let entries = fs::read_dir("/proc").into_iter().flatten().flatten();
    entries.filter_map(|entry| entry.file_name().to_str()?.parse().ok()).map(Pid::from_raw)
}

/// The error for a directory whose holder is [`Holder::Other`].
pub(super) fn held_by_other(data_dir: &Path, holder: &str) -> Failure {
    Failure::new(ErrorCode::Conflict, format!("{} is in use", data_dir.display()))
        .because(format!("held by {holder}"))
        .because("this is another vsd command, or a daemon run by another user or in a container")
        .hint("wait for it to finish, or stop that process")
}

#[cfg(test)]
mod tests {
    use std::{
        io::Read,
        process::{Child, Command, Stdio},
    };

    use nix::sys::wait::{Id, WaitPidFlag, waitid};
    use vsd_cluster::join::data_dir::lock;

    use super::*;

    #[test]
    fn a_daemon_counts_only_while_it_has_the_lock() {
        let dir = tempfile::tempdir().expect("a folder is created");
        let lock_file = dir.path().join("LOCK");
        fs::write(&lock_file, "any words\nlisten = \"127.0.0.1:7400\"\n").expect("it is written");
        let mut flock = Command::new("flock");
        flock.arg("--no-fork").arg(&lock_file).args(["sh", "-c", "echo; read -r _", "serve"]);
        let mut child =
            flock.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().expect("flock starts");
        child.stdout.take().expect("it is piped").read_exact(&mut [0]).expect("it has the lock");

        let daemon = Daemon { pid: pid_of(&child), listen: "127.0.0.1:7400".parse().ok() };
        assert_eq!(Holder::of(dir.path()).expect("the lock can be read"), Holder::Daemon(daemon));

        child.wait().expect("it ends with its input");
        assert_eq!(Holder::of(dir.path()).expect("the lock can be read"), Holder::Nobody);
    }

    fn pid_of(child: &Child) -> Pid {
        Pid::from_raw(child.id().try_into().expect("it fits"))
    }

    #[test]
    fn a_process_has_ended_also_before_it_is_reaped() {
        let mut child = Command::new("cat").stdin(Stdio::piped()).spawn().expect("cat starts");
        let daemon = Daemon { pid: pid_of(&child), listen: None };
        assert!(!daemon.has_ended());

        drop(child.stdin.take());
        let exited = WaitPidFlag::WEXITED | WaitPidFlag::WNOWAIT;
        waitid(Id::Pid(daemon.pid), exited).expect("cat exits");
        assert!(daemon.has_ended());
        child.wait().expect("it is reaped");
    }

    #[test]
    fn another_command_is_no_daemon_whatever_the_file_says() {
        let dir = tempfile::tempdir().expect("a folder is created");
        let who = format!("vsd, process {}, listening on 127.0.0.1:7400", std::process::id());
        let _held = lock(dir.path(), &who).expect("it is locked");

        assert_eq!(Holder::of(dir.path()).expect("the lock can be read"), Holder::Other(who));
    }
}
