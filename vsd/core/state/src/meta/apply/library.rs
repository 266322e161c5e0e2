//! Applies a [`LibraryCommand`]. Folders are handled here; watching has its own module.

use std::collections::BTreeMap;

use vs_core::{
    id::{AccountId, UploadId, VideoId},
    limit::{PAGE_ITEMS_MAX, TAG_CHARS_MAX},
};
use vs_library::folder::{FOLDER_TAG, FolderPath};

use super::{
    context::{ApplyContext, ApplyError, ApplyResult, check_count, check_text, reject},
    uploads::check_tags,
    videos::VideoChanges,
};
use crate::meta::{
    command::library::{LibraryCommand, VideoChange},
    table::{
        accounts::{Accounts, Principals},
        events::EventKind,
        folders::{FOLDER_RULES_MAX, FolderRename, FolderRules, Folders, UPLOADER_RULES_MAX},
        rejection::{Reason, Subject},
        response::Response,
        tokens::Tokens,
        uploads::Uploads,
        videos::{VideoRecord, folder_in},
    },
};

impl ApplyContext<'_, '_> {
    pub(super) fn library(&mut self, command: &LibraryCommand) -> ApplyResult {
        match command {
            LibraryCommand::VideoEdit {
                video,
                expected_revision,
                title,
                description,
                tags_set,
                tags_unset,
                facts,
                basis,
                cleared,
            } => {
                if let Some(basis) = basis
                    && self.view().edit_basis(*video, basis.account)? != *basis
                {
                    return Ok(Response::Outdated);
                }
                let edit = VideoChanges { title, description, tags_set, tags_unset, cleared };
                return self.video_edit(*video, *expected_revision, &edit, Some(facts));
            }
            LibraryCommand::VideosMove { videos, folder } => self.videos_move(videos, folder)?,
            LibraryCommand::FolderRename { rename, videos, uploads, is_last } => {
                self.rename_contents(rename, videos, uploads)?;
                self.rename_sharing(rename, *is_last)?;
            }
            LibraryCommand::FolderViewersSet { folder, owner, viewers } => {
                self.folder_viewers_set(folder, *owner, viewers.clone())?;
            }
            LibraryCommand::BackupListed { listed_ms } => return self.backup_listed(*listed_ms),
            LibraryCommand::ContentReplace(new) => return self.replace_content(new),
            LibraryCommand::TrackOwnerSet { video, track, is_owner } => {
                return self.track_owner_set(*video, track, *is_owner);
            }
            LibraryCommand::RemnantsErase { remnants } => self.remnants_erase(remnants)?,
            LibraryCommand::ErasureEnd { index } => self.erasure_end(*index)?,
            LibraryCommand::Files(command) => self.files_command(command)?,
            LibraryCommand::FilesNamed { names } => self.files_named(names)?,
            LibraryCommand::PackIndexed { upload, ballot, files } => {
                self.pack_indexed(*upload, *ballot, files)?;
            }
            LibraryCommand::OriginalRequired { upload, ballot } => {
                self.original_required(*upload, *ballot)?;
            }
            LibraryCommand::TracksChecked { asset, mismatches } => {
                self.tracks_checked(*asset, mismatches)?;
            }
            LibraryCommand::CameraFound { asset, camera } => self.camera_found(*asset, camera)?,
            LibraryCommand::ProgressPut { reports } => self.progress_put(reports)?,
            LibraryCommand::WatchTimeAdd { watched_ms } => self.watch_time_add(watched_ms)?,
            LibraryCommand::ServedBytesAdd { bytes } => self.served_bytes_add(bytes)?,
            LibraryCommand::SkipsSet { viewer, skips } => self.skips_set(*viewer, skips)?,
            LibraryCommand::PurgedSourcesAdd { sources } => self.purged_sources_add(sources)?,
            LibraryCommand::VideosChange { changes } => return self.videos_change(changes),
            LibraryCommand::FilmAgesSet { ages } => self.film_ages_set(ages)?,
            LibraryCommand::InheritedAgesSet { ages } => self.inherited_ages_set(ages)?,
            LibraryCommand::ListingRulesSet { upload, rules } => {
                self.listing_rules_set(*upload, rules)?
            }
            LibraryCommand::DatesSet { changes } => self.dates_set(changes)?,
            LibraryCommand::Sent { sender, change } => self.change_sent(sender, change)?,
            LibraryCommand::ReceiptsAdd { receipts } => self.add_receipts(receipts)?,
            LibraryCommand::LanguagesSet { viewer, languages } => {
                self.languages_set(*viewer, languages)?;
            }
        }
        Ok(Response::Done)
    }

    fn videos_move(&mut self, videos: &[VideoId], folder: &FolderPath) -> Result<(), ApplyError> {
        check_count(Subject::Videos, videos.len(), PAGE_ITEMS_MAX as usize)?;

        for id in videos {
            let video = self.require_video(*id)?;
            if video.trashed.is_some() {
                return reject(Reason::VideoTrashed);
            }
            self.move_video(video, folder)?;
        }
        Ok(())
    }

