//! A new node's half of joining: it asks the cluster's nodes until one admits it.
//!
//! Invariants:
//! - A request with the same key is for the same node, so a lost response creates no second one.
//! - A directory of one cluster never joins another, and a node whose directory was emptied joins
//!   as a new one.
//! - A node that has lost its log never keeps its id within an incarnation: it has forgotten its
//!   votes.
//! - A node joins a later incarnation of its cluster only if `--join` names a member, and keeps its
//!   chunks.

use std::{net::IpAddr, time::Duration};

use vs_client::cli::read_token;
use vs_core::{
    error::{ErrorCode, Failure},
    id::{ClusterId, NodeId},
    token::Token,
};
use vs_wire::v1;
use vsd_base::{boxed, config::Config};
use vsd_core_state::meta::table::NodeSpec;
use vsd_meta::{
    raft::{
        offline::read_incarnation,
        peers::{PeerError, PeerIdentity, call_addr},
        twins::TwinProbe,
    },
    service::admission::{JOIN_HINT, token_needed},
    tls::node::NodeTls,
};

use super::{
    data_dir::{DataDir, NodeIdentity, NodeStage},
    marker::MarkerFile,
    recovery_method::RecoveryMethod,
};

/// How long a member may take to answer, and the wait before the next round.
const JOIN_TIMEOUT: Duration = Duration::from_secs(5);
const RETRY_DELAY: Duration = Duration::from_secs(1);
/// After how many rounds it is logged again that no member has admitted the node.
const WARN_EVERY_ROUNDS: u32 = 10;

/// Addresses of the other nodes.
pub type Seeds = Vec<(NodeId, String)>;

/// The local address of connections to other nodes, if `node.listen` names one.
pub fn source_ip(config: &Config) -> Option<IpAddr> {
    Some(config.node.listen.ip()).filter(|ip| !ip.is_unspecified())
}

/// Refuses a copy of a data directory while the node runs from another. Call it before the node listens.
#[boxed]
pub async fn check_not_running(config: &Config, data: &DataDir) -> Result<(), Failure> {
    let NodeIdentity { cluster, incarnation, node, stage, .. } = data.identity;
    if stage != NodeStage::Member {
        return Ok(());
    }

    let probe = TwinProbe {
        me: PeerIdentity { cluster, incarnation, node },
        connector: NodeTls::load(config, node)?.connector.clone(),
        source_ip: source_ip(config),
    };
    probe.check_before_start(&data.meta()).await
}

/// Asks `members` to admit a new node. For a node that was a member, checks that they belong to its
/// cluster.
///
/// # Errors
/// When the cluster refuses the node for good.
#[boxed]
pub async fn join_cluster(
    data: &mut DataDir,
    config: &Config,
    members: &[String],
) -> Result<Seeds, Failure> {
    let own_addr = config.node.advertised_addr();
    let members = &other_nodes(config, members);
    match data.identity.stage {
        NodeStage::Joining if members.is_empty() => {
            return Err(not_joined());
        }
        NodeStage::Joining => {}
        NodeStage::Bootstrapping | NodeStage::Admitted | NodeStage::Member => {
            return return_as_member(data, config, members).await;
        }
    }

    let (answer, seeds) = ask_until_admitted(data, config, members, false).await?;
    let cluster: ClusterId = answer.cluster_id.parse().map_err(|_| {
        Failure::new(ErrorCode::Internal, "invalid cluster id").because(&answer.cluster_id)
    })?;
    let node = NodeId(answer.node);
    data.set_admitted(cluster, answer.incarnation, node)?;
    tracing::info!(%node, %cluster, "admitted");

    for (before, _) in seeds.iter().filter(|(other, addr)| *other != node && *addr == own_addr) {
        tracing::warn!(
            "{before} had this address before; this is a new node, {node}, without its chunks. If \
             {before} is permanently lost, remove it with `vsctl node rm {before} --lost`"
        );
    }
    Ok(seeds)
}

