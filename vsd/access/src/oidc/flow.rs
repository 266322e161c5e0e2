//! The authorization code flow with PKCE. The browser keeps the attempt in a cookie, so it may come back
//! to another gateway, and strangers take no memory here.

use std::time::Duration;

use base64::{
    Engine,
    prelude::{BASE64_STANDARD, BASE64_URL_SAFE_NO_PAD},
};
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
    unit::millis,
};
use vsd_base::{boxed, opaque_debug, system::wall_ms};
use vsd_meta::Meta;

use super::{
    client::{Answer, Query, failed},
    person::{Claims, Person},
    provider::{Discovery, Provider},
};
use crate::{
    jwt::check::{Unverified, refused},
    ticket::Ticket,
};

pub const ATTEMPT_LIFETIME: Duration = Duration::from_secs(900);
/// Browsers drop a cookie of more than 4 KiB.
const NEXT_BYTES_MAX: usize = 2_000;
const ERROR_CHARS_MAX: usize = 64;
const DESCRIPTION_CHARS_MAX: usize = 500;
const RESERVED: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-').remove(b'.').remove(b'_').remove(b'~');

/// A log-in that a browser has begun.
#[derive(Serialize, Deserialize)]
pub struct Attempt {
    state: String,
    nonce: String,
    verifier: String,
    expires_ms: u64,
    /// The page that was asked for.
    pub next: String,
}

opaque_debug!(Attempt);

impl Ticket for Attempt {
    const PURPOSE: &str = "attempts to sign on";
}

/// Where the browser goes, and what it has to bring back.
pub struct AuthRedirect {
    pub url: String,
    pub cookie: String,
}

opaque_debug!(AuthRedirect);

/// The query with which the provider sends the browser back.
#[derive(Default, Deserialize, JsonSchema)]
#[serde(default)]
pub struct Callback {
    code: String,
    state: String,
    error: Option<String>,
    error_description: String,
}

opaque_debug!(Callback);

/// What a provider that works says of itself.
#[derive(Debug)]
pub struct ProviderProbe {
    pub keys: usize,
    /// The scopes in `oidc.scopes` that the provider does not list. Some providers refuse every
    /// login that requests one.
    pub unknown_scopes: Vec<String>,
}

#[derive(Deserialize)]
struct Tokens {
    id_token: String,
    access_token: String,
}

impl Attempt {
    /// Restores a login attempt from its cookie. Only the browser that began an attempt can finish
    /// it, or a link could log a user in to its sender's account.
    pub fn resume(meta: &Meta, cookie: Option<&str>, callback: &Callback) -> Result<Self, Failure> {
        let attempt = cookie.and_then(|cookie| Self::read(meta, cookie));
        attempt.filter(|it| it.state == callback.state && wall_ms() < it.expires_ms).ok_or_else(
            || {
                Failure::new(
                    ErrorCode::Unauthenticated,
                    "the login timed out or was started in another window",
                )
                .hint("try again")
            },
        )
    }
}

impl Provider {
    pub fn redirect_uri(&self) -> String {
        format!("{}/auth/oidc/callback", self.site)
    }

    #[boxed]
    pub async fn begin(&self, meta: &Meta, next: &str) -> Result<AuthRedirect, Failure> {
        let attempt = Attempt {
            state: random_text(),
            nonce: random_text(),
            verifier: random_text(),
            expires_ms: wall_ms() + millis(ATTEMPT_LIFETIME),
            next: if next.len() <= NEXT_BYTES_MAX { next } else { "/" }.to_owned(),
        };

        let challenge = BASE64_URL_SAFE_NO_PAD.encode(Hash::of(attempt.verifier.as_bytes()).0);
        let query = serde_urlencoded::to_string([
            ("response_type", "code"),
            ("client_id", &self.config.client_id),
            ("redirect_uri", &self.redirect_uri()),
            ("scope", &self.config.scopes.join(" ")),
            ("state", &attempt.state),
            ("nonce", &attempt.nonce),
            ("code_challenge", &challenge),
            ("code_challenge_method", "S256"),
        ])
        .map_err(failed)?;

        let endpoint = &self.published(None).await?.discovery.authorization_endpoint;
        let separator = if endpoint.contains('?') { '&' } else { '?' };
        Ok(AuthRedirect {
            url: format!("{endpoint}{separator}{query}"),
            cookie: attempt.write(meta)?,
        })
    }

