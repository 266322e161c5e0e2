//! How much a change of disks copies, and how much room it leaves.

use std::collections::BTreeMap;

use vsd_core_engine::copies::{dirs::DiskId, room::mirrored_bytes};

/// One chunk directory.
#[derive(Clone, Copy, Debug)]
pub(super) struct DirSpace {
    pub(super) disk: DiskId,
    pub(super) chunk_bytes: u64,
    pub(super) room_bytes: u64,
}

/// The space of the disks that keep the chunks after a change.
#[derive(Debug)]
pub(super) struct Forecast {
    /// How many bytes of chunks each disk can hold.
    capacities: Vec<u64>,
    /// What they hold now.
    held_bytes: u64,
    /// The size of the chunks, each counted once.
    stored_bytes: u64,
    is_mirror: bool,
}

impl Forecast {
    pub(super) fn new(dirs: &[DirSpace], stored_bytes: u64, is_mirror: bool) -> Self {
        // The directories of one disk share their room.
        let mut disks = BTreeMap::<DiskId, (u64, u64)>::new();
        for dir in dirs {
            let (held, room) = disks.entry(dir.disk).or_default();
            *held += dir.chunk_bytes;
            *room = dir.room_bytes.max(*room);
        }

        let capacities = disks.values().map(|(held, room)| held + room).collect();
        let held_bytes = dirs.iter().map(|dir| dir.chunk_bytes).sum();
        Self { capacities, held_bytes, stored_bytes, is_mirror }
    }

    pub(super) fn disks(&self) -> usize {
        self.capacities.len()
    }

    pub(super) fn is_mirrored(&self) -> bool {
        self.is_mirror && self.disks() > 1
    }

    pub(super) fn copy_bytes(&self) -> u64 {
        let copies = if self.is_mirrored() { 2 } else { 1 };
        (self.stored_bytes * copies).saturating_sub(self.held_bytes)
    }

    /// Returns how much more video fits, or else by how much the disks are too small.
    pub(super) fn room_bytes(&self) -> Result<u64, u64> {
        let capacity = if self.is_mirror {
            mirrored_bytes(&self.capacities)
        } else {
            self.capacities.iter().sum()
        };
        capacity.checked_sub(self.stored_bytes).ok_or_else(|| self.stored_bytes - capacity)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn dir(disk: usize, chunk_bytes: u64, room_bytes: u64) -> DirSpace {
        DirSpace { disk: DiskId(disk), chunk_bytes, room_bytes }
    }

    #[test]
    fn a_new_mirror_copies_everything_and_is_as_small_as_its_smaller_half() {
        let forecast = Forecast::new(&[dir(0, 30, 70), dir(1, 0, 40)], 30, true);
        assert_eq!((forecast.copy_bytes(), forecast.room_bytes()), (30, Ok(10)));

        let too_small = Forecast::new(&[dir(0, 30, 70), dir(1, 0, 25)], 30, true);
        assert_eq!(too_small.room_bytes(), Err(5));
    }

    #[test]
    fn directories_of_one_disk_add_no_room_and_no_mirror() {
        let forecast = Forecast::new(&[dir(0, 30, 70), dir(0, 0, 70)], 30, true);
        assert_eq!(
            (forecast.is_mirrored(), forecast.copy_bytes(), forecast.room_bytes()),
            (false, 0, Ok(70))
        );
    }
}
