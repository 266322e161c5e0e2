//! Remembers the hashes of uploaded files, so that a repeated upload need not read them.
//!
//! A hash counts while its file has the same inode, size, modification time and change time. Programs cannot set the last of
//! those. FAT, exFAT and network shares invent inode numbers or change times, so nothing is remembered there: on a camera's
//! card, another clip can have the same name, size and date.
//!
//! Each folder has one cache file, so that the cost of an upload does not grow with earlier ones. A cache file that is missing
//! or damaged counts as empty.

use std::{
    collections::{BTreeMap, HashMap},
    ffi::OsString,
    fs::{self, DirBuilder},
    io,
    os::unix::fs::{DirBuilderExt, MetadataExt},
    path::{Path, PathBuf},
    time::{Duration, SystemTime, UNIX_EPOCH},
};

use nix::sys::statfs::{
    BTRFS_SUPER_MAGIC, EXT4_SUPER_MAGIC, F2FS_SUPER_MAGIC, FsType, TMPFS_MAGIC, statfs,
};
use serde::{Deserialize, Serialize};
use vs_client::cli::{direct_io::XFS_SUPER_MAGIC, local_files::folder_of};
use vs_core::{codec, hash::Hash};

const ZFS_SUPER_MAGIC: FsType = FsType(0x2fc1_2fc1);
/// The file systems with real inode numbers and change times.
const TRUSTED_FILE_SYSTEMS: [FsType; 6] = [
    EXT4_SUPER_MAGIC,
    XFS_SUPER_MAGIC,
    BTRFS_SUPER_MAGIC,
    ZFS_SUPER_MAGIC,
    F2FS_SUPER_MAGIC,
    TMPFS_MAGIC,
];

/// Two changes within so short a time may get the same change time.
const CLOCK_TICK: Duration = Duration::from_millis(20);
/// The same on a file system that stores whole seconds.
const COARSE_CLOCK_TICK: Duration = Duration::from_secs(2);

/// Differs whenever the content of a file may differ.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FileStamp {
    inode: u64,
    bytes: u64,
    modified: (i64, i64),
    changed: (i64, i64),
}

impl FileStamp {
    /// Returns the stamp to remember with a hash that is computed from now on. A file that has only just changed has none,
    /// and neither has one on a file system that is not trusted.
    pub(super) fn before_reading(path: &Path) -> Option<Self> {
        let stamp = Self::of(path)?;
        let is_trusted = TRUSTED_FILE_SYSTEMS.contains(&statfs(path).ok()?.filesystem_type());
        (is_trusted && stamp.is_settled(SystemTime::now())).then_some(stamp)
    }

    pub(super) fn of(path: &Path) -> Option<Self> {
        let file = fs::metadata(path).ok()?;
        Some(Self {
            inode: file.ino(),
            bytes: file.len(),
            modified: (file.mtime(), file.mtime_nsec()),
            changed: (file.ctime(), file.ctime_nsec()),
        })
    }

    /// Whether any change after `now` gives the file another change time.
    fn is_settled(self, now: SystemTime) -> bool {
        let (Ok(seconds), Ok(nanos)) = (self.changed.0.try_into(), self.changed.1.try_into())
        else {
            return false;
        };
        let tick = if nanos == 0 { COARSE_CLOCK_TICK } else { CLOCK_TICK };
        now.duration_since(UNIX_EPOCH).is_ok_and(|now| now > Duration::new(seconds, nanos) + tick)
    }
}

/// The hash that a file had while it had this stamp.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct StampedHash {
    pub(super) stamp: FileStamp,
    pub(super) sha256: Hash,
}

/// The remembered hashes of the folders that one command has looked at.
#[derive(Debug)]
pub struct HashCache {
    dir: PathBuf,
    folders: HashMap<PathBuf, FolderHashes>,
}

#[derive(Debug, Default)]
struct FolderHashes {
    by_name: BTreeMap<OsString, StampedHash>,
    has_changed: bool,
}

impl HashCache {
    pub fn new(state_dir: &Path) -> Self {
        Self { dir: state_dir.join("hashes"), folders: HashMap::new() }
    }

    /// Returns the hash of a file that has not changed since it was remembered.
    pub(super) fn get(&mut self, path: &Path) -> Option<StampedHash> {
        let remembered = *self.folder_with(path).by_name.get(path.file_name()?)?;
        (FileStamp::of(path)? == remembered.stamp).then_some(remembered)
    }

    pub fn insert(&mut self, path: &Path, hash: StampedHash) {
        let Some(name) = path.file_name() else { return };
        let folder = self.folder_with(path);
        folder.has_changed |= folder.by_name.insert(name.to_owned(), hash) != Some(hash);
    }

