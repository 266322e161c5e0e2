//! Deduplication: the only place that decides whether an upload becomes a new video.

use vs_core::{
    error::ErrorCode,
    hash::Hash,
    id::{AssetId, VideoId},
    limit::TAGS_MAX,
};
use vs_library::{folder::FOLDER_TAG, naming::VideoFacts};

use super::context::{ApplyContext, ApplyError, ApplyResult, reject};
use crate::meta::{
    duplicate_search::{DuplicateAsset, DuplicateSearch, VIDEOS_PER_ASSET_MAX},
    replay_rules::Rule,
    table::{
        accounts::Principals,
        assets::AssetRecord,
        events::EventKind,
        rejection::{Reason, Rejection},
        response::Response,
        uploads::{OnDuplicate, RepairOutcome, UploadEnd, UploadRecord},
        videos::{self, UploadedAgain, VideoRecord},
    },
};

impl ApplyContext<'_, '_> {
    /// The undamaged asset with this content, if there is one.
    pub(crate) fn find_duplicate(
        &self,
        content: &Hash,
        upload: &UploadRecord,
    ) -> Result<Option<DuplicateAsset>, ApplyError> {
        Ok(DuplicateSearch::of(upload).find(&self.view(), content)?)
    }

    /// Ends an upload whose content the library already has, and deletes the asset that it was
    /// writing.
    pub(crate) fn end_as_duplicate(
        &mut self,
        mut upload: UploadRecord,
        duplicate: DuplicateAsset,
    ) -> ApplyResult {
        let own = self.view().asset(upload.asset)?.filter(|own| own.upload == upload.id);

        let end = match (upload.on_duplicate, duplicate.video) {
            (OnDuplicate::Error, Some(video)) => UploadEnd::Failed {
                code: ErrorCode::Conflict.name().to_owned(),
                reason: Reason::DuplicateOf { video },
            },
            (OnDuplicate::New, _) | (_, None) => {
                upload.video = self.list_video(&upload, duplicate.asset)?;
                upload.has_added_duplicate = self.view().follows(Rule::AddedDuplicates)?;
                UploadEnd::Duplicate { restored: false }
            }
            (OnDuplicate::Skip | OnDuplicate::Leave | OnDuplicate::Show, Some(video)) => {
                upload.video = video;
                UploadEnd::Duplicate { restored: self.restore_as_uploaded(video, &upload)? }
            }
        };

        upload.asset = duplicate.asset;
        let answer = ended_upload_response(&upload, &end);
        self.end_upload(upload, end)?;
        if let Some(own) = own {
            self.delete_asset(own)?;
        }
        Ok(answer)
    }

    /// Lists a new live asset: under the videos of the damaged asset it replaces, or as a new
    /// video. Returns that video.
    pub(crate) fn show_or_replace(
        &mut self,
        upload: &mut UploadRecord,
        asset: &mut AssetRecord,
        content: &Hash,
    ) -> Result<VideoId, ApplyError> {
        let Some(replaced) = self.view().asset_replaced_by(upload, content)? else {
            if upload.repair.target.is_some() {
                return reject(Reason::NothingToRepair);
            }
            return self.list_video(upload, asset.id);
        };

        // The video to answer with is chosen first, while the old asset still has its videos.
        let video = DuplicateSearch::of(upload).video_of_asset(&self.view(), replaced.id)?;
        if self.view().follows(Rule::Recovery)? {
            if self.would_lose_tracks(upload, &replaced, asset, content)?
                || self.is_in_doubt_for_others(upload, &replaced)?
            {
                return self.list_beside(upload, asset.id, video);
            }
            self.inherit(upload, &replaced, asset);
            upload.repair.outcome = video.as_ref().map(|_| RepairOutcome::Replaced);
        }

        self.move_videos(&replaced, asset)?;
        self.fail_open_upload(&replaced, Reason::ReplacedByUpload)?;
        self.delete_asset(replaced)?;

        match video {
            Some(video) if upload.on_duplicate != OnDuplicate::New => {
                self.restore_as_uploaded(video.id, upload)?;
                Ok(video.id)
            }
            _ => self.list_video(upload, asset.id),
        }
    }

