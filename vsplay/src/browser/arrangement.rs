//! Where the rows of a list are on the screen: one below the other, or side by side as tiles.

use std::ops::Range;

use ratatui::layout::{Constraint, Layout, Rect};

/// The columns between two tiles, in which the cursor is drawn.
pub(super) const TILE_GAP: u16 = 2;
/// Two lines of text below the picture of a tile, and an empty one.
const TILE_TEXT_ROWS: u16 = 3;
/// The line between list and details, with a space on each side of the details.
const DETAILS_MARGIN: u16 = 3;
/// A smaller screen would have too few tiles.
const WALL_SCREEN_MIN: (u16, u16) = (120, 34);

/// The cells of the picture of a tile.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Tile {
    pub(super) columns: u16,
    pub(super) rows: u16,
}

impl Tile {
    pub(super) const UPRIGHT: Self = Self { columns: 15, rows: 11 };
    pub(super) const WIDE: Self = Self { columns: 25, rows: 7 };
}

/// The parts of the screen.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Viewport {
    pub(super) screen: Rect,
    pub(super) header: Rect,
    pub(super) list: Rect,
    /// With its margin. It is empty where only the list fits.
    pub(super) details: Rect,
    pub(super) footer: Rect,
    /// Whether the list is drawn as tiles.
    pub(super) is_wall: bool,
}

impl Viewport {
    /// `wants_wall` holds only on a screen that is large enough.
    pub(super) fn new(screen: Rect, wants_wall: bool) -> Self {
        let is_wall = wants_wall && Self::fits_wall(screen);
        let details_width = match (screen.width, screen.height) {
            (190.., _) if is_wall => 57,
            (_, _) if is_wall => 36,
            (190.., 46..) => 80,
            (130.., 34..) => 60,
            (104.., 28..) => 44,
            (72.., _) => 30,
            _ => 0,
        };
        let margin = if details_width > 0 { DETAILS_MARGIN } else { 0 };

        let rows = [Constraint::Length(2), Constraint::Fill(1), Constraint::Length(2)];
        let [header, body, footer] = Layout::vertical(rows).areas(screen);
        let columns = [Constraint::Fill(1), Constraint::Length(details_width + margin)];
        let [list, details] = Layout::horizontal(columns).areas(body);
        Self { screen, header, list, details, footer, is_wall }
    }

    pub(super) fn fits_wall(screen: Rect) -> bool {
        screen.width >= WALL_SCREEN_MIN.0 && screen.height >= WALL_SCREEN_MIN.1
    }

    pub(super) fn height(&self) -> usize {
        self.list.height.into()
    }

    /// How many such tiles fit side by side.
    pub(super) fn tiles_across(&self, tile: Tile) -> usize {
        (self.list.width.saturating_sub(TILE_GAP) / (tile.columns + TILE_GAP)).max(1).into()
    }
}

/// The rows of a list that are side by side. Without tiles that is one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Band {
    pub(super) positions: Range<usize>,
    pub(super) tile: Option<Tile>,
}

impl Band {
    pub(super) fn height(&self) -> u16 {
        self.tile.map_or(1, |tile| tile.rows + TILE_TEXT_ROWS)
    }
}

#[derive(Clone, Copy, Debug)]
pub(super) enum Direction {
    Up,
    Down,
}

/// How a list is divided into bands.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) enum Arrangement {
    #[default]
    Lines,
    /// With so many such tiles in each band.
    Wall(usize, Tile),
    /// Bands of tiles, with one line for each row between the bands.
    Shelves(Vec<Band>),
}

impl Arrangement {
    /// The band of a position. The last one of a wall may reach beyond the list.
    pub(super) fn band_at(&self, position: usize) -> Band {
        let line = Band { positions: position..position + 1, tile: None };
        match self {
            Self::Lines => line,
            Self::Wall(across, tile) => {
                let start = position - position % across;
                Band { positions: start..start + across, tile: Some(*tile) }
            }
            Self::Shelves(bands) => bands
                .iter()
                .find(|band| band.positions.contains(&position))
                .cloned()
                .unwrap_or(line),
        }
    }

    /// The bands from that of `top` on, each with its first row, as far as they begin on the screen.
    pub(super) fn bands_on_screen(&self, top: usize, total: usize, list: Rect) -> Vec<(u16, Band)> {
        let mut bands = Vec::new();
        let mut row = list.y;
        let mut position = top;
        while position < total && row < list.bottom() {
            let band = self.band_at(position);
            position = band.positions.end;
            let next_row = row.saturating_add(band.height());
            bands.push((row, band));
            row = next_row;
        }
        bands
    }

    /// The least position that the screen can begin with, if it is to show the whole band of `last`.
    pub(super) fn top_showing(&self, last: usize, height: usize) -> usize {
        let mut band = self.band_at(last);
        let mut used = usize::from(band.height());
        while let Some(before) = band.positions.start.checked_sub(1).map(|at| self.band_at(at)) {
            used += usize::from(before.height());
            if used > height {
                break;
            }
            band = before;
        }
        band.positions.start
    }

    /// The position in the band above or below, in the same column if that band has it.
    pub(super) fn step(&self, from: usize, direction: Direction, total: usize) -> usize {
        let Range { start, end } = self.band_at(from).positions;
        let beside = match direction {
            Direction::Up => start.checked_sub(1),
            Direction::Down => Some(end).filter(|end| *end < total),
        };
        beside.map_or(from, |beside| {
            let other = self.band_at(beside).positions;
            (other.start + from - start).min(other.end.min(total) - 1)
        })
    }
}
