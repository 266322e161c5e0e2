//! A client for the whole cluster: any node answers any call, and when one fails, the call is
//! retried on another one as [`retry`](super::retry) decides.

use std::{
    sync::{Arc, Mutex},
    time::{Duration, Instant},
};

use futures::future::BoxFuture;
use tokio::time::{sleep, timeout};
use tonic::Status;
use tracing::debug;
use vs_core::{
    erased::Erased,
    error::{ErrorCode, Failure},
    id::ClusterId,
    sync::lock,
};
use vs_wire::{CallId, MEMBERS_KEY, failure_from_status, is_from_node, leader_from_status};

use super::{
    channel::{Client, no_answer},
    connector::Connector,
    members::{Members, MembersFile},
    retry::{CallError, RetryAction, RetryState},
    rpc::{AnyResponse, Message, PreparedCall, Rpc},
};

/// A node that does not answer a call for this long counts as frozen if there is another one to
/// ask.
pub const NODE_TIMEOUT: Duration = Duration::from_secs(5);
/// How long the next nodes may take to accept a connection.
const RECONNECT_TIMEOUT: Duration = Duration::from_secs(1);

/// Calls a cluster. Cheap to clone; all clones share the connection.
#[derive(Clone, Debug)]
pub struct FailoverClient {
    connector: Connector,
    members_file: Option<Arc<MembersFile>>,
    inner: Erased<Mutex<Inner>>,
}

#[derive(Debug)]
struct Inner {
    endpoints: Vec<String>,
    /// The connection to the last node that answered.
    client: Option<Client>,
    /// The members that a node has named last.
    members: Option<Members>,
    assumed_cluster: Option<ClusterId>,
}

/// A response, and the connection to the node that sent it.
#[derive(Debug)]
pub struct CallResponse<T> {
    pub value: T,
    pub client: Client,
}

impl CallResponse<AnyResponse> {
    /// # Panics
    /// As [`AnyResponse::downcast`] does.
    #[must_use]
    pub fn downcast<T: Message>(self) -> CallResponse<T> {
        CallResponse { value: self.value.downcast(), client: self.client }
    }
}

/// How to make a call.
#[derive(Clone, Debug)]
pub struct CallOptions {
    pub(crate) first_node: Option<Client>,
    pub(crate) call_id: Option<CallId>,
    pub(crate) deadline: Instant,
    pub(crate) node_timeout: Duration,
}

impl CallOptions {
    /// For a call that may take `limit` in all, retries included.
    #[must_use]
    pub fn with_timeout(limit: Duration) -> Self {
        // A user may give a limit beyond the range of the clock.
        let now = Instant::now();
        let deadline = now.checked_add(limit).unwrap_or(now + Duration::from_secs(86_400));
        Self { first_node: None, call_id: None, deadline, node_timeout: NODE_TIMEOUT }
    }

    /// For calls that may keep a node busy for long, so that its silence is no sign of a failure.
    #[must_use]
    pub fn without_node_timeout(limit: Duration) -> Self {
        Self { node_timeout: Duration::MAX, ..Self::with_timeout(limit) }
    }

    /// Makes the call try `first` before the other nodes.
    #[must_use]
    pub fn via(self, first: &Client) -> Self {
        Self { first_node: Some(first.clone()), ..self }
    }

    fn left(&self) -> Duration {
        self.deadline.saturating_duration_since(Instant::now())
    }
}

impl FailoverClient {
    #[must_use]
    pub fn new(connector: &Connector, endpoints: Vec<String>) -> Self {
        let inner = Inner { endpoints, client: None, members: None, assumed_cluster: None };
        Self {
            connector: connector.clone(),
            members_file: None,
            inner: Erased::new(Mutex::new(inner)),
        }
    }

    /// Makes the client remember the members of its cluster, and turn to them if its endpoints do not answer.
    #[must_use]
    pub fn remembering(self, file: MembersFile) -> Self {
        self.connector.ask_for_members();
        Self { members_file: Some(Arc::new(file)), ..self }
    }

