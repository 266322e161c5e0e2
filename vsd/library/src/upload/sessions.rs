//! Upload sessions: the live part in memory, and what a client sees of it and the record.

use std::{
    collections::HashMap,
    path::PathBuf,
    sync::{
        Arc, Mutex,
        atomic::{AtomicBool, AtomicU64, Ordering::Relaxed},
    },
};

use tokio::sync::{Semaphore, oneshot, watch};
use tokio_util::{
    sync::{CancellationToken, DropGuard},
    task::TaskTracker,
};
use vs_core::{
    erased::Erased,
    error::{ErrorCode, Failure},
    id::{AssetId, NodeId, UploadId, VideoId},
    state::NodeState,
    sync::lock,
};
use vs_library::{dates::date::RecordedDate, naming::VideoKind};
use vs_wire::v1::{self, SessionState};
use vsd_base::{
    boxed,
    config::{Config, MediaConfig},
    files::{NO_INODES, NO_INODES_HINT},
    metrics::{Histogram, Metrics, Value},
    rpc::to_wall_ms,
};
use vsd_cluster::{DaemonHost, disk_changes::manager::DiskParts};
use vsd_core_cluster::derive::received::ReceivedFile;
use vsd_core_engine::storage::cipher::KeyRing;
use vsd_core_media::{
    packaging::presentation::Presentation,
    upload::{
        head_start::HeadStart,
        host::ProcessingStage,
        lease::DeclinedUploads,
        segment::SEGMENT_BYTES_MAX,
        state::UploadState,
        warnings::{correction_notices, single_copy_warning, source_warnings},
    },
};
use vsd_core_state::meta::table::track_owners::HiddenTracks;
use vsd_core_state::{
    meta::{
        View,
        table::{
            AssetRecord, Role, SettingName, UnplayableCause, UploadEnd, UploadPhase, UploadRecord,
            VideoRecord, uploads::RepairOutcome,
        },
    },
    recorded::recorded_date,
};
use vsd_meta::Meta;

use super::{
    listing,
    running_proofs::DuplicateProofs,
    slots::Slots,
    spool::{Spool, SpoolFile},
};
use crate::ffmpeg::runner::FfmpegRunner;

/// Memory for segments on their way to the nodes, over all uploads, and its granularity.
const BUDGET_BYTES: usize = 64 << 20;
pub(super) const BUDGET_UNIT: usize = 64 << 10;
/// The budget as permits. The longest segment must fit, or its upload would wait for ever.
const BUDGET_UNITS: usize = BUDGET_BYTES / BUDGET_UNIT;
const _: () = assert!(SEGMENT_BYTES_MAX <= BUDGET_BYTES);

/// What the uploader takes from the node's configuration.
#[derive(Clone, Debug)]
pub struct UploaderOptions {
    pub node: NodeId,
    /// The node's roles. Without `uploader` it begins no uploads.
    pub roles: Vec<Role>,
    /// Writes the chunks of uploads.
    pub host: Arc<DaemonHost>,
    pub spool: PathBuf,
    pub keys: KeyRing,
    pub concurrency: usize,
    pub spool_full_percent: u8,
    /// How full chunks may make the spool's disk, if they are on it too, in percent.
    pub chunks_full_percent: Option<u8>,
    pub media: MediaConfig,
}

impl UploaderOptions {
    pub fn new(config: &Config, spool: PathBuf, disks: &DiskParts, host: Arc<DaemonHost>) -> Self {
        let shares_disk = disks.store.shares_disk(&spool);
        Self {
            node: disks.meta.node(),
            roles: config.node.roles.clone(),
            host,
            spool,
            keys: disks.keys.clone(),
            concurrency: config.upload.concurrency,
            spool_full_percent: config.upload.spool_full_percent,
            chunks_full_percent: shares_disk.then_some(config.storage.full_percent),
            media: config.media.clone(),
        }
    }
}

