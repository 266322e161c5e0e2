//! One tier as a node uses it: each request is retried, and all that is read is verified.
#![allow(clippy::missing_errors_doc, reason = "each fails as its last request has")]

use std::{collections::BTreeMap, time::Duration};

use bytes::Bytes;
use futures::{FutureExt, future::try_join_all};
use memmap2::MmapOptions;
use vs_core::{
    bucket::{RequestRetries, StoreError},
    cipher::StorageKey,
    error::{ErrorCode, Failure},
    id::TierId,
    manifest::ChunkRef,
    tier::{MARKER_KEY, Object, ObjectKey},
};
use vsd_core_state::meta::{
    TierCommand,
    table::{
        Reason, Rejection,
        tiers::{TierError, TierRecord},
    },
};

use super::marker::{self, Marker};
use crate::cluster::io::{MetaState, NodeHost, OpenTier};

/// How long a request is retried while a player waits for it.
pub const SHORT_RETRY_TIMEOUT: Duration = Duration::from_secs(4);
const DELETES_AT_ONCE: usize = 8;
const MAPPED_BYTES_MIN: usize = 128 << 10;

#[derive(Debug)]
pub struct TierClient<'a, H> {
    pub host: &'a H,
    /// As it was when it was opened.
    pub tier: TierRecord,
    open: OpenTier,
    retry_timeout: Duration,
}

impl<'a, H: NodeHost> TierClient<'a, H> {
    pub async fn open(host: &'a H, id: TierId, retry_timeout: Duration) -> Result<Self, Failure> {
        let tier =
            host.local_state().view().tier(id)?.ok_or(Rejection::from(Reason::TierRemoved))?;
        Self::for_record(host, tier, retry_timeout).await
    }

    pub async fn for_record(
        host: &'a H,
        tier: TierRecord,
        retry_timeout: Duration,
    ) -> Result<Self, Failure> {
        let open = host.open_tier(&tier).await?;
        Ok(Self { host, tier, open, retry_timeout })
    }

    /// One chunk of an object, which must have it.
    pub async fn read_chunk(&self, object: &Object, chunk: ChunkRef) -> Result<Bytes, StoreError> {
        let found = object.ranges(self.tier.is_encrypted()).find(|(listed, _)| *listed == chunk);
        let (_, range) = found.ok_or(StoreError::Missing)?;
        // Some stores answer a range that is the whole object as if none was asked for.
        let range = (object.chunks.len() > 1).then_some(range);

        self.retry(|| async {
            let stored = self.open.store.get(&object.key.to_string(), range.clone()).await?;
            self.compute(object, move |object, key| object.unpack(chunk, stored, key)).await?
        })
        .await
    }

    pub async fn read_object(&self, object: &Object) -> Result<Vec<Bytes>, StoreError> {
        self.retry(|| async {
            let stored = self.open.store.get(&object.key.to_string(), None).await?;
            self.compute(object, |object, key| object.unpack_all(stored, key)).await?
        })
        .await
    }

    /// A chunk as its object will have it.
    pub async fn pack(
        &self,
        object: &Object,
        chunk: ChunkRef,
        plain: Bytes,
    ) -> Result<Bytes, StoreError> {
        self.compute(object, move |object, key| off_heap(object.pack(chunk, plain, key))).await
    }

    /// Writes an object of packed chunks, reads it back, and hashes them (DUR-2).
    pub(crate) async fn write_object(
        &self,
        object: &Object,
        pieces: Vec<Bytes>,
    ) -> Result<(), StoreError> {
        let key = object.key.to_string();
        self.retry(|| self.open.store.put(&key, pieces.clone())).await?;
        drop(pieces);
        self.read_object(object).await.map(drop)
    }

    /// The sizes of our objects whose keys begin with `start`.
    pub async fn list(&self, start: &str) -> Result<BTreeMap<ObjectKey, u64>, StoreError> {
        let mut sizes = BTreeMap::new();
        let mut token = None;
        loop {
            let page = self.retry(|| self.open.store.list(start, token.clone())).await?;
            sizes.extend(
                page.objects.iter().filter_map(|it| Some((ObjectKey::parse(&it.key)?, it.bytes))),
            );
            token = page.next_token;
            if token.is_none() {
                return Ok(sizes);
            }
        }
    }

    /// Deletes objects, if the prefix is still this library's.
    pub async fn delete(&self, keys: &[impl ToString + Sync]) -> Result<(), Failure> {
        self.check_claim().await?;
        for some in keys.chunks(DELETES_AT_ONCE) {
            let some: Vec<_> = some.iter().map(ToString::to_string).collect();
            try_join_all(some.iter().map(|key| self.retry(|| self.open.store.delete(key)).boxed()))
                .await?;
        }
        Ok(())
    }

