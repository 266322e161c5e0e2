//! Reads members of a chunk group over the network, as [`vs_core::read::gather`] decides.

use std::time::Duration;

use bytes::Bytes;
use tokio::{sync::Semaphore, task::spawn_blocking, time::timeout};
use tracing::debug;
use vs_core::{
    group::ChunkGroup,
    hash::ChunkHash,
    id::{AssetId, NodeId},
    read::{
        ReadContext,
        gather::{self, ChunkSource, FetchError, GroupReadResult},
    },
};
use vs_wire::v1;

use crate::connect::{
    channel::Client,
    chunk::{ChunkClient, ChunkError},
    connector::Connector,
};

/// Most reports of corrupt copies at a time. Scrubbing or later readers find the others.
const REPORTS_MAX: usize = 4;
const REPORT_TIMEOUT: Duration = Duration::from_secs(10);

/// Reads the members `want` of a group. `addr_of` gives the address of a node.
pub async fn read_group(
    chunks: &ChunkClient,
    asset: AssetId,
    group: &ChunkGroup,
    want: &[usize],
    known: &ReadContext<'_>,
    addr_of: impl Fn(NodeId) -> Option<String> + Send + Sync,
) -> GroupReadResult {
    gather::read_group(&NetworkSource { chunks, addr_of }, asset, group, want, known).await
}

struct NetworkSource<'a, A> {
    chunks: &'a ChunkClient,
    addr_of: A,
}

impl<A: Fn(NodeId) -> Option<String> + Send + Sync> ChunkSource for NetworkSource<'_, A> {
    async fn get(
        &self,
        node: NodeId,
        asset: AssetId,
        chunk: ChunkHash,
    ) -> Result<Bytes, FetchError> {
        let Some(addr) = (self.addr_of)(node) else {
            return Err(FetchError::Unavailable(format!("{node}: no longer in the cluster")));
        };
        fetch_chunk(self.chunks, &addr, asset, chunk).await
    }

    fn report_corrupt(&self, node: NodeId, asset: AssetId, chunk: ChunkHash) {
        if let Some(addr) = (self.addr_of)(node) {
            report_corrupt(self.chunks.connector(), addr, asset, chunk);
        }
    }

    async fn run_blocking<T: Send + 'static>(
        &self,
        work: impl FnOnce() -> T + Send + 'static,
    ) -> Option<T> {
        spawn_blocking(work).await.ok()
    }
}

/// Reads a chunk from the node at `addr`.
///
/// # Errors
/// When the node does not deliver it.
pub async fn fetch_chunk(
    chunks: &ChunkClient,
    addr: &str,
    asset: AssetId,
    chunk: ChunkHash,
) -> Result<Bytes, FetchError> {
    chunks.get(addr, asset, chunk, chunks.stall_timeout, |_, _| {}).await.map_err(|error| {
        debug!(%error, "chunk fetch failed, trying another node");
        let text = error.to_string();
        match error {
            ChunkError::Absent { .. } => FetchError::Absent(text),
            ChunkError::Corrupt { .. } => FetchError::Corrupt(text),
            ChunkError::Full { .. } | ChunkError::Unavailable { .. } => {
                FetchError::Unavailable(text)
            }
        }
    })
}

/// Makes a node verify its copy of a chunk in the background, so that it lists a corrupt one as
/// damaged. This may fail.
pub fn report_corrupt(connector: &Connector, addr: String, asset: AssetId, hash: ChunkHash) {
    static REPORTS: Semaphore = Semaphore::const_new(REPORTS_MAX);
    let Ok(permit) = REPORTS.try_acquire() else { return };

    let connector = connector.clone();
    tokio::spawn(async move {
        let _permit = permit;
        let verify = async {
            let client = Client::connect(&connector, std::slice::from_ref(&addr), REPORT_TIMEOUT)
                .await
                .ok()?;
            let chunk = v1::ChunkName { asset: asset.0, hash: hash.0.to_vec() };
            let request = v1::VerifyChunksRequest { chunks: vec![chunk] };
            let mut verified = client.admin().verify_chunks(request).await.ok()?.into_inner();
            verified.message().await.ok()?
        };
        let verified = timeout(REPORT_TIMEOUT, verify).await.ok().flatten();
        let state = verified.map(|chunk| chunk.state());
        debug!(addr, %hash, ?state, "reported a corrupt copy");
    });
}