/// The progress of an upload's current step.
#[derive(Clone, Debug, Default)]
pub(crate) struct UploadProgress {
    pub(crate) stage: Option<ProcessingStage>,
    pub(crate) done: u64,
    pub(crate) total: u64,
    /// What `done` and `total` count.
    pub(crate) unit: &'static str,
    pub(crate) tracks_done: u32,
    pub(crate) tracks_total: u32,
    pub(crate) replicas: usize,
    pub(crate) quorum: usize,
    /// The failure after which it waits for a retry.
    pub(crate) waiting: Option<Failure>,
}

/// The live part of a session.
#[derive(Clone, Debug)]
pub struct LiveSession {
    /// The spool file while bytes arrive. Only the holder of the lock appends.
    pub file: Arc<tokio::sync::Mutex<Option<SpoolFile>>>,
    /// Cancels the appender when a new connection of the client takes over.
    appender: Arc<Mutex<CancellationToken>>,
    /// The length up to which the spool file is synced.
    pub offset: Arc<watch::Sender<u64>>,
    /// The length up to which it is written, and may be read by a head start.
    pub(super) written: Arc<watch::Sender<u64>>,
    pub(super) progress: Arc<watch::Sender<UploadProgress>>,
    /// Set when all bytes have arrived.
    pub(super) received: Arc<Mutex<Option<ReceivedFile>>>,
    /// Set together with `received`, until the first attempt claims the ballot.
    pub(super) has_unused_ballot: Arc<AtomicBool>,
    pub(super) head_start: Arc<Mutex<HeadStartState>>,
    /// Cancelled when the session is forgotten.
    pub(super) ended: CancellationToken,
}

/// Whether tracks are made of a file while it arrives.
#[derive(Debug, Default)]
pub(super) enum HeadStartState {
    #[default]
    NotTried,
    Running {
        /// The sender is dropped if the head start is given up.
        result: oneshot::Receiver<HeadStart>,
        /// Ends the head start when it is dropped.
        cancel: DropGuard,
    },
    Over,
}

impl LiveSession {
    fn new(offset: u64, ended: CancellationToken) -> Self {
        Self {
            file: Arc::default(),
            appender: Arc::default(),
            offset: Arc::new(watch::Sender::new(offset)),
            progress: Arc::new(watch::Sender::new(UploadProgress::default())),
            written: Arc::new(watch::Sender::new(offset)),
            received: Arc::default(),
            has_unused_ballot: Arc::default(),
            head_start: Arc::default(),
            ended,
        }
    }

    /// Cancels the current appender, and returns the token that cancels the caller.
    pub(crate) fn take_over(&self) -> CancellationToken {
        let fresh = CancellationToken::new();
        let mut current = lock(&self.appender);
        std::mem::replace(&mut *current, fresh.clone()).cancel();
        fresh
    }
}

/// The uploader role of this node; cheap to clone.
#[derive(Clone, Debug)]
pub struct Uploader {
    pub(super) inner: Erased<Inner>,
}

/// The state that the clones of an [`Uploader`] share.
#[derive(Debug)]
pub(super) struct Inner {
    pub(super) options: UploaderOptions,
    pub(super) meta: Meta,
    pub(super) spool: Spool,
    pub(super) live: Mutex<HashMap<UploadId, LiveSession>>,
    /// Uploads that are being processed, each with its cancellation.
    pub(super) running: Mutex<HashMap<UploadId, CancellationToken>>,
    /// Uploads that this node has no room for.
    pub(super) declined: Mutex<DeclinedUploads>,
    pub(super) duplicate_proofs: Mutex<DuplicateProofs>,
    pub(super) ffmpeg: FfmpegRunner,
    pub(super) processing_times: Mutex<Histogram>,
    upload_slots: Slots,
    /// Uploads whose tracks were made while they arrived.
    pub(super) head_starts_used: AtomicU64,
    /// Passes that have made tracks without ffmpeg.
    pub(super) remuxed_passes: AtomicU64,
    memory_budget: Arc<Semaphore>,
    pub(super) tasks: TaskTracker,
    pub(super) stop: CancellationToken,
}

