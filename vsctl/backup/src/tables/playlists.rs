//! Playlists in a backup, with everybody's Favourites and Watch later. Only an admin saves or restores them.

use serde::{Deserialize, Serialize};
use vs_client::rpc;
use vs_core::{
    error::{ErrorCode, Failure},
    feature::Feature,
    text::{counted, sanitize},
};
use vs_wire::v1;
use vsctl_base::context::Context;

use super::access::is_admin;
use crate::{
    format::contents::{Backup, read_checked, write_checked},
    medium::folder::FileMode,
};

const FILE: &str = "playlists.json";
/// The JSON key of the content in its file.
const KEY: &str = "playlists";

#[derive(Debug, Serialize, Deserialize)]
pub struct SavedPlaylist {
    id: String,
    kind: Kind,
    name: String,
    owner: String,
    /// `None` stands for every account.
    viewers: Option<Vec<String>>,
    source: Option<String>,
    created_at_ms: u64,
    changed_at_ms: u64,
    videos: Vec<String>,
}

#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
enum Kind {
    Named,
    Favourites,
    WatchLater,
}

pub fn read(backup: &Backup) -> Result<Vec<SavedPlaylist>, Failure> {
    let path = backup.own_path(FILE);
    if backup.has_own(FILE) { read_checked(backup, &path, KEY) } else { Ok(Vec::new()) }
}

pub async fn save(backup: &Backup, context: &Context) -> Result<(), Failure> {
    if !context.supports(Feature::Playlists).await? {
        return Ok(());
    }

    let mut saved = Vec::new();
    let mut page_token = String::new();
    loop {
        let page = context
            .query(v1::SavePlaylistsRequest { page_token }, rpc!(backup.save_playlists))
            .await?;
        saved.extend(page.items.into_iter().map(SavedPlaylist::from));
        page_token = page.next_page_token;
        if page_token.is_empty() {
            break;
        }
    }

    if saved.is_empty() && !backup.has_own(FILE) {
        return Ok(());
    }
    write_checked(backup, &backup.own_path(FILE), KEY, &saved, FileMode::OwnerOnly).await
}

/// Adds the playlists that are missing, and renews those that are older than in the backup. To be called
/// after their owners are restored.
pub async fn restore(backup: &Backup, context: &Context) -> Result<(), Failure> {
    if !backup.has_own(FILE) || !is_admin(context).await? {
        return Ok(());
    }

    let mut restored = 0_usize;
    let mut without_owner = Vec::new();
    context.require(Feature::Playlists, "playlists").await?;
    for playlist in read(backup)? {
        let owner = playlist.owner.clone();
        let request = v1::RestorePlaylistRequest {
            playlist: Some(playlist.into()),
            dry_run: context.dry_run,
        };
        match context.query(request, rpc!(backup.restore_playlist)).await {
            Err(failure) if failure.code == ErrorCode::NotFound => without_owner.push(owner),
            answer => restored += usize::from(answer?.is_changed),
        }
    }

    if restored > 0 {
        let what = counted(restored, "playlist");
        context.report_change(&format!("restore {what}"), &format!("restored {what}"));
    }
    without_owner.sort();
    without_owner.dedup();
    if !without_owner.is_empty() && !context.dry_run {
        let names = sanitize(&without_owner.join(", "));
        context.ui.message(&format!(
            "! the playlists of {names} are left out, since this library has no such accounts"
        ));
    }
    Ok(())
}

impl From<v1::SavedPlaylist> for SavedPlaylist {
    fn from(playlist: v1::SavedPlaylist) -> Self {
        Self {
            kind: match playlist.kind() {
                v1::PlaylistKind::Named => Kind::Named,
                v1::PlaylistKind::Favourites => Kind::Favourites,
                v1::PlaylistKind::WatchLater => Kind::WatchLater,
            },
            id: playlist.id,
            name: playlist.name,
            owner: playlist.owner,
            viewers: playlist.viewers.map(|viewers| viewers.names),
            source: playlist.source,
            created_at_ms: playlist.created_at_ms,
            changed_at_ms: playlist.changed_at_ms,
            videos: playlist.videos,
        }
    }
}

impl From<SavedPlaylist> for v1::SavedPlaylist {
    fn from(playlist: SavedPlaylist) -> Self {
        let kind = match playlist.kind {
            Kind::Named => v1::PlaylistKind::Named,
            Kind::Favourites => v1::PlaylistKind::Favourites,
            Kind::WatchLater => v1::PlaylistKind::WatchLater,
        };
        Self {
            id: playlist.id,
            kind: kind.into(),
            name: playlist.name,
            owner: playlist.owner,
            viewers: playlist.viewers.map(|names| v1::Viewers { names }),
            source: playlist.source,
            created_at_ms: playlist.created_at_ms,
            changed_at_ms: playlist.changed_at_ms,
            videos: playlist.videos,
        }
    }
}
