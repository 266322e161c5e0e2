//! Carries out the steps of a [`Transfer`]: calls to nodes, reading the input, and the resume record.
//! It decides nothing.

use std::{
    path::PathBuf,
    time::{Duration, Instant},
};

use bytes::Bytes;
use tonic::Streaming;
use tracing::{debug, info};
use vs_client::{connect::Client, rpc};
use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
    id::UploadId,
};
use vs_wire::v1;
use vsctl_base::{context::Context, ui::ProgressTask};

use super::{
    append::{AppendCall, Payload, stream_failure, transport_failure},
    batch_slot::BatchSlot,
    limits::BandwidthLimit,
    machine::{
        Setup, Transfer,
        step::{AppendProgress, Checkpoint, Content, Display, Event, Situation, Step},
    },
    progress::show_session,
    resume::{ResumeFile, ResumeRecord, new_upload, not_resumable_warning},
    source::{FileSource, StreamSource},
};

/// How long a watch may be silent before the transfer is told.
const WATCH_SILENCE: Duration = Duration::from_secs(2);
/// The resume record of a file of this length is synced.
const SYNCED_RECORD_BYTES_MIN: u64 = 64 << 20;

/// The opened input of an upload.
#[derive(Clone, Debug)]
pub(crate) enum Source {
    File(FileSource),
    Stream(StreamSource),
}

impl Source {
    /// `None` for a stream.
    pub(crate) fn size(&self) -> Option<u64> {
        match self {
            Self::File(file) => Some(file.version.size),
            Self::Stream(_) => None,
        }
    }
}

/// What is uploaded.
pub(crate) struct Upload<'a> {
    pub(crate) source: &'a Source,
    pub(crate) file_name: &'a str,
    /// Each `Begin` is this request, with the session's id and the file's hash added.
    pub(crate) begin: v1::BeginRequest,
    pub(crate) sidecars: Vec<v1::Sidecar>,
    /// `None` if a later command cannot resume the upload.
    pub(crate) resume_file: Option<(ResumeFile, ResumeRecord)>,
    pub(crate) limiter: &'a BandwidthLimit,
    pub(crate) slot: &'a BatchSlot,
    pub(crate) task: &'a ProgressTask,
}

/// How a transfer has ended.
pub(crate) struct Sent {
    pub(crate) result: Result<v1::Session, Failure>,
    /// The resume record that says that this file of a batch is done.
    pub(crate) finished_record: Option<PathBuf>,
    pub(crate) was_stored_earlier: bool,
}

/// Sends an upload, starting at the node of `client`, and waits for the state that was asked for.
pub(crate) async fn send(
    upload: Upload<'_>,
    setup: Setup,
    client: Client,
    context: &Context,
) -> Sent {
    let mut driver = Driver {
        upload,
        context,
        started: Instant::now(),
        client,
        client_before_host: None,
        append: None,
        states: None,
        message_while_sending: None,
        has_warned_of_record: false,
    };
    let (mut transfer, mut steps) = Transfer::start(setup, driver.situation());

    let result = loop {
        match Box::pin(driver.carry_out(steps)).await {
            Next::Event(event) => steps = transfer.handle(event, driver.situation()),
            Next::End(result) => break result,
        }
    };

    let finished_record = match driver.upload.resume_file {
        Some((file, _)) if result.is_ok() => file.keep_finished(),
        _ => None,
    };
    Sent { result, finished_record, was_stored_earlier: transfer.was_stored_earlier() }
}

/// The result of the last of some steps.
enum Next {
    Event(Event),
    End(Result<v1::Session, Failure>),
}

/// The connections and files that steps act on.
struct Driver<'a> {
    upload: Upload<'a>,
    context: &'a Context,
    started: Instant,
    client: Client,
    client_before_host: Option<Client>,
    append: Option<AppendCall>,
    states: Option<Streaming<v1::Session>>,
    /// What an interruption has printed before all bytes were sent.
    message_while_sending: Option<String>,
    has_warned_of_record: bool,
}

