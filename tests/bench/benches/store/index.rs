//! A sorted array of entries, as the index of a store has after its start, beside a hash table of them.

use std::{collections::HashMap, hint::black_box, path::Path};

use rand::{RngExt, SeedableRng, rngs::StdRng};

use crate::{
    Effort,
    common::{
        BenchResult,
        table::{Row, Table, run_alternating, timed},
    },
};

/// The hash of a chunk, and its asset.
type Key = ([u8; 32], u64);
/// A chunk's sequence number and location.
type Place = [u64; 2];

/// A rebalance lists the chunks of one slot at a time.
fn slot_of((hash, _): &Key) -> u16 {
    u16::from_be_bytes([hash[0], hash[1]]) >> 4
}

pub(crate) fn measure(table: &mut Table, _: &Path, effort: Effort) -> BenchResult<()> {
    let mut random = StdRng::seed_from_u64(1);
    let keys: Vec<Key> = (0..effort.sparse[0]).map(|asset| (random.random(), asset)).collect();
    let hashed: HashMap<Key, Place> = keys.iter().map(|key| (*key, [1, 1])).collect();
    let mut sorted = Vec::from_iter(hashed.clone());
    sorted.sort_unstable();

    let mut compare =
        |what, times: usize, ours: &dyn Fn(&Key) -> usize, peer: &dyn Fn(&Key) -> usize| {
            let each_us = |find: &dyn Fn(&Key) -> usize| {
                let (_, took) = timed(|| black_box(keys[..times].iter().map(find).sum::<usize>()));
                Ok(took.as_secs_f64() * 1e6 / times as f64)
            };
            let (ours, peer) =
                run_alternating(effort.rounds, |_| each_us(ours), |_| each_us(peer))?;
            table.row(&Row {
                what,
                unit: "µs",
                ours: &ours,
                peer: Some(("hash table", &peer)),
                target: None,
            });
            BenchResult::Ok(())
        };

    compare(
        "finding a chunk in the index",
        keys.len(),
        &|key| sorted.binary_search_by(|(other, _)| other.cmp(key)).is_ok().into(),
        &|key| hashed.contains_key(key).into(),
    )?;
    compare(
        "listing the chunks of a slot",
        50,
        &|key| {
            let first = sorted.partition_point(|(other, _)| slot_of(other) < slot_of(key));
            sorted[first..].iter().take_while(|(other, _)| slot_of(other) == slot_of(key)).count()
        },
        &|key| hashed.keys().filter(|other| slot_of(other) == slot_of(key)).count(),
    )?;

    // The table fills seven eighths of its buckets, and each has a control byte.
    let entry_bytes = size_of::<(Key, Place)>();
    let [ours, peer] =
        [sorted.capacity() * entry_bytes, hashed.capacity() * 8 / 7 * (entry_bytes + 1)]
            .map(|bytes| [bytes as f64 / keys.len() as f64].into_iter().collect());
    table.row(&Row {
        what: "memory for each chunk",
        unit: "bytes",
        ours: &ours,
        peer: Some(("hash table", &peer)),
        target: None,
    });
    Ok(())
}
