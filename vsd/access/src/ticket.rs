//! Values that a client keeps for the cluster. The client can read a ticket but cannot change it, and
//! any node takes it back.

use base64::{Engine, prelude::BASE64_URL_SAFE_NO_PAD};
use ring::hmac;
use serde::{Serialize, de::DeserializeOwned};
use vs_core::{codec, error::Failure};
use vsd_meta::Meta;

const TAG_BYTES: usize = 32;

pub(crate) trait Ticket: Serialize + DeserializeOwned {
    /// Each kind has a key of its own, so that it cannot pass for another.
    const PURPOSE: &str;

    fn write(&self, meta: &Meta) -> Result<String, Failure> {
        let value = codec::encode(self);
        let tag = hmac::sign(&key(meta, Self::PURPOSE)?, &value);
        Ok(BASE64_URL_SAFE_NO_PAD.encode([tag.as_ref(), &value].concat()))
    }

    /// `None` unless this cluster has written the text.
    fn read(meta: &Meta, text: &str) -> Option<Self> {
        let bytes = BASE64_URL_SAFE_NO_PAD.decode(text).ok()?;
        let (tag, value) = bytes.split_at_checked(TAG_BYTES)?;
        hmac::verify(&key(meta, Self::PURPOSE).ok()?, value, tag).ok()?;
        codec::decode(value).ok()
    }
}

fn key(meta: &Meta, purpose: &str) -> Result<hmac::Key, Failure> {
    Ok(hmac::Key::new(hmac::HMAC_SHA256, meta.tls().cluster_secret(purpose)?.as_ref()))
}
