//! Records what reads have found out about the chunks of an asset: in its tier, and on the nodes.

use vs_core::{
    id::{AssetId, Version},
    limit::PAGE_ITEMS_MAX,
    manifest::{ObjectId, Track},
};

use super::context::{ApplyContext, ApplyError, ApplyResult, check_count};
use crate::meta::{
    replay_rules::Rule,
    table::{
        AssetRecord, EventKind, Response, Subject,
        assets::Assets,
        tiers::{LossCause, ObjectHistory},
    },
};

impl ApplyContext<'_, '_> {
    /// Records the result of checking an asset's objects in a tier. Only repair clears the damage
    /// flag, since chunks on nodes may be lost too.
    pub(super) fn objects_checked(
        &mut self,
        id: AssetId,
        version: Version,
        lost: Option<ObjectId>,
        cause: Option<LossCause>,
    ) -> Result<(), ApplyError> {
        let mut asset = self.require_current_version(id, version)?;
        if lost.is_some() && !asset.damaged {
            asset.damaged = true;
            self.event(EventKind::AssetDamaged { asset: id, damaged: true })?;
        }

        asset.lost_object = lost;
        asset.objects.loss_cause = cause;
        asset.objects.failed_read = None;
        self.txn.put::<Assets>(&id, &asset);
        Ok(())
    }

    pub(super) fn read_failed(
        &mut self,
        id: AssetId,
        version: Version,
        object: ObjectId,
    ) -> Result<(), ApplyError> {
        let mut asset = self.require_current_version(id, version)?;
        asset.objects.failed_read = Some(object);
        self.txn.put::<Assets>(&id, &asset);
        Ok(())
    }

    pub(super) fn objects_verified(
        &mut self,
        id: AssetId,
        version: Version,
    ) -> Result<(), ApplyError> {
        let mut asset = self.require_current_version(id, version)?;
        asset.lost_object = None;
        asset.objects = ObjectHistory {
            written_index: asset.objects.written_index,
            verified_ms: Some(self.wall_ms),
            failed_read: None,
            loss_cause: None,
        };
        self.txn.put::<Assets>(&id, &asset);
        Ok(())
    }

    /// The history of an asset's objects, once these tracks have taken the place of its own.
    pub(super) fn objects_after_move(
        &self,
        asset: &AssetRecord,
        tracks: &[Track],
    ) -> Result<ObjectHistory, ApplyError> {
        let tier = tracks.iter().find_map(Track::tier);
        if tier.is_none() || !self.view().follows(Rule::Recovery)? {
            return Ok(ObjectHistory::default());
        }

        // A move reads back what it writes. The objects of tracks that stay in their tier are not
        // read again.
        let history = if asset.tier() == tier {
            asset.objects.clone()
        } else {
            ObjectHistory { verified_ms: Some(self.wall_ms), ..ObjectHistory::default() }
        };
        Ok(ObjectHistory { written_index: self.index, ..history })
    }

    /// Assets that are no longer live are ignored.
    pub(super) fn assets_unreadable(
        &mut self,
        ids: &[AssetId],
        is_unreadable: bool,
    ) -> ApplyResult {
        check_count(Subject::Videos, ids.len(), PAGE_ITEMS_MAX as usize)?;
        for id in ids {
            if let Some(asset) = self.live_asset(Some(*id))? {
                self.txn.put::<Assets>(id, &AssetRecord { is_unreadable, ..asset });
            }
        }
        Ok(Response::Done)
    }
}
