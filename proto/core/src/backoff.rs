//! Exponential backoff.

use std::time::Duration;

/// Delays that double from `first` up to `max`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Backoff {
    pub first: Duration,
    pub max: Duration,
}

impl Backoff {
    /// Returns the delay after so many earlier ones.
    #[must_use]
    pub fn nth(self, earlier: u32) -> Duration {
        self.first.saturating_mul(2_u32.saturating_pow(earlier)).min(self.max)
    }

    /// Returns the delay that follows this one.
    #[must_use]
    pub fn after(self, delay: Duration) -> Duration {
        delay.saturating_mul(2).min(self.max)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn delays_double_up_to_the_maximum() {
        let backoff = Backoff { first: Duration::from_secs(3), max: Duration::from_secs(20) };
        assert_eq!(
            [0, 1, 2, 3, u32::MAX].map(|earlier| backoff.nth(earlier).as_secs()),
            [3, 6, 12, 20, 20]
        );
        assert!(
            (0..5).all(|earlier| backoff.after(backoff.nth(earlier)) == backoff.nth(earlier + 1))
        );
    }
}
