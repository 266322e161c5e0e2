//! Runs programs to their end and checks their output.

use std::{
    ffi::OsStr,
    fmt,
    io::{Read, Write},
    ops::Deref,
    os::unix::process::ExitStatusExt,
    path::{Path, PathBuf},
    process::{Child, Command, ExitStatus, Stdio},
    thread::{self, JoinHandle},
    time::{Duration, Instant},
};

use nix::sys::signal::Signal;
use serde_json::Value;

pub use crate::build::build_dir;
use crate::{
    process::{describe_threads, signal},
    wait::TIMEOUT,
};

/// The shortest and the longest time between two checks whether a process has ended.
const POLL: Duration = Duration::from_millis(3);
const POLL_MAX: Duration = Duration::from_millis(25);

/// The path of one of the workspace's programs.
///
/// # Panics
/// When it is not built.
#[must_use]
pub fn path(name: &str) -> PathBuf {
    let path = build_dir().join(name);
    assert!(path.is_file(), "{} does not exist; build it first: `make test-build`", path.display());
    path
}

/// A command whose environment has only `PATH` and a locale.
#[must_use]
pub fn bare(program: impl AsRef<OsStr>) -> Command {
    let search_path = std::env::var_os("PATH").unwrap_or_default();

    // With a changed environment, Rust starts a program that is given by its name with `fork`. That
    // copies the whole test with its hundreds of threads, while a path is started with
    // `posix_spawn`.
    let found = std::env::split_paths(&search_path)
        .map(|folder| folder.join(program.as_ref()))
        .find(|path| path.is_file());
    let mut command = Command::new(found.as_deref().map_or(program.as_ref(), Path::as_os_str));

    command.env_clear().env("PATH", search_path).env("LC_ALL", "C.UTF-8");
    command
}

/// Runs `vsd` with these arguments on a data directory.
pub fn vsd(args: &[&str], data_dir: &Path) -> Output {
    run(bare(path("vsd")).args(args).arg("--data-dir").arg(data_dir))
}

/// The output and exit status of a program.
#[derive(Clone, Debug)]
pub struct Output {
    /// The exit status; 128 plus the signal's number if a signal ended it.
    pub code: i32,
    pub stdout: Vec<u8>,
    pub err: String,
    command: String,
}

/// A running program; killed when dropped.
#[derive(Debug)]
pub struct Running {
    child: Child,
    stdout: Option<JoinHandle<Vec<u8>>>,
    stderr: Option<JoinHandle<Vec<u8>>>,
    command: String,
}

/// Runs a command to its end, with empty standard input.
pub fn run(command: &mut Command) -> Output {
    start(command, None).wait()
}

/// Runs a command to its end, with this standard input.
pub fn run_with(command: &mut Command, input: &[u8]) -> Output {
    start(command, Some(input.to_vec())).wait()
}

/// Starts a command.
pub fn start(command: &mut Command, input: Option<Vec<u8>>) -> Running {
    let shown = format!("{command:?}");
    command.stdin(if input.is_some() { Stdio::piped() } else { Stdio::null() });
    command.stdout(Stdio::piped()).stderr(Stdio::piped());
    let mut child = command.spawn().unwrap_or_else(|error| panic!("{shown}: {error}"));
    if let (Some(mut stdin), Some(input)) = (child.stdin.take(), input) {
        // a program may end without reading everything
        thread::spawn(move || stdin.write_all(&input));
    }
    let stdout = child.stdout.take().map(read_all);
    let stderr = child.stderr.take().map(read_all);
    Running { child, stdout, stderr, command: shown }
}

fn read_all(mut from: impl Read + Send + 'static) -> JoinHandle<Vec<u8>> {
    thread::spawn(move || {
        let mut bytes = Vec::new();
        let _ = from.read_to_end(&mut bytes);
        bytes
    })
}

impl Running {
    /// Presses Ctrl-C, and waits for the end.
    pub fn interrupt(self) -> Output {
        signal(self.pid(), Signal::SIGINT);
        self.wait()
    }

    #[must_use]
    pub fn pid(&self) -> u32 {
        self.child.id()
    }

    pub fn is_alive(&mut self) -> bool {
        matches!(self.child.try_wait(), Ok(None))
    }

    /// Kills it with SIGKILL.
    pub fn kill(mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }

    /// Waits until it ends.
    pub fn wait(self) -> Output {
        self.wait_beyond(Duration::ZERO)
    }

    /// Waits for a command that was told to run for `planned`, and extends the timeout by that much.
    pub fn wait_beyond(mut self, planned: Duration) -> Output {
        let started = Instant::now();
        let status = loop {
            if let Some(status) = self.child.try_wait().expect("a child can be waited for") {
                break status;
            }
            if started.elapsed() > planned + TIMEOUT {
                let threads = describe_threads(self.pid());
                let _ = self.child.kill();
                panic!("the command hangs: {}\n{threads}", self.command);
            }
            thread::sleep((started.elapsed() / 20).clamp(POLL, POLL_MAX));
        };
        let take = |thread: Option<JoinHandle<Vec<u8>>>| {
            thread.and_then(|thread| thread.join().ok()).unwrap_or_default()
        };
        let err = String::from_utf8_lossy(&take(self.stderr.take())).into_owned();
        Output {
            code: code_of(status),
            stdout: take(self.stdout.take()),
            err,
            command: self.command.clone(),
        }
    }
}