impl Uploader {
    pub(super) fn new(options: UploaderOptions, meta: Meta) -> Self {
        let inner = Inner {
            spool: Spool::new(options.spool.clone(), options.keys.clone()),
            upload_slots: Slots::new(options.concurrency),
            head_starts_used: 0.into(),
            remuxed_passes: 0.into(),
            memory_budget: Arc::new(Semaphore::new(BUDGET_UNITS)),
            live: Mutex::default(),
            running: Mutex::default(),
            declined: Mutex::default(),
            duplicate_proofs: Mutex::default(),
            processing_times: Histogram::new(&[1, 3, 10, 30, 100, 300, 1_000, 3_000]).into(),
            ffmpeg: FfmpegRunner::new(options.media.clone()),
            tasks: TaskTracker::new(),
            stop: CancellationToken::new(),
            options,
            meta,
        };
        Self { inner: Erased::new(inner) }
    }

    /// Workers share it, so that ffmpeg is asked for its version only once.
    pub fn ffmpeg(&self) -> FfmpegRunner {
        self.inner.ffmpeg.clone()
    }

    /// Lets running steps end; unfinished uploads continue at the next start.
    #[boxed]
    pub async fn stop(&self) {
        self.inner.stop.cancel();
        self.inner.tasks.close();
        self.inner.tasks.wait().await;
    }

    pub(super) fn is_running(&self, upload: UploadId) -> bool {
        lock(&self.inner.running).contains_key(&upload)
    }

    /// The upload is over: cancels its processing and removes its files.
    pub(crate) fn discard(&self, upload: UploadId) {
        if let Some(stop) = lock(&self.inner.running).get(&upload) {
            stop.cancel();
        }
        self.drop_live(upload);
        self.inner.spool.remove(upload);
    }

    /// Forgets the live part of a session, and cancels its appender and its head start.
    pub(super) fn drop_live(&self, upload: UploadId) {
        let removed = lock(&self.inner.live).remove(&upload);
        if let Some(live) = removed {
            live.take_over().cancel();
            live.ended.cancel();
        }
    }

    /// The live part of a session. If there is none, it is made at the spool's synced offset.
    pub fn live(&self, upload: UploadId) -> LiveSession {
        let fresh =
            || LiveSession::new(self.inner.spool.offset(upload), self.inner.stop.child_token());
        lock(&self.inner.live).entry(upload).or_insert_with(fresh).clone()
    }

    pub(crate) fn watch_progress(&self, upload: UploadId) -> watch::Receiver<UploadProgress> {
        self.live(upload).progress.subscribe()
    }

    /// What a client sees of a session. `journal_failure` says why the metadata journal does not
    /// have this state yet.
    pub(crate) fn describe_session(
        &self,
        view: &View<'_>,
        record: &UploadRecord,
        journal_failure: Option<&Failure>,
    ) -> Result<v1::Session, Failure> {
        let live = lock(&self.inner.live).get(&record.id).cloned();
        // The progress of a head start is shown once all bytes have arrived.
        let processed = if record.phase == UploadPhase::Receiving { None } else { live.as_ref() };
        let progress = processed.map(|live| live.progress.borrow().clone()).unwrap_or_default();
        let addr = view.node(record.node)?.map(|node| node.spec.addr).unwrap_or_default();
        let committed = UploadState::of(view, record, progress.stage)?;
        let state = committed.as_reported(journal_failure.is_none());

        let mut session = v1::Session {
            upload: record.id.to_string(),
            state: state_to_wire(state).into(),
            stored: state.is_stored(),
            video: if state.is_stored() { record.video.to_string() } else { String::new() },
            asset: if state.is_stored() { record.asset.0 } else { 0 },
            node: record.node.0,
            node_addr: addr,
            file_name: record.file_name.clone(),
            title: record.title.clone(),
            size: record.size.unwrap_or(0),
            durable_offset: live
                .map_or_else(|| self.inner.spool.offset(record.id), |live| *live.offset.borrow()),
            done: progress.done,
            total: progress.total,
            unit: progress.unit.to_owned(),
            tracks_done: progress.tracks_done,
            tracks_total: progress.tracks_total,
            created_at_ms: record.begun_ms,
            quorum: u32::try_from(progress.quorum).unwrap_or(0),
            replicas: u32::try_from(progress.replicas).unwrap_or(0),
            failure: progress.waiting.as_ref().map(vs_wire::failure_to_wire),
            ..v1::Session::default()
        };

        if state != committed {
            session.durable_offset = session.size;
            session.failure = journal_failure.map(vs_wire::failure_to_wire);
            return Ok(session);
        }
        if record.is_only_spooled() {
            let expiry_ms = view.setting(SettingName::UploadExpiry)?;
            session.expires_at_ms = to_wall_ms(view, record.last_active.plus_ms(expiry_ms))?;
            session.failure = self
                .spool_failure(record, state)
                .as_ref()
                .map(vs_wire::failure_to_wire)
                .or(session.failure);
        }

        match &record.phase {
            UploadPhase::Receiving => {}
            UploadPhase::Received { sha256, bytes } | UploadPhase::Stored { sha256, bytes } => {
                session.sha256 = sha256.0.to_vec();
                session.size = *bytes;
                session.durable_offset = *bytes;
            }
            UploadPhase::Ended(end) => fill_outcome(&mut session, record, end, self.meta(), view)?,
        }

        if session.stored && self.awaits_mirror(view, record.asset)? {
            session
                .warnings
                .push("it is stored on only one disk so far; see `vsctl disk ls`".to_owned());
        }
        Ok(session)
    }

