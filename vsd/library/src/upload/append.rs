//! Writes the bytes of an upload into the spool.
//!
//! Invariant: an offset is reported to the client only after the bytes below it were synced.

use std::{io, time::Duration};

use bytes::Bytes;
use futures::{StreamExt, stream::BoxStream};
use tokio::{
    sync::mpsc,
    time::{Instant, timeout},
};
use tokio_util::sync::CancellationToken;
use vs_core::{
    error::{ErrorCode, Failure},
    limit::APPEND_BYTES_MAX,
    sync::lock,
};
use vs_wire::v1;
use vsd_base::files::{NO_INODES, NO_INODES_HINT};
use vsd_core_state::{
    access::caller::Caller,
    meta::{
        Command,
        table::{SettingName, UploadRecord},
    },
};

use super::{
    begin::{check_quota, check_room, invalid, upload_id},
    sessions::{HeadStartState, LiveSession, Uploader},
    spool::{SYNC_BYTES, SpoolFile, blocking},
};

/// Blocks that were received and are not written yet.
const BLOCKS_QUEUED: usize = 4;
/// Offsets that the client has not read yet. Further ones are left out.
const OFFSETS_QUEUED: usize = 64;
/// A client that sends nothing for this long is disconnected.
const APPEND_IDLE: Duration = Duration::from_secs(60);
/// A session that receives bytes is renewed at least this often.
const RENEW_INTERVAL_MAX: Duration = Duration::from_secs(60);
/// A slow upload is synced this often, so that its progress shows.
const SYNC_INTERVAL: Duration = Duration::from_secs(1);

/// Durable offsets, and last the failure that has ended the appending, if one has.
type Offsets = mpsc::Sender<Result<u64, Failure>>;

impl Uploader {
    /// Appends blocks to the upload that the first of them names, and returns the offsets as they
    /// become durable. It runs in a task of its own, so what has arrived is synced even if the
    /// client goes away.
    pub(crate) fn append_blocks(
        &self,
        caller: Caller,
        blocks: BoxStream<'static, v1::AppendRequest>,
    ) -> mpsc::Receiver<Result<u64, Failure>> {
        let (offsets, answers) = mpsc::channel(OFFSETS_QUEUED);
        let uploader = self.clone();
        tokio::spawn(async move {
            if let Err(failure) = uploader.receive_blocks(&caller, blocks, offsets.clone()).await {
                // A client that has gone needs no answer.
                let _ = offsets.send(Err(failure)).await;
            }
        });
        answers
    }

    /// Hands the blocks to a [`SpoolWriter`], so that receiving and writing overlap.
    async fn receive_blocks(
        &self,
        caller: &Caller,
        mut blocks: BoxStream<'static, v1::AppendRequest>,
        offsets: Offsets,
    ) -> Result<(), Failure> {
        let Ok(Some(first)) = timeout(APPEND_IDLE, blocks.next()).await else { return Ok(()) };
        self.check_owner(caller, &first.upload).await?;
        let record = self.receiving(upload_id(&first.upload)?).await?;

        // An earlier connection of the same client may still hang here.
        let live = self.live(record.id);
        let replaced = live.take_over();
        let (queue, queued) = mpsc::channel(BLOCKS_QUEUED);
        let writer = SpoolWriter {
            uploader: self.clone(),
            record: record.clone(),
            live,
            offsets,
            replaced: replaced.clone(),
            is_in_advance: first.in_advance,
        };
        let writing = tokio::spawn(writer.run(queued));

        let mut next = Some(first);
        while let Some(block) = next {
            if block.data.len() > APPEND_BYTES_MAX {
                drop(queue);
                let _ = writing.await;
                let bytes = block.data.len();
                return Err(invalid(format!(
                    "a block of {bytes} bytes exceeds the maximum of {APPEND_BYTES_MAX}"
                )));
            }
            if queue.send((block.offset, block.data)).await.is_err() {
                break;
            }

            next = tokio::select! {
                received = timeout(APPEND_IDLE, blocks.next()) => received.ok().flatten(),
                () = replaced.cancelled() => None,
                () = self.cancelled() => None,
            };
        }
        drop(queue);

        // The bytes count even if the renewal fails. The session then only expires earlier.
        let _ = self.renew(&record).await;
        writing.await.map_err(|error| Failure::new(ErrorCode::Internal, error.to_string()))?
    }

    /// Keeps the session from expiring while it receives bytes.
    async fn renew(&self, record: &UploadRecord) -> Result<(), Failure> {
        let renew = Command::LeaseRenew { upload: record.id, ballot: record.ballot };
        self.meta().propose(renew).await?.into_result()?;
        Ok(())
    }

