//! The keys that a backup has for the folder and the contributors of a playlist.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use vs_core::{
    error::{ErrorCode, Failure},
    id::{AccountId, VideoId},
};
use vs_library::folder::FolderPath;
use vsd_core_state::meta::{View, table::playlists::Album};
use vsd_library::videos::describe::viewer_names;

use super::people::IdsByName;

#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default)]
struct SavedAlbum {
    folder: Option<FolderPath>,
    contributors: Vec<String>,
    /// The name is empty for an account that was removed.
    added_by: BTreeMap<VideoId, String>,
}

pub(super) fn save(view: &View<'_>, album: &Album) -> Result<String, Failure> {
    if album.is_default() {
        return Ok(String::new());
    }

    let mut added_by = BTreeMap::new();
    for (video, account) in &album.added_by {
        added_by.insert(
            *video,
            view.account(*account)?.map(|account| account.name).unwrap_or_default(),
        );
    }
    let saved = SavedAlbum {
        folder: album.folder.clone(),
        contributors: viewer_names(view, &album.contributors)?.names,
        added_by,
    };
    Ok(serde_json::json!(saved).to_string())
}

pub(super) fn restore(json: &str, ids: &IdsByName) -> Result<Album, Failure> {
    if json.is_empty() {
        return Ok(Album::default());
    }
    let saved: SavedAlbum = serde_json::from_str(json).map_err(|error| {
        Failure::new(ErrorCode::Invalid, "invalid playlist in the backup").because(error)
    })?;

    // What a missing account has added must not count as the owner's, which the link would play.
    let missing = AccountId::from_random([0; 16]);
    Ok(Album {
        folder: saved.folder,
        contributors: ids.viewers(&saved.contributors),
        added_by: saved
            .added_by
            .into_iter()
            .map(|(video, name)| (video, ids.account(&name).unwrap_or(missing)))
            .collect(),
    })
}
