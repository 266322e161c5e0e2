//! Passwords: Argon2id with OWASP's parameters, and limits on guessing.

use std::{
    net::IpAddr,
    sync::{
        Mutex,
        atomic::{AtomicU64, Ordering::Relaxed},
    },
    time::{Duration, Instant},
};

use argon2::{
    Argon2,
    password_hash::{PasswordHasher, PasswordVerifier, phc::PasswordHash},
};
use tokio::sync::Semaphore;
use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
    sync::lock,
    text::fold,
    token::Secret,
    unit::millis,
};
use vsd_base::{boxed, call::Call, metrics::Metrics, system::wall_ms};
use vsd_core_state::{
    access::limits::{RateLimit, address_group},
    meta::{
        AccessCommand,
        table::{AccountRecord, Grant, TokenRecord},
    },
};
use vsd_meta::Meta;

pub const SESSION_LIFETIME: Duration = Duration::from_secs(30 * 86_400);
pub const PASSWORD_CHARS: std::ops::RangeInclusive<usize> = 8..=1_024;
/// An account takes more failures than one address can cause, so that a single stranger cannot lock
/// it.
const ACCOUNT_FACTOR: u64 = 4;

/// Each hash takes 19 MiB and a core.
static HASHING: Semaphore = Semaphore::const_new(2);

/// Checks passwords, and limits wrong ones by address and by account.
#[derive(Debug)]
pub struct Passwords {
    began: Instant,
    failures: Mutex<Failures>,
    right: AtomicU64,
    wrong: AtomicU64,
    limited: AtomicU64,
}

/// The wrong passwords that are still allowed.
#[derive(Debug)]
struct Failures {
    by_address: RateLimit<Option<IpAddr>>,
    /// By the hash of the account's name.
    by_account: RateLimit<Hash>,
}

impl Passwords {
    pub fn new(failures_per_min: u64) -> Self {
        let minute = Duration::from_secs(60);
        let failures = Failures {
            by_address: RateLimit::new(failures_per_min, minute),
            by_account: RateLimit::new(failures_per_min.saturating_mul(ACCOUNT_FACTOR), minute),
        };
        Self {
            began: Instant::now(),
            failures: failures.into(),
            right: 0.into(),
            wrong: 0.into(),
            limited: 0.into(),
        }
    }

    /// Opens a session for the secret with this hash.
    #[boxed]
    pub async fn login(
        &self,
        meta: &Meta,
        call: &Call,
        name: &str,
        password: String,
        hash: Hash,
        label: &str,
    ) -> Result<(), Failure> {
        let account = self.verify(meta, call, name, password).await?;
        open_session(meta, &account, hash, label).await
    }

    /// Takes as long, and says the same, whether or not the account exists.
    #[boxed]
    pub async fn verify(
        &self,
        meta: &Meta,
        call: &Call,
        name: &str,
        password: String,
    ) -> Result<AccountRecord, Failure> {
        call.check_may_carry_password()?;

        let account = meta.freshest().await.view().account_called(name.trim())?;
        // All ways to write the name of an account share its limit of wrong passwords.
        let name = account.as_ref().map_or_else(|| fold(name.trim()), |it| it.name.clone());
        // An unknown name is not logged, since it may be a password in the wrong field.
        call.audit(if account.is_some() { &name } else { "an unknown name" });

        // Every attempt counts as a failure first, so parallel guesses cannot exceed the limits.
        let from = call.from.map(address_group);
        let name = Hash::of(name.as_bytes());
        let now = self.began.elapsed();
        let taken = lock(&self.failures).by_address.try_take(&from, now);
        taken.and_then(|()| lock(&self.failures).by_account.try_take(&name, now)).map_err(
            |wait| {
                self.limited.fetch_add(1, Relaxed);
                Failure::new(ErrorCode::Limited, "too many wrong passwords")
                    .hint(format!("try again in {} s", wait.as_secs() + 1))
            },
        )?;

        let stored = account.as_ref().and_then(stored_hash);
        let verdict = hashing(move || match stored {
            Some(stored) => Argon2::default().verify_password(password.as_bytes(), &stored).is_ok(),
            None => {
                // The time of the response must not reveal that there is no password to compare.
                std::hint::black_box(salted_hash(&password));
                false
            }
        });
        let is_right = verdict.await == Some(true);
        let counter = if is_right { &self.right } else { &self.wrong };
        counter.fetch_add(1, Relaxed);

        let account = match account {
            Some(account) if is_right => account,
            _ => return Err(wrong_password()),
        };
        lock(&self.failures).by_address.give_back(&from);
        lock(&self.failures).by_account.give_back(&name);
        Ok(account)
    }

