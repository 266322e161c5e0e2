//! The current superblock, and the spare one that follows it.

use std::{
    io,
    sync::{Arc, atomic::Ordering::Relaxed},
};

use vs_core::crc::Crc;

use super::{
    block_crcs::BlockCrcs,
    chunk::ChunkKey,
    cipher::{StorageKey, Tag},
    disk::{Disk, EngineConfig},
    files::Superblock,
    format::{
        BLOCK_BYTES, FILE_HEADER_COPIES, FileHeader, FooterEntry, NUMBER_MAX, RECORD_HEADER_BYTES,
        RECORDS_START, RecordHeader, RecoveredDamage, SUPERBLOCK_BYTES_MAX, StoredKind,
        encode_footer, file_name, footer_bytes, record_bytes,
    },
    op::{Move, WriteHints, WriteOp, is_full},
    reader::EngineShared,
};

/// Every file keeps space for two footers: one to seal it, and one in case the first is found
/// damaged.
const FOOTERS_MAX: u64 = 2;
/// Fills a record up to whole blocks.
const PADDING: [u8; 4096] = [0; 4096];
const _: () = assert!(PADDING.len() as u64 == BLOCK_BYTES);

/// A change in the form in which it is appended to a superblock.
#[derive(Clone, Copy, Debug)]
pub(crate) struct PendingRecord<'a> {
    pub(crate) op: &'a WriteOp,
    kind: StoredKind,
    key: ChunkKey,
    payload: &'a [u8],
    payload_bytes: u32,
    payload_crc: Crc,
    /// `None` for a new record, which gets its sequence from the file.
    sequence: Option<u64>,
}

impl<'a> PendingRecord<'a> {
    pub(crate) fn of(op: &'a WriteOp) -> Self {
        let key = op.key();
        match op {
            WriteOp::Put(put) => Self {
                op,
                kind: StoredKind::Chunk,
                key,
                payload: &put.chunk.bytes()[..],
                payload_bytes: put.chunk.length(),
                payload_crc: put.chunk.crc(),
                sequence: None,
            },
            WriteOp::Delete(_) => Self {
                op,
                kind: StoredKind::Tombstone,
                key,
                payload: &[],
                payload_bytes: 0,
                payload_crc: Crc::default(),
                sequence: None,
            },
            WriteOp::Move(Move { entry, payload, payload_crc }) => {
                let kind =
                    if entry.is_tombstone() { StoredKind::Tombstone } else { StoredKind::Chunk };

                // A moved record keeps its sequence, so that it hides nothing that was written
                // after it.
                let sequence = Some(entry.sequence);
                Self {
                    op,
                    kind,
                    key,
                    payload: &payload[..],
                    payload_bytes: entry.location.payload_bytes(),
                    payload_crc: *payload_crc,
                    sequence,
                }
            }
        }
    }

    /// Bytes in the file.
    pub(crate) fn bytes(&self) -> u64 {
        record_bytes(self.payload_bytes)
    }

    /// Whether the record deletes a chunk, which frees space.
    pub(crate) fn is_delete(&self) -> bool {
        matches!(self.op, WriteOp::Delete(_))
    }
}

/// The current superblock, or one that only has to be sealed.
#[derive(Debug)]
pub(crate) struct ActiveSuperblock<F> {
    pub(crate) superblock: Arc<Superblock<F>>,
    /// Where the next record goes. Everything before is synced.
    pub(crate) end: u64,
    pub(crate) entries: Vec<FooterEntry>,
    pub(crate) damage: RecoveredDamage,
    /// How many sequence numbers this file has handed out.
    sequences: u32,
    /// The end of the allocated blocks.
    allocated_to: u64,
}

impl<F> ActiveSuperblock<F> {
    /// Starts writing to the spare superblock.
    pub(crate) fn new(spare: SpareSuperblock<F>) -> Self {
        let SpareSuperblock { superblock, reserve_bytes, .. } = spare;
        Self {
            allocated_to: reserve_bytes,
            ..Self::recovered(superblock, Vec::new(), RECORDS_START, RecoveredDamage::default())
        }
    }

