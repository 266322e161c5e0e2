//! Versions: the same content is written by another scheme or layout, or with a derived original,
//! and replaces the current version in one step.

use vs_core::{
    id::{AssetId, Epoch, TierId, Version},
    layout::Scheme,
    limit::SLOT_NODES_MAX,
    manifest::{REST_TRACK, Track, TrackKind},
};

use super::context::{ApplyContext, ApplyError, ApplyResult, reject};
use crate::meta::table::{
    assets::{AssetRecord, Assets, Cleanup, CleanupCursor, PendingVersion},
    clock::LeaderTerm,
    events::EventKind,
    jobs::{JobRecord, JobState},
    layouts,
    rejection::Reason,
    response::Response,
};

impl ApplyContext<'_, '_> {
    pub(crate) fn version_begin(
        &mut self,
        id: AssetId,
        scheme: Scheme,
        tier: Option<TierId>,
        epoch: Epoch,
        term: LeaderTerm,
    ) -> ApplyResult {
        self.check_term(term)?;
        check_scheme(scheme)?;
        let mut asset = self.require_live_asset(id)?;
        self.check_finished(&asset)?;
        if self.now < asset.no_migration_until {
            return reject(Reason::MigrationOnHold { asset: id });
        }

        let room = self.check_target_layout(&asset, scheme, epoch)?.width();
        if scheme.is_erasure_coded() && room < scheme.width() {
            return reject(Reason::TooFewNodes {
                scheme,
                needed: scheme.width(),
                epoch,
                nodes: room,
            });
        }

        let version = asset.highest_version.next();
        asset.highest_version = version;
        asset.pending = Some(PendingVersion { version, scheme, epoch, lease: None, tier });
        layouts::add_epoch_ref(self.txn, epoch)?;
        self.txn.put::<Assets>(&id, &asset);
        Ok(Response::Pending { asset: id, version, ballot: asset.ballot, scheme, epoch })
    }

    pub(crate) fn version_commit(
        &mut self,
        id: AssetId,
        version: Version,
        tracks: &[Track],
        term: LeaderTerm,
    ) -> ApplyResult {
        self.check_term(term)?;
        let mut asset = self.require_live_asset(id)?;

        // A retry finds its version already current.
        if asset.version == version && asset.tracks == tracks {
            return Ok(Response::Done);
        }
        let Some(pending) =
            asset.pending.filter(|pending| pending.version == version && pending.lease.is_none())
        else {
            return reject(Reason::VersionNotPending { asset: id, version });
        };
        let shrinks = asset.derived_original().is_none() && tracks.iter().any(Track::is_derived);
        self.check_same_content(&asset, pending, tracks, shrinks)?;
        self.check_rebuild_inputs(id, version, tracks)?;
        let right_tier = |track: &Track| if track.is_draft() { None } else { pending.tier };
        if let Some(stray) =
            tracks.iter().find(|track| !track.is_derived() && track.tier() != right_tier(track))
        {
            return reject(Reason::TrackTier { track: stray.name.clone() });
        }

        // The objects of tracks that stay in their tier were not read again.
        if asset.tier() != pending.tier {
            asset.lost_object = None;
        }
        asset.objects = self.objects_after_move(&asset, tracks)?;
        if asset.tier().or(pending.tier).is_some() {
            self.note_snapshots_outdated()?;
        }

        // The pending version's reference to its epoch becomes the asset's, so only the old one is
        // dropped.
        layouts::drop_epoch_ref(self.txn, asset.placement_epoch)?;
        let has_new_scheme = asset.scheme != pending.scheme;
        let was_damaged = asset.damaged;
        asset.pending = None;
        asset.version = version;
        asset.scheme = pending.scheme;
        asset.placement_epoch = pending.epoch;
        asset.tracks = tracks.to_vec();
        asset.damaged = asset.lost_object.is_some();
        asset.clear_misplaced();
        self.txn.put::<Assets>(&id, &asset);
        self.txn.put::<Cleanup>(&id, &CleanupCursor::default());

        if has_new_scheme {
            self.event(EventKind::SchemeChanged { asset: id, scheme: asset.scheme })?;
        }
        if shrinks {
            self.note_shrunk(id)?;
        }
        if was_damaged && !asset.damaged {
            self.event(EventKind::AssetDamaged { asset: id, damaged: false })?;
        }
        layouts::prune_unused(self.txn)?;
        Ok(Response::Done)
    }

    pub(crate) fn version_abort(
        &mut self,
        id: AssetId,
        version: Version,
        term: LeaderTerm,
    ) -> ApplyResult {
        self.check_term(term)?;
        let asset = self.require_live_asset(id)?;
        if version > asset.highest_version || version == asset.version {
            return reject(Reason::VersionNotPending { asset: id, version });
        }
        if asset.pending.is_some_and(|pending| pending.version == version) {
            self.drop_pending(asset)?;
        }
        Ok(Response::Done)
    }

    /// Stores an asset without its pending version. A job that was writing that version waits
    /// again.
    pub(crate) fn drop_pending(&mut self, mut asset: AssetRecord) -> Result<(), ApplyError> {
        let dropped = asset.pending.take();
        self.txn.put::<Assets>(&asset.id, &asset);
        let Some(pending) = dropped else { return Ok(()) };

        let job = match pending.lease.and_then(|lease| lease.job) {
            Some(job) => self.view().job(job)?,
            None => None,
        };
        if let Some(job) = job.filter(|job| job.state == JobState::Running) {
            self.put_job(JobRecord { state: JobState::Waiting, ..job })?;
        }

        layouts::drop_epoch_ref(self.txn, pending.epoch)?;
        self.txn.put::<Cleanup>(&asset.id, &CleanupCursor::default());
        layouts::prune_unused(self.txn)?;
        Ok(())
    }

    /// Refuses tracks whose content differs from the current version. If the asset `shrinks`, its
    /// original names sources, and the track `rest` is added.
    fn check_same_content(
        &self,
        asset: &AssetRecord,
        pending: PendingVersion,
        tracks: &[Track],
        shrinks: bool,
    ) -> Result<(), ApplyError> {
        if tracks.len() != asset.tracks.len() + usize::from(shrinks) {
            return reject(Reason::TrackCount { asset: asset.id, tracks: asset.tracks.len() });
        }

        for (old, new) in asset.tracks.iter().zip(tracks) {
            // Only these fields may differ between the versions.
            let becomes_derived = shrinks && old.kind == TrackKind::Original;
            let kept = Track {
                ballot: old.ballot,
                parts: old.parts.clone(),
                parity_bytes: old.parity_bytes,
                tiered: old.tiered,
                sources: if becomes_derived { Vec::new() } else { new.sources.clone() },
                ..new.clone()
            };
            let content_hash = self.check_track(asset, pending.version, pending.scheme, new)?;
            if kept != *old || content_hash != self.track_content_hash(asset, old)? {
                return reject(Reason::TrackChanged { track: new.name.clone() });
            }
        }

        for added in &tracks[asset.tracks.len()..] {
            if added.name != REST_TRACK || added.is_derived() {
                return reject(Reason::TrackChanged { track: added.name.clone() });
            }
            self.check_track(asset, pending.version, pending.scheme, added)?;
        }
        Ok(())
    }
}

pub(super) fn check_scheme(scheme: Scheme) -> Result<(), ApplyError> {
    match scheme {
        Scheme::Replicate(1..) if scheme.width() <= SLOT_NODES_MAX => Ok(()),
        _ if Scheme::ERASURE_SCHEMES.contains(&scheme) => Ok(()),
        _ => reject(Reason::UnsupportedScheme { scheme }),
    }
}
