//! From a received file to a playable video: take the upload over, probe the file, store the original, convert the
//! tracks, commit.
//!
//! Every step can be repeated from its start under a higher ballot. So after any error (full disk, no quorum, crash)
//! the upload is retried later, and only an invalid file makes it fail.
//!
//! Invariants:
//! - Only the owner of the ballot can commit. After a takeover, this node stops.
//! - The lease is renewed until the upload is finished, also while it waits for a retry.
//! - A stored original is kept, whatever happens to the tracks.

use std::{
    pin::pin,
    sync::{
        Mutex,
        atomic::{AtomicU64, Ordering::Relaxed},
    },
    time::Duration,
};

use futures::{
    SinkExt, StreamExt,
    channel::mpsc,
    future::{FutureExt, pending, select, try_join},
    stream,
};
use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
    id::{AssetId, Ballot, NodeId, UploadId},
    layout::Layout,
    limit::PAGE_ITEMS_MAX,
    manifest::{ManifestHead, ORIGINAL_TRACK, Part, Track, TrackKind},
    read::{ReadContext, gather::read_group},
};

use super::{
    host::{ProcessError, ProcessingStage, UploadEvent, UploadHost},
    lease::{UploadRole, keep_lease, upload_role},
    make_track::{RetryHistory, TrackError, unless_cancelled},
    track_plan::{MediaPlan, TrackPlan},
    writer::{ChunkedSegment, TrackWriter},
};
use crate::{
    cluster::io::{MetaState, NodeHost, Unavailable},
    meta::{
        command::Command,
        kv::TableError,
        table::{
            assets::SourceInfo,
            response::Response,
            settings::SettingName,
            uploads::{UploadPhase, UploadRecord},
        },
    },
};

/// Tracks of one upload that are converted in parallel.
const TRACKS_AT_ONCE: usize = 2;
/// The delay before a retry doubles up to the maximum.
const RETRY_MIN: Duration = Duration::from_secs(1);
const RETRY_MAX: Duration = Duration::from_secs(60);
/// After this many killed probes in a row, over a minute at least, the file counts as the reason.
const PROBE_KILLS_MAX: u32 = 6;
const REASON_CHARS_MAX: usize = 1_000;
/// The reason begins with this if there was only room for the original.
pub const NO_SPACE_PREFIX: &str = "no room for its tracks";

/// Why this node stops processing an upload.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum UploadOutcome {
    /// It is finished, or belongs to another node.
    Finished,
    /// There is no room for it here. Other nodes may have room.
    Declined,
    /// Processing was cancelled and continues later.
    Cancelled,
}

/// Why an attempt did not finish the upload.
#[derive(Debug)]
enum AttemptError {
    /// The upload is finished, or belongs to another node.
    NotOurs,
    /// The file is invalid.
    Rejected(Failure),
    /// Something else failed, so the upload is retried.
    Retry(Failure),
    /// This node cannot finish it. Other nodes may.
    Decline(Failure),
    /// A track is converted in another way, which needs a new ballot.
    NewBallot,
}

impl From<Failure> for AttemptError {
    fn from(failure: Failure) -> Self {
        match failure.code {
            ErrorCode::Fenced | ErrorCode::NotFound | ErrorCode::Conflict => Self::NotOurs,
            _ => Self::Retry(failure),
        }
    }
}

impl From<Unavailable> for AttemptError {
    fn from(Unavailable(failure): Unavailable) -> Self {
        Self::from(failure)
    }
}

impl From<TableError> for AttemptError {
    fn from(error: TableError) -> Self {
        Self::Retry(internal(error.to_string()))
    }
}

fn rejected(why: impl Into<String>) -> Failure {
    Failure::new(ErrorCode::MediaRejected, "the file was rejected").because(why.into())
}

/// Processes an upload whose file is complete in the spool or stored, with retries, and renews its lease.
pub async fn process_upload<W: UploadHost>(host: &W, upload: UploadId) -> UploadOutcome {
    let renewing = async {
        keep_lease(host, upload).await;
        host.on_event(UploadEvent::OwnershipLost);
        host.cancel();
        // the attempt ends by itself
        pending().await
    };
    select(pin!(retry_until_done(host, upload)), pin!(renewing)).await.factor_first().0
}

