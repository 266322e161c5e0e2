//! The terminal while the console has it.

use std::{io, time::Duration};

use crossterm::{
    event::{self, Event},
    execute,
    style::Print,
};
use tokio::task::JoinHandle;
use vsctl_console::console::Console;

/// Reports clicks and the wheel. crossterm's own command would also report every move of the mouse.
const MOUSE_ON: &str = "\x1b[?1000h\x1b[?1006h";
const MOUSE_OFF: &str = "\x1b[?1006l\x1b[?1000l";
/// How long one wait for input lasts.
const INPUT_WAIT: Duration = Duration::from_millis(500);

/// Dropping it restores the terminal, however the command ends.
pub(super) struct RawTerminal {
    terminal: ratatui::DefaultTerminal,
    /// The wait for the next input. There is none just after an input, so that the player can have the keyboard.
    reading: Option<JoinHandle<io::Result<Option<Event>>>>,
}

impl RawTerminal {
    pub(super) fn open() -> io::Result<Self> {
        let opened = Self { terminal: ratatui::try_init()?, reading: None };
        execute!(io::stdout(), Print(MOUSE_ON))?;
        Ok(opened)
    }

    pub(super) fn draw(&mut self, console: &mut Console) -> io::Result<()> {
        self.terminal.draw(|frame| {
            console.resize(frame.area());
            console.draw(frame.buffer_mut());
        })?;
        Ok(())
    }

    /// Waits for a key, a click or a new size. Cancel-safe.
    pub(super) async fn next_input(&mut self) -> io::Result<Event> {
        loop {
            let read = || if event::poll(INPUT_WAIT)? { event::read().map(Some) } else { Ok(None) };
            let result =
                self.reading.get_or_insert_with(|| tokio::task::spawn_blocking(read)).await;
            self.reading = None;
            if let Some(event) = result?? {
                return Ok(event);
            }
        }
    }
}

impl Drop for RawTerminal {
    fn drop(&mut self) {
        // The terminal may be gone.
        let _ = execute!(io::stdout(), Print(MOUSE_OFF));
        let _ = ratatui::try_restore();
    }
}
