//! Versions: the same content is written by another scheme or layout, and replaces the current version in one step.

use vs_core::{
    id::{AssetId, Epoch, Version},
    layout::Scheme,
    limit::SLOT_NODES_MAX,
    manifest::Track,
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
        asset.pending = Some(PendingVersion { version, scheme, epoch, lease: None });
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
        if asset.version == version && asset.tracks == tracks {
            return Ok(Response::Done);
        }
        let Some(pending) =
            asset.pending.filter(|pending| pending.version == version && pending.lease.is_none())
        else {
            return reject(Reason::VersionNotPending { asset: id, version });
        };
        self.check_same_content(&asset, pending, tracks)?;
        // the pending version's reference to its epoch becomes the asset's
        layouts::drop_epoch_ref(self.txn, asset.placement_epoch)?;
        let (has_new_scheme, was_damaged) = (asset.scheme != pending.scheme, asset.damaged);
        asset.pending = None;
        (asset.version, asset.scheme, asset.placement_epoch) =
            (version, pending.scheme, pending.epoch);
        asset.tracks = tracks.to_vec();
        asset.damaged = false;
        asset.clear_misplaced();
        self.txn.put::<Assets>(&id, &asset);
        self.txn.put::<Cleanup>(&id, &CleanupCursor::default());
        if has_new_scheme {
            self.event(EventKind::SchemeChanged { asset: id, scheme: asset.scheme })?;
        }
        if was_damaged {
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

    /// Stores an asset without its pending version.
    pub(crate) fn drop_pending(&mut self, mut asset: AssetRecord) -> Result<(), ApplyError> {
        let dropped = asset.pending.take();
        self.txn.put::<Assets>(&asset.id, &asset);
        if let Some(pending) = dropped {
            let job = pending
                .lease
                .and_then(|lease| lease.job)
                .map_or(Ok(None), |job| self.view().job(job))?;
            if let Some(job) = job.filter(|job| job.state == JobState::Running) {
                self.put_job(JobRecord { state: JobState::Waiting, ..job })?;
            }
            layouts::drop_epoch_ref(self.txn, pending.epoch)?;
            self.txn.put::<Cleanup>(&asset.id, &CleanupCursor::default());
            layouts::prune_unused(self.txn)?;
        }
        Ok(())
    }

    /// Refuses tracks whose content differs from the current version.
    fn check_same_content(
        &self,
        asset: &AssetRecord,
        pending: PendingVersion,
        tracks: &[Track],
    ) -> Result<(), ApplyError> {
        if tracks.len() != asset.tracks.len() {
            return reject(Reason::TrackCount { asset: asset.id, tracks: asset.tracks.len() });
        }
        for (old, new) in asset.tracks.iter().zip(tracks) {
            let kept = Track {
                ballot: old.ballot,
                parts: old.parts.clone(),
                parity_bytes: old.parity_bytes,
                ..new.clone()
            };
            let plays = self.check_track(asset, pending.version, pending.scheme, new)?;
            if kept != *old || plays != self.track_content_hash(asset, old)? {
                return reject(Reason::TrackChanged { track: new.name.clone() });
            }
        }
        Ok(())
    }
}

fn check_scheme(scheme: Scheme) -> Result<(), ApplyError> {
    match scheme {
        Scheme::Replicate(1..) if scheme.width() <= SLOT_NODES_MAX => Ok(()),
        Scheme::ERASURE_CODED => Ok(()),
        _ => reject(Reason::UnsupportedScheme { scheme }),
    }
}