async fn retry_until_done<W: UploadHost>(host: &W, upload: UploadId) -> UploadOutcome {
    let mut wait = RETRY_MIN;
    let (mut is_guest, history) = (false, RetryHistory::default());
    loop {
        let Ok(turn) = unless_cancelled(host, host.acquire_slot()).await else { return UploadOutcome::Cancelled };
        let mut broken = Box::pin(attempt(host, upload, &history, &mut is_guest)).await;
        drop(turn);
        if host.cancelled().now_or_never().is_some() {
            return UploadOutcome::Cancelled;
        }
        // the log may reject a command for other reasons, so the record decides
        if matches!(broken, Err(AttemptError::NotOurs)) && !is_over(host, upload).await {
            broken = Err(AttemptError::Retry(internal("the metadata log refused a command of this upload")));
        }
        // another node has taken it over after all
        if matches!(&broken, Err(AttemptError::Retry(failure)) if failure.code == ErrorCode::Busy)
            && is_over(host, upload).await
        {
            return UploadOutcome::Finished;
        }
        match broken {
            Ok(()) | Err(AttemptError::NotOurs) => return UploadOutcome::Finished,
            Err(AttemptError::NewBallot) => continue,
            Err(AttemptError::Decline(failure)) => {
                host.on_event(UploadEvent::Declined(&failure));
                return UploadOutcome::Declined;
            }
            Err(AttemptError::Rejected(failure) | AttemptError::Retry(failure)) => {
                host.on_event(UploadEvent::RetryScheduled(&failure))
            }
        }
        if unless_cancelled(host, host.node().sleep(wait)).await.is_err() {
            return UploadOutcome::Cancelled;
        }
        wait = (wait * 2).min(RETRY_MAX);
    }
}

/// Whether the upload is finished or belongs to another node; `false` if unknown.
async fn is_over<W: UploadHost>(host: &W, upload: UploadId) -> bool {
    let Ok(state) = host.node().linearizable_state().await else { return false };
    let record = state.view().upload(upload);
    record.is_ok_and(|record| record.is_none_or(|record| record.is_over() || record.node != host.node().node_id()))
}

/// One attempt. With `is_guest` this node has not received the file, and fetches the stored original.
async fn attempt<W: UploadHost>(
    host: &W,
    upload: UploadId,
    history: &RetryHistory,
    is_guest: &mut bool,
) -> Result<(), AttemptError> {
    let record = {
        let state = host.node().linearizable_state().await?;
        let view = state.view();
        let record = view.upload(upload)?.ok_or(AttemptError::NotOurs)?;
        let lease_ms = view.setting(SettingName::UploadLease)?;
        if upload_role(&record, host.node().node_id(), view.cluster_time()?, lease_ms) == UploadRole::NotInvolved {
            return Err(AttemptError::NotOurs);
        }
        record
    };
    if let UploadPhase::Stored { bytes, .. } = record.phase
        && !host.is_spooled(bytes)?
    {
        // before the takeover, because the former owner then deletes its spool
        host.check_spool_space(bytes).map_err(AttemptError::Decline)?;
        *is_guest = true;
    }
    Attempt::begin(host, upload, history).await?.finish(*is_guest).await
}

/// One attempt with its own ballot.
struct Attempt<'a, W> {
    host: &'a W,
    record: UploadRecord,
    writer: TrackWriter<'a, W>,
    history: &'a RetryHistory,
    sha256: Hash,
    bytes: u64,
}

impl<'a, W: UploadHost> Attempt<'a, W> {
    /// Takes the upload over, which stops all earlier attempts.
    async fn begin(host: &'a W, upload: UploadId, history: &'a RetryHistory) -> Result<Self, AttemptError> {
        let take = Command::UploadTakeOver { upload, node: host.node().node_id() };
        let opened = host.node().propose(take).await?.into_result().map_err(Failure::from)?;
        let Response::Opened { ballot, asset, version, scheme, since, .. } = opened else {
            return Err(AttemptError::NotOurs);
        };
        let state = host.node().linearizable_state().await?;
        let view = state.view();
        let record = view.upload(upload)?.ok_or(AttemptError::NotOurs)?;
        let (UploadPhase::Received { sha256, bytes } | UploadPhase::Stored { sha256, bytes }) = record.phase else {
            return Err(AttemptError::NotOurs);
        };
        let layout =
            view.layout(since)?.ok_or_else(|| internal("the layout that this upload writes to no longer exists"))?;
        let writer = TrackWriter { host, asset, version, ballot, scheme, layout, committed: Mutex::default() };
        Ok(Self { host, record, writer, history, sha256, bytes })
    }

