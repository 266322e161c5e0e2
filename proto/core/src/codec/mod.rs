//! The encoding of stored values: in the Raft log, in metadata and in manifest parts.
//!
//! | bytes | content |
//! |---|---|
//! | 0 | format, 1 |
//! | 1.. | one MessagePack value, structs as maps with named fields |
//!
//! With named fields a later release can add a field with a default and still read everything that
//! was written before. A field is never renamed and never changes its meaning. Unknown formats are
//! refused.

mod decoder;
#[cfg(test)]
mod tests;
mod tokens;

use serde::{Serialize, de::DeserializeOwned};

use self::decoder::Decoder;

const FORMAT: u8 = 1;

/// Why stored bytes cannot be decoded.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum DecodeError {
    #[error("written by a newer release (format {0}, this one reads {FORMAT})")]
    NewerFormat(u8),
    #[error("damaged: {0}")]
    Damaged(String),
}

/// Encodes a value.
///
/// # Panics
/// Never for the types of V-Stack: they fit in memory, and their maps have string keys.
#[must_use]
pub fn encode<T: Serialize>(value: &T) -> Vec<u8> {
    let mut out = vec![FORMAT];
    value
        .serialize(&mut rmp_serde::Serializer::new(&mut out).with_struct_map())
        .expect("writing to memory does not fail");
    out
}

/// Decodes a value. Trailing bytes are an error.
///
/// # Errors
/// When the bytes have a newer format or are damaged.
pub fn decode<T: DeserializeOwned>(bytes: &[u8]) -> Result<T, DecodeError> {
    let (&format, rest) =
        bytes.split_first().ok_or_else(|| DecodeError::Damaged("empty".to_owned()))?;
    if format != FORMAT {
        return Err(DecodeError::NewerFormat(format));
    }

    let mut decoder = Decoder::new(rest);
    let value =
        T::deserialize(&mut decoder).map_err(|malformed| DecodeError::Damaged(malformed.0))?;
    if !decoder.is_at_end() {
        return Err(DecodeError::Damaged("trailing bytes".to_owned()));
    }
    Ok(value)
}