    /// A client that asks this node only.
    #[must_use]
    pub fn single_node(client: Client) -> Self {
        let connector = client.connector().clone();
        let inner = Inner {
            endpoints: vec![client.addr().to_owned()],
            client: Some(client),
            members: None,
            assumed_cluster: None,
        };
        Self { connector, members_file: None, inner: Erased::new(Mutex::new(inner)) }
    }

    #[must_use]
    pub fn connector(&self) -> &Connector {
        &self.connector
    }

    /// All known addresses of the cluster, those that were given first.
    #[must_use]
    pub fn endpoints(&self) -> Vec<String> {
        self.lock(|inner| inner.endpoints.clone())
    }

    /// The endpoint that answered last, or the first that was given.
    #[must_use]
    pub fn addr(&self) -> String {
        self.lock(|inner| match &inner.client {
            Some(client) => client.addr().to_owned(),
            None => inner.endpoints.first().cloned().unwrap_or_default(),
        })
    }

    /// Whether any node has accepted a connection.
    #[must_use]
    pub fn has_connected(&self) -> bool {
        self.lock(|inner| inner.client.is_some())
    }

    /// The remembered cluster that the client has turned to, although nothing ties its endpoints to that one.
    #[must_use]
    pub fn assumed_cluster(&self) -> Option<ClusterId> {
        self.lock(|inner| inner.client.as_ref().and(inner.assumed_cluster))
    }

    /// Adds nodes of the same cluster, to ask when no other one answers.
    pub fn add_endpoints(&self, addrs: impl IntoIterator<Item = String>) {
        self.lock(|inner| {
            for addr in addrs {
                if !addr.is_empty() && !inner.endpoints.contains(&addr) {
                    inner.endpoints.push(addr);
                }
            }
        });
    }

