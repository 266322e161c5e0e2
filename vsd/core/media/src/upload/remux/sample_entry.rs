//! Reads how the samples of a track are coded. Only H.264, HEVC and AAC with boxes that we know are ordinary.

use bytes::Bytes;
use vs_core::media::boxes::{AUDIO_ENTRY_BYTES, VISUAL_ENTRY_BYTES, boxes, find, u32_at, words_at};

use super::{
    table::{Coding, VideoCoding},
    unusual::{Unusual, require},
};
use crate::frames::mp4::{ONE, boxed};

/// `tkhd` is the header of the track, of version 0, and `stsd` the list of its sample entries.
pub(super) fn read_coding(tkhd: &[u8], stsd: &[u8]) -> Result<Coding, Unusual> {
    require(u32_at(stsd, 4) == Some(1), "its codec changes")?;
    let (kind, entry) = boxes(&stsd[8..]).next().ok_or("it has no sample entry")?;

    match &kind {
        b"avc1" => read_video(tkhd, entry, false).map(Coding::Video),
        b"hvc1" | b"hev1" => read_video(tkhd, entry, true).map(Coding::Video),
        b"mp4a" => read_aac(entry).map(Coding::Aac).ok_or_else(|| "its audio is not AAC".into()),
        _ => Err(Unusual(format!("it has the codec {}", kind.escape_ascii()))),
    }
}

fn read_video(tkhd: &[u8], entry: &[u8], is_hevc: bool) -> Result<VideoCoding, Unusual> {
    const SIZE_IN_ENTRY: std::ops::Range<usize> = 24..28;
    const MATRIX_AT: usize = 40;
    const SHOWN_SIZE_AT: usize = 76;

    let children = entry.get(VISUAL_ENTRY_BYTES..).ok_or("its sample entry is cut off")?;
    let (width, height) = entry[SIZE_IN_ENTRY].split_at(2);
    let [width, height] = [width, height].map(|side| u16::from_be_bytes([side[0], side[1]]));
    let coded_size = [width, height].map(|side| u32::from(side) * ONE);
    require(words_at(tkhd, SHOWN_SIZE_AT) == Some(coded_size), "its picture is scaled")?;

    let matrix = words_at(tkhd, MATRIX_AT).filter(is_quarter_turn);
    let config = find(children, if is_hevc { b"hvcC" } else { b"avcC" });
    Ok(VideoCoding {
        is_hevc,
        config: Bytes::copy_from_slice(config.ok_or("its codec has no configuration")?),
        width,
        height,
        matrix: matrix.ok_or("its picture is scaled or skewed")?,
        hdr_boxes: hdr_boxes(children, &coded_size)?.into(),
    })
}

/// Whether the matrix turns the picture by a multiple of 90 degrees, and keeps its size.
fn is_quarter_turn(matrix: &[u32; 9]) -> bool {
    let [a, b, _, c, d, ..] = matrix.map(u32::cast_signed);
    let one = ONE.cast_signed();
    [(one, 0), (0, one), (-one, 0), (0, -one)].contains(&(a, b)) && (c, d) == (-b, a)
}

/// The boxes of a visual sample entry that the track keeps, besides its configuration.
fn hdr_boxes(children: &[u8], coded_size: &[u32; 2]) -> Result<Vec<u8>, Unusual> {
    let mut kept = Vec::new();
    for (kind, content) in boxes(children) {
        let is_kept = match &kind {
            b"mdcv" | b"clli" | b"amve" | b"dvcC" | b"dvvC" => true,
            // The track gets the colours that the probe has found, which may be those of the frames.
            b"colr" if matches!(content.get(..4), Some(b"nclx" | b"nclc")) => false,
            b"pasp" if u32_at(content, 0) == u32_at(content, 4) => false,
            b"fiel" if content.first() == Some(&1) => false,
            b"clap" if is_whole_picture(content, coded_size) => false,
            b"avcC" | b"hvcC" | b"btrt" | b"chrm" => false,
            _ => return Err(Unusual(format!("its picture has a {} box", kind.escape_ascii()))),
        };
        if is_kept {
            kept.extend(boxed(&kind, &[content]));
        }
    }
    Ok(kept)
}

/// Whether a clean aperture crops nothing. Its size and its offsets are fractions.
fn is_whole_picture(clap: &[u8], coded_size: &[u32; 2]) -> bool {
    let [width, height] = coded_size.map(|side| side / ONE);
    words_at(clap, 0) == Some([width, 1, height, 1, 0, 1, 0, 1])
}

/// Finds the AudioSpecificConfig in an audio sample entry.
fn read_aac(entry: &[u8]) -> Option<Bytes> {
    /// Version 1 of QuickTime's entry has so many more bytes, and its `esds` inside a `wave`.
    const QUICKTIME_BYTES: usize = 16;
    const MPEG4_AUDIO: u8 = 0x40;
    const DECODER_FIELDS_BYTES: usize = 13;

    let esds = match entry.get(8..10)? {
        [0, 0] => find(entry.get(AUDIO_ENTRY_BYTES..)?, b"esds")?,
        [0, 1] => find(find(entry.get(AUDIO_ENTRY_BYTES + QUICKTIME_BYTES..)?, b"wave")?, b"esds")?,
        _ => return None,
    };

    // The stream's descriptor begins with an id and flags. The three highest would announce more fields.
    let [_, _, 0..0x20, decoder @ ..] = descriptor(esds.get(4..)?, 3)? else { return None };
    let decoder = descriptor(decoder, 4).filter(|it| it.first() == Some(&MPEG4_AUDIO))?;
    descriptor(decoder.get(DECODER_FIELDS_BYTES..)?, 5).map(Bytes::copy_from_slice)
}

/// The content of the descriptor (ISO/IEC 14496-1) with which `bytes` begin, if it has this tag.
fn descriptor(bytes: &[u8], tag: u8) -> Option<&[u8]> {
    let mut rest = bytes.strip_prefix(&[tag])?;

    // The length has up to four groups of seven bits. The eighth says that another follows.
    let mut length = 0;
    for _ in 0..4 {
        let byte = rest.split_off_first()?;
        length = length << 7 | usize::from(byte & 0x7f);
        if byte & 0x80 == 0 {
            return rest.get(..length);
        }
    }
    None
}