    /// A recovered file, to be sealed at `end`.
    pub(crate) fn recovered(
        superblock: Arc<Superblock<F>>,
        entries: Vec<FooterEntry>,
        end: u64,
        damage: RecoveredDamage,
    ) -> Self {
        Self { superblock, end, entries, damage, sequences: 0, allocated_to: 0 }
    }

    /// Whether a record of this length fits at `end` after `entries` others, together with the
    /// footer.
    pub(crate) fn has_room(&self, end: u64, entries: usize, bytes: u64, limit: u64) -> bool {
        end + bytes + FOOTERS_MAX * footer_bytes(self.entries.len() + entries + 1) <= limit
    }

    /// The allocated bytes that are still unused.
    pub(crate) fn reserve_left(&self) -> u64 {
        self.allocated_to.saturating_sub(self.end)
    }

    /// Writes a record at `end`, without a sync.
    pub(crate) fn write<D: Disk<File = F>>(
        &mut self,
        shared: &EngineShared<D>,
        record: &PendingRecord<'_>,
        end: u64,
    ) -> io::Result<FooterEntry> {
        let next_sequence = (u64::from(self.superblock.number) << 32) | u64::from(self.sequences);
        let sequence = record.sequence.unwrap_or(next_sequence);
        let mut header = RecordHeader {
            kind: record.kind,
            key: record.key,
            payload_bytes: record.payload_bytes,
            payload_crc: record.payload_crc,
            sequence,
            // This is the synced end, not `end`. Recovery uses it to tell damage from a batch that
            // a crash interrupted.
            durable_to: self.end,
            tag: Tag::default(),
            block_crcs: BlockCrcs::default(),
        };

        let encrypted = match &self.superblock.key {
            Some(key) if record.kind == StoredKind::Chunk => {
                let mut bytes = shared.pool.take(record.payload.len());
                bytes.as_mut().copy_from_slice(record.payload);
                header.tag =
                    key.encrypt(&self.superblock.salt.name_of(&record.key), bytes.as_mut());
                header.payload_crc = Crc::of(bytes.as_ref());
                Some(bytes)
            }
            _ => {
                header.block_crcs = BlockCrcs::of(record.payload);
                None
            }
        };
        let payload = encrypted.as_ref().map_or(record.payload, AsRef::as_ref);

        let padding = record.bytes() - RECORD_HEADER_BYTES as u64 - u64::from(record.payload_bytes);
        let padding = &PADDING[..usize::try_from(padding).expect("less than a block")];
        let parts = [&header.encode(self.superblock.salt, end)[..], payload, padding];
        self.append(shared, &parts, end, record.op.hints())?;

        if record.sequence.is_none() {
            self.sequences += 1;
        }
        Ok(FooterEntry {
            key: record.key,
            sequence,
            offset: end,
            payload_bytes: record.payload_bytes,
            kind: record.kind,
        })
    }

    /// Moves the end of the file past `batch`. Call it only after the batch was synced.
    pub(crate) fn add(&mut self, batch: Vec<FooterEntry>) {
        self.end += batch.iter().map(|entry| record_bytes(entry.payload_bytes)).sum::<u64>();
        self.entries.extend(batch);
    }

    /// Writes and syncs the footer. Returns its length.
    pub(crate) fn seal<D: Disk<File = F>>(&mut self, shared: &EngineShared<D>) -> io::Result<u64> {
        let bytes = footer_bytes(self.entries.len());
        if self.end + bytes > SUPERBLOCK_BYTES_MAX {
            return Err(io::ErrorKind::FileTooLarge.into());
        }

        let footer = encode_footer(&mut self.entries, self.end, self.damage, self.superblock.salt);
        self.append(shared, &[&footer], self.end, WriteHints::default())?;

        // This frees the unused reserve. If it fails, compaction frees those blocks later.
        let _ = shared.disk.truncate(&self.superblock.file, self.end + bytes);
        shared.sync(&self.superblock.file)?;
        Ok(bytes)
    }