    /// The connection in use, made when it is first needed.
    ///
    /// # Errors
    /// `Unreachable` when no endpoint accepts one in time.
    #[inline(never)]
    pub fn client(&self, limit: Duration) -> BoxFuture<'_, Result<Client, Failure>> {
        Box::pin(async move {
            if let Some(client) = self.lock(|inner| inner.client.clone()) {
                return Ok(client);
            }
            let client = self.connect(limit).await?;
            debug!(addr = client.addr(), "connected");
            self.remember_client(&client);
            Ok(client)
        })
    }

    async fn connect(&self, limit: Duration) -> Result<Client, Failure> {
        let remembered = self.members_file.as_ref().and_then(|file| file.read());
        let Some(members) =
            remembered.filter(|members| self.connector.accepts_cluster(members.cluster))
        else {
            return Client::connect(&self.connector, &self.endpoints(), limit).await;
        };

        // Endpoints that are tied to no cluster may lead to a new one by now, so they get their chance alone.
        let began = Instant::now();
        if self.connector.expected_cluster().is_none() {
            match Client::connect(&self.connector, &self.endpoints(), limit / 2).await {
                Err(failure) if failure.code == ErrorCode::Unreachable => {}
                connected => return connected,
            }
            self.lock(|inner| inner.assumed_cluster = Some(members.cluster));
            self.connector.expect_cluster(members.cluster);
        }

        self.add_endpoints(members.addrs);
        Client::connect(&self.connector, &self.endpoints(), limit.saturating_sub(began.elapsed()))
            .await
    }

    fn learn_members(&self, response: &AnyResponse) {
        let Some(file) = &self.members_file else { return };
        let named = response.metadata.get(MEMBERS_KEY).and_then(|value| value.to_str().ok());
        let Some(members) = named.and_then(|text| text.parse::<Members>().ok()) else { return };

        if self.lock(|inner| inner.members.replace(members.clone())).as_ref() != Some(&members) {
            file.update(&members);
            if members.addrs.len() > 1 {
                self.connector.expect_cluster(members.cluster);
                self.add_endpoints(members.addrs);
            }
        }
    }

    /// Makes a call that changes nothing, on another node if one cannot answer.
    ///
    /// # Errors
    /// The server's. `NoQuorum` at once if all reachable nodes report it, otherwise the last
    /// failure when time is up.
    pub async fn query<Q: Message, T: Message>(
        &self,
        limit: Duration,
        request: Q,
        rpc: Rpc<Q, T>,
    ) -> Result<CallResponse<T>, Failure> {
        let options = CallOptions::with_timeout(limit);
        self.call_with_retry(options, rpc.prepare(request)).await.map(CallResponse::downcast)
    }

    /// Makes a call, and retries it as [`RetryState`] decides until it succeeds or time is up.
    ///
    /// # Errors
    /// As for [`query`](Self::query).
    #[inline(never)]
    pub fn call_with_retry(
        &self,
        options: CallOptions,
        call: PreparedCall,
    ) -> BoxFuture<'_, Result<CallResponse<AnyResponse>, Failure>> {
        Box::pin(self.retry(options, call))
    }

    async fn retry(
        &self,
        options: CallOptions,
        call: PreparedCall,
    ) -> Result<CallResponse<AnyResponse>, Failure> {
        let mut client = match &options.first_node {
            Some(client) => client.clone(),
            None => self.client(options.left()).await?,
        };
        let mut retry = RetryState::new(&self.endpoints());
        let mut failures =
            CallFailures { is_write: options.call_id.is_some(), ..CallFailures::default() };

        loop {
            // The only node gets all the time that is left, because there is no other one to ask.
            let has_others = retry.has_others(client.addr());
            let limit =
                if has_others { options.left().min(options.node_timeout) } else { options.left() };
            let attempt = call.attempt(client.with_call_id(options.call_id));
            let (error, leader) = match timeout(limit, attempt).await {
                Ok(Ok(value)) => {
                    self.remember_client(&client);
                    self.learn_members(&value);
                    return Ok(CallResponse { value, client });
                }
                Ok(Err(status)) => (failures.refused(&status), leader_from_status(&status)),
                Err(_) => (failures.timed_out(limit), None),
            };
            debug!(addr = client.addr(), ?error, "call failed");

            // Find the connection for the next attempt.
            let mut next =
                retry.on_failure(client.addr(), error, leader.as_deref(), rand::random());
            client = loop {
                let (addrs, wait) = match next {
                    RetryAction::GiveUp => return Err(failures.last()),
                    RetryAction::NoQuorum => return Err(failures.no_quorum()),
                    RetryAction::SameNode { wait } => (None, wait),
                    RetryAction::AnyNode { addrs, wait } => (Some(addrs), wait),
                };
                if wait >= options.left() {
                    return Err(failures.last());
                }
                sleep(wait).await;

                let Some(addrs) = addrs else { break client };
                match Client::connect(
                    &self.connector,
                    &addrs,
                    options.left().min(RECONNECT_TIMEOUT),
                )
                .await
                {
                    Ok(other) => break other,
                    Err(failure) => {
                        failures.unreachable(failure);
                        next = retry.on_unreachable(&addrs, rand::random());
                    }
                }
            };
        }
    }

    fn remember_client(&self, client: &Client) {
        self.lock(|inner| {
            if inner.client.as_ref().is_none_or(|kept| kept.addr() != client.addr()) {
                inner.client = Some(client.clone());
            }
        });
    }

    fn lock<T>(&self, act: impl FnOnce(&mut Inner) -> T) -> T {
        act(&mut lock(&self.inner))
    }
}

/// The failures of one call so far, and which one to report in the end.
#[derive(Debug, Default)]
struct CallFailures {
    is_write: bool,
    last: Option<Failure>,
    no_quorum: Option<Failure>,
    /// Whether an attempt may have been applied.
    may_have_applied: bool,
}

