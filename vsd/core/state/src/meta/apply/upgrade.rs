//! Raises the command version of the cluster, and keeps commands out of the log that a node cannot
//! apply.

use vs_core::{
    feature::Feature,
    limit::{FIRST_HELD_VERSION, PAGE_ITEMS_MAX},
};

use super::context::{ApplyContext, ApplyError, ApplyResult, reject};
use crate::meta::{
    command::Command,
    kv::{KvStore, TableError},
    table::{
        journal,
        nodes::{self, NodeSpec},
        rejection::{Reason, Rejection},
        response::Response,
        upgrade::{COMMAND_VERSION, Upgrade, UpgradeRecord},
        videos,
    },
    view::View,
};

/// Why a command must not be proposed yet: a node that cannot decode an entry stops following the
/// log.
///
/// # Errors
/// When the tables cannot be read.
pub fn blocked_by_old_node(
    tables: &dyn KvStore,
    command: &Command,
) -> Result<Option<Rejection>, TableError> {
    let needed = command.version();

    // A node that has lost its log cannot announce its upgrade, and never reads that log again.
    let is_replaced =
        |node| matches!(command, Command::NodeRejoin { previous, .. } if *previous == node);
    let mut readers =
        nodes::all(tables)?.into_iter().filter(|node| !node.removed && !is_replaced(node.id));
    let older = readers.find(|node| node.spec.command_version() < needed);

    let has = View::new(tables).upgrade()?.version;
    let is_held =
        needed >= FIRST_HELD_VERSION && has < needed && !matches!(command, Command::Upgrade { .. });

    let reason = match older {
        Some(node) => Reason::NotUpgraded { node: node.id, needed },
        None if is_held => Reason::VersionNotRaised { has, needed },
        None => return Ok(None),
    };
    Ok(Some(reason.into()))
}

/// The next step towards this build's command version, if it need not wait for an operator. That is
/// so in a new cluster, and in one from before upgrades were held.
///
/// # Errors
/// When the tables cannot be read.
pub fn next_upgrade_step(tables: &dyn KvStore) -> Result<Option<Command>, TableError> {
    if can_go_back(tables)? { Ok(None) } else { possible_step(tables) }
}

/// The step that waits for an operator, because nodes cannot go back to the previous release after
/// it. `None` until all nodes can apply it.
///
/// # Errors
/// When the tables cannot be read.
pub fn held_upgrade_step(tables: &dyn KvStore) -> Result<Option<Command>, TableError> {
    if can_go_back(tables)? { possible_step(tables) } else { Ok(None) }
}

fn can_go_back(tables: &dyn KvStore) -> Result<bool, TableError> {
    Ok(View::new(tables).upgrade()?.can_go_back())
}

/// The command that continues the upgrade, unless it is done or an older node prevents it.
fn possible_step(tables: &dyn KvStore) -> Result<Option<Command>, TableError> {
    let record = View::new(tables).upgrade()?;
    let step = Command::Upgrade { version: COMMAND_VERSION };
    let is_done = record.version >= COMMAND_VERSION && record.has_age_index();
    Ok((!is_done && blocked_by_old_node(tables, &step)?.is_none()).then_some(step))
}

impl ApplyContext<'_, '_> {
    pub(crate) fn upgrade(&mut self, version: u32) -> ApplyResult {
        // An older node may have joined since this was proposed.
        if let Some(rejection) = blocked_by_old_node(self.txn, &Command::Upgrade { version })? {
            return Err(ApplyError::Rejected(rejection));
        }

        let before = self.view().upgrade()?;
        let mut record =
            UpgradeRecord { version: version.max(before.version), indexed_until: None, ..before };
        if record.supports(Feature::DailyViews) {
            record.daily_views_since.get_or_insert(self.now);
        }

        // Each command indexes one page of the existing videos. After a full page there may be
        // more.
        if record.supports(Feature::AgeIndex) && !before.has_age_index() {
            let page = self.view().videos(before.indexed_until, PAGE_ITEMS_MAX)?;
            for video in &page {
                videos::add_to_v4_indexes(self.txn, video);
            }
            record.indexed_until = page.get(PAGE_ITEMS_MAX as usize - 1).map(|last| last.id);
        }

        // The cluster may have had a stream before it was recovered from an older snapshot.
        let incarnation = self.view().cluster()?.map_or(0, |cluster| cluster.incarnation);
        if record.supports(Feature::Events) && !before.supports(Feature::Events) && incarnation > 0
        {
            journal::append_recovery(self.txn, incarnation, self.now, self.wall_ms)?;
        }

        self.txn.put::<Upgrade>(&(), &record);
        Ok(Response::Done)
    }

    /// Rejects a node that cannot apply what the log may hold.
    pub(crate) fn check_build(&self, spec: &NodeSpec) -> Result<(), ApplyError> {
        let has = spec.command_version();
        let needed = self.view().upgrade()?.version;
        if has < needed { reject(Reason::BuildTooOld { has, needed }) } else { Ok(()) }
    }
}
