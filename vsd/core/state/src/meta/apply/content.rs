//! Gives a video other content, as when it is trimmed or gets a corrected file.
//!
//! Invariants:
//! - Nothing is lost: the former content is in the trash afterwards, with all its details and messages.
//! - Nothing leads from the id of the video, and so from its links, to the former content.

use vs_library::naming::VideoFacts;

use super::{
    context::{ApplyContext, ApplyError, ApplyResult, check_text, reject},
    uploads::{check_facts, check_title},
};
use crate::meta::{
    command::library::ContentReplacement,
    replay_rules::Rule,
    table::{
        EventKind, IngestStatus, Reason, Response, Subject, VideoRecord,
        streams::{StreamRecord, Streams},
        uploads::FILE_NAME_CHARS_MAX,
        videos::{self, FIRST_REVISION},
    },
};

impl ApplyContext<'_, '_> {
    pub(super) fn replace_content(&mut self, new: &ContentReplacement) -> ApplyResult {
        self.require_rule(Rule::Channels)?;
        let before = self.require_video(new.video)?;

        // A retry finds the former content in its place already.
        if self.view().video(new.former)?.is_some() {
            return Ok(Response::Video {
                video: before.id,
                revision: before.revision,
                changed: false,
            });
        }
        let source = self.require_video(new.source)?;
        self.check_replaceable(&before, &source, new)?;

        self.hand_over_tracks(before.asset, before.id, Some(new.former))?;
        self.hand_over_tracks(source.asset, source.id, Some(before.id))?;
        self.keep_former_content(&before, new)?;
        self.share_packs(before.id, new.former, true)?;
        self.share_packs(source.id, before.id, false)?;
        if let Some(kept) = new.kept {
            self.trim_chat(before.id, kept)?;
            self.move_positions(before.id, kept)?;
        }

        // The former content stays with the owner too, so only the new one is added to the usage.
        let bytes = self.require_live_asset(source.asset)?.bytes;
        if source.access.owner != before.access.owner {
            self.check_quota(&before.access, bytes)?;
        }
        self.update_usage(&before.access, |owner| {
            owner.video_bytes = owner.video_bytes.saturating_add(bytes)
        })?;

        let mut video = VideoRecord {
            asset: source.asset,
            file_name: new.file_name.clone(),
            facts: new.facts.clone(),
            ..before.clone()
        };
        video.facts.replaced_ms = Some(self.wall_ms);
        video.facts.kept.clone_from(&source.facts.kept);
        let answer = self.store_video_change(video, EventKind::VideoEdited { video: before.id })?;

        // This comes last, or the new content would go with its only video.
        self.remove_video(source)?;
        Ok(answer)
    }

    fn check_replaceable(
        &self,
        video: &VideoRecord,
        source: &VideoRecord,
        new: &ContentReplacement,
    ) -> Result<(), ApplyError> {
        check_text(Subject::FileName, &new.file_name, FILE_NAME_CHARS_MAX)?;
        check_facts(&new.facts)?;
        check_text(Subject::FileName, &new.former_file_name, FILE_NAME_CHARS_MAX)?;
        check_title(&new.former_title)?;

        if video.revision != new.expected_revision {
            let expected = new.expected_revision;
            return reject(Reason::OtherRevision { revision: video.revision, expected });
        }
        if video.trashed.or(source.trashed).is_some() {
            return reject(Reason::VideoTrashed);
        }
        if video.asset == source.asset {
            return reject(Reason::SameContent);
        }

        let new_content = self.require_live_asset(source.asset)?;
        let plays = new_content.status == IngestStatus::Ready && !new_content.damaged;
        if !plays || !self.require_live_asset(video.asset)?.is_finished() {
            return reject(Reason::NotReplaceable);
        }
        Ok(())
    }

    /// Puts a copy of the video into the trash. Its views stay behind.
    fn keep_former_content(
        &mut self,
        video: &VideoRecord,
        new: &ContentReplacement,
    ) -> Result<(), ApplyError> {
        let id = new.former;
        let former = VideoRecord {
            id,
            title: new.former_title.clone(),
            file_name: new.former_file_name.clone(),
            facts: VideoFacts { is_title_set: true, ..video.facts.clone() },
            revision: FIRST_REVISION,
            views: 0,
            viewed_ms: None,
            ..video.clone()
        };
        videos::put(self.txn, &former)?;
        self.copy_chat(video.id, id, None)?;

        // The record of a stream says how to play its takes, so it goes with them.
        if let Some(stream) = self.view().stream(video.id)? {
            self.forget_stream(video.id)?;
            self.txn.put::<Streams>(&id, &StreamRecord { video: id, ..stream });
        }
        self.video_trash(id).map(drop)
    }
}
