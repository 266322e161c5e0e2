//! Draws rows as tiles: a picture with two lines of text below it.

use ratatui::{
    buffer::Buffer,
    layout::Rect,
    style::Modifier,
    text::Line,
    widgets::{Block, BorderType, Widget},
};
use vs_library::artwork::PictureRole;
use vs_screen::{text::truncate, theme::Theme};

use super::{
    arrangement::{Band, TILE_GAP, Tile},
    posters::{Fit, ScreenPictures},
    row_text::RowText,
    shorten::shorten,
    state::State,
};

/// A picture that the edge of the screen leaves fewer rows of is not drawn.
const PICTURE_ROWS_MIN: u16 = 3;

/// Draws a band whose first row of cells is `top`.
pub(super) fn draw(
    cells: &mut Buffer,
    state: &State,
    (top, band): &(u16, Band),
    pictures: &mut ScreenPictures<'_>,
    theme: Theme,
) {
    let listing = &state.listing;
    let list = listing.viewport().list;
    let Some(tile) = band.tile else { return };
    let role = if tile == Tile::UPRIGHT { PictureRole::Poster } else { PictureRole::Still };

    let rows =
        band.positions.clone().filter_map(|position| Some((position, listing.row(position)?)));
    let rows: Vec<_> =
        rows.map(|(at, row)| (at, row, RowText::of_tile(row, &listing.place))).collect();
    let names: Vec<_> = rows.iter().map(|(.., text)| text.name.as_str()).collect();

    for (position, row, text) in &rows {
        let nth = u16::try_from(position - band.positions.start).unwrap_or(0);
        let left = list.x + TILE_GAP + nth * (tile.columns + TILE_GAP);
        let rows_from =
            |row: u16, height| Rect::new(left, top + row, tile.columns, height).intersection(list);

        let picture = rows_from(0, tile.rows);
        if picture.height < PICTURE_ROWS_MIN {
            continue;
        }
        let moment = row.video().and_then(|video| video.best_moment.as_deref());
        let is_placed = row.cover().is_some_and(|video| {
            pictures.place(video, pictures.moment_or(video, moment, role), picture, Fit::Fill)
        });
        if !is_placed {
            Block::bordered()
                .border_type(BorderType::Rounded)
                .style(theme.dim())
                .render(picture, cells);
        }

        let is_selected = row.video().is_some_and(|video| state.is_selected(video));
        let mut marks = if is_selected { "● ".to_owned() } else { String::new() };
        if text.mark != ' ' {
            marks.extend([text.mark, ' ']);
        }
        let columns = usize::from(tile.columns);
        let name = shorten(&text.name, &names, columns - marks.chars().count());
        let mut style = if is_selected { theme.warn() } else { theme.strong() };
        if *position == listing.cursor {
            style = style.add_modifier(Modifier::REVERSED);
            draw_cursor(cells, picture, theme);
        }
        Line::styled(marks + &name, style).render(rows_from(tile.rows, 1), cells);
        Line::styled(truncate(&text.note, columns), theme.dim())
            .render(rows_from(tile.rows + 1, 1), cells);
    }
}

/// A bar on each side of the picture.
fn draw_cursor(cells: &mut Buffer, picture: Rect, theme: Theme) {
    for row in picture.top()..picture.bottom() {
        for (column, bar) in [(picture.left() - 1, '▐'), (picture.right(), '▌')] {
            if let Some(cell) = cells.cell_mut((column, row)) {
                cell.set_char(bar).set_style(theme.accent());
            }
        }
    }
}
