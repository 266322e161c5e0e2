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
        E::LayoutSet { epoch } => format!("the layout has changed to {epoch}"),
        E::SettingChanged { name, .. } => format!("the setting {name} was changed"),
        E::JobChanged { job, state } => names.job(*job, *state)?,

        E::NodeJoined { node } => format!("{node} has joined"),
        E::NodeUpdated { node } => format!("the details of {node} have changed"),
        E::NodeRemoved { node } => format!("{node} was removed"),
        E::DirAdded { dir, node } => format!("{node} has the new chunk directory {dir}"),
        E::DirReadOnly { dir, node, reason } => {
            format!("the chunk directory {dir} of {node} takes no writes: {reason}")
        }
        E::DirMissing { dir, node } => format!("the chunk directory {dir} of {node} is missing"),
        E::DirFaultCleared { dir, node } => {
            format!("the chunk directory {dir} of {node} works again")
        }

        E::UploadBegun { upload, .. } => format!("{} has begun", names.upload(*upload)?),
        E::UploadTakenOver { upload, node } => {
            format!("{} is processed by {node}", names.upload(*upload)?)
        }
        E::UploadEnded { upload, end, .. } => format!("{} {}", names.upload(*upload)?, ending(end)),

        E::VideoListed { video, .. } => format!("{} was added", names.video(*video)?),
        E::VideoReady { video } => format!("{} is ready", names.video(*video)?),
        E::VideoFailed { video, reason } => {
            format!("{} cannot be played: {reason}", names.video(*video)?)
        }
        E::VideoEdited { video } => format!("{} was edited", names.video(*video)?),
        E::VideoTrashed { video } => format!("{} was moved to the trash", names.video(*video)?),
        E::VideoRestored { video } => format!("{} is back from the trash", names.video(*video)?),
        E::VideoPurged { title, .. } => format!("“{title}” was deleted for good"),
        E::VideoMoved { video, .. } => format!("{} was stored anew", names.video(*video)?),
        E::RedundancyChanged { video, .. } => {
            format!("another redundancy was chosen for {}", names.video(*video)?)
        }

        E::AssetDead { .. } => "data that no video needs will be deleted".to_owned(),
        E::AssetFullyPlaced { asset } => format!("{} has all its replicas", names.asset(*asset)?),
        E::AssetDamaged { asset, damaged: true } => format!("{} is damaged", names.asset(*asset)?),
        E::AssetDamaged { asset, .. } => format!("{} is whole again", names.asset(*asset)?),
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
        UploadEnd::Duplicate { .. } => "was of a file that the library has".to_owned(),
        UploadEnd::Failed { reason, .. } => format!("has failed: {reason}"),
        UploadEnd::Aborted => "was cancelled".to_owned(),
        UploadEnd::Expired => "has expired".to_owned(),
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
            JobState::Waiting => "waits",
            JobState::Running => "has started",
            JobState::Paused => "was paused",
            JobState::Done => "is done",
            JobState::Failed => "has failed",
            JobState::Cancelled => "was cancelled",
        };
        let what = self.0.job(id)?.map(|job| format!(": {}", job.title()));
        Ok(format!("job {id} {happened}{}", what.unwrap_or_default()))
    }
}
