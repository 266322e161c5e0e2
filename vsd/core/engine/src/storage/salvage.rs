//! Reads chunks from directories that no engine has opened, for `vsd extract`. Nothing here writes.
//!
//! A chunk is found by its hash alone, in whichever directory, asset or history it was stored. Its
//! SHA-256 is the only proof that is asked for, so neither a tombstone nor a damaged header hides it.

use std::{collections::BTreeMap, io};

use vs_core::{
    hash::{ChunkHash, Hash},
    id::AssetId,
};

use super::{
    chunk::ChunkKey,
    cipher::{KeyRing, MissingKey, StorageKey},
    disk::Disk,
    format::{
        BLOCK_BYTES, FooterEntry, RECORD_HEADER_BYTES, RECORDS_START, RecordHeader,
        SUPERBLOCK_BYTES_MAX, Salt, StoredKind, file_name,
    },
    inspect::{InspectError, open_by_number, superblock_numbers},
};

/// Why the chunks of a superblock are not known.
#[derive(Debug, thiserror::Error)]
pub enum SkippedFile {
    #[error(transparent)]
    Key(#[from] MissingKey),
    #[error(transparent)]
    Unreadable(#[from] InspectError),
}

/// Where the chunks of several directories are. It takes 64 bytes for each stored copy.
#[derive(Debug)]
pub struct SalvageIndex<D> {
    disks: Vec<D>,
    files: Vec<IndexedFile>,
    /// Sorted by hash.
    records: Vec<IndexedRecord>,
}

#[derive(Debug)]
struct IndexedFile {
    /// The position of its directory in [`SalvageIndex::disks`].
    disk: usize,
    number: u32,
    cipher: Option<(StorageKey, Salt)>,
}

#[derive(Clone, Copy, Debug)]
struct IndexedRecord {
    key: ChunkKey,
    /// The position of its superblock in [`SalvageIndex::files`].
    file: usize,
    offset: u64,
    payload_bytes: u32,
    /// Whether a tombstone hides it. Its blocks are then usually freed.
    is_deleted: bool,
}

impl<D> Default for SalvageIndex<D> {
    fn default() -> Self {
        Self { disks: Vec::new(), files: Vec::new(), records: Vec::new() }
    }
}

impl<D: Disk> SalvageIndex<D> {
    /// Adds the chunks of a directory. Returns the superblocks that were skipped, by their file names.
    ///
    /// # Errors
    /// When the directory cannot be listed.
    pub fn add_dir(&mut self, disk: D, keys: &KeyRing) -> io::Result<Vec<(String, SkippedFile)>> {
        let mut skipped = Vec::new();
        let mut chunks = Vec::new();
        let mut deleted_until = BTreeMap::<ChunkKey, u64>::new();
        for number in superblock_numbers(&disk)? {
            let (file, entries) = match self.read_entries(&disk, number, keys) {
                Ok(read) => read,
                Err(why) => {
                    skipped.push((file_name(number), why));
                    continue;
                }
            };

            for entry in entries {
                if entry.kind == StoredKind::Chunk {
                    chunks.push((self.files.len(), entry));
                } else {
                    let until = deleted_until.entry(entry.key).or_default();
                    *until = entry.sequence.max(*until);
                }
            }
            self.files.push(file);
        }

        self.records.extend(chunks.into_iter().map(|(file, entry)| IndexedRecord {
            key: entry.key,
            file,
            offset: entry.offset,
            payload_bytes: entry.payload_bytes,
            is_deleted: deleted_until.get(&entry.key).is_some_and(|until| *until > entry.sequence),
        }));
        self.records.sort_unstable_by_key(|record| (record.key.hash, record.is_deleted));
        self.disks.push(disk);
        Ok(skipped)
    }

    fn read_entries(
        &self,
        disk: &D,
        number: u32,
        keys: &KeyRing,
    ) -> Result<(IndexedFile, Vec<FooterEntry>), SkippedFile> {
        let mut file = IndexedFile { disk: self.disks.len(), number, cipher: None };
        let entries = match open_by_number(disk, number) {
            Ok(superblock) => {
                let key = superblock.key_id.map(|id| keys.get(id)).transpose()?;
                file.cipher = key.map(|key| (key, superblock.salt));
                superblock.find_entries(disk, |_| true)
            }
            Err(InspectError::Empty) => Vec::new(),
            Err(why @ InspectError::Newer(_)) => return Err(why.into()),
            Err(InspectError::Damaged | InspectError::Io(_)) => {
                guess_entries(disk, number).map_err(InspectError::Io)?
            }
        };
        Ok((file, entries))
    }

    /// Whether any directory lists the chunk and has not deleted it. It may still be damaged.
    #[must_use]
    pub fn has(&self, hash: ChunkHash) -> bool {
        self.records_of(hash).first().is_some_and(|record| !record.is_deleted)
    }

    /// Returns the first copy of a chunk that has its SHA-256.
    #[must_use]
    pub fn read(&self, hash: ChunkHash) -> Option<Vec<u8>> {
        self.records_of(hash).iter().find_map(|record| self.read_record(record))
    }

    /// Returns the bytes of the chunks of each asset that were not deleted, without further copies.
    #[must_use]
    pub fn bytes_by_asset(&self) -> BTreeMap<AssetId, u64> {
        let mut bytes = BTreeMap::new();
        for copies in self.records.chunk_by(|a, b| a.key.hash == b.key.hash) {
            if !copies[0].is_deleted {
                *bytes.entry(copies[0].key.asset).or_default() +=
                    u64::from(copies[0].payload_bytes);
            }
        }
        bytes
    }

    fn records_of(&self, hash: ChunkHash) -> &[IndexedRecord] {
        let first = self.records.partition_point(|record| record.key.hash < hash);
        let end = self.records.partition_point(|record| record.key.hash <= hash);
        &self.records[first..end]
    }

    fn read_record(&self, record: &IndexedRecord) -> Option<Vec<u8>> {
        let IndexedFile { disk, number, cipher } = &self.files[record.file];
        let disk = &self.disks[*disk];
        let file = disk.open(&file_name(*number)).ok()?;

        let mut payload = vec![0; record.payload_bytes as usize];
        disk.read_at(&file, &mut payload, record.offset + RECORD_HEADER_BYTES as u64).ok()?;
        if let Some((key, salt)) = cipher {
            let tag = unverified_header(disk, &file, record.offset)?.tag;
            if !key.decrypt(&salt.name_of(&record.key), tag, &mut payload) {
                return None;
            }
        }
        (Hash::of(&payload) == record.key.hash).then_some(payload)
    }
}

/// Lists what looks like a record in a superblock whose salt is lost. Plain chunks are read without it.
fn guess_entries<D: Disk>(disk: &D, number: u32) -> io::Result<Vec<FooterEntry>> {
    let file = disk.open(&file_name(number))?;
    let end = disk.size(&file)?.min(SUPERBLOCK_BYTES_MAX);

    // Every block is tried, since no length can be trusted.
    let offsets = (RECORDS_START / BLOCK_BYTES..end / BLOCK_BYTES).map(|block| block * BLOCK_BYTES);
    let entry_at = |offset| Some(unverified_header(disk, &file, offset)?.entry(offset));
    Ok(offsets.filter_map(entry_at).collect())
}

fn unverified_header<D: Disk>(disk: &D, file: &D::File, offset: u64) -> Option<RecordHeader> {
    let mut bytes = [0; RECORD_HEADER_BYTES];
    disk.read_at(file, &mut bytes, offset).ok()?;
    RecordHeader::decode_unverified(&bytes)
}

#[cfg(test)]
mod tests;
