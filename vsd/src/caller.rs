//! The caller of the request that this task serves, and what it changes. In a task that a request spawns, it is nobody.

use std::{
    net::IpAddr,
    sync::{Arc, OnceLock},
};

use vsd_core::access::caller::Caller;

#[derive(Debug, Default)]
pub(crate) struct RequestContext {
    pub(crate) caller: Caller,
    pub(crate) from: Option<IpAddr>,
    /// Between the caller and this node, or the proxy in front of it.
    pub(crate) is_encrypted: bool,
    /// `/s/SECRET`, if it came by a link.
    pub(crate) link: Option<String>,
    /// What it changes, for the audit log.
    pub(crate) subject: OnceLock<String>,
}

tokio::task_local! {
    pub(crate) static REQUEST: Arc<RequestContext>;
}

pub(crate) fn this_request() -> Arc<RequestContext> {
    REQUEST.try_with(Arc::clone).unwrap_or_default()
}

/// Puts the request into the audit log. Call it before the change; the first subject counts.
pub(crate) fn audit(subject: impl Into<String>) {
    let _ = REQUEST.try_with(|request| request.subject.set(subject.into()));
}
