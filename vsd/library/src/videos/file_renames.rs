//! Moves the uploaded paths of a folder that is renamed.

use std::collections::BTreeMap;

use vs_core::{
    error::{ErrorCode, Failure},
    id::VideoId,
    limit::PAGE_ITEMS_MAX,
};
use vs_library::{
    folder::FolderPath,
    kept::{path::PATH_BYTES_MAX, tree::Tree},
};
use vsd_base::{boxed, call::Call};
use vsd_core_state::meta::{View, table::files::FileRow};
use vsd_core_state::{
    access::caller::Caller,
    meta::{
        FilesCommand,
        table::{FolderRename, gaps::Gap},
    },
};

use super::{file_reader::FileReader, service::Library};
use crate::upload::migration::in_steps;

/// What a rename does to the tree of uploaded files.
#[derive(Debug, Default)]
pub(super) struct FileRenames {
    /// The holders of the files that move, each with their number.
    holders: BTreeMap<VideoId, usize>,
    /// The counts of purged files, as they are afterwards.
    gaps: Vec<Gap>,
    /// How many of the files that move the caller gets.
    pub(super) shown_files: u64,
}

impl FileRenames {
    /// Before command version 27 no path can move, so a folder that has other files than videos cannot be renamed.
    pub(super) fn plan(
        reader: &mut FileReader<'_>,
        rename: &FolderRename,
    ) -> Result<Self, Failure> {
        let view = reader.view;
        if !view.records_files()? && reader.has_any(&rename.from, &|file| file.is_in_pack)? {
            return Err(Failure::new(
                ErrorCode::Conflict,
                "a folder with uploaded files cannot be renamed during this upgrade",
            )
            .hint("upgrade all nodes first; see `vsctl cluster upgrade status`"));
        }

        let mut plan = Self::default();
        let growth = rename.to.as_str().len().saturating_sub(rename.from.as_str().len());
        for row in view.files_below(&rename.from) {
            let row = row?;
            if !rename.includes(row.owner) {
                continue;
            }
            if row.path.as_str().len() + growth > PATH_BYTES_MAX {
                let what = format!("a path in the folder would exceed {PATH_BYTES_MAX} bytes");
                return Err(Failure::new(ErrorCode::Invalid, what).hint("choose a shorter name"));
            }
            if row.version.is_replaced {
                check_versions_can_follow(&view, &row, rename)?;
            }
            *plan.holders.entry(row.holder).or_default() += 1;
        }

        let mut files = reader.below(&rename.from, &|_| true)?;
        files.retain(|file| file.extent.is_some() && plan.holders.contains_key(&file.holder));
        plan.shown_files = Tree::of(files, &[]).stored().count() as u64;

        let present = view.gaps_below(&rename.to)?;
        for gap in
            view.gaps_below(&rename.from)?.into_iter().filter(|gap| rename.includes(gap.owner))
        {
            let Some(folder) = rename.new_path(&gap.folder) else { continue };
            let same =
                present.iter().find(|other| other.folder == folder && other.owner == gap.owner);
            let files = gap.files.saturating_add(same.map_or(0, |other| other.files));
            plan.gaps.extend([Gap { folder, files, owner: gap.owner }, Gap { files: 0, ..gap }]);
        }
        Ok(plan)
    }
}

/// A merge numbers a file whose path is taken, and its earlier versions would then pass for those of the other file.
fn check_versions_can_follow(
    view: &View<'_>,
    earlier: &FileRow,
    rename: &FolderRename,
) -> Result<(), Failure> {
    let Some(target) = earlier.path.below(&rename.from).map(|rest| rest.under(&rename.to)) else {
        return Ok(());
    };
    let newest_of = |path| -> Result<_, Failure> {
        let own = view.newest_versions(path)?.into_iter().find(|row| row.owner == earlier.owner);
        Ok(own.and_then(|row| row.extent).map(|extent| extent.sha256))
    };

    match (newest_of(&target)?, newest_of(&earlier.path)?) {
        (Some(present), Some(moving)) if present != moving => Err(Failure::new(
            ErrorCode::Conflict,
            format!("cannot merge the folders: {target} exists with other content"),
        )
        .because(format!("{} has earlier versions, which would be mixed with it", earlier.path))
        .hint("rename the folder to a new subfolder instead")),
        _ => Ok(()),
    }
}

impl Library {
    /// Returns the folder that a typed path means, which may have only companions or files in the trash.
    #[boxed]
    pub(crate) async fn find_uploaded_folder(
        &self,
        caller: &Caller,
        typed: &FolderPath,
    ) -> Result<Option<FolderPath>, Failure> {
        if typed.is_top()
            || self.with_files(caller, |reader| reader.has_any(typed, &|_| true)).await?
        {
            return Ok(Some(typed.clone()));
        }
        self.find_folder(caller, typed).await
    }

    /// Moves the files. The counts go first, so that the folder is never complete by mistake under its new name.
    pub(super) async fn rename_files(
        &self,
        call: &Call,
        rename: &FolderRename,
        plan: FileRenames,
    ) -> Result<(), Failure> {
        for page in plan.gaps.chunks(PAGE_ITEMS_MAX as usize) {
            self.meta
                .change(&call.repeatable(), FilesCommand::GapsSet { gaps: page.to_vec() }, false)
                .await?;
        }
        for holders in in_steps(plan.holders.into_iter()) {
            self.meta
                .change(
                    &call.repeatable(),
                    FilesCommand::Rename { rename: rename.clone(), holders },
                    false,
                )
                .await?;
        }
        Ok(())
    }
}
