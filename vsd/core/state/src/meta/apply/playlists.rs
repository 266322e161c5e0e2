//! Applies a [`PlaylistCommand`].
//!
//! Invariants:
//! - A playlist has a video at most once, and its order and its ranks have the same rows.
//! - A video's count of favourites is the number of playlists of that kind that have it.

use std::collections::BTreeSet;

use vs_core::{
    id::{AccountId, PlaylistId, VideoId},
    limit::{PAGE_ITEMS_MAX, PLAYLIST_NAME_CHARS_MAX, PLAYLIST_VIDEOS_MAX},
};

use super::context::{ApplyContext, ApplyError, ApplyResult, check_count, check_text, reject};
use crate::meta::{
    command::playlist::PlaylistCommand,
    replay_rules::Rule,
    table::{
        FolderRename, Grant, PlaylistKind, PlaylistRecord, Reason, Response, Subject, ViewerId,
        playlists::{
            FavouriteCounts, OWN_PLAYLISTS_MAX, PLAYLIST_SOURCE_CHARS_MAX, PLAYLISTS_MAX,
            PlaylistOrder, PlaylistRanks, Playlists,
        },
    },
};

/// The gap between two ranks. It takes 32 moves to the same place before a playlist is numbered anew.
const RANK_GAP: u64 = 1 << 32;

impl ApplyContext<'_, '_> {
    pub(super) fn playlist_command(
        &mut self,
        id: PlaylistId,
        command: &PlaylistCommand,
    ) -> ApplyResult {
        self.require_rule(Rule::Playlists)?;

        match command {
            PlaylistCommand::Create(_) if self.view().playlist(id)?.is_some() => {}
            PlaylistCommand::Create(new) => {
                let created_ms = self.wall_ms;
                self.playlist_restore(
                    &PlaylistRecord { id, created_ms, changed_ms: created_ms, ..new.clone() },
                    &[],
                )?;
            }
            PlaylistCommand::Edit { name, viewers } => {
                let old = self.require_named_playlist(id)?;
                let mut new =
                    PlaylistRecord { name: name.clone(), viewers: viewers.clone(), ..old.clone() };
                let names_somebody_new = match (viewers, &old.viewers) {
                    (Some(new), Some(old)) => !new.is_subset(old),
                    (new, old) => new != old,
                };
                if names_somebody_new {
                    new.album.folder = None;
                }
                if new != old {
                    self.check_playlist(&new)?;
                    self.store_playlist_change(new);
                }
            }
            PlaylistCommand::Add { videos, before } => {
                self.playlist_add(id, videos, *before, None)?
            }
            PlaylistCommand::Contribute { account, videos, before } => {
                self.playlist_add(id, videos, *before, Some(*account))?
            }
            PlaylistCommand::ContributorsSet { contributors } => {
                let mut playlist = self.require_named_playlist(id)?;
                playlist.album.contributors.clone_from(contributors);
                self.store_playlist_change(playlist);
            }
            PlaylistCommand::Move { videos, before } => self.playlist_move(id, videos, *before)?,
            PlaylistCommand::Remove { videos } => self.playlist_remove(id, videos)?,
            PlaylistCommand::Delete => self.playlist_delete(id)?,
            PlaylistCommand::Restore { playlist, videos } => {
                self.playlist_restore(&PlaylistRecord { id, ..playlist.clone() }, videos)?;
            }
        }
        Ok(Response::Done)
    }

    fn playlist_add(
        &mut self,
        id: PlaylistId,
        videos: &[VideoId],
        before: Option<VideoId>,
        contributor: Option<AccountId>,
    ) -> Result<(), ApplyError> {
        check_count(Subject::Videos, videos.len(), PAGE_ITEMS_MAX as usize)?;
        let mut playlist = self.require_playlist(id)?;

        let mut new = Vec::new();
        for video in without_repeats(videos) {
            self.require_video(video)?;
            if !self.view().playlist_has(id, video)? {
                new.push(video);
            }
        }
        if new.is_empty() {
            return Ok(());
        }

        // Purged videos give up their places only when those are needed.
        let present = self.view().playlist_videos(id)?;
        if present.len() + new.len() > PLAYLIST_VIDEOS_MAX {
            for video in present {
                if self.view().video(video)?.is_none() {
                    self.take_out(&playlist, video)?;
                    playlist.album.added_by.remove(&video);
                }
            }
        }

        self.put_in(&playlist, &new, before)?;
        playlist.album.added_by.extend(new.iter().filter_map(|video| Some((*video, contributor?))));
        self.store_playlist_change(playlist);
        Ok(())
    }

