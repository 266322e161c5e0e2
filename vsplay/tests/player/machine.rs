//! The surroundings of a test's processes: a home of their own, no inherited variables, and no way
//! to an audio device.

use std::{
    env,
    ffi::OsStr,
    fmt::Display,
    fs,
    os::unix::fs::{PermissionsExt, symlink},
    path::PathBuf,
    process::{Child, Command},
    sync::{RwLock, RwLockReadGuard, RwLockWriteGuard},
    time::{Duration, Instant},
};

use nix::{
    sys::signal::{Signal, kill},
    unistd::Pid,
};
use tempfile::TempDir;
use vs_core::sync::{read_lock, write_lock};

use crate::skip::skip;

pub(crate) const WAIT_TIMEOUT: Duration = Duration::from_secs(20);

/// Tests that measure time hold it alone.
static CORES: RwLock<()> = RwLock::new(());

/// A test has one at a time: a second would wait behind a test that wants to be alone.
pub(crate) struct Machine {
    home: TempDir,
    shared: Option<RwLockReadGuard<'static, ()>>,
}

impl Machine {
    /// Creates a test machine whose only installed program is ffmpeg.
    pub(crate) fn new() -> Self {
        let shared = Some(read_lock(&CORES));
        let machine = Self { home: tempfile::tempdir().expect("a directory"), shared };
        fs::create_dir(machine.path("bin")).expect("writable");
        fs::write(machine.path("mpv.conf"), "vo=null\nao=null\nosc=no\nload-scripts=no\n")
            .expect("writable");
        machine.install("ffmpeg");
        machine
    }

    /// Waits until no other test of this process runs. nextest gives each test a process, so a
    /// test that calls this must also be listed in `.config/nextest.toml`.
    pub(crate) fn alone(&mut self) -> RwLockWriteGuard<'static, ()> {
        self.shared = None;
        write_lock(&CORES)
    }

    pub(crate) fn path(&self, name: &str) -> PathBuf {
        self.home.path().join(name)
    }

    /// Empty while the file is missing.
    pub(crate) fn read(&self, name: &str) -> String {
        fs::read_to_string(self.path(name)).unwrap_or_default()
    }

    pub(crate) fn install(&self, name: &str) {
        if let Some(tool) = find_tool(name) {
            symlink(tool, self.path("bin").join(name)).expect("writable");
        }
    }

    pub(crate) fn install_script(&self, name: &str, script: &str) {
        let path = self.path("bin").join(name);
        fs::write(&path, format!("#!/bin/sh\n{script}\n")).expect("writable");
        fs::set_permissions(path, fs::Permissions::from_mode(0o755)).expect("ours");
    }

    pub(crate) fn command(&self, program: impl AsRef<OsStr>) -> Command {
        let mut command = Command::new(program);
        command.env_clear().current_dir(&self.home);
        command.envs(
            ["HOME", "TMPDIR", "MPV_HOME", "XDG_RUNTIME_DIR"].map(|name| (name, self.home.path())),
        );
        for (name, file) in
            [("PATH", "bin"), ("XDG_STATE_HOME", "state"), ("VSPLAY_CONFIG", "none")]
        {
            command.env(name, self.path(file));
        }
        command.env("PULSE_SERVER", format!("unix:{}", self.path("pulse.socket").display()));
        command.envs(
            ["DBUS_SESSION_BUS_ADDRESS", "DBUS_SYSTEM_BUS_ADDRESS"]
                .map(|name| (name, "unix:path=/nonexistent")),
        );
        command.envs([("SDL_AUDIODRIVER", "dummy"), ("SDL_VIDEODRIVER", "dummy")]);
        command.envs([("TERM", "xterm-256color"), ("COLORTERM", "truecolor")]);
        command
    }
}

pub(crate) fn find_tool(name: &str) -> Option<PathBuf> {
    env::split_paths(&env::var_os("PATH")?)
        .map(|folder| folder.join(name))
        .find(|file| file.is_file())
}

pub(crate) fn has_tools(names: &[&str]) -> bool {
    let missing = names.iter().find(|name| find_tool(name).is_none());
    missing.inspect(|name| skip(&format!("no {name}; run `.dev/need.sh tests`"))).is_none()
}

/// Tries until it succeeds, or fails with the last error.
#[track_caller]
pub(crate) fn wait_until<T, E: Display>(mut attempt: impl FnMut() -> Result<T, E>) -> T {
    let began = Instant::now();
    loop {
        match attempt() {
            Ok(value) => return value,
            Err(why) => assert!(began.elapsed() < WAIT_TIMEOUT, "waited in vain: {why}"),
        }
        std::thread::sleep(Duration::from_millis(20));
    }
}

/// Killed with its children when dropped.
pub(crate) struct Process(pub(crate) Child);

impl Process {
    pub(crate) fn spawn(command: &mut Command) -> Self {
        Self(command.spawn().expect("the program runs"))
    }

    pub(crate) fn signal(&self, signal: Signal) {
        kill(Pid::from_raw(i32::try_from(self.0.id()).expect("small")), signal).expect("alive");
    }

    #[track_caller]
    pub(crate) fn exit_code(&mut self) -> Option<i32> {
        wait_until(|| self.0.try_wait().expect("a child").ok_or("still running")).code()
    }

    /// Unreaped ones included.
    pub(crate) fn children(&self) -> Vec<String> {
        let all = fs::read_dir("/proc").expect("a Linux machine").flatten();
        let names = all.filter_map(|entry| entry.file_name().into_string().ok());
        names.filter(|name| parent_of(name) == Some(self.0.id())).collect()
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        if let Ok(None) = self.0.try_wait() {
            for id in self.children().iter().flat_map(|id| id.parse()) {
                let _ = kill(Pid::from_raw(id), Signal::SIGKILL);
            }
            let _ = self.0.kill();
            let _ = self.0.wait();
        }
    }
}

pub(crate) fn is_reaped(id: &str) -> bool {
    parent_of(id).is_none()
}

fn parent_of(id: &str) -> Option<u32> {
    let stat = fs::read_to_string(format!("/proc/{id}/stat")).ok()?;
    // The process name in parentheses may contain anything.
    stat.rsplit_once(") ")?.1.split(' ').nth(1)?.parse().ok()
}
