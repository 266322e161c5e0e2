//! A pseudo-terminal with a small emulator behind it.

use std::{
    collections::VecDeque,
    fs::File,
    io::{Read, Write},
    os::fd::AsFd,
    process::Command,
    sync::{Arc, Mutex, MutexGuard, Weak},
    thread::{self, JoinHandle},
    time::{Duration, Instant},
};

use nix::{
    fcntl::{FcntlArg, FdFlag, fcntl},
    poll::{PollFd, PollFlags, poll},
    pty::{Winsize, openpty},
};

use crate::{
    fake::FakeCluster,
    machine::{Process, find_tool, wait_until},
};

const COLUMNS: u16 = 100;
const ROWS: u16 = 30;
/// Row and column of a cell within the picture.
const PROBE: (usize, usize) = (8, 26);
const LINE_STEP_MS: u8 = 5;

#[derive(Clone, Copy, Default)]
pub(crate) struct Line {
    /// Answers no request.
    pub(crate) is_mute: bool,
    pub(crate) has_sixel: bool,
    /// A slow line, behind a buffer without limit.
    pub(crate) bytes_per_ms: Option<usize>,
}

/// Knows cursor moves, clearing, text and background colours.
#[derive(Clone, Default)]
pub(crate) struct Screen {
    pub(crate) output: Vec<u8>,
    /// Each colour that was drawn in one cell of the picture.
    pub(crate) colors: Vec<(Instant, [usize; 3])>,
    pub(crate) cells: Vec<Vec<char>>,
    /// How much of the output is understood.
    done: usize,
    cursor: (usize, usize),
    background: Option<[usize; 3]>,
    line: Line,
    answers: String,
}

impl Screen {
    pub(crate) fn text(&self) -> String {
        self.cells.iter().flat_map(|row| row.iter().chain(&['\n'])).collect()
    }

    pub(crate) fn feed(&mut self, byte: u8) {
        self.output.push(byte);
        match &self.output[self.done..] {
            [0x1b, b'[', numbers @ .., 0x40..=0x7e] => {
                let numbers: Vec<_> = String::from_utf8_lossy(numbers)
                    .split(';')
                    .map(|n| n.parse().unwrap_or(0))
                    .collect();
                self.control(byte, &numbers);
            }
            // An image, or the end of one.
            [0x1b, b'_' | b'P', .., 0x1b, b'\\'] | [0x1b, b'\\'] => {}
            [0x1b, ..] => return,
            text => match str::from_utf8(text).ok().and_then(|text| text.chars().next()) {
                Some(character) => self.print(character),
                None => return,
            },
        }
        self.done = self.output.len();
    }

    fn control(&mut self, last: u8, numbers: &[usize]) {
        match (last, numbers) {
            (b'H', [row, column]) => {
                self.cursor = (row.saturating_sub(1), column.saturating_sub(1))
            }
            (b'J', _) => self.cells.iter_mut().for_each(|row| row.fill(' ')),
            (b'm', &[48, 2, red, green, blue, ..]) => self.background = Some([red, green, blue]),
            (b'm', [0]) => self.background = None,
            _ if self.line.is_mute => {}
            (b'n', [5]) => self.answers += "\x1b[0n",
            (b'c', _) => {
                self.answers += if self.line.has_sixel { "\x1b[?62;4;22c" } else { "\x1b[?62;22c" }
            }
            _ => {}
        }
    }

    fn print(&mut self, character: char) {
        if let Some(cell) =
            self.cells.get_mut(self.cursor.0).and_then(|row| row.get_mut(self.cursor.1))
        {
            *cell = character;
        }
        if self.cursor == PROBE {
            self.colors.extend(self.background.map(|color| (Instant::now(), color)));
        }
        self.cursor.1 += unicode_width::UnicodeWidthChar::width(character).unwrap_or(0);
    }
}

pub(crate) struct Terminal {
    pub(crate) process: Process,
    master: Option<Arc<File>>,
    screen: Arc<Mutex<Screen>>,
    emulator: JoinHandle<()>,
}

impl Terminal {
    pub(crate) fn open(fake: &FakeCluster, args: &[&str]) -> Self {
        Self::run(&fake.command(args), Line::default())
    }

