//! Fetches rows and posters.

use std::{ops::Range, time::Duration};

use futures::future::try_join_all;
use vs_client::{connect::chunk::ChunkClient, rpc};
use vs_core::{error::Failure, limit::PAGE_ITEMS_MAX};
use vs_wire::v1::{self, Shelf};
use vsplay_core::picture::Frame;

use super::listing::{Place, Row, Rows};
use crate::playback::open::Library;

/// The lists whose first entries the first screen shows.
const HOME_SHELVES: [Shelf; 6] = [
    Shelf::Live,
    Shelf::Continue,
    Shelf::NextEpisodes,
    Shelf::AllSeries,
    Shelf::Subfolders,
    Shelf::RecentlyAdded,
];
const HOME_ROWS_PER_SHELF: u32 = 5;
/// The gateway runs ffmpeg for a new poster, so none is asked for while the cursor passes by.
const POSTER_DELAY: Duration = Duration::from_millis(80);
const POSTER_TIMEOUT: Duration = Duration::from_secs(20);

pub(super) async fn rows(
    library: Library,
    place: Place,
    wanted: Range<usize>,
) -> Result<Rows, Failure> {
    let Place::Shelf(shelf, name) = place else { return home(&library).await };

    let limit = u32::try_from(wanted.len()).unwrap_or(u32::MAX).min(PAGE_ITEMS_MAX);
    let request = v1::BrowseRequest {
        offset: wanted.start as u64,
        ..v1::BrowseRequest::of(shelf, &name, limit)
    };
    let is_search = shelf == Shelf::Search && !name.trim().is_empty();
    let listed =
        if is_search { library.search(request).await? } else { library.browse(request).await? };

    let next_episode = listed.series.as_ref().map(|series| &series.next);
    let start = listed.videos().position(|video| Some(&video.id) == next_episode).unwrap_or(0);
    Ok(Rows {
        offset: wanted.start,
        total: usize::try_from(listed.total).unwrap_or(usize::MAX),
        start,
        is_total_open: listed.is_total_open,
        notice: listed.notice.clone(),
        rows: items_of(listed).collect(),
    })
}

async fn home(library: &Library) -> Result<Rows, Failure> {
    let requests = HOME_SHELVES.map(|shelf| v1::BrowseRequest::of(shelf, "", HOME_ROWS_PER_SHELF));
    let lists = try_join_all(requests.map(|request| library.browse(request))).await?;

    let mut rows = Vec::new();
    for (shelf, listed) in
        HOME_SHELVES.into_iter().zip(lists).filter(|(_, listed)| listed.total > 0)
    {
        // An earlier release answers a list that it does not know with its newest videos.
        if shelf == Shelf::Live && !listed.videos().any(|video| video.stream().is_open()) {
            continue;
        }

        // The whole list of folders also has the videos that are in none.
        let whole = if shelf == Shelf::Subfolders { Shelf::Folder } else { shelf };
        rows.push(Row::Heading(whole, Some(listed.total)));
        rows.extend(items_of(listed));
    }
    if !rows.is_empty() {
        rows.push(Row::Heading(Shelf::Recorded, None));
    }
    Ok(Rows { offset: 0, total: rows.len(), start: 1, rows, ..Rows::default() })
}

fn items_of(listed: v1::BrowseResponse) -> impl Iterator<Item = Row> {
    listed.entries.into_iter().filter_map(|entry| Some(Row::Item(Box::new(entry.item?))))
}

/// The poster of a video, `width` pixels wide. `None` if it has none, or no gateway is up.
pub(super) async fn poster(library: Library, video: String, width: u16) -> Option<Frame> {
    tokio::time::sleep(POSTER_DELAY).await;

    let request = v1::ListNodesRequest { consistency: v1::Consistency::Stale.into() };
    let nodes =
        library.cluster.query(POSTER_TIMEOUT, request, rpc!(admin.list_nodes)).await.ok()?;
    let gateway = nodes
        .value
        .items
        .into_iter()
        .find(|node| node.status().is_up() && node.has_role("gateway"))?;

    let path = format!("/videos/{video}/thumbnail.ppm?width={width}");
    let ppm = ChunkClient::new(library.cluster.connector())
        .get_from_gateway(&gateway.addr, &path, POSTER_TIMEOUT)
        .await?;
    let header = format!("P6\n{width} {}\n255\n", width * 9 / 16);
    let (pixels, _) = ppm.strip_prefix(header.as_bytes())?.as_chunks();
    Some(Frame { width: width.into(), pixels: pixels.to_vec() })
}
