//! One list of the library, of which only the rows around the cursor are loaded.

use std::ops::Range;

use vs_wire::v1::{self, Order};

use super::{
    arrangement::{Arrangement, Direction, Tile, Viewport},
    home::{self, Section},
    row::{Place, Row, RowId},
};

/// Rows that are loaded above and below those on the screen.
const SPARE_ROWS: usize = 40;

/// Some rows of a list.
#[derive(Debug, Default)]
pub(super) struct Rows {
    /// The position of the first of them.
    pub(super) offset: usize,
    pub(super) rows: Vec<Row>,
    /// The length of the whole list.
    pub(super) total: usize,
    /// The position to put the cursor on when the list is opened.
    pub(super) start: usize,
    /// A search may have more matches than `total`.
    pub(super) is_total_open: bool,
    /// Why a search was less thorough than usual. It is empty otherwise.
    pub(super) notice: String,
    /// For the first screen: what its rows are chosen from, once the size of the screen is known.
    pub(super) sections: Vec<Section>,
}

/// Whether the loaded rows can be acted on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Freshness {
    Current,
    /// The rows were loaded before the last change.
    Outdated,
    /// The rows belong to another query or sort order, and stay only so that the list does not flicker.
    OfOtherList,
}

/// Where the cursor is, in terms that outlast a change of the list.
#[derive(Debug)]
struct Anchor {
    row: RowId,
    /// On the first screen: the heading above it, and how far below that it is.
    section: Option<(RowId, usize)>,
}

impl Anchor {
    /// The first screen may have a video in several sections. The cursor stays in its own, even if the
    /// video has left that.
    fn position_in(&self, rows: &[Row]) -> Option<usize> {
        let Some((heading, distance)) = &self.section else {
            return rows.iter().position(|row| row.id() == self.row);
        };

        let start = rows.iter().position(|row| row.id() == *heading)?;
        let below = rows[start + 1..].iter().take_while(|row| !matches!(row, Row::Heading(..)));
        let section = &rows[start..=start + below.count()];
        let own = section.iter().position(|row| row.id() == self.row);
        Some(start + own.unwrap_or(*distance).min(section.len() - 1))
    }
}

/// A list, with its cursor and the rows that are loaded.
#[derive(Debug)]
pub(super) struct Listing {
    pub(super) place: Place,
    pub(super) order: Order,
    /// `None` until the first response.
    pub(super) loaded: Option<Rows>,
    pub(super) freshness: Freshness,
    pub(super) cursor: usize,
    /// The first row on the screen.
    pub(super) top: usize,
    /// How often the next moment of the marked video was chosen.
    pub(super) moments_skipped: usize,
    pub(super) arrangement: Arrangement,
    viewport: Viewport,
}

impl Listing {
    pub(super) fn new(place: Place) -> Self {
        Self {
            place,
            order: Order::Usual,
            loaded: None,
            freshness: Freshness::OfOtherList,
            cursor: 0,
            top: 0,
            moments_skipped: 0,
            arrangement: Arrangement::Lines,
            viewport: Viewport::default(),
        }
    }

    /// Turns into the start of another list, whose rows are yet to come.
    pub(super) fn become_other(&mut self, place: Place, order: Order) {
        self.place = place;
        self.order = order;
        self.freshness = Freshness::OfOtherList;
        self.cursor = 0;
        self.top = 0;
        self.moments_skipped = 0;
    }

    pub(super) fn mark_outdated(&mut self) {
        if self.freshness == Freshness::Current {
            self.freshness = Freshness::Outdated;
        }
    }

    pub(super) fn total(&self) -> usize {
        self.loaded.as_ref().map_or(0, |loaded| loaded.total)
    }

    pub(super) fn row(&self, position: usize) -> Option<&Row> {
        let loaded = self.loaded.as_ref()?;
        loaded.rows.get(position.checked_sub(loaded.offset)?)
    }

    pub(super) fn marked(&self) -> Option<&Row> {
        self.row(self.cursor)
    }

    pub(super) fn marked_video(&self) -> Option<&v1::Video> {
        self.marked()?.video()
    }

    /// Where the marked video would start. `None` is where it was left, as for a match in its title.
    pub(super) fn marked_moment(&self) -> Option<&v1::Moment> {
        let video = self.marked_video()?;
        match self.moments_skipped % (video.further_moments.len() + 1) {
            0 => video.best_moment.as_deref(),
            nth => video.further_moments.get(nth - 1),
        }
    }

