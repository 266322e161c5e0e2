//! Takes a file through the search for its place of recording.

use std::{future::ready, ops::Range};

use bytes::Bytes;
use futures::FutureExt;
use vsd_core_media::location::find_location;

/// Whether it has a location that can be removed from an MP4.
pub(crate) fn accepts(file: &[u8]) -> bool {
    let file = Bytes::copy_from_slice(file);
    let index = |at: u64| usize::try_from(at).expect("it is within the file");
    let read = |range: Range<u64>| ready(Ok(file.slice(index(range.start)..index(range.end))));

    let [of_mp4, _] = ["mov", "matroska"].map(|container| {
        let found = find_location(container, file.len() as u64, read)
            .now_or_never()
            .expect("no read waits");
        let Ok(blanks) = found else { return false };
        assert_eq!(
            blanks.apply(0, file.clone()).len(),
            file.len(),
            "the copy is as long as the file"
        );
        !blanks.is_empty()
    });
    of_mp4
}
