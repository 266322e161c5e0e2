//! The object that says which library a prefix belongs to, and the probe of a store.

use bytes::Bytes;
use serde::{Deserialize, Serialize};
use vs_core::{
    bucket::{Store, StoreError, put_checked},
    id::ClusterId,
};

const FORMAT: u32 = 1;
const PROBE: &[u8] = b"V-Stack checks this store, and deletes this object at once.\n";

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Marker {
    format: u32,
    pub library: ClusterId,
    /// The library's claim, formatted as in object keys.
    claim: String,
}

impl Marker {
    #[must_use]
    pub fn new(library: ClusterId, claim: u64) -> Self {
        Self { format: FORMAT, library, claim: format!("{claim:016x}") }
    }

    #[must_use]
    pub fn decode(bytes: &[u8]) -> Option<Self> {
        serde_json::from_slice(bytes).ok()
    }

    #[must_use]
    pub fn encode(&self) -> Bytes {
        format!("{}\n", serde_json::json!(self)).into()
    }
}

/// Does once all that a tier needs of its store. Those who probe at the same time need different
/// `names`.
///
/// # Errors
/// Returns the error of the first step that fails.
pub async fn probe(store: &dyn Store, name: &str, bytes_min: usize) -> Result<(), StoreError> {
    // The listing comes first, since some stores would create a mistyped bucket for a write.
    let key = format!("v-stack-probe-{name}");
    store.list(&key, None).await?;

    put_checked(store, &key, PROBE.repeat(bytes_min / PROBE.len() + 1).into()).await?;
    if store.get(&key, Some(1..4)).await? != PROBE[1..4] {
        return Err(StoreError::Changed);
    }
    store.delete(&key).await
}
