//! Finds the poster and the other artwork of a video, by the names that Kodi and Jellyfin use.

use std::{
    fs,
    path::{Path, PathBuf},
};

use vs_library::{artwork::Artwork, naming::VideoKind};

use super::{
    listing::{Listing, Listings, THEME_PREFIX},
    series::{is_season, series_folder},
};
use crate::scan::{
    content::{is_media_extension, lowercase_extension},
    naming::naming_on_disk,
};

const EXTENSIONS: [&str; 4] = ["jpg", "jpeg", "png", "webp"];
/// `poster.jpg` belongs to a video with its trailer or its parts, but not to a whole collection.
const FOLDER_POSTER_VIDEOS_MAX: usize = 3;
/// The names of a folder's own pictures.
const POSTER_NAMES: &[&str] = &["poster", "folder", "cover"];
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

    let own = |word: &str| first(&beside, &[&format!("{stem}-{word}")]);
    let has_few = listings.count_videos(folder) <= FOLDER_POSTER_VIDEOS_MAX;
    let is_films_folder = naming.kind == VideoKind::Film && (has_few || has_one_film(folder));
    let of_film = |names| first(&beside, names).filter(|_| is_films_folder);
    let of_series = |names: &[&str]| first(series.as_ref()?, names);

    let poster = own("poster")
        .or_else(|| first(&beside, &[stem]))
        .or_else(|| first(&beside, POSTER_NAMES).filter(|_| has_few || is_films_folder));
    let artwork = Artwork::ALL.into_iter().filter_map(|artwork| {
        let path = own(artwork.word_beside()).or_else(|| match artwork {
            Artwork::Thumb => of_film(THUMB_NAMES),
            Artwork::Backdrop => own("backdrop").or_else(|| of_film(BACKDROP_NAMES)),
            Artwork::SeriesPoster => of_series(POSTER_NAMES),
            Artwork::SeriesBackdrop => of_series(BACKDROP_NAMES),
            Artwork::SeasonPoster => of_series(&[&artwork.name_in_series_folder(naming.season)?])
                .or_else(|| first(&beside, POSTER_NAMES).filter(|_| is_season(folder))),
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

fn first(listing: &Listing, names: &[&str]) -> Option<PathBuf> {
    let mut names =
        names.iter().flat_map(|name| EXTENSIONS.map(|extension| format!("{name}.{extension}")));
    names.find_map(|name| listing.get(&name)).cloned()
}
