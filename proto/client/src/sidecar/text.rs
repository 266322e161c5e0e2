//! Reads the text of a file that tells about a video.

use std::{fs::File, io::Read, path::Path};

use super::encoding::decode_without_notice;

/// Reads a text of at most so many MiB, and parses it. The error is a warning for the user.
///
/// # Errors
/// When the file cannot be read or parsed.
pub fn read_with<T>(
    path: &Path,
    mib_max: u64,
    parse: impl FnOnce(&str) -> Result<T, String>,
) -> Result<T, String> {
    let bytes_max = mib_max << 20;
    let mut bytes = Vec::new();
    let read = File::open(path).and_then(|file| file.take(bytes_max + 1).read_to_end(&mut bytes));
    let parsed = match read {
        Err(error) => Err(error.to_string()),
        Ok(length) if length as u64 > bytes_max => Err(format!("it is larger than {mib_max} MiB")),
        Ok(_) => match decode_without_notice(&bytes) {
            Ok(text) => parse(text.trim_start_matches('\u{feff}')),
            Err(why) => Err(why.to_owned()),
        },
    };
    parsed.map_err(|why| format!("{} was not read: {why}", path.display()))
}
