//! Checks that the replicas which a lab has damaged are repaired (DSK-1).

use std::time::Duration;

use vs_client::{connect::channel::call, read::video::VideoManifest, rpc};
use vs_core::{error::Failure, manifest::Part};
use vs_wire::v1;

use crate::cluster::{CALL_TIMEOUT, Cluster, CorruptedReplica, POLL_INTERVAL};

/// Returns false if a replica that a video needs is still damaged after `limit`.
pub(crate) async fn wait_until_repaired(
    cluster: &Cluster,
    corrupted: &[CorruptedReplica],
    limit: Duration,
) -> bool {
    let repaired = async {
        for replica in corrupted {
            while awaits_repair(cluster, replica).await.unwrap_or(true) {
                tokio::time::sleep(POLL_INTERVAL).await;
            }
        }
    };
    tokio::time::timeout(limit, repaired).await.is_ok()
}

async fn awaits_repair(cluster: &Cluster, replica: &CorruptedReplica) -> Result<bool, Failure> {
    let client = cluster.client(replica.at).await?;
    let request = v1::VerifyChunksRequest { chunks: vec![replica.chunk.clone()] };
    let mut answers = call(CALL_TIMEOUT, client.admin().verify_chunks(request)).await?;
    let Ok(Some(verified)) = answers.message().await else { return Ok(true) };

    let is_damaged = !matches!(verified.state(), v1::ChunkState::Intact | v1::ChunkState::Missing);
    Ok(is_damaged && is_needed(cluster, replica).await?)
}

/// Whether a video has this chunk on this node. Any other replica is never repaired, such as one
/// that was written in place of a node that was down. It waits for garbage collection.
async fn is_needed(cluster: &Cluster, replica: &CorruptedReplica) -> Result<bool, Failure> {
    let Some(video) = video_of_asset(cluster, replica.chunk.asset).await? else { return Ok(false) };
    let manifest = VideoManifest::load_from(&cluster.client, &video, false, CALL_TIMEOUT).await?;
    let Some(layout) = manifest.layouts.last() else { return Ok(true) };
    let holder = cluster.members[replica.at].id;
    let has_replica = |part: &Part| {
        part.groups(manifest.asset, manifest.scheme).any(|group| {
            let mut locations = group.replica_locations(layout);
            locations.any(|(node, chunk)| node == holder && replica.chunk.hash == chunk.hash.0)
        })
    };

    for track in manifest.stored_tracks() {
        for (no, _) in (0..).zip(&track.parts) {
            let part = manifest.part(track, no).await?;
            if has_replica(&part) {
                return Ok(true);
            }
        }
    }
    Ok(false)
}

/// The id of a video that uses this asset.
async fn video_of_asset(cluster: &Cluster, asset: u64) -> Result<Option<String>, Failure> {
    let mut page_token = String::new();
    loop {
        let request = v1::ListVideosRequest { page_token, ..Default::default() };
        let page = cluster.client.query(CALL_TIMEOUT, request, rpc!(meta.list_videos)).await?.value;

        let found = page.items.into_iter().find(|video| video.asset == asset);
        if found.is_some() || page.next_page_token.is_empty() {
            return Ok(found.map(|video| video.id));
        }
        page_token = page.next_page_token;
    }
}
