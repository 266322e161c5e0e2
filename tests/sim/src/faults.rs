//! Injects faults and ends them. Hardware faults stay within the limits of `fault_limits`.

use std::{sync::Arc, time::Duration};

use vsd_core_cluster::cluster::MetaState;
use vsd_core_engine::{
    storage::{ChunkKey, EngineConfig, fix},
    testing::disk::SimRng,
};

use crate::{
    case::{Fault, Moment, Trigger},
    fault_limits,
    invariant::avl1,
    machine::{Drive, Machine, Rot, RotKind},
    net::{Endpoint, NetConditions},
    random::Stream,
    world::World,
};

/// The error of Linux for an unreadable disk.
const EIO: i32 = 5;
/// The longest delay between a moment and the fault that waited for it.
const SOON_MAX: Duration = Duration::from_millis(60);
/// The final size of every disk.
const ROOM_BYTES: u64 = 64 << 20;
/// The shortest time between two permanent losses.
const LOSS_INTERVAL_MIN: Duration = Duration::from_secs(3);
/// How often a crash hits a machine that is writing, how long to wait for one, and how often to
/// check.
const TORN_PERMILLE: u64 = 800;
const TORN_WAIT: Duration = Duration::from_secs(3);
const TORN_POLL: Duration = Duration::from_millis(2);
/// The most disk calls before a write is interrupted: enough for a few chunks, or for a new
/// superblock.
const TORN_CALLS: [usize; 3] = [3, 5, 12];

impl World {
    /// Starts all faults at their times.
    pub(crate) fn start_faults(self: &Arc<Self>) {
        for (nth, Trigger { at, on, fault }) in self.case().faults.clone().into_iter().enumerate() {
            let world = Arc::clone(self);
            self.kernel.after(at, move || match on {
                None => world
                    .inject_fault(fault, &mut Stream::of(world.seed(), &format!("fault {nth}"))),
                Some(moment) => world.wait_for(moment, nth, fault),
            });
        }
    }

    /// Something happened on this machine. Starts a fault that waits for it, mostly on the same
    /// machine.
    pub(crate) fn on_moment(self: &Arc<Self>, moment: Moment, machine: Option<usize>) {
        let Some((nth, fault)) = self.waits_for(moment) else { return };
        let mut rng = Stream::of(self.seed(), &format!("fault {nth}"));
        let own = self
            .active_machines()
            .iter()
            .position(|active_machines| Some(active_machines.at) == machine);
        let aimed = match own {
            Some(number) if rng.permille(700) => fault.aimed_at(number as u64),
            _ => fault,
        };
        self.later(rng.duration(Duration::ZERO, SOON_MAX), move |world| {
            world.inject_fault(aimed, &mut rng)
        });
    }

    /// The machine that a number selects.
    pub(crate) fn victim(&self, number: u64) -> Option<Arc<Machine>> {
        let machines = self.active_machines();
        let at = usize::try_from(number % machines.len().max(1) as u64).unwrap_or(0);
        machines.get(at).cloned()
    }

    fn later(self: &Arc<Self>, after: Duration, then: impl FnOnce(&Arc<Self>) + Send + 'static) {
        let world = Arc::clone(self);
        self.kernel.after(after, move || then(&world));
    }

