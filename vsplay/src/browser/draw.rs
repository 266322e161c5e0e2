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
    text::{counted, sanitize},
    unit::format_length,
};
use vs_screen::theme::Theme;
use vs_wire::v1::Shelf;
use vsplay_core::picture::Palette;

use super::{
    details,
    listing::Listing,
    load::Preview,
    posters::ScreenPictures,
    row::{Place, Row, order_title, shelf_title},
    row_text::RowText,
    shorten::shorten,
    state::{Field, HELP, Mode, State},
    tiles,
};

const CHANGE_KEYS: [&str; 10] = [
    "tab select",
    "ctrl-k watched",
    "ctrl-f move",
    "ctrl-x trash",
    "ctrl-z undo",
    "ctrl-r rename",
    "ctrl-t tag",
    "ctrl-s share",
    "ctrl-y favourite",
    "ctrl-p playlist",
];

/// `preview` is of the marked row, once it has come.
pub(super) fn draw(
    state: &State,
    preview: Option<&Preview>,
    pictures: &mut ScreenPictures<'_>,
    palette: Palette,
) -> Buffer {
    let theme = Theme::new(palette != Palette::None);
    let viewport = *state.listing.viewport();
    let mut cells = Buffer::empty(viewport.screen);
    let body = viewport.list.union(viewport.details);

    draw_header(&mut cells, viewport.header, state, theme);
    if state.mode == Mode::Help {
        let line = |(keys, what): &(&str, &'static str)| {
            Line::from(vec![Span::styled(format!("  {keys:<16}"), theme.accent()), (*what).into()])
        };
        Paragraph::new(HELP.iter().map(line).collect::<Vec<_>>()).render(body, &mut cells);
    } else if let Mode::Choosing(choice) = &state.mode {
        let heading = format!(
            " Found {} with matching names:",
            counted(choice.related.len(), "related video")
        );
        let videos = choice
            .related
            .iter()
            .map(|video| Line::from(format!("   {}", sanitize(&video.label()))));
        Paragraph::new(Vec::from_iter(
            [Line::styled(heading, theme.accent())].into_iter().chain(videos),
        ))
        .render(body, &mut cells);
    } else if state.listing.total() > 0 {
        draw_list(&mut cells, state, pictures, theme);

        let frame = Block::new()
            .borders(Borders::LEFT)
            .border_style(theme.dim())
            .padding(Padding::horizontal(1));
        let area = frame.inner(viewport.details);
        frame.render(viewport.details, &mut cells);
        if !area.is_empty() {
            let nothing = Preview::default();
            details::draw(
                &mut cells,
                area,
                &state.listing,
                preview.unwrap_or(&nothing),
                pictures,
                theme,
            );
        }
    } else if state.listing.loaded.is_some() {
        Line::from(format!("  {}", why_empty(&state.listing.place))).render(body, &mut cells);
    }

    let footer = viewport.footer;
    Paragraph::new(footer_lines(state, footer.width.into(), theme)).render(footer, &mut cells);
    if let Some(message) = message_of(state) {
        pictures.clear(draw_message(&mut cells, &sanitize(&message), theme));
    }
    cells
}

fn why_empty(place: &Place) -> &'static str {
    match place {
        Place::Home => "No videos yet. An uploader can add some: vsctl upload -r FOLDER",
        Place::Shelf(Shelf::Search, _) => "No matches.",
        Place::Seen(words) if words.trim().is_empty() => "Describe what is seen, in English.",
        Place::Seen(_) => "No picture fits.",
        Place::Shelf(..) => "There is nothing here.",
        Place::Playlist { .. } => "This playlist is empty.",
        Place::Related { .. } => "No other editions or extras.",
    }
}

fn message_of(state: &State) -> Option<String> {
    let notice = state.listing.loaded.as_ref().map(|rows| &rows.notice).filter(|it| !it.is_empty());
    match &state.mode {
        Mode::Confirming { question, .. } => Some(format!("{question}. Continue? [y/N]")),
        Mode::Searching | Mode::Browsing => state.message.as_ref().or(notice).cloned(),
        Mode::Choosing(choice) => {
            Some(format!("{} these too? [a]ll, [o]nly selected, [n]othing", choice.what))
        }
        Mode::Editing { .. } | Mode::Help => None,
    }
}

