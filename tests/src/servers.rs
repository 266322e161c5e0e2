//! Outside servers and their clients, which `.dev/servers.sh` installs.

use std::{
    fs::{self, File},
    net::TcpStream,
    os::unix::process::CommandExt,
    path::Path,
    process::{Child, Command, Stdio},
};

use nix::{
    sys::signal::{Signal, killpg},
    unistd::Pid,
};
use tempfile::TempDir;

use crate::{claim::free_ports, repo, wait::wait_for};

/// `.dev/servers.sh` with these arguments, in the root of the repository.
#[must_use]
pub fn script(args: &[&str]) -> Command {
    let mut command = Command::new(repo::root().join(".dev/servers.sh"));
    command.args(args).current_dir(repo::root());
    command
}

/// A server with a folder of its own. It is killed with all its processes when this is dropped.
#[derive(Debug)]
pub struct OutsideServer {
    name: &'static str,
    /// The first of its eight ports.
    pub port: u16,
    data: TempDir,
    child: Option<Child>,
}

impl OutsideServer {
    /// Prepares the server that has this name in the script, without starting it.
    #[must_use]
    pub fn new(name: &'static str) -> Self {
        let data = TempDir::with_prefix("vs-server-").expect("a folder is made");
        Self { name, port: free_ports(8), data, child: None }
    }

    #[must_use]
    pub fn data_dir(&self) -> &Path {
        self.data.path()
    }

    /// Starts it, and waits until it listens.
    pub fn start(&mut self) {
        let log_path = self.data_dir().join("output");
        let log = File::create(&log_path).expect("the log is made");
        let mut command = script(&[self.name]);
        command.arg(self.data_dir()).arg(self.port.to_string()).process_group(0);
        command.stdin(Stdio::null()).stderr(log.try_clone().expect("it is open")).stdout(log);
        let child = self.child.insert(command.spawn().expect("the script starts"));

        wait_for(self.name, || {
            let has_ended = child.try_wait().expect("it is a child").is_some();
            assert!(!has_ended, "{}", fs::read_to_string(&log_path).unwrap_or_default());

            // The mock of Kafka chooses its port itself.
            if let Ok(chosen) = fs::read_to_string(self.data.path().join("port")) {
                self.port = chosen.parse().ok()?;
            }
            TcpStream::connect(("127.0.0.1", self.port)).ok()
        });
    }

    pub fn signal(&self, signal: Signal) {
        if let Some(child) = &self.child {
            let _ = killpg(Pid::from_raw(child.id().cast_signed()), signal);
        }
    }

    pub fn kill(&mut self) {
        self.signal(Signal::SIGKILL);
        if let Some(mut child) = self.child.take() {
            child.wait().expect("it is a child");
        }
    }
}

impl Drop for OutsideServer {
    fn drop(&mut self) {
        self.kill();
    }
}
