//! The notes that an AVCHD camcorder adds to its frames, which have its position if it has GPS.
//!
//! They are an SEI message of H.264: a mark, a count, and that many fields of five bytes. Copying the track keeps them.

use bytes::Bytes;
use memchr::memmem;

use super::blanks::contains;

/// The end of the message's UUID, and its name.
const MARK: &[u8] = b"\x20\x0c\x9a\x66MDPM";
const FIELD_BYTES: usize = 5;
/// How far behind the mark a latitude is looked for.
const NOTES_BYTES_MAX: usize = 400;

/// Whether the notes in these bytes have a latitude. The field 0xb1 says north or south.
pub(super) fn has_position(bytes: &[u8]) -> bool {
    memmem::find_iter(bytes, b"MDPM").any(|at| {
        let notes = &bytes[at..bytes.len().min(at + NOTES_BYTES_MAX)];
        contains(notes, b"\xb1N\0\0") || contains(notes, b"\xb1S\0\0")
    })
}

/// Overwrites the notes in a track whose bytes come in any slices. No length changes, and decoders ignore the message.
#[derive(Debug, Default)]
pub struct NotesEraser {
    place: Place,
    /// The last bytes so far, in which a mark may begin.
    tail: Vec<u8>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum Place {
    #[default]
    Outside,
    AtCount,
    /// `left` bytes of the fields are to come, and `zeros` zeros have just passed.
    InFields {
        left: usize,
        zeros: usize,
    },
}

impl NotesEraser {
    /// Returns the next bytes of the track. They are copied only if they have notes.
    pub fn push(&mut self, bytes: Bytes) -> Bytes {
        let seam = [&self.tail, &bytes[..bytes.len().min(MARK.len() - 1)]].concat();
        let across = memmem::find(&seam, MARK).map(|at| at + MARK.len() - self.tail.len());
        let within = memmem::find_iter(&bytes, MARK).map(|at| at + MARK.len());
        let mark_ends = Vec::from_iter(across.into_iter().chain(within));

        self.tail.extend(&bytes[bytes.len().saturating_sub(MARK.len() - 1)..]);
        self.tail.drain(..self.tail.len().saturating_sub(MARK.len() - 1));
        if mark_ends.is_empty() && self.place == Place::Outside {
            return bytes;
        }

        let mut erased = bytes.to_vec();
        let mut start = 0;
        for end in mark_ends {
            self.erase(&mut erased[start..end]);
            self.place = Place::AtCount;
            start = end;
        }
        self.erase(&mut erased[start..]);
        erased.into()
    }

    /// H.264 inserts a 3 behind two zeros. Zeros and those stay, so that the message keeps its length.
    fn erase(&mut self, bytes: &mut [u8]) {
        for byte in bytes {
            self.place = match (self.place, *byte) {
                (Place::Outside | Place::InFields { left: 0, .. }, _) => {
                    self.place = Place::Outside;
                    return;
                }
                (Place::AtCount, count) => {
                    Place::InFields { left: usize::from(count) * FIELD_BYTES, zeros: 0 }
                }
                (Place::InFields { left, zeros: 2 }, 3) => Place::InFields { left, zeros: 0 },
                (Place::InFields { left, zeros }, 0) => {
                    Place::InFields { left: left - 1, zeros: zeros + 1 }
                }
                (Place::InFields { left, zeros }, _) => {
                    // A low value must follow an inserted 3, and must not follow two zeros.
                    *byte = if zeros == 2 { 0xff } else { 1 };
                    Place::InFields { left: left - 1, zeros: 0 }
                }
            };
        }
    }
}
