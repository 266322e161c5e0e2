//! Keeps recovered metadata from replacing what was stored between the recovery and its first start.
//!
//! A recovery only reads the chunk directories, so the former data directory can still run on them,
//! for example after a rehearsal. The recovered one has the higher incarnation, and would win. So it
//! is marked with the newest position of the disks, and starts only while that is still the newest.

use std::path::Path;

use vs_core::error::{ErrorCode, Failure};
use vsd_base::files::data_dir_error;
use vsd_core_cluster::journal::reader::ScanError;

use super::{stamp, survey::DiskSurvey};

/// Marks the metadata in `meta_dir` as recovered from these disks.
pub(crate) fn write(meta_dir: &Path, disks: &DiskSurvey) -> Result<(), Failure> {
    // A journal that was given up without its key would look like a change once the key is there.
    if disks.dirs.iter().any(|dir| matches!(dir.unreadable, Some(ScanError::Key(_)))) {
        return Ok(());
    }

    let newest = disks.newest_position().unwrap_or_default();
    stamp::write(meta_dir, newest).map_err(|error| data_dir_error(meta_dir, &error))
}

/// Whether the disks have changed since the metadata in `meta_dir` was recovered from them.
pub fn is_outdated(meta_dir: &Path, disks: &DiskSurvey) -> bool {
    stamp::read(meta_dir).is_some_and(|marked| disks.newest_position() > Some(marked))
}

/// Refuses outdated metadata, and removes the mark of any other. It must precede the start of Raft.
pub fn check_and_clear(meta_dir: &Path, disks: &DiskSurvey) -> Result<(), Failure> {
    if is_outdated(meta_dir, disks) {
        return Err(Failure::new(ErrorCode::DataDir, "the disks have changed since this recovery")
            .because("they have been used with a different data directory")
            .hint(
                "use that data directory, or recover its changes with `vsd recover --from-disks`",
            ));
    }
    stamp::remove(meta_dir).map_err(|error| data_dir_error(meta_dir, &error))
}
