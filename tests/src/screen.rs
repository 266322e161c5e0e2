//! A command in tmux, whose screen a test reads as a person would.

use std::path::PathBuf;

use tempfile::TempDir;

use crate::{program, tools::Tools, wait::wait_for_none};

/// A tmux server of its own, which ends when this is dropped.
#[derive(Debug)]
pub struct Screen {
    folder: TempDir,
}

impl Screen {
    /// Runs a shell line. When that ends, the screen shows `exit` and its code.
    #[must_use]
    pub fn open(tools: &Tools, columns: u16, rows: u16, line: &str) -> Self {
        let screen = Self { folder: TempDir::new().expect("there is a temporary folder") };
        let script = format!("{line}; echo exit $?; sleep 600");
        let start = format!(r#"tmux -u -f /dev/null -S "$0" new -d -x {columns} -y {rows} "$1""#);

        let mut command = tools.shell_command(&start);
        command.arg(screen.socket()).arg(script).env("SHELL", "/bin/sh");
        command.env("VSCTL_ENDPOINT", tools.endpoint()).env("VSPLAY_ENDPOINT", tools.endpoint());
        program::run(&mut command).ok();
        screen
    }

    /// Sends text, or keys by the names that tmux has for them, such as `Enter` and `C-w`.
    pub fn press(&self, keys: &[&str]) {
        self.tmux(&[&["send-keys", "--"], keys].concat()).ok();
    }

    /// Waits until all these texts are on the screen together, and returns the screen.
    #[track_caller]
    #[expect(clippy::must_use_candidate, reason = "most callers only wait")]
    pub fn shows(&self, texts: &[&str]) -> String {
        let mut shown = String::new();
        wait_for_none(|| {
            shown = self.tmux(&["capture-pane", "-p"]).ok().out();
            match texts.iter().find(|text| !shown.contains(**text)) {
                Some(missing) => shown.lines().chain([*missing]).map(str::to_owned).collect(),
                None => Vec::new(),
            }
        });
        shown
    }

    fn socket(&self) -> PathBuf {
        self.folder.path().join("tmux")
    }

    fn tmux(&self, args: &[&str]) -> program::Output {
        program::run(program::bare("tmux").arg("-S").arg(self.socket()).args(args))
    }
}

impl Drop for Screen {
    fn drop(&mut self) {
        let _ = self.tmux(&["kill-server"]);
    }
}
