//! The files of an encrypted backup on a disk. No clear byte is ever written there.

use std::{
    fs::{self, File},
    io::{self, ErrorKind, Read, Write},
    path::{Path, PathBuf},
};

use tokio::task::block_in_place;
use vs_client::cli::uncached::evict;
use vs_core::{
    cipher::{StorageKey, TAG_BYTES},
    error::Failure,
    hash::Hasher,
};
use vs_export::written_files::{Content, file_error, on_thread, sync_file};
use vsctl_transfer::download::fetch::TrackSource;

use super::{
    bucket_tracks::for_each_part,
    folder::{self, FileMode},
    scratch::scratch_error,
    sealed::{
        BLOCK_BYTES, blocks_of, open_block, open_document, seal_block, seal_document, sealed_bytes,
    },
};

#[derive(Debug)]
pub(crate) struct SealedFolder {
    pub(super) root: PathBuf,
    pub(super) key: StorageKey,
}

impl SealedFolder {
    fn name_of(&self, path: &Path) -> String {
        let below = path.strip_prefix(&self.root).expect("all paths begin with the root");
        below.to_string_lossy().into_owned()
    }

    pub(super) fn read_document(&self, path: &Path) -> io::Result<Vec<u8>> {
        open_document(&self.key, &self.name_of(path), &fs::read(path)?)
            .ok_or_else(|| io::Error::new(ErrorKind::InvalidData, "it cannot be decrypted"))
    }

    pub(super) async fn write_document(
        &self,
        path: &Path,
        text: &str,
        mode: FileMode,
    ) -> Result<(), Failure> {
        folder::write_document(path, seal_document(&self.key, &self.name_of(path), text), mode)
            .await
    }

    pub(super) async fn store_track(
        &self,
        path: &Path,
        source: TrackSource<'_>,
    ) -> Result<(), Failure> {
        let content = Content { bytes: source.track.bytes, sha256: source.track.sha256 };
        let mut writer = TrackWriter::begin(self, path)?;
        for_each_part(source, BLOCK_BYTES, async |block| block_in_place(|| writer.write(&block)))
            .await?;
        writer.finish(content).await
    }

    pub(super) async fn store_file(
        &self,
        path: &Path,
        local: &Path,
        content: Content,
    ) -> Result<(), Failure> {
        let unreadable = |error| file_error(local, "read", &error);
        let mut file = File::open(local).map_err(unreadable)?;

        let mut writer = TrackWriter::begin(self, path)?;
        for _ in 0..blocks_of(content.bytes) {
            let mut block = Vec::new();
            block_in_place(|| {
                (&mut file).take(BLOCK_BYTES as u64).read_to_end(&mut block).map_err(unreadable)?;
                writer.write(&block)
            })?;
        }
        writer.finish(content).await
    }

    /// Returns whether the file holds this content. If so, `to` has it. It fails only if `to` does.
    pub(super) fn read_track(
        &self,
        path: &Path,
        content: Content,
        to: &mut impl Write,
    ) -> Result<bool, Failure> {
        self.decrypt(path, &self.name_of(path), content, to)
    }

    fn decrypt(
        &self,
        path: &Path,
        name: &str,
        content: Content,
        to: &mut impl Write,
    ) -> Result<bool, Failure> {
        let Ok(mut file) = File::open(path) else { return Ok(false) };
        if !file.metadata().is_ok_and(|file| file.len() == sealed_bytes(content.bytes)) {
            return Ok(false);
        }
        if evict(&file).is_err() {
            return Ok(false);
        }

        let mut hasher = Hasher::default();
        let mut stored = Vec::new();
        for block in 0..blocks_of(content.bytes) {
            stored.clear();
            let read = (&mut file).take((BLOCK_BYTES + TAG_BYTES) as u64).read_to_end(&mut stored);
            let Some(plain) = read.ok().and_then(|_| open_block(&self.key, name, block, &stored))
            else {
                return Ok(false);
            };
            hasher.update(&plain);
            to.write_all(&plain).map_err(|error| scratch_error(&error))?;
        }
        Ok(hasher.finish() == content.sha256)
    }
}

/// One track on its way to its file. It gets its name when it is durable and was read back.
struct TrackWriter<'a> {
    folder: &'a SealedFolder,
    path: &'a Path,
    name: String,
    part_path: PathBuf,
    part: File,
    blocks: u64,
}

impl<'a> TrackWriter<'a> {
    fn begin(folder: &'a SealedFolder, path: &'a Path) -> Result<Self, Failure> {
        let part_path = path.with_extension("part");
        let part = folder::create_empty(&part_path)?;
        Ok(Self { folder, path, name: folder.name_of(path), part_path, part, blocks: 0 })
    }

    fn write(&mut self, plain: &[u8]) -> Result<(), Failure> {
        if !plain.is_empty() {
            let stored = seal_block(&self.folder.key, &self.name, self.blocks, plain);
            self.part.write_all(&stored).map_err(|error| file_error(self.path, "write", &error))?;
            self.blocks += 1;
        }
        Ok(())
    }

    async fn finish(self, content: Content) -> Result<(), Failure> {
        sync_file(&self.part, self.path).await?;
        let read_back =
            || self.folder.decrypt(&self.part_path, &self.name, content, &mut io::sink());
        if !block_in_place(read_back)? {
            let error =
                io::Error::new(ErrorKind::InvalidData, "it was not read back as it was written");
            return Err(file_error(self.path, "write", &error));
        }

        let path = self.path.to_owned();
        let part_path = self.part_path.clone();
        on_thread(move || folder::store_file(&path, &part_path)).await
    }
}

impl Drop for TrackWriter<'_> {
    /// No run continues a part, and it must not keep a disk full. A finished one has its name by now.
    fn drop(&mut self) {
        let _ = fs::remove_file(&self.part_path);
    }
}
