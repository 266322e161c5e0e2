//! Reads the key of a tier or a backup: 64 hexadecimal digits. `#` begins a comment.

use std::path::Path;

use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
};

use crate::cli::secret_file::read_short_text;

/// # Errors
/// When the file cannot be read, or has no key. No error quotes it.
pub fn read_key(path: &Path) -> Result<[u8; 32], Failure> {
    let text = read_short_text(path)?.to_ascii_lowercase();
    let lines = text.split(['\n', '\r']).filter_map(|line| line.split('#').next());
    let words: Vec<_> = lines.flat_map(str::split_whitespace).collect();

    words.concat().parse().map(|Hash(secret)| secret).map_err(|_| {
        Failure::new(ErrorCode::Config, format!("cannot use the key file {}", path.display()))
            .because("it must contain one key of 64 hexadecimal digits")
            .hint("to create a new key, specify a file that does not exist yet")
    })
}
