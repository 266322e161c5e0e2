//! The fault that stalls the writers of uploads, so that `vsctl lab consensus` can show a takeover.

use std::{sync::LazyLock, time::Duration};

use tokio::{
    sync::watch,
    time::{Instant, sleep, timeout_at},
};

/// How often a node looks for uploads to take over while the fault lasts, so that a lab need not wait long.
const SCAN_INTERVAL: Duration = Duration::from_secs(1);

/// When the fault ends, or has ended.
static END: LazyLock<watch::Sender<Instant>> = LazyLock::new(|| watch::Sender::new(Instant::now()));

/// Stalls writers for this long from now on. Zero ends the fault.
pub fn set(duration: Duration) {
    END.send_replace(Instant::now() + duration);
}

pub fn is_active() -> bool {
    Instant::now() < *END.borrow()
}

/// Waits until the fault is over.
pub async fn ended() {
    let mut changes = END.subscribe();
    while is_active() {
        let end = *changes.borrow_and_update();
        // Either result calls for another look at the time.
        let _ = timeout_at(end, changes.changed()).await;
    }
}

/// Waits until the fault calls for another scan of the uploads. Without the fault, it never returns.
pub async fn scan_due() {
    // The sender is static, so the channel never closes.
    let _ = END.subscribe().wait_for(|end| Instant::now() < *end).await;
    sleep(SCAN_INTERVAL).await;
}
