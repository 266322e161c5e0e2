//! Colours by meaning, and the frame of a pane. Colour is never the only carrier of meaning.

use ratatui::{
    layout::Alignment,
    style::{Color, Modifier, Style},
    text::Line,
    widgets::{Block, BorderType},
};

/// The colours that nodes get in turn. Like all colours here, they are middle tones of xterm's 256,
/// which are readable on light and dark backgrounds.
const NODE_COLORS: [u8; 6] = [28, 31, 133, 136, 69, 167];

/// The styles of a screen, with or without colours.
#[derive(Clone, Copy, Debug)]
pub struct Theme {
    color: bool,
}

impl Theme {
    #[must_use]
    pub fn new(has_color: bool) -> Self {
        Self { color: has_color }
    }

    fn colored(self, index: u8) -> Style {
        if self.color { Style::new().fg(Color::Indexed(index)) } else { Style::new() }
    }

    #[must_use]
    pub fn strong(self) -> Style {
        Style::new().add_modifier(Modifier::BOLD)
    }

    #[must_use]
    pub fn accent(self) -> Style {
        self.colored(31)
    }

    #[must_use]
    pub fn dim(self) -> Style {
        self.colored(243)
    }

    #[must_use]
    pub fn good(self) -> Style {
        self.colored(28)
    }

    #[must_use]
    pub fn warn(self) -> Style {
        self.colored(166)
    }

    #[must_use]
    pub fn bad(self) -> Style {
        self.colored(196)
    }

    /// The style of parity, beside data in [`Self::accent`].
    #[must_use]
    pub fn parity(self) -> Style {
        self.colored(133)
    }

    /// The colour of a node, by its position.
    #[must_use]
    pub fn node(self, at: usize) -> Style {
        self.colored(NODE_COLORS[at % NODE_COLORS.len()])
    }

    /// Adds to a frame how many rows do not fit into it, if any.
    #[must_use]
    pub fn with_cut_note(self, frame: Block<'_>, hidden_rows: usize) -> Block<'_> {
        match hidden_rows {
            0 => frame,
            rows => frame
                .title_bottom(Line::styled(format!(" {rows} more "), self.warn()).right_aligned()),
        }
    }

    /// The frame of a pane, with its name on the left and a summary on the right.
    #[must_use]
    pub fn frame<'a>(self, name: &str, summary: impl Into<Line<'a>>) -> Block<'a> {
        let name = Line::from(format!(" {name} ")).style(self.accent());
        let mut summary: Line = summary.into();
        if summary.width() > 0 {
            summary.spans.insert(0, " ".into());
            summary.push_span(" ");
        }
        Block::bordered()
            .border_type(BorderType::Rounded)
            .border_style(self.dim())
            .title(name)
            .title(summary.alignment(Alignment::Right))
    }
}
