//! Colours by meaning, and text that fits its columns. Colour is never the only carrier of meaning.

use ratatui::{
    layout::Alignment,
    style::{Color, Modifier, Style},
    text::Line,
    widgets::Block,
};
use unicode_width::{UnicodeWidthChar, UnicodeWidthStr};

use vsplay_core::picture::Palette;

/// The colours that nodes get in turn. Like all colours here, they are middle tones of xterm's 256,
/// which are readable on light and dark backgrounds.
const NODE_COLORS: [u8; 6] = [28, 31, 133, 136, 69, 167];

/// The styles of the dashboard, with or without colours.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Theme {
    color: bool,
}

impl Theme {
    pub(crate) fn of(palette: Palette) -> Self {
        Self { color: palette != Palette::None }
    }

    fn colored(self, index: u8) -> Style {
        if self.color { Style::new().fg(Color::Indexed(index)) } else { Style::new() }
    }

    pub(crate) fn strong(self) -> Style {
        Style::new().add_modifier(Modifier::BOLD)
    }

    pub(crate) fn accent(self) -> Style {
        self.colored(31)
    }

    pub(crate) fn dim(self) -> Style {
        self.colored(243)
    }

    pub(crate) fn good(self) -> Style {
        self.colored(28)
    }

    pub(crate) fn warn(self) -> Style {
        self.colored(166)
    }

    pub(crate) fn bad(self) -> Style {
        self.colored(196)
    }

    /// The colour of a node, by its position.
    pub(crate) fn node(self, at: usize) -> Style {
        self.colored(NODE_COLORS[at % NODE_COLORS.len()])
    }

    /// Adds to a frame how many rows do not fit into it, if any.
    pub(crate) fn with_cut_note(self, frame: Block<'_>, hidden_rows: usize) -> Block<'_> {
        match hidden_rows {
            0 => frame,
            rows => frame
                .title_bottom(Line::styled(format!(" {rows} more "), self.warn()).right_aligned()),
        }
    }

    /// The frame of a pane, with its name on the left and a summary on the right.
    pub(crate) fn frame<'a>(self, name: &'a str, summary: impl Into<Line<'a>>) -> Block<'a> {
        let name = Line::from(format!(" {name} ")).style(self.accent());
        let mut summary: Line = summary.into();
        if summary.width() > 0 {
            summary.spans.insert(0, " ".into());
            summary.push_span(" ");
        }
        Block::bordered()
            .border_style(self.dim())
            .title(name)
            .title(summary.alignment(Alignment::Right))
    }
}

/// Shortens a text to `columns`.
pub(crate) fn truncate(text: &str, columns: usize) -> String {
    if text.width() <= columns {
        return text.to_owned();
    }

    // One column is kept for the ellipsis.
    let mut used = 1;
    let fits = |c: &char| {
        used += c.width().unwrap_or(0);
        used <= columns
    };
    let mut short: String = text.chars().take_while(fits).collect();
    short.push('…');
    short
}

/// A bar of `columns` cells, filled by `part` (0..=1) to an eighth of a cell.
pub(crate) fn bar(columns: usize, part: f64) -> String {
    const EIGHTHS: [char; 9] = [' ', '▏', '▎', '▍', '▌', '▋', '▊', '▉', '█'];
    #[allow(
        clippy::cast_precision_loss,
        clippy::cast_possible_truncation,
        clippy::cast_sign_loss,
        reason = "a screen is narrow"
    )]
    let filled = (part * columns as f64 * 8.0) as usize;
    (0..columns).map(|column| EIGHTHS[filled.saturating_sub(8 * column).min(8)]).collect()
}
