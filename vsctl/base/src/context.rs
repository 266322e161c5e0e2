//! What an operation is given: calls to the cluster, a deadline, and a way to reach the user.

use std::{
    sync::OnceLock,
    time::{Duration, Instant},
};

use futures::future::BoxFuture;
use tokio::sync::OnceCell;
use tonic::{Response, Status};
use tracing::{debug, info};
use vs_client::{
    cli::{self, ClientConfig},
    connect::{
        Client, ClientSession, Connector, FailoverClient,
        channel::call,
        chunk::ChunkClient,
        failover::{CallOptions, CallResponse},
        rpc::{AnyResponse, Message, PreparedCall, Rpc},
    },
    read::video::VideoManifest,
    rpc,
};
use vs_core::{
    error::{ErrorCode, Failure},
    unit::millis,
    version::PREVIOUS_VERSION,
};
use vs_wire::v1;

use crate::{clock::now_ms, ui::Ui};

/// Time limit of one call in a command without a deadline.
const CALL_TIMEOUT: Duration = Duration::from_secs(30);

/// The connection and the mode of one command.
#[derive(Debug)]
pub struct Context {
    pub connection: ClientConfig,
    /// Whether changes are only planned.
    pub dry_run: bool,
    /// The wall clock when the command began.
    pub began_at_ms: u64,
    pub ui: Box<dyn Ui>,
    deadline: Option<Instant>,
    cluster: FailoverClient,
    chunks: OnceLock<ChunkClient>,
    client_session: ClientSession,
    /// Set once the cluster has passed [`Self::check_cluster_version`].
    checked_version: OnceCell<()>,
}

impl Context {
    /// No connection is made before the first call.
    pub fn new(
        connection: ClientConfig,
        cluster: FailoverClient,
        deadline: Option<Instant>,
        dry_run: bool,
        ui: Box<dyn Ui>,
    ) -> Self {
        let client_session = ClientSession::new(cluster.clone());
        Self {
            connection,
            dry_run,
            began_at_ms: now_ms(),
            ui,
            deadline,
            cluster,
            chunks: OnceLock::new(),
            client_session,
            checked_version: OnceCell::new(),
        }
    }

    /// When the command must have ended.
    pub fn deadline(&self) -> Option<Instant> {
        self.deadline
    }

    /// Starts the time limit anew, if the command has one.
    pub fn restart_deadline(&mut self) {
        if self.deadline.is_some() {
            self.deadline = Some(Instant::now() + self.connection.timeout.value);
        }
    }

    /// Time limit of the next call.
    pub fn call_timeout(&self) -> Duration {
        self.deadline
            .map_or(CALL_TIMEOUT, |deadline| deadline.saturating_duration_since(Instant::now()))
    }

    /// What every connection of this command is made with.
    pub fn connector(&self) -> &Connector {
        &self.connection.connector
    }

    /// The client that fetches chunks. All downloads of the command share its connections.
    pub fn chunks(&self) -> &ChunkClient {
        self.chunks.get_or_init(|| ChunkClient::new(self.connector()))
    }

    /// The client that moves on to another node when one does not answer.
    pub fn cluster(&self) -> &FailoverClient {
        &self.cluster
    }

    /// A connection to the node that answers, for requests about that node.
    pub async fn node_client(&self) -> Result<Client, Failure> {
        self.cluster.client(self.call_timeout()).await
    }

    /// This address, and then all other known ones of the cluster.
    pub fn endpoints_from(&self, first: &str) -> Vec<String> {
        let others = self.cluster.endpoints().into_iter().filter(|addr| addr != first);
        std::iter::once(first.to_owned()).chain(others).collect()
    }

    /// A new connection to the first of these nodes that answers.
    pub async fn connect_to(&self, endpoints: &[String]) -> Result<Client, Failure> {
        let started = Instant::now();
        let client = Client::connect(self.connector(), endpoints, self.call_timeout()).await?;
        info!(addr = client.addr(), took_ms = millis(started.elapsed()), "connected");
        Ok(client)
    }

