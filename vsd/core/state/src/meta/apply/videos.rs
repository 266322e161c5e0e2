//! Videos: edit, trash, restore, purge, redundancy and views.

use std::collections::{BTreeMap, BTreeSet};

use vs_core::{
    id::{AccountId, VideoId},
    limit::{DESCRIPTION_CHARS_MAX, PAGE_ITEMS_MAX},
};
use vs_library::{field::Field, naming::VideoFacts};

use super::{
    context::{ApplyContext, ApplyError, ApplyResult, check_count, check_text, reject},
    uploads::{check_facts, check_redundancy, check_tags, check_title},
};
use crate::meta::{
    command::library::DateChange,
    replay_rules::Rule,
    table::{
        SettingName,
        accounts::Principals,
        aging::{self, ExpiryKind},
        assets::Assets,
        daily_views::DailyViews,
        events::EventKind,
        rejection::{Reason, Subject},
        response::Response,
        uploads::Redundancy,
        videos::{self, TrashTime, VideoRecord, Videos},
    },
};

/// What an edit changes.
pub(crate) struct VideoChanges<'a> {
    pub(crate) title: &'a Option<String>,
    pub(crate) description: &'a Option<String>,
    pub(crate) tags_set: &'a BTreeMap<String, String>,
    pub(crate) tags_unset: &'a BTreeSet<String>,
    pub(crate) cleared: &'a BTreeSet<Field>,
}

impl ApplyContext<'_, '_> {
    pub(crate) fn video_edit(
        &mut self,
        id: VideoId,
        expected: Option<u64>,
        edit: &VideoChanges<'_>,
        facts: Option<&VideoFacts>,
    ) -> ApplyResult {
        let before = self.require_video(id)?;
        if let Some(expected) = expected.filter(|expected| *expected != before.revision) {
            return reject(Reason::OtherRevision { revision: before.revision, expected });
        }
        if before.trashed.is_some() {
            return reject(Reason::VideoTrashed);
        }

        let mut video = before.clone();
        video.title.clone_from(edit.title.as_ref().unwrap_or(&before.title));
        video.description.clone_from(edit.description.as_ref().unwrap_or(&before.description));
        video.tags.retain(|key, _| !edit.tags_unset.contains(key));
        video.tags.extend(edit.tags_set.clone());

        edit.cleared.iter().for_each(|field| field.clear(&mut video.facts));
        if let Some(facts) = facts {
            check_facts(facts)?;
            video.facts = facts.clone().or(video.facts);
        }
        if video.folder() != before.folder() && self.view().follows(Rule::Library)? {
            video.facts.remember_folder(before.folder());
        }

        check_title(&video.title)?;
        check_text(Subject::Description, &video.description, DESCRIPTION_CHARS_MAX)?;
        check_tags(&video.tags)?;
        if video == before {
            return Ok(unchanged(&before));
        }
        self.store_video_change(video, EventKind::VideoEdited { video: id })
    }

    pub(super) fn dates_set(&mut self, changes: &[DateChange]) -> Result<(), ApplyError> {
        check_count(Subject::Videos, changes.len(), PAGE_ITEMS_MAX as usize)?;
        for change in changes {
            let mut video = self.require_video(change.video)?;
            if video.revision != change.expected_revision {
                return reject(Reason::OtherRevision {
                    revision: video.revision,
                    expected: change.expected_revision,
                });
            }

            change.new.apply_to(&mut video.facts);
            self.store_video_change(video, EventKind::VideoEdited { video: change.video })?;
        }
        Ok(())
    }

    pub(super) fn film_ages_set(
        &mut self,
        ages: &[(VideoId, Option<u8>)],
    ) -> Result<(), ApplyError> {
        check_count(Subject::Videos, ages.len(), PAGE_ITEMS_MAX as usize)?;
        for &(id, film_age) in ages {
            if let Some(video) = self.view().video(id)? {
                self.txn.put::<Videos>(&id, &VideoRecord { film_age, ..video });
            }
        }
        Ok(())
    }

