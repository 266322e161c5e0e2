//! The simulated world of one case: time, network, machines, log, promises to clients, and
//! violations.

use std::{
    collections::BTreeSet,
    sync::{Arc, Mutex},
    time::Duration,
};

use uuid::Uuid;
use vs_core::version::COMMAND_VERSION;
use vs_core::{
    codec,
    id::{ClusterId, Epoch, NodeId},
    layout::{DesiredState, Layout, LayoutNode},
    limit::DEFAULT_WEIGHT_MILLI,
    placement,
    sync::lock,
    unit::millis,
};
use vsd_core_state::meta::{Command, CommandEntry, MemKvStore, Txn, apply::apply};

use crate::{
    bucket::Bucket,
    case::{Case, Fault, Moment, Shape},
    invariant::Violation,
    kernel::Kernel,
    log::Log,
    machine::{Drive, Machine},
    net::Net,
    node::boot::{dir_specs, spec},
    oracle::Oracle,
    random::Stream,
    replica::Replica,
    trace::{Trace, Tracing},
};

/// Slots of the layouts. Few, so that new layouts are computed fast.
const SLOTS: usize = 64;
/// The wall-clock time at the start.
const WALL_BEGAN_MS: u64 = 1_700_000_000_000;
/// The offset of each machine's clock from the previous one.
const SKEW_MS: u64 = 40_000;
/// Key prefix of the table of layouts, in which the simulator replaces the first layout by one with
/// fewer slots.
const LAYOUTS: u8 = 0x40;

pub struct World {
    pub kernel: Kernel,
    pub trace: Trace,
    pub net: Net,
    pub log: Log,
    pub oracle: Oracle,
    pub(crate) bucket: Mutex<Bucket>,
    case: Case,
    machines: Mutex<Vec<Arc<Machine>>>,
    hardware: Mutex<Hardware>,
    violations: Mutex<Vec<Violation>>,
    /// Faults that wait for a moment, by their index in the case.
    waiting: Mutex<Vec<(Moment, usize, Fault)>>,
}

impl std::fmt::Debug for World {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("World").field("seed", &self.case.seed).finish_non_exhaustive()
    }
}

/// Wall clocks, and delays before machines apply entries.
#[derive(Debug)]
struct Hardware {
    rng: Stream,
    /// The size of a new disk.
    disk_bytes: u64,
    clocks_ms: Vec<(usize, i64)>,
    apply_stalls: Vec<(usize, Duration)>,
}

impl World {
    /// A cluster with its nodes, settings and layout, without content.
    pub(crate) fn new(case: Case, tracing: Tracing) -> Arc<Self> {
        let kernel = Kernel::default();
        let seed = case.seed;
        let disk_bytes = case.shape.disk_bytes;
        let mut rng = Stream::of(seed, "machines");
        let machines: Vec<_> = (0..case.shape.machines)
            .map(|at| new_machine(&case.shape, disk_bytes, &mut rng, at, at % case.shape.zones))
            .collect();

        let base = bootstrapped(&machines[0], &mut rng);
        let mut truth = Replica::new(base);
        let mut entries = Vec::new();
        let mut changes = Vec::new();
        for command in founding(&case.shape, &machines) {
            let entry = CommandEntry { wall_ms: WALL_BEGAN_MS, client: None, command };
            let (response, change) = truth.apply(&entry);
            assert!(response.clone().into_result().is_ok(), "{entry:?}: {response:?}");
            entries.push(Arc::new(entry));
            changes.push(Arc::new(change));
        }

        let layout = first_layout(&truth, &machines);
        let entry = CommandEntry {
            wall_ms: WALL_BEGAN_MS,
            client: None,
            command: Command::LayoutSet { layout },
        };
        let (response, change) = truth.apply(&entry);
        assert!(response.into_result().is_ok(), "the first layout of all nodes");
        entries.push(Arc::new(entry));
        changes.push(Arc::new(change));

        // Every machine starts with the founding entries applied.
        for (id, machine) in (1..).zip(&machines) {
            let mut kept = machine.kept();
            kept.id = Some(NodeId(id));
            (kept.replica, kept.flushed) = (truth.clone(), truth.clone());
        }

        let log = Log::new(truth, entries, changes, Stream::of(seed, "log"));
        log.set_voters(first_voters(machines.len()));
        let oracle = Oracle::new(kernel.clone());
        for machine in &machines {
            let kept = machine.kept();
            kept.id.into_iter().for_each(|id| {
                oracle.named(id, kept.key);
            });
        }

        let hardware =
            Hardware { rng, disk_bytes, clocks_ms: Vec::new(), apply_stalls: Vec::new() };
        Arc::new(Self {
            trace: Trace::new(kernel.clone(), tracing),
            net: Net::new(case.shape.net_conditions, Stream::of(seed, "net")),
            log,
            oracle,
            bucket: Mutex::new(Bucket::new(seed)),
            machines: Mutex::new(machines),
            hardware: Mutex::new(hardware),
            violations: Mutex::default(),
            waiting: Mutex::default(),
            kernel,
            case,
        })
    }

