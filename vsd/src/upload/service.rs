//! The `Upload` service: sessions, and the bytes of their files.

use std::{pin::Pin, time::Duration};

use futures::Stream;
use tokio::sync::mpsc;
use tokio_stream::wrappers::ReceiverStream;
use tokio_util::sync::CancellationToken;
use tonic::{Request, Response, Status, Streaming};
use vs_client::connect::{Client, FailoverClient};
use vs_core::{
    error::{ErrorCode, Failure},
    id::UploadId,
    limit::{APPEND_BYTES_MAX, ID_PREFIX_MIN, PAGE_ITEMS_MAX},
};
use vs_wire::{
    status_from_failure,
    v1::{self, upload_server::Upload},
};
use vsd_core::{
    meta::{
        Command, View,
        apply::next_upgrade_step,
        table::{Role, Scope, UploadPhase, UploadRecord},
    },
    upload::sidecar::{Sidecar, sidecar_tracks},
};

use super::{
    begin::{
        access_of, begin_command, check_can_begin, check_quota, check_room, invalid, upload_id,
    },
    ffmpeg::check_programs,
    sessions::{LiveSession, Uploader},
    spool::{SYNC_BYTES, SpoolFile, blocking},
};
use crate::{
    caller::{REQUEST, audit, this_request},
    meta::{CommandOrigin, cluster_view::addrs_with_role},
    rpc::{check_limit, command_origin, internal_error, page_start, reply, status},
};

const FORWARD_TIMEOUT: Duration = Duration::from_secs(10);
/// Pieces received but not yet written.
const PIECES_QUEUED: usize = 4;
/// A client that sends nothing for this long is disconnected.
const APPEND_IDLE: Duration = Duration::from_secs(60);
/// How often a session that receives bytes is renewed.
const RENEW_INTERVAL: Duration = Duration::from_secs(60);
/// A slow upload is synced this often, so that its progress shows.
const SYNC_INTERVAL: Duration = Duration::from_secs(1);
/// Least time between two messages of a watch.
const WATCH_INTERVAL: Duration = Duration::from_millis(100);
/// A watch sends a message at least this often, so that a dead connection is noticed.
const WATCH_HEARTBEAT: Duration = Duration::from_secs(5);

type ReplyStream<T> = Pin<Box<dyn Stream<Item = Result<T, Status>> + Send>>;

/// Serves sessions whose spool is on this node.
#[derive(Clone, Debug)]
pub(crate) struct UploadService {
    uploader: Uploader,
}

impl UploadService {
    pub(crate) fn new(uploader: Uploader) -> Self {
        Self { uploader }
    }

    async fn begin_session(&self, request: v1::BeginRequest) -> Result<v1::Session, Failure> {
        self.uploader.check_owner(&request.upload).await?;
        if !self.uploader.options().roles.contains(&Role::Uploader) {
            return self.begin_elsewhere(request).await;
        }
        let begin = begin_command(&self.uploader, request)?;
        let upload = begin.upload;
        check_programs(&self.uploader.options().media)?;
        check_can_begin(&self.uploader, &begin).await?;
        // the first upload into a new library may be quicker than the leader's own upgrade, and needs it for its sidecars
        let step =
            next_upgrade_step(self.uploader.meta().local().tables()).map_err(internal_error)?;
        if let Some(step) = step {
            self.uploader.meta().change(CommandOrigin::Node, step, false).await?;
        }
        self.uploader.meta().propose(Command::UploadBegin(Box::new(begin))).await?.into_result()?;
        self.session(upload).await
    }

    /// The session names the node that takes its bytes.
    async fn begin_elsewhere(&self, mut request: v1::BeginRequest) -> Result<v1::Session, Failure> {
        access_of(&self.uploader.meta().local().view(), &request)?;
        forward_as_caller(&mut request);
        let mut others = self.uploader.meta().cluster_state();
        others.nodes.retain(|node| node.id != self.uploader.node().0);
        let uploaders = addrs_with_role(&others, Role::Uploader);
        if uploaders.is_empty() {
            return Err(Failure::new(
                ErrorCode::Conflict,
                "no node with the role `uploader` is up",
            )
            .hint("see their roles: `vsctl node ls`"));
        }
        let begin = |client: Client, request| async move { client.upload().begin(request).await };
        Ok(FailoverClient::new(uploaders)
            .query(FORWARD_TIMEOUT, request, begin)
            .await?
            .value
            .session
            .unwrap_or_default())
    }

