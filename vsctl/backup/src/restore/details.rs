//! Restores what the upload of a video cannot carry: its owner, viewers, dates and views, further
//! tracks, and its chat.

use vs_client::rpc;
use vs_core::{
    error::{ErrorCode, Failure},
    manifest::TrackKind,
    media::rendition::Rendition,
    text::sanitize,
};
use vs_wire::v1;

use super::{restorer::Restorer, sidecars};
use crate::format::contents::{Record, TrackFile};

impl Restorer<'_> {
    /// Restores what an upload cannot carry. Each step may be repeated. Returns whether tracks were
    /// missing.
    pub(crate) async fn complete(&self, record: &Record) -> Result<bool, Failure> {
        // The owner comes first, whatever becomes of the rest. The date comes last: once it has that,
        // the video counts as restored.
        let listed_at_ms = self.find_video(record).await?.map_or(0, |video| video.created_at_ms);
        self.restore_details(record, listed_at_ms).await?;

        let has_added = self.add_tracks_and_messages(record).await?;
        self.restore_details(record, record.created_at_ms).await?;
        Ok(has_added)
    }

    /// Returns whether tracks were missing.
    async fn add_tracks_and_messages(&self, record: &Record) -> Result<bool, Failure> {
        let has_added =
            sidecars::add_missing(self.backup, record, TrackFile::is_addable, self.context).await?;
        if let Some(chat) = &record.chat {
            chat.restore(record.id, self.context).await?;
        }
        Ok(self.request_renditions(record).await? || has_added)
    }

    /// Has the renditions made that the video does not have. Returns whether there are any.
    async fn request_renditions(&self, record: &Record) -> Result<bool, Failure> {
        let video = record.id.to_string();
        let tracks = self.context.load_manifest(&video).await?.tracks;

        // A size that is not on the ladder cannot be asked for. It is one that browsers need, so the
        // library makes it by itself.
        let mut missing = record.renditions.clone();
        missing.retain(|name| Rendition::parse_list(name).is_ok());
        missing.retain(|name| tracks.iter().all(|track| track.name != *name));
        if missing.is_empty() {
            return Ok(false);
        }

        let renditions = missing.join(",");
        let request = v1::AddTrackRequest { video, renditions, ..Default::default() };
        match self.context.mutate(request, rpc!(meta.add_track)).await {
            // The video is whole without them, as in a library without a worker.
            Err(failure) if failure.code == ErrorCode::Conflict => {
                self.say(&sanitize(&format!(
                    "! {}: cannot recreate {}: {failure}",
                    record.title,
                    missing.join(", ")
                )));
                Ok(false)
            }
            requested => requested.map(|_| true),
        }
    }

    /// Sets the owner and the viewers of a video that was restored before they had an account here.
    /// Returns whether they have changed.
    pub(crate) async fn assign_accounts(
        &self,
        record: &Record,
        video: &v1::Video,
    ) -> Result<bool, Failure> {
        let has_viewers = record.viewers.iter().flatten().all(|name| video.viewers.contains(name));
        if video.owner == record.owner && has_viewers {
            return Ok(false);
        }

        self.restore_details(record, record.created_at_ms).await?;
        let now = self.find_video(record).await?;
        Ok(now.is_some_and(|now| now.owner != video.owner || now.viewers != video.viewers))
    }

    /// Restores the dates, views, owner and viewers, and warns of accounts that are missing.
    async fn restore_details(&self, record: &Record, created_at_ms: u64) -> Result<(), Failure> {
        let request = v1::RestoreVideoDetailsRequest {
            video: record.id.to_string(),
            created_at_ms,
            file_modified_ms: record.file_modified_ms,
            views: record.views,
            days: record.days_to_wire(),
            viewed_at_ms: record.viewed_at_ms,
            owner: record.owner.clone(),
            private: record.viewers.is_some(),
            viewers: record.viewers.clone().unwrap_or_default(),
            restored_accounts: self.restored_accounts.to_vec(),
            media: saved_media(record),
            settings: record.own.viewers_to_wire(),
        };
        let answer = self.context.query(request, rpc!(backup.restore_video_details)).await?;

        for name in answer.missing_accounts {
            let what = format!("{}: this library has no account {name}", record.title);
            self.say(&format!("! {}; add it, and restore again", sanitize(&what)));
        }
        Ok(())
    }
}

/// What a video without an original gets back beside its joined tracks.
fn saved_media(record: &Record) -> Option<v1::SavedMedia> {
    let source = record.source.as_ref()?;
    let audio = record.files.iter().filter(|file| file.kind == TrackKind::Audio.as_str());
    Some(v1::SavedMedia {
        chapters: source.chapters.iter().map(Into::into).collect(),
        recorded_at_ms: source.recorded_at_ms,
        recorded_offset_minutes: source.recorded_offset_minutes,
        audio: audio.map(|file| (&file.details).into()).collect(),
    })
}
