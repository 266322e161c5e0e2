//! Fetches the rows of a list, and the details of one row.

use std::{ops::Range, time::Duration};

use futures::future::try_join_all;
use vs_core::{error::Failure, limit::PAGE_ITEMS_MAX};
use vs_library::naming::VideoKind;
use vs_wire::v1::{self, Order, Shelf};

use super::{
    home::Section,
    listing::Rows,
    row::{Place, Row},
};
use crate::playback::open::Library;

/// The lists whose first entries the first screen shows.
const HOME_SHELVES: [Shelf; 9] = [
    Shelf::Live,
    Shelf::Continue,
    Shelf::NextEpisodes,
    Shelf::NewTitles,
    Shelf::Films,
    Shelf::AllSeries,
    Shelf::FilledPlaylists,
    Shelf::Subfolders,
    Shelf::Clips,
];
/// One list alone fills a screen of 50 lines.
const HOME_ROWS_PER_SHELF: u32 = 45;
/// Fewer would not fill one band of tiles.
const GROUPED_ROWS_MIN: u64 = 4;
const PREVIEW_ROWS: u32 = 24;
const TYPING_PAUSE: Duration = Duration::from_millis(300);

/// What the details show beyond the row itself.
#[derive(Debug, Default)]
pub(super) struct Preview {
    /// The descriptive metadata of the film or series.
    pub(super) about: v1::About,
    /// The editions and extras of a film or a series, or the start of a folder or a playlist.
    pub(super) rows: Vec<Row>,
}

pub(super) async fn rows(
    library: Library,
    place: Place,
    order: Order,
    wanted: Range<usize>,
) -> Result<Rows, Failure> {
    let (shelf, name) = match place {
        Place::Home => return home(&library).await,
        Place::Seen(words) => return seen(&library, &words, wanted).await,
        Place::Shelf(shelf, name) => (shelf, name),
        Place::Related { video, .. } => (Shelf::Related, video),
        Place::Playlist { id, .. } => (Shelf::Playlist, id),
    };

    let request = v1::BrowseRequest {
        offset: wanted.start as u64,
        order: order.into(),
        group_batches: true,
        ..v1::BrowseRequest::of(shelf, &name, page_items(&wanted))
    };
    let is_search = shelf == Shelf::Search && !name.trim().is_empty();
    let listed =
        if is_search { library.search(request).await? } else { library.browse(request).await? };
    Ok(rows_of(listed, wanted.start))
}

async fn seen(library: &Library, words: &str, wanted: Range<usize>) -> Result<Rows, Failure> {
    if words.trim().is_empty() {
        return Ok(Rows::default());
    }

    // The next key drops this request, so the model is spared the unfinished words.
    tokio::time::sleep(TYPING_PAUSE).await;
    let listed = library.find_seen(words, wanted.start as u64, page_items(&wanted)).await?;
    Ok(rows_of(listed, wanted.start))
}

fn page_items(wanted: &Range<usize>) -> u32 {
    u32::try_from(wanted.len()).unwrap_or(u32::MAX).min(PAGE_ITEMS_MAX)
}

fn rows_of(listed: v1::BrowseResponse, offset: usize) -> Rows {
    let next_episode = listed.series.as_ref().map(|series| &series.next);
    let start = listed.videos().position(|video| Some(&video.id) == next_episode).unwrap_or(0);
    Rows {
        offset,
        total: usize::try_from(listed.total).unwrap_or(usize::MAX),
        start,
        is_total_open: listed.is_total_open,
        notice: listed.notice.clone(),
        rows: Row::all_of(listed).collect(),
        sections: Vec::new(),
    }
}

async fn home(library: &Library) -> Result<Rows, Failure> {
    let lists = try_join_all(HOME_SHELVES.map(|shelf| start_of(library, shelf))).await?;

    let mut sections = Vec::new();
    for (shelf, listed) in HOME_SHELVES.into_iter().zip(lists) {
        if listed.total > 0 {
            // The whole list of folders also has the videos that are in none.
            let shelf = if shelf == Shelf::Subfolders { Shelf::Folder } else { shelf };
            sections.push(Section {
                shelf,
                total: Some(listed.total),
                rows: Row::all_of(listed).collect(),
            });
        }
    }
    let years = library.browse(v1::BrowseRequest::of(Shelf::Years, "", 2)).await?;
    if years.groups().count() > 1 {
        sections.push(Section { shelf: Shelf::Years, total: None, rows: Vec::new() });
    }
    Ok(Rows { start: 1, sections, ..Rows::default() })
}

/// Clips that were added together are one row, so that they do not bury the films. With few other rows, there is room for them.
async fn start_of(library: &Library, shelf: Shelf) -> Result<v1::BrowseResponse, Failure> {
    let request = v1::BrowseRequest::of(shelf, "", HOME_ROWS_PER_SHELF);
    let grouped =
        library.browse(v1::BrowseRequest { group_batches: true, ..request.clone() }).await?;

    let is_sparse = grouped.total < GROUPED_ROWS_MIN && grouped.groups().next().is_some();
    if is_sparse { library.browse(request).await } else { Ok(grouped) }
}

/// What cannot be loaded is left out, since the list itself reports a library that does not answer.
pub(super) async fn preview(library: Library, row: Row, delay: Duration) -> Preview {
    if !delay.is_zero() {
        tokio::time::sleep(delay).await;
    }

    let list = async |shelf, name: &str| {
        let listed = library.browse(v1::BrowseRequest::of(shelf, name, PREVIEW_ROWS)).await;
        Vec::from_iter(Row::all_of(listed.unwrap_or_default()))
    };
    if let Row::Folder(folder) = &row {
        return Preview { rows: list(Shelf::Folder, &folder.path).await, ..Preview::default() };
    }
    if let Row::Group(group) = &row {
        return Preview { rows: list(group.shelf(), &group.name).await, ..Preview::default() };
    }
    if let Row::Playlist(playlist) = &row {
        return Preview { rows: list(Shelf::Playlist, &playlist.id).await, ..Preview::default() };
    }
    if !row.is_title() {
        return Preview::default();
    }
    let Some(video) = row.cover() else { return Preview::default() };

    let (detail, mut rows) = tokio::join!(library.describe(video), list(Shelf::Related, video));
    rows.retain(|row| {
        row.video().is_some_and(|it| matches!(it.video_kind(), VideoKind::Film | VideoKind::Extra))
    });

    let detail = detail.unwrap_or_default();
    let about = if matches!(row, Row::Series(_)) { detail.about_series } else { detail.about };
    Preview { about: about.unwrap_or_default(), rows }
}