    async fn session(&self, upload: UploadId) -> Result<v1::Session, Failure> {
        let state = self.uploader.meta().read().await?;
        let view = state.view();
        let record = find_record(&view, upload)?;
        self.uploader.describe_session(&view, &record)
    }

    /// The session, if its bytes can still be appended to here.
    async fn receiving(&self, upload: UploadId) -> Result<UploadRecord, Failure> {
        let state = self.uploader.meta().read().await?;
        let view = state.view();
        let record = find_record(&view, upload)?;
        if record.node != self.uploader.node() {
            let addr = view
                .node(record.node)
                .map_err(internal_error)?
                .map(|node| node.spec.addr)
                .unwrap_or_default();
            return Err(Failure::new(
                ErrorCode::Conflict,
                format!("the upload's spool is on {}", record.node),
            )
            .hint(format!("go on there with `--endpoint {addr}`")));
        }
        match record.phase {
            UploadPhase::Receiving => Ok(record),
            _ => Err(Failure::new(ErrorCode::Conflict, "all bytes of this upload were received")),
        }
    }

    async fn append_all(
        self,
        first: v1::AppendRequest,
        mut pieces: Streaming<v1::AppendRequest>,
        acks: mpsc::Sender<Result<v1::AppendResponse, Status>>,
    ) -> Result<(), Failure> {
        self.uploader.check_owner(&first.upload).await?;
        let upload = upload_id(&first.upload)?;
        let record = self.receiving(upload).await?;
        let live = self.uploader.live(upload);
        let replaced = live.take_over();
        let (queue, queued) = mpsc::channel(PIECES_QUEUED);
        let writer = tokio::spawn(write_pieces(
            self.clone(),
            record.clone(),
            live,
            queued,
            acks,
            replaced.clone(),
        ));
        let mut next = Some(first);
        while let Some(piece) = next {
            if piece.data.len() > APPEND_BYTES_MAX {
                drop(queue);
                let _ = writer.await;
                return Err(invalid(format!(
                    "a piece of {} bytes; {APPEND_BYTES_MAX} are allowed",
                    piece.data.len()
                )));
            }
            if queue.send((piece.offset, piece.data)).await.is_err() {
                break;
            }
            next = tokio::select! {
                received = tokio::time::timeout(APPEND_IDLE, pieces.message()) => received.ok().and_then(Result::ok).flatten(),
                () = replaced.cancelled() => None,
                () = self.uploader.cancelled() => None,
            };
        }
        drop(queue);
        let _ = self.renew(&record).await;
        writer.await.map_err(|error| Failure::new(ErrorCode::Internal, error.to_string()))?
    }

    /// Keeps the session from expiring while it receives bytes.
    async fn renew(&self, record: &UploadRecord) -> Result<(), Failure> {
        let renew = Command::LeaseRenew { upload: record.id, ballot: record.ballot };
        self.uploader.meta().propose(renew).await?.into_result()?;
        Ok(())
    }

    async fn finish_session(&self, request: v1::FinishRequest) -> Result<v1::Session, Failure> {
        self.uploader.check_owner(&request.upload).await?;
        let upload = upload_id(&request.upload)?;
        let session = self.session(upload).await?;
        if session.state() != v1::SessionState::Receiving {
            self.uploader.process_if_open(&session, upload);
            return Ok(session);
        }
        let live = self.uploader.live(upload);
        live.take_over();
        let mut file = live.file.lock().await;
        // read under the lock, since another call may have finished the upload
        let record = match self.receiving(upload).await {
            Err(failure) if failure.code == ErrorCode::Conflict => {
                return self.session(upload).await;
            }
            record => record?,
        };
        let spooled = self.open(&mut file, upload).await?;
        let (bytes, sha256) = (spooled.synced, spooled.sha256());
        if bytes != request.size {
            return Err(Failure::new(
                ErrorCode::WrongOffset,
                format!("{bytes} of {} bytes have arrived", request.size),
            )
            .hint(format!("vsctl session resume {upload} PATH")));
        }
        if !request.sha256.is_empty() && request.sha256 != sha256.0 {
            return Err(self
                .refuse(
                    &record,
                    ErrorCode::Integrity,
                    "the received bytes differ from those that were sent",
                )
                .await);
        }
        if bytes == 0 {
            return Err(self.refuse(&record, ErrorCode::MediaRejected, "the file is empty").await);
        }
        let sidecar =
            |sent: v1::Sidecar| Sidecar { data: sent.data.into(), language: sent.language };
        let sidecars: Vec<_> = request.sidecars.into_iter().map(sidecar).collect();
        sidecar_tracks(&sidecars, 0)?;
        let spool = self.uploader.spool().clone();
        blocking(move || spool.write_sidecars(upload, &sidecars)).await?;
        *file = None;
        drop(file);
        let received = Command::UploadReceived { upload, ballot: record.ballot, sha256, bytes };
        self.uploader.meta().propose(received).await?.into_result()?;
        let session = self.session(upload).await?;
        // a session that waits for a retry has a failure, too, and is not over
        if session.deduplicated || is_over(session.state()) {
            self.uploader.discard(upload);
        } else {
            self.uploader.spawn_processing(upload);
        }
        Ok(session)
    }