    pub(super) fn inherited_ages_set(
        &mut self,
        ages: &[(VideoId, Option<u8>)],
    ) -> Result<(), ApplyError> {
        check_count(Subject::Videos, ages.len(), PAGE_ITEMS_MAX as usize)?;
        for &(id, inherited_age) in ages {
            if let Some(video) = self.view().video(id)? {
                self.txn.put::<Videos>(&id, &VideoRecord { inherited_age, ..video });
            }
        }
        Ok(())
    }

    pub(super) fn viewers_set(&mut self, id: VideoId, viewers: Option<&Principals>) -> ApplyResult {
        let mut video = self.require_video(id)?;
        if video.access.viewers.as_ref() == viewers {
            return Ok(unchanged(&video));
        }
        video.access.viewers = viewers.cloned();
        self.store_video_change(video, EventKind::VideoEdited { video: id })
    }

    pub(super) fn owner_set(&mut self, id: VideoId, owner: AccountId) -> ApplyResult {
        let mut video = self.require_video(id)?;
        if video.access.owner == Some(owner) {
            return Ok(unchanged(&video));
        }

        self.change_owner(&mut video, Some(owner))?;
        self.number_for_new_owner(&mut video)?;
        self.store_video_change(video, EventKind::VideoEdited { video: id })
    }

    /// Moves the size of the video from the usage of one account to that of the other. The caller
    /// stores the video.
    pub(super) fn change_owner(
        &mut self,
        video: &mut VideoRecord,
        owner: Option<AccountId>,
    ) -> Result<(), ApplyError> {
        if let Some(owner) = owner.filter(|owner| video.access.owner != Some(*owner)) {
            self.require_account(owner)?;
        }
        let bytes = self.view().asset(video.asset)?.map_or(0, |asset| asset.bytes);
        self.settle_track_owners(video.asset)?;

        self.update_usage(&video.access, |old| {
            old.video_bytes = old.video_bytes.saturating_sub(bytes)
        })?;
        video.access.owner = owner;
        self.update_usage(&video.access, |new| {
            new.video_bytes = new.video_bytes.saturating_add(bytes)
        })
    }

    pub(crate) fn video_trash(&mut self, id: VideoId) -> ApplyResult {
        let mut video = self.require_video(id)?;
        if video.trashed.is_some() {
            return Ok(unchanged(&video));
        }
        video.trashed = Some(TrashTime { at: self.now, wall_ms: self.wall_ms });
        aging::insert(self.txn, ExpiryKind::Trash, self.now, id.0);
        let response = self.store_video_change(video, EventKind::VideoTrashed { video: id })?;
        self.trash_packs_of(id)?;
        Ok(response)
    }

    pub(crate) fn video_restore(&mut self, id: VideoId) -> ApplyResult {
        let changed = self.restore(id)?;
        let video = self.require_video(id)?;
        Ok(Response::Video { video: id, revision: video.revision, changed })
    }

    /// Takes a video out of the trash. Returns whether it was there.
    pub(crate) fn restore(&mut self, id: VideoId) -> Result<bool, ApplyError> {
        let mut video = self.require_video(id)?;
        let Some(trashed) = video.trashed.take() else { return Ok(false) };
        let packs = self.packs_trashed_with(id)?;

        // If it is removed again, its folder is incomplete again.
        let files = video.facts.kept.iter_mut().flat_map(|kept| &mut kept.files);
        for version in files.filter_map(|file| file.version.as_mut()) {
            version.is_gap_accepted &= version.is_removed;
        }

        aging::remove(self.txn, ExpiryKind::Trash, trashed.at, id.0);
        self.store_video_change(video, EventKind::VideoRestored { video: id })?;
        for pack in packs {
            self.restore(pack)?;
        }
        Ok(true)
    }

    pub(crate) fn video_purge(&mut self, id: VideoId) -> ApplyResult {
        let video = self.require_video(id)?;
        if let Some(trashed) = video.trashed {
            aging::remove(self.txn, ExpiryKind::Trash, trashed.at, id.0);
        }
        self.purge(video)?;
        Ok(Response::Done)
    }

