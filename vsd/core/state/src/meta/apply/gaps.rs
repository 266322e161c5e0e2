//! Counts the files that a purge takes out of uploaded folders.

use std::collections::BTreeMap;

use vs_library::folder::FolderPath;

use super::context::{ApplyContext, ApplyError};
use crate::meta::table::{
    files::FileRow,
    gaps::{self, Gap},
};

impl ApplyContext<'_, '_> {
    /// Counts the gaps that these files leave. Their rows must have been deleted already.
    pub(super) fn count_gaps(&mut self, purged: &[FileRow]) -> Result<(), ApplyError> {
        let mut counts = BTreeMap::<_, u64>::new();
        for row in purged {
            let is_gap =
                row.extent.is_some() && row.version.leaves_gap() && !self.is_path_in_use(row)?;
            *counts.entry((row.folder(), row.owner)).or_default() += u64::from(is_gap);
        }

        for ((folder, owner), files) in counts {
            if files > 0 {
                gaps::add(self.txn, Gap { folder: folder.clone(), owner, files })?;
            }
            self.lift_gaps_out_of_empty(&folder)?;
        }
        Ok(())
    }

    /// Whether another holder has the newest version of the file's path, as when a pack was written anew.
    fn is_path_in_use(&self, file: &FileRow) -> Result<bool, ApplyError> {
        Ok(self.view().newest_versions(&file.path)?.iter().any(|row| row.owner == file.owner))
    }

    /// If a folder has no files left, moves its counts to the nearest folder above that has some. An empty library has no gaps.
    fn lift_gaps_out_of_empty(&mut self, folder: &FolderPath) -> Result<(), ApplyError> {
        let mut empty = None;
        let mut above = Some(folder.clone());
        while let Some(folder) = &above
            && self.view().files_below(folder).next().transpose()?.is_none()
        {
            empty = Some(folder.clone());
            above = (!folder.is_top()).then(|| folder.parent());
        }

        let Some(empty) = empty else { return Ok(()) };
        for gap in self.view().gaps_below(&empty)? {
            gaps::put(self.txn, &Gap { files: 0, ..gap.clone() });
            if let Some(folder) = above.clone() {
                gaps::add(self.txn, Gap { folder, ..gap })?;
            }
        }
        Ok(())
    }
}
