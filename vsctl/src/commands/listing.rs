//! Reads one of the lists that the library keeps in order: folders, series, playlists, what is being watched.

use vs_client::rpc;
use vs_core::{error::Failure, limit::PAGE_ITEMS_MAX};
use vs_wire::v1;

use crate::app::App;

/// Up to `count` entries from `offset` on, in as many calls as that takes.
pub(super) async fn browse(
    shelf: v1::Shelf,
    name: &str,
    offset: u64,
    count: u32,
    app: &App,
) -> Result<v1::BrowseResponse, Failure> {
    let mut all = v1::BrowseResponse::default();
    loop {
        let known = u32::try_from(all.entries.len()).unwrap_or(u32::MAX);
        let request = v1::BrowseRequest {
            offset: offset.saturating_add(known.into()),
            consistency: app.consistency(),
            ..v1::BrowseRequest::of(shelf, name, (count - known).min(PAGE_ITEMS_MAX))
        };
        let page = app.query(request, rpc!(library.browse)).await?;

        all.total = page.total;
        all.playlist = page.playlist;
        all.entries.extend(page.entries);
        if all.next_offset(offset).is_none() || all.entries.len() >= count as usize {
            app.print_staleness(page.age_ms);
            return Ok(all);
        }
    }
}

/// Where the videos that the caller sees were downloaded from, or else the purged ones.
pub(super) async fn sources(purged: bool, app: &App) -> Result<Vec<v1::VideoSource>, Failure> {
    let mut all = Vec::new();
    let mut page_token = String::new();
    loop {
        let page = app
            .query(v1::ListSourcesRequest { purged, page_token }, rpc!(library.list_sources))
            .await?;
        all.extend(page.items);
        page_token = page.next_page_token;
        if page_token.is_empty() {
            return Ok(all);
        }
    }
}
