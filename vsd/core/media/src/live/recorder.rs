//! Records one take: the chunks of each slice go to a quorum, and then one command commits it (DUR-1).

use std::{ops::Range, time::Duration};

use bytes::Bytes;
use futures::{FutureExt, Stream, StreamExt, TryStreamExt, channel::oneshot, future::try_join_all};
use uuid::Uuid;
use vs_core::{
    error::{ErrorCode, Failure},
    id::{Ballot, VideoId},
    layout::Layout,
    limit::CHUNK_BYTES_MAX,
    manifest::{Segment, Track, TrackKind},
    running_hash::RunningHash,
};
use vsd_core_cluster::cluster::{
    MetaState, NodeHost,
    track_builder::{GroupData, split_into_chunks},
    write::{encoding_failed, store_group, with_retries},
};
use vsd_core_state::{
    meta::{
        Command, StoredSlice, StreamCommand, TrackSlice,
        table::{
            AssetRecord, Reason, Rejection,
            streams::{StreamRecord, Take},
        },
    },
    stream_format::Format,
};

use super::{item::Unit, packager::LivePart, sequencer::TrackTimes, tracks::empty_tracks};
use crate::upload::index::index_segment;

/// A write waits some seconds for a node that has frozen, and the next slices must not wait for that.
const WRITES_AT_ONCE: usize = 6;
const RETRY_PAUSE: Duration = Duration::from_secs(1);

/// The parts up to one that ends a slice.
pub type Slice = Vec<LivePart>;

/// The right to add to a recording, and where that had ended.
#[derive(Clone, Debug)]
pub struct Recorder {
    pub ballot: Ballot,
    stream: StreamRecord,
    asset: AssetRecord,
    layout: Layout,
}

impl Recorder {
    /// Makes this node the publisher, in place of the one that `seen` has. `connection` is random.
    pub async fn begin(
        node: &impl NodeHost,
        seen: &StreamRecord,
        connection: Uuid,
    ) -> Result<Self, Failure> {
        let publish = StreamCommand::Publish {
            key: seen.key,
            node: node.node_id(),
            connection,
            replaces: seen.ballot(),
        };
        node.propose(Command::stream(seen.video, publish)).await?.into_result()?;

        let state = node.linearizable_state().await?;
        let view = state.view();
        let replaced = || Failure::from(Rejection::from(Reason::PublisherReplaced));
        let stream = view.stream(seen.video)?.ok_or_else(replaced)?;
        let publisher =
            stream.publisher.filter(|it| it.connection == connection).ok_or_else(replaced)?;
        let asset = view.asset(stream.asset)?.ok_or_else(replaced)?;
        let layout = view.layout(asset.placement_epoch)?.ok_or_else(replaced)?;
        Ok(Self { ballot: publisher.ballot, stream, asset, layout })
    }

    pub fn video(&self) -> VideoId {
        self.stream.video
    }

    /// The format of the tracks, unless this is the first take.
    pub fn recorded_format(&self) -> Option<&Format> {
        self.stream.takes.first().map(|take| &take.format)
    }

    pub fn start(&self) -> TrackTimes {
        let end_us = |at: usize| self.asset.tracks.get(at).map_or(0, |track| track.duration_us);
        TrackTimes { video_us: end_us(0), audio_us: end_us(1) }
    }

    /// The take that begins now.
    pub fn take(&self, format: Format, wall_ms: u64) -> Take {
        Take {
            ballot: self.ballot,
            format,
            first_segment: self.asset.tracks.first().map_or(0, |track| track.segments),
            first_sequence: self.stream.next_sequence,
            origin_ms: wall_ms.saturating_sub(self.start().video_us / 1_000),
        }
    }

    /// Stores the slices, and commits them in order. It waits out a missing quorum, however long.
    pub async fn record(
        &self,
        node: &impl NodeHost,
        take: Take,
        slices: impl Stream<Item = Slice> + Send,
    ) -> Result<(), Failure> {
        let mut tracks = self.asset.tracks.clone();
        let mut hashes = self.stream.hashes.clone();
        if tracks.is_empty() {
            tracks = empty_tracks(&take.format);
            hashes = tracks.iter().map(|track| RunningHash::of(&track.init)).collect();
        }

        let mut take = Some(take);
        let mut last_commit = None;
        let write = |parts: Slice| {
            let described = self.describe(&parts, take.take(), &tracks, &mut hashes);
            let (committed, own_commit) = oneshot::channel();
            let commit_before = last_commit.replace(own_commit);

            async move {
                self.append(node, described?, commit_before).await?;
                let _ = committed.send(());
                Ok(())
            }
            .boxed()
        };
        slices.map(write).buffered(WRITES_AT_ONCE).boxed().try_collect().await
    }

    /// Appends a slice to the recording. Writes its chunks at once, but commits only after the previous slice.
    async fn append(
        &self,
        node: &impl NodeHost,
        (mut slice, contents): (StoredSlice, Vec<Bytes>),
        commit_before: Option<oneshot::Receiver<()>>,
    ) -> Result<(), Failure> {
        let writes = slice
            .tracks
            .iter_mut()
            .zip(contents)
            .map(|(track, bytes)| self.store(node, track, bytes));
        try_join_all(Vec::from_iter(writes)).await?;

        if let Some(commit) = commit_before {
            commit.await.map_err(|_| Rejection::from(Reason::SliceMismatch))?;
        }
        self.propose(node, StreamCommand::Append(Box::new(slice))).await
    }

    /// Lets the next publisher in, and begins the wait for it.
    pub async fn disconnect(
        &self,
        node: &impl NodeHost,
        is_recorded: bool,
        trouble: Option<String>,
    ) -> Result<(), Failure> {
        self.propose(node, StreamCommand::Disconnect { ballot: self.ballot, is_recorded, trouble })
            .await
    }

