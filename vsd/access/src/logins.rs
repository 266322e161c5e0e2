//! The ways in which people prove who they are. The gate and the pages share their limits and caches.

use std::{sync::Arc, time::Duration};

use moka::future::Cache;
use vs_core::{error::Failure, hash::Hash, id::AccountId, token::Secret};
use vsd_base::{
    boxed,
    call::Call,
    config::Config,
    metrics::Metrics,
    system::{as_millis, wall_ms},
};
use vsd_core_state::meta::{
    AccessCommand,
    table::{AccountRecord, Grant, Reason, Rejection, TokenRecord},
};
use vsd_meta::Meta;

use crate::{
    credential::Credential,
    jwt::{
        check::{Unverified, refused},
        cluster_key::ClusterKey,
    },
    oidc::{person::Person, provider::Provider},
    passwords::Passwords,
    registration::Registrations,
};

/// The provider does not tell us when somebody loses a role, so it is asked again each day.
pub const SIGN_ON_LIFETIME: Duration = Duration::from_secs(86_400);
/// A player sends the same JWT with each piece.
const VERIFIED_FOR: Duration = Duration::from_secs(60);
const VERIFIED_MAX: u64 = 20_000;

#[derive(Debug)]
pub struct Logins {
    pub passwords: Arc<Passwords>,
    pub registrations: Registrations,
    pub provider: Option<Provider>,
    /// By the hash of the JWT. Whether it has expired or was revoked is still checked for each request.
    verified: Cache<Hash, Credential>,
}

impl Logins {
    pub fn new(config: &Config) -> Result<Self, Failure> {
        Ok(Self {
            passwords: Arc::new(Passwords::new(config.limits.failed_logins_per_min)),
            registrations: Registrations::new(),
            provider: Provider::of(config)?,
            verified: Cache::builder()
                .max_capacity(VERIFIED_MAX)
                .time_to_live(VERIFIED_FOR)
                .build(),
        })
    }

    /// What a JWT of the cluster or of the provider stands for.
    #[boxed]
    pub async fn credential_of_jwt(&self, meta: &Meta, jwt: &str) -> Result<Credential, Failure> {
        let verify = Box::pin(self.verify(meta, jwt));
        self.verified
            .try_get_with(Hash::of(jwt.as_bytes()), verify)
            .await
            .map_err(Arc::unwrap_or_clone)
    }

    async fn verify(&self, meta: &Meta, jwt: &str) -> Result<Credential, Failure> {
        let token = Unverified::parse(jwt)?;
        let own = ClusterKey::of(meta)?;
        if token.key_id == Some(own.id()) {
            return own.verify(&token).map(Credential::Signed);
        }

        let provider =
            self.provider.as_ref().ok_or_else(|| refused("this library has not signed it"))?;
        let claims = provider.verify(&token, provider.config.bearer_audience()).await?;
        let person = claims.person(&provider.config)?;

        // Videos play without a quorum, so nothing is written unless the token has news.
        let is_current = |known: &AccountRecord| {
            known.role == person.role || known.role_issued_s > Some(person.issued_s)
        };
        let known = meta.local().view().account_of(&person.id)?.filter(is_current);
        let account = match known {
            Some(account) => account,
            None => self.store(meta, &person).await?,
        };
        Ok(Credential::External {
            account: account.id,
            role: person.role,
            expires_ms: claims.exp.saturating_mul(1_000),
        })
    }

    /// Opens a session for a browser that has come back from the provider.
    #[boxed]
    pub async fn sign_on(
        &self,
        meta: &Meta,
        call: &Call,
        person: &Person,
    ) -> Result<Secret, Failure> {
        let account = self.store(meta, person).await?;
        call.audit(&account.name);

        let secret = Secret(rand::random());
        let session = TokenRecord {
            expires_ms: Some(wall_ms() + as_millis(SIGN_ON_LIFETIME)),
            ..TokenRecord::new(secret.hash(), Grant::Session, Some(account.id), "single sign-on")
        };
        meta.change_as_node(AccessCommand::TokenAdd(session)).await?;
        Ok(secret)
    }

    /// Adds the person's account, or updates its role.
    async fn store(&self, meta: &Meta, person: &Person) -> Result<AccountRecord, Failure> {
        let new = AccountId::from_random(rand::random());
        let login = AccessCommand::ExternalLogin {
            account: new,
            name: person.name.clone(),
            external_id: person.id.clone(),
            issued_s: person.issued_s,
            role: person.role,
        };
        let state = meta.change_as_node(login).await?;

        let account =
            state.view().account_of(&person.id)?.ok_or(Rejection::from(Reason::NoAccount))?;
        if account.id == new {
            self.registrations.count_first_sign_on();
        }
        Ok(account)
    }

    pub fn metrics(&self, to: &mut Metrics) {
        self.passwords.metrics(to);
        self.registrations.metrics(to);
    }
}
