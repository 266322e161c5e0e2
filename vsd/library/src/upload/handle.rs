//! An upload whose client stays with this node, as those of HTTP do, wherever its spool is.
//!
//! A gRPC client goes to the node of the spool by itself, and needs none of this.

use std::{pin::pin, time::Duration};

use bytes::{Bytes, BytesMut};
use futures::{SinkExt, Stream, StreamExt, channel::mpsc, future::try_join, stream};
use tokio::time::timeout;
use vs_client::{
    connect::{Client, channel::call as call_node},
    span::Span,
};
use vs_core::{
    error::{ErrorCode, Failure},
    id::{UploadId, VideoId},
    limit::APPEND_BYTES_MAX,
};
use vs_wire::{failure_from_status, v1};
use vsd_base::{boxed, call::Call, opaque_debug};
use vsd_core_state::meta::table::uploads::Uploads;
use vsd_core_state::{
    access::caller::Caller,
    meta::{Command, LibraryCommand},
};

use super::{
    begin::{access_of, amendment_of},
    listing::{exported_video, rules_for},
    service::is_over,
    sessions::Uploader,
};

const CALL_TIMEOUT: Duration = Duration::from_secs(10);
/// After a restart the spool is read again for its hash.
const FINISH_TIMEOUT: Duration = Duration::from_secs(600);
/// A session also depends on the journal and on other uploads, which announce no change.
const RECHECK_INTERVAL: Duration = Duration::from_millis(500);
/// A body comes in slices of a few kB, and each block costs a write, so this many are joined.
const SLICES_PER_BLOCK: usize = 16;

/// A session that a call may use.
pub struct UploadHandle<'a> {
    /// As it was after the last operation.
    pub session: v1::Session,
    pub(crate) id: UploadId,
    uploader: &'a Uploader,
    call: &'a Call,
    /// The node that has the spool, if that is another one and the upload has not ended.
    other_node: Option<Client>,
}

opaque_debug!(UploadHandle<'_>);

impl Uploader {
    /// Opens a session for the caller's own account.
    pub async fn begin_handle<'a>(
        &'a self,
        call: &'a Call,
        request: v1::BeginRequest,
    ) -> Result<UploadHandle<'a>, Failure> {
        call.audit(format!("{} {}", request.upload, request.file_name));

        // Not even an operator's upload is answered with the video of another account.
        let mut access = access_of(&self.meta().local().view(), &call.caller, &request)?;
        access.is_confined |= access.owner.is_some();

        let session = self.begin_with_access(call, request, access).await?;
        self.open_handle(call, &session.upload).await
    }

    /// The caller's session with this whole id.
    pub async fn open_handle<'a>(
        &'a self,
        call: &'a Call,
        id: &str,
    ) -> Result<UploadHandle<'a>, Failure> {
        let id = self.own_upload(&call.caller, id).await?;
        let session = self.session(id).await?;
        let mut handle = UploadHandle { session, id, uploader: self, call, other_node: None };

        if handle.session.node != self.node().0 && !is_over(handle.session.state()) {
            let addrs = [handle.session.node_addr.clone()];
            handle.other_node =
                Some(Client::connect(self.meta().connector(), &addrs, CALL_TIMEOUT).await?);
            handle.refresh().await?;
        }
        Ok(handle)
    }

    /// The session as its node has it, or else as the log has it, which also says that the node is
    /// down.
    #[boxed]
    pub async fn describe_upload(&self, call: &Call, id: &str) -> Result<v1::Session, Failure> {
        match self.open_handle(call, id).await {
            Err(failure) if failure.code == ErrorCode::Unreachable => {
                self.session(self.own_upload(&call.caller, id).await?).await
            }
            handle => Ok(handle?.session),
        }
    }

    /// Describes the upload with this id, or else the caller's latest upload of the video with this id.
    #[boxed]
    pub async fn describe_upload_or_its_video(
        &self,
        call: &Call,
        id: &str,
    ) -> Result<v1::Session, Failure> {
        match self.describe_upload(call, id).await {
            Err(failure) if failure.code == ErrorCode::NotFound => {
                match self.latest_upload_of(&call.caller, id).await? {
                    Some(upload) => self.describe_upload(call, &upload.to_string()).await,
                    None => Err(failure.hint(
                        "an upload is forgotten after upload.remember; GET /videos/ID has the status of a video",
                    )),
                }
            }
            described => described,
        }
    }

    /// Waits until a file that has arrived is stored or has failed, but no longer than `limit`, and describes its upload.
    #[boxed]
    pub async fn await_stored(
        &self,
        call: &Call,
        session: v1::Session,
        limit: Duration,
    ) -> Result<v1::Session, Failure> {
        if session.state() == v1::SessionState::Receiving || is_settled(&session) {
            return Ok(session);
        }

        let waiting = async {
            let mut handle = self.open_handle(call, &session.upload).await?;
            handle.wait_for(is_settled).await?;
            Ok(handle.session)
        };
        match timeout(limit, waiting).await {
            Ok(settled) => settled,
            Err(_) => self.describe_upload(call, &session.upload).await,
        }
    }

    async fn latest_upload_of(
        &self,
        caller: &Caller,
        video: &str,
    ) -> Result<Option<UploadId>, Failure> {
        let Ok(video) = video.parse::<VideoId>() else { return Ok(None) };
        let state = self.meta().read().await?;

        let found = state.view().matching::<Uploads>(|upload| {
            upload.video == video && caller.controls(&upload.access)
        })?;
        Ok(found.iter().max_by_key(|upload| upload.begun_ms).map(|upload| upload.id))
    }

    async fn own_upload(&self, caller: &Caller, id: &str) -> Result<UploadId, Failure> {
        let upload = id
            .parse()
            .map_err(|_| Failure::new(ErrorCode::NotFound, format!("upload `{id}` not found")))?;
        self.check_owner(caller, id).await?;
        Ok(upload)
    }
}

