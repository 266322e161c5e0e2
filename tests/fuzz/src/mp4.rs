//! Takes a fragmented MP4 stream through the code that cuts, describes and serves a track.

use vs_core::media::{
    mp4::{Header, Mp4Error, Mp4Piece, Splitter},
    picture::{Picture, dolby_vision_5_level, is_turned},
};
use vsd_core_media::{frames::mp4::joined_init, packaging::retime::Retimer};

/// The size of each read. It is odd, so that headers are split at every offset.
const READ_BYTES: usize = 97;

/// Whether the stream has a frame.
pub(crate) fn accepts(bytes: &[u8]) -> bool {
    let pieces = split(bytes, READ_BYTES);
    assert_eq!(pieces, split(bytes, usize::MAX), "the size of the reads does not matter");
    let Ok([Mp4Piece::Init(init), rest @ ..]) = pieces.as_deref() else { return false };

    let _ = (Picture::from_init(init), is_turned(init), dolby_vision_5_level(init));
    let _ = joined_init(&[init, init], 1_000_000);
    let Some(header) = Header::of_init(init) else { return false };

    let (mut retimer, retimed_init) = Retimer::new(init);
    assert_eq!(retimed_init.len(), init.len(), "retiming moves no byte");

    let mut frames = 0;
    for piece in rest {
        if let Mp4Piece::Fragment(fragment) = piece {
            frames += fragment.samples(&header).map_or(0, |samples| samples.len());
            retimer.push(fragment.bytes.clone());
        }
    }
    frames > 0
}

fn split(bytes: &[u8], read_bytes: usize) -> Result<Vec<Mp4Piece>, Mp4Error> {
    let mut splitter = Splitter::default();
    let mut pieces = Vec::new();
    for read in bytes.chunks(read_bytes) {
        pieces.extend(splitter.push(read)?);
    }
    splitter.finish()?;
    Ok(pieces)
}
