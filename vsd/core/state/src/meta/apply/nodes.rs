//! Nodes: how they join, change and are removed, and the chunk directories that they report.

use uuid::Uuid;
use vs_core::{
    id::{DirId, Epoch, JobId, NodeId},
    layout::{DesiredState, Layout},
    limit::WEIGHT_MILLI_MAX,
};

use super::context::{ApplyContext, ApplyError, ApplyResult, check_count, check_text, reject};
use crate::meta::table::{
    counters::{self, Counter},
    dirs::{DIRS_MAX, DirRecord, DirSpec, DirState, Dirs},
    events::EventKind,
    jobs::{JobKind, JobState},
    layouts,
    nodes::{
        self, GONE_NODES_KEPT, NODE_TEXT_CHARS_MAX, NODES_MAX, NodeRecord, NodeSpec, Nodes, Role,
    },
    notes::Notes,
    rejection::{Reason, Subject},
    renditions::Workers,
    response::Response,
    uploads::REASON_CHARS_MAX,
};

/// Longest path of a chunk directory, in characters.
const PATH_CHARS_MAX: usize = 4_096;

impl ApplyContext<'_, '_> {
    /// Replaces the node's list of directories: new ones get an id, absent ones become missing.
    pub(crate) fn update_dirs(
        &mut self,
        node: NodeId,
        specs: &[DirSpec],
    ) -> Result<Vec<DirId>, ApplyError> {
        let known = self.view().dirs_of(node)?;
        for absent in known.iter().filter(|dir| specs.iter().all(|spec| spec.key != dir.key)) {
            if absent.state != DirState::Missing {
                let fault = absent.uncleared_fault().map(str::to_owned);
                self.txn.put::<Dirs>(
                    &absent.id,
                    &DirRecord { state: DirState::Missing, fault, ..absent.clone() },
                );
                self.event(EventKind::DirMissing { dir: absent.id, node })?;
            }
        }

        let mut ids = Vec::with_capacity(specs.len());
        for spec in specs {
            ids.push(self.update_dir(node, spec, known.iter().find(|dir| dir.key == spec.key))?);
        }
        Ok(ids)
    }

    /// Stores what a node reports about one directory. `known` is its record so far.
    fn update_dir(
        &mut self,
        node: NodeId,
        spec: &DirSpec,
        known: Option<&DirRecord>,
    ) -> Result<DirId, ApplyError> {
        let id = match known {
            Some(dir) => dir.id,
            None => {
                let id = DirId(counters::allocate(self.txn, Counter::Dir)?);
                self.event(EventKind::DirAdded { dir: id, node })?;
                id
            }
        };

        // A failed sync is remembered even if the directory looks healthy after a restart (DSK-1).
        let remembered =
            if spec.fault_cleared { None } else { known.and_then(DirRecord::uncleared_fault) };
        let fault = remembered.or(spec.fault.as_deref()).map(str::to_owned);
        let state = fault.clone().map_or(DirState::Ok, |reason| DirState::ReadOnly { reason });
        let record = DirRecord { id, node, key: spec.key, path: spec.path.clone(), state, fault };
        if known == Some(&record) {
            return Ok(id);
        }

        if let Some(known) = known
            && known.uncleared_fault().is_some()
            && record.state == DirState::Ok
        {
            self.event(EventKind::DirFaultCleared { dir: id, node })?;
        }
        if let DirState::ReadOnly { reason } = &record.state
            && known.is_none_or(|dir| dir.state != record.state)
        {
            self.event(EventKind::DirReadOnly { dir: id, node, reason: reason.clone() })?;
        }
        self.txn.put::<Dirs>(&id, &record);
        Ok(id)
    }
}

/// Rejects too many directories, too long texts, and a directory that is named twice.
pub(crate) fn check_dirs(dirs: &[DirSpec]) -> Result<(), ApplyError> {
    check_count(Subject::Dirs, dirs.len(), DIRS_MAX)?;
    for (i, dir) in dirs.iter().enumerate() {
        check_text(Subject::DirPath, &dir.path, PATH_CHARS_MAX)?;
        check_text(Subject::DirFault, dir.fault.as_deref().unwrap_or_default(), REASON_CHARS_MAX)?;
        if dirs[..i].iter().any(|other| other.key == dir.key) {
            return reject(Reason::DirRepeated { path: dir.path.clone() });
        }
    }
    Ok(())
}

