//! Playlists in a backup, with everybody's Favourites and Watch later. Only an admin saves or restores them.

use std::collections::{BTreeSet, HashSet};

use vs_client::rpc;
use vs_core::{
    error::{ErrorCode, Failure},
    text::{counted, sanitize},
};
use vs_export::tables::{Kind, SavedPlaylist};
use vs_wire::v1;
use vsctl_base::context::Context;

use super::{
    access::is_admin,
    table::{NewRun, Row, RowHistory, read_table},
};
use crate::{
    format::contents::{Backup, write_checked},
    medium::folder::FileMode,
};

const FILE: &str = "playlists.json";
/// The JSON key of the content in its file.
const KEY: &str = "playlists";

impl Row for SavedPlaylist {
    const TABLE: &str = KEY;

    fn key(&self) -> String {
        self.id.clone()
    }
}

pub fn read(backup: &Backup) -> Result<Vec<SavedPlaylist>, Failure> {
    read_table(backup, KEY)
}

/// Returns `None` if the file is missing or damaged.
pub(crate) fn saved_ids(backup: &Backup) -> Option<v1::IdList> {
    if !backup.has_own(FILE) {
        return None;
    }
    let rows = read(backup).ok()?;
    Some(v1::IdList { ids: rows.into_iter().map(|row| row.id).collect() })
}

pub async fn save(backup: &Backup, run: NewRun<'_>, context: &Context) -> Result<(), Failure> {
    let saved = fetch(context).await?;
    RowHistory::save(backup, read(backup).ok().as_deref(), &saved, run).await?;
    write_checked(backup, &backup.own_path(FILE), KEY, &saved, FileMode::OwnerOnly).await
}

pub(crate) async fn fetch(context: &Context) -> Result<Vec<SavedPlaylist>, Failure> {
    let mut saved = Vec::new();
    let mut page_token = String::new();
    loop {
        let page = context
            .query(v1::SavePlaylistsRequest { page_token }, rpc!(backup.save_playlists))
            .await?;
        saved.extend(page.items.into_iter().map(SavedPlaylist::from));
        page_token = page.next_page_token;
        if page_token.is_empty() {
            return Ok(saved);
        }
    }
}

/// Adds the playlists that are missing, and renews those that are older than in the backup. To be called
/// after their owners are restored.
pub async fn restore(backup: &Backup, context: &Context) -> Result<(), Failure> {
    if !backup.has_own(FILE) || !is_admin(context).await? {
        return Ok(());
    }

    let mut restored = 0_usize;
    let mut without_owner = BTreeSet::new();
    let saved = read(backup)?;
    for playlist in saved {
        let owner = playlist.owner.clone();
        let request = v1::RestorePlaylistRequest {
            playlist: Some(playlist.into()),
            dry_run: context.dry_run,
        };
        match context.query(request, rpc!(backup.restore_playlist)).await {
            Err(failure) if failure.code == ErrorCode::NotFound => {
                without_owner.insert(owner);
            }
            answer => restored += usize::from(answer?.is_changed),
        }
    }

    if restored > 0 {
        let what = counted(restored, "playlist");
        context.report_change(&format!("restore {what}"), &format!("restored {what}"));
    }

    if !without_owner.is_empty() && !context.dry_run {
        let names = sanitize(&Vec::from_iter(without_owner).join(", "));
        context.ui.message(&format!(
            "! skipped the playlists of {names}: this library has no such accounts"
        ));
    }
    Ok(())
}

/// Brings one playlist back. If the library still has it, that gets the videos that it has lost.
pub(crate) async fn restore_named(saved: SavedPlaylist, context: &Context) -> Result<(), Failure> {
    let what = sanitize(&format!("the playlist {}", saved.name));
    let playlist =
        match fetch(context).await?.into_iter().find(|present| present.is_same_list(&saved)) {
            Some(present) => {
                let merged = present.with_videos_of(&saved);
                if merged.is_some() && present.kind == Kind::Named {
                    confirm_if_linked(&present.id, &what, context).await?;
                }
                merged
            }
            None => Some(SavedPlaylist { changed_at_ms: context.began_at_ms, ..saved }),
        };
    let Some(playlist) = playlist else {
        context.ui.message(&format!("{what} already has all its videos from that run"));
        return Ok(());
    };

    let request =
        v1::RestorePlaylistRequest { playlist: Some(playlist.into()), dry_run: context.dry_run };
    if !context.query(request, rpc!(backup.restore_playlist)).await?.is_changed {
        return Err(Failure::new(ErrorCode::Conflict, format!("{what} was modified concurrently"))
            .hint("run the same command again"));
    }
    context.report_change(&format!("restore {what}"), &format!("restored {what}"));
    Ok(())
}

/// The link of a playlist plays even private videos.
async fn confirm_if_linked(id: &str, what: &str, context: &Context) -> Result<(), Failure> {
    let no_change = v1::ChangePlaylistRequest {
        dry_run: true,
        ..v1::ChangePlaylistRequest::setting(id, Vec::new(), false)
    };
    if context.query(no_change, rpc!(playlists.change_playlist)).await?.links == 0 {
        return Ok(());
    }

    let consequence = format!("anyone with a link to {what} would see the restored videos");
    if context.dry_run {
        context.ui.plan(&format!("plan: {consequence}"));
        return Ok(());
    }
    context.ui.confirm(&format!("{consequence}; continue?")).await
}

/// Names the playlists that a restore has left with other videos than the backup's, since they were changed after a recovery.
pub(crate) async fn warn_of_conflicts(backup: &Backup, context: &Context) -> Result<(), Failure> {
    if !backup.has_own(FILE) || !is_admin(context).await? {
        return Ok(());
    }

    let saved = read(backup)?;
    if saved.is_empty() {
        return Ok(());
    }
    for present in fetch(context).await? {
        let older = saved.iter().find(|saved| {
            saved.is_same_list(&present) && saved.changed_at_ms < present.changed_at_ms
        });
        let Some(older) = older else { continue };

        let saved_videos: HashSet<_> = older.videos.iter().collect();
        let extra = present.videos.iter().filter(|video| !saved_videos.contains(video)).count();
        if extra > 0 && present.kind == Kind::Named {
            context.ui.message(&sanitize(&format!(
                "! the playlist {} has {} not in the backup, visible to anyone with a link; \
                 check for any that you had removed: `vsctl playlist show {}`",
                present.name,
                counted(extra, "video"),
                present.id
            )));
        }
        if present.with_videos_of(older).is_some() {
            context.ui.message(&sanitize(&format!(
                "! the playlist {} was changed since the recovery; to add the videos that \
                 only the backup has: `vsctl backup restore {} --playlist {}`",
                present.name, backup.medium.arguments, older.id
            )));
        }
    }
    Ok(())
}
