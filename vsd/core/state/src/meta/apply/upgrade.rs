//! Raises the command version of the cluster, and keeps builds out that are older than it.

use std::collections::BTreeSet;

use vs_core::{
    id::{JobId, NodeId},
    limit::PAGE_ITEMS_MAX,
};

use super::context::{ApplyContext, ApplyError, ApplyResult, reject};
use crate::meta::table::erasure::ErasureRecord;
use crate::meta::{
    replay_rules::Rule,
    table::{
        counters::{self, Counter},
        jobs::{JobKind, JobNote, JobRecord, JobState},
        journal,
        nodes::{self, NodeSpec},
        rejection::Reason,
        response::Response,
        upgrade::{Upgrade, UpgradeRecord},
        videos,
    },
};

impl ApplyContext<'_, '_> {
    pub(crate) fn upgrade(&mut self, version: u32) -> ApplyResult {
        // The command itself came with version 4.
        self.check_nodes_apply(version.max(4), &BTreeSet::new())?;
        self.set_version(version)
    }

    pub(crate) fn version_raise(
        &mut self,
        version: u32,
        skipped: &BTreeSet<NodeId>,
    ) -> ApplyResult {
        self.check_nodes_apply(version, skipped)?;

        let has_stored_originals = !self.view().follows(Rule::DerivedOriginals)?
            && !self.view().assets(None, 1)?.is_empty();
        if has_stored_originals {
            self.open_paused_shrink_job()?;
        }
        self.set_version(version)
    }

    /// Rejects a version that a member does not apply. An older node may have joined since it was proposed.
    fn check_nodes_apply(&self, needed: u32, skipped: &BTreeSet<NodeId>) -> Result<(), ApplyError> {
        let older = nodes::all(self.txn)?.into_iter().find(|node| {
            !node.removed && !skipped.contains(&node.id) && node.spec.command_version() < needed
        });
        older.map_or(Ok(()), |node| reject(Reason::NotUpgraded { node: node.id, needed }))
    }

    /// Leaves it to an operator to begin shrinking, which deletes chunks that the snapshot from before the upgrade lists.
    fn open_paused_shrink_job(&mut self) -> Result<(), ApplyError> {
        // The limit of open jobs must not keep a library from opening.
        let id = JobId(counters::allocate(self.txn, Counter::Job)?);
        let job = JobRecord {
            id,
            began_ms: self.wall_ms,
            log: vec![(self.wall_ms, JobNote::Paused)],
            ..JobRecord::new(JobKind::Shrink, JobState::Paused, "")
        };
        self.put_job(job).map(drop)
    }

    /// Stores the version, and does one step of the migration to it.
    fn set_version(&mut self, version: u32) -> ApplyResult {
        let before = self.view().upgrade()?;
        let mut record =
            UpgradeRecord { version: version.max(before.version), indexed_until: None, ..before };
        if Rule::DailyViews.holds_in(&record) {
            record.daily_views_since.get_or_insert(self.now);
        }

        // Each command indexes one page of the existing videos. After a full page there may be
        // more.
        let had_age_index = Rule::AgeIndex.holds_in(&before) && before.indexed_until.is_none();
        if Rule::AgeIndex.holds_in(&record) && !had_age_index {
            let page = self.view().videos(before.indexed_until, PAGE_ITEMS_MAX)?;
            for video in &page {
                videos::add_to_v4_indexes(self.txn, video);
            }
            record.indexed_until = page.get(PAGE_ITEMS_MAX as usize - 1).map(|last| last.id);
        }

        // The cluster may have had a stream before it was recovered from an older snapshot.
        let incarnation = self.view().cluster()?.map_or(0, |cluster| cluster.incarnation);
        if Rule::Events.holds_in(&record) && !Rule::Events.holds_in(&before) && incarnation > 0 {
            journal::append_recovery(self.txn, incarnation, self.now, self.wall_ms)?;
        }

        if Rule::Stamps.holds_in(&record) && !Rule::Stamps.holds_in(&before) {
            self.begin_lineage()?;
        }

        self.txn.put::<Upgrade>(&(), &record);

        // Releases before the erasure rule have left the words of all that they purged.
        let is_later_raise = Rule::Erasure.holds_in(&before) && version > Rule::Erasure.since();
        if !is_later_raise
            && self.view().erasure()? == ErasureRecord::default()
            && !self.is_new_library()?
        {
            self.note_purge()?;
        }
        Ok(Response::Done)
    }

    /// Rejects a command that an old log had before its rule held.
    pub(super) fn require_rule(&self, rule: Rule) -> Result<(), ApplyError> {
        let has = self.view().upgrade()?.version;
        let needed = rule.since();
        if has < needed { reject(Reason::VersionNotRaised { has, needed }) } else { Ok(()) }
    }

    /// Rejects a node that cannot apply what the log may hold.
    pub(crate) fn check_build(&self, spec: &NodeSpec) -> Result<(), ApplyError> {
        let has = spec.command_version();
        let needed = self.view().upgrade()?.version;
        if has < needed { reject(Reason::BuildTooOld { has, needed }) } else { Ok(()) }
    }
}
