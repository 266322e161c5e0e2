//! Writes one new track of a finished asset, and commits it.

use std::{
    pin::pin,
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering::Relaxed},
    },
    time::Duration,
};

use bytes::Bytes;
use futures::{
    StreamExt, TryStreamExt,
    future::select,
    stream::{self, BoxStream},
};
use vs_core::{
    error::{ErrorCode, Failure},
    id::{AssetId, JobId, VideoId},
    manifest::Track,
    media::details::TrackFlag,
};
use vsd_core_cluster::cluster::{
    MetaState, NodeHost, Unavailable,
    write::{with_retries, writable_scheme},
};
use vsd_core_state::meta::{
    Command, View,
    table::{AssetRecord, Response},
};

use crate::{
    packaging::presentation::Presentation,
    upload::{
        host::{TrackHost, UploadEvent},
        sidecar::{Sidecar, sidecar_tracks},
        stored_part::read_track,
        writer::{ChunkedSegment, ReplicaCheck, TrackWriter, WriteTarget},
    },
};

/// How often the lease is renewed. A writer learns of a pause by this, too.
const RENEW_INTERVAL: Duration = Duration::from_secs(1);

/// A node that writes one track at a time, and so needs no memory budget.
pub(crate) struct OneTrack<'a, N>(pub(crate) &'a N);

impl<N: NodeHost> TrackHost for OneTrack<'_, N> {
    type Node = N;
    type MemoryPermit = ();

    fn node(&self) -> &N {
        self.0
    }

    async fn reserve_memory(&self, _: usize) {}

    fn on_event(&self, _: UploadEvent<'_>) {}
}

/// A pending version that this node holds.
pub(crate) struct NewTrack<'a, N: NodeHost> {
    pub(crate) asset: AssetRecord,
    pub(crate) writer: TrackWriter<'a, OneTrack<'a, N>>,
    /// The progress of the job: the bytes of its sources that are read, and all of them.
    pub(crate) bytes_done: Arc<AtomicU64>,
    pub(crate) bytes_total: AtomicU64,
    /// The video that somebody adds the track to. Without one, all videos of the asset get it.
    video: Option<VideoId>,
}

impl<'a, N: NodeHost> NewTrack<'a, N> {
    /// Opens a pending version of the asset, under a lease for this node.
    pub(crate) async fn begin(
        host: &'a OneTrack<'a, N>,
        id: AssetId,
        job: Option<JobId>,
    ) -> Result<Self, Failure> {
        let node = host.node();
        let begun = node
            .propose(Command::TrackBegin { asset: id, node: node.node_id(), job })
            .await?
            .into_result()?;
        let gone = || Failure::new(ErrorCode::Conflict, "the video was modified concurrently");
        let Response::Pending { version, ballot, scheme, epoch, .. } = begun else {
            return Err(gone());
        };

        // Chunks are sent with this node's log index, and garbage collection needs that to be at
        // least the index of the version. The linearizable read makes this node catch up.
        let state = node.linearizable_state().await?;
        let asset = state.view().asset(id).map_err(Unavailable::from)?.ok_or_else(gone)?;
        let layout = state.view().layout(epoch).map_err(Unavailable::from)?.ok_or_else(gone)?;

        let scheme = writable_scheme(node, &state.view(), scheme, &layout)?;
        let target = WriteTarget { asset: id, version, ballot, scheme, layout };
        let writer = TrackWriter::new(host, target, ReplicaCheck::Sha256);
        Ok(Self { asset, writer, bytes_done: Arc::default(), bytes_total: 0.into(), video: None })
    }

    /// The tracks that the new one can be made of.
    pub(crate) fn presentation(&self) -> Result<Presentation, Failure> {
        let state = self.writer.host.0.local_state();
        let loaded = Presentation::load(&state.view(), &self.asset).map_err(Unavailable::from)?;
        loaded.ok_or_else(|| Failure::new(ErrorCode::Busy, "the video is not indexed yet"))
    }

