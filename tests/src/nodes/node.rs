//! One `vsd serve` in a temporary folder, over any number of starts and kills.

use std::{
    collections::BTreeMap,
    fs::{self, OpenOptions},
    io::Write,
    net::Ipv4Addr,
    path::{Path, PathBuf},
    process::{Child, Command, Stdio},
    thread,
    time::Instant,
};

use nix::{
    sys::signal::{Signal, kill},
    unistd::Pid,
};
use tempfile::TempDir;

use super::timing::{Timing, slow_down_heartbeats};
use crate::{
    claim::free_port,
    http,
    process::{Process, descendants, memory_peak_bytes},
    program::{self, code_of},
    proxy::Proxy,
    raft_trace::{NEW_NODE, STARTED, TARGET},
    tools::Tools,
    wait::{POLL, TIMEOUT, poll_slowly, wait_for, wait_for_none},
};

/// Attempts to start a node, in case another process takes its port first.
const ATTEMPTS: usize = 5;
/// Lines of a node's log that are printed when a test fails.
const LOG_LINES_SHOWN: usize = 40;

/// What a node does when it has no data directory.
#[derive(Clone, Debug)]
pub enum FirstStart {
    /// Creates a cluster.
    Bootstrap,
    /// Joins the cluster of the node at this address.
    Join(String),
    /// Ends with an error, as the systemd unit does.
    Refuse,
}

/// A node with its data directory, its log, and a home folder for client programs. Killed when
/// dropped.
#[derive(Debug)]
pub struct Node {
    folder: PathBuf,
    first_start: FirstStart,
    tools: Tools,
    settings: Vec<String>,
    /// A command that runs `vsd`; empty if it runs directly.
    wrapper: Vec<String>,
    program: PathBuf,
    timing: Timing,
    child: Option<Child>,
    /// Removed when dropped; `None` if the folder belongs to somebody else.
    _root: Option<TempDir>,
}

impl Node {
    /// Creates a cluster of one node with these `key=value` settings, and waits until it is ready.
    #[must_use]
    pub fn start(settings: &[&str]) -> Self {
        let root = TempDir::with_prefix("vs-test-").expect("a temporary folder is created");
        let mut node =
            Self::in_folder(root.path().to_owned(), Some(root), FirstStart::Bootstrap, settings);
        node.start_at(Ipv4Addr::LOCALHOST, |_| ());
        node
    }

    /// [`start`](Self::start) with so many [data disks](super::data_disks).
    #[must_use]
    pub fn start_with_disks(count: usize, settings: &[&str]) -> Self {
        let root = TempDir::with_prefix("vs-test-").expect("a temporary folder is created");
        let mut node =
            Self::in_folder(root.path().to_owned(), Some(root), FirstStart::Bootstrap, settings);
        super::data_disks::use_disks(&mut node, 0..count);
        node.start_at(Ipv4Addr::LOCALHOST, |_| ());
        node
    }

    /// [`start`](Self::start) with a proxy that the node advertises, and tools that use it.
    #[must_use]
    pub fn start_behind_proxy() -> (Self, Proxy, Tools) {
        let proxy = Proxy::new();
        let node = Self::start(&[&format!("node.advertise={}", proxy.addr())]);
        proxy.set_target(node.addr());
        let tools = node.tools().at(proxy.addr());
        (node, proxy, tools)
    }

    /// A node in this folder that is not started yet.
    pub(super) fn new(folder: PathBuf, first_start: FirstStart, settings: &[&str]) -> Self {
        Self::in_folder(folder, None, first_start, settings)
    }

    /// A node in this folder that is not started yet and will listen at this address.
    #[must_use]
    pub fn at(folder: PathBuf, addr: &str) -> Self {
        let mut node = Self::new(folder, FirstStart::Bootstrap, &[]);
        node.tools = node.tools.at(addr);
        node
    }

    fn in_folder(
        folder: PathBuf,
        root: Option<TempDir>,
        first_start: FirstStart,
        settings: &[&str],
    ) -> Self {
        for part in ["home", "tmp", "work"] {
            fs::create_dir_all(folder.join(part)).expect("the folder is created");
        }
        let settings = settings.iter().map(|setting| (*setting).to_owned()).collect();
        let tools = Tools::new(&folder.join("home"), String::new());
        Self {
            folder,
            first_start,
            tools,
            settings,
            wrapper: Vec::new(),
            program: program::path("vsd"),
            timing: Timing::Short,
            child: None,
            _root: root,
        }
    }

