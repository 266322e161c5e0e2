//! Finds directories that hold chunks of this node and are missing from its configuration.

use std::{
    ffi::OsString,
    fs,
    os::unix::fs::MetadataExt,
    path::{Path, PathBuf},
};

use uuid::Uuid;
use vs_core::{
    error::{ErrorCode, Failure},
    text::shell_quote_path,
};
use vsd_base::config::{Config, DiskRecord};
use vsd_core_engine::storage::RECORDS_START;
use vsd_core_state::meta::table::DirRecord;
use vsd_store::storage::identity::{DirIdentity, IS_RETIRED};

/// Refuses to start if a directory with chunks of this node is not in the configuration, because
/// its videos would count as lost. A directory that cannot be read counts as a lost disk.
pub(super) fn check_none_forgotten(config: &Config, known: &[DirRecord]) -> Result<(), Failure> {
    // The configured directories come first; forgotten ones are appended.
    let mut dirs: Vec<_> = config.chunk_dirs().iter().flat_map(std::path::absolute).collect();
    let configured = dirs.len();
    // the default directory moves with the data directory
    let default = std::path::absolute(config.node.data_dir.join("chunks"));

    for path in known.iter().map(|dir| PathBuf::from(&dir.path)).chain(default) {
        let Some(key) = key_of(&path).filter(|key| known.iter().any(|dir| dir.key == *key)) else {
            continue;
        };
        if superblocks(&path).next().is_none() || path.join(IS_RETIRED).exists() {
            continue;
        }

        let Some(at) = dirs.iter().position(|dir| key_of(dir) == Some(key)) else {
            dirs.push(path);
            continue;
        };

        // A configured directory that has this key under a new path may be a copy.
        let is_known_path =
            known.iter().any(|dir| dir.key == key && dirs[at] == Path::new(&dir.path));
        if at < configured && !is_known_path {
            retire_if_copied(&path, &dirs[at], &config.node.data_dir)?;
        }
    }

    let Some(first) = dirs.get(configured) else {
        // A directory that is in use again is no longer retired. Most have no such file.
        for in_use in &dirs {
            let marker = in_use.join(IS_RETIRED);
            if marker.exists()
                && let Err(error) = fs::remove_file(&marker)
            {
                let path = marker.display();
                tracing::warn!(%path, %error, "cannot unmark an active chunk directory as retired");
            }
        }
        return Ok(());
    };

    let in_use = dirs.iter().filter(|dir| dir.exists() || config.storage.dirs.contains(dir));
    let line = toml::Value::from(in_use.map(|dir| dir.display().to_string()).collect::<Vec<_>>());
    let from = shell_quote_path(first);
    let retired = shell_quote_path(&first.join(IS_RETIRED));
    let is_empty = |dir: &&PathBuf| {
        fs::read_dir(dir).is_ok_and(|mut files| {
            files.all(|file| file.is_ok_and(|file| file.file_name() == "lost+found"))
        })
    };
    let how_to_move = match dirs.iter().find(is_empty) {
        Some(empty) => format!("cp -a {from}/. {}", shell_quote_path(empty)),
        None => format!("cp -a {from} NEW_DIR, and add NEW_DIR to storage.dirs"),
    };

    let how_to_keep = if config.has_recorded_dirs() {
        format!("set in {}", DiskRecord::path(&config.node.data_dir).display())
    } else if config.storage.dirs.is_empty() {
        "pass the node's configuration file with --config, or set under [storage]".to_owned()
    } else {
        "set under [storage]".to_owned()
    };

    Err(Failure::new(
        ErrorCode::Config,
        format!("{} holds chunks of this node and is not in storage.dirs", first.display()),
    )
    .because("videos may be unreadable without it; nothing was changed")
    .because(format!("to retire it, move its data: {how_to_move}"))
    .because("to empty it onto the other disks, list it in storage.dirs and in storage.drain_dirs")
    .because(format!("to discard its chunks, if other nodes have copies: touch {retired}"))
    .hint(format!("to keep using it, {how_to_keep}: dirs = {line}")))
}

/// For two directories with one key: checks that `copy`, which is new to the node, has all of
/// `old`, and marks that one as retired.
fn retire_if_copied(old: &Path, copy: &Path, data_dir: &Path) -> Result<(), Failure> {
    let inode =
        |dir: &Path| fs::metadata(dir).map(|metadata| (metadata.dev(), metadata.ino())).ok();
    // a copy of a whole node does not depend on the original
    let is_other_root =
        |root: &Path| root.join("node.toml").exists() && inode(root) != inode(data_dir);
    if inode(old) == inode(copy) || old.parent().is_some_and(is_other_root) {
        return Ok(());
    }

    let retired = old.join(IS_RETIRED);
    let first_missing = |from: &Path, to: &Path| {
        superblocks(from)
            .find(|(name, bytes)| fs::metadata(to.join(name)).map_or(0, |file| file.len()) < *bytes)
    };
    let Some((name, _)) = first_missing(old, copy) else {
        // Otherwise it would count as forgotten once the disk of the copy is lost.
        if let Err(error) = fs::write(&retired, "") {
            let path = retired.display();
            tracing::warn!(%path, %error, "cannot mark a copied chunk directory as retired");
        }
        return Ok(());
    };

    let hint = match first_missing(copy, old) {
        None => format!(
            "finish the copy: `cp -a {}/. {}`",
            shell_quote_path(old),
            shell_quote_path(copy)
        ),
        Some(_) => format!(
            "each has data that the other is missing, so do not copy; list {} in storage.dirs",
            old.display()
        ),
    };

    Err(Failure::new(
        ErrorCode::Config,
        format!("{} is an incomplete copy of {}", copy.display(), old.display()),
    )
    .because(format!("{} is missing or truncated in the copy; nothing was changed", name.display()))
    .because(format!("if the copy is the newer one: touch {}", shell_quote_path(&retired)))
    .hint(hint))
}

fn key_of(dir: &Path) -> Option<Uuid> {
    DirIdentity::read(dir).ok()?.map(|identity| identity.key)
}

/// Names and lengths of the superblocks that have records.
fn superblocks(dir: &Path) -> impl Iterator<Item = (OsString, u64)> + use<> {
    let files = fs::read_dir(dir).into_iter().flatten().flatten();
    let files = files.filter_map(|file| Some((file.file_name(), file.metadata().ok()?.len())));
    files.filter(|(name, bytes)| {
        name.as_encoded_bytes().ends_with(b".vsb") && *bytes > RECORDS_START
    })
}
