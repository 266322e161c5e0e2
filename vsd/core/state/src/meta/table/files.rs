//! The files of uploaded folders, ordered by their paths, so that listing a folder reads only that folder.
//!
//! Invariant: the table has one row for each recorded file in the record of a video or a pack, and no other. A restore
//! therefore rebuilds it from the records.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use vs_core::{
    id::{AccountId, VideoId},
    limit::PAGE_ITEMS_MAX,
};
use vs_library::{
    folder::FolderPath,
    kept::{Content, Extent, KeptFile, path::KeptPath, tree::TreeFile, version::Version},
};

use super::clock::ClusterTime;
use crate::meta::{
    kv::{TableError, Txn},
    table_def::{KeyPart, TableDef, key, load, page, prefix_end, range},
    view::{Read, View},
};

/// The command version that has brought this table.
const FILES_VERSION: u32 = 27;

/// In a key, this ends the path of the folder. It sorts first, so a folder's own files come before its subfolders.
const FOLDER_END: u8 = 1;
/// In a key, this begins the name of a subfolder.
const SUBFOLDER: u8 = 2;

/// One version of a file, or an empty folder.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FileRow {
    pub path: KeptPath,
    /// The video or the pack whose original has its bytes.
    pub holder: VideoId,
    /// Only the uploads of this account replace it.
    pub owner: Option<AccountId>,
    /// Wall time.
    pub modified_ms: u64,
    /// Its place in that original, its size and its SHA-256. `None` for an empty folder.
    pub extent: Option<Extent>,
    pub version: Version,
}

/// Tells a file from the others of its holder.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct FileId {
    pub path: KeptPath,
    /// Where its bytes begin in the original.
    pub offset: u64,
}

impl FileId {
    #[must_use]
    pub fn of(file: &KeptFile) -> Self {
        let offset = if let Content::Part(extent) = file.content { extent.offset } else { 0 };
        Self { path: file.path.clone(), offset }
    }

    #[must_use]
    pub fn of_version(file: &TreeFile) -> Self {
        Self {
            path: file.stored_path.clone(),
            offset: file.extent.map_or(0, |extent| extent.offset),
        }
    }
}

impl FileRow {
    #[must_use]
    pub fn id(&self) -> FileId {
        FileId { path: self.path.clone(), offset: self.extent.map_or(0, |extent| extent.offset) }
    }

    /// Returns the folder that it is listed in. An empty folder is a file without a name in itself.
    #[must_use]
    pub fn folder(&self) -> FolderPath {
        if self.extent.is_some() {
            self.path.folder()
        } else {
            FolderPath::of_tag(self.path.as_str())
        }
    }

    fn key(&self) -> <Files as TableDef>::Id {
        let name = if self.extent.is_some() { self.path.name() } else { "" };
        let offset = self.extent.map_or(0, |extent| extent.offset);
        (self.folder(), name.to_owned(), self.version.is_replaced.into(), self.holder, offset)
    }
}

/// Each name follows a [`SUBFOLDER`] byte, so the keys below a folder share a prefix that `Trip 2` does not share with `Trip`.
impl KeyPart for FolderPath {
    fn ser_key(&self, out: &mut Vec<u8>) {
        for name in self.names() {
            out.push(SUBFOLDER);
            name.to_owned().ser_key(out);
        }
        out.push(FOLDER_END);
    }

    fn deser_key(bytes: &mut &[u8]) -> Option<Self> {
        let mut names = Vec::new();
        loop {
            match u8::deser_key(bytes)? {
                SUBFOLDER => names.push(String::deser_key(bytes)?),
                FOLDER_END => return Some(Self::of_tag(&names.join("/"))),
                _ => return None,
            }
        }
    }
}

/// Returns the prefix of the keys in a folder and in all folders below it.
pub(super) fn prefix_below<F: TableDef>(folder: &FolderPath) -> Vec<u8> {
    let mut prefix = key::<F>(folder);
    prefix.pop();
    prefix
}

#[derive(Debug)]
pub struct Files;

impl TableDef for Files {
    const TAG: u8 = 0x17;
    /// The folder, the name, 1 for a replaced version, the holder and the offset.
    type Id = (FolderPath, String, u8, VideoId, u64);
    type Value = FileRow;
}

/// The holders of files that are in the trash by themselves, each with the time at which the last of those was removed.
pub(crate) struct RemovedFiles;

impl TableDef for RemovedFiles {
    const TAG: u8 = 0x18;
    type Id = VideoId;
    type Value = ClusterTime;
}

