//! The pictures that a video can have beside its poster. Each is a track of the kind `poster` with a
//! name of its own.

use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};
use vs_core::manifest::{POSTER_TRACK, picture_role};

use crate::naming::{VideoKind, season_of_folder};

/// Each episode has its own copy of the pictures of its series. They are small beside a video, and
/// so they are seen, trashed and saved exactly with the episodes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Artwork {
    /// A wide picture for the background.
    Backdrop,
    /// A still of the video.
    Thumb,
    SeriesPoster,
    SeasonPoster,
    SeriesBackdrop,
}

impl Artwork {
    pub const ALL: [Self; 5] =
        [Self::Thumb, Self::Backdrop, Self::SeriesPoster, Self::SeasonPoster, Self::SeriesBackdrop];

    #[must_use]
    pub fn track_name(self) -> &'static str {
        match self {
            Self::Backdrop => "backdrop",
            Self::Thumb => "thumb",
            Self::SeriesPoster => "series-poster",
            Self::SeasonPoster => "season-poster",
            Self::SeriesBackdrop => "series-backdrop",
        }
    }

    #[must_use]
    pub fn of_track(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|artwork| artwork.track_name() == picture_role(name))
    }

    #[must_use]
    pub fn is_of_series(self) -> bool {
        matches!(self, Self::SeriesPoster | Self::SeasonPoster | Self::SeriesBackdrop)
    }

    /// What follows the name of a video in that of the picture, as in `Heat-fanart.jpg`.
    #[must_use]
    pub fn word_beside(self) -> &'static str {
        if self == Self::Backdrop { "fanart" } else { self.track_name() }
    }

    /// Returns the file stem under which Kodi and Jellyfin look for this artwork in a series' folder, if it belongs there.
    #[must_use]
    pub fn name_in_series_folder(self, season: Option<u32>) -> Option<String> {
        match (self, season) {
            (Self::SeriesPoster, _) => Some("poster".to_owned()),
            (Self::SeriesBackdrop, _) => Some("fanart".to_owned()),
            (Self::SeasonPoster, Some(0)) => Some("season-specials-poster".to_owned()),
            (Self::SeasonPoster, Some(season)) => Some(format!("season{season:02}-poster")),
            (Self::SeasonPoster | Self::Backdrop | Self::Thumb, _) => None,
        }
    }
}

/// What a picture of a video is wanted for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum PictureRole {
    /// The upright picture of a film, or of the series of an episode.
    Poster,
    /// A picture in the shape of the video, for its tile.
    Still,
    /// A large picture behind the details of a film or a series.
    Backdrop,
}

impl PictureRole {
    #[must_use]
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Poster => "poster",
            Self::Still => "still",
            Self::Backdrop => "backdrop",
        }
    }

    /// The names of the tracks that can give the picture, the best first. A video that has none of
    /// them gives one of its frames.
    #[must_use]
    pub fn track_names(self, kind: VideoKind) -> Vec<&'static str> {
        let thumb = Artwork::Thumb.track_name();
        let backdrop = Artwork::Backdrop.track_name();
        match (self, kind) {
            (Self::Poster, _) => vec![
                Artwork::SeriesPoster.track_name(),
                Artwork::SeasonPoster.track_name(),
                POSTER_TRACK,
                thumb,
            ],
            // The poster of a film is upright, and an extra in its folder has the same one.
            (Self::Still, VideoKind::Film | VideoKind::Extra) => vec![thumb, backdrop],
            (Self::Still, VideoKind::Episode) => vec![thumb, POSTER_TRACK],
            (Self::Still, VideoKind::Clip) => vec![POSTER_TRACK, thumb],
            (Self::Backdrop, _) => vec![Artwork::SeriesBackdrop.track_name(), backdrop, thumb],
        }
    }
}

/// The folder for the files of a series, given that of an episode below `root`.
#[must_use]
pub fn series_folder(root: &Path, episode_file: &Path) -> PathBuf {
    let folder = episode_file.parent().unwrap_or(root);
    let name = folder.file_name().unwrap_or_default().to_string_lossy();
    let is_season = folder != root && season_of_folder(&name).is_some();
    if is_season && let Some(series) = folder.parent() {
        return series.to_owned();
    }
    folder.to_owned()
}
