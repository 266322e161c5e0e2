//! The layout of the panes for any terminal size.

use ratatui::layout::{Constraint, Layout, Margin, Rect};

use super::scene::{Pane, View};

/// On a smaller screen only two lines are shown.
const COLUMNS_MIN: u16 = 60;
const ROWS_MIN: u16 = 15;
/// From this size on throughput and downloads have their own panes.
const COLUMNS_FULL: u16 = 100;
const ROWS_FULL: u16 = 30;
/// Rows of a pane's frame, and most nodes shown together with other panes.
const FRAME_ROWS: u16 = 2;
const HEADING_ROWS: u16 = 1;
const NODE_ROWS_MAX: u16 = 6;
/// Rows of the bottom panes: room for 5 members of the consensus, or 3, and the frame.
const BOTTOM_ROWS_FULL: u16 = 7;
const BOTTOM_ROWS: u16 = 5;
/// On a larger screen the rest of the width is for the picture, and the rest of the height beside
/// it for the log.
const SIDE_COLUMNS_MAX: u16 = 64;
const THROUGHPUT_ROWS_MAX: u16 = 9;
const LOG_ROWS_MIN: u16 = 5;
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
    pub(crate) downloads: Option<Rect>,
    pub(crate) consensus: Option<Rect>,
    pub(crate) log: Option<Rect>,
    pub(crate) chat: Option<Rect>,
    /// The line that stands in for the panes that are not shown.
    pub(crate) summary: Option<Rect>,
    pub(crate) footer: Rect,
    /// Downloads have no pane and are shown with the nodes.
    pub(crate) downloads_in_nodes: bool,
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
    let screen = Rect { width: body.width, ..screen };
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
        None => all_panes(areas, body, screen, nodes),
    }
}

fn single_pane(mut areas: Areas, body: Rect, pane: Pane) -> Areas {
    let area = match pane {
        Pane::Video => &mut areas.video,
        Pane::Buffer => &mut areas.buffer,
        Pane::Nodes => &mut areas.nodes,
        Pane::Downloads => &mut areas.downloads,
        Pane::Consensus => &mut areas.consensus,
        Pane::Log => &mut areas.log,
    };
    *area = Some(body);
    areas
}

fn all_panes(mut areas: Areas, body: Rect, screen: Rect, nodes: usize) -> Areas {
    let full = has_room_for_all_panes(screen);
    let node_rows = u16::try_from(nodes).unwrap_or(u16::MAX).clamp(1, NODE_ROWS_MAX)
        + HEADING_ROWS
        + FRAME_ROWS;
    let node_rows = if full { node_rows } else { node_rows.min(body.height / 3) };
    let bottom_rows = if full { BOTTOM_ROWS_FULL } else { BOTTOM_ROWS };

    let [top, middle, bottom] = Layout::vertical([
        Constraint::Fill(1),
        Constraint::Length(node_rows),
        Constraint::Length(bottom_rows),
    ])
    .areas(body);
    let [left, right] = Layout::horizontal([
        Constraint::Fill(1),
        Constraint::Length((top.width.saturating_mul(46) / 100).min(SIDE_COLUMNS_MAX)),
    ])
    .areas(top);

    areas.video = Some(left);
    areas.nodes = Some(middle);
    if full {
        let [buffer, throughput] =
            Layout::vertical([Constraint::Length(9), Constraint::Fill(1)]).areas(right);
        areas.buffer = Some(buffer);

        // The log gets the rows below the throughput, if there are enough of them.
        let [upper, log] =
            Layout::vertical([Constraint::Length(THROUGHPUT_ROWS_MAX), Constraint::Fill(1)])
                .areas(throughput);
        areas.log = Some(log).filter(|log| log.height >= LOG_ROWS_MIN);
        areas.throughput = Some(if areas.log.is_some() { upper } else { throughput });

        let [downloads, consensus] =
            Layout::horizontal([Constraint::Percentage(50), Constraint::Fill(1)]).areas(bottom);
        areas.downloads = Some(downloads);
        areas.consensus = Some(consensus);
    } else {
        areas.buffer = Some(right);
        areas.consensus = Some(bottom);
        areas.downloads_in_nodes = true;
    }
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
                    a.downloads,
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