    fn playlist_move(
        &mut self,
        id: PlaylistId,
        videos: &[VideoId],
        before: Option<VideoId>,
    ) -> Result<(), ApplyError> {
        check_count(Subject::Videos, videos.len(), PAGE_ITEMS_MAX as usize)?;
        let playlist = self.require_playlist(id)?;

        let videos = without_repeats(videos);
        for video in &videos {
            if !self.take_out(&playlist, *video)? {
                return reject(Reason::NotInPlaylist { video: *video });
            }
        }
        self.put_in(&playlist, &videos, before)?;
        self.store_playlist_change(playlist);
        Ok(())
    }

    pub(super) fn playlist_remove(
        &mut self,
        id: PlaylistId,
        videos: &[VideoId],
    ) -> Result<(), ApplyError> {
        check_count(Subject::Videos, videos.len(), PAGE_ITEMS_MAX as usize)?;
        let mut playlist = self.require_playlist(id)?;

        let mut has_changed = false;
        for video in videos {
            has_changed |= self.take_out(&playlist, *video)?;
            playlist.album.added_by.remove(video);
        }
        if has_changed {
            self.store_playlist_change(playlist);
        }
        Ok(())
    }

    fn playlist_delete(&mut self, id: PlaylistId) -> Result<(), ApplyError> {
        self.require_named_playlist(id)?;
        self.delete_playlist_rows(id)?;

        for token in self.view().tokens()? {
            if matches!(token.grant, Grant::PlaylistLink { playlist, .. } if playlist == id) {
                self.token_revoke(token.hash)?;
            }
        }
        Ok(())
    }

    fn playlist_restore(
        &mut self,
        playlist: &PlaylistRecord,
        videos: &[VideoId],
    ) -> Result<(), ApplyError> {
        if !self.has_viewer(playlist.owner)? {
            return reject(Reason::NoAccount);
        }
        self.check_playlist(playlist)?;

        self.delete_playlist_rows(playlist.id)?;
        self.txn.put::<Playlists>(&playlist.id, playlist);
        self.put_in(playlist, &without_repeats(videos), None)
    }

    /// Lets the albums that were made of a folder follow it to its new path.
    pub(super) fn move_albums(&mut self, rename: &FolderRename) -> Result<(), ApplyError> {
        for mut playlist in self.view().playlists()? {
            if let Some(folder) =
                playlist.album.folder.as_ref().and_then(|folder| rename.new_path(folder))
                && rename
                    .includes(self.view().account_of_viewer(playlist.owner)?.map(|owner| owner.id))
            {
                playlist.album.folder = Some(folder);
                self.store_playlist_change(playlist);
            }
        }
        Ok(())
    }

    /// The named playlists of an account that is removed stay, since others may be using them.
    pub(super) fn delete_personal_playlists(&mut self, owner: ViewerId) -> Result<(), ApplyError> {
        for kind in PlaylistKind::PERSONAL {
            self.delete_playlist_rows(PlaylistRecord::personal_id(owner, kind))?;
        }
        Ok(())
    }

    fn delete_playlist_rows(&mut self, id: PlaylistId) -> Result<(), ApplyError> {
        let Some(playlist) = self.view().playlist(id)? else { return Ok(()) };
        for video in self.view().playlist_videos(id)? {
            self.take_out(&playlist, video)?;
        }
        self.txn.delete::<Playlists>(&id);
        Ok(())
    }

    /// Checks a playlist that is to be stored against the limits and against the others.
    fn check_playlist(&self, playlist: &PlaylistRecord) -> Result<(), ApplyError> {
        if playlist.is_personal() {
            return Ok(());
        }
        if playlist.name.trim().is_empty() {
            return reject(Reason::Empty { what: Subject::PlaylistName });
        }
        check_text(Subject::PlaylistName, &playlist.name, PLAYLIST_NAME_CHARS_MAX)?;
        check_text(
            Subject::Source,
            playlist.source.as_deref().unwrap_or_default(),
            PLAYLIST_SOURCE_CHARS_MAX,
        )?;

        let mut others = self.view().playlists()?;
        others.retain(|other| other.id != playlist.id && !other.is_personal());
        check_count(Subject::Playlists, others.len() + 1, PLAYLISTS_MAX)?;

        // Names are unique only for each owner, or a refusal would tell of a private playlist.
        others.retain(|other| other.owner == playlist.owner);
        check_count(Subject::OwnPlaylists, others.len() + 1, OWN_PLAYLISTS_MAX)?;
        match others.into_iter().find(|other| other.name.eq_ignore_ascii_case(&playlist.name)) {
            Some(namesake) => reject(Reason::PlaylistExists { name: namesake.name }),
            None => Ok(()),
        }
    }

