//! The stored form of a secret that has to be used again.

use serde::{Deserialize, Serialize};

/// A secret that is encrypted with a key which the nodes keep outside the metadata.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Sealed {
    #[serde(with = "serde_bytes")]
    pub key_id: [u8; 8],
    /// Drawn at random for each secret.
    #[serde(with = "serde_bytes")]
    pub salt: [u8; 16],
    #[serde(with = "serde_bytes")]
    pub ciphertext: Vec<u8>,
    #[serde(with = "serde_bytes")]
    pub tag: [u8; 16],
}
