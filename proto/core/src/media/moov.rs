//! Finds `moov`, the index of an MP4 or a MOV, by reading only the headers of the boxes before it.

use std::{io, ops::Range};

use super::boxes::BoxHeader;

/// The most boxes that are looked at. An ordinary file has fewer than ten.
pub const BOXES_MAX: usize = 64;

/// Where a file has its index.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Moov {
    pub content: Range<u64>,
    /// Where the frames before it end. Phones and cameras write the index last.
    pub frames_end: Option<u64>,
}

/// A search whose caller reads the file.
#[derive(Debug)]
pub struct MoovSearch {
    /// What lies behind the boxes that were seen. It is empty when the search has ended.
    unread: Range<u64>,
    boxes: usize,
    frames_end: Option<u64>,
    pub found: Option<Moov>,
}

impl MoovSearch {
    #[must_use]
    pub fn new(file_bytes: u64) -> Self {
        Self { unread: 0..file_bytes, boxes: 0, frames_end: None, found: None }
    }

    /// The offset and the length of the bytes that [`Self::feed`] needs next. `None` at the end.
    #[must_use]
    pub fn wanted(&self) -> Option<(u64, usize)> {
        let length = self.unread.clone().take(BoxHeader::BYTES_MAX).count();
        (length > 0 && self.boxes < BOXES_MAX).then_some((self.unread.start, length))
    }

    /// Takes the bytes that were wanted. A box that does not fit into the file ends the search.
    pub fn feed(&mut self, bytes: &[u8]) {
        let Range { start, end: file_end } = std::mem::take(&mut self.unread);
        let fits =
            |it: &BoxHeader| (it.header_bytes as u64..=file_end - start).contains(&it.length);
        let Some(header) = BoxHeader::parse(bytes).filter(fits) else { return };
        let content = start + header.header_bytes as u64..start + header.length;

        if &header.kind == b"moov" {
            self.found = Some(Moov { content, frames_end: self.frames_end });
            return;
        }
        if &header.kind == b"mdat" {
            self.frames_end = Some(content.end);
        }
        self.unread = content.end..file_end;
        self.boxes += 1;
    }
}

/// Searches a file whose reads block. `read_at` fills a buffer from an offset.
///
/// # Errors
/// When a read fails.
pub fn find_moov(
    file_bytes: u64,
    read_at: impl Fn(&mut [u8], u64) -> io::Result<()>,
) -> io::Result<Option<Moov>> {
    let mut search = MoovSearch::new(file_bytes);
    while let Some((offset, length)) = search.wanted() {
        let header = &mut [0; BoxHeader::BYTES_MAX][..length];
        read_at(header, offset)?;
        search.feed(header);
    }
    Ok(search.found)
}

#[cfg(test)]
mod tests {
    use std::io::Read;

    use proptest::prelude::*;

    use super::*;

    const FILE_TYPE: &[u8] = b"\0\0\0\x0cftypisom";
    const FRAMES: &[u8] = b"\0\0\0\x0amdat12";
    const LONG_FRAMES: &[u8] = b"\0\0\0\x01mdat\0\0\0\0\0\0\0\x1212";
    const FREE: &[u8] = b"\0\0\0\x08free";
    const INDEX: &[u8] = b"\0\0\0\x09moov1";

    fn end_in(boxes: &[&[u8]]) -> Option<u64> {
        let file = boxes.concat();
        let read_at =
            |into: &mut [u8], at| (&file[usize::try_from(at).expect("small")..]).read_exact(into);
        find_moov(file.len() as u64, read_at).expect("it reads only within the file")?.frames_end
    }

    #[test]
    fn the_tail_begins_behind_the_last_frames() {
        assert_eq!(end_in(&[FILE_TYPE, FRAMES, FREE, INDEX]), Some(22));
        assert_eq!(end_in(&[FILE_TYPE, FRAMES, LONG_FRAMES, INDEX, FREE]), Some(40));
    }

    #[test]
    fn a_file_without_an_index_at_its_end_has_no_tail() {
        assert_eq!(end_in(&[FILE_TYPE, INDEX, FRAMES]), None);
        assert_eq!(end_in(&[FILE_TYPE, FRAMES]), None);
        assert_eq!(end_in(&[b"\x1a\x45\xdf\xa3 is Matroska"]), None);
    }

    proptest! {
        #![proptest_config(ProptestConfig::with_cases(10_000))]

        #[test]
        fn a_damaged_file_gives_no_offset_outside_it(
            damage in prop::collection::vec((0..49_usize, prop_oneof![0..2_u8, any::<u8>()]), 1..4),
        ) {
            let mut file = [FILE_TYPE, LONG_FRAMES, FRAMES, INDEX].concat();
            for (at, byte) in damage {
                file[at] = byte;
            }
            prop_assert!(end_in(&[&file]).is_none_or(|end| end < file.len() as u64));
        }
    }
}
