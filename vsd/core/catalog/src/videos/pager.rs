//! The entries of lists, and how a page of them is picked without sorting all.

use std::{cmp::Ordering, ops::Range};

use vs_core::id::VideoId;
use vs_library::{dates::period::Period, folder::FolderPath};

use super::video::VideoSummary;

/// One line of a list.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Entry {
    Folder(FolderSummary),
    Series(SeriesSummary),
    Video(VideoId),
    Group(ClipGroup),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ClipGroup {
    pub kind: GroupKind,
    pub videos: usize,
    /// The clip of the group that was uploaded last.
    pub latest: VideoId,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum GroupKind {
    /// A year, which leads to its months.
    Year(Period),
    /// A section of the timeline, which leads to its clips.
    Section(Period),
    Batch,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FolderSummary {
    pub path: FolderPath,
    /// In it and below it.
    pub videos: usize,
    /// The files in it and below it that belong to no video.
    pub files: usize,
    /// The video whose poster stands for it: the first by name that has a picture and is no extra.
    pub cover: Option<VideoId>,
    /// The film that it has, if it has nothing else but editions and extras.
    pub film: Option<VideoId>,
    /// The series that it is named after, if it has nothing else but extras.
    pub series: Option<SeriesSummary>,
}

/// A series, as far as one caller sees it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SeriesSummary {
    pub name: String,
    /// The specials are none.
    pub seasons: usize,
    pub episodes: usize,
    pub watched: usize,
    /// The first episode that is ready, whose picture represents the series.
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

impl ShelfPage {
    /// The page that has all of a list.
    pub fn whole(entries: impl IntoIterator<Item = Entry>) -> Self {
        let entries = Vec::from_iter(entries);
        Self { total: entries.len(), entries }
    }

    pub(super) fn series(&self) -> impl Iterator<Item = &SeriesSummary> {
        self.entries.iter().filter_map(|entry| match entry {
            Entry::Series(series) => Some(series),
            Entry::Folder(_) | Entry::Group(_) | Entry::Video(_) => None,
        })
    }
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

    /// Appends a section that is sorted already, without holding all of it.
    pub(super) fn add_sorted<T>(
        &mut self,
        items: impl Iterator<Item = T>,
        entry: impl Fn(T) -> Entry,
    ) {
        for item in items {
            if self.wanted.contains(&self.page.total) {
                self.page.entries.push(entry(item));
            }
            self.page.total += 1;
        }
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

#[cfg(test)]
mod tests {
    use std::collections::HashSet;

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