    pub(crate) fn run(player: &Command, line: Line) -> Self {
        let size =
            Winsize { ws_row: ROWS, ws_col: COLUMNS, ws_xpixel: COLUMNS * 4, ws_ypixel: ROWS * 8 };
        let pty = openpty(Some(&size), None).expect("a pseudo-terminal");
        // A terminal that a program holds open would never hang up.
        for end in [&pty.master, &pty.slave] {
            fcntl(end, FcntlArg::F_SETFD(FdFlag::FD_CLOEXEC)).expect("a flag");
        }

        // Without a session of its own, /dev/tty would be the terminal of whoever runs the tests.
        let mut command = Command::new(find_tool("setsid").expect("util-linux"));
        command.arg("--ctty").arg(player.get_program()).args(player.get_args());
        command
            .env_clear()
            .envs(player.get_envs().filter_map(|(name, value)| Some((name, value?))));
        command.current_dir(player.get_current_dir().expect("a home"));
        let slave = || pty.slave.try_clone().expect("a descriptor");
        let process = Process::spawn(command.stdin(slave()).stdout(slave()).stderr(slave()));

        let cells = vec![vec![' '; COLUMNS.into()]; ROWS.into()];
        let screen = Arc::new(Mutex::new(Screen { cells, line, ..Screen::default() }));
        let master = Arc::new(File::from(pty.master));
        let input = Arc::downgrade(&master);
        let shown = screen.clone();
        Self {
            process,
            master: Some(master),
            screen,
            emulator: thread::spawn(move || emulate(&input, &shown, line)),
        }
    }

    pub(crate) fn screen(&self) -> MutexGuard<'_, Screen> {
        self.screen.lock().expect("not poisoned")
    }

    /// All output so far.
    pub(crate) fn text(&self) -> String {
        String::from_utf8_lossy(&self.screen().output).into_owned()
    }

    /// Waits until `text` is on the screen.
    #[track_caller]
    pub(crate) fn wait_for(&self, text: &str) {
        wait_until(|| {
            let shown = self.screen().text();
            if shown.contains(text) { Ok(()) } else { Err(format!("no `{text}` in\n{shown}")) }
        });
    }

    /// Waits until the position on the screen has reached this second of the first minute.
    #[track_caller]
    pub(crate) fn wait_for_second(&self, second: u32) {
        wait_until(|| {
            let shown = self.screen().text();
            let is_reached = (second..60).any(|at| shown.contains(&format!("00:00:{at:02} / ")));
            if is_reached {
                Ok(())
            } else {
                Err(format!("second {second} is not reached in\n{shown}"))
            }
        });
    }

    pub(crate) fn press(&mut self, keys: &str) {
        self.master.as_deref().expect("open").write_all(keys.as_bytes()).expect("writable");
    }

    pub(crate) fn hang_up(&mut self) {
        self.master = None;
    }

    /// Waits for the end; returns the exit code and all output.
    #[track_caller]
    pub(crate) fn end(mut self) -> (Option<i32>, String) {
        let code = self.process.exit_code();
        wait_until(|| {
            self.emulator.is_finished().then_some(()).ok_or("the terminal is still in use")
        });
        (code, self.text())
    }

    /// Returns all output.
    #[track_caller]
    pub(crate) fn quit(mut self) -> String {
        self.press("q");
        let (code, text) = self.end();
        assert_eq!(code, Some(0));
        text
    }
}

/// Until either side closes the terminal.
fn emulate(master: &Weak<File>, screen: &Mutex<Screen>, line: Line) {
    let mut queue = VecDeque::new();
    let mut piece = [0; 4096];
    while let Some(mut master) = master.upgrade() {
        let wait_ms = if queue.is_empty() { 20_u8 } else { 0 };
        if poll(&mut [PollFd::new(master.as_fd(), PollFlags::POLLIN)], wait_ms) == Ok(1) {
            match master.read(&mut piece) {
                Ok(count @ 1..) => queue.extend(&piece[..count]),
                _ if queue.is_empty() => return,
                _ => {}
            }
        }
        let mut count = queue.len();
        if let Some(rate) = line.bytes_per_ms {
            count = count.min(rate * usize::from(LINE_STEP_MS));
            thread::sleep(Duration::from_millis((count / rate) as u64));
        }
        let mut screen = screen.lock().expect("not poisoned");
        queue.drain(..count).for_each(|byte| screen.feed(byte));
        let _ = master.write_all(std::mem::take(&mut screen.answers).as_bytes());
    }
}
