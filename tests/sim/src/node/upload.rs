//! Processes uploads with the daemon's code. The spool, ffmpeg and time are simulated.

use std::{
    collections::VecDeque,
    sync::{Arc, Mutex},
    time::Duration,
};

use bytes::{Bytes, BytesMut};
use futures::channel::oneshot;
use vs_core::{
    error::{ErrorCode, Failure},
    id::UploadId,
    sync::lock,
};
use vsd_core_cluster::{
    cluster::{MetaState, NodeHost},
    derive::received::{ArrivalHasher, ReceivedFile},
};
use vsd_core_media::upload::{
    ffmpeg_args::Excerpt,
    head_start::{HeadStart, make_head_start},
    host::{MediaHost, ProcessError, Program, TrackHost, UploadEvent},
    lease::scan_uploads,
    process::{self, UploadOutcome},
    sidecar::Sidecar,
    track_plan::{MediaPlan, TrackPlan, plan_media},
    upload_host::{Sharing, UploadHost},
};

use super::Node;
use crate::{kernel::Watched, media_file::MediaFile, random::Stream};

/// How often it checks for uploads to process.
const POLL_INTERVAL: Duration = Duration::from_secs(2);
/// No original is fetched to a spool whose disk is fuller than this.
const SPOOL_FULL_PERCENT: u64 = 85;
/// How often ffmpeg crashes or is killed.
const KILLED_PERMILLE: u64 = 15;
/// How often the spool is read with a flipped bit, and how often it has one from then on. Only
/// what was taken of the file when it arrived shows the second.
const MISREAD_PERMILLE: u64 = 15;
const DAMAGED_SPOOL_PERMILLE: u64 = 40;
/// How often a bit of a chunk flips between its hashing and the node that is to store it.
const DAMAGED_PUT_PERMILLE: u64 = 3;
/// How often an upload gets a head start, and how often it has no checksums, as after a restart.
const HEAD_START_PERMILLE: u64 = 500;
const UNCHECKSUMMED_PERMILLE: u64 = 400;
/// Length of ffmpeg's outputs.
const OUTPUT_BYTES: (u64, u64) = (500, 8_000);

impl Node {
    pub(super) async fn keep_finishing_uploads(self: Arc<Self>) {
        loop {
            self.kernel().sleep(POLL_INTERVAL).await;
            self.clean_spool();
            let found = scan_uploads(&self.snapshot().view(), self.id).unwrap_or_default();
            for upload in found.due {
                let is_left =
                    lock(&self.left).is_declined(upload, self.now(), found.takeover_after);
                if !is_left && lock(&self.finishing).insert(upload) {
                    let node = Arc::clone(&self);
                    self.world.begin(self.process, async move { node.finish(upload).await });
                }
            }
        }
    }

    /// Begins to make the tracks of some files before they are handed in.
    pub(super) fn try_head_start(self: &Arc<Self>, upload: UploadId, bytes: u64) {
        let host = SimUploadHost::new(Arc::clone(self), upload);
        if !host.has_trait("head start", HEAD_START_PERMILLE)
            || lock(&self.head_starts).contains_key(&upload)
        {
            return;
        }

        let (sender, result) = oneshot::channel();
        lock(&self.head_starts).insert(upload, result);
        self.world.begin(self.process, async move {
            if let Ok(made) = Box::pin(make_head_start(&host, upload, bytes)).await {
                drop(sender.send(made));
            }
        });
    }

    /// The bytes of an upload's chunk as they arrive at a node.
    pub(super) fn damage_by_chance(&self, bytes: Bytes) -> Bytes {
        if !lock(&self.rng).permille(DAMAGED_PUT_PERMILLE) {
            return bytes;
        }
        let mut damaged = bytes.to_vec();
        damaged[0] ^= 1;
        damaged.into()
    }

    /// Deletes the files of finished uploads.
    fn clean_spool(&self) {
        let state = self.snapshot();
        let is_over = |upload: &UploadId| {
            state.view().upload(*upload).is_ok_and(|record| record.is_some_and(|r| r.is_over()))
        };
        self.machine.kept().spool.retain(|upload, _| !is_over(upload));
    }

