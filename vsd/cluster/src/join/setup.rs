//! Records how a node stores its chunks, and refuses a start that has lost those settings.

use std::path::{PathBuf, absolute};

use vs_core::{
    error::{ErrorCode, Failure},
    text::shell_quote_path,
};
use vsd_base::config::{Config, RememberedSetup};
use vsd_core_state::meta::table::DirRecord;
use vsd_store::storage::{
    identity::{IDENTITY, IS_RETIRED},
    key_file::{LOST_KEY_HINT, key_file},
};

/// Records the configuration file, the disks and the use of a key in the data directory.
pub fn remember(config: &Config) -> Result<(), Failure> {
    // A pipe or a descriptor, as from `--config <(…)`, is gone at the next start.
    let file = config.file.as_ref().and_then(|file| absolute(file).ok());
    let file = file.filter(|file| {
        file.is_file() && !file.starts_with("/dev/fd") && !file.starts_with("/proc")
    });

    let data_dir = absolute(&config.node.data_dir).unwrap_or_default();
    let file = file.map(|file| file.strip_prefix(data_dir).unwrap_or(&file).to_owned());

    let is_all_plain =
        config.chunk_dirs().iter().all(|dir| config.storage.plain_dirs.contains(dir));
    let setup = RememberedSetup {
        config: file,
        chunk_dirs: config.storage.dirs.clone(),
        encrypts: key_file(&config.storage).is_some() && !is_all_plain,
    };
    setup.write(&config.node.data_dir)
}

/// Fails if the node would make a default chunk directory in place of its disks. Those may not be
/// mounted, and so cannot tell.
pub(super) fn check_dirs_not_forgotten(
    config: &Config,
    known: &[DirRecord],
) -> Result<(), Failure> {
    let data_dir = &config.node.data_dir;
    let default_dir = absolute(data_dir).unwrap_or_else(|_| data_dir.clone()).join("chunks");

    // Without a setup, as after an upgrade, the metadata has the directories.
    let mut last_dirs: Vec<_> = if RememberedSetup::path(data_dir).exists() {
        RememberedSetup::read(data_dir)?.chunk_dirs
    } else {
        known.iter().map(|dir| PathBuf::from(&dir.path)).collect()
    };
    last_dirs.retain(|dir| !dir.join(IS_RETIRED).exists());

    let makes_default_dir = config.storage.dirs.is_empty() && !default_dir.join(IDENTITY).exists();
    if makes_default_dir && !last_dirs.is_empty() && !last_dirs.contains(&default_dir) {
        let dirs = Vec::from_iter(last_dirs.iter().map(|dir| dir.display().to_string()));
        return Err(Failure::new(ErrorCode::Config, "this node's disks are not in storage.dirs")
            .because(format!("it last kept its chunks in {}; nothing was changed", dirs.join(", ")))
            .because("to give those up, list another directory in storage.dirs")
            .hint(format!(
                "pass the node's configuration file with --config, or set under [storage]: dirs = {}",
                toml::Value::from(dirs)
            )));
    }
    Ok(())
}

/// Fails if the node would write plaintext for want of its key, into directories that have no encrypted
/// chunks yet.
pub(super) fn check_key_not_forgotten(config: &Config) -> Result<(), Failure> {
    let data_dir = &config.node.data_dir;
    if RememberedSetup::read(data_dir)?.encrypts && key_file(&config.storage).is_none() {
        let forget = format!("`rm {}`", shell_quote_path(&RememberedSetup::path(data_dir)));
        return Err(Failure::new(
            ErrorCode::Config,
            "this node's encryption key is not configured",
        )
        .because("it last ran with a key, and would now store videos in plaintext")
        .because(format!("if nothing is encrypted yet and that is intended, run {forget}"))
        .hint(format!("set storage.key_file; {LOST_KEY_HINT}")));
    }
    Ok(())
}