fn draw_header(cells: &mut Buffer, area: Rect, state: &State, theme: Theme) {
    let listing = &state.listing;
    let cursor = if state.mode == Mode::Searching { "▏" } else { "" };
    let title = match &listing.place {
        Place::Home => "Library".to_owned(),
        Place::Shelf(Shelf::Search, words) => format!("Search: {words}{cursor}"),
        Place::Seen(words) => format!("Search pictures: {words}{cursor}"),
        Place::Shelf(shelf, name) if name.is_empty() || *shelf == Shelf::Batch => {
            shelf_title(*shelf).to_owned()
        }
        Place::Shelf(shelf, name) => format!("{} › {name}", shelf_title(*shelf)),
        Place::Playlist { name, .. } => format!("{} › {name}", shelf_title(Shelf::Playlists)),
        Place::Related { name, .. } => format!("{name} › {}", shelf_title(Shelf::Related)),
    };

    let line = Line::from(vec![
        Span::styled(" vsplay  ", theme.accent()),
        Span::styled(sanitize(&title), theme.strong()),
    ]);
    Paragraph::new(line)
        .block(Block::new().borders(Borders::BOTTOM).border_style(theme.dim()))
        .render(area, cells);

    let mut facts = Vec::new();
    if !state.selected.is_empty() {
        facts.push(Span::styled(format!(" {} selected ", state.selected.len()), theme.warn()));
    }
    facts.extend(order_title(listing.order).map(|order| Span::from(format!(" {order} "))));
    if listing.place != Place::Home && listing.total() > 0 {
        let is_open = listing.loaded.as_ref().is_some_and(|rows| rows.is_total_open);
        let position = format!(
            " {}/{}{} ",
            listing.cursor + 1,
            listing.total(),
            if is_open { "+" } else { "" }
        );
        facts.push(Span::styled(position, theme.dim()));
    }
    Line::from(facts).right_aligned().render(area, cells);

    // The banner lies on the rule below the title, so the list does not move when it appears.
    if !state.banner.is_empty()
        && let Some(rule) = area.rows().nth(1)
    {
        Span::styled(format!(" ! see `vsctl status`: {} ", sanitize(&state.banner)), theme.warn())
            .render(rule, cells);
    }
}

fn draw_list(cells: &mut Buffer, state: &State, pictures: &mut ScreenPictures<'_>, theme: Theme) {
    let listing = &state.listing;
    let list = listing.viewport().list;

    for placed in listing.arrangement.bands_on_screen(listing.top, listing.total(), list) {
        let (y, band) = &placed;
        if band.tile.is_some() {
            tiles::draw(cells, state, &placed, pictures, theme);
        } else if let Some(line) = line_of(state, band.positions.start, list.width.into(), theme) {
            line.render(Rect { y: *y, height: 1, ..list }, cells);
        }
    }
}

/// `None` for a row that is not loaded.
fn line_of(state: &State, position: usize, columns: usize, theme: Theme) -> Option<Line<'static>> {
    let listing = &state.listing;
    let row = listing.row(position)?;
    let RowText { mark, name, note } = RowText::of_line(row, &listing.place);

    let is_selected = row.video().is_some_and(|video| state.is_selected(video));
    let start = match row {
        Row::Heading(..) => " ".to_owned(),
        _ => format!("{}{mark} ", if is_selected { '●' } else { ' ' }),
    };
    let beside = [position.wrapping_sub(1), position + 1].map(|at| {
        listing.row(at).map(|row| RowText::of_line(row, &listing.place).name).unwrap_or_default()
    });
    let room = columns.saturating_sub(start.width() + note.width() + 2);
    let name = shorten(&name, &[&beside[0], &beside[1]], room);
    let left = format!("{start}{name}{} ", " ".repeat(room.saturating_sub(name.width())));

    Some(match row {
        _ if position == listing.cursor => Line::styled(left + &note, Modifier::REVERSED),
        _ if is_selected => Line::styled(left + &note, theme.warn()),
        Row::Heading(..) => Line::styled(left + &note, theme.accent().patch(theme.strong())),
        _ => Line::from(vec![left.into(), Span::styled(note, theme.dim())]),
    })
}