    /// Fails an upload whose bytes cannot be used.
    async fn refuse(&self, record: &UploadRecord, code: ErrorCode, reason: &str) -> Failure {
        let fail = Command::UploadFail {
            upload: record.id,
            ballot: record.ballot,
            code: code.name().to_owned(),
            reason: reason.to_owned(),
        };
        let ended = self.uploader.meta().propose(fail).await.map_err(Failure::from);
        if let Err(failure) = ended.and_then(|ended| Ok(ended.into_result()?)) {
            return failure;
        }
        self.uploader.discard(record.id);
        Failure::new(code, reason)
    }

    /// The spool file, opened if necessary.
    async fn open<'a>(
        &self,
        file: &'a mut Option<SpoolFile>,
        upload: UploadId,
    ) -> Result<&'a mut SpoolFile, Failure> {
        if file.is_none() {
            let spool = self.uploader.spool().clone();
            *file = Some(blocking(move || spool.open(upload)).await?);
        }
        file.as_mut().ok_or_else(|| Failure::new(ErrorCode::Internal, "the spool file is closed"))
    }

    async fn find(&self, text: &str) -> Result<UploadId, Failure> {
        if let Ok(upload) = text.parse() {
            return self.uploader.check_owner(text).await.map(|()| upload);
        }
        let state = self.uploader.meta().read().await?;
        let view = state.view();
        let wanted = text.replace('-', "").to_ascii_lowercase();
        if wanted.len() < ID_PREFIX_MIN {
            return Err(invalid(format!(
                "`{text}` is too short for an id; give at least {ID_PREFIX_MIN} characters"
            )));
        }
        let mut found = Vec::new();
        let mut after = None;
        loop {
            let page = view.uploads(after, PAGE_ITEMS_MAX).map_err(internal_error)?;
            let Some(last) = page.last() else { break };
            after = Some(last.id);
            found.extend(
                page.iter()
                    .filter(|r| is_own(r) && r.id.0.simple().to_string().starts_with(&wanted))
                    .map(|r| r.id),
            );
        }
        match found.as_slice() {
            [one] => Ok(*one),
            [] => Err(Failure::new(ErrorCode::NotFound, format!("no upload `{text}`"))
                .hint("vsctl session ls --all")),
            many => {
                let failure = Failure::new(
                    ErrorCode::Ambiguous,
                    format!("`{text}` names {} uploads", many.len()),
                );
                Err(many.iter().take(10).fold(failure, Failure::because))
            }
        }
    }

    async fn watch_session(self, upload: UploadId, to: mpsc::Sender<Result<v1::Session, Status>>) {
        // an ended upload has no progress to watch
        if let Ok(session) = self.session(upload).await
            && is_over(session.state())
        {
            let _ = to.send(Ok(session)).await;
            return;
        }
        let mut progress = self.uploader.watch_progress(upload);
        let mut applied = self.uploader.meta().watch_applied();
        let mut last_sent: Option<v1::Session> = None;
        loop {
            let session = match self.session(upload).await {
                Ok(session) => session,
                Err(failure) => {
                    let _ = to.send(Err(status_from_failure(&failure))).await;
                    return;
                }
            };
            let over = is_over(session.state());
            if last_sent.as_ref() != Some(&session) && to.send(Ok(session.clone())).await.is_err()
                || over
            {
                return;
            }
            last_sent = Some(session);
            let change = async {
                // the end of the processing closes the channel, and is told at once
                let mut until_end = progress.clone();
                if until_end.has_changed().is_ok() {
                    let _ =
                        tokio::time::timeout(WATCH_INTERVAL, until_end.wait_for(|_| false)).await;
                } else {
                    tokio::time::sleep(WATCH_INTERVAL).await;
                }
                tokio::select! {
                    _ = progress.changed() => {}
                    _ = applied.changed() => {}
                }
            };
            tokio::select! {
                _ = tokio::time::timeout(WATCH_HEARTBEAT, change) => {}
                () = to.closed() => return,
                () = self.uploader.cancelled() => return,
            }
        }
    }
}

