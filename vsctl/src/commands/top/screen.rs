//! One frame of `vsctl top`, and how it shares the screen among its panes.

use std::time::{Duration, Instant};

use ratatui::{
    buffer::Buffer,
    layout::Rect,
    style::{Color, Modifier, Stylize},
    text::{Line, Span},
    widgets::{Block, Borders, Paragraph, Widget},
};
use unicode_width::UnicodeWidthStr;
use vs_core::{
    text::{counted, sanitize},
    unit::human_duration,
};
use vsctl_terminal::output::{self, table::shorten};

use super::activity::{ActivityHistory, BARS};

/// The panes, in the order of the screen and of their keys.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Pane {
    Nodes,
    Consensus,
    Jobs,
    Videos,
    Events,
    Watching,
    Activity,
}

pub(super) const PANES: [Pane; 7] = [
    Pane::Nodes,
    Pane::Consensus,
    Pane::Jobs,
    Pane::Videos,
    Pane::Events,
    Pane::Watching,
    Pane::Activity,
];
/// The panes that get lines first on a low screen, each with its height.
const FIRST_HEIGHTS: [(Pane, u16); 8] = [
    (Pane::Nodes, 5),
    (Pane::Consensus, 5),
    (Pane::Jobs, 3),
    (Pane::Events, 3),
    (Pane::Activity, 4),
    (Pane::Watching, 2),
    (Pane::Videos, 3),
    (Pane::Activity, u16::MAX),
];
pub(super) const VIDEO_PANE: usize = Pane::Videos as usize;
/// How the header begins the line on the quorum when there is none.
const NO_LEADER: &str = "quorum    no leader";
/// A pane with its title and two lines.
const PANE_LINES_MIN: u16 = 3;
/// A longer word is no number, but a title without spaces.
const WORD_COLUMNS_MAX: usize = 40;

#[derive(Clone, Debug)]
pub(super) struct Screen {
    pub(super) fetched_at: Instant,
    /// How old the figures of silent nodes are.
    pub(super) ages: Option<String>,
    pub(super) activity: ActivityHistory,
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

        let age = human_duration(Duration::from_secs(self.fetched_at.elapsed().as_secs()));

        // Green would say that a node is up now.
        let color = color && self.failure.is_none();
        let failure = self
            .failure
            .as_ref()
            .map(|what| format!("! this is the last state seen, {age} ago: {}", sanitize(what)));
        for text in failure.iter().chain(&self.header).chain(notice) {
            painted(&cut_between_words(text, columns), color).render(take(1), to);
        }