    fn asset(&self) -> AssetId {
        self.writer.asset
    }

    fn ballot(&self) -> Ballot {
        self.writer.ballot
    }

    fn is_stored(&self) -> bool {
        matches!(self.record.phase, UploadPhase::Stored { .. })
    }

    async fn finish(self, is_guest: bool) -> Result<(), AttemptError> {
        match self.steps().await {
            Err(AttemptError::Rejected(failure)) => self.reject(failure).await,
            // another node may have enough room to finish it
            Err(AttemptError::Retry(failure)) if failure.code == ErrorCode::NoSpace && is_guest => {
                Err(AttemptError::Decline(failure))
            }
            // waiting would keep the file in the spool, which needs room itself
            Err(AttemptError::Retry(failure)) if failure.code == ErrorCode::NoSpace => self.give_up(failure).await,
            ended => ended,
        }
    }

    async fn steps(&self) -> Result<(), AttemptError> {
        self.report_stage(ProcessingStage::Probing);
        if !self.host.is_spooled(self.bytes)? {
            if !self.is_stored() {
                return Err(AttemptError::Rejected(Failure::new(
                    ErrorCode::Integrity,
                    "the uploaded file is missing from the spool: upload it again",
                )));
            }
            unless_cancelled(self.host, self.fetch_original()).await??;
        }
        let plan = match self.probe().await? {
            Ok(plan) => plan,
            Err(why) if self.is_stored() => return self.commit(Vec::new(), None, Some(why)).await,
            Err(why) => return Err(AttemptError::Rejected(rejected(why))),
        };
        if !self.is_stored() && self.record.options.keep_original {
            self.report_stage(ProcessingStage::Storing { bytes: self.bytes });
            let track = unless_cancelled(self.host, self.store_original(&plan.source.container)).await??;
            let (upload, ballot, source) = (self.record.id, self.ballot(), plan.source.clone());
            match self.propose(Command::OriginalStored { upload, ballot, source, track: Box::new(track) }).await? {
                Response::Listed { video, .. } => self.host.on_event(UploadEvent::Listed(video)),
                _ => return Err(AttemptError::NotOurs),
            }
        }
        self.make_tracks(plan).await
    }

    /// The planned tracks, or what is wrong with the file. A killed probe is repeated with the next retry.
    async fn probe(&self) -> Result<Result<MediaPlan, String>, AttemptError> {
        match unless_cancelled(self.host, self.host.probe()).await? {
            Ok(plan) => {
                self.history.probe_deaths.store(0, Relaxed);
                Ok(Ok(plan))
            }
            Err(ProcessError::NotRunnable(failure)) => Err(AttemptError::Retry(failure)),
            Err(ProcessError::Killed(why)) if self.history.probe_deaths.fetch_add(1, Relaxed) < PROBE_KILLS_MAX => {
                Err(AttemptError::Retry(internal(why)))
            }
            Err(ProcessError::Failed(why) | ProcessError::TimedOut(why) | ProcessError::Killed(why)) => Ok(Err(why)),
        }
    }

    fn report_stage(&self, stage: ProcessingStage) {
        let (copies, quorum) = self.writer.copies_and_quorum();
        self.host.on_event(UploadEvent::StageStarted { stage, copies, quorum });
    }

