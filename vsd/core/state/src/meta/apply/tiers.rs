//! Adds, changes and removes tiers, and records what the leader finds in them.
//!
//! Invariant: no track and no pending version is in a tier that was removed.

use vs_core::{
    bucket::BucketSpec,
    event_type::EventType,
    id::{AssetId, TierId},
    layout::Scheme,
};

use super::{
    context::{ApplyContext, ApplyError, ApplyResult, check_count, check_text, reject},
    sinks::is_plain_name,
};
use crate::meta::{
    command::tier::TierCommand,
    replay_rules::Rule,
    table::{
        AssetRecord, Reason, Redundancy, Response, Subject,
        accounts::NAME_CHARS_MAX,
        assets::Assets,
        counters::{self, Counter},
        sinks::{AUTHORITIES_CHARS_MAX, DETAIL_CHARS_MAX},
        tiers::{
            BucketAccess, SealedKey, TIERS_MAX, TierAssignment, TierError, TierRecord, TierScrub,
            TierSnapshots, Tiers,
        },
    },
};

impl ApplyContext<'_, '_> {
    pub(super) fn tier_command(&mut self, command: &TierCommand) -> ApplyResult {
        use TierCommand::*;

        self.require_rule(Rule::Tiers)?;
        if let Trouble { term, .. } | Assign { term, .. } | BackupEnded { term, .. } = command {
            self.check_term(*term)?;
        }

        match command {
            Add { name, access, claim, is_default } => {
                self.tier_add(name, access, *claim, *is_default)?
            }
            Set { tier, access, becomes_default } => {
                self.tier_set(*tier, access, *becomes_default)?
            }
            Claim { tier, claim } => self.change_tier(*tier, |tier| tier.claim = Some(*claim))?,
            Remove { tier } => self.tier_remove(*tier)?,
            Trouble { tier, trouble, .. } => self.set_tier_error(*tier, trouble.clone())?,
            Assign { assets, tier, .. } => self.tier_assign(assets, *tier)?,
            VersionBegin { asset, tier, epoch, term } => {
                self.change_tier(*tier, |tier| tier.moves_begun += 1)?;
                return self.version_begin(*asset, Scheme::REPLICATED, Some(*tier), *epoch, *term);
            }
            ObjectsChecked { asset, version, lost } => {
                self.objects_checked(*asset, *version, *lost, None)?
            }
            ObjectLost { asset, version, object, cause } => {
                self.objects_checked(*asset, *version, Some(*object), Some(cause.clone()))?
            }
            ReadFailed { asset, version, object } => self.read_failed(*asset, *version, *object)?,
            ObjectsVerified { asset, version } => self.objects_verified(*asset, *version)?,
            KeepsVersions { tier, keeps_versions } => {
                self.change_tier(*tier, |tier| tier.keeps_versions = *keeps_versions)?
            }
            ScrubBegin { tier } => self.scrub_begin(*tier)?,
            ScrubStop { tier } => self.change_tier(*tier, |tier| {
                tier.scrub.done_until = None;
                tier.scrub_failure = None;
            })?,
            ScrubPause { tier, is_paused } => {
                self.change_tier(*tier, |tier| tier.scrub.is_paused = *is_paused)?
            }
            ScrubProgressed { tier, pass, done_until } => {
                self.scrub_progressed(*tier, *pass, *done_until)?
            }
            ScrubFailed { tier, failure } => self.change_tier(*tier, |tier| {
                tier.scrub_failure = tier.scrub.done_until.map(|_| shortened(failure));
            })?,
            SnapshotRequest { tier, key } => self.snapshot_request(*tier, key.as_ref())?,
            SnapshotWritten { tier, snapshot } => self.change_tier(*tier, |tier| {
                tier.snapshots.last = Some(*snapshot);
                tier.snapshots.failure = None;
            })?,
            SnapshotFailed { tier, failure } => {
                self.change_tier(*tier, |tier| tier.snapshots.failure = Some(shortened(failure)))?
            }
            BackupSchedule { schedule } => self.backup_schedule(schedule.as_ref())?,
            BackupEnded { failure, .. } => self.backup_ended(failure.as_deref())?,
            BackupTargetSet { name, schedule } => self.backup_target_set(name, schedule)?,
            BackupTargetRemove { name } => self.backup_target_remove(name)?,
            BackupTargetEnded { name, failure } => {
                self.backup_target_ended(name, failure.as_deref())?
            }
        }
        Ok(Response::Done)
    }

    fn tier_add(
        &mut self,
        name: &str,
        access: &BucketAccess,
        claim: u64,
        is_default: bool,
    ) -> Result<(), ApplyError> {
        let others = self.view().tiers()?;
        if !is_plain_name(name) {
            return reject(Reason::InvalidTierName { limit: NAME_CHARS_MAX });
        }
        if others.iter().any(|other| other.name == name) {
            return reject(Reason::TierExists { name: name.to_owned() });
        }
        check_count(Subject::Tiers, others.len() + 1, TIERS_MAX)?;
        self.check_new_bucket(&access.spec)?;

        let id =
            TierId(counters::allocate(self.txn, Counter::Tier)?.try_into().unwrap_or(u32::MAX));
        let tier = TierRecord {
            id,
            name: name.to_owned(),
            access: access.clone(),
            is_default: others.is_empty(),
            claim: Some(claim),
            was_recovered: false,
            trouble: None,
            moves_begun: 0,
            scrub: TierScrub { began_at: self.now, ..TierScrub::default() },
            scrub_failure: None,
            keeps_versions: false,
            snapshots: TierSnapshots::default(),
        };
        self.txn.put::<Tiers>(&id.0, &tier);
        if is_default { self.make_default(id) } else { Ok(()) }
    }

