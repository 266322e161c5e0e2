//! Playlists in a backup, with everybody's Favourites and Watch later.
//!
//! Invariant: a playlist that has a link gains no video unless the user confirms, since the link plays even private ones.

use std::collections::{BTreeMap, HashSet};

use vs_core::{
    error::{ErrorCode, Failure},
    id::{AccountId, VideoId},
    limit::PLAYLIST_VIDEOS_MAX,
    text::counted,
};
use vs_export::tables::{Kind, PLAYLISTS, SavedPlaylist};
use vs_library::folder::FolderPath;
use vsd_core_state::meta::{
    Command, PlaylistCommand, View,
    table::{
        PlaylistKind, PlaylistRecord, Principals,
        accounts::FIRST_ACCOUNT,
        playlists::Album,
        stamps::{RowId, RowKind},
    },
};
use vsd_library::videos::{
    describe::viewer_names,
    playlists::{free_name, open_links},
};

use super::{
    merged::{Arrival, Details, Listed, ListedOf, MergedTable},
    plan::{Effect, Planner},
};
use crate::backup::names::{name_of_viewer, parse_id};

/// Returns a playlist with its videos, also those that are in the trash or purged. One whose owner was removed goes to
/// the first admin.
pub fn saved_playlist(
    view: &View<'_>,
    playlist: &PlaylistRecord,
) -> Result<SavedPlaylist, Failure> {
    let mut added_by = BTreeMap::new();
    for (video, account) in &playlist.album.added_by {
        let name = view.account(*account)?.map(|account| account.name).unwrap_or_default();
        added_by.insert(video.to_string(), name);
    }

    let viewers = playlist.viewers.as_ref().map(|ids| viewer_names(view, ids)).transpose()?;
    Ok(SavedPlaylist {
        id: playlist.id.to_string(),
        kind: match playlist.kind {
            PlaylistKind::Named => Kind::Named,
            PlaylistKind::Favourites => Kind::Favourites,
            PlaylistKind::WatchLater => Kind::WatchLater,
        },
        name: playlist.name.clone(),
        owner: name_of_viewer(view, playlist.owner)?.unwrap_or_else(|| FIRST_ACCOUNT.to_owned()),
        viewers: viewers.map(|viewers| viewers.names),
        source: playlist.source.clone(),
        created_at_ms: playlist.created_ms,
        changed_at_ms: playlist.changed_ms,
        videos: view.playlist_videos(playlist.id)?.iter().map(VideoId::to_string).collect(),
        folder: playlist.album.folder.as_ref().map(FolderPath::to_string),
        contributors: viewer_names(view, &playlist.album.contributors)?.names,
        added_by,
    })
}

pub(super) struct Playlists;

impl MergedTable for Playlists {
    type Record = PlaylistRecord;
    type Saved = SavedPlaylist;

    const NAME: &str = PLAYLISTS;
    const KIND: RowKind = RowKind::Playlist;
    const NEEDS_ACCOUNTS: bool = false;

    fn list(view: &View<'_>, _: u64) -> Result<Vec<ListedOf<Self>>, Failure> {
        let mut all = Vec::new();
        for playlist in view.playlists()? {
            let saved = saved_playlist(view, &playlist)?;
            let id = RowId::playlist(playlist.id);
            all.push(Listed {
                key: saved.key(),
                id,
                saved,
                created_ms: playlist.created_ms,
                record: playlist,
            });
        }
        Ok(all)
    }

    fn id_of(planner: &Planner<'_>, saved: &SavedPlaylist) -> Result<Option<RowId>, Failure> {
        Ok(record_of(planner, saved)?.map(|playlist| RowId::playlist(playlist.id)))
    }

    fn in_words(saved: &SavedPlaylist) -> String {
        format!("the playlist {}", saved.name)
    }

    fn name_of(saved: &SavedPlaylist) -> Option<&str> {
        Some(&saved.name)
    }

    fn option_for(saved: &SavedPlaylist) -> Option<String> {
        Some(format!("--playlist {}", saved.id))
    }

