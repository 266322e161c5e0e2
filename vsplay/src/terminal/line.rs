//! The connection to the terminal.
//!
//! Buffers on the way, such as those of ssh, can hold seconds of output, and the response to a key
//! would wait behind it. So each write ends with a status request, and the next write waits for any
//! response that is overdue. The responses also measure the speed of the connection.
//!
//! Invariant: the terminal is restored when its [`Terminal`] is dropped, and on a panic of any
//! thread.

use std::{
    collections::VecDeque,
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

/// Switches to the alternate screen, hides the cursor, and asks for the device attributes.
const ENTER: &[u8] = b"\x1b[?1049h\x1b[?25l\x1b[c";
/// Undoes [`ENTER`], after ending any image that was cut off.
const LEAVE: &[u8] = b"\x1b\\\x1b[?2026l\x1b[m\x1b[?1049l\x1b[?25h";
const STATUS_REQUEST: &[u8] = b"\x1b[5n";
/// Between these the terminal shows nothing new, so no frame tears.
const BEGIN_UPDATE: &[u8] = b"\x1b[?2026h";
const END_UPDATE: &[u8] = b"\x1b[?2026l";
const FIRST_ANSWER_TIMEOUT: Duration = Duration::from_millis(150);
const ANSWER_TIMEOUT: Duration = Duration::from_secs(30);
/// With a shorter round trip, each write simply waits for its response.
const ROUND_TRIP_MIN: Duration = Duration::from_millis(5);
/// How long the exit waits for a terminal that accepts no output.
const RESTORE_TIMEOUT: Duration = Duration::from_secs(2);
/// An escape that nothing follows for this long is the key.
const ESCAPE_TIMEOUT_MS: u8 = 50;
/// A connection above this rate is fast.
const FAST_BYTES_PER_SECOND: f64 = 1e6;
/// On a slower connection a write is limited to this time, which is the longest that the response
/// to a key waits.
const WRITE_TIME: Duration = Duration::from_millis(50);
/// The smallest budget for a write. A write of less than half of it says too little about the rate.
const SAMPLE_BYTES_MIN: usize = 300;
const SAMPLE_DECAY: f64 = 0.7;
/// A write that takes longer than this is slow.
const SLOW_WRITE: Duration = Duration::from_millis(150);
/// A connection is too slow for images after this many slow writes in a row, or after one if it was
/// never fast.
const SLOW_WRITES: u32 = 3;
/// A single write that takes this long has the same effect.
const VERY_SLOW_WRITE: Duration = Duration::from_secs(2);
/// Output is written in blocks of this size, and can be abandoned between them.
const BLOCK_BYTES: usize = 4096;

static IS_RESTORED: AtomicBool = AtomicBool::new(false);

/// A terminal in raw mode, on its alternate screen.
#[derive(Debug)]
pub(crate) struct Terminal {
    /// Closed when the terminal is gone.
    pub(crate) keys: UnboundedReceiver<KeyEvent>,
    has_sixel: Arc<AtomicBool>,
}

/// The output to the terminal, paced by the terminal's answers.
#[derive(Debug)]
pub(crate) struct Line {
    output: File,
    /// When each status request was answered.
    answers: Receiver<Instant>,
    /// The writes that are not answered yet: when each began, and its bytes.
    open: VecDeque<(Instant, usize)>,
    /// None while the terminal does not answer, as some never do.
    last_answer: Option<Instant>,
    round_trip: Duration,
    was_fast: bool,
    has_been_slow: bool,
    /// Bytes and seconds of the latest writes, as decaying sums.
    recent: (f64, f64),
    slow_writes: u32,
}

/// Opens a standard stream as a file, to bypass the lock and the buffer of [`io::Stdout`].
fn duplicate(stream: &impl AsFd) -> io::Result<File> {
    Ok(stream.as_fd().try_clone_to_owned()?.into())
}

impl Terminal {
    /// Enters raw mode and the alternate screen, and starts the thread that reads keys.
    pub(crate) fn open() -> io::Result<(Self, Line)> {
        let input = if io::stdin().is_terminal() {
            duplicate(&io::stdin())?
        } else {
            File::open("/dev/tty")?
        };
        let mut output = duplicate(&io::stdout())?;

        // `terminal` is created right after this, so that any later error restores the terminal.
        enable_raw_mode()?;
        let (pressed, keys) = unbounded_channel();
        let (answered, answers) = mpsc::channel();
        let terminal = Self { keys, has_sixel: Arc::default() };

        // A panic message would be lost on the alternate screen.
        let report_panic = std::panic::take_hook();
        std::panic::set_hook(Box::new(move |panic| {
            restore();
            report_panic(panic);
            std::process::exit(101);
        }));

        let has_sixel = terminal.has_sixel.clone();
        thread::Builder::new()
            .name("keys".to_owned())
            .spawn(move || read(input, &pressed, &answered, &has_sixel))?;

        // The first status request shows whether this terminal answers at all.
        let open = [(Instant::now(), 0)].into();
        output.write_all(&[ENTER, STATUS_REQUEST].concat())?;
        let mut line = Line {
            output,
            answers,
            open,
            last_answer: None,
            was_fast: false,
            has_been_slow: false,
            round_trip: Duration::MAX,
            recent: (0.0, 0.0),
            slow_writes: 0,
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

/// Leaves the alternate screen and raw mode. The write runs on another thread, so that this returns
/// even if the terminal accepts no output. Errors are ignored: there is nowhere left to show them.
fn restore() {
    IS_RESTORED.store(true, Ordering::Relaxed);
    let (done, written) = mpsc::channel();
    let _ = thread::Builder::new().spawn(move || {
        done.send(duplicate(&io::stdout()).and_then(|mut out| out.write_all(LEAVE)))
    });
    let _ = written.recv_timeout(RESTORE_TIMEOUT);
    let _ = disable_raw_mode();
}

/// Reads the terminal's input until it ends, and passes each token on. A send fails only while the
/// dashboard is closing.
fn read(
    mut input: File,
    keys: &UnboundedSender<KeyEvent>,
    answers: &Sender<Instant>,
    has_sixel: &AtomicBool,
) {
    let mut pending = Vec::new();
    let mut block = [0; 256];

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

        // An escape that nothing follows is the key, not the start of a sequence.
        if pending == [0x1b]
            && poll(&mut [PollFd::new(input.as_fd(), PollFlags::POLLIN)], ESCAPE_TIMEOUT_MS)
                == Ok(0)
        {
            pending.clear();
            let _ = keys.send(KeyCode::Esc.into());
        }
    }
}

impl Line {
    /// Writes one update of the screen, and returns when the next would not have to queue behind
    /// it.
    pub(crate) fn write(&mut self, bytes: &[u8]) -> io::Result<()> {
        // Collect the responses that have arrived since the last write.
        while self.wait_for_answer(Duration::ZERO) {}

        let began = Instant::now();
        let asks = self.last_answer.is_some();
        let update =
            [BEGIN_UPDATE, bytes, END_UPDATE, if asks { STATUS_REQUEST } else { b"" }].concat();
        for block in update.chunks(BLOCK_BYTES) {
            if IS_RESTORED.load(Ordering::Relaxed) {
                break;
            }
            self.output.write_all(block)?;
        }

        if asks {
            self.open.push_back((began, bytes.len()));
        } else {
            self.measure(bytes.len(), began.elapsed());
        }

        // A fast connection with a long round trip may have several frames in flight.
        let age_max = if self.is_fast() {
            self.round_trip.saturating_sub(ROUND_TRIP_MIN)
        } else {
            Duration::ZERO
        };
        self.wait_for_writes_older_than(age_max);
        Ok(())
    }

    fn wait_for_writes_older_than(&mut self, age: Duration) {
        while self.last_answer.is_some()
            && self.open.front().is_some_and(|(began, _)| began.elapsed() >= age)
        {
            if !self.wait_for_answer(ANSWER_TIMEOUT) {
                self.last_answer = None;
                self.slow_writes = SLOW_WRITES;
            }
        }
    }

    /// Takes one answer and measures the oldest open write by it. False if none came in time.
    fn wait_for_answer(&mut self, timeout: Duration) -> bool {
        let Ok(answered) = self.answers.recv_timeout(timeout) else { return false };
        if let Some((began, bytes)) = self.open.pop_front() {
            self.round_trip = self.round_trip.min(answered - began);
            let line_free = self.last_answer.replace(answered).unwrap_or(began);
            self.measure(bytes, answered - line_free.max(began + self.round_trip));
        }
        true
    }

    fn measure(&mut self, bytes: usize, took: Duration) {
        if bytes < SAMPLE_BYTES_MIN / 2 {
            return;
        }

        self.recent = (
            self.recent.0 * SAMPLE_DECAY + bytes as f64,
            self.recent.1 * SAMPLE_DECAY + took.as_secs_f64(),
        );
        self.was_fast |= self.is_fast();

        // Once the count has reached its limit, it stays there.
        if took > VERY_SLOW_WRITE {
            self.slow_writes = SLOW_WRITES;
        } else if self.slow_writes < SLOW_WRITES {
            self.slow_writes = if took > SLOW_WRITE { self.slow_writes + 1 } else { 0 };
        }
        self.has_been_slow |= took > SLOW_WRITE;
    }

    fn is_fast(&self) -> bool {
        self.recent.0 > self.recent.1 * FAST_BYTES_PER_SECOND
    }

    /// How many bytes the next write may have.
    #[allow(clippy::cast_possible_truncation, reason = "below the rate of a fast line")]
    pub(crate) fn budget_bytes(&self) -> usize {
        let rate = self.recent.0 / self.recent.1;
        if self.is_fast() {
            usize::MAX
        } else {
            ((rate * WRITE_TIME.as_secs_f64()) as usize).max(SAMPLE_BYTES_MIN)
        }
    }

    pub(crate) fn is_too_slow_for_images(&self) -> bool {
        self.slow_writes >= SLOW_WRITES || (self.has_been_slow && !self.was_fast)
    }
}

/// Waits for the outstanding answers, which the shell would otherwise read as keys.
impl Drop for Line {
    fn drop(&mut self) {
        self.wait_for_writes_older_than(Duration::ZERO);
    }
}
