//! What all connections to one cluster have in common.

use std::{
    net::SocketAddr,
    sync::{
        Arc, OnceLock, RwLock,
        atomic::{AtomicBool, Ordering::Relaxed},
    },
};

use tonic::{metadata::AsciiMetadataValue, transport::Uri};
use vs_core::{
    erased::Erased,
    id::ClusterId,
    sync::{read_lock, write_lock},
};

use super::tls::Credentials;

/// How a program connects to the nodes of one cluster. Every client is made from one.
///
/// Clones share their settings, so that a log-in, a renewed certificate or the switch to TLS
/// reaches all clients that exist already. The default makes plain connections to any cluster.
#[derive(Clone, Debug, Default)]
pub struct Connector(Erased<Settings>);

#[derive(Debug, Default)]
struct Settings {
    credentials: RwLock<Option<Arc<Credentials>>>,
    expected_cluster: OnceLock<AsciiMetadataValue>,
    own_addrs: Option<OwnAddrs>,
    asks_for_members: AtomicBool,
}

/// The address that a node advertises, and the one at which it reaches itself.
#[derive(Debug)]
struct OwnAddrs {
    advertised: String,
    local: Uri,
}

impl Connector {
    /// The connector of a node, whose connections to `advertised` go to `local`. Behind a router
    /// without hairpin NAT, a node cannot reach itself at the address that others use.
    #[must_use]
    pub fn of_node(advertised: String, local: SocketAddr) -> Self {
        let local = format!("http://{local}").parse().ok();
        let own_addrs = local.map(|local| OwnAddrs { advertised, local });
        Self(Erased::new(Settings { own_addrs, ..Settings::default() }))
    }

    /// Makes all later connections use TLS with these credentials.
    pub fn set_credentials(&self, credentials: Credentials) {
        *write_lock(&self.0.credentials) = Some(Arc::new(credentials));
    }

    /// The credentials of new connections, or `None` while they are plain.
    #[must_use]
    pub fn credentials(&self) -> Option<Arc<Credentials>> {
        read_lock(&self.0.credentials).clone()
    }

    #[must_use]
    pub fn uses_tls(&self) -> bool {
        read_lock(&self.0.credentials).is_some()
    }

    /// Makes the nodes of other clusters refuse all later calls. The first id counts.
    pub fn expect_cluster(&self, cluster: ClusterId) {
        if let Ok(id) = cluster.to_string().parse() {
            let _ = self.0.expected_cluster.set(id);
        }
    }

    /// Makes all later calls ask for the members of the cluster.
    pub(super) fn ask_for_members(&self) {
        self.0.asks_for_members.store(true, Relaxed);
    }

    pub(super) fn asks_for_members(&self) -> bool {
        self.0.asks_for_members.load(Relaxed)
    }

    /// Whether calls may go to this cluster.
    pub(super) fn accepts_cluster(&self, cluster: ClusterId) -> bool {
        self.expected_cluster().is_none_or(|expected| *expected == cluster.to_string())
    }

    pub(super) fn expected_cluster(&self) -> Option<&AsciiMetadataValue> {
        self.0.expected_cluster.get()
    }

    /// The address to connect to: `uri`, unless that is this node's own advertised address.
    pub(super) fn dialed_uri(&self, uri: Uri) -> Uri {
        let authority = uri.authority();
        match &self.0.own_addrs {
            Some(own) if authority.is_some_and(|addr| addr == own.advertised.as_str()) => {
                own.local.clone()
            }
            _ => uri,
        }
    }
}

#[cfg(test)]
mod tests {
    use vs_core::hash::Hash;

    use super::*;

    #[test]
    fn credentials_reach_the_clones_of_a_connector_and_no_other() {
        let connector = Connector::default();
        let clone = connector.clone();
        let other = Connector::default();

        connector.set_credentials(Credentials::of_client(Hash([1; 32]), None));

        assert!(clone.uses_tls());
        assert!(!other.uses_tls());
    }

    #[test]
    fn a_node_reaches_only_itself_at_its_local_address() {
        let connector =
            Connector::of_node("home.example:7400".to_owned(), ([127, 0, 0, 1], 7410).into());
        let dialed = |uri| connector.dialed_uri(Uri::from_static(uri));

        assert_eq!(dialed("http://home.example:7400"), "http://127.0.0.1:7410/");
        assert_eq!(dialed("http://home.example:7401"), "http://home.example:7401/");
    }
}