impl Drop for Running {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

/// The status as a shell reports it.
#[must_use]
pub fn code_of(status: ExitStatus) -> i32 {
    status.code().or_else(|| status.signal().map(|signal| 128 + signal)).unwrap_or(-1)
}

impl Output {
    /// What standard error has between this text and the next backtick or the end of the line: a
    /// command to follow.
    #[must_use]
    #[track_caller]
    pub fn after(&self, text: &str) -> &str {
        let (_, rest) =
            self.err.split_once(text).unwrap_or_else(|| panic!("it does not say `{text}`: {self}"));
        rest.split(['`', '\n']).next().unwrap_or_default()
    }

    /// Standard output as text.
    #[must_use]
    pub fn out(&self) -> String {
        String::from_utf8_lossy(&self.stdout).into_owned()
    }

    /// Requires success.
    #[track_caller]
    pub fn ok(self) -> Checked {
        assert_eq!(self.code, 0, "{self}");
        Checked(self)
    }

    /// Requires this exit status. For an error of our own programs, [`Self::fails`] checks more.
    #[track_caller]
    pub fn exits(&self, code: i32) -> Checked {
        assert_eq!(self.code, code, "{self}");
        Checked(self.clone())
    }

    /// Requires any failure, where the status varies, as it does between versions of ffmpeg.
    #[track_caller]
    pub fn exits_nonzero(&self) -> Checked {
        assert_ne!(self.code, 0, "{self}");
        Checked(self.clone())
    }

    /// Requires a failure with this exit status and error code, printed as an error block: one line
    /// that says what failed, indented lines that say why, at most one hint.
    #[track_caller]
    pub fn fails(&self, exit: i32, code: &str) -> Checked {
        let lines: Vec<_> = self.err.lines().collect();
        let first = lines
            .iter()
            .rposition(|line| line.starts_with("error: "))
            .unwrap_or_else(|| panic!("no error: {self}"));
        assert!(lines[first].ends_with(&format!("[{code}]")), "not {code}: {self}");
        assert_eq!(self.code, exit, "{self}");
        let (why, rest): (Vec<&str>, Vec<&str>) =
            lines[first + 1..].iter().copied().partition(|line| line.starts_with("  "));
        assert!(
            rest.len() <= 1 && rest.iter().all(|line| line.starts_with("hint: ")),
            "not formatted as an error: {self}"
        );
        assert!(why.iter().all(|line| is_safe_text(line)) && is_safe_text(lines[first]), "{self}");
        Checked(self.clone())
    }

    /// The code of the last error that was printed.
    #[must_use]
    pub fn error_code(&self) -> Option<String> {
        let line = self.err.lines().rfind(|line| line.starts_with("error: "))?;
        Some(line.rsplit_once('[')?.1.trim_end_matches(']').to_owned())
    }

    /// Standard output as a JSON document.
    #[must_use]
    #[track_caller]
    pub fn json(&self) -> Value {
        serde_json::from_slice(&self.stdout)
            .unwrap_or_else(|error| panic!("not JSON ({error}): {self}"))
    }

    /// Standard output as JSON lines.
    #[must_use]
    #[track_caller]
    pub fn json_lines(&self) -> Vec<Value> {
        let parse = |line: &str| {
            serde_json::from_str(line).unwrap_or_else(|error| panic!("not JSON ({error}): {self}"))
        };
        self.out().lines().map(parse).collect()
    }
}

impl fmt::Display for Output {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let out = self.out();
        let head: String = out.chars().take(4_000).collect();
        write!(
            f,
            "exit {} of {}\n--- stdout\n{head}\n--- stderr\n{}",
            self.code, self.command, self.err
        )
    }
}

/// An [`Output`] whose exit status has been checked. Only this has [`Checked::says`], so that no test
/// accepts the right words with the wrong status.
#[derive(Clone, Debug)]
pub struct Checked(Output);

impl Checked {
    /// Requires each of these texts on standard output or standard error.
    #[track_caller]
    pub fn says(&self, texts: &[&str]) -> &Self {
        let all = self.out() + &self.err;
        for text in texts {
            assert!(all.contains(text), "it does not say `{text}`: {self}");
        }
        self
    }

    /// Returns the output, so that its fields can be moved out.
    #[must_use]
    pub fn into_inner(self) -> Output {
        self.0
    }
}

impl Deref for Checked {
    type Target = Output;

    fn deref(&self) -> &Output {
        &self.0
    }
}

impl fmt::Display for Checked {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

/// The keys of a JSON object, in their order.
#[must_use]
#[track_caller]
pub fn keys(value: &Value) -> Vec<&str> {
    value
        .as_object()
        .unwrap_or_else(|| panic!("not an object: {value}"))
        .keys()
        .map(String::as_str)
        .collect()
}

/// Whether a terminal only displays a text: no control characters but line feeds, no changes of
/// direction.
#[must_use]
pub fn is_safe_text(text: &str) -> bool {
    let changes_direction = |c: char| matches!(c, '\u{200e}' | '\u{200f}' | '\u{2028}'..='\u{202e}' | '\u{2066}'..='\u{2069}');
    text.chars().all(|c| c == '\n' || !(c.is_control() || changes_direction(c)))
}
