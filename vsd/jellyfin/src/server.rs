//! What the routes of this port share.

use std::{
    collections::HashMap,
    sync::{Arc, Mutex},
};

use vs_core::{id::AccountId, sync::lock};
use vsd_base::{config::Config, metrics::Metrics};
use vsd_gateway::state::Gateway;
use vsd_meta::Meta;

use crate::{failure_log::FailureLog, protocol::ids::ItemId, sockets::Sockets};

/// What apps call the library.
pub(crate) const SERVER_NAME: &str = "V-Stack";
/// All names are forgotten when there are this many.
const KNOWN_NAMES_MAX: usize = 50_000;

/// The port for Jellyfin's apps at one gateway.
#[derive(Debug)]
pub struct JellyfinServer {
    pub(crate) gateway: Arc<Gateway>,
    pub(crate) config: Arc<Config>,
    pub(crate) names: KnownNames,
    pub(crate) sockets: Sockets,
    pub(crate) failures: FailureLog,
}

impl JellyfinServer {
    pub fn new(config: &Arc<Config>, gateway: Arc<Gateway>) -> Self {
        Self {
            gateway,
            config: config.clone(),
            names: KnownNames::default(),
            sockets: Sockets::default(),
            failures: FailureLog::default(),
        }
    }

    pub fn metrics(&self, to: &mut Metrics) {
        self.sockets.metrics(to);
        self.failures.metrics(to);
    }
}

/// All gateways of a cluster are one server to an app.
pub(crate) fn server_id(meta: &Meta) -> ItemId {
    ItemId(meta.cluster_id().0)
}

/// The names behind the ids that each account was given lately. Without this, the picture of each
/// folder on a screen would need the hashes of all folders.
#[derive(Debug, Default)]
pub(crate) struct KnownNames(Mutex<HashMap<(AccountId, ItemId), String>>);

impl KnownNames {
    pub(crate) fn remember(&self, account: AccountId, id: ItemId, name: &str) {
        let mut names = lock(&self.0);
        if names.len() >= KNOWN_NAMES_MAX {
            names.clear();
        }
        names.entry((account, id)).or_insert_with(|| name.to_owned());
    }

    pub(crate) fn get(&self, account: AccountId, id: ItemId) -> Option<String> {
        lock(&self.0).get(&(account, id)).cloned()
    }
}
