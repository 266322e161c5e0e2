//! A history that is being recorded.

use std::{
    sync::{
        Arc,
        atomic::{AtomicBool, AtomicU64, AtomicUsize, Ordering},
    },
    time::{Duration, Instant},
};

use tokio::{runtime::Runtime, task::JoinHandle};
use vs_client::connect::{Client as Connection, Connector, channel::call};
use vs_wire::v1;

use super::{
    client::{Client, Shared, state_of},
    record::{History, Record, SharedVideo},
};
use crate::{
    hash::{hex, sha256},
    media::{Clip, numbered},
    nodes::Cluster,
    random::Rng,
    wait::{TIMEOUT, wait_for},
};

/// Running clients.
#[derive(Debug)]
pub struct Recording {
    shared: Arc<Shared>,
    runtime: Runtime,
    clients: Vec<JoinHandle<Vec<Record>>>,
}

impl Recording {
    /// Uploads so many videos, and starts so many clients that use them.
    #[must_use]
    pub fn start(cluster: &Cluster, clients: usize, videos: u64, rng: &mut Rng) -> Self {
        let runtime = Runtime::new().expect("the runtime starts");
        let upload = |number| upload_video(cluster, number, &runtime);
        let videos: Vec<_> = (0..videos).map(upload).collect();
        let shared = Arc::new(Shared {
            began: Instant::now(),
            endpoints: cluster.endpoints(),
            revisions: videos.iter().map(|video| AtomicU64::new(video.initial.revision)).collect(),
            videos,
            completed: AtomicUsize::new(0),
            is_stopped: AtomicBool::new(false),
        });
        let client = |no| runtime.spawn(Client::new(no, shared.clone(), rng.fork()).run());
        let clients = (0..clients).map(client).collect();
        Self { shared, runtime, clients }
    }

    /// Operations whose outcome is known.
    #[must_use]
    pub fn completed(&self) -> usize {
        self.shared.completed.load(Ordering::SeqCst)
    }

    /// Waits until so many more operations are completed, or a client has failed.
    pub fn await_completed(&self, operations: usize) {
        let enough = self.completed() + operations;
        wait_for("clients to complete operations", || {
            (self.completed() >= enough || self.has_failed()).then_some(())
        });
    }

    /// Whether a client has panicked; [`finish`](Self::finish) shows why.
    #[must_use]
    pub fn has_failed(&self) -> bool {
        self.clients.iter().any(JoinHandle::is_finished)
    }

    /// Stops the clients after their current operations, and reads every video once more.
    ///
    /// # Panics
    /// When a client got an invalid answer.
    #[must_use]
    pub fn finish(self) -> History {
        let Self { shared, runtime, clients } = self;
        shared.is_stopped.store(true, Ordering::SeqCst);
        let ends = async {
            let last = clients.len();
            let mut records = Vec::new();
            for client in clients {
                records.extend(client.await.expect("no client panics"));
            }
            records.extend(Client::new(last, shared.clone(), Rng::seeded(1)).read_all().await);
            records
        };
        let records = runtime.block_on(async {
            tokio::time::timeout(TIMEOUT, ends).await.expect("the clients stop in time")
        });
        History::new(shared.videos.clone(), records)
    }
}

/// Uploads a video for the clients.
fn upload_video(cluster: &Cluster, number: u64, runtime: &Runtime) -> SharedVideo {
    const CALL_TIMEOUT: Duration = Duration::from_secs(30);
    let path = numbered(Clip::Short, number, &cluster.work_dir());
    let video = cluster.tools(0).upload(&path, &["--title", &format!("video {number}")]);
    assert_eq!(video.report["status"], "ready", "{}", video.report);
    let read = async {
        let connection =
            Connection::connect(&Connector::default(), &cluster.endpoints()[..1], CALL_TIMEOUT)
                .await?;
        let request =
            v1::GetVideoRequest { video: video.id.clone(), ..v1::GetVideoRequest::default() };
        call(CALL_TIMEOUT, connection.meta().get_video(request)).await
    };
    let detail = runtime.block_on(read).unwrap_or_else(|failure| panic!("{failure}"));
    assert_eq!(hex(&detail.sha256), sha256(&path));
    SharedVideo {
        id: video.id,
        sha256: detail.sha256,
        bytes: std::fs::metadata(&path).expect("the file exists").len(),
        file_name: path.file_name().expect("the path has a name").to_string_lossy().into_owned(),
        initial: state_of(&detail.video.expect("the answer has a video")),
    }
}
