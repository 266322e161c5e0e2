//! Redacts a file for a guest, as each container that can be redacted.

use std::{future::ready, ops::Range};

use bytes::Bytes;
use futures::FutureExt;
use vsd_core_media::redact::{find_blanks, without_telemetry};

/// Whether it can be redacted as some container, and then differs.
pub(crate) fn accepts(file: &[u8]) -> bool {
    let _ = without_telemetry(file);

    let file = Bytes::copy_from_slice(file);
    let index = |at: u64| usize::try_from(at).expect("it is within the file");
    let read =
        |range: Range<u64>| ready(Ok(file.slice(index(range.start)..index(range.end)))).boxed();

    let differs = ["mov", "matroska", "mpegts", "mxf"].map(|container| {
        let found =
            find_blanks(container, file.len() as u64, &read).now_or_never().expect("no read waits");
        let Ok(blanks) = found else { return false };
        assert_eq!(
            blanks.apply(0, file.clone()).len(),
            file.len(),
            "the copy is as long as the file"
        );
        !blanks.is_empty()
    });
    differs.contains(&true)
}
