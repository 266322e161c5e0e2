//! From a received file to a playable video: get a ballot, probe the file, convert the
//! tracks, derive the original from them, commit. If the original is not derived, it is stored as
//! early as possible.
//!
//! Every step can be repeated from its start under a higher ballot. So after any error (full disk,
//! no quorum, crash) the upload is retried later, and only an invalid file makes it fail.
//!
//! Invariants:
//! - Only the owner of the ballot can commit. After a takeover, this node stops.
//! - The lease is renewed until the upload is finished, also while it waits for a retry.
//! - A stored original is kept, whatever happens to the tracks.

use std::{pin::pin, time::Duration};

use futures::{
    future::{FutureExt, pending, select, try_join_all},
    stream,
};
use vs_core::{
    backoff::Backoff,
    error::{ErrorCode, Failure},
    hash::Hash,
    id::{AssetId, Ballot, UploadId},
    limit::SIDECARS_MAX,
    manifest::{ORIGINAL_TRACK, Track, TrackKind},
};
use vsd_core_cluster::{
    cluster::{MetaState, NodeHost, Unavailable, write::writable_scheme},
    derive::{
        error::NotDerived,
        policy::{expected_saving, is_deriving_on, sources_among},
        proof::ProofMethod,
        received::ReceivedFile,
    },
};
use vsd_core_state::meta::{
    Command, LibraryCommand, TableError,
    table::{
        Reason, Rejection, Response, SettingName, SourceInfo, UnplayableCause, UploadPhase,
        UploadRecord, assets::PROBE_REVISION,
    },
};

use super::{
    convert::{Conversion, Interruption, Until},
    head_start::HeadStart,
    host::{ProcessError, ProcessingStage, UploadEvent, unless_cancelled},
    index::index_commands,
    lease::{UploadRole, keep_lease, upload_role},
    original::{Derivation, ExpectedFile, OriginalFile, StoredRecipes},
    pack::index_pack,
    parts::CommitMode,
    rescue::{Rescue, rescue_tracks},
    sidecar::{Sidecar, empty_tracks},
    stored_part::StoredPart,
    track_plan::{MediaPlan, TrackPlan},
    truncation::check_end,
    unplayable::Unplayable,
    upload_host::{Sharing, UploadHost},
    writer::{ChunkedSegment, ReplicaCheck, TrackWriter, WriteTarget},
};

/// The delay before a retry doubles up to the maximum.
const BACKOFF: Backoff = Backoff { first: Duration::from_secs(1), max: Duration::from_secs(60) };
/// After this many crashed probes in a row, over a minute at least, the file counts as the reason.
const PROBE_CRASHES_MAX: u32 = 6;
/// After this many failed attempts the original is stored first, so that it does not stay in one
/// spool for as long as its tracks keep failing. The job that shrinks derives it later.
const DERIVING_FAILURES_MAX: u32 = 3;
const REASON_CHARS_MAX: usize = 1_000;

/// Why this node stops processing an upload.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum UploadOutcome {
    /// The upload is finished, or belongs to another node.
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
    has_begun: bool,
    probe_crashes: u32,
    /// After ffmpeg or ffprobe was killed, all further attempts run alone.
    sharing: Sharing,
    failures: u32,
    /// The tracks that were stored in advance, kept for the first attempt that reaches the probe.
    head_start: Option<HeadStart>,
    conversion: Option<Conversion>,
    /// Why the original is stored, once deriving it was tried.
    not_derived: Option<NotDerived>,
}

