//! Positions, languages and skips of viewers. They are no events, and change no revision.

use vs_core::{id::VideoId, limit::CAPTION_CHARS_MAX, media::kept_range::KeptRange};
use vs_library::{marks::Skips, watching::Languages};

use super::context::{ApplyContext, ApplyError, check_count, check_text, reject};
use crate::meta::{
    kv::KvStore,
    replay_rules::Rule,
    table::{
        rejection::{Reason, Subject},
        videos::Videos,
        watching::{
            PROGRESS_BATCH_MAX, Progress, ProgressByVideo, Progresses, ViewerId, ViewerLanguages,
            ViewerSkips,
        },
    },
    table_def::{key, page},
};

/// The most positions that go with one video or account. Nobody can read the further ones of an
/// account, and they go with their videos.
const FORGOTTEN_MAX: usize = 20_000;

impl ApplyContext<'_, '_> {
    pub(super) fn progress_put(
        &mut self,
        reports: &[(ViewerId, VideoId, Progress)],
    ) -> Result<(), ApplyError> {
        check_count(Subject::Videos, reports.len(), PROGRESS_BATCH_MAX)?;

        for &(viewer, video, progress) in reports {
            let has_video = self.txn.get(&key::<Videos>(&video))?.is_some();
            if !has_video || !self.has_viewer(viewer)? {
                continue;
            }

            let stored = self.view().progress(viewer, video)?;
            if stored.is_none() {
                self.txn.put::<ProgressByVideo>(&(video, viewer), &());
            }
            if stored.is_none_or(|stored| stored.at_ms < progress.at_ms) {
                self.txn.put::<Progresses>(&(viewer, video), &progress);
            }
        }
        Ok(())
    }

    pub(super) fn languages_set(
        &mut self,
        viewer: ViewerId,
        languages: &Languages,
    ) -> Result<(), ApplyError> {
        if !self.has_viewer(viewer)? {
            return reject(Reason::NoAccount);
        }
        for language in languages.audio.iter().chain(&languages.subtitles) {
            check_text(Subject::PreferredLanguage, language, CAPTION_CHARS_MAX)?;
        }

        self.txn.put::<ViewerLanguages>(&viewer, languages);
        Ok(())
    }

    pub(super) fn skips_set(&mut self, viewer: ViewerId, skips: &Skips) -> Result<(), ApplyError> {
        self.require_rule(Rule::Playlists)?;
        if !self.has_viewer(viewer)? {
            return reject(Reason::NoAccount);
        }

        self.txn.put::<ViewerSkips>(&viewer, skips);
        Ok(())
    }

    /// Moves everybody's positions in a video that is trimmed. One that was cut away becomes its start.
    pub(super) fn move_positions(
        &mut self,
        video: VideoId,
        kept: KeptRange,
    ) -> Result<(), ApplyError> {
        let prefix = key::<ProgressByVideo>(&video);
        for ((_, viewer), ()) in page::<ProgressByVideo>(self.txn, &prefix, None, FORGOTTEN_MAX)? {
            if let Some(progress) = self.view().progress(viewer, video)? {
                let position_ms = kept.position_ms(progress.position_ms).unwrap_or(0);
                self.txn.put::<Progresses>(&(viewer, video), &Progress { position_ms, ..progress });
            }
        }
        Ok(())
    }

    /// Removes everybody's positions in a video that is purged.
    pub(super) fn forget_video(&mut self, video: VideoId) -> Result<(), ApplyError> {
        let prefix = key::<ProgressByVideo>(&video);
        for ((_, viewer), ()) in page::<ProgressByVideo>(self.txn, &prefix, None, FORGOTTEN_MAX)? {
            self.forget(viewer, video);
        }
        Ok(())
    }

    /// Removes the positions, the preferences and the personal playlists of an account that is removed.
    pub(super) fn forget_viewer(&mut self, viewer: ViewerId) -> Result<(), ApplyError> {
        if !self.view().follows(Rule::Library)? {
            return Ok(());
        }

        let prefix = key::<Progresses>(&viewer);
        for ((_, video), _) in page::<Progresses>(self.txn, &prefix, None, FORGOTTEN_MAX)? {
            self.forget(viewer, video);
        }
        self.txn.delete::<ViewerLanguages>(&viewer);

        if self.view().follows(Rule::Playlists)? {
            self.txn.delete::<ViewerSkips>(&viewer);
            self.delete_personal_playlists(viewer)?;
        }
        Ok(())
    }

    fn forget(&mut self, viewer: ViewerId, video: VideoId) {
        self.txn.delete::<Progresses>(&(viewer, video));
        self.txn.delete::<ProgressByVideo>(&(video, viewer));
    }

    pub(super) fn has_viewer(&self, viewer: ViewerId) -> Result<bool, ApplyError> {
        Ok(viewer == ViewerId::FIRST || self.view().account(viewer.0)?.is_some())
    }
}