    /// Whether only this node has the asset, and perhaps on fewer disks than it should.
    pub(super) fn awaits_mirror(&self, view: &View<'_>, asset: AssetId) -> Result<bool, Failure> {
        Ok(view.storage_node_count()? == 1 && self.host().store().may_be_unmirrored(asset))
    }

    /// Why an upload that only one spool has cannot go on, if the node with that spool is the
    /// reason.
    fn spool_failure(&self, record: &UploadRecord, state: UploadState) -> Option<Failure> {
        let node = record.node;
        if state == UploadState::Lost {
            let failure =
                Failure::new(ErrorCode::Integrity, "the upload was lost before it was stored")
                    .because(format!("only {node} had its data, and {node} was removed"));
            return Some(failure.hint("upload the file again"));
        }

        let cluster = self.meta().watch_cluster_state().borrow().clone();
        let is_down =
            cluster.nodes.iter().any(|info| info.id == node.0 && info.status() == NodeState::Down);
        is_down.then(|| {
            Failure::new(ErrorCode::Unreachable, "the upload is not stored yet")
                .because(format!("only {node} has its data, and {node} is down"))
                .hint(format!(
                    "start {node}, or run `vsctl session cancel {}` and upload the file again",
                    record.id.short()
                ))
        })
    }

    pub(super) fn slots(&self) -> &Slots {
        &self.inner.upload_slots
    }

    pub fn meta(&self) -> &Meta {
        &self.inner.meta
    }

    pub fn options(&self) -> &UploaderOptions {
        &self.inner.options
    }

    pub fn node(&self) -> NodeId {
        self.inner.options.node
    }

    pub fn spool(&self) -> &Spool {
        &self.inner.spool
    }

    pub fn host(&self) -> &DaemonHost {
        &self.inner.options.host
    }

    pub fn metrics(&self, to: &mut Metrics) {
        self.host().sender().metrics("upload", to);
        to.total(
            "upload_relayed_total",
            "Chunks of other nodes' uploads that this node has passed on.",
            self.host().sender().relayed_chunks(),
        );
        let times = lock(&self.inner.processing_times).clone();
        to.push(
            "upload_processing_seconds",
            "Time from the last byte of an upload to its completion.",
            Vec::new(),
            Value::Histogram(times),
        );
        to.total(
            "upload_head_starts_total",
            "Uploads whose tracks were made while the file was still arriving.",
            self.inner.head_starts_used.load(Relaxed),
        );
        to.total(
            "upload_remuxed_passes_total",
            "Passes over an MP4 that made its tracks from its table of samples, without ffmpeg.",
            self.inner.remuxed_passes.load(Relaxed),
        );
        to.total(
            "uploads_processing",
            "Uploads that this node is processing or has queued.",
            lock(&self.inner.running).len() as u64,
        );
    }