    /// Whether a confined upload would replace the bytes of another's video, although they may be
    /// intact.
    fn is_in_doubt_for_others(
        &self,
        upload: &UploadRecord,
        old: &AssetRecord,
    ) -> Result<bool, ApplyError> {
        let videos = self.view().videos_of(old.id, VIDEOS_PER_ASSET_MAX)?;
        let is_shared = videos.iter().any(|video| video.access.owner != upload.access.owner);
        Ok(upload.access.is_confined && is_shared && old.is_served())
    }

    /// Lists an upload as a second video of its file. Nobody sees it who does not see the `first`.
    fn list_beside(
        &mut self,
        upload: &mut UploadRecord,
        asset: AssetId,
        first: Option<VideoRecord>,
    ) -> Result<VideoId, ApplyError> {
        if let Some(mut first) = first {
            upload.repair.outcome = Some(RepairOutcome::KeptBeside(first.id));
            upload.access.viewers = upload.access.viewers.take().or(first.access.viewers);

            if let Some(folder) = first.tags.remove(FOLDER_TAG) {
                upload.tags.remove(FOLDER_TAG);
                upload.tags =
                    std::mem::take(&mut upload.tags).into_iter().take(TAGS_MAX - 1).collect();
                upload.tags.insert(FOLDER_TAG.to_owned(), folder);
            }
        }
        self.list_video(upload, asset)
    }

    /// Applies an upload to the existing video that it is answered with. A video in the trash is
    /// restored, and gets the upload's tags, description and title. It comes back private and without
    /// links, unless the upload asks for more. Returns whether it was in the trash.
    fn restore_as_uploaded(
        &mut self,
        id: VideoId,
        upload: &UploadRecord,
    ) -> Result<bool, ApplyError> {
        let search = DuplicateSearch::of(upload);
        let is_only_shown = upload.on_duplicate == OnDuplicate::Show
            && self.view().video(id)?.is_some_and(|video| !search.may_be_answered_with(&video));
        let stays_trashed =
            upload.listing.leaves_trashed && self.require_video(id)?.trashed.is_some();
        if upload.on_duplicate == OnDuplicate::Leave || is_only_shown || stays_trashed {
            return Ok(false);
        }
        let was_trashed = self.restore(id)?;

        let is_asked_for = upload.listing.restores_trashed || upload.listing.is_restore;
        if was_trashed && !is_asked_for && self.view().follows(Rule::ClosedRepeats)? {
            self.viewers_set(id, Some(&Principals::new()))?;
            self.stop_links_to_removed(id)?;
        }

        // A private upload makes a video private that every account could see.
        if upload.access.viewers.is_some()
            && self.view().video(id)?.is_some_and(|video| video.access.viewers.is_none())
        {
            self.viewers_set(id, upload.access.viewers.as_ref())?;
        }

        if !self.view().follows(Rule::MediaDetails)? {
            return Ok(was_trashed);
        }
        self.txn.put::<UploadedAgain>(&(), &id);

        if was_trashed && let Some(mut video) = self.view().video(id)? {
            // Its folder may have viewers, so it comes back to where it was.
            let mut new_tags = upload.tags.clone();
            if let Some(folder) = video.tags.get(FOLDER_TAG)
                && self.view().follows(Rule::Library)?
            {
                new_tags.retain(|key, _| key != FOLDER_TAG);
                new_tags = new_tags.into_iter().take(TAGS_MAX - 1).collect();
                new_tags.insert(FOLDER_TAG.to_owned(), folder.clone());
            }
            video.tags.extend(new_tags.clone());
            if video.tags.len() > TAGS_MAX {
                video.tags = new_tags;
            }

            if !upload.description.is_empty() {
                video.description.clone_from(&upload.description);
            }
            // A title that only repeats the file name does not replace the video's title.
            if video.file_names().all(|name| name != upload.title) {
                video.title.clone_from(&upload.title);
            }
            video.file_modified_ms = video.file_modified_ms.or(upload.file_modified_ms);

            // New clues would change the date that the video has shown.
            video.facts = video.facts.or(VideoFacts { date_clues: None, ..upload.facts.clone() });

            videos::put(self.txn, &video)?;
        }
        Ok(was_trashed)
    }