    /// Reads the chunks of a stored track in their order, and counts them as the progress of the job.
    pub(crate) fn read_source<'b>(
        &'b self,
        track: &'b Track,
    ) -> BoxStream<'b, Result<Bytes, Failure>> {
        self.bytes_total.store(track.bytes, Relaxed);

        let count = |chunk: &Bytes| {
            self.bytes_done.fetch_add(chunk.len() as u64, Relaxed);
        };
        read_track(self.writer.host.0, &self.asset, track).inspect_ok(count).boxed()
    }

    /// Keeps the lease while the track is written, and commits it. Fails with `Fenced` once the
    /// version is dropped.
    pub(crate) async fn commit(
        &self,
        writing: impl Future<Output = Result<Track, Failure>>,
    ) -> Result<(), Failure> {
        let track = Box::new(self.while_leased(writing).await?);
        let asset = self.writer.target.asset;
        let version = self.writer.target.version;
        self.propose(Command::TrackCommit { asset, version, track, video: self.video }).await
    }

    /// Keeps the lease until `work` is done. Fails with `Fenced` once the version is dropped.
    pub(crate) async fn while_leased<T>(
        &self,
        work: impl Future<Output = Result<T, Failure>>,
    ) -> Result<T, Failure> {
        select(pin!(work), pin!(self.renew_until_fenced())).await.factor_first().0
    }

    /// Renews the lease and reports the progress. It ends only with an error; the type of its
    /// result is that of the writing, which it races against.
    async fn renew_until_fenced<T>(&self) -> Result<T, Failure> {
        let node = self.writer.host.node();
        loop {
            let bytes_total = self.bytes_total.load(Relaxed);
            let renew = Command::TrackRenew {
                asset: self.writer.target.asset,
                version: self.writer.target.version,
                bytes_done: self.bytes_done.load(Relaxed).min(bytes_total),
                bytes_total,
            };
            // Other errors do no harm: without a quorum cluster time stands still, so the lease
            // lasts.
            if let Ok(Response::Rejected(why)) = node.propose(renew).await {
                return Err(Failure::new(ErrorCode::Fenced, why.to_string()));
            }
            node.sleep(RENEW_INTERVAL).await;
        }
    }

    /// Drops the pending version. With a failure, the job ends too.
    pub(crate) async fn abort(&self, failure: Option<String>) {
        let abort = Command::TrackAbort {
            asset: self.writer.target.asset,
            version: self.writer.target.version,
            failure,
        };
        // If this fails, the version is dropped when its lease expires.
        let _ = self.propose(abort).await;
    }

    /// Proposes a command, with retries. A rejection is an error.
    pub(crate) async fn propose(&self, command: Command) -> Result<(), Failure> {
        let node = self.writer.host.node();
        with_retries(node, || async {
            Ok(node.propose(command.clone()).await?.into_result().map(drop)?)
        })
        .await
    }
}

/// The empty track that a sidecar becomes in this asset. A picture takes the name of the one that it replaces, unless
/// another video than `video` has that too.
///
/// # Errors
/// When it is neither subtitles nor a poster.
pub fn sidecar_track(
    view: &View<'_>,
    asset: &AssetRecord,
    video: Option<VideoId>,
    sidecar: &Sidecar,
) -> Result<Track, Failure> {
    let mut track =
        sidecar_tracks(std::slice::from_ref(sidecar), next_subtitle_number(asset))?.remove(0);
    let Some(video) = video else { return Ok(track) };

    let owners = view.track_owners(asset).map_err(Unavailable::from)?;
    let is_shared = view.videos_of(asset.id, 2).map_err(Unavailable::from)?.len() > 1;
    let is_replaced = |old: &Track| {
        let is_only_own =
            owners.is_only_own(video, &old.name) || !(is_shared || owners.is_added(&old.name));
        is_only_own && !sidecar.is_hidden() && !old.has_flag(TrackFlag::Hidden)
    };
    track.name = sidecar
        .free_picture_name(|name| asset.track(name).is_none_or(is_replaced))
        .unwrap_or(track.name);
    Ok(track)
}

/// Subtitles are named `s0`, `s1` and so on. New ones get the number after the highest.
pub(super) fn next_subtitle_number(asset: &AssetRecord) -> usize {
    let numbers =
        asset.tracks.iter().filter_map(|track| track.name.strip_prefix('s')?.parse::<usize>().ok());
    numbers.max().map_or(0, |last| last + 1)
}

/// Adds subtitles or a poster, to one video or to all of the asset.
///
/// # Errors
/// When the file is neither, the asset is being changed, or the chunks cannot be stored.
pub async fn add_sidecar(
    node: &impl NodeHost,
    asset: AssetId,
    video: Option<VideoId>,
    sidecar: Sidecar,
) -> Result<(), Failure> {
    let host = OneTrack(node);
    let new = NewTrack { video, ..NewTrack::begin(&host, asset, None).await? };

    let writing = async {
        let track = sidecar_track(&node.local_state().view(), &new.asset, video, &sidecar)?;
        let whole = ChunkedSegment::untimed(new.writer.chunks(sidecar.data));
        new.writer.write(track, stream::iter([whole]), |_, _| {}).await
    };

    let committed = new.commit(writing).await;
    if committed.is_err() {
        new.abort(None).await;
    }
    committed
}