/// Writes pieces in order and acknowledges what is synced. Has the file to itself while it runs.
async fn write_pieces(
    service: UploadService,
    record: UploadRecord,
    live: LiveSession,
    mut queued: mpsc::Receiver<(u64, bytes::Bytes)>,
    acks: mpsc::Sender<Result<v1::AppendResponse, Status>>,
    replaced: CancellationToken,
) -> Result<(), Failure> {
    let mut guard = live.file.clone().lock_owned().await;
    // read under the lock, since another call may have finished the upload
    service.receiving(record.id).await?;
    service.open(&mut guard, record.id).await?;
    let mut renewed = tokio::time::Instant::now();
    let mut synced_at = renewed;
    let mut expected: Option<u64> = None;
    let mut ended = Ok(());
    while let Some((offset, data)) = queued.recv().await {
        let Some(mut file) = guard.take() else { break };
        // only the first piece has to name its offset
        if *expected.get_or_insert(offset) != file.written
            || record.size.is_some_and(|size| file.written + data.len() as u64 > size)
        {
            ended = Err(offset_error(offset, &file, record.size));
            *guard = Some(file);
            break;
        }
        expected = Some(file.written + data.len() as u64);
        let is_due = synced_at.elapsed() >= SYNC_INTERVAL;
        let wrote = blocking(move || {
            let done = file.append(&data).and_then(|()| {
                if is_due || file.written - file.synced >= SYNC_BYTES {
                    file.sync()
                } else {
                    Ok(())
                }
            });
            Ok((file, done))
        });
        let (file, done) = wrote.await?;
        let (synced, at_sync) = (file.synced, file.synced == file.written);
        *guard = Some(file);
        if let Err(error) = done {
            // bytes since the last sync are undefined: the next open truncates them
            *guard = None;
            let code = if error.kind() == std::io::ErrorKind::StorageFull {
                ErrorCode::NoSpace
            } else {
                ErrorCode::Internal
            };
            return Err(Failure::new(code, "cannot write to the spool").because(error));
        }
        if at_sync {
            synced_at = tokio::time::Instant::now();
            live.offset.send_replace(synced);
            let _ = acks.try_send(Ok(v1::AppendResponse { durable_offset: synced }));
            let mut alive = Ok(());
            if renewed.elapsed() >= RENEW_INTERVAL {
                alive = service.renew(&record).await;
                renewed = tokio::time::Instant::now();
            }
            let alive = alive.and_then(|()| {
                check_quota(&service.uploader.meta().local().view(), &record, synced)
            });
            if let Err(failure) = alive.and_then(|()| check_room(&service.uploader, 0, false)) {
                ended = Err(failure);
                break;
            }
        }
        if replaced.is_cancelled() {
            break;
        }
    }
    if let Some(mut file) = guard.take() {
        let (file, synced) = blocking(move || {
            let synced = file.sync();
            Ok((file, synced))
        })
        .await?;
        if let Err(error) = synced {
            return Err(Failure::new(ErrorCode::Internal, "cannot sync the spool").because(error));
        }
        live.offset.send_replace(file.synced);
        let _ = acks.try_send(Ok(v1::AppendResponse { durable_offset: file.synced }));
        *guard = Some(file);
    }
    ended
}

fn offset_error(offset: u64, file: &SpoolFile, size: Option<u64>) -> Failure {
    match size {
        Some(size) if offset == file.written => Failure::new(
            ErrorCode::Invalid,
            format!("the file is longer than the {size} bytes that were announced"),
        ),
        _ => Failure::new(
            ErrorCode::WrongOffset,
            format!("the upload is at {}, not at {offset}", file.written),
        ),
    }
}

#[tonic::async_trait]
impl Upload for UploadService {
    type AppendStream = ReplyStream<v1::AppendResponse>;
    type WatchStream = ReplyStream<v1::Session>;

    async fn begin(
        &self,
        request: Request<v1::BeginRequest>,
    ) -> Result<Response<v1::BeginResponse>, Status> {
        let session = self.begin_session(request.into_inner()).await.map_err(status)?;
        Ok(Response::new(v1::BeginResponse { session: Some(session) }))
    }

