//! Notices that the library was recovered from older metadata, and has the lost files sent again.

use std::time::{Duration, Instant};

use vs_client::rpc;
use vs_core::{error::Failure, limit::PAGE_ITEMS_MAX, text::counted};
use vs_wire::v1;
use vsctl_terminal::app::App;

use super::ledger::Ledger;

const CHECK_INTERVAL: Duration = Duration::from_secs(30);

/// Compares the ledger with the library, once for each incarnation of the library.
#[derive(Debug, Default)]
pub(super) struct RecoveryCheck {
    asked_at: Option<Instant>,
    /// The incarnation that was compared last. The first one, 0, has lost nothing.
    incarnation: u64,
}

impl RecoveryCheck {
    /// Fails only if the ledger cannot be written. A library that does not answer is asked later.
    pub(super) async fn run_if_due(
        &mut self,
        ledger: &mut Ledger,
        app: &App,
    ) -> Result<(), Failure> {
        if self.asked_at.is_some_and(|at| at.elapsed() < CHECK_INTERVAL) {
            return Ok(());
        }
        self.asked_at = Some(Instant::now());

        let current = find_lost(&[], app).await.map(|response| response.incarnation);
        let Some(incarnation) = current.filter(|current| *current != self.incarnation) else {
            return Ok(());
        };

        for uploads in ledger.uploads().chunks(PAGE_ITEMS_MAX as usize) {
            let Some(response) = find_lost(uploads, app).await else { return Ok(()) };
            if !response.lost.is_empty() {
                let videos = counted(response.lost.len(), "video");
                app.ui.message(&format!(
                    "! {videos} went missing when the library was recovered; re-uploading the files \
                     that are still here"
                ));
            }

            for video in response.lost {
                ledger.mark_lost(video)?;
            }
            // With its new asset, a restored video that is purged later does not count as lost.
            for upload in response.restored {
                ledger.set_asset(upload.video, upload.asset)?;
            }
        }
        self.incarnation = incarnation;
        Ok(())
    }
}

async fn find_lost(uploads: &[v1::StoredUpload], app: &App) -> Option<v1::FindLostUploadsResponse> {
    let request = v1::FindLostUploadsRequest { uploads: uploads.to_vec() };
    app.query(request, rpc!(library.find_lost_uploads)).await.ok()
}