/// How deriving an original has ended.
#[derive(Debug)]
enum DeriveOutcome {
    Proven(Box<Derivation>),
    GivenUp(NotDerived),
    NotWorthTrying,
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
    /// A track is made in another way, which needs a new ballot.
    NewBallot,
    /// ffmpeg or ffprobe was killed, so the upload is retried alone.
    Killed(String),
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
            Interruption::Killed(why) => Self::Killed(why),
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

fn rejected_as(Unplayable { cause, reason }: Unplayable) -> Failure {
    match cause {
        UnplayableCause::Killed => Failure { code: ErrorCode::Killed, ..rejected(reason) },
        UnplayableCause::NoSpace | UnplayableCause::Unreadable => rejected(reason),
    }
}

/// Processes an upload whose file is complete in the spool or stored, with retries, and renews its
/// lease.
pub async fn process_upload<W: UploadHost>(host: &W, upload: UploadId) -> UploadOutcome {
    let renewing = async {
        keep_lease(host, upload).await;
        host.on_event(UploadEvent::OwnershipLost);
        host.cancel();
        // The attempt notices the cancellation and ends by itself.
        pending().await
    };
    select(pin!(retry_until_done(host, upload)), pin!(renewing)).await.factor_first().0
}

/// Makes one attempt after another, with a growing pause between them.
async fn retry_until_done<W: UploadHost>(host: &W, upload: UploadId) -> UploadOutcome {
    let Ok(head_start) = unless_cancelled(host, host.take_head_start()).await else {
        return UploadOutcome::Cancelled;
    };

    let mut wait = BACKOFF.first;
    let mut history = History { head_start, ..History::default() };
    loop {
        let Ok(turn) = unless_cancelled(host, host.acquire_slot(history.sharing)).await else {
            return UploadOutcome::Cancelled;
        };
        let mut result = Box::pin(attempt(host, upload, &mut history)).await;
        drop(turn);
        if host.cancelled().now_or_never().is_some() {
            return UploadOutcome::Cancelled;
        }

        // The log may reject a command for other reasons than a takeover, so the record decides.
        if matches!(result, Err(AttemptError::NotOurs)) && !is_over(host, upload).await {
            result = Err(AttemptError::Retry(internal(
                "the metadata log refused a command of this upload",
            )));
        }
        // `Busy` may mean that another node has taken the upload over.
        if matches!(&result, Err(AttemptError::Retry(failure)) if failure.code == ErrorCode::Busy)
            && is_over(host, upload).await
        {
            return UploadOutcome::Finished;
        }

        match result {
            Ok(()) | Err(AttemptError::NotOurs) => return UploadOutcome::Finished,
            Err(AttemptError::NewBallot) => continue,
            Err(AttemptError::Killed(why)) => {
                history.sharing = Sharing::Alone;
                host.on_event(UploadEvent::ProcessKilled { why: &why });
            }
            Err(AttemptError::Decline(failure)) => {
                host.on_event(UploadEvent::Declined(&failure));
                return UploadOutcome::Declined;
            }
            Err(AttemptError::Rejected(failure) | AttemptError::Retry(failure)) => {
                history.failures += 1;
                host.on_event(UploadEvent::RetryScheduled(&failure));
            }
        }

        if unless_cancelled(host, host.node().sleep(wait)).await.is_err() {
            return UploadOutcome::Cancelled;
        }
        wait = BACKOFF.after(wait);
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

/// Checks that this node may process the upload, gets a ballot for it, and processes it.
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
        // Check this before the takeover, because the former owner then deletes its spool.
        host.check_spool_space(bytes).map_err(AttemptError::Decline)?;
        history.is_guest = true;
    }

    // The ballot of an upload that was only just received has no parts and no writer to stop.
    let is_first_attempt = !std::mem::replace(&mut history.has_begun, true);
    let is_own = record.node == host.node().node_id();
    let is_fresh = is_own && matches!(record.phase, UploadPhase::Received { .. });
    let ballot = if is_first_attempt && is_fresh && host.claim_unused_ballot() {
        host.on_event(UploadEvent::FirstBallotUsed(record.ballot));
        record.ballot
    } else {
        take_over(host, upload).await?
    };
    Attempt::begin(host, upload, ballot).await?.finish(history).await
}

/// Gets a higher ballot, which stops all earlier attempts.
async fn take_over<W: UploadHost>(host: &W, upload: UploadId) -> Result<Ballot, AttemptError> {
    let take = Command::UploadTakeOver { upload, node: host.node().node_id() };
    match host.node().propose(take).await?.into_result().map_err(Failure::from)? {
        Response::Opened { ballot, .. } => Ok(ballot),
        _ => Err(AttemptError::NotOurs),
    }
}

/// One attempt with its own ballot.
struct Attempt<'a, W: UploadHost> {
    host: &'a W,
    record: UploadRecord,
    writer: TrackWriter<'a, W>,
    is_deriving_on: bool,
    sha256: Hash,
    bytes: u64,
    received: Option<ReceivedFile>,
}

