//! The log-ins of Jellyfin's apps. Each device has a token of its own, which is only for watching.

use vs_core::{error::Failure, hash::Hash, text::sanitize, token::Secret, unit::millis};
use vsd_base::{boxed, call::Call, system::wall_ms};
use vsd_core_state::meta::table::{AccountRecord, Grant, TokenRecord};

use crate::{
    passwords::{SESSION_LIFETIME, add_session},
    service::AccessService,
};

/// The rest of what a device calls itself is cut off.
const LABEL_CHARS_MAX: usize = 100;

impl AccessService {
    /// Logs an app in by a password, and returns the secret of its token.
    #[boxed]
    pub async fn log_app_in(
        &self,
        call: &Call,
        name: &str,
        password: String,
        device: &str,
    ) -> Result<Secret, Failure> {
        let account = self.logins.passwords.verify(&self.meta, call, name, password).await?;

        let secret = Secret(rand::random());
        let label: String = sanitize(device).chars().take(LABEL_CHARS_MAX).collect();
        add_session(&self.meta, &account, app_token(secret.hash(), &account, &label)).await?;
        Ok(secret)
    }
}

/// The token of an app. These apps cannot renew one, so it does not expire. That of a person from
/// single sign-on does, because the provider does not tell us when somebody has left.
pub(crate) fn app_token(hash: Hash, account: &AccountRecord, label: &str) -> TokenRecord {
    let expires_ms = account.external_id.is_some().then(|| wall_ms() + millis(SESSION_LIFETIME));
    TokenRecord { expires_ms, ..TokenRecord::new(hash, Grant::App, Some(account.id), label) }
}