    /// Starts it for the first time, at a free port of this address. `on_addr` gets the address
    /// before the node is ready.
    pub(super) fn start_at(&mut self, ip: Ipv4Addr, mut on_addr: impl FnMut(&str)) {
        for _ in 0..ATTEMPTS {
            let addr = format!("{ip}:{}", free_port());
            on_addr(&addr);
            self.tools = self.tools.at(&addr);
            self.launch();
            if self.becomes_ready() {
                return;
            }
            self.child = None;
            assert!(self.log().contains("cannot listen"), "the node does not start");
        }
        panic!("no port is free");
    }

    /// Changes what it does when it has no data directory.
    pub fn set_first_start(&mut self, first_start: FirstStart) {
        self.first_start = first_start;
    }

    /// Kills it and removes its data directory: the next start creates a new node.
    pub fn wipe(&mut self) {
        self.kill();
        fs::remove_dir_all(self.data_dir()).expect("the data directory is removed");
    }

    /// Removes every chunk of a stopped node, as when a new disk replaces a lost one.
    pub fn delete_chunks(&self) {
        let folder = self.data_dir().join("chunks");
        fs::remove_dir_all(&folder)
            .and_then(|()| fs::create_dir(&folder))
            .expect("the folder is emptied");
        fs::write(folder.join("dir.new"), "").expect("the folder is marked as new");
    }

    /// Adds a `key=value` setting for the next start.
    pub fn add_setting(&mut self, setting: &str) {
        self.settings.push(setting.to_owned());
    }

    /// Changes its long waits from the next start on.
    pub fn set_timing(&mut self, timing: Timing) {
        self.timing = timing;
    }

    /// Whether its roles allow it to vote.
    pub(super) fn keeps_metadata(&self) -> bool {
        let mut roles =
            self.settings.iter().filter_map(|setting| setting.strip_prefix("node.roles="));
        roles.next_back().is_none_or(|roles| roles.contains("metadata"))
    }

    /// Every value of `/metrics`, by name and labels.
    #[must_use]
    pub fn metrics(&self) -> BTreeMap<String, f64> {
        let text = http::get(self.addr(), "/metrics").expect("the node answers").body;
        let text = String::from_utf8(text).expect("metrics are text");
        let metric = |line: &str| {
            let (name, value) = line.rsplit_once(' ').expect("a metric has a name and a value");
            (name.to_owned(), value.parse().expect("the value is a number"))
        };
        text.lines().filter(|line| !line.starts_with('#')).map(metric).collect()
    }

    /// Waits until it has this metric, with a value that is right.
    #[track_caller]
    pub fn await_metric(&self, name: &str, is_right: impl Fn(f64) -> bool) {
        poll_slowly(name, || {
            self.metrics().get(name).is_some_and(|value| is_right(*value)).then_some(())
        });
    }

    /// Runs `vsd` by this command from the next start on.
    pub fn run_by(&mut self, command: &[&str]) {
        self.wrapper = command.iter().map(|part| (*part).to_owned()).collect();
    }

    /// The client programs with this node as endpoint.
    #[must_use]
    pub fn tools(&self) -> &Tools {
        &self.tools
    }

    #[must_use]
    pub fn addr(&self) -> &str {
        self.tools.endpoint()
    }

    #[must_use]
    pub fn data_dir(&self) -> PathBuf {
        self.folder.join("library")
    }

    /// A folder for files of the test.
    #[must_use]
    pub fn work_dir(&self) -> PathBuf {
        self.folder.join("work")
    }

    /// The `vsd serve` command that starts this node.
    #[must_use]
    pub fn command(&self) -> Command {
        match &self.first_start {
            FirstStart::Bootstrap => self.vsd_command(&["serve", "--bootstrap"]),
            FirstStart::Join(addr) => self.vsd_command(&["serve", "--join", addr]),
            FirstStart::Refuse => self.vsd_command(&["serve"]),
        }
    }

