//! Counts the requests for routes that this port does not have, and logs each route once. The log
//! of a household then tells what one of its apps is missing.

use std::{
    collections::HashSet,
    sync::{
        Mutex,
        atomic::{AtomicU64, Ordering::Relaxed},
    },
};

use vs_core::sync::lock;
use vsd_base::metrics::Metrics;
use vsd_core_state::access::caller::Caller;

use crate::protocol::client::Client;

/// Further routes are only counted. Strangers have a share of their own, so that a scanner cannot
/// use up that of the apps.
const LOGGED_MAX: usize = 200;

#[derive(Debug, Default)]
pub(crate) struct UnknownRoutes {
    requests: AtomicU64,
    of_apps: Mutex<HashSet<String>>,
    of_strangers: Mutex<HashSet<String>>,
}

impl UnknownRoutes {
    /// `route` is a method and a path that was redacted.
    pub(crate) fn note(&self, route: &str, caller: &Caller, client: &Client) {
        self.requests.fetch_add(1, Relaxed);

        let mut logged =
            lock(if caller.holder().is_some() { &self.of_apps } else { &self.of_strangers });
        if logged.len() < LOGGED_MAX && logged.insert(route.to_owned()) {
            let Client { app, version, .. } = client;
            tracing::warn!(route, ?app, ?version, "an app has asked for an unknown route");
        }
    }

    pub(crate) fn metrics(&self, to: &mut Metrics) {
        let help = "Requests of Jellyfin's apps for routes that are not served.";
        to.total("jellyfin_unknown_requests_total", help, self.requests.load(Relaxed));
    }
}
