//! Finds the chunk directories that a library has, and that a command was not given.

use std::{
    collections::BTreeSet,
    path::{Path, PathBuf},
};

use vsd_cluster::journal::survey::DiskSurvey;
use vsd_core_state::meta::table::{DirRecord, DirState};
use vsd_store::storage::identity::{IS_NEW, IS_RETIRED};

use super::journal_access::saved_config;

/// Lists the paths of the directories that are not among the surveyed ones, and were not retired.
///
/// A stale journal may have recorded a directory as missing that has returned since, and may not know
/// of a later one at all. So only the configuration proves that the owner has given one up.
pub(super) fn absent_dirs_of(
    survey: &DiskSurvey,
    records: &[DirRecord],
    configured: &[PathBuf],
) -> Vec<String> {
    let saved_dirs = saved_config(survey).map(|saved| saved.storage.dirs).unwrap_or_default();
    let is_configured =
        |path: &Path| configured.iter().chain(&saved_dirs).any(|dir| path.ends_with(dir));

    let mut absent = BTreeSet::new();
    for record in records.iter().filter(|record| !survey.dirs.iter().any(|dir| dir.is(record))) {
        let is_replaced =
            records.iter().any(|later| later.path == record.path && later.id > record.id);
        let is_expected = record.state != DirState::Missing
            || (is_configured(Path::new(&record.path)) && !is_replaced);
        if is_expected {
            absent.insert(PathBuf::from(&record.path));
        }
    }

    // A relative path of the saved configuration began in a folder that is not known.
    for path in configured.iter().chain(saved_dirs.iter().filter(|dir| dir.is_absolute())) {
        let is_recorded = records.iter().any(|record| Path::new(&record.path) == path);
        let is_surveyed = survey.dirs.iter().any(|dir| dir.path == *path && dir.owner().is_some());
        if !is_recorded && !is_surveyed && !path.join(IS_NEW).exists() {
            absent.insert(path.clone());
        }
    }

    absent.retain(|path| !path.join(IS_RETIRED).exists());
    absent.iter().map(|path| path.display().to_string()).collect()
}