    /// The memory for segments, in permits of [`BUDGET_UNIT`] bytes.
    pub(crate) fn budget(&self) -> Arc<Semaphore> {
        self.inner.memory_budget.clone()
    }

    pub(crate) fn is_stopping(&self) -> bool {
        self.inner.stop.is_cancelled()
    }

    #[boxed]
    pub async fn cancelled(&self) {
        self.inner.stop.cancelled().await;
    }
}

fn state_to_wire(state: UploadState) -> SessionState {
    match state {
        UploadState::Receiving => SessionState::Receiving,
        UploadState::Probing => SessionState::Probing,
        UploadState::Storing => SessionState::Storing,
        UploadState::Processing => SessionState::Processing,
        UploadState::Ready => SessionState::Ready,
        UploadState::Unplayable => SessionState::Failed,
        UploadState::Rejected | UploadState::Lost => SessionState::Rejected,
        UploadState::Aborted => SessionState::Aborted,
    }
}

/// Fills in the outcome of an upload.
fn fill_outcome(
    session: &mut v1::Session,
    record: &UploadRecord,
    end: &UploadEnd,
    meta: &Meta,
    view: &View<'_>,
) -> Result<(), Failure> {
    let state = session.state();
    let failure = match end {
        UploadEnd::Ready | UploadEnd::Duplicate { .. } | UploadEnd::Aborted => None,
        UploadEnd::Unplayable { reason, cause } => {
            let code = match UnplayableCause::of_record(*cause, reason) {
                UnplayableCause::NoSpace => ErrorCode::NoSpace,
                UnplayableCause::Killed => ErrorCode::Killed,
                UnplayableCause::Unreadable => ErrorCode::MediaRejected,
            };
            Some((code, reason.clone()))
        }
        UploadEnd::Failed { code, reason } => {
            Some((code.parse().unwrap_or(ErrorCode::Internal), reason.to_string()))
        }
        UploadEnd::Expired => {
            Some((ErrorCode::NotFound, "it was not completed in time".to_owned()))
        }
    };

    session.done = session.total;
    session.failure = failure.map(|(code, reason)| {
        vs_wire::failure_to_wire(&failure_of_session(state, code, &reason, record.video))
    });

    session.deduplicated = matches!(end, UploadEnd::Duplicate { .. });
    session.restored = *end == UploadEnd::Duplicate { restored: true };
    if !session.stored {
        return Ok(());
    }

    session.is_added = record.has_added_duplicate;
    if let Some(video) = view.video(record.video)? {
        session.title = video.naming().title;
        session.is_trashed = video.trashed.is_some();
        let notice = listing::notice(view, record, session, &video)?;
        session.notices.extend(notice);
        if !session.deduplicated {
            session.notices.extend(super::paths::notice(view, record, &video)?);
        }
        session.is_of_another = session.deduplicated
            && record.access.is_confined
            && video.access.owner != record.access.owner;
    }
    if let Some(asset) = view.asset(record.asset)? {
        fill_asset(session, meta, view, &asset, record.video)?;
        session.date_is_guess = !session.deduplicated
            && view.video(record.video)?.is_some_and(|video| has_guessed_date(&video, &asset));
        if state == SessionState::Ready {
            fill_remarks(session, view, &asset)?;
        }
        if !session.deduplicated {
            session.warnings.extend(single_copy_warning(view, &asset)?);
        }
        fill_repair(session, record);
        if session.deduplicated {
            fill_tier(session, view, &asset)?;
        }
    }
    session.durable_offset = session.size;
    Ok(())
}

/// Fills in the sizes and the hashes of what is stored for a video.
pub(super) fn fill_asset(
    session: &mut v1::Session,
    meta: &Meta,
    view: &View<'_>,
    asset: &AssetRecord,
    video: VideoId,
) -> Result<(), Failure> {
    let room = meta.layouts().get(view, asset.placement_epoch)?.map_or(0, |layout| layout.width());
    session.logical_bytes = asset.track_bytes();
    session.physical_bytes = asset.physical_bytes(room);
    session.duration_ms = asset.duration_ms();
    session.sha256 = asset.sha256.map(|hash| hash.0.to_vec()).unwrap_or_default();
    session.size = asset.bytes;
    session.missing_ms = asset.missing_ms();

    let asset = view.track_owners(asset)?.project(asset.clone(), video, HiddenTracks::Included);
    let sidecars = asset.tracks.iter().filter(|track| track.is_sidecar());
    session.sidecar_hashes = sidecars.map(|track| track.sha256.0.to_vec()).collect();
    Ok(())
}

