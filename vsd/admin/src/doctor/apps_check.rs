//! The check of the port for Jellyfin's apps, which also tells what to type into one.

use vsd_base::{call::Call, config::Config, web_address::WebAddress};

use super::check::Check;
use crate::node::Node;

/// `None` if this node has no such port.
pub(super) fn run(config: &Config, node: &Node, call: &Call) -> Option<Check> {
    let port = config.jellyfin_port()?;
    let address = WebAddress::new(config).for_apps(call.host.as_ref().map(|used| used.host()))?;
    let warning =
        |detail: &str, remedy: &str| Some(Check::new("apps", detail).warn_if(true, remedy));

    if node.meta.tls().authority().is_none() {
        return warning("Jellyfin apps require a library with accounts", "vsctl cluster secure");
    }
    if port.ip().is_loopback() && config.gateway.jellyfin_url.is_empty() {
        let remedy =
            "set gateway.jellyfin_listen to 0.0.0.0:8096, or gateway.jellyfin_url to your proxy";
        return warning(&format!("only Jellyfin apps on this machine can reach {address}"), remedy);
    }
    Some(Check::new("apps", format!("type {address} into a Jellyfin app")))
}
