//! The worker: takes the oldest job that can run, and makes its next rendition, its transcript, or
//! [its tracks anew](super::reprocess).
//!
//! The stored track flows through ffmpeg into new chunks, so a rendition needs neither the
//! original nor room on its disk. Invariant: a rendition is committed only if ffmpeg has taken all
//! of its source and exited successfully.

use std::{collections::BTreeMap, sync::atomic::Ordering::Relaxed, time::Duration};

use futures::{
    SinkExt,
    channel::{mpsc, oneshot},
    future::try_join3,
};
use vs_core::{
    error::{ErrorCode, Failure},
    id::{AssetId, JobId, NodeId},
    layout::Layout,
    limit::PAGE_ITEMS_MAX,
    manifest::Track,
    media::{
        index::FragmentRef,
        mp4::{Mp4Piece, Splitter},
        rendition::Rendition,
    },
};

use super::{
    encoder::{Encoder, feed, invalid},
    ladder::{plan, source_of},
    new_track::{NewTrack, OneTrack},
    reprocess::{Attempts, Originals, reprocess},
    transcript::{Transcriber, transcribe, transcript_of},
};
use crate::{
    cluster::{
        io::{BackgroundWork, MetaState, NodeHost},
        view::ClusterView,
    },
    meta::{
        apply::would_accept,
        command::Command,
        kv::TableError,
        table::jobs::{JobKind, JobRecord},
        view::View,
    },
    upload::{
        ffmpeg_args::FfmpegVersion,
        host::Program,
        index::index_commands,
        pass::MadeTrack,
        segment::{MediaSegment, Segmenter},
        writer::ChunkedSegment,
    },
};

const POLL_INTERVAL: Duration = Duration::from_millis(500);
/// No rendition begins while a disk is this full: the rest is for repairs.
pub const DISK_PERCENT_MAX: u64 = 85;
/// A job fails after this many failures in a row on one worker.
const ATTEMPTS_MAX: u32 = 3;

/// A transcript can take hours, and a rendition that somebody waits for must not queue behind it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Lane {
    Media,
    Transcripts,
}

/// Does the jobs of one lane, one at a time. Never returns. `on_failure` is told of each failed
/// attempt.
pub async fn keep_encoding(
    lane: Lane,
    node: &impl NodeHost,
    encoder: &impl Encoder,
    originals: &impl Originals,
    transcriber: &impl Transcriber,
    on_failure: impl Fn(JobId, &Failure) + Send,
) {
    let host = OneTrack(node);
    let mut failures = BTreeMap::new();
    loop {
        node.sleep(POLL_INTERVAL).await;
        if lane == Lane::Transcripts && !transcriber.is_installed() {
            continue;
        }
        let next = next_job(node, lane).unwrap_or_else(|error| {
            BackgroundWork::Encode.report(node, error);
            None
        });
        let Some((asset, job)) = next else { continue };

        // A node without ffmpeg leaves the jobs to others.
        let version = match encoder.version().await {
            Ok(version) => version,
            Err(failure) => {
                BackgroundWork::Encode.report(node, failure);
                node.sleep(node.timing().encode_retry).await;
                continue;
            }
        };

        let new = match NewTrack::begin(&host, asset, Some(job.id)).await {
            Ok(new) => new,
            // Another worker has taken the job first, or the job or its video is gone.
            Err(failure) if matches!(failure.code, ErrorCode::Conflict | ErrorCode::NotFound) => {
                continue;
            }
            Err(failure) => {
                BackgroundWork::Encode.report(node, failure);
                continue;
            }
        };

        let mut attempts: Attempts = failures.remove(&job.id).unwrap_or_default();
        let done = if let Some(transcript) = transcript_of(&job) {
            new.commit(Box::pin(transcribe(&new, &transcript, encoder, transcriber))).await
        } else if job.kind == JobKind::Encode {
            new.commit(Box::pin(encode(&new, &job, encoder, version))).await
        } else {
            Box::pin(reprocess(&new, job.kind, originals, &mut attempts)).await
        };
        let Err(failure) = done else { continue };

        // A fenced attempt has lost its lease, which is no failure of the job.
        if failure.code == ErrorCode::Fenced {
            new.abort(None).await;
            continue;
        }

        on_failure(job.id, &failure);
        // A tier that is away is no fault of the job.
        if failure.code != ErrorCode::OtherServer {
            attempts.failed += 1;
        }
        if attempts.failed >= ATTEMPTS_MAX || failure.code == ErrorCode::MediaRejected {
            new.abort(Some(failure.to_string())).await;
        } else {
            failures.insert(job.id, attempts);
            new.abort(None).await;
            node.sleep(node.timing().encode_retry).await;
        }
    }
}

/// A node that is so full that workers begin no job.
#[must_use]
pub fn node_short_of_space(cluster: &ClusterView, layout: &Layout) -> Option<NodeId> {
    let mut storing =
        cluster.nodes.iter().filter(|node| layout.contains(node.id) && node.state.is_up());
    storing.find(|node| node.used_percent() >= DISK_PERCENT_MAX).map(|node| node.id)
}

