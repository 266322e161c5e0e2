//! The title that an upload stores for a path.
//!
//! Invariant: these rules never change. A stored title that differs from their result counts as one
//! that somebody has set. Better titles are made when a video is shown, in the parent module.

use crate::folder::FolderPath;

/// Words that end the title in the name of a release.
const RELEASE_TAGS: &[&str] = &[
    "480p", "576p", "720p", "1080p", "1080i", "2160p", "bluray", "blu-ray", "bdrip", "brrip",
    "remux", "dvdrip", "webrip", "web-dl", "hdtv", "hdrip", "x264", "x265", "h264", "h265", "hevc",
    "xvid", "divx",
];
/// Names that say nothing about the video, even with a number after them.
const GENERIC_NAMES: &[&str] = &["movie", "film", "video", "main", "feature", "title", "title_t"];
/// Folders inside a DVD or a Blu-ray.
const DISC_FOLDERS: &[&str] = &["video_ts", "bdmv", "stream"];

/// A better title than `stem`, the name of a file without its extension, if its path has one.
#[must_use]
pub fn title_of_file(path: &FolderPath, stem: &str) -> Option<String> {
    let name = stem.to_lowercase();
    let folder = title_of_folder(path);
    let is_on_blu_ray = format!("/{path}/").to_lowercase().contains("/bdmv/stream/");

    if name.starts_with("vts_") || name == "video_ts" || is_on_blu_ray {
        // The files of a disc must not all get the same title.
        return folder
            .map(|disc| if name == "vts_01_1" { disc } else { format!("{disc} ({stem})") });
    }

    if is_generic_name(&name) {
        // A year in its name tells the folder of one video from a folder such as `Downloads`.
        let title = folder.filter(|folder| {
            folder.split(' ').skip(1).any(|word| word.starts_with('(') && is_year(bare(word)))
        })?;
        return Some(if GENERIC_NAMES.contains(&name.trim_end_matches('0')) {
            title
        } else {
            format!("{title} ({stem})")
        });
    }
    release_title(stem)
}

/// The title of the nearest folder that is not part of a disc's own structure.
#[must_use]
pub fn title_of_folder(path: &FolderPath) -> Option<String> {
    let name = path.names().rfind(|name| !DISC_FOLDERS.contains(&name.to_lowercase().as_str()))?;
    Some(release_title(name).unwrap_or_else(|| name.to_owned()))
}

/// Whether `name` says nothing about the content, as with `movie` or `title00`.
pub(super) fn is_generic_name(name: &str) -> bool {
    GENERIC_NAMES.contains(&name.to_lowercase().trim_end_matches(|c: char| c.is_ascii_digit()))
}

/// Whether `word` is a release tag, such as `1080p`, `[BluRay]` or `x264-GRP`.
pub(super) fn is_release_tag(word: &str) -> bool {
    let word = bare(word).to_lowercase();
    RELEASE_TAGS.iter().any(|tag| {
        word.strip_prefix(tag).is_some_and(|group| group.is_empty() || group.starts_with('-'))
    })
}

/// `City Lights (1931)` for `City.Lights.1931.1080p.BluRay.x264-GRP`; none for a name that is not
/// that of a release.
fn release_title(name: &str) -> Option<String> {
    let words: Vec<_> = name.split(['.', '_', ' ']).filter(|word| !word.is_empty()).collect();
    let is_tag = |word: &&str| is_release_tag(word);

    // The title is what stands before the first tag.
    let mut title: Vec<_> =
        words[..words.iter().position(is_tag)?].iter().map(|word| (*word).to_owned()).collect();
    title.pop_if(|word| word == "-");

    match title.iter().rposition(|word| is_year(bare(word))).filter(|at| *at > 0) {
        // A year that a month follows is a date, as cameras write it.
        Some(at)
            if title
                .get(at + 1)
                .is_some_and(|month| month.len() == 2 && month.parse::<u8>().is_ok()) =>
        {
            return None;
        }
        Some(at) => title[at] = format!("({})", bare(&title[at])),
        None if title.is_empty() => return None,
        // One tag is not enough: `clip_720p` and `clip_1080p` differ only in it.
        None if words.iter().filter(|word| is_tag(word)).count() < 2 && !name.contains('.') => {
            return None;
        }
        None => {}
    }

    // A word such as `CD2` among the tags keeps the parts of one video apart.
    let part =
        words[title.len()..].iter().flat_map(|word| word.split('-')).find(|word| is_part(word));
    title.extend(part.map(str::to_owned));
    Some(title.join(" "))
}

/// The word without brackets around it.
pub(super) fn bare(word: &str) -> &str {
    word.trim_matches(['(', ')', '[', ']'])
}

/// Whether `word` numbers a part of a film, as `CD2` does.
fn is_part(word: &str) -> bool {
    let name = word.trim_end_matches(|c: char| c.is_ascii_digit());
    name != word && ["cd", "part", "disc"].contains(&name.to_lowercase().as_str())
}

pub(super) fn is_year(word: &str) -> bool {
    word.len() == 4 && matches!(word.parse(), Ok(1888..=2099_u16))
}
