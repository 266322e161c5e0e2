//! Checks the signature, the issuer, the audience and the times of a JWT.

use jsonwebtoken::{AlgorithmFamily, DecodingKey, Validation, errors::ErrorKind};
use serde::de::DeserializeOwned;
use vs_core::error::{ErrorCode, Failure};
use vsd_base::opaque_debug;

const JWT_BYTES_MAX: usize = 32 << 10;

/// A token of which nothing is trusted yet.
pub struct Unverified<'a> {
    text: &'a str,
    pub key_id: Option<String>,
}

opaque_debug!(Unverified<'_>);

impl<'a> Unverified<'a> {
    pub fn parse(text: &'a str) -> Result<Self, Failure> {
        if text.len() > JWT_BYTES_MAX {
            return Err(refused(format!("it exceeds the maximum of {JWT_BYTES_MAX} bytes")));
        }

        let header =
            jsonwebtoken::decode_header(text).map_err(|_| refused("it is not a signed JWT"))?;
        if AlgorithmFamily::Hmac.algorithms().contains(&header.alg) {
            return Err(refused("it is signed with a shared secret instead of a key pair"));
        }
        Ok(Self { text, key_id: header.kid })
    }

    /// Returns its claims. The key decides which algorithms are allowed.
    pub fn verify<T: DeserializeOwned>(
        &self,
        key: &DecodingKey,
        issuer: &str,
        audience: &str,
    ) -> Result<T, Failure> {
        let mut rules = Validation::new_for_family(key.family());
        rules.set_required_spec_claims(&["exp", "iss", "aud", "sub"]);
        rules.set_issuer(&[issuer]);
        rules.set_audience(&[audience]);
        rules.validate_nbf = true;

        let token =
            jsonwebtoken::decode(self.text, key, &rules).map_err(|error| match error.kind() {
                ErrorKind::ExpiredSignature => expired(),
                ErrorKind::ImmatureSignature => {
                    refused("it is not valid yet according to the server's clock")
                }
                ErrorKind::InvalidIssuer => refused(format!("its issuer is not {issuer}")),
                ErrorKind::InvalidAudience => refused(format!("its audience is not {audience}")),
                ErrorKind::MissingRequiredClaim(name) => {
                    refused(format!("the `{name}` claim is missing"))
                }
                ErrorKind::InvalidSignature | ErrorKind::InvalidAlgorithm => {
                    refused("its signature is invalid")
                }
                _ => refused("it is malformed"),
            })?;
        Ok(token.claims)
    }
}

pub(crate) fn refused(why: impl std::fmt::Display) -> Failure {
    Failure::new(ErrorCode::Unauthenticated, "the token is not valid")
        .because(why)
        .hint("log in again")
}

pub(crate) fn expired() -> Failure {
    Failure::new(ErrorCode::Unauthenticated, "the token has expired")
        .hint("refresh it, or log in again")
}
