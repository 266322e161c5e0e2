//! The chunk directories of a node: which one stores a new chunk, their health, and the state of a
//! chunk over all of them.
//!
//! Where other nodes protect a chunk, rendezvous hashing weighted by capacity selects its directory,
//! so all fill at the same rate. [`crate::copies`] places the others. Reads ask every directory's
//! index, so directories may be added, removed and resized.

use vs_core::{hash::Hash, id::DirId, state::ReplicaState};

use super::{chunk::ChunkKey, disk::DiskSpace, reader::ChunkReadError};

/// The condition of a chunk directory's disk.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct DirHealth {
    /// The disk does not answer in time.
    pub is_slow: bool,
    pub is_read_only: bool,
    /// Last reported by the disk.
    pub space: Option<DiskSpace>,
}

impl DirHealth {
    /// How suitable the directory is for a new chunk.
    #[must_use]
    pub fn write_preference(self, full_percent: u8) -> WritePreference {
        if self.is_slow {
            WritePreference::Slow
        } else if self.is_read_only {
            WritePreference::ReadOnly
        } else if self.space.is_some_and(|space| space.available_bytes(full_percent) == 0) {
            WritePreference::Full
        } else {
            WritePreference::Healthy
        }
    }

    /// The disk's size and free space. A read-only directory has no free space.
    #[must_use]
    pub fn usable_space(self) -> Option<DiskSpace> {
        self.space
            .map(|space| if self.is_read_only { DiskSpace { free: 0, ..space } } else { space })
    }

    /// How many more bytes of chunks fit; `None` if the disk does not report that.
    #[must_use]
    pub fn available_bytes(self, full_percent: u8) -> Option<u64> {
        if self.is_read_only { Some(0) } else { Some(self.space?.available_bytes(full_percent)) }
    }
}

/// How suitable a directory is for a chunk, best first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum WritePreference {
    /// The directory already has the chunk. Its engine verifies the copy, and rewrites it if it is damaged.
    HasChunk,
    Healthy,
    Full,
    ReadOnly,
    /// Requests to it hang, so it is the last choice.
    Slow,
}

/// A chunk directory that a new chunk may be written to.
#[derive(Clone, Copy, Debug)]
pub struct DirCandidate {
    pub dir: DirId,
    pub preference: WritePreference,
    /// Size of its disk.
    pub capacity_bytes: u64,
}

/// Indexes of `candidates`, in the order in which to try them.
#[must_use]
pub fn rank_dirs(key: &ChunkKey, candidates: &[DirCandidate]) -> Vec<usize> {
    let mut order: Vec<_> = (0..candidates.len()).collect();
    if candidates.len() > 1 {
        let scores: Vec<_> = candidates.iter().map(|candidate| score(key, candidate)).collect();
        order.sort_by(|&a, &b| {
            let by_preference = candidates[a].preference.cmp(&candidates[b].preference);
            by_preference.then_with(|| scores[b].total_cmp(&scores[a]))
        });
    }
    order
}

/// The probability to have the highest score is proportional to the directory's capacity.
fn score(key: &ChunkKey, candidate: &DirCandidate) -> f64 {
    let mut input = key.hash.0.to_vec();
    input.extend(key.asset.0.to_be_bytes());
    input.extend(candidate.dir.0.to_be_bytes());

    // An `f64` holds 53 bits exactly. They are scaled to a number between 0 and 1, both excluded.
    let drawn = Hash::of(&input).leading_u64() >> 11;
    let drawn = (drawn as f64 + 0.5) / (1_u64 << 53) as f64;
    candidate.capacity_bytes.max(1) as f64 / -drawn.ln()
}

