//! The six characters that a TV shows.

use std::fmt;

use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
};

const CODE_CHARS: usize = 6;
/// The characters of a login code. Omits those that look alike from a distance, and vowels, so that
/// no code spells a word.
const ALPHABET: &[u8] = b"BCDFGHJKMNPQRSTVWXZ234679";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Code([u8; CODE_CHARS]);

impl Code {
    /// The code of the session with this hash. The id of a token is the start of its hash, and can be
    /// read by others, so the code is made of the end.
    pub fn of(session: Hash) -> Self {
        let character = |at: usize| {
            let pair = [session.0[31 - 2 * at], session.0[30 - 2 * at]];
            ALPHABET[usize::from(u16::from_le_bytes(pair)) % ALPHABET.len()]
        };
        Self(std::array::from_fn(character))
    }

    /// Reads a code in any case, with or without spaces and dashes.
    pub fn parse(typed: &str) -> Result<Self, Failure> {
        let plain = typed.replace([' ', '-'], "").to_ascii_uppercase();
        let characters = <[u8; CODE_CHARS]>::try_from(plain.as_bytes()).ok();
        let code = characters.filter(|all| all.iter().all(|it| ALPHABET.contains(it)));

        code.map(Self).ok_or_else(|| {
            Failure::new(ErrorCode::Invalid, "invalid code")
                .because("a code is six letters or digits, with no vowels")
                .hint("check the code on the TV screen")
        })
    }
}

impl fmt::Display for Code {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&String::from_utf8_lossy(&self.0))
    }
}