    fn command_to_delete(local: &ListedOf<Self>) -> String {
        format!("vsctl playlist delete {}", local.saved.id)
    }

    fn add(
        planner: &mut Planner<'_>,
        saved: SavedPlaylist,
        arrival: Arrival,
    ) -> Result<(), Failure> {
        let what = Self::in_words(&saved);
        let Some(mut playlist) = record_of(planner, &saved)? else {
            if arrival == Arrival::Named {
                return Err(Failure::new(
                    ErrorCode::NotFound,
                    format!("account {} not found", saved.owner),
                ));
            }
            planner.skip_without_owner(what, "playlists", &saved.owner);
            return Ok(());
        };

        if arrival == Arrival::InDoubt && !playlist.is_personal() {
            playlist.viewers = Some(Principals::new());
            playlist.album.contributors.clear();
            planner
                .warn(format!("{what} may have been deleted from this library, so it is private"));
        }
        let command = store(planner, playlist, video_ids(&saved)?)?;
        planner.restore(what, command);
        Ok(())
    }

    fn update(
        planner: &mut Planner<'_>,
        local: &ListedOf<Self>,
        saved: SavedPlaylist,
        details: Details,
    ) -> Result<(), Failure> {
        let own = &local.record;
        let what = Self::in_words(&local.saved);
        let Some(theirs) = record_of(planner, &saved)? else { return Ok(()) };
        let own_videos = video_ids(&local.saved)?;
        let saved_videos = video_ids(&saved)?;

        let has_link = open_links(&planner.view, own)? > 0;
        let (mut playlist, videos) = match details {
            Details::Saved if has_link => (theirs.clone(), shared(&saved_videos, &own_videos)),
            Details::Saved => (theirs.clone(), saved_videos.clone()),
            // Somebody has used this personal playlist, perhaps in a new library before the restore.
            Details::Local if own.is_personal() => {
                (own.clone(), joined(&saved_videos, &own_videos))
            }
            Details::Local => (own.clone(), own_videos.clone()),
        };
        narrow(&mut playlist, own, &theirs);

        if joined(&videos, &saved_videos).len() > videos.len() {
            planner.warn(format!(
                "{what} has further videos in the backup; to add them, restore with `--playlist {}`",
                saved.id
            ));
        }
        let extra = videos.len() - shared(&videos, &saved_videos).len();
        let is_disputed = details == Details::Local && !own.is_personal();
        if extra > 0 && (has_link || is_disputed) {
            let effect = if has_link { ", visible to anyone with a link" } else { "" };
            planner.warn(format!(
                "{what} has {} not in the backup{effect}; check for any that you had \
                 removed: `vsctl playlist show {}`",
                counted(extra, "video"),
                own.id
            ));
        }

        if playlist != *own || videos != own_videos {
            let (what, effect) = if is_disputed {
                (format!("{what} to viewers who are not in the backup"), Effect::Closes)
            } else {
                (what, Effect::Restores)
            };
            let command = store(planner, playlist, videos)?;
            planner.push(what, effect, [command]);
        }
        Ok(())
    }

    fn delete(
        planner: &mut Planner<'_>,
        local: &ListedOf<Self>,
    ) -> Result<Option<&'static str>, Failure> {
        // A personal playlist goes with its account.
        if !local.record.is_personal() {
            let delete = Command::playlist(local.record.id, PlaylistCommand::Delete);
            planner.close(Self::in_words(&local.saved), delete);
        }
        Ok(None)
    }

    /// Gives the playlist the videos that it has lost.
    fn set_back(
        planner: &mut Planner<'_>,
        local: &ListedOf<Self>,
        saved: SavedPlaylist,
    ) -> Result<(), Failure> {
        let what = Self::in_words(&saved);
        let own_videos = video_ids(&local.saved)?;
        let videos = joined(&video_ids(&saved)?, &own_videos);
        if videos.len() == own_videos.len() {
            planner.warn(format!("{what} already has all its videos from that run"));
            return Ok(());
        }

        if open_links(&planner.view, &local.record)? > 0 {
            planner.confirm_widening(format!(
                "anyone with a link to {what} would see the restored videos"
            ))?;
        }
        let mut playlist = PlaylistRecord { changed_ms: planner.now_ms, ..local.record.clone() };
        if let Some(theirs) = record_of(planner, &saved)? {
            playlist.album.added_by.extend(theirs.album.added_by);
        }
        let command = store(planner, playlist, videos)?;
        planner.restore(what, command);
        Ok(())
    }
}