/// The state of a replica after reading it from disk.
#[must_use]
pub fn replica_state(checked: &Result<u32, ChunkReadError>, is_suspect: bool) -> ReplicaState {
    match checked {
        Ok(_) if is_suspect => ReplicaState::Damaged,
        Ok(_) => ReplicaState::Stored,
        Err(ChunkReadError::NotFound) => ReplicaState::Missing,
        Err(error) if error.is_copy_damaged() => ReplicaState::Damaged,
        Err(_) => ReplicaState::Unknown,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn read_only_directory_reports_its_size_but_no_free_space() {
        let space = DiskSpace { total: 1_000, free: 600 };
        let healthy = DirHealth { space: Some(space), ..DirHealth::default() };
        let refuses = DirHealth { is_read_only: true, ..healthy };
        assert_eq!(
            (healthy.usable_space(), healthy.available_bytes(95), healthy.write_preference(95)),
            (Some(space), Some(550), WritePreference::Healthy)
        );
        let nothing_free = DiskSpace { free: 0, ..space };
        let found =
            (refuses.usable_space(), refuses.available_bytes(95), refuses.write_preference(95));
        assert_eq!(found, (Some(nothing_free), Some(0), WritePreference::ReadOnly));
        assert_eq!(healthy.write_preference(40), WritePreference::Full);
        assert_eq!(
            DirHealth { is_slow: true, ..refuses }.write_preference(40),
            WritePreference::Slow,
            "requests to it hang"
        );
        assert_eq!(
            DirHealth { is_read_only: true, ..DirHealth::default() }.available_bytes(95),
            Some(0)
        );
        assert_eq!(DirHealth::default().available_bytes(95), None, "its disk does not say");
    }
}

#[cfg(test)]
mod pick_tests {
    use vs_core::id::AssetId;

    use super::*;

    fn candidate(dir: u64, preference: WritePreference, capacity_bytes: u64) -> DirCandidate {
        DirCandidate { dir: DirId(dir), preference, capacity_bytes }
    }

    fn key(nth: u64) -> ChunkKey {
        ChunkKey { hash: Hash::of(&nth.to_le_bytes()), asset: AssetId(1) }
    }

    #[test]
    fn chunks_spread_by_capacity_and_a_new_directory_takes_only_its_share() {
        let healthy = |dir, capacity| candidate(dir, WritePreference::Healthy, capacity);
        let two = [healthy(1, 100), healthy(2, 300)];
        let three = [healthy(1, 100), healthy(2, 300), healthy(7, 400)];
        let first =
            |candidates: &[DirCandidate], nth| candidates[rank_dirs(&key(nth), candidates)[0]].dir;
        let chunks = 4_000;
        let mut counts = [0_u32; 8];
        let mut moved = 0;
        for nth in 0..chunks {
            let before = first(&two, nth);
            let after = first(&three, nth);
            counts[usize::try_from(before.0).expect("small")] += 1;
            assert!(
                after == before || after == DirId(7),
                "chunk {nth} went from {before} to {after}"
            );
            moved += u32::from(after != before);
        }
        assert!((900..1_100).contains(&counts[1]), "a quarter: {counts:?}");
        assert!((1_850..2_150).contains(&moved), "half: {moved}");
    }

    #[test]
    fn unusable_directories_rank_last_and_slow_ones_after_all() {
        use super::WritePreference::{Full, HasChunk, Healthy, ReadOnly, Slow};
        let all: Vec<_> = [Slow, ReadOnly, Full, Healthy, HasChunk].into_iter().zip(1..).collect();
        let all: Vec<_> =
            all.into_iter().map(|(preference, dir)| candidate(dir, preference, 1 << dir)).collect();
        for nth in 0..50 {
            assert_eq!(rank_dirs(&key(nth), &all), [4, 3, 2, 1, 0]);
        }
    }
}

#[cfg(test)]
mod verified_tests {
    use std::io;

    use super::*;

    #[test]
    fn one_good_copy_is_enough_whatever_other_disks_report() {
        let io = |errno| Err(ChunkReadError::Io(io::Error::from_raw_os_error(errno)));
        let corrupt = || Err(ChunkReadError::Corrupt { superblock: 1, offset: 0 });
        let merged = |copies: Vec<(Result<u32, ChunkReadError>, bool)>| {
            let merged = |merged: ReplicaState, (checked, is_doubted): (_, bool)| {
                merged.merge(replica_state(&checked, is_doubted))
            };
            copies.into_iter().fold(ReplicaState::default(), merged)
        };
        let busy = 24;
        let broken = 5;
        assert_eq!(merged(vec![]), ReplicaState::Missing);
        assert_eq!(
            merged(vec![(corrupt(), false), (io(busy), false), (Ok(7), false)]),
            ReplicaState::Stored
        );
        assert_eq!(merged(vec![(Ok(7), true)]), ReplicaState::Damaged, "it may be gone");
        assert_eq!(
            merged(vec![(io(broken), false), (Err(ChunkReadError::NotFound), false)]),
            ReplicaState::Damaged
        );
        assert_eq!(merged(vec![(io(busy), false), (corrupt(), false)]), ReplicaState::Unknown);
    }
}
