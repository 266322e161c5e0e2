//! What every recovery asks of its operator and of the other nodes before it changes anything.

use std::{
    collections::BTreeMap,
    io::{self, BufRead, IsTerminal, Write},
    path::Path,
};

use vs_core::{
    error::{ErrorCode, Failure},
    id::{ClusterId, NodeId},
};
use vsd_meta::{
    raft::{
        offline::OfflineMeta,
        peers::{NewerIncarnation, PeerIdentity},
        quorum::{NodeProbe, probe_nodes},
    },
    tls::node::NodeTls,
};

/// Characters of the cluster's id to type as confirmation.
const TYPED_CHARS: usize = 8;

/// Asks for confirmation: `--yes`, or the beginning of the cluster's id typed on a terminal.
pub(super) fn confirm(yes: bool, cluster: ClusterId) -> Result<(), Failure> {
    if yes {
        return Ok(());
    }
    let refused =
        |what: &str| Failure::new(ErrorCode::NotConfirmed, what).because("nothing was changed");
    if !io::stdin().is_terminal() || !io::stderr().is_terminal() {
        return Err(refused("confirmation required, but there is no terminal to prompt on")
            .hint("add `--yes` to skip the confirmation"));
    }

    let wanted: String = cluster.to_string().chars().take(TYPED_CHARS).collect();
    // If the terminal fails, nothing is typed, and that counts as a refusal.
    let _ = write!(
        io::stderr(),
        "type the first {TYPED_CHARS} characters of the cluster id to continue: "
    );
    let _ = io::stderr().flush();
    let mut typed = String::new();
    let _ = io::stdin().lock().read_line(&mut typed);
    if typed.trim() == wanted { Ok(()) } else { Err(refused("not confirmed")) }
}

/// Asks the other nodes for their state. Refuses if one of them was recovered already.
pub(super) fn probe_others(
    me: PeerIdentity,
    tls: &NodeTls,
    addrs: &BTreeMap<NodeId, String>,
    data_dir: &Path,
) -> Result<Vec<NodeProbe>, Failure> {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
    let runtime = runtime.map_err(|error| {
        Failure::new(ErrorCode::Internal, "cannot start threads").because(error)
    })?;

    match runtime.block_on(probe_nodes(me, tls.connector.clone(), addrs)) {
        (_, Some(newer)) => Err(already_recovered(&newer, me, data_dir)),
        (probes, None) => Ok(probes),
    }
}

fn already_recovered(newer: &NewerIncarnation, identity: PeerIdentity, data_dir: &Path) -> Failure {
    let NewerIncarnation { incarnation, addr, .. } = newer;
    Failure::new(
        ErrorCode::Conflict,
        format!("the cluster was already recovered, as incarnation {incarnation}"),
    )
    .because(format!(
        "{addr} has that incarnation; {} has incarnation {}",
        identity.node, identity.incarnation
    ))
    .because("nothing was changed")
    .hint(if OfflineMeta::open(&data_dir.join("meta")).is_ok() {
        format!("vsd serve --join {addr} --data-dir {}", data_dir.display())
    } else {
        format!("vsd rejoin {addr}")
    })
}
