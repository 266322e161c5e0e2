//! Draws the library: a header, the list, the details beside it, and the keys.

use ratatui::{
    buffer::Buffer,
    layout::{Constraint, Layout, Rect},
    style::Modifier,
    text::{Line, Span},
    widgets::{Block, Borders, Clear, Padding, Paragraph, Widget, Wrap},
};
use unicode_width::UnicodeWidthStr;
use vs_core::{
    library::{folder::FolderPath, naming::episode_label},
    text::{counted, sanitize},
    unit::format_length,
};
use vs_wire::v1::{self, Shelf, VideoStatus, entry::Item};
use vsplay_core::picture::{Frame, Palette};

use super::{
    details::{self, day},
    listing::{Listing, Place, Row, shelf_title},
    state::{Field, HELP, Mode, State},
};
use crate::ui::theme::{Theme, truncate};

/// The header, the rule below it, and two lines of keys.
const FRAME_ROWS: u16 = 4;
/// The line between list and details, with a space on each side of the details.
const DETAILS_MARGIN: u16 = 3;
const CHANGE_KEYS: &str = " ctrl-w watched  ctrl-r rename  ctrl-t tag  ctrl-s share  ctrl-x trash";

/// How many rows of a list fit.
pub(super) fn list_height(screen: Rect) -> usize {
    screen.height.saturating_sub(FRAME_ROWS).into()
}

/// The width of the details and of their poster. It is 0 where only the list fits.
pub(super) fn details_width(screen: Rect) -> u16 {
    match (screen.width, screen.height) {
        (190.., 46..) => 96,
        (130.., 34..) => 64,
        (104.., 28..) => 48,
        (72.., _) => 32,
        _ => 0,
    }
}

pub(super) fn draw(
    state: &State,
    poster: Option<&Frame>,
    screen: Rect,
    palette: Palette,
) -> Buffer {
    let theme = Theme::of(palette);
    let mut cells = Buffer::empty(screen);
    let [header, body, footer] =
        Layout::vertical([Constraint::Length(2), Constraint::Fill(1), Constraint::Length(2)])
            .areas(screen);
    let side_width =
        Some(details_width(screen)).filter(|width| *width > 0 && state.listing.total() > 0);
    let side_width = side_width.map_or(0, |width| width + DETAILS_MARGIN);
    let [list, side] =
        Layout::horizontal([Constraint::Fill(1), Constraint::Length(side_width)]).areas(body);

    draw_header(&mut cells, header, state, theme);
    if state.mode == Mode::Help {
        let line = |(keys, what): &(&str, &'static str)| {
            Line::from(vec![Span::styled(format!("  {keys:<12}"), theme.accent()), (*what).into()])
        };
        Paragraph::new(HELP.iter().map(line).collect::<Vec<_>>()).render(body, &mut cells);
    } else {
        draw_list(&mut cells, list, &state.listing, theme);
        let frame = Block::new()
            .borders(Borders::LEFT)
            .border_style(theme.dim())
            .padding(Padding::horizontal(1));
        if let Some(row) = state.listing.row(state.listing.cursor) {
            details::draw(
                &mut cells,
                frame.inner(side),
                row,
                state.listing.marked_moment(),
                poster,
                palette,
            );
        }
        frame.render(side, &mut cells);
    }

    Paragraph::new(footer_lines(state, footer.width.into(), theme)).render(footer, &mut cells);
    let notice = state.listing.loaded.as_ref().map(|rows| &rows.notice);
    let notice = notice
        .filter(|text| !text.is_empty() && matches!(state.mode, Mode::Searching | Mode::Browsing));
    if let Some(message) = state.message.as_ref().or(notice) {
        draw_message(&mut cells, &sanitize(message), theme);
    }
    cells
}

fn draw_header(cells: &mut Buffer, area: Rect, state: &State, theme: Theme) {
    let listing = &state.listing;
    let cursor = if state.mode == Mode::Searching { "▏" } else { "" };
    let title = match &listing.place {
        Place::Home => "Library".to_owned(),
        Place::Shelf(Shelf::Search, words) => format!("Search: {words}{cursor}"),
        Place::Shelf(shelf, name) if name.is_empty() => shelf_title(*shelf).to_owned(),
        Place::Shelf(shelf, name) => format!("{} › {name}", shelf_title(*shelf)),
    };

    let line = Line::from(vec![
        Span::styled(" vsplay  ", theme.accent()),
        Span::styled(sanitize(&title), theme.strong()),
    ]);
    Paragraph::new(line)
        .block(Block::new().borders(Borders::BOTTOM).border_style(theme.dim()))
        .render(area, cells);
    if listing.place != Place::Home && listing.total() > 0 {
        let or_more =
            if listing.loaded.as_ref().is_some_and(|rows| rows.is_total_open) { "+" } else { "" };
        let position = format!(" {}/{}{or_more} ", listing.cursor + 1, listing.total());
        Line::from(Span::styled(position, theme.dim())).right_aligned().render(area, cells);
    }
}

