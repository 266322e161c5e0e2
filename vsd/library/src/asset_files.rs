//! What this node has derived from videos, such as thumbnails, with one file for each asset
//! (`internals/formats.md#thumbnails`).
//!
//! Files are not synced. One that is torn, of another version, or under another key fails its
//! check, and counts as missing.

use std::{
    collections::BTreeSet,
    fs::{self, DirBuilder},
    io::{self, ErrorKind},
    os::unix::fs::DirBuilderExt,
    path::{Path, PathBuf},
    sync::Mutex,
};

use bytes::Bytes;
use vs_core::{hash::Hash, id::AssetId, sync::lock};
use vsd_core_engine::storage::cipher::{StorageKey, Tag};

/// All methods block.
#[derive(Debug)]
pub struct AssetFiles {
    folder: PathBuf,
    key: Option<StorageKey>,
    /// The assets that have a file, so that an idle node leaves its disk alone.
    kept: Mutex<BTreeSet<AssetId>>,
}

impl AssetFiles {
    /// Each key has its own folder. Those of other keys are deleted, so that nothing readable
    /// stays behind when encryption at rest is turned on.
    pub fn open(data_dir: &Path, name: &str, key: Option<StorageKey>) -> Self {
        let root = data_dir.join(name);
        let folder = root.join(key.as_ref().map_or("plain".to_owned(), |key| key.id().to_string()));
        for other in paths_in(&root).filter(|other| *other != folder) {
            if let Err(error) = fs::remove_dir_all(&other) {
                tracing::warn!(path = %other.display(), %error, "cannot delete the files of another key");
            }
        }

        let numbers = paths_in(&folder).filter_map(|path| path.file_name()?.to_str()?.parse().ok());
        Self { kept: Mutex::new(numbers.map(AssetId).collect()), folder, key }
    }

    pub fn kept(&self) -> BTreeSet<AssetId> {
        lock(&self.kept).clone()
    }

    pub fn has(&self, asset: AssetId) -> bool {
        lock(&self.kept).contains(&asset)
    }

    pub fn read(&self, asset: AssetId, version: &str) -> Option<Bytes> {
        let mut file = fs::read(self.path(asset)).ok()?;
        let (digest, rest) = file.split_first_chunk_mut::<32>()?;
        let (tag, content) = rest.split_first_chunk_mut()?;

        let is_readable = self.key.as_ref().is_none_or(|key| key.decrypt(digest, *tag, content));
        (is_readable && digest_of(version, content) == *digest)
            .then(|| Bytes::copy_from_slice(content))
    }

    pub fn write(&self, asset: AssetId, version: &str, content: &[u8]) -> io::Result<()> {
        // The digest names the content, so no other bytes are ever encrypted under that name.
        let digest = digest_of(version, content);
        let mut body = content.to_vec();
        let tag =
            self.key.as_ref().map_or_else(Tag::default, |key| key.encrypt(&digest, &mut body));

        DirBuilder::new().recursive(true).mode(0o700).create(&self.folder)?;
        lock(&self.kept).insert(asset);
        let written = fs::write(self.path(asset), [&digest[..], &tag, &body].concat());
        written.inspect_err(|_| self.remove(asset))
    }

    pub fn remove(&self, asset: AssetId) {
        lock(&self.kept).remove(&asset);
        if let Err(error) = fs::remove_file(self.path(asset))
            && error.kind() != ErrorKind::NotFound
        {
            tracing::warn!(%asset, folder = %self.folder.display(), %error, "cannot delete a file; will retry at the next start");
        }
    }

    fn path(&self, asset: AssetId) -> PathBuf {
        self.folder.join(asset.0.to_string())
    }
}

fn digest_of(version: &str, content: &[u8]) -> [u8; 32] {
    Hash::of(&[version.as_bytes(), content].concat()).0
}

/// Nothing for a folder that cannot be read.
fn paths_in(folder: &Path) -> impl Iterator<Item = PathBuf> + use<> {
    fs::read_dir(folder).into_iter().flatten().flatten().map(|entry| entry.path())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_whole_file_of_the_right_version_is_read_and_a_key_leaves_nothing_readable() {
        let dir = tempfile::tempdir().expect("the disk works");
        let asset = AssetId(7);

        for key in [None, Some(StorageKey::new(&[1; 32]))] {
            AssetFiles::open(dir.path(), "thumbnails", key.clone())
                .write(asset, "v1", b"picture")
                .expect("the disk works");
            let files = AssetFiles::open(dir.path(), "thumbnails", key.clone());
            assert_eq!(files.kept(), [asset].into());
            assert_eq!(files.read(asset, "v1").expect("the disk works"), "picture");
            assert_eq!(files.read(asset, "v2"), None);

            let stored = fs::read(files.path(asset)).expect("the disk works");
            assert_eq!(stored.ends_with(b"picture"), key.is_none());
            assert_eq!(dir.path().join("thumbnails/plain").exists(), key.is_none());
            for length in 0..stored.len() {
                fs::write(files.path(asset), &stored[..length]).expect("the disk works");
                assert_eq!(files.read(asset, "v1"), None);
            }
        }
    }
}
