//! Writes the blocks of an upload into the spool, and syncs them while further blocks are written.
//!
//! Invariants:
//! - An offset is reported to the client only after the bytes below it were synced.
//! - A head start reads bytes before they are synced, so it ends whenever the spool loses some.

use std::{io, time::Duration};

use bytes::Bytes;
use tokio::{
    sync::mpsc,
    task::{JoinHandle, spawn_blocking},
    time::Instant,
};
use tokio_util::sync::CancellationToken;
use vs_core::{
    error::{ErrorCode, Failure},
    sync::lock,
};
use vsd_core_state::meta::table::{SettingName, UploadRecord};

use super::{
    begin::{check_quota, check_room},
    sessions::{HeadStartState, LiveSession, Uploader},
    spool::{SYNC_BYTES, SpoolFile, blocking},
    tail::Tail,
};

/// A session that receives bytes is renewed at least this often.
const RENEW_INTERVAL_MAX: Duration = Duration::from_secs(60);
/// A sync begins after this many bytes, and at most as many are written while it runs.
const SYNC_STEP_BYTES: u64 = SYNC_BYTES / 2;
/// A slow upload is synced this often, so that its progress shows.
const SYNC_INTERVAL: Duration = Duration::from_secs(1);

/// Durable offsets, and last the failure that has ended the appending, if one has.
pub(super) type Offsets = mpsc::Sender<Result<u64, Failure>>;

/// Writes blocks in their order, and reports what is synced. It has the file to itself while it
/// runs.
pub(super) struct SpoolWriter {
    pub(super) uploader: Uploader,
    pub(super) record: UploadRecord,
    pub(super) live: LiveSession,
    pub(super) offsets: Offsets,
    /// Cancelled when a newer connection takes over.
    pub(super) replaced: CancellationToken,
    /// Whether the client finishes this upload only after earlier ones.
    pub(super) is_in_advance: bool,
    pub(super) tail: Option<Tail>,
}

/// The spool file of a writer, and the sync of it that is running.
struct OpenFile<'a> {
    /// Empty after a failed write or sync: the bytes since the last sync are undefined, and the next
    /// opening cuts them off.
    slot: &'a mut Option<SpoolFile>,
    syncing: Option<JoinHandle<io::Result<u64>>>,
    /// When the last sync began, and the length that it covers.
    sync_began_at: Instant,
    sync_length: u64,
    /// The length that is known to be durable.
    synced: u64,
}

impl SpoolWriter {
    pub(super) async fn run(mut self, queued: mpsc::Receiver<(u64, Bytes)>) -> Result<(), Failure> {
        let mut slot = self.live.file.clone().lock_owned().await;
        // This is read under the lock, since another call may have finished the upload.
        self.uploader.receiving(self.record.id).await?;
        let synced = self.uploader.open_spool_file(&mut slot, &self.record).await?.synced;

        if synced < self.live.written.send_replace(synced) {
            self.end_head_start();
        }
        if !self.is_in_advance {
            self.uploader.try_head_start(&self.record, &self.live, self.tail.take());
        }

        let mut open = OpenFile {
            slot: &mut slot,
            syncing: None,
            sync_began_at: Instant::now(),
            sync_length: synced,
            synced,
        };
        let written = self.write_all(&mut open, queued).await;

        // What was written before a refusal is kept too.
        let synced = open.sync_all().await;
        if let Ok(synced) = synced {
            self.report(synced);
        }
        let Some(file) = &*slot else {
            self.end_head_start();
            return written.and(synced.map(drop));
        };

        if self.is_in_advance && self.record.size == Some(file.synced) {
            self.uploader.try_head_start_in_advance(&self.record, &self.live, file);
        }
        written
    }

    async fn write_all(
        &self,
        open: &mut OpenFile<'_>,
        mut queued: mpsc::Receiver<(u64, Bytes)>,
    ) -> Result<(), Failure> {
        let mut renewed_at = Instant::now();
        let mut is_first = true;

        while !self.replaced.is_cancelled() || is_first {
            let block = tokio::select! {
                biased;
                synced = open.end_sync(), if open.syncing.is_some() => {
                    self.on_synced(synced?, &mut renewed_at).await?;
                    open.begin_sync_if_due()?;
                    continue;
                }
                block = queued.recv(), if open.has_room() => block,
            };
            let Some((offset, data)) = block else { break };
            let Some(file) = open.slot.as_ref() else { break };

            // Only the first block has to name its offset.
            let is_misplaced = std::mem::take(&mut is_first) && offset != file.written;
            let is_too_long =
                self.record.size.is_some_and(|size| file.written + data.len() as u64 > size);
            if is_misplaced || is_too_long {
                return Err(offset_error(offset, file, self.record.size));
            }

            self.live.written.send_replace(open.append(data).await?);
            open.begin_sync_if_due()?;
        }
        Ok(())
    }

