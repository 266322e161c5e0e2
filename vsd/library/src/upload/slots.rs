//! Limits how many uploads a node processes at a time.
//!
//! An upload that has to run alone takes a lock that all others share. It does not take all slots
//! instead, because a head start holds one for as long as its client keeps sending, and the uploads
//! that queue behind would wait as long. Head starts only copy video, and so need little memory.
//!
//! Nor does it queue for that lock. The lock is fair, so new uploads would then wait behind it for a
//! transcode that may take hours, although slots are free.

use std::{sync::Arc, time::Duration};

use tokio::sync::{
    OwnedRwLockReadGuard, OwnedRwLockWriteGuard, OwnedSemaphorePermit, RwLock, Semaphore,
};
use vsd_core_media::upload::upload_host::Sharing;

/// How often an upload that has to run alone checks whether the others have ended.
const IDLE_POLL: Duration = Duration::from_millis(100);

#[derive(Debug)]
pub(super) struct Slots {
    permits: Arc<Semaphore>,
    exclusion: Arc<RwLock<()>>,
}

/// The right to process one upload. It ends when this is dropped.
#[derive(Debug)]
pub(crate) enum Slot {
    Shared { _permit: Option<OwnedSemaphorePermit>, _guard: OwnedRwLockReadGuard<()> },
    Alone { _guard: OwnedRwLockWriteGuard<()> },
}

impl Slots {
    pub(super) fn new(concurrency: usize) -> Self {
        Self { permits: Arc::new(Semaphore::new(concurrency)), exclusion: Arc::default() }
    }

    /// Waits until one more upload may be processed.
    pub(super) async fn acquire(&self, sharing: Sharing) -> Slot {
        match sharing {
            Sharing::Shared => Slot::Shared {
                _permit: self.permits.clone().acquire_owned().await.ok(),
                _guard: self.exclusion.clone().read_owned().await,
            },
            Sharing::Alone => loop {
                match self.exclusion.clone().try_write_owned() {
                    Ok(guard) => break Slot::Alone { _guard: guard },
                    Err(_) => tokio::time::sleep(IDLE_POLL).await,
                }
            },
        }
    }

    /// Returns a slot for a head start, if another one stays free and no upload runs alone. A
    /// head start must not keep a complete file waiting.
    pub(super) fn try_spare(&self) -> Option<OwnedSemaphorePermit> {
        let _not_alone = self.exclusion.try_read().ok()?;
        self.permits.clone().try_acquire_many_owned(2).ok()?.split(1)
    }
}

#[cfg(test)]
mod tests {
    use futures::FutureExt;

    use super::*;

    fn try_acquire(slots: &Slots, sharing: Sharing) -> Option<Slot> {
        slots.acquire(sharing).now_or_never()
    }

    #[tokio::test]
    async fn an_upload_that_waits_to_run_alone_holds_up_no_other() {
        let slots = Slots::new(3);
        let _long_transcode = try_acquire(&slots, Sharing::Shared);
        let mut waiting = Box::pin(slots.acquire(Sharing::Alone));
        assert!(waiting.as_mut().now_or_never().is_none());

        assert!(try_acquire(&slots, Sharing::Shared).is_some());
    }

    #[tokio::test]
    async fn an_upload_that_runs_alone_waits_for_the_others() {
        let slots = Slots::new(3);
        let other = try_acquire(&slots, Sharing::Shared);
        assert!(try_acquire(&slots, Sharing::Alone).is_none());

        drop(other);
        assert!(try_acquire(&slots, Sharing::Alone).is_some());
    }

    #[test]
    fn nothing_starts_beside_an_upload_that_runs_alone() {
        let slots = Slots::new(3);
        let _alone = try_acquire(&slots, Sharing::Alone);
        assert!(try_acquire(&slots, Sharing::Shared).is_none());
        assert!(slots.try_spare().is_none());
    }

    #[test]
    fn a_head_start_holds_up_no_upload_that_runs_alone() {
        let slots = Slots::new(3);
        let _head_start = slots.try_spare().expect("slots are free");
        assert!(try_acquire(&slots, Sharing::Alone).is_some());
    }
}
