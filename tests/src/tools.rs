//! `vsctl` and `vsplay` as one user runs them: with a home folder and an endpoint.

use std::{
    ffi::OsStr,
    fs,
    path::{Path, PathBuf},
    process::Command,
};

use serde_json::Value;

use crate::{
    hash::sha256,
    program::{self, Output},
    wait::wait_for,
};

/// Exit code of a command that found no quorum.
const UNAVAILABLE: i32 = 7;

/// The two client programs with a home folder and an endpoint; cheap to clone.
#[derive(Clone, Debug)]
pub struct Tools {
    home: PathBuf,
    endpoint: String,
    /// A command that runs the programs; empty if they run directly.
    wrapper: &'static [&'static str],
}

/// A successful upload.
#[derive(Clone, Debug)]
pub struct Upload {
    pub id: String,
    /// The line that `vsctl upload -o jsonl` printed for the file.
    pub report: Value,
}

impl Tools {
    #[must_use]
    pub fn new(home: &Path, endpoint: String) -> Self {
        Self { home: home.to_owned(), endpoint, wrapper: &[] }
    }

    /// Returns tools for the same user that connect to `endpoint`.
    #[must_use]
    pub fn at(&self, endpoint: &str) -> Self {
        Self { endpoint: endpoint.to_owned(), ..self.clone() }
    }

    /// Another user, whose home folder is inside this one's.
    #[must_use]
    pub fn other_user(&self, name: &str) -> Self {
        let home = self.home.join(name);
        fs::create_dir_all(&home).expect("the home folder is created");
        Self { home, ..self.clone() }
    }

    /// Returns tools that run under `nice`, since real clients take no CPU time from nodes.
    #[must_use]
    pub fn low_priority(&self) -> Self {
        Self { wrapper: &["nice", "-n", "19"], ..self.clone() }
    }

    /// Returns tools that are subject to file permissions even when the tests run as root.
    #[must_use]
    pub fn bound_by_permissions(&self) -> Self {
        if !nix::unistd::geteuid().is_root() {
            return self.clone();
        }
        Self {
            wrapper: &[
                "setpriv",
                "--inh-caps=-all",
                "--bounding-set=-dac_override,-dac_read_search",
            ],
            ..self.clone()
        }
    }

    #[must_use]
    pub fn endpoint(&self) -> &str {
        &self.endpoint
    }

    /// A program with this home folder and endpoint, without a terminal.
    #[must_use]
    pub fn command(&self, name: &str) -> Command {
        let Some((wrapper, args)) = self.wrapper.split_first() else {
            return self.with_env(program::bare(program::path(name)));
        };
        let mut command = program::bare(wrapper);
        command.args(args).arg(program::path(name));
        self.with_env(command)
    }

    /// A shell command in a terminal of its own. Standard input is typed, and standard output is
    /// what the terminal shows.
    #[must_use]
    pub fn terminal(&self, line: &str) -> Command {
        let mut command = self.with_env(program::bare("script"));
        command
            .args(["-qefc", line, "/dev/null"])
            .env("TERM", "xterm-256color")
            .env("SHELL", "/bin/sh");
        command
    }

    fn with_env(&self, mut command: Command) -> Command {
        command.env("HOME", &self.home).env("XDG_CONFIG_HOME", self.home.join("config"));
        command
            .env("XDG_STATE_HOME", self.home.join("state"))
            .env("XDG_CACHE_HOME", self.home.join("cache"));
        command.env("XDG_DATA_HOME", self.home.join("data")).current_dir(&self.home);
        command.env("VSCTL_ENDPOINT", &self.endpoint).env("VSPLAY_ENDPOINT", &self.endpoint);
        command
    }

    /// Runs `vsctl` with these arguments.
    pub fn vsctl<A: AsRef<OsStr>>(&self, args: &[A]) -> Output {
        program::run(self.command("vsctl").args(args))
    }

    /// Runs a line as a person types it: with the programs in `PATH`, and no endpoint in the
    /// environment.
    pub fn shell(&self, line: &str) -> Output {
        program::run(&mut self.shell_command(line))
    }

    /// Builds the command that [`Self::shell`] runs, without starting it.
    #[must_use]
    pub fn shell_command(&self, line: &str) -> Command {
        let mut command = self.with_env(program::bare("sh"));
        let path = format!(
            "{}:{}",
            program::build_dir().display(),
            std::env::var("PATH").unwrap_or_default()
        );
        command
            .args(["-c", line])
            .env("PATH", path)
            .env_remove("VSCTL_ENDPOINT")
            .env_remove("VSPLAY_ENDPOINT");
        command
    }

