//! Folders: what is in them, and which video, film or series stands for each.

use std::collections::{BTreeMap, BTreeSet, HashSet};

use vs_core::{natural::NaturalKey, text::fold, words::searchable_words};
use vs_library::{folder::FolderPath, naming::VideoKind};

use super::{
    listings::Listings,
    order::{Direction, Order, Rank},
    pager::{Entry, FolderSummary, Pager},
    video::VideoSummary,
};

/// What the videos in and below one subfolder add up to.
#[derive(Debug)]
struct Subfolder<'a> {
    videos: usize,
    files: usize,
    cover: Option<&'a VideoSummary>,
    content: Content<'a>,
    /// The rank of the subfolder's first video in the requested order.
    rank: Rank,
}

impl Subfolder<'_> {
    const EMPTY: Self =
        Self { videos: 0, files: 0, cover: None, content: Content::Nothing, rank: Rank::Unknown };
}

/// What a folder has beside extras.
#[derive(Clone, Copy, Debug)]
enum Content<'a> {
    Nothing,
    /// Only the film or the series of this video.
    Title(&'a VideoSummary),
    Mixed,
}

impl<'a> Content<'a> {
    fn with(self, video: &'a VideoSummary, listings: Listings<'a>) -> Self {
        match self {
            Self::Mixed => self,
            _ if video.kind == VideoKind::Extra => self,
            Self::Nothing if video.film.is_some() || video.series().is_some() => Self::Title(video),
            Self::Title(first) if is_same_title(first, video) => {
                let is_better_cut =
                    video.film.is_some() && listings.precedence(video) < listings.precedence(first);
                if is_better_cut { Self::Title(video) } else { self }
            }
            Self::Nothing | Self::Title(_) => Self::Mixed,
        }
    }
}

/// Two videos of one cut are no copies here, so they are different films with one name.
fn is_same_title(a: &VideoSummary, b: &VideoSummary) -> bool {
    match (&a.film, &b.film) {
        (Some(a), Some(b)) => a.key == b.key && a.cut != b.cut,
        (None, None) => b.series().is_some() && a.name_key == b.name_key,
        _ => false,
    }
}

impl<'a> Listings<'a> {
    fn folders_with_files(self, top: &FolderPath) -> impl Iterator<Item = (&'a FolderPath, usize)> {
        self.catalog.loose_files.folders_for(self.file_reader, top)
    }

    /// The folder that a typed path means: itself, or else the only one that differs from it just in
    /// case or Unicode form. `None` if the caller sees nothing there.
    #[must_use]
    pub fn find_folder(&self, typed: &FolderPath) -> Option<FolderPath> {
        let mut inside = self.catalog.by_folder(typed).flat_map(|(_, videos)| videos);
        if typed.is_top()
            || inside.any(|video| self.shows(video))
            || self.folders_with_files(typed).next().is_some()
        {
            return Some(typed.clone());
        }

        let depth = typed.names().count();
        let wanted = fold(typed.as_str());
        let top = FolderPath::default();
        let with_videos = self
            .catalog
            .by_folder(&top)
            .filter_map(|(folder, mut videos)| videos.any(|it| self.shows(it)).then_some(folder));
        let mut found = with_videos
            .chain(self.folders_with_files(&top).map(|(folder, _)| folder))
            .map(|folder| folder.names().take(depth).collect::<Vec<_>>().join("/"))
            .filter(|path| fold(path) == wanted);
        let first = found.next()?;
        found.all(|other| other == first).then(|| FolderPath::of_tag(&first))
    }

    /// The folder with exactly this path. `None` if the caller sees nothing in it or below it.
    #[must_use]
    pub fn folder(self, path: &FolderPath) -> Option<FolderSummary> {
        let mut folder = Subfolder::EMPTY;
        for video in self.videos_below(path) {
            self.count_in(&mut folder, video, Order::Name);
        }
        folder.files = self.folders_with_files(path).map(|(_, count)| count).sum();
        (folder.videos + folder.files > 0).then(|| self.summarise(path.clone(), &folder))
    }

