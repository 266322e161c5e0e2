//! CRC-32C checksums. They find accidental damage at about thirty times the speed of SHA-256, but
//! not a deliberate change.

use serde::{Deserialize, Serialize};

/// A CRC-32C. The default is that of no bytes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Crc(pub u32);

impl Crc {
    #[must_use]
    pub fn of(bytes: &[u8]) -> Self {
        Self(crc32c::crc32c(bytes))
    }

    /// Makes it the checksum of the bytes so far and then these.
    pub fn append(&mut self, bytes: &[u8]) {
        self.0 = crc32c::crc32c_append(self.0, bytes);
    }
}
