//! Receives the bytes of an upload, and hands them to a [`SpoolWriter`].

use std::time::Duration;

use futures::{StreamExt, stream::BoxStream};
use tokio::{sync::mpsc, time::timeout};
use tokio_util::sync::CancellationToken;
use vs_core::{
    error::{ErrorCode, Failure},
    limit::APPEND_BYTES_MAX,
};
use vs_wire::v1;
use vsd_base::files::{NO_INODES, NO_INODES_HINT};
use vsd_core_media::upload::lease::is_lease_recent;
use vsd_core_state::{
    access::caller::Caller,
    meta::{
        Command,
        table::{SettingName, UploadRecord},
    },
};

use super::{
    begin::{invalid, upload_id},
    sessions::Uploader,
    spool::{SpoolFile, blocking},
    spool_writer::{Offsets, SpoolWriter},
    tail::TailBuilder,
};

/// Blocks that were received and are not written yet.
const BLOCKS_QUEUED: usize = 4;
/// Offsets that the client has not read yet. Further ones are left out.
const OFFSETS_QUEUED: usize = 64;
/// A client that sends nothing for this long is disconnected.
const APPEND_IDLE: Duration = Duration::from_secs(60);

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
                // A client that has gone needs no response.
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
        let Ok(Some(mut first)) = timeout(APPEND_IDLE, blocks.next()).await else { return Ok(()) };
        self.check_owner(caller, &first.upload).await?;
        let record = self.receiving(upload_id(&first.upload)?).await?;
        let is_in_advance = first.in_advance;

        // An earlier connection of the same client may still hang here.
        let live = self.live(record.id);
        let replaced = live.take_over();

        let mut tail = TailBuilder::default();
        while !first.tail.is_empty() {
            tail.push(&first)?;
            let Some(next) = self.next_block(&mut blocks, &replaced).await else { return Ok(()) };
            first = next;
        }

        let (queue, queued) = mpsc::channel(BLOCKS_QUEUED);
        let writer = SpoolWriter {
            uploader: self.clone(),
            record: record.clone(),
            live,
            offsets,
            replaced: replaced.clone(),
            is_in_advance,
            tail: tail.finish(record.size),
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

            next = self.next_block(&mut blocks, &replaced).await;
        }
        drop(queue);

        // The bytes count even if the renewal fails. The session then only expires earlier.
        if !self.has_recent_lease(&record).unwrap_or(false) {
            let _ = self.renew(&record).await;
        }
        writing.await.map_err(|error| Failure::new(ErrorCode::Internal, error.to_string()))?
    }

    /// `None` at the end of the call, and also when it is idle or replaced, or the node stops.
    async fn next_block(
        &self,
        blocks: &mut BoxStream<'static, v1::AppendRequest>,
        replaced: &CancellationToken,
    ) -> Option<v1::AppendRequest> {
        tokio::select! {
            received = timeout(APPEND_IDLE, blocks.next()) => received.ok().flatten(),
            () = replaced.cancelled() => None,
            () = self.cancelled() => None,
        }
    }

    fn has_recent_lease(&self, record: &UploadRecord) -> Result<bool, Failure> {
        let state = self.meta().local();
        let lease_ms = state.view().setting(SettingName::UploadLease)?;
        Ok(is_lease_recent(record, state.view().cluster_time()?, lease_ms))
    }

    /// Keeps the session from expiring while it receives bytes.
    pub(super) async fn renew(&self, record: &UploadRecord) -> Result<(), Failure> {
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
