//! Standard output, and what happens when its reader closes the pipe, as `head` does.

use std::{
    error::Error,
    fmt,
    io::{self, Write},
    sync::OnceLock,
};

use vs_core::error::{ErrorCode, Failure};

static OUTPUT_KIND: OnceLock<OutputKind> = OnceLock::new();

/// What the output of a command is. This decides what a closed pipe does to the command.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum OutputKind {
    /// The output reports on work, or the exit code is a verdict. Without a reader the output is
    /// dropped, and the command finishes and exits with its true code.
    #[default]
    Report,
    /// Printing is all that the command does. Without a reader it stops, and exits with 0.
    Listing,
    /// The output is a secret that is shown only once. Without a reader it is lost, so the command fails.
    Secret,
}

impl OutputKind {
    /// Makes this the kind of the running command. Only the first call counts.
    pub fn install(self) {
        OUTPUT_KIND.get_or_init(|| self);
    }
}

/// The error that stops a [`OutputKind::Listing`] whose reader has closed the pipe.
#[derive(Debug)]
pub struct ReaderGone;

impl fmt::Display for ReaderGone {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("standard output was closed by the reader")
    }
}

impl Error for ReaderGone {}

/// Writes bytes to standard output and flushes them.
pub(super) fn write_bytes(bytes: &[u8]) -> anyhow::Result<()> {
    let mut stdout = io::stdout().lock();
    let Err(error) = stdout.write_all(bytes).and_then(|()| stdout.flush()) else { return Ok(()) };
    if error.kind() != io::ErrorKind::BrokenPipe {
        return Err(anyhow::Error::new(error).context("cannot write to standard output"));
    }

    match OUTPUT_KIND.get().copied().unwrap_or_default() {
        OutputKind::Report => Ok(()),
        OutputKind::Listing => Err(ReaderGone.into()),
        OutputKind::Secret => {
            let lost = Failure::new(ErrorCode::LocalFile, "the new secret could not be printed");
            Err(lost
                .because(ReaderGone)
                .hint("it cannot be shown again, so create a new one")
                .into())
        }
    }
}