    /// The paths of all folders, with those that have only subfolders.
    #[must_use]
    pub fn folder_paths(self) -> HashSet<&'a str> {
        let mut paths = HashSet::new();
        for (folder, mut videos) in self.catalog.by_folder(&FolderPath::default()) {
            if videos.any(|video| self.shows(video)) {
                let path = folder.as_str();
                paths.insert(path);
                paths.extend(path.match_indices('/').map(|(end, _)| &path[..end]));
            }
        }
        paths
    }

    /// The videos that the lists of a folder and of all below it have.
    pub(super) fn videos_below(self, path: &FolderPath) -> impl Iterator<Item = &'a VideoSummary> {
        let videos = self.catalog.by_folder(path).flat_map(|(_, videos)| videos.rev());
        videos.filter(move |video| self.shows(video) && self.is_best_in_folder(video))
    }

    /// The folders to offer for an upload: those of the latest uploads with the folders around them,
    /// the outermost first.
    #[must_use]
    pub fn suggested_folders(&self, limit: usize) -> Vec<FolderPath> {
        let (at_top, _) = self.entries(&FolderPath::default());
        let mut folders: Vec<_> =
            at_top.into_iter().take(limit / 2).map(FolderPath::of_tag).collect();

        let mut seen = HashSet::new();
        let recent = self.videos().filter(|video| video.kind != VideoKind::Extra);
        for video in recent.filter(|video| seen.insert(&video.folder)) {
            let mut folder = FolderPath::default();
            for name in video.folder.names() {
                folder = folder.join(name);
                if folders.len() < limit && !folders.contains(&folder) {
                    folders.push(folder.clone());
                }
            }
            if folders.len() >= limit {
                break;
            }
        }

        folders.sort_by_key(|folder| folder.names().count());
        folders
    }

    /// The names of the subfolders of a folder, and its own videos, newest first. Unlike
    /// a list, this does not go through the videos below it.
    #[must_use]
    pub fn entries(&self, path: &FolderPath) -> (BTreeSet<&'a str>, Vec<&'a VideoSummary>) {
        let mut subfolders = BTreeSet::new();
        let mut own = Vec::new();
        for (folder, videos) in self.catalog.by_folder(path) {
            let mut shown = videos.filter(|video| self.shows(video));
            match path.way_to(folder).and_then(|way| way.split('/').next()) {
                Some("") => own.extend(shown),
                Some(name) if !subfolders.contains(name) && shown.next().is_some() => {
                    subfolders.insert(name);
                }
                _ => {}
            }
        }
        (subfolders, own)
    }

    /// The videos that the list of a folder has, in no particular order.
    pub(super) fn videos_in(self, path: &FolderPath) -> Vec<&'a VideoSummary> {
        let own = self.catalog.by_folder(path).next().filter(|(folder, _)| *folder == path);
        let videos = own.into_iter().flat_map(|(_, videos)| videos);
        videos.filter(|video| self.shows(video) && self.is_best_in_folder(video)).collect()
    }

    pub(super) fn add_subfolders(self, pager: &mut Pager, path: &FolderPath, order: Order) {
        self.add_some_subfolders(pager, path, order, Direction::Usual, |_| true);
    }

    /// Adds the subfolders of `path` whose names pass `is_wanted` to the page.
    pub(super) fn add_some_subfolders(
        self,
        pager: &mut Pager,
        path: &FolderPath,
        order: Order,
        direction: Direction,
        is_wanted: impl Fn(&str) -> bool,
    ) {
        let keyed = |(name, subfolder): (&'a str, Subfolder<'a>)| {
            ((subfolder.rank, NaturalKey::of(name), name), subfolder)
        };
        let wanted = self.subfolders(path, order).into_iter().filter(|(name, _)| is_wanted(name));
        pager.add(
            wanted.map(keyed).collect(),
            |(a, _), (b, _)| direction.apply(a.cmp(b)),
            |((.., name), subfolder)| Entry::Folder(self.summarise(path.join(name), &subfolder)),
        );
    }

    fn subfolders(self, path: &FolderPath, order: Order) -> BTreeMap<&'a str, Subfolder<'a>> {
        let mut subfolders = BTreeMap::new();
        let mut count_in = |video: &'a VideoSummary| {
            let Some(way) = path.way_to(&video.folder).filter(|way| !way.is_empty()) else {
                return;
            };
            if self.is_best_in_folder(video) {
                let name = way.bytes().position(|byte| byte == b'/').map_or(way, |end| &way[..end]);
                self.count_in(subfolders.entry(name).or_insert(Subfolder::EMPTY), video, order);
            }
        };

        // Folders are mostly uploaded by name, so the oldest video is usually the cover already.
        if path.is_top() {
            // All videos are read sooner in turn than through the index.
            self.videos().rev().for_each(&mut count_in);
        } else {
            let below = self.catalog.by_folder(path).filter(|(folder, _)| *folder != path);
            let videos = below.flat_map(|(_, videos)| videos.rev());
            videos.filter(|video| self.shows(video)).for_each(&mut count_in);
        }

        for (folder, files) in self.folders_with_files(path) {
            let name = path.way_to(folder).and_then(|way| way.split('/').next());
            if let Some(name) = name.filter(|name| !name.is_empty()) {
                subfolders.entry(name).or_insert(Subfolder::EMPTY).files += files;
            }
        }
        subfolders
    }

    fn count_in(self, subfolder: &mut Subfolder<'a>, video: &'a VideoSummary, order: Order) {
        subfolder.videos += 1;
        subfolder.content = subfolder.content.with(video, self);
        subfolder.rank = subfolder.rank.min(self.rank(video, order));

        let is_first = video.kind != VideoKind::Extra
            && subfolder.cover.is_none_or(|cover| video.cmp_by_name(cover).is_lt());
        if is_first && self.catalog.asset(video.asset).is_some_and(|it| it.has_picture) {
            subfolder.cover = Some(video);
        }
    }

    fn summarise(self, path: FolderPath, subfolder: &Subfolder<'a>) -> FolderSummary {
        let title = if let Content::Title(video) = subfolder.content { Some(video) } else { None };
        let film = title.filter(|video| video.film.is_some());

        // A folder such as `Season 1` also has one series, but does not stand for it.
        let folder_words = searchable_words(path.name());
        let series = title.and_then(VideoSummary::series).filter(|series| {
            let series_words = searchable_words(series);
            series_words.starts_with(&folder_words) || folder_words.starts_with(&series_words)
        });

        FolderSummary {
            videos: subfolder.videos,
            files: subfolder.files,
            cover: subfolder.cover.map(|video| video.id),
            film: film.map(|video| video.id),
            series: series.and_then(|name| self.series(name)),
            path,
        }
    }

    /// A copy in another folder does not take the place of a video in its own.
    fn is_best_in_folder(self, video: &'a VideoSummary) -> bool {
        let has_better_copy = self.catalog.has_namesakes(video)
            && self.better_copies(video).any(|better| better.folder == video.folder);
        !has_better_copy && self.preferred_equals(video).all(|equal| equal.folder != video.folder)
    }
}
