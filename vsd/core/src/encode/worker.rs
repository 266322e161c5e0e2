//! The worker: takes the oldest encode job that can run, and makes its next rendition.
//!
//! The stored track flows through ffmpeg into new chunks, so a worker needs neither the original nor room on its disk.
//! Invariant: a rendition is committed only if ffmpeg has taken all of its source and ended well.

use std::{collections::BTreeMap, sync::atomic::Ordering::Relaxed, time::Duration};

use bytes::Bytes;
use futures::{
    SinkExt, StreamExt,
    channel::{mpsc, oneshot},
    future::try_join3,
    stream,
};
use vs_core::{
    error::{ErrorCode, Failure},
    id::{AssetId, JobId},
    limit::PAGE_ITEMS_MAX,
    manifest::{Segment, Track},
    media::{
        index::FragmentRef,
        mp4::{Mp4Piece, Splitter},
        rendition::Rendition,
    },
};

use super::{
    ladder::{plan, source_of},
    new_track::{NewTrack, OneTrack},
};
use crate::{
    cluster::io::{MetaState, NodeHost, Unavailable},
    meta::{
        apply::would_accept,
        command::Command,
        table::jobs::{JobKind, JobRecord},
    },
    stream::{presentation::Presentation, retime::Retimer},
    upload::{
        ffmpeg_args::FfmpegVersion,
        host::Program,
        index::index_commands,
        pass::MadeTrack,
        segment::{MediaSegment, Segmenter},
        stored_part::StoredPart,
        writer::ChunkedSegment,
    },
};

const POLL_INTERVAL: Duration = Duration::from_millis(500);
/// No rendition begins while a disk is this full: the rest is for repairs.
const DISK_PERCENT_MAX: u64 = 85;
/// A job fails after this many failures in a row on one worker.
const ATTEMPTS_MAX: u32 = 3;

/// ffmpeg, reading from memory.
pub trait Encoder: Sync {
    type Process: Program;

    /// # Errors
    /// When it cannot be run.
    fn version(&self) -> impl Future<Output = Result<FfmpegVersion, Failure>> + Send;

    /// Starts it with one input and one output. Arguments are separated by spaces.
    ///
    /// # Errors
    /// When it cannot be run.
    fn start(
        &self,
        input_args: &str,
        input: mpsc::Receiver<Bytes>,
        output_args: &str,
    ) -> impl Future<Output = Result<Self::Process, Failure>> + Send;
}

pub async fn keep_encoding(
    node: &impl NodeHost,
    encoder: &impl Encoder,
    on_failure: impl Fn(JobId, &Failure) + Send,
) {
    let (host, mut failures) = (OneTrack(node), BTreeMap::new());
    loop {
        node.sleep(POLL_INTERVAL).await;
        let Some((asset, job)) = next_job(node) else { continue };
        // a node without ffmpeg leaves the jobs to others
        let Ok(version) = encoder.version().await else {
            node.sleep(node.timing().encode_retry).await;
            continue;
        };
        let Ok(new) = NewTrack::begin(&host, asset, Some(job.id)).await else { continue };
        let attempts = failures.remove(&job.id).unwrap_or(0) + 1;
        let Err(failure) = new.commit(Box::pin(encode(&new, &job, encoder, version))).await else {
            continue;
        };
        if failure.code == ErrorCode::Fenced {
            new.abort(None).await;
            continue;
        }
        on_failure(job.id, &failure);
        if attempts >= ATTEMPTS_MAX || failure.code == ErrorCode::MediaRejected {
            new.abort(Some(failure.to_string())).await;
        } else {
            failures.insert(job.id, attempts);
            new.abort(None).await;
            node.sleep(node.timing().encode_retry).await;
        }
    }
}