/// Adds what the uploader of a ready video should know about its file.
pub(super) fn fill_remarks(
    session: &mut v1::Session,
    view: &View<'_>,
    asset: &AssetRecord,
) -> Result<(), Failure> {
    session.warnings = source_warnings(asset);
    session.notices.extend(correction_notices(asset));
    let presentation = Presentation::load(view, asset)?;
    session.notices.extend(presentation.as_ref().and_then(Presentation::browser_notice));
    Ok(())
}

/// Says what has become of an upload that has not made a playable video, and what to do.
fn failure_of_session(
    state: SessionState,
    code: ErrorCode,
    reason: &str,
    video: VideoId,
) -> Failure {
    let has_original = state == SessionState::Failed;
    let what = match code {
        _ if has_original => "the video has no playable tracks; its original is stored",
        ErrorCode::Conflict => "the library already has this file",
        ErrorCode::NotFound => "the upload has expired",
        ErrorCode::NoSpace => "no room for the upload",
        ErrorCode::Killed => "the file was not stored",
        _ => "the file cannot be used",
    };

    let failure = Failure::new(code, what).because(reason);
    match code {
        ErrorCode::MediaRejected if state == SessionState::Rejected => {
            failure.hint("keep your file; to store it anyway, use `vsctl upload --keep-unplayable`")
        }
        ErrorCode::NoSpace if reason == NO_INODES => failure.hint(NO_INODES_HINT),
        ErrorCode::NoSpace => failure.hint("free some space, and upload it again; see `vsctl df`"),
        ErrorCode::Killed if has_original => failure.hint(format!(
            "free memory on the server, then run `vsctl video reprocess {}`",
            video.short()
        )),
        ErrorCode::Killed => {
            failure.hint("keep your file, free memory on the server, and upload it again")
        }
        _ => failure,
    }
}

/// Only clips are found by their dates.
fn has_guessed_date(video: &VideoRecord, asset: &AssetRecord) -> bool {
    video.naming().kind == VideoKind::Clip
        && recorded_date(video, asset).is_none_or(RecordedDate::is_guess)
}

/// Says what has become of a stored copy that could not be read.
fn fill_repair(session: &mut v1::Session, record: &UploadRecord) {
    let is_unplayable = matches!(record.phase, UploadPhase::Ended(UploadEnd::Unplayable { .. }));
    match record.repair.outcome {
        // A file without tracks is tried again in each upload, which repairs nothing if it fails again.
        Some(RepairOutcome::Replaced) if is_unplayable => {}
        Some(RepairOutcome::Replaced) => session
            .notices
            .push("the library's copy of this file was unusable and was replaced with this one".into()),
        Some(RepairOutcome::KeptBeside(old)) => session.warnings.push(format!(
            "the library's copy of this file is currently unreadable, so a second video was created; video {} \
             was kept because its subtitles or poster may be recoverable. If it stays damaged, only \
             `vsctl backup restore` repairs it",
            old.short()
        )),
        None => {}
    }
}

/// Says which tier has the stored copy of a duplicate, and how sure that copy is.
pub(super) fn fill_tier(
    session: &mut v1::Session,
    view: &View<'_>,
    asset: &AssetRecord,
) -> Result<(), Failure> {
    session.tier = view.tier_name(asset.tier())?.unwrap_or_default();
    session.verified_at_ms = asset.objects.verified_ms.unwrap_or(0);

    // Before the cluster version is raised, such a video still counts as a duplicate.
    if view.is_in_doubt(asset)? {
        session.warnings.push("the library's copy is currently unreadable; keep your file".into());
    }
    Ok(())
}