impl Driver<'_> {
    fn situation(&self) -> Situation {
        Situation {
            now: self.started.elapsed(),
            previous: self.upload.slot.previous_file(),
            node_addr: self.client.addr().to_owned(),
            unused_id: new_upload(),
        }
    }

    async fn carry_out(&mut self, steps: Vec<Step>) -> Next {
        for step in steps {
            if let Some(next) = self.carry_out_one(step).await {
                return next;
            }
        }
        Next::End(Err(Failure::new(ErrorCode::Internal, "the upload has no next step")))
    }

    /// Returns `None` for a step without a result.
    async fn carry_out_one(&mut self, step: Step) -> Option<Next> {
        let event = match step {
            Step::SaveRecord(checkpoint) => {
                self.save_record(checkpoint);
                return None;
            }
            Step::DeleteRecord => {
                if let Some((file, _)) = self.upload.resume_file.take() {
                    file.delete();
                }
                return None;
            }
            Step::MarkSent => {
                self.upload.slot.mark_sent();
                return None;
            }
            Step::MarkAccepted => {
                self.upload.slot.mark_accepted();
                return None;
            }
            Step::Show(display) => {
                self.show(display);
                return None;
            }
            Step::DisconnectFromHost => {
                if let Some(client) = self.client_before_host.take() {
                    self.client = client;
                }
                return None;
            }

            Step::Begin { upload, sha256, in_advance } => {
                Event::Begun(self.begin(upload, sha256, in_advance).await)
            }
            Step::HashFile => Event::Hashed(self.hash_file().await),
            Step::FetchVideo { video } => Event::VideoFetched(self.fetch_video(video).await),
            Step::FetchSession { upload } => {
                Event::SessionFetched(self.fetch_session(upload).await)
            }
            Step::FetchNodes => Event::NodesFetched(self.fetch_nodes().await),
            Step::ConnectToHost { addr } => Event::Connected(self.connect_to_host(addr).await),
            Step::Reconnect { pause, prefers_others } => {
                self.reconnect(pause, prefers_others).await;
                Event::Reconnected
            }
            Step::Append { upload, from, in_advance } => {
                Event::Appended(self.append(upload, from, in_advance).await)
            }
            Step::AwaitAcknowledgement => Event::Appended(self.next_acknowledgement().await),
            Step::AwaitPreviousFile => {
                self.upload.slot.until_previous_has_ended().await;
                Event::PreviousEnded
            }
            Step::CheckInput => Event::InputChecked(self.check_input().await),
            Step::Finish { upload, content } => Event::Finished(self.finish(upload, content).await),
            Step::Watch { upload } => Event::Watched(self.watch(upload).await),
            Step::AwaitState => Event::Watched(self.next_state().await),
            Step::Abort { upload } => Event::Aborted(self.abort(upload).await),
            Step::End(result) => return Some(Next::End(*result)),
        };
        Some(Next::Event(event))
    }

    /// Writes the resume record. If that fails, the upload goes on after one warning.
    fn save_record(&mut self, checkpoint: Checkpoint) {
        let Some((file, record)) = &mut self.upload.resume_file else { return };
        record.upload = checkpoint.upload;
        record.node_addr = checkpoint.node_addr;
        record.sending_time = checkpoint.sending_time;
        record.sha256 = checkpoint.sha256;

        // After a power cut, sending a short file again costs less than the syncs of a whole batch.
        let skips_sync =
            self.upload.source.size().is_some_and(|bytes| bytes < SYNCED_RECORD_BYTES_MIN);
        let saved = file.write(record).and_then(|()| if skips_sync { Ok(()) } else { file.sync() });
        if let Err(error) = saved
            && !self.has_warned_of_record
        {
            self.has_warned_of_record = true;
            let warning = not_resumable_warning(self.upload.file_name, &error);
            self.upload.task.suspend(&|| self.context.ui.message(&warning));
        }
    }

    fn show(&mut self, display: Display) {
        const ALL_SENT: &str =
            "interrupted; all data was sent, and processing continues: `vsctl session ls`";

        let ui = &self.context.ui;
        match display {
            Display::Note(note) => self.upload.task.note(&note),
            Display::Progress(session) => show_session(self.upload.task, &session),
            // A batch has one message for all its files.
            Display::AllSent | Display::SendingAgain if !self.upload.slot.is_alone => {}
            Display::AllSent => {
                self.message_while_sending = ui.set_interrupt_message(Some(ALL_SENT.to_owned()));
            }
            Display::SendingAgain => {
                ui.set_interrupt_message(self.message_while_sending.take());
            }
        }
    }

    async fn begin(
        &mut self,
        upload: UploadId,
        sha256: Option<Hash>,
        in_advance: bool,
    ) -> Result<v1::BeginResponse, Failure> {
        // The stream of a session that was given up has no more news.
        self.states = None;

        let request = v1::BeginRequest {
            upload: upload.to_string(),
            sha256: hash_to_wire(sha256),
            in_advance,
            ..self.upload.begin.clone()
        };
        let answer = self.context.mutate_via(&self.client, request, rpc!(upload.begin)).await?;
        self.client = answer.client;
        Ok(answer.value)
    }

    async fn hash_file(&self) -> Result<Option<Hash>, Failure> {
        let Source::File(file) = self.upload.source else { return Ok(None) };
        hash_with_progress(file, self.upload.file_name, self.upload.task).await
    }

    async fn fetch_video(&self, video: String) -> Result<Option<Box<v1::Video>>, Failure> {
        let request = v1::GetVideoRequest { video, ..v1::GetVideoRequest::default() };
        let detail = self.context.query(request, rpc!(meta.get_video)).await?;
        Ok(detail.video.map(Box::new))
    }

    async fn fetch_session(&self, upload: UploadId) -> Result<v1::Session, Failure> {
        read_state(&mut self.open_states(upload).await?).await
    }

    async fn fetch_nodes(&self) -> Result<Vec<v1::NodeInfo>, Failure> {
        let request = v1::ListNodesRequest::default();
        Ok(self.call("ListNodes", self.client.admin().list_nodes(request)).await?.items)
    }

    async fn connect_to_host(&mut self, addr: String) -> Result<(), Failure> {
        let host = self.context.connect_to(std::slice::from_ref(&addr)).await?;
        info!(addr, "connected to the node that holds the partial upload");
        self.client_before_host = Some(std::mem::replace(&mut self.client, host));
        Ok(())
    }

    async fn reconnect(&mut self, pause: Duration, prefers_others: bool) {
        tokio::time::sleep(pause).await;

        let mut endpoints = self.context.endpoints_from(self.client.addr());
        if prefers_others {
            endpoints.rotate_left(1);
        }
        match self.context.connect_to(&endpoints).await {
            Ok(client) => self.client = client,
            // The next call fails too, and is retried.
            Err(failure) => debug!(what = failure.what, "cannot reconnect"),
        }
    }

    async fn append(
        &mut self,
        upload: UploadId,
        from: u64,
        in_advance: bool,
    ) -> Result<AppendProgress, Failure> {
        let Upload { source, file_name, limiter, task, .. } = self.upload;
        task.start_stage("sending", file_name, from, source.size().unwrap_or(0), "bytes");
        if from > 0 {
            info!(from, "resuming from the server's offset");
        }

        let blocks = match source {
            Source::File(file) => {
                // `Finish` needs the hash of the whole file, also if another run has sent its beginning.
                file.hash_up_to(from).await?;
                file.blocks(from, limiter.block_bytes())
            }
            Source::Stream(stream) => stream.blocks(from),
        };

        // A head start begins with the first call, and a file that is sent in advance needs none yet.
        let tail = match source {
            Source::File(file) if from == 0 && !in_advance => file.tail().await,
            _ => Bytes::new(),
        };

        let upload = upload.to_string();
        let payload = Payload { upload, from, tail, blocks, in_advance, limiter: limiter.clone() };
        self.append = Some(AppendCall::open(&self.client, payload).await?);
        Ok(AppendProgress::Opened)
    }

    async fn next_acknowledgement(&mut self) -> Result<AppendProgress, Failure> {
        let mut call = self.append.take().ok_or_else(|| not_running("Append"))?;
        let Some(durable) = call.next_offset().await? else { return Ok(AppendProgress::Complete) };
        self.append = Some(call);

        self.upload.task.set(durable, self.upload.source.size().unwrap_or(0));
        if let Source::Stream(stream) = self.upload.source {
            stream.acknowledged(durable);
        }
        Ok(AppendProgress::Acknowledged)
    }

    async fn check_input(&self) -> Result<Content, Failure> {
        match self.upload.source {
            Source::File(file) => {
                file.check_unchanged().await?;
                Ok(Content { size: file.version.size, sha256: file.hash() })
            }
            Source::Stream(stream) if stream.is_complete() => {
                let (size, hash) = stream.size_and_hash();
                Ok(Content { size, sha256: Some(hash) })
            }
            Source::Stream(_) => {
                Err(Failure::new(ErrorCode::Internal, "standard input ended early"))
            }
        }
    }

    async fn finish(&self, upload: UploadId, content: Content) -> Result<v1::Session, Failure> {
        let request = v1::FinishRequest {
            upload: upload.to_string(),
            size: content.size,
            sha256: hash_to_wire(content.sha256),
            sidecars: self.upload.sidecars.clone(),
        };
        self.call("Finish", self.client.upload().finish(request)).await
    }

    async fn open_states(&self, upload: UploadId) -> Result<Streaming<v1::Session>, Failure> {
        let request = v1::WatchRequest { upload: upload.to_string() };
        self.call("Watch", self.client.upload().watch(request)).await
    }

    async fn watch(&mut self, upload: UploadId) -> Result<Option<v1::Session>, Failure> {
        self.states = Some(self.open_states(upload).await?);
        self.next_state().await
    }

    /// Returns `None` if the stream is silent.
    async fn next_state(&mut self) -> Result<Option<v1::Session>, Failure> {
        let states = self.states.as_mut().ok_or_else(|| not_running("Watch"))?;
        tokio::time::timeout(WATCH_SILENCE, read_state(states)).await.ok().transpose()
    }

    async fn abort(&self, upload: UploadId) -> Result<(), Failure> {
        let request = v1::SessionRef { upload: upload.to_string(), dry_run: false };
        let aborted = self.context.mutate_via(&self.client, request, rpc!(upload.abort)).await;
        aborted
            .map(drop)
            .inspect_err(|failure| debug!(what = failure.what, "cannot cancel the session"))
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

/// Hashes a whole file, and shows how far that is.
pub(crate) async fn hash_with_progress(
    file: &FileSource,
    file_name: &str,
    task: &ProgressTask,
) -> Result<Option<Hash>, Failure> {
    let size = file.version.size;
    task.start_stage("hashing", file_name, 0, size, "bytes");
    file.hash_whole(|done| task.set(done, size)).await
}

async fn read_state(states: &mut Streaming<v1::Session>) -> Result<v1::Session, Failure> {
    let state = states.message().await.map_err(|status| stream_failure(&status))?;
    state.ok_or_else(|| {
        Failure::new(ErrorCode::Unreachable, "the upload progress stream was interrupted")
    })
}

/// An unknown hash is sent as no bytes.
fn hash_to_wire(hash: Option<Hash>) -> Vec<u8> {
    hash.map(|hash| hash.0.to_vec()).unwrap_or_default()
}

fn not_running(rpc: &str) -> Failure {
    Failure::new(ErrorCode::Internal, format!("no `{rpc}` call is running"))
}
