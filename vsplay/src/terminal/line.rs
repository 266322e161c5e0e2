//! The connection to the terminal.
//!
//! Buffers on the way, as those of ssh, take seconds of output, and the answer to a key would wait behind it. So each write
//! ends with a status request, and the next waits for the answer. That also measures the line.
//!
//! Invariant: the terminal is restored when its [`Terminal`] is dropped, and on a panic of any thread.

use std::{
    fs::File,
    io::{self, IsTerminal, Read, Write},
    os::fd::AsFd,
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
        mpsc::{self, Receiver, Sender},
    },
    thread,
    time::{Duration, Instant},
};

use crossterm::{
    event::{KeyCode, KeyEvent},
    terminal::{disable_raw_mode, enable_raw_mode},
};
use nix::poll::{PollFd, PollFlags, poll};
use tokio::sync::mpsc::{UnboundedReceiver, UnboundedSender, unbounded_channel};

use super::input::{Token, parse};

/// The alternate screen without a cursor; and which attributes does the device have?
const ENTER: &[u8] = b"\x1b[?1049h\x1b[?25l\x1b[c";
const LEAVE: &[u8] = b"\x1b[?2026l\x1b[m\x1b[?1049l\x1b[?25h";
const STATUS_REQUEST: &[u8] = b"\x1b[5n";
/// Between these the terminal shows nothing new, so no frame tears.
const BEGIN_UPDATE: &[u8] = b"\x1b[?2026h";
const END_UPDATE: &[u8] = b"\x1b[?2026l";
const FIRST_ANSWER_TIMEOUT: Duration = Duration::from_millis(150);
const ANSWER_TIMEOUT: Duration = Duration::from_secs(3);
const RESTORE_TIMEOUT: Duration = Duration::from_millis(500);
/// An escape that nothing follows for this long is the key.
const ESCAPE_TIMEOUT_MS: u8 = 50;
/// On a line below this rate a write is cut to this time, which is what a key waits at most.
const FAST_BYTES_PER_SECOND: f64 = 1e6;
const WRITE_TIME: Duration = Duration::from_millis(50);
/// A shorter write tells little about the rate. It is also the least budget.
const SAMPLE_BYTES_MIN: usize = 300;
const SAMPLE_DECAY: f64 = 0.7;
/// Images are too much for a line if its first write, or so many in a row, take this long.
const SLOW_WRITE: Duration = Duration::from_millis(150);
const SLOW_WRITES: u32 = 3;

/// A terminal in raw mode, on its alternate screen.
#[derive(Debug)]
pub(crate) struct Terminal {
    /// Closed when the terminal is gone.
    pub(crate) keys: UnboundedReceiver<KeyEvent>,
    has_sixel: Arc<AtomicBool>,
}

#[derive(Debug)]
pub(crate) struct Line {
    output: File,
    /// When each status request was answered.
    answers: Receiver<Instant>,
    /// When the request was sent that is not answered yet. Some terminals never answer.
    asked: Option<Instant>,
    round_trip: Duration,
    /// Bytes and seconds of the latest writes.
    recent: (f64, f64),
    slow_writes: u32,
}

/// Without the lock and the buffer of [`io::Stdout`].
fn duplicate(stream: &impl AsFd) -> io::Result<File> {
    Ok(stream.as_fd().try_clone_to_owned()?.into())
}

impl Terminal {
    pub(crate) fn open() -> io::Result<(Self, Line)> {
        let input = if io::stdin().is_terminal() { duplicate(&io::stdin())? } else { File::open("/dev/tty")? };
        let mut output = duplicate(&io::stdout())?;
        enable_raw_mode()?;
        let ((pressed, keys), (answered, answers)) = (unbounded_channel(), mpsc::channel());
        let terminal = Self { keys, has_sixel: Arc::default() };
        let report_panic = std::panic::take_hook();
        std::panic::set_hook(Box::new(move |panic| {
            restore();
            report_panic(panic);
            std::process::exit(101);
        }));
        let has_sixel = terminal.has_sixel.clone();
        thread::Builder::new().name("keys".to_owned()).spawn(move || read(input, &pressed, &answered, &has_sixel))?;
        let asked = Some(Instant::now());
        output.write_all(&[ENTER, STATUS_REQUEST].concat())?;
        let mut line = Line {
            output,
            answers,
            asked,
            round_trip: Duration::MAX,
            recent: (0.0, 0.0),
            slow_writes: SLOW_WRITES - 1,
        };
        line.wait_for_answer(FIRST_ANSWER_TIMEOUT);
        Ok((terminal, line))
    }

