//! The lines in which `vsd start` and `vsd status` describe a node.

use std::{fmt::Write, path::Path};

use vs_client::cli::complete_hint;
use vs_core::{error::Failure, id::NodeId};
use vsd_base::{call::Call, config::Config, web_address::WebAddress};
use vsd_cluster::join::request::not_joined;
use vsd_cluster::join::{
    data_dir::{self, NodeStage},
    marker::MarkerFile,
};
use vsd_core_state::meta::table::Role;
use vsd_meta::tls::node::TLS_FILE;

/// Returns the id of the node in a directory, or a word for it if that cannot be read.
pub(super) fn node_name(data_dir: &Path) -> String {
    data_dir::load_identity(data_dir)
        .map_or_else(|_| "the node".to_owned(), |identity| identity.node.to_string())
}

/// Returns the id of the node in a directory. A node that no cluster has admitted has none.
pub(super) fn member_id(data_dir: &Path) -> Result<NodeId, Failure> {
    let identity = data_dir::load_identity(data_dir)?;
    if identity.stage == NodeStage::Joining {
        return Err(not_joined());
    }
    Ok(identity.node)
}

/// Returns the command that starts a node as it last ran, which may be with more flags than this command has.
pub(super) fn start_command(config: &Config) -> String {
    let recorded = MarkerFile::of(config).and_then(|marker| marker.start_command());
    recorded.unwrap_or_else(|| complete_hint("vsd start"))
}

/// Lists the addresses, the data directory and the log of a running node.
pub(super) fn describe(config: &Config, log: Option<String>) -> String {
    let node = &config.node;
    let mut address = node.advertised_addr();
    if address != node.listen.to_string() {
        address += &format!(" (listening on {})", node.listen);
    }

    let mut rows = vec![("address", address)];
    if node.roles.contains(&Role::Gateway) {
        let has_tls = node.needs_tls() || node.data_dir.join(TLS_FILE).exists();
        let address = WebAddress::new(config);
        let usual = address.link_base(&Call::default(), has_tls).url;
        let for_passwords = address.confidential_base(&Call::default()).url;
        if has_tls && for_passwords != usual {
            rows.extend([("browser", for_passwords), ("no TLS", usual)]);
        } else {
            rows.push(("browser", usual));
        }
    }
    rows.extend(config.jellyfin_port().map(|port| ("apps", port.to_string())));
    rows.push(("data", node.data_dir.display().to_string()));
    rows.extend(log.map(|log| ("log", log)));

    let mut text = String::new();
    for (label, value) in rows {
        let _ = writeln!(text, "  {label:<7}  {value}");
    }
    text
}