    /// Asks the provider who has logged in.
    #[boxed]
    pub async fn finish(&self, attempt: &Attempt, callback: &Callback) -> Result<Person, Failure> {
        if let Some(error) = &callback.error {
            let error: String = error.chars().take(ERROR_CHARS_MAX).collect();
            // Anybody can write the description into a link, so the page does not show it.
            let description: String =
                callback.error_description.chars().take(DESCRIPTION_CHARS_MAX).collect();
            tracing::warn!(?error, ?description, "the OIDC provider refused a login");
            return Err(Failure::new(ErrorCode::Denied, "the provider refused the login")
                .because(format!("it returned `{error}`")));
        }

        let discovery = &self.published(None).await?.discovery;
        let tokens: Tokens =
            self.redeem(discovery, &attempt.verifier, &callback.code).await?.parse()?;

        let client_id = &self.config.client_id;
        let mut claims = self.verify(&Unverified::parse(&tokens.id_token)?, client_id).await?;
        let is_for_other_client = claims.azp.as_ref().is_some_and(|client| client != client_id);
        if is_for_other_client || claims.nonce.as_ref() != Some(&attempt.nonce) {
            return Err(refused("it was issued for a different login"));
        }

        // Providers that follow the standard closely keep names and groups out of the ID token.
        if !claims.is_complete(&self.config)
            && let Some(url) = &discovery.userinfo_endpoint
        {
            let authorization = Some(format!("Bearer {}", tokens.access_token));
            let more: Claims = Query { url, authorization, form: &[] }
                .send_and_parse(&self.authorities_pem)
                .await?;
            if more.sub != claims.sub {
                return Err(failed("it returned user info for a different user"));
            }
            claims.fill_in(more);
        }

        // Providers leave out the claim for somebody who is in no group.
        let person = claims.person(&self.config)?;
        Ok(Person { groups: Some(person.groups.unwrap_or_default()), ..person })
    }

    /// Checks now that the provider answers and knows this client.
    #[boxed]
    pub async fn probe(&self) -> Result<ProviderProbe, Failure> {
        let published = self.fetch().await?;

        // The code is made up, so the provider refuses either the code or the client.
        let answer = self.redeem(&published.discovery, &random_text(), "vsctl-doctor").await?;
        if answer.refuses_client() {
            let causes = format!(
                "check oidc.client_id and the secret, and that the provider allows \
                 client_secret_basic and the redirect URI {}",
                self.redirect_uri()
            );
            return Err(Failure::new(ErrorCode::OtherServer, "the provider rejected this library")
                .because(format!("{}; {causes}", answer.summary())));
        }
        if !answer.is_oauth_error() {
            return Err(failed(answer.summary()));
        }

        let mut unknown_scopes = self.config.scopes.clone();
        let supported = &published.discovery.scopes_supported;
        unknown_scopes.retain(|scope| supported.as_ref().is_some_and(|all| !all.contains(scope)));
        Ok(ProviderProbe { keys: published.keys.len(), unknown_scopes })
    }

    async fn redeem(
        &self,
        discovery: &Discovery,
        verifier: &str,
        code: &str,
    ) -> Result<Answer, Failure> {
        let client_id = &self.config.client_id;
        let authorization = self.client_secret.as_ref().map(|secret| {
            let [user, password] =
                [client_id, secret].map(|text| utf8_percent_encode(text, RESERVED));
            format!("Basic {}", BASE64_STANDARD.encode(format!("{user}:{password}")))
        });

        let redirect_uri = self.redirect_uri();
        let mut form = vec![
            ("grant_type", "authorization_code"),
            ("code", code),
            ("code_verifier", verifier),
            ("redirect_uri", &redirect_uri),
        ];
        if authorization.is_none() {
            form.push(("client_id", client_id));
        }
        Query { url: &discovery.token_endpoint, authorization, form: &form }
            .send(&self.authorities_pem)
            .await
    }
}

fn random_text() -> String {
    BASE64_URL_SAFE_NO_PAD.encode(rand::random::<[u8; 32]>())
}
