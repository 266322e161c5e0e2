//! Sends one upload: begin, append, finish, watch. When the connection breaks, it starts again from
//! the server's offset. When the node with the bytes is lost, it starts over on another one.

use std::{
    pin::pin,
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering},
    },
    time::{Duration, Instant},
};

use tokio::sync::mpsc;
use tokio_stream::wrappers::ReceiverStream;
use tracing::{debug, info};
use vs_client::{connect::Client, rpc};
use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
    id::{NodeId, UploadId},
};
use vs_json::video::is_stored;
use vs_wire::{
    failure_from_status, failure_from_wire,
    v1::{self, SessionState},
};
use vsctl_base::{context::Context, ui::ProgressTask};

use super::{
    append::{AbortOnDrop, SendResult, Watchdog, send_blocks},
    limits::{RateLimiter, RetryBudget},
    options::{VideoOptions, WaitUntil},
    resume::{ResumeFile, ResumeRecord, new_upload, not_resumable_warning},
    source::{Blocks, FileSource, StreamSource},
    turn::{Turn, is_short},
};

/// The longest wait for the node with the bytes, while another node could take them again: enough
/// for a reboot.
const HOST_WAIT_MAX: Duration = Duration::from_secs(300);
/// How far the sending time in the resume record may lag behind.
const RECORD_INTERVAL: Duration = Duration::from_secs(5);
/// How long a watch may be silent before it is checked whether that node is still up.
const HOST_CHECK_INTERVAL: Duration = Duration::from_secs(2);
/// How many requests may wait for the network.
const QUEUE_LENGTH: usize = 2;

/// The opened input of an upload.
#[derive(Clone, Debug)]
pub enum Source {
    File(FileSource),
    Stream(StreamSource),
}

/// One upload in progress.
pub(crate) struct Uploader<'a> {
    pub context: &'a Context,
    pub options: &'a VideoOptions,
    pub limiter: &'a RateLimiter,
    pub task: &'a ProgressTask,
    pub source: Source,
    pub file_name: &'a str,
    pub sidecars: Vec<v1::Sidecar>,
    pub upload: UploadId,
    /// None when the upload cannot be resumed by a later command.
    pub(crate) resume_file: Option<(ResumeFile, ResumeRecord)>,
    /// Whether the session is from an earlier command. It may have ended since.
    pub(crate) is_resumed: bool,
    /// The hash of the file, if it is known before sending.
    pub(crate) known_hash: Option<Hash>,
    pub client: Client,
    pub(crate) retry_budget: RetryBudget,
    /// Whether a node has answered `Begin`. Until then only `Busy` is retried.
    pub(crate) has_begun: bool,
    /// Whether that node lets later files begin without effect on the library.
    pub(crate) node_knows_in_advance: bool,
    pub turn: &'a Turn,
    /// False if the user named the session, because its options are not known for a new one.
    pub(crate) may_start_over: bool,
    /// How long it took to send the bytes that the session has.
    pub(crate) sending_time: Duration,
    /// Since when the node with the bytes has not answered.
    pub(crate) host_lost_at: Option<Instant>,
    /// Whether the user has been told that the resume record cannot be saved.
    pub(crate) has_warned_of_record: bool,
}

