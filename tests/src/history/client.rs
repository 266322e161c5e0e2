//! One client: runs one operation after another and records them.

use std::{
    sync::{
        Arc,
        atomic::{AtomicBool, AtomicU64, AtomicUsize, Ordering},
    },
    time::{Duration, Instant},
};

use tokio::time::sleep;
use tonic::Request;
use vs_client::connect::{Client as Connection, Connector, channel::call};
use vs_core::{
    error::{ErrorCode, Failure},
    id::UploadId,
};
use vs_wire::v1;

use super::record::{Kind, Record, SharedVideo};
use crate::{
    linearizability::{
        Operation,
        videos::{Input, Output, VideoState},
    },
    random::Rng,
};

/// What all clients of a history share.
#[derive(Debug)]
pub(super) struct Shared {
    pub(super) began: Instant,
    pub(super) endpoints: Vec<String>,
    pub(super) videos: Vec<SharedVideo>,
    /// The last revision of each video that any client saw.
    pub(super) revisions: Vec<AtomicU64>,
    pub(super) completed: AtomicUsize,
    pub(super) is_stopped: AtomicBool,
}

impl Shared {
    /// Microseconds since the history began.
    fn now(&self) -> u64 {
        u64::try_from(self.began.elapsed().as_micros()).unwrap_or(u64::MAX)
    }
}

/// For one call. A node without a quorum would answer after two seconds; another node is asked
/// earlier.
const CALL_TIMEOUT: Duration = Duration::from_millis(1_500);
/// How long an operation is repeated before its outcome counts as unknown. The first client never
/// repeats, so that there are such outcomes.
const OPERATION_TIMEOUT: Duration = Duration::from_secs(5);
const ZERO_TIMEOUT_CLIENT: usize = 0;
/// Wait before another node is asked.
const PAUSE: Duration = Duration::from_millis(30);
/// One in so many operations goes to another node without need.
const NODE_CHANGES: u64 = 8;
/// All statuses, including trashed.
const ALL_STATUSES: [v1::VideoStatus; 5] = [
    v1::VideoStatus::Uploading,
    v1::VideoStatus::Processing,
    v1::VideoStatus::Ready,
    v1::VideoStatus::Failed,
    v1::VideoStatus::Trashed,
];
/// Items of a page: more than there are videos.
const PAGE_ITEMS: u32 = 1_000;

#[derive(Clone, Debug)]
enum Call {
    Create { upload: String },
    Edit { title: Arc<str>, if_revision: Option<u64> },
    Delete,
    Read,
    List,
}

/// How a call has ended, with all its repetitions.
#[derive(Debug)]
enum Outcome {
    /// With the videos that the response shows.
    Done(Vec<v1::Video>),
    Conflict,
    /// A leader that could not reach the chunks of a video doubts them until its next survey, and
    /// asks for the bytes again. No client sends them, so that upload must change nothing.
    AskedForBytes,
    Unknown,
}

/// Identifies a call, so that its repetitions are applied once (CON-3).
#[derive(Clone, Debug)]
struct CallId {
    session: String,
    seq: u64,
}

impl CallId {
    fn attach<T>(&self, message: T) -> Request<T> {
        let mut request = Request::new(message);
        let metadata = request.metadata_mut();
        metadata.insert("vs-client", self.session.parse().expect("a UUID is ASCII"));
        metadata.insert("vs-seq", self.seq.into());
        request
    }
}

pub(super) struct Client {
    no: usize,
    shared: Arc<Shared>,
    rng: Rng,
    /// The current node, and the connections to all nodes that were used.
    at: usize,
    connections: Vec<Option<Connection>>,
    /// The session with the number of its last call.
    session: Option<CallId>,
    calls: u64,
}

impl Client {
    pub(super) fn new(no: usize, shared: Arc<Shared>, rng: Rng) -> Self {
        let nodes = shared.endpoints.len();
        let connections = vec![None; nodes];
        Self { no, shared, rng, at: no % nodes, connections, session: None, calls: 0 }
    }

    /// Runs random operations until it is stopped.
    pub(super) async fn run(mut self) -> Vec<Record> {
        let mut records = Vec::new();
        while !self.shared.is_stopped.load(Ordering::SeqCst) {
            if self.rng.below(NODE_CHANGES) == 0 {
                self.at = self.rng.index(self.connections.len());
            }
            let video = self.rng.index(self.shared.videos.len());
            let (kind, request) = self.random_call(video);
            records.push(self.run_operation(kind, video, &request).await);
        }
        records
    }

    /// Reads every video once.
    pub(super) async fn read_all(mut self) -> Vec<Record> {
        let mut records = Vec::new();
        for video in 0..self.shared.videos.len() {
            let record = self.run_operation(Kind::Read, video, &Call::Read).await;
            assert!(record.is_known, "a healed cluster answers");
            records.push(record);
        }
        records
    }