    #[must_use]
    pub fn home(&self) -> &Path {
        &self.home
    }

    /// The file in which `vsctl` keeps this user's contexts.
    #[must_use]
    pub fn context_file(&self) -> PathBuf {
        self.home.join("config/v-stack/config.toml")
    }

    /// Whether one of this user's contexts has a token.
    pub(crate) fn is_logged_in(&self) -> bool {
        fs::read_to_string(self.context_file()).is_ok_and(|contexts| contexts.contains("\"vs1_"))
    }

    /// Runs `vsplay` with these arguments.
    pub fn vsplay<A: AsRef<OsStr>>(&self, args: &[A]) -> Output {
        program::run(self.command("vsplay").args(args))
    }

    /// Uploads a file; the upload must succeed.
    #[must_use]
    #[track_caller]
    pub fn upload(&self, path: &Path, flags: &[&str]) -> Upload {
        let report = self
            .try_upload(path, flags)
            .ok()
            .json_lines()
            .pop()
            .expect("there is a line for the file");
        Upload { id: report["video_id"].as_str().expect("the video has an id").to_owned(), report }
    }

    /// Uploads a file; the upload may fail.
    pub fn try_upload(&self, path: &Path, flags: &[&str]) -> Output {
        self.start_upload(path, flags).wait()
    }

    /// Starts uploading a file, without waiting for the upload to finish.
    #[must_use]
    pub fn start_upload(&self, path: &Path, flags: &[&str]) -> program::Running {
        let mut command = self.command("vsctl");
        command.args(["upload", "-o", "jsonl"]).args(flags).arg("--").arg(path);
        program::start(&mut command, None)
    }

    /// The output of `vsctl show`.
    #[must_use]
    #[track_caller]
    pub fn show(&self, id: &str) -> Value {
        self.vsctl(&["show", "-o", "json", id]).ok().json()
    }

    /// The items that a list command prints with these arguments.
    #[must_use]
    #[track_caller]
    pub fn items(&self, args: &[&str]) -> Vec<Value> {
        let list = self.vsctl(&[args, &["-o", "json"]].concat()).ok().json();
        list["items"].as_array().expect("items are a list").clone()
    }

    /// The items of `vsctl ls`.
    #[must_use]
    #[track_caller]
    pub fn ls(&self, flags: &[&str]) -> Vec<Value> {
        self.items(&[&["ls"], flags].concat())
    }

    /// The items of `vsctl session ls`.
    #[must_use]
    #[track_caller]
    pub fn sessions(&self, flags: &[&str]) -> Vec<Value> {
        self.items(&[&["session", "ls"], flags].concat())
    }

    /// Downloads the original into a file, and returns the file's SHA-256.
    #[must_use]
    #[track_caller]
    pub fn download(&self, id: &str, dest: &Path) -> String {
        let mut command = self.command("vsctl");
        program::run(command.args(["download", "--force", id]).arg(dest)).ok();
        sha256(dest)
    }

    /// Downloads a track into the home folder.
    #[must_use]
    #[track_caller]
    pub fn download_track(&self, id: &str, track: &str) -> PathBuf {
        let name = format!("{id}.{track}");
        self.vsctl(&["download", "--force", "--track", track, id, &name]).ok();
        self.home.join(name)
    }

    /// Changes cluster settings as soon as there is a quorum.
    #[track_caller]
    pub fn configure(&self, settings: &[(&str, &str)]) {
        for (name, value) in settings {
            retry_unavailable(|| self.vsctl(&["settings", "set", name, value])).ok();
        }
    }

    /// Waits until the cluster answers linearizable reads.
    pub fn await_available(&self) {
        wait_for("the cluster to answer", || {
            (self.vsctl(&["ls", "--limit", "1"]).code == 0).then_some(())
        });
    }
}

/// Repeats a command while there is no quorum: on a busy machine a bare majority may be without a
/// leader for a while.
#[track_caller]
pub(crate) fn retry_unavailable(run: impl Fn() -> Output) -> Output {
    wait_for("the cluster to be available", || {
        Some(run()).filter(|output| output.code != UNAVAILABLE)
    })
}
