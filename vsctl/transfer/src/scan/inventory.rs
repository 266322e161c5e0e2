//! Sorts the files around the videos of an upload into those that are kept and those that are skipped.
//!
//! Invariant: no file is kept that lies outside the uploaded folder, or above the folder of an uploaded file.

use std::{
    collections::{BTreeMap, BTreeSet, HashMap, HashSet},
    os::unix::ffi::OsStrExt,
    path::{Path, PathBuf},
};

use vs_export::video::ExportedVideo;
use vs_library::{
    files::{
        groups::{Grouping, Owners, may_hold_secrets},
        kinds::{SkippedKind, is_hidden, is_media_extension, lowercase_extension},
    },
    kept::path::KeptPath,
};

use super::{discs::dvd::Dvd, entries::entries, selection::FolderOptions, skipped::SkippedFiles};

/// What an upload keeps beside the bytes of its videos.
#[derive(Clone, Debug, Default)]
pub struct KeepPlan {
    /// The videos whose paths are noted. One that was named by itself and has no companions needs none.
    pub videos: Vec<PlannedVideo>,
    pub groups: Vec<PlannedGroup>,
}

/// A file, and its path below what is uploaded.
#[derive(Clone, Debug)]
pub struct LocalFile {
    pub path: PathBuf,
    pub(crate) below: KeptPath,
}

#[derive(Clone, Debug)]
pub struct PlannedVideo {
    /// The path of its input.
    pub input: PathBuf,
    pub(crate) origin: Origin,
}

/// The files that the original of a video comes from.
#[derive(Clone, Debug)]
pub(crate) enum Origin {
    Whole(LocalFile),
    /// The parts of a DVD's title.
    Joined(Vec<LocalFile>),
    /// The image of a DVD.
    Image(LocalFile),
}

impl Origin {
    pub(crate) fn files(&self) -> &[LocalFile] {
        match self {
            Self::Whole(file) | Self::Image(file) => std::slice::from_ref(file),
            Self::Joined(parts) => parts,
        }
    }
}

/// Files and empty folders that belong to the same videos.
#[derive(Clone, Debug)]
pub struct PlannedGroup {
    /// The paths of their inputs. Empty for the files of a folder.
    pub videos: Vec<PathBuf>,
    pub has_previews: bool,
    pub files: Vec<LocalFile>,
}

/// When a file that is no video is kept.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Selection {
    /// As a companion or with `--all-files`. Otherwise it counts as skipped.
    Selected,
    OnlyAsCompanion,
    /// It lies beside a video that was named by itself, which does not bring its whole card along.
    OnlyByName,
    /// An empty folder is kept like a selected file, but is missed by nobody.
    EmptyFolder,
}

/// The folder that paths are relative to.
#[derive(Clone, Debug, Default)]
struct Top {
    path: PathBuf,
    /// The names above it may tell that it is on a card.
    canonical: PathBuf,
    /// Whether it is uploaded itself, or only has a file that is.
    is_uploaded: bool,
}

#[derive(Debug)]
struct Found {
    file: LocalFile,
    absolute: PathBuf,
}

#[derive(Debug)]
struct FoundVideo {
    found: Found,
    origin: Origin,
    top: Top,
}

/// All that a scan has found.
#[derive(Debug, Default)]
pub(super) struct Inventory {
    top: Top,
    videos: Vec<FoundVideo>,
    /// The videos that this upload leaves out. What is named after one of them belongs to no other.
    other_videos: Vec<PathBuf>,
    files: BTreeMap<PathBuf, (Found, Selection)>,
    /// The videos that a file is known to belong to, whatever it is called.
    links: HashMap<PathBuf, Vec<PathBuf>>,
    /// The titles of each DVD, and the files that they were joined from.
    titles: HashMap<PathBuf, Vec<PathBuf>>,
    title_parts: HashSet<PathBuf>,
    skipped: SkippedFiles,
}

impl Top {
    fn new(path: &Path, is_uploaded: bool) -> Self {
        let canonical =
            Path::new(".").join(path).canonicalize().unwrap_or_else(|_| path.to_owned());
        Self { path: path.to_owned(), canonical, is_uploaded }
    }

    /// Returns `None` for a file that is not below this folder.
    fn locate(&self, path: &Path) -> Option<Found> {
        let below = path.strip_prefix(&self.path).ok()?;
        let file = LocalFile {
            path: path.to_owned(),
            below: KeptPath::from_bytes(below.as_os_str().as_bytes()),
        };
        Some(Found { file, absolute: self.canonical.join(below) })
    }
}

