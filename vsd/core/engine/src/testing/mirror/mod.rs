//! A model test of the mirror (DSK-2): random steps on several real engines with unequal disks.
//!
//! Hardware fails one part at a time, and the reconciler gets to finish in between. So every chunk that
//! was acknowledged must stay readable, and must end with exactly two copies on two disks.

pub mod node;

use std::collections::BTreeSet;

use self::node::ModelNode;
use super::disk::SimRng;
use crate::{copies::dirs::Copies, storage::ChunkKey};

const STEPS: usize = 14;
const MIB: u64 = 1 << 20;
const CHUNK_BYTES: usize = 3_000;

/// Runs one case.
///
/// # Errors
/// With the steps so far, and the promise that they have broken.
pub fn run(seed: u64) -> Result<(), String> {
    let mut model = Model::new(seed);
    let mut steps = Vec::new();
    for _ in 0..STEPS {
        let step = Step::ALL[model.rng.below(Step::ALL.len())];
        steps.push(step);
        model.take(step).map_err(|why| format!("seed {seed}: {why} after {steps:?}"))?;
    }
    Ok(())
}

#[derive(Clone, Copy, Debug)]
enum Step {
    Upload,
    Purge,
    BitRot,
    ReadErrors,
    FailedSync,
    DeadDisk,
    /// A disk is away while videos come and go, and its chunks are copied elsewhere.
    StaleDisk,
    Drain,
}

impl Step {
    const ALL: [Self; 9] = [
        Self::Upload,
        Self::Upload,
        Self::Purge,
        Self::BitRot,
        Self::ReadErrors,
        Self::FailedSync,
        Self::DeadDisk,
        Self::StaleDisk,
        Self::Drain,
    ];
}

struct Model {
    node: ModelNode,
    acknowledged: BTreeSet<ChunkKey>,
    assets: u64,
    rng: SimRng,
}

impl Model {
    /// Makes a node with three to five disks, of which the first has two directories.
    fn new(seed: u64) -> Self {
        let mut rng = SimRng::new(seed);
        let mut node = ModelNode::new(Copies::Two, &[]);
        for disk in std::iter::once(0).chain(0..3 + rng.below(3)) {
            node.add_dir(disk, (2 + rng.below(12) as u64) * MIB);
        }
        Self { node, acknowledged: BTreeSet::new(), assets: 0, rng }
    }

    fn take(&mut self, step: Step) -> Result<(), String> {
        let dir = self.rng.below(self.node.dirs.len());
        match step {
            Step::Upload => {
                self.upload()?;
                self.check_on_two_disks()?;
            }
            Step::Purge => self.purge(),
            Step::BitRot => {
                self.rot(dir);
                self.node.scrub();
            }
            Step::ReadErrors => {
                self.node.dirs[dir].device.with_faults(|faults| faults.read_errno = Some(5));
                self.node.scrub();
                self.node.reconcile();
            }
            Step::FailedSync => {
                self.node.dirs[dir].device.with_faults(|faults| faults.sync_fails_after = Some(0));
                self.upload()?;
                self.node.reconcile();
                self.node.replace_dir(dir);
            }
            Step::DeadDisk => self.node.replace_dir(dir),
            Step::StaleDisk => self.return_stale(dir)?,
            Step::Drain => self.node.dirs[dir].is_draining = true,
        }

        self.reconcile_with_power_cut();
        self.node.scrub();
        self.node.reconcile();
        self.check_settled()
    }

    fn upload(&mut self) -> Result<(), String> {
        self.assets += 1;
        let keys = self.node.upload(self.assets, 1 + self.rng.below(4), CHUNK_BYTES);
        self.acknowledged.extend(keys.map_err(|error| error.to_string())?);
        Ok(())
    }

    fn purge(&mut self) {
        let Some(ChunkKey { asset, .. }) = self.acknowledged.first().copied() else { return };
        self.acknowledged.retain(|key| key.asset != asset);
        self.node.purge(asset);
    }

    /// Damages a copy, which nobody notices yet.
    fn rot(&self, dir: usize) {
        let held = self.acknowledged.iter().find(|key| self.node.holders(key).contains(&dir));
        held.into_iter().for_each(|key| self.node.flip_bit(dir, key));
    }

    fn return_stale(&mut self, dir: usize) -> Result<(), String> {
        self.node.dirs[dir].is_lost = true;
        self.purge();
        self.upload()?;
        self.node.reconcile();

        // The third copy must not be dropped in favour of one that has rotted meanwhile.
        self.rot(dir);
        self.node.dirs[dir].is_lost = false;
        self.node.reconcile_once();
        self.check_on_two_disks()
    }

    /// Stops the reconciler at some call of each disk.
    fn reconcile_with_power_cut(&mut self) {
        for dir in &self.node.dirs {
            dir.device.clear_faults();
            dir.device.with_faults(|faults| faults.killed_after = Some(self.rng.below(24)));
        }
        self.node.reconcile_once();
        self.node.power_cycle(&mut self.rng);
    }

    fn check_on_two_disks(&self) -> Result<(), String> {
        match self.acknowledged.iter().find(|key| self.node.disks_that_read(key) < 2) {
            Some(key) => {
                Err(format!("{} of {} is on less than two disks", key.hash.short(), key.asset))
            }
            None => Ok(()),
        }
    }

    fn check_settled(&mut self) -> Result<(), String> {
        self.check_on_two_disks()?;
        for key in &self.acknowledged {
            let holders = self.node.holders(key);
            if holders.len() != 2 || holders.iter().any(|dir| self.node.dirs[*dir].is_draining) {
                return Err(format!("{} of {} stays in {holders:?}", key.hash.short(), key.asset));
            }
        }
        self.node.dirs.iter_mut().for_each(|dir| dir.is_draining = false);
        Ok(())
    }
}
