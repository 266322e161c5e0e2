//! Draws a chunk map as lines of text.

use std::collections::BTreeSet;

use ratatui::{
    style::Style,
    text::{Line, Span},
};
use unicode_width::UnicodeWidthStr;
use vs_core::text::counted;
use vs_screen::{
    chunk_map::{Extent, Mark, TimeAxis, cell_spans, legend},
    text::{pad, truncate_start, wrap},
    theme::Theme,
};

use super::{
    census::{ChunkMap, MapRow, Place},
    survival::Verdict,
};

/// With more rows than this, those without any chunk of the video are left out.
const EMPTY_ROWS_UP_TO: usize = 8;
const LABEL_GAP: usize = 2;
const UNREADABLE_LABEL: &str = "lost";
const UNAVAILABLE_LABEL: &str = "gaps";

impl ChunkMap {
    /// Returns the time axis, the rows, the legend and the sentence on what the video survives.
    #[must_use]
    pub fn lines(&self, columns: usize, theme: Theme) -> Vec<Line<'static>> {
        let mut rows: Vec<_> = self.rows.iter().collect();
        if rows.len() > EMPTY_ROWS_UP_TO {
            rows.retain(|row| !row.extents.is_empty());
        }
        let left_out = self.rows.len() - rows.len();

        let mut labelled: Vec<(String, bool, &[Extent])> = Vec::new();
        for row in rows {
            labelled.push((label_of(row, columns / 3), row.is_down, &row.extents));
        }
        if !self.unreadable.is_empty() {
            let label = if self.survival.verdict() == Verdict::Lost {
                UNREADABLE_LABEL
            } else {
                UNAVAILABLE_LABEL
            };
            labelled.push((label.to_owned(), true, &self.unreadable));
        }

        let indent =
            labelled.iter().map(|(label, ..)| label.width()).max().unwrap_or(0) + LABEL_GAP;
        let axis = TimeAxis { time_ms: 0..self.length, columns: columns.saturating_sub(indent) };
        let heading = if self.duration_ms == 0 {
            "by position in the file".to_owned()
        } else {
            axis.labels()
        };
        let mut lines = vec![Line::styled(format!("{:indent$}{heading}", ""), theme.dim())];

        let mut marks: BTreeSet<Mark> = BTreeSet::new();
        for (label, is_bad, extents) in labelled {
            let cells = axis.cells(extents);
            marks.extend(cells.iter().flatten());

            let mut line = Line::from(Span::styled(
                pad(&label, indent),
                if is_bad { theme.bad() } else { theme.strong() },
            ));
            line.extend(cell_spans(&cells, theme));
            lines.push(line);
        }

        if left_out > 0 {
            let note = format!("{:indent$}{} with no chunks", "", counted(left_out, "more row"));
            lines.push(Line::styled(note, theme.dim()));
        }
        for mut line in legend(marks, axis.columns, theme) {
            line.spans.insert(0, Span::raw(" ".repeat(indent)));
            lines.push(line);
        }

        let style = match (self.survival.verdict(), self.survival.losses) {
            (Verdict::Lost | Verdict::Unavailable, _) => theme.bad(),
            (Verdict::Readable, Some(0)) => theme.warn(),
            (Verdict::Readable, _) => Style::new(),
        };
        lines.extend(
            wrap(&self.survival.sentence(), columns)
                .into_iter()
                .map(|line| Line::styled(line, style)),
        );
        lines
    }
}

/// Names a row. A path that is wider than `columns` keeps its end, in which disks differ.
fn label_of(row: &MapRow, columns: usize) -> String {
    let mut label = match &row.place {
        Place::Disk { dir, path, .. } => {
            let id = dir.map(|dir| format!("{dir} ")).unwrap_or_default();
            id + &truncate_start(path, columns)
        }
        place => place.name(),
    };

    if row.is_down {
        label += " down";
    }
    label
}
