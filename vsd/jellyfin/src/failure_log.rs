//! Counts the requests that this port refuses or has no route for, and logs each kind once. The log of a household then tells
//! why one of its apps fails.

use std::{
    collections::HashSet,
    sync::{
        Mutex,
        atomic::{AtomicU64, Ordering::Relaxed},
    },
};

use axum::http::StatusCode;
use vs_core::{error::Failure, sync::lock};
use vsd_base::metrics::Metrics;
use vsd_core_state::access::caller::Caller;

use crate::protocol::client::Client;

/// Further kinds are only counted. Strangers have a share of their own, so that a scanner cannot
/// use up that of the apps.
const LOGGED_MAX: usize = 200;

/// The app that has sent a request.
#[derive(Debug)]
pub(crate) struct Sender {
    app: String,
    version: String,
    is_logged_in: bool,
}

impl Sender {
    pub(crate) fn of(caller: &Caller, client: &Client) -> Self {
        Self {
            app: client.app.clone(),
            version: client.version.clone(),
            is_logged_in: caller.holder().is_some(),
        }
    }
}

#[derive(Debug, Default)]
pub(crate) struct FailureLog {
    unknown: AtomicU64,
    refused: AtomicU64,
    of_apps: Mutex<HashSet<String>>,
    of_strangers: Mutex<HashSet<String>>,
}

impl FailureLog {
    /// `route` is a method and a path that was redacted.
    pub(crate) fn note_unknown(&self, route: &str, sender: &Sender) {
        self.unknown.fetch_add(1, Relaxed);
        let Sender { app, version, .. } = sender;
        if self.is_new(route.to_owned(), sender) {
            tracing::warn!(route, ?app, ?version, "an app requested an unknown route");
        }
    }

    pub(crate) fn note_refused(
        &self,
        route: &str,
        status: StatusCode,
        failure: &Failure,
        sender: &Sender,
    ) {
        self.refused.fetch_add(1, Relaxed);
        let Sender { app, version, .. } = sender;
        if self.is_new(format!("{route} {status}"), sender) {
            let why = format!("{:.200}", failure.what);
            tracing::warn!(
                route,
                status = status.as_u16(),
                ?why,
                ?app,
                ?version,
                "an app request was refused"
            );
        }
    }

    fn is_new(&self, kind: String, sender: &Sender) -> bool {
        let mut logged = lock(if sender.is_logged_in { &self.of_apps } else { &self.of_strangers });
        logged.len() < LOGGED_MAX && logged.insert(kind)
    }

    pub(crate) fn metrics(&self, to: &mut Metrics) {
        let help = "Jellyfin app requests for unsupported routes.";
        to.total("jellyfin_unknown_requests_total", help, self.unknown.load(Relaxed));

        let help = "Failed Jellyfin app requests for supported routes.";
        to.total("jellyfin_refused_requests_total", help, self.refused.load(Relaxed));
    }
}
