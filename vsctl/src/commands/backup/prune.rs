//! Marks what has left the library, and deletes it from the backup if that is asked for.

use std::{collections::BTreeSet, path::PathBuf};

use vs_core::{error::Failure, id::VideoId, text::counted};

use super::{
    access,
    contents::{Backup, Record},
    history::History,
    report::{Outcome, Report, Status},
};
use crate::app::App;

/// What `--prune` deletes from a backup.
#[derive(Default)]
struct Leftovers {
    /// The videos that have left the library, including those whose record cannot be read.
    videos: Vec<VideoId>,
    /// The files that no kept run names.
    files: Vec<PathBuf>,
    /// The names of the accounts that have left the library.
    accounts: Vec<String>,
}

impl Leftovers {
    fn find(backup: &Backup, history: &History, listed: &BTreeSet<VideoId>, app: &App) -> Self {
        // Files that stay only take space, which is no reason to fail the backup.
        let files = history.unused_files(backup).unwrap_or_else(|failure| {
            app.print_message(&format!("! unused files are not pruned: {failure}"));
            Vec::new()
        });

        Self {
            videos: backup.ids().filter(|id| !listed.contains(id)).collect(),
            files,
            accounts: access::removed_accounts(backup),
        }
    }

    fn is_empty(&self) -> bool {
        self.videos.is_empty() && self.files.is_empty() && self.accounts.is_empty()
    }
}

/// The last step of a run.
pub(super) struct Pruner<'a> {
    pub(super) backup: &'a mut Backup,
    pub(super) history: &'a mut History,
    pub(super) app: &'a App,
}

impl Pruner<'_> {
    /// Marks the videos that have left the library. With `--prune` it also deletes them.
    pub(super) async fn mark_removed(
        mut self,
        listed: &BTreeSet<VideoId>,
        run_ms: u64,
        is_prune_asked: bool,
        report: &mut Report<'_>,
    ) -> Result<(), Failure> {
        let records = self.backup.records.values();
        let gone: Vec<_> = records.filter(|record| !listed.contains(&record.id)).cloned().collect();

        // The files of a video whose copy failed are in no record yet, so they would look unused.
        let may_prune = is_prune_asked && !report.has_failures();
        if is_prune_asked && !may_prune {
            self.app.print_message("! nothing is pruned until every video is copied");
        }
        let leftovers = if may_prune {
            Leftovers::find(self.backup, self.history, listed, self.app)
        } else {
            Leftovers::default()
        };

        // The marks are saved before the question, so they stay if the user declines to prune.
        if !self.app.dry_run {
            for record in gone.iter().filter(|record| !record.is_removed) {
                let removed = Record { is_removed: true, ..record.clone() };
                self.history.replace(self.backup, removed, run_ms).await?;
            }
            self.backup.save_header().await?;
        }

        let prunes = !leftovers.is_empty();
        if prunes {
            self.prune(&leftovers).await?;
        }

        // A video that an earlier run has marked is reported again only when it is deleted.
        let status = if prunes { Status::Pruned } else { Status::Removed };
        for record in gone.iter().filter(|record| prunes || !record.is_removed) {
            report.add(record.id, &record.title, Ok(Outcome::without_bytes(status)));
        }
        Ok(())
    }

    /// Asks for confirmation, and deletes the leftovers. The caller reports the videos.
    async fn prune(&mut self, leftovers: &Leftovers) -> Result<(), Failure> {
        let app = self.app;
        let files = counted(leftovers.files.len(), "replaced file");

        if !app.dry_run {
            let videos = counted(leftovers.videos.len(), "removed video");
            let also = match leftovers.accounts.len() {
                0 => String::new(),
                count => format!(", {}", counted(count, "removed account")),
            };
            app.confirm(&format!(
                "delete {videos}{also} and {files} from all runs of the backup, for good?"
            ))
            .await?;

            self.history.delete(self.backup, &leftovers.videos, &leftovers.files).await?;
            if !leftovers.accounts.is_empty() {
                access::prune_removed_accounts(self.backup).await?;
            }
        }

        if !leftovers.accounts.is_empty() {
            let names = leftovers.accounts.join(", ");
            app.print_change(
                &format!("delete the accounts {names}"),
                &format!("deleted the accounts {names}"),
            );
        }
        if !leftovers.files.is_empty() {
            app.print_change(&format!("delete {files}"), &format!("deleted {files}"));
        }
        Ok(())
    }
}
