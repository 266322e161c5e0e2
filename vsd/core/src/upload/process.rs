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

use std::{pin::pin, sync::Mutex, time::Duration};

use futures::{
    SinkExt,
    channel::mpsc,
    future::{FutureExt, pending, select, try_join, try_join_all},
    stream,
};
use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
    id::{AssetId, Ballot, UploadId},
    manifest::{ORIGINAL_TRACK, Track, TrackKind},
};

use super::{
    convert::{Conversion, Interruption},
    host::{ProcessError, ProcessingStage, UploadEvent, UploadHost, unless_cancelled},
    index::index_commands,
    lease::{UploadRole, keep_lease, upload_role},
    sidecar::sidecar_tracks,
    stored_part::StoredPart,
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
            upgrade::UpgradeRecord,
            uploads::{UploadPhase, UploadRecord},
        },
    },
};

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

/// What the attempts of this node pass on to each other.
#[derive(Debug, Default)]
struct History {
    /// This node has not received the file, and fetches the stored original.
    is_guest: bool,
    probe_kills: u32,
    conversion: Option<Conversion>,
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

impl From<Interruption> for AttemptError {
    fn from(interruption: Interruption) -> Self {
        match interruption {
            Interruption::Failed(failure) => failure.into(),
            Interruption::NewBallot => Self::NewBallot,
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
    let mut history = History::default();
    loop {
        let Ok(turn) = unless_cancelled(host, host.acquire_slot()).await else {
            return UploadOutcome::Cancelled;
        };
        let mut broken = Box::pin(attempt(host, upload, &mut history)).await;
        drop(turn);
        if host.cancelled().now_or_never().is_some() {
            return UploadOutcome::Cancelled;
        }
        // the log may reject a command for other reasons, so the record decides
        if matches!(broken, Err(AttemptError::NotOurs)) && !is_over(host, upload).await {
            broken = Err(AttemptError::Retry(internal(
                "the metadata log refused a command of this upload",
            )));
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
    record.is_ok_and(|record| {
        record.is_none_or(|record| record.is_over() || record.node != host.node().node_id())
    })
}

async fn attempt<W: UploadHost>(
    host: &W,
    upload: UploadId,
    history: &mut History,
) -> Result<(), AttemptError> {
    let record = {
        let state = host.node().linearizable_state().await?;
        let view = state.view();
        let record = view.upload(upload)?.ok_or(AttemptError::NotOurs)?;
        let lease_ms = view.setting(SettingName::UploadLease)?;
        if upload_role(&record, host.node().node_id(), view.cluster_time()?, lease_ms)
            == UploadRole::NotInvolved
        {
            return Err(AttemptError::NotOurs);
        }
        record
    };
    if let UploadPhase::Stored { bytes, .. } = record.phase
        && !host.is_spooled(bytes)?
    {
        // before the takeover, because the former owner then deletes its spool
        host.check_spool_space(bytes).map_err(AttemptError::Decline)?;
        history.is_guest = true;
    }
    Attempt::begin(host, upload).await?.finish(history).await
}

/// One attempt with its own ballot.
struct Attempt<'a, W> {
    host: &'a W,
    record: UploadRecord,
    writer: TrackWriter<'a, W>,
    upgrade: UpgradeRecord,
    sha256: Hash,
    bytes: u64,
}

impl<'a, W: UploadHost> Attempt<'a, W> {
    /// Takes the upload over, which stops all earlier attempts.
    async fn begin(host: &'a W, upload: UploadId) -> Result<Self, AttemptError> {
        let take = Command::UploadTakeOver { upload, node: host.node().node_id() };
        let opened = host.node().propose(take).await?.into_result().map_err(Failure::from)?;
        let Response::Opened { ballot, asset, version, scheme, since, .. } = opened else {
            return Err(AttemptError::NotOurs);
        };
        let state = host.node().linearizable_state().await?;
        let view = state.view();
        let record = view.upload(upload)?.ok_or(AttemptError::NotOurs)?;
        let (UploadPhase::Received { sha256, bytes } | UploadPhase::Stored { sha256, bytes }) =
            record.phase
        else {
            return Err(AttemptError::NotOurs);
        };
        let layout = view
            .layout(since)?
            .ok_or_else(|| internal("the layout that this upload writes to no longer exists"))?;
        let writer = TrackWriter {
            host,
            asset,
            version,
            ballot,
            scheme,
            layout,
            committed: Mutex::default(),
        };
        Ok(Self { host, record, writer, upgrade: view.upgrade()?, sha256, bytes })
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

    async fn finish(self, history: &mut History) -> Result<(), AttemptError> {
        match self.steps(history).await {
            Err(AttemptError::Rejected(failure)) => self.reject(failure).await,
            // another node may have enough room to finish it
            Err(AttemptError::Retry(failure))
                if failure.code == ErrorCode::NoSpace && history.is_guest =>
            {
                Err(AttemptError::Decline(failure))
            }
            // waiting would keep the file in the spool, which needs room itself
            Err(AttemptError::Retry(failure)) if failure.code == ErrorCode::NoSpace => {
                self.give_up(failure).await
            }
            ended => ended,
        }
    }

    async fn steps(&self, history: &mut History) -> Result<(), AttemptError> {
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
        let mut plan = match self.probe(&mut history.probe_kills).await? {
            Ok(plan) => plan,
            Err(why) if self.is_stored() => return self.commit(Vec::new(), None, Some(why)).await,
            Err(why) => return Err(AttemptError::Rejected(rejected(why))),
        };
        let mut sidecars = unless_cancelled(self.host, self.store_sidecars(&plan)).await??;
        self.fit_plan(&mut plan, &sidecars);
        if !self.is_stored() && self.record.options.keep_original {
            self.report_stage(ProcessingStage::Storing { bytes: self.bytes });
            let track =
                unless_cancelled(self.host, self.store_original(&plan.source.container)).await??;
            let (upload, ballot, source) = (self.record.id, self.ballot(), plan.source.clone());
            match self
                .propose(Command::OriginalStored {
                    upload,
                    ballot,
                    source,
                    track: Box::new(track),
                    sidecars: sidecars.clone(),
                })
                .await?
            {
                Response::Listed { video, .. } => self.host.on_event(UploadEvent::Listed(video)),
                _ => return Err(AttemptError::NotOurs),
            }
        }
        if self.record.options.keep_original {
            // they are committed with the original
            sidecars.clear();
        }
        self.report_stage(ProcessingStage::Segmenting {
            duration_ms: plan.source.duration_us / 1_000,
            tracks: plan.tracks.len(),
        });
        let conversion = history.conversion.get_or_insert_with(|| Conversion::new(plan));
        conversion.run(&self.writer, self.bytes).await?;
        self.commit_or_reject(conversion, sidecars).await
    }

    /// The tracks of the subtitles and the poster that came with the file. An earlier attempt may have committed them.
    async fn store_sidecars(&self, plan: &MediaPlan) -> Result<Vec<Track>, AttemptError> {
        if !self.upgrade.has_media_details() {
            return Ok(Vec::new());
        }
        if self.is_stored() {
            let head = self.host.node().linearizable_state().await?.view().head(self.asset())?;
            return Ok(head
                .into_iter()
                .flat_map(|head| head.tracks)
                .filter(|track| track.kind != TrackKind::Original)
                .collect());
        }
        let sidecars = self.host.read_sidecars().await?;
        let embedded =
            plan.tracks.iter().filter(|plan| plan.track.kind == TrackKind::Subtitle).count();
        let tracks = sidecar_tracks(&sidecars, embedded).map_err(AttemptError::Rejected)?;
        let writes = tracks.into_iter().zip(sidecars).map(|(track, sidecar)| {
            let whole = ChunkedSegment {
                start_us: 0,
                duration_us: 0,
                chunks: self.writer.chunks(sidecar.data),
                memory: None,
            };
            self.writer.write(track, stream::iter([whole]), |_, _| {})
        });
        Ok(try_join_all(writes).await?)
    }

    /// Leaves out the tracks that the asset cannot have beside its original and these sidecars.
    fn fit_plan(&self, plan: &mut MediaPlan, sidecars: &[Track]) {
        let room = self.upgrade.tracks_max() - 1 - sidecars.len();
        for (at, TrackPlan { stream, track, .. }) in plan.tracks.clone().into_iter().enumerate() {
            if sidecars.iter().any(|sidecar| sidecar.name == track.name) {
                plan.leave_out(stream, "a file beside the video takes its place");
            } else if track.kind == TrackKind::Poster && !self.upgrade.has_media_details() {
                plan.leave_out(stream, "cover art, not video");
            } else if at >= room {
                plan.leave_out(stream, &format!("more than {room} tracks"));
            }
        }
    }

    /// The planned tracks, or what is wrong with the file. A killed probe is repeated with the next retry.
    async fn probe(&self, kills: &mut u32) -> Result<Result<MediaPlan, String>, AttemptError> {
        match unless_cancelled(self.host, self.host.probe()).await? {
            Ok(plan) => {
                *kills = 0;
                Ok(Ok(plan))
            }
            Err(ProcessError::NotRunnable(failure)) => Err(AttemptError::Retry(failure)),
            Err(ProcessError::Killed(why)) if *kills < PROBE_KILLS_MAX => {
                *kills += 1;
                Err(AttemptError::Retry(internal(why)))
            }
            Err(
                ProcessError::Failed(why) | ProcessError::TimedOut(why) | ProcessError::Killed(why),
            ) => Ok(Err(why)),
        }
    }

    fn report_stage(&self, stage: ProcessingStage) {
        let (copies, quorum) = self.writer.copies_and_quorum();
        self.host.on_event(UploadEvent::StageStarted { stage, copies, quorum });
    }

    /// Restores the spool from the stored and verified chunks of the original.
    async fn fetch_original(&self) -> Result<(), AttemptError> {
        let (host, node) = (self.host, self.host.node());
        let head = node
            .linearizable_state()
            .await?
            .view()
            .head(self.asset())?
            .ok_or(AttemptError::NotOurs)?;
        let original = head.tracks.iter().find(|track| track.name == ORIGINAL_TRACK);
        let original =
            original.ok_or_else(|| internal("the manifest does not list the original"))?;
        let mut file = host.create_spool().await?;
        let mut left = self.bytes;
        for no in 0..original.parts.len() {
            host.check_spool_space(left)?;
            let mut stored = StoredPart::load(node, &head, original, no).await?;
            for segment in stored.part.segments.clone() {
                for chunk in &segment.chunks {
                    file = host.append_spool(file, stored.read(node, &head, chunk).await?).await?;
                }
                left = left.saturating_sub(segment.bytes());
            }
        }
        Ok(host.sync_spool(file).await?)
    }

    async fn store_original(&self, container: &str) -> Result<Track, AttemptError> {
        let (mut sender, segments) = mpsc::channel(0);
        let chunk_bytes_max = self.host.chunk_bytes_max();
        let reading = async move {
            for at in (0..self.bytes).step_by(chunk_bytes_max) {
                let left = usize::try_from(self.bytes - at).unwrap_or(chunk_bytes_max);
                let chunk = self.host.read_spool(at, left.min(chunk_bytes_max)).await?;
                let made = ChunkedSegment {
                    start_us: 0,
                    duration_us: 0,
                    chunks: vec![chunk],
                    memory: None,
                };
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

    /// The upload fails if a video has no video track, or an audio file no audio track. Other lost tracks are recorded.
    async fn commit_or_reject(
        &self,
        conversion: &Conversion,
        sidecars: Vec<Track>,
    ) -> Result<(), AttemptError> {
        let (mut plan, Conversion { made, lost, .. }) = (conversion.media.clone(), conversion);
        let has_video = plan.tracks.iter().any(|track| track.track.kind == TrackKind::Video);
        let main = if has_video { TrackKind::Video } else { TrackKind::Audio };
        lost.iter().for_each(|(track, why)| plan.leave_out(track.stream, why));
        let tracks: Vec<_> = made.iter().map(|made| made.track.clone()).chain(sidecars).collect();
        if tracks.iter().any(|track| track.kind == main) {
            let end_us = tracks.iter().map(|track| track.duration_us).max().unwrap_or(0);
            plan.note_damage(end_us, conversion.had_read_errors, self.upgrade.has_media_details());
            if self.upgrade.has_media_details() {
                for command in index_commands(self.asset(), made) {
                    self.propose(command).await?;
                }
            }
            return self.commit(tracks, Some(plan.source), None).await;
        }
        let why = |(track, why): &(TrackPlan, String)| {
            format!("{} {}: {why}", track.track.kind.as_str(), track.codec)
        };
        let why = lost.iter().map(why).collect::<Vec<_>>().join("; ");
        if self.record.options.keep_original {
            self.commit(Vec::new(), Some(plan.source), Some(why)).await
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
        let (upload, ballot, code) =
            (self.record.id, self.ballot(), failure.code.name().to_owned());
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
