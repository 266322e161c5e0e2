//! Mutations for fuzzing decoders: flipped bits, extreme integers, and parts that are moved,
//! copied, removed or taken from other inputs.

use crate::random::Rng;

/// Longest result.
const BYTES_MAX: usize = 128 << 10;
/// Most changes to one input at once.
const CHANGES_MAX: u64 = 4;
/// Sizes of the parts of formats: bytes, words, entries, blocks.
const UNITS: [usize; 5] = [1, 4, 8, 64, 4096];
/// Fields are so close to the start of a block or to the end of a file.
const FIELDS_BYTES: usize = 128;

/// Changes an input; parts also come from `others`.
pub fn mutate(bytes: &mut Vec<u8>, others: &[Vec<u8>], rng: &mut Rng) {
    for _ in 0..=rng.below(CHANGES_MAX) {
        change(bytes, others, rng);
    }
    bytes.truncate(BYTES_MAX);
}

fn change(bytes: &mut Vec<u8>, others: &[Vec<u8>], rng: &mut Rng) {
    if bytes.is_empty() {
        bytes.resize(1 + rng.index(64), 0);
    }

    let at = position(bytes.len(), rng);
    match rng.below(10) {
        0..=1 => bytes[at] ^= 1 << rng.below(8),
        2 => bytes[at] = rng.next_u64().to_le_bytes()[0],
        3..=5 => set_integer(bytes, at, rng),
        6 => {
            let (from, length) = part(bytes.len(), rng);
            let part_bytes = bytes[from..from + length].to_vec();
            insert(bytes, at, &part_bytes, rng);
        }
        7 => {
            let other = &others[rng.index(others.len())];
            if !other.is_empty() {
                let (from, length) = part(other.len(), rng);
                // usually at the same position
                let to = if rng.below(3) > 0 { from.min(bytes.len() - 1) } else { at };
                insert(bytes, to, &other[from..from + length], rng);
            }
        }
        8 => {
            let (from, length) = part(bytes.len(), rng);
            match rng.below(3) {
                0 => bytes.truncate(from),
                1 => drop(bytes.drain(from..from + length)),
                _ => bytes[from..from + length].fill(0),
            }
        }
        _ => {
            let unit = UNITS[rng.index(UNITS.len())];
            let longer = bytes.len() + unit * (1 + rng.index(3));
            bytes.resize(longer, 0);
        }
    }
}

/// Writes an integer that is likely to be off by one or out of range.
fn set_integer(bytes: &mut [u8], at: usize, rng: &mut Rng) {
    let width = 1usize << rng.below(4);
    let at = if rng.below(4) > 0 { at - at % width } else { at };
    let Some(field) = bytes.get_mut(at..at + width) else { return };
    let mut old = [0; 8];
    old[..width].copy_from_slice(field);
    let edge = match rng.below(6) {
        0 => 0,
        1 => u64::MAX,
        2 => 1 << rng.below(64),
        3 => (1 << rng.below(64)) - 1,
        4 => u64::from_le_bytes(old).wrapping_add(1 + rng.below(4)),
        _ => u64::from_le_bytes(old).wrapping_sub(1 + rng.below(4)),
    };
    field.copy_from_slice(&edge.to_le_bytes()[..width]);
    if rng.below(4) == 0 {
        field.reverse();
    }
}

/// Inserts a part, or overwrites with it.
fn insert(bytes: &mut Vec<u8>, at: usize, part: &[u8], rng: &mut Rng) {
    let end = if rng.below(2) == 0 { at } else { (at + part.len()).min(bytes.len()) };
    bytes.splice(at..end, part.iter().copied());
}

/// A position, more often where fields are.
fn position(length: usize, rng: &mut Rng) -> usize {
    let block = UNITS[UNITS.len() - 1];
    match rng.below(3) {
        0 => rng.index(length),
        1 => (rng.index(length.div_ceil(block)) * block + rng.index(FIELDS_BYTES)).min(length - 1),
        _ => length - 1 - rng.index(FIELDS_BYTES.min(length)),
    }
}

/// Start and length of a part, in whole units.
fn part(length: usize, rng: &mut Rng) -> (usize, usize) {
    let unit = UNITS[rng.index(UNITS.len())];
    let from = rng.index(length.div_ceil(unit)) * unit;
    (from, (unit * (1 + rng.index(3))).min(length - from))
}
