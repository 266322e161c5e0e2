//! Divides the screen among the panes. The problems get their lines first, then the nodes, and the others share the rest.

use ratatui::layout::{Constraint, Layout, Margin, Rect};

use crate::{pane::Pane, view::View};

const FRAME_LINES: u16 = 2;
/// A frame, a heading and one row.
const PANE_LINES_MIN: u16 = 4;
/// From this width on, panes stand side by side.
const PAIRS_COLUMNS_MIN: u16 = 100;
/// From this width on, the details of the selection stand on the right.
const SIDE_COLUMNS_MIN: u16 = 160;
/// The three rows of pairs need so many lines. With fewer, the panes are tabs of one box.
const PAIRS_LINES_MIN: u16 = 14;
const GRAPH_LINES_MIN: u16 = 5;
const GRAPH_LINES_MAX: u16 = 10;
/// Below the tabs there is a box for the events, if both get so many lines.
const STACKED_LINES_MIN: u16 = 6;
/// An enlarged pane has the details of the selection below it from this height on.
const SPLIT_LINES_MIN: u16 = 20;

/// How many rows the panes have.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct RowCounts {
    pub(crate) problems: usize,
    pub(crate) nodes: usize,
    /// The nodes that do not answer. They are listed first.
    pub(crate) silent_nodes: usize,
    /// The longer of the members and the disks.
    pub(crate) members_or_disks: usize,
    /// The longer of the jobs and the viewers.
    pub(crate) jobs_or_viewers: usize,
    /// With any, the header gets a second line.
    pub(crate) backups: usize,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Areas {
    pub(crate) header: Rect,
    pub(crate) footer: Rect,
    /// All between the header and the footer.
    pub(crate) body: Rect,
    /// The panes that are shown, in reading order.
    pub(crate) panes: Vec<(Pane, Rect)>,
    /// The box whose title lists the panes that share it.
    pub(crate) tabs: Option<Rect>,
    /// The graphs of the whole cluster.
    pub(crate) graphs: Option<Rect>,
    pub(crate) details: Option<Rect>,
}

/// Returns the room for text in a box: without its frame, and a column on each side for the cursor and as a margin.
pub(crate) fn text_area(area: Rect) -> Rect {
    area.inner(Margin::new(2, 1))
}

/// The most lines that the problems may take before their texts are shortened.
pub(crate) fn problem_lines_max(screen: Rect) -> usize {
    usize::from(screen.height / 3)
}

fn lines_for(rows: usize, extra: u16) -> u16 {
    u16::try_from(rows).unwrap_or(u16::MAX).saturating_add(extra)
}

/// Cuts lines off the top of an area.
fn take_top(area: &mut Rect, lines: u16) -> Rect {
    let taken = Rect { height: lines.min(area.height), ..*area };
    area.y = taken.bottom();
    area.height -= taken.height;
    taken
}

fn split_columns(area: Rect, left_percent: u16) -> [Rect; 2] {
    Layout::horizontal([Constraint::Percentage(left_percent), Constraint::Fill(1)]).areas(area)
}

impl Areas {
    pub(crate) fn new(screen: Rect, view: &View, rows: RowCounts) -> Self {
        let header_lines = if rows.backups > 0 { 2 } else { 1 };
        let [header, body, footer] = Layout::vertical([
            Constraint::Length(header_lines),
            Constraint::Fill(1),
            Constraint::Length(1),
        ])
        .areas(screen);
        let mut areas = Self { header, footer, body, ..Self::default() };

        if view.is_enlarged {
            areas.place_enlarged(view.focus);
        } else {
            areas.place_overview(view, rows);
        }
        areas.panes.retain(|(_, area)| area.height > FRAME_LINES);
        areas
    }

    pub(crate) fn of_pane(&self, wanted: Pane) -> Option<Rect> {
        self.panes.iter().find(|(pane, _)| *pane == wanted).map(|(_, area)| *area)
    }

