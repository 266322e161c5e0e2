//! Seeded random numbers (`SplitMix64`), the same on every machine and in every release.

use vs_core::random::SplitMix64;

/// A generator, created from its seed.
#[derive(Clone, Debug)]
pub(crate) struct Random(SplitMix64);

impl Random {
    pub(crate) fn new(seed: u64) -> Self {
        Self(SplitMix64::new(seed))
    }

    /// The upper half of a number, as it was before the generator's last xor-shift. The runs of
    /// existing seeds depend on that step being undone.
    fn next(&mut self) -> u32 {
        let upper = (self.0.next_u64() >> 32) as u32;
        upper ^ (upper >> 31)
    }

    /// A number in `0..bound`, or 0 if `bound` is 0.
    pub(crate) fn below(&mut self, bound: usize) -> usize {
        self.next() as usize % bound.max(1)
    }

    /// From 0 to 1.
    pub(crate) fn fraction(&mut self) -> f64 {
        f64::from(self.next()) / f64::from(u32::MAX)
    }
}
