//! The store of a tier. Until the faults end, it goes away, refuses requests, carries out others long
//! after they have timed out, sends objects slowly, and changes bytes on their way. It never loses an
//! object.

use std::{collections::BTreeMap, ops::Range, sync::Arc, time::Duration};

use bytes::Bytes;
use vs_core::{
    bucket::{ListedObject, ObjectPage, Store, StoreError, StoreFuture},
    cipher::StorageKey,
    error::{ErrorCode, Failure},
    id::TierId,
    sync::lock,
    tier::{MARKER_KEY, ObjectKey},
};
use vsd_core_cluster::{
    cluster::{MetaState, io::OpenTier},
    tier::marker::Marker,
};
use vsd_core_state::meta::{
    TierCommand,
    table::{
        sealed::Sealed,
        tiers::{BucketAccess, SealedKey},
    },
};

use crate::{client::Client, invariant::tier1, random::Stream, world::World};

pub(crate) const TIER: TierId = TierId(1);
const CLAIM: u64 = 7;
const PAGE_OBJECTS: usize = 3;
const REFUSED_PERMILLE: u64 = 100;
const LATE_PERMILLE: u64 = 50;
const FLIPPED_PERMILLE: u64 = 50;
const OUTAGE_PERMILLE: u64 = 3;
const SLOW_PERMILLE: u64 = 200;
const LATENCY_MAX: Duration = Duration::from_millis(400);
const LATE_MAX: Duration = Duration::from_secs(60);
const OUTAGE_MAX: Duration = Duration::from_secs(40);
const SLOW_MAX: Duration = Duration::from_secs(20);

#[derive(Debug)]
pub(crate) struct Bucket {
    pub(crate) objects: BTreeMap<String, StoredObject>,
    rng: Stream,
    away_until: Duration,
}

#[derive(Debug)]
pub(crate) struct StoredObject {
    pub(crate) bytes: Bytes,
    /// Whether the object arrived after its version had ended. Only the daily listing finds such garbage.
    pub(crate) is_late: bool,
}

impl Bucket {
    pub(crate) fn new(seed: u64) -> Self {
        Self {
            objects: BTreeMap::new(),
            rng: Stream::of(seed, "bucket"),
            away_until: Duration::ZERO,
        }
    }
}

impl World {
    pub(crate) fn open_tier(self: &Arc<Self>) -> OpenTier {
        OpenTier { store: Arc::new(SimStore(self.clone())), key: self.tier_key() }
    }

    /// The tier of every other seed is encrypted.
    pub(crate) fn tier_key(&self) -> Option<StorageKey> {
        self.seed().is_multiple_of(2).then(|| StorageKey::new(&[7; 32]))
    }
}

impl Client {
    /// The log refuses it if the tier is there already.
    pub(crate) async fn add_tier(&self) {
        let Ok(Some(cluster)) = self.world.log.truth().snapshot().view().cluster() else { return };
        let marker =
            StoredObject { bytes: Marker::new(cluster.id, CLAIM).encode(), is_late: false };
        lock(&self.world.bucket).objects.insert(MARKER_KEY.to_owned(), marker);

        let secret = Sealed { key_id: [0; 8], salt: [0; 16], ciphertext: Vec::new(), tag: [0; 16] };
        let key = self.world.tier_key().map(|key| SealedKey { id: key.id().to_string(), secret });
        let access = BucketAccess { key, ..BucketAccess::default() };
        self.order(
            TierCommand::Add { name: "cold".to_owned(), access, claim: CLAIM, is_default: true }
                .into(),
        )
        .await;
    }
}

#[derive(Debug)]
struct SimStore(Arc<World>);

impl SimStore {
    fn has_faults(&self) -> bool {
        self.0.kernel.now() < self.0.shape().length
    }

    fn happens(&self, permille: u64) -> bool {
        self.has_faults() && lock(&self.0.bucket).rng.permille(permille)
    }

    fn some_time(&self, max: Duration) -> Duration {
        lock(&self.0.bucket).rng.duration(Duration::from_millis(1), max)
    }

