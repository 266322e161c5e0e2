//! Counts the files that belong to no video, such as photos, so that their folders are listed like those of videos.
//!
//! The companions of videos do not count. Otherwise each card would add folders such as `THMBNL` to every list.

use std::collections::BTreeMap;

use vs_core::id::{AccountId, VideoId};
use vs_library::{
    folder::FolderPath,
    kept::{Content, version::Version},
};
use vsd_core_state::{
    access::caller::Caller,
    meta::table::{VideoAccess, VideoRecord},
};

#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct LooseFiles {
    /// For each folder, the owner of each pack that has files directly in it, and how many it has.
    by_folder: BTreeMap<FolderPath, BTreeMap<VideoId, (Option<AccountId>, usize)>>,
    /// The folders that each pack has added.
    folders: BTreeMap<VideoId, Vec<FolderPath>>,
}

impl LooseFiles {
    pub(super) fn insert(&mut self, pack: &VideoRecord) {
        if pack.trashed.is_some() || pack.videos_of_pack().next().is_some() {
            return;
        }

        let mut counts = BTreeMap::<_, usize>::new();
        for file in pack.kept_files() {
            if file.content != Content::EmptyFolder && file.version.is_none_or(Version::is_current)
            {
                *counts.entry(file.path.folder()).or_default() += 1;
            }
        }

        self.folders.insert(pack.id, counts.keys().cloned().collect());
        for (folder, count) in counts {
            self.by_folder.entry(folder).or_default().insert(pack.id, (pack.access.owner, count));
        }
    }

    pub(super) fn remove(&mut self, pack: VideoId) {
        for folder in self.folders.remove(&pack).unwrap_or_default() {
            if let Some(packs) = self.by_folder.get_mut(&folder) {
                packs.remove(&pack);
                if packs.is_empty() {
                    self.by_folder.remove(&folder);
                }
            }
        }
    }

    pub(super) fn has_any_in(&self, folder: &FolderPath) -> bool {
        self.by_folder.contains_key(folder)
    }

    /// Lists a folder and those below it that have such files for a caller, each with their number.
    pub(super) fn folders_for<'a>(
        &'a self,
        caller: Option<&'a Caller>,
        top: &FolderPath,
    ) -> impl Iterator<Item = (&'a FolderPath, usize)> {
        // `Trip 2` sorts between `Trip` and `Trip/Day 1`.
        let alike = self.by_folder.range(top.clone()..);
        let alike = alike.take_while(|(folder, _)| folder.as_str().starts_with(top.as_str()));

        let is_controlled = move |owner: Option<AccountId>| {
            caller.is_some_and(|caller| {
                caller.controls(&VideoAccess { owner, ..VideoAccess::default() })
            })
        };
        alike.filter(|(folder, _)| top.contains(folder)).filter_map(move |(folder, packs)| {
            let own = packs.values().filter(|(owner, _)| is_controlled(*owner));
            let count = own.map(|(_, count)| count).sum();
            (count > 0).then_some((folder, count))
        })
    }
}
