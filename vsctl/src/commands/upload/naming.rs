//! Titles and folders of videos, from the paths of their files.

use std::path::{Path, PathBuf};

/// The tag in which `upload -r` keeps the subfolder of a file.
pub(crate) const FOLDER_TAG: &str = "folder";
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

/// A better title than the name of the file, if its path has one.
pub(crate) fn title_from_path(path: &Path) -> Option<String> {
    let path = std::path::absolute(path).ok()?;
    let stem = path.file_stem()?.to_str()?;
    let name = stem.to_lowercase();
    let whole = path.to_string_lossy().to_lowercase();

    // The nearest folder that is not part of a disc's own structure.
    let mut folders = path.ancestors().skip(1).map_while(|folder| folder.file_name()?.to_str());
    let folder = folders.find(|folder| !DISC_FOLDERS.contains(&folder.to_lowercase().as_str()));
    let folder = folder.map(|folder| release_title(folder).unwrap_or_else(|| folder.to_owned()));

    // The only folders that are uploaded as one video are DVDs.
    if path.is_dir() {
        let own = path.file_name()?.to_str()?;
        return if name == "video_ts" {
            folder
        } else {
            release_title(own).or_else(|| Some(own.to_owned()))
        };
    }

    if name.starts_with("vts_") || name == "video_ts" || whole.contains("/bdmv/stream/") {
        // The files of a disc must not all get the same title.
        return folder
            .map(|disc| if name == "vts_01_1" { disc } else { format!("{disc} ({stem})") });
    }

    if GENERIC_NAMES.contains(&name.trim_end_matches(|c: char| c.is_ascii_digit())) {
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

/// `City Lights (1931)` for `City.Lights.1931.1080p.BluRay.x264-GRP`; none for a name that is not
/// that of a release.
fn release_title(name: &str) -> Option<String> {
    let words: Vec<_> = name.split(['.', '_', ' ']).filter(|word| !word.is_empty()).collect();
    let is_tag = |word: &&str| {
        let word = bare(word).to_lowercase();
        RELEASE_TAGS.iter().any(|tag| {
            word.strip_prefix(tag).is_some_and(|group| group.is_empty() || group.starts_with('-'))
        })
    };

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
fn bare(word: &str) -> &str {
    word.trim_matches(['(', ')', '[', ']'])
}

/// Such as `CD2`.
fn is_part(word: &str) -> bool {
    let name = word.trim_end_matches(|c: char| c.is_ascii_digit());
    name != word && ["cd", "part", "disc"].contains(&name.to_lowercase().as_str())
}

fn is_year(word: &str) -> bool {
    word.len() == 4 && matches!(word.parse(), Ok(1888..=2099_u16))
}

/// The subfolder of a file in the first of these folders that has it.
pub(crate) fn folder_below(roots: &[PathBuf], file: &Path) -> Option<String> {
    let below = roots.iter().find_map(|root| file.parent()?.strip_prefix(root).ok())?;
    Some(below.to_string_lossy().into_owned()).filter(|folder| !folder.is_empty())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn titles_come_from_releases_and_folders() {
        for (path, title) in [
            ("/Heat (1995)/movie.mkv", "Heat (1995)"),
            ("/a/City.Lights.1931.1080p.BluRay.x264-GRP.mkv", "City Lights (1931)"),
            ("/Blade.Runner.2049.2017.2160p.WEB-DL/title00.mkv", "Blade Runner 2049 (2017)"),
            ("/Rome (2019)/video10.mp4", "Rome (2019) (video10)"),
            ("/a/Film.1999.DVDRip.XviD.CD2.avi", "Film (1999) CD2"),
            ("/a/1917.2019.720p.mkv", "1917 (2019)"),
            ("/a/Metropolis (1927) - [1080p].mp4", "Metropolis (1927)"),
            ("/a/Some.Show.S01E02.HDTV.avi", "Some Show S01E02"),
            ("/Our Wedding/VIDEO_TS/VTS_01_1.VOB", "Our Wedding"),
            ("/Our Wedding/VTS_01_2.VOB", "Our Wedding (VTS_01_2)"),
        ] {
            assert_eq!(title_from_path(Path::new(path)).as_deref(), Some(title));
        }
        for plain in [
            "/Downloads/video.mp4",
            "/a/Holiday.2019.mp4",
            "/a/1080p.mp4",
            "/a/VID_2023_05_01_1080p.mp4",
            "/a/clip_720p.mp4",
            "/Heat (1995)/trailer.mkv",
        ] {
            assert_eq!(title_from_path(Path::new(plain)), None, "{plain}");
        }
    }
}
