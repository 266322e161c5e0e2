//! gRPC channels to a cluster: of several endpoints the first to answer is used.

use std::time::Duration;

use futures::{StreamExt, future::BoxFuture, stream::FuturesUnordered};
use hyper_util::client::legacy::connect::HttpConnector;
use tokio::{sync::watch, time::timeout};
use tonic::{
    Request, Response, Status,
    service::{Interceptor, interceptor::InterceptedService},
    transport::{Channel, Endpoint},
};
use vs_core::{
    error::{ErrorCode, Failure},
    version::COMMAND_VERSION,
};
use vs_wire::{
    CLUSTER_KEY, CallId, MEMBERS_KEY, MESSAGE_BYTES_MAX, VERSION_KEY, failure_from_status,
    v1::{
        access_client::AccessClient, admin_client::AdminClient, backup_client::BackupClient,
        clips_client::ClipsClient, cluster_client::ClusterClient, events_client::EventsClient,
        fault_client::FaultClient, files_client::FilesClient, library_client::LibraryClient,
        live_client::LiveClient, meta_client::MetaClient, operations_client::OperationsClient,
        playlists_client::PlaylistsClient, search_client::SearchClient,
        supervisor_client::SupervisorClient, tiers_client::TiersClient,
        upload_client::UploadClient,
    },
};

use super::{
    chunk::ChunkClient,
    connection::{Dialer, root_cause},
    connector::Connector,
    tls::distrust_in,
};
use crate::span::add_traceparent;

/// Head start of each endpoint over the next one.
const STAGGER: Duration = Duration::from_millis(250);
/// How long one endpoint may take to accept a connection.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(5);
/// hyper's default windows cap a transfer near 1 MB a round trip.
const STREAM_WINDOW_BYTES: u32 = 8 << 20;
const CONNECTION_WINDOW_BYTES: u32 = 64 << 20;

/// The hint when no node answers. `complete_hint` replaces it if it knows of a real library.
pub(crate) const UNREACHABLE_HINT: &str =
    "start one with `vsd dev`, or specify another with `--endpoint HOST:PORT`";

/// A connection to one node of a cluster, cheap to clone.
#[derive(Clone, Debug)]
pub struct Client {
    channel: Channel,
    addr: String,
    interceptor: CallIdInterceptor,
}

/// A channel that adds the id of a client session's call to its requests.
pub type SessionChannel = InterceptedService<Channel, CallIdInterceptor>;

/// Adds this build's version, the expected cluster, the token and the id of a client session's call to the request.
#[derive(Clone, Debug)]
pub struct CallIdInterceptor {
    connector: Connector,
    call_id: Option<CallId>,
    /// A token is never sent over a plain connection.
    uses_tls: bool,
}

impl Interceptor for CallIdInterceptor {
    fn call(&mut self, mut request: Request<()>) -> Result<Request<()>, Status> {
        request.metadata_mut().insert(VERSION_KEY, COMMAND_VERSION.into());
        if let Some(cluster) = self.connector.expected_cluster() {
            request.metadata_mut().insert(CLUSTER_KEY, cluster.clone());
        }
        if self.connector.asks_for_members() {
            request.metadata_mut().insert(MEMBERS_KEY, 1.into());
        }
        if self.uses_tls
            && let Some(token) =
                self.connector.credentials().and_then(|tls| tls.authorization.clone())
        {
            request.metadata_mut().as_mut().insert(hyper::header::AUTHORIZATION, token);
        }
        if let Some(call_id) = self.call_id {
            call_id.write_to(request.metadata_mut());
        }
        add_traceparent(request.metadata_mut().as_mut());
        Ok(request)
    }
}

