//! Moves the delay of a track from its edit list into its fragments: Chromium ignores a list that
//! begins with an empty edit.
//!
//! Invariant: no length changes, and every frame is shown at the same time as before.

use bytes::{Bytes, BytesMut};
use vs_core::media::{
    boxes::{find, u32_at},
    mp4::Header,
};

const BOX_HEADER_BYTES: usize = 8;

/// Patches whole fragments, which may come in any slices. Only `moof` boxes are copied.
#[derive(Debug)]
pub struct Retimer {
    /// Added to decode times.
    ticks: u64,
    /// The beginning of a box.
    held: BytesMut,
    /// What is left of a box that stays as it is.
    passing: usize,
}

impl Retimer {
    /// For the track with this init segment, which is returned patched.
    #[must_use]
    pub fn new(init: &[u8]) -> (Self, Bytes) {
        let mut init = init.to_vec();
        let ticks = remove_empty_edit(&mut init).unwrap_or(0);
        (Self { ticks, held: BytesMut::new(), passing: 0 }, init.into())
    }

    /// Takes the next bytes after the init segment, and returns those that are ready, patched.
    pub fn push(&mut self, mut bytes: Bytes) -> Vec<Bytes> {
        if self.ticks == 0 {
            return vec![bytes];
        }

        let mut patched = Vec::new();
        while !bytes.is_empty() {
            if self.passing > 0 {
                let passed = bytes.split_to(self.passing.min(bytes.len()));
                self.passing -= passed.len();
                patched.push(passed);
                continue;
            }

            // Collect the header of the next box, or all of it if it is a `moof`.
            self.held.extend_from_slice(&bytes.split_to(self.bytes_missing().min(bytes.len())));
            if self.bytes_missing() == 0 {
                self.passing = self.box_bytes().saturating_sub(self.held.len());
                // ffmpeg writes version 1 of `tfdt`, whose time has 64 bits.
                let time = find_mut(&mut self.held, &[b"moof", b"traf", b"tfdt"])
                    .and_then(|tfdt| tfdt.get_mut(4..)?.first_chunk_mut());
                if let Some(time) = time {
                    *time = u64::from_be_bytes(*time).saturating_add(self.ticks).to_be_bytes();
                }
                patched.push(self.held.split().freeze());
            }
        }
        patched
    }

    fn box_bytes(&self) -> usize {
        u32_at(&self.held, 0).unwrap_or(0) as usize
    }

    /// How many more bytes have to be held: up to the end of a header, or of a whole `moof`.
    fn bytes_missing(&self) -> usize {
        let wanted =
            if self.held.get(4..8) == Some(b"moof") { self.box_bytes() } else { BOX_HEADER_BYTES };
        wanted.saturating_sub(self.held.len())
    }
}

/// Replaces an edit list of several edits by one edit and a `free` box. Returns what has to be
/// added to decode times; none if nothing was changed.
fn remove_empty_edit(init: &mut [u8]) -> Option<u64> {
    const ELST_BYTES: u32 = 28;
    let shift = Header::of_init(init)?.shift;
    let edts = find_mut(init, &[b"moov", b"trak", b"edts"])?;
    let edit_count = u32_at(find(edts, b"elst")?, 4)?;
    if edit_count <= 1 {
        return None;
    }

    let skipped = u32::try_from(shift.min(0).unsigned_abs()).ok()?;
    let free = u32::try_from(edts.len()).ok()?.checked_sub(ELST_BYTES)?;
    let [elst_kind, free_kind] = [*b"elst", *b"free"].map(u32::from_be_bytes);
    // Version 0 with one edit: without an end, from `skipped` on, at normal speed.
    let words =
        [ELST_BYTES, elst_kind, 0, 1, 0, skipped, 1 << 16, free, free_kind].map(u32::to_be_bytes);
    edts.get_mut(..size_of_val(&words))?.copy_from_slice(words.as_flattened());
    Some(shift.max(0).unsigned_abs())
}

/// The content of the box at a path of nested boxes, for changing it.
fn find_mut<'a>(bytes: &'a mut [u8], path: &[&[u8; 4]]) -> Option<&'a mut [u8]> {
    let found = path.iter().copied().try_fold(&*bytes, find)?;
    let start = found.as_ptr().addr() - bytes.as_ptr().addr();
    let length = found.len();
    Some(&mut bytes[start..start + length])
}