/// Whether the client knows what has become of its file.
fn is_settled(session: &v1::Session) -> bool {
    session.stored || is_over(session.state())
}

impl UploadHandle<'_> {
    /// What a tus client has sent as `Upload-Metadata`, if anything.
    pub fn tus_metadata(&self) -> Result<Option<String>, Failure> {
        // This node has just read the session, so its state has the record.
        let record = self.uploader.meta().local().view().upload(self.id)?;
        Ok(record.map(|record| record.tus_metadata).filter(|metadata| !metadata.is_empty()))
    }

    /// Waits until the finished upload has become a video or has failed, but no longer than `limit`.
    /// The file was received in any case, so a failure to ask only leaves `session` as it is.
    #[boxed]
    pub async fn await_outcome(&mut self, limit: Duration) {
        let received_bytes = self.session.durable_offset;
        let _ = timeout(limit, self.wait_for(|session| is_over(session.state()))).await;

        // An upload that has ended has no spool to count any more.
        self.session.durable_offset = received_bytes;
    }

    /// Waits until the finished upload survives the loss of this node, and returns its video.
    #[boxed]
    pub(crate) async fn until_stored(&mut self) -> Result<VideoId, Failure> {
        self.wait_for(is_settled).await?;

        let failure = self.session.failure.clone().map(vs_wire::failure_from_wire);
        self.session.video.parse().map_err(|_| {
            failure.unwrap_or_else(|| Failure::new(ErrorCode::Conflict, "the upload was cancelled"))
        })
    }

    /// Reads the session again whenever the log has changed its phase, until it is as wanted.
    async fn wait_for(&mut self, is_reached: impl Fn(&v1::Session) -> bool) -> Result<(), Failure> {
        let meta = self.uploader.meta();
        let id = self.id;
        let phase = || Some(meta.local().view().upload(id).ok()??.phase);
        let mut applied = meta.watch_applied();

        while !is_reached(&self.session) {
            // The phase is read first, so that no change goes unnoticed.
            let before = phase();
            self.refresh().await?;
            if is_reached(&self.session) {
                break;
            }

            let change = async { while phase() == before && applied.changed().await.is_ok() {} };
            let _ = timeout(RECHECK_INTERVAL, change).await;
        }
        Ok(())
    }

    /// Replaces what was said of the video at the beginning.
    #[boxed]
    pub async fn amend(&self, request: v1::BeginRequest) -> Result<(), Failure> {
        let request = v1::BeginRequest { upload: self.id.to_string(), ..request };
        let caller = &self.call.caller;
        let amendment = amendment_of(&self.uploader.meta().local().view(), caller, &request)?;
        let exported = exported_video(&self.uploader.meta().local().view(), caller, &request)?;
        let exported = exported.map(|(video, _)| video);
        let rules = rules_for(caller, &request, exported);

        self.uploader
            .meta()
            .change_as_node(LibraryCommand::ListingRulesSet { upload: self.id, rules })
            .await?;

        let amend = Command::UploadAmend(Box::new(amendment));
        self.uploader.meta().change(&self.call.repeatable(), amend, false).await.map(drop)
    }

    /// Appends at the session's offset, and returns where the body has ended. If the body breaks
    /// off, what has come of it is kept, and its error is returned.
    pub async fn append<E: From<Failure>>(
        &mut self,
        body: impl Stream<Item = Result<Bytes, E>>,
    ) -> Result<u64, E> {
        let (blocks, received) = mpsc::channel(1);

        // A broken body must not cancel the writing, so its error is no error of the join.
        let sending = async { Ok(self.send_blocks(body, blocks).await) };
        let (sent, ()) = try_join(sending, self.write_blocks(received)).await?;
        let end = sent?;

        self.refresh().await?;
        Ok(end)
    }

    /// Tells the node of the spool how the file ends, so that it can make the tracks while the file arrives.
    #[boxed]
    pub async fn send_tail(&self, tail: Bytes) -> Result<(), Failure> {
        let empty = v1::AppendRequest {
            upload: self.id.to_string(),
            offset: self.session.durable_offset,
            ..v1::AppendRequest::default()
        };
        let mut blocks = Vec::from_iter(
            (tail.chunks(APPEND_BYTES_MAX))
                .map(|part| v1::AppendRequest { tail: tail.slice_ref(part), ..empty.clone() }),
        );

        // The first block without a part of the tail ends it.
        blocks.push(empty);
        self.write_blocks(stream::iter(blocks)).await
    }

    async fn send_blocks<E: From<Failure>>(
        &self,
        body: impl Stream<Item = Result<Bytes, E>>,
        mut blocks: mpsc::Sender<v1::AppendRequest>,
    ) -> Result<u64, E> {
        let mut offset = self.session.durable_offset;
        let mut body = pin!(body.ready_chunks(SLICES_PER_BLOCK));

        while let Some(slices) = body.next().await {
            let mut bytes = BytesMut::new();
            let read = slices
                .into_iter()
                .try_for_each(|slice| slice.map(|slice| bytes.extend_from_slice(&slice)));

            while !bytes.is_empty() {
                let data = bytes.split_to(bytes.len().min(APPEND_BYTES_MAX)).freeze();
                let block = v1::AppendRequest {
                    upload: self.id.to_string(),
                    offset,
                    data,
                    ..v1::AppendRequest::default()
                };
                offset += block.data.len() as u64;
                blocks.send(block).await.map_err(|_| {
                    Failure::new(
                        ErrorCode::Busy,
                        "the upload no longer accepts data from this request",
                    )
                    .because("another request has taken it over, or its node is shutting down")
                })?;
            }
            read?;
        }
        Ok(offset)
    }

    /// Returns when the node of the spool has synced the last block.
    async fn write_blocks(
        &self,
        blocks: impl Stream<Item = v1::AppendRequest> + Send + 'static,
    ) -> Result<(), Failure> {
        match &self.other_node {
            None => {
                let mut offsets =
                    self.uploader.append_blocks(self.call.caller.clone(), blocks.boxed());
                while offsets.recv().await.transpose()?.is_some() {}
            }
            Some(node) => {
                let mut offsets = call_node(CALL_TIMEOUT, node.upload().append(blocks)).await?;
                while offsets
                    .message()
                    .await
                    .map_err(|status| failure_from_status(&status))?
                    .is_some()
                {}
            }
        }
        Ok(())
    }

    /// Refused unless exactly this many bytes are durable.
    #[boxed]
    pub async fn finish(&mut self, size: u64, sidecars: Vec<v1::Sidecar>) -> Result<(), Failure> {
        self.call.audit(self.id.to_string());
        let request =
            v1::FinishRequest { upload: self.id.to_string(), size, sidecars, ..Default::default() };

        self.session = match &self.other_node {
            None => {
                // A client that hangs up must not come between the commit and the processing.
                let uploader = self.uploader.clone();
                let call = self.call.clone();
                let finishing = tokio::spawn(
                    Span::current()
                        .around(async move { uploader.finish_upload(&call, request).await }),
                );
                finishing
                    .await
                    .map_err(|error| Failure::new(ErrorCode::Internal, error.to_string()))??
            }
            Some(node) => call_node(FINISH_TIMEOUT, node.upload().finish(request)).await?,
        };
        Ok(())
    }

    /// Cancels the upload.
    #[boxed]
    pub async fn abort(&self) -> Result<(), Failure> {
        let upload = self.id.to_string();
        self.call.audit(&upload);

        match &self.other_node {
            None => self.uploader.abort_upload(self.call, &upload, false).await.map(drop),
            Some(node) => {
                let request = v1::SessionRef { upload, dry_run: false };
                call_node(CALL_TIMEOUT, node.upload().abort(request)).await.map(drop)
            }
        }
    }

    async fn refresh(&mut self) -> Result<(), Failure> {
        let Some(node) = &self.other_node else {
            self.session = self.uploader.session(self.id).await?;
            return Ok(());
        };

        // No RPC returns one session, but a watch begins with it.
        let first = async {
            let request = v1::WatchRequest { upload: self.id.to_string() };
            let session = node.upload().watch(request).await?.into_inner().message().await?;
            session
                .map(tonic::Response::new)
                .ok_or_else(|| tonic::Status::unavailable("the node is shutting down"))
        };
        self.session = call_node(CALL_TIMEOUT, first).await?;
        Ok(())
    }
}