/// Replaces the rows that a holder has had by those that it has now.
pub(super) fn update(
    txn: &mut Txn<'_>,
    holder: VideoId,
    old: Vec<FileRow>,
    new: Vec<FileRow>,
) -> Result<(), TableError> {
    let by_key = |rows: Vec<FileRow>| {
        BTreeMap::from_iter(rows.into_iter().map(|row| (key::<Files>(&row.key()), row)))
    };
    let (old_rows, new_rows) = (by_key(old), by_key(new));

    for gone in old_rows.keys().filter(|key| !new_rows.contains_key(*key)) {
        txn.delete_raw(gone.clone());
    }
    for (_, row) in new_rows.iter().filter(|(key, row)| old_rows.get(*key) != Some(row)) {
        txn.put::<Files>(&row.key(), row);
    }

    let removed_in =
        |rows: &BTreeMap<_, FileRow>| rows.values().filter(|row| row.version.is_removed).count();
    match (removed_in(&old_rows), removed_in(&new_rows)) {
        (before, after) if after > before => {
            let now = View::new(txn).cluster_time()?;
            txn.put::<RemovedFiles>(&holder, &now);
        }
        (1.., 0) => txn.delete::<RemovedFiles>(&holder),
        _ => {}
    }
    Ok(())
}

impl<'a> View<'a> {
    /// Whether the cluster's command version allows files to be recorded. Until then, uploads leave that to the migration.
    pub fn records_files(&self) -> Read<bool> {
        Ok(self.upgrade()?.version >= FILES_VERSION)
    }

    /// Lists the versions of a path that no upload has replaced, of all owners. Some may be in the trash.
    pub fn newest_versions(&self, path: &KeptPath) -> Read<Vec<FileRow>> {
        self.file_rows(key::<Files>(&(path.folder(), path.name().to_owned(), 0_u8))).collect()
    }

    /// Whether an upload has replaced a version of this owner's path.
    pub fn has_earlier_version(&self, path: &KeptPath, owner: Option<AccountId>) -> Read<bool> {
        for row in self.file_rows(key::<Files>(&(path.folder(), path.name().to_owned(), 1_u8))) {
            if row?.owner == owner {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Lists all versions of a path, of all owners.
    pub fn file_versions(&self, path: &KeptPath) -> Read<Vec<FileRow>> {
        self.file_rows(key::<Files>(&(path.folder(), path.name().to_owned()))).collect()
    }

    /// Lists the files directly in a folder whose names begin with a text.
    pub fn files_in(
        self,
        folder: &FolderPath,
        name_prefix: &str,
    ) -> impl Iterator<Item = Read<FileRow>> + use<'a> {
        self.file_rows([key::<Files>(folder).as_slice(), name_prefix.as_bytes()].concat())
    }

    /// Lists the files in a folder and in all folders below it.
    pub fn files_below(self, folder: &FolderPath) -> impl Iterator<Item = Read<FileRow>> + use<'a> {
        self.file_rows(prefix_below::<Files>(folder))
    }

    /// Returns the first subfolder of `parent` with any rows that comes after `after`, without reading those rows.
    pub fn next_file_folder(
        &self,
        parent: &FolderPath,
        after: Option<&FolderPath>,
    ) -> Read<Option<FolderPath>> {
        let own_or_previous = after.map_or_else(|| key::<Files>(parent), prefix_below::<Files>);
        let end = prefix_end(&prefix_below::<Files>(parent));
        let first = range::<Files>(self.tables, &prefix_end(&own_or_previous), &end, 1)?.pop();

        let subfolder =
            |folder: FolderPath| Some(parent.join(parent.way_to(&folder)?.split('/').next()?));
        Ok(first.and_then(|((folder, ..), _)| subfolder(folder)))
    }

    /// Returns when a file of a holder was last removed, if any is in the trash by itself.
    pub fn last_removal_from(&self, holder: VideoId) -> Read<Option<ClusterTime>> {
        load::<RemovedFiles>(self.tables, &holder)
    }

    /// Lists the holders whose removed files have all been in the trash since this time or longer.
    pub fn holders_of_files_removed_until(&self, time: ClusterTime) -> Read<Vec<VideoId>> {
        let all = page::<RemovedFiles>(self.tables, &[RemovedFiles::TAG], None, usize::MAX)?;
        Ok(all.into_iter().filter(|(_, at)| *at <= time).map(|(holder, _)| holder).collect())
    }

    /// Reads pages that grow, so that a caller who wants only the first rows does not pay for more. An error is the last item.
    fn file_rows(self, prefix: Vec<u8>) -> impl Iterator<Item = Read<FileRow>> + use<'a> {
        let mut rows = Vec::new().into_iter();
        let mut after = None;
        let mut next_page = Some(4);
        std::iter::from_fn(move || {
            if rows.len() == 0 {
                let limit = next_page.take()?;
                rows = match page::<Files>(self.tables, &prefix, after.as_ref(), limit) {
                    Ok(found) => found.into_iter(),
                    Err(error) => return Some(Err(error)),
                };
                next_page = (rows.len() == limit).then(|| (limit * 4).min(PAGE_ITEMS_MAX as usize));
            }
            let (id, row) = rows.next()?;
            after = Some(id);
            Some(Ok(row))
        })
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn the_keys_below_a_folder_share_its_prefix(a in "[a/ \x01\x02]{0,8}", b in "[a/ \x01\x02]{0,8}") {
            let [a, b] = [a, b].map(|text| FolderPath::of_tag(&text));
            let key = key::<Files>(&b);

            prop_assert_eq!(key.starts_with(&prefix_below::<Files>(&a)), a.contains(&b));
            prop_assert_eq!(FolderPath::deser_key(&mut &key[1..]), Some(b));
        }
    }
}
