//! A node of `vsd dev` as a process, which a lab can kill or freeze for a while.
//!
//! Invariants:
//! - Only a node that a lab killed restarts by itself. A node killed by hand stays down until it is revived.
//! - A fault ends when its time is over, and at the latest when the cluster stops.

use std::{
    net::{SocketAddr, TcpListener},
    os::unix::process::CommandExt,
    path::PathBuf,
    process::{Child, Command, Stdio},
    time::{Duration, Instant},
};

use nix::{
    sys::signal::{Signal, kill},
    unistd::Pid,
};
use vs_core::error::{ErrorCode, Failure};
use vs_wire::v1::{self, Blow};

/// How long a node may take to stop before it is killed.
const STOP_TIMEOUT: Duration = Duration::from_secs(30);
/// How soon it is checked again whether the port of a killed node is free.
const PORT_POLL: Duration = Duration::from_millis(100);

/// A node and its process, when there is one.
#[derive(Debug)]
pub(crate) struct DevNode {
    pub(crate) addr: String,
    pub(crate) dir: PathBuf,
    /// The nodes that it joins through. Empty for the node that begins the cluster.
    seeds: Vec<String>,
    supervisor: SocketAddr,
    child: Option<Child>,
    /// The fault that a lab injected, and when it ends.
    active_fault: Option<(Blow, Instant)>,
    starts: u32,
    /// The exit status of the process, if it ended by itself.
    ended: Option<String>,
}

impl DevNode {
    /// A node that was not started yet.
    pub(crate) fn new(
        addr: String,
        dir: PathBuf,
        seeds: Vec<String>,
        supervisor: SocketAddr,
    ) -> Self {
        Self {
            addr,
            dir,
            seeds,
            supervisor,
            child: None,
            active_fault: None,
            starts: 0,
            ended: None,
        }
    }

    /// Starts the node's `vsd serve` process.
    pub(crate) fn start(&mut self) -> Result<(), Failure> {
        let failed = |error: std::io::Error| {
            Failure::new(ErrorCode::Internal, "cannot start vsd").because(error)
        };

        // this very program, even if its file has been replaced
        let mut command = Command::new("/proc/self/exe");
        // under its usual name, for `ps` and `pkill -f`
        command.arg0("vsd");
        command
            .args(["serve", "--listen", &self.addr, "--data-dir"])
            .arg(&self.dir)
            .stdin(Stdio::null());
        command.args(["--dev-faults", &self.supervisor.to_string()]);
        if self.seeds.is_empty() {
            command.arg("--bootstrap");
        } else {
            command.args(["--join", &self.seeds.join(",")]);
        }
        // in its own group, so that Ctrl-C reaches only this process, which stops the nodes in
        // order
        command.process_group(0);
        if std::env::var_os("VSD_LOG_LEVEL").is_none() {
            command.env("VSD_LOG_LEVEL", "warn");
        }

        self.child = Some(command.spawn().map_err(failed)?);
        self.starts += 1;
        Ok(())
    }

    pub(crate) fn pid(&self) -> Option<u32> {
        self.child.as_ref().map(Child::id)
    }

    /// Whether the process runs, but has not been admitted yet, and so has no metadata.
    pub(crate) fn is_joining(&self) -> bool {
        self.child.is_some() && !self.dir.join("meta").join("raft").exists()
    }

    /// The exit status of the process, if it has ended since the last call.
    pub(crate) fn reap(&mut self) -> Option<String> {
        let status = self.child.as_mut()?.try_wait().ok()??.to_string();
        self.child = None;
        self.active_fault = None;
        self.ended = Some(status.clone());
        Some(status)
    }

    /// Whether the node is running, or will run again after an injected fault.
    pub(crate) fn is_expected(&self) -> bool {
        self.child.is_some() || self.active_fault.is_some()
    }

    /// Sends a signal to the process, if there still is one.
    pub(crate) fn signal(&self, signal: Signal) {
        if let Some(pid) = self.pid().and_then(|pid| i32::try_from(pid).ok()) {
            let _ = kill(Pid::from_raw(pid), signal);
        }
    }

