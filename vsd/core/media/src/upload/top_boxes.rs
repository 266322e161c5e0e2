//! Finds a box at the top level of an MP4 or MOV, by reading only the headers before it.

use std::ops::Range;

use vs_core::{error::Failure, media::boxes::u32_at};

use super::host::MediaHost;

/// The most boxes before the index. An ordinary file has fewer than five.
const BOXES_MAX: usize = 16;
/// The header of a box whose length has 64 bits.
const LONG_HEADER_BYTES: usize = 16;

/// Returns where the content of the first box of a kind lies.
pub async fn find_top_box(
    host: &impl MediaHost,
    file_bytes: u64,
    kind: [u8; 4],
) -> Result<Option<Range<u64>>, Failure> {
    let mut at = 0;
    for _ in 0..BOXES_MAX {
        if file_bytes - at < LONG_HEADER_BYTES as u64 {
            break;
        }
        let header = host.read_file(at, LONG_HEADER_BYTES).await?;
        let Some(content) = content_of(&header, at).filter(|it| it.end <= file_bytes) else {
            break;
        };

        if header.get(4..8) == Some(&kind) {
            return Ok(Some(content));
        }
        at = content.end;
    }
    Ok(None)
}

/// Where the content of the box at this offset lies, by its first bytes.
fn content_of(header: &[u8], at: u64) -> Option<Range<u64>> {
    let (header_bytes, length) = match u32_at(header, 0)? {
        1 => (LONG_HEADER_BYTES as u64, u64::from_be_bytes(*header.get(8..)?.first_chunk()?)),
        length => (8, length.into()),
    };
    (length >= header_bytes).then_some(at + header_bytes..at.checked_add(length)?)
}
