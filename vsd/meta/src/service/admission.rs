//! A member's half of joining: registers new nodes, and takes back nodes that were members.

use std::{net::IpAddr, sync::Once, time::Duration};

use uuid::Uuid;
use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
    id::NodeId,
};
use vs_wire::v1;
use vsd_base::{boxed, call::CommandOrigin, system::wall_ms};
use vsd_core_state::{
    access::caller::check_token,
    meta::{
        AccessCommand, Command,
        table::{AccountRole, AuditFacts, Grant, NodeRecord, NodeSpec, Reason, Response},
    },
};

use super::meta_node::MetaNode;
use crate::{
    raft::{
        quorum::probe_node,
        twins::{TwinProbe, running_elsewhere},
        types::MetaError,
    },
    tls::node::Transport,
};

/// How long a node that is to be replaced may take to show that it still runs.
const PROBE_TIMEOUT: Duration = Duration::from_secs(1);

pub const JOIN_HINT: &str = "on a machine of the cluster, `vsctl node add` prints a new line to paste, \
                             and `vsctl node token` a token for `--token-file FILE`";

/// Returns the error for a removed ephemeral node. The hint omits `vsd rejoin`, since the node has
/// no chunks to keep.
pub fn ephemeral_removed() -> Failure {
    Failure::new(ErrorCode::Conflict, "this ephemeral node was removed from the cluster")
        .hint("start it again with an empty node.data_dir")
}

/// Whether a cluster has refused this node because it was removed.
pub fn is_refusal_of_removed(failure: &Failure, node: NodeId) -> bool {
    failure.what == MetaError::Removed { node, member: String::new() }.to_string()
}

/// The refusal of a node that has no valid certificate or join token.
pub fn token_needed() -> Failure {
    Failure::new(ErrorCode::Unauthenticated, "this cluster requires a join token").hint(JOIN_HINT)
}

impl MetaNode {
    /// Registers a new node, or takes back one that was a member.
    #[boxed]
    pub(crate) async fn admit(
        &self,
        join: v1::JoinRequest,
        transport: Transport,
    ) -> Result<v1::JoinResponse, Failure> {
        let has_token = self.authorize(&join, transport).await?;

        let me = self.peers.me();
        let node = if join.cluster_id.is_empty() {
            let key = key_of(&join)?;
            let spec = spec_of(&join)?;
            let command = if join.ephemeral {
                Command::NodeJoinEphemeral { key, spec }
            } else {
                Command::NodeJoin { key, spec }
            };
            self.register(command).await?
        } else {
            if join.cluster_id != me.cluster.to_string() {
                return Err(Failure::new(
                    ErrorCode::Conflict,
                    "the node belongs to another cluster",
                )
                .because(format!(
                    "its directory belongs to cluster {}, this is cluster {}",
                    join.cluster_id, me.cluster
                ))
                .hint("to join this one, specify an empty directory with `--data-dir DIR`"));
            }
            if join.without_log {
                self.rejoin_without_log(&join).await?
            } else {
                self.readmit(&join).await?
            }
        };

        let state = self.state.read();
        let nodes = state.view().all_nodes().map_err(MetaError::from)?;
        let member = |record: NodeRecord| v1::Member {
            id: record.id.0,
            addr: record.spec.addr,
            ..v1::Member::default()
        };
        Ok(v1::JoinResponse {
            cluster_id: me.cluster.to_string(),
            incarnation: me.incarnation,
            node: node.0,
            members: nodes.into_iter().map(member).collect(),
            tls: if has_token { self.tls.export() } else { String::new() },
        })
    }

    /// Whether this node's state says that `node` was removed. False if the state cannot be read.
    pub(crate) fn is_removed(&self, node: NodeId) -> bool {
        // Requests of other nodes ask this all the time, so the error is logged only once.
        static LOGGED: Once = Once::new();

        let removed = self.state.read().view().is_node_removed(node);
        match removed {
            Ok(removed) => removed,
            Err(error) => {
                LOGGED.call_once(|| {
                    tracing::error!(%node, %error, "cannot check whether a node was removed");
                });
                false
            }
        }
    }

