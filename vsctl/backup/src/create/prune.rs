//! What `--prune` deletes from a backup.

use std::{collections::BTreeSet, path::PathBuf};

use vs_core::{error::Failure, id::VideoId};

use crate::format::{contents::Backup, history::History, last_run::AccessOutcome, tables::Tables};

#[derive(Debug)]
pub struct PrunePlan {
    /// The videos that have left the library, including those whose record cannot be read.
    pub videos: Vec<VideoId>,
    /// The files that no kept run names.
    pub files: Vec<PathBuf>,
    /// The names of the accounts that have left the library.
    pub accounts: Vec<String>,
    /// Why the files could not be listed. Those that stay only take space, which is no reason to fail.
    pub(crate) unlisted_files: Option<Failure>,
}

impl PrunePlan {
    /// `listed` are all videos of the library.
    pub fn new(backup: &Backup, history: &History, listed: &BTreeSet<VideoId>) -> Self {
        let files = history.pruned(backup).unused_files(backup);
        let has_saved_accounts = backup.access_outcome() == Some(AccessOutcome::Saved);
        Self {
            videos: backup.ids().filter(|id| !listed.contains(id)).collect(),
            accounts: if has_saved_accounts {
                Tables::read(backup).removed_accounts()
            } else {
                Vec::new()
            },
            unlisted_files: files.as_ref().err().cloned(),
            files: files.unwrap_or_default(),
        }
    }

    pub fn is_empty(&self) -> bool {
        self.videos.is_empty() && self.files.is_empty() && self.accounts.is_empty()
    }

    pub async fn run(&self, backup: &mut Backup, history: &mut History) -> Result<(), Failure> {
        // Without files in the plan, nobody has agreed to lose a former content.
        if !self.files.is_empty() {
            history.prune(backup).await?;
        }
        history.delete(backup, &self.videos, &self.files).await?;
        if !self.accounts.is_empty() {
            Tables::read(backup).prune(backup).await?;
        }
        Ok(())
    }
}