/// Defines a method for each gRPC service, which returns its client on this connection.
macro_rules! service_clients {
    ($($(#[$doc:meta])* $service:ident: $client:ident,)*) => {$(
        $(#[$doc])*
        #[must_use]
        pub fn $service(&self) -> $client<SessionChannel> {
            $client::with_interceptor(self.channel.clone(), self.interceptor.clone())
                .max_decoding_message_size(MESSAGE_BYTES_MAX)
        }
    )*};
}

impl Client {
    /// Connects to whichever of `endpoints` (`HOST:PORT`) answers first, within `deadline`.
    ///
    /// # Errors
    /// `Unreachable`, with a line for each endpoint, when none does.
    #[inline(never)]
    pub fn connect<'a>(
        connector: &'a Connector,
        endpoints: &'a [String],
        deadline: Duration,
    ) -> BoxFuture<'a, Result<Self, Failure>> {
        Box::pin(async move {
            // A frozen node accepts connections too, so where there is a choice, each node is
            // pinged first. The ping only holds a frozen node back: `connect_one` reports errors.
            let pings = (endpoints.len() > 1).then(|| ChunkClient::new(connector));
            let failed_count = watch::Sender::new(0);
            let attempt = |(at, addr): (u32, String)| {
                let pings = pings.clone();
                let mut failed_count = failed_count.subscribe();
                async move {
                    // Each failure lets the next endpoint start without waiting for its turn.
                    let _ =
                        timeout(STAGGER * at, failed_count.wait_for(|count| *count >= at)).await;
                    if let Some(pings) = pings {
                        let _ = pings.ping(&addr, CONNECT_TIMEOUT).await;
                    }
                    let connected = Self::connect_one(connector, &addr).await;
                    (addr, connected)
                }
            };
            let mut attempts: FuturesUnordered<_> =
                (0..).zip(endpoints.iter().cloned()).map(attempt).collect();

            let mut errors = Vec::new();
            let mut distrust = None;
            let first = async {
                while let Some((addr, connected)) = attempts.next().await {
                    match connected {
                        Ok(client) => return Some(client),
                        Err(why) if why.code == ErrorCode::Untrusted => {
                            distrust = Some(why.because(format!("at {addr}")))
                        }
                        Err(why) => errors.push(format!("{addr}  {why}")),
                    }
                    failed_count.send_modify(|count| *count += 1);
                }
                None
            };
            let connected = timeout(deadline, first).await;
            if let Ok(Some(client)) = connected {
                return Ok(client);
            }

            // An untrusted server explains more than the endpoints that did not answer.
            if let Some(failure) = distrust {
                return Err(failure);
            }
            let mut failure = Failure::new(
                ErrorCode::Unreachable,
                format!("cannot reach vsd at {}", endpoints.join(", ")),
            );
            failure.why = errors;
            if connected.is_err() {
                failure.why.push(format!(
                    "timed out after {}",
                    vs_core::unit::duration_in_words(deadline)
                ));
            }
            Err(failure.hint(UNREACHABLE_HINT))
        })
    }

    async fn connect_one(connector: &Connector, addr: &str) -> Result<Self, Failure> {
        let unreachable = |why| Failure::new(ErrorCode::Unreachable, why);
        let endpoint = Endpoint::from_shared(format!("http://{addr}"))
            .map_err(|_| unreachable("invalid address: expected HOST:PORT".to_owned()))?
            .initial_stream_window_size(STREAM_WINDOW_BYTES)
            .initial_connection_window_size(CONNECTION_WINDOW_BYTES)
            .http2_keep_alive_interval(Duration::from_secs(10))
            .keep_alive_timeout(Duration::from_secs(10));

        let interceptor = CallIdInterceptor {
            connector: connector.clone(),
            call_id: None,
            uses_tls: connector.uses_tls(),
        };
        let dialer = Dialer::new(connector.clone(), HttpConnector::new(), CONNECT_TIMEOUT);
        let channel = endpoint.connect_with_connector(dialer).await.map_err(|error| {
            distrust_in(&error).unwrap_or_else(|| unreachable(root_cause(&error)))
        })?;
        Ok(Self { channel, addr: addr.to_owned(), interceptor })
    }

    /// Returns a client that shares this connection and sends `call_id`, which identifies one call of a client session.
    #[must_use]
    pub(crate) fn with_call_id(&self, call_id: Option<CallId>) -> Self {
        let mut client = self.clone();
        client.interceptor.call_id = call_id;
        client
    }

    /// What this connection was made with, for others to the same cluster.
    #[must_use]
    pub fn connector(&self) -> &Connector {
        &self.interceptor.connector
    }

    /// The endpoint that answered.
    #[must_use]
    pub fn addr(&self) -> &str {
        &self.addr
    }

    service_clients! {
        meta: MetaClient,
        upload: UploadClient,
        admin: AdminClient,
        access: AccessClient,
        operations: OperationsClient,
        live: LiveClient,
        clips: ClipsClient,
        files: FilesClient,
        playlists: PlaylistsClient,
        events: EventsClient,
        tiers: TiersClient,
        search: SearchClient,
        library: LibraryClient,
        backup: BackupClient,
        cluster: ClusterClient,
        /// Fault injection into a node of `vsd dev`.
        fault: FaultClient,
        /// Fault injection into the processes of a `vsd dev`.
        supervisor: SupervisorClient,
    }
}

/// Waits for the response to one call, for at most `deadline`.
///
/// # Errors
/// The server's failure, or `Timeout` when the deadline passes first.
pub async fn call<T>(
    deadline: Duration,
    response: impl Future<Output = Result<Response<T>, Status>>,
) -> Result<T, Failure> {
    match timeout(deadline, response).await {
        Ok(Ok(response)) => Ok(response.into_inner()),
        Ok(Err(status)) => Err(failure_from_status(&status)),
        Err(_) => Err(no_answer(deadline).because("it is unknown whether the request took effect")),
    }
}

/// The failure of a call that was given up after this time.
pub(super) fn no_answer(waited: Duration) -> Failure {
    let waited = vs_core::unit::duration_in_words(waited);
    Failure::new(ErrorCode::Timeout, format!("timed out after {waited}"))
        .hint("allow more time with `--timeout 2min`")
}

#[cfg(test)]
mod tests {
    use tokio::net::TcpSocket;

    use super::*;

    #[tokio::test]
    async fn an_endpoint_that_refuses_does_not_delay_the_next() {
        const ENDPOINTS: u32 = 200;

        // A port that is bound and does not listen refuses, and no other test can take it.
        let socket = TcpSocket::new_v4().expect("a socket is made");
        socket.bind(([127, 0, 0, 1], 0).into()).expect("a port is free");
        let addr = socket.local_addr().expect("it is bound");
        let endpoints: Vec<_> = (0..ENDPOINTS).map(|_| addr.to_string()).collect();

        let connector = Connector::default();
        let connected = Client::connect(&connector, &endpoints, STAGGER * ENDPOINTS / 2).await;

        let failure = connected.expect_err("nothing listens");
        assert_eq!(failure.why.len(), endpoints.len(), "each was tried in time");
    }
}
