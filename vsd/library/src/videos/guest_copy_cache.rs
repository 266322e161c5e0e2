//! What a guest gets instead of an original, and the node's cache of that.

use std::sync::Arc;

use moka::future::Cache;
use tokio::sync::Semaphore;
use vs_core::{error::Failure, hash::Hash};
use vsd_core_media::redact::{Blanks, RedactError, Substitute};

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

    /// Returns what is overwritten, or the refusal that a guest gets.
    pub(super) fn blanks(&self) -> Result<&Blanks, Failure> {
        match self {
            Self::Redacted(blanks) => Ok(blanks),
            Self::Substitute(substitute) => Ok(substitute.blanks()),
            Self::Refused(why) => Err(RedactError::Unrecognised(why).into_failure()),
        }
    }

    pub(super) fn forecast(&self) -> DownloadForecast {
        match self {
            Self::Redacted(blanks) if blanks.is_empty() => DownloadForecast::Identical,
            Self::Redacted(_) => DownloadForecast::Redacted,
            Self::Substitute(_) => DownloadForecast::Substitute,
            Self::Refused(_) => DownloadForecast::Refused,
        }
    }

    fn memory_bytes(&self) -> usize {
        match self {
            Self::Redacted(blanks) => blanks.memory_bytes(),
            Self::Substitute(substitute) => substitute.memory_bytes(),
            Self::Refused(_) => 0,
        }
    }
}

/// The copies that this node has worked out, by the hashes of their sources.
#[derive(Debug)]
pub(super) struct GuestCopies {
    pub(super) cache: Cache<Hash, Arc<GuestCopy>>,
    pub(super) check_slots: Semaphore,
}

impl Default for GuestCopies {
    fn default() -> Self {
        let cache =
            Cache::builder().max_capacity(CACHE_BYTES).weigher(|_, copy: &Arc<GuestCopy>| {
                (ENTRY_BYTES + copy.memory_bytes()).try_into().unwrap_or(u32::MAX)
            });
        Self { cache: cache.build(), check_slots: Semaphore::new(CHECKS_MAX) }
    }
}
