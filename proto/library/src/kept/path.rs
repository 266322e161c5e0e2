//! The path of a kept file, from the top of the library.

use std::{ffi::OsString, fmt, os::unix::ffi::OsStringExt, path::PathBuf};

use serde::{Deserialize, Serialize};
use vs_core::text::sanitize;

use crate::folder::FolderPath;

/// The longest path, as on Linux.
pub const PATH_BYTES_MAX: usize = 4_096;
/// A byte that is not UTF-8 is stored as the private-use character at this offset, so that its name comes back unchanged.
const ESCAPED_BYTES: u32 = 0x10_ff00;

/// Names with one `/` between them. No name is empty, `.` or `..`, however the path was made, so it never leaves the
/// folder that it is joined to.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(from = "String")]
pub struct KeptPath(String);

impl KeptPath {
    #[must_use]
    pub fn new(text: &str) -> Self {
        Self(FolderPath::of_tag(&text.replace('\0', "_")).as_str().to_owned())
    }

    /// Reads a path as a file system or a tar file has it.
    #[must_use]
    pub fn from_bytes(bytes: &[u8]) -> Self {
        let escape = |byte: &u8| char::from_u32(ESCAPED_BYTES + u32::from(*byte));

        let mut text = String::new();
        for run in bytes.utf8_chunks() {
            for character in run.valid().chars() {
                match escaped_byte(character) {
                    Some(_) => {
                        text.extend(character.to_string().as_bytes().iter().flat_map(escape))
                    }
                    None => text.push(character),
                }
            }
            text.extend(run.invalid().iter().flat_map(escape));
        }
        Self::new(&text)
    }

    /// Returns a name from a command line as text, which the library takes for a path or for the name of a video.
    #[must_use]
    pub fn typed(bytes: &[u8]) -> String {
        str::from_utf8(bytes).map_or_else(|_| Self::from_bytes(bytes).0, str::to_owned)
    }

    /// The inverse of [`Self::from_bytes`].
    #[must_use]
    pub fn to_bytes(&self) -> Vec<u8> {
        let mut bytes = Vec::with_capacity(self.0.len());
        for character in self.0.chars() {
            match escaped_byte(character) {
                Some(byte) => bytes.push(byte),
                None => bytes.extend(character.encode_utf8(&mut [0; 4]).bytes()),
            }
        }
        bytes
    }

    /// Returns the relative path for a file system.
    #[must_use]
    pub fn to_local(&self) -> PathBuf {
        OsString::from_vec(self.to_bytes()).into()
    }

    #[must_use]
    pub fn as_str(&self) -> &str {
        &self.0
    }

    #[must_use]
    pub fn name(&self) -> &str {
        self.0.rsplit('/').next().unwrap_or_default()
    }

    #[must_use]
    pub fn folder(&self) -> FolderPath {
        FolderPath::of_tag(&self.0).parent()
    }

    /// Returns this path below a folder.
    #[must_use]
    pub fn under(&self, folder: &FolderPath) -> Self {
        Self::new(&format!("{}/{}", folder.as_str(), self.0))
    }

    /// Returns the rest of the path, if it is below this folder.
    #[must_use]
    pub fn below(&self, folder: &FolderPath) -> Option<Self> {
        let whole = FolderPath::of_tag(&self.0);
        folder.way_to(&whole).filter(|rest| !rest.is_empty()).map(Self::new)
    }

    /// Returns the path of another file in the same folder.
    #[must_use]
    pub fn with_name(&self, name: &str) -> Self {
        Self::new(name).under(&self.folder())
    }
}

/// Returns the byte that a character stands for. No byte of ASCII is ever escaped, so no escape becomes a `/` or a `.`.
fn escaped_byte(character: char) -> Option<u8> {
    let offset = u32::from(character).checked_sub(ESCAPED_BYTES)?;
    u8::try_from(offset).ok().filter(|byte| !byte.is_ascii())
}

impl From<String> for KeptPath {
    fn from(text: String) -> Self {
        Self::new(&text)
    }
}

/// The path as it is safe to print.
impl fmt::Display for KeptPath {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&sanitize(&String::from_utf8_lossy(&self.to_bytes())))
    }
}

#[cfg(test)]
mod tests {
    use std::path::Component;

    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn no_path_leaves_its_folder(text in "[./a\\x00\u{10ff2e}\u{10ff2f}\u{10ff80}]{0,12}") {
            let local = KeptPath::new(&text).to_local();
            prop_assert!(local.components().all(|part| matches!(part, Component::Normal(_))), "{local:?}");
        }

        #[test]
        fn any_name_comes_back_byte_for_byte(name in prop::collection::vec(b'0'..=u8::MAX, 1..12)) {
            prop_assert_eq!(KeptPath::from_bytes(&name).to_bytes(), name);
        }
    }

    #[test]
    fn a_name_that_looks_escaped_comes_back_too() {
        let name = "a\u{10ffe9}".as_bytes();
        assert_eq!(KeptPath::from_bytes(name).to_bytes(), name);
    }
}
