//! Finds the videos of a folder, and those that a limited account may see, without going through all
//! others.
//!
//! Invariant: it finds every video that such an account sees. It may find more, so the caller still asks
//! `Visibility` about each.

use std::collections::{BTreeMap, BTreeSet};

use vs_core::id::PrincipalId;
use vs_library::folder::FolderPath;
use vsd_core_state::meta::table::AccountRecord;

use super::video::{ListKey, VideoSummary};

/// The videos of each folder, and those that each account or group owns or is a viewer of.
#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct LimitIndex(BTreeMap<Heading, BTreeSet<ListKey>>);

#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Heading {
    Folder(FolderPath),
    Principal(PrincipalId),
}

impl LimitIndex {
    pub(super) fn insert(&mut self, list_key: ListKey, video: &VideoSummary) {
        for heading in headings_of(video) {
            self.0.entry(heading).or_default().insert(list_key);
        }
    }

    pub(super) fn remove(&mut self, list_key: ListKey, video: &VideoSummary) {
        for heading in headings_of(video) {
            if let Some(videos) = self.0.get_mut(&heading)
                && videos.remove(&list_key)
                && videos.is_empty()
            {
                self.0.remove(&heading);
            }
        }
    }

    /// Lists the videos that a limited account may see, newest first. `None` if it has no limit, or
    /// if there are more than `at_most`.
    pub(super) fn candidates(
        &self,
        account: &AccountRecord,
        at_most: usize,
    ) -> Option<Vec<ListKey>> {
        let in_folders = account
            .only
            .as_ref()?
            .iter()
            .flat_map(|folder| self.within(folder))
            .map(|(_, videos)| videos);
        let by_name = account.principals().filter_map(|id| self.0.get(&Heading::Principal(id)));

        let sets: Vec<_> = in_folders.chain(by_name).collect();
        if sets.iter().map(|videos| videos.len()).sum::<usize>() > at_most {
            return None;
        }

        let mut list_keys: Vec<_> = sets.into_iter().flatten().copied().collect();
        list_keys.sort_unstable();
        list_keys.dedup();
        Some(list_keys)
    }

    /// A folder and each one below it, with the videos that are directly in them.
    pub(super) fn within<'a>(
        &'a self,
        top: &FolderPath,
    ) -> impl Iterator<Item = (&'a FolderPath, &'a BTreeSet<ListKey>)> {
        let later = self.0.range(Heading::Folder(top.clone())..);
        let begin_alike = later.map_while(move |(heading, videos)| match heading {
            Heading::Folder(path) if path.as_str().starts_with(top.as_str()) => {
                Some((path, videos))
            }
            _ => None,
        });

        // `Kids 2` sorts between `Kids` and `Kids/Songs`.
        begin_alike.filter(move |(path, _)| top.contains(path))
    }
}

fn headings_of(video: &VideoSummary) -> impl Iterator<Item = Heading> {
    let viewers = video.access.viewers.iter().flatten().copied();
    let principals = viewers.chain(video.access.owner.map(PrincipalId::from));
    principals.map(Heading::Principal).chain([Heading::Folder(video.folder.clone())])
}
