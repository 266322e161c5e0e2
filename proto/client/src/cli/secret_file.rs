//! Reads a password or another secret from a file, so that it is in no command line.

use std::{fs::File, io::Read, path::Path};

use vs_core::error::{ErrorCode, Failure};

const FILE_BYTES_MAX: u64 = 64 << 10;

/// The one line of a file, without the spaces around it. No error quotes it.
///
/// # Errors
/// When the file cannot be read, or has no line or several.
pub fn read_secret(path: &Path) -> Result<String, Failure> {
    let text = read_short_text(path)?;
    let secret = text.trim();
    if secret.is_empty() || secret.contains(char::is_control) {
        return Err(unusable(path, "it must contain only the secret, on a single line"));
    }
    Ok(secret.to_owned())
}

/// A short file in UTF-8, or in UTF-16 with a byte order mark, as PowerShell writes it.
///
/// # Errors
/// When the file cannot be read, or is long or no such text.
pub fn read_short_text(path: &Path) -> Result<String, Failure> {
    let mut bytes = Vec::new();
    File::open(path)
        .and_then(|file| file.take(FILE_BYTES_MAX + 1).read_to_end(&mut bytes))
        .map_err(|error| unusable(path, error))?;
    if bytes.len() as u64 > FILE_BYTES_MAX {
        return Err(unusable(path, format!("it is longer than {FILE_BYTES_MAX} bytes")));
    }

    let (text, _, is_malformed) = encoding_rs::UTF_8.decode(&bytes);
    if is_malformed { Err(unusable(path, "it is not valid UTF-8")) } else { Ok(text.into_owned()) }
}

fn unusable(path: &Path, why: impl std::fmt::Display) -> Failure {
    Failure::new(ErrorCode::LocalFile, format!("cannot use {}", path.display())).because(why)
}
