//! Applies a [`FilesCommand`]. None of them is an edit of a video, so none changes a revision.

use std::collections::{BTreeMap, BTreeSet};

use vs_core::{hash::Hash, id::VideoId, limit::PAGE_ITEMS_MAX};
use vs_library::kept::{
    Content, KeptFile,
    path::{KeptPath, PATH_BYTES_MAX},
};

use super::context::{ApplyContext, ApplyError, check_count, reject};
use crate::meta::{
    command::files::{FileChange, FilesCommand, PathUploader},
    table::{FolderRename, Reason, Subject, VideoRecord, files::FileId, gaps, videos},
};

impl ApplyContext<'_, '_> {
    pub(super) fn files_command(&mut self, command: &FilesCommand) -> Result<(), ApplyError> {
        let check_page = |count| check_count(Subject::Videos, count, PAGE_ITEMS_MAX as usize);
        match command {
            FilesCommand::Record { holders } => {
                check_page(holders.len())?;
                holders.iter().try_for_each(|id| self.change_holder(*id, |_, _| Ok(())))
            }
            FilesCommand::Name { names, uploader } => {
                check_page(names.len())?;
                self.name_videos(names, *uploader)
            }
            FilesCommand::Rename { rename, holders } => {
                check_page(holders.len())?;
                holders.iter().try_for_each(|id| self.rename_files(*id, rename))
            }
            FilesCommand::Change { files, change } => {
                check_page(files.len())?;
                self.change_files(files, *change)
            }
            FilesCommand::GapsSet { gaps } => {
                check_page(gaps.len())?;
                gaps.iter().for_each(|gap| gaps::put(self.txn, gap));
                Ok(())
            }
            FilesCommand::PackDrop { pack, successor } => self.drop_pack(*pack, *successor),
        }
    }

    /// Records the files of a holder if that is still to do, and then changes them.
    pub(super) fn change_holder(
        &mut self,
        id: VideoId,
        change: impl FnOnce(&mut Self, &mut VideoRecord) -> Result<(), ApplyError>,
    ) -> Result<(), ApplyError> {
        let Some(before) = self.view().video(id)? else { return Ok(()) };
        let mut holder = before.clone();
        self.record_stored(&mut holder)?;
        change(self, &mut holder)?;

        if holder != before {
            videos::put(self.txn, &holder)?;
        }
        Ok(())
    }

    fn name_videos(
        &mut self,
        names: &[(VideoId, KeptFile)],
        uploader: PathUploader,
    ) -> Result<(), ApplyError> {
        for of_video in names.chunk_by(|(a, _), (b, _)| a == b) {
            self.change_holder(of_video[0].0, |this, video| {
                if video.is_pack() {
                    return Ok(());
                }
                this.name_video(video, of_video.iter().map(|(_, name)| name), uploader)
            })?;
        }
        Ok(())
    }

    fn rename_files(&mut self, id: VideoId, rename: &FolderRename) -> Result<(), ApplyError> {
        self.change_holder(id, |this, holder| {
            if !rename.includes(holder.access.owner) || holder.kept_files().is_empty() {
                return Ok(());
            }
            this.move_files(holder, |file| new_path(rename, file))?;

            let is_too_long = |file: &KeptFile| file.path.as_str().len() > PATH_BYTES_MAX;
            if holder.kept_files().iter().any(is_too_long) {
                return reject(Reason::TooLong { what: Subject::Folder, limit: PATH_BYTES_MAX });
            }
            Ok(())
        })
    }

    fn change_files(
        &mut self,
        files: &[(VideoId, FileId)],
        change: FileChange,
    ) -> Result<(), ApplyError> {
        let mut by_holder = BTreeMap::<_, BTreeSet<_>>::new();
        for (holder, file) in files {
            by_holder.entry(*holder).or_default().insert(file.clone());
        }

        for (id, files) in by_holder {
            let mut purged = Vec::new();
            self.change_holder(id, |this, holder| {
                match change {
                    FileChange::Remove | FileChange::Restore => {
                        holder.change_versions(&files, |version| {
                            let is_removed = change == FileChange::Remove;
                            version.is_gap_accepted &= version.is_removed && is_removed;
                            version.is_removed = is_removed;
                        });
                    }
                    FileChange::AcceptGap => {
                        let is_trashed = holder.trashed.is_some();
                        holder.change_versions(&files, |version| {
                            version.is_gap_accepted |= is_trashed || version.is_removed;
                        });
                    }
                    FileChange::Purge if holder.is_pack() => {}
                    FileChange::Purge => {
                        purged = this.view().rows_of(holder)?;
                        purged.retain(|row| row.version.is_removed && files.contains(&row.id()));
                        let stays = |file: &KeptFile| {
                            !file.is_removed() || !files.contains(&FileId::of(file))
                        };
                        holder.kept_files_mut().retain(stays);
                    }
                }
                Ok(())
            })?;

            if !purged.is_empty() {
                self.count_gaps(&purged)?;
                self.note_purge()?;
            }
        }
        Ok(())
    }

    fn drop_pack(&mut self, id: VideoId, successor: Option<VideoId>) -> Result<(), ApplyError> {
        let Some(pack) = self.view().video(id)?.filter(VideoRecord::is_pack) else { return Ok(()) };

        let mut left = BTreeMap::from_iter(
            pack.kept_files().iter().map(|file| (identity_of(file), file.version)),
        );
        if let Some(successor) = successor {
            let mut new = self.require_video(successor)?;
            if !self.can_succeed(&new, &pack)? {
                return reject(Reason::FilesStillNeeded);
            }
            for file in new.kept_files_mut() {
                let Some(version) = left.remove(&identity_of(file)) else {
                    return reject(Reason::FilesStillNeeded);
                };
                file.version = version;
            }

            let bytes = self.require_live_asset(new.asset)?.bytes;
            self.update_usage(&pack.access, |owner| {
                owner.video_bytes = owner.video_bytes.saturating_add(bytes)
            })?;
            new.access.clone_from(&pack.access);
            videos::put(self.txn, &new)?;
        }

        if !left.values().all(|version| version.is_some_and(|version| version.is_removed)) {
            return reject(Reason::FilesStillNeeded);
        }
        self.video_purge(id).map(drop)
    }

    /// Whether `new` is nobody's pack yet, and would stay for as long as `old`.
    fn can_succeed(&self, new: &VideoRecord, old: &VideoRecord) -> Result<bool, ApplyError> {
        let Some(pack) = new.pack() else { return Ok(false) };
        let is_unused = new.id != old.id
            && new.access.owner.is_none()
            && new.kept_files().iter().all(KeptFile::is_removed);
        let is_in_trash = new.trashed.or(old.trashed).is_some();

        let has_same_kind = pack.videos.is_empty() == old.videos_of_pack().next().is_none();
        let would_lose_video =
            self.view().has_video_of_pack(old, |it| !pack.videos.contains(&it.id))?;
        Ok(is_unused && !is_in_trash && has_same_kind && !would_lose_video)
    }
}

/// Returns what a file keeps when its pack is written anew.
fn identity_of(file: &KeptFile) -> (KeptPath, Option<Hash>) {
    (file.path.clone(), file.content.part_sha256())
}

/// Returns the path that a file or an empty folder has after a rename. `None` if it is not affected.
fn new_path(rename: &FolderRename, file: &KeptFile) -> Option<KeptPath> {
    if file.content == Content::EmptyFolder && file.path.as_str() == rename.from.as_str() {
        return Some(KeptPath::new(rename.to.as_str()));
    }
    file.path.below(&rename.from).map(|rest| rest.under(&rename.to))
}
