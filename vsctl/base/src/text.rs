//! Texts that both tables and messages have.

use std::time::Duration;

use vs_core::limit::SHORT_ID_CHARS;
use vs_core::unit::duration_in_words;

/// The first characters of an id, as tables and messages show it.
pub fn short_id(id: &str) -> String {
    id.chars().take(SHORT_ID_CHARS).collect()
}

/// The warning for a file that ends earlier than its header says.
pub fn truncation_note(duration_ms: u64, missing_ms: u64) -> Option<String> {
    let missing = duration_in_words(Duration::from_millis(missing_ms));
    let announced = duration_in_words(Duration::from_millis(duration_ms + missing_ms));
    (missing_ms > 0).then(|| format!("the file is truncated: {missing} of {announced} are missing"))
}

/// A hash from the wire in hexadecimal; empty if it is invalid.
pub fn hash_text(bytes: &[u8]) -> String {
    vs_wire::hash_from_wire(bytes).map_or_else(|_| String::new(), |hash| hash.to_string())
}