/// Leaves a playlist the owner that it has, and the viewers and contributors that it has on both sides.
fn narrow(playlist: &mut PlaylistRecord, own: &PlaylistRecord, theirs: &PlaylistRecord) {
    playlist.owner = own.owner;
    playlist.viewers = match (&own.viewers, &theirs.viewers) {
        (Some(own), Some(theirs)) => Some(own & theirs),
        (own, theirs) => own.clone().or_else(|| theirs.clone()),
    };
    playlist.album.contributors = &own.album.contributors & &theirs.album.contributors;
    playlist.album.folder = own.album.folder.clone().or_else(|| theirs.album.folder.clone());
}

/// Returns the videos of `first` that `other` has too.
fn shared(first: &[VideoId], other: &[VideoId]) -> Vec<VideoId> {
    let other = HashSet::<_>::from_iter(other);
    first.iter().filter(|video| other.contains(video)).copied().collect()
}

/// Returns the videos of `first` as far as there is room, and then those that only `rest` has.
fn joined(first: &[VideoId], rest: &[VideoId]) -> Vec<VideoId> {
    let kept = HashSet::<_>::from_iter(rest);
    let mut room = PLAYLIST_VIDEOS_MAX.saturating_sub(rest.len());
    let mut videos = Vec::new();
    for video in first {
        if kept.contains(video) {
            videos.push(*video);
        } else if room > 0 {
            room -= 1;
            videos.push(*video);
        }
    }

    let known = HashSet::<_>::from_iter(first);
    videos.extend(rest.iter().filter(|video| !known.contains(video)));
    videos
}

fn video_ids(saved: &SavedPlaylist) -> Result<Vec<VideoId>, Failure> {
    saved.videos.iter().map(|id| parse_id(id, "video")).collect()
}

fn store(
    planner: &Planner<'_>,
    mut playlist: PlaylistRecord,
    videos: Vec<VideoId>,
) -> Result<Command, Failure> {
    if !playlist.is_personal() {
        playlist.name = free_name(&planner.view, &playlist)?;
    }
    Ok(Command::playlist(playlist.id, PlaylistCommand::Restore { playlist, videos }))
}

/// Returns `None` if the library has no account for its owner.
fn record_of(
    planner: &Planner<'_>,
    saved: &SavedPlaylist,
) -> Result<Option<PlaylistRecord>, Failure> {
    let ids = &planner.ids;
    let Some(owner) = ids.viewer(&planner.view, &saved.owner)? else { return Ok(None) };

    // What a missing account has added must not count as the owner's, which the link would play.
    let missing = AccountId::from_random([0; 16]);
    let mut album = Album {
        folder: saved.folder.as_deref().map(FolderPath::of_tag),
        contributors: ids.viewers(&saved.contributors),
        ..Album::default()
    };
    for (video, name) in &saved.added_by {
        album.added_by.insert(parse_id(video, "video")?, ids.account(name).unwrap_or(missing));
    }

    let playlist = match saved.kind {
        Kind::Favourites => PlaylistRecord::personal(owner, PlaylistKind::Favourites),
        Kind::WatchLater => PlaylistRecord::personal(owner, PlaylistKind::WatchLater),
        Kind::Named => PlaylistRecord {
            id: parse_id(&saved.id, "playlist")?,
            kind: PlaylistKind::Named,
            name: saved.name.clone(),
            owner,
            viewers: saved.viewers.as_deref().map(|names| ids.viewers(names)),
            source: saved.source.clone(),
            created_ms: 0,
            changed_ms: 0,
            album,
        },
    };
    Ok(Some(PlaylistRecord {
        created_ms: saved.created_at_ms,
        changed_ms: saved.changed_at_ms,
        ..playlist
    }))
}
