//! `vsd new-key`: makes a key file for encryption at rest, or adds the next key to one.

use std::{fs::File, io::Write, os::unix::fs::OpenOptionsExt, path::Path};

use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
};
use vsd_base::system::print;
use vsd_core_engine::storage::cipher::StorageKey;
use vsd_store::storage::key_file::read_keys;

/// Runs `vsd new-key`.
pub(crate) fn main(file: &Path) -> Result<(), Failure> {
    let next = if file.exists() {
        "restart vsd, and keep the old keys until `vsctl doctor` reports that no file needs them"
    } else {
        "set storage.key_file to it, and restart vsd"
    };
    print(&format!("{}  {next}\n", add_key(file)?))
}

/// Adds a new key to the file, and returns the lines that tell the user so. It only appends, so
/// that no failure costs an earlier key and the file keeps its owner.
pub(super) fn add_key(file: &Path) -> Result<String, Failure> {
    let is_new = !file.exists();
    let gap = if is_new || read_keys(file)?.0.ends_with('\n') { "" } else { "\n" };
    let secret = rand::random();
    let id = StorageKey::new(&secret).id();

    let append = || {
        let mut opened = File::options().append(true).create(true).mode(0o600).open(file)?;
        opened.write_all(format!("{gap}{}  # key {id}\n", Hash(secret)).as_bytes())?;
        opened.sync_all()?;
        File::open(file.canonicalize()?.parent().unwrap_or(file))?.sync_all()
    };
    append().map_err(|error| {
        Failure::new(ErrorCode::LocalFile, format!("cannot write {}", file.display()))
            .because(error)
    })?;

    Ok(format!(
        "✓ key {id} is in {}\n  keep a copy elsewhere: without it this node's videos cannot be \
         read\n",
        file.display()
    ))
}
