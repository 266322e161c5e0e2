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