    fn tier_set(
        &mut self,
        id: TierId,
        access: &BucketAccess,
        becomes_default: bool,
    ) -> Result<(), ApplyError> {
        check_text(Subject::Authorities, &access.spec.authorities_pem, AUTHORITIES_CHARS_MAX)?;
        self.change_tier(id, |tier| tier.access = access.clone())?;
        if becomes_default { self.make_default(id) } else { Ok(()) }
    }

    fn make_default(&mut self, id: TierId) -> Result<(), ApplyError> {
        for tier in self.view().tiers()? {
            self.change_tier(tier.id, |tier| tier.is_default = tier.id == id)?;
        }
        Ok(())
    }

    pub(super) fn check_new_bucket(&self, spec: &BucketSpec) -> Result<(), ApplyError> {
        check_text(Subject::Authorities, &spec.authorities_pem, AUTHORITIES_CHARS_MAX)?;
        match self.view().buckets()?.iter().find(|used| used.spec.overlaps(spec)) {
            Some(used) => reject(Reason::PrefixInUse { place: used.spec.place.to_string() }),
            None => Ok(()),
        }
    }

    /// Assets that only wait for the tier stay where they are.
    fn tier_remove(&mut self, id: TierId) -> Result<(), ApplyError> {
        let TierRecord { name, is_default, .. } = self.require_tier(id)?;
        let mut videos = 0;
        let mut waiting = Vec::new();
        self.view().for_each::<Assets>(|asset| {
            let is_assigned = asset.assignment.is_some_and(|assignment| assignment.tier == id);
            if asset.uses_tier(id) {
                videos += 1;
            } else if is_assigned || asset.redundancy == Redundancy::Tier(id) {
                waiting.push(asset.id);
            }
            Ok(())
        })?;
        if videos > 0 {
            return reject(Reason::TierInUse { name, videos });
        }

        for id in waiting {
            let Some(asset) = self.view().asset(id)? else { continue };
            let redundancy = asset.tier().map_or(Redundancy::Auto, Redundancy::Tier);
            self.txn.put::<Assets>(&id, &AssetRecord { redundancy, assignment: None, ..asset });
        }
        self.txn.delete::<Tiers>(&id.0);

        if is_default && let Some(first) = self.view().tiers()?.first() {
            self.make_default(first.id)?;
        }
        Ok(())
    }

    fn set_tier_error(&mut self, id: TierId, trouble: Option<TierError>) -> Result<(), ApplyError> {
        let TierRecord { name, trouble: before, .. } = self.require_tier(id)?;
        match (before, &trouble) {
            (None, Some(now)) => {
                self.announce(EventType::TierDown, format!("{name}: {}", now.cause))?
            }
            (Some(_), None) => self.announce(EventType::TierUp, name)?,
            _ => {}
        }
        self.change_tier(id, |tier| tier.trouble = trouble)
    }

    /// A choice that somebody has made meanwhile wins.
    fn tier_assign(&mut self, assets: &[AssetId], tier: Option<TierId>) -> Result<(), ApplyError> {
        if let Some(tier) = tier {
            self.require_tier(tier)?;
        }

        let assignment = tier.map(|tier| TierAssignment { tier, at_ms: self.wall_ms });
        for id in assets {
            let asset = self.live_asset(Some(*id))?;
            if let Some(asset) = asset.filter(|asset| asset.redundancy == Redundancy::Auto) {
                self.txn.put::<Assets>(id, &AssetRecord { assignment, ..asset });
            }
        }
        Ok(())
    }

    fn scrub_begin(&mut self, id: TierId) -> Result<(), ApplyError> {
        let now = self.now;
        self.change_tier(id, |TierRecord { scrub, .. }| {
            scrub.pass += 1;
            scrub.began_at = now;
            scrub.done_until = Some(AssetId::default());
        })
    }

    fn scrub_progressed(
        &mut self,
        id: TierId,
        pass: u64,
        done_until: Option<AssetId>,
    ) -> Result<(), ApplyError> {
        let ended_ms = done_until.is_none().then_some(self.wall_ms);
        self.change_tier(id, |TierRecord { scrub, scrub_failure, .. }| {
            if scrub.pass == pass && scrub.done_until.is_some() {
                scrub.done_until = done_until;
                scrub.ended_ms = ended_ms.or(scrub.ended_ms);
                *scrub_failure = None;
            }
        })
    }

    fn snapshot_request(&mut self, id: TierId, key: Option<&SealedKey>) -> Result<(), ApplyError> {
        let index = self.index;
        self.change_tier(id, |TierRecord { snapshots, .. }| {
            snapshots.key = key.cloned().or(snapshots.key.take());
            snapshots.requested_index = index;
            snapshots.failure = None;
        })
    }

    fn change_tier(
        &mut self,
        id: TierId,
        change: impl FnOnce(&mut TierRecord),
    ) -> Result<(), ApplyError> {
        let mut tier = self.require_tier(id)?;
        change(&mut tier);
        self.txn.put::<Tiers>(&id.0, &tier);
        Ok(())
    }

    pub(super) fn require_tier(&self, id: TierId) -> Result<TierRecord, ApplyError> {
        self.view().tier(id)?.map_or_else(|| reject(Reason::TierRemoved), Ok)
    }
}

fn shortened(failure: &str) -> String {
    failure.chars().take(DETAIL_CHARS_MAX).collect()
}
