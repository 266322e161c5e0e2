//! Finds directories that hold chunks of this node and are missing from its configuration.

use std::{
    fs,
    path::{Path, PathBuf},
};

use uuid::Uuid;
use vs_core::{
    error::{ErrorCode, Failure},
    text::shell_quote_path,
};
use vsd_core::{meta::table::DirRecord, storage::RECORDS_START};

use crate::{
    config::Config,
    storage::identity::{DirIdentity, IS_RETIRED},
};

/// Refuses to start without such a directory, whose videos would count as lost. One that cannot be read is a lost disk.
pub(super) fn check_none_forgotten(config: &Config, known: &[DirRecord]) -> Result<(), Failure> {
    let mut dirs: Vec<_> = config.chunk_dirs().iter().flat_map(std::path::absolute).collect();
    let configured = dirs.len();
    // the default directory moves with the data directory
    let default = std::path::absolute(config.node.data_dir.join("chunks"));
    for path in known.iter().map(|dir| PathBuf::from(&dir.path)).chain(default) {
        let Some(key) = key_of(&path).filter(|key| known.iter().any(|dir| dir.key == *key)) else { continue };
        if dirs.iter().all(|dir| key_of(dir) != Some(key)) && has_records(&path) && !path.join(IS_RETIRED).exists() {
            dirs.push(path);
        }
    }
    let Some(first) = dirs.get(configured) else { return Ok(()) };
    let in_use = dirs.iter().filter(|dir| dir.exists() || config.storage.dirs.contains(dir));
    let line = toml::Value::from(in_use.map(|dir| dir.display().to_string()).collect::<Vec<_>>());
    let (from, retired) = (shell_quote_path(first), shell_quote_path(&first.join(IS_RETIRED)));
    let is_empty = |dir: &&PathBuf| {
        fs::read_dir(dir)
            .is_ok_and(|mut files| files.all(|file| file.is_ok_and(|file| file.file_name() == "lost+found")))
    };
    let how_to_move = match dirs.iter().find(is_empty) {
        Some(empty) => format!("cp -a {from}/. {}", shell_quote_path(empty)),
        None => format!("cp -a {from} NEW_DIR, and add NEW_DIR to storage.dirs"),
    };
    Err(Failure::new(
        ErrorCode::Config,
        format!("{} holds chunks of this node and is not in storage.dirs", first.display()),
    )
    .because("videos may be unreadable without it; nothing was changed")
    .because(format!("to retire it, move its data: {how_to_move}"))
    .because(format!("to give its chunks up, where other nodes have copies: touch {retired}"))
    .hint(format!("to keep using it, write under [storage]: dirs = {line}")))
}

fn key_of(dir: &Path) -> Option<Uuid> {
    DirIdentity::read(dir).ok()?.map(|identity| identity.key)
}

fn has_records(dir: &Path) -> bool {
    let mut files = fs::read_dir(dir).into_iter().flatten().flatten();
    files.any(|file| {
        file.path().extension().is_some_and(|extension| extension == "vsb")
            && file.metadata().is_ok_and(|metadata| metadata.len() > RECORDS_START)
    })
}