impl Inventory {
    /// What is added from now on lies below this folder.
    pub(super) fn begin_folder(&mut self, folder: &Path) {
        self.top = Top::new(folder, true);
    }

    /// The next video is this file, which was named by itself.
    pub(super) fn begin_beside(&mut self, file: &Path) {
        self.top = Top::new(file.parent().unwrap_or(Path::new("")), false);
    }

    pub(super) fn add_video(&mut self, path: &Path) {
        // An export has the companions of its videos in packs, and their paths in its JSON.
        if ExportedVideo::path_beside(path).exists() {
            return self.add_other_video(path);
        }

        if let Some(found) = self.top.locate(path) {
            let origin = Origin::Whole(found.file.clone());
            self.videos.push(FoundVideo { found, origin, top: self.top.clone() });
        }
    }

    pub(super) fn add_other_video(&mut self, path: &Path) {
        self.other_videos.extend(self.top.locate(path).map(|found| found.absolute));
    }

    /// Notes that the video which was added last is a title of this disc.
    pub(super) fn add_title(&mut self, title: &Path, dvd: &Dvd, disc: &Path) {
        let locate = |path: &Path| self.top.locate(path).map(|found| found.file);
        let Some(video) = self.videos.last_mut().filter(|video| video.found.file.path == title)
        else {
            return;
        };

        if disc.is_dir() {
            video.origin =
                Origin::Joined(dvd.title.iter().filter_map(|part| locate(&part.path)).collect());
            self.title_parts.extend(dvd.title.iter().map(|part| part.path.clone()));
            self.titles.entry(disc.to_owned()).or_default().push(title.to_owned());
        } else if let Some(image) = locate(disc) {
            video.origin = Origin::Image(image);
            self.add_file(disc, Selection::OnlyByName);
            self.link(disc, title);
        }
    }

    /// Adds a file of a DVD's folder. Menus and indexes belong to all its titles.
    pub(super) fn add_disc_file(&mut self, file: &Path, disc: &Path) {
        if !self.title_parts.contains(file) {
            self.add_file(file, Selection::OnlyAsCompanion);
            self.links.insert(file.to_owned(), self.titles.get(disc).cloned().unwrap_or_default());
        }
    }

    pub(super) fn add_file(&mut self, path: &Path, selection: Selection) {
        if let Some(found) = self.top.locate(path) {
            self.files.entry(path.to_owned()).or_insert((found, selection));
        }
    }

    pub(super) fn add_empty_folder(&mut self, path: &Path, is_selected: bool) {
        self.add_file(
            path,
            if is_selected { Selection::EmptyFolder } else { Selection::OnlyAsCompanion },
        );
    }

    pub(super) fn skip(&mut self, path: PathBuf, kind: SkippedKind) {
        self.skipped.add(path, kind);
    }

    /// Notes that the skipped files of this folder are a system's.
    pub(super) fn mark_as_litter(&mut self, folder: PathBuf) {
        self.skipped.add_litter_folder(folder);
    }

    /// Notes that a video takes tracks or details from a file.
    pub(super) fn link(&mut self, file: &Path, video: &Path) {
        self.links.entry(file.to_owned()).or_default().push(video.to_owned());
    }

    /// Turns the videos of a folder that are the proxy of another into files. Returns their paths.
    pub(super) fn take_proxies(&mut self) -> HashSet<PathBuf> {
        let in_folders = self.videos.iter().enumerate().filter(|(_, video)| video.top.is_uploaded);
        let proxies = Owners::proxies_among(&Vec::from_iter(
            in_folders.map(|(at, it)| (at, it.found.absolute.as_path())),
        ));

        let mut paths = HashSet::new();
        for (at, video) in std::mem::take(&mut self.videos).into_iter().enumerate() {
            if proxies.contains(&at) {
                paths.insert(video.found.file.path.clone());
                self.files
                    .insert(video.found.file.path.clone(), (video.found, Selection::Selected));
            } else {
                self.videos.push(video);
            }
        }
        paths
    }