/// Asks `members` to take back a former member without its log. It keeps its chunks, and gets a new
/// id unless the cluster is in a later incarnation.
#[boxed]
pub async fn rejoin_cluster(
    data: &mut DataDir,
    config: &Config,
    members: &[String],
) -> Result<Seeds, Failure> {
    let previous = data.identity.node;
    let members = other_nodes(config, members);
    if members.is_empty() {
        return Err(Failure::new(
            ErrorCode::DataDir,
            format!("{previous} needs metadata from another node, but no other node is known"),
        )
        .because(format!(
            "its own metadata should be in {}; its chunks are untouched",
            data.meta().display()
        ))
        .hint(match RecoveryMethod::of(config) {
            RecoveryMethod::Rejoin => "specify a node of its cluster: `vsd rejoin HOST:PORT`",
            recovery_method => recovery_method.hint(),
        }));
    }

    let (answer, seeds) = ask_until_admitted(data, config, &members, true).await?;
    let node = NodeId(answer.node);
    if node != previous {
        data.set_rejoined(answer.incarnation, node)?;
        tracing::warn!("{previous} has rejoined as {node}, with its chunks");
    } else if answer.incarnation > data.identity.incarnation {
        data.reset_for_incarnation(answer.incarnation)?;
    } else {
        return Err(Failure::new(
            ErrorCode::Internal,
            "the cluster has not given this node a new id",
        ));
    }
    Ok(seeds)
}

/// Returns the nodes to ask for [`rejoin_cluster`]: the named ones, and those in the marker.
///
/// # Errors
/// When none is named and this node was the only voter. The others could never admit it.
pub fn members_for_rejoin(
    config: &Config,
    named: &[String],
    marker: Option<&MarkerFile>,
) -> Result<Vec<String>, Failure> {
    if other_nodes(config, named).is_empty()
        && RecoveryMethod::of(config) == RecoveryMethod::FromDisks
    {
        let what =
            "this node was the only voter, so its metadata cannot be restored from another node";
        return Err(Failure::new(ErrorCode::DataDir, what)
            .because(format!(
                "the metadata should be in {}; the chunks are untouched",
                config.node.data_dir.join("meta").display()
            ))
            .hint(RecoveryMethod::FromDisks.hint()));
    }
    Ok([named, &marker.map(MarkerFile::members).unwrap_or_default()].concat())
}

/// `members` without this node: all machines may have the same list, with their own address in it.
fn other_nodes(config: &Config, members: &[String]) -> Vec<String> {
    members.iter().filter(|member| **member != config.node.advertised_addr()).cloned().collect()
}

/// The failure for a node that no cluster has admitted.
pub fn not_joined() -> Failure {
    Failure::new(ErrorCode::DataDir, "this node has not joined a cluster yet").hint(
        "on a machine of the cluster, `vsctl node add` prints the line with `--join` to run here",
    )
}

async fn ask_until_admitted(
    data: &mut DataDir,
    config: &Config,
    members: &[String],
    without_log: bool,
) -> Result<(v1::JoinResponse, Seeds), Failure> {
    let token = join_token(data, config, false)?;
    for round in 0.. {
        if let Some(admitted) =
            send_join_requests(data, config, members, token, without_log).await?
        {
            return Ok(admitted);
        }
        if round % WARN_EVERY_ROUNDS == 0 {
            tracing::warn!(
                members = members.join(","),
                "not admitted to the cluster yet; retrying"
            );
            if without_log && round > 0 {
                tracing::warn!(
                    "if the others have no quorum without this node, see `vsd recover --help` on \
                     one of them"
                );
            }
        }
        tokio::time::sleep(RETRY_DELAY).await;
    }
    unreachable!("the loop has no end")
}

/// Lets a node that was a member learn the others' addresses, and join a later incarnation of its
/// cluster. Nobody needs to answer.
async fn return_as_member(
    data: &mut DataDir,
    config: &Config,
    members: &[String],
) -> Result<Seeds, Failure> {
    if members.is_empty() {
        return Ok(Seeds::new());
    }
    if let Some(incarnation) = read_incarnation(&data.meta()) {
        data.set_incarnation(incarnation)?;
    }

    let token = join_token(data, config, true)?;
    let Some((answer, seeds)) = send_join_requests(data, config, members, token, false).await?
    else {
        return Ok(Seeds::new());
    };
    if answer.incarnation > data.identity.incarnation {
        data.reset_for_incarnation(answer.incarnation)?;
    }
    Ok(seeds)
}