impl ApplyContext<'_, '_> {
    pub(crate) fn node_join(&mut self, key: Uuid, spec: &NodeSpec) -> ApplyResult {
        check_node(spec)?;
        let nodes = nodes::all(self.txn)?;
        let node = match nodes.iter().find(|node| node.key == Some(key)) {
            Some(known) => self.require_registered_node(known.id)?,
            None if nodes.iter().filter(|node| !node.removed).count() >= NODES_MAX => {
                return reject(Reason::NodeLimit { limit: NODES_MAX });
            }
            None => self.register(spec, Some(key))?,
        };
        Ok(Response::Node { node: node.id, dirs: vec![] })
    }

    pub(crate) fn node_join_ephemeral(&mut self, key: Uuid, spec: &NodeSpec) -> ApplyResult {
        self.forget_gone_nodes()?;

        let joined = self.node_join(key, spec)?;
        if let Response::Node { node, .. } = joined {
            let record = NodeRecord {
                is_ephemeral: !spec.keeps_data(),
                ..self.require_registered_node(node)?
            };
            self.txn.put::<Nodes>(&node, &record);
        }
        Ok(joined)
    }

    fn forget_gone_nodes(&mut self) -> Result<(), ApplyError> {
        let gone =
            nodes::all(self.txn)?.into_iter().filter(|node| node.is_ephemeral && node.removed);
        for node in gone.rev().skip(GONE_NODES_KEPT) {
            for dir in self.view().dirs_of(node.id)? {
                self.txn.delete::<Dirs>(&dir.id);
            }
            self.txn.delete::<Workers>(&node.id);
            self.txn.delete::<Nodes>(&node.id);

            let mut notes = self.view().notes()?;
            notes.forgotten_node = notes.forgotten_node.max(Some(node.id));
            self.txn.put::<Notes>(&(), &notes);
        }
        Ok(())
    }

    /// Adds a node under a new id.
    pub(crate) fn register(
        &mut self,
        spec: &NodeSpec,
        key: Option<Uuid>,
    ) -> Result<NodeRecord, ApplyError> {
        self.check_build(spec)?;
        let id = NodeId(counters::allocate(self.txn, Counter::Node)?);

        let incarnation = self.incarnation()?;
        let node =
            NodeRecord { incarnation, ..NodeRecord::new(id, spec.clone(), self.wall_ms, key) };
        self.txn.put::<Nodes>(&id, &node);
        self.event(EventKind::NodeJoined { node: id })?;
        Ok(node)
    }

    pub(crate) fn node_update(
        &mut self,
        id: NodeId,
        spec: &NodeSpec,
        dirs: &[DirSpec],
    ) -> ApplyResult {
        check_node(spec)?;
        check_dirs(dirs)?;
        self.check_build(spec)?;

        let node = self.require_registered_node(id)?;
        let is_ephemeral = node.is_ephemeral && !spec.keeps_data();
        self.put_node(&NodeRecord { spec: spec.clone(), is_ephemeral, ..node })?;
        let dirs = self.update_dirs(id, dirs)?;
        Ok(Response::Node { node: id, dirs })
    }

    pub(crate) fn node_readmit(
        &mut self,
        id: NodeId,
        addr: &str,
        key: Option<Uuid>,
    ) -> ApplyResult {
        let incarnation = self.incarnation()?;
        if self.view().node(id)?.is_none() {
            return reject(Reason::NodeNotInIncarnation { node: id, incarnation });
        }
        let mut node = self.require_registered_node(id)?;

        if let Some(key) = key {
            // The node has lost its votes once. Losing them again could elect two leaders in one
            // term.
            if node.incarnation == incarnation && node.readmit_key != Some(key) {
                return reject(Reason::NodeInIncarnation { node: id, incarnation });
            }
            node.incarnation = incarnation;
            node.readmit_key = Some(key);
        }

        if !addr.is_empty() {
            node.spec.addr = addr.to_owned();
        }
        check_node(&node.spec)?;
        self.put_node(&node)?;
        Ok(Response::Node { node: id, dirs: vec![] })
    }

    fn incarnation(&self) -> Result<u64, ApplyError> {
        Ok(self.view().cluster()?.map_or(0, |cluster| cluster.incarnation.into()))
    }

