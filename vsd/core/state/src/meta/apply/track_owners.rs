//! Keeps the [owners of added tracks](crate::meta::table::track_owners) right while videos come and go.
//!
//! Invariants:
//! - The owners of an older asset are stored before its videos change, so that no track passes to another account.
//! - An added track is removed with its last video.

use std::collections::BTreeSet;

use vs_core::{
    id::{AssetId, VideoId},
    manifest::{Track, TrackKind, picture_role},
    media::{details::TrackFlag, transcript::Transcript},
};

use super::context::{ApplyContext, ApplyError, ApplyResult, reject};
use crate::meta::{
    replay_rules::Rule,
    table::{
        AssetRecord, Reason, Response,
        assets::{Assets, Cleanup, CleanupCursor},
        parts::is_track_name,
        track_owners::TrackOwners,
    },
};

impl ApplyContext<'_, '_> {
    /// Changes the owners in a record that the caller stores. It does nothing before command version 26.
    pub(super) fn change_owners_in(
        &self,
        asset: &mut AssetRecord,
        change: impl FnOnce(&mut TrackOwners),
    ) -> Result<(), ApplyError> {
        if self.view().follows(Rule::TrackOwners)? {
            let mut owners = self.view().track_owners(asset)?;
            change(&mut owners);
            asset.track_owners = Some(owners);
        }
        Ok(())
    }

    /// Stores the owners of an asset that is about to get another video.
    pub(super) fn settle_track_owners(&mut self, id: AssetId) -> Result<(), ApplyError> {
        self.change_track_owners(id, |_| {})
    }

    fn change_track_owners(
        &mut self,
        id: AssetId,
        change: impl FnOnce(&mut TrackOwners),
    ) -> Result<(), ApplyError> {
        let Some(mut asset) = self.view().asset(id)? else { return Ok(()) };
        let before = asset.track_owners.clone();
        self.change_owners_in(&mut asset, change)?;
        if asset.track_owners != before {
            self.txn.put::<Assets>(&id, &asset);
        }
        Ok(())
    }

    /// Gives the added tracks of one video to another, or to nobody.
    pub(super) fn hand_over_tracks(
        &mut self,
        asset: AssetId,
        from: VideoId,
        to: Option<VideoId>,
    ) -> Result<(), ApplyError> {
        self.change_track_owners(asset, |owners| {
            for videos in owners.0.values_mut() {
                if videos.remove(&from) {
                    videos.extend(to);
                }
            }
        })
    }

    /// Gives the sidecars of an upload to its video. Those that were rescued from the `replaced` asset keep their videos.
    /// If that asset has stayed after all, they have none here, and are removed.
    pub(super) fn give_sidecars(
        &self,
        asset: &mut AssetRecord,
        sidecars: &[String],
        video: VideoId,
        replaced: Option<(AssetRecord, TrackOwners)>,
    ) -> Result<(), ApplyError> {
        let (mut old_tracks, old_owners) =
            replaced.map_or_else(Default::default, |(old, owners)| (old.tracks, owners));

        let listed = self.view().videos_of(asset.id, u32::MAX)?;

        let mut owners = TrackOwners::default();
        for track in asset.tracks.iter().filter(|track| sidecars.contains(&track.name)) {
            let videos = match old_tracks.iter().position(|old| old.sha256 == track.sha256) {
                Some(at) => old_owners.0.get(&old_tracks.remove(at).name).cloned(),
                None => Some([video].into()),
            };
            if let Some(mut videos) = videos {
                videos.retain(|id| listed.iter().any(|video| video.id == *id));
                owners.0.insert(track.name.clone(), videos);
            }
        }
        self.change_owners_in(asset, |stored| *stored = owners)
    }

    /// Records the video of a track that is about to be added. A picture takes the place of the video's former one.
    pub(super) fn own_new_track(
        &self,
        asset: &mut AssetRecord,
        track: &Track,
        video: Option<VideoId>,
    ) -> Result<(), ApplyError> {
        let is_shown_picture =
            track.kind == TrackKind::Poster && !track.has_flag(TrackFlag::Hidden);
        let former = asset
            .tracks
            .iter()
            .filter(|old| is_shown_picture && old.is_picture(picture_role(&track.name)));
        let former = Vec::from_iter(former.map(|old| old.name.clone()));

        self.change_owners_in(asset, |owners| match video {
            Some(video) => {
                for (_, videos) in owners.0.iter_mut().filter(|(name, _)| former.contains(name)) {
                    videos.remove(&video);
                }
                owners.0.insert(track.name.clone(), [video].into());
            }
            // A video asks for a transcript before that is made.
            None if Transcript::is_named(&track.name) => {}
            None => drop(owners.0.remove(&track.name)),
        })
    }

    pub(super) fn track_owner_set(
        &mut self,
        video: VideoId,
        track: &str,
        is_owner: bool,
    ) -> ApplyResult {
        let id = self.require_video(video)?.asset;
        let asset = self.require_changeable_asset(id)?;
        if !is_track_name(track) || (is_owner && !Transcript::is_named(track)) {
            return reject(Reason::InvalidTrackName);
        }

        let is_stored = asset.track(track).is_some();
        self.change_track_owners(id, |owners| {
            if !is_stored && is_owner {
                owners.0.entry(track.to_owned()).or_default();
            }
            if let Some(videos) = owners.0.get_mut(track) {
                if is_owner {
                    videos.insert(video)
                } else {
                    videos.remove(&video)
                };
            }
        })?;

        // Gateways keep their playlists until the version changes.
        if is_stored {
            let mut asset = self.require_live_asset(id)?;
            self.check_finished(&asset)?;
            let version = asset.highest_version.next();
            self.raise_version(&mut asset, version)?;
            self.txn.put::<Assets>(&id, &asset);
            self.txn.put::<Cleanup>(&id, &CleanupCursor::default());
        }
        self.remove_ownerless_tracks(id)?;
        Ok(Response::Done)
    }

    /// Removes the added tracks that no video has any more. Those of an unfinished asset go when its upload ends.
    pub(super) fn remove_ownerless_tracks(&mut self, id: AssetId) -> Result<(), ApplyError> {
        let Some(asset) = self.view().asset(id)?.filter(AssetRecord::is_finished) else {
            return Ok(());
        };
        let owners = asset.track_owners.clone().unwrap_or_default();

        let is_ownerless = |track: &&Track| {
            track.kind != TrackKind::Hidden
                && owners.0.get(&track.name).is_some_and(BTreeSet::is_empty)
        };
        let ownerless = Vec::from_iter(
            asset.tracks.iter().filter(is_ownerless).map(|track| track.name.clone()),
        );
        if ownerless.is_empty() {
            return Ok(());
        }

        // A pending version has the tracks of this one. Its job starts over.
        self.drop_pending(asset)?;
        for name in ownerless {
            self.track_remove(id, &name)?;
        }
        Ok(())
    }
}
