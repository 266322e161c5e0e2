//! Stores what went wrong with a phone's last file, since nobody watches a phone send.

use vs_core::error::Failure;
use vs_library::folder::FolderPath;
use vsd_base::system::wall_ms;
use vsd_core_state::meta::{
    LibraryCommand,
    command::library::SentChange,
    table::sent::{FileReport, ReportKind, SENT_PATH_CHARS_MAX},
};

use super::names::Inbox;

/// An app may send thousands of photos in a row, so the same report is stored only so often.
const REPEAT_AFTER_MS: u64 = 60_000;

impl Inbox {
    /// Stores a failure as the last refusal of a phone.
    pub async fn report_refusal(&self, path: &FolderPath, failure: &Failure) {
        let reasons = std::iter::once(&failure.what).chain(&failure.why).map(String::as_str);
        self.report(ReportKind::Refusal, path, &Vec::from_iter(reasons).join(": ")).await;
    }

    /// Stores a report if the sender is a phone. The file's outcome does not depend on that.
    pub(super) async fn report(&self, kind: ReportKind, path: &FolderPath, what: &str) {
        let report =
            FileReport { at_ms: wall_ms(), path: shortened(path.as_str()), what: shortened(what) };
        if let Err(failure) = self.store_report(kind, report).await {
            tracing::warn!(%failure, "cannot record the result of a phone upload");
        }
    }

    async fn store_report(&self, kind: ReportKind, report: FileReport) -> Result<(), Failure> {
        let meta = self.uploader.meta();
        if !self.sender.is_phone() {
            return Ok(());
        }

        let last = meta.local().view().sender_totals(&self.sender)?.last_report(kind).take();
        let is_repeated = last.is_some_and(|last| {
            last.what == report.what && last.at_ms.abs_diff(report.at_ms) < REPEAT_AFTER_MS
        });
        if is_repeated {
            return Ok(());
        }

        let change = Box::new(SentChange::Report { kind, report });
        meta.change_as_node(LibraryCommand::Sent { sender: self.sender.clone(), change })
            .await
            .map(drop)
    }
}

fn shortened(text: &str) -> String {
    text.chars().take(SENT_PATH_CHARS_MAX).collect()
}