    /// Appends `parts`. An error truncates the file to its old end, so that it
    /// takes no more space and a footer still fits.
    fn append<D: Disk<File = F>>(
        &mut self,
        shared: &EngineShared<D>,
        parts: &[&[u8]],
        end: u64,
        hints: WriteHints,
    ) -> io::Result<()> {
        let file = &self.superblock.file;
        let written = if hints.bypasses_cache {
            shared.disk.write_uncached_at(file, parts, end)
        } else {
            shared.disk.write_at(file, parts, end)
        };
        written.inspect_err(|_| {
            // What remains is never published, so a failed truncation does no harm.
            let _ = shared.disk.truncate(file, end);

            // Truncating has also freed the reserve, so it is allocated again.
            if self.allocated_to > end
                && shared.disk.allocate(file, end, self.allocated_to - end).is_err()
            {
                self.allocated_to = end;
            }
        })?;

        let bytes = parts.iter().map(|part| part.len() as u64).sum();
        shared.counters.written_bytes.fetch_add(bytes, Relaxed);
        Ok(())
    }
}

/// An empty superblock with allocated blocks. Deletes use it when the disk is full.
#[derive(Debug)]
pub(crate) struct SpareSuperblock<F> {
    pub(crate) superblock: Arc<Superblock<F>>,
    /// Allocated length of the file, with headers.
    pub(crate) reserve_bytes: u64,
    /// Whether the reserve is complete, or the file system cannot allocate. Otherwise only deletes
    /// are accepted.
    pub(crate) is_fully_reserved: bool,
}

impl<F> SpareSuperblock<F> {
    /// Allocates as much of the reserve as fits, and makes the file durable.
    pub(crate) fn new<D: Disk<File = F>>(
        shared: &EngineShared<D>,
        superblock: Arc<Superblock<F>>,
        config: &EngineConfig,
    ) -> io::Result<Self> {
        let mut spare = Self { superblock, reserve_bytes: 0, is_fully_reserved: false };
        let mut target_bytes = config.reserve_bytes;
        while target_bytes > RECORDS_START && !spare.allocate(shared, target_bytes)? {
            target_bytes /= 2;
        }
        spare.is_fully_reserved &= target_bytes == config.reserve_bytes;

        // The header and the file's name must be durable before a record in the file is
        // acknowledged (DUR-1).
        shared.sync(&spare.superblock.file)?;
        shared.sync_dir()?;
        Ok(spare)
    }

    /// Allocates the missing part of the reserve if there is space now.
    pub(crate) fn top_up<D: Disk<File = F>>(
        &mut self,
        shared: &EngineShared<D>,
        config: &EngineConfig,
    ) -> io::Result<()> {
        self.allocate(shared, config.reserve_bytes).map(drop)
    }

    /// Returns whether this many bytes are allocated, or the file system cannot allocate.
    fn allocate<D: Disk<File = F>>(
        &mut self,
        shared: &EngineShared<D>,
        bytes: u64,
    ) -> io::Result<bool> {
        match shared.disk.allocate(&self.superblock.file, 0, bytes) {
            Ok(()) => {
                self.reserve_bytes = bytes;
                self.is_fully_reserved = true;
            }
            Err(error) if error.kind() == io::ErrorKind::Unsupported => {
                self.is_fully_reserved = true
            }
            Err(error) if is_full(&error) => {}
            Err(error) => return Err(error),
        }
        Ok(self.is_fully_reserved)
    }
}

/// Creates the superblock with the next number, with its reserve.
pub(crate) fn create_spare<D: Disk>(
    shared: &EngineShared<D>,
    config: &EngineConfig,
    next_number: &mut u32,
) -> io::Result<SpareSuperblock<D::File>> {
    let number = *next_number;
    if number > NUMBER_MAX {
        return Err(io::Error::other("all superblock numbers are used up"));
    }

    let disk = &shared.disk;
    let name = file_name(number);
    let salt = config.salt(number);
    let file = disk.create(&name)?;

    let key = config.keys.current().cloned();
    let header =
        FileHeader { number, dir: config.dir, salt, key: key.as_ref().map(StorageKey::id) }
            .encode()
            .repeat(FILE_HEADER_COPIES);
    let written = disk.write_at(&file, &[&header], 0);
    let spare = written.and_then(|()| {
        SpareSuperblock::new(shared, Arc::new(Superblock { number, file, salt, key }), config)
    });

    // After a failure the file is removed, and its number is tried again. If it cannot be removed,
    // the number is skipped; the file holds no records, so the next open removes it.
    if spare.is_ok() || disk.remove(&name).is_err() {
        *next_number += 1;
    }
    spare
}
