//! Finds the video that an upload is a duplicate of. `apply` uses this too, so no result may ever change.

use vs_core::{
    hash::Hash,
    id::{AssetId, VideoId},
};

use super::{
    command::UploadBegin,
    kv::TableError,
    table::{
        VideoAccess,
        accounts::AccountRole,
        assets::{AssetRecord, IngestStatus},
        uploads::{ListingRules, OnDuplicate, TrackOptions, UploadRecord},
        verdict::Placed,
        videos::VideoRecord,
    },
    view::View,
};

/// The most videos that can share an asset. It is limited because one command has to move all of
/// them to another asset.
pub(crate) const VIDEOS_PER_ASSET_MAX: u32 = 100;

/// An undamaged asset with the uploaded content, and the video to answer with.
pub(crate) struct DuplicateAsset {
    pub(crate) asset: AssetId,
    /// `None` if the asset has no video that this upload may be told of.
    pub(crate) video: Option<VideoId>,
}

/// The parameters of an upload that decide what it is a duplicate of.
#[derive(Clone, Copy, Debug)]
pub struct DuplicateSearch<'a> {
    options: &'a TrackOptions,
    access: &'a VideoAccess,
    listing: &'a ListingRules,
    on_duplicate: OnDuplicate,
    is_repair: bool,
}

impl<'a> DuplicateSearch<'a> {
    pub(crate) fn of(upload: &'a UploadRecord) -> Self {
        Self {
            options: &upload.options,
            access: &upload.access,
            listing: &upload.listing,
            on_duplicate: upload.on_duplicate,
            is_repair: upload.repair.target.is_some(),
        }
    }

    /// The search of an upload that has not begun.
    #[must_use]
    pub fn before(begin: &'a UploadBegin) -> Self {
        Self {
            options: &begin.options,
            access: &begin.access,
            listing: &begin.listing,
            on_duplicate: begin.on_duplicate,
            is_repair: begin.repairs.is_some(),
        }
    }

    /// Returns the undamaged asset with this content, if there is one.
    pub(crate) fn find(
        self,
        view: &View<'_>,
        content: &Hash,
    ) -> Result<Option<DuplicateAsset>, TableError> {
        if let Some(video) = self.listing.same_as
            && let Some(asset) = view.reusable_asset_of(video, content)?
        {
            return Ok(Some(DuplicateAsset { asset: asset.id, video: Some(video) }));
        }

        let Some(asset) = self.reusable_asset(view, content)? else { return Ok(None) };
        let video = self.video_of_asset(view, asset.id)?;
        Ok(Some(DuplicateAsset { asset: asset.id, video: video.map(|video| video.id) }))
    }

    /// Returns the ready video that an upload of this content would be answered with, if the upload would not change it.
    ///
    /// # Errors
    /// When the tables cannot be read.
    pub fn find_unchanged(
        self,
        view: &View<'_>,
        content: &Hash,
    ) -> Result<Option<(VideoRecord, AssetRecord)>, TableError> {
        let accepts_duplicate = !matches!(self.on_duplicate, OnDuplicate::New | OnDuplicate::Error);
        if !accepts_duplicate || self.listing.same_as.is_some() {
            return Ok(None);
        }

        let Some(asset) = self.reusable_asset(view, content)? else { return Ok(None) };
        let Some(video) = self.video_of_asset(view, asset.id)? else { return Ok(None) };

        let becomes_private = self.access.viewers.is_some() && video.access.viewers.is_none();
        let is_unchanged =
            asset.status == IngestStatus::Ready && video.trashed.is_none() && !becomes_private;
        Ok(is_unchanged.then_some((video, asset)))
    }

    fn reusable_asset(
        self,
        view: &View<'_>,
        content: &Hash,
    ) -> Result<Option<AssetRecord>, TableError> {
        let Some(asset) = view.asset_with_content(content, self.options)? else { return Ok(None) };
        Ok((!self.is_repair && view.is_reusable(&asset)?).then_some(asset))
    }

    /// Returns the video of the asset to answer the upload with, preferably one that is not in the trash.
    pub(crate) fn video_of_asset(
        self,
        view: &View<'_>,
        asset: AssetId,
    ) -> Result<Option<VideoRecord>, TableError> {
        let videos = view.videos_of(asset, VIDEOS_PER_ASSET_MAX)?;
        let (usable, of_others): (Vec<_>, Vec<_>) =
            videos.into_iter().partition(|video| self.may_be_answered_with(video));
        if usable.is_empty() && self.on_duplicate == OnDuplicate::Show {
            return self.seen_by_uploader(view, of_others);
        }

        let at = usable.iter().position(|video| video.trashed.is_none()).unwrap_or(0);
        Ok(usable.into_iter().nth(at))
    }

    /// Returns one of these videos that the account of the upload sees. Whoever uploads a file as private
    /// wants a video of their own.
    fn seen_by_uploader(
        self,
        view: &View<'_>,
        videos: Vec<VideoRecord>,
    ) -> Result<Option<VideoRecord>, TableError> {
        // Age ratings depend on the rules for names, which differ between builds.
        let uploader = view.owner(self.access)?.filter(|account| account.age_limit.is_none());
        if self.access.viewers.is_some() {
            return Ok(None);
        }
        let Some(mut uploader) = uploader else {
            return Ok(None);
        };
        // The upload of an operator is confined if its token may not see everything.
        uploader.role = uploader.role.min(self.listing.role.unwrap_or(AccountRole::Uploader));

        let rules = view.folder_rules()?.rules;
        let is_seen = |video: &VideoRecord| {
            (video.trashed.is_none() || self.listing.leaves_trashed)
                && uploader.verdict(Placed::new(video, &video.folder()), &rules).is_ok()
        };
        Ok(videos.into_iter().filter(is_seen).min_by_key(|video| video.trashed.is_some()))
    }

    /// Whether the upload may be answered with this video of the same content.
    pub(crate) fn may_be_answered_with(self, video: &VideoRecord) -> bool {
        if video.access.owner == self.access.owner {
            return true;
        }

        // An operator's private upload must not hide the video of another account.
        let would_hide_it = self.access.viewers.is_some() && video.access.owner.is_some();
        !self.access.is_confined && !would_hide_it
    }
}
