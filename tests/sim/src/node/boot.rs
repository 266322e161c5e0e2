//! Starts a node: it joins the cluster if it is new, opens its disks, reports them, and starts its
//! background tasks.

use std::{sync::Arc, time::Duration};

use vs_core::id::{DirId, NodeId};
use vsd_core_cluster::cluster::{MetaState, NodeHost};
use vsd_core_engine::storage::{Engine, EngineConfig};
use vsd_core_media::upload::index::keep_indexing;
use vsd_core_state::meta::{
    Command,
    table::{DirSpec, NodeSpec, Response, Role},
};

use super::{
    Node,
    maintenance::maintenance_state,
    store::{Dir, Store},
};
use crate::{
    invariant::dsk1,
    kernel::ProcessId,
    machine::Machine,
    message::{Reply, Request},
    net::Endpoint,
    random::Stream,
    world::World,
};

const PAUSE: Duration = Duration::from_millis(500);
const CALL_TIMEOUT: Duration = Duration::from_secs(10);
/// How often disks are checked for new faults.
const FAULT_POLL: Duration = Duration::from_secs(1);

impl World {
    /// Starts a node on a machine without one.
    pub(crate) fn start_node(self: &Arc<Self>, at: usize) {
        let Some(machine) =
            self.machine(at).filter(|machine| machine.node().is_none() && !machine.is_retired())
        else {
            return;
        };
        machine.set_power(true);
        let process = self.kernel.new_process();
        if let Some(before) = machine.set_process(Some(process)) {
            self.kernel.kill(before);
        }
        match machine.id() {
            Some(id) => self.run_node(machine, process, id),
            None => {
                let world = Arc::clone(self);
                self.kernel.spawn(process, async move { world.join(machine, process).await });
            }
        }
    }

    /// Joins the cluster. Repeating this gives the same id.
    async fn join(self: Arc<Self>, machine: Arc<Machine>, process: ProcessId) {
        let from = Endpoint::Machine(machine.at);
        let mut asked = 0;
        loop {
            let command = Command::NodeJoin { key: machine.kept().key, spec: spec(&machine) };
            let members: Vec<_> =
                self.machines().iter().filter(|other| other.at != machine.at).cloned().collect();
            let Some(other) = members.get(asked % members.len().max(1)) else { return };
            asked += 1;

            let order = Request::Order { client: None, command };
            if let Ok(Reply::Ordered(Ok(Response::Node { node, .. }))) =
                self.call(from, other.at, order, CALL_TIMEOUT).await
            {
                self.trace.say(|| format!("m{} joins as {node}", machine.at));
                // a snapshot, as the leader sends one
                let copied = other.kept().replica.clone();
                {
                    let mut kept = machine.kept();
                    kept.id = Some(node);
                    (kept.replica, kept.flushed) = (copied.clone(), copied);
                }
                return self.run_node(machine, process, node);
            }
            self.kernel.sleep(PAUSE).await;
        }
    }

    fn run_node(self: &Arc<Self>, machine: Arc<Machine>, process: ProcessId, id: NodeId) {
        let node = Arc::new(Node::new(Arc::clone(self), Arc::clone(&machine), process, id));
        machine.set_node(Some(Arc::clone(&node)));
        self.begin(process, Arc::clone(&node).keep_applying());
        self.begin(process, node.start());
    }
}

pub(crate) fn spec(machine: &Machine) -> NodeSpec {
    NodeSpec {
        addr: machine.addr(),
        zone: machine.zone.clone(),
        roles: Role::REGISTERED.into(),
        version: NodeSpec::own_version(),
    }
}

/// A machine's disks as reported to the cluster.
pub(crate) fn dir_specs(machine: &Machine) -> Vec<DirSpec> {
    let spec = |(at, drive): (usize, &crate::machine::Drive)| DirSpec {
        key: drive.key,
        path: format!("/d{at}"),
        fault: None,
        fault_cleared: drive.repaired,
    };
    machine.drives().iter().enumerate().map(spec).collect()
}

