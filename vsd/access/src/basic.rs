//! Basic authentication (RFC 7617), for WebDAV. The password is the account's, a phone's, or a token.

use std::{sync::Arc, time::Duration};

use axum::http::HeaderMap;
use headers::{Authorization, HeaderMapExt, authorization::Basic};
use moka::future::Cache;
use vs_core::{
    erased::Erased,
    error::{ErrorCode, Failure},
    hash::Hash,
    token::Token,
};
use vsd_base::{boxed, call::Call};
use vsd_meta::Meta;

use crate::{
    credential::{Credential, phone_token_hash},
    passwords::Passwords,
};

/// Clients send the password with every request, and checking it is slow on purpose.
const REMEMBER: Duration = Duration::from_secs(600);
const REMEMBERED_MAX: u64 = 1_000;
const WRONG_PASSWORD_HINT: &str =
    "try again; to give a phone a new password, add it again under the same name";

/// Checks names and passwords, and remembers the right ones for a while.
#[derive(Debug)]
pub struct BasicLogins {
    passwords: Arc<Passwords>,
    /// By the salted hash of name and password.
    checked: Erased<Cache<Hash, Credential>>,
    salt: [u8; 32],
}

impl BasicLogins {
    pub fn new(passwords: Arc<Passwords>) -> Self {
        let checked = Cache::builder().max_capacity(REMEMBERED_MAX).time_to_live(REMEMBER).build();
        Self { passwords, checked: Erased::new(checked), salt: rand::random() }
    }

    /// `None` if the request has no such header. With a token, the name does not matter.
    #[boxed]
    pub async fn credential(
        &self,
        meta: &Meta,
        call: &Call,
        headers: &HeaderMap,
    ) -> Result<Option<Credential>, Failure> {
        let Some(basic) = headers.typed_get::<Authorization<Basic>>() else { return Ok(None) };
        let name = basic.username();
        let password = basic.password();
        if let Ok(token) = password.parse::<Token>() {
            return Credential::bearer(&token, meta.cluster_id()).map(Some);
        }

        let of_phone = phone_token_hash(password);
        if meta.local().view().token(of_phone)?.is_some() {
            return Ok(Some(Credential::Phone(of_phone)));
        }

        if !call.is_confidential {
            return Err(Failure::new(
                ErrorCode::Unauthenticated,
                "incorrect phone password or token",
            )
            .because("an account's own password is accepted only over TLS")
            .hint("use a password from the Phones page, or the library's https address"));
        }

        // The account may have been given the same password again, which has another hash.
        let key = Hash::of(&[&self.salt, format!("{name}:{password}").as_bytes()].concat());
        if let Some(known) = self.checked.get(&key).await
            && known.caller_in(&meta.local().view()).is_err()
        {
            self.checked.invalidate(&key).await;
        }

        // Requests that come together share one check, and so count as one attempt.
        let check = async {
            let verified = self.passwords.verify(meta, call, name, password.to_owned()).await;
            let account = verified.map_err(|failure| match failure.code {
                ErrorCode::Unauthenticated => failure.hint(WRONG_PASSWORD_HINT),
                _ => failure,
            })?;
            Ok::<_, Failure>(Credential::password_of(&account))
        };
        self.checked
            .try_get_with(key, Box::pin(check))
            .await
            .map(Some)
            .map_err(Arc::unwrap_or_clone)
    }
}
