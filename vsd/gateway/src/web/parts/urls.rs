//! The URLs that pages link to. Whoever came by a link stays below it.

use vsd_base::call::Call;
use vsd_core_state::meta::table::Grant;

pub(crate) fn with_query(path: &str, pairs: &[(&str, &str)]) -> String {
    format!("{path}?{}", serde_urlencoded::to_string(pairs).unwrap_or_default())
}

pub(crate) fn folder_page(path: &str) -> String {
    with_query("/browse/folders", &[("name", path)])
}

/// The page of a folder after a change, which also says who sees its videos.
pub(crate) fn changed_folder_page(path: &str) -> String {
    with_query("/browse/folders", &[("name", path), ("changed", "true")])
}

pub(crate) fn series_page(name: &str) -> String {
    with_query("/browse/series", &[("name", name)])
}

pub(crate) fn watch_page(call: &Call, id: &str) -> String {
    format!("{}/watch/{id}", call.link.as_deref().unwrap_or_default())
}

/// The URL that plays a video from a position. It plays from the whole second before, so that no
/// syllable is cut off.
pub(crate) fn watch_page_at(call: &Call, id: &str, start_ms: u64) -> String {
    format!("{}?t={}#autoplay", watch_page(call, id), start_ms / 1_000)
}

/// What the URLs of a video's files begin with.
pub(crate) fn video_files(call: &Call, id: &str) -> String {
    let link = call.link.clone().unwrap_or_default();
    match call.caller.holder().map(|holder| &holder.token.grant) {
        Some(Grant::Link { .. }) => link,
        _ => format!("{link}/videos/{id}"),
    }
}

pub(crate) fn thumbnail(call: &Call, id: &str) -> String {
    format!("{}/thumbnail.jpg", video_files(call, id))
}

/// A URL from a request if it stays on this site, and otherwise the first page. Browsers take
/// `//host` and `/\host` for another site.
pub(crate) fn on_this_site(url: &str) -> &str {
    let is_plain = url.chars().all(|c| c.is_ascii_graphic() && c != '\\');
    if is_plain && url.starts_with('/') && !url.starts_with("//") { url } else { "/" }
}
