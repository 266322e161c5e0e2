//! The twin of a journal file: a second file with the same bytes, in the same directory.
//!
//! A replay needs every frame, so one damaged block would cost all that follows it. With a twin, the
//! reader takes each frame from whichever file has it intact. A label beside each video's chunks was
//! rejected, because every edit of a title or of viewers would have to find and rewrite it.
//!
//! Invariants:
//! - A twin gets only bytes that are durable in the journal file, so it is never ahead of it.
//! - Appends to a twin are not synced, so they add no latency. After a power cut it may lack the last
//!   frames, until the next start copies them again.

use std::io::{self, ErrorKind};

use vsd_core_engine::storage::Disk;

use super::format::{file_name, twin_name};

/// A twin leaves this much room, because the journal file itself needs it more.
const FREE_BYTES_MIN: u64 = 16 << 20;
const COPY_BYTES: u64 = 1 << 20;

/// Copies what the twin does not have yet, and creates it if it is missing.
pub(super) fn extend<D: Disk>(disk: &D, generation: u32) -> io::Result<()> {
    let journal = disk.open(&file_name(generation))?;
    let journal_bytes = disk.size(&journal)?;
    let existing = open_if_exists(disk, &twin_name(generation))?;
    let twin_bytes = existing.as_ref().map_or(Ok(0), |twin| disk.size(twin))?;
    if twin_bytes >= journal_bytes {
        return Ok(());
    }
    if disk.space()?.free < journal_bytes - twin_bytes + FREE_BYTES_MIN {
        return Err(ErrorKind::StorageFull.into());
    }

    let is_new = existing.is_none();
    let twin = existing.map_or_else(|| disk.create(&twin_name(generation)), Ok)?;
    for offset in piece_offsets(twin_bytes, journal_bytes) {
        let piece = read_piece(disk, &journal, offset, journal_bytes)?;
        disk.write_at(&twin, &[&piece], offset)?;
    }

    // The older generation is removed next, and that must not leave a single copy of the base.
    if is_new {
        disk.sync(&twin)?;
        disk.sync_dir()?;
    }
    Ok(())
}

/// Reads the twin from the device, and removes it unless it is a prefix of the journal file, which
/// must be intact. Returns whether it was removed.
pub(super) fn remove_if_damaged<D: Disk>(disk: &D, generation: u32) -> io::Result<bool> {
    let name = twin_name(generation);
    let Some(twin) = open_if_exists(disk, &name)? else { return Ok(false) };
    let journal = disk.open(&file_name(generation))?;

    let is_damaged = !is_prefix(disk, &twin, &journal).unwrap_or(false);
    if is_damaged {
        disk.remove(&name)?;
    }
    Ok(is_damaged)
}

fn is_prefix<D: Disk>(disk: &D, twin: &D::File, journal: &D::File) -> io::Result<bool> {
    let twin_bytes = disk.size(twin)?;
    disk.sync(twin)?;
    disk.drop_cache(twin, 0, twin_bytes)?;

    for offset in piece_offsets(0, twin_bytes) {
        let copied = read_piece(disk, twin, offset, twin_bytes)?;
        if copied != read_piece(disk, journal, offset, twin_bytes)? {
            return Ok(false);
        }
    }
    Ok(true)
}

pub(super) fn open_if_exists<D: Disk>(disk: &D, name: &str) -> io::Result<Option<D::File>> {
    match disk.open(name) {
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
        opened => opened.map(Some),
    }
}

fn piece_offsets(from: u64, end: u64) -> impl Iterator<Item = u64> {
    (0..).map(move |piece| from + piece * COPY_BYTES).take_while(move |offset| *offset < end)
}

fn read_piece<D: Disk>(disk: &D, file: &D::File, offset: u64, end: u64) -> io::Result<Vec<u8>> {
    let length = usize::try_from(COPY_BYTES.min(end - offset)).expect("a piece is small");
    let mut piece = vec![0; length];
    disk.read_at(file, &mut piece, offset)?;
    Ok(piece)
}