    /// Restores the spool from the stored and verified chunks of the original.
    async fn fetch_original(&self) -> Result<(), AttemptError> {
        let (host, node) = (self.host, self.host.node());
        let head = node.linearizable_state().await?.view().head(self.asset())?.ok_or(AttemptError::NotOurs)?;
        let original = head.tracks.iter().find(|track| track.name == ORIGINAL_TRACK);
        let original = original.ok_or_else(|| internal("the manifest does not list the original"))?;
        let mut file = host.create_spool().await?;
        let mut left = self.bytes;
        for no in 0..original.parts.len() {
            host.check_spool_space(left)?;
            let (part, layouts, nodes) = self.original_part(&head, original, no).await?;
            let cluster = node.cluster_view();
            let is_silent = |node: &NodeId| cluster.target_state(*node).is_silent();
            let mut away: Vec<_> = nodes.iter().copied().filter(is_silent).collect();
            for chunk in part.segments.iter().flat_map(|segment| &segment.chunks) {
                let (group, member) = part.group_of(head.asset, head.scheme, chunk);
                let known =
                    ReadContext { layouts: &layouts, nodes: &nodes, unavailable: &away, misplaced: &part.misplaced };
                let got = read_group(node, head.asset, &group, &[member], &known).await;
                away.extend(got.unavailable);
                for bytes in got.members? {
                    left = left.saturating_sub(bytes.len() as u64);
                    file = host.append_spool(file, bytes).await?;
                }
            }
        }
        Ok(host.sync_spool(file).await?)
    }

    /// A manifest part of the original, and where its chunks are.
    async fn original_part(
        &self,
        head: &ManifestHead,
        original: &Track,
        no: usize,
    ) -> Result<(Part, Vec<Layout>, Vec<NodeId>), AttemptError> {
        let node = self.host.node();
        let state = node.linearizable_state().await?;
        let view = state.view();
        let number = u32::try_from(no).unwrap_or(u32::MAX);
        let stored = view.part(head.asset, head.version, original.ballot, ORIGINAL_TRACK, number)?;
        let named = stored.filter(|bytes| original.parts.get(no).is_some_and(|named| named.hash == Hash::of(bytes)));
        let bytes = named.ok_or_else(|| internal(format!("manifest part {no} of the original is missing")))?;
        let part = Part::decode(&bytes).map_err(|why| internal(format!("part {no} of the stored original: {why}")))?;
        let layouts = node.layouts().for_reader(&view, head.placement_epoch)?;
        let nodes = view.nodes(None, PAGE_ITEMS_MAX)?;
        Ok((
            part,
            layouts.iter().map(|layout| (**layout).clone()).collect(),
            nodes.iter().map(|node| node.id).collect(),
        ))
    }

    async fn store_original(&self, container: &str) -> Result<Track, AttemptError> {
        let (mut sender, segments) = mpsc::channel(0);
        let chunk_bytes_max = self.host.chunk_bytes_max();
        let reading = async move {
            for at in (0..self.bytes).step_by(chunk_bytes_max) {
                let left = usize::try_from(self.bytes - at).unwrap_or(chunk_bytes_max);
                let chunk = self.host.read_spool(at, left.min(chunk_bytes_max)).await?;
                let made = ChunkedSegment { start_us: 0, duration_us: 0, chunks: vec![chunk], memory: None };
                if sender.send(made).await.is_err() {
                    // the writer has failed, and reports that itself
                    break;
                }
            }
            Ok(())
        };
        let original = Track::new(ORIGINAL_TRACK, TrackKind::Original, container);
        let writing = self.writer.write(original, segments, |_, bytes| {
            self.host.on_event(UploadEvent::Progress(bytes));
        });
        let ((), track) = try_join(reading, writing).await?;
        if track.sha256 != self.sha256 {
            return Err(AttemptError::Rejected(Failure::new(
                ErrorCode::Integrity,
                "checksum mismatch: the spool file differs from what was received",
            )));
        }
        Ok(track)
    }

    /// Converts all tracks, [`TRACKS_AT_ONCE`] at a time, and commits them.
    async fn make_tracks(&self, plan: MediaPlan) -> Result<(), AttemptError> {
        let count = plan.tracks.len();
        self.report_stage(ProcessingStage::Segmenting { duration_ms: plan.source.duration_us / 1_000, tracks: count });
        let reached_ms: Vec<_> = (0..count).map(|_| AtomicU64::new(0)).collect();
        let make = |(at, track): (usize, TrackPlan)| {
            let reached_ms = &reached_ms;
            async move {
                let reached = |until_us: u64| {
                    reached_ms[at].fetch_max(until_us / 1_000, Relaxed);
                    let sum: u64 = reached_ms.iter().map(|reached| reached.load(Relaxed)).sum();
                    self.host.on_event(UploadEvent::Progress(sum / reached_ms.len().max(1) as u64));
                };
                let made = self.writer.make_track(track.clone(), self.bytes, self.history, reached).await;
                (track, made)
            }
        };
        let mut making =
            pin!(stream::iter(plan.tracks.clone().into_iter().enumerate()).map(make).buffered(TRACKS_AT_ONCE));
        let (mut tracks, mut lost) = (Vec::new(), Vec::new());
        while let Some((planned, made)) = making.next().await {
            match made {
                Ok(track) => tracks.push(track),
                Err(TrackError::StoreFailed(failure)) => return Err(failure.into()),
                Err(TrackError::NewBallot) => return Err(AttemptError::NewBallot),
                Err(TrackError::Unusable(why) | TrackError::CopyFailed(why) | TrackError::Killed(why)) => {
                    lost.push((planned, why))
                }
                Err(TrackError::HiddenStart) => lost.push((planned, "an edit list hides its first frames".to_owned())),
            }
            self.host.on_event(UploadEvent::TrackFinished);
        }
        self.commit_or_reject(plan, tracks, &lost).await
    }