    async fn finish(self: Arc<Self>, upload: UploadId) {
        let upload_host = SimUploadHost::new(Arc::clone(&self), upload);
        match Box::pin(process::process_upload(&upload_host, upload)).await {
            UploadOutcome::Finished => drop(self.machine.kept().spool.remove(&upload)),
            UploadOutcome::Declined => {
                lock(&self.left).add(upload, self.now());
                self.machine.kept().spool.remove(&upload);
            }
            UploadOutcome::Cancelled => {}
        }
        lock(&self.finishing).remove(&upload);
        lock(&self.upload_stages).remove(&upload);
    }
}

struct SimUploadHost {
    node: Arc<Node>,
    upload: UploadId,
    is_stopped: Watched<bool>,
    sharing: Mutex<Sharing>,
}

impl SimUploadHost {
    fn new(node: Arc<Node>, upload: UploadId) -> Self {
        Self { node, upload, is_stopped: Watched::new(false), sharing: Mutex::default() }
    }

    /// Returns why a process has died. Memory runs out only beside other uploads, since the
    /// simulation expects every video to become ready.
    fn death(&self) -> ProcessError {
        let is_shared = *lock(&self.sharing) == Sharing::Shared;
        if is_shared && self.has_trait("needs much memory", 500) {
            ProcessError::Killed("it was killed".to_owned())
        } else {
            ProcessError::Crashed("it has crashed".to_owned())
        }
    }

    fn file(&self) -> Result<MediaFile, Failure> {
        let kept = self.node.machine.kept();
        let file = kept.spool.get(&self.upload).and_then(|bytes| MediaFile::of(bytes));
        file.ok_or_else(|| Failure::new(ErrorCode::Internal, "the spool holds no video"))
    }

    /// Whether this upload is among a share of all. The result never changes.
    fn has_trait(&self, name: &str, permille: u64) -> bool {
        Stream::of(self.node.world.seed(), &format!("{name} of {}", self.upload)).permille(permille)
    }

    fn rng(&self, program: &str) -> Stream {
        let now = self.node.now();
        Stream::of(self.node.world.seed(), &format!("{program} of {} {now:?}", self.upload.short()))
    }
}

impl UploadHost for SimUploadHost {
    type UploadSlot = ();
    type SpoolWriter = BytesMut;

    async fn acquire_slot(&self, sharing: Sharing) {
        *lock(&self.sharing) = sharing;
    }

    /// The simulation has no accounts.
    async fn review_audience(&self) -> Result<(), Failure> {
        Ok(())
    }

    fn cancel(&self) {
        self.is_stopped.change(|is_stopped| *is_stopped = true);
    }

    fn is_spooled(&self, bytes: u64) -> Result<bool, Failure> {
        Ok(self
            .node
            .machine
            .kept()
            .spool
            .get(&self.upload)
            .is_some_and(|file| file.len() as u64 == bytes))
    }

    fn check_spool_space(&self, more: u64) -> Result<(), Failure> {
        let (used, total) = self.node.store().map_or((0, 0), |store| store.space());
        let is_full = (used + more) * 100 > total * SPOOL_FULL_PERCENT;
        if is_full {
            Err(Failure::new(
                ErrorCode::NoSpace,
                "not enough space to finish the upload on this node",
            ))
        } else {
            Ok(())
        }
    }

    async fn create_spool(&self) -> Result<BytesMut, Failure> {
        self.node.machine.kept().spool.remove(&self.upload);
        Ok(BytesMut::new())
    }

    async fn append_spool(&self, mut file: BytesMut, bytes: Bytes) -> Result<BytesMut, Failure> {
        file.extend_from_slice(&bytes);
        Ok(file)
    }

    async fn sync_spool(&self, file: BytesMut) -> Result<(), Failure> {
        self.node.machine.kept().spool.insert(self.upload, file.freeze());
        Ok(())
    }

    fn received(&self) -> Option<ReceivedFile> {
        // A restart would also have ended a head start.
        if self.has_trait("restart", UNCHECKSUMMED_PERMILLE)
            && !self.has_trait("head start", HEAD_START_PERMILLE)
        {
            return None;
        }
        let mut hasher = ArrivalHasher::new(self.chunk_bytes_max());
        hasher.update(self.node.machine.kept().spool.get(&self.upload)?);
        Some(hasher.received())
    }

