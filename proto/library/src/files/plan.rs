//! Sorts a list of files into videos, their companions and the rest, without reading any.
//!
//! The upload page has only such a list. `vsctl` applies the same rules while it walks a disk, where it can also look
//! into files and discs.

use std::{
    collections::{BTreeMap, BTreeSet},
    path::{Path, PathBuf},
    rc::Rc,
};

use vs_core::{limit::SIDECARS_MAX, natural::NaturalKey, text::fold};

use super::{
    companions::{self, FOLDER_POSTER_VIDEOS_MAX, Listing},
    kinds::{
        CAMCORDER_EXTENSION, EXPORTED_JSON_ENDING, SkippedKind, is_hidden, is_media_extension,
        lowercase_extension,
    },
    takeout::{distinctive_json_names, is_takeout_name},
};

#[derive(Clone, Debug)]
pub struct ListedFile {
    /// Relative, such as `Holiday/Day 1/beach.mp4`. A file that was chosen by itself has no folder.
    pub path: PathBuf,
    pub bytes: u64,
    /// Whether the user's system takes the file for a video.
    pub has_video_type: bool,
}

/// A video and its companions, each as its position in the list.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PlannedVideo {
    pub file: usize,
    pub subtitles: Vec<usize>,
    pub poster: Option<usize>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct UploadPlan {
    /// In the natural order of their paths.
    pub videos: Vec<PlannedVideo>,
    /// The other files that a person would miss, so neither hidden ones nor the previews of cameras.
    pub left_out: Vec<usize>,
    /// The chosen folders that are exports, whose JSON says who may see their videos. Only `vsctl` reads that, so their
    /// videos are left out. An empty path stands for the files that were chosen by themselves.
    pub exports: BTreeSet<PathBuf>,
}

impl ListedFile {
    fn folder(&self) -> &Path {
        self.path.parent().unwrap_or(Path::new(""))
    }

    /// The folder that was chosen to get this file. It is empty for a file that was chosen by itself.
    fn chosen_folder(&self) -> &Path {
        self.folder().iter().next().map_or(Path::new(""), Path::new)
    }

    /// Whether this is the JSON of Google Takeout or of `vsctl export`, or a video that has one among `paths`.
    fn is_of_export(&self, paths: &BTreeMap<&PathBuf, usize>) -> bool {
        let name = self.path.file_name().unwrap_or_default().to_string_lossy();
        if is_takeout_name(&name) || name.ends_with(EXPORTED_JSON_ENDING) {
            return true;
        }
        if !self.is_video() || name.ends_with(".json") {
            return false;
        }

        let names = distinctive_json_names(&name);
        names.iter().any(|json| paths.contains_key(&self.path.with_file_name(json)))
    }

    fn is_shown(&self) -> bool {
        // The top folder was chosen on purpose, whatever it is called.
        let mut subfolders =
            self.folder().ancestors().filter(|folder| folder.components().count() > 1);
        !subfolders.any(is_hidden)
            && !matches!(SkippedKind::of(&self.path), SkippedKind::Hidden | SkippedKind::Preview)
    }

    /// The library judges a file that was chosen by itself. In a folder, only the name can tell.
    fn is_video(&self) -> bool {
        let extension = lowercase_extension(&self.path);
        let is_chosen = self.folder() == Path::new("");
        self.bytes > 0
            && match SkippedKind::of(&self.path) {
                SkippedKind::Other => {
                    is_chosen
                        || self.has_video_type
                        || is_media_extension(&extension)
                        || extension == CAMCORDER_EXTENSION
                }
                SkippedKind::Unfinished => is_chosen,
                _ => false,
            }
    }
}

