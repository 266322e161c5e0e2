//! The log-ins of Jellyfin's apps. Each device has a token of its own, which is only for watching.

use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
    text::sanitize,
    token::Secret,
    unit::millis,
};
use vsd_base::{boxed, call::Call, system::wall_ms};
use vsd_core_state::meta::{
    AccessCommand,
    table::{AccountRecord, Grant, TokenRecord},
};

use crate::{
    change::change,
    passwords::{SESSION_LIFETIME, add_session},
    phones::new_password,
    service::AccessService,
    tokens::approver_of,
};

/// The rest of what a device calls itself is cut off.
const LABEL_CHARS_MAX: usize = 100;

impl AccessService {
    /// Logs an app in by an app password, or over TLS by that of the account. Returns the secret of its token.
    #[boxed]
    pub async fn log_app_in(
        &self,
        call: &Call,
        name: &str,
        password: String,
        device: &str,
    ) -> Result<Secret, Failure> {
        let of_app_password = self.account_of_app_password(call, &password).await?;
        let made_by = of_app_password.is_some().then(|| app_password_hash(&password));
        let account = match of_app_password {
            Some(account) => account,
            None if call.is_confidential => {
                self.logins.passwords.verify(&self.meta, call, name, password).await?
            }
            None => {
                return Err(Failure::new(ErrorCode::Unauthenticated, "incorrect app password")
                    .because("an account's own password is accepted only over TLS")
                    .hint("use Quick Connect, or create an app password on the Apps page"));
            }
        };

        let secret = Secret(rand::random());
        let label: String = sanitize(device).chars().take(LABEL_CHARS_MAX).collect();
        let token = TokenRecord { made_by, ..app_token(secret.hash(), &account, &label) };
        add_session(&self.meta, &account, token).await?;
        Ok(secret)
    }

    /// Makes a password with which apps log in as the caller, for those that have no Quick Connect.
    #[boxed]
    pub async fn add_app_password(&self, call: &Call) -> Result<String, Failure> {
        let account = approver_of(&call.caller)?;
        let password = new_password();
        let token = TokenRecord {
            grant: Grant::AppPassword,
            ..app_token(app_password_hash(&password), account, "App password")
        };

        let subject = format!("app password {} {}", token.hash.short(), account.name);
        change(&self.meta, &call.repeatable(), AccessCommand::TokenAdd(token), subject, false)
            .await?;
        Ok(password)
    }

    /// The account whose valid app password this is. The password alone tells that, so the name does not matter.
    async fn account_of_app_password(
        &self,
        call: &Call,
        password: &str,
    ) -> Result<Option<AccountRecord>, Failure> {
        let state = self.meta.freshest().await;
        let token = state.view().token(app_password_hash(password))?;
        let valid = token.filter(|token| {
            token.grant == Grant::AppPassword && token.ended_ms(wall_ms()).is_none()
        });
        let Some(id) = valid.and_then(|token| token.account) else { return Ok(None) };

        Ok(state.view().account(id)?.inspect(|account| call.audit(&account.name)))
    }
}

/// Returns the key of the token for an app password, which is random enough to need no slow hash.
fn app_password_hash(password: &str) -> Hash {
    Hash::of(format!("app {}", password.trim()).as_bytes())
}

/// The token of an app. These apps cannot renew one, so it does not expire. That of a person from
/// single sign-on does, because the provider does not tell us when somebody has left.
pub(crate) fn app_token(hash: Hash, account: &AccountRecord, label: &str) -> TokenRecord {
    let expires_ms = account.external_id.is_some().then(|| wall_ms() + millis(SESSION_LIFETIME));
    TokenRecord { expires_ms, ..TokenRecord::new(hash, Grant::App, Some(account.id), label) }
}
