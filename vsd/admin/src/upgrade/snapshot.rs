//! The snapshot from before the cluster version has risen, which the previous release can load.

use std::{fs, io, path::Path, time::Duration};

use tokio::task::block_in_place;
use vs_core::error::Failure;
use vsd_base::files::{copy_secret, data_dir_error};
use vsd_meta::Meta;

/// The files are named `before-upgrade-VERSION.snapshot`, by the cluster version that they have.
const PREFIX: &str = "before-upgrade-";
const SUFFIX: &str = ".snapshot";
const KEPT_FOR: Duration = Duration::from_hours(7 * 24);

/// Saves this node's state in its data directory.
pub(super) async fn save(meta: &Meta, data_dir: &Path) -> Result<(), Failure> {
    let version = meta.read().await?.view().upgrade()?.version;
    let name = format!("{PREFIX}{version}{SUFFIX}");
    let path = data_dir.join(&name);

    let snapshot = meta.snapshot_file().await?;
    block_in_place(|| copy_secret(data_dir, &name, snapshot))
        .map_err(|error| data_dir_error(&path, &error))?;
    tracing::info!(path = %path.display(), "saved a snapshot, which is kept for a week");
    Ok(())
}

/// Removes the snapshots that are over a week old. They still have the titles and accounts that were deleted since.
pub(super) fn remove_expired(data_dir: &Path) -> io::Result<()> {
    for entry in fs::read_dir(data_dir)? {
        let entry = entry?;
        let name = entry.file_name();
        let name = name.to_string_lossy();
        if !name.starts_with(PREFIX) || !name.trim_end_matches(".new").ends_with(SUFFIX) {
            continue;
        }

        if entry.metadata()?.modified()?.elapsed().is_ok_and(|age| age > KEPT_FOR) {
            fs::remove_file(entry.path())?;
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use std::{fs::File, time::SystemTime};

    use super::*;

    #[test]
    fn only_these_snapshots_are_removed_and_only_after_a_week() {
        let data_dir = tempfile::tempdir().expect("a temporary folder is created");
        let files = [
            ("before-upgrade-24.snapshot", 8),
            ("before-upgrade-25.snapshot", 6),
            ("before-upgrade-notes.txt", 8),
            ("my.snapshot", 8),
        ];
        for (name, days) in files {
            let file = File::create(data_dir.path().join(name)).expect("the file is created");
            let modified = SystemTime::now() - Duration::from_hours(days * 24);
            file.set_modified(modified).expect("the time is set");
        }

        remove_expired(data_dir.path()).expect("the folder is readable");

        let is_kept = files.map(|(name, _)| data_dir.path().join(name).exists());
        assert_eq!(is_kept, [false, true, true, true]);
    }
}
