//! Reads one of the lists that the library keeps in order: folders, series, playlists, what is being watched.

use vs_client::rpc;
use vs_core::{error::Failure, limit::PAGE_ITEMS_MAX};
use vs_wire::v1;
use vsctl_terminal::app::App;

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