    /// Waits for the response to one call to one node.
    pub async fn call_node<T>(
        &self,
        name: &'static str,
        answer: impl Future<Output = Result<Response<T>, Status>>,
    ) -> Result<T, Failure> {
        timed(name, call(self.call_timeout(), answer)).await
    }

    /// Makes a call that changes nothing, on another node if one cannot answer.
    pub async fn query<Q: Message, T: Message>(
        &self,
        request: Q,
        rpc: Rpc<Q, T>,
    ) -> Result<T, Failure> {
        let options = CallOptions::with_timeout(self.call_timeout());
        self.send_query(options, rpc.prepare(request)).await.map(AnyResponse::downcast)
    }

    /// Like [`Self::query`], for a call that may keep a node busy for a long time.
    pub async fn query_long_running<Q: Message, T: Message>(
        &self,
        request: Q,
        rpc: Rpc<Q, T>,
    ) -> Result<T, Failure> {
        let options = CallOptions::without_node_timeout(self.call_timeout());
        self.send_query(options, rpc.prepare(request)).await.map(AnyResponse::downcast)
    }

    /// Makes a change, which is applied once (CON-3). A dry run changes nothing and needs no
    /// session.
    pub async fn mutate<Q: Message, T: Message>(
        &self,
        request: Q,
        rpc: Rpc<Q, T>,
    ) -> Result<T, Failure> {
        let options = CallOptions::with_timeout(self.call_timeout());
        self.send_change(options, rpc.prepare(request)).await.map(AnyResponse::downcast)
    }

    /// Like [`Self::mutate`], for a call that may keep a node busy for a long time.
    pub async fn mutate_long_running<Q: Message, T: Message>(
        &self,
        request: Q,
        rpc: Rpc<Q, T>,
    ) -> Result<T, Failure> {
        let options = CallOptions::without_node_timeout(self.call_timeout());
        self.send_change(options, rpc.prepare(request)).await.map(AnyResponse::downcast)
    }

    /// Like [`Self::mutate`], for a call that lasts as long as its data does. Only `--timeout` ends it.
    pub async fn mutate_until_done<Q: Message, T: Message>(
        &self,
        request: Q,
        rpc: Rpc<Q, T>,
    ) -> Result<T, Failure> {
        let limit = if self.deadline.is_some() { self.call_timeout() } else { Duration::MAX };
        let options = CallOptions::without_node_timeout(limit);
        self.send_change(options, rpc.prepare(request)).await.map(AnyResponse::downcast)
    }

    /// Makes a change, asking `first` before other nodes. Also returns the connection to the node
    /// that answered.
    pub async fn mutate_via<Q: Message, T: Message>(
        &self,
        first: &Client,
        request: Q,
        rpc: Rpc<Q, T>,
    ) -> Result<CallResponse<T>, Failure> {
        self.check_cluster_version().await?;
        let options = CallOptions::with_timeout(self.call_timeout()).via(first);
        let call = rpc.prepare(request);
        let answer = timed(&call.name(), self.client_session.call_with_retry(options, call)).await;
        answer.map(CallResponse::downcast)
    }

