//! What tracks are called as files. Titles and uploaded names are written by other people, so they
//! are not trusted.

use std::path::{Path, PathBuf};

use vs_core::{
    manifest::{ORIGINAL_TRACK, POSTER_TRACK, Track, picture_role},
    media::details::TrackFlag,
    subtitles::file_name::{UNKNOWN_LANGUAGE, ending_for},
    text::sanitize,
};

use crate::artwork::{Artwork, series_folder};

/// Longest name of a file in bytes, without its extension and `.part`.
pub const NAME_BYTES_MAX: usize = 200;
const EXTENSION_BYTES_MAX: usize = 8;

/// A name for one file or folder that is not hidden, is no flag, and has no control characters. May
/// be empty.
#[must_use]
pub fn safe_name(text: &str) -> String {
    let is_unsafe =
        |c: char| c == '/' || sanitize(c.encode_utf8(&mut [0; 4])).len() != c.len_utf8();
    let name = text.trim_start_matches(['.', '-', ' ']).replace(is_unsafe, "_");
    name[..name.floor_char_boundary(NAME_BYTES_MAX)].trim_end().to_owned()
}

/// A safe name that also has none of the characters that the file systems of USB disks refuse.
#[must_use]
pub fn portable_name(text: &str) -> String {
    safe_name(&text.replace(": ", " - ").replace(['\\', ':', '*', '?', '"', '<', '>', '|'], "_"))
}

/// The uploaded name without folders and extension, and the ending of a file with this track.
#[must_use]
pub fn split_name<'a>(uploaded_as: &'a str, track: &Track) -> (&'a str, String) {
    let name = uploaded_as
        .rsplit(['/', '\\'])
        .next()
        .unwrap_or_default()
        .trim_start_matches(['.', '-', ' ']);
    let split =
        name.rsplit_once('.').filter(|(_, extension)| extension.len() <= EXTENSION_BYTES_MAX);
    let ending = match (track.name.as_str(), split, picture_word(track)) {
        (ORIGINAL_TRACK, Some((_, extension)), _) => format!(".{}", safe_name(extension)),
        (ORIGINAL_TRACK, None, _) => String::new(),
        (.., Some(word)) => format!("-{word}.{}", picture_extension(track)),
        (name, ..) if track.init.is_empty() => format!(".{name}.vtt"),
        (name, ..) => format!(".{name}.mp4"),
    };
    (split.map_or(name, |(stem, _)| stem), ending)
}

/// `Heat.en.forced.vtt`, `Heat.en.forced.2.vtt`, … or `Heat-poster.jpg`, … beside `Heat.mkv`.
pub fn paths_beside(video_file: &Path, track: &Track) -> impl Iterator<Item = PathBuf> + use<> {
    let stem = video_file.with_extension("").into_os_string();
    let (words, extension) = match picture_word(track) {
        // No program takes a file of this name for the poster.
        Some(word) if track.has_flag(TrackFlag::Hidden) => {
            (format!("-{word}.unlisted"), picture_extension(track))
        }
        Some(word) => (format!("-{word}"), picture_extension(track)),
        None => (ending_for(track), "vtt".to_owned()),
    };

    let needs_language = picture_word(track).is_none() && track.language_tag().is_none();

    (1_u64..).map(move |nth| {
        let number = match nth {
            1 => String::new(),
            _ if needs_language => format!(".{UNKNOWN_LANGUAGE}.{nth}"),
            _ => format!(".{nth}"),
        };
        let mut path = stem.clone();
        path.push(format!("{words}{number}.{extension}"));
        path.into()
    })
}

/// Where media centres look for a picture of a series, such as `Coast/season01-poster.jpg`. `None` for
/// any other track. The episode's file lies below `root`.
#[must_use]
pub fn path_in_series_folder(
    root: &Path,
    episode_file: &Path,
    track: &Track,
    season: Option<u32>,
) -> Option<PathBuf> {
    let name = Artwork::of_track(&track.name)?.name_in_series_folder(season)?;
    Some(series_folder(root, episode_file).join(format!("{name}.{}", picture_extension(track))))
}

fn picture_extension(track: &Track) -> String {
    safe_name(&track.codec.replace("mjpeg", "jpg"))
}

/// The word that ends the name of a picture. `None` for any other track.
fn picture_word(track: &Track) -> Option<&'static str> {
    let of_poster = (picture_role(&track.name) == POSTER_TRACK).then_some(POSTER_TRACK);
    of_poster.or_else(|| Artwork::of_track(&track.name).map(Artwork::word_beside))
}
