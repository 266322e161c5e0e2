//! Reads the text of the files that tell about a video.

use std::{fs::File, io::Read, path::Path};

use vs_client::sidecar::encoding::decode;

/// Reads a text of at most so many MiB, and parses it. The error is a warning for the user.
pub(crate) fn read_with<T>(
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
        Ok(_) => parse(decode(&bytes, None, None).text.trim_start_matches('\u{feff}')),
    };
    parsed.map_err(|why| format!("{} was not read: {why}", path.display()))
}

/// Returns the words of a text as one line of at most so many characters, or `None` if it has none.
pub fn one_line(text: &str, chars_max: usize) -> Option<String> {
    let words: Vec<_> = text
        .split(|c: char| c.is_whitespace() || c.is_control())
        .filter(|word| !word.is_empty())
        .collect();
    let line: String = words.join(" ").chars().take(chars_max).collect();
    (!line.is_empty()).then(|| line.trim_end().to_owned())
}