    pub(crate) fn has_sixel(&self) -> bool {
        self.has_sixel.load(Ordering::Relaxed)
    }
}

impl Drop for Terminal {
    fn drop(&mut self) {
        restore();
    }
}

/// Returns also when the terminal takes no output.
fn restore() {
    let (done, written) = mpsc::channel();
    let _ = thread::Builder::new()
        .spawn(move || done.send(duplicate(&io::stdout()).and_then(|mut out| out.write_all(LEAVE))));
    let _ = written.recv_timeout(RESTORE_TIMEOUT);
    let _ = disable_raw_mode();
}

fn read(mut input: File, keys: &UnboundedSender<KeyEvent>, answers: &Sender<Instant>, has_sixel: &AtomicBool) {
    let (mut pending, mut block) = (Vec::new(), [0; 256]);
    while let Ok(count @ 1..) = input.read(&mut block) {
        pending.extend_from_slice(&block[..count]);
        while let Some((token, length)) = parse(&pending) {
            pending.drain(..length);
            match token {
                Token::Key(key) => _ = keys.send(key),
                Token::Ready => _ = answers.send(Instant::now()),
                Token::HasSixel => has_sixel.store(true, Ordering::Relaxed),
                Token::Unknown => {}
            }
        }
        if pending == [0x1b] && poll(&mut [PollFd::new(input.as_fd(), PollFlags::POLLIN)], ESCAPE_TIMEOUT_MS) == Ok(0) {
            pending.clear();
            let _ = keys.send(KeyCode::Esc.into());
        }
    }
}

impl Line {
    /// Returns when the terminal has shown it.
    pub(crate) fn write(&mut self, bytes: &[u8]) -> io::Result<()> {
        self.wait_for_answer(Duration::ZERO);
        let (began, asks) = (Instant::now(), self.asked.is_none());
        self.output.write_all(&[BEGIN_UPDATE, bytes, END_UPDATE, if asks { STATUS_REQUEST } else { b"" }].concat())?;
        let mut took = began.elapsed();
        if asks {
            self.asked = Some(began);
            self.wait_for_answer(ANSWER_TIMEOUT);
            took = began.elapsed().saturating_sub(self.round_trip);
        }
        if bytes.len() >= SAMPLE_BYTES_MIN / 2 {
            self.recent =
                (self.recent.0 * SAMPLE_DECAY + bytes.len() as f64, self.recent.1 * SAMPLE_DECAY + took.as_secs_f64());
            self.slow_writes = if took > SLOW_WRITE { self.slow_writes + 1 } else { 0 };
        }
        Ok(())
    }

    fn wait_for_answer(&mut self, timeout: Duration) {
        if let Ok(answered) = self.answers.recv_timeout(timeout)
            && let Some(asked) = self.asked.take()
        {
            self.round_trip = self.round_trip.min(answered - asked);
        }
    }

    /// How long the next write may be.
    #[allow(clippy::cast_possible_truncation, reason = "below the rate of a fast line")]
    pub(crate) fn budget_bytes(&self) -> usize {
        let rate = self.recent.0 / self.recent.1;
        if rate >= FAST_BYTES_PER_SECOND {
            usize::MAX
        } else {
            ((rate * WRITE_TIME.as_secs_f64()) as usize).max(SAMPLE_BYTES_MIN)
        }
    }

    pub(crate) fn is_too_slow_for_images(&self) -> bool {
        self.slow_writes >= SLOW_WRITES
    }
}