    /// Reports the offset, and checks that the upload may go on.
    async fn on_synced(&self, synced: u64, renewed_at: &mut Instant) -> Result<(), Failure> {
        self.report(synced);

        // After ten leases without a renewal the upload counts as abandoned, and its node may be
        // removed.
        let lease_ms = self.uploader.meta().local().view().setting(SettingName::UploadLease)?;
        if renewed_at.elapsed() >= Duration::from_millis(2 * lease_ms).min(RENEW_INTERVAL_MAX) {
            self.uploader.renew(&self.record).await?;
            *renewed_at = Instant::now();
        }

        check_quota(&self.uploader.meta().local().view(), &self.record, synced)?;
        check_room(&self.uploader, 0, false)
    }

    fn report(&self, durable_offset: u64) {
        self.live.offset.send_replace(durable_offset);
        // A client that does not read its responses must not hold up the disk.
        let _ = self.offsets.try_send(Ok(durable_offset));
    }

    fn end_head_start(&self) {
        *lock(&self.live.head_start) = HeadStartState::Over;
    }
}

impl OpenFile<'_> {
    /// Appends a block, and returns the length of the file.
    async fn append(&mut self, data: Bytes) -> Result<u64, Failure> {
        let mut file =
            self.slot.take().ok_or_else(|| write_error(&io::ErrorKind::NotFound.into()))?;
        let written = blocking(move || Ok(file.append(&data).map(|()| file))).await?;
        Ok(self.slot.insert(written.map_err(|error| write_error(&error))?).written)
    }

    /// The bytes that no sync covers yet, not even a running one.
    fn uncovered_bytes(&self) -> u64 {
        self.slot.as_ref().map_or(0, |file| file.written - self.sync_length)
    }

    /// Whether more may be written. A disk that is slower than the client holds it up here.
    fn has_room(&self) -> bool {
        self.syncing.is_none() || self.uncovered_bytes() < SYNC_STEP_BYTES
    }

    fn begin_sync_if_due(&mut self) -> Result<(), Failure> {
        let is_late = self.uncovered_bytes() > 0 && self.sync_began_at.elapsed() >= SYNC_INTERVAL;
        if self.syncing.is_none() && (is_late || self.uncovered_bytes() >= SYNC_STEP_BYTES) {
            self.begin_sync()?;
        }
        Ok(())
    }

    fn begin_sync(&mut self) -> Result<(), Failure> {
        let Some(file) = self.slot.take() else { return Ok(()) };
        let sync = file.begin_sync().map_err(|error| write_error(&error))?;

        self.syncing = Some(spawn_blocking(move || sync.run()));
        self.sync_began_at = Instant::now();
        self.sync_length = self.slot.insert(file).written;
        Ok(())
    }

    /// Waits for the running sync, and returns the synced length. The wait may be cancelled.
    async fn end_sync(&mut self) -> Result<u64, Failure> {
        let Some(syncing) = &mut self.syncing else { return Ok(self.synced) };
        let ended = syncing.await.unwrap_or_else(|panic| Err(io::Error::other(panic)));
        self.syncing = None;

        let file = self.slot.take();
        self.synced = ended.map_err(|error| write_error(&error))?;
        if let Some(file) = file {
            self.slot.insert(file).synced = self.synced;
        }
        Ok(self.synced)
    }

    /// Makes all that was written durable, and returns the synced length.
    async fn sync_all(&mut self) -> Result<u64, Failure> {
        let synced = self.end_sync().await?;
        if self.uncovered_bytes() == 0 {
            return Ok(synced);
        }
        self.begin_sync()?;
        self.end_sync().await
    }
}

fn write_error(error: &io::Error) -> Failure {
    let is_full = error.kind() == io::ErrorKind::StorageFull;
    let code = if is_full { ErrorCode::NoSpace } else { ErrorCode::Internal };
    Failure::new(code, "cannot write to the spool").because(error)
}

fn offset_error(offset: u64, file: &SpoolFile, size: Option<u64>) -> Failure {
    match size {
        Some(size) if offset == file.written => Failure::new(
            ErrorCode::Invalid,
            format!("the file exceeds its declared size of {size} bytes"),
        ),
        _ => Failure::new(
            ErrorCode::WrongOffset,
            format!("the upload is at offset {}, not {offset}", file.written),
        ),
    }
}
