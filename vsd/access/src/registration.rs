//! People who get an account, or its password, without an admin typing it.

use std::{
    net::IpAddr,
    sync::{
        Mutex,
        atomic::{AtomicU64, Ordering::Relaxed},
    },
    time::{Duration, Instant},
};

use vs_core::token::Secret;
use vs_core::{
    error::{ErrorCode, Failure},
    id::AccountId,
    sync::lock,
    unit::duration_in_words,
};
use vsd_base::{boxed, call::Call, metrics::Metrics, rpc::find_account};
use vsd_core_state::{
    access::limits::{RateLimit, address_group},
    meta::{
        AccessCommand, AccountChanges, View,
        table::{
            AccountRecord, Reason, Rejection, SettingName,
            accounts::{ACCOUNTS_MAX, FIRST_ACCOUNT},
            settings::Registration,
        },
    },
};
use vsd_meta::Meta;

use crate::{
    change::change, invitations::Invitation, names::name_of_new, passwords::hash_of_new_password,
};

/// Failed attempts count too, since each takes a hash and tells whether a name is taken.
const ATTEMPTS_PER_HOUR: u64 = 20;
/// Strangers must leave room for the accounts that an admin adds.
const OPEN_ACCOUNTS_MAX: usize = ACCOUNTS_MAX - 100;

#[derive(Debug)]
pub struct Registrations {
    began: Instant,
    attempts: Mutex<RateLimit<Option<IpAddr>>>,
    open: AtomicU64,
    invited: AtomicU64,
    signed_on: AtomicU64,
}

pub fn registration_in(view: &View<'_>) -> Result<Registration, Failure> {
    Ok(view.setting(SettingName::AccountsRegistration)?.into())
}

fn denied(what: &str) -> Failure {
    Failure::new(ErrorCode::Denied, what)
        .hint("ask the person who runs this library for an invitation")
}

/// Fails unless `accounts.registration` lets somebody register who has an invitation, or has none.
pub fn check_may_register(view: &View<'_>, is_invited: bool) -> Result<(), Failure> {
    match registration_in(view)? {
        Registration::Closed => Err(denied("registration is closed")),
        Registration::ByInvitation if !is_invited => {
            Err(denied("registration requires an invitation"))
        }
        Registration::ByInvitation | Registration::Open => Ok(()),
    }
}

impl Registrations {
    pub(crate) fn new() -> Self {
        Self {
            began: Instant::now(),
            attempts: RateLimit::new(ATTEMPTS_PER_HOUR, Duration::from_secs(3_600)).into(),
            open: 0.into(),
            invited: 0.into(),
            signed_on: 0.into(),
        }
    }

    /// Adds an account with the role `viewer`, if registration is open.
    #[boxed]
    pub async fn register(
        &self,
        meta: &Meta,
        call: &Call,
        name: &str,
        password: String,
    ) -> Result<AccountRecord, Failure> {
        let state = meta.read().await?;
        check_may_register(&state.view(), false)?;
        self.count_attempt(call)?;
        if state.view().accounts()?.len() >= OPEN_ACCOUNTS_MAX {
            return Err(denied("this library has reached its account limit"));
        }

        let added = add_registered(meta, call, name.trim(), password).await?;
        self.open.fetch_add(1, Relaxed);
        Ok(added)
    }

    /// Sets the password of the account that the invitation is for.
    #[boxed]
    pub async fn accept(
        &self,
        meta: &Meta,
        call: &Call,
        invitation: &Invitation,
        password: String,
    ) -> Result<AccountRecord, Failure> {
        let account = invitation.accept(meta, call, password).await?;

        // An invitation also replaces a forgotten password.
        if invitation.account.password_hash.is_none() {
            self.invited.fetch_add(1, Relaxed);
        }
        Ok(account)
    }

    /// Logs a browser in by an invitation, and returns the secret of its session.
    pub async fn log_in(
        &self,
        meta: &Meta,
        call: &Call,
        invitation: &Invitation,
    ) -> Result<Secret, Failure> {
        let session = invitation.log_in(meta, call).await?;
        if invitation.account.password_hash.is_none() {
            self.invited.fetch_add(1, Relaxed);
        }
        Ok(session)
    }

    pub(crate) fn count_first_sign_on(&self) {
        self.signed_on.fetch_add(1, Relaxed);
    }

    fn count_attempt(&self, call: &Call) -> Result<(), Failure> {
        let taken =
            lock(&self.attempts).try_take(&call.from.map(address_group), self.began.elapsed());
        taken.map_err(|wait| {
            Failure::new(ErrorCode::Limited, "too many registrations from this address")
                .hint(format!("try again in {}", duration_in_words(wait)))
        })
    }

    pub fn metrics(&self, to: &mut Metrics) {
        let counts =
            [("open", &self.open), ("invitation", &self.invited), ("oidc", &self.signed_on)];
        let help = "New users from registration, a first invitation or a first single sign-on.";
        to.by(
            "via",
            "registrations_total",
            help,
            counts.map(|(via, count)| (via, count.load(Relaxed))),
        );
    }
}

/// Adds the account of somebody who registers, as a viewer.
async fn add_registered(
    meta: &Meta,
    call: &Call,
    typed: &str,
    password: String,
) -> Result<AccountRecord, Failure> {
    let password_hash = Some(hash_of_new_password(call, password).await?);
    let mut changes = AccountChanges { password_hash, ..AccountChanges::default() };
    let name = name_of_new(&meta.read().await?.view(), typed, &mut changes)?;
    if name == FIRST_ACCOUNT {
        return Err(Rejection::from(Reason::AccountExists { name }).into());
    }

    let account = AccountId::from_random(rand::random());
    let add = AccessCommand::AccountAdd { account, name: name.clone(), changes };
    let state = change(meta, call, add, format!("{name}, password"), false).await?;
    find_account(&state.view(), &name)
}
