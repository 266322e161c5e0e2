//! Takes this node through the stages of TLS.

use std::{io::IsTerminal, sync::Arc, time::Duration};

use uuid::Uuid;
use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
    id::{AccountId, NodeId},
    text::shell_quote_path,
    token::{Secret, Token},
};
use vs_wire::v1;
use vsd_core::meta::{
    AccessCommand,
    apply::{held_upgrade_step, next_upgrade_step},
    table::{Grant, SecurityRecord, TlsStage, TokenRecord},
};

use crate::{
    config::Config,
    join::request::source_ip,
    meta::{CommandOrigin, admission::JOIN_HINT, handle::Meta},
    raft::peers::call_addr,
    rpc::internal_error,
    storage::identity::write_secret,
    tls::node::TLS_FILE,
};

pub(crate) const ADMIN_TOKEN_FILE: &str = "admin.token";
const POLL_INTERVAL: Duration = Duration::from_millis(200);
const FETCH_TIMEOUT: Duration = Duration::from_secs(5);

async fn propose(meta: &Meta, command: AccessCommand) -> Result<(), Failure> {
    meta.change(CommandOrigin::Node, command, false).await.map(drop)
}

fn security(meta: &Meta) -> Result<Option<SecurityRecord>, Failure> {
    meta.local().view().security().map_err(internal_error)
}

/// Sets the cluster on its way. `admin_token` comes first, so that nobody is locked out.
pub(super) async fn secure(
    meta: &Meta,
    admin_token: Option<Hash>,
    goal: TlsStage,
) -> Result<(), Failure> {
    let upgrade = next_upgrade_step(meta.read().await?.tables()).map_err(internal_error)?;
    if let Some(step) = upgrade {
        meta.change(CommandOrigin::Node, step, false).await?;
    }
    if let Some(hash) = admin_token {
        propose(
            meta,
            AccessCommand::AdminToken { account: AccountId::from_random(rand::random()), hash },
        )
        .await?;
    }
    let (known, nodes) = (security(meta)?, meta.cluster_state().nodes);
    // the node that made it may have died before another had the key
    let is_lost = |known: &SecurityRecord| {
        known.stage == TlsStage::Accepting
            && !nodes
                .iter()
                .any(|node| node.state == "up" && known.reached.contains_key(&NodeId(node.id)))
    };
    let authority = match &known {
        Some(known) if !is_lost(known) => known.authority,
        _ => meta.tls().ensure_authority(meta.node())?,
    };
    propose(
        meta,
        AccessCommand::Secure { authority, replaces: known.map(|known| known.authority), goal },
    )
    .await
}

/// At the start. Refuses to go on without the TLS that it needs, and replaces an authority that is lost.
pub(crate) async fn prepare(config: &Config, meta: &Meta) -> Result<(), Failure> {
    let (tls, node) = (meta.tls(), meta.node());
    let is_only_voter = is_only_voter(meta);
    let nodes = meta.local().view().all_nodes().map_err(internal_error)?;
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
            tracing::warn!(%authority, "made a new certificate authority: clients need `vsctl context accept`, nodes a join token");
        }
        Some(known) if known.stage > TlsStage::Accepting && tls.authority().is_none() => {
            let failure = Failure::new(
                ErrorCode::DataDir,
                format!("the cluster has TLS, and this node has no {TLS_FILE}"),
            );
            return Err(failure.because("it gets one with `--join HOST:PORT`").hint(JOIN_HINT));
        }
        _ if config.node.needs_tls() && !is_alone && tls.stage() < Some(TlsStage::Dialing) => {
            return Err(Failure::new(
                ErrorCode::Config,
                format!("refusing to listen on {}: the cluster has no TLS yet", config.node.listen),
            )
            .hint("start with `--insecure`, then run `vsctl cluster secure`"));
        }
        _ => {}
    }
    Ok(())
}

/// Before a node serves, once it has announced its version. Secures a library of one node that is opened to a network.
pub(crate) async fn secure_if_exposed(config: &Config, meta: &Meta) -> Result<(), Failure> {
    if config.node.needs_tls() && security(meta)?.is_none() && is_only_voter(meta) {
        first_start(config, meta).await?;
    }
    while is_only_voter(meta) && follow_stage(meta).await? {}
    Ok(())
}

fn is_only_voter(meta: &Meta) -> bool {
    meta.inner.leadership.metrics().membership_config.voter_ids().eq([meta.node().0])
}

