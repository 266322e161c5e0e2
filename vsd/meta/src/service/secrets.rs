//! Seals secrets for the metadata, and shares the keys among the nodes.
//!
//! Invariant: a majority of the voters has a key before anything is sealed with it. So whoever can
//! become leader can also get the key.

use std::time::Duration;

use futures::future::join_all;
use tokio::task::block_in_place;
use vs_core::{
    codec,
    error::{ErrorCode, Failure},
    id::NodeId,
};
use vs_wire::v1;
use vsd_base::boxed;
use vsd_core_state::meta::table::sealed::Sealed;

use super::handle::Meta;
use crate::sealing::{KeyBytes, SEALING_FILE, seal};

const EXCHANGE_TIMEOUT: Duration = Duration::from_secs(3);

impl Meta {
    #[boxed]
    pub async fn seal(&self, secret: &str) -> Result<Sealed, Failure> {
        let own = &self.inner.sealing_keys;
        let key = own.all()?.first().copied().unwrap_or_else(rand::random);
        block_in_place(|| own.add(&[key]))?;

        let metrics = self.inner.leadership.metrics();
        let voters: Vec<_> = metrics.membership_config.voter_ids().map(NodeId).collect();
        let majority = voters.len() / 2 + 1;
        if self.exchange_keys(voters).await? < majority {
            return Err(Failure::new(ErrorCode::NoQuorum, "cannot store the secret now")
                .because("too few voters have received the key that encrypts it")
                .hint("vsctl status"));
        }
        Ok(seal(&key, secret))
    }

    /// Opens a secret. If this node does not have its key, it asks the other members.
    #[boxed]
    pub async fn unseal(&self, sealed: &Sealed) -> Result<String, Failure> {
        let own = &self.inner.sealing_keys;
        if let Some(secret) = own.open(sealed)? {
            return Ok(secret);
        }

        // After a snapshot was loaded, only old nodes have the key, and they may not vote.
        let metrics = self.inner.leadership.metrics();
        let members = metrics.membership_config.nodes().map(|(id, _)| NodeId(*id));
        self.exchange_keys(members.collect()).await?;
        own.open(sealed)?.ok_or_else(|| {
            Failure::new(ErrorCode::Config, "its secret has to be entered again")
                .because(format!("no reachable node has the key in its {SEALING_FILE}"))
        })
    }

    /// Returns how many of these nodes have this node's keys now.
    async fn exchange_keys(&self, nodes: Vec<NodeId>) -> Result<usize, Failure> {
        let keys = self.inner.sealing_keys.all()?;

        let mut holders = 0;
        let answers = join_all(nodes.iter().map(|node| self.exchange_with(*node, &keys))).await;
        for theirs in answers.into_iter().flatten() {
            block_in_place(|| self.inner.sealing_keys.add(&theirs))?;
            holders += 1;
        }
        Ok(holders)
    }

    /// The keys of a node that has stored these. `None` if it has not.
    async fn exchange_with(&self, node: NodeId, keys: &[KeyBytes]) -> Option<Vec<KeyBytes>> {
        if node == self.node() {
            return Some(keys.to_vec());
        }

        let offer = v1::Kept { kept: codec::encode(&keys).into(), ..v1::Kept::default() };
        let asked =
            self.inner.peers.call(node, EXCHANGE_TIMEOUT, offer, |mut peer, offer| async move {
                peer.exchange_sealing_keys(offer).await
            });
        let answer = asked.await.inspect_err(|error| {
            tracing::debug!(%node, %error, "cannot exchange the sealing keys");
        });
        codec::decode(&answer.ok()?.kept).ok()
    }
}
