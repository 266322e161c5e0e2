//! [Kept files](vs_library::kept): the names of videos, and the packs that follow their videos.
//!
//! Invariants:
//! - The files of a pack are those that a node has read from its bytes. Its uploader can give only their paths and versions.
//! - A pack goes to the trash with its last video, comes back with the first, and is purged with the last.

use std::collections::BTreeMap;

use vs_core::{
    id::{AssetId, Ballot, UploadId, VideoId},
    limit::PAGE_ITEMS_MAX,
};
use vs_library::kept::{
    KeptFile, KeptFiles, PACK_VIDEOS_MAX, PACKS_PER_VIDEO_MAX, Pack, version::Version,
};

use super::context::{ApplyContext, ApplyError, check_count};
use crate::meta::table::{
    Subject, UploadRecord, VideoRecord,
    uploads::{PathRule, Uploads},
    videos::{self, Videos},
};

impl ApplyContext<'_, '_> {
    pub(super) fn files_named(&mut self, names: &[(VideoId, KeptFile)]) -> Result<(), ApplyError> {
        check_count(Subject::Videos, names.len(), PAGE_ITEMS_MAX as usize)?;

        for (id, name) in names {
            let Some(mut video) = self.view().video(*id)? else { continue };
            if video.is_pack() || video.kept_files().iter().any(|known| known.path == name.path) {
                continue;
            }

            let first = KeptFiles { origin: video.folder(), ..KeptFiles::default() };
            let kept = video.facts.kept.get_or_insert_with(|| Box::new(first));
            kept.files.push(name.clone());
            if kept.check().is_ok() {
                self.txn.put::<Videos>(id, &video);
            }
        }
        Ok(())
    }

    pub(super) fn pack_indexed(
        &mut self,
        id: UploadId,
        ballot: Ballot,
        files: &[KeptFile],
    ) -> Result<(), ApplyError> {
        let (mut upload, _) = self.require_upload_writer(id, ballot)?;
        if let Some(kept) = &mut upload.facts.kept {
            kept.files = with_given_paths(files, &kept.files, upload.listing.path);
            self.txn.put::<Uploads>(&id, &upload);
        }
        Ok(())
    }

    /// Gives the videos of an uploaded pack to an equal pack that its uploader has already, and returns that one.
    ///
    /// So the poster of a series is one pack, however many episodes bring it along.
    pub(super) fn join_equal_pack(
        &mut self,
        upload: &UploadRecord,
        asset: AssetId,
    ) -> Result<Option<VideoId>, ApplyError> {
        let uploaded = upload.to_video();
        let Some(new) = uploaded.pack() else { return Ok(None) };
        self.check_room_for_pack(&uploaded)?;
        // A pack that has only removed files is to take the place of another.
        let is_successor = !uploaded.kept_files().is_empty()
            && uploaded.kept_files().iter().all(KeptFile::is_removed);
        if upload.listing.is_restore || is_successor {
            return Ok(None);
        }

        let can_join = |other: &VideoRecord| {
            other.access.owner == upload.access.owner
                && other.pack().is_some_and(|old| are_joinable(old, new))
                && has_paths_of(other, uploaded.kept_files(), upload.listing.path)
        };
        let Some(mut equal) =
            self.view().videos_of(asset, PAGE_ITEMS_MAX)?.into_iter().find(can_join)
        else {
            return Ok(None);
        };

        if let Some(pack) = pack_mut(&mut equal) {
            pack.videos.extend(&new.videos);
        }
        videos::put(self.txn, &equal)?;
        self.restore(equal.id)?;
        self.trash_if_unneeded(&equal)?;
        Ok(Some(equal.id))
    }

    fn check_room_for_pack(&self, pack: &VideoRecord) -> Result<(), ApplyError> {
        for video in pack.videos_of_pack() {
            check_count(
                Subject::Packs,
                self.view().pack_ids_of(video)?.len() + 1,
                PACKS_PER_VIDEO_MAX,
            )?;
        }
        Ok(())
    }

    /// Stores a new pack. One that has ended as a duplicate was not read, and gets the files of its equal.
    pub(super) fn add_pack(
        &mut self,
        mut pack: VideoRecord,
        upload: &UploadRecord,
    ) -> Result<(), ApplyError> {
        if let Some(equal) = self.view().videos_of(pack.asset, 1)?.pop()
            && let Some(kept) = &mut pack.facts.kept
        {
            kept.files = with_given_paths(equal.kept_files(), &kept.files, upload.listing.path);
        }
        self.record_uploaded(&mut pack, upload)?;
        videos::put(self.txn, &pack)?;

        // Its videos may have been removed while it was uploaded.
        self.trash_if_unneeded(&pack)
    }

