//! Lets the owner of a weeded folder accept that files are missing from it.

use vs_core::{error::Failure, limit::PAGE_ITEMS_MAX};
use vs_library::{
    folder::FolderPath,
    kept::{gaps::Gaps, tree::Tree, version::Version},
};
use vs_wire::v1;
use vsd_base::{boxed, call::Call};
use vsd_core_state::meta::{
    FileChange, FilesCommand,
    table::{VideoAccess, files::FileId, gaps::Gap},
};

use crate::videos::{browse::no_folder, file_reader::FileReader, service::Library};

impl Library {
    /// Lets a folder count as complete without the caller's files that are in the trash or were purged. Returns how many
    /// those are. A file that is removed later leaves a gap again.
    #[boxed]
    pub async fn accept_gaps(
        &self,
        call: &Call,
        request: v1::AcceptGapsRequest,
    ) -> Result<Gaps, Failure> {
        self.meta.read().await?;
        let typed = FolderPath::of_tag(&request.folder);
        let folder = self
            .find_uploaded_folder(&call.caller, &typed)
            .await?
            .ok_or_else(|| no_folder(&typed))?;

        let (mut files, mut purged) = self
            .with_files(&call.caller, |reader| {
                let mut files = reader.below(&folder, &|_| true)?;
                files.retain(|file| reader.controls(file));
                Ok((files, purged_gaps(reader, &folder)?))
            })
            .await?;
        let accepted = Gaps {
            trashed: Tree::of(files.clone(), &[]).trashed_gaps().count() as u64,
            purged: purged.iter().map(|gap| gap.files).sum(),
        };
        if request.dry_run || accepted.count() == 0 {
            return Ok(accepted);
        }

        call.audit(format!("{} in {folder}", accepted.count()));
        files.retain(|file| file.is_trashed() && file.version.is_some_and(Version::leaves_gap));
        self.change_in_steps(
            call,
            files.iter().map(|file| (file.holder, FileId::of_version(file))).collect(),
            FileChange::AcceptGap,
        )
        .await?;

        purged.iter_mut().for_each(|gap| gap.files = 0);
        for page in purged.chunks(PAGE_ITEMS_MAX as usize) {
            self.meta
                .change(&call.repeatable(), FilesCommand::GapsSet { gaps: page.to_vec() }, false)
                .await?;
        }
        Ok(accepted)
    }
}

/// Lists the counts of purged files below a folder that the caller may know of.
pub(super) fn purged_gaps(
    reader: &FileReader<'_>,
    folder: &FolderPath,
) -> Result<Vec<Gap>, Failure> {
    let mut gaps = reader.view.gaps_below(folder)?;
    gaps.retain(|gap| {
        reader.caller.controls(&VideoAccess { owner: gap.owner, ..VideoAccess::default() })
    });
    Ok(gaps)
}
