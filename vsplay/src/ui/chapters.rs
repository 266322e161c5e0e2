//! The chapters of a video: where the keys seek to, and the timeline below the picture.

use std::time::Duration;

use ratatui::text::{Line, Span};
use vs_core::text::sanitize;
use vs_screen::{text::truncate, theme::Theme};
use vs_wire::v1;

use super::stepping::Step;

/// Later than this into a chapter, the key for the previous one goes back to its start.
const RESTART_AFTER: Duration = Duration::from_secs(3);
/// A seek may end a little before the start of its chapter.
const SEEK_TOLERANCE: Duration = Duration::from_millis(100);

/// The start and the sanitized title of each chapter, in order.
#[derive(Clone, Debug, Default)]
pub(crate) struct Chapters(Vec<(Duration, String)>);

impl Chapters {
    pub(crate) fn of(chapters: &[v1::Chapter]) -> Self {
        let read = |chapter: &v1::Chapter| {
            (Duration::from_millis(chapter.start_ms), sanitize(&chapter.title))
        };
        Self(chapters.iter().map(read).collect())
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// The chapter that a key leads to from this position.
    pub(crate) fn step(&self, position: Duration, step: Step) -> Option<&(Duration, String)> {
        match step {
            Step::Next => self.0.get(self.begun(position + SEEK_TOLERANCE)),
            Step::Previous => {
                self.0.get(self.begun(position.saturating_sub(RESTART_AFTER)).saturating_sub(1))
            }
        }
    }

    /// How many chapters have begun at a position.
    fn begun(&self, position: Duration) -> usize {
        self.0.partition_point(|(start, _)| *start <= position)
    }

    /// A line for the whole video with a mark at each chapter, and the title of the current one.
    pub(crate) fn timeline(
        &self,
        position: Duration,
        end: Duration,
        columns: usize,
        theme: Theme,
    ) -> Line<'static> {
        // The title has a fixed width, so that the marks do not move.
        let title_columns = if self.is_empty() { 0 } else { columns / 3 };
        let current = self.0[..self.begun(position + SEEK_TOLERANCE)].last();
        let title =
            truncate(current.map_or("", |(_, title)| title), title_columns.saturating_sub(2));

        let mut cells = vec!['─'; columns - title_columns];
        let last = cells.len().saturating_sub(1);
        let column_of = |time: Duration| {
            let column = time.as_millis() * last as u128 / end.as_millis().max(1);
            usize::try_from(column).unwrap_or(last).min(last)
        };

        let played = column_of(position);
        cells.iter_mut().take(played).for_each(|cell| *cell = '━');
        let marks = self.0.iter().map(|(start, _)| (column_of(*start), '┃'));
        for (column, mark) in marks.chain([(played, '●')]) {
            if let Some(cell) = cells.get_mut(column) {
                *cell = mark;
            }
        }

        let (before, after) = cells.split_at((played + 1).min(cells.len()));
        Line::from(vec![
            Span::styled(String::from_iter(before), theme.accent()),
            Span::styled(String::from_iter(after), theme.dim()),
            Span::styled(
                if self.is_empty() { title } else { format!(" {title} ") },
                theme.strong(),
            ),
        ])
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn keys_and_marks_follow_the_chapters() {
        let chapters = [("Arrival", 0), ("Storm", 40_000), ("Departure\u{1b}", 80_000)]
            .map(|(title, start_ms)| v1::Chapter { title: title.to_owned(), start_ms });
        let chapters = Chapters::of(&chapters);
        let seconds = Duration::from_secs;

        let target =
            |from, step| chapters.step(seconds(from), step).map(|(start, _)| start.as_secs());
        assert_eq!([0, 40, 80].map(|from| target(from, Step::Next)), [Some(40), Some(80), None]);
        assert_eq!(
            [1, 41, 50].map(|from| target(from, Step::Previous)),
            [Some(0), Some(0), Some(40)]
        );

        let timeline =
            |columns| chapters.timeline(seconds(50), seconds(100), columns, Theme::new(false));
        assert_eq!(timeline(31).to_string(), "┃━━━━━━━┃━●─────┃──── Storm ");
        assert!(!timeline(0).to_string().contains('●'), "there is no room for a line");
    }
}
