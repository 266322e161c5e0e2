//! Applies a [`RestoreCommand`].

use vs_core::{
    id::{AccountId, AssetId, ClusterId, VideoId},
    manifest::TrackKind,
};

use super::{
    context::{ApplyContext, ApplyError, ApplyResult, check_text, reject},
    parts::check_details,
    publish::check_source,
};
use crate::meta::{
    command::{
        access::AccountChanges,
        restore::{RestoreCommand, RestoredMedia, RestoredVideo},
    },
    table::{
        accounts::{AccountRecord, Accounts, Principals},
        assets::Assets,
        events::EventKind,
        notes::Notes,
        rejection::{Reason, Subject},
        response::Response,
        tokens::{Grant, Suspension, TokenRecord, Tokens},
        videos::{self, FIRST_REVISION},
    },
};

/// A hash in the PHC string format has about 100 characters.
const PASSWORD_HASH_CHARS_MAX: usize = 500;

impl ApplyContext<'_, '_> {
    pub(crate) fn restore_from_backup(&mut self, command: &RestoreCommand) -> ApplyResult {
        let is_secured = self.view().security()?.is_some();
        let result = match command {
            RestoreCommand::Video(video) => self.restore_video(video),
            RestoreCommand::MissingNotifiers(kinds) => self.note_missing_notifiers(kinds),
            RestoreCommand::CloseVideo { video } => self.close_video(*video),
            _ if !is_secured => reject(Reason::NotSecured),
            RestoreCommand::Account { account, name, changes, created_ms, external_id } => {
                self.restore_account(*account, name, changes, *created_ms)?;
                external_id.as_ref().map_or(Ok(()), |id| self.set_external_id(*account, id))
            }
            RestoreCommand::Link(link) => self.restore_link(link),
            RestoreCommand::AccessDone { source, saved_ms } => {
                self.note_access_restored(*source, *saved_ms)
            }
        };
        result.map(|()| Response::Done)
    }

    fn restore_account(
        &mut self,
        id: AccountId,
        name: &str,
        changes: &AccountChanges,
        created_ms: u64,
    ) -> Result<(), ApplyError> {
        let password_hash = changes.password_hash.as_deref().unwrap_or_default();
        check_text(Subject::PasswordHash, password_hash, PASSWORD_HASH_CHARS_MAX)?;

        self.account_add(id, name, changes)?;
        let added = self.require_account(id)?;
        self.txn.put::<Accounts>(&id, &AccountRecord { created_ms, ..added });
        Ok(())
    }

    fn restore_link(&mut self, link: &TokenRecord) -> Result<(), ApplyError> {
        if let Some(mut known) = self.view().token(link.hash)? {
            known.suspension = known.suspension.max(link.suspension);
            known.withheld.extend(&link.withheld);
            self.txn.put::<Tokens>(&link.hash, &known);
            return Ok(());
        }

        // `token_add` checks the limits, but it would date the link today.
        self.token_add(link)?;
        self.txn.put::<Tokens>(&link.hash, link);
        Ok(())
    }

    fn close_video(&mut self, id: VideoId) -> Result<(), ApplyError> {
        for link in self.view().links_to_removed(id, self.wall_ms)? {
            if let Grant::PlaylistLink { playlist, .. } = link.grant {
                self.playlist_remove(playlist, &[id])?;
            } else {
                let suspended = TokenRecord { suspension: Some(Suspension::VideoRemoved), ..link };
                self.txn.put::<Tokens>(&suspended.hash, &suspended);
            }
        }

        if self.view().video(id)?.is_some_and(|video| video.trashed.is_some()) {
            self.viewers_set(id, Some(&Principals::new()))?;
            self.restore(id)?;
        }
        Ok(())
    }

    fn note_access_restored(&mut self, source: ClusterId, saved_ms: u64) -> Result<(), ApplyError> {
        let mut notes = self.view().notes()?;
        let known_ms = notes.access_restored_ms.entry(source).or_default();
        *known_ms = saved_ms.max(*known_ms);
        self.txn.put::<Notes>(&(), &notes);
        Ok(())
    }

    fn restore_video(&mut self, restored: &RestoredVideo) -> Result<(), ApplyError> {
        let mut video = self.require_video(restored.video)?;
        if video.revision != FIRST_REVISION {
            return reject(Reason::OtherRevision {
                revision: video.revision,
                expected: FIRST_REVISION,
            });
        }

        if let Some(media) = &restored.media {
            self.restore_media(video.asset, media)?;
        }

        self.change_owner(&mut video, restored.owner)?;
        video.access.viewers.clone_from(&restored.viewers);
        video.created_ms = restored.created_ms;
        video.file_modified_ms = restored.file_modified_ms;
        video.views = video.views.max(restored.views);
        video.viewed_ms = video.viewed_ms.max(restored.viewed_ms);
        self.restore_days(video.id, &restored.days)?;
        self.record_restored(&mut video)?;

        videos::put(self.txn, &video)?;
        Ok(self.event(EventKind::VideoEdited { video: video.id })?)
    }

    /// The asset keeps its version, since a worker may be making a rendition of it by now.
    fn restore_media(&mut self, id: AssetId, media: &RestoredMedia) -> Result<(), ApplyError> {
        let mut asset = self.require_live_asset(id)?;
        if asset.original().is_some() {
            return Ok(());
        }

        if let Some(source) = &mut asset.source {
            source.chapters.clone_from(&media.chapters);
            source.chapters.sort_by_key(|chapter| chapter.start_us);
            source.recorded_ms = media.recorded_ms;
            source.date = None;
            source.recorded_offset_minutes =
                media.recorded_offset_minutes.or(source.recorded_offset_minutes);
            check_source(source)?;
        }

        let audio = asset.tracks.iter_mut().filter(|track| track.kind == TrackKind::Audio);
        for (track, details) in audio.zip(&media.audio) {
            check_details(details)?;
            track.details.clone_from(details);
        }

        self.txn.put::<Assets>(&id, &asset);
        Ok(())
    }
}