impl<'a, W: UploadHost> Attempt<'a, W> {
    async fn begin(host: &'a W, upload: UploadId, ballot: Ballot) -> Result<Self, AttemptError> {
        let state = host.node().linearizable_state().await?;
        let view = state.view();
        let record = view.upload(upload)?.ok_or(AttemptError::NotOurs)?;
        let (UploadPhase::Received { sha256, bytes } | UploadPhase::Stored { sha256, bytes }) =
            record.phase
        else {
            return Err(AttemptError::NotOurs);
        };

        let asset = view.asset(record.asset)?.ok_or(AttemptError::NotOurs)?;
        let layout = view
            .layout(record.since)?
            .ok_or_else(|| internal("the layout that this upload writes to no longer exists"))?;
        let scheme = writable_scheme(host.node(), &view, asset.scheme, &layout)?;
        let target =
            WriteTarget { asset: asset.id, version: record.version, ballot, scheme, layout };

        let writer = TrackWriter::with_mode(host, target, ReplicaCheck::Crc, CommitMode::Deferred);
        Ok(Self {
            host,
            record,
            writer,
            is_deriving_on: is_deriving_on(&view)?,
            sha256,
            bytes,
            received: host.received(),
        })
    }

    fn asset(&self) -> AssetId {
        self.writer.target.asset
    }

    fn ballot(&self) -> Ballot {
        self.writer.target.ballot
    }

    fn is_stored(&self) -> bool {
        matches!(self.record.phase, UploadPhase::Stored { .. })
    }

    /// Runs the steps, and ends the upload if the file is invalid or there is no room for it.
    async fn finish(self, history: &mut History) -> Result<(), AttemptError> {
        let ended = self.steps(history).await;

        // The next attempt keeps the tracks that are made, so their parts have to be in the log.
        if ended.is_err() && !self.flush_parts().await {
            history.conversion = None;
        }

        match ended {
            Err(AttemptError::Rejected(failure)) => self.reject(failure).await,
            // Another node may have enough room to finish it.
            Err(AttemptError::Retry(failure))
                if failure.code == ErrorCode::NoSpace && history.is_guest =>
            {
                Err(AttemptError::Decline(failure))
            }
            // Waiting would keep the file in the spool, which needs room itself.
            Err(AttemptError::Retry(failure)) if failure.code == ErrorCode::NoSpace => {
                self.give_up(failure).await
            }
            ended => ended,
        }
    }

    /// Whether all parts of this attempt are in the log now.
    async fn flush_parts(&self) -> bool {
        matches!(unless_cancelled(self.host, self.writer.parts.flush()).await, Ok(Ok(())))
    }

