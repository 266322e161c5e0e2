//! The URLs that pages link to. Whoever came by a link stays below it.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use vs_core::id::PlaylistId;
use vs_library::{artwork::PictureRole, folder::FolderPath};
use vsd_base::call::Call;
use vsd_core_state::{access::caller::Caller, meta::table::Grant};

/// Among which others a video is played. It is the query string of the page of a video.
#[derive(Clone, Copy, Debug, Default, Deserialize, Serialize, JsonSchema)]
#[serde(default)]
pub(crate) struct ClipList {
    /// The next clip is that of the timeline, and not that of its folder.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub(crate) timeline: bool,
    /// The next clip follows by itself.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub(crate) all: bool,
    /// The id of the playlist that has the next video, which follows by itself.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(with = "Option<String>")]
    pub(crate) playlist: Option<PlaylistId>,
}

pub(crate) const DUPLICATES_PAGE: &str = "/copies";

pub(crate) fn with_query(path: &str, pairs: &[(&str, &str)]) -> String {
    format!("{path}?{}", serde_urlencoded::to_string(pairs).unwrap_or_default())
}

pub(crate) fn folder_page(path: &str) -> String {
    with_query("/browse/folders", &[("name", path)])
}

/// The folder that the caller's link is for.
pub(crate) fn shared_folder(call: &Call) -> Option<&FolderPath> {
    match &call.caller.holder()?.token.grant {
        Grant::FolderLink { folder, .. } => Some(folder),
        _ => None,
    }
}

/// The playlist that the caller's link is for.
pub(crate) fn shared_playlist(call: &Call) -> Option<PlaylistId> {
    match call.caller.holder()?.token.grant {
        Grant::PlaylistLink { playlist, .. } => Some(playlist),
        _ => None,
    }
}

pub(crate) fn playlist_page(call: &Call, id: &str) -> String {
    call.link.clone().unwrap_or_else(|| format!("/playlist/{id}"))
}

/// What the URLs of the player and the M3U of a playlist begin with.
pub(crate) fn playlist_files(call: &Call, id: &str) -> String {
    call.link.clone().unwrap_or_else(|| format!("/playlists/{id}"))
}

/// The page that has only the player of a playlist.
pub(crate) fn embedded_playlist(call: &Call, id: &str) -> String {
    format!("{}/embed", playlist_files(call, id))
}

/// The page on which the caller sees a folder. For a visitor that is below their link.
pub(crate) fn folder_page_for(call: &Call, folder: &FolderPath) -> String {
    let Some((link, shared)) = call.link.as_ref().zip(shared_folder(call)) else {
        return folder_page(folder.as_str());
    };
    match shared.way_to(folder).filter(|way| !way.is_empty()) {
        Some(way) => with_query(link, &[("folder", way)]),
        None => link.clone(),
    }
}

/// The page of a folder after a change, which also says who sees its videos.
pub(crate) fn changed_folder_page(path: &str) -> String {
    with_query("/browse/folders", &[("name", path), ("changed", "true")])
}

pub(crate) fn series_page(name: &str) -> String {
    with_query("/browse/series", &[("name", name)])
}

pub(crate) fn film_page(id: &str) -> String {
    format!("/film/{id}")
}

/// The page that names the ways in which others can still watch a video.
pub(crate) fn exposures_page(id: &str) -> String {
    format!("/edit/{id}/exposures")
}

pub(crate) fn watch_page(call: &Call, id: &str) -> String {
    format!("{}/watch/{id}", call.link.as_deref().unwrap_or_default())
}

/// The URL that plays a video at once, from where it was left.
pub(crate) fn play(call: &Call, id: &str, list: ClipList) -> String {
    watch_page_in(call, id, list) + "#autoplay"
}

/// Returns the URL of a video's watch page within `list`, without autoplay.
pub(crate) fn watch_page_in(call: &Call, id: &str, list: ClipList) -> String {
    let query = serde_urlencoded::to_string(list).unwrap_or_default();
    let separator = if query.is_empty() { "" } else { "?" };
    format!("{}{separator}{query}", watch_page(call, id))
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

/// Whether other sites may show the players of this call. They may if it has no log-in, and reaches no
/// more than the link to a video, a playlist or a channel does, or the library has no accounts.
pub(crate) fn may_be_embedded(call: &Call) -> bool {
    match call.caller.holder() {
        Some(holder) => holder.token.grant.may_be_embedded(),
        None => call.link.is_some() || matches!(call.caller, Caller::AuthDisabled),
    }
}

/// The page that has only the player of a video.
pub(crate) fn embedded_video(call: &Call, id: &str) -> String {
    format!("{}/embed", video_files(call, id))
}

/// The JSON of a channel.
pub(crate) fn channel_status(call: &Call, id: &str) -> String {
    format!("{}/channels/{id}", call.link.as_deref().unwrap_or_default())
}

/// The page that has only the player of a channel.
pub(crate) fn embedded_channel(call: &Call, id: &str) -> String {
    match &call.link {
        Some(link) => format!("{link}/embed"),
        None => format!("/channels/{id}/embed"),
    }
}

pub(crate) fn channel_page(id: &str) -> String {
    format!("/channel/{id}")
}

pub(crate) fn channel_settings(id: &str) -> String {
    format!("/channel/{id}/settings")
}

pub(crate) fn thumbnail(call: &Call, id: &str) -> String {
    format!("{}/thumbnail.jpg", video_files(call, id))
}

pub(crate) fn frame(call: &Call, id: &str, at_ms: u64) -> String {
    format!("{}/frame.jpg?at_ms={at_ms}", video_files(call, id))
}

pub(crate) fn picture(call: &Call, id: &str, role: PictureRole) -> String {
    with_query(&thumbnail(call, id), &[("picture", role.as_str())])
}

/// A URL from a request if it stays on this site, and otherwise the first page. Browsers take
/// `//host` and `/\host` for another site.
pub(crate) fn on_this_site(url: &str) -> &str {
    let is_plain = url.chars().all(|c| c.is_ascii_graphic() && c != '\\');
    if is_plain && url.starts_with('/') && !url.starts_with("//") { url } else { "/" }
}
