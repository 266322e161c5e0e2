//! One frame of `vsctl top`, and how it shares the screen among its panes.

use ratatui::{
    buffer::Buffer,
    layout::Rect,
    style::{Color, Modifier, Stylize},
    text::{Line, Span},
    widgets::{Block, Borders, Paragraph, Widget},
};
use unicode_width::UnicodeWidthStr;
use vs_core::text::sanitize;

use crate::output;

/// The panes, in the order of the screen and of their keys.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Pane {
    Nodes,
    Consensus,
    Jobs,
    Videos,
    Events,
    Watching,
}

pub(super) const PANES: [Pane; 6] =
    [Pane::Nodes, Pane::Consensus, Pane::Jobs, Pane::Videos, Pane::Events, Pane::Watching];
pub(super) const VIDEO_PANE: usize = Pane::Videos as usize;
/// A pane with its title and two lines.
const PANE_LINES_MIN: u16 = 3;
/// A longer word is no number, but a title without spaces.
const WORD_COLUMNS_MAX: usize = 40;

#[derive(Clone, Debug, Default)]
pub(super) struct Screen {
    pub(super) header: Vec<String>,
    pub(super) panes: [String; PANES.len()],
    pub(super) failure: Option<String>,
    /// The ids of the lines in the pane of videos.
    pub(super) video_ids: Vec<String>,
}

/// Which pane is enlarged, if any, and how far it is scrolled. In the pane of videos, `scroll` is
/// the marked one.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Focus {
    pub(super) pane: Option<usize>,
    pub(super) scroll: u16,
}

impl Screen {
    /// How many lines or videos the arrows go through.
    pub(super) fn steps_in(&self, pane: usize) -> usize {
        if pane == VIDEO_PANE { self.video_ids.len() } else { self.panes[pane].lines().count() }
    }

    pub(super) fn draw(&self, focus: Focus, notice: Option<&String>, color: bool, to: &mut Buffer) {
        let columns = usize::from(to.area.width);
        let mut area = to.area;
        // Cuts lines off the top of what is left of the area.
        let mut take = |lines: u16| {
            let taken = Rect { height: lines.min(area.height), ..area };
            area.y = taken.bottom();
            area.height -= taken.height;
            taken
        };

        let failure = self
            .failure
            .as_ref()
            .map(|what| format!("! this is the last state seen: {}", sanitize(what)));
        for text in self.header.iter().chain(&failure).chain(notice) {
            painted(&cut_between_words(text, columns), color).render(take(1), to);
        }

        let left = to.area.bottom() - take(0).y;
        for (nth, lines) in
            self.heights(focus, left).into_iter().enumerate().filter(|(_, lines)| *lines > 0)
        {
            let fitted = |text| painted(&cut_between_words(text, columns), color);
            let mut text: Vec<_> = self.panes[nth].lines().map(fitted).collect();
            let title = format!("─ {} {:?} ", nth + 1, PANES[nth]);
            let mut frame = Block::new().borders(Borders::TOP).title(title.bold());

            let mut scroll = focus.scroll;
            let mut keys = " 1-6 enlarge · 0 all · q quit ".to_owned();
            if focus.pane == Some(VIDEO_PANE) {
                let headings = text.len().saturating_sub(self.video_ids.len());
                if let Some(marked) = text.get_mut(headings + usize::from(focus.scroll)) {
                    marked.style = Modifier::REVERSED.into();
                }
                scroll = (focus.scroll + PANE_LINES_MIN).saturating_sub(lines);
                keys.insert_str(0, " ↑↓ mark · enter play ·");
            }
            if nth == focus.pane.unwrap_or(0) {
                frame = frame.title(Line::from(keys).right_aligned());
            }
            Paragraph::new(text).scroll((scroll, 0)).block(frame).render(take(lines), to);
        }
    }

    /// Shares `left` lines among the panes. Each gets its least height, in order, and one that does
    /// not fit is left out. The rest goes line by line to the shortest pane that needs more.
    fn heights(&self, focus: Focus, mut left: u16) -> [u16; PANES.len()] {
        if let Some(pane) = focus.pane {
            return std::array::from_fn(|nth| if nth == pane { left } else { 0 });
        }

        let wanted = self
            .panes
            .each_ref()
            .map(|text| u16::try_from(text.lines().count() + 1).unwrap_or(u16::MAX));
        let mut heights = wanted.map(|lines| {
            let least = lines.min(PANE_LINES_MIN);
            if least > left {
                return 0;
            }
            left -= least;
            least
        });

        for _ in 0..left {
            let growing = heights
                .iter_mut()
                .zip(wanted)
                .filter(|(lines, wanted)| (1..*wanted).contains(*lines));
            if let Some(shortest) = growing.map(|(lines, _)| lines).min() {
                *shortest += 1;
            }
        }
        heights
    }

    /// One frame as plain text, for `--once`.
    pub(super) fn to_text(&self, (columns, lines): (u16, u16)) -> String {
        let mut buffer = Buffer::empty(Rect::new(0, 0, columns, lines.saturating_sub(1)));
        self.draw(Focus::default(), None, false, &mut buffer);

        let lines: Vec<_> = buffer.content.chunks(columns.into()).map(line_text).collect();
        lines.join("\n").trim_end().to_owned() + "\n"
    }
}

/// The text of one line of a buffer, without spaces at its end.
fn line_text(cells: &[ratatui::buffer::Cell]) -> String {
    let mut text = String::new();
    // The cell after a wide character is covered by it.
    let mut is_covered = false;
    for cell in cells {
        if !is_covered {
            text.push_str(cell.symbol());
        }
        is_covered = cell.symbol().width() > 1;
    }
    text.trim_end().to_owned()
}

/// Shortens a line to whole words, so that no number loses its last digits or its unit.
fn cut_between_words(text: &str, columns: usize) -> String {
    if text.width() <= columns {
        return text.to_owned();
    }

    let mut kept = text;
    while kept.width() + 2 > columns || kept.ends_with(|last: char| last.is_ascii_digit()) {
        let Some((before, last)) = kept.rsplit_once(' ') else { return "…".to_owned() };
        if before.width() < columns && last.width() > WORD_COLUMNS_MAX {
            return cut_anywhere(text, columns);
        }
        kept = before;
    }
    format!("{kept} …")
}

fn cut_anywhere(text: &str, columns: usize) -> String {
    let starts = text.char_indices().map(|(at, _)| &text[..at]);
    let longest = starts.take_while(|start| start.width() < columns).last();
    format!("{}…", longest.unwrap_or_default())
}

fn painted(text: &str, color: bool) -> Line<'static> {
    let word = |word: &'_ str| match word.trim_end() {
        _ if !color => Color::Reset,
        _ if text.starts_with('!') => Color::Yellow,
        "LEADER" => Color::Cyan,
        word => output::table::state_color(word).map_or(Color::Reset, Color::Indexed),
    };
    text.split_inclusive(' ').map(|part| Span::from(part.to_owned()).fg(word(part))).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_line_is_never_cut_inside_a_number_or_before_its_unit() {
        let line = "100,000 videos · 12.5 GiB on disk";
        let cuts = [33, 30, 24, 5].map(|columns| cut_between_words(line, columns));
        assert_eq!(cuts, [line, "100,000 videos · 12.5 GiB on …", "100,000 videos · …", "…"]);

        let event = format!("2s ago “{}” is ready", "名".repeat(40));
        assert_eq!(cut_between_words(&event, 15), "2s ago “名名名…");
    }
}