fn next_job(node: &impl NodeHost) -> Option<(AssetId, JobRecord)> {
    let state = node.local_state();
    let layout = node.layouts().current(&state.view()).ok()??;
    if node.cluster_view().nodes.iter().any(|other| {
        layout.contains(other.id) && other.state.is_up() && other.used_percent() >= DISK_PERCENT_MAX
    }) {
        return None;
    }
    let jobs = state.view().jobs(None, PAGE_ITEMS_MAX).ok()?.into_iter();
    let open = jobs.filter(|job| job.kind == JobKind::Encode && !job.state.is_over());
    open.filter_map(|job| Some((job.asset?, job))).find(|(asset, job)| {
        would_accept(
            &state.view(),
            Command::TrackBegin { asset: *asset, node: node.node_id(), job: Some(job.id) },
        )
    })
}

/// Writes the first rendition of the job that the asset lacks.
async fn encode<N: NodeHost>(
    new: &NewTrack<'_, N>,
    job: &JobRecord,
    encoder: &impl Encoder,
    version: FfmpegVersion,
) -> Result<Track, Failure> {
    let presentation = Presentation::load(&new.writer.host.0.local_state().view(), &new.asset)
        .map_err(Unavailable::from)?;
    let presentation = presentation
        .ok_or_else(|| Failure::new(ErrorCode::Busy, "the video is not indexed yet"))?;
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

    let ((input, read), (init, has_init), (segments, cut)) =
        (mpsc::channel(0), oneshot::channel(), mpsc::channel(0));
    let mut process = encoder.start("-copyts -f mp4", read, &args).await?;
    let writing = async {
        let init = has_init.await.map_err(invalid)?;
        new.writer.write(Track { init, ..track }, cut, |_, _| {}).await
    };
    let ended = try_join3(
        feed(new, &source.track, input),
        cut_output(new, &mut process, init, segments),
        writing,
    )
    .await;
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

/// Returns whether all of the track was taken.
async fn feed<N: NodeHost>(
    new: &NewTrack<'_, N>,
    track: &Track,
    mut input: mpsc::Sender<Bytes>,
) -> Result<bool, Failure> {
    let node = new.writer.host.0;
    let head = new.asset.clone().into_head().ok_or_else(|| invalid("the video was purged"))?;
    let (mut retimer, init) = Retimer::new(&track.init);
    let mut slices = vec![init];
    for no in 0..track.parts.len() {
        let mut stored = StoredPart::load(node, &head, track, no).await?;
        for Segment { chunks, .. } in stored.part.segments.clone() {
            for chunk in chunks {
                slices.extend(retimer.push(stored.read(node, &head, &chunk).await?));
                if input
                    .send_all(&mut stream::iter(std::mem::take(&mut slices)).map(Ok))
                    .await
                    .is_err()
                {
                    return Ok(false);
                }
                new.bytes_done.fetch_add(chunk.bytes.into(), Relaxed);
            }
        }
    }
    Ok(true)
}

/// Cuts what ffmpeg writes into segments. Returns the fragments of each.
async fn cut_output<N: NodeHost>(
    new: &NewTrack<'_, N>,
    process: &mut impl Program,
    init: oneshot::Sender<Vec<u8>>,
    mut segments: mpsc::Sender<ChunkedSegment<()>>,
) -> Result<Vec<Vec<FragmentRef>>, Failure> {
    let (mut splitter, mut segmenter, mut init, mut index) =
        (Splitter::default(), Segmenter::default(), Some(init), Vec::new());
    let mut chunked = |MediaSegment { start_us, duration_us, bytes, fragments }| {
        index.push(fragments);
        ChunkedSegment { start_us, duration_us, chunks: new.writer.chunks(bytes), memory: None }
    };
    while let Some((_, bytes)) = process.read().await? {
        for piece in splitter.push(&bytes).map_err(invalid)? {
            match piece {
                Mp4Piece::Init(bytes) => drop(init.take().map(|init| init.send(bytes.to_vec()))),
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
    segments
        .send(chunked(segmenter.finish().ok_or_else(|| invalid("ffmpeg wrote no frames"))?))
        .await
        .map_err(invalid)?;
    Ok(index)
}

fn invalid(why: impl ToString) -> Failure {
    Failure::new(ErrorCode::MediaRejected, why.to_string())
}
