//! Processes as `/proc` shows them.

use std::{collections::HashMap, fs, iter, path::PathBuf};

use nix::{
    sys::signal::{Signal, kill},
    unistd::Pid,
};

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Process {
    pub pid: u32,
    pub parent: u32,
    pub name: String,
    /// `Z` is a zombie.
    pub state: char,
}

/// The children of a process, their children, and so on.
#[must_use]
pub fn descendants(of: u32) -> Vec<Process> {
    let mut children: HashMap<u32, Vec<Process>> = HashMap::new();
    for process in all() {
        children.entry(process.parent).or_default().push(process);
    }
    let mut found = Vec::new();
    let mut pending = vec![of];
    while let Some(pid) = pending.pop() {
        for process in children.remove(&pid).unwrap_or_default() {
            pending.push(process.pid);
            found.push(process);
        }
    }
    found
}

/// Lists the command lines of a process and its descendants, and where in the kernel each of their
/// threads waits. A hang is often too rare to repeat under a debugger.
#[must_use]
pub fn describe_threads(of: u32) -> String {
    let read = |path: PathBuf| fs::read_to_string(path).unwrap_or_default().replace('\0', " ");

    let mut lines = Vec::new();
    for pid in iter::once(of).chain(descendants(of).iter().map(|process| process.pid)) {
        let folder = PathBuf::from(format!("/proc/{pid}"));
        lines.push(format!("{pid}: {}", read(folder.join("cmdline"))));
        for thread in fs::read_dir(folder.join("task")).into_iter().flatten().flatten() {
            let name = read(thread.path().join("comm"));
            lines.push(format!("  {} in {}", name.trim_end(), read(thread.path().join("wchan"))));
        }
    }
    lines.join("\n")
}

fn all() -> Vec<Process> {
    let entries = fs::read_dir("/proc").expect("/proc is mounted");
    entries.filter_map(|entry| read(entry.ok()?.file_name().to_str()?.parse().ok()?)).collect()
}

/// `None` when the process has ended meanwhile.
fn read(pid: u32) -> Option<Process> {
    let stat = fs::read_to_string(format!("/proc/{pid}/stat")).ok()?;
    let (head, rest) = stat.rsplit_once(") ")?;
    let name = head.split_once('(')?.1.to_owned();
    let mut fields = rest.split(' ');
    let state = fields.next()?.chars().next()?;
    Some(Process { pid, parent: fields.next()?.parse().ok()?, name, state })
}

/// The most memory that a process has ever held, without its children.
#[must_use]
pub fn memory_peak_bytes(pid: u32) -> u64 {
    let status = fs::read_to_string(format!("/proc/{pid}/status")).expect("the process runs");
    let line =
        status.lines().find_map(|line| line.strip_prefix("VmHWM:")).expect("the status has a peak");
    line.trim().trim_end_matches(" kB").parse::<u64>().expect("the peak is a number") * 1024
}

/// Sends a signal to a process, which must exist.
pub fn signal(pid: u32, signal: Signal) {
    kill(Pid::from_raw(i32::try_from(pid).expect("a process id fits")), signal)
        .expect("the process gets the signal");
}
