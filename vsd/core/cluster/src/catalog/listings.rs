//! The lists that people browse: folders, series, what they have begun, and what is new.
//!
//! Each list is one pass over the catalog, or over the part that a limited account may see, and only
//! the page that is asked for is sorted.
//!
//! Invariant: every list, count and cover is made of the videos that [`Listings::shows`].

use std::{
    cmp::{Ordering, Reverse},
    collections::{BTreeSet, HashMap, HashSet},
    ops::Range,
};

use vs_core::{
    id::VideoId,
    library::{folder::FolderPath, watching::is_begun},
    natural::NaturalKey,
    text::fold,
};
use vsd_core_state::{
    access::visibility::Visibility,
    meta::table::{IngestStatus, Progress},
    recorded::Recording,
};

use super::{store::Catalog, video::VideoSummary};

/// How far one viewer has come in each video that they have played.
pub type History = HashMap<VideoId, Progress>;

/// One list.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Shelf {
    /// Videos that are begun, the last played first.
    Continue,
    /// For each series that is being watched, the episode that comes next.
    NextEpisodes,
    /// These streams, which are live.
    Live(Vec<VideoId>),
    /// Without the moving halves of Live Photos.
    RecentlyAdded,
    /// What is no episode and no extra, by date of recording, the latest first.
    Recorded,
    /// The subfolders of a folder, and then its videos.
    Folder(FolderPath),
    /// The subfolders alone.
    Subfolders(FolderPath),
    AllSeries,
    /// The episodes of the series with this name.
    Series(String),
    /// Series, and then videos, with all these words in their names.
    Search(String),
}

/// One line of a list.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Entry {
    Folder(FolderSummary),
    Series(SeriesSummary),
    Video(VideoId),
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FolderSummary {
    pub path: FolderPath,
    /// In it and below it.
    pub videos: usize,
    /// The video whose poster stands for it: the first by name that has a picture and is no extra.
    pub cover: Option<VideoId>,
}

/// A series, as far as one caller sees it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SeriesSummary {
    pub name: String,
    pub seasons: usize,
    pub episodes: usize,
    pub watched: usize,
    /// Its first episode that is ready.
    pub cover: Option<VideoId>,
    /// The episode to play now. `None` once all are watched.
    pub next: Option<VideoId>,
}

/// A part of a list.
#[derive(Debug, Default)]
pub struct ShelfPage {
    pub entries: Vec<Entry>,
    /// The length of the whole list.
    pub total: usize,
}

/// Collects a [`ShelfPage`] from the sections of a list.
pub(super) struct Pager {
    wanted: Range<usize>,
    pub(super) page: ShelfPage,
}

impl Pager {
    pub(super) fn new(wanted: Range<usize>) -> Self {
        Self { wanted, page: ShelfPage::default() }
    }

    /// Whether further sections only add to the total.
    pub(super) fn is_full(&self) -> bool {
        self.page.total >= self.wanted.end
    }

    /// Appends a section to the list. No two of its items may be equal in `order`, or pages could
    /// overlap.
    pub(super) fn add<T>(
        &mut self,
        mut items: Vec<T>,
        order: impl Fn(&T, &T) -> Ordering,
        entry: impl Fn(T) -> Entry,
    ) {
        let start = self.wanted.start.saturating_sub(self.page.total);
        let end = self.wanted.end.saturating_sub(self.page.total).min(items.len());
        self.page.total += items.len();
        if start >= end {
            return;
        }

        // The early pages need few of the items, and one pass finds those.
        if end * 2 < items.len() {
            items = least(items.into_iter().rev(), end, &order);
        }

        // Two selections leave the wanted items in their range, so that only those are sorted.
        items.select_nth_unstable_by(end - 1, &order);
        items[..end].select_nth_unstable_by(start, &order);
        items[start..end].sort_unstable_by(&order);
        self.page.entries.extend(items.drain(start..end).map(entry));
    }

    pub(super) fn add_by_name(&mut self, videos: Vec<&VideoSummary>) {
        self.add(videos, |a, b| a.cmp_by_name(b), |video| Entry::Video(video.id));
    }

    /// Adds videos with a time each, the latest first.
    fn add_by_time(&mut self, videos: impl Iterator<Item = (u64, VideoId)>) {
        self.add(videos.map(Reverse).collect(), Ord::cmp, |Reverse((_, id))| Entry::Video(id));
    }
}

