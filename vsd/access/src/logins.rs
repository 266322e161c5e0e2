//! The ways in which people prove who they are. The gate and the pages share their limits and caches.

use std::{collections::BTreeSet, sync::Arc, time::Duration};

use moka::future::Cache;
use vs_core::{
    erased::Erased, error::Failure, hash::Hash, id::AccountId, token::Secret, unit::millis,
};
use vsd_base::{boxed, call::Call, config::Config, metrics::Metrics, system::wall_ms};
use vsd_core_state::meta::{
    AccessCommand, ExternalProfile, View,
    table::{
        AccountRecord, Grant, GroupRecord, Reason, Rejection, TokenRecord,
        groups::{GROUPS_MAX, REPORTED_GROUPS_MAX},
    },
};
use vsd_meta::Meta;

use crate::{
    credential::Credential,
    device_login::waiting::DeviceLogins,
    jwt::{
        check::{Unverified, refused},
        cluster_key::ClusterKey,
    },
    local_users::LocalUsers,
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
    pub local_users: Arc<LocalUsers>,
    pub passwords: Arc<Passwords>,
    pub registrations: Registrations,
    pub devices: DeviceLogins,
    pub provider: Option<Provider>,
    /// By the hash of the JWT. Whether it has expired or was revoked is still checked for each request.
    verified: Erased<Cache<Hash, Credential>>,
}

impl Logins {
    pub fn new(config: &Config) -> Result<Self, Failure> {
        Ok(Self {
            passwords: Arc::new(Passwords::new(config.limits.failed_logins_per_min)),
            local_users: Arc::new(LocalUsers::new(config)),
            registrations: Registrations::new(),
            devices: DeviceLogins::default(),
            provider: Provider::of(config)?,
            verified: Erased::new(
                Cache::builder().max_capacity(VERIFIED_MAX).time_to_live(VERIFIED_FOR).build(),
            ),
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
            self.provider.as_ref().ok_or_else(|| refused("it was not signed by this library"))?;
        let claims = provider.verify(&token, provider.config.bearer_audience()).await?;
        let person = claims.person(&provider.config)?;

        // Videos play without a quorum, so nothing is written unless the token has news.
        let known = account_if_current(&meta.local().view(), &person)?;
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
            expires_ms: Some(wall_ms() + millis(SIGN_ON_LIFETIME)),
            is_plain: !call.is_confidential,
            ..TokenRecord::new(secret.hash(), Grant::Session, Some(account.id), "single sign-on")
        };
        meta.change_as_node(AccessCommand::TokenAdd(session)).await?;
        Ok(secret)
    }

    /// Adds the person's account, or updates its role, its display name and its groups.
    async fn store(&self, meta: &Meta, person: &Person) -> Result<AccountRecord, Failure> {
        let new = AccountId::from_random(rand::random());
        let profile = Some(profile_of(&meta.local().view(), person)?);
        let login = AccessCommand::ExternalLogin {
            account: new,
            name: person.name.clone(),
            external_id: person.id.clone(),
            issued_s: person.issued_s,
            role: person.role,
            profile,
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
        self.devices.metrics(to);
    }
}

/// The profile of a person, with no more groups than an account can have.
fn profile_of(view: &View<'_>, person: &Person) -> Result<ExternalProfile, Failure> {
    let mut groups = person.groups.clone();
    if let Some(all) = groups.as_mut().filter(|all| all.len() > REPORTED_GROUPS_MAX) {
        tracing::warn!(name = person.name, groups = all.len(), "an OIDC user has too many groups");
        // Videos and folders can name only those that the library knows, so these are kept first.
        let known: BTreeSet<_> = view.groups()?.into_iter().map(|group| group.name).collect();
        let by_use = all.intersection(&known).chain(all.difference(&known));
        *all = by_use.take(REPORTED_GROUPS_MAX).cloned().collect();
    }
    Ok(ExternalProfile { display_name: person.display_name.clone(), groups })
}

/// The person's account, unless the token has news for it.
fn account_if_current(view: &View<'_>, person: &Person) -> Result<Option<AccountRecord>, Failure> {
    let Some(account) = view.account_of(&person.id)? else { return Ok(None) };

    let mut has_news = account.role != account.role_within_limit(person.role);
    if let Some(reported) = profile_of(view, person)?.groups {
        let groups = view.groups()?.into_iter().filter(GroupRecord::is_of_provider);
        let (own, others): (Vec<_>, Vec<_>) =
            groups.partition(|it| account.groups.contains(&it.id));

        // A group for which there is no room is no news.
        let has_room = own.len() + others.len() < GROUPS_MAX;
        has_news |= own.iter().any(|group| !reported.contains(&group.name))
            || others.iter().any(|group| reported.contains(&group.name))
            || (has_room && own.len() < reported.len());
    }

    let is_older = account.role_issued_s > Some(person.issued_s);
    Ok((!has_news || is_older).then_some(account))
}