    /// Runs `vsd` with these arguments and the configuration of this node, until it ends.
    pub fn vsd(&self, args: &[&str]) -> program::Output {
        program::run(&mut self.vsd_command(args))
    }

    /// Runs `vsd recover --from-disks` with these flags and the settings of this node.
    pub fn recover(&self, flags: &[&str]) -> program::Output {
        let mut args = [&["recover", "--from-disks"], flags].concat();
        args.extend(self.settings.iter().flat_map(|setting| ["--set", setting]));
        program::vsd(&args, &self.data_dir())
    }

    /// Runs another build of `vsd` from the next start on.
    pub fn set_program(&mut self, program: PathBuf) {
        self.program = program;
    }

    #[must_use]
    pub fn vsd_command(&self, args: &[&str]) -> Command {
        let mut line = self.wrapper.iter().map(PathBuf::from).chain([self.program.clone()]);
        let mut command = program::bare(line.next().expect("the line has a program"));
        command
            .args(line)
            .args(args)
            .args(["--listen", self.addr(), "--data-dir"])
            .arg(self.data_dir());
        command.env("XDG_STATE_HOME", self.folder.join("home/state"));
        command.args(self.settings.iter().flat_map(|setting| ["--set", setting]));
        command.env("HOME", self.folder.join("home")).env("TMPDIR", self.folder.join("tmp"));
        self.timing.apply_to(&mut command);
        if self.program == program::path("vsd") {
            // No test may depend on the time of day.
            command.env("VSD_STORAGE_SCRUB_HOURS", "00:00-24:00");
        }
        if !self.has_standard_elections() {
            slow_down_heartbeats(&mut command);
        }
        command
    }

    fn has_standard_elections(&self) -> bool {
        let is_earlier_build = self.program != program::path("vsd");
        self.timing.has_standard_elections() || is_earlier_build
    }

    /// Starts the process without waiting until it is ready.
    pub fn launch(&mut self) {
        assert!(self.child.is_none(), "the node runs already");
        let log = OpenOptions::new().create(true).append(true).open(self.log_path());
        let mut log = log.expect("the log can be written");
        let suffix = if self.data_dir().exists() { "" } else { NEW_NODE };
        log.write_all(format!("\n{STARTED}{suffix}\n").as_bytes()).expect("the log can be written");
        let child = self.command().stdin(Stdio::null()).stdout(Stdio::null()).stderr(log).spawn();
        self.child = Some(child.expect("vsd starts"));
    }

    /// Waits until it is ready, or has ended.
    fn becomes_ready(&mut self) -> bool {
        let addr = self.addr().to_owned();
        let child = self.child.as_mut().expect("the node was started");
        wait_for("the node to be ready", || match child.try_wait() {
            Ok(Some(_)) => Some(false),
            _ => http::get(&addr, "/readyz")
                .is_some_and(|answer| answer.status == 200)
                .then_some(true),
        })
    }

    pub fn await_ready(&mut self) {
        if !self.becomes_ready() {
            // A signal leaves nothing in the log.
            let status = self.child.as_mut().and_then(|child| child.wait().ok());
            panic!("the node at {} ended with {status:?} instead of becoming ready", self.addr());
        }
    }

    /// Starts it after it was killed or stopped, and waits until it is ready.
    pub fn restart(&mut self) {
        self.launch();
        self.await_ready();
    }

    /// Starts it, and waits until it is ready.
    ///
    /// # Errors
    /// When it ends instead. The error is what it has printed.
    pub fn try_restart(&mut self) -> Result<(), String> {
        self.launch();
        if self.becomes_ready() { Ok(()) } else { Err(self.await_exit()) }
    }

    /// Waits until it fails by itself, and returns what it has printed since its last start.
    pub fn await_exit(&mut self) -> String {
        let child = self.child.as_mut().expect("the node was started");
        let status = wait_for("the node to end", || child.try_wait().ok().flatten());
        assert!(!status.success(), "the node has ended without an error");

        self.child = None;
        self.log().rsplit(STARTED).next().unwrap_or_default().to_owned()
    }

