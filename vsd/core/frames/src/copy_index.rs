//! Finds the stored videos that a new one may be a copy of, without comparing it with each.
//!
//! A hash is cut into four quarters, and each has a table. Two hashes that differ in at most seven bits have a quarter that
//! differs in at most one, so a lookup reads 17 buckets of each table. Each key that is found votes for a video and an offset.

use std::{
    cmp::Reverse,
    collections::{BTreeMap, HashMap},
};

use vs_core::id::AssetId;

use crate::fingerprint::{Fingerprint, Key};

const QUARTERS: usize = 4;
const QUARTER_BITS: u32 = 16;
/// Keys whose hashes differ in more bits are of different moments.
const DISTANCE_MAX: u32 = 12;
/// A bucket stops growing at this length, so that an intro which thousands of videos share does not slow every lookup.
const BUCKET_KEYS_MAX: usize = 2_048;
/// The most videos that a new one is compared with.
pub const CANDIDATES_MAX: usize = 64;
/// The most offsets at which a new video is compared with one other.
const OFFSETS_MAX: usize = 4;

/// The keys of all stored videos.
#[derive(Debug, Default)]
pub struct CopyIndex {
    /// Each video with its number of frames. One that was removed keeps its place, and its keys count for nothing.
    videos: Vec<Option<(AssetId, usize)>>,
    places: HashMap<AssetId, u32>,
    /// By the number of a quarter and its value.
    buckets: HashMap<(usize, u16), Vec<Entry>>,
}

#[derive(Clone, Copy, Debug)]
struct Entry {
    hash: u64,
    frame: u32,
    place: u32,
}

/// A stored video that has moments in common with a new one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Candidate {
    pub asset: AssetId,
    pub frames: usize,
    /// The frames of the new video at which it may begin, the likeliest first.
    pub offsets: Vec<i64>,
}

impl CopyIndex {
    pub fn insert(&mut self, asset: AssetId, frames: usize, keys: &[Key]) {
        self.remove(asset);
        let Ok(place) = u32::try_from(self.videos.len()) else { return };
        self.videos.push(Some((asset, frames)));
        self.places.insert(asset, place);

        let has_removed_videos = self.places.len() < self.videos.len();
        for &Key { hash, frame } in keys {
            for quarter in quarters(hash) {
                let bucket = self.buckets.entry(quarter).or_default();
                if has_removed_videos && bucket.len() == BUCKET_KEYS_MAX {
                    bucket.retain(|entry| self.videos[entry.place as usize].is_some());
                }
                if bucket.len() < BUCKET_KEYS_MAX {
                    bucket.push(Entry { hash, frame, place });
                }
            }
        }
    }

    pub fn remove(&mut self, asset: AssetId) {
        if let Some(place) = self.places.remove(&asset) {
            self.videos[place as usize] = None;
        }
    }

    /// Lists the videos that may lie within a new one or contain it, the likeliest first.
    #[must_use]
    pub fn candidates(&self, new: &Fingerprint) -> Vec<Candidate> {
        let mut votes = BTreeMap::<((AssetId, usize), i64), u32>::new();
        for key in new.all_keys() {
            for entry in self.near(key.hash) {
                let Some(video @ (_, frames)) = self.videos[entry.place as usize] else { continue };
                let offset = i64::from(key.frame) - i64::from(entry.frame);
                if new.nests_with(frames, offset) {
                    *votes.entry((video, offset)).or_default() += 1;
                }
            }
        }

        let mut votes = Vec::from_iter(votes);
        votes.sort_by_key(|(_, count)| Reverse(*count));

        let mut candidates = Vec::<Candidate>::new();
        for (((asset, frames), offset), _) in votes {
            let is_full = candidates.len() == CANDIDATES_MAX;
            match candidates.iter_mut().find(|known| known.asset == asset) {
                Some(known) if known.offsets.len() < OFFSETS_MAX => known.offsets.push(offset),
                None if !is_full => {
                    candidates.push(Candidate { asset, frames, offsets: vec![offset] })
                }
                _ => {}
            }
        }
        candidates
    }

    /// The entries with a similar hash. One that is very similar comes several times, and so gets more votes.
    fn near(&self, hash: u64) -> impl Iterator<Item = &Entry> {
        let flips = || (0..QUARTER_BITS).map(|bit| 1 << bit).chain([0]);
        quarters(hash)
            .into_iter()
            .flat_map(move |(number, value)| flips().map(move |flip: u16| (number, value ^ flip)))
            .filter_map(|bucket| self.buckets.get(&bucket))
            .flatten()
            .filter(move |entry| (entry.hash ^ hash).count_ones() <= DISTANCE_MAX)
    }
}

/// Neighbouring bits of a hash are alike, so each quarter takes every fourth.
fn quarters(hash: u64) -> [(usize, u16); QUARTERS] {
    std::array::from_fn(|number| {
        let bits = (number..64).step_by(QUARTERS).map(|bit| u16::from(hash >> bit & 1 == 1));
        (number, bits.fold(0, |value, bit| value << 1 | bit))
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{noisy, take};

    fn index_of_takes() -> CopyIndex {
        let mut index = CopyIndex::default();
        for seed in 1..=20 {
            let stored = Fingerprint::new(&take(seed, 0..160));
            index.insert(AssetId(seed.into()), stored.frames, &stored.keys_to_store());
        }
        index
    }

    #[test]
    fn the_whole_of_a_part_is_the_first_candidate() {
        let part = Fingerprint::new(&noisy(&take(7, 51..131)));

        let first = &index_of_takes().candidates(&part)[0];
        assert_eq!(first.asset, AssetId(7));
        assert!(first.offsets[0].abs_diff(-51) <= 1, "{first:?}");
    }

    #[test]
    fn a_removed_video_is_no_candidate() {
        let mut index = index_of_takes();
        index.remove(AssetId(7));

        let candidates = index.candidates(&Fingerprint::new(&take(7, 0..160)));
        assert!(candidates.iter().all(|candidate| candidate.asset != AssetId(7)));
    }
}
