//! Takes the index of an MP4 or MOV through the child that plans a cut of it.

use bytes::Bytes;
use vs_core::media::boxes::find;
use vsd_core_media::clip::{
    movie::Brand,
    origin::OriginTags,
    original::{CutRequest, WantedStream, cut_original},
};

/// The length that the file is said to have.
const FILE_BYTES: u64 = 4 << 20;

/// Whether its first two streams can be cut.
pub(crate) fn accepts(moov: &[u8]) -> bool {
    let request = CutRequest {
        index: Bytes::copy_from_slice(moov),
        file_bytes: FILE_BYTES,
        brand: Brand::QuickTime,
        marks_us: 500_000..1_800_000,
        streams: [0, 1].map(|index| WantedStream { index, language: None }).into(),
        keeps_data: true,
        origin: OriginTags::default(),
        mark: Bytes::new(),
    };
    let Ok(cut) = cut_original(&request) else { return false };

    assert!(cut.is_within(FILE_BYTES), "it reads only bytes of the file");
    assert!(cut.kept.start_us < cut.kept.end_us, "it keeps some time");
    assert!(find(&cut.header, b"moov").is_some(), "the header has an index");
    true
}
