//! Takes this node through the stages of TLS.

use std::{sync::Arc, time::Duration};

use uuid::Uuid;
use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
    id::{AccountId, NodeId},
    token::{Secret, Token},
};
use vs_wire::v1;
use vsd_base::{boxed, config::Config, poll::BEAT};
use vsd_cluster::join::request::source_ip;
use vsd_core_state::meta::{
    AccessCommand,
    table::{Grant, SecurityRecord, TlsStage, TokenRecord},
};
use vsd_meta::{Meta, raft::peers::call_addr, service::admission::JOIN_HINT, tls::node::TLS_FILE};

use crate::first_login;

const RETRY_PAUSE: Duration = Duration::from_secs(1);
const FETCH_TIMEOUT: Duration = Duration::from_secs(5);

async fn propose(meta: &Meta, command: AccessCommand) -> Result<(), Failure> {
    meta.change_as_node(command).await.map(drop)
}

fn security(meta: &Meta) -> Result<Option<SecurityRecord>, Failure> {
    meta.local().view().security().map_err(Failure::from)
}

/// Starts the cluster's switch to the TLS stage `goal`. `admin_token` is stored first, so that
/// nobody is locked out.
pub(crate) async fn secure(
    meta: &Meta,
    admin_token: Option<Hash>,
    goal: TlsStage,
) -> Result<(), Failure> {
    // The read brings this node's state up to date.
    meta.read().await?;

    if let Some(hash) = admin_token {
        let account = AccountId::from_random(rand::random());
        propose(meta, AccessCommand::AdminToken { account, hash }).await?;
    }

    let known = security(meta)?;
    let nodes = meta.cluster_state().nodes;
    let authority = match &known {
        Some(known) if !is_key_lost(known, &nodes) => known.authority,
        _ => meta.tls().ensure_authority(meta.node())?,
    };

    let replaces = known.map(|known| known.authority);
    propose(meta, AccessCommand::Secure { authority, replaces, goal }).await
}

/// The node that made the authority may have died before another one had its key.
fn is_key_lost(known: &SecurityRecord, nodes: &[v1::NodeInfo]) -> bool {
    let gives_key =
        |node: &v1::NodeInfo| node.status().is_up() && known.reached.contains_key(&NodeId(node.id));
    known.stage == TlsStage::Accepting && !nodes.iter().any(gives_key)
}

/// Runs when the node starts. Refuses to go on without the TLS that the node needs, and replaces a
/// certificate authority that is lost.
#[boxed]
pub async fn prepare(config: &Config, meta: &Meta) -> Result<(), Failure> {
    let tls = meta.tls();
    let node = meta.node();
    let is_only_voter = meta.is_only_voter();
    let nodes = meta.local().view().all_nodes()?;
    let is_alone = is_only_voter && nodes.iter().all(|other| other.id == node || other.removed);

    match security(meta)? {
        Some(known)
            if known.stage > TlsStage::Accepting
                && tls.authority() != Some(known.authority)
                && is_only_voter =>
        {
            let authority = tls.ensure_authority(node)?;
            propose(
                meta,
                AccessCommand::Secure {
                    authority,
                    replaces: Some(known.authority),
                    goal: known.goal,
                },
            )
            .await?;
            tracing::warn!(
                %authority,
                "created a new certificate authority: clients must run `vsctl context accept`, and \
                 nodes need a join token"
            );
        }
        Some(known) if known.stage > TlsStage::Accepting && tls.authority().is_none() => {
            let failure = Failure::new(
                ErrorCode::DataDir,
                format!("the cluster uses TLS, but this node has no {TLS_FILE}"),
            );
            return Err(failure
                .because("a node receives it when started with `--join HOST:PORT`")
                .hint(JOIN_HINT));
        }
        _ if config.node.needs_tls() && !is_alone && tls.stage() < Some(TlsStage::Dialing) => {
            return Err(Failure::new(
                ErrorCode::Config,
                format!(
                    "refusing to listen on {}: the cluster does not use TLS yet",
                    config.node.listen
                ),
            )
            .hint("start with `--insecure`, then run `vsctl cluster secure`"));
        }
        _ => {}
    }
    Ok(())
}

/// Turns on TLS and accounts for a library of one node that listens on a network. Runs after the
/// node has announced its version, and before it serves.
#[boxed]
pub async fn secure_if_exposed(config: &Config, meta: &Meta) -> Result<(), Failure> {
    if config.node.needs_tls() && security(meta)?.is_none() && meta.is_only_voter() {
        first_start(config, meta).await?;
    }
    while meta.is_only_voter() && follow_stage(meta).await? {}
    Ok(())
}