    fn claim_unused_ballot(&self) -> bool {
        lock(&self.node.unused_ballots).remove(&self.upload)
    }

    async fn take_head_start(&self) -> Option<HeadStart> {
        let result = lock(&self.node.head_starts).remove(&self.upload)?;
        result.await.ok()
    }

    async fn read_sidecars(&self) -> Result<Vec<Sidecar>, Failure> {
        Ok(Vec::new())
    }
}

impl MediaHost for SimUploadHost {
    type MediaProcess = SimProcess;

    async fn cancelled(&self) {
        self.is_stopped.wait_for(|is_stopped| *is_stopped).await;
    }

    async fn read_file(&self, at: u64, bytes: usize) -> Result<Bytes, Failure> {
        let at = usize::try_from(at).unwrap_or(usize::MAX);
        let kept = self.node.machine.kept();
        let file = kept.spool.get(&self.upload).filter(|file| at + bytes <= file.len());
        let file = file.ok_or_else(|| Failure::new(ErrorCode::Internal, "it ends before"))?;

        let mut read = file[at..at + bytes].to_vec();
        let is_damaged = || {
            self.has_trait("damage", DAMAGED_SPOOL_PERMILLE)
                || self.rng("spool").permille(MISREAD_PERMILLE)
        };
        if at == 0 && is_damaged() {
            read[0] ^= 1;
        }
        Ok(read.into())
    }

    async fn probe(&self) -> Result<MediaPlan, ProcessError> {
        if self.rng("probe").permille(KILLED_PERMILLE) {
            return Err(self.death());
        }
        let output = self.file().map_err(ProcessError::NotRunnable)?.probe();
        plan_media(output.as_bytes()).map_err(|why| ProcessError::Failed(why.to_string()))
    }

    async fn start_process(
        &self,
        _: &MediaPlan,
        tracks: &[TrackPlan],
    ) -> Result<SimProcess, Failure> {
        let file = self.file()?;
        let mut rng = self.rng("ffmpeg");
        let mut outputs: Vec<_> =
            tracks.iter().map(|track| Bytes::from(file.output(track))).enumerate().collect();
        let mut pieces = VecDeque::new();
        while !outputs.is_empty() {
            let next = rng.below(outputs.len());
            let (at, output) = &mut outputs[next];
            let bytes = usize::try_from(rng.between(OUTPUT_BYTES.0, OUTPUT_BYTES.1)).unwrap_or(1);
            pieces.push_back((*at, output.split_to(bytes.min(output.len()))));
            outputs.retain(|(_, output)| !output.is_empty());
        }
        let ended = if rng.permille(KILLED_PERMILLE) { Err(self.death()) } else { Ok(false) };
        if ended.is_err() {
            pieces.truncate(rng.below(pieces.len()));
        }
        Ok(SimProcess { node: Arc::clone(&self.node), pieces, pause: file.cutting(), ended })
    }

    async fn start_excerpt(&self, _: Excerpt<'_>) -> Result<SimProcess, Failure> {
        unreachable!("no simulated video hides frames")
    }
}

impl TrackHost for SimUploadHost {
    type Node = Node;
    type MemoryPermit = ();

    fn node(&self) -> &Node {
        &self.node
    }

    async fn reserve_memory(&self, _: usize) {}

    fn chunk_bytes_max(&self) -> usize {
        self.file().map_or(vs_core::limit::CHUNK_BYTES_MAX, MediaFile::chunk_bytes_max)
    }

    fn on_event(&self, news: UploadEvent<'_>) {
        self.node.say(|| format!("upload {}: {news:?}", self.upload.short()));
        if let UploadEvent::StageStarted { stage, .. } = news {
            lock(&self.node.upload_stages).insert(self.upload, stage);
        }
    }
}

/// A simulated ffmpeg.
struct SimProcess {
    node: Arc<Node>,
    pieces: VecDeque<(usize, Bytes)>,
    pause: Duration,
    ended: Result<bool, ProcessError>,
}

impl Program for SimProcess {
    async fn read(&mut self) -> Result<Option<(usize, Bytes)>, ProcessError> {
        self.node.sleep(self.pause).await;
        Ok(self.pieces.pop_front())
    }

    async fn wait(&mut self) -> Result<bool, ProcessError> {
        self.ended.clone()
    }

    async fn kill(self) {}
}