    async fn append(
        &self,
        request: Request<Streaming<v1::AppendRequest>>,
    ) -> Result<Response<Self::AppendStream>, Status> {
        let mut pieces = request.into_inner();
        let (acks, answers) = mpsc::channel(64);
        let service = self.clone();
        tokio::spawn(REQUEST.scope(this_request(), async move {
            let Ok(Ok(Some(first))) = tokio::time::timeout(APPEND_IDLE, pieces.message()).await
            else {
                return;
            };
            if let Err(failure) = service.append_all(first, pieces, acks.clone()).await {
                let _ = acks.send(Err(status(failure))).await;
            }
        }));
        Ok(Response::new(Box::pin(ReceiverStream::new(answers))))
    }

    async fn finish(
        &self,
        request: Request<v1::FinishRequest>,
    ) -> Result<Response<v1::Session>, Status> {
        reply(self.finish_session(request.into_inner()).await)
    }

    async fn watch(
        &self,
        request: Request<v1::WatchRequest>,
    ) -> Result<Response<Self::WatchStream>, Status> {
        let upload = self.find(&request.into_inner().upload).await.map_err(status)?;
        let (to, answers) = mpsc::channel(4);
        tokio::spawn(self.clone().watch_session(upload, to));
        Ok(Response::new(Box::pin(ReceiverStream::new(answers))))
    }

    async fn abort(
        &self,
        request: Request<v1::SessionRef>,
    ) -> Result<Response<v1::Session>, Status> {
        let origin = command_origin(&request)?;
        let request = request.into_inner();
        let abort = async {
            let upload = self.find(&request.upload).await?;
            if !request.dry_run {
                self.uploader
                    .meta()
                    .propose_for(origin, Command::UploadAbort { upload })
                    .await?
                    .into_result()?;
                self.uploader.discard(upload);
            }
            self.session(upload).await
        };
        reply(abort.await)
    }

    async fn list_sessions(
        &self,
        request: Request<v1::ListSessionsRequest>,
    ) -> Result<Response<v1::ListSessionsResponse>, Status> {
        let request = request.into_inner();
        let list = async {
            let limit = check_limit(request.limit)?;
            let mut after = page_start::<UploadId>(&request.page_token)?;
            let state = self.uploader.meta().read().await?;
            let view = state.view();
            let mut answer = v1::ListSessionsResponse::default();
            loop {
                let page = view.uploads(after, PAGE_ITEMS_MAX).map_err(internal_error)?;
                let Some(last) = page.last() else { return Ok(answer) };
                after = Some(last.id);
                for record in page
                    .iter()
                    .filter(|record| is_own(record) && (request.all || !record.is_over()))
                {
                    if answer.items.len() >= limit {
                        answer.next_page_token =
                            answer.items.last().map(|s| s.upload.clone()).unwrap_or_default();
                        return Ok(answer);
                    }
                    answer.items.push(self.uploader.describe_session(&view, record)?);
                }
            }
        };
        reply(list.await)
    }
}

fn is_own(upload: &UploadRecord) -> bool {
    this_request().caller.may_change(&upload.access)
}

/// For a request that this node sends on under its own certificate.
pub(crate) fn forward_as_caller(request: &mut v1::BeginRequest) {
    audit(format!("{} {}", request.upload, request.file_name));
    if let Some(holder) = this_request().caller.holder().filter(|_| request.owner.is_empty()) {
        request.owner.clone_from(&holder.account.name);
    }
}

impl Uploader {
    /// Refuses the id of another account's upload.
    pub(crate) async fn check_owner(&self, id: &str) -> Result<(), Failure> {
        if this_request().caller.has(Scope::Operate) {
            return Ok(());
        }
        match self.meta().read().await?.view().upload(upload_id(id)?).map_err(internal_error)? {
            Some(upload) if !is_own(&upload) => {
                Err(Failure::new(ErrorCode::Denied, "this upload is of another account"))
            }
            _ => Ok(()),
        }
    }

    /// Starts the processing of a received upload again, for a repeated call after a restart.
    fn process_if_open(&self, session: &v1::Session, upload: UploadId) {
        if !is_over(session.state()) && session.node == self.node().0 {
            self.spawn_processing(upload);
        }
    }
}

fn is_over(state: v1::SessionState) -> bool {
    use v1::SessionState as S;
    matches!(state, S::Ready | S::Rejected | S::Failed | S::Aborted)
}

fn find_record(view: &View<'_>, upload: UploadId) -> Result<UploadRecord, Failure> {
    let found = view.upload(upload).map_err(internal_error)?;
    found.ok_or_else(|| {
        Failure::new(ErrorCode::NotFound, format!("no upload {upload}"))
            .hint("vsctl session ls --all")
    })
}
