//! Writes a track to a file or to standard output.
//!
//! The bytes go to `DEST.part`, which is renamed to DEST once it is verified and synced, so DEST is
//! complete or missing. Success follows the sync of its folder. A derived original is
//! [verified by its chunks](super::parallel), and any other track by its SHA-256. The fetched chunks
//! themselves are hashed only to find a wrong one after that check has failed. A pipe cannot take
//! bytes back, so there each is hashed before it is written.

use std::{
    fs, io,
    path::Path,
    time::{Duration, UNIX_EPOCH},
};

use futures::TryStreamExt;
use tracing::debug;
use vs_client::{
    cli::{local_files::sync_name, rename::rename_no_replace},
    connect::chunk::ChunkCheck,
};
use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
    manifest::Track,
};
use vs_export::{
    checksum::has_content,
    written_files::{file_error, on_thread},
};

use super::{
    fetch::{TrackSource, fetch_in_order},
    parallel,
    part_lock::{check_is_at, open_locked},
    sink::{PartFile, Sink, TrackHasher},
};

/// Fails if DEST exists, unless it is a regular file and `force` is set.
pub fn check_free(dest: &Path, force: bool) -> Result<(), Failure> {
    match fs::metadata(dest) {
        // Renaming DEST.part would replace a device by a file.
        Ok(metadata) if !metadata.is_file() => Err(Failure::new(
            ErrorCode::Invalid,
            format!("{} is not a regular file", dest.display()),
        )
        .hint("write to standard output instead: `vsctl download ID -`")),
        Ok(_) if !force => Err(exists(dest)),
        _ => Ok(()),
    }
}

/// Whether DEST is a complete download of the track.
pub async fn is_already_downloaded(dest: &Path, track: &Track) -> bool {
    has_content(dest, track.bytes, track.sha256).await
}

fn exists(dest: &Path) -> Failure {
    Failure::new(ErrorCode::Conflict, format!("{} already exists", dest.display())).hint(
        "keep both with `--to FOLDER`, which names files by title; `--force` overwrites the \
         existing file",
    )
}

/// Writes the track to standard output.
pub async fn to_stdout(source: TrackSource<'_>) -> anyhow::Result<()> {
    source.download(&mut Sink::Stdout, 0, ChunkCheck::EachChunk).await
}

/// How [`to_file`] treats files that exist.
#[derive(Clone, Copy, Debug)]
pub struct WriteMode<'a> {
    /// Follows DEST in the name of the incomplete file.
    pub part_suffix: &'a str,
    /// Continues an existing `DEST.part`.
    pub resume: bool,
    /// Replaces DEST.
    pub force: bool,
    pub verification: Verification,
}

/// How [`to_file`] verifies a derived original. Other tracks are always hashed as a whole.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Verification {
    /// By the hashes of its chunks, in parallel.
    Chunks,
    /// By the SHA-256 of the whole file, which does not rely on the proof of the original.
    WholeFile,
    /// Likewise, and then once more by what the disk returns.
    ReadBack,
}

/// Writes the track to `DEST.part`, and renames that to DEST once it is verified and synced.
pub async fn to_file(
    source: TrackSource<'_>,
    dest: &Path,
    mode: WriteMode<'_>,
) -> anyhow::Result<()> {
    let mut part = dest.to_owned();
    part.as_mut_os_string().push(mode.part_suffix);

    let mut file = PartFile::new(open_locked(&part, mode.resume)?, part.clone());
    match source.download_to(&mut file, mode.verification, ChunkCheck::ByCaller).await {
        Err(error) if is_integrity_failure(&error) => {
            debug!(%error, "checking each chunk to find the corrupt one");
            source.download_to(&mut file, mode.verification, ChunkCheck::EachChunk).await?;
        }
        ended => ended?,
    }

    let video = &source.reader.manifest().video;
    let modified_ms =
        if video.file_modified_ms > 0 { video.file_modified_ms } else { video.created_at_ms };
    // Some network shares refuse to set the time, which is no reason to fail.
    let _ = file.file.set_modified(UNIX_EPOCH + Duration::from_millis(modified_ms));

    file.sync().await?;
    file.check_length(source.track.bytes)?;
    if mode.verification == Verification::ReadBack {
        file.read_back(source.track.sha256).await?;
    }
    check_is_at(&file.file, &part)?;

    let dest = dest.to_owned();
    let force = mode.force;
    Ok(on_thread(move || put_in_place(&part, &dest, force)).await?)
}