impl Uploader<'_> {
    /// Sends the whole upload, and waits for the state that was asked for.
    pub(crate) async fn run(&mut self, wait: WaitUntil) -> Result<v1::Session, Failure> {
        let result = self.send_and_watch(wait).await;

        // The resume record is deleted unless a later command has a use for it.
        let is_over = match &result {
            // Once all bytes are sent, the cluster finishes the upload by itself.
            Ok(session) if self.turn.is_alone || session_failure(session).is_some() => true,
            Ok(session) => {
                if let Some((_, record)) = &mut self.resume_file {
                    record.sha256 = vs_wire::hash_from_wire(&session.sha256).ok();
                }
                self.save_resume_record("");
                false
            }
            Err(failure) if failure.code == ErrorCode::LocalFile => {
                self.abort().await;
                true
            }
            // A session that cannot be cancelled holds room and quota until the next run resumes it.
            Err(_) if self.turn.is_cancelled() => self.abort().await || !self.has_begun,
            Err(failure) => !failure.code.is_retryable() && failure.code != ErrorCode::OtherCluster,
        };
        if let Some((file, _)) = self.resume_file.take_if(|_| is_over) {
            file.delete();
        }
        result
    }

    async fn send_and_watch(&mut self, wait: WaitUntil) -> Result<v1::Session, Failure> {
        loop {
            let session = self.send_with_retries().await?;
            if let Some(session) = self.watch(session, wait).await? {
                return Ok(session);
            }
        }
    }

    /// Gives up a session whose node does not answer, once the wait has lasted as long as sending
    /// its bytes again would. Returns whether it did. The next attempt then begins a new session on
    /// a node that answers.
    async fn leave_lost_host(&mut self, session: &v1::Session) -> bool {
        let waited = self.host_lost_at.get_or_insert_with(Instant::now).elapsed();
        let waited = waited.max(self.host_silence(session).await.unwrap_or_default());

        // Acknowledged bytes of standard input cannot be read again.
        let has_all_bytes = matches!(self.source, Source::File(_)) || self.sending_time.is_zero();
        if !self.may_start_over || !has_all_bytes {
            return false;
        }
        if waited < self.sending_time.min(HOST_WAIT_MAX) {
            self.retry_budget.reset();
            return false;
        }

        // The cluster refuses the abort once the original is stored, and then continues by itself.
        if !self.abort().await {
            return false;
        }
        self.task.note(&format!(
            "{} does not answer: sending to {}",
            NodeId(session.node),
            self.client.addr()
        ));

        self.upload = new_upload();
        self.is_resumed = false;
        self.sending_time = Duration::ZERO;
        self.host_lost_at = None;
        self.retry_budget.reset();
        true
    }

    /// Whether the bytes are only in the spool of another node, and that node is not up.
    async fn is_host_silent(&self, session: &v1::Session) -> bool {
        if !matches!(session.state(), SessionState::Probing | SessionState::Storing)
            || session.node_addr == self.client.addr()
        {
            return false;
        }
        self.host_silence(session).await.is_some()
    }

    /// How long the cluster has not heard from the node with the bytes. `None` if it is up or the
    /// cluster cannot be asked, and `Duration::MAX` if it was removed.
    async fn host_silence(&self, session: &v1::Session) -> Option<Duration> {
        let nodes = self
            .call("ListNodes", self.client.admin().list_nodes(v1::ListNodesRequest::default()))
            .await
            .ok()?;
        let host = nodes
            .items
            .into_iter()
            .find(|node| node.id == session.node && !node.status().is_up())?;
        Some(if host.is_removed() {
            Duration::MAX
        } else {
            Duration::from_millis(host.heard_ms.unwrap_or(0))
        })
    }

    async fn send_with_retries(&mut self) -> Result<v1::Session, Failure> {
        loop {
            let overlaps = self.turn.is_previous_running();
            match Box::pin(self.attempt()).await {
                Ok(session) => return Ok(session),
                Err(failure) if self.turn.is_cancelled() => return Err(failure),
                // The spool gets room back when the file before this one has ended.
                Err(failure) if overlaps && failure.code == ErrorCode::NoSpace => {
                    self.wait_for_previous_file().await?;
                }
                Err(failure) if !self.has_begun && failure.code != ErrorCode::Busy => {
                    return Err(failure);
                }
                Err(failure) => self.reconnect(failure, false).await?,
            }
        }
    }

    /// Waits and connects again. The current node is tried first, or last if `prefers_others`.
    async fn reconnect(&mut self, failure: Failure, prefers_others: bool) -> Result<(), Failure> {
        self.task.note(&format!("waiting: {}", failure.what));
        self.retry_budget.backoff_or_fail(failure).await?;

        let mut endpoints = self.context.endpoints_from(self.client.addr());
        if prefers_others {
            endpoints.rotate_left(1);
        }
        match self.context.connect_to(&endpoints).await {
            Ok(client) => self.client = client,
            // The next attempt fails too, and is retried.
            Err(failure) => debug!(what = failure.what, "cannot reconnect"),
        }
        self.task.note("");
        Ok(())
    }

    /// Begins or finds the session, and sends the bytes that it does not have yet.
    async fn attempt(&mut self) -> Result<v1::Session, Failure> {
        let session = match self.begin().await {
            Ok(session) if self.is_resumed && self.has_ended(&session).await? => {
                self.begin_anew(&session.node_addr).await?
            }
            Err(failure) if self.is_resumed && self.was_cancelled_earlier(&failure).await => {
                self.begin_anew("").await?
            }
            session => session?,
        };
        self.has_begun = true;
        if session.state() != SessionState::Receiving {
            return Ok(session);
        }

        self.save_resume_record(&session.node_addr);
        let answering = self.client.clone();
        let unreachable = self.connect_to_upload_host(&session).await.err();
        match (self.send(session.durable_offset).await, unreachable) {
            // The node with the bytes cannot be reached, and the one that answers refuses them.
            (Err(failure), Some(unreachable)) if failure.code == ErrorCode::Conflict => {
                self.leave_lost_host(&session).await;
                let what =
                    format!("{}; `--no-resume` starts over on another node", unreachable.what);
                Err(if self.sending_time > RECORD_INTERVAL {
                    Failure { what, ..unreachable }
                } else {
                    unreachable
                })
            }
            // The address of the node with the bytes may belong to another node now.
            (Err(failure), None) if failure.code == ErrorCode::Conflict => {
                let has_left = self.host_silence(&session).await == Some(Duration::MAX)
                    && self.leave_lost_host(&session).await;
                Err(if has_left {
                    Failure::new(ErrorCode::Unreachable, "the node with the bytes was removed")
                } else {
                    failure
                })
            }
            // A frozen node, or a proxy in front of a dead one, still accepts connections.
            (Err(failure), None)
                if failure.code == ErrorCode::Unreachable
                    && answering.addr() != self.client.addr() =>
            {
                self.client = answering;
                self.leave_lost_host(&session).await;
                Err(failure)
            }
            (result, _) => result,
        }
    }

    async fn send(&mut self, from: u64) -> Result<v1::Session, Failure> {
        self.task.start_stage("sending", self.file_name, from, self.size().unwrap_or(0), "bytes");
        if from > 0 {
            info!(from, "resuming from the offset of the server");
        }
        let blocks = self.blocks_from(from).await?;
        self.append(blocks, from).await?;
        if self.node_knows_in_advance {
            self.turn.mark_sent();
        }

        self.wait_for_previous_file().await?;
        self.finish().await
    }

    /// Waits until the file before this one has ended. It fails if the batch stops at that file.
    async fn wait_for_previous_file(&mut self) -> Result<(), Failure> {
        if self.turn.is_previous_running() {
            self.task.note("waiting for the file before it");
            self.turn.until_previous_has_ended().await;
            self.task.note("");
            self.retry_budget.reset();
        }

        self.check_not_cancelled()
    }

    fn check_not_cancelled(&self) -> Result<(), Failure> {
        if self.turn.is_cancelled() {
            return Err(Failure::new(ErrorCode::Partial, "the file before this one has failed"));
        }
        Ok(())
    }

    /// Starts a session. If the server has no space, it hashes the file and tries again: the
    /// library may have its bytes.
    async fn begin(&mut self) -> Result<v1::Session, Failure> {
        // The batch may have stopped while this file was hashed.
        self.check_not_cancelled()?;

        // Without a record, an interruption during the request would leave a session that no later run finds.
        if !self.is_resumed && !self.has_begun {
            self.save_resume_record("");
        }

        let overlaps = self.turn.is_previous_running();
        let mut session = self.begin_session().await;
        if session.is_err() && overlaps {
            // The files before this one take room in the spool and count against limits, and a duplicate must wait for them.
            self.wait_for_previous_file().await?;
            session = self.begin_session().await;
        }

        let has_no_space =
            session.as_ref().is_err_and(|failure| failure.code == ErrorCode::NoSpace);
        if !has_no_space || self.known_hash.is_some() {
            return session;
        }
        let Source::File(file) = &self.source else { return session };

        let size = file.version.size;
        self.task.start_stage("hashing", self.file_name, 0, size, "bytes");
        self.known_hash = file.hash_whole(|done| self.task.set(done, size)).await?;
        self.begin_session().await
    }

    /// Starts another session in place of that of an earlier run.
    async fn begin_anew(&mut self, node_addr: &str) -> Result<v1::Session, Failure> {
        info!(upload = %self.upload, "the earlier session has ended, starting a new one");
        self.is_resumed = false;
        self.sending_time = Duration::ZERO;
        self.upload = new_upload();
        self.save_resume_record(node_addr);
        self.begin().await
    }

    /// Whether `Begin` was refused because the session was cancelled or had expired before this run.
    async fn was_cancelled_earlier(&self, refusal: &Failure) -> bool {
        if refusal.code != ErrorCode::Conflict || self.has_begun || !self.may_start_over {
            return false;
        }

        let request = v1::WatchRequest { upload: self.upload.to_string() };
        let Ok(mut states) = self.call("Watch", self.client.upload().watch(request)).await else {
            return false;
        };
        matches!(states.message().await, Ok(Some(it)) if it.state() == SessionState::Aborted)
    }

    /// Asks any node. The session tells which node has its bytes.
    async fn begin_session(&mut self) -> Result<v1::Session, Failure> {
        let sha256 = self.known_hash.map(|hash| hash.0.to_vec()).unwrap_or_default();
        let size = self.size().unwrap_or(0);
        let mut request = self.options.begin(self.upload.to_string(), self.file_name, size, sha256);
        request.in_advance = self.turn.is_previous_running();
        if let Source::File(file) = &self.source {
            request.file_modified_ms = file.version.modified_ns / 1_000_000;
        }

        let answer = self.context.mutate_via(&self.client, request, rpc!(upload.begin)).await?;
        self.client = answer.client;
        self.node_knows_in_advance = answer.value.knows_in_advance;
        answer.value.session.ok_or_else(|| {
            Failure::new(ErrorCode::Internal, "the server answered without a session")
        })
    }

    /// Whether a session is of no more use. One that made a video is useful as long as that video
    /// is intact and not in the trash.
    async fn has_ended(&self, session: &v1::Session) -> Result<bool, Failure> {
        match session.state() {
            SessionState::Rejected | SessionState::Aborted => Ok(true),
            SessionState::Ready | SessionState::Failed => {
                let request = v1::GetVideoRequest {
                    video: session.video.clone(),
                    ..v1::GetVideoRequest::default()
                };
                match self.context.query(request, rpc!(meta.get_video)).await {
                    Ok(detail) => Ok(detail.video.is_none_or(|video| {
                        video.damaged || video.status() == v1::VideoStatus::Trashed
                    })),
                    Err(failure) if failure.code == ErrorCode::NotFound => Ok(true),
                    Err(failure) => Err(failure),
                }
            }
            _ => Ok(false),
        }
    }

    fn add_sending_time(&mut self, more: Duration) {
        self.sending_time += more;
        self.host_lost_at = None;
        if let Some((_, record)) = &mut self.resume_file
            && record.sending_time + RECORD_INTERVAL < self.sending_time
        {
            record.sending_time = self.sending_time;
            self.write_resume_record();
        }
    }

    fn save_resume_record(&mut self, node_addr: &str) {
        if let Some((_, record)) = &mut self.resume_file {
            record.upload = self.upload;
            record.node_addr = node_addr.to_owned();
            record.sending_time = self.sending_time;
            self.write_resume_record();
        }
    }

    /// Writes the record to its file. If that fails, the upload goes on after one warning.
    fn write_resume_record(&mut self) {
        let Some((file, record)) = &mut self.resume_file else { return };
        let Err(error) = file.write(record) else { return };

        if !self.has_warned_of_record {
            self.has_warned_of_record = true;
            let warning = not_resumable_warning(self.file_name, &error);
            self.task.suspend(&|| self.context.ui.message(&warning));
        }
    }

    /// Connects to the node that has the bytes, because only that node accepts more. If that fails,
    /// the current connection may lead to the same node by another address, so the failure counts
    /// only if that one refuses.
    async fn connect_to_upload_host(&mut self, session: &v1::Session) -> Result<(), Failure> {
        let addr = &session.node_addr;
        if addr.is_empty() || addr == self.client.addr() {
            return Ok(());
        }

        match self.context.connect_to(std::slice::from_ref(addr)).await {
            Ok(client) => {
                info!(addr, "connected to the node that has the bytes");
                self.client = client;
                Ok(())
            }
            Err(failure) => {
                let what = format!(
                    "{} was receiving this upload and cannot be reached",
                    NodeId(session.node)
                );
                Err(Failure { why: failure.why, ..Failure::new(ErrorCode::Unreachable, what) })
            }
        }
    }

    fn size(&self) -> Option<u64> {
        match &self.source {
            Source::File(file) => Some(file.version.size),
            Source::Stream(_) => None,
        }
    }

    async fn blocks_from(&self, from: u64) -> Result<Blocks, Failure> {
        match &self.source {
            Source::File(file) => {
                if from > file.version.size {
                    return Err(Failure::new(
                        ErrorCode::Conflict,
                        "the server has more bytes than the file",
                    )
                    .because(format!("{from} of {}", file.version.size))
                    .hint(format!("cancel that upload: `vsctl session cancel {}`", self.upload)));
                }

                if self.known_hash.is_none() {
                    file.hash_up_to(from).await?;
                }
                Ok(file.blocks(from, self.limiter.block_bytes()))
            }
            Source::Stream(stream) => Ok(stream.blocks(from)),
        }
    }

    /// Sends all blocks, and waits until they are durable on the server.
    async fn append(&mut self, blocks: Blocks, from: u64) -> Result<(), Failure> {
        let (queue, requests) = mpsc::channel(QUEUE_LENGTH);
        let sent = Arc::new(AtomicU64::new(from));

        // The tracks of a long file are better made while it arrives.
        let in_advance = self.turn.is_previous_running() && is_short(self.size());
        let send = send_blocks(
            blocks,
            queue,
            self.upload.to_string(),
            in_advance,
            self.limiter.clone(),
            Arc::clone(&sent),
        );
        let sender = AbortOnDrop(tokio::spawn(send));
        let durable = self.acknowledgements(requests, from, &sent).await;

        // A file that cannot be read ends the stream early, and its error says more than the
        // server's.
        let result = if durable.is_ok() || sender.0.is_finished() {
            sender.result().await?
        } else {
            SendResult::Part
        };
        let durable = durable?;
        let sent = sent.load(Ordering::Relaxed);
        if result == SendResult::Part || durable < sent {
            return Err(Failure::new(ErrorCode::Unreachable, "the connection ended early")
                .because(format!("{durable} of {sent} bytes sent were acknowledged")));
        }
        Ok(())
    }

    /// Makes the `Append` call and reads its acknowledgements. Returns the last durable offset.
    async fn acknowledgements(
        &mut self,
        requests: mpsc::Receiver<v1::AppendRequest>,
        from: u64,
        sent: &AtomicU64,
    ) -> Result<u64, Failure> {
        let mut client = self.client.upload();
        let mut response = pin!(client.append(ReceiverStream::new(requests)));
        let mut watchdog = Watchdog::new(sent);
        let mut acks = loop {
            tokio::select! {
                response = &mut response => {
                    break response.map_err(|status| failure(&status))?.into_inner();
                }
                () = watchdog.tick() => watchdog.check(from)?,
            }
        };

        let mut durable = from;
        let mut acknowledged_at = Instant::now();
        loop {
            tokio::select! {
                ack = acks.message() => match ack.map_err(|status| failure(&status))? {
                    Some(ack) => {
                        durable = ack.durable_offset.max(durable);
                        self.add_sending_time(acknowledged_at.elapsed());
                        acknowledged_at = Instant::now();
                        watchdog.reset();
                        self.retry_budget.reset();
                        self.task.set(durable, self.size().unwrap_or(0));
                        if let Source::Stream(stream) = &self.source {
                            stream.acknowledged(durable);
                        }
                    }
                    None => return Ok(durable),
                },
                () = watchdog.tick() => watchdog.check(durable)?,
            }
        }
    }

    /// Tells the server that all bytes are sent, with the size and the hash for it to check.
    async fn finish(&mut self) -> Result<v1::Session, Failure> {
        let (size, hash) = match &self.source {
            Source::File(file) => {
                file.check_unchanged().await?;
                (file.version.size, file.hash())
            }
            Source::Stream(stream) => {
                let (size, hash) = stream.size_and_hash();
                if !stream.is_complete() {
                    return Err(Failure::new(ErrorCode::Internal, "standard input ended early"));
                }
                if size == 0 {
                    self.abort().await;
                    return Err(Failure::new(ErrorCode::MediaRejected, "standard input is empty"));
                }
                (size, Some(hash))
            }
        };

        let sha256 = hash.map(|hash| hash.0.to_vec()).unwrap_or_default();
        let request = v1::FinishRequest {
            upload: self.upload.to_string(),
            size,
            sha256,
            sidecars: self.sidecars.clone(),
        };
        self.call("Finish", self.client.upload().finish(request)).await
    }

    /// Watches the session until it has reached the state to wait for, or has ended. None if it was
    /// given up.
    async fn watch(
        &mut self,
        mut session: v1::Session,
        wait: WaitUntil,
    ) -> Result<Option<v1::Session>, Failure> {
        let sent = "interrupted; all bytes are sent, and processing goes on: `vsctl session ls`";
        let while_sending = self
            .turn
            .is_alone
            .then(|| self.context.ui.set_interrupt_message(Some(sent.to_owned())));

        let watched = self.upload;
        while self.upload == watched {
            self.on_progress(&session);
            if is_reached(&session, wait) {
                return Ok(Some(session));
            }
            if let Err(failure) = self.watch_once(&mut session, wait).await {
                // Any node can be watched, and a proxy in front of a dead one keeps accepting
                // connections, so the others are tried first.
                self.reconnect(failure, true).await?;
            }
        }

        // The session was replaced, so the file is sent again.
        if let Some(message) = while_sending {
            self.context.ui.set_interrupt_message(message);
        }
        Ok(None)
    }

    async fn watch_once(
        &mut self,
        session: &mut v1::Session,
        wait: WaitUntil,
    ) -> Result<(), Failure> {
        let request = v1::WatchRequest { upload: session.upload.clone() };
        let mut states = self.call("Watch", self.client.upload().watch(request)).await?;
        loop {
            let Ok(message) = tokio::time::timeout(HOST_CHECK_INTERVAL, states.message()).await
            else {
                if self.is_host_silent(session).await && self.leave_lost_host(session).await {
                    return Ok(());
                }
                continue;
            };
            let Some(state) = message.map_err(|status| failure(&status))? else { break };
            *session = state;
            self.retry_budget.reset();
            self.on_progress(session);
            if is_reached(session, wait) {
                return Ok(());
            }
        }
        Err(Failure::new(ErrorCode::Unreachable, "lost the stream of upload progress"))
    }

    fn on_progress(&self, session: &v1::Session) {
        if matches!(session.state(), SessionState::Storing | SessionState::Processing) {
            self.turn.mark_accepted();
        }
        self.show(session);
    }

    /// Shows the progress of a session.
    fn show(&self, session: &v1::Session) {
        let label = match session.state() {
            SessionState::Probing => "probing".to_owned(),
            SessionState::Storing if session.tracks_total == 0 => "original".to_owned(),
            SessionState::Storing | SessionState::Processing => {
                format!("tracks {}", session.tracks_total)
            }
            _ => return,
        };

        let unit = match session.unit.as_str() {
            "chunks" => "chunks",
            "ms" => "ms",
            _ => "bytes",
        };
        self.task.start_stage("storing", &label, session.done, session.total, unit);
        self.task.label(&label);
        self.task.unit(unit);
        self.task.set(session.done, session.total);

        if let Some(failure) = &session.failure {
            self.task.note(&waiting_note(failure));
        } else if session.replicas > 0 {
            self.task.note(&format!("quorum {}/{}", session.quorum, session.replicas));
        }
    }

    /// Cancels the session, and returns whether it did. Otherwise the session expires.
    async fn abort(&self) -> bool {
        let request = v1::SessionRef { upload: self.upload.to_string(), dry_run: false };
        let aborted = self.context.mutate_via(&self.client, request, rpc!(upload.abort)).await;
        aborted
            .inspect_err(|failure| {
                debug!(what = failure.what, "cannot cancel the session; it will expire")
            })
            .is_ok()
    }

    fn call<T>(
        &self,
        name: &'static str,
        response: impl Future<Output = Result<tonic::Response<T>, tonic::Status>>,
    ) -> impl Future<Output = Result<T, Failure>> {
        let response = Box::pin(response);
        let response =
            async { response.await.map_err(|status| transport_failure(&status).unwrap_or(status)) };
        self.context.call_node(name, response)
    }
}

