//! Writes the files of a backup into a folder, named by title or as they were uploaded. It needs no cluster.

mod as_uploaded;
mod extractor;

use std::path::Path;

use vs_core::error::{ErrorCode, Failure};
use vs_export::{
    folder::ExportFolder,
    index::ExportOrigin,
    tables::{FOLDER_RULES, PLAYLISTS, REMOVED_SOURCES},
    written_files::TakenPaths,
};
use vsctl_base::context::Context;

use self::extractor::Extractor;
use crate::{
    export::describe::finish,
    format::{
        contents::{Backup, Record},
        tables::Tables,
    },
    report::Report,
    selection::Selection,
};

/// How the extracted files are named, and what comes with them.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Layout {
    ByTitle,
    /// As `vsctl export` writes them.
    Export,
    AsUploaded,
}

/// Extracts the selected videos. Returns why the result is not complete, if it is not.
pub async fn run(
    backup: &Backup,
    selection: &Selection,
    to: &Path,
    layout: Layout,
    report: &mut Report<'_>,
    context: &Context,
) -> Result<Vec<Failure>, Failure> {
    let selected = selection.of(backup)?;
    let records = selected.records(context)?;

    report.note_packs(&records);
    let export = (layout == Layout::Export)
        .then(|| open_export(backup, &records, to, context))
        .transpose()?;
    let mut extractor =
        Extractor { backup, to, context, export, taken: TakenPaths::default(), written_bytes: 0 };

    let mut tree = None;
    if layout == Layout::AsUploaded {
        let opened = as_uploaded::open(backup, &records, selection.is_whole_backup(), to, context)?;
        opened.destinations().for_each(|path| extractor.taken.reserve(&path));
        tree = Some(opened);
    }

    for record in records {
        let outcome = match &mut tree {
            Some(tree) => Box::pin(extractor.extract_into(tree, &record)).await,
            None => Box::pin(extractor.extract(&record)).await,
        };
        match outcome {
            Err(failure) if failure.code == ErrorCode::NoSpace => {
                let what = format!("not enough space in {}", to.display());
                let hint = "free some space, then run the same command again";
                return Err(Failure::new(failure.code, what).hint(hint));
            }
            Err(failure) if backup.medium.is_outage(&failure) => {
                return Err(failure.because("run the same command to resume"));
            }
            outcome => report.add(record.id, &record.title, outcome),
        }
    }

    if selection.videos.is_empty() {
        report.add_unreadable(&backup.unreadable);
    }
    if let Some(export) = extractor.export {
        let tables = Tables::read(backup);
        let playlists = tables.require(PLAYLISTS)?.values()?;
        finish(export, playlists, tables.require(REMOVED_SOURCES)?.values()?, report, context)?;
    }
    let gaps = tree.and_then(|tree| tree.finish(context).err());
    Ok(selected.incompleteness(context).into_iter().chain(gaps).collect())
}

/// Opens `to` as an export of the backup's library, with the viewers that the backup has.
fn open_export<'a>(
    backup: &Backup,
    records: &[Record],
    to: &'a Path,
    context: &'a Context,
) -> Result<ExportFolder<'a>, Failure> {
    let folders = Tables::read(backup).require(FOLDER_RULES)?.values()?;
    let origin =
        ExportOrigin { cluster: backup.header.cluster.clone(), account: None, is_given_up: false };

    let mut export = ExportFolder::open(to, origin, &folders, context)?;
    export.update_viewers(records.iter().map(|record| (record.id, record.viewers.as_ref())))?;
    Ok(export)
}