async fn first_start(config: &Config, meta: &Meta) -> Result<(), Failure> {
    let held = held_upgrade_step(meta.read().await?.tables()).map_err(internal_error)?;
    if let Some(step) = held {
        if !config.metadata.upgrade_delay.0.is_zero() {
            return Err(Failure::new(
                ErrorCode::Config,
                "with TLS this library cannot go back to the release before",
            )
            .hint("to go on: `vsd serve --set metadata.upgrade_delay=0s`"));
        }
        meta.change(CommandOrigin::Node, step, false).await?;
    }
    let (cluster, authority) =
        (meta.inner.peers.me().cluster, meta.tls().ensure_authority(meta.node())?);
    let token = Token { cluster, authority, secret: Secret(rand::random()) };
    let (root, login) =
        (&config.node.data_dir, format!("vsctl login {}", config.node.advertised_addr()));
    if std::io::stderr().is_terminal() {
        eprintln!(
            "\nThis library is encrypted. Its admin token is shown once:\n\n  {}\n\nPaste it into: {login}\n",
            token.reveal()
        );
    } else {
        let written = write_secret(root, ADMIN_TOKEN_FILE, &(token.reveal() + "\n"));
        written.map_err(|error| {
            Failure::new(ErrorCode::DataDir, "cannot write the admin token").because(error)
        })?;
        tracing::warn!(
            "this library is encrypted; log in with: {login} --token-file {}",
            shell_quote_path(&root.join(ADMIN_TOKEN_FILE))
        );
    }
    secure(meta, Some(token.secret.hash()), TlsStage::Required).await
}

/// Follows the cluster, and renews this node's certificate.
pub(crate) async fn keep_following(config: Arc<Config>, meta: Meta) {
    let secret = Secret(rand::random());
    loop {
        let step = async {
            meta.tls().renew(meta.node())?;
            fetch_key(&config, &meta, secret).await?;
            follow_stage(&meta).await
        };
        if let Err(failure) = step.await {
            tracing::warn!(%failure, "cannot follow the cluster to TLS; will retry");
            tokio::time::sleep(5 * POLL_INTERVAL).await;
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}

/// Returns whether there was something to report.
async fn follow_stage(meta: &Meta) -> Result<bool, Failure> {
    let Some(known) =
        security(meta)?.filter(|known| meta.tls().authority() == Some(known.authority))
    else {
        return Ok(false);
    };
    let (node, SecurityRecord { authority, stage, .. }) = (meta.node(), known.clone());
    meta.tls().raise_stage(stage)?;
    // the last node that was behind may have been removed
    let is_due = known.reached.get(&node) < Some(&stage)
        || stage < known.goal
            && meta.local().view().nodes_behind(&known).map_err(internal_error)?.is_empty();
    if is_due {
        propose(meta, AccessCommand::StageReached { node, authority, stage }).await?;
    }
    Ok(is_due)
}

/// A member makes itself a join token, and gets the key with it over TLS. So only hashes cross the plain network.
async fn fetch_key(config: &Config, meta: &Meta, secret: Secret) -> Result<(), Failure> {
    let (tls, me, hash) = (meta.tls(), meta.inner.peers.me(), secret.hash());
    let lacks_key = |known: &SecurityRecord| {
        tls.authority() != Some(known.authority) && tls.stage() <= Some(TlsStage::Accepting)
    };
    let Some(known) = security(meta)?.filter(|known| lacks_key(known) && !known.reached.is_empty())
    else {
        return Ok(());
    };
    let grant = Grant::Join { is_reusable: false, used_by: None };
    propose(
        meta,
        AccessCommand::TokenAdd(TokenRecord::new(
            hash,
            grant,
            None,
            &format!("{} moves to TLS", me.node),
        )),
    )
    .await?;
    let request = v1::JoinRequest {
        key: Uuid::from_u64_pair(0, me.node.0).to_string(),
        addr: config.node.advertised_addr(),
        cluster_id: me.cluster.to_string(),
        node: me.node.0,
        incarnation: me.incarnation,
        secret: secret.0.to_vec(),
        ..Default::default()
    };
    let mut failure =
        Failure::new(ErrorCode::Unreachable, "no node that has the authority's key answers");
    for addr in known.reached.keys().filter_map(|holder| meta.inner.peers.addr(*holder)) {
        let credentials = Some(tls.credentials(known.authority));
        let asked = call_addr(
            &addr,
            source_ip(config),
            credentials,
            FETCH_TIMEOUT,
            request.clone(),
            |mut to, request| async move { to.join(request).await },
        );
        match asked.await {
            Ok(answer) => return tls.import(&answer.tls, me.node),
            Err(why) => failure = failure.because(why),
        }
    }
    Err(failure)
}