    async fn steps(&self, history: &mut History) -> Result<(), AttemptError> {
        self.writer.report_stage(ProcessingStage::Probing);
        if !self.host.is_spooled(self.bytes)? {
            if !self.is_stored() {
                return Err(AttemptError::Rejected(Failure::new(
                    ErrorCode::Integrity,
                    "the uploaded file is missing from the spool: upload it again",
                )));
            }
            unless_cancelled(self.host, self.fetch_original()).await??;
        }

        if self.record.options.is_pack {
            return self.store_pack().boxed().await;
        }

        let head_start = history.head_start.take();
        let probed = match &head_start {
            Some(head_start) => Ok(head_start.probed().clone()),
            None => self.probe(history).await?,
        };
        let mut plan = match probed {
            Ok(plan) => plan,
            Err(why) if self.is_stored() => {
                return self.commit(Vec::new(), &[], None, Some(why)).await;
            }
            Err(why) if self.keeps_unprobed(&why) => return self.keep_unplayable(why).await,
            Err(why) => return Err(AttemptError::Rejected(rejected_as(why))),
        };

        check_end(self.host, &mut plan, self.bytes).await?;

        let mut sidecars = unless_cancelled(self.host, self.store_sidecars(&plan.tracks)).await??;
        plan.fit(&sidecars);

        let mut recipes = None;
        if let Some(head_start) = head_start
            && head_start.fits(self.host.node(), &plan, &self.writer.target)
        {
            let (conversion, its_recipes) = head_start.commit(&self.writer).await?;
            self.host.on_event(UploadEvent::HeadStartUsed);
            history.conversion = Some(conversion);
            recipes = its_recipes;
        }
        let conversion = history.conversion.get_or_insert_with(|| Conversion::new(plan.clone()));

        let needs_original = self.record.stores_original() && !self.is_stored();
        let may_derive = history.not_derived.is_none() && history.failures < DERIVING_FAILURES_MAX;
        if needs_original && self.is_deriving_on && may_derive {
            if recipes.is_none() {
                conversion.report_start(&self.writer);
                recipes = self.original_file().convert_with_recipes(conversion).boxed().await?;
            }
            match self.derive_original(conversion, &sidecars, recipes).await? {
                DeriveOutcome::Proven(derivation) => {
                    return self.commit_derived(conversion, &sidecars, *derivation).await;
                }
                DeriveOutcome::GivenUp(why) => {
                    self.host.on_event(UploadEvent::OriginalNotDerived(&why));
                    history.not_derived = Some(why);
                }
                DeriveOutcome::NotWorthTrying => {}
            }
        }

        if needs_original {
            self.list_with_original(plan.source, &sidecars).await?;
        }
        if history.not_derived == Some(NotDerived::LittleGain) {
            self.propose(Command::OriginalNotDerivable { asset: self.asset() }).await?;
        }
        if self.record.stores_original() {
            // They were committed with the original.
            sidecars.clear();
        }

        conversion.report_start(&self.writer);
        conversion.run(&self.writer, self.bytes, Until::End).await?;
        if !self.record.stores_original() && !conversion.mismatches.is_empty() {
            return self.require_original().await;
        }
        self.commit_or_reject(conversion, &sidecars).await
    }

    /// Makes the upload keep its original, because a track has failed its check. The next attempt stores it, and keeps the
    /// tracks.
    async fn require_original(&self) -> Result<(), AttemptError> {
        let upload = self.record.id;
        let command = LibraryCommand::OriginalRequired { upload, ballot: self.ballot() };
        self.propose(command.into()).await?;
        Err(AttemptError::NewBallot)
    }

    /// Derives the original from the tracks that were made, with the recipes that were made behind
    /// them if there are any. The error ends the attempt.
    async fn derive_original(
        &self,
        conversion: &Conversion,
        sidecars: &[Track],
        recipes: Option<StoredRecipes>,
    ) -> Result<DeriveOutcome, AttemptError> {
        let tracks = conversion.tracks_with(sidecars);
        let is_complete = !conversion.transcodes_video() && conversion.has_main_track();
        if !is_complete || expected_saving(self.bytes, &tracks).is_none() {
            return Ok(DeriveOutcome::NotWorthTrying);
        }

        let original = self.original_file();
        let sources = sources_among(&tracks);
        let expected = ExpectedFile {
            container: &conversion.media.source.container,
            sha256: self.sha256,
            received: self.received.as_ref(),
        };
        let deriving = async {
            let recipes = match recipes {
                Some(recipes) => recipes,
                None => {
                    self.writer.report_stage(ProcessingStage::Storing { bytes: self.bytes });
                    original.make_recipes(&sources).await?
                }
            };
            original.commit_recipes(recipes, &sources, expected).await
        };

        Ok(match unless_cancelled(self.host, deriving.boxed()).await? {
            Ok(derivation) => DeriveOutcome::Proven(Box::new(derivation)),
            Err(why) => DeriveOutcome::GivenUp(why),
        })
    }

