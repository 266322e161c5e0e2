//! Asks the nodes which chunks of a video they have.

use std::{collections::HashMap, time::Duration};

use futures::future::join_all;
use vs_client::{connect::FailoverClient, read::video::VideoManifest, rpc};
use vs_core::{
    error::{Exit, Failure},
    hash::ChunkHash,
    id::AssetId,
};
use vs_wire::v1;
use vsctl_console::map::{
    census::{ChunkMap, NodeAnswer},
    chunks::{Placement, VideoChunks},
};

/// Chunks to check with one call.
const CHECK_HASHES: usize = 4_000;
/// A node that takes longer for one call is drawn as down.
const CHECK_TIMEOUT: Duration = Duration::from_secs(3);
const INTERVAL_MIN: Duration = Duration::from_secs(1);
/// The pause between two maps for each call that one takes, so that a large map is no burden.
const INTERVAL_PER_CALL: Duration = Duration::from_millis(100);

/// Makes chunk maps. It keeps its connections, and the list of chunks for as long as the video's manifest stays the same.
#[derive(Debug, Default)]
pub struct MapSource {
    known: Option<(VideoManifest, VideoChunks)>,
    /// By the address of the node.
    clients: HashMap<String, FailoverClient>,
}

impl MapSource {
    /// Maps a video by its id or title, on the storage nodes among `nodes`.
    ///
    /// # Errors
    /// When the manifest cannot be loaded, or a node refuses the caller.
    pub async fn fetch(
        &mut self,
        cluster: &FailoverClient,
        video: &str,
        is_stale: bool,
        nodes: &[v1::NodeInfo],
        timeout: Duration,
    ) -> Result<(v1::Video, ChunkMap), Failure> {
        let manifest = VideoManifest::load_from(cluster, video, is_stale, timeout).await?;
        let chunks = match self.known.take() {
            Some((known, chunks)) if has_same_chunks(&known, &manifest) => chunks,
            _ => list_chunks(&manifest).await?,
        };

        let storing: Vec<_> =
            nodes.iter().filter(|node| !node.is_removed() && node.has_role("storage")).collect();
        let is_alone = nodes.iter().filter(|node| !node.is_removed()).count() == 1;
        let mut clients = HashMap::new();
        for node in &storing {
            // A single node may advertise an address that means something else here, such as loopback.
            let addr = if is_alone { cluster.addr() } else { node.addr.clone() };
            let new_client = || FailoverClient::new(cluster.connector(), vec![addr]);
            clients.insert(
                node.addr.clone(),
                self.clients.get(&node.addr).cloned().unwrap_or_else(new_client),
            );
        }
        self.clients = clients;

        let with_dirs = storing.len() == 1;
        let checks = storing.iter().map(|node| {
            check(&self.clients[&node.addr], manifest.asset, chunks.hashes(), with_dirs)
        });
        let mut answers = Vec::new();
        for (node, answer) in storing.iter().zip(join_all(checks).await) {
            let chunks = match answer {
                Err(failure) if failure.code.exit_status() == Exit::NotAllowed => {
                    return Err(failure);
                }
                // Another node may have got the address.
                answer => answer.ok().filter(|answer| answer.node == node.id),
            };
            answers.push(NodeAnswer { node: (*node).clone(), chunks });
        }

        let map = ChunkMap::new(&manifest.video, &chunks, &answers);
        let video = manifest.video.clone();
        self.known = Some((manifest, chunks));
        Ok((video, map))
    }

    /// How long to wait before the next map of the same video.
    pub fn interval(&self) -> Duration {
        let hashes = self.known.as_ref().map_or(0, |(_, chunks)| chunks.hashes().len());
        let calls = self.clients.len() * hashes.div_ceil(CHECK_HASHES).max(1);
        INTERVAL_MIN.max(INTERVAL_PER_CALL.saturating_mul(u32::try_from(calls).unwrap_or(u32::MAX)))
    }

    pub fn node_addrs(&self) -> Vec<String> {
        self.clients.values().map(FailoverClient::addr).collect()
    }
}

fn has_same_chunks(old: &VideoManifest, new: &VideoManifest) -> bool {
    let epochs = |manifest: &VideoManifest| {
        Vec::from_iter(manifest.layouts.iter().map(|layout| layout.epoch))
    };
    (old.asset, old.version, old.scheme) == (new.asset, new.version, new.scheme)
        && old.stored_tracks().eq(new.stored_tracks())
        && epochs(old) == epochs(new)
}

async fn list_chunks(manifest: &VideoManifest) -> Result<VideoChunks, Failure> {
    let placement =
        Placement { asset: manifest.asset, scheme: manifest.scheme, layouts: &manifest.layouts };
    let mut chunks = VideoChunks::new(manifest.video.duration_ms);

    for track in manifest.stored_tracks() {
        let mut parts = Vec::new();
        for (number, _) in (0..).zip(&track.parts) {
            parts.push(manifest.part(track, number).await?);
        }
        chunks.add_track(track.kind, &parts, placement);
    }
    Ok(chunks)
}

/// Asks one node about all hashes, and joins its responses.
async fn check(
    node: &FailoverClient,
    asset: AssetId,
    hashes: &[ChunkHash],
    with_dirs: bool,
) -> Result<v1::CheckChunksResponse, Failure> {
    let mut batches = hashes.chunks(CHECK_HASHES);
    let ask = |batch: &[ChunkHash]| {
        let hashes = batch.iter().flat_map(|hash| hash.0).collect();
        let request =
            v1::CheckChunksRequest { asset: asset.0, hashes, with_dirs, ..Default::default() };
        node.query(CHECK_TIMEOUT, request, rpc!(admin.check_chunks))
    };

    // A video without chunks on nodes needs one call too, which tells whether the node is up.
    let mut all = ask(batches.next().unwrap_or_default()).await?.value;
    for batch in batches {
        let more = ask(batch).await?.value;
        all.states.extend(more.states);
        for (dir, more) in all.dirs.iter_mut().zip(more.dirs) {
            dir.states.extend(more.states);
        }
    }
    Ok(all)
}
