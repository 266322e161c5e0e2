//! Notices a chunk directory that returns from another history, however long it was away (JRN-3).
//!
//! A sole voter may be rolled back while the disk with its newest journal is absent. Once its log has
//! passed that journal and was purged, the positions alone look consistent. But a directory cannot be
//! further than the log was at the first start that it missed, so that position is recorded.

use std::{collections::BTreeMap, fs, io, path::Path, sync::Arc};

use uuid::Uuid;
use vs_core::error::Failure;
use vsd_base::checked_toml::{read_if_intact, write_checked};
use vsd_core_cluster::journal::{
    position::{Divergence, LogPosition},
    writer::JournalSource,
};
use vsd_meta::{
    Meta,
    raft::rollback::{Rollback, Witness},
};
use vsd_store::storage::directory::Directory;

use super::survey::DiskSurvey;

const FILE: &str = "absent-dirs.toml";

/// The highest position that each absent directory can have, by its key.
type Bounds = BTreeMap<Uuid, LogPosition>;

/// Records the directories that a sole voter runs without. It must precede the first write of the
/// journal into any of the `open` ones.
pub fn record(meta_dir: &Path, meta: &Meta, open: &[Arc<Directory>]) -> Result<(), Failure> {
    let earlier = read(meta_dir);
    let now = meta.committed()?.position();

    let mut bounds = Bounds::new();
    for known in meta.local().view().dirs_of(meta.node())? {
        let is_open = open.iter().any(|dir| dir.id() == known.id);
        if meta.is_only_voter() && !is_open {
            bounds.insert(known.key, earlier.get(&known.key).copied().unwrap_or(now));
        }
    }

    // A node on a full disk has to start, and an outdated bound would be a false alarm.
    if bounds != earlier
        && let Err(error) = write(meta_dir, &bounds)
    {
        tracing::warn!(%error, "cannot write {FILE}");
        let _ = fs::remove_file(meta_dir.join(FILE));
    }
    Ok(())
}

/// Returns a directory that is further than it can be, with its position.
pub fn find_forked<'a>(meta_dir: &Path, disks: &'a DiskSurvey) -> Option<(&'a Path, LogPosition)> {
    let bounds = read(meta_dir);
    disks.dirs.iter().find_map(|dir| {
        let bound = bounds.get(&dir.key()?)?;
        let seen = dir.last_seen().filter(|seen| seen > bound)?;
        Some((dir.path.as_path(), seen))
    })
}

/// Refuses to start with a directory of another history, whose chunks would look like garbage.
pub fn check(meta_dir: &Path, disks: &DiskSurvey, own_addr: String) -> Result<(), Failure> {
    let Some((path, seen)) = find_forked(meta_dir, disks) else { return Ok(()) };
    let witness = Witness::Disk { path: path.to_owned() };
    Err(Rollback { divergence: Divergence::Forked, own_addr, witness, seen: Some(seen) }.into())
}

/// Reads the bounds. A damaged file proves nothing, and is ignored.
fn read(meta_dir: &Path) -> Bounds {
    read_if_intact(&meta_dir.join(FILE)).unwrap_or_default()
}

fn write(meta_dir: &Path, bounds: &Bounds) -> io::Result<()> {
    write_checked(meta_dir, FILE, bounds)
}