    /// The address that this node's state has for a node.
    pub(crate) fn recorded_addr(&self, node: NodeId) -> Option<String> {
        Some(self.state.read().view().node(node).ok()??.spec.addr)
    }

    pub(crate) fn twin_probe(&self) -> TwinProbe {
        let (source_ip, connector) = self.peers.transport();
        TwinProbe { me: self.peers.me(), connector, source_ip }
    }

    /// A member needs its certificate, any other node a token. Returns whether a token was used.
    async fn authorize(
        &self,
        join: &v1::JoinRequest,
        transport: Transport,
    ) -> Result<bool, Failure> {
        let is_new = join.cluster_id.is_empty();
        if transport == Transport::Plain {
            // Once the cluster has begun to switch to TLS, a node without a log could not follow.
            let has_log = !is_new && !join.without_log;
            let may_join = self.tls.is_open() && (self.tls.authority().is_none() || has_log);
            return if may_join { Ok(false) } else { Err(token_needed()) };
        }

        self.read_barrier.wait().await?;
        let node = NodeId(join.node);
        let known = self.state.read().view().node(node).map_err(MetaError::from)?;
        if !is_new
            && transport == Transport::Tls(Some(node))
            && known.is_some_and(|known| !known.removed)
        {
            return Ok(false);
        }

        if join.secret.is_empty() {
            return Err(if self.is_removed(node) {
                token_needed().because(format!("{node} was removed"))
            } else {
                token_needed()
            });
        }

        let hash = Hash::of(&join.secret);
        let token = self.state.read().view().token(hash).map_err(MetaError::from)?;
        let token =
            check_token(token, "token", wall_ms()).map_err(|failure| failure.hint(JOIN_HINT))?;
        if !matches!(token.grant, Grant::Join { .. }) {
            return Err(token_needed().because("this is an account token, not a join token"));
        }

        let maker = token
            .account
            .map(|id| self.state.read().view().account(id))
            .transpose()
            .map_err(MetaError::from)?;
        if maker.flatten().is_some_and(|maker| maker.role != AccountRole::Admin) {
            return Err(token_needed().because("the creator of this token is no longer an admin"));
        }

        let command = AccessCommand::TokenUse { hash, key: key_of(join)? };
        self.proposals.propose(CommandOrigin::Node, command.into()).await?.into_result()?;
        Ok(true)
    }

    /// Records a join in the audit log, unless a member only reports its address or the attempt
    /// will be repeated.
    pub(crate) fn audit_join(
        &self,
        join: &v1::JoinRequest,
        from: IpAddr,
        answer: &Result<v1::JoinResponse, Failure>,
    ) {
        let (who, outcome) = match answer {
            Ok(answer) if !answer.tls.is_empty() || answer.node != join.node => {
                (NodeId(answer.node).to_string(), "ok")
            }
            Err(failure) if !failure.code.is_retryable() => (String::new(), failure.code.name()),
            _ => return,
        };
        let token =
            if join.secret.is_empty() { String::new() } else { Hash::of(&join.secret).short() };

        self.audit.record(AuditFacts {
            who,
            token,
            from: from.to_string(),
            action: "Peer/Join".to_owned(),
            subject: join.addr.clone(),
            outcome: outcome.to_owned(),
            is_refusal: answer.is_err(),
            targets: Some(Default::default()),
        });
    }

    async fn register(&self, command: Command) -> Result<NodeId, Failure> {
        match self.proposals.propose(CommandOrigin::Node, command).await?.into_result()? {
            Response::Node { node, .. } => Ok(node),
            other => {
                Err(Failure::new(ErrorCode::Internal, format!("unexpected response: {other:?}")))
            }
        }
    }

