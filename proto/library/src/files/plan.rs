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
    groups::{FileGroup, Grouping, Owners},
    kinds::{
        CAMCORDER_EXTENSION, EXPORTED_JSON_ENDING, SkippedKind, is_hidden, is_media_extension,
        lowercase_extension,
    },
    litter::{RECOVERED_FOLDER, SystemPlace, is_litter_name},
    takeout::{distinctive_json_names, has_takeout_keys, is_takeout_name},
};

#[derive(Clone, Debug)]
pub struct ListedFile {
    /// Relative, such as `Holiday/Day 1/beach.mp4`. A file that was chosen by itself has no folder.
    pub path: PathBuf,
    pub bytes: u64,
    /// Whether the user's system takes the file for a video.
    pub has_video_type: bool,
    /// The keys of the JSON object in the file, if the client has read one.
    pub json_keys: Option<Vec<String>>,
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
    /// The files that are kept beside the videos. Both are known by their positions in the list.
    pub groups: Vec<FileGroup>,
    /// The other files that a person would miss. Of the hidden files, these are only the videos.
    pub left_out: Vec<usize>,
    /// The chosen folders that are exports, whose JSON says who may see their videos. Only `vsctl` reads that, so their
    /// videos are left out. An empty path stands for the files that were chosen by themselves. Each has the path of one such JSON.
    pub exports: BTreeMap<PathBuf, PathBuf>,
}

impl ListedFile {
    fn folder(&self) -> &Path {
        self.path.parent().unwrap_or(Path::new(""))
    }

    /// The folder that was chosen to get this file. It is empty for a file that was chosen by itself.
    fn chosen_folder(&self) -> &Path {
        self.folder().iter().next().map_or(Path::new(""), Path::new)
    }

    /// Returns the file if it is the JSON of Google Takeout or of `vsctl export`, or a JSON of this video that is among
    /// `suspects`.
    fn json_of_export(&self, suspects: &BTreeSet<&PathBuf>) -> Option<PathBuf> {
        let name = self.path.file_name().unwrap_or_default().to_string_lossy();
        if is_takeout_name(&name) || name.ends_with(EXPORTED_JSON_ENDING) {
            return Some(self.path.clone());
        }
        if !self.is_video() || name.ends_with(".json") {
            return None;
        }

        let names = distinctive_json_names(&name);
        names.iter().map(|json| self.path.with_file_name(json)).find(|json| suspects.contains(json))
    }

    /// Whether it is a JSON file, and nothing shows that another program than Takeout has written it.
    fn may_be_takeout_json(&self) -> bool {
        self.path.to_string_lossy().ends_with(".json")
            && self.json_keys.as_deref().is_none_or(has_takeout_keys)
    }

    /// The top folder is not among these. It was chosen on purpose, whatever it is called.
    fn subfolders(&self) -> impl Iterator<Item = &Path> {
        self.folder().ancestors().filter(|folder| folder.components().count() > 1)
    }

    fn is_hidden(&self) -> bool {
        is_hidden(&self.path) || self.subfolders().any(is_hidden)
    }

    /// Whether it is in a folder that a system has left. The chosen folder counts as the top of its volume.
    fn is_in_system_folder(&self, folders_with_video: &BTreeSet<&Path>) -> bool {
        self.subfolders().any(|folder| match SystemPlace::of(folder) {
            Some(SystemPlace::Anywhere) => true,
            Some(SystemPlace::Top) if folder.ends_with(RECOVERED_FOLDER) => false,
            Some(SystemPlace::Top) => {
                folder.parent() == Some(self.chosen_folder())
                    || !folders_with_video.contains(folder)
            }
            None => false,
        })
    }

    /// Whether the name suggests video, even if the file is hidden.
    fn may_have_video(&self) -> bool {
        self.bytes > 0 && self.has_video_name() && !is_litter_name(&self.path)
    }

    fn has_video_name(&self) -> bool {
        let extension = lowercase_extension(&self.path);
        self.has_video_type || is_media_extension(&extension) || extension == CAMCORDER_EXTENSION
    }