    #[must_use]
    pub fn seed(&self) -> u64 {
        self.case.seed
    }

    #[must_use]
    pub fn shape(&self) -> &Shape {
        &self.case.shape
    }

    #[must_use]
    pub fn case(&self) -> &Case {
        &self.case
    }

    #[must_use]
    pub fn machines(&self) -> Vec<Arc<Machine>> {
        lock(&self.machines).clone()
    }

    /// The machines that are not retired, by number.
    #[must_use]
    pub fn active_machines(&self) -> Vec<Arc<Machine>> {
        self.machines().into_iter().filter(|machine| !machine.is_retired()).collect()
    }

    #[must_use]
    pub fn machine(&self, at: usize) -> Option<Arc<Machine>> {
        lock(&self.machines).get(at).cloned()
    }

    /// The machine of a node.
    #[must_use]
    pub fn machine_of(&self, node: NodeId) -> Option<usize> {
        lock(&self.machines)
            .iter()
            .find(|machine| machine.id() == Some(node))
            .map(|machine| machine.at)
    }

    /// Adds a machine with empty disks.
    pub(crate) fn add_machine(&self, zone: u64) -> Arc<Machine> {
        let mut machines = lock(&self.machines);
        let mut hardware = lock(&self.hardware);
        let at = machines.len();
        let zone = usize::try_from(zone % self.case.shape.zones as u64).unwrap_or(0);
        let machine =
            new_machine(&self.case.shape, hardware.disk_bytes, &mut hardware.rng, at, zone);
        machines.push(Arc::clone(&machine));
        machine
    }

    /// An empty disk.
    pub(crate) fn new_drive(&self) -> Drive {
        let mut hardware = lock(&self.hardware);
        Drive::new(Uuid::from_bytes(hardware.rng.bytes()), hardware.disk_bytes)
    }

    /// Sets the size of the disks that are added from now on.
    pub(crate) fn set_disk_bytes(&self, bytes: u64) {
        lock(&self.hardware).disk_bytes = bytes;
    }

    pub(crate) fn new_key(&self) -> Uuid {
        Uuid::from_bytes(lock(&self.hardware).rng.bytes())
    }

    /// A machine's wall-clock time. Only used for display.
    pub(crate) fn wall_ms(&self, machine: usize) -> u64 {
        let jumped: i64 = lock(&self.hardware)
            .clocks_ms
            .iter()
            .filter(|(at, _)| *at == machine)
            .map(|(_, ms)| ms)
            .sum();
        // clocks always differ a little
        let skew_ms = machine as u64 * SKEW_MS;
        (WALL_BEGAN_MS + skew_ms + millis(self.kernel.now())).saturating_add_signed(jumped)
    }

    pub(crate) fn jump_clock(&self, machine: usize, by_ms: i64) {
        lock(&self.hardware).clocks_ms.push((machine, by_ms));
    }

    pub(crate) fn apply_stall(&self, machine: usize) -> Duration {
        lock(&self.hardware)
            .apply_stalls
            .iter()
            .filter(|(at, _)| *at == machine)
            .map(|(_, by)| *by)
            .sum()
    }

    pub(crate) fn stall_apply(&self, machine: usize, by: Option<Duration>) {
        let mut hardware = lock(&self.hardware);
        hardware.apply_stalls.retain(|(at, _)| *at != machine);
        hardware.apply_stalls.extend(by.map(|by| (machine, by)));
    }

    /// This fault waits for its moment.
    pub(crate) fn wait_for(&self, moment: Moment, nth: usize, fault: Fault) {
        lock(&self.waiting).push((moment, nth, fault));
    }

    /// The next fault that waits for this moment.
    pub(crate) fn waits_for(&self, moment: Moment) -> Option<(usize, Fault)> {
        let mut waiting = lock(&self.waiting);
        let at = waiting.iter().position(|(awaited, ..)| *awaited == moment)?;
        let (_, nth, fault) = waiting.remove(at);
        Some((nth, fault))
    }