    /// The upload fails if a video has no video track, or an audio file no audio track. Other lost tracks are recorded.
    async fn commit_or_reject(
        &self,
        plan: MediaPlan,
        tracks: Vec<Track>,
        lost: &[(TrackPlan, String)],
    ) -> Result<(), AttemptError> {
        let has_video = plan.tracks.iter().any(|track| track.track.kind == TrackKind::Video);
        let main = if has_video { TrackKind::Video } else { TrackKind::Audio };
        let mut source = plan.source;
        for (track, why) in lost {
            self.host.on_event(UploadEvent::TrackSkipped { track: &track.track.name, why });
            if let Some(stream) = source.streams.get_mut(track.stream) {
                let note = format!("kept in the original only: {why}");
                stream.note = Some(note.chars().take(REASON_CHARS_MAX / 2).collect());
            }
        }
        if tracks.iter().any(|track| track.kind == main) {
            return self.commit(tracks, Some(source), None).await;
        }
        let why = |(track, why): &(TrackPlan, String)| format!("{} {}: {why}", track.track.kind.as_str(), track.codec);
        let why = lost.iter().map(why).collect::<Vec<_>>().join("; ");
        if self.record.options.keep_original {
            self.commit(Vec::new(), Some(source), Some(why)).await
        } else {
            Err(AttemptError::Rejected(rejected(why)))
        }
    }

    async fn commit(
        &self,
        tracks: Vec<Track>,
        source: Option<SourceInfo>,
        failure: Option<String>,
    ) -> Result<(), AttemptError> {
        let failure = failure.map(|why| why.chars().take(REASON_CHARS_MAX).collect());
        let (upload, ballot) = (self.record.id, self.ballot());
        self.propose(Command::Commit { upload, ballot, tracks, source, failure }).await.map(drop)
    }

    async fn reject(&self, failure: Failure) -> Result<(), AttemptError> {
        let (upload, ballot, code) = (self.record.id, self.ballot(), failure.code.name().to_owned());
        let reason = text_of(&failure).chars().take(REASON_CHARS_MAX).collect();
        self.propose(Command::UploadFail { upload, ballot, code, reason }).await.map(drop)
    }

    /// There is no room. A stored original is kept; otherwise the upload fails.
    async fn give_up(&self, failure: Failure) -> Result<(), AttemptError> {
        let reason = text_of(&failure);
        match self.reject(failure).await {
            Err(AttemptError::NotOurs) => {
                self.commit(Vec::new(), None, Some(format!("{NO_SPACE_PREFIX}: {reason}"))).await
            }
            ended => ended,
        }
    }

    async fn propose(&self, command: Command) -> Result<Response, AttemptError> {
        let refused = match self.host.node().propose(command).await?.into_result() {
            Ok(response) => return Ok(response),
            Err(refused) => Failure::from(refused),
        };
        // a retry does not help against a rule of the log
        if refused.code == ErrorCode::Invalid {
            self.host.on_event(UploadEvent::CommandRefused(&refused));
        }
        Err(refused.into())
    }
}

fn text_of(failure: &Failure) -> String {
    if failure.why.is_empty() { failure.what.clone() } else { failure.why.join("; ") }
}

fn internal(what: impl Into<String>) -> Failure {
    Failure::new(ErrorCode::Internal, what.into())
}
