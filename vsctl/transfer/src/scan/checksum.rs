//! Compares a local file with a checksum.

use std::{
    fs::File,
    io::{self, Read},
    path::Path,
};

use vs_core::hash::{Hash, Hasher};

/// Whether DEST is a regular file of this size and hash. False if it cannot be read.
pub async fn has_content(dest: &Path, bytes: u64, sha256: Hash) -> bool {
    let dest = dest.to_owned();
    let read = move || -> io::Result<bool> {
        let mut file = File::open(dest)?;
        if !file.metadata()?.is_file() || file.metadata()?.len() != bytes {
            return Ok(false);
        }

        let mut hasher = Hasher::default();
        let mut buffer = vec![0; 1 << 20];
        loop {
            match file.read(&mut buffer)? {
                0 => return Ok(hasher.finish() == sha256),
                length => hasher.update(&buffer[..length]),
            }
        }
    };
    matches!(tokio::task::spawn_blocking(read).await, Ok(Ok(true)))
}