    #[allow(clippy::too_many_lines, reason = "one arm for each kind of fault")]
    fn inject_fault(self: &Arc<Self>, fault: Fault, rng: &mut Stream) {
        // a fault that waits for a writer is recorded when it has found one
        if !matches!(fault, Fault::Crash { .. } | Fault::PowerCut { .. }) {
            self.oracle.record_fault(fault);
        }
        self.trace.say(|| format!("fault {fault:?}"));

        match fault {
            Fault::Crash { node, down } => self.crash_machine(node, down, false, rng),
            Fault::PowerCut { node, down } => self.crash_machine(node, down, true, rng),
            Fault::Freeze { node, frozen } => {
                let Some(node) = self.victim(node).and_then(|machine| machine.node()) else {
                    return;
                };
                self.kernel.freeze(node.process());
                self.later(frozen, move |world| world.kernel.thaw(node.process()));
            }
            Fault::Partition { sides, lasts } => {
                self.net.part(sides);
                avl1::watch(self, sides, lasts);
                self.later(lasts, move |world| world.net.unite(sides));
            }
            Fault::Deaf { from, to, lasts } => {
                let (Some(from), Some(to)) = (self.victim(from), self.victim(to)) else { return };
                let from = Endpoint::Machine(from.at);
                let to = Endpoint::Machine(to.at);
                if from != to {
                    self.net.cut(from, to);
                    self.later(lasts, move |world| world.net.repair(from, to));
                }
            }
            Fault::SlowNode { node, by_ms, lasts } => {
                let Some(machine) = self.victim(node) else { return };
                self.net.slow_down(machine.at, by_ms);
                self.later(lasts, move |world| world.net.speed_up(machine.at));
            }
            Fault::SlowDisk { node, by_ms, lasts } => {
                let Some(machine) = self.victim(node) else { return };
                set_slow(&machine, Duration::from_millis(by_ms));
                self.later(lasts, move |_| set_slow(&machine, Duration::ZERO));
            }
            Fault::NetConditions { lost_permille, doubled_permille, late_permille, lasts } => {
                let usual = self.shape().net_conditions;
                self.net.set_conditions(NetConditions {
                    lost_permille,
                    doubled_permille,
                    late_permille,
                    ..usual
                });
                self.later(lasts, move |world| world.net.set_conditions(usual));
            }
            Fault::LogStall { lasts } => self.log.stall_until(self.kernel.now() + lasts),
            Fault::ApplyStall { node, by_ms, lasts } => {
                let Some(machine) = self.victim(node) else { return };
                self.stall_apply(machine.at, Some(Duration::from_millis(by_ms)));
                self.later(lasts, move |world| world.stall_apply(machine.at, None));
            }
            Fault::LeaderFalls => self.log.expire_election_timeout(),
            Fault::ClockJump { node, days } => {
                let Some(machine) = self.victim(node) else { return };
                self.jump_clock(machine.at, days * 86_400_000);
            }
            Fault::SyncFails { .. }
            | Fault::WriteFails { .. }
            | Fault::ReadFails { .. }
            | Fault::DiskFull { .. }
            | Fault::ReadOnly { .. } => self.inject_disk_fault(fault, rng),
            Fault::BitRot { node, copy } => self.rot(node, copy, rng),
            Fault::LoseDisk { node } => self.lose_disk(node, rng),
            Fault::LoseMachine { node } => self.lose_machine(node, rng),
            Fault::DiskAway { node, lasts } => self.take_disk_away(node, lasts, rng),
            Fault::DrainDisk { node } => self.drain_disk(node, rng),
        }
    }

    fn inject_disk_fault(self: &Arc<Self>, fault: Fault, rng: &mut Stream) {
        let (Fault::SyncFails { node, .. }
        | Fault::WriteFails { node, .. }
        | Fault::ReadFails { node, .. }
        | Fault::DiskFull { node, .. }
        | Fault::ReadOnly { node, .. }) = fault
        else {
            return;
        };
        let Some(machine) = self.victim(node) else { return };
        let (at, disk) = {
            let drives = machine.drives();
            let at = rng.below(drives.len());
            (at, drives[at].disk.clone())
        };

        match fault {
            Fault::SyncFails { after, .. } => {
                disk.with_faults(|faults| faults.sync_fails_after = u32::try_from(after).ok());
            }
            Fault::WriteFails { after, .. } => {
                let is_punch = rng.permille(400);
                disk.with_faults(|faults| {
                    let fails = if is_punch {
                        &mut faults.punch_fails_after
                    } else {
                        &mut faults.write_fails_after
                    };
                    *fails = u32::try_from(after).ok();
                });
            }
            Fault::ReadFails { lasts, .. } => {
                disk.with_faults(|faults| faults.read_errno = Some(EIO));
                self.later(lasts, move |world| {
                    disk.with_faults(|faults| faults.read_errno = None);
                    // the next open finds what the last one could not read
                    if !machine.drives()[at].hidden.is_empty() {
                        world.restart(&machine);
                    }
                });
            }
            Fault::DiskFull { lasts, .. } => {
                match rng.below(3) {
                    0 => disk.fill_up_to(0),
                    // during a write, for a moment or until the end
                    1 => disk.with_faults(|faults| {
                        faults.enospc_after = Some(rng.below(FULL_WITHIN_BYTES))
                    }),
                    _ => disk.with_faults(|faults| {
                        faults.enospc_for_good_after = Some(rng.below(FULL_WITHIN_BYTES))
                    }),
                }
                self.later(lasts, move |_| {
                    disk.fill_up_to(u64::MAX);
                    disk.with_faults(|faults| faults.enospc_for_good_after = None);
                });
            }
            Fault::ReadOnly { lasts, .. } => {
                disk.set_read_only(true);
                // its writer has stopped, and starts again after a restart
                self.later(lasts, move |world| {
                    disk.set_read_only(false);
                    if machine
                        .node()
                        .and_then(|node| node.store().cloned())
                        .is_some_and(|store| store.is_read_only())
                    {
                        world.trace.say(|| format!("m{}/d{at} is writable again", machine.at));
                        world.restart(&machine);
                    }
                });
            }
            _ => {}
        }
    }