    fn place_enlarged(&mut self, pane: Pane) {
        let mut list = self.body;
        if pane == Pane::Activity {
            if list.height >= SPLIT_LINES_MIN {
                self.graphs = Some(take_top(&mut list, self.body.height / 2));
            }
        } else if list.width >= SIDE_COLUMNS_MIN && pane != Pane::Problems {
            let [left, right] = split_columns(list, 55);
            list = left;
            self.details = Some(right);
        } else if list.height >= SPLIT_LINES_MIN {
            let mut below = list;
            list = take_top(&mut below, self.body.height / 2);
            self.details = Some(below);
        }
        self.panes.push((pane, list));
    }

    fn place_overview(&mut self, view: &View, rows: RowCounts) {
        let mut rest = self.body;
        if rows.problems > 0 {
            let lines = lines_for(rows.problems, FRAME_LINES)
                .min(rest.height.saturating_sub(PANE_LINES_MIN));
            self.panes.push((Pane::Problems, take_top(&mut rest, lines)));
        }

        // Many nodes get a third of the screen, or what those need that do not answer.
        let all_nodes = lines_for(rows.nodes.max(1), FRAME_LINES + 1);
        let silent_nodes = lines_for(rows.silent_nodes, FRAME_LINES + 1);
        let mut node_lines = all_nodes.min((self.body.height / 3).max(10).max(silent_nodes));
        if rest.height.saturating_sub(node_lines) < PANE_LINES_MIN {
            node_lines = rest.height;
        }
        self.panes.push((Pane::Nodes, take_top(&mut rest, node_lines)));

        if rest.width >= PAIRS_COLUMNS_MIN && rest.height >= PAIRS_LINES_MIN {
            self.place_pairs(rest, rows);
        } else if !rest.is_empty() {
            self.place_tabs(rest, view.tab);
        }
    }

    fn place_pairs(&mut self, mut rest: Rect, rows: RowCounts) {
        let graph_lines = (rest.height - PAIRS_LINES_MIN).min(rest.height / 4).min(GRAPH_LINES_MAX);
        if graph_lines >= GRAPH_LINES_MIN {
            self.graphs = Some(take_top(&mut rest, graph_lines));
        }
        if rest.width >= SIDE_COLUMNS_MIN {
            let [left, right] = split_columns(rest, 68);
            rest = left;
            self.details = Some(right);
        }

        let first =
            lines_for(rows.members_or_disks.max(1), FRAME_LINES + 1).min(rest.height * 2 / 5);
        let [consensus, disks] = split_columns(take_top(&mut rest, first), 42);
        let second = lines_for(rows.jobs_or_viewers.max(1), FRAME_LINES + 1)
            .min((rest.height * 2 / 5).max(PANE_LINES_MIN));
        let [jobs, viewers] = split_columns(take_top(&mut rest, second), 55);
        let [videos, events] = split_columns(rest, 50);

        self.panes.extend([
            (Pane::Consensus, consensus),
            (Pane::Disks, disks),
            (Pane::Jobs, jobs),
            (Pane::Watching, viewers),
            (Pane::Videos, videos),
            (Pane::Events, events),
        ]);
    }

    fn place_tabs(&mut self, mut rest: Rect, tab: Option<Pane>) {
        let has_room_for_two = rest.height >= 2 * STACKED_LINES_MIN;
        let tab = tab.unwrap_or(if has_room_for_two { Pane::Videos } else { Pane::Events });
        let lines = if has_room_for_two && tab != Pane::Events {
            rest.height.div_ceil(2)
        } else {
            rest.height
        };

        let area = take_top(&mut rest, lines);
        self.tabs = Some(area);
        self.panes.extend([(tab, area), (Pane::Events, rest)]);
    }
}

/// Returns the title of each tab, and where it stands in the top line of their box. Only `shown` keeps its name if there
/// is no room for all.
pub(crate) fn tab_titles(area: Rect, shown: Pane) -> Vec<(Pane, String, Rect)> {
    let needed: usize = Pane::TABS.iter().map(|pane| pane.title().len() + 1).sum();
    let has_names = needed + 3 <= usize::from(area.width);

    let mut titles = Vec::new();
    let mut x = area.x + 2;
    for pane in Pane::TABS {
        let title =
            if has_names || pane == shown { pane.title() } else { (pane.index() + 1).to_string() };
        let width = u16::try_from(title.len()).unwrap_or(0);
        titles.push((pane, title, Rect::new(x, area.y, width, 1).intersection(area)));
        x += width + 1;
    }
    titles
}