    /// Writes the folders that have new hashes, without the files that are gone. Nothing is synced.
    pub fn save(mut self) -> io::Result<()> {
        for (folder, hashes) in std::mem::take(&mut self.folders) {
            if !hashes.has_changed {
                continue;
            }
            let mut entries = Vec::from_iter(hashes.by_name);
            entries.retain(|(name, _)| folder.join(name).exists());

            let encoded = codec::encode(&entries);
            DirBuilder::new().recursive(true).mode(0o700).create(&self.dir)?;
            let content = [&Hash::of(&encoded).0[..], &encoded].concat();
            fs::write(cache_file(&self.dir, &folder)?, content)?;
        }
        Ok(())
    }

    fn folder_with(&mut self, file: &Path) -> &mut FolderHashes {
        self.folders
            .entry(folder_of(file).to_owned())
            .or_insert_with_key(|folder| load(&self.dir, folder).unwrap_or_default())
    }
}

fn load(dir: &Path, folder: &Path) -> Option<FolderHashes> {
    let content = fs::read(cache_file(dir, folder).ok()?).ok()?;
    let (checksum, encoded) = content.split_first_chunk()?;
    if Hash::of(encoded).0 != *checksum {
        return None;
    }

    let entries: Vec<(OsString, StampedHash)> = codec::decode(encoded).ok()?;
    Some(FolderHashes { by_name: entries.into_iter().collect(), has_changed: false })
}

fn cache_file(dir: &Path, folder: &Path) -> io::Result<PathBuf> {
    Ok(dir.join(Hash::of(folder.canonicalize()?.as_os_str().as_encoded_bytes()).to_string()))
}

#[cfg(test)]
mod tests {
    use std::fs::File;

    use tempfile::TempDir;

    use super::*;

    /// A folder with a file `clip` whose hash is remembered.
    fn remembered_clip() -> (TempDir, PathBuf) {
        let dir = tempfile::tempdir().unwrap();
        let clip = dir.path().join("clip");
        fs::write(&clip, "aaa").unwrap();

        let stamp = FileStamp::of(&clip).unwrap();
        while !stamp.is_settled(SystemTime::now()) {
            std::thread::sleep(CLOCK_TICK);
        }
        let mut cache = HashCache::new(dir.path());
        cache.insert(&clip, StampedHash { stamp, sha256: Hash::of(b"aaa") });
        cache.save().unwrap();
        (dir, clip)
    }

    fn recall(dir: &TempDir, file: &Path) -> Option<Hash> {
        HashCache::new(dir.path()).get(file).map(|remembered| remembered.sha256)
    }

    #[test]
    fn the_next_command_knows_the_hash_of_an_unchanged_file() {
        let (dir, clip) = remembered_clip();
        assert_eq!(recall(&dir, &clip), Some(Hash::of(b"aaa")));
    }

    #[test]
    fn other_bytes_with_the_same_size_and_date_are_noticed() {
        let (dir, clip) = remembered_clip();
        let modified = clip.metadata().unwrap().modified().unwrap();

        fs::write(&clip, "bbb").unwrap();
        File::open(&clip).unwrap().set_modified(modified).unwrap();

        assert_eq!(recall(&dir, &clip), None);
    }

    #[test]
    fn a_damaged_cache_file_gives_no_hash() {
        let (dir, clip) = remembered_clip();
        let file = cache_file(&dir.path().join("hashes"), dir.path()).unwrap();
        let intact = fs::read(&file).unwrap();

        for at in 0..intact.len() {
            let mut damaged = intact.clone();
            damaged[at] ^= 1;
            fs::write(&file, damaged).unwrap();
            assert_eq!(recall(&dir, &clip), None, "byte {at}");
        }
    }

    #[test]
    fn a_file_is_not_remembered_within_a_tick_of_its_change() {
        let changed_at = |changed| FileStamp { inode: 1, bytes: 1, modified: (0, 0), changed };
        let at_ms = |ms| UNIX_EPOCH + Duration::from_millis(ms);

        assert!(!changed_at((5, 1)).is_settled(at_ms(5_010)));
        assert!(changed_at((5, 1)).is_settled(at_ms(5_030)));
        assert!(!changed_at((5, 0)).is_settled(at_ms(6_500)), "its clock has whole seconds");
    }

    #[test]
    fn nothing_is_remembered_on_a_file_system_that_invents_its_times() {
        assert_eq!(FileStamp::before_reading(Path::new("/proc/version")), None);
    }
}
