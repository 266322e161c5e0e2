//! Makes the nightly backup due at once when a video is newly damaged, since each run heals first.

use std::{
    collections::BTreeMap,
    time::{Duration, Instant},
};

use vs_core::error::Failure;
use vsd_core_state::access::caller::Caller;
use vsd_library::Library;

/// A video causes at most one run in this time, also if a failing disk damages it again and again.
const RUN_INTERVAL_MIN: Duration = Duration::from_secs(86_400);

/// The damaged videos that have caused a run, and when each was last seen damaged.
#[derive(Debug, Default)]
pub(super) struct DamageWatch {
    seen_at: BTreeMap<String, Instant>,
}

impl DamageWatch {
    pub(super) async fn has_new(&mut self, library: &Library) -> Result<bool, Failure> {
        self.seen_at.retain(|_, at| at.elapsed() < RUN_INTERVAL_MIN);

        let mut has_new = false;
        let mut next = Some(0);
        while let Some(after) = next {
            let page = library.list_healable_videos(&Caller::AuthDisabled, after).await?;
            for video in page.items {
                has_new |= self.seen_at.insert(video.id, Instant::now()).is_none();
            }
            next = page.next;
        }
        Ok(has_new)
    }
}