        let left = to.area.bottom() - take(0).y;
        for (nth, lines) in
            self.heights(focus, left).into_iter().enumerate().filter(|(_, lines)| *lines > 0)
        {
            self.draw_pane(nth, focus, color, take(lines), to);
        }
    }

    fn draw_pane(&self, nth: usize, focus: Focus, color: bool, area: Rect, to: &mut Buffer) {
        let columns = usize::from(area.width);
        let room = usize::from(area.height.saturating_sub(1));
        let content = match PANES[nth] {
            Pane::Activity if focus.pane.is_some() => &self.activity.render(columns, room),
            _ => &self.panes[nth],
        };
        let mut text: Vec<_> =
            content.lines().map(|line| painted(&cut_between_words(line, columns), color)).collect();

        let mut scroll = focus.scroll;
        let mut keys = " 1-7 enlarge · 0 all · q quit ".to_owned();
        if focus.pane == Some(VIDEO_PANE) {
            let headings = text.len().saturating_sub(self.video_ids.len());
            if let Some(marked) = text.get_mut(headings + usize::from(focus.scroll)) {
                marked.style = Modifier::REVERSED.into();
            }
            scroll = (focus.scroll + PANE_LINES_MIN).saturating_sub(area.height);
            keys.insert_str(0, " ↑↓ mark · enter play ·");
        }

        let title = self.title(nth, text.len().saturating_sub(room + usize::from(scroll)));
        let has_keys =
            nth == focus.pane.unwrap_or(PANES.len() - 1) && title.width() + keys.width() <= columns;
        let mut frame = Block::new().borders(Borders::TOP).title(title.bold());
        if has_keys {
            frame = frame.title(Line::from(keys).right_aligned());
        }
        Paragraph::new(text).scroll((scroll, 0)).block(frame).render(area, to);
    }

    /// Names a pane, and says if it is empty, cut or out of date.
    fn title(&self, nth: usize, hidden_lines: usize) -> String {
        let pane = PANES[nth];
        let mut parts = vec![format!("{} {pane:?}", nth + 1)];
        if self.panes[nth].is_empty() {
            parts.push(if pane == Pane::Watching { "nobody" } else { "none" }.to_owned());
        }
        if hidden_lines > 0 {
            parts.push(counted(hidden_lines, "more line"));
        }
        if pane == Pane::Nodes {
            parts.extend(self.ages.clone());
        }
        format!("─ {} ", parts.join(" · "))
    }

    /// Shares `left` lines among the panes. Each gets its title, and then its first height. The rest goes line by line
    /// to the shortest pane that needs more.
    fn heights(&self, focus: Focus, mut left: u16) -> [u16; PANES.len()] {
        if let Some(pane) = focus.pane {
            return std::array::from_fn(|nth| if nth == pane { left } else { 0 });
        }

        let wanted = self
            .panes
            .each_ref()
            .map(|text| u16::try_from(text.lines().count() + 1).unwrap_or(u16::MAX));
        let mut heights = [0; PANES.len()];
        for (pane, height) in PANES.map(|pane| (pane, 1)).into_iter().chain(FIRST_HEIGHTS) {
            let nth = pane as usize;
            let more = (height.min(wanted[nth]) - heights[nth]).min(left);
            heights[nth] += more;
            left -= more;
        }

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
            return shorten(text, columns);
        }
        kept = before;
    }
    format!("{kept} …")
}

fn painted(text: &str, color: bool) -> Line<'static> {
    let word = |word: &'_ str| match word.trim_end() {
        _ if !color => Color::Reset,
        _ if text.starts_with(NO_LEADER) => Color::Red,
        _ if text.starts_with('!') => Color::Yellow,
        "LEADER" => Color::Cyan,
        "DOWN" => Color::Red,
        "CANDIDATE" | "UNKNOWN" | "unknown" => Color::Yellow,
        word if word.starts_with(BARS) => Color::Green,
        word => output::table::state_color(word).map_or(Color::Reset, Color::Indexed),
    };
    text.split_inclusive(' ').map(|part| Span::from(part.to_owned()).fg(word(part))).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_pane_says_how_much_of_it_is_cut() {
        let screen = Screen {
            fetched_at: Instant::now(),
            ages: None,
            activity: ActivityHistory::default(),
            header: Vec::new(),
            panes: PANES.map(|_| "row\n".repeat(6)),
            failure: None,
            video_ids: Vec::new(),
        };
        let text = screen.to_text((80, 12));
        assert!(
            text.contains("1 Nodes · 2 more lines") && text.contains("7 Activity · 6 more lines"),
            "{text}"
        );
        assert!(!screen.to_text((80, 50)).contains("more"));
    }

    #[test]
    fn a_line_is_never_cut_inside_a_number_or_before_its_unit() {
        let line = "100,000 videos · 12.5 GiB on disk";
        let cuts = [33, 30, 24, 5].map(|columns| cut_between_words(line, columns));
        assert_eq!(cuts, [line, "100,000 videos · 12.5 GiB on …", "100,000 videos · …", "…"]);

        let event = format!("2s ago “{}” is ready", "名".repeat(40));
        assert_eq!(cut_between_words(&event, 15), "2s ago “名名名…");
    }
}
