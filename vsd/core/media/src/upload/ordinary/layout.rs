//! Walks the boxes at the top of a file.

use std::ops::Range;

use bytes::Bytes;
use vs_core::{
    error::Failure,
    media::{boxes::BoxHeader, moov::BOXES_MAX},
};

/// The brands of phones, cameras and ffmpeg. Others, such as those of still pictures, change how ffprobe reads a file.
const BRANDS: [&[u8; 4]; 10] =
    [b"isom", b"iso2", b"mp41", b"mp42", b"avc1", b"qt  ", b"M4V ", b"M4A ", b"3gp4", b"3gp5"];
/// Boxes that say nothing of the streams or the recording. The last has the private data of Samsung's phones.
const PLAIN_BOXES: [&[u8; 4]; 5] = [b"mdat", b"free", b"skip", b"wide", b"sefd"];

pub(super) struct Layout {
    /// The content of the index.
    pub(super) moov: Range<u64>,
    /// Whether the file has a known brand, and beside its index only plain boxes that fill it exactly.
    pub(super) is_ordinary: bool,
}

/// Returns `None` for a file of another format, or without an index.
pub(super) async fn find<Read: Future<Output = Result<Bytes, Failure>>>(
    file_bytes: u64,
    read: impl Fn(u64, usize) -> Read,
) -> Result<Option<Layout>, Failure> {
    let mut moov = None;
    let mut is_ordinary = true;
    let mut at = 0;

    for nth in 0..BOXES_MAX {
        let wanted = (at..file_bytes).take(BoxHeader::BYTES_MAX).count();
        if wanted == 0 {
            break;
        }
        let head = read(at, wanted).await?;
        let fits = |it: &BoxHeader| (it.header_bytes as u64..=file_bytes - at).contains(&it.length);
        let Some(header) = BoxHeader::parse(&head).filter(fits) else { break };

        // The first bytes of other formats may look like the length of a box.
        let is_plain = PLAIN_BOXES.contains(&&header.kind);
        if nth == 0 && !is_plain && !matches!(&header.kind, b"ftyp" | b"moov") {
            return Ok(None);
        }

        let is_index = &header.kind == b"moov" && moov.is_none();
        if is_index {
            moov = Some(at + header.header_bytes as u64..at + header.length);
        }
        is_ordinary &= if nth == 0 { has_known_brand(&head) } else { is_plain || is_index };
        at += header.length;
    }
    Ok(moov.map(|moov| Layout { moov, is_ordinary: is_ordinary && at == file_bytes }))
}

fn has_known_brand(head: &[u8]) -> bool {
    let brand = head.get(4..).and_then(|rest| rest.strip_prefix(b"ftyp")?.first_chunk());
    brand.is_some_and(|brand| BRANDS.contains(&brand))
}