    /// The id of a former member that comes without its log.
    async fn rejoin_without_log(&self, join: &v1::JoinRequest) -> Result<NodeId, Failure> {
        if join.incarnation != self.peers.me().incarnation {
            match self.readmit(join).await {
                // it was removed, or has voted in this incarnation
                Err(refused) if refused.code == ErrorCode::Conflict => {}
                kept_id => return kept_id,
            }
        }

        let previous = NodeId(join.node);
        if previous == self.node || probe_node(&self.peers, previous, PROBE_TIMEOUT).await.answered
        {
            return Err(running_elsewhere(
                previous,
                &self.peers.addr(previous).unwrap_or_default(),
            ));
        }

        self.read_barrier.wait().await?;
        self.register(Command::NodeRejoin { key: key_of(join)?, spec: spec_of(join)?, previous })
            .await
    }

    /// Takes a node back under its old id, and records its address; [`crate::raft::offline`] says
    /// why one of an earlier incarnation may.
    async fn readmit(&self, join: &v1::JoinRequest) -> Result<NodeId, Failure> {
        let me = self.peers.me();
        let node = NodeId(join.node);
        if join.incarnation > me.incarnation {
            self.peers.note_incarnation(join.incarnation, &join.addr);
            return Ok(node);
        }

        self.read_barrier.wait().await?;
        let known = self.state.read().view().node(node).map_err(MetaError::from)?;
        let is_older = join.incarnation < me.incarnation;
        let membership = self.leadership.metrics().membership_config;
        if let Some(removed) = known.as_ref().filter(|known| known.removed) {
            if removed.is_ephemeral {
                return Err(ephemeral_removed());
            }
            let member = self.peers.addr(self.node).unwrap_or_default();
            return Err(Failure {
                code: ErrorCode::Conflict,
                ..MetaError::Removed { node, member }.into()
            });
        }

        let readmitted = match known {
            // a node that never left only reports its address
            Some(known) if !is_older && known.spec.addr == join.addr => return Ok(node),
            Some(_)
                if is_older && membership.membership().voter_ids().any(|voter| voter == node.0) =>
            {
                Err(Reason::NodeInIncarnation { node, incarnation: me.incarnation }.into())
            }
            known => {
                let key = key_of(join)?;

                // The log itself refuses a node of an older incarnation that has rejoined with another key.
                if let Some(known) = known.filter(|it| !is_older || it.readmit_key == Some(key)) {
                    self.twin_probe().check_move(node, &known.spec.addr, &join.addr).await?;
                }
                let key = is_older.then_some(key);
                let readmit = Command::NodeReadmit { node, addr: join.addr.clone(), key };
                self.proposals.propose(CommandOrigin::Node, readmit).await?.into_result()
            }
        };
        let refused = match readmitted {
            Ok(_) => {
                self.peers.set_addr(node, &join.addr);
                return Ok(node);
            }
            Err(refused) => refused,
        };

        let why = match refused.code {
            ErrorCode::NotFound => {
                "it joined after the point that the cluster was recovered to; its chunks are \
                 kept but not used"
            }
            _ => "its directory was not changed",
        };
        let hint =
            "keep that directory, and join as a new node with an empty directory: `--data-dir DIR`";
        Err(Failure::from(refused).because(why).hint(hint))
    }
}

fn key_of(join: &v1::JoinRequest) -> Result<Uuid, Failure> {
    join.key.parse().map_err(|_| Failure::new(ErrorCode::Invalid, "the node's key is not a UUID"))
}

fn spec_of(join: &v1::JoinRequest) -> Result<NodeSpec, Failure> {
    let roles: Result<_, ()> = join.roles.iter().map(|role| role.parse()).collect();
    let roles = roles.map_err(|()| {
        Failure::new(ErrorCode::Invalid, "one of the roles is not supported by this release")
    })?;
    Ok(NodeSpec {
        addr: join.addr.clone(),
        zone: join.zone.clone(),
        roles,
        version: join.version.clone(),
    })
}
