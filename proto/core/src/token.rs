//! Tokens as people hold them. One names its cluster and that cluster's certificate authority, so a
//! client can check the server before it sends the secret.
//!
//! `vs1_`, then these bytes as base64url:
//!
//! | offset | bytes | field |
//! |---|---|---|
//! | 0 | 16 | id of the cluster |
//! | 16 | 32 | SHA-256 of the authority's certificate |
//! | 48 | 32 | secret, random |
//! | 80 | 4 | first bytes of the SHA-256 of the bytes before |
//!
//! The last field tells a damaged token from a wrong one.

use std::{fmt, str::FromStr};

use base64::{Engine, engine::general_purpose::URL_SAFE_NO_PAD};
use uuid::Uuid;

use crate::{
    error::{ErrorCode, Failure},
    hash::Hash,
    id::ClusterId,
};

const PREFIX: &str = "vs1_";
const CHECK_BYTES: usize = 4;

/// The random part of a token. It has no `Display`, and `Debug` hides it, so that it gets into no
/// log by accident.
#[derive(Clone, Copy, PartialEq, Eq)]
pub struct Secret(pub [u8; 32]);

impl Secret {
    /// The hash, which is all that a cluster stores of a secret.
    #[must_use]
    pub fn hash(&self) -> Hash {
        Hash::of(&self.0)
    }

    /// The secret as base64url, the form that links and cookies carry.
    #[must_use]
    pub fn reveal(&self) -> String {
        URL_SAFE_NO_PAD.encode(self.0)
    }

    /// Reads what [`reveal`](Self::reveal) writes.
    #[must_use]
    pub fn parse(text: &str) -> Option<Self> {
        URL_SAFE_NO_PAD.decode(text).ok()?.try_into().ok().map(Self)
    }
}

impl fmt::Debug for Secret {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Secret(..)")
    }
}

/// A secret, with the cluster and the certificate authority that it belongs to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Token {
    pub cluster: ClusterId,
    pub authority: Hash,
    pub secret: Secret,
}

impl Token {
    /// The token as text, secret included.
    #[must_use]
    pub fn reveal(&self) -> String {
        let mut bytes =
            [&self.cluster.0.as_bytes()[..], &self.authority.0, &self.secret.0].concat();
        bytes.extend_from_slice(&Hash::of(&bytes).0[..CHECK_BYTES]);
        format!("{PREFIX}{}", URL_SAFE_NO_PAD.encode(bytes))
    }

    fn decode(text: &str) -> Option<Self> {
        let bytes = URL_SAFE_NO_PAD.decode(text).ok()?;
        let (fields, check) = bytes.split_last_chunk::<CHECK_BYTES>()?;
        let (cluster, rest) = fields.split_first_chunk()?;
        let (authority, secret) = rest.split_first_chunk()?;
        let secret = Secret(secret.try_into().ok()?);
        let token = Self {
            cluster: ClusterId(Uuid::from_bytes(*cluster)),
            authority: Hash(*authority),
            secret,
        };
        Hash::of(fields).0.starts_with(check).then_some(token)
    }
}

impl FromStr for Token {
    type Err = Failure;

    /// Ignores what editors and mail add: line breaks, spaces and a byte order mark.
    fn from_str(text: &str) -> Result<Self, Failure> {
        let text: String = text.chars().filter(char::is_ascii_graphic).collect();
        let refused = |what| {
            Failure::new(ErrorCode::Unauthenticated, what)
                .hint("copy the whole token again; it starts with vs1_")
        };
        let encoded = text.strip_prefix(PREFIX).ok_or_else(|| refused("not a V-Stack token"))?;
        Self::decode(encoded).ok_or_else(|| refused("the token is truncated or mistyped"))
    }
}

/// Hides the tokens in a text, for messages that repeat a user's input.
#[must_use]
pub fn redact(text: &str) -> String {
    // The first 64 characters encode the cluster and the authority, which are no secret.
    const SECRET_FROM_CHARS: usize = 64;
    let mut parts = text.split(PREFIX);
    let mut redacted = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        redacted.push_str(PREFIX);
        let rest = part.trim_start_matches(|c: char| c.is_ascii_alphanumeric() || "-_".contains(c));
        if part.len() - rest.len() > SECRET_FROM_CHARS {
            redacted.push('…');
            redacted.push_str(rest);
        } else {
            redacted.push_str(part);
        }
    }
    redacted
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_whole_token_is_read_and_none_is_shown() {
        let token = Token {
            cluster: ClusterId::from_random([1; 16]),
            authority: Hash([2; 32]),
            secret: Secret([3; 32]),
        };
        let text = token.reveal();
        assert_eq!(format!("\u{feff}{}\r\n {}\n", &text[..70], &text[70..]).parse(), Ok(token));
        for at in 0..text.len() {
            assert!(text[..at].parse::<Token>().is_err());
            assert!(
                format!("{}z{}", &text[..at], &text[at + 1..]).parse::<Token>().is_err()
                    || &text[at..=at] == "z"
            );
        }
        assert_eq!(redact(&format!("no `{text}` in vs1_a.mp4")), "no `vs1_…` in vs1_a.mp4");
    }
}