    /// The part of a query that is compiled once for all RPCs.
    #[inline(never)]
    fn send_query(
        &self,
        options: CallOptions,
        call: PreparedCall,
    ) -> BoxFuture<'_, Result<AnyResponse, Failure>> {
        Box::pin(async move {
            let answer = timed(&call.name(), self.cluster.call_with_retry(options, call)).await;
            answer.map(|answer| answer.value).map_err(with_stale_hint)
        })
    }

    /// The part of a change that is compiled once for all RPCs.
    #[inline(never)]
    fn send_change(
        &self,
        options: CallOptions,
        call: PreparedCall,
    ) -> BoxFuture<'_, Result<AnyResponse, Failure>> {
        Box::pin(async move {
            self.check_cluster_version().await?;
            if self.dry_run {
                return self.send_query(options, call).await;
            }

            let answer =
                timed(&call.name(), self.client_session.call_with_retry(options, call)).await;
            answer.map(|answer| answer.value).map_err(with_stale_hint)
        })
    }

    /// Closes the session in the cluster.
    pub async fn close(&self) {
        self.client_session.close().await;
    }

    /// The consistency that reads ask for, as its wire value.
    pub fn consistency(&self) -> i32 {
        let stale = self.connection.stale.value;
        if stale { v1::Consistency::Stale.into() } else { v1::Consistency::Linearizable.into() }
    }

    /// The name to send to the server for a video that the user named: `@last` becomes an id.
    pub async fn resolve_video(&self, typed: &str) -> Result<String, Failure> {
        cli::resolve_video(&self.cluster, typed, self.connection.stale.value, self.call_timeout())
            .await
            .map_err(with_stale_hint)
    }

    /// The manifest of a video, by its id or by what [`Self::resolve_video`] returns.
    pub async fn load_manifest(&self, video: &str) -> Result<VideoManifest, Failure> {
        VideoManifest::load_from(
            &self.cluster,
            video,
            self.connection.stale.value,
            self.call_timeout(),
        )
        .await
    }

    /// What the answering node knows of the cluster.
    pub async fn status(&self) -> Result<v1::StatusResponse, Failure> {
        self.status_with(self.consistency()).await
    }

    /// Fails if the cluster is too old for this program. Its nodes would ignore what they do not know, such as the limit of
    /// an account, and report success. [`Self::mutate`] calls this itself.
    pub async fn check_cluster_version(&self) -> Result<(), Failure> {
        let consistency = v1::Consistency::Stale.into();
        let request = v1::StatusRequest { consistency, only_versions: true };
        let check = async || match self.query(request, rpc!(admin.status)).await {
            Ok(status) => check_version(&status),
            // The command's own call says what the caller may not do.
            Err(failure)
                if matches!(failure.code, ErrorCode::Denied | ErrorCode::Unauthenticated) =>
            {
                Ok(())
            }
            Err(failure) => Err(failure),
        };
        self.checked_version.get_or_try_init(check).await.copied()
    }

    /// The status without asking a quorum, for what does not change, such as the id of the cluster.
    pub async fn stale_status(&self) -> Result<v1::StatusResponse, Failure> {
        self.status_with(v1::Consistency::Stale.into()).await
    }

    pub async fn status_with(&self, consistency: i32) -> Result<v1::StatusResponse, Failure> {
        let request = v1::StatusRequest { consistency, only_versions: false };
        self.query(request, rpc!(admin.status)).await
    }

    /// Tells the user what a change has done, or in a dry run what it would do.
    pub fn report_change(&self, plan: &str, done: &str) {
        if self.dry_run {
            self.ui.plan(&format!("plan: {plan}"));
        } else {
            self.ui.message(&format!("✓ {done}"));
        }
    }
}

/// Refuses a cluster that is older than the previous release.
pub(crate) fn check_version(status: &v1::StatusResponse) -> Result<(), Failure> {
    if status.cluster_version >= PREVIOUS_VERSION {
        return Ok(());
    }
    Err(Failure::new(ErrorCode::NotSupported, "the cluster is too old for this vsctl")
        .because(format!("it needs cluster version {PREVIOUS_VERSION} or later"))
        .hint("upgrade vsd on all nodes"))
}

/// Logs the outcome and the duration of a call, for `-vv`.
async fn timed<T>(
    name: &str,
    call: impl Future<Output = Result<T, Failure>>,
) -> Result<T, Failure> {
    let started = Instant::now();
    let result = call.await;
    let outcome = result.as_ref().map_or_else(|failure| failure.code.name(), |_| "ok");
    debug!(call = name, took_ms = millis(started.elapsed()), outcome, "answered");
    result
}

/// Points to stale reads when there is no quorum.
fn with_stale_hint(failure: Failure) -> Failure {
    if failure.code == ErrorCode::NoQuorum && failure.hint.is_none() {
        return failure.hint("reads still work with --stale; see `vsctl help consistency`");
    }
    failure
}

impl vs_export::folder::Exporting for Context {
    fn is_dry_run(&self) -> bool {
        self.dry_run
    }

    fn message(&self, text: &str) {
        self.ui.message(text);
    }
}