    pub(crate) fn clear_waiting_faults(&self) {
        lock(&self.waiting).clear();
    }

    /// Records a violation.
    pub(crate) fn violated(&self, id: &'static str, what: String) {
        self.trace.say(|| format!("VIOLATION {id}: {what}"));
        lock(&self.violations).push(Violation { id, what, at: self.kernel.now() });
    }

    #[must_use]
    pub fn violations(&self) -> Vec<Violation> {
        lock(&self.violations).clone()
    }

    /// Drops all tasks, which hold references to the world.
    pub(crate) fn dismantle(&self) {
        self.kernel.end();
        let machines = std::mem::take(&mut *lock(&self.machines));
        for machine in machines {
            machine.set_node(None);
        }
    }
}

fn zone_name(zone: usize) -> String {
    format!("z{zone}")
}

fn new_machine(
    shape: &Shape,
    disk_bytes: u64,
    rng: &mut Stream,
    at: usize,
    zone: usize,
) -> Arc<Machine> {
    let key = Uuid::from_bytes(rng.bytes());
    let drives = (0..shape.drives)
        .map(|_| {
            let factor = if shape.is_mirrored { rng.between(1, 4) } else { 1 };
            Drive::new(Uuid::from_bytes(rng.bytes()), disk_bytes * factor)
        })
        .collect();
    Arc::new(Machine::new(at, zone_name(zone), key, drives, Replica::default()))
}

/// The tables of a new cluster with one node and few slots.
fn bootstrapped(first: &Machine, rng: &mut Stream) -> MemKvStore {
    let cluster = ClusterId::from_random(rng.bytes());
    let raise = Command::VersionRaise { version: COMMAND_VERSION, skipped: Default::default() };
    let bootstrap = Command::Bootstrap { cluster, node: spec(first), dirs: dir_specs(first) };
    let mut tables = MemKvStore::default();
    let mut txn = Txn::new(&tables);
    for command in [bootstrap, raise] {
        let entry = CommandEntry { wall_ms: WALL_BEGAN_MS, client: None, command };
        let answer = apply(&mut txn, 0, &entry);
        assert!(answer.is_ok_and(|answer| answer.into_result().is_ok()), "the bootstrap");
    }
    let node = LayoutNode {
        id: NodeId(1),
        zone: first.zone.clone(),
        weight_milli: DEFAULT_WEIGHT_MILLI,
        desired_state: DesiredState::In,
    };
    let layout =
        Layout::new(Epoch(1), vec![node], vec![vec![0]; SLOTS]).expect("one node in every slot");
    let key = [vec![LAYOUTS], 1_u64.to_be_bytes().to_vec()].concat();
    txn.put_raw(key, codec::encode(&layout));
    let writes = txn.into_writes();
    tables.write(writes);
    tables
}

/// The commands that add all machines to the cluster of the first one.
fn founding(shape: &Shape, machines: &[Arc<Machine>]) -> Vec<Command> {
    let mut commands = Vec::new();
    for (id, machine) in (2..).zip(&machines[1..]) {
        commands.push(Command::NodeJoin { key: machine.kept().key, spec: spec(machine) });
        commands.push(Command::NodeUpdate {
            node: NodeId(id),
            spec: spec(machine),
            dirs: dir_specs(machine),
        });
    }
    commands.extend(shape.settings.iter().map(|(name, value)| {
        let (min, max) = name.range();
        Command::SettingSet { name: *name, value: (*value).clamp(min, max) }
    }));
    commands
}

fn first_layout(truth: &Replica, machines: &[Arc<Machine>]) -> Layout {
    use vsd_core_cluster::cluster::MetaState;
    let state = truth.snapshot();
    let current = state.view().current_layout().ok().flatten();
    let node = |(id, machine): (u64, &Arc<Machine>)| LayoutNode {
        id: NodeId(id),
        zone: machine.zone.clone(),
        weight_milli: DEFAULT_WEIGHT_MILLI,
        desired_state: DesiredState::In,
    };
    placement::compute_layout(Epoch(2), current.as_ref(), (1..).zip(machines).map(node).collect())
}

/// One, three or five.
fn first_voters(machines: usize) -> BTreeSet<NodeId> {
    let count = [5, 3, 1].into_iter().find(|count| *count <= machines).unwrap_or(1);
    (1..=count).map(|id| NodeId(id as u64)).collect()
}
