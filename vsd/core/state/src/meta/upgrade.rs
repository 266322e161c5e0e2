//! When the command version of the cluster may rise, and which commands have to wait for that.
//!
//! A node that cannot decode an entry stops following the log. So the commands of a new version are proposed only after
//! the version has risen, and it rises only when every node that is up runs this build.

use std::collections::BTreeSet;

use vs_core::{
    id::NodeId,
    version::{COMMAND_VERSION, PREVIOUS_VERSION},
};

use super::{
    command::Command,
    table::rejection::{Reason, Rejection},
    view::{Read, View},
};

/// What a cluster has to do next to reach this build's command version.
#[derive(Clone, Debug, PartialEq)]
pub enum UpgradeStep {
    Done,
    /// These nodes have to be upgraded or removed first.
    WaitFor(BTreeSet<NodeId>),
    Propose(Box<Command>),
}

impl View<'_> {
    /// The members that announced an older command version than this build's at their last start.
    pub fn older_nodes(&self) -> Read<BTreeSet<NodeId>> {
        let members = self.all_nodes()?.into_iter().filter(|node| !node.removed);
        let older = members.filter(|node| node.spec.command_version() < COMMAND_VERSION);
        Ok(older.map(|node| node.id).collect())
    }

    /// The next step of an upgrade. It does not wait for older nodes among `skippable`, which must be down.
    pub fn upgrade_step(&self, skippable: &BTreeSet<NodeId>) -> Read<UpgradeStep> {
        let record = self.upgrade()?;
        let version = if record.needs_migration() {
            record.version.max(PREVIOUS_VERSION)
        } else if record.is_current() {
            return Ok(UpgradeStep::Done);
        } else {
            COMMAND_VERSION
        };

        let older = self.older_nodes()?;
        if !older.is_subset(skippable) {
            return Ok(UpgradeStep::WaitFor(&older - skippable));
        }
        Ok(UpgradeStep::Propose(Box::new(Command::VersionRaise { version, skipped: older })))
    }

    /// Why a command of this version must not be proposed yet, if that is so.
    pub fn refusal_of_version(&self, needed: u32) -> Read<Option<Rejection>> {
        if needed <= PREVIOUS_VERSION {
            return Ok(None);
        }
        let has = self.upgrade()?.version;
        Ok((has < needed).then(|| Reason::VersionNotRaised { has, needed }.into()))
    }
}