/// Renames the finished file durably, without `force` only if DEST still does not exist.
pub fn put_in_place(part: &Path, dest: &Path, force: bool) -> Result<(), Failure> {
    let renamed = if force { fs::rename(part, dest) } else { rename_no_replace(part, dest) };
    renamed.and_then(|()| sync_name(dest)).map_err(|error| match error.kind() {
        io::ErrorKind::AlreadyExists => exists(dest),
        _ => file_error(dest, "write", &error),
    })
}

impl TrackSource<'_> {
    /// Downloads the track into the file, whose bytes are checked and reused.
    async fn download_to(
        &self,
        file: &mut PartFile,
        verification: Verification,
        check: ChunkCheck,
    ) -> anyhow::Result<()> {
        if verification == Verification::Chunks && self.track.is_derived() {
            return Ok(Box::pin(parallel::download(self, file, check)).await?);
        }

        let kept = file.rewind()?;
        self.download(&mut Sink::File(file), kept, check).await
    }

    /// Downloads the track into the sink, whose first `kept` bytes are checked and reused.
    async fn download(
        &self,
        sink: &mut Sink<'_>,
        kept: u64,
        check: ChunkCheck,
    ) -> anyhow::Result<()> {
        let mut hasher = TrackHasher::start();
        self.task.start_stage("fetching", &self.track.name, 0, self.track.bytes, "bytes");

        // What the file has is reused up to the first mismatch. Everything after it is fetched.
        let mut skipping = kept > 0;
        let init = &self.track.init;
        if !init.is_empty() {
            skipping = skipping && sink.skip_if_present(init.len(), &Hash::of(init))?.is_some();
            if !skipping {
                sink.write(init)?;
            }
            hasher.update(init.clone().into()).await;
        }

        let chunks = self.client.clone().with_check(check);
        for no in 0..u32::try_from(self.track.parts.len()).unwrap_or(u32::MAX) {
            let part = self.reader.part(&self.track.name, no).await?;
            let mut missing: Vec<_> = part.chunks().copied().collect();
            while skipping && let Some(chunk) = missing.first().copied() {
                match sink.skip_if_present(usize::try_from(chunk.bytes)?, &chunk.hash)? {
                    Some(bytes) => {
                        hasher.update(bytes).await;
                        self.task.set(hasher.bytes, self.track.bytes);
                        missing.remove(0);
                    }
                    None => skipping = false,
                }
            }

            let mut fetched = fetch_in_order(self.reader, part, missing, &chunks);
            while let Some(bytes) = fetched.try_next().await? {
                hasher.update(bytes.clone()).await;
                self.task.set(hasher.bytes, self.track.bytes);
                sink.write(&bytes)?;
            }
        }

        if skipping {
            // The file was complete. No byte has this hash, so anything after its end is cut off.
            sink.skip_if_present(1, &Hash([0; 32]))?;
        }
        let done = hasher.bytes;
        if done != self.track.bytes || hasher.finish().await? != self.track.sha256 {
            return Err(Failure::new(
                ErrorCode::Integrity,
                format!("track {} is corrupt", self.track.name),
            )
            .because(format!("{done} of {} bytes received; SHA-256 mismatch", self.track.bytes))
            .into());
        }
        Ok(())
    }
}

fn is_integrity_failure(error: &anyhow::Error) -> bool {
    error.downcast_ref::<Failure>().is_some_and(|failure| failure.code == ErrorCode::Integrity)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn files_are_overwritten_only_with_force() {
        let dir = tempfile::tempdir().unwrap();
        let (part, dest) = (dir.path().join("a.part"), dir.path().join("a"));
        fs::write(&part, "new").unwrap();
        fs::write(&dest, "old").unwrap();
        assert_eq!(put_in_place(&part, &dest, false).unwrap_err().code, ErrorCode::Conflict);
        assert_eq!(fs::read_to_string(&dest).unwrap(), "old");
        put_in_place(&part, &dest, true).unwrap();
        assert_eq!(fs::read_to_string(&dest).unwrap(), "new");
        assert!(!part.exists());
    }
}
