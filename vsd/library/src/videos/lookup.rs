//! Looks videos up for players and pages.

use std::time::Duration;

use vs_core::{
    error::{ErrorCode, Failure},
    id::VideoId,
};
use vs_wire::v1::Consistency;
use vsd_base::boxed;
use vsd_core_media::packaging::presentation::Presentation;
use vsd_core_state::{
    access::{caller::Caller, visibility::Visibility},
    meta::table::{AssetRecord, SettingName, VideoRecord, track_owners::HiddenTracks},
};
use vsd_meta::service::StateRead;

use super::{
    find::{
        VideoRef, asset_of, asset_with, check_may_change, find_own_record, find_own_video,
        find_playable, find_video,
    },
    reader::OpenVideo,
    service::Library,
};

/// The library at one moment, so that several lookups agree and ask the leader at most once.
#[derive(Debug)]
pub struct LibraryState(StateRead);

/// A video that its caller may play, with the state in which it was found.
#[derive(Debug)]
pub struct PlayableVideo {
    pub video: VideoRecord,
    pub asset: AssetRecord,
    pub(super) state: StateRead,
}

impl Library {
    /// The newest record of a video. This needs a quorum.
    #[boxed]
    pub async fn find(&self, caller: &Caller, name: &str) -> Result<VideoRecord, Failure> {
        self.find_with(caller, name, Consistency::Linearizable).await
    }

    /// Finds a video that the caller may see, reading the metadata with the given consistency.
    #[boxed]
    pub async fn find_with(
        &self,
        caller: &Caller,
        name: &str,
        consistency: Consistency,
    ) -> Result<VideoRecord, Failure> {
        let (state, _) = self.meta.read_with(consistency).await?;
        find_video(&state.view(), caller, name)
    }

    /// The newest state if there is a quorum, and otherwise this node's. Stale reads are as new as
    /// this afterwards.
    #[boxed]
    pub async fn freshest(&self) -> LibraryState {
        LibraryState(self.meta.freshest().await)
    }

    /// This node's state, which may be behind the leader's.
    pub fn local(&self) -> LibraryState {
        LibraryState(self.meta.local())
    }

    /// Finds a video to play. The leader is asked only about one that this node does not know yet.
    #[boxed]
    pub async fn find_playable_soon(
        &self,
        caller: &Caller,
        name: &str,
    ) -> Result<PlayableVideo, Failure> {
        match self.local().find_playable(caller, name) {
            Ok(found) => Ok(found),
            Err(_) => self.freshest().await.find_playable(caller, name),
        }
    }

    /// How long a video stays in the trash.
    pub fn trash_keep(&self) -> Result<Duration, Failure> {
        Ok(Duration::from_millis(self.meta.local().view().setting(SettingName::TrashKeep)?))
    }

    /// Reads the video's manifest and all its parts. This blocks.
    pub(crate) fn open_playable(&self, found: &PlayableVideo) -> Result<OpenVideo, Failure> {
        self.open_video(&found.state.view(), &found.video, &found.asset)
    }
}

impl LibraryState {
    /// Whether the caller may see a video that was found for somebody else.
    pub fn shows(&self, caller: &Caller, video: &VideoRecord) -> Result<bool, Failure> {
        Ok(Visibility::for_video(&self.0.view(), caller, Some(video.id))?.sees(video))
    }

    /// Whether the video exists and the caller may change it.
    pub fn may_change(&self, caller: &Caller, id: VideoId) -> bool {
        find_own_video(&self.0.view(), caller, id).is_ok()
    }

    /// Finds a video that the caller may see, even in the trash, for its thumbnail.
    pub fn find_even_trashed(self, caller: &Caller, name: &str) -> Result<PlayableVideo, Failure> {
        let video = find_video(&self.0.view(), caller, name)?;
        let asset = asset_of(&self.0.view(), &video)?;
        Ok(PlayableVideo { video, asset, state: self.0 })
    }

    /// Finds a video or a pack outside the trash whose kept files the caller gets.
    pub fn find_holder(self, caller: &Caller, id: VideoId) -> Result<PlayableVideo, Failure> {
        let state = self.0;
        let video = find_own_record(&state.view(), caller, &id.to_string())?;
        if video.trashed.is_some() {
            return Err(Failure::new(ErrorCode::NotFound, "the file is in the trash"));
        }

        let asset = asset_of(&state.view(), &video)?;
        Ok(PlayableVideo { video, asset, state })
    }

    /// Finds a video that the caller may see and that is not in the trash.
    pub fn find_playable<'a>(
        self,
        caller: &Caller,
        video: impl Into<VideoRef<'a>>,
    ) -> Result<PlayableVideo, Failure> {
        let state = self.0;
        let video = find_playable(&state.view(), caller, video)?;
        let asset = asset_of(&state.view(), &video)?;
        Ok(PlayableVideo { video, asset, state })
    }
}

impl PlayableVideo {
    /// Adds the hidden tracks, for a caller that may change the video.
    pub fn with_hidden_tracks(self) -> Result<Self, Failure> {
        let asset = asset_with(&self.state.view(), &self.video, HiddenTracks::Included)?;
        Ok(Self { asset, ..self })
    }

    pub fn may_be_changed_by(&self, caller: &Caller) -> bool {
        check_may_change(caller, &self.video).is_ok()
    }

    pub fn is_open_stream(&self) -> Result<bool, Failure> {
        Ok(self.state.view().stream(self.video.id)?.is_some_and(|stream| stream.is_open()))
    }

    /// Reads what HLS and DASH offer of the video. This blocks.
    pub fn presentation(&self) -> Result<Option<Presentation>, Failure> {
        Ok(Presentation::load(&self.state.view(), &self.asset)?)
    }
}
