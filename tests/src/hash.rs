//! SHA-256 in hexadecimal. It is computed by ring, which is also quick on a processor without SHA
//! instructions.

use std::{fs::File, io::Read, path::Path};

use ring::digest::{Context, SHA256, digest};

/// The SHA-256 of a file.
#[must_use]
pub fn sha256(path: &Path) -> String {
    let mut file = File::open(path).unwrap_or_else(|error| panic!("{}: {error}", path.display()));
    let mut hasher = Context::new(&SHA256);
    let mut piece = vec![0; 1 << 16];
    while let length @ 1.. = file.read(&mut piece).expect("the file is readable") {
        hasher.update(&piece[..length]);
    }
    hex(hasher.finish().as_ref())
}

/// The SHA-256 of bytes.
#[must_use]
pub fn sha256_of(bytes: &[u8]) -> String {
    hex(digest(&SHA256, bytes).as_ref())
}

pub(crate) fn hex(bytes: &[u8]) -> String {
    bytes.iter().map(|byte| format!("{byte:02x}")).collect()
}