/// At most twice `count` items, among which are the `count` least. This is quickest if those come
/// early.
fn least<T>(
    items: impl Iterator<Item = T>,
    count: usize,
    order: impl Fn(&T, &T) -> Ordering,
) -> Vec<T> {
    let mut kept = Vec::with_capacity(2 * count);
    let mut has_limit = false;
    for item in items {
        if has_limit && order(&item, &kept[count - 1]).is_gt() {
            continue;
        }

        kept.push(item);
        if kept.len() == 2 * count {
            kept.select_nth_unstable_by(count - 1, &order);
            kept.truncate(count);
            has_limit = true;
        }
    }
    kept
}

/// What is directly in a folder.
#[derive(Debug, Default)]
struct FolderContents<'a> {
    /// In no particular order.
    subfolders: Vec<FolderSummary>,
    /// Newest first.
    videos: Vec<&'a VideoSummary>,
}

/// The catalog as one caller sees it.
#[derive(Clone, Copy, Debug)]
pub struct Listings<'a> {
    pub catalog: &'a Catalog,
    pub visibility: &'a Visibility,
    /// Only [some lists](Shelf::needs_history) read it.
    pub history: &'a History,
}

impl Shelf {
    /// Whether the list depends on what was watched.
    #[must_use]
    pub fn needs_history(&self) -> bool {
        matches!(
            self,
            Self::Continue
                | Self::NextEpisodes
                | Self::AllSeries
                | Self::Series(_)
                | Self::Search(_)
        )
    }
}

impl<'a> Listings<'a> {
    /// The entries of a list that have these positions.
    #[must_use]
    pub fn page(&self, shelf: &Shelf, wanted: Range<usize>) -> ShelfPage {
        let mut pager = Pager::new(wanted);
        match shelf {
            Shelf::Continue => pager.add_by_time(self.begun()),
            Shelf::NextEpisodes => pager.add_by_time(self.next_episodes()),
            Shelf::RecentlyAdded => {
                let new = || self.videos().filter(|it| !it.is_live_photo && self.is_best_copy(it));
                let videos = new().skip(pager.wanted.start).take(pager.wanted.len());
                let entries = videos.map(|video| Entry::Video(video.id)).collect();
                return ShelfPage { entries, total: new().count() };
            }
            Shelf::Live(ids) if ids.is_empty() => {}
            Shelf::Live(ids) => {
                pager.add_by_name(self.videos().filter(|video| ids.contains(&video.id)).collect())
            }
            Shelf::Recorded => pager.add_by_time(self.recorded()),
            Shelf::Folder(path) | Shelf::Subfolders(path) => {
                let FolderContents { subfolders, videos } = self.contents(path);
                let keyed = |folder: FolderSummary| (NaturalKey::of(folder.path.name()), folder);
                pager.add(
                    subfolders.into_iter().map(keyed).collect(),
                    |(a_key, a), (b_key, b)| (a_key, &a.path).cmp(&(b_key, &b.path)),
                    |(_, folder)| Entry::Folder(folder),
                );
                if matches!(shelf, Shelf::Folder(_)) {
                    pager.add_by_name(videos);
                }
            }
            Shelf::AllSeries => self.add_series(&mut pager, self.videos(), |_| true),
            Shelf::Series(name) => pager.add_by_name(self.episodes(&NaturalKey::of(name))),
            Shelf::Search(text) => self.add_matches(&mut pager, text),
        }
        pager.page
    }

    /// Whether the caller sees a video, and it is not in the trash.
    pub(super) fn shows(&self, video: &VideoSummary) -> bool {
        video.trashed_at.is_none() && self.visibility.sees_placed(video.placed())
    }