    async fn reach(&self) -> Result<(), StoreError> {
        self.0.kernel.sleep(self.some_time(LATENCY_MAX)).await;
        let now = self.0.kernel.now();
        if self.happens(OUTAGE_PERMILLE) {
            let until = now + self.some_time(OUTAGE_MAX);
            lock(&self.0.bucket).away_until = until;
        }

        let is_away = self.has_faults() && now < lock(&self.0.bucket).away_until;
        if is_away || self.happens(REFUSED_PERMILLE) { Err(no_answer()) } else { Ok(()) }
    }

    /// Reading a whole object can outlast several rounds of garbage collection, as it does on a slow
    /// line. A move reads back what it has written, so those rounds meet the objects of a pending version.
    async fn transfer(&self, key: &str) {
        if ObjectKey::parse(key).is_some() && self.happens(SLOW_PERMILLE) {
            self.0.kernel.sleep(self.some_time(SLOW_MAX)).await;
        }
    }

    fn carried(&self, bytes: Bytes) -> Bytes {
        if bytes.is_empty() || !self.happens(FLIPPED_PERMILLE) {
            return bytes;
        }
        let mut changed = bytes.to_vec();
        changed[lock(&self.0.bucket).rng.below(bytes.len())] ^= 1;
        changed.into()
    }

    /// Stores an object, or with `None` deletes it.
    async fn change(&self, key: &str, bytes: Option<Bytes>) -> Result<(), StoreError> {
        self.reach().await?;
        let world = self.0.clone();
        let key = key.to_owned();
        if self.happens(LATE_PERMILLE) {
            self.0.kernel.after(self.some_time(LATE_MAX), move || take_effect(&world, key, bytes));
            return Err(no_answer());
        }
        take_effect(&world, key, bytes.map(|bytes| self.carried(bytes)));
        Ok(())
    }
}

fn take_effect(world: &World, key: String, bytes: Option<Bytes>) {
    let is_needed = tier1::is_needed(&world.log.truth(), &key);
    let mut bucket = lock(&world.bucket);
    match bytes {
        Some(bytes) => {
            drop(bucket.objects.insert(key, StoredObject { bytes, is_late: !is_needed }))
        }
        None if is_needed => world.violated("TIER-1", format!("{key} is deleted, and is needed")),
        None => drop(bucket.objects.remove(&key)),
    }
}

fn no_answer() -> StoreError {
    StoreError::Transient(Failure::new(ErrorCode::OtherServer, "the store does not answer"))
}

impl Store for SimStore {
    fn get<'a>(&'a self, key: &'a str, range: Option<Range<u64>>) -> StoreFuture<'a, Bytes> {
        Box::pin(async move {
            self.reach().await?;
            if range.is_none() {
                self.transfer(key).await;
            }

            let all =
                lock(&self.0.bucket).objects.get(key).ok_or(StoreError::Missing)?.bytes.clone();
            let offset = |at: u64| usize::try_from(at).unwrap_or(usize::MAX).min(all.len());
            let range = range.unwrap_or(0..u64::MAX);
            Ok(self.carried(all.slice(offset(range.start)..offset(range.end))))
        })
    }

    fn put<'a>(&'a self, key: &'a str, pieces: Vec<Bytes>) -> StoreFuture<'a, ()> {
        Box::pin(self.change(key, Some(pieces.concat().into())))
    }

    fn delete<'a>(&'a self, key: &'a str) -> StoreFuture<'a, ()> {
        Box::pin(self.change(key, None))
    }

    fn list<'a>(&'a self, start: &'a str, token: Option<String>) -> StoreFuture<'a, ObjectPage> {
        Box::pin(async move {
            self.reach().await?;
            let bucket = lock(&self.0.bucket);
            let left = bucket
                .objects
                .iter()
                .filter(|(key, _)| key.starts_with(start) && Some(*key) > token.as_ref());
            let objects: Vec<_> = left
                .take(PAGE_OBJECTS)
                .map(|(key, object)| ListedObject {
                    key: key.clone(),
                    bytes: object.bytes.len() as u64,
                })
                .collect();
            Ok(ObjectPage {
                next_token: objects.get(PAGE_OBJECTS - 1).map(|last| last.key.clone()),
                objects,
            })
        })
    }
}
