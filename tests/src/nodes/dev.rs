//! A cluster that `vsd dev` runs.

use std::{
    fs::{self, File},
    io::{BufRead, BufReader},
    process::{Child, Stdio},
    thread,
    time::{Duration, Instant},
};

use nix::{
    sys::signal::{Signal, kill},
    unistd::Pid,
};
use tempfile::TempDir;

use super::timing::Timing;
use crate::{claim::free_ports, program, tools::Tools, wait::POLL};

/// Attempts to start, in case another process takes a port first.
const ATTEMPTS: usize = 10;
/// How long it may take to stop its nodes.
const STOP_TIMEOUT: Duration = Duration::from_secs(60);

/// A running `vsd dev`; stopped with its nodes when dropped.
#[derive(Debug)]
pub struct Dev {
    child: Child,
    tools: Tools,
    root: TempDir,
}

impl Dev {
    /// Starts it with so many nodes, and waits until it is ready.
    #[must_use]
    pub fn start(nodes: u16) -> Self {
        Self::start_with_timing(nodes, Timing::Short)
    }

    #[must_use]
    pub fn start_with_timing(nodes: u16, timing: Timing) -> Self {
        let root = TempDir::with_prefix("vs-test-").expect("a temporary folder is created");
        let home = root.path().join("home");
        fs::create_dir(&home).expect("the folder is created");

        for _ in 0..ATTEMPTS {
            let mut command = program::bare(program::path("vsd"));
            let port = free_ports(nodes).to_string();
            command.args(["dev", "--nodes", &nodes.to_string(), "--port", &port]);
            command.arg("--dir").arg(root.path().join("library"));
            timing.apply_to(&mut command);
            let log = File::create(root.path().join("log")).expect("the log is created");
            command.env("HOME", &home).stdin(Stdio::null()).stdout(Stdio::piped()).stderr(log);

            let mut child = command.spawn().expect("vsd starts");
            let mut line = String::new();
            let _ = BufReader::new(child.stdout.take().expect("standard output is a pipe"))
                .read_line(&mut line);
            if let Some(addr) = line.strip_prefix("ready ") {
                let tools = Tools::new(&home, addr.trim().to_owned());
                return Self { child, tools, root };
            }
            let _ = child.wait();
        }

        panic!(
            "vsd dev does not start: {}",
            fs::read_to_string(root.path().join("log")).unwrap_or_default()
        );
    }

    /// The client programs with its first node as endpoint.
    #[must_use]
    pub fn tools(&self) -> &Tools {
        &self.tools
    }

    #[must_use]
    pub fn pid(&self) -> u32 {
        self.child.id()
    }

    /// Returns the log of `vsd dev`, including the logs of its nodes.
    #[must_use]
    pub fn log(&self) -> String {
        fs::read_to_string(self.root.path().join("log")).unwrap_or_default()
    }
}

impl Drop for Dev {
    fn drop(&mut self) {
        let pid = Pid::from_raw(i32::try_from(self.child.id()).expect("a process id fits"));
        let _ = kill(pid, Signal::SIGTERM);
        let began = Instant::now();
        while matches!(self.child.try_wait(), Ok(None)) && began.elapsed() < STOP_TIMEOUT {
            thread::sleep(POLL);
        }
        let _ = self.child.kill();
        let _ = self.child.wait();
        if thread::panicking() {
            eprintln!("--- log of vsd dev\n{}", self.log());
        }
    }
}