    /// Crashes a process or cuts its power, mostly during a write.
    fn crash_machine(self: &Arc<Self>, node: u64, down: Duration, power: bool, rng: &mut Stream) {
        let until = if rng.permille(TORN_PERMILLE) {
            self.kernel.now() + TORN_WAIT
        } else {
            Duration::ZERO
        };
        let rng = Stream::of(rng.roll(), "crash");
        self.crash_once_torn(node, until, down, power, rng);
    }

    fn crash_once_torn(
        self: &Arc<Self>,
        node: u64,
        until: Duration,
        down: Duration,
        power: bool,
        mut rng: Stream,
    ) {
        let writing: Vec<_> =
            self.machines().into_iter().filter(|machine| machine.writes()).collect();
        let at = usize::try_from(node % writing.len().max(1) as u64).unwrap_or(0);
        let machine = match writing.get(at) {
            Some(machine) if self.kernel.now() <= until => Some(Arc::clone(machine)),
            _ if self.kernel.now() < until => {
                let again =
                    move |world: &Arc<Self>| world.crash_once_torn(node, until, down, power, rng);
                return self.later(TORN_POLL, again);
            }
            _ => self.victim(node),
        };
        let Some(machine) = machine else { return };

        self.oracle.record_fault(if power {
            Fault::PowerCut { node, down }
        } else {
            Fault::Crash { node, down }
        });
        self.trace
            .say(|| format!("m{} {}", machine.at, if power { "loses power" } else { "crashes" }));

        self.crash(&machine, power, &mut rng);
        self.later(down, move |world| world.start_node(machine.at));
    }

    pub(crate) fn restart(self: &Arc<Self>, machine: &Arc<Machine>) {
        let mut rng =
            Stream::of(self.seed(), &format!("restart {} {:?}", machine.at, self.kernel.now()));
        self.crash(machine, false, &mut rng);
        machine.set_power(true);
        self.start_node(machine.at);
    }

    /// Ends the node's process. With `power`, unsynced data may be lost.
    pub(crate) fn crash(self: &Arc<Self>, machine: &Arc<Machine>, power: bool, rng: &mut Stream) {
        let node = machine.node();
        if let Some(store) = node.as_ref().and_then(|node| node.store()) {
            for dir in &store.dirs {
                let drives = machine.drives();
                let Some(drive) = drives.iter().find(|drive| drive.dir == Some(dir.id)) else {
                    continue;
                };
                let disk = drive.disk.clone();
                drop(drives);
                let calls = TORN_CALLS[rng.below(TORN_CALLS.len())];
                if dir.write_partly(&disk, rng.below(calls)) {
                    self.oracle.count(|counts| counts.torn += 1);
                    self.trace
                        .say(|| format!("m{} crashes during a write to {}", machine.at, dir.id));
                }
            }
        }

        if let Some(process) = machine.set_process(None) {
            self.kernel.kill(process);
        }
        machine.set_node(None);
        drop(node);

        for drive in machine.drives().iter() {
            if power {
                drive.disk.power_cycle(&mut SimRng::new(rng.roll()));
            } else {
                drive.disk.with_faults(|faults| faults.killed_after = None);
            }
        }
        if power {
            machine.journal_disk.power_cycle(&mut SimRng::new(self.kernel.steps()));
            machine.set_power(false);
            let mut kept = machine.kept();
            if rng.permille(300) {
                kept.replica = kept.flushed.clone();
            }
        }
    }

