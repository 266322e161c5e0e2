//! Finds the videos that a limited account may see, without going through all others.
//!
//! Invariant: it finds every video that the account sees. It may find more, so the caller still asks
//! `Visibility` about each.

use std::{
    collections::{BTreeMap, BTreeSet},
    iter::once,
};

use vs_core::{id::PrincipalId, library::folder::FolderPath};
use vsd_core_state::meta::table::AccountRecord;

use super::video::{AgeKey, VideoSummary};

/// The videos of each folder, and those that each account or group owns or is a viewer of.
#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct LimitIndex(BTreeMap<Heading, BTreeSet<AgeKey>>);

#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Heading {
    Folder(FolderPath),
    Principal(PrincipalId),
}

impl LimitIndex {
    pub(super) fn insert(&mut self, age: AgeKey, video: &VideoSummary) {
        for heading in headings_of(video) {
            self.0.entry(heading).or_default().insert(age);
        }
    }

    pub(super) fn remove(&mut self, age: AgeKey, video: &VideoSummary) {
        for heading in headings_of(video) {
            if let Some(videos) = self.0.get_mut(&heading)
                && videos.remove(&age)
                && videos.is_empty()
            {
                self.0.remove(&heading);
            }
        }
    }

    /// Newest first. `None` if the account has no limit, or if there are more than `at_most`.
    pub(super) fn candidates(
        &self,
        account: &AccountRecord,
        at_most: usize,
    ) -> Option<Vec<AgeKey>> {
        let in_folders = account.only.as_ref()?.iter().flat_map(|folder| self.within(folder));
        let groups = account.groups.iter().map(|group| PrincipalId::from(*group));
        let principals = once(account.id.into()).chain(groups);
        let by_name = principals.filter_map(|id| self.0.get(&Heading::Principal(id)));

        let sets: Vec<_> = in_folders.chain(by_name).collect();
        if sets.iter().map(|videos| videos.len()).sum::<usize>() > at_most {
            return None;
        }

        let mut ages: Vec<_> = sets.into_iter().flatten().copied().collect();
        ages.sort_unstable();
        ages.dedup();
        Some(ages)
    }

    /// The videos of a folder, and of each one below it.
    fn within<'a>(&'a self, folder: &'a FolderPath) -> impl Iterator<Item = &'a BTreeSet<AgeKey>> {
        // `Kids 2` sorts between `Kids` and `Kids/Songs`, so it is found too.
        let begins_alike = move |heading: &Heading| match heading {
            Heading::Folder(path) => path.as_str().starts_with(folder.as_str()),
            Heading::Principal(_) => false,
        };
        let later = self.0.range(Heading::Folder(folder.clone())..);
        later.take_while(move |(heading, _)| begins_alike(heading)).map(|(_, videos)| videos)
    }
}

fn headings_of(video: &VideoSummary) -> impl Iterator<Item = Heading> {
    let viewers = video.access.viewers.iter().flatten().copied();
    let principals = viewers.chain(video.access.owner.map(PrincipalId::from));

    // No account is limited to the top folder.
    let folder = (!video.folder.is_top()).then(|| Heading::Folder(video.folder.clone()));
    principals.map(Heading::Principal).chain(folder)
}