    pub fn metrics(&self, to: &mut Metrics) {
        let counts = [("ok", &self.right), ("failed", &self.wrong), ("limited", &self.limited)];
        to.by(
            "outcome",
            "logins_total",
            "Attempts to log in with a password.",
            counts.map(|(name, count)| (name, count.load(Relaxed))),
        );
    }
}

/// Opens a session for somebody who has shown that they know the password in `account`.
async fn open_session(
    meta: &Meta,
    account: &AccountRecord,
    hash: Hash,
    label: &str,
) -> Result<(), Failure> {
    let expires_ms = Some(wall_ms() + millis(SESSION_LIFETIME));
    let session = TokenRecord {
        expires_ms,
        ..TokenRecord::new(hash, Grant::Session, Some(account.id), label)
    };
    add_session(meta, account, session).await
}

/// Opens a session for the browser of a device with this name, and returns its new random secret.
#[boxed]
pub async fn open_browser_session(
    meta: &Meta,
    account: &AccountRecord,
    device: &str,
) -> Result<Secret, Failure> {
    let secret = Secret(rand::random());
    open_session(meta, account, secret.hash(), device).await?;
    Ok(secret)
}

pub(crate) async fn add_session(
    meta: &Meta,
    account: &AccountRecord,
    session: TokenRecord,
) -> Result<(), Failure> {
    let hash = session.hash;
    let state = meta.change_as_node(AccessCommand::TokenAdd(session)).await?;

    // A change of the password ends only the sessions that exist then. If one came between the
    // check and the new session, that session has to be revoked here.
    if state.view().account(account.id)?.and_then(|now| now.password_hash) != account.password_hash
    {
        meta.change_as_node(AccessCommand::TokenRevoke { hash }).await?;
        return Err(wrong_password());
    }
    Ok(())
}

/// The hash of the account's password. One that cannot be parsed counts as no password.
fn stored_hash(account: &AccountRecord) -> Option<PasswordHash> {
    PasswordHash::new(account.password_hash.as_ref()?)
        .inspect_err(|error| {
            tracing::error!(account = %account.name, %error, "cannot parse a stored password hash");
        })
        .ok()
}

fn wrong_password() -> Failure {
    Failure::new(ErrorCode::Unauthenticated, "incorrect name or password")
        .hint("an admin can set a password with `vsctl user set NAME --password`")
}

/// Checks the length of a new password, and returns its salted hash for storing.
pub(crate) async fn hash_password(password: String) -> Result<String, Failure> {
    if !PASSWORD_CHARS.contains(&password.chars().count()) {
        let (least, most) = PASSWORD_CHARS.into_inner();
        return Err(Failure::new(
            ErrorCode::Invalid,
            format!("the password must be {least} to {most} characters long"),
        ));
    }
    hashing(move || salted_hash(&password))
        .await
        .flatten()
        .ok_or_else(|| Failure::new(ErrorCode::Internal, "cannot hash the password"))
}

/// Validates and hashes a password that a caller sets. Fails if the connection is not secure enough for passwords.
pub(crate) async fn hash_of_new_password(call: &Call, password: String) -> Result<String, Failure> {
    call.check_may_carry_password()?;
    hash_password(password).await
}

fn salted_hash(password: &str) -> Option<String> {
    let hash: PasswordHash = Argon2::default()
        .hash_password_with_salt(password.as_bytes(), &rand::random::<[u8; 16]>())
        .ok()?;
    Some(hash.to_string())
}

/// Runs `work` on a blocking thread, with a permit of [`HASHING`]. None if it panics.
async fn hashing<T: Send + 'static>(work: impl FnOnce() -> T + Send + 'static) -> Option<T> {
    let slot = HASHING.acquire().await;
    // The permit moves into the thread, so it stays taken even if the caller goes away.
    let work = move || {
        let result = work();
        drop(slot);
        result
    };
    tokio::task::spawn_blocking(work)
        .await
        .inspect_err(|error| {
            if error.is_panic() {
                tracing::error!(%error, "hashing a password panicked");
            }
        })
        .ok()
}