    fn videos_change(&mut self, changes: &[(VideoId, VideoChange)]) -> ApplyResult {
        check_count(Subject::Videos, changes.len(), PAGE_ITEMS_MAX as usize)?;

        let mut first_response = None;
        for (id, change) in changes {
            let response = match change {
                VideoChange::Trash => self.video_trash(*id)?,
                VideoChange::Restore => self.video_restore(*id)?,
                VideoChange::Viewers(viewers) => self.viewers_set(*id, viewers.as_ref())?,
                VideoChange::Move(folder) => {
                    self.videos_move(&[*id], folder).map(|()| Response::Done)?
                }
            };
            first_response.get_or_insert(response);
        }
        Ok(first_response.unwrap_or(Response::Done))
    }

    pub(super) fn move_video(
        &mut self,
        mut video: VideoRecord,
        to: &FolderPath,
    ) -> Result<(), ApplyError> {
        let from = video.folder();
        if from == *to {
            return Ok(());
        }

        set_folder(&mut video.tags, to)?;
        video.facts.remember_folder(from);
        let event = EventKind::VideoEdited { video: video.id };
        self.store_video_change(video, event).map(drop)
    }

    /// Videos in the trash and open uploads move too.
    fn rename_contents(
        &mut self,
        rename: &FolderRename,
        videos: &[VideoId],
        uploads: &[UploadId],
    ) -> Result<(), ApplyError> {
        check_count(Subject::Videos, videos.len().max(uploads.len()), PAGE_ITEMS_MAX as usize)?;
        if rename.from.contains(&rename.to) || rename.to.contains(&rename.from) {
            return reject(Reason::FoldersNested);
        }

        for id in videos {
            if let Some(video) = self.view().video(*id)?
                && rename.includes(video.access.owner)
                && let Some(folder) = rename.new_path(&video.folder())
            {
                self.move_video(video, &folder)?;
            }
        }

        for id in uploads {
            if let Some(mut upload) = self.view().upload(*id)?
                && rename.includes(upload.access.owner)
                && let Some(folder) = rename.new_path(&folder_in(&upload.tags))
            {
                upload.facts.remember_folder(folder_in(&upload.tags));
                set_folder(&mut upload.tags, &folder)?;
                self.txn.put::<Uploads>(id, &upload);
            }
        }
        Ok(())
    }

    fn rename_sharing(&mut self, rename: &FolderRename, is_last: bool) -> Result<(), ApplyError> {
        let mut rules = self.view().folder_rules()?;
        rules.copy(&self.view(), rename)?;

        if rename.moves_limits {
            for mut account in self.view().accounts()? {
                if rename.move_limit(&mut account, is_last) {
                    self.txn.put::<Accounts>(&account.id, &account);
                }
            }
        }

        if is_last {
            self.move_channels(rename)?;
            self.move_albums(rename)?;
            for mut token in self.view().tokens()? {
                if rename.move_link(&mut token) {
                    self.txn.put::<Tokens>(&token.hash, &token);
                }
            }
        }
        self.store_folder_rules(&rules, rename.owner)
    }

    fn folder_viewers_set(
        &mut self,
        folder: &FolderPath,
        owner: Option<AccountId>,
        viewers: Option<Principals>,
    ) -> Result<(), ApplyError> {
        if self.view().security()?.is_none() {
            return reject(Reason::NotSecured);
        }
        check_text(Subject::Folder, folder.as_str(), TAG_CHARS_MAX)?;

        let mut rules = self.view().folder_rules()?;
        rules.set(folder, owner, viewers, self.wall_ms);
        self.store_folder_rules(&rules, owner)
    }

    /// `uploader` is the account that has changed them, unless that is an operator.
    fn store_folder_rules(
        &mut self,
        rules: &FolderRules,
        uploader: Option<AccountId>,
    ) -> Result<(), ApplyError> {
        check_count(Subject::FolderRules, rules.rules.len(), FOLDER_RULES_MAX)?;
        if uploader.is_some() {
            let own = rules.rules.iter().filter(|rule| rule.owner == uploader);
            check_count(Subject::FolderRules, own.count(), UPLOADER_RULES_MAX)?;
        }

        self.txn.put::<Folders>(&(), rules);
        Ok(())
    }
}

fn set_folder(tags: &mut BTreeMap<String, String>, folder: &FolderPath) -> Result<(), ApplyError> {
    check_text(Subject::Folder, folder.as_str(), TAG_CHARS_MAX)?;
    if folder.is_top() {
        tags.remove(FOLDER_TAG);
    } else {
        tags.insert(FOLDER_TAG.to_owned(), folder.as_str().to_owned());
    }
    check_tags(tags)
}