    fn original_file(&self) -> OriginalFile<'_, W> {
        let method = if self.received.is_some() { ProofMethod::Spool } else { ProofMethod::Sha256 };
        OriginalFile { writer: &self.writer, bytes: self.bytes, method }
    }

    /// Stores the original, and lists the video with it.
    async fn list_with_original(
        &self,
        source: SourceInfo,
        sidecars: &[Track],
    ) -> Result<(), AttemptError> {
        if self.writer.has_committed(ORIGINAL_TRACK) {
            return Err(AttemptError::NewBallot);
        }
        self.writer.report_stage(ProcessingStage::Storing { bytes: self.bytes });
        let track = unless_cancelled(self.host, self.store_original(&source.container)).await??;

        self.host.review_audience().await?;
        let stored = Command::OriginalStored {
            upload: self.record.id,
            ballot: self.ballot(),
            source,
            track: Box::new(track),
            sidecars: sidecars.to_vec(),
        };
        let Response::Listed { video, .. } = self.propose(stored).await? else {
            return Err(AttemptError::NotOurs);
        };
        self.host.on_event(UploadEvent::Listed(video));
        Ok(())
    }

    /// Stores a file that cannot be probed as the original of a failed video.
    async fn keep_unplayable(&self, why: Unplayable) -> Result<(), AttemptError> {
        let sidecars = unless_cancelled(self.host, self.store_sidecars(&[])).await??;
        self.list_with_original(source_without_streams("unknown"), &sidecars).await?;
        self.commit(Vec::new(), &[], None, Some(why)).await
    }

    /// Stores a pack as an original without tracks. Its files are noted first, so that it is never listed without them.
    async fn store_pack(&self) -> Result<(), AttemptError> {
        if !self.is_stored() {
            self.check_repairs_same_pack()?;
            let indexed = unless_cancelled(self.host, index_pack(self.host, self.bytes)).await??;
            let files = indexed.map_err(AttemptError::Rejected)?;
            let upload = self.record.id;
            self.propose(
                LibraryCommand::PackIndexed { upload, ballot: self.ballot(), files }.into(),
            )
            .await?;

            self.list_with_original(source_without_streams("tar"), &[]).await?;
        }
        self.commit(Vec::new(), &[], None, None).await
    }

    /// Refuses to repair a pack with other bytes, which would not hold the files that it lists.
    fn check_repairs_same_pack(&self) -> Result<(), AttemptError> {
        let old =
            self.host.node().local_state().view().asset_replaced_by(&self.record, &self.sha256)?;
        let is_same = old.is_some_and(|old| old.sha256 == Some(self.sha256));
        if self.record.repair.target.is_some() && !is_same {
            return Err(AttemptError::Rejected(Rejection::from(Reason::NothingToRepair).into()));
        }
        Ok(())
    }

    /// The tracks of the subtitles and the poster that came with the file. An earlier attempt may
    /// have committed them.
    async fn store_sidecars(&self, planned: &[TrackPlan]) -> Result<Vec<Track>, AttemptError> {
        if self.is_stored() {
            let head = self.host.node().linearizable_state().await?.view().head(self.asset())?;
            return Ok(head
                .into_iter()
                .flat_map(|head| head.tracks)
                .filter(|track| track.kind != TrackKind::Original)
                .collect());
        }

        let sent = self.host.read_sidecars().await?;
        let sidecars = self.with_rescued_tracks(sent).boxed().await?;

        let embedded = planned.iter().filter(|plan| plan.track.kind == TrackKind::Subtitle).count();
        let tracks = empty_tracks(&sidecars, embedded).map_err(AttemptError::Rejected)?;
        let writes = tracks.into_iter().zip(sidecars).map(|(track, sidecar)| {
            let whole = ChunkedSegment::untimed(self.writer.chunks(sidecar.data));
            self.writer.write(track, stream::iter([whole]), |_, _| {})
        });
        Ok(try_join_all(writes).await?)
    }

    /// The sidecars that were sent, behind the added tracks of the asset that this upload replaces.
    async fn with_rescued_tracks(&self, sent: Vec<Sidecar>) -> Result<Vec<Sidecar>, AttemptError> {
        let node = self.host.node();
        let old = node.local_state().view().asset_replaced_by(&self.record, &self.sha256)?;
        let Some(old) = old else {
            return match self.record.repair.target {
                Some(_) => {
                    Err(AttemptError::Rejected(Rejection::from(Reason::NothingToRepair).into()))
                }
                None => Ok(sent),
            };
        };

        // What another account sends is for its own video, whatever tracks the others have.
        let videos = node.local_state().view().videos_of(old.id, u32::MAX)?;
        let is_own = self.record.repair.target.is_some()
            || videos.iter().any(|video| video.access.owner == self.record.access.owner);
        let (merged, separate) = if is_own { (sent, Vec::new()) } else { (Vec::new(), sent) };
        let Rescue { mut sidecars, lost, obstacle } =
            rescue_tracks(node, &old, &self.sha256, merged).await;
        sidecars.extend(separate.into_iter().take(SIDECARS_MAX.saturating_sub(sidecars.len())));

        // Any other upload becomes a second video then, and the old one stays.
        if let Some(obstacle) = obstacle
            && self.record.repair.target.is_some()
        {
            let why = "the video's subtitles or poster are currently unreadable, and a repair would \
                       lose them; start any nodes that are down, and check that its tier is reachable";
            let refusal = Failure::new(ErrorCode::Integrity, "the video was not repaired");
            return Err(AttemptError::Rejected(refusal.because(why).because(obstacle)));
        }

        if lost != self.record.repair.lost_tracks {
            let upload = self.record.id;
            let give_up =
                Command::UploadGiveUpTracks { upload, ballot: self.ballot(), tracks: lost };
            self.propose(give_up).await?;
        }
        Ok(sidecars)
    }

    /// The planned tracks, or why there are none. A probe that has crashed or was killed is repeated
    /// with the next attempt.
    async fn probe(
        &self,
        history: &mut History,
    ) -> Result<Result<MediaPlan, Unplayable>, AttemptError> {
        match unless_cancelled(self.host, self.host.probe()).await? {
            Ok(plan) => {
                history.probe_crashes = 0;
                Ok(Ok(plan))
            }
            Err(ProcessError::NotRunnable(failure)) => Err(AttemptError::Retry(failure)),
            Err(ProcessError::Killed(why)) => match history.sharing {
                Sharing::Shared => Err(AttemptError::Killed(why)),
                Sharing::Alone => Ok(Err(Unplayable::killed(&why))),
            },
            Err(ProcessError::Crashed(why)) if history.probe_crashes < PROBE_CRASHES_MAX => {
                history.probe_crashes += 1;
                Err(AttemptError::Retry(internal(why)))
            }
            Err(
                ProcessError::Failed(why)
                | ProcessError::TimedOut(why)
                | ProcessError::Crashed(why),
            ) => Ok(Err(Unplayable::unreadable(why))),
        }
    }

    /// Whether a file that could not be probed for this reason is stored all the same.
    fn keeps_unprobed(&self, why: &Unplayable) -> bool {
        let can_keep = self.record.stores_original() && self.record.repair.target.is_none();
        let is_blameless = why.cause == UnplayableCause::Killed;
        self.record.keeps_unplayable || (is_blameless && can_keep)
    }

    /// Restores the spool from the stored and verified chunks of the original.
    async fn fetch_original(&self) -> Result<(), AttemptError> {
        let host = self.host;
        let node = host.node();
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
            let stored = StoredPart::load(node, &head, original, no).await?;
            for segment in &stored.part.segments {
                for chunk in &segment.chunks {
                    file = host.append_spool(file, stored.read(chunk).await?).await?;
                }
                left = left.saturating_sub(segment.bytes());
            }
        }
        Ok(host.sync_spool(file).await?)
    }

    /// Stores the spooled file as the original track, and checks it against the upload's hash.
    async fn store_original(&self, container: &str) -> Result<Track, AttemptError> {
        let track = self.original_file().store(container).await?;
        if track.sha256 != self.sha256 {
            return Err(AttemptError::Rejected(Failure::new(
                ErrorCode::Integrity,
                "checksum mismatch: the spool file differs from what was received",
            )));
        }
        Ok(track)
    }

    /// The upload fails if a video has no video track, or an audio file no audio track. Other lost
    /// tracks are recorded.
    async fn commit_or_reject(
        &self,
        conversion: &Conversion,
        sidecars: &[Track],
    ) -> Result<(), AttemptError> {
        let source = conversion.describe_source();
        if conversion.has_main_track() {
            self.store_indexes(conversion).await?;
            return self
                .commit(conversion.tracks_with(sidecars), sidecars, Some(source), None)
                .await;
        }

        // Nothing can be played. The upload ends with only its original, or fails without one.
        let why = conversion.why_lost();
        if self.record.stores_original() {
            self.commit(Vec::new(), &[], Some(source), Some(why)).await
        } else {
            Err(AttemptError::Rejected(rejected_as(why)))
        }
    }

    async fn store_indexes(&self, conversion: &Conversion) -> Result<(), AttemptError> {
        for command in index_commands(self.asset(), &conversion.made) {
            self.propose(command).await?;
        }
        Ok(())
    }

    /// Ends the upload with its tracks and its derived original. Only now is it stored (DUR-1).
    async fn commit_derived(
        &self,
        conversion: &Conversion,
        sidecars: &[Track],
        Derivation { original, rest }: Derivation,
    ) -> Result<(), AttemptError> {
        // The last pages of the index share the entry of the commit.
        let mut indexes = index_commands(self.asset(), &conversion.made);
        let mut commands = Vec::from_iter(indexes.pop());
        for command in indexes {
            self.propose(command).await?;
        }

        let mut tracks = conversion.tracks_with(sidecars);
        tracks.push(rest);
        self.host.review_audience().await?;
        commands.push(Command::CommitDerived {
            upload: self.record.id,
            ballot: self.ballot(),
            source: conversion.describe_source(),
            original: Box::new(original),
            tracks,
            sidecars: names_of(sidecars),
        });
        self.propose_together(commands).await.map(drop)
    }

    /// Ends the upload with these tracks. `failure` says why there are none.
    async fn commit(
        &self,
        tracks: Vec<Track>,
        sidecars: &[Track],
        source: Option<SourceInfo>,
        failure: Option<Unplayable>,
    ) -> Result<(), AttemptError> {
        let cause = failure.as_ref().map(|why| why.cause);
        let failure = failure.map(|why| why.reason.chars().take(REASON_CHARS_MAX).collect());
        let upload = self.record.id;
        let ballot = self.ballot();
        self.host.review_audience().await?;
        self.propose(Command::Commit {
            upload,
            ballot,
            tracks,
            source,
            failure,
            cause,
            sidecars: names_of(sidecars),
        })
        .await
        .map(drop)
    }

    /// Ends the upload as failed.
    async fn reject(&self, failure: Failure) -> Result<(), AttemptError> {
        let upload = self.record.id;
        let ballot = self.ballot();
        let code = failure.code.name().to_owned();
        let reason = text_of(&failure).chars().take(REASON_CHARS_MAX).collect();
        self.propose(Command::UploadFail { upload, ballot, code, reason }).await.map(drop)
    }

    /// There is no room. A stored original is kept; otherwise the upload fails.
    async fn give_up(&self, failure: Failure) -> Result<(), AttemptError> {
        let reason = text_of(&failure);
        match self.reject(failure).await {
            Err(AttemptError::NotOurs) => {
                self.commit(Vec::new(), &[], None, Some(Unplayable::without_room(&reason))).await
            }
            ended => ended,
        }
    }

    async fn propose(&self, command: Command) -> Result<Response, AttemptError> {
        self.propose_together(vec![command]).await
    }

    /// Proposes the commands in one entry with the parts that wait. Returns the response to the last.
    async fn propose_together(&self, commands: Vec<Command>) -> Result<Response, AttemptError> {
        let refused = match self.writer.parts.propose(commands).await?.into_result() {
            Ok(response) => return Ok(response),
            Err(refused) => Failure::from(refused),
        };

        // The command breaks a rule of the log, which a retry will not change.
        if refused.code == ErrorCode::Invalid {
            self.host.on_event(UploadEvent::CommandRefused(&refused));
        }
        Err(refused.into())
    }
}

fn source_without_streams(container: &str) -> SourceInfo {
    SourceInfo {
        container: container.to_owned(),
        probe_revision: Some(PROBE_REVISION),
        ..SourceInfo::default()
    }
}

fn text_of(failure: &Failure) -> String {
    if failure.why.is_empty() { failure.what.clone() } else { failure.why.join("; ") }
}

fn internal(what: impl Into<String>) -> Failure {
    Failure::new(ErrorCode::Internal, what.into())
}

fn names_of(tracks: &[Track]) -> Vec<String> {
    tracks.iter().map(|track| track.name.clone()).collect()
}