    /// Opens the spool file, unless `file` already has it.
    pub(super) async fn open_spool_file<'a>(
        &self,
        file: &'a mut Option<SpoolFile>,
        record: &UploadRecord,
    ) -> Result<&'a mut SpoolFile, Failure> {
        let opened = match file.take() {
            Some(opened) => opened,
            None => {
                let spool = self.spool().clone();
                let upload = record.id;
                match blocking(move || spool.open(upload)).await {
                    Ok(opened) => opened,
                    Err(failure) => return Err(self.on_file_not_created(record, failure).await),
                }
            }
        };
        Ok(file.insert(opened))
    }

    /// Explains why a file of the spool could not be created. Without inodes, a session that has no
    /// bytes is ended, or each attempt would leave one behind. One with bytes can be resumed.
    pub(super) async fn on_file_not_created(
        &self,
        record: &UploadRecord,
        failure: Failure,
    ) -> Failure {
        if !self.spool().is_out_of_inodes(&failure) {
            return failure;
        }

        if self.spool().has_no_bytes(record.id) {
            self.refuse(record, ErrorCode::NoSpace, NO_INODES).await;
        }
        Failure::new(ErrorCode::NoSpace, "the server cannot create a file for the upload")
            .because(NO_INODES)
            .hint(NO_INODES_HINT)
    }
}

/// Writes blocks in their order, and reports what is synced. It has the file to itself while it
/// runs.
struct SpoolWriter {
    uploader: Uploader,
    record: UploadRecord,
    live: LiveSession,
    offsets: Offsets,
    /// Cancelled when a newer connection takes over.
    replaced: CancellationToken,
    /// Whether the client finishes this upload only after earlier ones.
    is_in_advance: bool,
}

impl SpoolWriter {
    async fn run(self, queued: mpsc::Receiver<(u64, Bytes)>) -> Result<(), Failure> {
        let mut slot = self.live.file.clone().lock_owned().await;
        // This is read under the lock, since another call may have finished the upload.
        self.uploader.receiving(self.record.id).await?;
        let synced = self.uploader.open_spool_file(&mut slot, &self.record).await?.synced;

        // The spool has lost bytes that a head start may have read.
        if synced < *self.live.offset.borrow() {
            *lock(&self.live.head_start) = HeadStartState::Over;
        }
        if !self.is_in_advance {
            self.uploader.try_head_start(&self.record, &self.live);
        }

        let written = self.write_all(&mut slot, queued).await;

        // What was written before a refusal is kept too.
        if let Some(mut file) = slot.take() {
            let (file, synced) = blocking(move || {
                let synced = file.sync();
                Ok((file, synced))
            })
            .await?;
            synced.map_err(|error| {
                Failure::new(ErrorCode::Internal, "cannot sync the spool").because(error)
            })?;
            self.report(file.synced);
            if self.is_in_advance && self.record.size == Some(file.synced) {
                self.uploader.try_head_start_in_advance(&self.record, &self.live, &file);
            }
            *slot = Some(file);
        }
        written
    }

    /// After a failed write `slot` is empty: the bytes since the last sync are undefined, and the
    /// next opening cuts them off.
    async fn write_all(
        &self,
        slot: &mut Option<SpoolFile>,
        mut queued: mpsc::Receiver<(u64, Bytes)>,
    ) -> Result<(), Failure> {
        // After ten leases without a renewal the upload counts as abandoned, and its node may be
        // removed.
        let lease_ms = self.uploader.meta().local().view().setting(SettingName::UploadLease)?;
        let renew_interval = Duration::from_millis(2 * lease_ms).min(RENEW_INTERVAL_MAX);
        let mut renewed_at = Instant::now();
        let mut synced_at = renewed_at;
        let mut is_first = true;

        while let Some((offset, data)) = queued.recv().await {
            let Some(file) = slot.take() else { break };

            // Only the first block has to name its offset.
            let is_misplaced = std::mem::take(&mut is_first) && offset != file.written;
            let is_too_long =
                self.record.size.is_some_and(|size| file.written + data.len() as u64 > size);
            if is_misplaced || is_too_long {
                let file = slot.insert(file);
                return Err(offset_error(offset, file, self.record.size));
            }

            let is_sync_due = synced_at.elapsed() >= SYNC_INTERVAL;
            let file = slot.insert(write_block(file, data, is_sync_due).await?);
            let synced = file.synced;

            if synced == file.written {
                synced_at = Instant::now();
                self.report(synced);
                if renewed_at.elapsed() >= renew_interval {
                    self.uploader.renew(&self.record).await?;
                    renewed_at = Instant::now();
                }
                check_quota(&self.uploader.meta().local().view(), &self.record, synced)?;
                check_room(&self.uploader, 0, false)?;
            }

            if self.replaced.is_cancelled() {
                break;
            }
        }
        Ok(())
    }

    fn report(&self, durable_offset: u64) {
        self.live.offset.send_replace(durable_offset);
        // A client that does not read its answers must not hold up the disk.
        let _ = self.offsets.try_send(Ok(durable_offset));
    }
}

/// Appends to the file, and syncs it if that is due or much is not synced.
async fn write_block(
    mut file: SpoolFile,
    data: Bytes,
    is_sync_due: bool,
) -> Result<SpoolFile, Failure> {
    let write = move || -> io::Result<SpoolFile> {
        file.append(&data)?;
        if is_sync_due || file.written - file.synced >= SYNC_BYTES {
            file.sync()?;
        }
        Ok(file)
    };

    blocking(move || Ok(write())).await?.map_err(|error| {
        let is_full = error.kind() == io::ErrorKind::StorageFull;
        let code = if is_full { ErrorCode::NoSpace } else { ErrorCode::Internal };
        Failure::new(code, "cannot write to the spool").because(error)
    })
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
