//! Compares a local file with a checksum.

use std::{
    fs::File,
    io::{self, Read},
    path::Path,
};

use vs_client::cli::uncached::evict;
use vs_core::hash::{Hash, Hasher};

/// Where the bytes of a file may come from.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ReadFrom {
    /// The page cache, if it has them. That will do for a file that was just made, or whose bytes are only to be named.
    Cache,
    /// The card, disk or server. Only this proves that the file is still there.
    Medium,
}

/// Returns the length and the SHA-256 of a file.
pub async fn length_and_hash(path: &Path, from: ReadFrom) -> io::Result<(u64, Hash)> {
    length_and_hash_with_progress(path, from, |_| {}).await
}

/// Like [`length_and_hash`]. `on_read` gets the length of each block that was read.
pub async fn length_and_hash_with_progress(
    path: &Path,
    from: ReadFrom,
    on_read: impl Fn(u64) + Send + 'static,
) -> io::Result<(u64, Hash)> {
    let path = path.to_owned();
    let reading = tokio::task::spawn_blocking(move || {
        let mut file = File::open(path)?;
        if from == ReadFrom::Medium {
            evict(&file)?;
        }

        let mut hasher = Hasher::default();
        let buffer_bytes = file.metadata()?.len().clamp(1 << 12, 1 << 20);
        let mut buffer = vec![0; usize::try_from(buffer_bytes).unwrap_or(1 << 20)];
        let mut bytes = 0;
        while let length @ 1.. = file.read(&mut buffer)? {
            hasher.update(&buffer[..length]);
            bytes += length as u64;
            on_read(length as u64);
        }
        Ok((bytes, hasher.finish()))
    });
    reading.await?
}

/// Whether the medium has a regular file of this size and hash at DEST. False if it cannot be read.
pub async fn has_content(dest: &Path, bytes: u64, sha256: Hash) -> bool {
    let has_length = dest.metadata().is_ok_and(|file| file.is_file() && file.len() == bytes);
    has_length
        && length_and_hash(dest, ReadFrom::Medium).await.is_ok_and(|found| found == (bytes, sha256))
}