/// The oldest job that this node could begin. None also while a disk is too full.
fn next_job(node: &impl NodeHost, lane: Lane) -> Result<Option<(AssetId, JobRecord)>, TableError> {
    let state = node.local_state();
    let Some(layout) = node.layouts().current(&state.view())? else { return Ok(None) };
    if node_short_of_space(&node.cluster_view(), &layout).is_some() {
        return Ok(None);
    }

    for job in state.view().jobs(None, PAGE_ITEMS_MAX)? {
        let is_in_lane = transcript_of(&job).is_some() == (lane == Lane::Transcripts);
        if !job.kind.is_for_workers() || job.state.is_over() || !is_in_lane {
            continue;
        }
        let Some(asset) = job.asset else { continue };
        let begin = Command::TrackBegin { asset, node: node.node_id(), job: Some(job.id) };
        if would_accept(&state.view(), begin) && !waits_for_tier(&state.view(), asset)? {
            return Ok(Some((asset, job)));
        }
    }
    Ok(None)
}

fn waits_for_tier(view: &View<'_>, asset: AssetId) -> Result<bool, TableError> {
    let Some(tier) = view.asset(asset)?.and_then(|asset| asset.tier()) else { return Ok(false) };
    Ok(view.tier(tier)?.is_some_and(|tier| !tier.is_readable()))
}

/// Writes the first rendition of the job that the asset does not have yet.
async fn encode<N: NodeHost>(
    new: &NewTrack<'_, N>,
    job: &JobRecord,
    encoder: &impl Encoder,
    version: FfmpegVersion,
) -> Result<Track, Failure> {
    let presentation = new.presentation()?;

    // Progress is that of the whole job, so the renditions that exist count as done.
    let mut next = None;
    for rendition in job.renditions.iter().filter_map(|name| Rendition::from_name(name)) {
        let source = source_of(&presentation, &rendition)
            .ok_or_else(|| invalid(format!("{rendition} has no source")))?;
        new.bytes_total.fetch_add(source.track.bytes, Relaxed);
        if presentation.stream(&rendition.to_string()).is_some() {
            new.bytes_done.fetch_add(source.track.bytes, Relaxed);
        } else {
            next.get_or_insert((rendition, source));
        }
    }
    let (rendition, source) = next.ok_or_else(|| invalid("the job names no known rendition"))?;
    let (track, args) = plan(&rendition, source, version);

    // Three steps run side by side, joined by channels: feeding ffmpeg, cutting its output into
    // segments, and storing those.
    let (input_sender, input_receiver) = mpsc::channel(0);
    let (init_sender, init_receiver) = oneshot::channel();
    let (segment_sender, segment_receiver) = mpsc::channel(0);
    let mut process = encoder.start("-copyts -f mp4", input_receiver, &args).await?;
    let writing = async {
        let init = init_receiver.await.map_err(invalid)?;
        new.writer.write(Track { init, ..track }, segment_receiver, |_, _| {}).await
    };
    let ended = try_join3(
        feed(new, &source.track, input_sender),
        cut_output(new, &mut process, init_sender, segment_sender),
        writing,
    )
    .await;

    // ffmpeg is stopped before any error is returned.
    process.kill().await;
    let (is_fed, index, track) = ended?;
    if !is_fed {
        return Err(invalid("ffmpeg stopped before the end of the track"));
    }

    for command in
        index_commands(new.asset.id, &[MadeTrack { stream: 0, track: track.clone(), index }])
    {
        new.propose(command).await?;
    }
    Ok(track)
}

/// Cuts what ffmpeg writes into segments. Returns the fragments of each.
async fn cut_output<N: NodeHost>(
    new: &NewTrack<'_, N>,
    process: &mut impl Program,
    init: oneshot::Sender<Vec<u8>>,
    mut segments: mpsc::Sender<ChunkedSegment<()>>,
) -> Result<Vec<Vec<FragmentRef>>, Failure> {
    let mut splitter = Splitter::default();
    let mut segmenter = Segmenter::default();
    let mut init = Some(init);
    let mut index = Vec::new();
    let mut chunked = |MediaSegment { start_us, duration_us, bytes, fragments }| {
        index.push(fragments);
        ChunkedSegment { start_us, duration_us, chunks: new.writer.chunks(bytes), memory: None }
    };

    while let Some((_, bytes)) = process.read().await? {
        for item in splitter.push(&bytes).map_err(invalid)? {
            match item {
                Mp4Piece::Init(bytes) => {
                    if let Some(init) = init.take() {
                        // The receiver is gone only if the writing has been dropped.
                        let _ = init.send(bytes.to_vec());
                    }
                }
                Mp4Piece::Fragment(fragment) => {
                    if let Some(segment) = segmenter.push(&fragment).map_err(invalid)? {
                        segments.send(chunked(segment)).await.map_err(invalid)?;
                    }
                }
            }
        }
    }

    process.wait().await?;
    splitter.finish().map_err(invalid)?;
    let last = segmenter.finish().ok_or_else(|| invalid("ffmpeg wrote no frames"))?;
    segments.send(chunked(last)).await.map_err(invalid)?;
    Ok(index)
}
