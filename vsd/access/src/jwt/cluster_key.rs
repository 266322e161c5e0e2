//! The key that signs the cluster's access tokens. It is derived from the key of the certificate
//! authority, so every node has it, and neither the Raft log nor a backup does.

use std::time::Duration;

use base64::{Engine, prelude::BASE64_URL_SAFE_NO_PAD};
use jsonwebtoken::{Algorithm, DecodingKey, EncodingKey, Header};
use ring::signature::{Ed25519KeyPair, KeyPair};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use uuid::Uuid;
use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
};
use vsd_base::{opaque_debug, system::wall_ms};
use vsd_core_state::meta::table::{AccountRecord, AccountRole};
use vsd_meta::Meta;

use super::check::{Unverified, refused};

pub(crate) const ACCESS_LIFETIME: Duration = Duration::from_secs(86_400);
const AUDIENCE: &str = "v-stack";

/// The name and the role are for proxies. A node goes by the account as it is now.
#[derive(Serialize, Deserialize)]
struct Claims {
    iss: String,
    aud: String,
    sub: String,
    /// The key of the session in the table of tokens.
    sid: String,
    jti: Uuid,
    iat: u64,
    exp: u64,
    preferred_username: String,
    role: AccountRole,
}

/// What a valid access token stands for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct AccessToken {
    pub session: Hash,
    pub expires_ms: u64,
}

/// The keys that access tokens are signed with (RFC 7517).
#[derive(Serialize, JsonSchema)]
pub struct KeySet {
    keys: Vec<PublicKey>,
}

opaque_debug!(KeySet);

#[derive(Serialize, JsonSchema)]
struct PublicKey {
    kty: &'static str,
    crv: &'static str,
    alg: &'static str,
    r#use: &'static str,
    kid: String,
    x: String,
}

/// What PKCS #8 puts before the seed of an Ed25519 key (RFC 8410).
const PKCS8_PREFIX: &[u8] = b"\x30\x2e\x02\x01\x00\x30\x05\x06\x03\x2b\x65\x70\x04\x22\x04\x20";

pub struct ClusterKey {
    private: EncodingKey,
    public: Vec<u8>,
    issuer: String,
}

opaque_debug!(ClusterKey);

impl ClusterKey {
    pub fn of(meta: &Meta) -> Result<Self, Failure> {
        let seed = meta.tls().cluster_secret("access tokens")?;
        let pair =
            Ed25519KeyPair::from_seed_unchecked(seed.as_ref()).expect("a secret has 32 bytes");
        Ok(Self {
            private: EncodingKey::from_ed_der(&[PKCS8_PREFIX, seed.as_ref()].concat()),
            public: pair.public_key().as_ref().to_vec(),
            issuer: format!("urn:uuid:{}", meta.cluster_id()),
        })
    }

    pub fn id(&self) -> String {
        Hash::of(&self.public).short()
    }

    pub fn published(&self) -> KeySet {
        let x = BASE64_URL_SAFE_NO_PAD.encode(&self.public);
        KeySet {
            keys: vec![PublicKey {
                kty: "OKP",
                crv: "Ed25519",
                alg: "EdDSA",
                r#use: "sig",
                kid: self.id(),
                x,
            }],
        }
    }

    pub(crate) fn sign(&self, account: &AccountRecord, session: Hash) -> Result<String, Failure> {
        let now_s = wall_ms() / 1_000;
        let claims = Claims {
            iss: self.issuer.clone(),
            aud: AUDIENCE.to_owned(),
            sub: account.id.to_string(),
            sid: session.to_string(),
            jti: Uuid::new_v4(),
            iat: now_s,
            exp: now_s + ACCESS_LIFETIME.as_secs(),
            preferred_username: account.name.clone(),
            role: account.role,
        };
        let mut header = Header::new(Algorithm::EdDSA);
        header.kid = Some(self.id());

        jsonwebtoken::encode(&header, &claims, &self.private).map_err(|error| {
            Failure::new(ErrorCode::Internal, "cannot sign a token").because(error)
        })
    }

    pub fn verify(&self, token: &Unverified<'_>) -> Result<AccessToken, Failure> {
        let claims: Claims =
            token.verify(&DecodingKey::from_ed_der(&self.public), &self.issuer, AUDIENCE)?;
        let session = claims.sid.parse().map_err(|_| refused("it has no valid session id"))?;
        Ok(AccessToken { session, expires_ms: claims.exp.saturating_mul(1_000) })
    }
}