    /// Points all videos of one asset to another.
    fn move_videos(&mut self, old: &AssetRecord, new: &AssetRecord) -> Result<(), ApplyError> {
        // A repair is no edit. A restore tells by the revision whether a backup has newer details.
        let counts_as_edit = !self.view().follows(Rule::Recovery)?;

        for mut video in self.view().videos_of(old.id, VIDEOS_PER_ASSET_MAX)? {
            video.asset = new.id;
            video.revision += u64::from(counts_as_edit);
            videos::put(self.txn, &video)?;
            self.event(EventKind::VideoMoved { video: video.id, from: old.id, to: new.id })?;

            // A video without an original is repaired from another file than it was made of.
            if old.sha256 != new.sha256 {
                self.forget_stream(video.id)?;
                self.update_usage(&video.access, |owner| {
                    let others = owner.video_bytes.saturating_sub(old.bytes);
                    owner.video_bytes = others.saturating_add(new.bytes);
                })?;
            }
        }
        Ok(())
    }

    /// Creates the upload's video, which shows `asset`. A pack may join an equal one instead. Returns the id of either.
    fn list_video(&mut self, upload: &UploadRecord, asset: AssetId) -> Result<VideoId, ApplyError> {
        if let Some(pack) = self.join_equal_pack(upload, asset)? {
            return Ok(pack);
        }
        if self.view().video(upload.video)?.is_some() {
            return reject(Reason::VideoExists { video: upload.video });
        }
        let many = usize::try_from(VIDEOS_PER_ASSET_MAX).unwrap_or(usize::MAX);
        if self.view().videos_of(asset, VIDEOS_PER_ASSET_MAX)?.len() >= many {
            return reject(Reason::SharedTooOften { limit: VIDEOS_PER_ASSET_MAX });
        }

        self.settle_track_owners(asset)?;

        // From now on the bytes count as a video of the owner, and no longer as an upload.
        let bytes = self.view().asset(asset)?.map_or(0, |asset| asset.bytes);
        self.reserve_quota(upload, bytes)?;
        self.update_usage(&upload.access, |owner| {
            owner.upload_bytes.remove(&upload.id);
            owner.video_bytes = owner.video_bytes.saturating_add(bytes);
        })?;

        let mut video = VideoRecord {
            asset,
            created_ms: self.wall_ms,
            listed_index: self.view().follows(Rule::AgeIndex)?.then_some(self.index),
            ..upload.to_video()
        };
        if let Some(confinement) = &upload.listing.confinement {
            video.access.viewers.get_or_insert_with(|| confinement.viewers());
        }
        if video.is_pack() {
            self.add_pack(video, upload)?;
        } else {
            self.record_uploaded(&mut video, upload)?;
            self.add_video(&video)?;
        }
        Ok(upload.video)
    }

    /// Stores a new video, which is the last upload from now on.
    pub(super) fn add_video(&mut self, video: &VideoRecord) -> Result<(), ApplyError> {
        videos::put(self.txn, video)?;

        if self.txn.load::<UploadedAgain>(&())?.is_some() {
            self.txn.delete::<UploadedAgain>(&());
        }
        self.event(EventKind::VideoListed { video: video.id, asset: video.asset })?;
        Ok(())
    }
}

/// The response to the writer of an upload that has ended.
pub(crate) fn ended_upload_response(upload: &UploadRecord, end: &UploadEnd) -> Response {
    match end {
        UploadEnd::Ready | UploadEnd::Unplayable { .. } => {
            Response::Listed { video: upload.video, asset: upload.asset }
        }
        UploadEnd::Duplicate { restored } => {
            Response::Duplicate { video: upload.video, asset: upload.asset, restored: *restored }
        }
        UploadEnd::Failed { code, reason } => {
            let code = code.parse().unwrap_or(ErrorCode::Internal);
            Response::UploadFailed(Rejection::new(code, reason.clone()))
        }
        UploadEnd::Aborted => Response::UploadFailed(Reason::UploadCancelled.into()),
        UploadEnd::Expired => Response::UploadFailed(Reason::UploadExpired.into()),
    }
}
