//! What a guest gets instead of an original, and the node's cache of that.

use std::sync::Arc;

use moka::future::Cache;
use tokio::sync::Semaphore;
use vs_core::{erased::Erased, hash::Hash};
use vsd_core_media::redact::{Blanks, Substitute};

const CACHE_BYTES: u64 = 256 << 20;
/// What an entry of the cache costs beside its content.
const ENTRY_BYTES: usize = 1 << 10;
/// How many files a node checks at a time. Each check reads as fast as the disks allow.
const CHECKS_MAX: usize = 4;

/// What a guest gets instead of an original.
#[derive(Debug)]
pub(super) enum GuestCopy {
    /// The original with these ranges overwritten. Without any, it is identical.
    Redacted(Blanks),
    Substitute(Substitute),
}

/// The result of checking an original.
#[derive(Clone, Debug)]
pub(super) enum Verdict {
    Allowed(Arc<GuestCopy>),
    /// The original cannot be redacted for this reason, and there are no tracks for a substitute.
    Refused(&'static str),
}

/// How a guest's download of a video compares with its original.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DownloadForecast {
    Identical,
    Redacted,
    Substitute,
    Refused,
    /// The file has not been checked yet.
    Unknown,
}

impl GuestCopy {
    pub(super) fn substitute(&self) -> Option<&Substitute> {
        if let Self::Substitute(substitute) = self { Some(substitute) } else { None }
    }

    /// Returns what is overwritten.
    pub(super) fn blanks(&self) -> &Blanks {
        match self {
            Self::Redacted(blanks) => blanks,
            Self::Substitute(substitute) => substitute.blanks(),
        }
    }

    /// Whether a guest gets the original as it is.
    pub(super) fn is_identical(&self) -> bool {
        matches!(self, Self::Redacted(blanks) if blanks.is_empty())
    }
}

impl Verdict {
    pub(super) fn forecast(&self) -> DownloadForecast {
        let Self::Allowed(copy) = self else { return DownloadForecast::Refused };
        match &**copy {
            GuestCopy::Redacted(_) if copy.is_identical() => DownloadForecast::Identical,
            GuestCopy::Redacted(_) => DownloadForecast::Redacted,
            GuestCopy::Substitute(_) => DownloadForecast::Substitute,
        }
    }

    fn memory_bytes(&self) -> usize {
        let Self::Allowed(copy) = self else { return 0 };
        match &**copy {
            GuestCopy::Redacted(blanks) => blanks.memory_bytes(),
            GuestCopy::Substitute(substitute) => substitute.memory_bytes(),
        }
    }
}

/// The copies that this node has worked out, by the hashes of their sources.
#[derive(Debug)]
pub(super) struct GuestCopies {
    pub(super) cache: Erased<Cache<Hash, Verdict>>,
    pub(super) check_slots: Semaphore,
}

impl Default for GuestCopies {
    fn default() -> Self {
        let cache = Cache::builder().max_capacity(CACHE_BYTES).weigher(|_, verdict: &Verdict| {
            (ENTRY_BYTES + verdict.memory_bytes()).try_into().unwrap_or(u32::MAX)
        });
        Self { cache: Erased::new(cache.build()), check_slots: Semaphore::new(CHECKS_MAX) }
    }
}