    pub(super) fn sort(mut self, options: &FolderOptions) -> (KeepPlan, SkippedFiles) {
        self.add_neighbours(options);

        let positions: HashMap<_, _> =
            self.videos.iter().map(|video| &video.found.file.path).zip(0..).collect();
        let all_videos =
            self.videos.iter().map(|video| &video.found.absolute).chain(&self.other_videos);
        let owners = Owners::new(all_videos.map(PathBuf::as_path).enumerate());

        let files = Vec::from_iter(self.files.values());
        let mut grouping = Grouping::default();
        let mut with_files = BTreeSet::new();

        for (at, (Found { file, absolute }, selection)) in files.iter().enumerate() {
            let by_path = match selection {
                Selection::OnlyByName => owners.named_by(absolute),
                _ => owners.of(absolute),
            };
            let linked = self
                .links
                .get(&file.path)
                .into_iter()
                .flatten()
                .filter_map(|video| positions.get(video));
            let mut videos = BTreeSet::from_iter(by_path.iter().chain(linked).copied());
            videos.retain(|video| *video < self.videos.len());

            let is_used = self.links.contains_key(&file.path) && !may_hold_secrets(&file.path);
            let is_known = is_used || owners.is_known_companion(absolute);
            let is_companion = !videos.is_empty() && (options.all_files || is_known);
            let is_selected = matches!(selection, Selection::Selected | Selection::EmptyFolder);

            if is_companion || (is_selected && options.all_files) {
                grouping.add(at, absolute, &Vec::from_iter(videos.iter().copied()));
                with_files.extend(videos);
            } else if *selection == Selection::Selected {
                self.skipped.add(file.path.clone(), SkippedKind::of(&file.path));
            }
        }

        let mut plan = KeepPlan::default();
        for group in grouping.into_groups() {
            plan.groups.push(PlannedGroup {
                videos: group
                    .videos
                    .iter()
                    .map(|at| self.videos[*at].found.file.path.clone())
                    .collect(),
                has_previews: group.has_previews,
                files: group.files.iter().map(|at| files[*at].0.file.clone()).collect(),
            });
        }
        for (at, video) in self.videos.iter().enumerate() {
            if video.top.is_uploaded || with_files.contains(&at) {
                plan.videos.push(PlannedVideo {
                    input: video.found.file.path.clone(),
                    origin: video.origin.clone(),
                });
            }
        }

        (plan, self.skipped)
    }

    /// Adds what lies beside the videos that were named by themselves, and the files that they are linked with.
    fn add_neighbours(&mut self, options: &FolderOptions) {
        let inputs: HashSet<_> =
            self.videos.iter().map(|video| video.found.file.path.clone()).collect();
        let named = self.videos.iter().filter(|video| !video.top.is_uploaded);
        let tops: BTreeMap<_, _> =
            named.map(|video| (video.top.path.clone(), video.top.clone())).collect();

        for top in tops.values() {
            self.top = top.clone();
            let listed = entries(&Path::new(".").join(&top.path)).files;

            for path in listed.iter().filter_map(|path| Some(top.path.join(path.file_name()?))) {
                let is_unfinished = SkippedKind::of(&path) == SkippedKind::Unfinished;
                if inputs.contains(&path)
                    || is_hidden(&path)
                    || is_unfinished
                    || options.excludes(&top.path, &path)
                {
                    continue;
                }

                if is_media_extension(&lowercase_extension(&path)) {
                    self.add_other_video(&path);
                } else {
                    self.add_file(&path, Selection::OnlyByName);
                }
            }
        }

        for (file, videos) in &self.links {
            let top = videos.iter().find_map(|video| tops.get(video.parent()?));
            if let Some(found) = top
                .filter(|top| !options.excludes(&top.path, file))
                .and_then(|top| top.locate(file))
            {
                self.files.entry(file.clone()).or_insert((found, Selection::OnlyByName));
            }
        }
    }
}

impl KeepPlan {
    /// Adds the parts of a DVD's title as files of their folder. One unreadable part fails the title, but not the other parts.
    pub fn keep_parts_of(&mut self, title: &Path) {
        let video = self.videos.iter().find(|video| video.input == title);
        if let Some(Origin::Joined(parts)) = video.map(|video| &video.origin) {
            self.groups.push(PlannedGroup {
                videos: Vec::new(),
                has_previews: false,
                files: parts.clone(),
            });
        }
    }

    /// Returns each kept file once, without empty folders.
    pub fn files(&self) -> BTreeSet<&Path> {
        let all = self.groups.iter().flat_map(|group| &group.files).map(|file| file.path.as_path());
        all.filter(|path| !path.is_dir()).collect()
    }
}