    /// The library judges a file that was chosen by itself. In a folder, only the name can tell.
    fn is_video(&self) -> bool {
        let is_chosen = self.folder() == Path::new("");
        self.bytes > 0
            && match SkippedKind::of(&self.path) {
                SkippedKind::Other => is_chosen || self.has_video_name(),
                SkippedKind::Unfinished => is_chosen,
                _ => false,
            }
    }
}

impl UploadPlan {
    /// With `all_files`, it keeps those that belong to no video too, and hidden ones.
    #[must_use]
    pub fn of(files: &[ListedFile], all_files: bool) -> Self {
        let (mut shown, hidden): (Vec<_>, Vec<_>) = outside_system_folders(files)
            .into_iter()
            .partition(|at| all_files || !files[*at].is_hidden());
        shown.sort_by_cached_key(|at| {
            NaturalKey::of(&files[*at].path.with_extension("").to_string_lossy())
        });
        let positions: BTreeMap<_, _> = shown.iter().map(|at| (&files[*at].path, *at)).collect();
        let listings = listings_of(positions.keys().map(|path| path.as_path()));

        let has_json = positions.keys().any(|path| path.to_string_lossy().ends_with(".json"));
        let suspects = shown.iter().map(|at| &files[*at]).filter(|file| file.may_be_takeout_json());
        let suspects = BTreeSet::from_iter(suspects.map(|file| &file.path));
        let mut exports = BTreeMap::new();
        for file in shown.iter().map(|at| &files[*at]) {
            if has_json
                && !exports.contains_key(file.chosen_folder())
                && let Some(json) = file.json_of_export(&suspects)
            {
                exports.insert(file.chosen_folder().to_owned(), json);
            }
        }

        let mut videos = Vec::new();
        let mut video_counts = BTreeMap::new();

        // Many videos may have one stem, and as many subtitles.
        let mut subtitles_by_stem = BTreeMap::new();
        for at in recordings(files, &shown) {
            let file = &files[at];
            if exports.contains_key(file.chosen_folder()) {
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

        let mut plan = Self { videos, exports, ..Self::default() };
        plan.sort_other_files(files, &shown, all_files);
        plan.left_out.extend(hidden.into_iter().filter(|at| files[*at].may_have_video()));
        plan
    }

    /// Puts each file that is no video into a group, or leaves it out.
    fn sort_other_files(&mut self, files: &[ListedFile], shown: &[usize], all_files: bool) {
        let owners = Owners::new(
            self.videos.iter().map(|video| (video.file, files[video.file].path.as_path())),
        );
        let is_video = BTreeSet::from_iter(self.videos.iter().map(|video| video.file));

        let mut users = BTreeMap::<usize, Vec<usize>>::new();
        for video in &self.videos {
            for sidecar in video.subtitles.iter().chain(&video.poster) {
                users.entry(*sidecar).or_default().push(video.file);
            }
        }

        let mut grouping = Grouping::default();
        for &at in shown.iter().filter(|at| !is_video.contains(at)) {
            let path = &files[at].path;
            let videos = BTreeSet::from_iter(
                owners.of(path).iter().chain(users.get(&at).into_iter().flatten()).copied(),
            );
            let is_kept = all_files || (!videos.is_empty() && owners.is_known_companion(path));

            if is_kept && !self.exports.contains_key(files[at].chosen_folder()) {
                grouping.add(at, path, &Vec::from_iter(videos));
            } else {
                self.left_out.push(at);
            }
        }
        self.groups = grouping.into_groups();
    }
}

/// Returns the positions of the files that are not in a system's trash, snapshots or previews.
fn outside_system_folders(files: &[ListedFile]) -> Vec<usize> {
    let videos = files.iter().filter(|file| file.may_have_video());
    let folders_with_video = videos.flat_map(ListedFile::subfolders).collect();
    (0..files.len()).filter(|at| !files[*at].is_in_system_folder(&folders_with_video)).collect()
}

/// Returns the videos among the files, without proxies and without what only goes with a video.
fn recordings(files: &[ListedFile], shown: &[usize]) -> Vec<usize> {
    let mut videos = Vec::from_iter(shown.iter().map(|at| (*at, files[*at].path.as_path())));
    videos.retain(|(at, _)| files[*at].is_video());

    let proxies = Owners::proxies_among(&videos);
    let owners = Owners::new(videos.iter().copied().filter(|(at, _)| files[*at].has_video_name()));
    videos.retain(|(at, path)| {
        !proxies.contains(at) && (files[*at].has_video_name() || owners.of(path).is_empty())
    });

    videos.into_iter().map(|(at, _)| at).collect()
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

    fn listed(paths: &[&str]) -> Vec<ListedFile> {
        let file = |path: &&str| ListedFile {
            path: path.into(),
            bytes: 1,
            has_video_type: false,
            json_keys: None,
        };
        paths.iter().map(file).collect()
    }

    fn plan(paths: &[&str]) -> UploadPlan {
        UploadPlan::of(&listed(paths), false)
    }

    #[test]
    fn a_video_in_a_misplaced_trash_can_is_missed_or_uploaded() {
        let files = listed(&[
            "card/DCIM/RECYCLER/a.mp4",
            "card/RECYCLER/b.mp4",
            "card/DCIM/@eaDir/c.mp4",
            "card/copy/.Spotlight-V100/store.db",
        ]);
        assert_eq!(UploadPlan::of(&files, false).left_out, [0]);

        let videos = vec![PlannedVideo { file: 0, subtitles: Vec::new(), poster: None }];
        assert_eq!(UploadPlan::of(&files, true), UploadPlan { videos, ..UploadPlan::default() });
    }

    #[test]
    fn a_folder_called_recycler_is_an_ordinary_folder() {
        assert_eq!(plan(&["card/Recycler/a.mp4"]).videos.len(), 1);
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
        assert_eq!(
            plan.groups,
            [FileGroup { videos: vec![0], has_previews: false, files: vec![1, 3, 2] }]
        );
        assert_eq!(plan.left_out, [4]);
    }

    #[test]
    fn a_proxy_and_a_cameras_notes_are_no_videos() {
        let card = plan(&["c/M4ROOT/CLIP/C0001.MP4", "c/M4ROOT/SUB/C0001S03.MP4"]);
        assert_eq!(
            card.groups,
            [FileGroup { videos: vec![0], has_previews: true, files: vec![1] }]
        );

        let chosen = plan(&["C0001.MP4", "C0001M01.XML"]);
        assert_eq!(
            chosen.groups,
            [FileGroup { videos: vec![0], has_previews: false, files: vec![1] }]
        );
    }

    #[test]
    fn no_video_of_an_export_is_planned() {
        for json in ["a.mp4.json", "b.jpg.supplemental-metadata.json", "a.mp4.v-stack.json"] {
            let plan =
                plan(&["d/2019/a.mp4", &format!("d/2019/{json}"), "d/Album/c.mp4", "e/f.mp4"]);
            assert_eq!(plan.exports, [("d".into(), format!("d/2019/{json}").into())].into());
            assert_eq!(Vec::from_iter(plan.videos.iter().map(|video| video.file)), [3], "{json}");
        }
    }

    #[test]
    fn the_json_of_other_programs_makes_no_export() {
        assert!(plan(&["d/a.mp4", "d/a.json", "d/a.info.json"]).exports.is_empty());
    }

    #[test]
    fn the_keys_of_a_json_decide_unless_its_name_does() {
        let is_export = |json: &str, key: &str| {
            let listed = |path: &str, json_keys| ListedFile {
                path: path.into(),
                bytes: 1,
                has_video_type: false,
                json_keys,
            };
            let files = [listed("d/a.mp4", None), listed(json, Some(vec![key.to_owned()]))];
            !UploadPlan::of(&files, false).exports.is_empty()
        };

        assert!(!is_export("d/a.mp4.json", "title"));
        assert!(is_export("d/a.mp4.json", "photoTakenTime"));
        assert!(is_export("d/a.mp4.json", "inLockedFolder"));
        assert!(is_export("d/a.mp4.v-stack.json", "title"));
    }

    #[test]
    fn a_file_that_is_chosen_by_itself_is_tried() {
        assert_eq!(plan(&["tape.bin", "Talk.f136.mp4"]).videos.len(), 2);
    }
}