    /// Whether a hardware fault may take these replicas now. If so, it is recorded.
    fn takes(&self, machine: &Machine, keys: &[ChunkKey]) -> bool {
        let has_rested =
            self.oracle.last_damage().is_none_or(|at| self.kernel.now() >= at + LOSS_INTERVAL_MIN);
        let (true, Some(node)) = (has_rested, machine.id()) else { return false };
        let degraded = fault_limits::tolerated_loss(self, node, keys);
        degraded.map(|degraded| self.oracle.record_degraded(node, degraded)).is_some()
    }

    /// Damages a replica: flips a bit on the device or also in the cache, or makes it unreadable.
    fn rot(self: &Arc<Self>, node: u64, copy: u64, rng: &mut Stream) {
        let Some(machine) = self.victim(node) else { return };
        let drives = machine.drives();
        let at = rng.below(drives.len());
        let Some(reader) = &drives[at].reader else { return };
        let keys = reader.list(&(0..=u64::MAX), None, usize::MAX);
        let Some(key) =
            keys.get(usize::try_from(copy % keys.len().max(1) as u64).unwrap_or(0)).copied()
        else {
            return;
        };
        let Some(location) = reader.locate(&key) else { return };
        if drives[at].rot(&key).is_some() {
            return;
        }
        let disk = drives[at].disk.clone();
        drop(drives);

        if !self.takes(&machine, &self.only_on(&machine, at, vec![key])) {
            return self.trace.say(|| "bit rot skipped: exceeds fault limits".to_owned());
        }

        let name = format!("{:08}.vsb", location.superblock);
        let payload = usize::try_from(location.offset).unwrap_or(0) + HEADER_BYTES;
        let byte = payload + rng.below(location.payload_bytes.max(1) as usize);
        let bit = u8::try_from(rng.below(8)).unwrap_or(0);
        let kind =
            [RotKind::Flipped, RotKind::FlippedBelowCache, RotKind::Unreadable][rng.below(3)];
        match kind {
            RotKind::Flipped => disk.flip_bit(&name, byte, bit),
            RotKind::FlippedBelowCache => disk.flip_on_platter(&name, byte, bit),
            RotKind::Unreadable => disk.set_unreadable(&name, byte..byte + 1),
        }

        self.trace.say(|| {
            format!("m{}/d{at} {kind:?}: {} of {}", machine.at, key.hash.short(), key.asset)
        });
        machine.drives()[at].rots(&location, Rot { key, at: self.kernel.now(), kind });
    }

    /// A disk fails, and is replaced by an empty one.
    fn lose_disk(self: &Arc<Self>, node: u64, rng: &mut Stream) {
        let Some(machine) = self.victim(node) else { return };
        let at = rng.below(machine.drives().len());
        let keys = self.only_on(&machine, at, listed(&machine, Some(at)));
        if !self.takes(&machine, &keys) {
            return self.trace.say(|| "disk loss skipped: exceeds fault limits".to_owned());
        }
        self.trace.say(|| format!("m{}/d{at} is lost with {} replicas", machine.at, keys.len()));
        self.crash(&machine, true, rng);
        self.took(&machine, &keys);
        let drive = self.new_drive();
        machine.drives()[at] = drive;
        self.later(Duration::from_secs(rng.between(1, 20)), move |world| {
            world.start_node(machine.at)
        });
    }

