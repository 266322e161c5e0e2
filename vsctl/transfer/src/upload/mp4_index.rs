//! Finds the index of an MP4 that has it behind its frames, as phones and cameras write it.

use std::io::{self, Read};

/// The most boxes that are looked at. An ordinary file has fewer than ten.
const BOXES_MAX: usize = 64;
const HEADER_BYTES: u64 = 8;
/// The length field of a box whose real length follows its type, in 64 bits.
const LONG_LENGTH: u64 = 1;

/// The offset at which the frames end, if the index is behind them. `read_from` opens the file at
/// an offset.
pub(crate) fn end_of_frames<R: Read>(
    file_bytes: u64,
    read_from: impl Fn(u64) -> io::Result<R>,
) -> Option<u64> {
    let mut offset = 0;
    let mut frames_end = None;

    for _ in 0..BOXES_MAX {
        let (kind, length) = read_header(&mut read_from(offset).ok()?).ok()?;
        let end = offset.checked_add(length)?;
        if length < HEADER_BYTES || end > file_bytes {
            return None;
        }

        match &kind {
            b"moov" => return frames_end,
            b"mdat" => frames_end = Some(end),
            _ => {}
        }
        offset = end;
    }
    None
}

/// The type of a box, and its length with the header.
fn read_header(file: &mut impl Read) -> io::Result<([u8; 4], u64)> {
    let length = u64::from(u32::from_be_bytes(read_array(file)?));
    let kind = read_array(file)?;
    if length == LONG_LENGTH {
        return Ok((kind, u64::from_be_bytes(read_array(file)?)));
    }
    Ok((kind, length))
}

fn read_array<const N: usize>(file: &mut impl Read) -> io::Result<[u8; N]> {
    let mut bytes = [0; N];
    file.read_exact(&mut bytes)?;
    Ok(bytes)
}

#[cfg(test)]
mod tests {
    use rand::{Rng, SeedableRng, rngs::StdRng};

    use super::*;

    const FILE_TYPE: &[u8] = b"\0\0\0\x0cftypisom";
    const FRAMES: &[u8] = b"\0\0\0\x0amdat12";
    const LONG_FRAMES: &[u8] = b"\0\0\0\x01mdat\0\0\0\0\0\0\0\x1212";
    const FREE: &[u8] = b"\0\0\0\x08free";
    const INDEX: &[u8] = b"\0\0\0\x09moov1";

    fn end_in(boxes: &[&[u8]]) -> Option<u64> {
        let file = boxes.concat();
        end_of_frames(file.len() as u64, |offset| Ok(&file[usize::try_from(offset).unwrap()..]))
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

    #[test]
    fn a_damaged_file_gives_no_offset_outside_it() {
        let mut random = StdRng::seed_from_u64(1);
        for _ in 0..10_000 {
            let mut file = [FILE_TYPE, LONG_FRAMES, FRAMES, INDEX].concat();
            for _ in 0..random.random_range(1..4) {
                let at = random.random_range(0..file.len());
                file[at] = [0, 1, 0xff, random.random()][random.random_range(0..4)];
            }
            assert!(end_in(&[&file]).is_none_or(|end| end < file.len() as u64), "{file:?}");
        }
    }
}
