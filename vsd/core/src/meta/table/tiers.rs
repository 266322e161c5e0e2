//! Tiers and the nightly backup: the buckets that the cluster itself writes to.

use serde::{Deserialize, Serialize};
use vs_core::{
    bucket::BucketSpec,
    error::Failure,
    id::{AssetId, TierId},
};

use super::{clock::ClusterTime, sealed::Sealed, sinks::DETAIL_CHARS_MAX};
use crate::meta::table_def::TableDef;

pub const TIERS_MAX: usize = 16;
const MINUTE_MS: u64 = 60_000;
const HOUR_MS: u64 = 60 * MINUTE_MS;
const DAY_MS: u64 = 24 * HOUR_MS;

/// All that a node needs to use a bucket.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct BucketAccess {
    pub spec: BucketSpec,
    /// Without them, each node uses its own `AWS_*` variables.
    pub credentials: Option<Sealed>,
    /// Present if the nodes encrypt what they write.
    pub key: Option<SealedKey>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SealedKey {
    /// Tells whether a key that is entered again is the right one.
    pub id: String,
    pub secret: Sealed,
}

impl BucketAccess {
    pub fn secrets(self) -> impl Iterator<Item = Sealed> {
        self.credentials.into_iter().chain(self.key.map(|key| key.secret))
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TierRecord {
    pub id: TierId,
    pub name: String,
    pub access: BucketAccess,
    /// The policy sends videos here.
    pub is_default: bool,
    /// A random number that the marker in the bucket has too, as long as the prefix is this library's.
    /// A recovery clears it, because the lost entries may have written objects.
    pub claim: Option<u64>,
    /// The metadata was recovered after this tier was added.
    pub was_recovered: bool,
    pub trouble: Option<Trouble>,
    /// Each move may have left objects that no asset tells of any more.
    pub moves_begun: u64,
    pub scrub: TierScrub,
}

/// Why the leader cannot write to a tier.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Trouble {
    pub cause: String,
    /// Videos can still leave a store that is full, or that another library has claimed.
    pub allows_reads: bool,
    /// The largest write that has failed. The tier works again only when it takes as much.
    pub refused_bytes: u32,
}

impl Trouble {
    #[must_use]
    pub fn unusable(cause: &Failure) -> Self {
        let cause = cause.to_string().chars().take(DETAIL_CHARS_MAX).collect();
        Self { cause, allows_reads: false, refused_bytes: 0 }
    }

    #[must_use]
    pub fn read_only(cause: &Failure) -> Self {
        Self { allows_reads: true, ..Self::unusable(cause) }
    }
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct TierScrub {
    /// How many passes have begun.
    pub pass: u64,
    /// When the last one began, or the tier was added.
    pub began_at: ClusterTime,
    /// While a pass runs, all assets up to this one are done.
    pub done_until: Option<AssetId>,
    /// Wall time.
    pub ended_ms: Option<u64>,
    pub is_paused: bool,
}

impl TierRecord {
    #[must_use]
    pub fn is_encrypted(&self) -> bool {
        self.access.key.is_some()
    }

    #[must_use]
    pub fn is_readable(&self) -> bool {
        self.trouble.as_ref().is_none_or(|trouble| trouble.allows_reads)
    }

    #[must_use]
    pub fn is_writable(&self) -> bool {
        self.claim.is_some() && self.trouble.is_none()
    }
}

/// The policy has sent an asset to a tier.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TierAssignment {
    pub tier: TierId,
    /// Wall time, as that of the views that it is compared with.
    pub at_ms: u64,
}

pub(crate) struct Tiers;

impl TableDef for Tiers {
    const TAG: u8 = 0x59;
    type Id = u32;
    type Value = TierRecord;
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BackupSchedule {
    pub access: BucketAccess,
    /// In UTC.
    pub minute_of_day: u32,
    /// The wall time at which an admin has set it.
    pub set_ms: u64,
    pub last_run: Option<ScheduledRun>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ScheduledRun {
    /// Wall time.
    pub ended_ms: u64,
    pub failure: Option<String>,
    /// How many runs before this one have failed in a row.
    pub earlier_failures: u32,
}

impl BackupSchedule {
    /// When the next run is due, in wall time. The first is due at once, and a failed one is repeated
    /// after an hour, then after two, and so on.
    #[must_use]
    pub fn next_run_ms(&self, now_ms: u64) -> u64 {
        // A run in the future was recorded by a clock that was wrong.
        let Some(last) = self.last_run.as_ref().filter(|last| last.ended_ms < now_ms + DAY_MS)
        else {
            return now_ms;
        };

        let on_that_day =
            last.ended_ms / DAY_MS * DAY_MS + u64::from(self.minute_of_day) * MINUTE_MS;
        let next_night =
            if on_that_day > last.ended_ms { on_that_day } else { on_that_day + DAY_MS };
        if last.failure.is_none() {
            return next_night;
        }

        let pause_ms = HOUR_MS.saturating_mul(2_u64.saturating_pow(last.earlier_failures));
        next_night.min(last.ended_ms.saturating_add(pause_ms))
    }
}

pub(crate) struct NightlyBackup;

impl TableDef for NightlyBackup {
    const TAG: u8 = 0x5a;
    type Id = ();
    type Value = BackupSchedule;
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_backup_is_due_at_the_next_three_o_clock_or_four_hours_after_a_third_failure() {
        let due_hour = |ended_hour: u64, failure: Option<&str>| {
            let last = ScheduledRun {
                ended_ms: ended_hour * HOUR_MS,
                failure: failure.map(str::to_owned),
                earlier_failures: 2,
            };
            let schedule = BackupSchedule {
                access: BucketAccess::default(),
                minute_of_day: 180,
                set_ms: 0,
                last_run: Some(last),
            };
            schedule.next_run_ms(30 * HOUR_MS) / HOUR_MS
        };
        assert_eq!([2, 3, 23, 28, 999].map(|hour| due_hour(hour, None)), [3, 27, 27, 51, 30]);
        assert_eq!([25, 28].map(|hour| due_hour(hour, Some("no store"))), [27, 32]);
    }
}
