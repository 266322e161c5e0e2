//! One list of the library, of which only the rows around the cursor are loaded.

use std::ops::Range;

use vs_wire::v1::{self, Shelf, entry::Item};

/// Rows that are loaded above and below those on the screen.
const SPARE_ROWS: usize = 40;

/// Which list it is.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Place {
    /// The start of each list.
    Home,
    /// With the folder, the series or the words, if the list takes them.
    Shelf(Shelf, String),
}

#[derive(Clone, Debug)]
pub(super) enum Row {
    /// Leads to a whole list, whose length may be known.
    Heading(Shelf, Option<u64>),
    Item(Box<Item>),
}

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
}

#[derive(Debug)]
pub(super) struct Listing {
    pub(super) place: Place,
    /// `None` until the first answer.
    pub(super) loaded: Option<Rows>,
    /// The rows were loaded before the last change.
    pub(super) is_outdated: bool,
    pub(super) cursor: usize,
    /// The first row on the screen.
    pub(super) top: usize,
    /// How often the next moment of the marked video was chosen.
    pub(super) moments_skipped: usize,
}

impl Listing {
    pub(super) fn new(place: Place) -> Self {
        Self { place, loaded: None, is_outdated: true, cursor: 0, top: 0, moments_skipped: 0 }
    }

    pub(super) fn total(&self) -> usize {
        self.loaded.as_ref().map_or(0, |loaded| loaded.total)
    }

    pub(super) fn row(&self, position: usize) -> Option<&Row> {
        let loaded = self.loaded.as_ref()?;
        loaded.rows.get(position.checked_sub(loaded.offset)?)
    }

    pub(super) fn marked_item(&self) -> Option<&Item> {
        match self.row(self.cursor)? {
            Row::Item(item) => Some(item),
            Row::Heading(..) => None,
        }
    }

    pub(super) fn marked_video(&self) -> Option<&v1::Video> {
        if let Item::Video(video) = self.marked_item()? { Some(video) } else { None }
    }

    /// Where the marked video would start. `None` is where it was left, as for a match in its title.
    pub(super) fn marked_moment(&self) -> Option<&v1::Moment> {
        let video = self.marked_video()?;
        match self.moments_skipped % (video.further_moments.len() + 1) {
            0 => video.best_moment.as_deref(),
            nth => video.further_moments.get(nth - 1),
        }
    }

    /// The words, if this is a search.
    pub(super) fn search(&self) -> Option<&str> {
        if let Place::Shelf(Shelf::Search, words) = &self.place { Some(words) } else { None }
    }

    /// Moves the cursor, and scrolls a screen of `height` rows so that it stays in view.
    pub(super) fn move_by(&mut self, rows: isize, height: usize) {
        if rows != 0 {
            self.moments_skipped = 0;
        }
        self.cursor = self.cursor.saturating_add_signed(rows).min(self.total().saturating_sub(1));
        let top_min = (self.cursor + 1).saturating_sub(height.max(1));
        self.top = self.top.min(self.total().saturating_sub(height)).clamp(top_min, self.cursor);
    }

    /// The rows to load, unless those on the screen are there and current.
    pub(super) fn missing_rows(&self, height: usize) -> Option<Range<usize>> {
        let mut on_screen = self.top..self.total().min(self.top + height);
        let is_complete =
            !self.is_outdated && on_screen.all(|position| self.row(position).is_some());
        (!is_complete).then(|| self.top.saturating_sub(SPARE_ROWS)..self.top + height + SPARE_ROWS)
    }

    pub(super) fn take(&mut self, rows: Rows) {
        if self.loaded.is_none() {
            self.cursor = rows.start;
        }
        self.loaded = Some(rows);
        self.is_outdated = false;
    }
}

/// What people call a list.
pub(super) fn shelf_title(shelf: Shelf) -> &'static str {
    match shelf {
        Shelf::Continue => "Continue watching",
        Shelf::Live => "Live now",
        Shelf::NextEpisodes => "Next episodes",
        Shelf::AllSeries | Shelf::Series => "Series",
        Shelf::Folder | Shelf::Subfolders => "Folders",
        Shelf::RecentlyAdded => "Recently added",
        Shelf::Recorded => "By date of recording",
        Shelf::Search => "Search",
    }
}