    fn random_call(&mut self, video: usize) -> (Kind, Call) {
        self.calls += 1;
        let title = Arc::from(format!("video {video}, {} of client {}", self.calls, self.no));
        match self.rng.below(20) {
            0..=3 => (Kind::Create, Call::Create { upload: self.uuid() }),
            4..=6 => (Kind::Rename, Call::Edit { title, if_revision: None }),
            7..=10 => {
                // the last one that any client saw, so that several use the same
                let if_revision = Some(self.shared.revisions[video].load(Ordering::SeqCst));
                (Kind::CompareAndSet, Call::Edit { title, if_revision })
            }
            11..=13 => (Kind::Delete, Call::Delete),
            14..=17 => (Kind::Read, Call::Read),
            _ => (Kind::List, Call::List),
        }
    }

    fn uuid(&mut self) -> String {
        let bytes = [self.rng.next_u64().to_le_bytes(), self.rng.next_u64().to_le_bytes()].concat();
        UploadId::from_random(bytes.try_into().expect("it has 16 bytes")).to_string()
    }

    async fn run_operation(&mut self, kind: Kind, video: usize, request: &Call) -> Record {
        let call_id = match request {
            Call::Read | Call::List => None,
            _ => Some(self.call_id().await),
        };
        let called = self.shared.now();
        let outcome = self.repeat_until_known(video, request, call_id.as_ref()).await;
        let returned = self.shared.now();

        let target = (!matches!(request, Call::List)).then_some(video);
        let unfinished = Record {
            kind,
            video: target,
            client: self.no,
            called,
            returned,
            is_known: false,
            operations: Vec::new(),
        };

        let (output, videos) = match outcome {
            Outcome::Done(videos) => {
                (Some(Output::Done(videos.first().map(|video| video.revision))), videos)
            }
            Outcome::Conflict => (Some(Output::Conflict), Vec::new()),
            Outcome::AskedForBytes => return unfinished,
            Outcome::Unknown => (None, Vec::new()),
        };

        let is_known = output.is_some();
        if is_known {
            self.shared.completed.fetch_add(1, Ordering::SeqCst);
        } else {
            self.session = None;
        }

        let operation =
            |input, output| Operation { client: self.no, input, output, called, returned };
        let change = input(request).map(|input| (video, operation(input, output)));
        let read = |(video, state): (usize, VideoState)| match &change {
            None => (video, operation(Input::Read, Some(Output::Seen(state)))),
            Some(_) => {
                let VideoState { trashed, title, .. } = state;
                (
                    video,
                    operation(Input::Read, Some(Output::SeenWithoutRevision { trashed, title })),
                )
            }
        };
        let reads: Vec<_> = self.seen(&videos).into_iter().map(read).collect();
        let operations = change.into_iter().chain(reads).collect();
        Record { is_known, operations, ..unfinished }
    }

    /// The states of the videos in a response.
    fn seen(&self, videos: &[v1::Video]) -> Vec<(usize, VideoState)> {
        let seen = videos.iter().map(|video| {
            let at = self.shared.videos.iter().position(|shared| shared.id == video.id);
            let at = at.unwrap_or_else(|| panic!("an unknown video: {video:?}"));
            let state = state_of(video);
            self.shared.revisions[at].fetch_max(state.revision, Ordering::SeqCst);
            (at, state)
        });
        seen.collect()
    }

    /// The id of a new call. After a call of unknown outcome it is in a new session.
    async fn call_id(&mut self) -> CallId {
        while self.session.is_none() {
            let session = self.uuid();
            let request = v1::OpenClientRequest { client: session.clone() };
            let opened = match self.connection().await {
                Ok(connection) => {
                    call(CALL_TIMEOUT, connection.meta().open_client(request)).await.map(drop)
                }
                Err(failure) => Err(failure),
            };
            match opened {
                Ok(()) => self.session = Some(CallId { session, seq: 0 }),
                Err(failure) => self.next_node(&failure).await,
            }
        }
        let call_id = self.session.as_mut().expect("the session is open");
        call_id.seq += 1;
        call_id.clone()
    }

    /// Repeats a call until its outcome is known or time is up.
    async fn repeat_until_known(
        &mut self,
        video: usize,
        request: &Call,
        call_id: Option<&CallId>,
    ) -> Outcome {
        let began = Instant::now();
        let timeout =
            if self.no == ZERO_TIMEOUT_CLIENT { Duration::ZERO } else { OPERATION_TIMEOUT };
        loop {
            match self.attempt(video, request, call_id).await {
                Ok(outcome) => return outcome,
                Err(failure) if failure.code == ErrorCode::Conflict && call_id.is_some() => {
                    return Outcome::Conflict;
                }
                Err(failure) => self.next_node(&failure).await,
            }
            if began.elapsed() > timeout {
                return Outcome::Unknown;
            }
        }
    }

