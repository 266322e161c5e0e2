//! The headers of a pack, which is a tar file in GNU's format with only files and folders.
//!
//! The same files always give the same bytes, so the library recognises a pack that it has.

use tar::{EntryType, Header};
use vs_core::error::{ErrorCode, Failure};

use super::path::{KeptPath, PATH_BYTES_MAX};

pub const BLOCK_BYTES: usize = 512;
/// A pack ends with two empty blocks.
pub const END: [u8; 2 * BLOCK_BYTES] = [0; 2 * BLOCK_BYTES];
/// The most bytes that come before the content of a file: two headers, and a long path.
pub const HEADERS_BYTES_MAX: usize = 3 * BLOCK_BYTES + PATH_BYTES_MAX;
/// GNU's name for the entry that holds the long path of the next one.
const LONG_PATH_NAME: &[u8] = b"././@LongLink";

/// A file or an empty folder in a pack.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Entry {
    pub path: KeptPath,
    /// Wall time. A pack keeps whole seconds.
    pub modified_ms: u64,
    pub kind: EntryKind,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum EntryKind {
    File { bytes: u64 },
    EmptyFolder,
}

impl Entry {
    #[must_use]
    pub fn content_bytes(&self) -> u64 {
        match self.kind {
            EntryKind::File { bytes } => bytes,
            EntryKind::EmptyFolder => 0,
        }
    }

    /// Returns the size of a pack with these entries.
    pub fn pack_bytes<'a>(entries: impl Iterator<Item = &'a Self>) -> u64 {
        let bytes = |entry: &Self| {
            entry
                .content_bytes()
                .saturating_add((entry.headers().len() + entry.padding().len()) as u64)
        };
        entries.map(bytes).fold(END.len() as u64, u64::saturating_add)
    }

    /// Returns the bytes that come before the content.
    #[must_use]
    pub fn headers(&self) -> Vec<u8> {
        let path = self.path.to_bytes();
        let mut blocks = Vec::new();

        if path.len() > Header::new_gnu().as_old().name.len() {
            let with_terminator = path.len() as u64 + 1;
            blocks.extend(
                header(LONG_PATH_NAME, EntryType::GNULongName, with_terminator, 0).as_bytes(),
            );
            blocks.extend(&path);
            blocks.resize((blocks.len() + 1).next_multiple_of(BLOCK_BYTES), 0);
        }

        let kind = match self.kind {
            EntryKind::File { .. } => EntryType::Regular,
            EntryKind::EmptyFolder => EntryType::Directory,
        };
        blocks
            .extend(header(&path, kind, self.content_bytes(), self.modified_ms / 1_000).as_bytes());
        blocks
    }

    /// Returns the zeros that follow the content.
    #[must_use]
    pub fn padding(&self) -> &'static [u8] {
        let bytes = self.content_bytes().wrapping_neg() % BLOCK_BYTES as u64;
        &END[..usize::try_from(bytes).unwrap_or(0)]
    }

    /// Parses the headers that `bytes` begin with. Returns the entry and their length, or `None` at the end of the pack.
    ///
    /// # Errors
    /// When they are damaged or cut off, or are those of a link or of a path that leads elsewhere.
    pub fn parse(bytes: &[u8]) -> Result<Option<(Self, usize)>, Failure> {
        if bytes.starts_with(&END) {
            return Ok(None);
        }

        let mut header = header_at(bytes, 0)?;
        let mut length = BLOCK_BYTES;
        let mut stored_path = header.path_bytes().into_owned();
        if header.entry_type() == EntryType::GNULongName {
            let path_bytes =
                usize::try_from(header.entry_size().map_err(invalid)?).map_err(invalid)?;
            let path =
                bytes[length..].get(..path_bytes).ok_or_else(|| invalid("a path is too long"))?;
            stored_path = path.strip_suffix(&[0]).unwrap_or(path).to_vec();

            length += path_bytes.next_multiple_of(BLOCK_BYTES);
            header = header_at(bytes, length)?;
            length += BLOCK_BYTES;
        }

        // People unpack the packs of an export with tar, which reads the stored path and not ours.
        let path = KeptPath::from_bytes(&stored_path);
        if path.to_bytes() != stored_path.strip_suffix(b"/").unwrap_or(&stored_path) {
            return Err(invalid("a path is absolute, or has an empty name, `.` or `..`"));
        }

        let kind = match (header.entry_type(), header.entry_size().map_err(invalid)?) {
            (EntryType::Regular, bytes) => EntryKind::File { bytes },
            (EntryType::Directory, 0) => EntryKind::EmptyFolder,
            _ => return Err(invalid("an entry is neither a file nor a folder")),
        };
        let modified_ms = header.mtime().map_err(invalid)?.saturating_mul(1_000);
        Ok(Some((Self { path, modified_ms, kind }, length)))
    }
}

