//! Redacts an MP4 or a MOV. An unrecognised box becomes a `free` box of zeros, which every player skips.
//!
//! The [`index`] says which tracks are recognised. Only their [`samples`] stay in the `mdat` boxes, because dashcams write
//! positions between the frames without listing them.

mod index;
mod placed;
mod sample_entry;
mod samples;
mod tags;

use std::ops::Range;

use uuid::{Uuid, fmt::Hyphenated};
use vs_core::media::boxes::BoxHeader;

use self::{
    index::Index,
    placed::{Placed, free},
};
use super::{
    blanks::BlanksBuilder,
    error::{DAMAGED, RedactError, TOO_MANY_PARTS},
    window::Window,
};

/// The most `mdat` boxes in a file. A fragmented file has one for each fragment.
const DATA_BOXES_MAX: usize = 2_000_000;

pub(super) async fn redact(
    file: &mut Window<'_>,
    blanks: &mut BlanksBuilder,
) -> Result<(), RedactError> {
    let mut index = Index::default();
    let mut data: Vec<Range<u64>> = Vec::new();

    let mut start = 0;
    while let Some(header) = header_at(file, start).await? {
        let left = file.file_bytes - start;
        let length = if header.length == 0 { left } else { header.length };
        let content = start + header.header_bytes as u64..start + length.min(left);

        match &header.kind {
            b"mdat" if data.len() >= DATA_BOXES_MAX => return Err(TOO_MANY_PARTS),
            b"mdat" => data.push(content.clone()),
            b"moov" | b"moof" if length > left => return Err(DAMAGED),
            // What does not fit into the file is no box, but a trailer.
            _ if length > left || header.kind == [0; 4] => break,
            b"free" if is_mark_of_clip(file, content.clone()).await? => {}
            b"free" | b"skip" | b"wide" => file.zero(content.clone(), blanks).await?,
            b"ftyp" | b"styp" | b"sidx" | b"ssix" | b"prft" => {}
            b"moov" | b"moof" | b"mfra" | b"meta" | b"uuid" => {
                let bytes = file.get(content.clone()).await?;
                let placed = Placed {
                    kind: header.kind,
                    start,
                    content_start: content.start,
                    content: &bytes,
                };
                index.visit_top_level(placed, blanks)?;
            }
            _ => free(start, content.clone(), blanks),
        }
        start = content.end;
    }
    file.zero(start..file.file_bytes, blanks).await?;

    samples::redact(file, index, &data, blanks).await
}

/// Whether free space holds only the random id that V-Stack writes into each of its clips.
async fn is_mark_of_clip(file: &mut Window<'_>, content: Range<u64>) -> Result<bool, RedactError> {
    Ok(content.end - content.start == Hyphenated::LENGTH as u64
        && Uuid::try_parse_ascii(&file.get(content).await?).is_ok())
}

async fn header_at(file: &mut Window<'_>, start: u64) -> Result<Option<BoxHeader>, RedactError> {
    let head = file.get(start..start + BoxHeader::BYTES_MAX as u64).await?;
    let header = BoxHeader::parse(&head);
    Ok(header.filter(|header| header.length == 0 || header.length >= header.header_bytes as u64))
}
