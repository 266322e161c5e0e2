//! This node's connections to the stores of tiers, and what it has asked of them.

use std::{
    collections::{BTreeMap, BTreeSet},
    ops::Range,
    sync::{Arc, Mutex},
};

use bytes::Bytes;
use futures::FutureExt;
use tokio::task::block_in_place;
use vs_client::s3::{bucket::Bucket, credentials::Credentials};
use vs_core::{
    bucket::{ObjectPage, Store, StoreFuture},
    cipher::StorageKey,
    error::{ErrorCode, Failure},
    hash::Hash,
    id::TierId,
    sync::lock,
};
use vsd_base::{boxed, metrics::Metrics};
use vsd_core_cluster::cluster::io::OpenTier;
use vsd_core_state::meta::{
    View,
    table::{
        Reason, Rejection,
        tiers::{BucketAccess, SealedKey, TierRecord},
    },
};
use vsd_meta::Meta;

#[derive(Debug)]
pub struct Buckets {
    meta: Meta,
    /// Each with the settings that it was opened with.
    open: Mutex<BTreeMap<TierId, (BucketAccess, OpenTier)>>,
    traffic: Arc<Mutex<Traffic>>,
    /// The tiers that a sole voter had at its start, until they were checked for a rollback.
    pub(super) unchecked_tiers: tokio::sync::Mutex<BTreeSet<TierId>>,
}

#[derive(Clone, Copy, Debug, Default)]
struct Traffic {
    gets: u64,
    puts: u64,
    deletes: u64,
    lists: u64,
    failures: u64,
    read_bytes: u64,
    written_bytes: u64,
}

impl Buckets {
    pub fn new(meta: Meta) -> Self {
        // Tiers that cannot be read here cannot be written to either.
        let tiers = meta.local().view().tiers().unwrap_or_default();
        let unchecked = if meta.is_only_voter() {
            tiers.iter().map(|tier| tier.id).collect()
        } else {
            Default::default()
        };
        let unchecked_tiers = tokio::sync::Mutex::new(unchecked);
        Self { meta, unchecked_tiers, open: Mutex::default(), traffic: Arc::default() }
    }

    pub(super) async fn open_tier(&self, tier: &TierRecord) -> Result<OpenTier, Failure> {
        if let Some((_, open)) =
            lock(&self.open).get(&tier.id).filter(|(access, _)| *access == tier.access)
        {
            return Ok(open.clone());
        }

        let enter = |flag| format!("vsctl tier set {} {flag} FILE", tier.name);
        let credentials = self
            .credentials(&tier.access)
            .await
            .map_err(|failure| failure.hint(enter("--credentials-file")))?;
        let key =
            self.key(&tier.access).await.map_err(|failure| failure.hint(enter("--key-file")))?;

        let bucket = block_in_place(|| Bucket::new(&tier.access.spec, credentials))?;
        let open = OpenTier {
            store: Arc::new(CountedStore { bucket, traffic: self.traffic.clone() }),
            key: key.map(|Hash(secret)| StorageKey::new(&secret)),
        };
        lock(&self.open).insert(tier.id, (tier.access.clone(), open.clone()));
        Ok(open)
    }

    #[boxed]
    pub async fn credentials(&self, access: &BucketAccess) -> Result<Credentials, Failure> {
        match &access.credentials {
            Some(sealed) => {
                serde_json::from_str(&self.meta.unseal(sealed).await?).map_err(|_| unreadable())
            }
            None => Credentials::from_environment(&format!("vsd on {}", self.meta.node())),
        }
    }

    #[boxed]
    pub async fn key(&self, access: &BucketAccess) -> Result<Option<Hash>, Failure> {
        let Some(key) = &access.key else { return Ok(None) };
        self.unseal_key(key).await.map(Some)
    }

    pub(crate) async fn unseal_key(&self, key: &SealedKey) -> Result<Hash, Failure> {
        self.meta.unseal(&key.secret).await?.parse().map_err(|_| unreadable())
    }

    pub fn metrics(&self, to: &mut Metrics) {
        let traffic = *lock(&self.traffic);
        let requests = [
            ("get", traffic.gets),
            ("put", traffic.puts),
            ("delete", traffic.deletes),
            ("list", traffic.lists),
        ];
        to.by("kind", "tier_requests_total", "Requests from this node to tiers.", requests);
        to.total("tier_failed_requests_total", "Failed requests to tiers.", traffic.failures);
        to.total(
            "tier_read_bytes_total",
            "Bytes that this node has read from tiers.",
            traffic.read_bytes,
        );
        to.total(
            "tier_written_bytes_total",
            "Bytes that this node has written to tiers.",
            traffic.written_bytes,
        );
    }
}

pub fn find_tier(view: &View<'_>, name: &str) -> Result<TierRecord, Failure> {
    let found = view.tiers()?.into_iter().find(|tier| tier.name == name);
    found.ok_or_else(|| Rejection::from(Reason::NoTier { name: name.to_owned() }).into())
}

fn unreadable() -> Failure {
    Failure::new(ErrorCode::Config, "a stored secret is not valid")
}

#[derive(Debug)]
struct CountedStore {
    bucket: Bucket,
    traffic: Arc<Mutex<Traffic>>,
}

impl CountedStore {
    /// `count` gets the response, unless the request has failed.
    fn counted<'a, T: 'a>(
        &'a self,
        request: StoreFuture<'a, T>,
        count: impl FnOnce(&mut Traffic, Option<&T>) + Send + 'a,
    ) -> StoreFuture<'a, T> {
        Box::pin(request.inspect(|answer| {
            let mut traffic = lock(&self.traffic);
            traffic.failures += u64::from(answer.is_err());
            count(&mut traffic, answer.as_ref().ok());
        }))
    }
}

impl Store for CountedStore {
    fn get<'a>(&'a self, key: &'a str, range: Option<Range<u64>>) -> StoreFuture<'a, Bytes> {
        self.counted(self.bucket.get(key, range), |traffic, bytes| {
            traffic.gets += 1;
            traffic.read_bytes += bytes.map_or(0, Bytes::len) as u64;
        })
    }

    fn put<'a>(&'a self, key: &'a str, pieces: Vec<Bytes>) -> StoreFuture<'a, ()> {
        let bytes: usize = pieces.iter().map(Bytes::len).sum();
        self.counted(self.bucket.put(key, pieces), move |traffic, done| {
            traffic.puts += 1;
            traffic.written_bytes += done.map_or(0, |()| bytes as u64);
        })
    }

    fn delete<'a>(&'a self, key: &'a str) -> StoreFuture<'a, ()> {
        self.counted(self.bucket.delete(key), |traffic, _| traffic.deletes += 1)
    }

    fn list<'a>(&'a self, start: &'a str, token: Option<String>) -> StoreFuture<'a, ObjectPage> {
        self.counted(self.bucket.list(start, token), |traffic, _| traffic.lists += 1)
    }
}