impl CallFailures {
    fn refused(&mut self, status: &Status) -> CallError {
        let failure = failure_from_status(status);
        let error = match failure.code {
            code if is_from_node(status) => CallError::Answered(code),
            ErrorCode::Unreachable => CallError::Disconnected,
            code => CallError::Answered(code),
        };

        // `NoQuorum` from the right cluster explains more than a refusal by another cluster.
        if error.is_outside_quorum()
            && (self.no_quorum.is_none() || failure.code == ErrorCode::NoQuorum)
        {
            self.no_quorum = Some(failure.clone());
        }

        self.may_have_applied |= error.may_have_applied() || failure.may_have_applied;
        self.last = Some(failure);
        error
    }

    fn timed_out(&mut self, waited: Duration) -> CallError {
        // The last attempt gets only the time that is left, which may be a few milliseconds. An
        // earlier timeout explains more, above all one in which a node says what it waited for.
        self.keep_unless(no_answer(waited), |earlier| earlier == ErrorCode::Timeout);

        self.may_have_applied = true;
        CallError::TimedOut
    }

    fn unreachable(&mut self, failure: Failure) {
        // Keep an earlier response: it explains more than that other nodes cannot be reached.
        self.keep_unless(failure, |earlier| earlier != ErrorCode::Unreachable);
    }

    /// Makes `failure` the one to report, unless the earlier one explains more.
    fn keep_unless(&mut self, failure: Failure, explains_more: fn(ErrorCode) -> bool) {
        if !self.last.as_ref().is_some_and(|last| explains_more(last.code)) {
            self.last = Some(failure);
        }
    }

    fn last(self) -> Failure {
        let failure =
            self.last.unwrap_or_else(|| Failure::new(ErrorCode::Timeout, "deadline exceeded"));
        // All attempts have the same call id, so a definite answer to the last holds for all.
        let is_unknown = self.is_write && self.may_have_applied && failure.code.is_retryable();
        with_unknown_outcome(failure, is_unknown)
    }

    fn no_quorum(self) -> Failure {
        let is_unknown = self.is_write && self.may_have_applied;
        match self.no_quorum {
            Some(failure) => with_unknown_outcome(failure, is_unknown),
            None => Failure::new(ErrorCode::NoQuorum, "no quorum"),
        }
    }
}

fn with_unknown_outcome(failure: Failure, is_unknown: bool) -> Failure {
    if is_unknown && !failure.may_have_applied {
        failure.because("it is unknown whether the request took effect")
    } else {
        failure
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// What is reported when the deadline ends the attempt after an `earlier` answer.
    fn reported_after(earlier: ErrorCode) -> String {
        let last = Some(Failure::new(earlier, "the earlier answer"));
        let mut failures = CallFailures { last, ..CallFailures::default() };
        failures.timed_out(Duration::from_millis(68));
        failures.last().to_string()
    }

    #[test]
    fn a_later_node_does_not_hide_that_a_change_may_have_been_made() {
        let refusal = Failure::new(ErrorCode::NoQuorum, "no quorum");
        let warning = refusal.clone().maybe_made();
        let reasons_after = |answers: [&Failure; 2]| {
            let mut failures = CallFailures { is_write: true, ..CallFailures::default() };
            for answer in answers {
                failures.refused(&vs_wire::status_from_failure(answer));
            }
            failures.no_quorum().why
        };

        assert_eq!(
            reasons_after([&warning, &refusal]),
            ["it is unknown whether the request took effect"]
        );
        assert_eq!(reasons_after([&refusal, &warning]), warning.why);
        assert!(reasons_after([&refusal, &refusal]).is_empty());
    }

    #[test]
    fn the_deadline_does_not_hide_what_a_node_waited_for() {
        assert!(reported_after(ErrorCode::Timeout).contains("the earlier answer"));
        assert!(reported_after(ErrorCode::NotLeader).contains("timed out after 68 ms"));
    }
}
