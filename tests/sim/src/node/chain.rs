//! Sends chunks into chains and passes them on. Each answer is a message of its own, and may be lost.

use std::{sync::Arc, time::Duration};

use futures::{FutureExt, StreamExt, TryFutureExt, channel::mpsc, future::ready, stream};
use vs_core::id::NodeId;
use vsd_core_cluster::cluster::{
    PutError,
    chain::relay_answers,
    io::{ChainAnswer, ChainAnswers},
    write::PUT_TIMEOUT,
};

use super::Node;
use crate::{
    message::{AnswerPath, Refused, Reply, Request, SentChunk},
    net::Endpoint,
};

impl Node {
    pub(super) fn send_chain(
        &self,
        mut chain: Vec<NodeId>,
        sent: SentChunk,
        within: Duration,
    ) -> ChainAnswers<'_> {
        let Some(machine) = chain.first().and_then(|first| self.machine_of(*first)) else {
            return stream::empty().boxed();
        };
        let to = chain.remove(0);
        let sent = SentChunk { bytes: self.damage_by_chance(sent.bytes), ..sent };

        let (sender, lines) = mpsc::unbounded();
        let answers = AnswerPath { reader: self.machine.at, sender: sender.clone() };
        let request = Request::Chain { to, next: chain, sent, answers };
        let calling = async move {
            drop(self.world.call(self.end(), machine, request, within).await);
            sender.close_channel();
        };
        stream::select(lines, calling.into_stream().filter_map(|()| ready(None))).boxed()
    }

    pub(super) async fn serve_chain(
        self: &Arc<Self>,
        next: Vec<NodeId>,
        sent: SentChunk,
        path: AnswerPath,
    ) -> Reply {
        let downstream = self.send_chain(next.clone(), sent.clone(), PUT_TIMEOUT);
        let stored = self.store_sent(sent).map_err(|why| put_error(self.id, why));
        let mut answers = relay_answers(self.id, stored, next, downstream);

        // The end of the response follows its last answer.
        let mut last_arrival = Duration::ZERO;
        while let Some(answer) = answers.next().await {
            last_arrival = last_arrival.max(self.send_answer(&path, &answer));
        }
        self.kernel().sleep(last_arrival.saturating_sub(self.kernel().now())).await;
        Reply::ChainEnded
    }

    /// Sends an answer, and returns the time by which it has arrived or is lost.
    fn send_answer(&self, path: &AnswerPath, answer: &ChainAnswer) -> Duration {
        let mut longest = Duration::ZERO;
        for delay in self.world.net.copies(self.end(), Endpoint::Machine(path.reader)) {
            let sender = path.sender.clone();
            let answer = answer.clone();
            self.kernel().after(delay, move || drop(sender.unbounded_send(answer)));
            longest = longest.max(delay);
        }
        self.kernel().now() + longest
    }
}

fn put_error(node: NodeId, why: Refused) -> PutError {
    match why {
        Refused::Full => PutError::Full(format!("{node} is full")),
        Refused::Absent | Refused::Corrupt | Refused::Failed => {
            PutError::Failed(format!("{node} refused it"))
        }
    }
}
