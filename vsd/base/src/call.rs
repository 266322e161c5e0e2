//! One request as the services see it: who makes it, and what goes into the audit log.
//!
//! The gate (`vsd/src/port/gate.rs`) makes a [`Call`] for every request. An operation that only reads takes
//! its [`Caller`] as an argument, and one that changes something takes the whole call.

use std::{
    net::IpAddr,
    sync::{Arc, OnceLock},
};

use axum::http::uri::Authority;
use vs_core::error::{ErrorCode, Failure};
use vs_wire::v1::Consistency;
use vsd_core_state::{access::caller::Caller, meta::table::ClientId};

/// The hint of a call that has failed because there is no quorum.
pub const STALE_HINT: &str = "reads still work with --stale; see `vsctl help consistency`";

/// On whose behalf a command is proposed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CommandOrigin {
    /// This node, which proposes nothing that may not be applied twice.
    Node,
    /// A client in its session.
    Client(ClientId, u64),
    /// A client without a session: its command is not repeated.
    Anonymous,
}

/// A request that has passed the gate. Clones share its entry in the audit log.
#[derive(Clone, Debug)]
pub struct Call {
    pub caller: Caller,
    /// The address of the caller, also behind a proxy.
    pub from: Option<IpAddr>,
    /// Whether the caller uses TLS, to this node or to the proxy in front of it.
    pub uses_tls: bool,
    /// Whether nobody on the network can read the request: it uses TLS, stays within this machine, or comes through a VPN
    /// that the owner has named.
    pub is_confidential: bool,
    /// Whether the request arrived at `gateway.http_listen`.
    pub is_on_web_port: bool,
    /// The host and port that the caller has asked for.
    pub host: Option<Authority>,
    /// `/s/SECRET`, if the request came by a link.
    pub link: Option<String>,
    /// The request's position in a client session, which ensures that a retried change is applied once (CON-3).
    pub origin: CommandOrigin,
    /// What an HTTP request has chosen with `?stale=`. An RPC has this in its message.
    pub consistency: Consistency,
    subject: Arc<OnceLock<String>>,
}

/// A call of nobody, who may do nothing.
impl Default for Call {
    fn default() -> Self {
        Self {
            caller: Caller::Unauthenticated,
            from: None,
            uses_tls: false,
            is_confidential: false,
            is_on_web_port: false,
            host: None,
            link: None,
            origin: CommandOrigin::Anonymous,
            consistency: Consistency::Linearizable,
            subject: Arc::default(),
        }
    }
}

impl Call {
    /// A call whose caller is not known yet.
    pub fn arriving(from: IpAddr, uses_tls: bool) -> Self {
        Self { from: Some(from), uses_tls, is_confidential: uses_tls, ..Self::default() }
    }

    /// Refuses an account's password that others could have read, so that nobody gets used to sending one that way.
    pub fn check_may_carry_password(&self) -> Result<(), Failure> {
        if self.is_confidential {
            return Ok(());
        }
        Err(Failure::new(ErrorCode::Denied, "passwords require TLS")
            .because("others on the network could read this connection")
            .hint("use the library's https address, or list your proxy in gateway.proxies"))
    }

    /// Puts the call into the audit log, with what it changes. Call this before the change. The
    /// first subject counts.
    pub fn audit(&self, subject: impl Into<String>) {
        self.subject.get_or_init(|| subject.into());
    }

    /// What the call changes, if anything.
    pub fn audit_subject(&self) -> Option<&str> {
        self.subject.get().map(String::as_str)
    }

    /// Returns a clone of this call with another origin.
    pub fn with_origin(&self, origin: CommandOrigin) -> Self {
        Self { origin, ..self.clone() }
    }

    /// Returns a clone of this call for an idempotent command, which this node proposes again when
    /// the leader changes.
    pub fn repeatable(&self) -> Self {
        self.with_origin(CommandOrigin::Node)
    }
}
