//! The perceptual hash known as pHash: similar pictures get hashes that differ in few bits.
//!
//! Stored keys are compared with new ones, so the meaning and the order of the bits must not change.

use rustdct::{Dct2, algorithm::Type2And3Naive};

use crate::sampling::GRID;

const SIDE: usize = GRID as usize;
/// The hash uses this many of the lowest frequencies in each direction.
const FREQUENCIES: usize = 8;
const BITS: usize = FREQUENCIES * FREQUENCIES;

/// Hashes grey pictures of [`GRID`] by [`GRID`] pixels.
pub(crate) struct DctHasher(Type2And3Naive<f32>);

impl DctHasher {
    pub(crate) fn new() -> Self {
        // The library's planner would add all its FFT algorithms to the program, for rows of 12 values.
        Self(Type2And3Naive::new(SIDE))
    }

    /// Sets bit `8 * v + h` if the coefficient of vertical frequency `v` and horizontal frequency `h`
    /// is at least the median of all 64.
    pub(crate) fn hash(&self, mut pixels: [f32; SIDE * SIDE]) -> u64 {
        for row in pixels.chunks_mut(SIDE) {
            self.0.process_dct2(row);
        }
        let columns: [[f32; SIDE]; FREQUENCIES] = std::array::from_fn(|x| {
            let mut column = std::array::from_fn(|y| pixels[y * SIDE + x]);
            self.0.process_dct2(&mut column);
            column
        });

        let coefficients: [f32; BITS] =
            std::array::from_fn(|bit| columns[bit % FREQUENCIES][bit / FREQUENCIES]);
        let mut ranked = coefficients;
        let (_, &mut median, _) = ranked.select_nth_unstable_by(BITS / 2, f32::total_cmp);
        (0..BITS).filter(|bit| coefficients[*bit] >= median).map(|bit| 1 << bit).sum()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Indexes on disk contain hashes from the crate `image_hasher`, which first enlarged a picture
    /// to 16 by 16 pixels. A lookup finds every key that differs in at most seven bits.
    #[test]
    fn four_pictures_keep_their_stored_hashes_but_for_two_bits() {
        let stored: [u64; 4] = [
            0x26f4_d431_01b9_fd95,
            0x7749_f698_26e4_704d,
            0x4d31_1671_79e1_e9c5,
            0xfa5b_2259_41fc_7087,
        ];

        for (seed, stored) in (1..).zip(stored) {
            let level = |cell| 64 + (cell * cell * (2 * seed + 1) + cell * seed) % 127;
            let hash = DctHasher::new().hash(std::array::from_fn(|cell| level(cell) as f32));
            assert!((hash ^ stored).count_ones() <= 2, "picture {seed} has the hash {hash:#x}");
        }
    }
}
