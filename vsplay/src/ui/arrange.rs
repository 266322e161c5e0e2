//! The layout of the panes for any terminal size.

use ratatui::layout::{Constraint, Layout, Margin, Rect};

use super::scene::{Pane, View};

/// On a smaller screen only two lines are shown.
const COLUMNS_MIN: u16 = 60;
const ROWS_MIN: u16 = 15;
/// From this size on the panes are shown without being asked for.
const COLUMNS_FULL: u16 = 100;
const ROWS_FULL: u16 = 30;
/// Rows of a pane's frame, and most nodes shown together with other panes.
const FRAME_ROWS: u16 = 2;
const HEADING_ROWS: u16 = 1;
const NODE_ROWS_MAX: u16 = 6;
/// The bottom panes have room for so many nodes, even if there are fewer.
const BOTTOM_NODE_ROWS_MIN: u16 = 3;
/// The widths of the consensus with its figures and without them, and the screen from which it has them.
const CONSENSUS_COLUMNS_FULL: u16 = 52;
const CONSENSUS_COLUMNS: u16 = 30;
const CONSENSUS_FULL_FROM_COLUMNS: u16 = 120;
/// The heights of the buffer with its counters and without them.
const BUFFER_ROWS_FULL: u16 = 6;
const BUFFER_ROWS: u16 = 3;
/// On a larger screen the rest of the width is for the picture, and the rest of the height beside
/// it for the log.
const SIDE_COLUMNS_MAX: u16 = 64;
const THROUGHPUT_ROWS: u16 = 7;
const LOG_ROWS_MIN: u16 = 4;
/// The log gets so many rows before the throughput gets any.
const LOG_ROWS_WANTED: u16 = 8;
const SUBTITLE_ROWS: u16 = 2;
const CHAT_COLUMNS_MAX: u16 = 40;

/// The areas of one screen; a pane without an area is not shown.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Areas {
    pub(crate) header: Rect,
    pub(crate) video: Option<Rect>,
    pub(crate) buffer: Option<Rect>,
    pub(crate) throughput: Option<Rect>,
    pub(crate) nodes: Option<Rect>,
    pub(crate) map: Option<Rect>,
    pub(crate) consensus: Option<Rect>,
    pub(crate) log: Option<Rect>,
    pub(crate) chat: Option<Rect>,
    /// The line that stands in for the panes that are not shown.
    pub(crate) summary: Option<Rect>,
    pub(crate) footer: Rect,
}

/// Whether no pane fits.
pub(crate) fn is_tiny(screen: Rect) -> bool {
    screen.width < COLUMNS_MIN || screen.height < ROWS_MIN
}

pub(crate) fn has_room_for_all_panes(screen: Rect) -> bool {
    screen.width >= COLUMNS_FULL && screen.height >= ROWS_FULL
}

/// Divides the screen among the panes. `nodes` is the number of nodes to list.
pub(crate) fn layout_panes(screen: Rect, view: View, nodes: usize) -> Areas {
    if is_tiny(screen) {
        return Areas {
            header: Rect { height: screen.height.min(1), ..screen },
            summary: screen.rows().nth(1),
            ..Areas::default()
        };
    }

    let has_summary = view.zoom.is_some() || view.is_picture_alone;
    let [header, body, summary, footer] = Layout::vertical([
        Constraint::Length(1),
        Constraint::Fill(1),
        Constraint::Length(has_summary.into()),
        Constraint::Length(1),
    ])
    .areas(screen);

    // The other panes are arranged as on a screen without the chat's columns.
    let chat_columns =
        if view.has_chat { (screen.width / 10 * 3).min(CHAT_COLUMNS_MAX) } else { 0 };
    let [body, chat] =
        Layout::horizontal([Constraint::Fill(1), Constraint::Length(chat_columns)]).areas(body);
    let areas = Areas {
        header,
        footer,
        summary: has_summary.then_some(summary),
        chat: view.has_chat.then_some(chat),
        ..Areas::default()
    };
    match view.zoom {
        Some(pane) => single_pane(areas, body, pane),
        None if view.is_picture_alone => single_pane(areas, body, Pane::Video),
        None => all_panes(areas, body, nodes),
    }
}

