//! The chunk map: time runs to the right, and each node or disk has a row. A cell stands for all chunks of its time, and
//! shows the one that matters most.

use std::ops::Range;

use ratatui::{
    style::Style,
    text::{Line, Span},
};
use vs_core::unit::format_length;

use crate::theme::Theme;

/// The columns between two labels of the time axis, at least.
const LABEL_COLUMNS: usize = 18;

/// What a cell shows. A later one hides an earlier one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Mark {
    Data,
    Parity,
    InTier,
    /// The chunk belongs on a node or a disk that does not answer.
    Down,
    /// The chunk belongs here and is not here yet. Repair or a move will write it.
    Pending,
    Damaged,
    /// Too few chunks of this time can be read, on all rows together.
    Unreadable,
    /// In the player: the chunk came from this node, and is in the buffer.
    Buffered,
    /// In the player: the chunk is on its way from this node.
    Fetching,
}

impl Mark {
    #[must_use]
    pub fn symbol(self) -> char {
        match self {
            Self::Data => '▇',
            Self::Parity => '░',
            Self::InTier => '▒',
            Self::Down => '·',
            Self::Pending => '+',
            Self::Damaged => '✗',
            Self::Unreadable => '!',
            Self::Buffered => '▪',
            Self::Fetching => '↓',
        }
    }

    /// The words of the legend.
    #[must_use]
    pub fn meaning(self) -> &'static str {
        match self {
            Self::Data => "data",
            Self::Parity => "parity",
            Self::InTier => "in a tier",
            Self::Down => "down",
            Self::Pending => "pending repair or move",
            Self::Damaged => "damaged",
            Self::Unreadable => "unreadable",
            Self::Buffered => "buffered",
            Self::Fetching => "fetching",
        }
    }

    #[must_use]
    pub fn style(self, theme: Theme) -> Style {
        match self {
            Self::Data | Self::InTier => theme.accent(),
            Self::Parity => theme.parity(),
            Self::Down | Self::Damaged | Self::Unreadable => theme.bad(),
            Self::Pending | Self::Fetching => theme.warn().patch(theme.strong()),
            Self::Buffered => theme.good(),
        }
    }
}

/// Some chunks of one row.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Extent {
    /// An empty range stands for chunks without a duration, such as a poster. They get one cell.
    pub time_ms: Range<u64>,
    pub mark: Mark,
    pub bytes: u64,
}

/// The time that a map shows, and its width.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TimeAxis {
    pub time_ms: Range<u64>,
    pub columns: usize,
}

impl TimeAxis {
    fn length_ms(&self) -> u64 {
        self.time_ms.end.saturating_sub(self.time_ms.start).max(1)
    }

    /// Returns the column of a time, or the nearest one.
    #[must_use]
    pub fn column_of(&self, at_ms: u64) -> usize {
        let offset = u128::from(at_ms.saturating_sub(self.time_ms.start));
        let column = offset * self.columns as u128 / u128::from(self.length_ms());
        usize::try_from(column).unwrap_or(usize::MAX).min(self.columns.saturating_sub(1))
    }

    /// Returns the time at which a column begins.
    #[must_use]
    pub fn time_of(&self, column: usize) -> u64 {
        let offset = u128::from(self.length_ms()) * column as u128 / self.columns.max(1) as u128;
        self.time_ms.start.saturating_add(u64::try_from(offset).unwrap_or(u64::MAX))
    }

    /// Returns the columns that a time touches.
    #[must_use]
    pub fn columns_of(&self, time_ms: &Range<u64>) -> Range<usize> {
        let last_ms = time_ms.end.saturating_sub(1).max(time_ms.start);
        if self.columns == 0 || last_ms < self.time_ms.start || time_ms.start > self.time_ms.end {
            return 0..0;
        }

        // The last column of a chunk that ends just after the start of a column is left to the next chunk.
        let first = self.column_of(time_ms.start);
        let end = if time_ms.end >= self.time_ms.end {
            self.columns
        } else {
            self.column_of(time_ms.end)
        };
        first..end.max(first + 1)
    }