    /// Runs a line in a shell on this node's machine.
    pub fn shell(&self, line: &str) -> program::Output {
        let mut command = self.tools.shell_command(line);
        program::run(command.env("XDG_STATE_HOME", self.folder.join("home/state")))
    }

    #[must_use]
    pub fn pid(&self) -> u32 {
        self.child.as_ref().expect("the node runs").id()
    }

    /// Kills it and its child processes with SIGKILL.
    pub fn kill(&mut self) {
        let Some(mut child) = self.child.take() else { return };
        let started = descendants(child.id());
        let _ = child.kill();
        let _ = child.wait();
        for process in started {
            let _ = kill(pid(process.pid), Signal::SIGKILL);
        }
    }

    /// Sends a signal that stops it, and returns its exit status.
    pub fn stop(&mut self, signal: Signal) -> i32 {
        let mut child = self.child.take().expect("the node runs");
        kill(pid(child.id()), signal).expect("the node gets the signal");
        let started = Instant::now();
        loop {
            if let Ok(Some(status)) = child.try_wait() {
                return code_of(status);
            }
            if started.elapsed() > TIMEOUT {
                let _ = child.kill();
                let _ = child.wait();
                panic!("the node does not stop");
            }
            thread::sleep(POLL);
        }
    }

    /// Sends a signal that does not end it.
    pub fn signal(&self, signal: Signal) {
        kill(pid(self.pid()), signal).expect("the node gets the signal");
    }

    /// Whether it was started, and not killed or stopped since.
    #[must_use]
    pub fn is_started(&self) -> bool {
        self.child.is_some()
    }

    /// Requires that it has not ended by itself.
    #[track_caller]
    pub fn assert_alive(&mut self) {
        let child = self.child.as_mut().expect("the node was started");
        assert!(matches!(child.try_wait(), Ok(None)), "the node has ended by itself");
    }

    /// Returns the node's descendant processes, including those that it has not reaped.
    #[must_use]
    pub fn children(&self) -> Vec<Process> {
        descendants(self.pid())
    }

    /// The most memory that it ever held, without child processes.
    #[must_use]
    pub fn memory_peak_bytes(&self) -> u64 {
        memory_peak_bytes(self.pid())
    }

    /// Returns the node's log across all restarts.
    #[must_use]
    pub fn log(&self) -> String {
        let bytes = fs::read(self.log_path()).unwrap_or_default();
        String::from_utf8_lossy(&bytes).into_owned()
    }

    fn log_path(&self) -> PathBuf {
        self.folder.join("vsd.log")
    }

    /// Bytes of uploads in the spool.
    #[must_use]
    pub fn spool_bytes(&self) -> u64 {
        let files = files_below(&self.data_dir().join("spool"));
        files.iter().filter_map(|path| Some(fs::metadata(path).ok()?.len())).sum()
    }

    /// Waits until uploads leave nothing behind: no file in the spool, no temporary file, no child
    /// process.
    pub fn await_clean(&self) {
        wait_for_none(|| {
            let mut files = files_below(&self.data_dir().join("spool"));
            files.extend(files_below(&self.folder.join("tmp")));
            files
        });
        wait_for_none(|| self.children());
    }
}

impl Drop for Node {
    fn drop(&mut self) {
        self.kill();
        if thread::panicking() {
            let log = self.log();
            let lines: Vec<_> = log.lines().filter(|line| !line.contains(TARGET)).collect();
            let tail = &lines[lines.len().saturating_sub(LOG_LINES_SHOWN)..];
            eprintln!("--- end of the log of the node at {}\n{}", self.addr(), tail.join("\n"));
        }
    }
}

fn pid(pid: u32) -> Pid {
    Pid::from_raw(i32::try_from(pid).expect("a process id fits"))
}

/// Every file in a folder and the folders in it.
#[must_use]
pub fn files_below(folder: &Path) -> Vec<PathBuf> {
    let mut files = Vec::new();
    let mut folders = vec![folder.to_owned()];
    while let Some(folder) = folders.pop() {
        for entry in fs::read_dir(folder).into_iter().flatten().flatten() {
            if entry.file_type().is_ok_and(|kind| kind.is_dir()) {
                folders.push(entry.path());
            } else {
                files.push(entry.path());
            }
        }
    }
    files
}