    /// Leaves out the replicas that a mirror has on another disk too.
    fn only_on(&self, machine: &Machine, at: usize, mut keys: Vec<ChunkKey>) -> Vec<ChunkKey> {
        let drives = machine.drives();
        let others =
            drives.iter().enumerate().filter(|(other, _)| *other != at && self.shape().is_mirrored);
        keys.retain(|key| !others.clone().any(|(_, drive)| drive.is_sure(key)));
        keys
    }

    fn take_disk_away(self: &Arc<Self>, node: u64, lasts: Duration, rng: &mut Stream) {
        let Some(machine) = self.victim(node) else { return };
        let at = rng.below(machine.drives().len());
        let is_one_away = machine.drives().iter().any(|drive| drive.is_away);
        if is_one_away || !self.only_on(&machine, at, listed(&machine, Some(at))).is_empty() {
            return;
        }

        machine.drives()[at].is_away = true;
        self.restart(&machine);
        self.later(lasts, move |world| {
            machine.drives()[at].is_away = false;
            world.restart(&machine);
        });
    }

    fn drain_disk(self: &Arc<Self>, node: u64, rng: &mut Stream) {
        let Some(machine) = self.victim(node) else { return };
        let at = rng.below(machine.drives().len());
        let staying = machine.drives().iter().filter(|drive| !drive.is_draining).count();
        if staying > 2 {
            machine.drives()[at].is_draining = true;
            self.restart(&machine);
        }
    }

    /// A machine is lost. A new one may replace it later as a new node.
    fn lose_machine(self: &Arc<Self>, node: u64, rng: &mut Stream) {
        let Some(machine) = self.victim(node) else { return };
        if self.destroy(&machine, rng) {
            self.later(Duration::from_secs(rng.between(5, 60)), move |world| {
                world.start_node(machine.at)
            });
        }
    }

    /// Stops a machine and empties its disks. Returns false if the cluster would not survive that.
    pub(crate) fn destroy(self: &Arc<Self>, machine: &Arc<Machine>, rng: &mut Stream) -> bool {
        let keys = listed(machine, None);
        let id = machine.id();

        // A majority of the voters must survive the loss.
        let voters = self.log.voters();
        let is_voter = id.is_some_and(|id| voters.contains(&id));
        let left = voters
            .iter()
            .filter(|voter| Some(**voter) != id && self.machine_of(**voter).is_some())
            .count();
        let survives = !is_voter || left > voters.len() / 2;
        if !survives || fault_limits::holds_only_spool(self, machine) || !self.takes(machine, &keys)
        {
            self.trace.say(|| "machine loss skipped: exceeds fault limits".to_owned());
            return false;
        }

        self.trace.say(|| format!("m{} is lost with {} replicas", machine.at, keys.len()));
        self.crash(machine, true, rng);
        self.took(machine, &keys);

        // If the machine comes back, it is a new node with empty disks.
        let drives = machine.drives().len();
        *machine.drives() = (0..drives).map(|_| self.new_drive()).collect();
        let key = self.new_key();
        {
            let mut kept = machine.kept();
            (kept.key, kept.id) = (key, None);
            kept.spool.clear();
        }
        true
    }

    fn took(&self, machine: &Machine, keys: &[ChunkKey]) {
        machine.id().into_iter().for_each(|node| self.oracle.took(node, keys.iter().copied()));
    }

    /// Ends all faults: everything comes back, and the operator repairs what is broken.
    pub(crate) fn heal(self: &Arc<Self>) {
        self.trace.say(|| "the faults are over".to_owned());
        self.clear_waiting_faults();
        self.net.heal();
        self.log.stall_until(Duration::ZERO);

        for machine in self.active_machines() {
            self.stall_apply(machine.at, None);
            set_slow(&machine, Duration::ZERO);

            let mut is_faulty = false;
            for drive in machine.drives().iter_mut() {
                if !self.shape().is_crowded {
                    drive.disk.clear_faults();
                    drive.disk.set_total_bytes(ROOM_BYTES);
                }
                drive.reads_again();
                is_faulty |= self.is_faulty(drive);
            }
            if let Some(node) = machine.node() {
                self.kernel.thaw(node.process());
                is_faulty |= node.store().is_some_and(|store| store.is_read_only());
            }

            if is_faulty {
                self.repair(&machine);
            }
            if machine.node().is_none() {
                self.start_node(machine.at);
            }
        }
    }