    /// Kills or freezes the node for this long; a duration of 0 ends an earlier fault.
    pub(crate) fn inject_fault(&mut self, fault: Blow, duration: Duration) -> Result<(), Failure> {
        if !self.is_expected() {
            return Err(Failure::new(
                ErrorCode::Conflict,
                format!("{} exited unexpectedly", self.addr),
            ));
        }

        self.clear_fault()?;
        if self.child.is_none() {
            return Err(Failure::new(
                ErrorCode::Conflict,
                format!("{} is down, and its port is in use", self.addr),
            ));
        }
        if duration.is_zero() {
            return Ok(());
        }

        match fault {
            Blow::Unspecified => {
                return Err(Failure::new(ErrorCode::Invalid, "no fault specified"));
            }
            Blow::Kill => self.kill(),
            Blow::Freeze => self.signal(Signal::SIGSTOP),
        }
        self.active_fault = Some((fault, Instant::now() + duration));
        Ok(())
    }

    /// Makes the node run, however it has stopped.
    pub(crate) fn revive(&mut self) -> Result<(), Failure> {
        if self.is_expected() {
            return self.clear_fault();
        }
        self.ended = None;
        self.start()
    }

    /// Ends the fault if its time is over.
    pub(crate) fn clear_expired_fault(&mut self) -> Result<(), Failure> {
        match self.active_fault {
            Some((_, until)) if until <= Instant::now() => self.clear_fault(),
            _ => Ok(()),
        }
    }

    fn clear_fault(&mut self) -> Result<(), Failure> {
        match self.active_fault.take() {
            // a connection may have got its port meanwhile
            Some((Blow::Kill, _)) if TcpListener::bind(&self.addr).is_err() => {
                self.active_fault = Some((Blow::Kill, Instant::now() + PORT_POLL));
                Ok(())
            }
            Some((Blow::Kill, _)) => self.start(),
            Some(_) => {
                self.signal(Signal::SIGCONT);
                Ok(())
            }
            None => Ok(()),
        }
    }

    /// Kills the process and waits for it. It may have ended already.
    pub(crate) fn kill(&mut self) {
        if let Some(mut child) = self.child.take() {
            let _ = child.kill();
            let _ = child.wait();
        }
    }

    /// Asks it to stop for good.
    pub(crate) fn terminate(&mut self) {
        self.signal(Signal::SIGTERM);
        // a frozen process does not handle signals
        self.signal(Signal::SIGCONT);
        self.active_fault = None;
    }

    /// The state of the process, as labs list it.
    pub(crate) fn describe(&self) -> v1::NodeProcess {
        let state = match (&self.active_fault, &self.child) {
            (Some((Blow::Kill, _)), _) => "killed",
            (Some(_), _) => "frozen",
            (None, Some(_)) => "running",
            (None, None) => "ended",
        };
        v1::NodeProcess {
            addr: self.addr.clone(),
            state: state.to_owned(),
            pid: self.pid(),
            starts: self.starts,
            ended: self.ended.clone().unwrap_or_default(),
        }
    }
}

/// Receives the signal that ends the cluster.
pub(crate) type Signals = std::sync::mpsc::Receiver<Signal>;

/// Stops all nodes at once; those that take too long are killed.
pub(crate) fn stop_all(mut nodes: Vec<DevNode>) -> Result<(), Failure> {
    let started = Instant::now();
    nodes.iter_mut().for_each(DevNode::terminate);
    while started.elapsed() < STOP_TIMEOUT {
        for node in &mut nodes {
            node.reap();
        }
        nodes.retain(DevNode::is_expected);
        if nodes.is_empty() {
            return Ok(());
        }
        std::thread::sleep(Duration::from_millis(10));
    }

    nodes.iter_mut().for_each(DevNode::kill);
    Err(Failure::new(
        ErrorCode::Timeout,
        format!("{} nodes did not stop in time and were killed", nodes.len()),
    ))
}