    /// The command for a slice, still without its chunks, and the bytes of each track.
    fn describe(
        &self,
        parts: &[LivePart],
        take: Option<Take>,
        tracks: &[Track],
        hashes: &mut [RunningHash],
    ) -> Result<(StoredSlice, Vec<Bytes>), Failure> {
        let is_first_of_stream = take.is_some() && self.asset.tracks.is_empty();
        let mut slice = StoredSlice {
            ballot: self.ballot,
            take,
            new_tracks: if is_first_of_stream {
                self.new_tracks(tracks, parts)
            } else {
                Vec::new()
            },
            tracks: Vec::new(),
            ends_segment: parts.last().is_some_and(|last| last.ends == Unit::Segment),
        };

        let mut contents = Vec::new();
        for (track, hash) in tracks.iter().zip(hashes) {
            let (added, bytes) = slice_of_track(track, parts, hash)
                .ok_or_else(|| Failure::new(ErrorCode::Internal, "a slice is missing a track"))?;
            slice.tracks.push(added);
            contents.push(bytes);
        }
        Ok((slice, contents))
    }

    /// The tracks as the first slice enters them into the asset. The video is the first of them.
    fn new_tracks(&self, empty: &[Track], parts: &[LivePart]) -> Vec<Track> {
        let own = |track: &Track| Track { ballot: self.ballot, ..track.clone() };
        let mut tracks: Vec<_> = empty.iter().map(own).collect();
        tracks[0].fps_milli = fps_milli(parts);
        tracks
    }

    /// Writes the chunks, and enters them into `slice`.
    async fn store(
        &self,
        node: &impl NodeHost,
        slice: &mut TrackSlice,
        bytes: Bytes,
    ) -> Result<(), Failure> {
        let AssetRecord { id, scheme, .. } = self.asset;

        for chunk in split_into_chunks(bytes, CHUNK_BYTES_MAX) {
            // A stream is replicated, so neither the track nor the number places a group.
            let data = GroupData { no: 0, part: 0, data: vec![chunk] };
            let encoded = node.run_blocking(move || data.encode(id, "", scheme)).await;
            let (group, members) = encoded.ok_or_else(encoding_failed)?;

            let misplaced = self
                .persist(node, || store_group(node, id, &group, &members, None, &self.layout))
                .await
                .map_err(explain_full_disks)?;
            slice.misplaced.extend(misplaced);
            slice.segment.chunks.extend(group.members);
        }
        Ok(())
    }

    async fn propose(&self, node: &impl NodeHost, command: StreamCommand) -> Result<(), Failure> {
        let command = Command::stream(self.video(), command);
        let response =
            self.persist(node, || async { Ok(node.propose(command.clone()).await?) }).await?;
        Ok(response.into_result().map(drop)?)
    }

    /// Retries a step for as long as this node is the publisher, since it has the only copy.
    async fn persist<T, F: Future<Output = Result<T, Failure>>>(
        &self,
        node: &impl NodeHost,
        step: impl Fn() -> F,
    ) -> Result<T, Failure> {
        loop {
            match with_retries(node, &step).await {
                Err(failure) if failure.code.is_retryable() => self.check_is_publisher(node)?,
                ended => return ended,
            }
            node.sleep(RETRY_PAUSE).await;
        }
    }

    /// Fails once this node knows that nothing more of the take can be recorded.
    pub fn check_is_publisher(&self, node: &impl NodeHost) -> Result<(), Failure> {
        let reason = match node.local_state().view().stream(self.video())? {
            Some(stream) if stream.ballot() == Some(self.ballot) => return Ok(()),
            Some(stream) if stream.is_open() => Reason::PublisherReplaced,
            _ => Reason::StreamEnded,
        };
        Err(Rejection::from(reason).into())
    }
}

/// What the parts add to one track, which is also added to its `hash`. `None` if they add nothing.
fn slice_of_track(
    track: &Track,
    parts: &[LivePart],
    hash: &mut RunningHash,
) -> Option<(TrackSlice, Bytes)> {
    let is_video = track.kind == TrackKind::Video;
    let time_of =
        |part: &LivePart| if is_video { Some(part.time_us.clone()) } else { part.audio_us.clone() };
    let time_us = span(parts.iter().filter_map(time_of))?;

    let fragments = parts.iter().map(|part| if is_video { part.video() } else { part.audio() });
    let bytes = Vec::from_iter(fragments).concat();
    let first_fragment = *index_segment([&track.init[..], &bytes].concat()).first()?;
    hash.update(&bytes);

    let segment = Segment {
        start_us: time_us.start,
        duration_us: time_us.end - time_us.start,
        chunks: Vec::new(),
    };
    let slice = TrackSlice { segment, misplaced: Vec::new(), first_fragment, hash: hash.clone() };
    Some((slice, bytes.into()))
}

fn explain_full_disks(failure: Failure) -> Failure {
    if failure.code != ErrorCode::NoSpace {
        return failure;
    }
    let what = "not enough disk space for the stream".to_owned();
    Failure { what, ..failure }.hint("purge videos or add a disk, then restart the stream")
}

fn span(ranges: impl Iterator<Item = Range<u64>>) -> Option<Range<u64>> {
    ranges.reduce(|first, last| first.start..last.end)
}

/// In whole frames, because two seconds with rounded times tell no more.
fn fps_milli(parts: &[LivePart]) -> u32 {
    let pictures: u64 = parts.iter().map(|part| part.pictures).sum();
    let duration_us: u64 = parts.iter().map(LivePart::duration_us).sum();
    let fps = (pictures * 1_000_000 + duration_us / 2) / duration_us.max(1);
    u32::try_from(fps * 1_000).unwrap_or(0)
}
