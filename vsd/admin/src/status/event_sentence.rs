//! An event of the cluster in words, with titles in place of ids.

use vs_core::{
    error::Failure,
    id::{AssetId, JobId, UploadId, VideoId},
};
use vsd_core_state::meta::{
    View,
    table::{EventKind, JobState, UploadEnd},
};

/// The titles are those of today, so a video that was purged since has none.
pub(super) fn sentence(view: &View<'_>, event: &EventKind) -> Result<String, Failure> {
    use EventKind as E;
    let names = Names(view);

    Ok(match event {
        E::ClusterCreated => "the library was created".to_owned(),
        E::IncarnationBegun { .. } => "the metadata was recovered".to_owned(),
        E::LayoutSet { .. } => "the placement of data on the nodes changed".to_owned(),
        E::SettingChanged { name, .. } => format!("the setting {name} was changed"),
        E::JobChanged { job, state } => names.job(*job, *state)?,

        E::NodeJoined { node } => format!("{node} joined"),
        E::NodeUpdated { node } => format!("{node} was updated"),
        E::NodeRemoved { node } => format!("{node} was removed"),
        E::DirAdded { dir, node } => format!("chunk directory {dir} was added to {node}"),
        E::DirReadOnly { dir, node, reason } => {
            format!("chunk directory {dir} on {node} is read-only: {reason}")
        }
        E::DirMissing { dir, node } => format!("chunk directory {dir} on {node} is missing"),
        E::DirFaultCleared { dir, node } => {
            format!("chunk directory {dir} on {node} is available again")
        }

        E::UploadBegun { upload, .. } => format!("{} started", names.upload(*upload)?),
        E::UploadTakenOver { upload, node } => {
            format!("{} is being processed by {node}", names.upload(*upload)?)
        }
        E::UploadEnded { upload, end, .. } => format!("{} {}", names.upload(*upload)?, ending(end)),

        E::VideoListed { video, .. } => format!("{} was added", names.video(*video)?),
        E::VideoReady { video } => format!("{} is ready", names.video(*video)?),
        E::VideoFailed { video, reason } => {
            format!("{} cannot be played: {reason}", names.video(*video)?)
        }
        E::VideoEdited { video } => format!("{} was edited", names.video(*video)?),
        E::VideoTrashed { video } => format!("{} was moved to the trash", names.video(*video)?),
        E::VideoRestored { video } => {
            format!("{} was restored from the trash", names.video(*video)?)
        }
        E::VideoPurged { title, .. } => format!("“{title}” was permanently deleted"),
        E::VideoMoved { video, .. } => format!("{} was rewritten in storage", names.video(*video)?),
        E::RedundancyChanged { video, .. } => {
            format!("the redundancy of {} was changed", names.video(*video)?)
        }

        E::AssetDead { .. } => "unused data will be deleted".to_owned(),
        E::AssetFullyPlaced { asset } => format!("{} has all its replicas", names.asset(*asset)?),
        E::AssetDamaged { asset, damaged: true } => format!("{} is damaged", names.asset(*asset)?),
        E::AssetDamaged { asset, .. } => format!("{} is no longer damaged", names.asset(*asset)?),
        E::SchemeChanged { asset, scheme } => {
            format!("{} is now stored as {scheme}", names.asset(*asset)?)
        }
        E::OriginalDerived { asset } => {
            format!("the original of {} is now rebuilt from its tracks", names.asset(*asset)?)
        }
    })
}

fn ending(end: &UploadEnd) -> String {
    match end {
        UploadEnd::Ready | UploadEnd::Unplayable { .. } => "is complete".to_owned(),
        UploadEnd::Duplicate { .. } => "was a duplicate".to_owned(),
        UploadEnd::Failed { reason, .. } => format!("failed: {reason}"),
        UploadEnd::Aborted => "was cancelled".to_owned(),
        UploadEnd::Expired => "expired".to_owned(),
    }
}

/// Looks up what people call things.
struct Names<'a>(&'a View<'a>);

impl Names<'_> {
    fn video(&self, id: VideoId) -> Result<String, Failure> {
        let video = self.0.video(id)?;
        Ok(video.map_or("a deleted video".to_owned(), |it| format!("“{}”", it.naming().title)))
    }

    fn asset(&self, id: AssetId) -> Result<String, Failure> {
        let videos = self.0.videos_of(id, 1)?;
        Ok(videos.first().map_or("a video".to_owned(), |it| format!("“{}”", it.naming().title)))
    }

    fn upload(&self, id: UploadId) -> Result<String, Failure> {
        let upload = self.0.upload(id)?;
        Ok(upload.map_or("an upload".to_owned(), |it| format!("the upload of “{}”", it.title)))
    }

    fn job(&self, id: JobId, state: JobState) -> Result<String, Failure> {
        let happened = match state {
            JobState::Waiting => "is waiting",
            JobState::Running => "started",
            JobState::Paused => "was paused",
            JobState::Done => "finished",
            JobState::Failed => "failed",
            JobState::Cancelled => "was cancelled",
        };
        let what = self.0.job(id)?.map(|job| format!(": {}", job.title()));
        Ok(format!("job {id} {happened}{}", what.unwrap_or_default()))
    }
}
