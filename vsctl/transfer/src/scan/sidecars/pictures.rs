//! Finds the poster and the other artwork of a video, by the names that Kodi and Jellyfin use.

use std::{
    fs,
    path::{Path, PathBuf},
};

use vs_library::{
    artwork::Artwork,
    files::{
        companions::{FOLDER_POSTER_VIDEOS_MAX, POSTER_NAMES, THEME_PREFIX, first_picture, poster},
        kinds::{is_media_extension, lowercase_extension},
    },
    naming::VideoKind,
};

use super::{
    listing::Listings,
    series::{is_season, series_folder},
};
use crate::scan::naming::naming_on_disk;

const BACKDROP_NAMES: &[&str] = &["fanart", "backdrop", "background"];
const THUMB_NAMES: &[&str] = &["landscape", "thumb"];

/// The poster, and then the artwork. `stem` is the folded name that the video's own pictures have.
pub(crate) fn pictures(
    video: &Path,
    stem: &str,
    listings: &mut Listings,
) -> Vec<(Option<Artwork>, PathBuf)> {
    let folder = video.parent().unwrap_or(Path::new(""));
    let beside = listings.of(folder);
    let naming = naming_on_disk(video);
    let series = series_folder(video, &naming).map(|folder| listings.of(&folder));

    let own = |word: &str| first_picture(&beside, &[&format!("{stem}-{word}")]);
    let has_few = listings.count_videos(folder) <= FOLDER_POSTER_VIDEOS_MAX;
    let is_films_folder = naming.kind == VideoKind::Film && (has_few || has_one_film(folder));
    let of_film = |names| if is_films_folder { first_picture(&beside, names) } else { None };
    let of_series = |names: &[&str]| first_picture(series.as_ref()?, names);

    let poster = poster(stem, &beside, has_few || is_films_folder);
    let artwork = Artwork::ALL.into_iter().filter_map(|artwork| {
        let path = own(artwork.word_beside()).or_else(|| match artwork {
            Artwork::Thumb => of_film(THUMB_NAMES),
            Artwork::Backdrop => own("backdrop").or_else(|| of_film(BACKDROP_NAMES)),
            Artwork::SeriesPoster => of_series(POSTER_NAMES),
            Artwork::SeriesBackdrop => of_series(BACKDROP_NAMES),
            Artwork::SeasonPoster => {
                let named = of_series(&[&artwork.name_in_series_folder(naming.season)?]);
                if named.is_none() && is_season(folder) {
                    first_picture(&beside, POSTER_NAMES)
                } else {
                    named
                }
            }
        });
        Some((Some(artwork), path?))
    });
    poster.map(|path| (None, path)).into_iter().chain(artwork).collect()
}

/// Whether all videos of a folder are one film in its cuts, sizes and parts, or its extras. It reads a
/// large folder only up to its second film.
pub(crate) fn has_one_film(folder: &Path) -> bool {
    let Ok(entries) = fs::read_dir(Path::new(".").join(folder)) else { return false };
    let is_video = |path: &PathBuf| {
        let name = path.file_name().unwrap_or_default().to_string_lossy().to_lowercase();
        let is_theme_song = name.starts_with(THEME_PREFIX);
        is_media_extension(&lowercase_extension(path)) && !name.starts_with('.') && !is_theme_song
    };

    let videos = entries.flatten().map(|entry| folder.join(entry.file_name())).filter(is_video);
    let mut films = videos.map(|it| naming_on_disk(&it)).filter(|it| it.kind != VideoKind::Extra);
    let Some(first) = films.next() else { return true };
    films.all(|other| first.film.is_some() && other.film == first.film)
}
