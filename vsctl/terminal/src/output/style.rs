//! How results are written.

use vs_client::cli::OutputFormat;

/// Clears the screen and its scrollback.
pub const CLEAR: &str = "\x1b[H\x1b[2J\x1b[3J";

/// How the user wants results written.
#[derive(Clone, Debug)]
pub struct Style {
    pub format: OutputFormat,
    pub columns: Vec<String>,
    pub headers: bool,
    pub exact_bytes: bool,
    pub exact_times: bool,
    pub color: bool,
    pub quiet: bool,
    pub now_ms: u64,
    /// The width of the terminal, or `None` in a pipe.
    pub width: Option<usize>,
}

impl Style {
    /// Whether the result is a table or other text for people, and not data for programs.
    pub fn is_for_people(&self) -> bool {
        matches!(self.format, OutputFormat::Table | OutputFormat::Wide)
    }

    /// Whether a person reads the result on a terminal. Scripts parse the same tables from a pipe.
    pub fn is_on_screen(&self) -> bool {
        self.is_for_people() && self.width.is_some()
    }

    /// Whether messages alone tell the result: neither data nor columns were asked for.
    pub fn is_plain(&self) -> bool {
        self.format == OutputFormat::Table && self.columns.is_empty()
    }

    /// Whether the result is one document, which has a place for the next page's token.
    pub fn is_document(&self) -> bool {
        matches!(self.format, OutputFormat::Json | OutputFormat::Yaml)
    }
}
