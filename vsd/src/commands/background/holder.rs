//! Finds the process that holds a data directory.
//!
//! The file `LOCK` names a process, but that may have died and its id been reused, or it may live in
//! another PID namespace. So the id counts only if the kernel confirms that this process has the lock.

use std::{fs, net::SocketAddr, os::unix::fs::MetadataExt, path::Path};

use nix::unistd::Pid;
use vs_core::error::{ErrorCode, Failure};
use vsd_cluster::join::data_dir::lock_read_only;

/// Who holds a data directory.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Holder {
    Nobody,
    Daemon(Daemon),
    /// Another command, or a daemon of another user, container or machine. The text is that of `LOCK`.
    Other(String),
}

/// A daemon that holds a data directory, and that this user can see.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Daemon {
    pub(super) pid: Pid,
    pub(super) listen: SocketAddr,
}

impl Holder {
    pub(super) fn of(data_dir: &Path) -> Result<Self, Failure> {
        let lock = data_dir.join("LOCK");
        let text = fs::read_to_string(&lock).unwrap_or_default().trim().to_owned();
        if let Some(daemon) = Daemon::parse(&text)
            && daemon.holds(data_dir)
        {
            return Ok(Self::Daemon(daemon));
        }

        match lock_read_only(data_dir) {
            Ok(_) => Ok(Self::Nobody),
            Err(failure) if failure.code == ErrorCode::Conflict => Ok(Self::Other(text)),
            Err(failure) => Err(failure),
        }
    }

    /// Returns the id of the daemon, if one holds the directory.
    pub(super) fn pid(&self) -> Option<Pid> {
        if let Self::Daemon(daemon) = self { Some(daemon.pid) } else { None }
    }
}

impl Daemon {
    /// Reads `vsd, process 42, listening on 127.0.0.1:7400`.
    fn parse(text: &str) -> Option<Self> {
        let (pid, listen) = text.strip_prefix("vsd, process ")?.split_once(", listening on ")?;

        // A signal to zero or to a negative id would reach a whole group of processes.
        let pid = pid.parse().ok().filter(|pid| *pid > 0)?;
        Some(Self { pid: Pid::from_raw(pid), listen: listen.parse().ok()? })
    }

    /// Whether `vsd start` has given the process this key and value.
    pub(super) fn has_setting(self, key: &str, value: &str) -> bool {
        let command_line =
            fs::read_to_string(format!("/proc/{}/cmdline", self.pid)).unwrap_or_default();
        command_line.split('\0').any(|word| word.split_once('=') == Some((key, value)))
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

/// The error for a directory whose holder is [`Holder::Other`].
pub(super) fn held_by_other(data_dir: &Path, holder: &str) -> Failure {
    Failure::new(ErrorCode::Conflict, format!("{} is in use", data_dir.display()))
        .because(format!("held by {holder}"))
        .because("this is another vsd command, or a daemon run by another user or in a container")
        .hint("wait for it to finish, or stop that process")
}

#[cfg(test)]
mod tests {
    use std::process::{Command, Stdio};

    use nix::sys::wait::{Id, WaitPidFlag, waitid};
    use vsd_cluster::join::data_dir::lock;

    use super::*;

    fn daemon_text(pid: u32) -> String {
        format!("vsd, process {pid}, listening on 127.0.0.1:7400")
    }

    #[test]
    fn a_daemon_counts_only_while_it_has_the_lock() {
        let dir = tempfile::tempdir().expect("a folder is created");
        let held = lock(dir.path(), &daemon_text(std::process::id())).expect("it is locked");
        assert_eq!(Holder::of(dir.path()).expect("the lock can be read").pid(), Some(Pid::this()));

        drop(held);
        assert_eq!(Holder::of(dir.path()).expect("the lock can be read"), Holder::Nobody);
    }

    #[test]
    fn a_process_has_ended_also_before_it_is_reaped() {
        let mut child = Command::new("cat").stdin(Stdio::piped()).spawn().expect("cat starts");
        let daemon = Daemon::parse(&daemon_text(child.id())).expect("the text is valid");
        assert!(!daemon.has_ended());

        drop(child.stdin.take());
        let exited = WaitPidFlag::WEXITED | WaitPidFlag::WNOWAIT;
        waitid(Id::Pid(daemon.pid), exited).expect("cat exits");
        assert!(daemon.has_ended());
        child.wait().expect("it is reaped");
    }

    #[test]
    fn an_id_from_another_namespace_is_not_trusted() {
        let dir = tempfile::tempdir().expect("a folder is created");
        let _held = lock(dir.path(), &daemon_text(std::os::unix::process::parent_id()))
            .expect("it is locked");

        assert!(matches!(Holder::of(dir.path()).expect("the lock can be read"), Holder::Other(_)));
    }
}
