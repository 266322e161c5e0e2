//! Item keys: signed strings with which an app fetches the pictures or the media of one item.
//!
//! Jellyfin's apps send no token with those requests, but they repeat strings that the server has
//! given them. A key names a log-in by the hash of its token, and has a MAC over that, the item and
//! the purpose. It proves only who asks. Whether the log-in is still valid, and whether its account
//! still sees the item, is checked for each request as it is for a token.

use ring::hmac;
use uuid::Uuid;
use vs_core::{error::Failure, hash::Hash};
use vsd_base::opaque_debug;
use vsd_meta::Meta;

use crate::credential::Credential;

/// Each half of a key is in hexadecimal digits, which survive an app that changes the case of a URL.
const HALF_CHARS: usize = 64;

/// What a key opens of its item.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Purpose {
    Pictures = 1,
    /// The item's file, HLS streams and subtitles.
    Media = 2,
}

/// Makes and checks the keys of one cluster. All its nodes have the same secret.
pub struct ItemKeys(hmac::Key);

opaque_debug!(ItemKeys);

impl ItemKeys {
    pub fn of(meta: &Meta) -> Result<Self, Failure> {
        Ok(Self::with_secret(meta.tls().cluster_secret("item keys")?.as_ref()))
    }

    fn with_secret(secret: &[u8]) -> Self {
        Self(hmac::Key::new(hmac::HMAC_SHA256, secret))
    }

    /// The key for the log-in whose token has the hash `login`.
    pub fn make(&self, login: Hash, item: Uuid, purpose: Purpose) -> String {
        let mac = hmac::sign(&self.0, &signed_bytes(login, item, purpose));
        format!("{login}{}", Hash(std::array::from_fn(|at| mac.as_ref()[at])))
    }

    /// The log-in that `text` stands for, if it begins with a key for this item and purpose.
    pub fn check(&self, text: &str, item: Uuid, purpose: Purpose) -> Option<Credential> {
        let login: Hash = text.get(..HALF_CHARS)?.parse().ok()?;
        let mac: Hash = text.get(HALF_CHARS..2 * HALF_CHARS)?.parse().ok()?;
        hmac::verify(&self.0, &signed_bytes(login, item, purpose), &mac.0).ok()?;
        Some(Credential::App(login))
    }
}

fn signed_bytes(login: Hash, item: Uuid, purpose: Purpose) -> Vec<u8> {
    [&login.0[..], item.as_bytes(), &[purpose as u8]].concat()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_key_is_for_one_login_item_purpose_and_cluster() {
        let keys = ItemKeys::with_secret(b"ours");
        let login = Hash([1; 32]);
        let item = Uuid::from_u128(7);
        let key = keys.make(login, item, Purpose::Pictures);
        assert_eq!(keys.check(&key, item, Purpose::Pictures), Some(Credential::App(login)));

        assert_eq!(keys.check(&key, item, Purpose::Media), None);
        assert_eq!(keys.check(&key, Uuid::from_u128(8), Purpose::Pictures), None);
        assert_eq!(ItemKeys::with_secret(b"theirs").check(&key, item, Purpose::Pictures), None);

        let of_other_login = format!("{}{}", Hash([2; 32]), &key[HALF_CHARS..]);
        for wrong in [&of_other_login, &key[..key.len() - 1], &"€".repeat(50), ""] {
            assert_eq!(keys.check(wrong, item, Purpose::Pictures), None, "{wrong}");
        }
    }
}