fn draw_list(cells: &mut Buffer, area: Rect, listing: &Listing, theme: Theme) {
    if listing.loaded.is_some() && listing.total() == 0 {
        let why = match listing.place {
            Place::Home => "The library is empty. Fill it with: vsctl upload -r FOLDER",
            Place::Shelf(Shelf::Search, _) => "No video has all these words.",
            Place::Shelf(..) => "There is nothing here.",
        };
        Line::from(format!("  {why}")).render(area, cells);
    }

    for (position, line_area) in (listing.top..).zip(area.rows()) {
        let Some(row) = listing.row(position) else { continue };
        let (name, note) = texts_of(row, &listing.place);
        let room = usize::from(area.width).saturating_sub(note.width() + 3);
        let name = truncate(&sanitize(&name), room);
        let name = format!(" {name}{} ", " ".repeat(room.saturating_sub(name.width())));

        let line = match row {
            _ if position == listing.cursor => Line::styled(name + &note, Modifier::REVERSED),
            Row::Heading(..) => Line::styled(name + &note, theme.accent().patch(theme.strong())),
            Row::Item(_) => Line::from(vec![name.into(), Span::styled(note, theme.dim())]),
        };
        line.render(line_area, cells);
    }
}

/// The left and the right side of a row.
fn texts_of(row: &Row, place: &Place) -> (String, String) {
    match row {
        Row::Heading(shelf, total) => {
            let note = total.map_or("›".to_owned(), |total| format!("{total} ›"));
            (shelf_title(*shelf).to_owned(), note)
        }
        Row::Item(item) => match &**item {
            Item::Folder(folder) => (
                format!("  {}/", FolderPath::of_tag(&folder.path).name()),
                counted(folder.videos, "video"),
            ),
            Item::Series(series) => {
                let mark = if series.watched == series.episodes { '✓' } else { ' ' };
                (format!("{mark} {}", series.name), counted(series.episodes, "episode"))
            }
            Item::Video(video) => texts_of_video(video, place),
        },
    }
}

fn texts_of_video(video: &v1::Video, place: &Place) -> (String, String) {
    let mark = match (video.position_ms, video.watched) {
        (1.., _) => '◐',
        (0, true) => '✓',
        (0, false) => ' ',
    };
    let title = match (place, video.season.zip(video.episode)) {
        // A title that somebody has set may not say which episode it is.
        (Place::Shelf(Shelf::Series, _), Some((season, episode)))
            if video.title_in_series() == video.title =>
        {
            format!("{} {}", episode_label(season, episode), video.title)
        }
        (Place::Shelf(Shelf::Series, _), _) => video.title_in_series().to_owned(),
        _ => video.title.clone(),
    };

    let note = match place {
        _ if video.status() != VideoStatus::Ready || video.damaged => {
            video.status_name().to_owned()
        }
        Place::Shelf(Shelf::Recorded, _) => day(video.recorded_local_ms()).unwrap_or_default(),
        _ if let Some(moment) = &video.best_moment => {
            format!("at {}", format_length(moment.start_ms))
        }
        _ if video.position_ms > 0 => {
            format!("{} left", format_length(video.duration_ms.saturating_sub(video.position_ms)))
        }
        _ => format_length(video.duration_ms),
    };
    (format!("{mark} {title}"), if video.private { format!("private {note}") } else { note })
}

fn footer_lines(state: &State, columns: usize, theme: Theme) -> Vec<Line<'static>> {
    let enter = what_enter_does(&state.listing);
    let leave = if state.can_go_back() { "back" } else { "quit" };
    let keys = match &state.mode {
        Mode::Help => {
            return vec![Line::default(), Line::styled(" any key goes back", theme.dim())];
        }
        Mode::Editing { field, text, .. } => return editor_lines(*field, text, columns, theme),
        Mode::Searching => format!(" ↑↓ move  enter {enter}  esc {leave}"),
        Mode::Browsing => format!(" type to search  ↑↓ move  enter {enter}  ? help  q {leave}"),
    };

    let changes = match state.listing.marked_video() {
        Some(video) if !video.further_moments.is_empty() => " ctrl-n next moment",
        Some(_) => CHANGE_KEYS,
        None => "",
    };
    vec![Line::styled(changes, theme.dim()), Line::styled(keys, theme.dim())]
}

fn what_enter_does(listing: &Listing) -> String {
    match listing.marked_moment() {
        Some(moment) => format!("play from {}", format_length(moment.start_ms)),
        None if listing.marked_video().is_some() => "play".to_owned(),
        None => "open".to_owned(),
    }
}

fn editor_lines(field: Field, text: &str, columns: usize, theme: Theme) -> Vec<Line<'static>> {
    let (label, keys) = match field {
        Field::Title => (" Title: ", " enter save  ctrl-u clear  esc cancel"),
        Field::Tag => {
            (" Tag: ", " KEY or KEY=VALUE adds one, -KEY removes it  enter save  esc cancel")
        }
    };

    // The end, where one types, stays in view.
    let mut shown = sanitize(text) + "▏";
    while shown.width() > columns.saturating_sub(label.len()) {
        shown.remove(0);
    }
    vec![
        Line::from(vec![Span::styled(label, theme.accent()), shown.into()]),
        Line::styled(keys, theme.dim()),
    ]
}

/// A message covers the keys, and as much of the list as it needs.
fn draw_message(cells: &mut Buffer, message: &str, theme: Theme) {
    let columns = usize::from(cells.area.width).max(1);
    let rows = u16::try_from(message.width() / columns + 2).unwrap_or(u16::MAX);
    let [_, area] =
        Layout::vertical([Constraint::Fill(1), Constraint::Length(rows)]).areas(cells.area);

    Clear.render(area, cells);
    Paragraph::new(format!(" {message}"))
        .style(theme.warn())
        .wrap(Wrap { trim: false })
        .render(area, cells);
}
