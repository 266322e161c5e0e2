//! A terminal of 200x50 that draws nothing, behind a line with an endless buffer.

use std::{
    fs::File,
    io::{Read, Write},
    process::{Child, Command, Stdio},
    sync::mpsc,
    thread,
    time::{Duration, Instant},
};

use nix::pty::{Winsize, openpty};

use crate::common::BenchResult;

/// The player ends each update with this, and waits for the response.
const STATUS_REQUEST: &str = "\x1b[5n";
/// The console ends each update with this.
const HIDE_CURSOR: &str = "\x1b[?25l";

pub(crate) struct Terminal {
    pub(crate) child: Child,
    keys: File,
    /// All that the program has drawn, update by update.
    pub(crate) updates: mpsc::Receiver<String>,
}

impl Terminal {
    /// Runs the player.
    pub(crate) fn open(command: &mut Command, bytes_per_s: f64) -> BenchResult<Self> {
        Self::open_with(command, bytes_per_s, STATUS_REQUEST)
    }

    pub(crate) fn open_console(command: &mut Command) -> BenchResult<Self> {
        Self::open_with(command, f64::INFINITY, HIDE_CURSOR)
    }

    fn open_with(
        command: &mut Command,
        bytes_per_s: f64,
        update_end: &'static str,
    ) -> BenchResult<Self> {
        let (child, keys) = spawn_in_terminal(command)?;
        let mut output = keys.try_clone()?;
        let mut answers = keys.try_clone()?;
        let (buffer, line) = mpsc::channel::<Vec<u8>>();
        let (shown, updates) = mpsc::channel();

        // Split the output into updates.
        thread::spawn(move || {
            let mut block = vec![0; 1 << 16];
            let mut update = Vec::new();
            while let Ok(count @ 1..) = output.read(&mut block) {
                update.extend_from_slice(&block[..count]);
                if update.ends_with(update_end.as_bytes()) {
                    let _ = buffer.send(std::mem::take(&mut update));
                }
            }
        });

        // Answer each update after the time that it would take on a line of this speed.
        thread::spawn(move || {
            for update in line {
                thread::sleep(Duration::from_secs_f64(update.len() as f64 / bytes_per_s));
                if update_end == STATUS_REQUEST {
                    let _ = answers.write_all(b"\x1b[0n");
                }
                let _ = shown.send(String::from_utf8(update).unwrap_or_default());
            }
        });

        Ok(Self { child, keys, updates })
    }

    /// Milliseconds from a key to its response.
    pub(crate) fn press(
        &mut self,
        key: &str,
        is_answer: impl Fn(&str) -> bool,
    ) -> BenchResult<f64> {
        self.updates.try_iter().for_each(drop);
        let began = Instant::now();
        self.keys.write_all(key.as_bytes())?;
        self.wait_for(is_answer)?;
        Ok(began.elapsed().as_secs_f64() * 1e3)
    }

    pub(crate) fn wait_for(&self, is_wanted: impl Fn(&str) -> bool) -> BenchResult<()> {
        let until = Instant::now() + Duration::from_secs(10);
        while let Some(left) = until.checked_duration_since(Instant::now())
            && let Ok(update) = self.updates.recv_timeout(left)
        {
            if is_wanted(&update) {
                return Ok(());
            }
        }
        Err("the program has ended, or does not answer".into())
    }
}

/// Starts a program, and returns it with the other end of its terminal.
fn spawn_in_terminal(command: &mut Command) -> BenchResult<(Child, File)> {
    let size = Winsize { ws_row: 50, ws_col: 200, ws_xpixel: 1600, ws_ypixel: 800 };
    let pty = openpty(Some(&size), None)?;
    command.env("TERM", "xterm-256color").env("COLORTERM", "truecolor").env_remove("NO_COLOR");

    let child = command.stdin(pty.slave.try_clone()?).stdout(pty.slave).spawn()?;
    command.stdin(Stdio::null()).stdout(Stdio::null());
    Ok((child, File::from(pty.master)))
}

/// Seconds from the start of a player until it has coloured more cells than anything but a picture has.
pub(crate) fn seconds_to_first_picture(command: &mut Command) -> BenchResult<f64> {
    const CELLS_MIN: usize = 1_000;

    let began = Instant::now();
    let (mut child, mut terminal) = spawn_in_terminal(command)?;
    let mut block = vec![0; 1 << 16];
    let mut cells = 0;
    while cells < CELLS_MIN {
        let count = terminal.read(&mut block)?;
        let text = String::from_utf8_lossy(&block[..count]);
        cells += text.matches("48;2;").count();
        if text.contains(STATUS_REQUEST) {
            terminal.write_all(b"\x1b[0n")?;
        }
    }

    let took = began.elapsed();
    child.kill()?;
    child.wait()?;
    Ok(took.as_secs_f64())
}

impl Drop for Terminal {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}
