//! Random numbers by seed. Every concern has its own stream, so that removing a choice from one
//! does not change the others when a case is shrunk.

use std::time::Duration;

use vs_core::random::SplitMix64;

/// The random numbers of one concern.
#[derive(Clone, Debug)]
pub struct Stream(SplitMix64);

impl Stream {
    /// The stream of one concern.
    #[must_use]
    pub fn of(seed: u64, concern: &str) -> Self {
        // FNV-1a
        let name = concern.bytes().fold(0xcbf2_9ce4_8422_2325_u64, |hash, byte| {
            (hash ^ u64::from(byte)).wrapping_mul(0x0100_0000_01b3)
        });
        let mut stream = Self(SplitMix64::new(seed.wrapping_mul(0x9e37_79b9_7f4a_7c15) ^ name));
        stream.roll();
        stream
    }

    pub fn roll(&mut self) -> u64 {
        self.0.next_u64()
    }

    /// A number from `min` to `max`, both included.
    pub fn between(&mut self, min: u64, max: u64) -> u64 {
        min + self.roll() % (max - min + 1)
    }

    /// An index below `count`, which must not be 0.
    pub fn below(&mut self, count: usize) -> usize {
        usize::try_from(self.roll() % count as u64).unwrap_or(0)
    }

    pub fn duration(&mut self, min: Duration, max: Duration) -> Duration {
        let nanos = |of: Duration| u64::try_from(of.as_nanos()).unwrap_or(u64::MAX);
        Duration::from_nanos(self.between(nanos(min), nanos(max)))
    }

    /// True with this chance in a thousand.
    pub fn permille(&mut self, chance: u64) -> bool {
        self.roll() % 1_000 < chance
    }

    pub fn pick<'a, T>(&mut self, from: &'a [T]) -> Option<&'a T> {
        if from.is_empty() { None } else { Some(&from[self.below(from.len())]) }
    }

    pub fn bytes<const N: usize>(&mut self) -> [u8; N] {
        let mut bytes = [0; N];
        self.fill(&mut bytes);
        bytes
    }

    pub fn fill(&mut self, bytes: &mut [u8]) {
        for some in bytes.chunks_mut(8) {
            let drawn = self.roll().to_le_bytes();
            some.copy_from_slice(&drawn[..some.len()]);
        }
    }
}
