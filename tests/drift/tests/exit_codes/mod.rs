//! Exit code 0 means that the work is complete, whatever happens to the output, the process or the node.

mod table;

use std::{
    fs::{self, File},
    io,
    process::{Child, Stdio},
    sync::Mutex,
    thread,
    time::{Duration, Instant},
};

use nix::{
    sys::signal::{Signal, kill},
    unistd::Pid,
};
use vs_core::sync::lock;
use vs_tests::{
    Node, Output, Proxy, Tools,
    media::{Clip, numbered},
    program::{self, code_of},
};

use table::{FUNCTIONS, ONE_STEP, PRINT, Promise, RUN_PROGRAMS, WORK, Work};

/// The commands mostly wait, so several are tried at a time, each with a node of its own.
const NODES: usize = 3;
const POLL_INTERVAL: Duration = Duration::from_millis(2);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Fault {
    None,
    ClosedStdout,
    ClosedStderr,
    /// Standard output is on a full disk.
    FullStdout,
    /// No file can grow beyond 1 KiB.
    FullDisk,
    /// It arrives halfway through the work.
    Signal(Signal),
    /// The node stops answering at this percentage of the work.
    NodeDies {
        at_percent: u64,
    },
    /// All connections break halfway through the work, and the node is back at once.
    NodeRestarts,
}

const FAULTS: [Fault; 10] = [
    Fault::ClosedStdout,
    Fault::ClosedStderr,
    Fault::FullStdout,
    Fault::FullDisk,
    Fault::Signal(Signal::SIGHUP),
    Fault::Signal(Signal::SIGINT),
    Fault::Signal(Signal::SIGTERM),
    Fault::NodeRestarts,
    Fault::NodeDies { at_percent: 50 },
    Fault::NodeDies { at_percent: 85 },
];

impl Fault {
    /// Whether the command has to finish as if nothing had happened.
    fn is_harmless(self) -> bool {
        matches!(self, Self::None | Self::ClosedStdout | Self::ClosedStderr)
    }
}

/// How long a run without faults is, which tells where its middle is.
#[derive(Clone, Copy, Debug, Default)]
struct Length {
    answered_bytes: u64,
    time: Duration,
}

/// A library in which one command is run again and again.
struct Bench<'a> {
    work: &'a Work,
    node: Node,
    proxy: Proxy,
    tools: Tools,
    runs: u32,
    length: Length,
}

impl<'a> Bench<'a> {
    fn new(work: &'a Work) -> Self {
        let (node, proxy, tools) = Node::start_behind_proxy();
        let videos = tools.home().join("videos");
        fs::create_dir_all(&videos).expect("the folder is made");
        for (number, title) in (1..).zip(["A", "B", "C"]) {
            let clip = numbered(Clip::Tiny, number, &node.work_dir());
            fs::copy(clip, videos.join(title).with_extension("mp4")).expect("the clip is copied");
        }

        let bench = Self { work, node, proxy, tools, runs: 0, length: Length::default() };
        bench.script("touch -d 2020-01-01 videos/*; vsctl upload -r videos").ok();
        bench.script(work.setup).ok();
        bench
    }

    fn command(&self, script: &str) -> std::process::Command {
        let mut command = self.tools.shell_command(&format!("{FUNCTIONS}\nset -e\n{script}"));
        command.env("VSCTL_ENDPOINT", self.tools.endpoint());
        command.env("N", self.runs.to_string()).env("DATA_DIR", self.node.data_dir());
        command
    }

    fn script(&self, script: &str) -> Output {
        program::run(&mut self.command(script))
    }

    /// Runs the command under a fault, and describes the promise that it has broken, if any.
    fn try_fault(&mut self, fault: Fault) -> Option<String> {
        self.runs += 1;
        self.script(self.work.reset).ok();
        let code = self.run(fault);

        let true_code = match self.work.promise {
            Promise::Done(_) => 0,
            Promise::Verdict(code) => code,
        };
        let broken = match self.work.promise {
            _ if fault.is_harmless() && code != true_code => format!("instead of {true_code}"),
            _ if code != 0 => return None,
            Promise::Verdict(_) => "although there is damage".to_owned(),
            Promise::Done(check) => match self.script(check) {
                Output { code: 0, .. } => return None,
                Output { err, .. } => format!("although its work is not complete: {err}"),
            },
        };

        let output = fs::read_to_string(self.tools.home().join("output")).unwrap_or_default();
        Some(format!(
            "{} exits with {code} under {fault:?}, {broken}\n{output}",
            self.work.names[0]
        ))
    }

