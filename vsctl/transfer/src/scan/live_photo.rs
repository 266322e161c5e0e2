//! Recognises the few seconds of video that an iPhone records with a Live Photo, or a Pixel with a motion photo.

use std::{
    fs::File,
    io::{self, Read, Seek, SeekFrom},
    os::unix::fs::FileExt,
    path::Path,
};

use vs_core::media::moov::find_moov;
use vs_library::files::{kinds::lowercase_extension, takeout::is_motion_photo};

/// The key in the movie's header that ties it to its photo.
const PHOTO_KEY: &[u8] = b"com.apple.quicktime.content.identifier";
/// Three seconds take a few megabytes, and their header a few kilobytes.
const FILE_BYTES_MAX: u64 = 32 << 20;
const HEADER_BYTES_MAX: u64 = 256 << 10;

/// The photo need not be there, since exports and syncs often separate the two.
pub(crate) fn is_half_of_live_photo(path: &Path) -> bool {
    if is_motion_photo(&path.file_name().unwrap_or_default().to_string_lossy()) {
        return true;
    }

    let is_movie = ["mov", "mp4"].contains(&lowercase_extension(path).as_str());
    let is_short = || path.metadata().is_ok_and(|file| file.len() <= FILE_BYTES_MAX);
    let has_key = |header: Vec<u8>| header.windows(PHOTO_KEY.len()).any(|bytes| bytes == PHOTO_KEY);
    is_movie && is_short() && header_of(path).is_ok_and(has_key)
}

/// The content of the box `moov`. Empty if there is none.
fn header_of(path: &Path) -> io::Result<Vec<u8>> {
    let mut file = File::open(path)?;
    let mut header = Vec::new();
    if let Some(moov) = find_moov(file.metadata()?.len(), |into, at| file.read_exact_at(into, at))?
    {
        let length = moov.content.end - moov.content.start;
        file.seek(SeekFrom::Start(moov.content.start))?;
        file.take(length.min(HEADER_BYTES_MAX)).read_to_end(&mut header)?;
    }
    Ok(header)
}