    /// Returns the cells of a row. Where a cell has only data and parity, it shows the one with more bytes.
    #[must_use]
    pub fn cells(&self, extents: &[Extent]) -> Vec<Option<Mark>> {
        let mut cells = vec![None; self.columns];
        let mut data_surplus = vec![0_i128; self.columns];
        for extent in extents {
            for column in self.columns_of(&extent.time_ms) {
                cells[column] = cells[column].max(Some(extent.mark));
                match extent.mark {
                    Mark::Data => data_surplus[column] += i128::from(extent.bytes),
                    Mark::Parity => data_surplus[column] -= i128::from(extent.bytes),
                    _ => {}
                }
            }
        }

        for (cell, surplus) in cells.iter_mut().zip(data_surplus) {
            if *cell == Some(Mark::Parity) && surplus > 0 {
                *cell = Some(Mark::Data);
            }
        }
        cells
    }

    /// Returns the line of times above the rows. Each begins at its column, except the last, which ends at the right edge.
    #[must_use]
    pub fn labels(&self) -> String {
        let end = format_length(self.time_ms.end);
        let count = (self.columns / LABEL_COLUMNS).max(1);

        let mut line = String::new();
        let mut previous = String::new();
        for column in (0..count).map(|nth| nth * self.columns / count) {
            let label = format_length(self.time_of(column));
            if label != previous && label != end {
                line = format!("{line:column$}{label}");
            }
            previous = label;
        }

        let before_end = self.columns.saturating_sub(end.len());
        if line.len() < before_end { format!("{line:before_end$}{end}") } else { line }
    }
}

/// Draws the cells of a row.
#[must_use]
pub fn cell_spans(cells: &[Option<Mark>], theme: Theme) -> Vec<Span<'static>> {
    let mut spans = Vec::new();
    for run in cells.chunk_by(|left, right| left == right) {
        spans.push(match run[0] {
            Some(mark) => {
                Span::styled(mark.symbol().to_string().repeat(run.len()), mark.style(theme))
            }
            None => Span::raw(" ".repeat(run.len())),
        });
    }
    spans
}

/// Explains these marks, in as many lines of `columns` as that takes.
pub fn legend(
    marks: impl IntoIterator<Item = Mark>,
    columns: usize,
    theme: Theme,
) -> Vec<Line<'static>> {
    const GAP: &str = "  ";

    let mut lines: Vec<Line<'static>> = Vec::new();
    for mark in marks {
        let symbol = Span::styled(mark.symbol().to_string(), mark.style(theme));
        let meaning = Span::styled(format!(" {}", mark.meaning()), theme.dim());
        match lines.last_mut() {
            Some(line) if line.width() + GAP.len() + 1 + meaning.width() <= columns => {
                line.extend([Span::raw(GAP), symbol, meaning]);
            }
            _ => lines.push(Line::from(vec![symbol, meaning])),
        }
    }
    lines
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;
    use crate::ascii;

    fn row(extents: &[(Range<u64>, Mark, u64)]) -> String {
        let extents =
            extents.iter().cloned().map(|(time_ms, mark, bytes)| Extent { time_ms, mark, bytes });
        let cells = TimeAxis { time_ms: 0..1_000, columns: 10 }.cells(&Vec::from_iter(extents));
        cells.iter().map(|cell| cell.map_or(' ', Mark::symbol)).collect()
    }

    #[test]
    fn the_smallest_damaged_chunk_is_seen() {
        assert_eq!(
            row(&[(0..1_000, Mark::Data, 9_000), (555..555, Mark::Damaged, 1)]),
            "▇▇▇▇▇✗▇▇▇▇"
        );
    }

    #[test]
    fn damage_at_the_very_end_is_seen() {
        assert_eq!(row(&[(1_000..1_000, Mark::Damaged, 1)]), "         ✗");
    }

    #[test]
    fn a_cell_with_data_and_parity_shows_the_larger() {
        let extents =
            [(0..400, Mark::Data, 5), (0..200, Mark::Parity, 9), (200..400, Mark::Parity, 1)];
        assert_eq!(row(&extents), "░░▇▇      ");
    }

    #[test]
    fn the_axis_is_as_wide_as_the_rows() {
        let axis = TimeAxis { time_ms: 0..2_400_000, columns: 40 };
        assert_eq!(axis.labels(), "0:00                20:00          40:00");
    }

    #[test]
    fn marks_differ_without_colour_and_without_unicode() {
        use Mark::*;
        let marks = [Data, Parity, InTier, Down, Pending, Damaged, Unreadable, Buffered, Fetching];
        let symbols = BTreeSet::from(marks.map(|mark| ascii::closest(mark.symbol())));
        assert_eq!(symbols.len(), marks.len());
    }
}
