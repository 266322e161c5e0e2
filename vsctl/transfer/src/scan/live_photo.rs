//! Recognises the few seconds of video that an iPhone records with a Live Photo.

use std::{
    fs::File,
    io::{self, Read, Seek, SeekFrom},
    path::Path,
};

use vs_library::files::kinds::lowercase_extension;

/// The key in the movie's header that ties it to its photo.
const PHOTO_KEY: &[u8] = b"com.apple.quicktime.content.identifier";
/// Three seconds take a few megabytes, and their header a few kilobytes.
const FILE_BYTES_MAX: u64 = 32 << 20;
const HEADER_BYTES_MAX: u64 = 256 << 10;
/// A movie has so many boxes at the top, at most.
const BOXES_MAX: usize = 16;

/// The photo need not be there, since exports and syncs often separate the two.
pub(crate) fn is_half_of_live_photo(path: &Path) -> bool {
    let is_movie = ["mov", "mp4"].contains(&lowercase_extension(path).as_str());
    let is_short = || path.metadata().is_ok_and(|file| file.len() <= FILE_BYTES_MAX);
    let has_key = |header: Vec<u8>| header.windows(PHOTO_KEY.len()).any(|bytes| bytes == PHOTO_KEY);
    is_movie && is_short() && header_of(path).is_ok_and(has_key)
}

/// The box `moov`. Empty if there is none.
fn header_of(path: &Path) -> io::Result<Vec<u8>> {
    let mut file = File::open(path)?;
    let mut header = Vec::new();
    for _ in 0..BOXES_MAX {
        let mut head = [0; 8];
        file.read_exact(&mut head)?;
        let [a, b, c, d, kind @ ..] = head;

        // The length 1 says that one of 64 bits follows.
        let rest = match u32::from_be_bytes([a, b, c, d]) {
            1 => {
                file.read_exact(&mut head).map(|()| i64::from_be_bytes(head).saturating_sub(16))?
            }
            length => i64::from(length) - 8,
        };

        if kind == *b"moov" {
            file.take(rest.unsigned_abs().min(HEADER_BYTES_MAX)).read_to_end(&mut header)?;
            break;
        }
        file.seek(SeekFrom::Current(rest))?;
    }
    Ok(header)
}
