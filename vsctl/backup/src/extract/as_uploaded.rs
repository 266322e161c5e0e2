//! Extracts the files of a backup under the paths that they were uploaded with.

use std::path::Path;

use vs_core::{
    error::{ErrorCode, Failure},
    text::sanitize,
};
use vs_export::{
    extracted_tree::{ExtractedTree, Share},
    tables::{GAPS, SavedGap},
    tree_folder::MissingFile,
    written_files::{create_beside, publish},
};
use vs_library::{
    folder::{FOLDER_TAG, FolderPath},
    kept::{
        Extent, KeptFile,
        gaps::Gaps,
        tree::{Availability, Holder, TreeFile},
    },
};
use vsctl_base::context::Context;

use super::extractor::Extractor;
use crate::{
    format::{
        contents::{Backup, Record, TrackFile},
        tables::Tables,
    },
    joined::local_track,
    medium::scratch::Scratch,
    report::{Outcome, Status},
};

/// Plans the tree of these records. The counts of removed files hold only for the whole of the last run.
pub(super) fn open(
    backup: &Backup,
    records: &[Record],
    is_whole_backup: bool,
    to: &Path,
    context: &Context,
) -> Result<ExtractedTree, Failure> {
    let mut gaps = Gaps::default();
    let has_removed = records.iter().any(|record| record.is_removed);
    if is_whole_backup
        && !has_removed
        && let Some(stored) = Tables::read(backup).by_name.get(GAPS)
    {
        for SavedGap { trashed, purged, .. } in stored.table.values()? {
            gaps.trashed += trashed;
            gaps.purged += purged;
        }
    }

    ExtractedTree::open(to, records.iter().flat_map(files_of).collect(), gaps, context)
}

/// Lists the uploaded files of a record. A video without a whole original has none.
fn files_of(record: &Record) -> Vec<TreeFile> {
    let Some(original) = record.original().and_then(|file| file.content().ok()) else {
        return Vec::new();
    };
    let holder = Holder {
        id: record.id,
        is_pack: record.pack().is_some(),
        owner: record.owner.clone(),
        created_ms: record.created_at_ms,
        original: Extent::whole(original.bytes, original.sha256),
        availability: Availability::Stored,
    };

    uploaded_files(record).iter().filter_map(|file| holder.describe(file)).collect()
}

/// A video that was saved before its path was recorded has its file name in its folder.
fn uploaded_files(record: &Record) -> Vec<KeptFile> {
    let facts = &record.own.facts.known;
    if let Some(kept) = &facts.kept {
        return kept.files.clone();
    }

    let folder = FolderPath::of_tag(record.tags.get(FOLDER_TAG).map_or("", String::as_str));
    let uploaded_ms =
        if record.file_modified_ms > 0 { record.file_modified_ms } else { record.created_at_ms };
    Vec::from_iter(KeptFile::of_video(
        &folder,
        &record.file_name,
        facts.replaced_ms.unwrap_or(uploaded_ms),
    ))
}

impl Extractor<'_> {
    /// Writes what the tree has of a record. Continues after a file that fails, and fails afterwards.
    pub(super) async fn extract_into(
        &mut self,
        tree: &mut ExtractedTree,
        record: &Record,
    ) -> Result<Outcome, Failure> {
        let is_title_of_image = tree.has_image_of(&uploaded_files(record));
        let original = match (tree.share_of(record.id), record.original()) {
            (Share::Files, Some(original)) => original,
            (Share::Replaced, _) => {
                if record.pack().is_none() {
                    let note =
                        format!("note: left out {}: a later upload has its path", record.title);
                    self.context.ui.message(&sanitize(&note));
                }
                return Ok(Outcome::without_bytes(Status::Skipped));
            }
            // The tree has the image of its disc.
            _ if is_title_of_image => return Ok(Outcome::without_bytes(Status::Present)),
            _ => return self.extract(record).await,
        };

        let mut bytes = 0;
        let mut first_failure = None::<Failure>;
        let mut scratch = Scratch::default();
        let mut local = None;
        for (path, missing) in tree.missing_of(record.id).await {
            let size = missing.as_ref().map_or(0, |file| file.extent.bytes);
            let written = match missing {
                Ok(_) if self.context.dry_run => Ok(()),
                Ok(file) if size == original.bytes => self.copy_whole(original, file).await,
                Ok(file) => {
                    if local.is_none() {
                        local = Some(local_track(self.backup, original, &mut scratch).await?);
                    }
                    local.as_deref().map_or(Ok(()), |local| file.copy_from(local))
                }
                Err(failure) => Err(failure),
            };

            match written {
                Ok(()) => bytes += size.max(1),
                Err(failure)
                    if failure.code == ErrorCode::NoSpace
                        || self.backup.medium.is_outage(&failure) =>
                {
                    return Err(failure);
                }
                Err(failure) => {
                    let what = format!("{path}: {}", failure.what);
                    first_failure = Some(
                        first_failure.map_or(Failure { what: what.clone(), ..failure }, |it| {
                            it.because(what)
                        }),
                    );
                }
            }
        }

        let status = if bytes > 0 { Status::Extracted } else { Status::Present };
        first_failure.map_or(Ok(Outcome { status, bytes }), Err)
    }

    /// Copies a video's original without a temporary file, which an encrypted backup would need for a part of it.
    async fn copy_whole(&self, original: &TrackFile, missing: MissingFile) -> Result<(), Failure> {
        let mut file = create_beside(&missing.path)?;
        self.backup
            .medium
            .copy_out(&self.backup.root.join(&original.path), original.content()?, &mut file)
            .await?;
        publish(file, &missing.path, missing.modified_ms)?;
        missing.finish()
    }
}
