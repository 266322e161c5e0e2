//! Chain replication: the writer sends a chunk to one node, which passes it on to the next.
//!
//! A writer that sent each replica itself would need its link twice for each byte of an upload. In a
//! chain no node sends a chunk more than once. [`GroupWrite`](super::write::GroupWrite) decides when
//! to use one, and sends a PUT of its own to each node that the chain does not answer for.
//!
//! Invariants (DUR-1):
//! - A response names its node, and only that node makes it, after its own sync.
//! - No node's response waits for another's, so one slow disk does not delay the quorum.

use futures::{FutureExt, StreamExt, future::ready, stream};
use vs_core::{id::NodeId, limit::SLOT_NODES_MAX};

use super::io::{ChainAnswers, PutError};

/// Whether `own` may pass a chunk on to these nodes. A chain has no loop, and is no longer than a group is wide.
#[must_use]
pub fn is_valid_chain(own: NodeId, next: &[NodeId]) -> bool {
    let is_repeated = |(at, node): (usize, &NodeId)| *node == own || next[..at].contains(node);
    next.len() < SLOT_NODES_MAX && !next.iter().enumerate().any(is_repeated)
}

/// What a node in a chain answers: the result of its own write, and the responses of the `next` nodes.
pub fn relay_answers<'a>(
    own: NodeId,
    stored: impl Future<Output = Result<(), PutError>> + Send + 'a,
    next: Vec<NodeId>,
    downstream: ChainAnswers<'a>,
) -> ChainAnswers<'a> {
    let own_answer = stored.map(move |result| (own, result)).into_stream();
    let passed_on = downstream.filter(move |(node, _)| ready(next.contains(node)));
    stream::select(own_answer, passed_on).boxed()
}

#[cfg(test)]
mod tests {
    use futures::{executor::block_on, future::pending};

    use super::*;

    #[test]
    fn a_chain_with_a_loop_is_invalid() {
        let is_valid = |next: &[u64]| {
            is_valid_chain(NodeId(1), &Vec::from_iter(next.iter().copied().map(NodeId)))
        };
        assert!(is_valid(&[2, 3, 4, 5]));
        assert!(!is_valid(&[2, 1]));
        assert!(!is_valid(&[2, 3, 2]));
        assert!(!is_valid(&[2, 3, 4, 5, 6]), "it is too long");
    }

    #[test]
    fn a_relay_answers_only_for_the_next_nodes_while_its_own_disk_hangs() {
        let downstream = stream::iter([1, 9, 2].map(|node| (NodeId(node), Ok(())))).boxed();
        let mut answers = relay_answers(NodeId(1), pending(), vec![NodeId(2)], downstream);

        assert_eq!(block_on(answers.next()), Some((NodeId(2), Ok(()))));
        assert_eq!(answers.next().now_or_never(), None);
    }
}