fn single_pane(mut areas: Areas, body: Rect, pane: Pane) -> Areas {
    let area = match pane {
        Pane::Video => &mut areas.video,
        Pane::Buffer => &mut areas.buffer,
        Pane::Nodes => &mut areas.nodes,
        Pane::Map => &mut areas.map,
        Pane::Consensus => &mut areas.consensus,
        Pane::Log => &mut areas.log,
    };
    *area = Some(body);
    areas
}

fn all_panes(mut areas: Areas, body: Rect, nodes: usize) -> Areas {
    let nodes = u16::try_from(nodes).unwrap_or(u16::MAX).clamp(1, NODE_ROWS_MAX);
    let node_rows = (nodes + HEADING_ROWS + FRAME_ROWS).min(body.height / 3);
    let bottom_rows =
        (nodes.max(BOTTOM_NODE_ROWS_MIN) + HEADING_ROWS + FRAME_ROWS).min(body.height * 2 / 5);
    let [top, middle, bottom] = Layout::vertical([
        Constraint::Fill(1),
        Constraint::Length(node_rows),
        Constraint::Length(bottom_rows),
    ])
    .areas(body);
    areas.nodes = Some(middle);

    let consensus_columns = if body.width >= CONSENSUS_FULL_FROM_COLUMNS {
        CONSENSUS_COLUMNS_FULL
    } else {
        CONSENSUS_COLUMNS
    };
    let [map, consensus] =
        Layout::horizontal([Constraint::Fill(1), Constraint::Length(consensus_columns)])
            .areas(bottom);
    areas.map = Some(map);
    areas.consensus = Some(consensus);

    let side_columns = (top.width.saturating_mul(46) / 100).min(SIDE_COLUMNS_MAX);
    let [video, side] =
        Layout::horizontal([Constraint::Fill(1), Constraint::Length(side_columns)]).areas(top);
    areas.video = Some(video);
    side_panes(areas, side)
}

/// Stacks the buffer, the throughput and the log. The log matters more than the counters and the graph.
fn side_panes(mut areas: Areas, side: Rect) -> Areas {
    if side.height < BUFFER_ROWS + LOG_ROWS_MIN {
        areas.buffer = Some(side);
        return areas;
    }

    let buffer_rows = if side.height >= BUFFER_ROWS_FULL + LOG_ROWS_WANTED {
        BUFFER_ROWS_FULL
    } else {
        BUFFER_ROWS
    };
    let has_throughput = side.height >= BUFFER_ROWS_FULL + THROUGHPUT_ROWS + LOG_ROWS_WANTED;
    let throughput_rows = if has_throughput { THROUGHPUT_ROWS } else { 0 };
    let [buffer, throughput, log] = Layout::vertical([
        Constraint::Length(buffer_rows),
        Constraint::Length(throughput_rows),
        Constraint::Fill(1),
    ])
    .areas(side);

    areas.buffer = Some(buffer);
    areas.throughput = has_throughput.then_some(throughput);
    areas.log = Some(log);
    areas
}

/// Splits the inside of the video pane into the area of the picture and that of the subtitles.
pub(crate) fn split_video(pane: Rect, has_subtitles: bool) -> (Rect, Rect) {
    let rows = Constraint::Length(if has_subtitles { SUBTITLE_ROWS } else { 0 });
    Layout::vertical([Constraint::Fill(1), rows]).areas(pane.inner(Margin::new(1, 1))).into()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Panes lie inside the screen, for any terminal size.
    #[test]
    fn panes_never_overlap() {
        for (width, height) in [
            (60, 15),
            (80, 24),
            (100, 30),
            (100, 20),
            (79, 60),
            (300, 90),
            (40, 10),
            (1, 1),
            (0, 0),
        ] {
            for zoom in [None, Some(Pane::Video), Some(Pane::Log)] {
                let screen = Rect::new(0, 0, width, height);
                let a = layout_panes(screen, View { zoom, ..View::default() }, 9);
                let panes = [
                    a.video,
                    a.buffer,
                    a.throughput,
                    a.nodes,
                    a.map,
                    a.consensus,
                    a.log,
                    a.summary,
                ];
                let rects: Vec<_> =
                    panes.into_iter().flatten().chain([a.header, a.footer]).collect();
                for (at, rect) in rects.iter().enumerate() {
                    assert_eq!(rect.intersection(screen), *rect);
                    assert!(
                        rects[..at].iter().all(|other| !other.intersects(*rect)),
                        "{width}x{height} {zoom:?}"
                    );
                }
            }
        }
    }
}
