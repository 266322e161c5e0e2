//! SHA-256 in hexadecimal.

use std::{fs::File, io::Read, path::Path};

use sha2::{Digest, Sha256};

/// The SHA-256 of a file.
#[must_use]
pub fn sha256(path: &Path) -> String {
    let mut file = File::open(path).unwrap_or_else(|error| panic!("{}: {error}", path.display()));
    let mut hasher = Sha256::new();
    let mut piece = vec![0; 1 << 16];
    while let length @ 1.. = file.read(&mut piece).expect("the file is readable") {
        hasher.update(&piece[..length]);
    }
    hex(&hasher.finalize())
}

/// The SHA-256 of bytes.
#[must_use]
pub fn sha256_of(bytes: &[u8]) -> String {
    hex(&Sha256::digest(bytes))
}

pub(crate) fn hex(bytes: &[u8]) -> String {
    bytes.iter().map(|byte| format!("{byte:02x}")).collect()
}
