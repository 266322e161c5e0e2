//! Finds and reads the files that tell about a video.

use std::{
    fs::File,
    io::Read,
    path::{Path, PathBuf},
};

use vs_client::sidecar::encoding::decode;
use vs_library::naming::VideoKind;

use super::{
    pictures::has_one_film,
    series::{SERIES_NFO, folder_named, series_folder},
};
use crate::scan::{discs::bluray::place_of, naming::naming_on_disk};

#[derive(Debug)]
pub struct DetailFiles {
    /// `NAME.nfo`, or else `movie.nfo` if the folder has only this film.
    pub nfo: Option<PathBuf>,
    pub(crate) series_nfo: Option<PathBuf>,
    /// For an extra, that of its film or series.
    pub(crate) nfo_of_whole: Option<PathBuf>,
    pub info_json: Option<PathBuf>,
}

impl DetailFiles {
    pub fn of(video: &Path) -> Self {
        let video = place_of(video);
        let naming = naming_on_disk(video);
        let existing = |path: PathBuf| path.is_file().then_some(path);

        let of_folder = || {
            let shared = existing(video.with_file_name("movie.nfo"))?;
            (naming.kind != VideoKind::Extra && has_one_film(video.parent()?)).then_some(shared)
        };
        let of_whole = |name: &String| {
            let folder = folder_named(video, name)?;
            ["movie.nfo", SERIES_NFO].into_iter().find_map(|it| existing(folder.join(it)))
        };
        let own = |extensions: [&str; 2]| {
            extensions.into_iter().find_map(|it| existing(video.with_extension(it)))
        };
        Self {
            nfo: own(["nfo", "NFO"]).or_else(of_folder),
            nfo_of_whole: naming.extra_of.as_ref().and_then(of_whole),
            series_nfo: series_folder(video, &naming).and_then(|it| existing(it.join(SERIES_NFO))),
            info_json: own(["info.json", "info.JSON"]),
        }
    }

    pub fn into_paths(self) -> impl Iterator<Item = PathBuf> {
        [self.nfo, self.series_nfo, self.nfo_of_whole, self.info_json].into_iter().flatten()
    }
}

/// Reads a text of at most so many MiB, and parses it. The error is a warning for the user.
pub(crate) fn read_with<T>(
    path: &Path,
    mib_max: u64,
    parse: impl FnOnce(&str) -> Result<T, String>,
) -> Result<T, String> {
    let bytes_max = mib_max << 20;
    let mut bytes = Vec::new();
    let read = File::open(path).and_then(|file| file.take(bytes_max + 1).read_to_end(&mut bytes));
    let parsed = match read {
        Err(error) => Err(error.to_string()),
        Ok(length) if length as u64 > bytes_max => Err(format!("it is longer than {mib_max} MiB")),
        Ok(_) => parse(decode(&bytes, None, None).text.trim_start_matches('\u{feff}')),
    };
    parsed.map_err(|why| format!("{} was not read: {why}", path.display()))
}

/// Returns the words of a text as one line of at most so many characters, or `None` if it has none.
pub fn one_line(text: &str, chars_max: usize) -> Option<String> {
    let words: Vec<_> = text
        .split(|c: char| c.is_whitespace() || c.is_control())
        .filter(|word| !word.is_empty())
        .collect();
    let line: String = words.join(" ").chars().take(chars_max).collect();
    (!line.is_empty()).then(|| line.trim_end().to_owned())
}
