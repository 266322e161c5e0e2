//! Titles and folders of videos, from the paths of their files.

use std::path::{Path, PathBuf};

use vs_library::{
    folder::FolderPath,
    naming::{
        Naming, StoredNames, VideoFacts, stem_of,
        stored_title::{title_of_file, title_of_folder},
    },
};

/// A better title than the name of the file, if its path has one.
pub(crate) fn title_from_path(path: &Path) -> Option<String> {
    let path = std::path::absolute(path).ok()?;

    // The only folders that are uploaded as one video are discs.
    if path.is_dir() {
        return title_of_folder(&folder_on_disk(&path));
    }
    title_of_file(&folder_on_disk(path.parent()?), path.file_stem()?.to_str()?)
}

/// What the path of a file says of its video, whichever folder that gets in the library.
pub(crate) fn naming_on_disk(path: &Path) -> Naming {
    let absolute = std::path::absolute(path).unwrap_or_default();
    let file_name = &path.file_name().unwrap_or_default().to_string_lossy();
    let title = &title_from_path(path).unwrap_or_else(|| stem_of(file_name).trim().to_owned());
    let folder = &absolute.parent().map(folder_on_disk).unwrap_or_default();
    StoredNames { title, file_name, folder, facts: &VideoFacts::default() }.naming()
}

/// The names of a folder and of those above it, as far up as they are known and are text.
pub(crate) fn folder_on_disk(folder: &Path) -> FolderPath {
    let mut names: Vec<_> =
        folder.ancestors().map_while(|folder| folder.file_name()?.to_str()).collect();
    names.reverse();
    FolderPath::of_tag(&names.join("/"))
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
