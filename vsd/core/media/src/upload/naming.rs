//! Hashes the chunks of a track in batches, on other threads: each for its name, and all in order
//! for the hash of the track.
//!
//! A processor without SHA instructions names many chunks at once in the time of three, so a batch
//! waits until it has enough of them. It waits only briefly, because the next segment may need
//! memory that the batch holds.

use std::{
    sync::Arc,
    task::{Context, Poll, ready},
    time::Duration,
};

use futures::{
    FutureExt,
    future::{BoxFuture, join},
};
use vs_core::{
    error::Failure,
    hash::{Hash, Hasher},
    id::AssetId,
    layout::Scheme,
    manifest::{Track, TrackKind},
};
use vsd_core_cluster::cluster::{
    NodeHost,
    track_builder::{EncodedGroup, GroupData, encode_groups},
    write::encoding_failed,
};

/// How long a batch that is not full waits for the next group.
const LINGER: Duration = Duration::from_millis(300);

/// Groups, each with something that has to be kept until it is stored.
pub(super) type Batch<G, M> = Vec<(G, M)>;

/// The groups of one track between its builder and their writes.
pub(super) struct Namer<'a, N, M> {
    node: &'a N,
    asset: AssetId,
    track: Arc<str>,
    scheme: Scheme,
    /// How many chunks a batch waits for.
    lanes: usize,
    /// The hash of the track so far. A running batch has it meanwhile.
    hasher: Hasher,
    next: Batch<GroupData, M>,
    /// Completes when the next batch has waited long enough.
    linger: Option<BoxFuture<'a, ()>>,
    running: Option<BoxFuture<'a, Option<NamedBatch<M>>>>,
}

struct NamedBatch<M> {
    groups: Batch<EncodedGroup, M>,
    hasher: Hasher,
}

impl<'a, N: NodeHost, M: Send + 'a> Namer<'a, N, M> {
    pub(super) fn new(node: &'a N, asset: AssetId, track: &Track, scheme: Scheme) -> Self {
        let mut hasher = Hasher::default();
        hasher.update(&track.init);

        // Audio is short, and the deriver of the original cannot go on without it.
        let lanes = if track.kind == TrackKind::Audio { 1 } else { node.hash_lanes() };
        let track = track.name.as_str().into();
        Self {
            node,
            asset,
            track,
            scheme,
            lanes,
            hasher,
            next: Vec::new(),
            linger: None,
            running: None,
        }
    }

    /// Adds the track's next group.
    pub(super) fn push(&mut self, group: GroupData, kept: M) {
        self.next.push((group, kept));
        self.linger = None;
    }

    /// Whether the next batch has enough chunks.
    pub(super) fn is_full(&self) -> bool {
        let chunks: usize = self.next.iter().map(|(group, _)| group.data.len()).sum();
        chunks >= self.lanes
    }

    pub(super) fn is_empty(&self) -> bool {
        self.next.is_empty() && self.running.is_none()
    }

    /// The next groups with their names. It is pending while there are none. `has_ended` says that
    /// the track has no further groups.
    pub(super) fn poll_named(
        &mut self,
        context: &mut Context<'_>,
        has_ended: bool,
    ) -> Poll<Result<Batch<EncodedGroup, M>, Failure>> {
        if self.running.is_none() && self.is_due(context, has_ended) {
            self.running = Some(self.start());
        }
        let Some(running) = &mut self.running else { return Poll::Pending };

        let named = ready!(running.poll_unpin(context));
        self.running = None;
        let NamedBatch { groups, hasher } = named.ok_or_else(encoding_failed)?;
        self.hasher = hasher;
        Poll::Ready(Ok(groups))
    }

    /// The hash of the track, once all its groups are named.
    pub(super) fn finish(self) -> Hash {
        self.hasher.finish()
    }

    fn is_due(&mut self, context: &mut Context<'_>, has_ended: bool) -> bool {
        if self.next.is_empty() {
            return false;
        }
        if has_ended || self.is_full() {
            return true;
        }
        let node = self.node;
        self.linger.get_or_insert_with(|| node.sleep(LINGER).boxed()).poll_unpin(context).is_ready()
    }

    /// Takes the next batch, and begins to hash it.
    fn start(&mut self) -> BoxFuture<'a, Option<NamedBatch<M>>> {
        let count = self.batch_length();
        let (groups, kept): (Vec<_>, Vec<_>) = self.next.drain(..count).unzip();
        self.linger = None;

        let chunks: Vec<_> = groups.iter().flat_map(|group| group.data.clone()).collect();
        let mut hasher = std::mem::take(&mut self.hasher);
        let hashing = self.node.run_blocking(move || {
            chunks.iter().for_each(|chunk| hasher.update(chunk));
            hasher
        });

        let Self { asset, scheme, .. } = *self;
        let track = Arc::clone(&self.track);
        let naming = self.node.run_blocking(move || encode_groups(groups, asset, &track, scheme));

        let together = |(hasher, groups): (Option<Hasher>, Option<Vec<EncodedGroup>>)| {
            Some(NamedBatch { groups: groups?.into_iter().zip(kept).collect(), hasher: hasher? })
        };
        join(hashing, naming).map(together).boxed()
    }

    /// How many groups the next batch takes. Replicated chunks that would not find a lane are left
    /// for the batch after it.
    fn batch_length(&self) -> usize {
        if self.lanes == 1 || self.scheme.is_erasure_coded() {
            self.next.len()
        } else {
            self.next.len().min(self.lanes)
        }
    }
}
