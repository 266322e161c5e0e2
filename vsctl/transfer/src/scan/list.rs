//! The list of `--files-from`.

use std::{
    ffi::OsString,
    fs,
    io::{self, Read},
    os::unix::ffi::OsStringExt,
    path::{Path, PathBuf},
};

use vs_core::error::{ErrorCode, Failure};

/// Longest list of `--files-from`, in bytes.
const LIST_BYTES_MAX: u64 = 64 << 20;

/// Reads the list of `--files-from`, which has one path on each line.
pub(super) fn read_list(path: &Path) -> Result<Vec<PathBuf>, Failure> {
    let fail = |error: io::Error| {
        let code = if error.kind() == io::ErrorKind::NotFound {
            ErrorCode::NotFound
        } else {
            ErrorCode::LocalFile
        };
        Failure::new(code, format!("cannot read {}", path.display())).because(error)
    };

    let mut bytes = Vec::new();
    let read = if path.as_os_str() == "-" {
        io::stdin().lock().take(LIST_BYTES_MAX).read_to_end(&mut bytes)
    } else {
        fs::File::open(path).and_then(|file| file.take(LIST_BYTES_MAX).read_to_end(&mut bytes))
    };
    read.map_err(fail)?;
    Ok(paths_in_list(&bytes))
}

/// One path for each line, also as editors on Windows save them: with a byte order mark, CR LF, or
/// in UTF-16.
fn paths_in_list(bytes: &[u8]) -> Vec<PathBuf> {
    let utf16 = |rest: &[u8], unit: fn([u8; 2]) -> u16| {
        String::from_utf16_lossy(&rest.as_chunks().0.iter().copied().map(unit).collect::<Vec<_>>())
            .into_bytes()
    };
    let bytes = match bytes {
        [0xff, 0xfe, rest @ ..] => utf16(rest, u16::from_le_bytes),
        [0xfe, 0xff, rest @ ..] => utf16(rest, u16::from_be_bytes),
        [0xef, 0xbb, 0xbf, rest @ ..] | rest => rest.to_vec(),
    };

    let lines =
        bytes.split(|byte| *byte == b'\n').map(|line| line.strip_suffix(b"\r").unwrap_or(line));
    let path = |line: &[u8]| PathBuf::from(OsString::from_vec(line.to_vec()));
    // Spaces at the end belong to the name only if there is such a file.
    let trimmed =
        |line: &[u8]| path(if path(line).exists() { line } else { line.trim_ascii_end() });
    lines.map(trimmed).filter(|path| !path.as_os_str().is_empty()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lists_are_read_as_editors_save_them() {
        let text = "\u{feff}é.mp4 \r\n \r\nb c.mkv";
        for saved in
            [text.into(), text.encode_utf16().flat_map(u16::to_le_bytes).collect::<Vec<_>>()]
        {
            assert_eq!(paths_in_list(&saved), ["é.mp4", "b c.mkv"].map(PathBuf::from));
        }
    }
}