    /// Follows the move of a video to the trash.
    pub(super) fn trash_packs_of(&mut self, video: VideoId) -> Result<(), ApplyError> {
        let mut listed =
            self.view().packs_of(video)?.into_iter().filter(|pack| pack.trashed.is_none());
        listed.try_for_each(|pack| self.trash_if_unneeded(&pack))
    }

    /// Returns the packs that leave the trash with a video. One that was removed by itself stays there.
    pub(super) fn packs_trashed_with(&self, video: VideoId) -> Result<Vec<VideoId>, ApplyError> {
        let mut packs = Vec::new();
        for pack in self.view().packs_of(video)? {
            packs.extend(self.view().is_trashed_with_videos(&pack)?.then_some(pack.id));
        }
        Ok(packs)
    }

    /// Follows the purge of a video.
    pub(super) fn purge_packs_of(&mut self, video: VideoId) -> Result<(), ApplyError> {
        for pack in self.view().packs_of(video)? {
            if !self.view().has_video_of_pack(&pack, |_| true)? {
                self.video_purge(pack.id)?;
            } else if pack.trashed.is_none() {
                self.trash_if_unneeded(&pack)?;
            }
        }
        Ok(())
    }

    /// Gives the packs of one video to another too. With `moves_previews`, the first loses its proxies and thumbnails.
    pub(super) fn share_packs(
        &mut self,
        from: VideoId,
        to: VideoId,
        moves_previews: bool,
    ) -> Result<(), ApplyError> {
        for mut record in self.view().packs_of(from)? {
            let Some(pack) = pack_mut(&mut record) else { continue };
            pack.videos.insert(to);
            if moves_previews && pack.has_previews {
                pack.videos.remove(&from);
            }

            // A full pack stays with the videos that it has.
            if pack.videos.len() <= PACK_VIDEOS_MAX {
                videos::put(self.txn, &record)?;
                self.trash_if_unneeded(&record)?;
            }
        }
        Ok(())
    }

    fn trash_if_unneeded(&mut self, pack: &VideoRecord) -> Result<(), ApplyError> {
        let is_of_folder = pack.videos_of_pack().next().is_none();
        if !is_of_folder && !self.view().has_video_of_pack(pack, |video| video.trashed.is_none())? {
            self.video_trash(pack.id)?;
        }
        Ok(())
    }
}

/// Returns the files that were read from a tar file, with the paths and the versions that the uploader has given for them.
/// An upload without a rule gives none.
fn with_given_paths(
    read: &[KeptFile],
    given: &[KeptFile],
    rule: Option<PathRule>,
) -> Vec<KeptFile> {
    let given = if rule.is_some() { given } else { &[] };
    let key_of = |file: &KeptFile| (file.packed_path().clone(), file.content.part_sha256());
    let given = BTreeMap::from_iter(given.iter().map(|file| (key_of(file), file)));

    let with_path = |read: &KeptFile| {
        let mut file = KeptFile::new(read.packed_path().clone(), read.modified_ms, read.content);
        if let Some(given) = given.get(&key_of(read)) {
            file.move_to(given.path.clone(), true);
            file.version = given.version;
        }
        file
    };
    read.iter().map(with_path).collect()
}

/// Whether a pack has its files where the upload of the same tar file would put them.
fn has_paths_of(pack: &VideoRecord, given: &[KeptFile], rule: Option<PathRule>) -> bool {
    let uploaded = with_given_paths(pack.kept_files(), given, rule);
    pack.kept_files().iter().zip(uploaded).all(|(old, new)| match new.version {
        Some(_) => *old == new,
        // An export that is read back twice leaves the files where they are.
        None if rule == Some(PathRule::Beside) => true,
        None => old.path == new.path && old.version.is_none_or(Version::is_current),
    })
}

fn are_joinable(old: &Pack, new: &Pack) -> bool {
    old.videos.is_empty() == new.videos.is_empty()
        && old.has_previews == new.has_previews
        && old.videos.union(&new.videos).count() <= PACK_VIDEOS_MAX
}

fn pack_mut(record: &mut VideoRecord) -> Option<&mut Pack> {
    record.facts.kept.as_mut()?.pack.as_mut()
}