    pub(crate) fn node_set(
        &mut self,
        id: NodeId,
        zone: Option<&str>,
        weight_milli: Option<u32>,
    ) -> ApplyResult {
        let mut node = self.require_registered_node(id)?;

        if let Some(zone) = zone {
            check_text(Subject::Zone, zone, NODE_TEXT_CHARS_MAX)?;
            if zone.is_empty() {
                return reject(Reason::Empty { what: Subject::Zone });
            }
            node.zone_override = Some(zone.to_owned());
        }
        if let Some(weight_milli) = weight_milli {
            if !(1..=WEIGHT_MILLI_MAX).contains(&weight_milli) {
                return reject(Reason::WeightOutOfRange { max: WEIGHT_MILLI_MAX });
            }
            node.weight_milli_override = Some(weight_milli);
        }

        self.put_node(&node)?;
        Ok(Response::Done)
    }

    /// Stores a node's record if it changed.
    pub(crate) fn put_node(&mut self, node: &NodeRecord) -> Result<(), ApplyError> {
        if self.view().node(node.id)?.as_ref() != Some(node) {
            self.txn.put::<Nodes>(&node.id, node);
            self.event(EventKind::NodeUpdated { node: node.id })?;
        }
        Ok(())
    }

    pub(crate) fn node_remove(
        &mut self,
        id: NodeId,
        layout: Option<&Layout>,
        lost: bool,
        job: Option<JobId>,
    ) -> ApplyResult {
        let Some(node) = self.view().node(id)? else { return reject(Reason::NoNode { node: id }) };
        if node.removed {
            return Ok(Response::Done);
        }

        if let Some(job) = job {
            self.check_remove_job_running(job, id)?;
        }
        let is_metadata_elsewhere = nodes::all(self.txn)?
            .iter()
            .any(|other| other.id != id && other.has_role(Role::Metadata));
        if !is_metadata_elsewhere {
            return reject(Reason::LastMetadataNode { node: id, other: None });
        }
        let held = self.may_hold_chunks(id)?;
        if let Some(epoch) = held
            && !lost
        {
            return reject(Reason::NodeHoldsChunks { node: id, epoch });
        }
        if !lost {
            self.check_not_last_storage_node(&node)?;
        }

        // A node that has left the layout without being drained has died.
        let has_died = node.desired_state == DesiredState::In && layout.is_none();
        let is_planned = !lost && !has_died && node.has_role(Role::Storage);

        // The node is recorded as lost only if it may really have held chunks.
        let lost = held.is_some();
        self.txn.put::<Nodes>(&id, &NodeRecord { removed: true, lost, ..node });
        self.event(EventKind::NodeRemoved { node: id })?;

        // The layout is checked after the removal, so that one that still lists the node is
        // refused.
        match layout {
            Some(layout) => self.commit_layout(layout)?,
            None if self.view().current_layout()?.is_some_and(|layout| layout.contains(id)) => {
                return reject(Reason::NodeInLayout { node: id });
            }
            None => {}
        }

        if is_planned {
            self.note_planned_removal()?;
        }
        self.end_jobs_of_removed(id, lost)?;
        Ok(Response::Done)
    }

    /// Refuses a removal whose job is not the running one of this node.
    fn check_remove_job_running(&self, job: JobId, id: NodeId) -> Result<(), ApplyError> {
        let runs = self.open_jobs_of(id)?.into_iter().any(|open| {
            open.id == job && open.kind == JobKind::Remove && open.state == JobState::Running
        });
        if runs { Ok(()) } else { reject(Reason::JobNotRemoving { job, node: id }) }
    }

    /// The oldest epoch in use by which the node may hold chunks, as their place or as a handoff
    /// node.
    fn may_hold_chunks(&self, id: NodeId) -> Result<Option<Epoch>, ApplyError> {
        Ok(layouts::first_placing_on(&layouts::layouts_in_use(self.txn)?, &self.view().ids_of(id)?))
    }

    /// A node that exists and was not removed.
    pub(crate) fn require_registered_node(&self, id: NodeId) -> Result<NodeRecord, ApplyError> {
        match self.view().node(id)? {
            Some(node) if node.removed => reject(Reason::NodeRemoved { node: id }),
            Some(node) => Ok(node),
            None => reject(Reason::NoNode { node: id }),
        }
    }
}

/// Rejects a node whose address, zone or version is too long.
pub(crate) fn check_node(spec: &NodeSpec) -> Result<(), ApplyError> {
    for (what, text) in [
        (Subject::Address, &spec.addr),
        (Subject::Zone, &spec.zone),
        (Subject::Version, &spec.version),
    ] {
        check_text(what, text, NODE_TEXT_CHARS_MAX)?;
    }
    Ok(())
}