fn is_reached(session: &v1::Session, wait: WaitUntil) -> bool {
    match session.state() {
        SessionState::Ready
        | SessionState::Rejected
        | SessionState::Failed
        | SessionState::Aborted => true,
        // An earlier `vsd` also says `Processing` while only its spool has the file.
        SessionState::Processing if is_stored(session) => wait != WaitUntil::Ready,
        SessionState::Unspecified | SessionState::Receiving => false,
        SessionState::Probing | SessionState::Storing | SessionState::Processing => {
            wait == WaitUntil::None
        }
    }
}

/// What a session waits for, and which nodes cause that.
fn waiting_note(failure: &v1::Failure) -> String {
    let mut note = format!("waiting: {}", failure.what);
    for (nth, why) in failure.why.iter().enumerate() {
        note.push_str(if nth == 0 { "; " } else { ", " });
        note.push_str(why);
    }
    note
}

/// Why a session ended without a playable video.
pub fn session_failure(session: &v1::Session) -> Option<Failure> {
    let failure = session.failure.clone().map(failure_from_wire);
    match session.state() {
        SessionState::Rejected | SessionState::Failed => Some(failure.unwrap_or_else(|| {
            Failure::new(ErrorCode::MediaRejected, "the server refused the file")
        })),
        SessionState::Aborted => Some(
            failure
                .unwrap_or_else(|| Failure::new(ErrorCode::Conflict, "the upload was cancelled")),
        ),
        _ => None,
    }
}

fn failure(status: &tonic::Status) -> Failure {
    failure_from_status(transport_failure(status).as_ref().unwrap_or(status))
}

/// Turns an internal error of the connection into `Unavailable`. `None` for any other status.
fn transport_failure(status: &tonic::Status) -> Option<tonic::Status> {
    let is_about_connection =
        status.code() == tonic::Code::Internal && std::error::Error::source(status).is_some();
    is_about_connection.then(|| tonic::Status::unavailable(status.message()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn waiting_note_names_the_nodes() {
        let why = vec!["n4: down".to_owned(), "n5: full".to_owned()];
        let mut failure = v1::Failure {
            what: "a stripe is on 3 of 5 nodes (need 4)".to_owned(),
            why,
            ..v1::Failure::default()
        };
        assert_eq!(
            waiting_note(&failure),
            "waiting: a stripe is on 3 of 5 nodes (need 4); n4: down, n5: full"
        );
        failure.why.clear();
        assert_eq!(waiting_note(&failure), "waiting: a stripe is on 3 of 5 nodes (need 4)");
    }
}