    /// Returns the exit code.
    fn run(&mut self, fault: Fault) -> i32 {
        let answered_before = self.proxy.answered();
        let middle = self.length.answered_bytes / 2;
        match fault {
            Fault::Signal(_) => self.proxy.freeze_after(middle),
            Fault::NodeRestarts => self.proxy.cut_after(middle),
            Fault::NodeDies { at_percent } => {
                self.proxy.cut_after(self.length.answered_bytes * at_percent / 100);
            }
            _ => {}
        }

        let started = Instant::now();
        let mut child = self.spawn(fault);
        if let Fault::Signal(_) | Fault::NodeRestarts = fault {
            if self.await_middle(&mut child, started)
                && let Fault::Signal(signal) = fault
            {
                let pid = Pid::from_raw(child.id().try_into().expect("it is a process id"));
                kill(pid, signal).expect("the signal is sent");
            }
            self.proxy.restore();
        }
        let code = code_of(child.wait().expect("it has started"));
        self.proxy.restore();

        if fault == Fault::None {
            let answered_bytes = self.proxy.answered() - answered_before;
            self.length = Length { answered_bytes, time: started.elapsed() };
        }
        code
    }

    fn spawn(&self, fault: Fault) -> Child {
        let prefix = match fault {
            Fault::FullDisk => "trap '' XFSZ; ulimit -f 1",
            // An upload would wait a minute for the node.
            Fault::NodeDies { .. } => "export VSCTL_TIMEOUT=2s",
            _ => "",
        };
        let Work { names, arguments, .. } = self.work;
        let mut command = self.command(&format!("{prefix}\nexec vsctl {} {arguments}", names[0]));

        let output = File::create(self.tools.home().join("output")).expect("the file is created");
        command.stdin(Stdio::null()).stdout(Stdio::null()).stderr(output);
        match fault {
            Fault::ClosedStdout => command.stdout(closed_pipe()),
            Fault::ClosedStderr => command.stderr(closed_pipe()),
            Fault::FullStdout => command.stdout(File::create("/dev/full").expect("Linux has it")),
            _ => &mut command,
        };
        command.spawn().expect("bash starts")
    }

    /// Waits until half of the work is done. Returns false if the command has ended before that.
    fn await_middle(&self, child: &mut Child, started: Instant) -> bool {
        let uses_node = self.length.answered_bytes > 0;
        while child.try_wait().expect("it has started").is_none() {
            let is_halfway = if uses_node {
                self.proxy.is_cut()
            } else {
                started.elapsed() >= self.length.time / 2
            };
            if is_halfway {
                return true;
            }
            thread::sleep(POLL_INTERVAL);
        }
        false
    }
}

fn closed_pipe() -> io::PipeWriter {
    let (_, writer) = io::pipe().expect("the pipe is created");
    writer
}

/// Returns the promises that a command breaks.
fn try_faults(work: &Work) -> Vec<String> {
    let mut bench = Bench::new(work);
    if let Some(broken) = bench.try_fault(Fault::None) {
        return vec![broken];
    }

    // A check that holds before the work would prove nothing.
    if let Promise::Done(check) = work.promise {
        bench.runs += 1;
        bench.script(work.reset).ok();
        assert_ne!(bench.script(check).code, 0, "the check of {:?} always holds", work.names);
    }
    FAULTS.into_iter().filter_map(|fault| bench.try_fault(fault)).collect()
}

#[test]
fn exit_code_0_means_that_the_work_is_complete() {
    let queue = Mutex::new(WORK.iter());
    let next_work = || lock(&queue).next();
    let broken = Mutex::new(Vec::new());

    thread::scope(|scope| {
        for _ in 0..NODES {
            scope.spawn(|| {
                while let Some(work) = next_work() {
                    let found = try_faults(work);
                    lock(&broken).extend(found);
                }
            });
        }
    });

    let broken = lock(&broken);
    assert!(broken.is_empty(), "{}", broken.join("\n"));
}

/// Adds the names of all commands that can be run, such as `video rm`.
fn collect_names(command: &clap::Command, prefix: &str, names: &mut Vec<String>) {
    for subcommand in command.get_subcommands().filter(|subcommand| !subcommand.is_hide_set()) {
        let name = format!("{prefix}{}", subcommand.get_name());
        collect_names(subcommand, &format!("{name} "), names);
        if !subcommand.is_subcommand_required_set() {
            names.push(name);
        }
    }
}

#[test]
fn every_command_is_classified() {
    let mut commands = Vec::new();
    collect_names(&vsctl::cli::command(), "", &mut commands);

    let mut classified = Vec::from_iter(WORK.iter().flat_map(|work| work.names).copied());
    for list in [PRINT, ONE_STEP, RUN_PROGRAMS] {
        classified.extend(list.split(',').map(str::trim));
    }

    for command in &commands {
        let count = classified.iter().filter(|name| *name == command).count();
        assert_eq!(count, 1, "name `{command}` once in exit_codes/table.rs");
    }
    for name in classified {
        assert!(commands.iter().any(|command| command == name), "there is no command `{name}`");
    }
}
