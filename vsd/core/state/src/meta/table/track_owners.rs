//! Which videos the added tracks of an asset belong to.
//!
//! Videos of one file share an asset, and so its bytes. Subtitles, pictures and transcripts that people add are tracks of
//! that asset too, so that they are stored and repaired like the rest. Each video shows only its own.

use std::collections::BTreeSet;

use vs_core::{
    id::VideoId,
    manifest::{Track, TrackKind, picture_role},
    media::{captions::is_captions, details::TrackFlag},
};

pub use super::assets::TrackOwners;
use super::{assets::AssetRecord, videos::VideoRecord};
use crate::meta::view::{Read, View};

impl TrackOwners {
    #[must_use]
    pub fn is_added(&self, track: &str) -> bool {
        self.0.contains_key(track)
    }

    #[must_use]
    pub fn is_own(&self, video: VideoId, track: &str) -> bool {
        self.0.get(track).is_some_and(|videos| videos.contains(&video))
    }

    /// Whether the track was added, and belongs to no other video.
    #[must_use]
    pub fn is_only_own(&self, video: VideoId, track: &str) -> bool {
        self.0.get(track).is_some_and(|videos| videos.iter().eq([&video]))
    }

    /// Returns the asset without the tracks of other videos. A picture of the video stands in for the file's.
    #[must_use]
    pub fn project(
        &self,
        mut asset: AssetRecord,
        video: VideoId,
        hidden: HiddenTracks,
    ) -> AssetRecord {
        if self.0.is_empty() {
            return asset;
        }

        let has_own_picture = |role: &str| {
            asset
                .tracks
                .iter()
                .any(|track| track.is_picture(role) && self.is_own(video, &track.name))
        };
        let is_shown = |track: &Track| {
            if !self.is_added(&track.name) {
                return track.kind != TrackKind::Poster
                    || !has_own_picture(picture_role(&track.name));
            }
            self.is_own(video, &track.name)
                && (hidden == HiddenTracks::Included || !track.has_flag(TrackFlag::Hidden))
        };

        let mut tracks = Vec::new();
        for track in &asset.tracks {
            if is_shown(track) {
                tracks.push(track.clone());
            } else if asset.is_source(&track.name) {
                tracks.push(Track { kind: TrackKind::Hidden, ..track.clone() });
            }
        }
        asset.tracks = tracks;
        asset
    }
}

/// Whether a video's tracks with the flag `hidden` are wanted. Only those who may change it get them.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum HiddenTracks {
    LeftOut,
    Included,
}

impl View<'_> {
    /// Returns a video's asset with the tracks that this video has. It must not be stored.
    pub fn asset_of(&self, video: &VideoRecord, hidden: HiddenTracks) -> Read<Option<AssetRecord>> {
        let Some(asset) = self.asset(video.asset)? else { return Ok(None) };
        Ok(Some(self.track_owners(&asset)?.project(asset, video.id, hidden)))
    }

    /// Returns the owners of an asset's tracks. If they were not recorded, all that may have been added belongs to the
    /// owner of the oldest video. The state machine stores this result, so another rule needs a command version.
    pub fn track_owners(&self, asset: &AssetRecord) -> Read<TrackOwners> {
        if let Some(owners) = &asset.track_owners {
            return Ok(owners.clone());
        }
        let added =
            Vec::from_iter(asset.tracks.iter().filter(|track| may_have_been_added(track, asset)));
        if added.is_empty() {
            return Ok(TrackOwners::default());
        }

        let mut videos = self.videos_of(asset.id, u32::MAX)?;
        let oldest =
            videos.iter().min_by_key(|video| (video.created_ms, video.listed_index, video.id));
        let owner = oldest.and_then(|video| video.access.owner);
        videos.retain(|video| video.access.owner == owner);

        let ids = BTreeSet::from_iter(videos.iter().map(|video| video.id));
        Ok(TrackOwners(added.into_iter().map(|track| (track.name.clone(), ids.clone())).collect()))
    }
}

/// Cover art cannot be told from a poster that has replaced it. The file's subtitles are `s0`, `s1` and so on.
fn may_have_been_added(track: &Track, asset: &AssetRecord) -> bool {
    let streams = asset.source.iter().flat_map(|source| &source.streams);
    let mut embedded =
        streams.filter(|it| it.kind == TrackKind::Subtitle.as_str() && !it.is_left_out());
    let number = track.name.strip_prefix('s').and_then(|number| number.parse().ok());
    let is_embedded =
        number.and_then(|at| embedded.nth(at)).is_some_and(|it| it.codec == track.codec);

    track.may_be_added() && !is_captions(track) && !is_embedded
}
