//! Small TOML files that end with a checksum, because a flipped bit in an id or a key still parses.
//!
//! The checksum is a comment, so earlier releases read such a file, and drop it when they rewrite it.

use std::{fs, io, path::Path};

use serde::{Serialize, de::DeserializeOwned};
use vs_core::crc::Crc;

use crate::files::write_atomically;

const LABEL: &str = "# crc32c ";

/// What the bytes of a file say about themselves.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Integrity {
    Intact,
    /// The file is TOML without a checksum, as earlier releases write it.
    Unchecked,
    Damaged,
}

impl Integrity {
    pub fn of(bytes: &[u8]) -> Self {
        let Ok(text) = str::from_utf8(bytes) else { return Self::Damaged };
        let has_keys = text.parse::<toml::Table>().is_ok_and(|table| !table.is_empty());
        match text.rsplit_once(LABEL) {
            Some((body, _)) if with_checksum(body) == text => Self::Intact,
            None if has_keys => Self::Unchecked,
            Some(_) | None => Self::Damaged,
        }
    }
}

/// Appends the line with the checksum to TOML that ends with a line break.
pub fn with_checksum(body: &str) -> String {
    format!("{body}{LABEL}{:08x}\n", Crc::of(body.as_bytes()).0)
}

/// Reads a file that proves nothing unless it is intact. `None` if it is missing or damaged.
pub fn read_if_intact<T: DeserializeOwned>(path: &Path) -> Option<T> {
    let text = fs::read_to_string(path).ok()?;
    let is_intact = Integrity::of(text.as_bytes()) == Integrity::Intact;
    if is_intact { toml::from_str(&text).ok() } else { None }
}

/// Replaces a file with this value and its checksum.
pub fn write_checked(dir: &Path, file: &str, value: &impl Serialize) -> io::Result<()> {
    let text = toml::to_string(value).map_err(io::Error::other)?;
    write_atomically(dir, file, &with_checksum(&text))
}

#[cfg(test)]
mod tests {
    use super::*;

    const BODY: &str = "format = 1\nkey = \"3f2a\"\n";

    #[test]
    fn no_flipped_bit_changes_a_value_unnoticed() {
        let written = with_checksum(BODY).into_bytes();
        assert_eq!(Integrity::of(&written), Integrity::Intact);

        for bit in 0..written.len() * 8 {
            let mut bytes = written.clone();
            bytes[bit / 8] ^= 1 << (bit % 8);
            if Integrity::of(&bytes) != Integrity::Damaged {
                let text = String::from_utf8(bytes).expect("it is text");
                assert_eq!(text.parse::<toml::Table>(), BODY.parse(), "bit {bit}");
            }
        }
    }

    #[test]
    fn a_file_of_an_earlier_release_is_unchecked() {
        assert_eq!(Integrity::of(BODY.as_bytes()), Integrity::Unchecked);
    }

    #[test]
    fn an_emptied_file_is_damaged() {
        assert_eq!([Integrity::of(b""), Integrity::of(&[0; 64])], [Integrity::Damaged; 2]);
    }
}