    /// Removes a video that somebody no longer wants.
    pub(crate) fn purge(&mut self, video: VideoRecord) -> Result<(), ApplyError> {
        if !video.is_pack() {
            self.remember_purged_file(&video)?;
        }
        self.remove_video(video)
    }

    /// Removes a video for good, and its asset with the last of its videos.
    pub(super) fn remove_video(&mut self, video: VideoRecord) -> Result<(), ApplyError> {
        self.hand_over_tracks(video.asset, video.id, None)?;
        let files = self.view().rows_of(&video)?;
        videos::remove(self.txn, video.id)?;
        self.count_gaps(&files)?;
        self.purge_packs_of(video.id)?;
        self.note_purge()?;
        self.forget_video(video.id)?;
        self.forget_stream(video.id)?;
        self.forget_chat(video.id)?;
        self.remember_source(&video)?;
        self.forget_receipt_if_damaged(&video)?;
        self.keep_last_days(video.id, 0)?;
        let bytes = self.view().asset(video.asset)?.map_or(0, |asset| asset.bytes);
        self.update_usage(&video.access, |owner| {
            owner.video_bytes = owner.video_bytes.saturating_sub(bytes)
        })?;
        self.event(EventKind::VideoPurged { video: video.id, title: video.title })?;

        let is_last = self.view().videos_of(video.asset, 1)?.is_empty();
        if is_last && let Some(asset) = self.view().asset(video.asset)? {
            self.fail_open_upload(&asset, Reason::VideoRemoved)?;
            self.delete_asset(asset)?;
        }
        self.remove_ownerless_tracks(video.asset)
    }

    /// Sets the redundancy of the video's asset, and so of every video that shares it.
    pub(crate) fn redundancy_set(&mut self, id: VideoId, redundancy: Redundancy) -> ApplyResult {
        check_redundancy(redundancy)?;
        if let Redundancy::Tier(tier) = redundancy {
            self.require_tier(tier)?;
        }
        let video = self.require_video(id)?;
        if video.trashed.is_some() {
            return reject(Reason::VideoTrashed);
        }
        if let Some(asset) = self.view().asset(video.asset)? {
            let before = asset.redundancy;
            let is_policy_on = self.view().setting(SettingName::TierAuto)? > 0;
            self.txn.put::<Assets>(&video.asset, &asset.with_redundancy(redundancy, is_policy_on));
            if before != redundancy {
                self.event(EventKind::RedundancyChanged { video: id, redundancy })?;
            }
        }
        Ok(Response::Done)
    }

    pub(crate) fn views_add(&mut self, counts: &BTreeMap<VideoId, u64>) -> ApplyResult {
        check_count(
            Subject::Videos,
            counts.len(),
            usize::try_from(PAGE_ITEMS_MAX).unwrap_or(usize::MAX),
        )?;

        let counts_days = self.view().follows(Rule::DailyViews)?;
        let viewed_ms = self.view().follows(Rule::TrackChanges)?.then_some(self.wall_ms);
        for (id, count) in counts {
            if let Some(mut video) = self.view().video(*id)? {
                video.views = video.views.saturating_add(*count);
                video.viewed_ms = viewed_ms;
                // Views change neither the revision nor an index, so the record is stored directly.
                self.txn.put::<Videos>(id, &video);

                if counts_days {
                    self.count_today(*id, DailyViews { views: *count, ..DailyViews::default() })?;
                }
            }
        }
        Ok(Response::Done)
    }

    pub(super) fn require_video(&self, id: VideoId) -> Result<VideoRecord, ApplyError> {
        match self.view().video(id)? {
            Some(video) => Ok(video),
            None => reject(Reason::NoVideo { video: id }),
        }
    }

    /// Stores a changed video under its next revision, and records the event.
    pub(super) fn store_video_change(
        &mut self,
        mut video: VideoRecord,
        kind: EventKind,
    ) -> ApplyResult {
        video.revision += 1;
        videos::put(self.txn, &video)?;
        self.event(kind)?;
        Ok(Response::Video { video: video.id, revision: video.revision, changed: true })
    }
}

fn unchanged(video: &VideoRecord) -> Response {
    Response::Video { video: video.id, revision: video.revision, changed: false }
}
