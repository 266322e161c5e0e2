//! Tells by its headers that an MP4 or a Matroska file has not arrived whole.

use std::io::{self, Read, Seek, SeekFrom};

use vs_core::media::boxes::BoxHeader;

const MATROSKA: [u8; 4] = [0x1a, 0x45, 0xdf, 0xa3];
const ELEMENTS_MAX: usize = 10_000;

/// The first bytes of an element at the top level of a file.
type Header = [u8; 16];

/// Whether an element says that it is longer than the file. It is `false` for other formats.
pub fn is_cut_off(mut file: impl Read + Seek) -> io::Result<bool> {
    let mut left = file.seek(SeekFrom::End(0))?;
    let size = left;
    let mut header_at = |offset| {
        let mut header = Header::default();
        file.seek(SeekFrom::Start(offset))?;
        file.read_exact(&mut header).map(|()| header)
    };

    let length_of = match header_at(0)? {
        first if first.starts_with(&MATROSKA) => matroska_length,
        first if first[4..].starts_with(b"ftyp") => mp4_length,
        _ => return Ok(false),
    };
    for _ in 0..ELEMENTS_MAX {
        match header_at(size - left).ok().and_then(length_of) {
            Some(length) if length > left => return Ok(true),
            Some(length @ 1..) => left -= length,
            _ => break,
        }
    }
    Ok(false)
}

/// `None` for bytes that are no box, which some cameras append.
fn mp4_length(header: Header) -> Option<u64> {
    let BoxHeader { kind, length, .. } = BoxHeader::parse(&header)?;
    kind.iter().all(u8::is_ascii_lowercase).then_some(length)
}

/// After an id of four bytes, the leading zeros tell the width of the length. A length with all
/// bits set is unknown.
fn matroska_length(header: Header) -> Option<u64> {
    let width = Some(header[4].leading_zeros() as usize + 1).filter(|width| *width <= 8)?;
    let all_bits = (1 << (7 * width)) - 1;
    let length = number(&header[4..4 + width]) & all_bits;
    (length != all_bits).then_some(4 + width as u64 + length)
}

fn number(big_endian: &[u8]) -> u64 {
    big_endian.iter().fold(0, |number, byte| number << 8 | u64::from(*byte))
}

#[cfg(test)]
mod tests {
    use std::io::Cursor;

    use super::*;

    #[test]
    fn a_missing_byte_is_noticed_and_no_wrong_byte_panics() {
        let mp4 = [&b"\0\0\0\x08ftyp\0\0\0\x01mdat\0\0\0\0\0\0\0\x24"[..], &[0; 20]].concat();
        let matroska = [&MATROSKA[..], b"\x80\x18\x53\x80\x67\x40\x14", &[0; 20]].concat();

        for whole in [mp4, matroska] {
            assert!(!is_cut_off(Cursor::new(&whole)).unwrap());
            assert!(is_cut_off(Cursor::new(&whole[..whole.len() - 1])).unwrap());

            for (at, byte) in (0..whole.len()).flat_map(|at| (0..=255).map(move |byte| (at, byte)))
            {
                let mut changed = whole.clone();
                changed[at] = byte;
                assert!(is_cut_off(Cursor::new(changed)).is_ok());
            }
        }
    }
}