    /// The marked row, if the screen has room for its details.
    pub(super) fn row_in_details(&self) -> Option<&Row> {
        if self.viewport.details.is_empty() { None } else { self.marked() }
    }

    pub(super) fn viewport(&self) -> &Viewport {
        &self.viewport
    }

    /// Whether the cursor is on a tile, and not on a line.
    pub(super) fn is_on_tile(&self) -> bool {
        self.arrangement.band_at(self.cursor).tile.is_some()
    }

    /// Arranges the rows for a screen.
    pub(super) fn fit(&mut self, viewport: Viewport) {
        if viewport != self.viewport {
            let anchor = self.anchor();
            self.viewport = viewport;
            self.arrange(anchor.as_ref());
        }
    }

    fn anchor(&self) -> Option<Anchor> {
        let heading_at = |at: usize| self.row(at).filter(|row| matches!(row, Row::Heading(..)));
        let mut above = (0..=self.cursor).rev().take_while(|at| self.row(*at).is_some());
        let section = above.find_map(|at| Some((heading_at(at)?.id(), self.cursor - at)));
        Some(Anchor { row: self.marked()?.id(), section })
    }

    pub(super) fn take(&mut self, rows: Rows) {
        // The cursor stays on its video while others come and go, so that no key acts on the wrong one.
        let is_same_list = self.freshness != Freshness::OfOtherList;
        let anchor = if is_same_list { self.anchor() } else { None };
        if self.loaded.is_none() {
            self.cursor = rows.start;
        }

        self.loaded = Some(rows);
        self.freshness = Freshness::Current;
        self.arrange(anchor.as_ref());
    }

    fn arrange(&mut self, anchor: Option<&Anchor>) {
        let Some(loaded) = &mut self.loaded else { return };
        if self.place == Place::Home {
            (loaded.rows, self.arrangement) = home::lay_out(&loaded.sections, &self.viewport);
            loaded.total = loaded.rows.len();
        } else if self.viewport.is_wall {
            let tile = if self.place.lists_titles() { Tile::UPRIGHT } else { Tile::WIDE };
            self.arrangement = Arrangement::Wall(self.viewport.tiles_across(tile), tile);
        } else {
            self.arrangement = Arrangement::Lines;
        }

        let found = anchor.and_then(|anchor| anchor.position_in(&loaded.rows));
        self.cursor = found.map_or(self.cursor, |at| loaded.offset + at);
        self.move_to(self.cursor);
    }

    /// Moves the cursor, and scrolls so that it stays in view.
    pub(super) fn move_to(&mut self, position: usize) {
        let last = self.total().saturating_sub(1);
        if position.min(last) != self.cursor {
            self.moments_skipped = 0;
        }
        self.cursor = position.min(last);

        let height = self.viewport.height();
        let top_min = self.arrangement.top_showing(self.cursor, height);
        let mut top_max = self.arrangement.band_at(self.cursor).positions.start;
        if top_max > 0 && matches!(self.row(top_max - 1), Some(Row::Heading(..))) {
            top_max -= 1;
        }
        let top_max = top_max.min(self.arrangement.top_showing(last, height));
        self.top = self.arrangement.band_at(self.top.min(top_max).max(top_min)).positions.start;
    }

    /// Moves up or down by at least one band, and by as many as fit into these lines of the screen.
    pub(super) fn move_vertically(&mut self, direction: Direction, lines: usize) {
        let mut position = self.cursor;
        let mut moved = 0;
        while moved < lines.max(1) {
            moved += usize::from(self.arrangement.band_at(position).height());
            position = self.arrangement.step(position, direction, self.total());
        }
        self.move_to(position);
    }

    /// The rows on the screen, and some around them.
    pub(super) fn wanted_rows(&self) -> Range<usize> {
        let shown_max = self.viewport.height().max(self.on_screen().len());
        self.top.saturating_sub(SPARE_ROWS)..self.top + shown_max + SPARE_ROWS
    }

    /// Whether the rows on the screen are there and current.
    pub(super) fn is_complete(&self) -> bool {
        self.freshness == Freshness::Current && self.on_screen().all(|at| self.row(at).is_some())
    }

    fn on_screen(&self) -> Range<usize> {
        let bands = self.arrangement.bands_on_screen(self.top, self.total(), self.viewport.list);
        self.top..bands.last().map_or(self.top, |(_, band)| band.positions.end.min(self.total()))
    }
}
