//! Folders, series, playlists and positions.

use std::str::FromStr;

use schemars::JsonSchema;
use vs_core::error::{ErrorCode, Failure};
use vs_library::folder::FolderPath;
use vs_wire::v1::{self, Shelf};

use super::values::{Timestamp, non_empty, row, timestamp};

/// A list of videos that is asked for by its name.
#[derive(Clone, Copy, Debug)]
pub struct VideoList(pub Shelf);

impl FromStr for VideoList {
    type Err = Failure;

    fn from_str(name: &str) -> Result<Self, Failure> {
        match name {
            "continue" => Ok(Self(Shelf::Continue)),
            "next" => Ok(Self(Shelf::NextEpisodes)),
            "recent" => Ok(Self(Shelf::RecentlyAdded)),
            "recorded" => Ok(Self(Shelf::Recorded)),
            "films" => Ok(Self(Shelf::Films)),
            "clips" => Ok(Self(Shelf::Clips)),
            _ => Err(Failure::new(ErrorCode::NotFound, "no such list")
                .because("valid lists are continue, next, recent, recorded, films and clips")),
        }
    }
}

row! {
    #[derive(JsonSchema)]
    #[schemars(rename = "Folder")]
    pub struct FolderRow(folder: &v1::Folder) {
        path: String = folder.path.clone(),
        name: String = FolderPath::of_tag(&folder.path).name().to_owned(),
        /// In it and below it.
        videos: u64 = folder.videos,
        /// The files in it and below it that belong to no video, such as photos.
        files: u64 = folder.files,
        /// The video whose poster stands for it.
        cover_id: Option<String> = non_empty(&folder.cover),
        /// Null unless it, or a folder around it, is limited to some accounts.
        viewers: Option<Vec<String>> = folder.viewers.clone().map(|viewers| viewers.names),
    }
}

row! {
    #[derive(JsonSchema)]
    #[schemars(rename = "RenamedFolder")]
    pub struct RenamedFolderRow(path: &str, renamed: &v1::RenameFolderResponse) {
        path: String = FolderPath::of_tag(path).to_string(),
        moved: u64 = renamed.moved,
        /// Videos of other accounts, which stay in the old folder.
        left: u64 = renamed.left,
    }
}

row! {
    #[derive(JsonSchema)]
    #[schemars(rename = "EffectOfViewers")]
    pub struct FolderViewersRow(path: &str, effect: &v1::SetFolderViewersResponse) {
        path: String = FolderPath::of_tag(path).to_string(),
        /// How many videos it covers now.
        videos: u64 = effect.videos,
        warnings: Vec<String> = {
            let shortfall = effect.shortfall.iter().map(|shortfall| &shortfall.what);
            effect.warnings.iter().chain(shortfall).cloned().collect()
        },
    }
}

row! {
    #[derive(JsonSchema)]
    #[schemars(rename = "Series")]
    pub struct SeriesRow(series: &v1::Series) {
        name: String = series.name.clone(),
        seasons: u64 = series.seasons,
        episodes: u64 = series.episodes,
        /// How many of them the caller has watched.
        watched: u64 = series.watched,
        cover_id: Option<String> = non_empty(&series.cover),
        /// The episode to play now. It is null once all are watched.
        next_id: Option<String> = non_empty(&series.next),
    }
}

row! {
    /// An ordered list. What it says of its videos is about those that the caller sees.
    #[derive(JsonSchema)]
    #[schemars(rename = "Playlist")]
    pub struct PlaylistRow(playlist: &v1::Playlist) {
        id: String = playlist.id.clone(),
        name: String = playlist.name.clone(),
        /// `named`, `favourites` or `watch-later`.
        kind: &'static str = playlist.kind().name(),
        owner: Option<String> = non_empty(&playlist.owner),
        /// Null if every account sees it.
        viewers: Option<Vec<String>> = playlist.viewers.clone().map(|viewers| viewers.names),
        videos: u64 = playlist.videos,
        duration_ms: u64 = playlist.duration_ms,
        /// The id of the playlist's first video.
        cover_id: Option<String> = non_empty(&playlist.cover),
        changed_at: Option<Timestamp> = timestamp(playlist.changed_at_ms),
        /// The accounts and groups that may add to it besides its owner.
        contributors: Vec<String> = playlist.contributors.clone(),
    }
}

row! {
    /// Where the caller goes on in a video.
    #[derive(JsonSchema)]
    #[schemars(rename = "Position")]
    pub struct PositionRow(position: &v1::Position) {
        id: String = position.video.clone(),
        position_ms: u64 = position.position_ms,
        watched: bool = position.watched,
    }
}
