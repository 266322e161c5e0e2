//! Playlists, and the sources of removed videos, in a backup. Accounts are named, since they get new ids
//! in a new library.
//!
//! Invariant: a playlist that was changed after the backup stays as it is. One that was deleted comes back, as a
//! purged video does, but its links stay revoked.

use vs_core::{
    error::{ErrorCode, Failure},
    id::{PlaylistId, VideoId},
    limit::PLAYLIST_VIDEOS_MAX,
};
use vs_library::folder::FolderPath;
use vs_wire::v1;
use vsd_base::{boxed, call::Call, rpc::page_start};
use vsd_core_state::meta::{
    Command, LibraryCommand, PlaylistCommand, View,
    table::{
        PlaylistKind, PlaylistRecord, Principals, PurgedSource, VideoAccess,
        accounts::FIRST_ACCOUNT,
    },
};
use vsd_library::videos::{
    describe::viewer_names,
    playlists::{free_name, kind_to_wire},
};
use vsd_meta::Meta;

use super::{albums, people::IdsByName, watching::viewer_named};

/// A page ends with the playlist that has brought it to so many playlists and videos, which is below 3 MiB.
const PAGE_ROWS: usize = 2_000;

#[boxed]
pub(crate) async fn save(
    meta: &Meta,
    call: &Call,
    request: v1::SavePlaylistsRequest,
) -> Result<v1::SavedPlaylists, Failure> {
    let after: Option<PlaylistId> = page_start(&request.page_token)?;
    let state = meta.read().await?;
    let view = state.view();

    let mut page = v1::SavedPlaylists::default();
    let mut rows = 0;
    for playlist in view.playlists()?.into_iter().filter(|playlist| Some(playlist.id) > after) {
        call.audit("playlists");
        let saved = saved_playlist(&view, playlist)?;
        rows += 1 + saved.videos.len();
        page.items.push(saved);

        if rows >= PAGE_ROWS {
            page.next_page_token =
                page.items.last().map(|last| last.id.clone()).unwrap_or_default();
            break;
        }
    }
    Ok(page)
}

pub fn saved_playlist(
    view: &View<'_>,
    playlist: PlaylistRecord,
) -> Result<v1::SavedPlaylist, Failure> {
    let owner = view.account_of_viewer(playlist.owner)?;
    let more_json = albums::save(view, &playlist.album)?;
    Ok(v1::SavedPlaylist {
        id: playlist.id.to_string(),
        kind: kind_to_wire(playlist.kind).into(),
        name: playlist.name,
        owner: owner.map_or_else(|| FIRST_ACCOUNT.to_owned(), |account| account.name),
        viewers: playlist.viewers.map(|ids| viewer_names(view, &ids)).transpose()?,
        source: playlist.source,
        created_at_ms: playlist.created_ms,
        changed_at_ms: playlist.changed_ms,
        videos: view.playlist_videos(playlist.id)?.iter().map(VideoId::to_string).collect(),
        more_json,
    })
}

#[boxed]
pub(crate) async fn restore(
    meta: &Meta,
    call: &Call,
    request: v1::RestorePlaylistRequest,
) -> Result<v1::RestorePlaylistResponse, Failure> {
    let state = meta.read().await?;
    let view = state.view();

    let saved = request.playlist.unwrap_or_default();
    let videos = saved
        .videos
        .iter()
        .map(|id| id.parse().map_err(|_| invalid(format!("invalid video id `{id:.40}`"))));
    let mut videos: Vec<VideoId> = videos.collect::<Result<_, _>>()?;
    let mut playlist = record_of(&view, saved)?;

    match view.playlist(playlist.id)? {
        None => {}
        // Somebody has used this personal playlist of a new library before the restore.
        Some(present) if present.created_ms != playlist.created_ms => {
            let added_since = view.playlist_videos(present.id)?;
            videos.truncate(PLAYLIST_VIDEOS_MAX - added_since.len());
            videos.extend(added_since);
            playlist.changed_ms = playlist.changed_ms.max(present.changed_ms);
        }
        Some(present) if present.changed_ms < playlist.changed_ms => {}
        Some(_) => return Ok(v1::RestorePlaylistResponse { is_changed: false }),
    }

    if !playlist.is_personal() {
        playlist.name = free_name(&view, &playlist)?;
    }
    if !request.dry_run {
        call.audit(playlist.id.to_string());
    }
    let command = Command::playlist(playlist.id, PlaylistCommand::Restore { playlist, videos });
    meta.change(&call.repeatable(), command, request.dry_run).await?;
    Ok(v1::RestorePlaylistResponse { is_changed: true })
}

fn record_of(view: &View<'_>, saved: v1::SavedPlaylist) -> Result<PlaylistRecord, Failure> {
    let owner = viewer_named(view, &saved.owner)?;
    let playlist = match saved.kind() {
        v1::PlaylistKind::Favourites => PlaylistRecord::personal(owner, PlaylistKind::Favourites),
        v1::PlaylistKind::WatchLater => PlaylistRecord::personal(owner, PlaylistKind::WatchLater),
        v1::PlaylistKind::Named => {
            let ids = IdsByName::of(view)?;
            PlaylistRecord {
                id: saved.id.parse().map_err(|_| invalid("invalid playlist id"))?,
                kind: PlaylistKind::Named,
                name: saved.name,
                owner,
                viewers: saved.viewers.map(|viewers| ids.viewers(&viewers.names)),
                source: saved.source,
                created_ms: 0,
                changed_ms: 0,
                album: albums::restore(&saved.more_json, &ids)?,
            }
        }
    };
    Ok(PlaylistRecord {
        created_ms: saved.created_at_ms,
        changed_ms: saved.changed_at_ms,
        ..playlist
    })
}

#[boxed]
pub(crate) async fn restore_sources(
    meta: &Meta,
    call: &Call,
    request: v1::RestoreSourcesRequest,
) -> Result<v1::RestoreSourcesResponse, Failure> {
    let state = meta.read().await?;
    let ids = IdsByName::of(&state.view())?;

    let source_of = |saved: v1::VideoSource| PurgedSource {
        source: saved.source,
        folder: FolderPath::of_tag(&saved.folder),
        access: VideoAccess {
            owner: ids.account(&saved.owner),
            viewers: saved.private.then(Principals::new),
            is_confined: false,
        },
    };
    let sources = request.items.into_iter().map(source_of).collect();

    call.audit("sources");
    meta.change(&call.repeatable(), LibraryCommand::PurgedSourcesAdd { sources }, false).await?;
    Ok(v1::RestoreSourcesResponse {})
}

fn invalid(what: impl Into<String>) -> Failure {
    Failure::new(ErrorCode::Invalid, what)
}
