//! The settings of a bucket as an admin has entered them. They are tried before they are sealed.

use tokio::task::block_in_place;
use uuid::Uuid;
use vs_client::{
    outbound::tls::check_authorities,
    s3::{
        bucket::{Bucket, SHORT_RETRY_TIMEOUT, retry},
        credentials::Credentials,
    },
};
use vs_core::{
    bucket::{BucketSpec, DEFAULT_REGION},
    cipher::StorageKey,
    error::{ErrorCode, Failure},
    hash::Hash,
};
use vs_wire::v1;
use vsd_base::opaque_debug;
use vsd_core_cluster::tier::marker::probe;
use vsd_core_state::meta::table::tiers::{BucketAccess, SealedKey};
use vsd_meta::Meta;

use super::service::TierService;

/// A bucket that can be tried, with the secrets that are not sealed yet.
pub struct BucketInput {
    pub bucket: Bucket,
    /// How the bucket is reached. It has only the secrets that were stored before.
    pub access: BucketAccess,
    credentials: Option<Credentials>,
    key: Option<[u8; 32]>,
}

opaque_debug!(BucketInput);

impl TierService {
    pub async fn input_for_new_bucket(
        &self,
        settings: v1::BucketSettings,
    ) -> Result<BucketInput, Failure> {
        let state = self.meta.read().await?;
        let nodes = self.meta.node_infos(&state.view())?;
        if nodes.iter().any(v1::NodeInfo::encrypts_at_rest)
            && settings.key.is_empty()
            && !settings.may_be_plain
        {
            return Err(Failure::new(
                ErrorCode::Invalid,
                "the nodes use encryption at rest, but the bucket would not be encrypted",
            )
            .hint("add `--key-file FILE`, or `--no-encrypt`"));
        }

        let spec = BucketSpec {
            place: settings.place.parse()?,
            region: DEFAULT_REGION.to_owned(),
            ..BucketSpec::default()
        };
        self.input_for_changes(BucketAccess { spec, ..BucketAccess::default() }, settings).await
    }

    pub(crate) async fn input_for_changes(
        &self,
        mut access: BucketAccess,
        settings: v1::BucketSettings,
    ) -> Result<BucketInput, Failure> {
        let key = key_of(&settings)?;
        let old = access.spec;
        access.spec = BucketSpec {
            place: old.place,
            url: settings.url.map_or(old.url, |url| url.trim_end_matches('/').to_owned()),
            region: settings.region.unwrap_or(old.region),
            authorities_pem: settings.authorities_pem.unwrap_or(old.authorities_pem),
            asks_server_to_encrypt: settings
                .asks_server_to_encrypt
                .unwrap_or(old.asks_server_to_encrypt),
        };
        check_authorities(&access.spec.authorities_pem)?;

        let credentials =
            settings.credentials.map(|v1::BucketCredentials { key_id, secret, token }| {
                Credentials { key_id, secret, token }
            });
        let in_effect = match &credentials {
            Some(input) => input.clone(),
            None => self.host.buckets.credentials(&access).await?,
        };

        let bucket = block_in_place(|| Bucket::new(&access.spec, in_effect))?;
        Ok(BucketInput { bucket, access, credentials, key })
    }
}

impl BucketInput {
    pub fn key_id(&self) -> Option<String> {
        self.key.map(|key| StorageKey::new(&key).id().to_string())
    }

    pub async fn probe(&self) -> Result<(), Failure> {
        let name = Uuid::new_v4().to_string();
        Ok(retry(SHORT_RETRY_TIMEOUT, || probe(&self.bucket, &name, 0)).await?)
    }

    pub async fn seal(&self, meta: &Meta) -> Result<BucketAccess, Failure> {
        let mut access = self.access.clone();
        if let Some(credentials) = &self.credentials {
            access.credentials =
                Some(meta.seal(&serde_json::json!(credentials).to_string()).await?);
        }
        if let Some(key) = self.key {
            access.key = Some(seal_key(meta, key).await?);
        }
        Ok(access)
    }
}

/// Returns the key that the nodes are to encrypt with, if there is one.
pub fn key_of(settings: &v1::BucketSettings) -> Result<Option<[u8; 32]>, Failure> {
    let key = (!settings.key.is_empty()).then(|| settings.key.as_slice().try_into()).transpose();
    key.map_err(|_| Failure::new(ErrorCode::Invalid, "invalid key: expected 32 bytes"))
}

pub async fn seal_key(meta: &Meta, key: [u8; 32]) -> Result<SealedKey, Failure> {
    let id = StorageKey::new(&key).id().to_string();
    Ok(SealedKey { id, secret: meta.seal(&Hash(key).to_string()).await? })
}