impl Node {
    async fn start(self: Arc<Self>) {
        let specs = dir_specs(&self.machine);
        // without a quorum the state may be old; if it misses a fault, the node restarts later
        let state = match self.linearizable_state().await {
            Ok(state) => state,
            Err(_) => self.local_state(),
        };
        let known = state.view().dirs_of(self.id).unwrap_or_default();
        drop(state);

        // Register the directories. Without a response, use the ids that they already have.
        let ids = loop {
            let update = Command::NodeUpdate {
                node: self.id,
                spec: spec(&self.machine),
                dirs: specs.clone(),
            };
            match self.propose(update).await {
                Ok(Response::Node { dirs, .. }) => break dirs,
                Ok(refused) => {
                    self.say(|| format!("cannot rejoin: {refused:?}"));
                    return;
                }
                Err(_) => {
                    let id = |spec: &DirSpec| {
                        known.iter().find(|dir| dir.key == spec.key).map(|dir| dir.id)
                    };
                    if let Some(ids) = specs.iter().map(id).collect::<Option<Vec<_>>>() {
                        break ids;
                    }
                }
            }
            self.kernel().sleep(PAUSE).await;
        };

        let faulty = |key| {
            let dir = known.iter().find(|dir| dir.key == key);
            let is_repaired = specs.iter().any(|spec| spec.key == key && spec.fault_cleared);
            dir.is_some_and(|dir| dir.uncleared_fault().is_some()) && !is_repaired
        };
        let dirs: Vec<_> = ids
            .iter()
            .enumerate()
            .filter_map(|(at, id)| self.open(at, *id, faulty(specs[at].key)))
            .collect();

        let rng = Stream::of(self.world.seed(), &format!("disks of {}", self.process_name()));
        let store = Arc::new(Store::new(
            Arc::clone(&self.world),
            Arc::clone(&self.machine),
            self.id,
            dirs,
            rng,
        ));
        if self.store.set(Arc::clone(&store)).is_err() {
            return;
        }

        self.say(|| "serves".to_owned());
        for dir in &store.dirs {
            self.world.begin(self.process, Arc::clone(&store).run_writer(Arc::clone(dir)));
            self.world.begin(self.process, Arc::clone(&store).maintain(Arc::clone(dir)));
        }
        if self.world.shape().is_mirrored {
            self.world.begin(self.process, Arc::clone(&store).keep_reconciling());
        }
        self.world.begin(self.process, Arc::clone(&self).run_gc());
        self.world.begin(self.process, Arc::clone(&self).keep_finishing_uploads());
        self.world.begin(self.process, Arc::clone(&self).report_disk_faults());
        let node = Arc::clone(&self);
        self.world.begin(self.process, async move {
            keep_indexing(&*node, |asset, why| node.say(|| format!("index of {asset}: {why}")))
                .await
        });
        self.begin_background();
    }

    fn process_name(&self) -> String {
        format!("m{} {:?}", self.machine.at, self.process)
    }

    /// Opens a disk, if possible.
    fn open(&self, at: usize, id: DirId, failed_fsync: bool) -> Option<Dir> {
        let mut drives = self.machine.drives();
        let drive = drives.get_mut(at).filter(|drive| !drive.is_away)?;
        (drive.dir, drive.repaired) = (Some(id), false);
        drive.opened += 1;

        let mut rng =
            Stream::of(self.world.seed(), &format!("salt of {} {}", drive.key, drive.opened));
        let config = EngineConfig {
            failed_fsync,
            superblock_bytes_max: self.world.shape().superblock_bytes,
            reserve_bytes: self.world.shape().reserve_bytes,
            ..EngineConfig::new(id, rng.bytes())
        };

        let mut is_blind = failed_fsync || drive.is_unreadable();
        drive.disk.with_faults(|faults| is_blind |= faults.read_errno.is_some());
        let former = drive.reader.take();
        match Engine::open(drive.disk.clone(), config) {
            Ok((engine, recovery)) => {
                recovery
                    .findings
                    .iter()
                    .for_each(|finding| self.say(|| format!("{id}: {finding}")));
                // a sync that fails during the open has the same effect
                is_blind |= engine.read_only_reason().is_some();
                let maintenance_state =
                    maintenance_state(&self.world, drive, self.world.wall_ms(self.machine.at));
                let dir = Dir::new(id, at, engine, self.kernel().now(), maintenance_state);
                drive.reader = Some(dir.reader.clone());
                dsk1::opened(&self.world, self.machine.at, drive, former.as_ref(), is_blind);
                Some(dir)
            }
            Err(error) => {
                drive.reader = former;
                drop(drives);
                self.say(|| format!("does not use {id}: {error}"));
                None
            }
        }
    }

    async fn report_disk_faults(self: Arc<Self>) {
        let mut reported = 0;
        loop {
            self.kernel().sleep(FAULT_POLL).await;
            let Some(store) = self.store() else { continue };
            let failed = store.failed_fsyncs();
            if failed.len() == reported {
                continue;
            }
            let mut dirs = dir_specs(&self.machine);
            for (id, why) in &failed {
                let drives = self.machine.drives();
                let at = drives.iter().position(|drive| drive.dir == Some(*id));
                if let Some(at) = at {
                    dirs[at].fault = Some(why.clone());
                }
            }
            let update = Command::NodeUpdate { node: self.id, spec: spec(&self.machine), dirs };
            if self.propose(update).await.is_ok_and(|answer| answer.into_result().is_ok()) {
                reported = failed.len();
            }
        }
    }
}
