//! Runs a [`GroupRead`] over any [`ChunkSource`].
//!
//! Invariants:
//! - A rebuilt member matches its hash, and so does a fetched one if the source checks it (INT-1).
//! - Rebuilding does not block the thread.
//! - A node that returned a corrupt copy is asked to check it, and nothing waits for that.

use bytes::Bytes;
use futures::{StreamExt, stream::FuturesUnordered};

use super::{
    group_read::{GroupRead, MemberRequest, MemberResponse, ReadStep},
    plan::ReadContext,
};
use crate::{
    error::{ErrorCode, Failure},
    group::ChunkGroup,
    hash::ChunkHash,
    id::{AssetId, NodeId},
};

/// Why a node did not return a chunk, with a message for people.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum FetchError {
    /// The node does not have the chunk.
    #[error("{0}")]
    Absent(String),
    /// The node's copy of the chunk is corrupt.
    #[error("{0}")]
    Corrupt(String),
    /// The node is unreachable, is too slow, or sent an invalid response.
    #[error("{0}")]
    Unavailable(String),
}

/// The I/O that reading needs.
pub trait ChunkSource: Send + Sync {
    /// Fetches a chunk of an asset from a node. Bytes that do not match its hash are
    /// [`FetchError::Corrupt`], unless the reader checks the hash of the whole track instead.
    fn get(
        &self,
        node: NodeId,
        asset: AssetId,
        chunk: ChunkHash,
    ) -> impl Future<Output = Result<Bytes, FetchError>> + Send;

    /// Asks the node to check its copy of a chunk, in the background. It may fail.
    fn report_corrupt(&self, node: NodeId, asset: AssetId, chunk: ChunkHash);

    /// Runs long computations (hashing, coding) outside the async threads; none if they were
    /// aborted.
    fn run_blocking<T: Send + 'static>(
        &self,
        work: impl FnOnce() -> T + Send + 'static,
    ) -> impl Future<Output = Option<T>> + Send;
}

/// The result of reading a group.
#[derive(Debug)]
pub struct GroupReadResult {
    /// The wanted members, in the order they were wanted.
    pub members: Result<Vec<Bytes>, Failure>,
    /// Requests that were answered with a corrupt copy.
    pub corrupt_copies: Vec<MemberRequest>,
    /// Nodes that did not answer.
    pub unavailable: Vec<NodeId>,
}

/// Reads the `wanted` members of a group.
///
/// The failure is `Unreachable` if no copy was corrupt and a node that did not answer may have the
/// chunk, otherwise `Integrity`. It has a line for each failed request.
pub async fn read_group(
    source: &impl ChunkSource,
    asset: AssetId,
    group: &ChunkGroup,
    wanted: &[usize],
    known: &ReadContext<'_>,
) -> GroupReadResult {
    let mut read = GroupRead::new(group, wanted, known);
    let mut members: Vec<Option<Bytes>> = vec![None; group.members.len()];
    let mut unavailable = Vec::new();
    let mut errors = Vec::new();
    let mut in_flight = FuturesUnordered::new();
    let fetch = |request: MemberRequest| {
        let hash = group.members[request.member].hash;
        async move { (request, source.get(request.node, asset, hash).await) }
    };

    let is_complete = loop {
        match read.next_step() {
            ReadStep::Request(requests) => in_flight.extend(requests.into_iter().map(fetch)),
            ReadStep::Complete => break true,
            ReadStep::Rebuild => match rebuild_missing(source, group, wanted, &members).await {
                Some(complete) => {
                    members = complete;
                    break true;
                }
                None => read.mark_inconsistent(),
            },
            ReadStep::Lost => break false,
        }

        let Some((request, result)) = in_flight.next().await else { continue };
        read.handle_response(request, response(&result));
        match result {
            Ok(bytes) => {
                for member in read.identical_members(request.member) {
                    members[member] = Some(bytes.clone());
                }
            }
            Err(error) => {
                match &error {
                    FetchError::Corrupt(_) => source.report_corrupt(
                        request.node,
                        asset,
                        group.members[request.member].hash,
                    ),
                    FetchError::Absent(_) => {}
                    FetchError::Unavailable(_) => unavailable.push(request.node),
                }
                errors.push(error.to_string());
            }
        }
    };

    let received: Option<Vec<_>> = wanted.iter().map(|member| members[*member].clone()).collect();
    let corrupt_copies = read.corrupt_copies().to_vec();
    let received = if is_complete { received } else { None };
    let members = received.ok_or_else(|| {
        let code = if corrupt_copies.is_empty() && !unavailable.is_empty() {
            ErrorCode::Unreachable
        } else {
            ErrorCode::Integrity
        };
        let lost = wanted
            .iter()
            .find(|member| members[**member].is_none())
            .map(|member| &group.members[*member]);
        let name = lost.map(|chunk| chunk.hash.short()).unwrap_or_default();
        Failure { why: errors, ..Failure::new(code, format!("no intact copy of chunk {name}")) }
    });
    GroupReadResult { members, corrupt_copies, unavailable }
}

fn response(result: &Result<Bytes, FetchError>) -> MemberResponse {
    match result {
        Ok(_) => MemberResponse::Got,
        Err(FetchError::Absent(_)) => MemberResponse::Absent,
        Err(FetchError::Corrupt(_)) => MemberResponse::Corrupt,
        Err(FetchError::Unavailable(_)) => MemberResponse::Failed,
    }
}

/// Adds the missing wanted members; none if they cannot be rebuilt correctly.
async fn rebuild_missing(
    source: &impl ChunkSource,
    group: &ChunkGroup,
    wanted: &[usize],
    members: &[Option<Bytes>],
) -> Option<Vec<Option<Bytes>>> {
    let missing: Vec<_> =
        wanted.iter().copied().filter(|member| members[*member].is_none()).collect();
    let group = group.clone();
    let mut members = members.to_vec();

    let compute = move || {
        // The caller answers an error here by reading the wanted members themselves.
        let rebuilt = group.rebuild(&members, &missing).ok()?;
        for (member, bytes) in missing.into_iter().zip(rebuilt) {
            members[member] = Some(bytes.into());
        }
        Some(members)
    };
    source.run_blocking(compute).await.flatten()
}