    /// Newest first.
    pub(super) fn videos(self) -> impl DoubleEndedIterator<Item = &'a VideoSummary> {
        self.catalog.candidates(self.visibility, None).filter(move |video| self.shows(video))
    }

    /// The same for a condition that few videos meet, so that little of each is read.
    pub(super) fn videos_where(
        self,
        matches: impl Fn(&VideoSummary) -> bool,
    ) -> impl Iterator<Item = &'a VideoSummary> {
        self.catalog
            .candidates(self.visibility, None)
            .filter(move |video| matches(video) && self.shows(video))
    }

    pub(super) fn video(&self, id: VideoId) -> Option<&'a VideoSummary> {
        self.catalog.video(id).filter(|video| self.shows(video))
    }

    pub(super) fn is_ready(&self, video: &VideoSummary) -> bool {
        self.catalog.asset(video.asset).is_some_and(|asset| asset.status == IngestStatus::Ready)
    }

    pub(super) fn is_begun(&self, video: &VideoSummary) -> bool {
        let Some(progress) = self.progress(video) else { return false };
        let asset = self.catalog.asset(video.asset);
        asset.is_some_and(|asset| is_begun(progress.position_ms, asset.duration_ms))
    }

    fn begun(&self) -> impl Iterator<Item = (u64, VideoId)> {
        let best = self.history.keys().filter_map(|id| self.best_copy(*id));
        let begun = best.filter(|video| self.is_begun(video));
        let begun = begun.filter_map(|video| Some((self.progress(video)?.at_ms, video.id)));
        begun.collect::<BTreeSet<_>>().into_iter()
    }

    fn recorded(&self) -> impl Iterator<Item = (u64, VideoId)> {
        let is_listed = |video: &&'a VideoSummary| {
            video.sequence.is_none() && !video.is_extra && self.is_best_copy(video)
        };
        let at_ms = |video| self.recording(video).map_or(0, |recording| recording.at_ms);
        self.videos().filter(is_listed).map(move |video| (at_ms(video), video.id))
    }

    pub(super) fn recording(&self, video: &VideoSummary) -> Option<Recording> {
        video.dates.best(self.catalog.asset(video.asset).and_then(|asset| asset.recorded))
    }

    /// The folder that a typed path means: itself, or else the only one that differs from it just in
    /// case or Unicode form. `None` if the caller sees no video there.
    #[must_use]
    pub fn find_folder(&self, typed: &FolderPath) -> Option<FolderPath> {
        let mut inside = self.catalog.by_folder(typed).flat_map(|(_, videos)| videos);
        if typed.is_top() || inside.any(|video| self.shows(video)) {
            return Some(typed.clone());
        }

        let depth = typed.names().count();
        let wanted = fold(typed.as_str());
        let mut found = self
            .videos()
            .map(|video| video.folder.names().take(depth).collect::<Vec<_>>().join("/"))
            .filter(|path| fold(path) == wanted);
        let first = found.next()?;
        found.all(|other| other == first).then(|| FolderPath::of_tag(&first))
    }

    /// The folders that videos were uploaded into last, the latest first.
    #[must_use]
    pub fn recent_folders(&self, limit: usize) -> Vec<FolderPath> {
        let mut seen = HashSet::new();
        let folders = self.videos().map(|video| &video.folder).filter(|folder| !folder.is_top());
        folders.filter(|folder| seen.insert(folder.as_str())).take(limit).cloned().collect()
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

    fn contents(&self, path: &FolderPath) -> FolderContents<'a> {
        let mut videos = Vec::new();
        let mut below: HashMap<&str, (usize, Option<&VideoSummary>)> = HashMap::new();

        // Folders are mostly uploaded by name, so the oldest video is usually the cover already.
        for video in self.videos().rev() {
            match path.way_to(&video.folder) {
                None => {}
                Some(_) if self.better_copies(video).any(|it| it.folder == video.folder) => {}
                Some("") => videos.push(video),
                Some(way) => {
                    let name = way.split_once('/').map_or(way, |(name, _)| name);
                    let (count, cover) = below.entry(name).or_default();
                    *count += 1;
                    let is_first = !video.is_extra
                        && cover.is_none_or(|cover| video.cmp_by_name(cover).is_lt());
                    if is_first && self.catalog.asset(video.asset).is_some_and(|it| it.has_picture)
                    {
                        *cover = Some(video);
                    }
                }
            }
        }
        videos.reverse();

        let subfolders = below.into_iter().map(|(name, (videos, cover))| FolderSummary {
            path: path.join(name),
            videos,
            cover: cover.map(|video| video.id),
        });
        FolderContents { subfolders: subfolders.collect(), videos }
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn a_page_is_that_part_of_the_sorted_sections(
            sections: [HashSet<u8>; 2],
            start in 0..60_usize,
            length in 0..20_usize,
        ) {
            let entry = |n: u8| Entry::Video(VideoId::from_random([n; 16]));
            let mut pager = Pager { wanted: start..start + length, page: ShelfPage::default() };
            let mut whole = Vec::new();
            for section in sections {
                let mut items = Vec::from_iter(section);
                items.sort_by_key(|n| n.wrapping_mul(37));
                pager.add(items.clone(), Ord::cmp, entry);
                items.sort_unstable();
                whole.extend(items.into_iter().map(entry));
            }

            prop_assert_eq!(pager.page.total, whole.len());
            let expected: Vec<_> = whole.into_iter().skip(start).take(length).collect();
            prop_assert_eq!(pager.page.entries, expected);
        }
    }
}
