//! Images of DVDs, with their file systems and indexes.

use std::os::unix::fs::FileExt;

use tempfile::NamedTempFile;
use vsctl_transfer::scan::discs::dvd::Dvd;

/// An image begins with 16 sectors that nothing reads. Inputs leave them out.
const UNUSED_BYTES: u64 = 16 * 2_048;

/// No part of a title may lie outside the image.
pub(crate) fn accepts(bytes: &[u8]) -> bool {
    let image = NamedTempFile::with_suffix(".iso").expect("the file is created");
    image.as_file().write_all_at(bytes, UNUSED_BYTES).expect("the file is written");
    let Ok(Some(dvd)) = Dvd::open(image.path()) else { return false };

    let image_bytes = UNUSED_BYTES + bytes.len() as u64;
    assert!(
        dvd.title.iter().flat_map(|part| &part.range).all(|range| range.end <= image_bytes),
        "{dvd:?}"
    );
    !dvd.is_cut_off()
}
