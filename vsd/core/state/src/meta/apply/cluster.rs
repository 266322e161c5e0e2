//! The cluster itself: bootstrap, cluster time, the current layout and settings.

use vs_core::{
    id::{ClusterId, Epoch, NodeId},
    layout::{DesiredState, Layout, LayoutNode},
    limit::SLOTS,
};

use super::{
    context::{ApplyContext, ApplyError, ApplyResult, reject},
    nodes::{check_dirs, check_node},
};
use crate::meta::{
    replay_rules::Rule,
    table::{
        clock::{Clocks, LeaderTerm},
        cluster::{Cluster, ClusterRecord},
        dirs::DirSpec,
        events::EventKind,
        layouts,
        nodes::{NodeSpec, Role},
        rejection::Reason,
        response::Response,
        settings::{SettingName, Settings},
    },
};

impl ApplyContext<'_, '_> {
    /// Creates the cluster with its first node. If the cluster exists, this only updates that node.
    pub(crate) fn bootstrap(
        &mut self,
        cluster: ClusterId,
        spec: &NodeSpec,
        dirs: &[DirSpec],
    ) -> ApplyResult {
        check_node(spec)?;
        check_dirs(dirs)?;

        if let Some(existing) = self.view().cluster()? {
            if existing.id != cluster {
                return reject(Reason::OtherCluster { cluster: existing.id });
            }
            return self.node_update(NodeId(1), spec, dirs);
        }

        let created_ms = self.wall_ms;
        let record = ClusterRecord {
            id: cluster,
            incarnation: 0,
            created_ms,
            moves_stopped_until: Epoch::default(),
            recovered_ms: None,
        };
        self.txn.put::<Cluster>(&(), &record);
        self.event(EventKind::ClusterCreated)?;

        let node = self.register(spec, None)?;
        let id = node.id;
        let first = LayoutNode {
            id,
            zone: node.zone().to_owned(),
            weight_milli: node.weight_milli(),
            desired_state: DesiredState::In,
        };
        layouts::set_current(self.txn, &Layout::single(first))?;

        let dirs = self.update_dirs(id, dirs)?;
        Ok(Response::Node { node: id, dirs })
    }

    pub(crate) fn tick(&mut self, term: LeaderTerm, elapsed_ms: u64) -> ApplyResult {
        let before = self.view().clock()?;
        let clock = if self.view().follows(Rule::LongTicks)? {
            before.after_long_tick(term, elapsed_ms, self.wall_ms)
        } else {
            before.after_tick(term, elapsed_ms)
        };

        self.txn.put::<Clocks>(&(), &clock);
        Ok(Response::Ticked { now_ms: clock.now.0 })
    }

    pub(crate) fn layout_set(&mut self, layout: &Layout) -> ApplyResult {
        if self.view().current_layout()?.as_ref() != Some(layout) {
            self.commit_layout(layout)?;
        }
        Ok(Response::Done)
    }

    /// Makes a layout the current one, and removes the layouts of epochs that are no longer in use.
    pub(crate) fn commit_layout(&mut self, layout: &Layout) -> Result<(), ApplyError> {
        self.check_layout(layout)?;
        self.note_layout_width()?;
        layouts::set_current(self.txn, layout)?;
        self.event(EventKind::LayoutSet { epoch: layout.epoch })?;
        Ok(layouts::prune_unused(self.txn)?)
    }

    /// Rejects a layout that is not of the next epoch, is malformed, or lists a node that cannot
    /// store chunks.
    fn check_layout(&self, layout: &Layout) -> Result<(), ApplyError> {
        let next = layouts::next_epoch(self.txn)?;
        if layout.epoch != next {
            return reject(Reason::EpochOutOfOrder { epoch: layout.epoch, next });
        }

        if layout.check().is_err() {
            return reject(Reason::InvalidLayout);
        }
        let slots = self.view().current_layout()?.map_or(SLOTS, |current| current.slots().len());
        if layout.slots().len() != slots || layout.nodes.is_empty() {
            return reject(Reason::LayoutSize { slots });
        }

        for (at, listed) in layout.nodes.iter().enumerate() {
            let node = self.require_registered_node(listed.id)?;
            if !node.has_role(Role::Storage) {
                return reject(Reason::NoStorageRole { node: node.id });
            }
            if layout.nodes[..at].iter().any(|other| other.id == node.id) {
                return reject(Reason::LayoutRepeatsNode { node: node.id });
            }
        }
        Ok(())
    }

    pub(crate) fn setting_set(&mut self, name: SettingName, value: u64) -> ApplyResult {
        let (min, max) = name.range();
        if !(min..=max).contains(&value) {
            return reject(Reason::SettingOutOfRange { name, min, max });
        }

        if self.view().setting(name)? != value {
            self.event(EventKind::SettingChanged { name, value })?;
        }
        self.txn.put::<Settings>(&name.as_str().to_owned(), &value);
        Ok(Response::Setting { value })
    }

    pub(crate) fn setting_reset(&mut self, name: SettingName) -> ApplyResult {
        let value = self.view().default_of(name)?;
        if self.view().setting(name)? != value {
            self.event(EventKind::SettingChanged { name, value })?;
        }
        self.txn.delete::<Settings>(&name.as_str().to_owned());
        Ok(Response::Setting { value })
    }
}
