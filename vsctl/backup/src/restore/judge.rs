//! Asks the library what a restore is to do with each video of a backup.

use std::collections::{HashMap, HashSet};

use vs_client::rpc;
use vs_core::{error::Failure, id::VideoId, limit::PAGE_ITEMS_MAX};
use vs_wire::v1;
use vsctl_base::context::Context;

use crate::{
    format::{
        contents::{Backup, Record},
        inventory::{Inventory, StoredInventory, VideoState},
        last_run::AccessOutcome,
        rows::Origin,
        tables::Tables,
    },
    tables::restore::TableRestore,
};

#[derive(Debug, Default)]
pub(crate) struct Verdicts {
    by_video: HashMap<VideoId, v1::JudgedVideo>,
    /// The videos whose records are as their stamps say.
    stamped: HashSet<VideoId>,
    /// Whether the backup may have changes that the library has lost in a recovery.
    pub(crate) has_lost_changes: bool,
}

impl Verdicts {
    pub(crate) async fn fetch<'r>(
        backup: &Backup,
        tables: &Tables,
        restore: &TableRestore<'_>,
        records: impl Iterator<Item = &'r Record>,
        context: &Context,
    ) -> Result<Self, Failure> {
        // After an interrupted run, records may be newer than their stamps.
        let stored = StoredInventory::read(backup).filter(|stored| stored.is_current(backup));
        let Inventory { checkpoint, videos: listed, .. } = stored.unwrap_or_default().inventory;

        let saved = listed
            .iter()
            .filter(|(_, video)| video.state == VideoState::Saved && !checkpoint.is_empty());
        let mut verdicts = Self { stamped: saved.map(|(id, _)| *id).collect(), ..Self::default() };

        let has_saved_rows = backup.access_outcome() == Some(AccessOutcome::Saved);
        let accounts = if has_saved_rows { tables.accounts() } else { None };
        let source = restore.source_of(&Origin {
            cluster: backup.header.cluster.clone(),
            incarnation: backup.header.owner.map_or(0, |owner| owner.number),
            checkpoint,
            saved_at_ms: accounts.map_or(0, |accounts| accounts.origin.saved_at_ms),
        });

        for page in Vec::from_iter(records).chunks(PAGE_ITEMS_MAX as usize) {
            let videos = page.iter().map(|record| v1::SavedVideo {
                id: record.id.to_string(),
                edited: listed.get(&record.id).map_or(0, |video| video.edited),
                is_removed: record.is_removed,
            });
            let request =
                v1::JudgeVideosRequest { source: Some(source.clone()), videos: videos.collect() };
            let judged = context.query(request, rpc!(backup.judge_videos)).await?;

            verdicts.has_lost_changes = judged.has_lost_changes;
            verdicts.by_video.extend(page.iter().map(|record| record.id).zip(judged.items));
        }
        Ok(verdicts)
    }

    /// Whether a record that the library calls newer really is. Without a stamp, only its revision can tell.
    pub(crate) fn is_newer(&self, record: &Record, video: &v1::Video) -> bool {
        self.stamped.contains(&record.id)
            || record.revision > video.revision
            || record.revision == 0
    }

    pub(crate) fn of(&self, id: VideoId) -> v1::JudgedVideo {
        self.by_video.get(&id).copied().unwrap_or_default()
    }
}
