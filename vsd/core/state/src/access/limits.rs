//! Rate limits for many callers, by the generic cell rate algorithm. It keeps one value for each
//! caller: the time until which that caller has used up its rate.

use core::net::{IpAddr, Ipv6Addr};
use std::{collections::BTreeMap, time::Duration};

/// Most callers that are remembered. Beyond that, those that have used least are forgotten.
const KEYS_MAX: usize = 100_000;

/// One rate, which applies to each key separately.
#[derive(Debug)]
pub struct RateLimit<K> {
    /// The units allowed in each period, which may be taken all at once. 0 means no limit.
    units: u64,
    period: Duration,
    used_until: BTreeMap<K, Duration>,
}

impl<K: Ord + Clone> RateLimit<K> {
    #[must_use]
    pub fn new(units: u64, period: Duration) -> Self {
        Self { units, period, used_until: BTreeMap::new() }
    }

    /// Takes units on credit, and returns how long the caller has to wait for them.
    pub fn take(&mut self, key: &K, units: u64, now: Duration) -> Duration {
        if self.units == 0 {
            return Duration::ZERO;
        }
        if self.used_until.len() >= KEYS_MAX {
            self.forget_lightest_users(now);
        }

        let cost = self.cost(units);
        let until = self.used_until.entry(key.clone()).or_default();
        *until = now.max(*until).saturating_add(cost);
        until.saturating_sub(now + self.period)
    }

    /// Takes one unit if that needs no wait.
    ///
    /// # Errors
    /// How long the caller has to wait for one.
    pub fn try_take(&mut self, key: &K, now: Duration) -> Result<(), Duration> {
        match self.take(key, 1, now) {
            Duration::ZERO => Ok(()),
            wait => {
                self.give_back(key);
                Err(wait)
            }
        }
    }

    /// Returns one unit that was taken.
    pub fn give_back(&mut self, key: &K) {
        let cost = self.cost(1);
        if let Some(until) = self.used_until.get_mut(key) {
            *until = until.saturating_sub(cost);
        }
    }

    /// Forgets the half of the keys that have used least, and any whose use is over.
    fn forget_lightest_users(&mut self, now: Duration) {
        let mut times: Vec<Duration> = self.used_until.values().copied().collect();
        let (_, median, _) = times.select_nth_unstable(KEYS_MAX / 2);
        let cutoff = now.max(*median);
        self.used_until.retain(|_, until| *until > cutoff);
    }

    /// The time in which the rate allows so many units.
    fn cost(&self, units: u64) -> Duration {
        let nanos = (self.period.as_nanos() * u128::from(units))
            .checked_div(self.units.into())
            .unwrap_or(0);
        Duration::from_nanos(u64::try_from(nanos).unwrap_or(u64::MAX))
    }
}

/// What counts as one address: a machine can choose among all of its /64 of IPv6.
#[must_use]
pub fn address_group(addr: IpAddr) -> IpAddr {
    match addr.to_canonical() {
        IpAddr::V6(v6) => Ipv6Addr::from_bits(v6.to_bits() >> 64 << 64).into(),
        v4 @ IpAddr::V4(_) => v4,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_greedy_caller_gets_one_burst_and_its_rate_however_many_others_come() {
        let mut limit = RateLimit::new(10, Duration::from_secs(60));
        let mut granted = 0;
        for ms in 0..=300_000 {
            granted += u32::from(limit.try_take(&u64::MAX, Duration::from_millis(ms)).is_ok());
            assert_eq!(limit.try_take(&ms, Duration::from_millis(ms)), Ok(()));
        }
        assert_eq!(granted, 10 + 5 * 10);
        assert!(limit.used_until.len() <= KEYS_MAX);
    }
}
