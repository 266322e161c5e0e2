//! Passes the chunk of a PUT on to the next node of its [chain](vsd_core_cluster::cluster::chain).
//!
//! The bytes are passed on while they arrive, so a hop adds little latency. Each node checks them
//! itself. The work ends when the sender hangs up.

use std::{convert::Infallible, fmt::Debug};

use axum::body::Body;
use bytes::Bytes;
use futures::{FutureExt, StreamExt, channel::mpsc, future::ready};
use tokio_util::task::AbortOnDropHandle;
use vs_client::{
    connect::chain::{ChainBody, ChainLine, ChainStatus},
    span::Span,
};
use vs_core::{
    hash::ChunkHash,
    id::{AssetId, NodeId},
};
use vsd_core_cluster::cluster::{
    PutError, PutOptions,
    chain::relay_answers,
    io::{ChainAnswer, ChainAnswers},
};

/// Reaches the other nodes, whose addresses this folder knows nothing of.
pub trait ChainSender: Debug + Send + Sync {
    /// Sends a chunk to the first of these nodes, if that is a member of the cluster.
    fn pass_on(
        &self,
        chain: Vec<NodeId>,
        asset: AssetId,
        hash: ChunkHash,
        body: ChainBody,
        terms: PutOptions,
    ) -> ChainAnswers<'static>;
}

/// A chunk that is being passed on.
pub(super) struct Relay {
    next: Vec<NodeId>,
    /// The reader of the body limits what waits here to one chunk.
    slices: mpsc::UnboundedSender<Bytes>,
    answers: mpsc::UnboundedReceiver<ChainAnswer>,
    /// Sends in a task of its own, because the handler is busy reading the body.
    task: AbortOnDropHandle<()>,
}

impl Relay {
    pub(super) fn start(
        peers: &dyn ChainSender,
        next: Vec<NodeId>,
        asset: AssetId,
        hash: ChunkHash,
        length: Option<u64>,
        terms: PutOptions,
    ) -> Self {
        let (slices, arriving) = mpsc::unbounded();
        let body = ChainBody::arriving(arriving.boxed(), length);
        let downstream = peers.pass_on(next.clone(), asset, hash, body, terms);

        let (answer_sender, answers) = mpsc::unbounded();
        let sending = async move {
            // It fails only if nobody waits for the responses any more.
            let _ = downstream.map(Ok).forward(answer_sender).await;
        };
        let task = AbortOnDropHandle::new(tokio::spawn(Span::current().around(sending)));
        Self { next, slices, answers, task }
    }

    pub(super) fn pass_on(&self, slice: Bytes) {
        // If the next node has failed, its missing answer says so.
        let _ = self.slices.unbounded_send(slice);
    }

    /// Ends the chunk, and returns the body of the response. `stored` is this node's own write.
    pub(super) fn into_body(
        self,
        own: NodeId,
        stored: impl Future<Output = Result<(), PutError>> + Send + 'static,
    ) -> Body {
        let Self { next, slices, answers, task } = self;
        drop(slices);

        // The stream owns the task, which thus ends with the response.
        let task_end = task.into_stream().filter_map(|_| ready(None));
        let downstream = answers.chain(task_end).boxed();

        let lines = relay_answers(own, stored, next, downstream).map(|(node, result)| {
            let status = match result {
                Ok(()) => ChainStatus::Durable,
                Err(PutError::Full(_)) => ChainStatus::Full,
                Err(PutError::Failed(_)) => ChainStatus::Failed,
            };
            Ok::<_, Infallible>(format!("{}\n", ChainLine { node, status }))
        });
        Body::from_stream(lines)
    }
}