    /// Returns the claim, if the marker in the bucket has it.
    pub async fn check_claim(&self) -> Result<u64, Failure> {
        let not_ours = |why: &str| {
            Failure::new(
                ErrorCode::Conflict,
                format!("this library does not own {}", self.tier.access.spec.place),
            )
            .because(why)
            .hint(format!("if no other library uses it, run `vsctl tier claim {}`", self.tier.name))
        };
        let cluster = self.host.local_state().view().cluster()?;
        let (Some(cluster), Some(claim)) = (cluster, self.tier.claim) else {
            return Err(not_ours("its metadata was recovered"));
        };

        let own = Some(Marker::new(cluster.id, claim));
        let read = self.retry(|| async {
            let found = Marker::decode(&self.open.store.get(MARKER_KEY, None).await?);
            if found == own { Ok(claim) } else { Err(StoreError::Changed) }
        });
        read.await.map_err(|error| match error {
            StoreError::Missing => not_ours("its marker is missing"),
            StoreError::Changed => not_ours("another library has claimed it"),
            error => error.into(),
        })?;

        self.host.check_tier_history(&self.tier).boxed().await?;
        Ok(claim)
    }

    pub async fn probe(&self, name: &str) -> Result<(), StoreError> {
        let bytes = self.tier.trouble.as_ref().map_or(0, |trouble| trouble.refused_bytes);
        self.probe_with(name, bytes as usize).await
    }

    /// Writes, reads and deletes an object of at least so many bytes.
    pub(super) async fn probe_with(&self, name: &str, bytes: usize) -> Result<(), StoreError> {
        self.retry(|| marker::probe(&*self.open.store, name, bytes)).await
    }

    /// Tells `vsctl status` what a move waits for, and keeps further moves from starting.
    pub(crate) async fn report_tier_error(&self, error: impl Into<Failure>) -> Failure {
        let failure = error.into();
        set_tier_error(self.host, self.tier.id, Some(TierError::unusable(&failure))).await;
        failure
    }

    /// Reports a refused write to `vsctl status`, and keeps further moves from starting. Records
    /// the object's size, because a nearly full store would still accept a small probe.
    pub(crate) async fn report_refusal(&self, object: &Object, error: StoreError) -> Failure {
        let failure = error.into();
        let refused_bytes =
            object.bytes(self.tier.is_encrypted()).try_into().expect("it is at most 33 MiB");
        let trouble = TierError { refused_bytes, ..TierError::read_only(&failure) };
        set_tier_error(self.host, self.tier.id, Some(trouble)).await;
        failure
    }

    pub(crate) async fn retry<T, F: Future<Output = Result<T, StoreError>>>(
        &self,
        attempt: impl Fn() -> F,
    ) -> Result<T, StoreError> {
        let began = self.host.now();
        let mut backoff = RequestRetries::new(self.retry_timeout);
        loop {
            let error = match attempt().await {
                Ok(done) => return Ok(done),
                Err(error) => error,
            };

            let elapsed = self.host.now().saturating_sub(began);
            let pause = backoff.pause_after(error.clone(), elapsed)?;
            if elapsed > SHORT_RETRY_TIMEOUT && matches!(error, StoreError::Transient(_)) {
                self.report_tier_error(error).boxed().await;
            }
            self.host.sleep(pause).await;
        }
    }

    /// Hashing and encrypting take too long for the task that repair runs in.
    async fn compute<T: Send + 'static>(
        &self,
        object: &Object,
        work: impl FnOnce(&Object, Option<&StorageKey>) -> T + Send + 'static,
    ) -> Result<T, StoreError> {
        let object = object.clone();
        let key = self.open.key.clone();
        let done = self.host.run_blocking(move || work(&object, key.as_ref())).await;
        done.ok_or_else(|| {
            StoreError::Lasting(Failure::new(ErrorCode::Internal, "the node is stopping"))
        })
    }
}

/// The allocator would keep the chunks of a sent object resident while that is read back, which
/// doubles the memory of a move. A mapping is returned at once.
fn off_heap(piece: Bytes) -> Bytes {
    if piece.len() >= MAPPED_BYTES_MIN
        && let Ok(mut mapped) = MmapOptions::new().len(piece.len()).populate().map_anon()
    {
        mapped.copy_from_slice(&piece);
        return Bytes::from_owner(mapped);
    }
    piece
}

/// Records it if this node leads, and it is news. One that is not recorded is found again.
pub(super) async fn set_tier_error(
    host: &impl NodeHost,
    tier: TierId,
    mut trouble: Option<TierError>,
) {
    let Some(term) = host.leader_term() else { return };
    let Ok(Some(known)) = host.local_state().view().tier(tier) else { return };

    if let Some((new, old)) = trouble.as_mut().zip(known.trouble.as_ref()) {
        new.refused_bytes = new.refused_bytes.max(old.refused_bytes);
    }
    if known.trouble != trouble {
        drop(host.propose(TierCommand::Trouble { tier, trouble, term }.into()).await);
    }
}