/// Reads the join token, if one is configured. A returning member must start even if the token that it
/// joined with is gone.
fn join_token(
    data: &DataDir,
    config: &Config,
    is_returning: bool,
) -> Result<Option<Token>, Failure> {
    let tls = NodeTls::load(config, data.identity.node)?;
    let file = Some(&*config.node.token_file).filter(|file| !file.as_os_str().is_empty());
    let token = match file.map(read_token) {
        None => None,
        Some(Ok(token)) => Some(token),
        Some(Err(_)) if is_returning && tls.authority().is_some() => None,
        Some(Err(failure)) => return Err(failure),
    };
    if config.node.needs_tls() && token.is_none() && tls.authority().is_none() {
        return Err(Failure { code: ErrorCode::Config, ..token_needed() }
            .because("if the cluster does not use TLS, add `--insecure` instead"));
    }
    Ok(token)
}

/// Asks each member once. Returns the first admission, or `None` if no member can answer now.
async fn send_join_requests(
    data: &mut DataDir,
    config: &Config,
    members: &[String],
    token: Option<Token>,
    without_log: bool,
) -> Result<Option<(v1::JoinResponse, Seeds)>, Failure> {
    // stored before the request, so that a retry has the same key
    data.ensure_join_key()?;

    let identity = &data.identity;
    let is_new = identity.stage == NodeStage::Joining;
    let tls = NodeTls::load(config, identity.node)?;

    let is_returning = !is_new && !without_log;

    let request = v1::JoinRequest {
        secret: token.map(|token| token.secret.0.to_vec()).unwrap_or_default(),
        key: identity.join_key.map(|key| key.to_string()).unwrap_or_default(),
        addr: config.node.advertised_addr(),
        zone: config.node.zone.clone(),
        roles: vsd_base::config::node_spec(config)
            .roles
            .iter()
            .map(|role| role.as_str().to_owned())
            .collect(),
        version: NodeSpec::own_version(),
        ephemeral: config.node.ephemeral,
        without_log,
        cluster_id: if is_new { String::new() } else { identity.cluster.to_string() },
        node: identity.node.0,
        incarnation: identity.incarnation,
    };

    // The authority of a token counts before the one that this node may have already.
    let connector = match token {
        Some(token) => tls.connector_trusting(token.authority),
        None => tls.connector.clone(),
    };

    for member in members {
        let asked = call_addr(
            member,
            source_ip(config),
            &connector,
            JOIN_TIMEOUT,
            request.clone(),
            |mut to, request| async move { to.join(request).await },
        );
        match asked.await {
            Ok(answer) if answer.incarnation < identity.incarnation => {
                tracing::warn!(
                    member,
                    "that node has data from before the cluster was recovered; restart it with \
                     `--join` first"
                );
            }
            Ok(answer) => {
                if !answer.tls.is_empty() {
                    tls.import(&answer.tls, NodeId(answer.node))?;
                }
                let seeds = answer
                    .members
                    .iter()
                    .map(|member| (NodeId(member.id), member.addr.clone()))
                    .collect();
                return Ok(Some((answer, seeds)));
            }
            Err(PeerError::Refused(failure))
                if failure.code == ErrorCode::Untrusted && is_returning =>
            {
                tracing::warn!(member, %failure, "the member is not trusted; {JOIN_HINT}")
            }
            Err(PeerError::Refused(failure)) if failure.code == ErrorCode::Untrusted => {
                return Err(failure.hint(JOIN_HINT));
            }
            Err(PeerError::Refused(failure)) if !failure.code.is_retryable() => {
                return Err(failure);
            }
            Err(why) => tracing::debug!(member, %why, "the member did not admit this node"),
        }
    }
    Ok(None)
}
