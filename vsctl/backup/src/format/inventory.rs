//! The videos that a library had at the last run, and which of them were saved as they were.
//!
//! With it, a backup or an export asks the library only for what has changed. It is a cache: without it, a run looks at
//! every video.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use vs_client::rpc;
use vs_core::{
    error::{ErrorCode, Failure},
    id::VideoId,
};
use vs_wire::v1::{self, ChangeScope, ChangedState};
use vsctl_base::context::Context;

use super::contents::{Backup, read_checked, write_checked};
use crate::medium::folder::FileMode;

const FILE: &str = "inventory.json";
const KEY: &str = "inventory";

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum VideoState {
    /// It is saved as the library has it.
    Saved,
    Unsaved,
    /// Its stream is live.
    Live,
    /// It has nothing to save yet.
    Empty,
    Trashed,
}

/// The fields are as in [`v1::ChangedVideo`].
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct ListedVideo {
    pub(crate) state: VideoState,
    pub(crate) title: String,
    pub(crate) fingerprint: u64,
    pub(crate) edited: u64,
    pub(crate) listed_index: u64,
    pub(crate) created_at_ms: u64,
}

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct Inventory {
    /// Empty if the library has no stamps yet.
    pub(crate) checkpoint: String,
    pub(crate) position: u64,
    /// By the clock of the server.
    pub(crate) listed_at_ms: u64,
    pub(crate) videos: BTreeMap<VideoId, ListedVideo>,
}

impl Inventory {
    /// Asks the library what has changed. `is_interrupted` says whether a run has saved videos since this was stored.
    pub(crate) async fn refresh(
        self,
        is_interrupted: bool,
        context: &Context,
    ) -> Result<Self, Failure> {
        let request = |page_token| v1::ListChangesRequest {
            checkpoint: self.checkpoint.clone(),
            page_token,
            consistency: context.consistency(),
        };
        let mut changes = context.query(request(String::new()), rpc!(backup.list_changes)).await?;
        while !changes.next_page_token.is_empty() {
            let page =
                context.query(request(changes.next_page_token), rpc!(backup.list_changes)).await?;
            changes.items.extend(page.items);
            changes.next_page_token = page.next_page_token;
        }
        self.with_changes(changes, is_interrupted)
    }

    pub(crate) fn with_changes(
        mut self,
        changes: v1::VideoChanges,
        is_interrupted: bool,
    ) -> Result<Self, Failure> {
        let earlier = match changes.scope() {
            ChangeScope::Changed => BTreeMap::new(),
            // An interrupted run may have saved viewers that were changed back since, which no fingerprint shows.
            ChangeScope::All if !is_interrupted => std::mem::take(&mut self.videos),
            ChangeScope::All | ChangeScope::Unspecified => {
                self.videos.clear();
                BTreeMap::new()
            }
        };

        for item in changes.items {
            let id = item.id.parse();
            let id =
                id.map_err(|_| Failure::new(ErrorCode::Internal, "the server sent an invalid id"))?;
            let is_saved = earlier.get(&id).is_some_and(|old| {
                old.state == VideoState::Saved && old.fingerprint == item.fingerprint
            });

            let state = match item.state() {
                ChangedState::Stored if is_saved => VideoState::Saved,
                ChangedState::Stored | ChangedState::Unspecified => VideoState::Unsaved,
                ChangedState::Live => VideoState::Live,
                ChangedState::Empty => VideoState::Empty,
                ChangedState::Trashed => VideoState::Trashed,
                ChangedState::Purged => {
                    self.videos.remove(&id);
                    continue;
                }
            };
            let v1::ChangedVideo {
                title, fingerprint, edited, listed_index, created_at_ms, ..
            } = item;
            self.videos.insert(
                id,
                ListedVideo { state, title, fingerprint, edited, listed_index, created_at_ms },
            );
        }

        let v1::VideoChanges { checkpoint, position, listed_at_ms, .. } = changes;
        Ok(Self { checkpoint, position, listed_at_ms, videos: self.videos })
    }

    /// Lists the videos outside the trash, oldest first.
    pub(crate) fn oldest_first(&self) -> Vec<(VideoId, &ListedVideo)> {
        let mut videos = Vec::from_iter(self.videos.iter().map(|(id, video)| (*id, video)));
        videos.retain(|(_, video)| video.state != VideoState::Trashed);
        videos.sort_by_key(|(_, video)| (video.listed_index, video.created_at_ms));
        videos
    }

    /// Notes whether a video is saved as the library has it.
    pub(crate) fn set_saved(&mut self, id: VideoId, is_saved: bool) {
        if let Some(video) = self.videos.get_mut(&id)
            && matches!(video.state, VideoState::Saved | VideoState::Unsaved)
        {
            video.state = if is_saved { VideoState::Saved } else { VideoState::Unsaved };
        }
    }
}

/// The content of a backup's `inventory.json`.
#[derive(Debug, Default, Serialize, Deserialize)]
pub(crate) struct StoredInventory {
    /// When the run that wrote it began.
    pub(crate) run_ms: u64,
    /// The removed accounts that its records still name.
    pub(crate) removed_accounts: Vec<String>,
    pub(crate) inventory: Inventory,
}

impl StoredInventory {
    /// Returns `None` if it is missing or damaged, or if a run has written records without regard to it.
    pub(crate) fn read(backup: &Backup) -> Option<Self> {
        let stored: Self = read_checked(backup, &backup.own_path(FILE), KEY).ok()?;
        let last = backup.header.last_run.as_ref()?;
        (last.inventory_ms == Some(stored.run_ms)).then_some(stored)
    }

    /// Whether the backup's records are those that it describes.
    pub(crate) fn is_current(&self, backup: &Backup) -> bool {
        backup
            .header
            .last_run
            .as_ref()
            .is_some_and(|run| run.has_ended && run.began_at_ms == self.run_ms)
    }

    pub(crate) async fn save(&self, backup: &Backup) -> Result<(), Failure> {
        write_checked(backup, &backup.own_path(FILE), KEY, self, FileMode::Usual).await
    }
}