fn footer_lines(state: &State, columns: usize, theme: Theme) -> Vec<Line<'static>> {
    let listing = &state.listing;
    let enter = format!("enter {}", what_enter_does(listing));
    let mut keys = match &state.mode {
        Mode::Help => {
            return vec![Line::default(), Line::styled(" any key goes back", theme.dim())];
        }
        Mode::Editing { field, videos, text } => {
            return editor_lines(*field, videos.len(), text, columns, theme);
        }

        Mode::Searching if matches!(listing.place, Place::Seen(_)) => vec![&enter, "ctrl-v words"],
        Mode::Searching => vec![&enter, "ctrl-w delete word", "ctrl-v pictures"],
        Mode::Browsing | Mode::Confirming { .. } | Mode::Choosing(_) => {
            vec!["type to search", &enter, "? help"]
        }
    };
    if !state.selected.is_empty() {
        keys.push("esc deselect");
    } else if state.can_go_back() {
        keys.push("esc back");
    }
    keys.push("ctrl-q quit");
    keys.extend((listing.place.orders().len() > 1).then_some("ctrl-o sort"));
    keys.extend(listing.viewport().is_wall.then_some("ctrl-g list"));

    let mut changes = Vec::new();
    if listing.marked_video().is_some_and(|video| !video.further_moments.is_empty()) {
        changes.push("ctrl-n next moment");
    }
    if listing.marked_video().is_some() || !state.selected.is_empty() {
        changes.extend(CHANGE_KEYS);
    }
    [changes, keys].map(|keys| Line::styled(as_many_as_fit(&keys, columns), theme.dim())).into()
}

fn as_many_as_fit(keys: &[&str], columns: usize) -> String {
    let mut line = String::new();
    for key in keys {
        if line.width() + key.width() + 1 > columns {
            break;
        }
        line.extend([" ", key, " "]);
    }
    line
}

fn what_enter_does(listing: &Listing) -> String {
    match listing.marked_moment() {
        Some(moment) => format!("play from {}", format_length(moment.start_ms)),
        None if listing.marked_video().is_some() => "play".to_owned(),
        None => "open".to_owned(),
    }
}

fn editor_lines(
    field: Field,
    videos: usize,
    text: &str,
    columns: usize,
    theme: Theme,
) -> Vec<Line<'static>> {
    let videos = counted(videos, "video");
    let (label, keys) = match field {
        Field::Title => (" Title: ".to_owned(), " enter save  ctrl-u clear  esc cancel"),
        Field::Tag => (
            format!(" Tag {videos}: "),
            " KEY or KEY=VALUE adds one, -KEY removes it  enter save  esc cancel",
        ),
        Field::Playlist => (
            format!(" Add {videos} to the playlist: "),
            " a new name creates one  enter add  esc cancel",
        ),
        Field::Folder => {
            (format!(" Move {videos} to: "), " / for root   enter move  ctrl-u clear  esc cancel")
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

/// A message covers the keys, and as much of the list as it needs. Returns what it covers.
fn draw_message(cells: &mut Buffer, message: &str, theme: Theme) -> Rect {
    let columns = usize::from(cells.area.width).max(1);
    let rows = u16::try_from(message.width() / columns + 2).unwrap_or(u16::MAX);
    let [_, area] =
        Layout::vertical([Constraint::Fill(1), Constraint::Length(rows)]).areas(cells.area);

    Clear.render(area, cells);
    Paragraph::new(format!(" {message}"))
        .style(theme.warn())
        .wrap(Wrap { trim: false })
        .render(area, cells);
    area
}
