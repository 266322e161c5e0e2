//! Finds the files that tell about a video.

use std::path::{Path, PathBuf};

use vs_export::video::ExportedVideo;
use vs_library::naming::VideoKind;

use super::{
    pictures::has_one_film,
    series::{SERIES_NFO, folder_named, series_folder},
    takeout::find_takeout,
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
    pub(crate) takeout: Option<PathBuf>,
    exported: Option<PathBuf>,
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
            takeout: find_takeout(video),
            exported: existing(ExportedVideo::path_beside(video)),
        }
    }

    pub fn into_paths(self) -> impl Iterator<Item = PathBuf> {
        [self.nfo, self.series_nfo, self.nfo_of_whole, self.info_json, self.takeout, self.exported]
            .into_iter()
            .flatten()
    }
}