    async fn attempt(
        &mut self,
        video: usize,
        request: &Call,
        call_id: Option<&CallId>,
    ) -> Result<Outcome, Failure> {
        let connection = self.connection().await?;
        let shared = &self.shared.videos[video];
        let video = shared.id.clone();

        let videos = match (request, call_id) {
            (Call::Create { upload }, Some(call_id)) => {
                let request = v1::BeginRequest {
                    upload: upload.clone(),
                    file_name: shared.file_name.clone(),
                    size: shared.bytes,
                    sha256: shared.sha256.clone(),
                    restore_trashed: true,
                    ..v1::BeginRequest::default()
                };
                let answer =
                    call(CALL_TIMEOUT, connection.upload().begin(call_id.attach(request))).await;
                if let Err(failure) = &answer {
                    assert_ne!(
                        failure.code,
                        ErrorCode::Conflict,
                        "no upload is refused: {failure}"
                    );
                }

                let session = answer?.session.expect("the answer has a session");
                if session.state() == v1::SessionState::Receiving {
                    return Ok(Outcome::AskedForBytes);
                }
                assert!(
                    session.deduplicated && session.video == video,
                    "the library has these bytes: {session:?}"
                );
                Vec::new()
            }
            (Call::Edit { title, if_revision }, Some(call_id)) => {
                let request = v1::EditVideoRequest {
                    video,
                    title: Some(title.to_string()),
                    if_revision: if_revision.unwrap_or(0),
                    ..v1::EditVideoRequest::default()
                };
                vec![
                    call(CALL_TIMEOUT, connection.meta().edit_video(call_id.attach(request)))
                        .await?,
                ]
            }
            (Call::Delete, Some(call_id)) => {
                let request = v1::VideoRef { video, dry_run: false, with_related: false };
                vec![
                    call(CALL_TIMEOUT, connection.meta().trash_video(call_id.attach(request)))
                        .await?,
                ]
            }
            (Call::Read, None) => {
                let request = v1::GetVideoRequest { video, ..v1::GetVideoRequest::default() };
                let answer = call(CALL_TIMEOUT, connection.meta().get_video(request)).await?;
                vec![answer.video.expect("the answer has a video")]
            }
            (Call::List, None) => {
                let statuses = ALL_STATUSES.into_iter().map(Into::into).collect();
                let request = v1::ListVideosRequest {
                    limit: PAGE_ITEMS,
                    statuses,
                    ..v1::ListVideosRequest::default()
                };
                let items = call(CALL_TIMEOUT, connection.meta().list_videos(request)).await?.items;
                assert_eq!(
                    items.len(),
                    self.shared.videos.len(),
                    "every video is listed once: {items:?}"
                );
                items
            }
            _ => unreachable!("only changes have a call id"),
        };
        Ok(Outcome::Done(videos))
    }

    async fn connection(&mut self) -> Result<Connection, Failure> {
        if let Some(connection) = &self.connections[self.at] {
            return Ok(connection.clone());
        }
        let endpoint = [self.shared.endpoints[self.at].clone()];
        let connection =
            Connection::connect(&Connector::default(), &endpoint, CALL_TIMEOUT).await?;
        self.connections[self.at] = Some(connection.clone());
        Ok(connection)
    }

    /// Switches to the next node. Only retryable failures are allowed.
    async fn next_node(&mut self, failure: &Failure) {
        assert!(failure.code.is_retryable(), "client {} got {}: {failure}", self.no, failure.code);
        if matches!(failure.code, ErrorCode::Unreachable | ErrorCode::Timeout) {
            self.connections[self.at] = None;
        }
        self.at = (self.at + 1) % self.connections.len();
        sleep(PAUSE).await;
    }
}

/// The change that a call makes, if any.
fn input(request: &Call) -> Option<Input> {
    match request {
        Call::Create { .. } => Some(Input::Create),
        Call::Edit { title, if_revision: None } => Some(Input::Rename(Some(title.clone()))),
        Call::Edit { title, if_revision: Some(revision) } => {
            Some(Input::CompareAndSet { revision: *revision, title: Some(title.clone()) })
        }
        Call::Delete => Some(Input::Delete),
        Call::Read | Call::List => None,
    }
}

/// A video as a state of the model.
pub(super) fn state_of(video: &v1::Video) -> VideoState {
    let trashed = match video.status() {
        v1::VideoStatus::Ready => false,
        v1::VideoStatus::Trashed => true,
        other => panic!("a ready video became {other:?}: {video:?}"),
    };
    VideoState { trashed, title: Some(video.title.as_str().into()), revision: video.revision }
}
