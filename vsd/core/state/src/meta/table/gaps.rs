//! How many files were purged from each uploaded folder. Their names are erased, so only a count is left.
//!
//! Invariant: a purge leaves no count at a folder without files. The count moves to the nearest folder above that has some, so
//! that it does not keep the name of a deleted folder.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};
use uuid::Uuid;
use vs_core::id::AccountId;
use vs_library::folder::FolderPath;

use super::files::{FileRow, prefix_below};
use crate::meta::{
    kv::{TableError, Txn},
    table_def::{TableDef, page},
    view::{Read, View},
};

/// The files of one owner that were purged from one folder.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Gap {
    pub folder: FolderPath,
    pub owner: Option<AccountId>,
    pub files: u64,
}

impl Gap {
    fn key(&self) -> (FolderPath, Uuid) {
        (self.folder.clone(), self.owner.map_or(Uuid::nil(), |owner| owner.0))
    }
}

pub(crate) struct Gaps;

impl TableDef for Gaps {
    const TAG: u8 = 0x19;
    /// The folder, and the owner or zeros.
    type Id = (FolderPath, Uuid);
    type Value = Gap;
}

/// Stores a count in place of the present one. A count of 0 deletes that.
pub(crate) fn put(txn: &mut Txn<'_>, gap: &Gap) {
    if gap.files > 0 { txn.put::<Gaps>(&gap.key(), gap) } else { txn.delete::<Gaps>(&gap.key()) }
}

/// Adds to the present count.
pub(crate) fn add(txn: &mut Txn<'_>, gap: Gap) -> Result<(), TableError> {
    let before = txn.load::<Gaps>(&gap.key())?.map_or(0, |before| before.files);
    put(txn, &Gap { files: before.saturating_add(gap.files), ..gap });
    Ok(())
}

impl View<'_> {
    /// Lists the counts of a folder and of all folders below it.
    pub fn gaps_below(&self, folder: &FolderPath) -> Read<Vec<Gap>> {
        let rows = page::<Gaps>(self.tables, &prefix_below::<Gaps>(folder), None, usize::MAX)?;
        Ok(rows.into_iter().map(|(_, gap)| gap).collect())
    }

    /// Counts the files that are missing because their videos or packs are in the trash. A backup has none of those.
    pub fn gaps_in_trash(&self) -> Read<Vec<Gap>> {
        let trashed = BTreeSet::from_iter(self.trashed_videos()?);
        let mut missing = BTreeSet::new();
        for holder in trashed.iter().filter_map(|id| self.video(*id).transpose()) {
            for file in self.rows_of(&holder?)? {
                let is_other_copy =
                    |row: &FileRow| row.owner == file.owner && !trashed.contains(&row.holder);
                if file.extent.is_some()
                    && file.version.leaves_gap()
                    && !self.newest_versions(&file.path)?.iter().any(is_other_copy)
                {
                    missing.insert((file.path, file.owner));
                }
            }
        }

        let mut counts = BTreeMap::<_, u64>::new();
        for (path, owner) in missing {
            *counts.entry((path.folder(), owner)).or_default() += 1;
        }
        Ok(counts
            .into_iter()
            .map(|((folder, owner), files)| Gap { folder, owner, files })
            .collect())
    }
}
