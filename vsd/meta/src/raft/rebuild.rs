//! Rebuilds a damaged state. All of it follows from the last snapshot and the log, which are
//! synced.

use std::{
    fs::{self, File},
    io,
    path::Path,
};

use vsd_core_state::meta::View;

use super::{
    database::{OpenError, sync_dir},
    generation::{
        DAMAGED, Generation, OfflineState, Pointer, generation_folder, read_pointer,
        remove_dir_if_exists, write_pointer,
    },
    log::OfflineLog,
    snapshot_file,
    types::LogId,
};

/// Replaces a state that is damaged, or that ends before the log begins, by a snapshot or a new
/// one. Raft then applies the log again. A damaged log is not handled here: opening it reports the
/// damage.
pub fn rebuild_state_if_damaged(dir: &Path) -> Result<(), OpenError> {
    let root = dir.join("state");
    let Some(log) = OfflineLog::read(&dir.join("raft")).ok().filter(|log| log.last.is_some())
    else {
        return Ok(());
    };

    let why = match OfflineState::open_verified(&root) {
        Ok(Some(state)) if state.applied >= log.purged => return Ok(()),
        Ok(Some(_)) => "the state ends before the log begins".to_owned(),
        Ok(None) => "the state is missing".to_owned(),
        Err(error) => error.to_string(),
    };

    // The pointer may be damaged too. The snapshot must be new enough for the log to continue it.
    let old =
        read_pointer(&root).ok().flatten().unwrap_or(Pointer { generation: 1, snapshot: None });
    let needed = log.purged.max(old.snapshot);
    let snapshot =
        newest_snapshot(&root, |last| needed <= last && last <= log.last.max(old.snapshot));
    if snapshot.is_none() && needed.is_some() {
        return Err(OpenError::Lost {
            path: dir.to_owned(),
            why: format!("{why}, and there is no intact snapshot"),
        });
    }

    tracing::warn!(
        why,
        from_snapshot = snapshot.is_some(),
        "rebuilding the metadata state from the log"
    );
    replace_generation(&root, &old, snapshot.as_deref(), &log).map_err(OpenError::io(&root))
}

/// The newest intact snapshot whose last entry fits the log.
fn newest_snapshot(
    root: &Path,
    fits: impl Fn(Option<LogId>) -> bool,
) -> Option<std::path::PathBuf> {
    let files = fs::read_dir(root.join("snapshots")).ok()?.flatten().map(|entry| entry.path());
    let mut candidates = Vec::new();
    for path in files {
        let Ok(file) = File::open(&path) else { continue };
        let Ok(header) = snapshot_file::verify(&file) else { continue };
        if fits(header.meta.last_log_id) {
            candidates.push((header.meta.last_log_id, path));
        }
    }
    candidates.into_iter().max().map(|(_, path)| path)
}

/// Builds the next generation and sets the damaged one aside. The pointer is written last, so after
/// a crash in between it still names a state that does not open.
fn replace_generation(
    root: &Path,
    old: &Pointer,
    snapshot: Option<&Path>,
    log: &OfflineLog,
) -> io::Result<()> {
    let new = Pointer { generation: old.generation + 1, ..*old };
    let damaged = generation_folder(root, old.generation);
    let folder = generation_folder(root, new.generation);

    fs::create_dir_all(root)?;
    remove_dir_if_exists(&folder)?;
    if let Some(snapshot) = snapshot {
        snapshot_file::unpack(&File::open(snapshot)?, &folder)?;
    } else {
        apply_bootstrap(&folder, log)?;
    }

    if damaged.exists() {
        remove_dir_if_exists(&root.join(DAMAGED))?;
        fs::rename(damaged, root.join(DAMAGED))?;
    }

    sync_dir(root)?;
    write_pointer(root, &new)
}

/// Applies the log up to the cluster's first command, so that `vsd recover` finds a cluster. Those
/// entries are committed: they had one voter.
fn apply_bootstrap(folder: &Path, log: &OfflineLog) -> io::Result<()> {
    let state = Generation::open(folder.to_owned()).map_err(io::Error::other)?;
    for entry in log.after(None) {
        state.apply(&[entry.map_err(io::Error::other)?]).map_err(io::Error::other)?;
        if View::new(&state.tables()).cluster().map_err(io::Error::other)?.is_some() {
            break;
        }
    }
    state.flush().map_err(io::Error::other)
}
