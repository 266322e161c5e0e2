//! The endpoints and keys that the provider publishes, and the check of its tokens.

use std::{
    fmt,
    sync::{Arc, Mutex},
    time::{Duration, Instant},
};

use jsonwebtoken::{
    DecodingKey, DecodingKeyKind,
    jwk::{Jwk, PublicKeyUse},
};
use serde::Deserialize;
use vs_client::cli::secret_file::{read_secret, read_short_text};
use vs_core::{error::Failure, sync::lock};
use vsd_base::config::{Config, OidcConfig};

use super::{
    client::{checked_url, failed, fetch_document},
    person::Claims,
};
use crate::jwt::check::{Unverified, refused};

/// A key that the provider has withdrawn works for this long.
const FRESH_FOR: Duration = Duration::from_secs(300);
/// While the provider is down, its last keys are used for this long.
const STALE_MAX: Duration = Duration::from_secs(86_400);
/// Anybody can send a token with an unknown key, which must not flood the provider.
const FETCH_PAUSE: Duration = Duration::from_secs(1);

#[derive(Deserialize)]
pub(super) struct Discovery {
    issuer: String,
    jwks_uri: String,
    pub(super) authorization_endpoint: String,
    pub(super) token_endpoint: String,
    pub(super) userinfo_endpoint: Option<String>,
    pub(super) scopes_supported: Option<Vec<String>>,
}

/// Each key is parsed by itself, so that one of an unknown kind does not hide the others.
#[derive(Deserialize)]
struct RawKeys {
    keys: Vec<serde_json::Value>,
}

pub(super) struct ProviderMetadata {
    pub(super) discovery: Discovery,
    pub(super) keys: Vec<Jwk>,
    fetched_at: Instant,
}

impl ProviderMetadata {
    /// A provider with one key need not name it.
    fn key(&self, id: Option<&str>) -> Option<&Jwk> {
        self.keys.iter().find(|key| id.is_none() || key.common.key_id.as_deref() == id)
    }
}

struct Fetch {
    ended_at: Instant,
    result: Result<Arc<ProviderMetadata>, Failure>,
}

pub struct Provider {
    pub config: OidcConfig,
    /// Where browsers reach the library.
    pub site: String,
    pub(super) client_secret: Option<String>,
    pub(super) authorities_pem: String,
    published: Mutex<Option<Arc<ProviderMetadata>>>,
    /// Locked while a fetch is under way.
    last_fetch: tokio::sync::Mutex<Option<Fetch>>,
}

impl fmt::Debug for Provider {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.config.issuer)
    }
}

impl Provider {
    /// `None` without `oidc.issuer`. It sends nothing, so a node starts while its provider is down.
    pub fn of(config: &Config) -> Result<Option<Self>, Failure> {
        let OidcConfig { issuer, client_secret_file, ca_file, .. } = &config.oidc;
        if issuer.is_empty() {
            return Ok(None);
        }

        let has_secret = !client_secret_file.as_os_str().is_empty();
        Ok(Some(Self {
            config: config.oidc.clone(),
            site: config.web_url(),
            client_secret: has_secret
                .then(|| read_secret(client_secret_file))
                .transpose()
                .map_err(|failure| failure.because("the path is set by oidc.client_secret_file"))?,
            authorities_pem: if ca_file.as_os_str().is_empty() {
                String::new()
            } else {
                read_short_text(ca_file)?
            },
            published: Mutex::default(),
            last_fetch: tokio::sync::Mutex::default(),
        }))
    }

    pub async fn verify(&self, token: &Unverified<'_>, audience: &str) -> Result<Claims, Failure> {
        let key_id = token.key_id.as_deref();
        let published = self.published(key_id).await?;
        let key = published.key(key_id).and_then(decoding_key);
        let key = key.ok_or_else(|| {
            refused("its signing key is unknown to this library and its provider")
        })?;
        token.verify(&key, &self.config.issuer, audience)
    }

    /// What the provider publishes. It is fetched again if it is old, or does not have this key.
    pub(super) async fn published(
        &self,
        key_id: Option<&str>,
    ) -> Result<Arc<ProviderMetadata>, Failure> {
        let known = lock(&self.published).clone();
        let known = known
            .filter(|known| known.key(key_id).is_some() && known.fetched_at.elapsed() < STALE_MAX);

        match known {
            None => self.fetch_unless_just_done().await,
            Some(known) if known.fetched_at.elapsed() < FRESH_FOR || self.is_fetching() => {
                Ok(known)
            }
            Some(known) => Ok(self.fetch_unless_just_done().await.unwrap_or(known)),
        }
    }

    fn is_fetching(&self) -> bool {
        self.last_fetch.try_lock().is_err()
    }

    async fn fetch_unless_just_done(&self) -> Result<Arc<ProviderMetadata>, Failure> {
        let mut last = self.last_fetch.lock().await;
        if let Some(recent) = last.as_ref().filter(|last| last.ended_at.elapsed() < FETCH_PAUSE) {
            return recent.result.clone();
        }

        // This stays if the caller hangs up, so that the pause holds then too.
        *last = Some(Fetch {
            ended_at: Instant::now(),
            result: Err(failed("it has not responded yet")),
        });
        let result = Box::pin(self.fetch()).await.map(Arc::new);
        match &result {
            Ok(published) => *lock(&self.published) = Some(published.clone()),
            Err(failure) => tracing::warn!(%failure, "cannot fetch the keys of oidc.issuer"),
        }

        *last = Some(Fetch { ended_at: Instant::now(), result: result.clone() });
        result
    }

    pub(super) async fn fetch(&self) -> Result<ProviderMetadata, Failure> {
        let issuer = &self.config.issuer;
        let url = &format!("{}/.well-known/openid-configuration", issuer.trim_end_matches('/'));
        let discovery: Discovery = fetch_document(url, &self.authorities_pem).await?;
        if discovery.issuer != *issuer {
            return Err(failed(format!(
                "it reports the issuer `{}`, but oidc.issuer is `{issuer}`",
                discovery.issuer
            )));
        }
        checked_url(&discovery.authorization_endpoint)?;

        let raw: RawKeys = fetch_document(&discovery.jwks_uri, &self.authorities_pem).await?;
        let mut keys: Vec<Jwk> =
            raw.keys.into_iter().filter_map(|key| serde_json::from_value(key).ok()).collect();
        keys.retain(|key| key.common.public_key_use != Some(PublicKeyUse::Encryption));
        if keys.is_empty() {
            return Err(failed("it publishes no signing keys"));
        }
        Ok(ProviderMetadata { discovery, keys, fetched_at: Instant::now() })
    }
}

fn decoding_key(published: &Jwk) -> Option<DecodingKey> {
    let key = DecodingKey::from_jwk(published).ok()?;
    let DecodingKeyKind::RsaModulusExponent { n, e } = key.kind() else { return Some(key) };

    // Some providers write the modulus with a sign byte, which aws-lc refuses.
    Some(DecodingKey::from_rsa_raw_components(n.strip_prefix(&[0]).unwrap_or(n), e))
}
