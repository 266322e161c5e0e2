//! The first screen: the start of each list, with as many rows as fill the screen.

use vs_wire::v1::Shelf;

use super::{
    arrangement::{Arrangement, Band, Tile, Viewport},
    row::Row,
};

/// A list gets this many lines even if the screen then has to scroll.
const LINES_MIN: usize = 3;

/// The start of one list.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Section {
    /// The list that its heading opens.
    pub(super) shelf: Shelf,
    pub(super) total: Option<u64>,
    pub(super) rows: Vec<Row>,
}

impl Section {
    fn tile(&self) -> Tile {
        let is_for_playing =
            matches!(self.shelf, Shelf::Live | Shelf::Continue | Shelf::NextEpisodes);
        if !is_for_playing && self.rows.iter().any(Row::is_title) {
            Tile::UPRIGHT
        } else {
            Tile::WIDE
        }
    }

    /// How many rows are side by side, and how many lines of the screen they take.
    fn band_size(&self, viewport: &Viewport) -> (usize, usize) {
        let tile = viewport.is_wall.then(|| self.tile());
        let height = Band { positions: 0..0, tile }.height();
        (tile.map_or(1, |tile| viewport.tiles_across(tile)), height.into())
    }
}

/// The rows of the screen, and how they are arranged.
pub(super) fn lay_out(sections: &[Section], viewport: &Viewport) -> (Vec<Row>, Arrangement) {
    let mut rows = Vec::new();
    let mut bands = Vec::new();
    for (section, count) in sections.iter().zip(shown_counts(sections, viewport)) {
        rows.push(Row::Heading(section.shelf, section.total));

        let (across, _) = section.band_size(viewport);
        for side_by_side in section.rows[..count].chunks(across) {
            let positions = rows.len()..rows.len() + side_by_side.len();
            bands.push(Band { positions, tile: Some(section.tile()) });
            rows.extend_from_slice(side_by_side);
        }
    }
    (rows, if viewport.is_wall { Arrangement::Shelves(bands) } else { Arrangement::Lines })
}

/// Gives each list one more band in turn, until the screen is full.
fn shown_counts(sections: &[Section], viewport: &Viewport) -> Vec<usize> {
    let rounds_min = if viewport.is_wall { 1 } else { LINES_MIN };
    let mut counts = vec![0; sections.len()];
    let mut used = sections.len();

    for round in 0.. {
        let mut has_grown = false;
        for (section, count) in sections.iter().zip(&mut counts) {
            let (across, height) = section.band_size(viewport);
            if *count < section.rows.len() && (round < rounds_min || used < viewport.height()) {
                *count = section.rows.len().min(*count + across);
                used += height;
                has_grown = true;
            }
        }
        if !has_grown {
            break;
        }
    }
    counts
}