async fn first_start(config: &Config, meta: &Meta) -> Result<(), Failure> {
    let cluster = meta.cluster_id();
    let authority = meta.tls().ensure_authority(meta.node())?;
    let token = Token { cluster, authority, secret: Secret(rand::random()) };

    first_login::show_token(config, &token)?;
    secure(meta, Some(token.secret.hash()), TlsStage::Required).await?;
    first_login::invite_owner(config, meta, &token).await
}

/// Keeps this node at the cluster's TLS stage, and renews its certificate.
#[boxed]
pub async fn keep_following(config: Arc<Config>, meta: Meta) {
    let secret = Secret(rand::random());
    loop {
        let step = async {
            meta.tls().renew(meta.node())?;
            fetch_key(&config, &meta, secret).await?;
            follow_stage(&meta).await
        };
        if let Err(failure) = step.await {
            tracing::warn!(%failure, "cannot switch this node to TLS; will retry");
            tokio::time::sleep(RETRY_PAUSE).await;
        }
        meta.poller().next_poll(BEAT).await;
    }
}

/// Raises this node to the cluster's TLS stage, and reports that to the cluster. Returns whether a
/// report was due.
async fn follow_stage(meta: &Meta) -> Result<bool, Failure> {
    let Some(known) =
        security(meta)?.filter(|known| meta.tls().authority() == Some(known.authority))
    else {
        return Ok(false);
    };
    let node = meta.node();
    let SecurityRecord { authority, stage, .. } = known.clone();
    meta.tls().raise_stage(stage)?;

    // The report is repeated if no node is behind and the stage has not advanced, since the last
    // node that was behind may have been removed.
    let is_unreported = known.reached.get(&node) < Some(&stage);
    let is_due = is_unreported
        || (stage < known.goal && meta.local().view().nodes_behind(&known)?.is_empty());
    if is_due {
        propose(meta, AccessCommand::StageReached { node, authority, stage }).await?;
    }
    Ok(is_due)
}

/// A member makes itself a join token, and gets the key with it over TLS. So only hashes cross the
/// plain network.
async fn fetch_key(config: &Config, meta: &Meta, secret: Secret) -> Result<(), Failure> {
    let tls = meta.tls();
    let hash = secret.hash();
    let needs_key = |known: &SecurityRecord| {
        tls.authority() != Some(known.authority) && tls.stage() <= Some(TlsStage::Accepting)
    };
    let Some(known) = security(meta)?.filter(|known| needs_key(known) && !known.reached.is_empty())
    else {
        return Ok(());
    };

    let grant = Grant::Join { is_reusable: false, used_by: None };
    let token = TokenRecord::new(hash, grant, None, &format!("{} moves to TLS", meta.node()));
    propose(meta, AccessCommand::TokenAdd(token)).await?;

    let request = v1::JoinRequest {
        key: Uuid::from_u64_pair(0, meta.node().0).to_string(),
        addr: config.node.advertised_addr(),
        cluster_id: meta.cluster_id().to_string(),
        node: meta.node().0,
        incarnation: meta.incarnation(),
        secret: secret.0.to_vec(),
        ..Default::default()
    };

    let connector = tls.connector_trusting(known.authority);
    let mut failure = Failure::new(
        ErrorCode::Unreachable,
        "no node with the certificate authority's key is reachable",
    );
    for addr in known.reached.keys().filter_map(|holder| meta.addr_of(*holder)) {
        let asked = call_addr(
            &addr,
            source_ip(config),
            &connector,
            FETCH_TIMEOUT,
            request.clone(),
            |mut to, request| async move { to.join(request).await },
        );
        match asked.await {
            Ok(answer) => return tls.import(&answer.tls, meta.node()),
            Err(why) => failure = failure.because(why),
        }
    }
    Err(failure)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_draining_node_still_has_the_key() {
        let reached = [(NodeId(1), TlsStage::Accepting)].into();
        let known = SecurityRecord {
            authority: Hash([1; 32]),
            stage: TlsStage::Accepting,
            goal: TlsStage::Required,
            reached,
        };
        let is_lost_if = |state: &str| {
            is_key_lost(
                &known,
                &[v1::NodeInfo { id: 1, state: state.to_owned(), ..Default::default() }],
            )
        };

        assert_eq!(["up", "draining", "down"].map(is_lost_if), [false, false, true]);
    }
}