fn header(path: &[u8], kind: EntryType, bytes: u64, modified_s: u64) -> Header {
    let mut header = Header::new_gnu();
    let name = &mut header.as_old_mut().name;
    let fitting = path.len().min(name.len());
    name[..fitting].copy_from_slice(&path[..fitting]);

    header.set_entry_type(kind);
    header.set_mode(if kind.is_dir() { 0o755 } else { 0o644 });
    header.set_size(bytes);
    header.set_mtime(modified_s);
    header.set_cksum();
    header
}

fn header_at(bytes: &[u8], offset: usize) -> Result<&Header, Failure> {
    let block = bytes.get(offset..offset + BLOCK_BYTES).ok_or_else(|| invalid("it is cut off"))?;
    let header = Header::from_byte_slice(block);

    let mut summed = header.clone();
    summed.set_cksum();
    if header.cksum().map_err(invalid)? != summed.cksum().map_err(invalid)? {
        return Err(invalid("a header has a wrong checksum"));
    }
    Ok(header)
}

/// The failure for an upload that is no pack.
pub fn invalid(why: impl ToString) -> Failure {
    Failure::new(ErrorCode::MediaRejected, "invalid archive of files").because(why.to_string())
}

#[cfg(test)]
mod tests {
    use std::io::Read;

    use proptest::prelude::*;

    use super::*;

    fn file(path: &str, bytes: u64) -> Entry {
        Entry { path: KeptPath::new(path), modified_ms: 5_000, kind: EntryKind::File { bytes } }
    }

    #[test]
    fn paths_and_sizes_of_any_length_are_read_back() {
        for path_bytes in [1, 100, 101, 511, 512, PATH_BYTES_MAX] {
            let entry = file(&"a".repeat(path_bytes), 9 << 30);
            let headers = entry.headers();
            assert!(headers.len() <= HEADERS_BYTES_MAX);
            assert_eq!(Entry::parse(&headers), Ok(Some((entry, headers.len()))));
        }
    }

    #[test]
    fn another_reader_of_tar_finds_the_file() {
        let entry = file(&"folder/".repeat(30), 3);
        let pack = [&entry.headers(), b"abc".as_slice(), entry.padding(), &END].concat();

        let mut archive = tar::Archive::new(pack.as_slice());
        let mut found =
            archive.entries().expect("a tar file").next().expect("an entry").expect("a header");
        let mut content = String::new();
        found.read_to_string(&mut content).expect("its content");
        assert_eq!((found.path_bytes().to_vec(), content.as_str()), (entry.path.to_bytes(), "abc"));
    }

    #[test]
    fn links_and_paths_that_lead_elsewhere_are_refused() {
        for (path, kind) in [
            ("../a", EntryType::Regular),
            ("/etc/a", EntryType::Regular),
            ("a", EntryType::Symlink),
            ("a", EntryType::XHeader),
        ] {
            assert!(
                Entry::parse(header(path.as_bytes(), kind, 0, 0).as_bytes()).is_err(),
                "{path} {kind:?}"
            );
        }
    }

    proptest! {
        #[test]
        fn damaged_headers_never_name_bytes_beyond_them(at in 0..1_536_usize, byte: u8, cut in 0..1_537_usize) {
            let mut headers = file(&"a".repeat(200), 3).headers();
            headers[at] = byte;
            headers.truncate(cut);
            if let Ok(Some((_, length))) = Entry::parse(&headers) {
                prop_assert!(length <= headers.len());
            }
        }
    }
}
