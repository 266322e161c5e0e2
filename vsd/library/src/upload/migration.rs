//! The migration into the table of files.

use tokio::task::block_in_place;
use vs_core::{error::Failure, id::VideoId};
use vs_library::folder::FolderPath;
use vsd_base::boxed;
use vsd_core_state::meta::FilesCommand;
use vsd_meta::Meta;

/// One command changes holders until they have so many files together.
const STEP_FILES: usize = 2_000;
/// Each holder counts as at least so many files, since its record is rewritten too.
const HOLDER_WEIGHT_MIN: usize = 8;

/// Records the files that were stored before command version 27, under the paths that they are served at. Does nothing
/// before the cluster has that version.
#[boxed]
pub(crate) async fn record_stored_files(meta: &Meta) -> Result<(), Failure> {
    let (state, catalog) = meta.catalog().await?;
    if !catalog.kept.has_unrecorded() || !state.view().records_files()? {
        return Ok(());
    }
    let top = FolderPath::default();
    let mut ids =
        Vec::from_iter(catalog.kept.unrecorded_within(&top).flat_map(|(_, holders)| holders));
    drop(catalog);
    ids.sort();
    ids.dedup();

    // Files that share a path were numbered by age, and those in the trash were not counted.
    let mut holders = Vec::new();
    block_in_place(|| {
        for record in ids.into_iter().filter_map(|id| state.view().video(id).transpose()) {
            let record = record?;
            let rank = (record.trashed.is_some(), record.created_ms, record.id);
            holders.push((rank, record.kept_files().len()));
        }
        Ok::<_, Failure>(())
    })?;
    drop(state);
    holders.sort();

    let steps = in_steps(holders.into_iter().map(|((.., id), files)| (id, files)));
    for holders in steps {
        meta.change_as_node(FilesCommand::Record { holders }).await?;
    }
    Ok(())
}

/// Splits holders, each with the number of its files, into the lists of commands that each do a bounded amount of work.
pub(crate) fn in_steps(holders: impl Iterator<Item = (VideoId, usize)>) -> Vec<Vec<VideoId>> {
    let mut steps = Vec::new();
    let mut step = Vec::new();
    let mut weight = 0;
    for (holder, files) in holders {
        step.push(holder);
        weight += files.max(HOLDER_WEIGHT_MIN);
        if weight >= STEP_FILES {
            steps.push(std::mem::take(&mut step));
            weight = 0;
        }
    }

    steps.extend(Some(step).filter(|step| !step.is_empty()));
    steps
}
