//! A table whose columns adapt to its width.

use ratatui::{
    style::Style,
    text::{Line, Span},
};
use unicode_width::UnicodeWidthStr;
use vs_core::{
    id::NodeId,
    text::{fold, sanitize},
};
use vs_screen::text::UNKNOWN;

use crate::{cluster::rates::Metric, pane::Item};

pub(crate) const COLUMN_GAP: usize = 2;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Sizing {
    /// As wide as its widest cell, and at least so wide.
    Fit(usize),
    /// Text that may be shortened to so many columns.
    Elastic(usize),
    /// A gauge or a graph, which grows from the first width to the second.
    Drawn(usize, usize),
}

/// Where text stands in its column, and which end of it is shortened.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Alignment {
    Left,
    Right,
    /// On the left, but shortened at its start.
    Path,
}

#[derive(Clone, Copy, Debug)]
pub(crate) struct Column {
    pub(crate) heading: &'static str,
    pub(crate) alignment: Alignment,
    sizing: Sizing,
    /// A narrow table drops the columns with the highest rank first. Rank 0 always stays.
    rank: u8,
}

impl Column {
    pub(super) const fn text(heading: &'static str, rank: u8) -> Self {
        Self { heading, alignment: Alignment::Left, sizing: Sizing::Fit(0), rank }
    }

    /// `width` keeps the table still while the numbers change.
    pub(super) const fn number(heading: &'static str, width: usize, rank: u8) -> Self {
        Self { heading, alignment: Alignment::Right, sizing: Sizing::Fit(width), rank }
    }

    pub(super) const fn elastic(heading: &'static str, width_min: usize, rank: u8) -> Self {
        Self { sizing: Sizing::Elastic(width_min), ..Self::text(heading, rank) }
    }

    pub(super) const fn aligned(self, alignment: Alignment) -> Self {
        Self { alignment, ..self }
    }

    pub(super) const fn drawn(
        heading: &'static str,
        width_min: usize,
        width_max: usize,
        rank: u8,
    ) -> Self {
        Self { sizing: Sizing::Drawn(width_min, width_max), ..Self::text(heading, rank) }
    }
}

#[derive(Clone, Debug)]
pub(crate) enum Cell {
    Text(Span<'static>),
    Gauge { done: u64, total: u64, style: Style },
    Graph(NodeId, Metric),
}

impl Cell {
    /// Sanitizes the text, as [`Self::styled`] does.
    pub(super) fn plain(text: impl AsRef<str>) -> Self {
        Self::styled(text, Style::new())
    }

    pub(super) fn styled(text: impl AsRef<str>, style: Style) -> Self {
        Self::Text(Span::styled(sanitize(text.as_ref()), style))
    }

    pub(super) fn or_unknown(text: Option<String>) -> Self {
        Self::plain(text.as_deref().unwrap_or(UNKNOWN))
    }

    fn text(&self) -> &str {
        match self {
            Self::Text(span) => &span.content,
            Self::Gauge { .. } | Self::Graph(..) => "",
        }
    }
}

/// One line of a table. An item whose text is wrapped has several in a row.
#[derive(Clone, Debug)]
pub(crate) struct Row {
    pub(crate) item: Item,
    pub(crate) cells: Vec<Cell>,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Table {
    pub(crate) columns: &'static [Column],
    pub(crate) rows: Vec<Row>,
    /// Stands in the frame, on the right.
    pub(crate) summary: Line<'static>,
    /// Stands in place of the rows if there are none.
    pub(crate) placeholder: String,
}

/// Whether a text has all words of a filter, in any case.
pub(crate) fn matches_filter(text: &str, filter: &str) -> bool {
    let text = fold(text);
    fold(filter).split_whitespace().all(|word| text.contains(word))
}

impl Table {
    /// The number of lines above the rows.
    pub(crate) fn heading_lines(&self) -> usize {
        usize::from(self.columns.iter().any(|column| !column.heading.is_empty()))
    }

    /// Keeps the items that have all words of the filter in their rows.
    pub(crate) fn filter(&mut self, filter: &str) {
        if filter.is_empty() || self.rows.is_empty() {
            return;
        }

        let mut kept = Vec::new();
        for rows in self.rows.chunk_by(|left, right| left.item == right.item) {
            let texts: Vec<_> = rows.iter().flat_map(|row| &row.cells).map(Cell::text).collect();
            if matches_filter(&texts.join(" "), filter) {
                kept.extend_from_slice(rows);
            }
        }
        self.rows = kept;
        "no matches".clone_into(&mut self.placeholder);
    }

    /// Chooses the columns that fit, and returns the position and the width of each.
    pub(crate) fn fit(&self, width: usize) -> Vec<(usize, usize)> {
        let (mut widths, wanted): (Vec<_>, Vec<_>) =
            (0..self.columns.len()).map(|at| self.width_range(at)).unzip();
        let mut shown: Vec<_> = (0..self.columns.len()).collect();
        let used = |shown: &[usize], widths: &[usize]| {
            shown
                .iter()
                .map(|at| widths[*at] + COLUMN_GAP)
                .sum::<usize>()
                .saturating_sub(COLUMN_GAP)
        };

        while used(&shown, &widths) > width {
            let rank = shown.iter().map(|at| self.columns[*at].rank).max().unwrap_or(0);
            if rank == 0 {
                break;
            }
            shown.retain(|at| self.columns[*at].rank != rank);
        }

        // The rest of the width goes, one column at a time, to the narrowest that wants more.
        for _ in used(&shown, &widths)..width {
            let growing = shown.iter().filter(|at| widths[**at] < wanted[**at]);
            let Some(narrowest) = growing.min_by_key(|at| widths[**at]).copied() else { break };
            widths[narrowest] += 1;
        }
        shown.into_iter().map(|at| (at, widths[at])).collect()
    }

    /// Returns the least width of a column, and the most that it can use.
    fn width_range(&self, at: usize) -> (usize, usize) {
        let column = self.columns[at];
        let widths = self.rows.iter().map(|row| row.cells[at].text().width());
        let widest = widths.fold(column.heading.width(), usize::max);

        match column.sizing {
            Sizing::Fit(least) => (widest.max(least), widest.max(least)),
            Sizing::Elastic(least) => (widest.min(least), widest),
            Sizing::Drawn(least, most) => (least, most),
        }
    }
}