    /// Gives places to videos that the playlist does not have.
    fn put_in(
        &mut self,
        playlist: &PlaylistRecord,
        videos: &[VideoId],
        before: Option<VideoId>,
    ) -> Result<(), ApplyError> {
        let present = self.view().ranked_videos(playlist.id, PLAYLIST_VIDEOS_MAX)?;
        check_count(Subject::PlaylistVideos, present.len() + videos.len(), PLAYLIST_VIDEOS_MAX)?;
        let at = match before {
            None => present.len(),
            Some(video) if let Some(at) = present.iter().position(|(_, other)| *other == video) => {
                at
            }
            Some(video) => return reject(Reason::NotInPlaylist { video }),
        };

        let (earlier, later) = present.split_at(at);
        let low = earlier.last().map_or(0, |(rank, _)| *rank);
        let high = later.first().map_or(u64::MAX, |(rank, _)| *rank);
        let gap = ((high - low) / (videos.len() as u64 + 1)).min(RANK_GAP);
        if gap > 0 {
            self.write_ranks(playlist.id, videos, low, gap);
        } else {
            let mut all: Vec<_> = present.iter().map(|(_, video)| *video).collect();
            all.splice(at..at, videos.iter().copied());
            for (rank, _) in &present {
                self.txn.delete::<PlaylistOrder>(&(playlist.id, *rank));
            }
            self.write_ranks(playlist.id, &all, 0, RANK_GAP);
        }

        for video in videos {
            self.count_favourite(playlist, *video, 1)?;
        }
        Ok(())
    }

    fn write_ranks(&mut self, id: PlaylistId, videos: &[VideoId], after: u64, gap: u64) {
        for (nth, video) in (1..).zip(videos) {
            let rank = after + nth * gap;
            self.txn.put::<PlaylistOrder>(&(id, rank), video);
            self.txn.put::<PlaylistRanks>(&(id, *video), &rank);
        }
    }

    /// Returns whether the playlist has had the video.
    fn take_out(&mut self, playlist: &PlaylistRecord, video: VideoId) -> Result<bool, ApplyError> {
        let Some(rank) = self.txn.load::<PlaylistRanks>(&(playlist.id, video))? else {
            return Ok(false);
        };

        self.txn.delete::<PlaylistOrder>(&(playlist.id, rank));
        self.txn.delete::<PlaylistRanks>(&(playlist.id, video));
        self.count_favourite(playlist, video, -1)?;
        Ok(true)
    }

    fn count_favourite(
        &mut self,
        playlist: &PlaylistRecord,
        video: VideoId,
        change: i64,
    ) -> Result<(), ApplyError> {
        if playlist.kind == PlaylistKind::Favourites {
            match self.view().favourites_of(video)?.saturating_add_signed(change) {
                0 => self.txn.delete::<FavouriteCounts>(&video),
                count => self.txn.put::<FavouriteCounts>(&video, &count),
            }
        }
        Ok(())
    }

    fn store_playlist_change(&mut self, mut playlist: PlaylistRecord) {
        playlist.changed_ms = self.wall_ms.max(playlist.changed_ms.saturating_add(1));
        self.txn.put::<Playlists>(&playlist.id, &playlist);
    }

    fn require_playlist(&self, id: PlaylistId) -> Result<PlaylistRecord, ApplyError> {
        self.view().playlist(id)?.map_or_else(|| reject(Reason::NoPlaylist), Ok)
    }

    fn require_named_playlist(&self, id: PlaylistId) -> Result<PlaylistRecord, ApplyError> {
        let playlist = self.require_playlist(id)?;
        if playlist.is_personal() { reject(Reason::PersonalPlaylist) } else { Ok(playlist) }
    }
}

fn without_repeats(videos: &[VideoId]) -> Vec<VideoId> {
    let mut seen = BTreeSet::new();
    videos.iter().copied().filter(|video| seen.insert(*video)).collect()
}