impl UploadPlan {
    #[must_use]
    pub fn of(files: &[ListedFile]) -> Self {
        let mut shown: Vec<_> = (0..files.len()).filter(|at| files[*at].is_shown()).collect();
        shown.sort_by_cached_key(|at| {
            NaturalKey::of(&files[*at].path.with_extension("").to_string_lossy())
        });
        let positions: BTreeMap<_, _> = shown.iter().map(|at| (&files[*at].path, *at)).collect();
        let listings = listings_of(positions.keys().map(|path| path.as_path()));

        let has_json = positions.keys().any(|path| path.to_string_lossy().ends_with(".json"));
        let mut exports = BTreeSet::new();
        for file in shown.iter().map(|at| &files[*at]) {
            if has_json && !exports.contains(file.chosen_folder()) && file.is_of_export(&positions)
            {
                exports.insert(file.chosen_folder().to_owned());
            }
        }

        let mut videos = Vec::new();
        let mut video_counts = BTreeMap::new();

        // Many videos may have one stem, and as many subtitles.
        let mut subtitles_by_stem = BTreeMap::new();
        for &at in shown.iter().filter(|at| files[**at].is_video()) {
            let file = &files[at];
            if exports.contains(file.chosen_folder()) {
                continue;
            }
            let stem = fold(&file.path.file_stem().unwrap_or_default().to_string_lossy());
            let beside = listings.get(file.folder()).cloned().unwrap_or_default();
            let count = *video_counts
                .entry(file.folder())
                .or_insert_with(|| companions::videos(&beside).count());

            let subtitles =
                subtitles_by_stem.entry((file.folder(), stem.clone())).or_insert_with(|| {
                    companions::subtitles(&file.path, &stem, |folder| {
                        listings.get(folder).cloned().unwrap_or_default()
                    })
                });
            let poster = companions::poster(&stem, &beside, count <= FOLDER_POSTER_VIDEOS_MAX);
            videos.push(PlannedVideo {
                file: at,
                subtitles: subtitles
                    .iter()
                    .filter_map(|found| positions.get(&found.path).copied())
                    .take(SIDECARS_MAX - usize::from(poster.is_some()))
                    .collect(),
                poster: poster.and_then(|path| positions.get(&path).copied()),
            });
        }

        let used: BTreeSet<_> = videos
            .iter()
            .flat_map(|video| video.subtitles.iter().chain(&video.poster).chain([&video.file]))
            .collect();
        shown.retain(|at| !used.contains(at));
        Self { videos, left_out: shown, exports }
    }
}

/// Returns the listing of every folder on the way to these files.
fn listings_of<'a>(paths: impl Iterator<Item = &'a Path>) -> BTreeMap<&'a Path, Rc<Listing>> {
    let mut listings = BTreeMap::<_, Listing>::new();
    for entry in paths.flat_map(Path::ancestors) {
        if let Some((folder, name)) = entry.parent().zip(entry.file_name()) {
            listings
                .entry(folder)
                .or_default()
                .insert(fold(&name.to_string_lossy()), entry.to_owned());
        }
    }
    listings.into_iter().map(|(folder, listing)| (folder, Rc::new(listing))).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn plan(paths: &[&str]) -> UploadPlan {
        UploadPlan::of(&Vec::from_iter(paths.iter().map(|path| ListedFile {
            path: path.into(),
            bytes: 1,
            has_video_type: false,
        })))
    }

    #[test]
    fn deleted_or_unfinished_files_are_no_videos() {
        let plan = plan(&[
            "d/$RECYCLE.BIN/S-1/old.mp4",
            "d/#snapshot/x.mp4",
            "d/._a.mp4",
            "d/Talk.f136.mp4",
        ]);
        assert_eq!(plan, UploadPlan { left_out: vec![3], ..UploadPlan::default() });
    }

    #[test]
    fn a_video_gets_its_companions() {
        let plan = plan(&[
            "d/Heat.mkv",
            "d/heat.de.srt",
            "d/Subs/English.srt",
            "d/poster.jpg",
            "d/notes.txt",
        ]);
        assert_eq!(plan.videos, [PlannedVideo { file: 0, subtitles: vec![1, 2], poster: Some(3) }]);
        assert_eq!(plan.left_out, [4]);
    }

    #[test]
    fn no_video_of_an_export_is_planned() {
        for json in ["a.mp4.json", "b.jpg.supplemental-metadata.json", "a.mp4.v-stack.json"] {
            let plan =
                plan(&["d/2019/a.mp4", &format!("d/2019/{json}"), "d/Album/c.mp4", "e/f.mp4"]);
            assert_eq!(plan.exports, [PathBuf::from("d")].into(), "{json}");
            assert_eq!(Vec::from_iter(plan.videos.iter().map(|video| video.file)), [3], "{json}");
        }
    }

    #[test]
    fn the_json_of_other_programs_makes_no_export() {
        assert!(plan(&["d/a.mp4", "d/a.json", "d/a.info.json"]).exports.is_empty());
    }

    #[test]
    fn a_file_that_is_chosen_by_itself_is_tried() {
        assert_eq!(plan(&["tape.bin", "Talk.f136.mp4"]).videos.len(), 2);
    }
}