    /// Cuts the power of all machines at once. Only durable data is left.
    pub(crate) fn power_cycle_all(self: &Arc<Self>) {
        self.trace.say(|| "all machines lose power".to_owned());
        let active_machines = self.active_machines();
        for machine in &active_machines {
            let mut rng = Stream::of(self.seed(), &format!("lights out {}", machine.at));
            self.crash(machine, true, &mut rng);
        }
        active_machines.iter().for_each(|machine| self.start_node(machine.at));
    }

    /// Repairs what turns out to be broken after the end of the faults.
    pub(crate) fn repair_late(self: &Arc<Self>) {
        self.retire_removed();
        for machine in self.active_machines() {
            // also machines that were added since, because recovery needs disk space
            machine.drives().iter().for_each(|drive| drive.disk.set_total_bytes(ROOM_BYTES));
            let is_read_only = machine
                .node()
                .is_some_and(|node| node.store().is_some_and(|store| store.is_read_only()));
            let is_blind = machine.drives().iter().any(|drive| !drive.hidden.is_empty());
            if is_read_only
                || is_blind
                || machine.drives().iter().any(|drive| self.is_faulty(drive))
            {
                self.repair(&machine);
            }
        }
    }

    /// Shuts removed nodes down once they do not vote any more.
    pub(crate) fn retire_removed(self: &Arc<Self>) {
        let state = self.log.truth().snapshot();
        for machine in self.active_machines() {
            let record = machine.id().and_then(|id| state.view().node(id).ok().flatten());
            let votes = machine.id().is_some_and(|id| self.log.voters().contains(&id));
            if !votes && record.is_some_and(|record| record.removed) {
                let mut rng = Stream::of(self.seed(), "retired");
                self.crash(&machine, false, &mut rng);
                machine.retire();
            }
        }
    }

    /// Whether the cluster has recorded a fault of this disk.
    fn is_faulty(&self, drive: &Drive) -> bool {
        let state = self.log.truth().snapshot();
        let dirs = state.view().all_dirs().unwrap_or_default();
        dirs.iter().any(|dir| dir.key == drive.key && dir.uncleared_fault().is_some())
    }

    /// `vsd fsck --deep --fix` on a stopped node.
    fn repair(self: &Arc<Self>, machine: &Arc<Machine>) {
        let mut rng = Stream::of(self.seed(), &format!("mend {}", machine.at));
        self.crash(machine, false, &mut rng);
        for drive in machine.drives().iter_mut() {
            let Some(dir) = drive.dir else { continue };
            let config = EngineConfig {
                failed_fsync: self.is_faulty(drive),
                ..EngineConfig::new(dir, rng.bytes())
            };
            let repaired = fix(drive.disk.clone(), &config);
            self.trace.say(|| format!("m{} {dir} is repaired: {}", machine.at, repaired.is_ok()));
            drive.repaired = repaired.is_ok();
        }
        self.start_node(machine.at);
    }
}

/// The disk is full after fewer bytes than this.
const FULL_WITHIN_BYTES: usize = 64 << 10;
/// Length of a record's header.
const HEADER_BYTES: usize = 128;

fn set_slow(machine: &Machine, slow: Duration) {
    machine.drives().iter_mut().for_each(|drive| drive.slow = slow);
}

fn listed(machine: &Machine, at: Option<usize>) -> Vec<ChunkKey> {
    let drives = machine.drives();
    let of = drives.iter().enumerate().filter(|(drive, _)| at.is_none_or(|at| at == *drive));
    let listed = |drive: &Drive| {
        let listed =
            drive.reader.as_ref().map(|reader| reader.list(&(0..=u64::MAX), None, usize::MAX));
        listed
            .unwrap_or_default()
            .into_iter()
            .chain(drive.hidden.keys().copied())
            .collect::<Vec<_>>()
    };
    of.flat_map(|(_, drive)| listed(drive)).collect()
}
