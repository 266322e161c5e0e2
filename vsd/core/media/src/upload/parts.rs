//! Takes the manifest parts of a writer to the Raft log: at once, with a later command, or not at all.
//!
//! Each log entry costs a sync on every voter, and a short video has four small parts. So those of an
//! upload wait, and share a [batch](Command::Batch) with its commit. `apply` checks the commit against
//! the parts before it, so a batch never lists a video whose parts were rejected.

use std::sync::Mutex;

use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
    id::{AssetId, Ballot, Version},
    sync::lock,
};
use vsd_core_cluster::cluster::{NodeHost, Unavailable, write::with_retries};
use vsd_core_state::meta::{Command, CommandEntry, table::Response};

/// Deferred parts are committed by themselves once they are this long together.
const DEFERRED_BYTES_MAX: usize = 64 << 10;

/// An encoded manifest part that is not in the log yet. Its chunks are stored.
#[derive(Clone, Debug)]
pub(crate) struct HeldPart {
    pub(super) track: String,
    pub(super) bytes: Vec<u8>,
}

/// When the parts of a writer enter the log.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum CommitMode {
    /// Each command has an entry of its own, which leaders of every release answer.
    Immediate,
    /// Short parts wait for the next [command](PartLog::propose) or [flush](PartLog::flush).
    Deferred,
    /// They never do. That is for work which may come to nothing, since a committed part cannot be
    /// taken back.
    Held,
}

/// The parts of one version under one ballot.
#[derive(Debug)]
pub(crate) struct PartLog<'a, N: NodeHost> {
    node: &'a N,
    asset: AssetId,
    version: Version,
    ballot: Ballot,
    mode: CommitMode,
    /// A part stays here until the log has accepted it.
    waiting: Mutex<Vec<HeldPart>>,
}

impl<'a, N: NodeHost> PartLog<'a, N> {
    pub(super) fn new(
        node: &'a N,
        asset: AssetId,
        version: Version,
        ballot: Ballot,
        mode: CommitMode,
    ) -> Self {
        Self { node, asset, version, ballot, mode, waiting: Mutex::default() }
    }

    pub(super) async fn add(&self, part: HeldPart) -> Result<(), Failure> {
        if self.mode == CommitMode::Immediate {
            return self.commit(&[part]).await;
        }

        let waiting_bytes: usize = {
            let mut waiting = lock(&self.waiting);
            waiting.push(part);
            waiting.iter().map(|part| part.bytes.len()).sum()
        };
        if self.mode == CommitMode::Deferred && waiting_bytes >= DEFERRED_BYTES_MAX {
            self.flush().await?;
        }
        Ok(())
    }

    /// Commits the parts that wait.
    pub(crate) async fn flush(&self) -> Result<(), Failure> {
        let parts = lock(&self.waiting).clone();
        if parts.is_empty() { Ok(()) } else { self.commit(&parts).await }
    }

    /// Proposes the parts that wait and these commands, in one entry if the mode allows it. Returns the
    /// first rejection, or else the response to the last command.
    pub(crate) async fn propose(&self, commands: Vec<Command>) -> Result<Response, Unavailable> {
        let mut responses = Vec::new();
        if self.mode == CommitMode::Immediate {
            for command in commands {
                responses.push(self.node.propose(command).await?);
            }
        } else {
            let parts = lock(&self.waiting).clone();
            responses = self.propose_with(&parts, commands).await?;
        }

        let rejection = responses.iter().find(|response| is_rejection(response));
        Ok(rejection.or(responses.last()).cloned().unwrap_or(Response::Done))
    }

    /// The part with this hash, if it waits.
    pub(super) fn find_waiting(&self, hash: Hash) -> Option<Vec<u8>> {
        let waiting = lock(&self.waiting);
        waiting.iter().find(|part| Hash::of(&part.bytes) == hash).map(|part| part.bytes.clone())
    }

    /// The parts that are not in the log, in order.
    pub(super) fn into_waiting(self) -> Vec<HeldPart> {
        std::mem::take(&mut *lock(&self.waiting))
    }

    async fn commit(&self, parts: &[HeldPart]) -> Result<(), Failure> {
        with_retries(self.node, || async {
            for response in self.propose_with(parts, Vec::new()).await? {
                response.into_result()?;
            }
            Ok(())
        })
        .await
    }

    /// Returns the response to each part, and then to each command.
    async fn propose_with(
        &self,
        parts: &[HeldPart],
        commands: Vec<Command>,
    ) -> Result<Vec<Response>, Unavailable> {
        let Self { asset, version, ballot, .. } = *self;
        let put =
            |part: &HeldPart| Command::PartPut { asset, version, ballot, part: part.bytes.clone() };
        let mut all: Vec<_> = parts.iter().map(put).chain(commands).collect();

        let count = all.len();
        let command = if count == 1 { all.remove(0) } else { self.batch_of(all) };
        let responses = match self.node.propose(command).await? {
            Response::Batch(responses) if responses.len() == count => responses,
            response if count == 1 || is_rejection(&response) => vec![response; count],
            _ => {
                let what = "the leader has not answered every command of a batch";
                return Err(Unavailable(Failure::new(ErrorCode::Unreachable, what)));
            }
        };

        for (part, response) in parts.iter().zip(&responses) {
            if matches!(response, Response::Part { .. }) {
                lock(&self.waiting).retain(|other| other.bytes != part.bytes);
            }
        }
        Ok(responses)
    }

    fn batch_of(&self, commands: Vec<Command>) -> Command {
        let wall_ms = self.node.wall_ms();
        let entry = |command| CommandEntry { wall_ms, client: None, command };
        Command::Batch { entries: commands.into_iter().map(entry).collect() }
    }
}

fn is_rejection(response: &Response) -> bool {
    matches!(response, Response::Rejected(_))
}
