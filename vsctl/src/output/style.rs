//! How results are written.

use vs_client::cli::OutputFormat;

/// Clears the screen and its scrollback.
pub(crate) const CLEAR: &str = "\x1b[H\x1b[2J\x1b[3J";

/// How the user wants results written.
#[derive(Clone, Debug)]
pub(crate) struct Style {
    pub(crate) format: OutputFormat,
    pub(crate) columns: Vec<String>,
    pub(crate) headers: bool,
    pub(crate) exact_bytes: bool,
    pub(crate) exact_times: bool,
    pub(crate) color: bool,
    pub(crate) quiet: bool,
    pub(crate) now_ms: u64,
    /// The width of the terminal, or `None` in a pipe.
    pub(crate) width: Option<usize>,
}

impl Style {
    /// Whether the result is a table or other text for people, and not data for programs.
    pub(crate) fn is_for_people(&self) -> bool {
        matches!(self.format, OutputFormat::Table | OutputFormat::Wide)
    }

    /// Whether a person reads the result on a terminal. Scripts parse the same tables from a pipe.
    pub(crate) fn is_on_screen(&self) -> bool {
        self.is_for_people() && self.width.is_some()
    }

    /// Whether messages alone tell the result: neither data nor columns were asked for.
    pub(crate) fn is_plain(&self) -> bool {
        self.format == OutputFormat::Table && self.columns.is_empty()
    }

    /// Whether the result is one document, which has a place for the next page's token.
    pub(crate) fn is_document(&self) -> bool {
        matches!(self.format, OutputFormat::Json | OutputFormat::Yaml)
    }
}

#[cfg(test)]
pub(crate) fn test_style(format: OutputFormat) -> Style {
    Style {
        format,
        columns: Vec::new(),
        headers: true,
        exact_bytes: false,
        exact_times: false,
        color: false,
        quiet: false,
        now_ms: 1_700_000_190_000,
        width: None,
    }
}
